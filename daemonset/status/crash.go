package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/internal/kube"
)

// By default, the kubelet of Kubernetes v1.37.2 doubles the delay between restarts, and forgets it after a stable run.
const (
	firstRestartDelay = 10 * time.Second
	maxRestartDelay   = 5 * time.Minute
	stableRun         = 10 * time.Minute
)

// crash is the last end of a container that should run.
type crash struct {
	*corev1.ContainerStatus
	end *corev1.ContainerStateTerminated
	run time.Duration // zero if it is unknown, or if the container did not start
	// period is the length of the last run, if the container has always ended after runs too long for a restart delay.
	period time.Duration
}

// lastCrash returns the container that has not recovered from its last end. Of several, it has the most restarts.
func lastCrash(pod *corev1.Pod, now time.Time) (found crash, ok bool) {
	for kind, list := range [...][]corev1.ContainerStatus{pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses} {
		for i := range list {
			c := crash{ContainerStatus: &list[i], end: cmp.Or(list[i].State.Terminated, list[i].LastTerminationState.Terminated)}
			if c.end == nil || kind == 0 && c.end.ExitCode == 0 && !inspect.IsSidecar(pod, c.Name) {
				continue
			}
			if c.end.StartedAt.Unix() > 0 {
				c.run = min(max(0, c.end.FinishedAt.Sub(c.end.StartedAt.Time)), stableRun)
				c.period = c.slowPeriod(pod.CreationTimestamp.Time)
			}
			if !c.recovered(now) && (!ok || c.RestartCount > found.RestartCount) {
				found, ok = c, true
			}
		}
	}
	return found, ok
}

// slowPeriod returns the last run if it took at most an hour, and is typical for the life of the pod. Otherwise it returns zero.
func (c crash) slowPeriod(created time.Time) time.Duration {
	run := c.end.FinishedAt.Sub(c.end.StartedAt.Time)
	if c.RestartCount < minSeries || c.end.ExitCode == 0 || run < stableRun || run > time.Hour {
		return 0
	}
	if mean := c.end.FinishedAt.Sub(created) / time.Duration(c.RestartCount); mean < run/2 || mean > 2*run {
		return 0
	}
	return run
}

// recovered reports whether the container has run long enough, or waits for something else than a restart.
func (c crash) recovered(now time.Time) bool {
	if wait := kube.WaitOf(c.ContainerStatus); c.State.Waiting != nil {
		return wait == kube.Starting || wait == kube.CannotPull
	}
	started := c.end.FinishedAt.Time
	if c.State.Running != nil {
		started = kube.Later(started, c.State.Running.StartedAt.Time)
	}
	enough := stableRun
	if c.Ready {
		enough = min(2*c.run+2*time.Minute, stableRun)
	}
	return c.State.Terminated == nil && now.Sub(started) > max(enough, 2*c.period)
}

// loopSince estimates when a crash loop began, from the time that its restarts took. It is zero if there is no loop.
func (c crash) loopSince(created time.Time) time.Time {
	if c.period > 0 {
		return created
	}
	ended := c.end.FinishedAt.Time
	if c.RestartCount < minSeries || c.run >= stableRun || ended.IsZero() {
		return time.Time{}
	}
	// Rare restarts can be months old. The delay then shows how many belong to this loop.
	limit := maxRestartDelay
	if ended.Sub(created)/time.Duration(c.RestartCount) > stableRun+maxRestartDelay {
		limit = c.delay()
	}
	restarts, since, delay := int32(1), ended.Add(-c.run), firstRestartDelay // the first restart has no delay
	for ; restarts < c.RestartCount && delay < min(limit, maxRestartDelay); restarts, delay = restarts+1, 2*delay {
		since = since.Add(-delay - c.run)
	}
	if limit >= maxRestartDelay {
		since = since.Add(-time.Duration(min(c.RestartCount-restarts, 1e6)) * (maxRestartDelay + c.run))
	} else if restarts < minSeries {
		return time.Time{}
	}
	return kube.Later(since, created)
}

// delay returns the last delay before a restart. If a waiting container does not show it, it returns the longest one.
func (c crash) delay() time.Duration {
	switch before := c.LastTerminationState.Terminated; {
	case c.State.Running != nil:
		return c.State.Running.StartedAt.Sub(c.end.FinishedAt.Time)
	case c.State.Terminated != nil && before != nil:
		return c.end.FinishedAt.Sub(before.FinishedAt.Time) - c.run
	case c.State.Waiting != nil:
		text, _, _ := strings.Cut(strings.TrimPrefix(c.State.Waiting.Message, "back-off "), " ")
		if d, err := time.ParseDuration(text); err == nil {
			return d
		}
	default:
		return 0
	}
	return maxRestartDelay
}

// endedAgain reports whether the container has just ended, and not for the first time.
func (c crash) endedAgain() bool {
	return c.State.Terminated != nil && c.RestartCount > 0 && c.run < stableRun ||
		kube.WaitOf(c.ContainerStatus) == kube.Restarting && c.RestartCount > 1 // the count includes this restart
}

func (c crash) text() string {
	at := ""
	if !c.end.FinishedAt.IsZero() { // a restart of all containers has no time
		at = " at " + plain.Time(c.end.FinishedAt.Time)
	}
	return plain.Join(": ", fmt.Sprintf("container %s ended with exit code %d%s, and has %s",
		c.Name, c.end.ExitCode, at, plain.Count(int(c.RestartCount), "restart")), c.end.Reason, oneLine(c.end.Message))
}

// addCrash adds the last end of a container. A crash loop becomes the cause, even if the container runs at this time.
func (e *evaluation) addCrash(p *Problem, pod *corev1.Pod) {
	c, ok := lastCrash(pod, e.snapshot.Now)
	if !ok || p.Cause == ImagePull {
		return
	}
	e.succeeds[pod.Name] = c.end.ExitCode == 0
	if e.endedWithNode(c, pod) {
		p.Container = c.Name
		p.note("", "the node or the sandbox has restarted; "+c.text())
		return
	}
	since := c.loopSince(pod.CreationTimestamp.Time)
	p.Container, p.Since = c.Name, kube.Earlier(p.Since, since)
	if (c.endedAgain() || !since.IsZero()) && p.Cause != CrashLoop && p.Cause != BadConfig {
		p.Cause, p.Text = CrashLoop, c.text()
	} else {
		p.note("", c.text())
	}
	if !slices.Contains([]string{"Error", "Completed", "Unknown", "ContainerStatusUnknown"}, c.end.Reason) { // a reboot gives Unknown
		p.Reason = plain.Clip(c.end.Reason)
	}
}

// crashesWhileReady returns the problem of a ready pod whose crash loop has lasted beyond the deadline.
func (e *evaluation) crashesWhileReady(node string, pod *corev1.Pod) (Problem, bool) {
	p := Problem{Node: node, Pod: pod.Name, WasReady: true}
	e.addCrash(&p, pod)
	return p, !p.Since.IsZero() && !e.isRecent(p.Since)
}
