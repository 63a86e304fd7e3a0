package scenarios_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout"
)

// The tests of methods check each single plan. They call expect instead of run, and give the answers of kubelets and gates themselves.

type podTemplate = corev1.PodTemplateSpec

// withSidecars returns a cluster with the nodes a to d and a budget of 1. Its pods have four containers.
func withSidecars(t *testing.T, fields string, changes ...func(*podTemplate)) *timeline {
	t.Helper()
	ds, always := plantest.DaemonSet("demo/agent", plantest.Policy("{"+fields+"}")), corev1.ContainerRestartPolicyAlways
	ds.Spec.Template.Spec.InitContainers = []corev1.Container{{Name: "init", Image: "tool:1"}, {Name: "side", Image: "tool:1", RestartPolicy: &always}}
	ds.Spec.Template.Spec.Containers = []corev1.Container{{Name: "agent", Image: "agent:1"}, {Name: "log", Image: "tool:1"}}
	for _, change := range changes {
		change(&ds.Spec.Template)
	}
	l := install(t, ds, daemonset.Options{}, []string{"a", "b", "c", "d"})
	l.expect("create a, create b, create c, create d")
	l.now = l.now.Add(time.Hour)
	l.expect("")
	return l
}

// expect syncs a second later, and compares the writes. Deleted pods terminate at once, and new pods of the DaemonSet are ready.
func (l *timeline) expect(writes string) {
	l.t.Helper()
	l.now, l.writes = l.now.Add(time.Second), nil
	l.sync()
	var got []string
	for _, w := range l.writes {
		got = append(got, w.text)
	}
	require.Equal(l.t, writes, strings.Join(got, ", "), daemonset.Describe(l.plan))
	for _, d := range l.plan.Deletes {
		l.removePod(d.Pod.Name)
	}
	for _, c := range l.plan.Creates {
		l.changePodOn(c.Node, func(p *corev1.Pod) {
			p.Status.Phase = corev1.PodRunning
			l.startContainers(p)
			l.setReady(p, corev1.ConditionTrue)
		})
	}
}

func (l *timeline) expectPhase(writes string, phase rollout.Phase) {
	l.t.Helper()
	l.expect(writes)
	require.Equal(l.t, phase, l.plan.Rollout.Phase)
}

// pod returns the pod of a node for a name such as "a", and its pull pod for "pull a".
func (l *timeline) pod(name string) *corev1.Pod {
	l.t.Helper()
	node, wantsPull := strings.CutPrefix(name, "pull ")
	for _, p := range l.pods {
		if p.Spec.NodeName == node && (p.Labels[daemonset.PullLabel] != "") == wantsPull {
			return p
		}
	}
	require.FailNow(l.t, "there is no pod "+name)
	return nil
}

func (l *timeline) changePodOn(pod string, change func(*corev1.Pod)) { l.changePod(l.pod(pod), change) }

func (l *timeline) running(containers []corev1.Container) (list []corev1.ContainerStatus) {
	for _, c := range containers {
		list = append(list, corev1.ContainerStatus{
			Name: c.Name, ContainerID: c.Name + c.Image, Image: "another-tag", ImageID: "one-digest", Ready: true,
			State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(l.now)}},
		})
	}
	return list
}

// startContainers runs the images of the spec, and does not change the Ready condition.
func (l *timeline) startContainers(p *corev1.Pod) {
	p.Status.InitContainerStatuses, p.Status.ContainerStatuses = l.running(p.Spec.InitContainers), l.running(p.Spec.Containers)
}

func crashPod(p *corev1.Pod) {
	p.Status.Conditions[0].Status, p.Status.ContainerStatuses[0].RestartCount = corev1.ConditionFalse, 9
}

func (l *timeline) openGate(node string) {
	l.label(node, "drained", l.pod(node).Labels[rollout.RequestLabel])
}

func (l *timeline) giveVerdict(node, label string) {
	l.changePodOn(node, func(p *corev1.Pod) { p.Labels[label] = l.plan.Revision.Hash })
}

// methodCase is something that happens, and the writes of the next plan.
type methodCase struct {
	name   string
	happen func(*timeline)
	writes string
}

func runMethodCases(t *testing.T, fields string, prepare func(*timeline), cases []methodCase) {
	t.Helper()
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			l := withSidecars(t, fields)
			l.release("agent:2")
			prepare(l)
			c.happen(l)
			l.expect(c.writes)
		})
	}
}
