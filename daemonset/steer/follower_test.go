package steer_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/control"
	"github.com/daemonplan/daemonplan/daemonset/diff"
	pt "github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

const (
	stock, own   = "kube-controller-manager", "daemonplan-controller"
	manualPolicy = "{canary: {nodes: 1}, approval: manual}"
)

type edits = []pt.DaemonSetOption

// writtenBy names the writers of the status, oldest first.
func writtenBy(managers ...string) pt.DaemonSetOption {
	return func(ds *appsv1.DaemonSet) {
		for i, manager := range managers {
			at := metav1.NewTime(pt.Now().Add(time.Duration(i) * time.Second))
			ds.ManagedFields = append(ds.ManagedFields, metav1.ManagedFieldsEntry{Manager: manager, Subresource: "status", Time: &at})
		}
	}
}

func shows(kind appsv1.DaemonSetConditionType, reason string) pt.DaemonSetOption {
	return func(ds *appsv1.DaemonSet) {
		ds.Status.Conditions = append(ds.Status.Conditions, appsv1.DaemonSetCondition{Type: kind, Status: corev1.ConditionTrue, Reason: reason, Message: "text"})
	}
}

func withAnnotation(key, value string) pt.DaemonSetOption {
	return func(ds *appsv1.DaemonSet) { metav1.SetMetaDataAnnotation(&ds.ObjectMeta, key, value) }
}

// afterCanary returns an update of three nodes, of which one has the new pod.
func afterCanary(give ...pt.DaemonSetOption) daemonset.Snapshot {
	v1, v2 := pt.DaemonSet("demo/agent"), pt.DaemonSet("demo/agent", pt.Image("agent:v2"))
	s := pt.Snapshot(v2, v1, v2, pt.Node("a"), pt.Node("b"), pt.Node("c"), pt.Pod(v2, "a"), pt.Pod(v1, "b"), pt.Pod(v1, "c"))
	for _, edit := range give {
		edit(s.Objects.DaemonSet)
	}
	return s
}

func TestFollowerOf(t *testing.T) {
	steered, annotated, running := shows(steer.Steered, "None"), pt.Policy(manualPolicy), shows(steer.Reconciling, "Updating")
	notOnDelete := shows(steer.Stalled, "NotOnDelete")
	for _, tt := range []struct {
		name      string
		give      edits
		want      steer.Follower
		ownPolicy bool
	}{
		{name: "no evidence", give: edits{annotated}, want: steer.ByUnknown},
		{name: "another distribution", give: edits{annotated, writtenBy("k3s")}, want: steer.ByUnknown},
		{name: "stock", give: edits{annotated, writtenBy(stock)}, want: steer.ByNobody},
		{name: "stock with old conditions", give: edits{annotated, running, writtenBy(own, stock)}, want: steer.ByNobody},
		{name: "stock, and steering writes last", give: edits{annotated, steered, writtenBy(stock, "operator")}, want: steer.ByNobody},
		{name: "steering has found the wrong strategy", give: edits{annotated, steered, notOnDelete}, want: steer.ByNobody},
		{name: "plain OnDelete", give: edits{pt.OnDelete(), writtenBy(own)}, want: steer.ByNobody},
		{name: "our controller", give: edits{annotated, writtenBy(stock, own)}, want: steer.ByController},
		{name: "our controller beside steering", give: edits{annotated, steered, notOnDelete, writtenBy(own, "steer")}, want: steer.ByController},
		{name: "our controller after the removal of a policy", give: edits{running, writtenBy(own)}, want: steer.ByController},
		{name: "a controller that follows only a pause", give: edits{running, withAnnotation(policy.PausedAnnotation, "true")}, want: steer.ByController},
		{name: "an embedded controller", give: edits{running, writtenBy(stock, "operator")}, want: steer.ByController, ownPolicy: true},
		{name: "requested", give: edits{pt.OnDelete(), annotated, writtenBy(stock)}, want: steer.BySteering},
		{name: "an operator", give: edits{pt.OnDelete(), steered, writtenBy(stock)}, want: steer.BySteering, ownPolicy: true},
	} {
		ds := afterCanary(tt.give...).Objects.DaemonSet
		assert.Equal(t, tt.want, steer.FollowerOf(ds), tt.name)
		assert.Equal(t, tt.ownPolicy, steer.HasOwnPolicy(ds), tt.name)
	}
	assert.Equal(t, steer.ByUnknown, steer.FollowerOf(nil))
}

