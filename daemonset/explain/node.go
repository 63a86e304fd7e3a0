package explain

import (
	"cmp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/rollout"
)

// NodeExplanation explains what a plan says about one node.
type NodeExplanation struct {
	Node      string             `json:"node"`
	AddedNode bool               `json:"hypothetical,omitempty"` // the node is not in the cluster
	Decision  placement.Decision `json:"decision"`
	Means     string             `json:"means"` // the decision as text
	Findings  []Finding          `json:"obstacles,omitempty"`
	Pods      []Pod              `json:"pods,omitempty"`    // only the first pod counts in the status
	Actions   []Action           `json:"actions,omitempty"` // creates, deletes, then patches; see Remarks for deleted pull pods
	Reason    daemonset.Reason   `json:"reason,omitempty"`  // of the actions, or why the node waits
	Why       Meaning            `json:"why,omitzero"`      // explains Reason
	Until     time.Time          `json:"until,omitzero"`    // when the wait ends by itself; zero if a change in the cluster must end it
	// Method and Analysis are those of the node report.
	Method   *daemonset.NodeMethod `json:"method,omitempty"`
	Analysis rollout.Phase         `json:"analysis,omitempty"`
	// LeftOut says why the update does not wait for the node. NeedsHelp names the problem of a node for which it waits.
	// Both are empty for other nodes.
	LeftOut   daemonset.Reason `json:"leftOut,omitempty"`
	NeedsHelp daemonset.Reason `json:"needsHelp,omitempty"`
	// Problems are those that package status reports for the node. A left-out node that is down has one too.
	Problems []status.Problem `json:"problems,omitempty"`
	// At is the time of the snapshot, from which the text gives the duration of a problem.
	At time.Time `json:"-"`
}

// Waits reports whether the plan does not change the node now, but the node is not complete.
func (e NodeExplanation) Waits() bool { return len(e.Actions) == 0 && e.Reason != "" }

// Verb is the kind of an action.
type Verb string

// The verbs.
const (
	CreatePod Verb = "create"
	DeletePod Verb = "delete"
	PatchPod  Verb = "patch"
)

// Action is a pod that the plan creates, deletes or patches.
type Action struct {
	Verb   Verb             `json:"verb"`
	Pod    string           `json:"pod,omitempty"` // the name; empty for a new pod
	Reason daemonset.Reason `json:"reason"`
	Why    Meaning          `json:"why"`
}

// Nodes explains all nodes of a plan, sorted by name. The plan must be the one for the snapshot.
//
// Plans of a Planner or a Driver have no node reports. Nodes then computes them, with the options that the plan shows and
// the policy in the annotation. For other options, use [NodesWith].
func Nodes(s daemonset.Snapshot, p daemonset.Plan) []NodeExplanation {
	return NodesWith(s, p, status.Options{})
}

// NodesWith is like [Nodes], with the deadline for problems and the options of the plan.
func NodesWith(s daemonset.Snapshot, p daemonset.Plan, o status.Options) []NodeExplanation {
	p = inspect.WithReports(s, p, o.Plan)
	e := newExplainer(s, p, o)
	nodes := make([]NodeExplanation, 0, len(p.Nodes))
	for i := range p.Nodes {
		nodes = append(nodes, e.node(&p.Nodes[i]))
	}
	return nodes
}

// Node explains one node of a plan, as [Nodes] does. It returns false if there is no such node.
func Node(s daemonset.Snapshot, p daemonset.Plan, name string) (NodeExplanation, bool) {
	p = inspect.WithReports(s, p, daemonset.Options{})
	report, ok := p.Node(name)
	if !ok {
		return NodeExplanation{}, false
	}
	return newExplainer(s, p, status.Options{}).node(&report), true
}

// AddedNode explains what a plan would say about the node if it were in the cluster. The node replaces an existing
// node of the same name. A nil node has no name and no labels. The error is that of [daemonset.Compute].
func AddedNode(s daemonset.Snapshot, o daemonset.Options, node *corev1.Node) (NodeExplanation, error) {
	node = cmp.Or(node, &corev1.Node{})
	nodes := []*corev1.Node{node}
	for _, other := range s.Objects.Nodes {
		if other != nil && other.Name != node.Name {
			nodes = append(nodes, other)
		}
	}
	s.Objects.Nodes = nodes
	plan, err := steer.Preview(s, o)
	if err != nil {
		return NodeExplanation{}, err
	}
	report, _ := plan.Node(node.Name)
	explanation := newExplainer(s, plan, status.Options{Plan: o}).node(&report)
	explanation.AddedNode = true
	return explanation, nil
}

// explainer explains the nodes of one plan.
type explainer struct {
	inspect.Index
	template corev1.PodSpec
	actions  map[string][]Action         // by node
	problems map[string][]status.Problem // by node
	waits    []status.Wait
	rollout  *daemonset.Rollout
	operator string // see inspect.Operator
	now      time.Time
	prefixes labelPrefixes

	leftOut, needHelp map[string]daemonset.Reason // by node
}

