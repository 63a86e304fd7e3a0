package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/condition"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/internal/pulls"
	"github.com/daemonplan/daemonplan/internal/storedtext"
	"github.com/daemonplan/daemonplan/rollout"
)

// method contains the pulls, requests and patches of an update, by node.
type method struct {
	pulls    map[string]*corev1.Pod // the newest pull pod
	refusals map[string]Problem     // for each planned write; the cause is empty unless an event shows a refusal
	refused  bool                   // on any node
}

// readMethod also removes the deletes of pull pods from the plan, because they are no progress.
func (e *evaluation) readMethod() {
	m := &e.method
	m.pulls, m.refusals, e.plan.Deletes = e.pullPods(), map[string]Problem{}, inspect.DaemonDeletes(e.plan)
	add := func(node string, p Problem) {
		p.Overdue = p.Reason == "Forbidden" || p.Cause != "" && e.storedRefusal(p.Cause, "").Cause != "" // time does not help
		m.refusals[node], m.refused = p, m.refused || p.Cause != ""
	}
	pulled, asked := e.lastMethodWrites()
	create := cmp.Or(e.refusal(CreateRefused, "FailedPull", string(Pulling), pulled), e.storedRefusal(CreateRefused, storedtext.CreatePull))
	if create.Cause != "" && create.Reason != "Forbidden" {
		create.Next += " " + pulls.Remedy
	}
	patch := cmp.Or(e.refusal(PatchRefused, "FailedPatch", "SuccessfulPatch", asked),
		e.storedRefusal(PatchRefused, storedtext.UpdatePod), e.storedRefusal(PatchRefused, storedtext.SetRequest))
	for _, pull := range e.plan.Pulls {
		add(pull.Node, create)
	}
	for _, r := range e.plan.Requests {
		add(r.Node, patch)
	}
	for _, u := range e.plan.Updates {
		add(u.Node, patch)
	}
}

// lastMethodWrites returns when a create and a patch last worked. Steering publishes no events for that.
func (e *evaluation) lastMethodWrites() (pulled, asked time.Time) {
	pulled, asked = e.writes.lastPod, e.writes.lastPod
	for i := range e.plan.Nodes {
		if n := &e.plan.Nodes[i]; n.Method != nil {
			asked = kube.Later(asked, requestTime(e.livePod(n, false)))
			if pull := e.method.pulls[n.Name]; pull != nil {
				pulled = kube.Later(pulled, pull.CreationTimestamp.Time)
			}
		}
	}
	return pulled, asked
}

func requestTime(pod *corev1.Pod) time.Time {
	at, _ := time.Parse(time.RFC3339, pod.Annotations[rollout.RequestTimeAnnotation]) // zero means unknown
	return at
}

// storedRefusal finds a refusal without events. The empty verb stands for any write.
func (e *evaluation) storedRefusal(cause Cause, verb string) (p Problem) {
	if c := condition.Of(e.ds, daemonset.Stalled); c.Status == corev1.ConditionTrue && strings.Contains(c.Message, storedtext.RefusesTo+verb) {
		p = Problem{Cause: cause, Text: oneLine(c.Message), Since: c.LastTransitionTime.Time, Evidence: "condition Stalled of the DaemonSet"}
		p.Reason, p.Next = refuser(c.Message)
	}
	return p
}

func (e *evaluation) pullPods() map[string]*corev1.Pod {
	byNode := map[string]*corev1.Pod{}
	for _, pod := range e.snapshot.Objects.Pods {
		if owner, ok := daemonset.PullFor(pod); !ok || owner.UID != e.ds.UID {
			continue
		}
		other := byNode[pod.Spec.NodeName]
		if other == nil || cmp.Or(pod.CreationTimestamp.Compare(other.CreationTimestamp.Time), cmp.Compare(pod.Name, other.Name)) > 0 {
			byNode[pod.Spec.NodeName] = pod
		}
	}
	return byNode
}

// gateOf returns the label of the gate on a node, as "key=value". It is empty if there is none.
func (e *evaluation) gateOf(name string) string {
	if r, node := e.plan.Rollout, e.Nodes[name]; r != nil && r.Method.Gate != "" && node != nil {
		if value, ok := node.Labels[r.Method.Gate]; ok {
			return r.Method.Gate + "=" + plain.Clip(value)
		}
	}
	return ""
}

// isDetained reports whether a gate or a verdict keeps a node incomplete, whatever the state of its pod.
func (e *evaluation) isDetained(report *daemonset.NodeReport) bool {
	return report.Analysis == rollout.AnalysisFailed || report.Reason == daemonset.GateClosed || e.gateOf(report.Name) != ""
}

// methodProblem returns the problem of a verdict, a pull, a gate or a patch, without its node.
func (e *evaluation) methodProblem(report *daemonset.NodeReport) (Problem, bool) {
	refusal, written := e.method.refusals[report.Name]
	switch pull := e.method.pulls[report.Name]; {
	case report.Analysis == rollout.AnalysisFailed:
		pod := e.livePod(report, true)
		return Problem{
			Pod: pod.Name, Cause: AnalysisFailed, Overdue: true,
			Evidence: "the pod has the label " + rollout.FailedLabel + "=" + pod.Labels[rollout.FailedLabel],
			Next:     "Correct or undo the pod template. " + e.howToPass("If the verdict was wrong,").String(),
		}, true
	case written:
		return refusal, refusal.Cause != ""
	case pull != nil && slices.Contains([]daemonset.Reason{daemonset.Pulling, daemonset.PullFailed}, report.Reason):
		return e.pullProblem(pull), true
	case !e.isDetained(report) || e.Changed[report.Name]:
		return Problem{}, false
	}
	return e.gateProblem(report)
}

