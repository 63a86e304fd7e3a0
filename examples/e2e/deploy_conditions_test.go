package e2e_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	kstatus "github.com/fluxcd/cli-utils/pkg/kstatus/status"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// conditionsManifest has the admission policy that replaces the conditions of an earlier generation.
const conditionsManifest = "../steer/manifests/optional/conditions.yaml"

// installConditionsPolicy returns when the API server applies the policy, and removes the policy at the end of the test.
func (s *fixture) installConditionsPolicy() {
	s.t.Helper()
	probe := s.createDaemonSet(s.newDaemonSet("probe", func(ds *appsv1.DaemonSet) {
		ds.Spec.UpdateStrategy.Type = appsv1.OnDeleteDaemonSetStrategyType
		ds.Spec.Template.Spec.NodeSelector[pool] = "none"
	}))
	applies := func(want bool) {
		const patch = `{"status": {"observedGeneration": 2, "conditions": [{"type": "Steered", "status": "True"}, {"type": "Reconciling", "status": "False"}]}}`
		require.EventuallyWithT(s.t, func(c *assert.CollectT) {
			ds, err := s.client.AppsV1().DaemonSets(s.ns).
				Patch(context.Background(), probe.Name, types.MergePatchType, []byte(patch), metav1.PatchOptions{DryRun: []string{metav1.DryRunAll}}, "status")
			require.NoError(c, err)
			assert.Equal(c, want, condition(ds, "Reconciling").Status == corev1.ConditionTrue)
		}, timeout, 50*time.Millisecond)
	}
	s.kubectl("", "apply", "-f", conditionsManifest)
	s.t.Cleanup(func() {
		_, err := s.plane.Kubectl(context.Background(), "delete", "-f", conditionsManifest)
		require.NoError(s.t, err)
		applies(false)
	})
	applies(true)
}

// parseConditions reads words such as "Stalled=True:Rejected". The reason is optional, and is also the message.
func parseConditions(text string) (conditions []appsv1.DaemonSetCondition) {
	for word := range strings.FieldsSeq(text) {
		name, rest, _ := strings.Cut(word, "=")
		value, reason, _ := strings.Cut(rest, ":")
		conditions = append(conditions, appsv1.DaemonSetCondition{
			Type: appsv1.DaemonSetConditionType(name), Status: corev1.ConditionStatus(value), Reason: reason, Message: reason, LastTransitionTime: metav1.Unix(1e9, 0),
		})
	}
	return conditions
}

