package daemonset

import (
	"encoding/json"
	"errors"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset/internal/revisiondata"
)

// matcherFor returns the matcher for the template of the DaemonSet. The Go value lacks the fields that k8s.io/api does not
// know. The stored template shows them. If it is nil, the newest revision shows them, provided that all other fields are equal.
func (ds *daemonSet) matcherFor(stored json.RawMessage, newest *appsv1.ControllerRevision) (revisiondata.Matcher, error) {
	template := &ds.obj.Spec.Template
	patch, err := revisiondata.Encode(template)
	if err != nil {
		return revisiondata.Matcher{}, &InvalidError{Field: "daemonSet.spec.template", Err: err}
	}
	m := revisiondata.Matcher{Template: template, Patch: patch}
	if len(stored) > 0 {
		if err := m.UseStored(stored); err != nil {
			return revisiondata.Matcher{}, &InvalidError{Field: "storedTemplate", Err: err}
		}
	} else if newest != nil {
		m.UseUnknownFieldsOf(newest.Data.Raw)
	}
	return m, nil
}

// UnknownFields returns the paths of the fields in a value of Objects.StoredTemplate that the Go types lack.
func UnknownFields(storedTemplate json.RawMessage) ([]string, error) {
	m := revisiondata.Matcher{Template: &corev1.PodTemplateSpec{}}
	err := m.UseStored(storedTemplate)
	return m.Unknown, err
}

// maxUnknownFields is how many fields a warning names, so that the remedy fits into an event.
const maxUnknownFields = 5

// planUnknownFields reports the fields of the template that new pods would lack.
func (c *cluster) planUnknownFields(plan *Plan) {
	if len(c.history.unknownFields) > 0 && !c.options.Steer {
		c.reportUnknownFields(plan, c.history.unknownFields, "No pod is created or replaced")
	}
}

// reportUnknownFields adds a warning, and an event that begins with the effect of the fields.
func (c *cluster) reportUnknownFields(plan *Plan, fields []string, effect string) {
	list := strings.Join(fields[:min(len(fields), maxUnknownFields)], ", ")
	if len(fields) > maxUnknownFields {
		list += " and more"
	}
	plan.Warnings = append(plan.Warnings, c.ds.warning(UnknownTemplateFields, errors.New(list)))
	plan.Events = append(plan.Events, Event{
		Type:   corev1.EventTypeWarning,
		Reason: EventUnknownTemplateFields,
		Note: effect + ", because this program does not know these fields: " + list +
			". Upgrade the program to a k8s.io/api that is as new as the API server, or remove the fields.",
	})
}

// blockedByUnknownFields reports whether the sync has work to do for which the Go value of the template is not enough.
func (c *cluster) blockedByUnknownFields() bool {
	hasWork := c.history.kept == nil || c.manages() || c.outdated > 0 && !c.ds.onDelete
	return hasWork && len(c.history.unknownFields) > 0 && !c.options.Steer
}

// hashOf returns the revision hash in the labels of an object.
func hashOf(labels map[string]string) string {
	return labels[appsv1.ControllerRevisionHashLabelKey]
}

// ContainsTemplate reports whether a revision contains the template of a DaemonSet, compared by value.
// Controllers call it if another object already has the name of a new revision. It returns an error if
// the revision is invalid, or if an argument is nil. It replaces Match of Kubernetes, which compares bytes.
func ContainsTemplate(set *appsv1.DaemonSet, revision *appsv1.ControllerRevision) (bool, error) {
	if set == nil || revision == nil {
		return false, errors.New("daemonset: no DaemonSet or no revision to compare")
	}
	patch, err := revisiondata.Encode(&set.Spec.Template)
	if err != nil {
		return false, err
	}
	return revisiondata.Matcher{Template: &set.Spec.Template, Patch: patch}.Matches(revision.Data.Raw)
}
