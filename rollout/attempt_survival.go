package rollout

import (
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/internal/recordmarks"
)

// The oldest pod of a release shows a slow fault first, such as a leak, and at that moment it looks like one bad node.
// A failure at some age of a pod is therefore excused only once another pod of the release has outlived it.
// This file makes the update wait for such a survivor. attempt_tolerance.go says when a failure counts instead.

const (
	// marginDivisor means that a survivor must run half as long again, because a leak does not end all pods at the same age.
	marginDivisor = 2
	// matureDeadlines is the age, in deadlines, from which a pod is mature. That age limits the margin, and stands in for an unknown age.
	matureDeadlines = 6
	// longestAge is the highest age for which an update waits. A canary can be weeks old, and a weekly crash is no outage.
	longestAge = 24 * time.Hour
)

func (r *Rules) matureAge() time.Duration {
	return matureDeadlines * min(r.deadline(), longestAge/matureDeadlines)
}

// needsPerson reports whether a stage passes only after an approval or a verdict, which can take days.
func (r *Rules) needsPerson() bool { return r.Approval != nil || r.Analysis }

// lifetime says how long the release has worked on a node. A pod that works again after a restart is a survivor, and has a setback.
type lifetime struct {
	runsSince time.Time     // zero unless the updated pod works
	failedAt  time.Duration // see ageAtFailure
	setback   setback       // what the update waits for; usually zero
}

// setback says that a pod stopped working at an age.
type setback struct {
	born time.Time
	age  time.Duration
}

func (s *weighed) lifetime() (l lifetime) {
	if !s.reached || s.updated == nil {
		return l
	}
	if !s.countsFailures() || !s.attempt.canGoBack() { // an undo must not wait
		return l
	}
	born := UpdatedAt(s.updated.Object)
	if s.survives() {
		l.runsSince = kube.Later(born, lastStart(s.updated.Object))
	}
	if l.failedAt = s.ageAtFailure(); l.failedAt > kube.FirstReportTime { // a pod that starts is unready too
		l.setback = setback{born, s.ageToOutlive(born, l.failedAt)}
	}
	return l
}

// hasFreshPod reports whether the updated pod came after the user deployed its template. An older one has its image and Secrets already.
func (s *observed) hasFreshPod() bool {
	deployed := s.attempt.Record.Started
	if s.attempt.Record.Undoing { // the attempt can have begun as an automatic return
		deployed = s.attempt.Record.Opened
	}
	return !UpdatedAt(s.updated.Object).Before(deployed)
}

// survives reports whether a reached node and its updated pod work.
func (s *weighed) survives() bool {
	if s.evidence.isAgainst() || s.evidence.isExcuse() { // a pod can be ready between two crashes
		return false
	}
	return s.reached && s.works() && s.updated.ready()
}

// ageAtFailure returns how old the updated pod was when it or its node last stopped working. It is zero if that has a known cause.
func (s *weighed) ageAtFailure() time.Duration {
	switch pod := s.updated.Object; {
	case s.evidence == stillSick, s.sharesOutage():
		return 0
	case s.isDown():
		return s.ageAtOutage()
	case !hasRun(pod): // any survivor has done better
		return 0
	case s.evidence != toleratedFailure && s.failedInPodOutage():
		return 0
	case !s.updated.ready():
		return ReadyChanged(pod).Sub(UpdatedAt(pod))
	case restartsOf(pod) > 0: // after a leak, the container works for as long again
		return lastStart(pod).Sub(UpdatedAt(pod))
	}
	return 0
}

// failedInPodOutage reports whether the last change of the updated pod can be the effect of an outage.
func (s *observed) failedInPodOutage() bool {
	r := &s.attempt.Record
	return r.hasPodOutage() || ReadyChanged(s.updated.Object).Before(r.Recovered)
}

// ageToOutlive returns the age of the setback. It is that of the failure, unless the wait would be endless or needless.
func (s *weighed) ageToOutlive(born time.Time, failedAt time.Duration) time.Duration {
	rules := &s.attempt.Rules
	isAccepted := rules.needsPerson() && born.Add(failedAt).Before(s.attempt.Record.Opened) // the user has passed a stage since
	repeats := s.failsAgainAndAgain() || s.flaps()
	if isAccepted || repeats || failedAt > longestAge {
		return min(failedAt, rules.matureAge())
	}
	return failedAt
}

// failsAgainAndAgain reports whether the updated pod is ready between its crashes. It shows only the last one, whose age grows for ever.
func (s *observed) failsAgainAndAgain() bool {
	pod := s.updated.Object
	ranUnready := func(c *corev1.ContainerStatus) bool {
		last := c.LastTerminationState.Terminated
		return last != nil && last.StartedAt.After(ReadyChanged(pod))
	}
	return s.works() && keepsRestarting(pod) && (s.updated.ready() || !anyContainer(pod, ranUnready))
}