// TestAnswersAgree asks each package about the same update.
func TestAnswersAgree(t *testing.T) {
	annotated, programs := pt.Policy(manualPolicy), steer.ProgramOptions()
	explicit := daemonset.Options{Policy: policy.ForAll(policy.Canary(1), policy.Approval())}
	for _, tt := range []struct {
		name    string
		give    edits
		options daemonset.Options
		updated int // at the end of a simulation
		phase   rollout.Phase
		note    string
	}{
		{"stock", edits{annotated, writtenBy(stock)}, programs, 3, "", "no program follows"},
		{"stock with a pause", edits{withAnnotation(policy.PausedAnnotation, "true"), writtenBy(stock)}, programs, 3, "", "no program follows"},
		{"stock with an invalid policy", edits{pt.Policy("typo"), writtenBy(stock)}, programs, 3, "", "no program follows"},
		{"stock without a policy", edits{writtenBy(stock)}, programs, 3, "", ""},
		{"wrong strategy", edits{annotated, shows(steer.Steered, "None"), shows(steer.Stalled, "NotOnDelete")}, programs, 3, "NotOnDelete", "no program follows"},
		{"stock with a policy of the caller", edits{annotated, writtenBy(stock)}, explicit, 1, rollout.AwaitingApproval, ""},
		{"unknown", edits{annotated}, programs, 1, rollout.AwaitingApproval, "is taken to follow"},
		{"our controller", edits{annotated, writtenBy(own)}, programs, 1, rollout.AwaitingApproval, ""},
		{"steering", edits{annotated, pt.OnDelete(), writtenBy(stock)}, programs, 1, rollout.AwaitingApproval, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := afterCanary(tt.give...)
			_, note := steer.Assume(s.Objects.DaemonSet, tt.options)
			assert.Contains(t, note, tt.note)
			assert.Equal(t, tt.note == "", note == "", note)

			plan, err := steer.Preview(s, tt.options)
			require.NoError(t, err)
			assert.Equal(t, tt.updated == 3, len(plan.Deletes) > 0)
			result, err := simulate.Run(t.Context(), s, simulate.Options{Plan: tt.options})
			require.NoError(t, err)
			assert.Equal(t, tt.updated, result.Complete)
			report, err := status.FromSnapshot(s, status.Options{Plan: tt.options})
			require.NoError(t, err)
			if assert.Equal(t, tt.phase == "", report.Rollout == nil) && tt.phase != "" {
				assert.Equal(t, tt.phase, report.Rollout.Phase)
			}
			if tt.phase == "" {
				assert.Equal(t, tt.note != "", strings.Contains(report.Message, "no program follows"), report.Message)
			}
		})
	}
}

// byOperator returns the update with the record and the conditions that a program with this policy in Go writes.
func byOperator(t *testing.T, s daemonset.Snapshot, policies ...rollout.Policy) daemonset.Snapshot {
	t.Helper()
	pt.OnDelete()(s.Objects.DaemonSet)
	d, err := steer.Next(s, steer.Options{Plan: daemonset.Options{Policy: policy.ForAll(policies...)}, Program: "operator", Record: true})
	require.NoError(t, err)
	s.Objects.DaemonSet.Status.Conditions = d.Conditions
	for _, record := range d.Plan.Revisions {
		s.Objects.Revisions[1] = record.Revision
	}
	return s
}

