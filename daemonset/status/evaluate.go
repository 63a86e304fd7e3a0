package status

import (
	"cmp"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/backoff"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/rollout"
)

// DefaultDeadline is the progressDeadlineSeconds that Kubernetes v1.37.2 sets for a Deployment.
const DefaultDeadline = 10 * time.Minute

// Options configure a report. The zero value contains the defaults.
type Options struct {
	// Deadline is the time in which a pod must become ready or, after its grace period, terminate. Zero or less means
	// DefaultDeadline. The package documentation says when it starts.
	Deadline time.Duration
	// CompletedRollout is [Report.CompletedRollout] of the last report. It shows whether a node without an available pod
	// belongs to a rollout or to a repair. If it is empty, a rollout lasts until the current revision is as old as
	// Deadline.
	CompletedRollout string
	// Plan contains the options with which FromSnapshot plans. FromPlan needs them for a plan without node reports,
	// and for KubectlFlags.
	Plan daemonset.Options
}

// FromSnapshot plans a snapshot and returns the report. It recognizes a steered DaemonSet; see [steer.Preview].
// The error is that of [daemonset.Compute].
func FromSnapshot(s daemonset.Snapshot, o Options) (Report, error) {
	plan, err := steer.Preview(s, o.Plan)
	if err != nil {
		return Report{}, err
	}
	return FromPlan(s, plan, o), nil
}

// FromPlan returns the report for a snapshot and its plan. It shares no memory with them, and does not depend on the
// order of the objects. A missing DaemonSet counts as a new one.
//
// Plans of a Planner or a Driver have no node reports. FromPlan then computes them, with Options.Plan.
func FromPlan(s daemonset.Snapshot, p daemonset.Plan, o Options) Report {
	p = inspect.WithReports(s, p, o.Plan)
	e := newEvaluation(s, p, o)
	e.readEvents()
	e.readWrites()
	e.readMethod()
	for i := range p.Nodes {
		e.addNode(&p.Nodes[i])
	}
	e.addPodsWithoutNode()
	for _, d := range e.plan.Deletes {
		if _, exists := p.Node(d.Node); !exists {
			e.progresses = true
		}
	}
	if c := &e.report.Counts; len(p.Nodes) == 0 && p.Reason == "" { // the snapshot is not that of the plan
		e.incomplete = c.Desired - min(c.Desired, c.Updated, c.Available)
		e.progresses = e.progresses || e.incomplete > 0
	}
	e.compareNodes()
	e.addLeavingOrVirtual()
	e.sort()
	if p, ok := e.churn(); ok {
		e.report.Problems, e.churns = append(e.report.Problems, p), true
	}
	for i := range e.report.Problems {
		e.report.Problems[i].Next = e.nextStep(&e.report.Problems[i])
	}
	e.adviseBudget()
	e.report.Phase = cmp.Or(skippedPhase(p.Reason), e.withRollout(e.phase()))
	e.report.Rollout = e.account()
	e.report.Activity = e.activity()
	e.summarize()
	return e.report
}

// evaluation creates a report.
type evaluation struct {
	inspect.Index
	snapshot    daemonset.Snapshot
	plan        daemonset.Plan
	options     Options
	ds          *appsv1.DaemonSet
	backoff     backoff.Entries // sorted
	events      eventIndex
	writes      writes
	method      method
	rollingOut  bool
	progresses  bool     // something changes now or later, without help
	surges      bool     // the budget is maxSurge
	losing      []string // see inspect.LosingNodes
	losingLater int      // number of nodes; see losesLater
	incomplete  int      // number of nodes
	givenUp     string   // see inspect.GivenUp; only from the conditions, if there is no plan
	report      Report

	differences map[string]*difference // by failing node
	succeeds    map[string]bool        // by pod; its restarting container ends with exit code 0
	portHolders map[string][]hostPort  // by node; nil until a pod lacks a port
	requests    corev1.ResourceList    // of the template; nil until a pod lacks room
	churns      bool                   // the last problem has the cause Churn
}

