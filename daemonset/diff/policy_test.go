package diff_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/diff"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

func TestChangedPolicy(t *testing.T) {
	snapshot := func(text string) daemonset.Snapshot {
		if text == "" {
			return plantest.Snapshot(plantest.DaemonSet("demo/agent"))
		}
		return plantest.Snapshot(plantest.DaemonSet("demo/agent", plantest.Policy(text)))
	}
	for _, tt := range []struct{ name, before, after, want string }{
		{"reformatted", "{steps: [1], bakeTime: 1h}", "# slow\nbakeTime: 60m\nsteps:\n- 1\nprePull: false", ""},
		{"changed", "steps: [1, 5]", "steps: [1, 50%]", "policy.steps[1]: 5 -> \"50%\"\n"},
		{"other fields", "prePull: true", "partition: 2", "policy.partition: (none) -> 2\npolicy.prePull: true -> (removed)\n"},
		{"added", "", "partition: 2", "policy: (none) -> {\"partition\":2}\n"},
		{"added without fields", "", "{}", "policy: (none) -> {}\n"},
		{"removed", "partition: 2", "", "policy: {\"partition\":2} -> (removed)\n"},
		{"corrected", "part\nition", "partition: 2", `policy: "part\nition" -> {"partition":2}` + "\n"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r, err := diff.Snapshots(snapshot(tt.before), snapshot(tt.after), daemonset.Options{})
			require.NoError(t, err)
			assert.Equal(t, "template: unchanged\n"+tt.want, diff.Describe(r, 3))
			assert.Equal(t, tt.want == "", r.Empty())
		})
	}
}

func TestOperatorDeletes(t *testing.T) {
	old := plantest.DaemonSet("demo/agent", plantest.OnDelete())
	old.OwnerReferences = []metav1.OwnerReference{{APIVersion: "example.com/v1", Kind: "Driver", Name: "gpus"}}
	before := plantest.Snapshot(old, old, plantest.Node("a"), plantest.Pod(old, "a"))
	manifest, err := json.Marshal(plantest.DaemonSet("demo/agent", plantest.OnDelete(), plantest.Image("v2")))
	require.NoError(t, err)
	merged, err := diff.Merge(before.Objects.DaemonSet, manifest)
	require.NoError(t, err)
	after := before
	after.Objects.DaemonSet = merged.DaemonSet
	r, err := diff.Snapshots(before, after, daemonset.Options{})
	require.NoError(t, err)
	assert.Contains(t, diff.Describe(r, 3), "Driver gpus owns this DaemonSet, so an operator probably deletes the outdated pods")
	assert.NotContains(t, diff.Describe(r, 3), "a user")
}

func TestWhoRemovesThePolicy(t *testing.T) {
	const (
		annotation = `"f:metadata":{"f:annotations":{"f:daemonplan.dev/rollout-policy":{}}}`
		spec       = `"f:spec":{"f:selector":{}}`
		both       = annotation + "," + spec
	)
	entry := func(manager, operation, fields string) string {
		return `{"manager":"` + manager + `","operation":"` + operation + `","fieldsV1":{` + fields + `}}`
	}
	for _, tt := range []struct {
		name  string
		give  []string
		stays bool
	}{
		{"Helm 3", []string{entry("helm", "Update", both)}, false},
		{"Argo CD", []string{entry("argocd-controller", "Update", both)}, false},
		{"server-side apply", []string{entry("kustomize-controller", "Apply", both)}, false},
		{"shared with another manager", []string{entry("kubectl", "Apply", both), entry("dsplan", "Update", annotation)}, true},
		{"applied alone", []string{entry("kubectl", "Apply", spec), entry("platform", "Apply", annotation)}, true},
		{"kubectl annotate", []string{entry("helm", "Update", spec), entry("kubectl-annotate", "Update", annotation)}, true},
		{"no managed fields", nil, true},
	} {
		for _, last := range []string{"", string(written(""))} {
			t.Run(tt.name, func(t *testing.T) {
				live := installed(t, "", "")
				live.Annotations = map[string]string{policy.Annotation: "production", corev1.LastAppliedConfigAnnotation: last}
				require.NoError(t, json.Unmarshal([]byte("["+strings.Join(tt.give, ",")+"]"), &live.ManagedFields))
				got, err := diff.Merge(live, written(""))
				require.NoError(t, err)
				assert.Equal(t, tt.stays, got.DaemonSet.Annotations[policy.Annotation] != "")
				assert.Equal(t, live.Generation, got.DaemonSet.Generation)
				assert.Contains(t, live.Annotations, policy.Annotation, "the input is not modified")
			})
		}
	}
}