func TestStatusWithoutThePolicy(t *testing.T) {
	canary, crashed := policy.Canary(1), afterCanary()
	crashed.Objects.Pods[0].Status.Conditions[0].Status = corev1.ConditionFalse
	leaveOut := rollout.Policy{Node: func(node *corev1.Node, _ []rollout.Pod, _ time.Time) rollout.Terms {
		if node.Name == "a" {
			return rollout.Terms{}
		}
		return rollout.Terms{Wait: "Skipped", Exempt: true}
	}}
	for _, tt := range []struct {
		name    string
		give    daemonset.Snapshot
		phase   rollout.Phase
		kstatus string
	}{
		{"approval", byOperator(t, afterCanary(), canary, policy.Approval()), rollout.AwaitingApproval, "InProgress"},
		{"between two nodes", byOperator(t, afterCanary(), canary), rollout.Updating, "InProgress"},
		{"pause", byOperator(t, afterCanary(), policy.Pause()), "Paused", "InProgress"},
		{"failure", byOperator(t, crashed, canary, policy.MaxFailed(1, time.Minute, false)), "TooManyFailed", "Failed"},
		{"invalid", byOperator(t, afterCanary(), policy.Gate("example.com/a"), policy.Gate("example.com/b")), "InvalidPolicy", "Failed"},
		{"left out", byOperator(t, afterCanary(), leaveOut), rollout.Complete, "Current"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			for _, o := range []daemonset.Options{{}, steer.ProgramOptions()} {
				report, err := status.FromSnapshot(tt.give, status.Options{Plan: o})
				require.NoError(t, err)
				assert.Equal(t, tt.phase, report.Rollout.Phase)
				assert.Equal(t, tt.kstatus, report.KStatus(), report.Message)
				plan, err := steer.Preview(tt.give, o)
				require.NoError(t, err)
				assert.Empty(t, plan.Deletes)
				assert.Empty(t, plan.Revisions)
			}
			result, err := simulate.Run(t.Context(), tt.give, simulate.Options{})
			require.NoError(t, err)
			assert.NotEqual(t, simulate.Complete, result.Outcome)

			// The conditions of the last release say nothing about the next one.
			next, manifest := tt.give, tt.give.Objects.DaemonSet.DeepCopy()
			pt.Image("agent:v3")(manifest)
			next.Objects.DaemonSet, err = diff.Apply(tt.give.Objects.DaemonSet, manifest)
			require.NoError(t, err)
			next.Objects.Pods = afterCanary().Objects.Pods
			report, err := status.FromSnapshot(next, status.Options{})
			require.NoError(t, err)
			assert.Equal(t, "InProgress", report.KStatus(), report.Rollout)
			_, err = control.Approve(next, "")
			assert.ErrorContains(t, err, "does not await approval")
		})
	}
	s := byOperator(t, afterCanary(), canary, policy.Approval())
	s.Objects.DaemonSet.Status.DesiredNumberScheduled, s.Objects.DaemonSet.Status.NumberAvailable = 3, 3
	assert.Equal(t, "InProgress", status.FromDaemonSet(s.Objects.DaemonSet, "").KStatus())
}

func TestCommandsWithoutThePolicy(t *testing.T) {
	canary, paused := policy.Canary(1), withAnnotation(policy.PausedAnnotation, "true")
	approve := func(s daemonset.Snapshot) (control.Change, error) { return control.Approve(s, "") }
	pass := func(s daemonset.Snapshot) (control.Change, error) { return control.Verdict(s, true, "") }
	fail := func(s daemonset.Snapshot) (control.Change, error) { return control.Verdict(s, false, "") }
	for _, tt := range []struct {
		name     string
		command  func(daemonset.Snapshot) (control.Change, error)
		edits    edits
		policies []rollout.Policy
		want     steer.Phase // of the program afterwards
		warning  string
		err      string
	}{
		{name: "approve", command: approve, policies: []rollout.Policy{canary, policy.Approval()}, want: steer.Updating},
		{name: "approve without need", command: approve, policies: []rollout.Policy{canary}, err: "does not await approval"},
		{name: "pause", command: control.Pause, policies: []rollout.Policy{canary}, want: steer.Paused},
		{name: "resume", command: control.Resume, edits: edits{paused}, policies: []rollout.Policy{canary}, want: steer.Updating},
		{name: "resume a pause of the policy", command: control.Resume, policies: []rollout.Policy{policy.Pause()}, want: steer.Paused, warning: `policy of the program "operator"`},
		{name: "abort", command: control.Abort, policies: []rollout.Policy{canary}, want: steer.Rejected, warning: "Go back with your deploy tool"},
		{name: "pass", command: pass, policies: []rollout.Policy{canary, policy.Analysis()}, want: steer.Updating},
		{name: "fail", command: fail, policies: []rollout.Policy{canary, policy.Analysis()}, want: steer.AnalysisFailed},
		{name: "steer", command: func(s daemonset.Snapshot) (control.Change, error) { return control.Steer(s, []byte("{}")) }, err: "with its own policy"},
		{name: "fail without an analysis", command: fail, policies: []rollout.Policy{canary}, err: "no pods"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := byOperator(t, afterCanary(tt.edits...), tt.policies...)
			change, err := tt.command(s)
			if tt.err != "" {
				require.ErrorContains(t, err, tt.err)
				return
			}
			require.NoError(t, err)
			assert.Contains(t, strings.Join(change.Warnings, " "), tt.warning)
			assert.Equal(t, tt.warning == "", len(change.Warnings) == 0, change.Warnings)
			after, err := change.ApplyTo(s)
			require.NoError(t, err)
			assert.Equal(t, s.Objects.DaemonSet.Spec, after.Objects.DaemonSet.Spec, "the operator owns the spec")
			d, err := steer.Next(after, steer.Options{Plan: daemonset.Options{Policy: policy.ForAll(tt.policies...)}, Record: true})
			require.NoError(t, err)
			assert.Equal(t, tt.want, d.Phase)
		})
	}
}