func newEvaluation(s daemonset.Snapshot, p daemonset.Plan, o Options) *evaluation {
	if o.Deadline <= 0 {
		o.Deadline = DefaultDeadline
	}
	e := &evaluation{
		Index: inspect.NewIndex(s, p), snapshot: s, plan: p, options: o,
		ds: s.Objects.DaemonSet, backoff: s.Backoff.Sorted(), succeeds: map[string]bool{}, losing: inspect.LosingNodes(&p),
	}
	if e.ds == nil {
		e.ds = &appsv1.DaemonSet{}
	}
	e.readStatus()
	e.losingLater = inspect.CountFunc(p.Nodes, func(n daemonset.NodeReport) bool { return e.losesLater(&n) })
	e.report.Counts.Excluded = inspect.CountFunc(p.Deletes, func(d daemonset.PodDelete) bool { return d.Reason == daemonset.NodeUnsuitable })
	e.rollingOut = e.isRollingOut() || p.Rollout.IsRejected()
	e.report.CompletedRollout = cmp.Or(o.CompletedRollout, noRollout)
	if !e.rollingOut || e.report.isRolledOut() {
		e.report.CompletedRollout = rolloutID(e.ds)
	}
	return e
}

// readStatus sets the fields that do not depend on single nodes.
func (e *evaluation) readStatus() {
	status := &e.ds.Status
	if e.plan.Status != nil {
		status = e.plan.Status
	}
	e.report = Report{
		DaemonSetRef: e.plan.DaemonSetRef, Revision: e.plan.Revision.Name, At: e.snapshot.Now, Until: e.plan.NextChange,
		Generation: e.ds.Generation, ObservedGeneration: e.ds.Status.ObservedGeneration,
		Counts: Counts{
			Desired:      int(status.DesiredNumberScheduled),
			Current:      int(status.CurrentNumberScheduled),
			Ready:        int(status.NumberReady),
			Updated:      int(status.UpdatedNumberScheduled),
			Available:    int(status.NumberAvailable),
			Unavailable:  int(status.NumberUnavailable),
			Misscheduled: int(status.NumberMisscheduled),
		},
	}
	if e.plan.Reason == daemonset.WritesPending {
		e.report.Until = e.snapshot.Pending.Deadline
	}
	strategy := e.ds.Spec.UpdateStrategy
	if steer.FollowerOf(e.ds) == steer.BySteering {
		strategy = rollout.WithoutSurge(strategy)
	}
	budget, _ := rollout.BudgetFor(strategy, e.report.Counts.Desired) // Compute returns the same error
	e.report.maxUnavailable, e.surges = budget.MaxUnavailable, budget.MaxSurge > 0
}

func (e *evaluation) addNode(report *daemonset.NodeReport) {
	c := &e.report.Counts
	eligible, outdated := report.Placement.Decision.ShouldRun(), inspect.HasOutdated(*report)
	if eligible && rollout.Outage(e.Nodes[report.Name]) != nil {
		c.NodesDown++
	}
	if outdated {
		c.Outdated++
	}
	e.countPods(report.Pods)
	switch {
	case e.plan.Reason != "":
		return
	case !eligible && !outdated:
		e.addIneligible(report)
		return
	case e.isLeftOut(report):
		c.Exempt++
		if !e.stallsUpdate(report.Name) {
			return
		}
	case e.isComplete(report):
		e.countComplete()
		return
	}
	e.incomplete++
	e.countReason(report.Reason)
	e.addWait(report)
	e.addProblems(report)
	if eligible && !isAvailable(report) {
		e.countUnavailable(report)
	}
}

func (e *evaluation) isLeftOut(report *daemonset.NodeReport) bool {
	return report.Exempt && (!e.Changed[report.Name] || e.tolerates(report.Name)) && !e.isDetained(report)
}

// addIneligible adds a node that the status does not count. An update can wait for its pods, because they use the budget.
func (e *evaluation) addIneligible(report *daemonset.NodeReport) {
	e.addProblems(report)
	if !report.Exempt && e.brokeItsNode(report) || e.isDetained(report) {
		e.incomplete++
	}
}

