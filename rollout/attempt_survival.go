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
	// longestBake is the longest time in stages that counts as the age of a lost pod. More is usually a pause or a closed window.
	longestBake = 3 * time.Hour
)

func (r *Rules) matureAge() time.Duration {
	return matureDeadlines * min(r.deadline(), longestAge/matureDeadlines)
}

// needsPerson reports whether the stages wait for an approval or a verdict, which can take days.
func (a *Attempt) needsPerson() bool { return a.Rules.Approval != nil || a.Rules.Analysis }

// lifetime says how long the release has worked on a node. A pod that works again after a restart is a survivor, and has a setback.
type lifetime struct {
	runsSince  time.Time     // zero unless the updated pod works
	failureAge time.Duration // see ageAtFailure
	setback    setback       // what the update waits for; usually zero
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
	if l.failureAge = s.ageAtFailure(); l.failureAge > kube.FirstReportTime { // a pod that starts is unready too
		l.setback = setback{born, s.ageToOutlive(born, l.failureAge)}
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
// A pod that is much older than the result then causes no wait at all.
func (s *weighed) ageToOutlive(born time.Time, failureAge time.Duration) time.Duration {
	isAccepted := s.attempt.needsPerson() && born.Add(failureAge).Before(s.attempt.Record.Opened) // the stage has passed since
	repeats := s.failsAgainAndAgain() || s.flaps()
	if isAccepted || repeats || failureAge > longestAge {
		return min(failureAge, s.attempt.Rules.matureAge())
	}
	return failureAge
}

// failsAgainAndAgain reports whether the updated pod is ready between its crashes. It shows only the last one, whose age grows for ever.
func (s *observed) failsAgainAndAgain() bool {
	pod := s.updated.Object
	if !s.works() || !keepsRestarting(pod) {
		return false
	}
	ranUnready := func(c *corev1.ContainerStatus) bool {
		last := c.LastTerminationState.Terminated
		return last != nil && last.StartedAt.After(ReadyChanged(pod))
	}
	return s.updated.ready() || !anyContainer(pod, ranUnready)
}

// outlivedAt returns when a pod that runs since this time will have outlived the setback.
func (t *Totals) outlivedAt(a *Attempt, b setback, runsSince time.Time) time.Time {
	mature := a.Rules.matureAge()
	isOfFewCanaries := !b.born.After(a.Record.Opened) && t.nodes.count(podsOfPassedStages) < manyNodes
	needed := b.age + min(b.age/marginDivisor, mature)
	if !isOfFewCanaries && !isOlder(b.born, runsSince) { // in a large batch, some pod always fails, and each would begin a new margin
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
		if until := t.outlivedAt(in.Attempt, b, oldest); until.After(kube.Later(in.Now, longest.until)) {
			longest = survivalWait{until, node}
		}
	}
	if setbacks := t.lifetimes.setbacks; len(setbacks) > 0 { // sorting no keys would still allocate
		for _, node := range slices.Sorted(maps.Keys(setbacks)) {
			consider(node, setbacks[node])
		}
	}
	if age := t.ageOfLostPod(in.Attempt, oldest); age > 0 {
		consider("", setback{in.Attempt.Record.Opened.Add(-age), age})
	}
	return longest
}

// ageOfLostPod is zero unless the oldest pods are gone after their stage: the kubelet evicts a pod that leaks, and an autoscaler
// removes a node that is down. Their age is gone with them, so it assumes a failure at the end of the stages so far.
func (t *Totals) ageOfLostPod(a *Attempt, oldest time.Time) time.Duration {
	r := &a.Record
	least := a.Rules.matureAge() * marginDivisor / (marginDivisor + 1) // with the margin, this needs a mature survivor
	switch stages, allAreGone := r.Opened.Sub(r.Started), t.nodes.count(podsOfPassedStages) == 0; {
	case r.Passed == 0, recordmarks.IsUnstored(r.Started): // the stage waits for another canary, or no record says when it passed
		return 0
	case stages < min(outageSpread, a.Rules.deadline()): // without a bake, the canary was no older than the next pods
		return 0
	case allAreGone && stages <= longestBake:
		return max(least, stages)
	case allAreGone:
		return least
	case t.nodes.count(chosenNodes) < len(r.Chosen) && isOlder(r.Started, oldest): // only the pods of a second stage remain
		return least
	}
	return 0
}

// hasPodOfPassedStage reports whether the node still has the pod with which it passed a stage, whatever that pod does now.
func (s *observed) hasPodOfPassedStage() bool {
	r, stages := &s.attempt.Record, s.attempt.Rules.Stages
	switch {
	case !s.onTrial, s.updated == nil, s.ended:
		return false
	case !slices.ContainsFunc(stages[:min(r.Passed, len(stages))], s.belongsTo):
		return false
	case s.stage.chooses() && UpdatedAt(s.updated.Object).Equal(r.Opened): // the open step can have created it in that second
		return hasRun(s.updated.Object) && !lastStart(s.updated.Object).After(r.Opened)
	}
	return !UpdatedAt(s.updated.Object).After(r.Opened)
}

// SurvivalWait returns until when the update waits for a new pod to outlive the failure of another one, and the node of that failure.
// The time is zero without such a wait, and the node is empty if the failed pod is gone. Call it after Select.
func (t *Totals) SurvivalWait() (node string, until time.Time) {
	return t.survival.node, t.survival.until
}
