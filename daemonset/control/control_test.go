package control_test

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/control"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

type (
	edit     = func(*daemonset.Objects)
	decision = func(daemonset.Snapshot) (control.Change, error)
)

const manual = "{canary: {nodes: 1}, approval: manual}"

func version(tag string) *appsv1.DaemonSet {
	return plantest.DaemonSet("demo/agent", plantest.Image("agent:"+tag))
}

// canary returns a steered update from v1 over v2 to v3. One of three nodes has v3, and awaits approval.
func canary(edits ...edit) daemonset.Snapshot {
	v1, v3 := version("v1"), version("v3")
	s := plantest.Snapshot(v3, v1, version("v2"), v3, plantest.Node("a"), plantest.Node("b"), plantest.Node("c"),
		plantest.Pod(v3, "a", plantest.ReadyFor(time.Minute)), plantest.Pod(v1, "b"), plantest.Pod(v1, "c"))
	ds := s.Objects.DaemonSet
	ds.ResourceVersion, ds.Spec.UpdateStrategy.Type = "7", appsv1.OnDeleteDaemonSetStrategyType
	ds.Status.Conditions = []appsv1.DaemonSetCondition{{Type: steer.Steered, Status: corev1.ConditionTrue, Reason: "None"}}
	annotate(policy.Annotation, manual)(&s.Objects)
	for _, e := range edits {
		e(&s.Objects)
	}
	return s
}

func annotate(key, value string) edit {
	return func(o *daemonset.Objects) { metav1.SetMetaDataAnnotation(&o.DaemonSet.ObjectMeta, key, value) }
}

func runBy(manager string) edit {
	return func(o *daemonset.Objects) {
		o.DaemonSet.Spec.UpdateStrategy.Type, o.DaemonSet.Status.Conditions = appsv1.RollingUpdateDaemonSetStrategyType, nil
		o.DaemonSet.ManagedFields = []metav1.ManagedFieldsEntry{{Manager: manager, Subresource: "status"}}
	}
}

func reports(kind appsv1.DaemonSetConditionType, reason string) edit {
	return func(o *daemonset.Objects) {
		o.DaemonSet.Status.Conditions = append(o.DaemonSet.Status.Conditions, appsv1.DaemonSetCondition{Type: kind, Status: corev1.ConditionTrue, Reason: reason})
	}
}

func steerWith(text string) decision {
	return func(s daemonset.Snapshot) (control.Change, error) { return control.Steer(s, []byte(text)) }
}

func approve(attempt string) decision {
	return func(s daemonset.Snapshot) (control.Change, error) { return control.Approve(s, attempt) }
}