// livePod returns the first live pod that is updated, or that is not. It returns an empty pod if there is none.
func (e *evaluation) livePod(report *daemonset.NodeReport, updated bool) *corev1.Pod { //nolint:revive // updated is the value to find
	for _, r := range report.Pods {
		if pod := e.Pods[r.Ref]; pod != nil && r.State == daemonset.Live && r.Updated == updated {
			return pod
		}
	}
	return &corev1.Pod{}
}

// howToPass names the attempt, so that the command cannot pass a later one. The plugin knows no custom resources.
func (e *evaluation) howToPass(when string) daemonset.NextStep {
	if e.plan.Rollout.IsRejected() {
		return daemonset.NextStep{Action: daemonset.ActionRetry, Text: when + " retry the rejected revision first."}
	}
	r := e.plan.Revision
	if kube.IsCustomOwner(schema.GroupVersionKind(e.plan.Owner)) {
		return daemonset.NextStep{Action: daemonset.ActionVerdict, Text: when + " label the pods with " + rollout.PassedLabel + "=" + r.Hash + " as their only verdict."}
	}
	command := fmt.Sprintf("kubectl dsplan verdict --namespace %s %s passed %s/%d", plain.ShellArg(e.ds.Namespace), plain.ShellArg(e.ds.Name), plain.ShellArg(r.Hash), r.Number)
	return daemonset.NextStep{Action: daemonset.ActionVerdict, Text: when + " run:", Command: plain.Words(command, e.options.Plan.KubectlFlags)}
}

func (e *evaluation) pullProblem(pull *corev1.Pod) Problem {
	p := Problem{Node: pull.Spec.NodeName, Pod: pull.Name, Cause: Pulling, Since: pull.CreationTimestamp.Time}
	p.Overdue = e.plan.Rollout != nil && slices.Contains(e.plan.Rollout.NeedHelp, p.Node)
	switch rollout.PullStateOf(pull) {
	case rollout.PullRejected:
		p.Cause, p.Reason, p.Text = PullFailed, plain.Clip(pull.Status.Reason), plain.Join(": ", pull.Status.Reason, pull.Status.Message)
	case rollout.PullFailing:
		p.Reason, p.Text = inspect.WaitingContainer(pull, func(r string) bool { return causeOf(r) != "" && r != "CreateContainerError" })
		show := e.commands(&p)
		p.Cause, p.Next = PullFailed, "The old pod stays. "+cmp.Or(e.specialAdvice(&p, show), causeAdvice(causeOf(p.Reason), show))
		e.cite(&p, pull, time.Time{}, "Failed pull image", "InspectFailed")
		e.cite(&p, pull, time.Time{}, "FailedToRetrieveImagePullSecret")
	case rollout.PullMissing, rollout.PullRunning, rollout.PullDone:
		images := inspect.Texts(pull.Spec.Containers, func(c corev1.Container) string { return c.Image })
		p.Text = "the pull pod does not have all new images yet: " + plain.Clip(strings.Join(images, ", "))
		e.cite(&p, pull, time.Time{}, "Pulling", "FailedCreatePodSandBox", "NetworkNotReady")
	}
	return p
}

// gateProblem returns false while the gate waits for the update. A label has no time, so a release is due from when the pod is available.
func (e *evaluation) gateProblem(report *daemonset.NodeReport) (Problem, bool) {
	old, label := e.livePod(report, false), e.gateOf(report.Name)
	p := Problem{Cause: GateHeld, Evidence: "the node has the label " + label}
	token := old.Labels[rollout.RequestLabel]
	if report.Reason == daemonset.GateClosed {
		if r := e.plan.Rollout; r != nil && label == "" {
			p.Evidence = "no program has answered, because the node lacks the label " + r.Method.Gate
		}
		p.Pod, p.Cause, p.Since, p.Text = old.Name, GateClosed, cmp.Or(requestTime(old), e.writes.lastProgress), "the token is "+plain.Clip(token)
		return p, true
	}
	ready := notReadySince(e.livePod(report, true)).Add(time.Duration(e.ds.Spec.MinReadySeconds) * time.Second)
	p.Since = kube.Later(ready, e.attemptSince())
	return p, token == "" && (isAvailable(report) || !report.Placement.Decision.ShouldRun())
}

// attemptSince prefers the record, because only it has the time of an undo.
func (e *evaluation) attemptSince() time.Time {
	for _, r := range e.snapshot.Objects.Revisions {
		if r != nil && r.Namespace == e.ds.Namespace && r.Name == e.plan.Revision.Name {
			record, _ := rollout.ParseRecord([]byte(r.Annotations[daemonset.RecordAnnotation])) // the plan reports errors
			return kube.Later(e.writes.templateSince, record.Started)
		}
	}
	return e.writes.templateSince
}