// TestConditionsPolicy writes the status as controllers do. All pods are updated and available, so only the conditions decide.
func TestConditionsPolicy(t *testing.T) {
	s := newFixture(t, sharedPlane(t), "conditions", 0)
	s.installConditionsPolicy()
	const (
		ours     = " Steered=True:None Recorded=True:Recorded"
		rejected = "Reconciling=False:Rejected Stalled=True:Rejected RolledOut=False:Rejected"
		waits    = "Reconciling=True:NoResponse Stalled=False:NoResponse RolledOut=False:NoResponse"
		finished = "Reconciling=False:Complete Stalled=False:Complete RolledOut=True:Generation"
	)
	all := func(phase string) string { return strings.ReplaceAll(rejected, "Rejected", phase) + ours }
	for i, tt := range []struct {
		name, give  string
		strategy    appsv1.DaemonSetUpdateStrategyType // empty means OnDelete
		steerWrites string                             // replaces the conditions, instead of observing the generation
		want        string                             // empty means that the write is stored as it is
	}{
		{name: "a rejection", give: rejected + ours, want: waits + ours},
		{name: "a failure", give: all("TooManyFailed"), want: waits + ours},
		{name: "the controller was down", give: all("SpecNotObserved"), want: waits + ours},
		{name: "the strategy was corrected", give: all("NotOnDelete"), want: waits + ours},
		{name: "a complete update", give: finished + "1" + ours, want: "Reconciling=True:NoResponse Stalled=False:NoResponse RolledOut=True:Generation1" + ours},
		{name: "other conditions between ours", give: "A=True:B" + ours + " C=False " + rejected + " D=Unknown", want: "A=True:B" + ours + " C=False " + waits + " D=Unknown"},
		{name: "no reasons", give: "Reconciling=False Stalled=True RolledOut=False Steered=True", want: waits + " Steered=True"},
		{name: "steer was faster", give: "Reconciling=True:SpecNotObserved Stalled=False:SpecNotObserved RolledOut=False:SpecNotObserved" + ours},
		{name: "the result names this generation", give: finished + "2" + ours},
		{name: "two programs", give: all("OtherProgram")},
		{name: "a write of steer", give: waits + ours, steerWrites: rejected + ours},
		{name: "no conditions"},
		{name: "only Steered", give: ours},
		{name: "conditions of another controller", give: rejected},
		{name: "handed back", give: rejected + " Steered=False:HandedBack"},
		{name: "left by a removed program", give: finished + "1" + ours, strategy: appsv1.RollingUpdateDaemonSetStrategyType},
	} {
		t.Run(tt.name, func(t *testing.T) {
			daemonSets := s.client.AppsV1().DaemonSets(s.ns)
			store := func(ds *appsv1.DaemonSet, err error) *appsv1.DaemonSet {
				t.Helper()
				require.NoError(t, err)
				return ds
			}
			ds := store(daemonSets.Create(s.ctx, s.newDaemonSet(fmt.Sprint("case-", i), func(ds *appsv1.DaemonSet) {
				if ds.Spec.UpdateStrategy.Type = tt.strategy; tt.strategy == "" {
					ds.Spec.UpdateStrategy.Type = appsv1.OnDeleteDaemonSetStrategyType
				}
			}), metav1.CreateOptions{}))
			ds.Status = appsv1.DaemonSetStatus{
				ObservedGeneration: 1, DesiredNumberScheduled: 3, CurrentNumberScheduled: 3, UpdatedNumberScheduled: 3, NumberReady: 3, NumberAvailable: 3,
			}
			ds = store(daemonSets.UpdateStatus(s.ctx, ds, metav1.UpdateOptions{}))
			ds.Status.Conditions = parseConditions(tt.give)
			ds = store(daemonSets.UpdateStatus(s.ctx, ds, metav1.UpdateOptions{}))
			require.Equal(t, parseConditions(tt.give), ds.Status.Conditions, "a write without a new generation")
			ds.Spec.MinReadySeconds++
			ds = store(daemonSets.Update(s.ctx, ds, metav1.UpdateOptions{}))

			if tt.steerWrites == "" {
				ds.Status.ObservedGeneration = ds.Generation
			} else {
				ds.Status.Conditions = parseConditions(tt.steerWrites)
			}
			got := store(daemonSets.UpdateStatus(s.ctx, ds, metav1.UpdateOptions{}))
			if tt.want != "" {
				ds.Status.Conditions = parseConditions(tt.want)
				assert.Equal(t, kstatus.InProgressStatus, helmStatus(t, got))
			}
			for i, c := range ds.Status.Conditions {
				if tt.want != "" && c.Reason == "NoResponse" {
					ds.Status.Conditions[i].LastTransitionTime = metav1.Time{}
					ds.Status.Conditions[i].Message = "The program that steers has not responded to the last change yet. If this lasts, check that it runs."
				}
			}
			assert.Equal(t, ds.Status, got.Status)
			assert.Equal(t, ds.Spec, got.Spec)
		})
	}

	t.Run("an empty or absent status is stored", func(t *testing.T) {
		for _, patch := range []string{`{"status": {"observedGeneration": 3, "conditions": []}}`, `{"status": null}`, `{"status": {"observedGeneration": 2}}`} {
			ds, err := s.client.AppsV1().DaemonSets(s.ns).Patch(s.ctx, "case-0", types.MergePatchType, []byte(patch), metav1.PatchOptions{}, "status")
			require.NoError(t, err, patch)
			assert.Empty(t, ds.Status.Conditions, patch)
		}
	})
}
