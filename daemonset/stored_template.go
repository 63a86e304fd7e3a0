package daemonset

import (
	"encoding/json"
	"errors"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/runtime"
	kjson "k8s.io/apimachinery/pkg/util/json"

	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
)

// matcherFor returns the matcher for the template of the DaemonSet. The Go value lacks the fields that k8s.io/api does not
// know. The stored template shows them. If it is nil, the newest revision shows them, provided that all other fields are equal.
func (ds *daemonSet) matcherFor(stored json.RawMessage, newest *appsv1.ControllerRevision) (templateMatcher, error) {
	template := &ds.obj.Spec.Template
	patch, err := encodePatch(template)
	if err != nil {
		return templateMatcher{}, &InvalidError{Field: "daemonSet.spec.template", Err: err}
	}
	m := templateMatcher{template: template, patch: patch}
	if len(stored) > 0 {
		if err := m.useStored(stored); err != nil {
			return templateMatcher{}, &InvalidError{Field: "storedTemplate", Err: err}
		}
	} else if newest != nil {
		m.useUnknownFieldsOf(newest.Data.Raw)
	}
	return m, nil
}

// useStored takes the unknown fields and the bytes from the stored template. It ignores the bytes if the caller has changed the
// template of the DaemonSet.
func (m *templateMatcher) useStored(stored json.RawMessage) error {
	patch, err := patchOf(stored)
	if err != nil {
		return err
	}
	decoded, err := decodeLeniently(patch)
	if err != nil {
		return err
	}
	m.unknown = decoded.unknown
	if equality.Semantic.DeepEqual(m.template, &decoded.known) {
		m.patch, m.isStored = patch, true
	}
	return nil
}

func (m *templateMatcher) useUnknownFieldsOf(patch []byte) {
	if _, err := m.matches(patch); err == nil {
		return
	}
	decoded, err := decodeLeniently(patch)
	if err == nil && len(decoded.unknown) > 0 && equality.Semantic.DeepEqual(m.template, &decoded.known) {
		m.patch, m.unknown = patch, decoded.unknown
	}
}

// UnknownFields returns the paths of the fields in a value of Objects.StoredTemplate that the Go types lack.
func UnknownFields(storedTemplate json.RawMessage) ([]string, error) {
	m := templateMatcher{template: &corev1.PodTemplateSpec{}}
	err := m.useStored(storedTemplate)
	return m.unknown, err
}

// partialTemplate is a template of which the Go type can lack fields.
type partialTemplate struct {
	known   corev1.PodTemplateSpec
	unknown []string // sorted paths in the DaemonSet
}

// decodeLeniently returns the template in the data of a revision. An unknown field with the value null has no meaning.
func decodeLeniently(patch []byte) (partialTemplate, error) {
	var result partialTemplate
	pruned, err := withoutNulls(patch)
	if err != nil {
		return result, err
	}
	if err := plain.CheckQuantities(pruned, &patchDocument{}); err != nil {
		return result, err
	}
	var document struct {
		Spec struct {
			Template map[string]any `json:"template"`
		} `json:"spec"`
	}
	if err := kjson.Unmarshal(pruned, &document); err != nil {
		return result, err
	}
	delete(document.Spec.Template, "$patch")
	err = runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(document.Spec.Template, &result.known, true)
	strict, ok := runtime.AsStrictDecodingError(err)
	if !ok {
		return result, err
	}
	for _, err := range strict.Errors() {
		path := strings.Trim(strings.TrimPrefix(err.Error(), "unknown field "), `"`)
		result.unknown = append(result.unknown, "spec.template."+path)
	}
	return result, nil
}

// maxUnknownFields is how many fields a warning names, so that the remedy fits into an event.
const maxUnknownFields = 5

// planUnknownFields reports the fields of the template that new pods would lack.
func (c *cluster) planUnknownFields(plan *Plan) {
	fields := c.history.unknownFields
	if len(fields) == 0 || c.options.Steer {
		return
	}
	list := strings.Join(fields[:min(len(fields), maxUnknownFields)], ", ")
	if len(fields) > maxUnknownFields {
		list += " and more"
	}
	plan.Warnings = append(plan.Warnings, c.ds.warning(UnknownTemplateFields, errors.New(list)))
	plan.Events = append(plan.Events, Event{
		Type:   corev1.EventTypeWarning,
		Reason: EventUnknownTemplateFields,
		Note: "No pod is created or replaced, because this program does not know these fields: " + list +
			". Upgrade the program to a k8s.io/api that is as new as the API server, or remove the fields.",
	})
}

// blockedByUnknownFields reports whether the sync has work to do for which the Go value of the template is not enough.
func (c *cluster) blockedByUnknownFields() bool {
	hasWork := c.history.kept == nil || c.totals.changes > 0 || c.outdated > 0 && !c.ds.onDelete
	return hasWork && len(c.history.unknownFields) > 0 && !c.options.Steer
}