func TestDecisions(t *testing.T) {
	hash := canary().Objects.Revisions[2].Labels[appsv1.ControllerRevisionHashLabelKey]
	approval := `approved-revision":"` + hash + `/3"`
	stock, ours, paused := runBy("kube-controller-manager"), runBy("daemonplan-controller"), annotate(policy.PausedAnnotation, "true")
	running := reports(daemonset.Reconciling, "Updating")
	withPolicy := func(text string) edit { return annotate(policy.Annotation, text) }
	noPolicy := func(o *daemonset.Objects) { delete(o.DaemonSet.Annotations, policy.Annotation) }
	unready := func(o *daemonset.Objects) { o.Pods[0] = plantest.Pod(version("v3"), "a", plantest.Starting()) }
	oneNode := func(o *daemonset.Objects) { o.Nodes, o.Pods = o.Nodes[:1], o.Pods[:1] }
	surge := func(o *daemonset.Objects) { plantest.MaxSurge("1")(o.DaemonSet) }
	half := func(o *daemonset.Objects) { plantest.MaxUnavailable("50%")(o.DaemonSet) }
	deleted := func(o *daemonset.Objects) { o.Revisions = o.Revisions[1:] }
	unreadable := func(o *daemonset.Objects) {
		o.Revisions[2].Annotations = map[string]string{daemonset.RecordAnnotation: "?"}
	}
	future := func(o *daemonset.Objects) {
		for _, r := range o.Revisions {
			r.Data.Raw = bytes.Replace(r.Data.Raw, []byte(`"containers"`), []byte(`"future":9007199254740993,"containers"`), 1)
		}
	}
	noPlan := func(o *daemonset.Objects) { o.DaemonSet.Spec.Selector = &metav1.LabelSelector{} }
	undated := func(o *daemonset.Objects) {
		o.DaemonSet.ManagedFields[0].Time = &metav1.Time{Time: time.Unix(1, 0)}
		o.DaemonSet.ManagedFields = append(o.DaemonSet.ManagedFields, metav1.ManagedFieldsEntry{Manager: "daemonplan-controller", Subresource: "status"})
	}
	type want struct{ patch, message, warning, err string }
	for _, tt := range []struct {
		name   string
		decide decision
		give   []edit
		want   want
	}{
		{"steer", steerWith("{}"), []edit{stock, half, oneNode}, want{patch: `"updateStrategy":{"type":"OnDelete"}`, message: "of 50%"}},
		{"steer with surge", steerWith("{}"), []edit{stock, surge}, want{patch: `{"type":"OnDelete"}`, message: "of 1.", warning: "maxSurge"}},
		{"steer in an update", steerWith("{}"), []edit{stock}, want{patch: `policy":"{}"`, warning: "one more batch"}},
		{"steer again", steerWith(manual), nil, want{}},
		{"steer over a pause", steerWith("{}"), []edit{withPolicy("paused: true")}, want{patch: "{}", warning: "previous policy paused"}},
		{"steer with rollback", steerWith("maxFailed: {pods: 1, deadline: 1m, rollback: true}"), nil, want{patch: "maxFailed", warning: "no effect"}},
		{"steer with keepStable", steerWith("keepStable: true"), []edit{stock}, want{err: "impossible with steering"}},
		{"steer with our controller", steerWith("keepStable: true"), []edit{ours}, want{patch: "keepStable", message: "strategy stays"}},
		{"steer with a typo", steerWith("canari: {}"), nil, want{err: "line 1"}},
		{"steer without text", steerWith("\n"), nil, want{err: "empty"}},
		{"hand back", control.HandBack, []edit{oneNode}, want{patch: `{"type":"RollingUpdate"}`}},
		{"hand back an update", control.HandBack, []edit{paused}, want{patch: `paused":null,"daemonplan.dev/rollout-policy":null`, warning: "2 nodes"}},
		{"hand back plain OnDelete", control.HandBack, []edit{noPolicy}, want{message: "stays OnDelete"}},
		{"approve", approve(""), nil, want{patch: approval, message: hash + "/3"}},
		{"approve with our controller", approve(""), []edit{ours}, want{patch: approval}},
		{"approve in a pause", approve(""), []edit{paused}, want{patch: approval, warning: "paused"}},
		{"approve too early", approve(""), []edit{unready}, want{err: "CanaryIncomplete"}},
		{"approve in advance", approve(hash + "/3"), []edit{unready}, want{patch: approval}},
		{"approve another attempt", approve(hash + "/1"), nil, want{err: "nothing was approved"}},
		{"approve a hash", approve(hash), nil, want{patch: approval}},
		{"approve a hash too early", approve(hash), []edit{unready}, want{err: "CanaryIncomplete"}},
		{"approve another hash", approve("other"), nil, want{err: "nothing was approved"}},
		{"approve again", approve(""), []edit{annotate(policy.ApprovedAnnotation, "x,"+hash+"/3")}, want{message: "already"}},
		{"approve at the end", approve(""), []edit{oneNode}, want{message: "needs no approval"}},
		{"approve without the field", approve(""), []edit{withPolicy("{}")}, want{err: "lacks approval"}},
		{"approve with stock", approve(""), []edit{stock}, want{err: "ignores"}},
		{"approve without a program", approve(""), []edit{reports(daemonset.RolledOut, "Generation99")}, want{patch: approval, warning: "No program"}},
		{"pause", control.Pause, nil, want{patch: `paused":"true"`}},
		{"pause without a plan", control.Pause, []edit{noPlan}, want{patch: `paused":"true"`}},
		{"resume without a plan", control.Resume, []edit{noPlan, paused}, want{patch: `paused":null`}},
		{"hand back without a plan", control.HandBack, []edit{noPlan}, want{patch: "RollingUpdate", warning: "can release"}},
		{"pause with an undated manager", control.Pause, []edit{stock, undated}, want{err: "ignores"}},
		{"pause again", control.Pause, []edit{paused}, want{}},
		{"pause with our controller", control.Pause, []edit{ours, noPolicy}, want{patch: `paused":"true"`}},
		{"pause with a custom controller", control.Pause, []edit{runBy("custom"), running}, want{patch: `paused":"true"`}},
		{"pause with stock and old conditions", control.Pause, []edit{stock, running}, want{err: "ignores"}},
		{"pause in NotOnDelete", control.Pause, []edit{runBy("daemonplan-steer"), reports(steer.Steered, "None"), reports(steer.Stalled, "NotOnDelete")}, want{err: "ignores"}},
		{"pause nil", control.Pause, []edit{func(o *daemonset.Objects) { o.DaemonSet = nil }}, want{err: "invalid"}},
		{"resume", control.Resume, []edit{paused}, want{patch: `paused":null`}},
		{"resume again", control.Resume, nil, want{message: "no pause"}},
		{"resume with stock", control.Resume, []edit{stock, paused}, want{patch: `paused":null`, warning: "no effect"}},
		{"resume a policy", control.Resume, []edit{withPolicy("partition: 1 # db\npaused: true")}, want{patch: `"partition: 1 # db\n"`, warning: "manifest"}},
		{"resume JSON", control.Resume, []edit{withPolicy(`{"gate":"a.io\/b","paused":true}`)}, want{patch: `a.io/b`, warning: "manifest"}},
		{"resume with an alias", control.Resume, []edit{withPolicy("paused: &a true\nskipDownNodes: *a")}, want{err: "cannot remove"}},
		{"abort after two revisions", control.Abort, nil, want{patch: "agent:v1"}},
		{"abort with unknown fields", control.Abort, []edit{future, ours, withPolicy("keepStable: true")}, want{patch: `"future":9007199254740993`}},
		{"abort both pauses", control.Abort, []edit{paused, withPolicy("paused: true")}, want{patch: `paused":null,"daemonplan.dev/rollout-policy":"{}\n"`, warning: "manifest"}},
		{"abort with an invalid policy", control.Abort, []edit{withPolicy("x")}, want{patch: "agent:v1", warning: "invalid"}},
		{"abort at the end", control.Abort, []edit{oneNode}, want{err: "already current"}},
		{"abort the first revision", control.Abort, []edit{oneNode, unready}, want{err: "unknown"}},
		{"abort with an unreadable record", control.Abort, []edit{unreadable}, want{err: "unknown"}},
		{"abort without a policy", control.Abort, []edit{stock, noPolicy}, want{err: "unknown"}},
		{"abort to a deleted revision", control.Abort, []edit{deleted}, want{err: "was deleted"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := canary(tt.give...)
			c, err := tt.decide(s)
			assert.Equal(t, canary(tt.give...), s, "the input must stay the same")
			if tt.want.err != "" {
				require.ErrorContains(t, err, tt.want.err)
				return
			}
			require.NoError(t, err)
			patch, err := c.Patch(s.Objects.DaemonSet)
			require.NoError(t, err)
			assert.Equal(t, tt.want.patch == "", c.Empty())
			assert.Contains(t, string(patch), tt.want.patch)
			assert.Contains(t, c.Message, tt.want.message)
			assert.Equal(t, tt.want.warning == "", len(c.Warnings) == 0, "%q", c.Warnings)
			assert.Contains(t, strings.Join(c.Warnings, "\n"), tt.want.warning)
		})
	}
}

func TestPatchAfterConflict(t *testing.T) {
	c, err := control.Approve(canary(), "")
	require.NoError(t, err)
	ds := canary(reports(daemonset.Reconciling, "AwaitingApproval")).Objects.DaemonSet
	ds.ResourceVersion = "8"
	patch, err := c.Patch(ds)
	require.NoError(t, err)
	var sent appsv1.DaemonSet
	require.NoError(t, json.Unmarshal(patch, &sent))
	assert.Equal(t, "8", sent.ResourceVersion)
	assert.Equal(t, ds.UID, sent.UID)

	for name, change := range map[string]edit{
		"new attempt": func(o *daemonset.Objects) { o.DaemonSet.Generation++ },
		"recreated":   func(o *daemonset.Objects) { o.DaemonSet.UID = "other" },
		"new policy":  annotate(policy.Annotation, "{}"),
	} {
		_, err := c.Patch(canary(change).Objects.DaemonSet)
		assert.ErrorContains(t, err, "changed meanwhile", name)
	}
}
