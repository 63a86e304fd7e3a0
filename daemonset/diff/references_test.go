package diff_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/diff"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout"
)

// configured returns a DaemonSet whose pods read a ConfigMap. The module examples/upstream tests all other fields with a reference.
func configured(name string, options ...plantest.DaemonSetOption) *appsv1.DaemonSet {
	ds := plantest.DaemonSet("demo/agent", options...)
	source := &corev1.ConfigMapEnvSource{LocalObjectReference: corev1.LocalObjectReference{Name: name}}
	ds.Spec.Template.Spec.Containers[0].EnvFrom = []corev1.EnvFromSource{{ConfigMapRef: source}}
	return ds
}

func TestStillNeeded(t *testing.T) {
	for program, strategy := range map[string]plantest.DaemonSetOption{"controller": plantest.MaxUnavailable("1"), "steer": plantest.OnDelete()} {
		production := plantest.Policy("production")
		v1, v2, v3 := configured("one", production, strategy), configured("two", production, strategy), configured("three", production, strategy)
		cluster := func(onOtherNode *appsv1.DaemonSet) daemonset.Snapshot {
			return plantest.Snapshot(v2, v1, v2, plantest.Node("a"), plantest.Node("b"), plantest.Pod(v2, "a", plantest.Starting()), plantest.Pod(onOtherNode, "b"))
		}
		updated, canary, rejected := cluster(v2), cluster(v1), cluster(v1)
		rejected.Objects.DaemonSet.Annotations[rollout.OrderAnnotation] = "1 reject " + plantest.Compute(t, canary).Revision.Hash
		for _, tt := range []struct {
			name   string
			before daemonset.Snapshot
			after  *appsv1.DaemonSet
			want   string
		}{
			{"a release", updated, v3, "two"},
			{"an undo after the update", updated, v1, "two"},
			{"only another image", updated, configured("two", production, strategy, plantest.Image("other")), ""},
			{"a release during a canary", canary, v3, "one two"},
			{"a revert during a canary", canary, v1, ""},
			{"no change during a canary", canary, v2, ""},
			{"a hotfix", rejected, v3, "one"},
			{"a revert after a rejection", rejected, v1, ""},
			{"two manifests", plantest.Snapshot(v1), v2, "one"},
			{"a release that adds the policy", plantest.Snapshot(configured("one")), v2, "one"},
			{"no policy", plantest.Snapshot(configured("one")), configured("two"), ""},
			{"a first install", daemonset.Snapshot{Now: plantest.Now()}, v1, ""},
			{"a deletion", updated, nil, ""},
		} {
			t.Run(program+"/"+tt.name, func(t *testing.T) {
				after := tt.before
				after.Objects.DaemonSet = tt.after
				r, err := diff.Snapshots(tt.before, after, steer.ProgramOptions())
				require.NoError(t, err)
				var want []corev1.ObjectReference
				for name := range strings.FieldsSeq(tt.want) {
					want = append(want, corev1.ObjectReference{Kind: "ConfigMap", Name: name})
					assert.Contains(t, r.Text(3), "\n  ConfigMap "+name+"\n")
				}
				assert.Equal(t, want, r.StillNeeded)
				assert.Equal(t, want != nil, strings.Contains(r.Text(3), "note: do not delete or prune"))
			})
		}
	}
}