// isComplete reports whether a node needs no change. The status counts its first pod, so that pod must not be terminating.
func (e *evaluation) isComplete(report *daemonset.NodeReport) bool {
	if report.Reason != "" || !isAvailable(report) || report.Pods[0].State == daemonset.Terminating || e.isDetained(report) {
		return false
	}
	p, ok := e.problemOf(report, &report.Pods[0])
	return !ok || p.Cause != CrashLoop
}

func isAvailable(report *daemonset.NodeReport) bool {
	return slices.ContainsFunc(report.Pods, func(pod daemonset.PodReport) bool {
		return pod.State != daemonset.Terminating && pod.Health == rollout.Available
	})
}

// isReplaced reports whether an update deleted the pod.
func isReplaced(pod daemonset.PodReport) bool {
	return !pod.Updated && pod.State == daemonset.Terminating
}

func (e *evaluation) countPods(reports []daemonset.PodReport) {
	c := &e.report.Counts
	for _, report := range reports {
		pod := e.Pods[report.Ref]
		if pod == nil || report.State == daemonset.Failed || report.State == daemonset.Succeeded {
			continue
		}
		cause, _ := containerCause(pod)
		switch {
		case report.State == daemonset.Terminating:
			c.Terminating++
			if !pod.DeletionTimestamp.After(e.snapshot.Now) {
				c.StillTerminating++
			}
		case pod.Spec.NodeName == "":
			c.Unscheduled++
		case cause == ImagePull:
			c.ImagePull++
		case cause == CrashLoop:
			c.CrashLoop++
		}
	}
}

func (e *evaluation) countReason(reason daemonset.Reason) {
	c := &e.report.Counts
	switch reason {
	case daemonset.BudgetExhausted, daemonset.AvailabilityShort:
		c.WaitingForBudget++
	case daemonset.UpdateOnDelete:
		c.WaitingForDelete++
	case daemonset.FailedPodBackoff:
		c.Backoff++
	case daemonset.Suspended:
		c.Suspended++
	default:
	}
}

func (e *evaluation) addWait(report *daemonset.NodeReport) {
	if e.Changed[report.Name] || report.Reason == "" {
		return
	}
	r := &e.report
	i := slices.IndexFunc(r.Waits, func(w Wait) bool { return w.Reason == report.Reason })
	if i < 0 {
		i = len(r.Waits)
		r.Waits = append(r.Waits, Wait{Reason: report.Reason})
	}
	w := &r.Waits[i]
	w.Nodes++
	w.Until = kube.Earlier(w.Until, report.Until)
}

func (e *evaluation) countUnavailable(report *daemonset.NodeReport) {
	switch {
	case slices.ContainsFunc(report.Pods, isReplaced):
		e.report.Counts.RemovedByUpdate++
	case e.lostPod(report):
		e.report.Counts.Lost++
	}
}

// lostPod reports whether a node without an available pod had one. A node without any pod could also be new.
func (e *evaluation) lostPod(report *daemonset.NodeReport) bool {
	if len(report.Pods) == 0 {
		node := e.Nodes[report.Name]
		return !e.rollingOut && (node == nil || !e.isRecent(node.CreationTimestamp.Time))
	}
	return slices.ContainsFunc(report.Pods, func(r daemonset.PodReport) bool {
		pod := e.Pods[r.Ref]
		return r.State != daemonset.Live || pod != nil && wasReady(pod)
	})
}

// isRecent reports whether less than the deadline has passed since t.
func (e *evaluation) isRecent(t time.Time) bool {
	return t.Add(e.options.Deadline).After(e.snapshot.Now)
}

// sort sorts the waits by number of nodes, and the problems by deadline. Overdue problems are therefore first.
func (e *evaluation) sort() {
	slices.SortFunc(e.report.Problems, func(a, b Problem) int {
		return cmp.Or(a.Until.Compare(b.Until), cmp.Compare(a.Node, b.Node), cmp.Compare(a.Pod, b.Pod), cmp.Compare(a.Cause, b.Cause))
	})
	slices.SortStableFunc(e.report.Waits, func(a, b Wait) int {
		return cmp.Or(cmp.Compare(b.Nodes, a.Nodes), cmp.Compare(a.Reason, b.Reason))
	})
}