func newExplainer(s daemonset.Snapshot, p daemonset.Plan, o status.Options) *explainer {
	e := &explainer{Index: inspect.NewIndex(s, p), actions: map[string][]Action{}, rollout: p.Rollout, now: s.Now}
	report := status.FromPlan(s, p, o)
	if r := report.Rollout; r != nil {
		e.leftOut, e.needHelp = reasonsByNode(r.LeftOutBy), reasonsByNode(r.NeedHelpBy)
	}
	e.waits = report.Waits
	e.prefixes = labelPrefixes{nodes: s.Objects.Nodes, unused: map[string]bool{}}
	e.problems = map[string][]status.Problem{}
	for _, problem := range report.Problems {
		e.problems[problem.Node] = append(e.problems[problem.Node], problem)
	}
	if ds := s.Objects.DaemonSet; ds != nil {
		e.template, e.operator = inspect.Template(ds, &p).Spec, inspect.Operator(ds)
	}
	for _, c := range p.Creates {
		e.actions[c.Node] = append(e.actions[c.Node], Action{Verb: CreatePod, Reason: c.Reason, Why: meaningIn(e.rollout, c.Reason)})
	}
	for _, d := range inspect.DaemonDeletes(p) {
		e.actions[d.Node] = append(e.actions[d.Node], Action{Verb: DeletePod, Pod: d.Pod.Name, Reason: d.Reason, Why: meaningIn(e.rollout, d.Reason)})
	}
	for _, u := range p.Updates {
		e.actions[u.Node] = append(e.actions[u.Node], Action{Verb: PatchPod, Pod: u.Pod.Name, Reason: daemonset.Patched, Why: meaningIn(e.rollout, daemonset.Patched)})
	}
	return e
}

func (e *explainer) node(report *daemonset.NodeReport) NodeExplanation {
	explanation := NodeExplanation{
		Node:     report.Name,
		Decision: report.Placement.Decision,
		Means:    decisionText(report.Placement.Decision),
		Actions:  e.actionsOn(report),
		Reason:   report.Reason,
		Why:      e.meaningOfWait(report.Reason),
		Method:   report.Method,
		Analysis: report.Analysis,
		Until:    report.Until,
		Problems: e.problems[report.Name],
		At:       e.now,
	}
	explanation.LeftOut, explanation.NeedsHelp = e.leftOut[report.Name], e.needHelp[report.Name]
	if !explanation.Decision.ShouldRun() {
		explanation.Why.Next = strings.Replace(explanation.Why.Next, "The node updates ", "The node loses its pod ", 1)
	}
	if p, ok := e.outage(report.Name); ok {
		explanation.Problems = []status.Problem{p}
	}
	for _, f := range report.Placement.Findings {
		explanation.Findings = append(explanation.Findings, ofFinding(f, &e.template, e.Nodes[report.Name], &e.prefixes))
	}
	for i := range report.Pods {
		explanation.Pods = append(explanation.Pods, e.pod(report, i))
	}
	return explanation
}

// ifEligible begins the sentences of a meaning that apply only to an eligible node.
const ifEligible = "If the node is eligible, it gets"

// actionsOn returns the actions on a node. Their meanings say whether this node gets a new pod.
func (e *explainer) actionsOn(report *daemonset.NodeReport) []Action {
	actions := slices.Clone(e.actions[report.Name])
	for i := range actions {
		switch always, pod, found := strings.Cut(actions[i].Why.Next, ifEligible); {
		case !found:
		case report.Placement.Decision.ShouldRun():
			actions[i].Why.Next = always + "The node gets" + pod
		default:
			actions[i].Why.Next = always + "The node gets no new pod, because it is not eligible."
		}
	}
	return actions
}

// meaningOfWait adds who deletes the pod, and takes the next step from the account of the rollout if only an approval, a verdict or time is missing.
func (e *explainer) meaningOfWait(reason daemonset.Reason) Meaning {
	m := meaningIn(e.rollout, reason)
	if i := slices.IndexFunc(e.waits, func(w status.Wait) bool { return w.Reason == reason }); i >= 0 {
		m.Next = cmp.Or(e.waits[i].Next, m.Next)
	}
	switch r := e.rollout; {
	case reason == daemonset.UpdateOnDelete && e.operator != "":
		m.Next = inspect.OperatorDeletes(e.operator, "the pod") + "."
	case r == nil, reason != daemonset.CanaryIncomplete && reason != daemonset.LowerRanksFirst: // the node waits for no stage
	case r.Phase == rollout.AwaitingApproval:
		return Meaning{Means: "The pod is outdated, and the update waits for an approval.", Next: cmp.Or(r.Next.String(), r.Message)}
	case r.Phase == rollout.AwaitingAnalysis:
		return Meaning{Means: "The pod is outdated, and the update waits for an analysis.", Next: cmp.Or(r.Next.String(), r.Message)}
	case inspect.IsBaking(r):
		return Meaning{
			Means: "The pod is outdated, and the updated pods of an earlier stage are baking until " + plain.Time(r.BakingUntil) + ".",
			Next:  "The stage is complete if they stay ready.",
		}
	}
	return m
}

func decisionText(d placement.Decision) string {
	switch d {
	case placement.Run:
		return "eligible"
	case placement.Keep:
		return "not eligible, existing pods stay"
	case placement.Exclude:
		return "not eligible, existing pods are deleted"
	case placement.Suspend:
		return "eligible, but gets no new pod now; existing pods stay"
	case placement.Undecided:
	}
	return "not evaluated"
}
