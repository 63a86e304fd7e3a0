package script

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
)

// addRevisions adds a revision of the template for each image: "revision v1 v2". The options are the same for all images.
//
//	number=N     revision number; the default is the highest existing number plus one
//	name=NAME    name
//	hash=H       hash label; "none" means no label
//	owner=O      see ownerReferences
//	age=1h       time since its creation
//	labels=K=V,… labels in place of the labels of the template; the hash label stays
//	terminating  has a deletion timestamp
//	data=D       see rewriteData
func (c *Cluster) addRevisions(words []string) error {
	images := words
	if i := slices.IndexFunc(words, func(word string) bool { return !isImage(word) }); i >= 0 {
		images = words[:i]
	}
	for _, image := range images {
		revision, err := c.revisionOf(image)
		if err != nil {
			return err
		}
		revision.CreationTimestamp = c.ago(defaultAge)
		for _, existing := range c.snapshot.Objects.Revisions {
			revision.Revision = max(revision.Revision, existing.Revision+1)
		}
		o := c.objectOptions(&revision.ObjectMeta)
		maps.Copy(o, options{
			"number": integer(&revision.Revision),
			"name":   text(&revision.Name),
			"data": func(value string) (err error) {
				revision.Data.Raw, err = rewriteData(revision.Data.Raw, value)
				return err
			},
		})
		if err := o.read(words[len(images):]); err != nil {
			return err
		}
		revision.UID = uidOf(revision.Name)
		c.snapshot.Objects.Revisions = append(c.snapshot.Objects.Revisions, revision)
	}
	return someWords(images)
}

func isImage(word string) bool { return strings.HasPrefix(word, "v") && !strings.Contains(word, "=") }

// rewriteData returns the data of a revision in another form.
//
//	shuffled       another order of keys, and spaces
//	null-time      "creationTimestamp": null, as older releases of Kubernetes wrote
//	unknown-null   an unknown field with the value null
//	unknown-field  an unknown field with a value
//	miscased       a known field in lower case
//	broken         invalid JSON
//	empty          no data
func rewriteData(data []byte, form string) ([]byte, error) {
	const metadata, containers, patch = `"metadata":{`, `"containers":`, `"$patch":"replace",`
	replace := func(old, replacement string) ([]byte, error) {
		if !bytes.Contains(data, []byte(old)) {
			return nil, fmt.Errorf("the data of the revision does not contain %s", old)
		}
		return bytes.Replace(data, []byte(old), []byte(replacement), 1), nil
	}
	switch form {
	case "shuffled":
		shuffled, err := replace(patch, "")
		return append(bytes.TrimSuffix(shuffled, []byte("}}}")), `, "$patch": "replace" } } }`...), err
	case "null-time":
		return replace(metadata, metadata+`"creationTimestamp":null,`)
	case "unknown-null":
		return replace(metadata, metadata+`"clusterName":null,`)
	case "unknown-field":
		return replace(metadata, metadata+`"clusterName":"west",`)
	case "miscased":
		return replace(containers, `"nodename":"a",`+containers)
	case "broken":
		return data[:len(data)/2], nil
	case "empty":
		return nil, nil
	}
	return nil, fmt.Errorf("unknown data %q", form)
}

// revisionOf returns the revision that a new DaemonSet with this image gets.
func (c *Cluster) revisionOf(image string) (*appsv1.ControllerRevision, error) {
	ds := c.snapshot.Objects.DaemonSet.DeepCopy()
	ds.DeletionTimestamp = nil
	ds.Status = appsv1.DaemonSetStatus{}
	ds.Spec = appsv1.DaemonSetSpec{
		Template: ds.Spec.Template,
		Selector: &metav1.LabelSelector{MatchLabels: ds.Spec.Template.Labels},
	}
	ds.Spec.Template.Spec.Containers[0].Image = image
	snapshot := daemonset.Snapshot{Objects: daemonset.Objects{DaemonSet: ds}, Now: c.snapshot.Now}
	plan, err := c.compute(snapshot, daemonset.Options{})
	if err == nil && len(plan.Revisions) != 1 {
		err = errors.New("the plan for a new DaemonSet creates no revision")
	}
	if err != nil {
		return nil, err
	}
	return plan.Revisions[0].Revision.DeepCopy(), nil
}
