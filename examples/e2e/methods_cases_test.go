package e2e_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/examples/steer/manifests"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// runs returns the starts and stops of daemon containers. No pull pod may have started a program.
func (n kubeletNode) runs() []runtimeEvent {
	var events []runtimeEvent
	for _, e := range n.journal() {
		if (e.Action == "start" || e.Action == "stop") && strings.HasPrefix(e.Pod, daemonSetName) {
			assert.NotContains(n.t, e.Pod, "-pull-")
			events = append(events, e)
		}
	}
	return events
}

// outage returns the only period in which the node had no daemon.
func (n kubeletNode) outage() (from, to time.Time) {
	n.t.Helper()
	runs := n.runs()
	require.Len(n.t, runs, 3)
	require.Equal(n.t, "stop", runs[1].Action)
	return runs[1].Time, runs[2].Time
}

func (n kubeletNode) downtime() time.Duration {
	from, to := n.outage()
	return to.Sub(from)
}

func (s *fixture) pullPods() []corev1.Pod {
	return slices.DeleteFunc(s.allPods(), func(pod corev1.Pod) bool { return pod.Labels[daemonset.PullLabel] == "" })
}

// pullAlways repeats a slow pull while the container is down.
func pullAlways(ds *appsv1.DaemonSet) {
	ds.Spec.Template.Spec.Containers[0].ImagePullPolicy = corev1.PullAlways
}

func restrictedWithLimits(ds *appsv1.DaemonSet) {
	spec := &ds.Spec.Template.Spec
	spec.SecurityContext = &corev1.PodSecurityContext{
		RunAsNonRoot: new(true), RunAsUser: new(int64(1000)), SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
	}
	spec.Containers[0].SecurityContext = &corev1.SecurityContext{
		AllowPrivilegeEscalation: new(false), Capabilities: &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
	}
	spec.Containers[0].Resources.Limits = corev1.ResourceList{"cpu": resource.MustParse("100m"), "memory": resource.MustParse("10Mi")}
}

// badTag runs under restricted Pod Security, with a quota that the daemon uses up.
func (r *methodRunner) badTag(t *testing.T) {
	t.Helper()
	s, nodes := r.start(t, 1, "prePull: true", restrictedWithLimits)
	s.kubectl("", "label", "namespace", s.ns, "pod-security.kubernetes.io/enforce=restricted")
	s.kubectl("", "create", "quota", "full", "--hard=cpu=100m,memory=10Mi,limits.cpu=100m,limits.memory=10Mi")
	s.kubectl("", "wait", "quota/full", "--for=jsonpath={.status.used.cpu}=100m", "--timeout=2m")
	before := s.uids()
	s.change(image("v2-missing"))
	assert.Contains(t, s.waitForPhase(steer.PullFailed), s.node(0))
	s.waitUntilIdle()
	assert.Len(t, s.pullPods(), 1)
	assert.Contains(t, s.kubectl("", "drain", s.node(0), "--ignore-daemonsets", "--timeout=1m"), "-pull-")
	s.kubectl("", "uncordon", s.node(0))
	s.kubectl("", "rollout", "undo", "daemonset/"+daemonSetName)
	s.waitForEnd()
	assert.Equal(t, before, s.uids())
	assert.Len(t, nodes[0].runs(), 1, "the daemon never stopped")

	s.change(image("v3"))
	s.waitForEnd()
	assert.Equal(t, "v3:1", s.versions())
	assert.Len(t, nodes[0].runs(), 3)
}

// downtime has a long pull, because a busy machine needs seconds to replace a pod.
func (r *methodRunner) downtime(t *testing.T) {
	t.Helper()
	with, fast := r.start(t, 1, "prePull: true")
	without, slow := r.start(t, 1, "canary: {nodes: 1}")
	with.waitUntilIdle()
	with.waitForNodes(1) // the pod and its node must be ready now, or the update is a repair and does not wait for a pull
	with.waitForEnd()
	with.change(image("v2-90s"))
	without.change(image("v2-90s"))
	for _, node := range slices.Concat(fast, slow) {
		with.eventually("the new daemon runs", func() (bool, string) { return len(node.runs()) >= 3, fmt.Sprint(node.journal()) })
	}
	with.waitForEnd()
	without.waitForEnd()
	t.Logf("downtime: %v with pre-pull, %v without", fast[0].downtime(), slow[0].downtime())
	assert.LessOrEqual(t, fast[0].downtime(), slow[0].downtime()/20, "%v\n%s", fast[0].journal(), with.kubectl("", "get", "events"))
}

