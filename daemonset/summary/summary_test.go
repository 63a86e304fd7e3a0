package summary_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/backoff"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/daemonset/summary"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/rollout"
)

var noon = time.Date(2026, 3, 10, 12, 0, 0, 0, time.UTC)

// fullPlan has each kind of write and of node several times. All names and notes contain the text.
func fullPlan(text string, times int) daemonset.Plan {
	collisions := int32(1)
	revision := &appsv1.ControllerRevision{ObjectMeta: metav1.ObjectMeta{Name: text}}
	p := daemonset.Plan{
		Revisions:  []daemonset.RevisionChange{{Op: daemonset.UpdateRevision, Revision: revision, Reasons: []daemonset.Reason{daemonset.RecordChanged}}},
		Rollback:   &daemonset.Rollback{Revision: revision, Event: daemonset.Event{Reason: daemonset.EventRolledBack, Note: text}},
		Status:     &appsv1.DaemonSetStatus{DesiredNumberScheduled: 5, CurrentNumberScheduled: 4, NumberReady: 3, NumberAvailable: 2, CollisionCount: &collisions},
		Rollout:    &daemonset.Rollout{Account: rollout.Account{Phase: rollout.AwaitingApproval}, Steered: true, Message: text},
		Deferred:   daemonset.Deferred{Creates: times, Deletes: times},
		NextChange: noon,
	}
	for i := range times {
		name := func(kind string) string { return fmt.Sprint(text, "-", kind, i) }
		pod := daemonset.Ref{Name: name("p")}
		p.Claims = append(p.Claims, daemonset.Claim{Kind: daemonset.PodKind, Ref: pod, Adopt: true, Reason: daemonset.SelectorMatches},
			daemonset.Claim{Kind: daemonset.RevisionKind, Ref: daemonset.Ref{Name: name("r")}, Reason: daemonset.SelectorMismatch})
		p.Relabels = append(p.Relabels, daemonset.Relabel{Pod: pod, Hash: "h"})
		p.Creates = append(p.Creates, daemonset.PodCreate{Node: name("a"), Reason: daemonset.MissingPod})
		p.Deletes = append(p.Deletes, daemonset.PodDelete{Node: name("b"), Pod: pod, Reason: daemonset.FailedPod})
		p.Failures = append(p.Failures, backoff.Key{Node: name("b")})
		p.Events = append(p.Events, daemonset.Event{Reason: daemonset.EventFailedDaemonPod, Note: name("b")})
		p.Warnings = append(p.Warnings, daemonset.Warning{Kind: daemonset.PodKind, Ref: pod, Reason: daemonset.PodWithoutNode})
		p.Nodes = append(p.Nodes, []daemonset.NodeReport{
			{Name: name("a"), Reason: daemonset.MissingPod},
			{Name: name("b"), Reason: daemonset.FailedPod},
			{Name: name("c"), Exempt: true},
			{Name: name("d"), Pods: []daemonset.PodReport{{Updated: true}}},
			{Name: name("e"), Reason: daemonset.MinReadySeconds, Until: noon.Add(time.Duration(i) * time.Second)},
		}...)
	}
	return p
}

// stalled has failing nodes with two pods each, and a pod that starts normally.
func stalled(text string, nodes int) status.Report {
	r := status.Report{
		DaemonSetRef: daemonset.Ref{Namespace: "demo", Name: text}, Phase: status.Stalled, Activity: status.RollingOut, MainCause: text,
		Counts:   status.Counts{Desired: 10, Complete: 1, Updated: 3, Available: 8},
		Waits:    []status.Wait{{Reason: daemonset.CanaryIncomplete, Nodes: 7, Until: noon}},
		Problems: []status.Problem{{Node: "starting", Cause: status.NotStarted}},
		Rollout: &daemonset.Rollout{
			Account: rollout.Account{Phase: "TooManyFailed", Stage: 1, Stages: 2, Members: 3, Baked: 1, Incomplete: 9},
			Message: "It fails. To go back, run: kubectl rollout undo " + text,
			Next:    daemonset.NextStep{Text: "To go back, run:", Command: "kubectl rollout undo " + text},
		},
	}
	for i := range nodes {
		p := status.Problem{Node: fmt.Sprint(text, i), Cause: status.CrashLoop, Reason: "OOMKilled", Text: text, Evidence: "exit 137", Next: "Raise the limit."}
		r.Problems = append(r.Problems, p, p)
	}
	return r
}

