package scenarios_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout"
)

// TestOnlyAnUpdateHasATimeBeforeIt crashes pods that are older than the attempt, so that their nodes become sick.
func TestOnlyAnUpdateHasATimeBeforeIt(t *testing.T) {
	histories := map[string]func(l *timeline){
		"install": func(*timeline) {},
		"revert of the first release": func(l *timeline) {
			l.release("v2")
			l.run(2 * time.Minute)
			l.release("v1")
			l.run(10 * time.Minute)
		},
		"revert of a later release": func(l *timeline) {
			l.release("v2")
			created := metav1.NewTime(l.now)
			l.run(20 * time.Minute)
			l.editRevision(l.plan.Revision.Hash, func(r *appsv1.ControllerRevision) { r.CreationTimestamp = created })
			l.release("v3")
			l.run(2 * time.Minute)
			l.release("v2")
			l.run(10 * time.Minute)
		},
	}
	for name, history := range histories {
		for _, fields := range []string{production, careful} {
			for _, broken := range [][]string{{"n03"}, numberedNodes(4)} {
				t.Run(fmt.Sprint(name, fields, broken), func(t *testing.T) {
					ds := plantest.DaemonSet("demo/agent", plantest.Image("v1"), plantest.OnDelete(), plantest.Policy("{"+fields+"}"))
					l := install(t, ds, daemonset.Options{Steer: true}, numberedNodes(4))
					l.runStockController() // it is faster than steering
					l.now = l.now.Add(time.Second)
					l.run(20 * time.Minute)
					history(l)
					l.requirePhase(rollout.Complete)

					l.sicken(broken...)
					for range 2 { // the second time, a user has deleted the pod
						l.run(20 * time.Minute)
						r := l.plan.Rollout
						require.Contains(t, fmt.Sprint(r.LeftOutBy, r.NeedHelpBy), rollout.Sick)
						assert.Contains(t, r.Message, "daemon is broken")
						assert.NotRegexp(t, "before the update|was broken", r.Message)
						l.deletePod(l.podsOn("n03")[0])
					}
				})
			}
		}
	}
}

func TestWhyTheFirstStageHasNoNode(t *testing.T) {
	const noNode, noLabels = "No node can try the new template now", "No eligible node has the labels of the "
	for _, tt := range []struct {
		stage string
		down  []string
		want  string
	}{
		{"canary: {nodes: 1}", numberedNodes(3), noNode},
		{"canary: {nodes: 1, perLabel: pool}", numberedNodes(3), noNode},
		{"steps: [1]", numberedNodes(3), noNode},
		{"canary: {nodeSelector: {pool: a}}", numberedNodes(3), "The nodes of the canary cannot try"},
		{"canary: {nodeSelector: {pool: a}}", []string{"n00"}, "The nodes of the canary cannot try"},
		{"waves: [{pool: a}]", []string{"n00"}, "The nodes of the first wave cannot try"},
		{"canary: {nodeSelector: {pool: typo}}", []string{"n00"}, noLabels + "canary"},
		{"waves: [{pool: typo}]", nil, noLabels + "first wave"},
	} {
		for _, taints := range [][]corev1.Taint{nil, plantest.Node("any", plantest.Unreachable()).Spec.Taints} {
			t.Run(fmt.Sprint(tt.stage, tt.down, len(taints)), func(t *testing.T) {
				l := newTimeline(t, 3, 1, "skipDownNodes: true, "+tt.stage)
				l.label("n00", "pool", "a")
				for _, node := range tt.down {
					l.setNode(node, corev1.ConditionUnknown)
					l.changeNode(node, func(n *corev1.Node) { n.Spec.Taints = taints })
				}
				l.run(time.Minute)
				l.release("v2")
				l.run(time.Minute)
				l.requirePhase(rollout.Phase(rollout.NoCanaryNodes), tt.want)
			})
		}
	}
}
