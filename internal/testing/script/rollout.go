package script

import (
	"errors"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
)

// annotate sets an annotation of the DaemonSet with the prefix daemonplan.dev: "annotate rollout-policy partition: 2".
func (c *Cluster) annotate(name string, words []string) error {
	metav1.SetMetaDataAnnotation(&c.snapshot.Objects.DaemonSet.ObjectMeta, "daemonplan.dev/"+name, strings.Join(words, " "))
	return nil
}

// setRecord sets the record of the revision that was added last: "record {"version": 2}".
func (c *Cluster) setRecord(words []string) error {
	revisions := c.snapshot.Objects.Revisions
	if len(revisions) == 0 {
		return errors.New("there is no revision")
	}
	metav1.SetMetaDataAnnotation(&revisions[len(revisions)-1].ObjectMeta, daemonset.RecordAnnotation, strings.Join(words, " "))
	return nil
}

// sync plans with the policy in the annotation, and applies the revisions and deletes: "sync". It prints the changes of pods
// and the account of the rollout. The script adds the new pods itself.
func (c *Cluster) sync([]string) (string, error) {
	text, err := c.showPlan([]string{"only=create,delete,rollback", "annotated"})
	objects := &c.snapshot.Objects
	for _, change := range c.last.Revisions {
		objects.Revisions = without(objects.Revisions, []string{change.Revision.Name})
		if change.Op != daemonset.DeleteRevision {
			objects.Revisions = append(objects.Revisions, change.Revision)
		}
	}
	for _, d := range c.last.Deletes {
		objects.Pods = without(objects.Pods, []string{d.Pod.Name})
	}
	if c.last.Rollout != nil {
		text = strings.TrimPrefix(text, "nothing\n") + c.last.Rollout.String() + "\n"
	}
	return text, err
}
