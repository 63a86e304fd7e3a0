package script

import (
	"errors"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// changeDaemonSet edits the DaemonSet: "daemonset image=v2 max-unavailable=2".
//
//	image=V               the image of the template; scripts name revisions after it
//	generation=N          metadata.generation
//	strategy=OnDelete     type of the update strategy
//	max-unavailable=N|P%  budget of a rolling update; "none" means nil
//	max-surge=N|P%        the same
//	min-ready=30          spec.minReadySeconds
//	history-limit=N       spec.revisionHistoryLimit; "none" means nil
//	legacy=N              annotation for the template generation of extensions/v1beta1
//	deleting              has a deletion timestamp
func (c *Cluster) changeDaemonSet(words []string) error {
	ds := c.snapshot.Objects.DaemonSet
	rolling := appsv1.RollingUpdateDaemonSet{}
	if existing := ds.Spec.UpdateStrategy.RollingUpdate; existing != nil {
		rolling = *existing
	}
	err := options{
		"image":           text(&ds.Spec.Template.Spec.Containers[0].Image),
		"generation":      integer(&ds.Generation),
		"strategy":        text(&ds.Spec.UpdateStrategy.Type),
		"max-unavailable": pointer(&rolling.MaxUnavailable, intOrPercent),
		"max-surge":       pointer(&rolling.MaxSurge, intOrPercent),
		"min-ready":       integer(&ds.Spec.MinReadySeconds),
		"history-limit":   pointer(&ds.Spec.RevisionHistoryLimit, integer[int32]),
		"legacy": func(value string) error {
			metav1.SetMetaDataAnnotation(&ds.ObjectMeta, appsv1.DeprecatedTemplateGeneration, value)
			return nil
		},
		"deleting": c.deleting(&ds.ObjectMeta),
	}.read(words)
	if rolling != (appsv1.RollingUpdateDaemonSet{}) {
		ds.Spec.UpdateStrategy.RollingUpdate = &rolling
	}
	return err
}

// deleting sets the deletion timestamp.
func (c *Cluster) deleting(object *metav1.ObjectMeta) func(string) error {
	now := c.ago(0)
	return constant(&object.DeletionTimestamp, &now)
}

// changeSelector sets spec.selector: "selector app=agent,tier=edge" or "selector tier In a,b". The operator can be
// invalid. "selector none" means nil, and "selector everything" is the empty selector.
func (c *Cluster) changeSelector(words []string) error {
	selector := &metav1.LabelSelector{}
	switch {
	case len(words) == 1 && words[0] == "none":
		selector = nil
	case len(words) == 1 && words[0] == "everything":
	case len(words) == 1:
		selector.MatchLabels = pairs(words[0])
	case len(words) == 3:
		selector.MatchExpressions = []metav1.LabelSelectorRequirement{
			{Key: words[0], Operator: metav1.LabelSelectorOperator(words[1]), Values: strings.Split(words[2], ",")},
		}
	default:
		return errors.New("takes labels or an expression")
	}
	c.snapshot.Objects.DaemonSet.Spec.Selector = selector
	return nil
}

// changeStatus sets fields of the status: "status desired=3 observed=1". "status written" copies the status of the last
// plan.
func (c *Cluster) changeStatus(words []string) error {
	status := &c.snapshot.Objects.DaemonSet.Status
	return options{
		"desired":     integer(&status.DesiredNumberScheduled),
		"current":     integer(&status.CurrentNumberScheduled),
		"ready":       integer(&status.NumberReady),
		"updated":     integer(&status.UpdatedNumberScheduled),
		"available":   integer(&status.NumberAvailable),
		"unavailable": integer(&status.NumberUnavailable),
		"observed":    integer(&status.ObservedGeneration),
		"collisions":  pointer(&status.CollisionCount, integer[int32]),
		"written": func(string) error {
			if c.last.Status == nil {
				return errors.New("the last plan writes no status")
			}
			c.last.Status.DeepCopyInto(status)
			return nil
		},
	}.read(words)
}
