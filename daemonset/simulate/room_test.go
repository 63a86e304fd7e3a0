package simulate_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
)

// TestRoom updates two nodes with one CPU. Another pod uses all of the first one.
func TestRoom(t *testing.T) {
	list := func(cpu string) corev1.ResourceList { return corev1.ResourceList{"cpu": resource.MustParse(cpu)} }
	critical := func(o *daemonset.Objects) { o.DaemonSet.Spec.Template.Spec.PriorityClassName = "system-node-critical" }
	for name, tt := range map[string]struct {
		strategy strategy
		change   func(*daemonset.Objects)
		want     string
	}{
		"larger budget": {
			strategy: strategy{unavailable: "2"}, change: func(*daemonset.Objects) {},
			want: "Stalled.*the pod does not fit on 1 node.*1 of 2 nodes complete.*node-00000  pending, insufficient cpu: 1 requested, 1 missing",
		},
		"not reached": {
			change: func(o *daemonset.Objects) { o.Nodes[1].Status.Allocatable = list("800m") },
			want:   "Stalled.*node-00001  would be pending.*200m missing.*random order",
		},
		"preemption": {change: critical, want: "Complete.*1 pod on 1 node: shop/web"},
		"surge preempts the outdated pod": {
			strategy: strategy{surge: "1"},
			change: func(o *daemonset.Objects) {
				critical(o)
				o.Nodes[1].Status.Allocatable["pods"] = resource.MustParse("1")
			},
			want: "Complete.*2 pods on 2 nodes: shop/web, demo/agent-",
		},
		"room appears": {
			change: func(o *daemonset.Objects) { o.OtherPods[0].DeletionTimestamp = &metav1.Time{Time: noon.Add(time.Hour)} },
			want:   "Complete after 1h",
		},
		"pressure": {
			change: func(o *daemonset.Objects) {
				o.OtherPods = nil
				o.Nodes[0].Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeDiskPressure, Status: corev1.ConditionTrue}}
			},
			want: "Stalled.*0 of 2.*node-00000  rejected by the kubelet.*DiskPressure.*4 create pods",
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := updated(cluster(2, tt.strategy))
			for _, n := range s.Objects.Nodes {
				n.Status.Allocatable = list("1")
			}
			containers := s.Objects.DaemonSet.Spec.Template.Spec.Containers
			containers[0].Resources.Requests = list("1")
			s.Objects.OtherPods = []*corev1.Pod{{
				ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web"}, Spec: corev1.PodSpec{NodeName: "node-00000", Containers: containers},
			}}
			tt.change(&s.Objects)
			for _, model := range []simulate.Model{{}, simulate.DefaultModel()} {
				r, err := simulate.Run(t.Context(), s, simulate.Options{Model: model})
				require.NoError(t, err)
				assert.Regexp(t, "(?s)^outcome +"+tt.want, simulate.Report(r))
				assert.Empty(t, r.Audit.Violations)
			}
		})
	}
}

func TestSurgeThatWaitsForRoom(t *testing.T) {
	s := updated(cluster(1, strategy{surge: "1"}))
	s.Objects.Nodes[0].Status.Allocatable = corev1.ResourceList{"pods": resource.MustParse("1")}
	r, err := simulate.Run(t.Context(), s, simulate.Options{Plan: daemonset.Options{Surge: daemonset.SurgeIfFits}})
	require.NoError(t, err)
	assert.Len(t, r.Capacity.Stuck, 1)
}

func TestFirstLineOfReport(t *testing.T) {
	for want, r := range map[string]simulate.Result{
		"1 of 3 nodes complete, 2 left out": {Outcome: simulate.Complete, Complete: 1, Desired: 3},
		"no node is eligible":               {Outcome: simulate.Complete},
		"pods remain on 1 ineligible node":  {Outcome: simulate.Stalled, Complete: 1, Desired: 1, Waits: []simulate.Wait{{Nodes: []string{"a"}}}},
		"pods remain on 2":                  {Outcome: simulate.Stalled, Waits: []simulate.Wait{{Nodes: []string{"a", "b"}}}},
		"the failed nodes are deleted":      {Outcome: simulate.Stalled, Complete: 1, Desired: 1},
		"more changes were due":             {Outcome: simulate.LimitReached, Complete: 1, Desired: 1},
	} {
		assert.Regexp(t, "^outcome.*"+want, simulate.Report(r))
		assert.Regexp(t, `^.{1,80}\n`, simulate.Report(r), "the first line fits a terminal")
		assert.Contains(t, simulate.Report(r), " complete")
	}
}