func (r *methodRunner) inPlace(t *testing.T) {
	t.Helper()
	s, nodes := r.start(t, 2, "inPlace: true", pullAlways)
	before := s.uids()
	s.change(image("v2-8s"))
	s.waitForEnd()
	assert.Equal(t, "v2-8s:2", s.versions())
	assert.Equal(t, before, s.uids())
	assert.GreaterOrEqual(t, nodes[0].downtime(), 8*time.Second)
	// The pull pod of the second node would hide an early start, so its pull must wait too.
	_, firstUp := nodes[0].outage()
	journal := nodes[1].journal()
	pull := slices.IndexFunc(journal, func(e runtimeEvent) bool { return tagHas(e.Image, "v2") })
	secondDown, _ := nodes[1].outage()
	assert.True(t, journal[pull].Time.After(firstUp) && secondDown.After(firstUp), "%v\n%v", nodes[0].journal(), journal)

	r.handBack(s)
	s.change(func(ds *appsv1.DaemonSet) {
		delete(ds.Annotations, policy.Annotation)
		ds.Spec.UpdateStrategy.Type = appsv1.RollingUpdateDaemonSetStrategyType
		ds.Spec.RevisionHistoryLimit = new(int32(5)) // the stock controller must observe a new generation
	})
	s.waitForStatus(complete(2))
	s.waitUntilIdle()
	assert.Equal(t, before, s.uids())
	assert.Len(t, slices.Concat(nodes[0].runs(), nodes[1].runs()), 6)
}

func (r *methodRunner) steps(t *testing.T) {
	t.Helper()
	s, _ := r.start(t, 3, "steps: [1, 50%]\nanalysis: external")
	s.change(image("v2"))
	waitAt := func(versions string, phase steer.Phase) string {
		s.waitForVersions(versions)
		s.waitForPhase(phase)
		s.waitUntilIdle()
		require.Equal(t, versions, s.versions())
		return strings.ReplaceAll(s.waitForPhase(phase), "'", "")
	}
	s.follow(waitAt("v1:2 v2:1", steer.AwaitingAnalysis))
	pass := waitAt("v1:1 v2:2", steer.AwaitingAnalysis)
	s.follow(strings.ReplaceAll(pass, rollout.PassedLabel, rollout.FailedLabel))
	s.follow(pass)
	waitAt("v1:1 v2:2", steer.AnalysisFailed)
	s.kubectl("", "label", "pods", "--all", rollout.FailedLabel+"-")
	s.waitForEnd()
	assert.Equal(t, "v2:3", s.versions())
}

func (r *methodRunner) defaultRole(t *testing.T) {
	s, nodes := r.start(t, 1, "inPlace: true")
	before := s.uids()
	s.change(image("v2"))
	s.eventually("the status names the optional role", func() (bool, string) {
		ds := s.get()
		c := condition(ds, daemonset.Stalled)
		return c.Status == corev1.ConditionTrue && strings.Contains(c.Message, "methods.yaml"), fmt.Sprint(ds.Status.Conditions)
	})
	t.Log(condition(s.get(), daemonset.Stalled).Message)
	s.waitUntilIdle()
	assert.Len(t, nodes[0].runs(), 1, "the daemon never stopped")
	r.grantMethods(t)
	s.waitForEnd()
	assert.Equal(t, before, s.uids())
	t.Logf("downtime: %v in place", nodes[0].downtime())
}

func (r *methodRunner) grantMethods(t *testing.T) {
	t.Helper()
	_, err := r.plane.KubectlWith(t.Context(), string(manifests.Methods), "apply", "-f", "-")
	require.NoError(t, err)
}