// TestPauseHidesNoPolicyOfController pauses the update of a controller with a policy in Go, whose conditions a pause alone could explain.
func TestPauseHidesNoPolicyOfController(t *testing.T) {
	s := afterCanary(withAnnotation(policy.PausedAnnotation, "true"))
	plan, err := daemonset.Compute(s, daemonset.Options{Policy: policy.ForAll(policy.Canary(1), policy.Approval(), policy.KeepSpec())})
	require.NoError(t, err)
	ds := s.Objects.DaemonSet
	ds.Status.Conditions, _ = plan.Rollout.Report(ds, s.Now)
	s.Objects.Revisions[1] = plan.Revisions[0].Revision
	_, err = control.Approve(s, plan.Revision.Hash+"/2")
	require.NoError(t, err)
	for _, command := range []func(daemonset.Snapshot) (control.Change, error){control.Abort, control.Resume} {
		change, err := command(s)
		require.NoError(t, err)
		after, err := change.ApplyTo(s)
		require.NoError(t, err)
		assert.Equal(t, ds.Spec, after.Objects.DaemonSet.Spec)
		assert.True(t, steer.HasOwnPolicy(after.Objects.DaemonSet))
	}
}

// TestApproveWithComparisonToleration checks that the commands plan with the options of the programs.
func TestApproveWithComparisonToleration(t *testing.T) {
	s := afterCanary(pt.OnDelete(), pt.Policy(manualPolicy))
	tolerant := func(ds *appsv1.DaemonSet) {
		ds.Spec.Template.Spec.Tolerations = []corev1.Toleration{{Key: "level", Operator: corev1.TolerationOpGt, Value: "1"}}
	}
	v1, v2 := pt.DaemonSet("demo/agent", tolerant), pt.DaemonSet("demo/agent", tolerant, pt.Image("agent:v2"), pt.OnDelete(), pt.Policy(manualPolicy))
	for _, node := range s.Objects.Nodes[1:] {
		node.Spec.Taints = []corev1.Taint{{Key: "level", Value: "5", Effect: corev1.TaintEffectNoExecute}}
	}
	nodes := s.Objects.Nodes
	change, err := control.Approve(pt.Snapshot(v2, v1, v2, nodes[0], nodes[1], nodes[2], pt.Pod(v2, "a"), pt.Pod(v1, "b"), pt.Pod(v1, "c")), "")
	require.NoError(t, err)
	assert.Contains(t, change.Message, "is approved")
}

func TestNextReadsAnnotationsByDefault(t *testing.T) {
	for _, pause := range []pt.DaemonSetOption{pt.Policy("paused: true"), withAnnotation(policy.PausedAnnotation, "true")} {
		d, err := steer.Next(afterCanary(pt.OnDelete(), pause), steer.Options{})
		require.NoError(t, err)
		assert.Equal(t, steer.Paused, d.Phase)
		assert.Empty(t, d.Plan.Deletes)
	}
}

// TestControllerLeavesRequestsOfOperator checks that our controller does not fight a program that steers without the annotation.
func TestControllerLeavesRequestsOfOperator(t *testing.T) {
	s := byOperator(t, afterCanary(), policy.Gate("example.com/drained"))
	s.Objects.Pods[1].Labels[rollout.RequestLabel] = "token"
	plan, err := daemonset.Compute(s, steer.ProgramOptions())
	require.NoError(t, err)
	assert.Empty(t, plan.Requests)
}

// TestManifestRemovesPolicy checks that the conditions of a removed policy do not count as those of an operator.
func TestManifestRemovesPolicy(t *testing.T) {
	stored := afterCanary(pt.OnDelete(), pt.Policy(manualPolicy), shows(steer.Steered, "None"),
		withAnnotation(corev1.LastAppliedConfigAnnotation, `{"metadata": {"annotations": {"`+policy.Annotation+`": ""}}}`)).Objects.DaemonSet
	applied, err := diff.Apply(stored, pt.DaemonSet("demo/agent", pt.OnDelete()))
	require.NoError(t, err)
	assert.Equal(t, steer.ByNobody, steer.FollowerOf(applied))
}

func TestGateLabel(t *testing.T) {
	long, labels := strings.Repeat("a.", 126), map[string]bool{}
	for _, key := range []string{"a/b", "b/b", "a/" + long + "x", "a/" + long + "y"} {
		label := steer.GateLabel(pt.DaemonSet(key))
		assert.Empty(t, validation.IsQualifiedName(label), label)
		labels[label] = true
	}
	assert.Len(t, labels, 4)
	assert.Equal(t, "gate.daemonplan.dev/agent-0b26afc521", steer.GateLabel(pt.DaemonSet("demo/agent")), "nodes store it")
}
