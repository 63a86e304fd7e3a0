package status

import (
	"cmp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/internal/kube"
)

// wasStopped reports whether the exit code fits a container that a signal has ended. Many programs then exit with 0.
func (c crash) wasStopped() bool {
	return c.end.Reason != "OOMKilled" && slices.Contains([]int32{0, 137, 143, 255}, c.end.ExitCode)
}

// endedWithNode reports whether the container ended because its node or its sandbox restarted.
// If the kubelet delays the next start, such ends are a loop too.
func (e *evaluation) endedWithNode(c crash, pod *corev1.Pod) bool {
	ended := c.end.FinishedAt.Time
	_, delayed := e.podEvent(pod, ended.Add(-stableRun), "BackOff")
	if wait := kube.WaitOf(c.ContainerStatus); delayed || wait == kube.CrashLoop || wait == kube.Restarting || c.end.Reason == "OOMKilled" {
		return false
	}
	_, changed := e.podEvent(pod, ended, "SandboxChanged")
	sandbox, node := inspect.Condition(pod, corev1.PodReadyToStartContainers), e.Nodes[pod.Spec.NodeName]
	return changed || strings.HasSuffix(c.end.Reason, "Unknown") || sandbox.LastTransitionTime.After(ended) ||
		c.wasStopped() && node != nil && lastRecovery(node).After(ended)
}

// addSandbox adds a sandbox that is replaced again and again, which stops the container each time. Programs answer that with any
// exit code. Without the code of a signal, the changes must therefore keep pace with the restarts, which those of a reboot do not.
func (e *evaluation) addSandbox(p *Problem, pod *corev1.Pod, c crash) {
	v, _ := e.podEvent(pod, p.Since, "SandboxChanged")
	eachEnd := 2*v.count >= int(c.RestartCount) && !v.last.Before(c.end.StartedAt.Time)
	lasts := v.last.Sub(v.first) > stableRun && c.end.FinishedAt.Sub(v.last) < stableRun // clients drop frequent events
	if v.count >= minSeries && (c.wasStopped() || eachEnd || lasts) && p.Reason == "" {
		p.note(v.Reason, v.text())
		p.Next = "The node stops the pod again and again. Check that its container runtime and its kubelet use the same cgroup driver."
	}
}

// addProbe adds the liveness or startup probe that ends the container. A client sends 25 warnings about a pod, and then one
// in five minutes. An old event therefore counts too, if the last run was long enough for the probe to end it.
func (e *evaluation) addProbe(p *Problem, pod *corev1.Pod, c crash) {
	since := p.Since.Add(-time.Minute)
	container := e.containerOf(c.Name)
	for i, probe := range []*corev1.Probe{container.LivenessProbe, container.StartupProbe} {
		kind := [...]string{"liveness", "startup"}[i]
		failures, shortest := probeLimits(probe)
		if c.end.StartedAt.Unix() > 0 && c.end.FinishedAt.Sub(c.end.StartedAt.Time) < shortest {
			continue
		}
		failed := e.probeFailure(pod, c.Name, kind, since)
		killed, _ := e.podEvent(pod, since, "Killing Container "+c.Name+" failed "+kind+" probe")
		if v := cmp.Or(failed, killed); v.Event != nil && c.probeEndedIt(max(killed.count, failed.count/failures), kube.Later(failed.last, killed.last)) {
			p.note("Unhealthy", v.text())
			p.Next = ""
			return
		}
		if probe != nil && c.wasStopped() && p.Reason == "" {
			p.Next = "The " + kind + " probe may have stopped the container. Check the probe, and read the log: " + e.commands(p).previous
		}
	}
}

// probeFailure returns the last event about a probe of one container; the zero value if there is none.
func (e *evaluation) probeFailure(pod *corev1.Pod, container, kind string, since time.Time) event {
	found, _ := newest(e.events.ofPod[pod.Name], func(v event) bool {
		path, message := v.InvolvedObject.FieldPath, strings.ToLower(strings.TrimPrefix(v.Message, combined))
		return v.Reason == "Unhealthy" && strings.HasPrefix(message, kind+" probe") && v.isAbout(&pod.ObjectMeta) && !v.last.Before(since) &&
			(path == "" || strings.HasSuffix(path, "{"+container+"}"))
	})
	return found
}

// probeEndedIt reports whether a probe explains the last end. Two of these signs must agree: a kill, a further kill, an event in
// the last run, and the exit code.
func (c crash) probeEndedIt(kills int, last time.Time) bool {
	signs := kills
	if !last.Before(c.end.StartedAt.Time) {
		signs++
	}
	if c.wasStopped() {
		signs++
	}
	return signs >= 2
}

// probeLimits returns after how many failures, and after what time at the earliest, a probe ends its container.
// An unknown probe has the defaults.
func probeLimits(probe *corev1.Probe) (failures int, shortest time.Duration) {
	probe = cmp.Or(probe, &corev1.Probe{})
	failures, period := max(1, int(cmp.Or(probe.FailureThreshold, 3))), int(cmp.Or(probe.PeriodSeconds, 10))
	return failures, time.Duration(int(probe.InitialDelaySeconds)+(failures-1)*period) * time.Second
}

// containerOf returns a container of the template, because dumps and caches drop the probes of pods.
func (e *evaluation) containerOf(name string) corev1.Container {
	spec := &inspect.Template(e.ds, &e.plan).Spec
	for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
		if c.Name == name {
			return c
		}
	}
	return corev1.Container{}
}
