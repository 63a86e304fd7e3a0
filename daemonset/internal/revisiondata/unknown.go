package revisiondata

import (
	"encoding/json"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/runtime"
	kjson "k8s.io/apimachinery/pkg/util/json"

	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
)

// UseStored takes the unknown fields and the bytes from the stored template. It ignores the bytes if the caller has changed the
// template of the DaemonSet.
func (m *Matcher) UseStored(stored json.RawMessage) error {
	patch, err := patchOf(stored)
	if err != nil {
		return err
	}
	decoded, err := DecodeLeniently(patch)
	if err != nil {
		return err
	}
	m.Unknown = decoded.Unknown
	if equality.Semantic.DeepEqual(m.Template, &decoded.Known) {
		m.Patch, m.IsStored = patch, true
	}
	return nil
}

// UseUnknownFieldsOf takes the unknown fields from a revision whose other fields are equal.
func (m *Matcher) UseUnknownFieldsOf(patch []byte) {
	if _, err := m.Matches(patch); err == nil {
		return
	}
	decoded, err := DecodeLeniently(patch)
	if err == nil && len(decoded.Unknown) > 0 && equality.Semantic.DeepEqual(m.Template, &decoded.Known) {
		m.Patch, m.Unknown = patch, decoded.Unknown
	}
}

// PartialTemplate is a template of which the Go type can lack fields.
type PartialTemplate struct {
	Known   corev1.PodTemplateSpec
	Unknown []string // sorted paths in the DaemonSet
}

// DecodeLeniently returns the template in the data of a revision. An unknown field with the value null has no meaning.
func DecodeLeniently(patch []byte) (PartialTemplate, error) {
	var result PartialTemplate
	pruned, err := WithoutNulls(patch)
	if err != nil {
		return result, err
	}
	if err := plain.CheckQuantities(pruned, &patchDocument{}); err != nil {
		return result, err
	}
	var document genericDocument
	if err := kjson.Unmarshal(pruned, &document); err != nil {
		return result, err
	}
	delete(document.Spec.Template, "$patch")
	err = runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(document.Spec.Template, &result.Known, true)
	strict, ok := runtime.AsStrictDecodingError(err)
	if !ok {
		return result, err
	}
	for _, err := range strict.Errors() {
		path := strings.Trim(strings.TrimPrefix(err.Error(), "unknown field "), `"`)
		result.Unknown = append(result.Unknown, "spec.template."+path)
	}
	return result, nil
}
