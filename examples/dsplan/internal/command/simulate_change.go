package command

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset/diff"
	"github.com/daemonplan/daemonplan/daemonset/dump"
	corev1 "k8s.io/api/core/v1"
)

// change describes how DaemonSets change before they are simulated.
type change struct {
	file   string // with changed DaemonSets; empty for none
	images []containerImage
}

type containerImage struct{ container, image string }

func (c *change) defineFlags(f *flags) {
	f.StringVar(&c.file, "with", "", "")
	f.Func("image", "", func(text string) error {
		name, image, ok := strings.Cut(text, "=")
		if !ok || name == "" || image == "" {
			return errors.New("want container=image")
		}
		c.images = append(c.images, containerImage{container: name, image: image})
		return nil
	})
}

// apply replaces DaemonSets with changed copies, as an API server would. It returns an error if a part of the change fits
// no DaemonSet, because users would misunderstand the result.
func (c *change) apply(daemonSets, manifests []dump.DaemonSet) error {
	if len(manifests)+len(c.images) == 0 {
		return nil
	}
	for _, manifest := range manifests {
		switch {
		case manifest.Err != nil:
			return fmt.Errorf("-with: %w", manifest.Err)
		case find(daemonSets, nameOf(manifest)).Name == "":
			return fmt.Errorf("-with %s: has a DaemonSet that is not simulated", c.file)
		}
	}
	var containers []string
	for i := range daemonSets {
		current := daemonSets[i].Objects.DaemonSet
		if daemonSets[i].Err != nil {
			continue
		}
		manifest := current
		if changed := find(manifests, nameOf(daemonSets[i])); changed.Name != "" {
			manifest = changed.Objects.DaemonSet
		}
		manifest = manifest.DeepCopy()
		containers = append(containers, c.setImages(&manifest.Spec.Template.Spec)...)
		changed, err := diff.Apply(current, manifest)
		if err != nil {
			return err
		}
		daemonSets[i].Objects.DaemonSet = changed
	}
	slices.Sort(containers)
	for _, to := range c.images {
		if !slices.Contains(containers, to.container) {
			return fmt.Errorf("-image %s=%s: no container has the name %q; the names are %s",
				to.container, to.image, to.container, strings.Join(slices.Compact(containers), ", "))
		}
	}
	return nil
}

// setImages changes the images of containers and init containers, and returns the names of all containers.
func (c *change) setImages(spec *corev1.PodSpec) []string {
	var names []string
	for _, containers := range [][]corev1.Container{spec.Containers, spec.InitContainers} {
		for i := range containers {
			names = append(names, containers[i].Name)
			for _, to := range c.images {
				if to.container == containers[i].Name {
					containers[i].Image = to.image
				}
			}
		}
	}
	return names
}
