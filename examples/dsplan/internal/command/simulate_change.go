package command

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset/diff"
	"github.com/daemonplan/daemonplan/daemonset/dump"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout/policy"
	corev1 "k8s.io/api/core/v1"
)

type containerImage struct{ container, image string }

// defineChangeFlags defines the flags that change DaemonSets before they are simulated.
func (s *simulation) defineChangeFlags() {
	s.fileVar(&s.with, "with", "use the DaemonSets in FILE instead of those with the same name, or as\nnew ones; \"dsplan help diff\" has the rules for manifests")
	s.funcVar("image", "NAME=IMAGE", "use this image for the container NAME; can be repeated", func(text string) error {
		name, image, ok := strings.Cut(text, "=")
		if !ok || name == "" || image == "" {
			return errors.New("want container=image")
		}
		s.images = append(s.images, containerImage{container: name, image: image})
		return nil
	})
}

// readInput returns the DaemonSets to simulate, and the merged manifests for them. It reports errors, and then returns none.
func (s *simulation) readInput() (daemonSets, manifests []dump.DaemonSet) {
	if s.with == "" {
		return s.readDaemonSets(s.files), nil
	}
	live, with := s.readBoth(s.with)
	if live == nil || with == nil {
		return nil, nil
	}
	s.check(live, describeFiles(s.files))
	daemonSets, name := s.selected(live), displayName(s.with)
	var others []string
	var added []dump.DaemonSet
	for _, manifest := range s.manifests(live, with, name) {
		if !s.selects(nameOf(manifest)) {
			others = append(others, nameOf(manifest))
			continue
		}
		stored := find(daemonSets, nameOf(manifest))
		if err := s.merge(stored, &manifest); err != nil {
			s.report(err)
			return nil, nil
		}
		if manifests = append(manifests, manifest); stored.Name == "" {
			manifest.Objects, manifest.Err = live.ObjectsOf(manifest.Objects.DaemonSet), live.Err()
			added = append(added, manifest)
			s.warn(nameOf(manifest) + " is not in " + s.origin() + ", so this is a first install, in which all nodes get their pod at once")
		}
	}
	skipped := fmt.Errorf("%s %s: not simulated, because not selected: %s", s.spell("with"), name, strings.Join(others, ", "))
	switch {
	case len(manifests)+len(others) == 0:
		s.report(fmt.Errorf("%s %s: has no DaemonSets", s.spell("with"), name))
		return nil, nil
	case len(manifests) == 0:
		s.report(skipped)
		return nil, nil
	case len(others) > 0:
		s.warn(shorten(skipped))
	}
	if len(added) == len(manifests) { // the user asks about no existing DaemonSet
		return added, manifests
	}
	return append(daemonSets, added...), manifests
}

// merge replaces the DaemonSet of a manifest with the one that the server would store, and prints what that assumes.
func (s *simulation) merge(live dump.DaemonSet, manifest *dump.DaemonSet) (err error) {
	if manifest.Err != nil {
		return fmt.Errorf("%s: %w", s.spell("with"), manifest.Err)
	}
	if manifest.Manifest == nil { // another dump has the whole spec
		manifest.Objects.DaemonSet, err = diff.Apply(live.Objects.DaemonSet, manifest.Objects.DaemonSet)
		return err
	}
	stored := live.Objects.DaemonSet
	merged, err := diff.Merge(stored, manifest.Manifest)
	if err != nil {
		return fmt.Errorf("%s: %w", nameOf(*manifest), err)
	}
	if len(merged.Assumed) > 0 {
		s.warn(nameOf(live) + ": " + strings.TrimSpace(describeAssumed(merged.Assumed)))
	}
	if stored != nil && stored.Annotations[policy.Annotation] != "" && merged.DaemonSet.Annotations[policy.Annotation] == "" {
		s.warn(nameOf(live) + ": the manifest removes the rollout policy")
	}
	if steer.FollowerOf(stored) == steer.BySteering && steer.FollowerOf(merged.DaemonSet) != steer.BySteering {
		s.warn(nameOf(live) + ": the manifest ends steering, so kube-controller-manager follows the update strategy without the rollout policy")
		delete(merged.DaemonSet.Annotations, policy.Annotation)
		delete(merged.DaemonSet.Annotations, policy.PausedAnnotation)
	}
	manifest.Objects.DaemonSet = merged.DaemonSet
	return nil
}

// applyChange replaces DaemonSets with changed copies, as an API server would. It returns an error if a part of the change fits
// no DaemonSet, because users would misunderstand the result.
func (s *simulation) applyChange(daemonSets, manifests []dump.DaemonSet) error {
	if len(manifests)+len(s.images) == 0 {
		return nil
	}
	var containers []string
	var invalid error // of a DaemonSet whose containers are unknown
	for i := range daemonSets {
		current := daemonSets[i].Objects.DaemonSet
		if daemonSets[i].Err != nil {
			invalid = daemonSets[i].Err
			continue
		}
		if changed := find(manifests, nameOf(daemonSets[i])); changed.Name != "" {
			current = changed.Objects.DaemonSet
		}
		if len(manifests) > 0 { // all of them have the classes after the change
			daemonSets[i].Objects.PriorityClasses = manifests[0].Objects.PriorityClasses
		}
		manifest := current.DeepCopy()
		containers = append(containers, s.setImages(&manifest.Spec.Template.Spec)...)
		changed, err := diff.Apply(current, manifest)
		if err != nil {
			return err
		}
		daemonSets[i].Objects.DaemonSet = changed
	}
	slices.Sort(containers)
	for _, to := range s.images {
		if !slices.Contains(containers, to.container) {
			return cmp.Or(invalid, fmt.Errorf("%s %s=%s: no container has the name %q; the names are %s",
				s.spell("image"), to.container, to.image, to.container, strings.Join(slices.Compact(containers), ", ")))
		}
	}
	return nil
}

// setImages changes the images of containers and init containers, and returns the names of all containers.
func (s *simulation) setImages(spec *corev1.PodSpec) []string {
	var names []string
	for _, containers := range [][]corev1.Container{spec.Containers, spec.InitContainers} {
		for i := range containers {
			names = append(names, containers[i].Name)
			for _, to := range s.images {
				if to.container == containers[i].Name {
					containers[i].Image = to.image
				}
			}
		}
	}
	return names
}