// outlivedAt returns when a pod that runs since this time will have outlived the setback.
func (b setback) outlivedAt(runsSince time.Time, mature time.Duration) time.Time {
	needed := b.age + min(b.age/marginDivisor, mature)
	if !isOlder(b.born, runsSince) { // in a large batch, some pod always fails, and each would begin a new margin
		needed = min(needed, mature)
	}
	// Later starts do not move the end, or the wait would be endless where no pod gets that old.
	return kube.Earlier(runsSince, b.born.Add(b.age)).Add(needed)
}

// isOlder reports whether one pod is from an earlier batch than another. The pods of one batch do not start in step.
func isOlder(start, other time.Time) bool { return other.Sub(start) > outageSpread }

// lifetimes adds up the lifetimes of all nodes.
type lifetimes struct {
	setbacks map[string]setback // by node
	starts   map[int64]int      // how many survivors run since which Unix time
	oldest   int64              // no key of starts is lower
}

func (all *lifetimes) count(p *policyResult, by int) {
	if since := p.lifetime.runsSince; !since.IsZero() {
		if len(all.starts) == 0 || since.Unix() < all.oldest {
			all.oldest = since.Unix()
		}
		countKey(&all.starts, since.Unix(), by)
	}
	switch b := p.lifetime.setback; {
	case b.age == 0:
		return
	case by < 0:
		delete(all.setbacks, p.name)
	case all.setbacks == nil:
		all.setbacks = map[string]setback{p.name: b}
	default:
		all.setbacks[p.name] = b
	}
}

// oldestStart returns since when the oldest survivor runs; zero without one. It searches only after that pod has stopped working.
func (all *lifetimes) oldestStart() time.Time {
	if len(all.starts) == 0 {
		return time.Time{}
	}
	if all.starts[all.oldest] == 0 {
		all.oldest = slices.Sorted(maps.Keys(all.starts))[0]
	}
	return time.Unix(all.oldest, 0).UTC()
}

// survivalWait says until when no working pod is replaced, and the revision does not become stable. The zero value means no wait.
type survivalWait struct {
	until time.Time
	node  string // has the setback; empty if the pod is gone
}

func (w survivalWait) applies() bool { return !w.until.IsZero() }

// findSurvivalWait returns the longest wait for a setback.
func (t *Totals) findSurvivalWait(in *Input) (longest survivalWait) {
	oldest := t.lifetimes.oldestStart()
	if oldest.IsZero() { // no pod could end the wait; see survivorsExcuse
		return longest
	}
	consider := func(node string, b setback) {
		if until := b.outlivedAt(oldest, in.Attempt.Rules.matureAge()); until.After(kube.Later(in.Now, longest.until)) {
			longest = survivalWait{until, node}
		}
	}
	for _, node := range slices.Sorted(maps.Keys(t.lifetimes.setbacks)) {
		consider(node, t.lifetimes.setbacks[node])
	}
	if t.hasLostFirstPods(in.Attempt, oldest) {
		consider("", in.Attempt.setbackOfLostPod())
	}
	return longest
}

// hasLostFirstPods reports whether the oldest pods of the attempt are gone after their stage. The kubelet evicts a pod that leaks,
// and an autoscaler removes a node that is down.
func (t *Totals) hasLostFirstPods(a *Attempt, oldest time.Time) bool {
	switch r := &a.Record; {
	case r.Passed == 0, recordmarks.IsUnstored(r.Started): // the stage waits for another canary, or no record says when it passed
		return false
	case t.nodes.count(podsOfPassedStages) == 0:
		return true
	default: // the pods of a second step remain
		return t.nodes.count(chosenNodes) < len(r.Chosen) && isOlder(r.Started, oldest)
	}
}

// setbackOfLostPod assumes that a pod which is gone has failed at the end of the last stage. Its survivor must at least be mature.
func (a *Attempt) setbackOfLostPod() setback {
	age := a.Rules.matureAge() * marginDivisor / (marginDivisor + 1)
	if stages := a.Record.Opened.Sub(a.Record.Started); !a.Rules.needsPerson() && stages <= longestAge {
		age = max(age, stages)
	}
	return setback{a.Record.Opened.Add(-age), age}
}

// hasPodOfPassedStage reports whether the updated pod is older than the open stage, whatever it does.
func (s *observed) hasPodOfPassedStage() bool {
	return s.updated != nil && !s.ended && !UpdatedAt(s.updated.Object).After(s.attempt.Record.Opened)
}

// Unclear returns until when the update waits for a new pod to outlive the failure of another one, and the node of that failure.
// The time is zero without such a wait, and the node is empty if the failed pod is gone. Call it after Select.
func (t *Totals) Unclear() (node string, until time.Time) { return t.survival.node, t.survival.until }
