package plantest

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"sync"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/hashtext"
)

// origins contains the origin of the hashes of all templates that this package has seen.
var origins sync.Map //nolint:gochecknoglobals // GoldenText gets only text, and an entry is true for every test

// origin is what a hash was computed from.
type origin struct {
	template *corev1.PodTemplateSpec
	salt     string
}

func originOf(hash string) (origin, bool) {
	value, _ := origins.Load(hash)
	o, ok := value.(origin)
	return o, ok
}

func remember(template *corev1.PodTemplateSpec) {
	decoded := &corev1.PodTemplateSpec{} // plans also hash a decoded copy
	if json.Unmarshal([]byte(jsonOf(template)), decoded) != nil {
		return
	}
	text := hashtext.Of(*decoded)
	for _, salt := range salts() {
		origins.Store(hashOf(text+salt), origin{decoded, salt})
	}
}

func rememberRevision(revision *appsv1.ControllerRevision) {
	var ds appsv1.DaemonSet
	if revision != nil && json.Unmarshal(revision.Data.Raw, &ds) == nil {
		remember(&ds.Spec.Template)
	}
}

func rememberObjects(o daemonset.Objects) {
	if o.DaemonSet != nil {
		remember(&o.DaemonSet.Spec.Template)
		rememberPolicy(o.DaemonSet)
	}
	for _, revision := range o.Revisions {
		rememberRevision(revision)
	}
}

func rememberPlan(plan daemonset.Plan) {
	for _, change := range plan.Revisions {
		rememberRevision(change.Revision)
	}
	if plan.Rollback != nil {
		rememberRevision(plan.Rollback.Revision)
	}
	template := withoutRevision(plan.Template)
	for n := len(template.Spec.Tolerations); n >= 0; n-- { // the plan has appended some
		template.Spec.Tolerations = template.Spec.Tolerations[:n]
		remember(template)
	}
}

func withoutRevision(template *corev1.PodTemplateSpec) *corev1.PodTemplateSpec {
	if template == nil {
		return &corev1.PodTemplateSpec{}
	}
	template = template.DeepCopy()
	delete(template.Labels, appsv1.ControllerRevisionHashLabelKey)
	delete(template.Labels, "pod-template-generation")
	return template
}

func jsonOf(template *corev1.PodTemplateSpec) string {
	data, _ := json.Marshal(template) // cannot fail for a template
	return string(data) + "\n"
}

// digestLine returns a line that identifies a template in all versions, because JSON leaves out empty new fields.
func (o origin) digestLine(name string) string {
	return fmt.Sprintf("digest  %s  %.8X\n", name, sha256.Sum256([]byte(jsonOf(o.template)+o.salt)))
}