func TestPlanShowsEveryWrite(t *testing.T) {
	assert.Equal(t, `create    MissingPod              2 pods       x-a0, x-a1
delete    FailedPod               2 pods       x-b0, x-b1
backoff   FailedPod               2 nodes      x-b0, x-b1
adopt     SelectorMatches         2 pods       x-p0, x-p1
release   SelectorMismatch        2 revisions  x-r0, x-r1
relabel   hash h                  2 pods       x-p0, x-p1
update    RecordChanged           1 revision   x
rollback  to the stable template  1 revision   x
wait      MinReadySeconds         2 nodes      x-e0, x-e1
keep      up to date              2 nodes      x-d0, x-d1
skip      left out by the policy  2 nodes      x-c0, x-c1
status    5 desired, 4 current, 0 updated, 3 ready, 2 available, 1 collision
event     RolledBack: x
event     FailedDaemonPod (first of 2): x-b0
warning   PodWithoutNode (first of 2): Pod x-p0
steered   AwaitingApproval: x
next      plan again at 2026-03-10T12:00:00Z
total     10 nodes: 2 pods to create, 2 to delete, 4 later
`, summary.Plan(fullPlan("x", 2), summary.Options{}))
	assert.Equal(t, "blocked   SetDeleting\ntotal     0 pods to create, 0 to delete\n",
		summary.Plan(daemonset.Plan{Reason: daemonset.SetDeleting}, summary.Options{}))
}

func TestProgress(t *testing.T) {
	assert.Equal(t, `demo/x  Stalled (RollingOut): x
nodes     [##------------------] 1 of 10 complete, 3 updated, 8 available
failing   CrashLoop (OOMKilled)  2 nodes  x0, x1
          x
          exit 137
          Raise the limit.
wait      CanaryIncomplete on 7 nodes until 2026-03-10T12:00:00Z
rollout   TooManyFailed in stage 1 of 2, 1 of 3 members complete: It fails.
next      To go back, run:
          kubectl rollout undo x
`, summary.Progress(stalled("x", 2), summary.Options{}))
	long := strings.Repeat("x", 90)
	assert.Contains(t, summary.Progress(stalled(long[:40], 1), summary.Options{}), "\ncause     "+long[:40]+"\n", "a long cause has its own line")
	assert.Contains(t, summary.Progress(stalled(long, 1), summary.Options{}), " kubectl rollout undo "+long+"\n")
	assert.Contains(t, summary.Progress(status.Report{Message: "no node is eligible"}, summary.Options{}), "no node is eligible")
	assert.Contains(t, summary.Progress(status.Report{Counts: status.Counts{Desired: 5000, Complete: 4999}}, summary.Options{}), "#-]")
	assert.Contains(t, summary.Progress(status.Report{Phase: status.WaitingForDelete, Counts: status.Counts{Desired: 1}, Waits: []status.Wait{{Nodes: 1}}, Message: "a user must delete"}, summary.Options{}), "a user must delete")
}

func TestTable(t *testing.T) {
	reports := []status.Report{stalled("x", 1), {DaemonSetRef: daemonset.Ref{Namespace: "kube-system", Name: "agent"}, Phase: status.Complete}}
	assert.Equal(t, `NAMESPACE    NAME   PHASE     UPDATED  AVAILABLE  CAUSE
demo         x      Stalled   3/10     8/10       x
kube-system  agent  Complete  0/0      0/0        -
`, summary.Table(reports, summary.Options{Namespaces: true}))
	assert.Equal(t, "NAME  PHASE    UPDATED  AVAILABLE  CAUSE\nx     Stalled  3/10     8/10       x\n", summary.Table(reports[:1], summary.Options{}))
}

func TestFiveThousandNodesNeedNoMoreLines(t *testing.T) {
	gen.SkipInSmallRun(t)
	const name = "ip-10-120-13-214.eu-west-1.compute.internal"
	views := func(nodes int) []string {
		return strings.Split(summary.Plan(fullPlan(name, nodes/5), summary.Options{})+summary.Progress(stalled(name, nodes), summary.Options{}), "\n")
	}
	large := views(5000)
	assert.Len(t, large, len(views(10)))
	for _, line := range large {
		assert.True(t, len(line) <= 80 || strings.HasPrefix(line, "          kubectl "), line)
	}
}

func TestColorsKeepTextEscaped(t *testing.T) {
	const text = "a\x1b[31m\n\r\u202e\x9bz"
	for name, view := range map[string]func(summary.Options) string{
		"plan":     func(o summary.Options) string { return summary.Plan(fullPlan(text, 3), o) },
		"progress": func(o summary.Options) string { return summary.Progress(stalled(text, 3), o) },
		"table":    func(o summary.Options) string { return summary.Table([]status.Report{stalled(text, 3)}, o) },
	} {
		plain, colored := view(summary.Options{}), view(summary.Options{Color: true})
		assert.Regexp(t, `^[ -~\n]+$`, plain, name)
		assert.Contains(t, colored, `a\x1b[31m\n\r\u202e\x9bz`, name)
		assert.NotEqual(t, plain, colored, name)
		assert.Equal(t, plain, regexp.MustCompile(`\x1b\[\d+m`).ReplaceAllString(colored, ""), name)
	}
}
