package scenarios_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/rollout"
)

// changeImage gives the container with this name the image "new:2".
func (l *timeline) changeImage(name string) {
	l.edit(func(ds *appsv1.DaemonSet) { containerIn(&ds.Spec.Template, name).Image = "new:2" })
}

func containerIn(p *podTemplate, name string) *corev1.Container {
	return map[string]*corev1.Container{"side": &p.Spec.InitContainers[1], "agent": &p.Spec.Containers[0], "log": &p.Spec.Containers[1]}[name]
}

func TestPatchNeedsProbesOfTheNewContainer(t *testing.T) {
	const patch, stale, hook = "pull, patch", "pull, replace (ProbeNotRepeated)", "pull, replace (HasPreStopHook)"
	type containers = map[string]corev1.Container
	probe, handler := &corev1.Probe{SuccessThreshold: 1}, &corev1.LifecycleHandler{}
	ready, starts, preStop := corev1.Container{ReadinessProbe: probe}, corev1.Container{StartupProbe: probe}, &corev1.Lifecycle{PreStop: handler}
	for _, tt := range []struct {
		name    string
		changed []string
		give    containers
		want    string
	}{
		{"a readiness probe", []string{"agent"}, containers{"agent": ready}, patch},
		{"a liveness probe", []string{"agent"}, containers{"agent": {LivenessProbe: probe}, "log": {LivenessProbe: probe}}, patch},
		{"a startup probe", []string{"agent"}, containers{"agent": starts}, stale},
		{"a startup and a readiness probe", []string{"agent"}, containers{"agent": {StartupProbe: probe, ReadinessProbe: probe}}, stale},
		{"a sidecar with a startup probe", []string{"side"}, containers{"side": starts}, stale},
		{"two successes", []string{"agent"}, containers{"agent": {ReadinessProbe: &corev1.Probe{SuccessThreshold: 2}}}, stale},
		{"only an unchanged container has a probe", []string{"agent"}, containers{"log": ready}, stale},
		{"only an unchanged sidecar has a probe", []string{"agent"}, containers{"side": starts}, stale},
		{"each container has a probe", []string{"agent"}, containers{"agent": ready, "log": ready, "side": starts}, patch},
		{"the container with the probe changes too", []string{"agent", "log"}, containers{"log": ready}, patch},
		{"postStart", []string{"agent"}, containers{"agent": {Lifecycle: &corev1.Lifecycle{PostStart: handler}}}, patch},
		{"preStop", []string{"agent"}, containers{"agent": {Lifecycle: preStop}}, hook},
		{"preStop of a sidecar", []string{"side"}, containers{"side": {Lifecycle: preStop}}, hook},
		{"preStop of an unchanged container", []string{"agent"}, containers{"log": {Lifecycle: preStop}}, patch},
	} {
		t.Run(tt.name, func(t *testing.T) {
			l := withSidecars(t, "inPlace: true", func(p *podTemplate) {
				for name, give := range tt.give {
					c := containerIn(p, name)
					c.StartupProbe, c.ReadinessProbe, c.LivenessProbe, c.Lifecycle = give.StartupProbe, give.ReadinessProbe, give.LivenessProbe, give.Lifecycle
				}
			})
			for _, name := range tt.changed {
				l.changeImage(name)
			}
			l.expect("pull a")
			require.Equal(t, tt.want, l.reportOf("a").Method.String())
		})
	}
}

func TestSidecarIsPatchedOnlyIfItsKubeletRestartsIt(t *testing.T) {
	for _, tt := range []struct{ kubelet, changed, want string }{
		{"v1.32.0", "side", "patch a"},
		{"v1.32.0-eks-5ca49cb", "side", "patch a"},
		{"v1.31.14+k3s1", "side", "delete a"},
		{"", "side", "patch a"}, // only trimmed nodes and those of tests have no version
		{"v1.29.15", "agent", "patch a"},
	} {
		t.Run(tt.kubelet+" "+tt.changed, func(t *testing.T) {
			l := withSidecars(t, "inPlace: true")
			l.changeImage(tt.changed)
			l.expect("pull a")
			node := l.planner.Node("a").DeepCopy()
			node.Status.NodeInfo.KubeletVersion = tt.kubelet
			l.planner.PutNode(node)
			l.changePodOn("pull a", l.startContainers)
			l.expect(tt.want)
		})
	}
}

// An API server before Kubernetes v1.33 gives pods no generation. After an upgrade, the first patch raises it to 1.
func TestPatchOfPodWithoutGenerationUsesTheBudget(t *testing.T) {
	l := withSidecars(t, "inPlace: true")
	l.changePodOn("a", func(p *corev1.Pod) { p.Generation = 0 })
	l.release("agent:2")
	l.patchFirst()
	require.EqualValues(t, 1, l.pod("a").Generation)
	l.expect("")
	l.changePodOn("a", l.startContainers)
	l.expect("pull b")
}

// The old container crashes just before the patch, and the kubelet starts it again before it sees the patch.
func TestNewContainerIDNeedsTheNewImage(t *testing.T) {
	const old = "registry/agent@sha256:1"
	for _, tt := range []struct{ name, pulled, runs, want string }{
		{"the new image", "registry/agent@sha256:2", "registry/agent@sha256:2", "pull b"},
		{"the old image again", "registry/agent@sha256:2", old, ""},
		{"two tags of one image", old, old, "pull b"},
		{"one image in two repositories", "mirror/agent@sha256:1", old, "pull b"},
		{"a pull pod without an image ID", "", old, "pull b"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			l := withSidecars(t, "inPlace: true")
			l.changePodOn("a", func(p *corev1.Pod) { p.Status.ContainerStatuses[0].ImageID = old })
			l.release("agent:2")
			l.expect("pull a")
			l.changePodOn("pull a", func(p *corev1.Pod) {
				l.startContainers(p)
				agent := &p.Status.ContainerStatuses[1]
				agent.ImageID, agent.State = tt.pulled, corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CreateContainerError"}}
			})
			l.expect("patch a")
			l.expect("delete pull a")
			l.changePodOn("a", func(p *corev1.Pod) { l.startContainers(p); p.Status.ContainerStatuses[0].ImageID = tt.runs })
			l.expect(tt.want)
		})
	}
}

func TestPatchWithoutImageIDsEndsWithNewContainerID(t *testing.T) {
	l := withSidecars(t, "inPlace: true")
	l.release("agent:2")
	l.patchFirst()
	l.changePodOn("a", func(p *corev1.Pod) {
		p.Annotations[rollout.PatchAnnotation] = `{"time":"2026-03-10T13:00:04Z","containers":[{"name":"agent","id":"agentagent:1","restarts":5}]}`
	})
	l.expect("")
	l.changePodOn("a", l.startContainers)
	l.expect("pull b")
}
