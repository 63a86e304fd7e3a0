package control_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/strategicpatch"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/control"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/internal/ptr"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

const (
	production = "{canary: {nodes: 1}, bakeTime: 10m, skipDownNodes: true, maxFailed: {pods: 1, deadline: 5m, rollback: true}, tolerateFailed: 2%, keepSpec: true}"

	templateField = `{"f:spec":{"f:template":{}}}`
	strategyField = `{"f:spec":{"f:template":{},"f:updateStrategy":{"f:type":{}}}}`
	policyField   = `{"f:metadata":{"f:annotations":{"f:daemonplan.dev/rollout-policy":{}}}}`
)

func managedBy(manager string, operation metav1.ManagedFieldsOperationType, fields string) edit {
	return func(o *daemonset.Objects) {
		entry := metav1.ManagedFieldsEntry{Manager: manager, Operation: operation, FieldsV1: &metav1.FieldsV1{}}
		if err := entry.FieldsV1.UnmarshalJSON([]byte(fields)); err != nil {
			panic(err)
		}
		o.DaemonSet.ManagedFields = append(o.DaemonSet.ManagedFields, entry)
	}
}

func ownedByOperator(o *daemonset.Objects) {
	o.DaemonSet.OwnerReferences = []metav1.OwnerReference{{APIVersion: "example.com/v1", Kind: "Driver", Name: "gpu", UID: "2", Controller: ptr.To(true)}}
}

func canaryHash() string {
	return canary().Objects.Revisions[2].Labels[appsv1.ControllerRevisionHashLabelKey]
}

func TestDecisionsAboutRejections(t *testing.T) {
	hash, stock, ours := canaryHash(), runBy("kube-controller-manager"), runBy("daemonplan-controller")
	keepSpec, helm := annotate(policy.Annotation, production), managedBy("helm", "Apply", templateField)
	recorded := func(rejected string) edit {
		return func(o *daemonset.Objects) {
			stable := o.Revisions[0].Labels[appsv1.ControllerRevisionHashLabelKey]
			text := fmt.Sprintf(`{"version":1,"attempt":3,"stable":%q,"rejected":[%s],"orders":4}`, stable, rejected)
			o.Revisions[2].Annotations = map[string]string{daemonset.RecordAnnotation: text}
		}
	}
	rejected := recorded(`"` + hash + `","later"`)
	idle := func(o *daemonset.Objects) { o.Nodes, o.Pods = o.Nodes[:1], o.Pods[:1] }
	wayBack := func(o *daemonset.Objects) { o.DaemonSet.Spec.Template = version("v1").Spec.Template }
	verdict := func(s daemonset.Snapshot) (control.Change, error) { return control.Verdict(s, true, "") }
	lastApplied := annotate(corev1.LastAppliedConfigAnnotation, `{"spec":{"updateStrategy":{"type":"RollingUpdate"}}}`)
	type want struct {
		order, message, warning, err string
		template                     bool
	}
	for _, tt := range []struct {
		name   string
		decide decision
		give   []edit
		want   want
	}{
		{"abort", control.Abort, nil, want{order: "1 reject " + hash, template: true, message: "until you retry it"}},
		{"abort after kubectl", control.Abort, []edit{managedBy("kubectl-set", "Update", templateField)}, want{order: "1 reject " + hash, template: true}},
		{"abort after Helm 4", control.Abort, []edit{helm}, want{order: "1 reject " + hash, template: true, warning: "managed by helm,"}},
		{"abort after Argo CD", control.Abort, []edit{managedBy("argocd-controller", "Update", templateField)}, want{order: "1 reject " + hash, template: true, warning: "argocd-controller"}},
		{"abort with an owner", control.Abort, []edit{ownedByOperator}, want{order: "1 reject " + hash, template: true, warning: "Driver gpu"}},
		{"abort beside a tool", control.Abort, []edit{managedBy("labeller", "Apply", policyField)}, want{order: "1 reject " + hash, template: true}},
		{"abort with keepSpec", control.Abort, []edit{ours, helm, keepSpec}, want{order: "1 reject " + hash, message: "the pods return"}},
		{"abort with keepSpec and steering", control.Abort, []edit{helm, keepSpec}, want{order: "1 reject " + hash, warning: "new pods still get"}},
		{"abort with keepSpec and no program", control.Abort, []edit{stock, keepSpec}, want{err: "no program follows"}},
		{"abort with keepSpec and a typo", control.Abort, []edit{ours, annotate(policy.Annotation, "{keepSpec: true, canari: 1}")}, want{order: "1 reject " + hash, warning: "invalid"}},
		{"abort with the word", control.Abort, []edit{ours, helm, annotate(policy.Annotation, "production")}, want{order: "1 reject " + hash, message: "the pods return"}},
		{"abort with a misspelled word", control.Abort, []edit{ours, annotate(policy.Annotation, "Prod")}, want{order: "1 reject " + hash, warning: "invalid"}},
		{"retry with the word", control.Retry, []edit{rejected, annotate(policy.Annotation, "production")}, want{order: "5 retry " + hash}},
		{"abort again", control.Abort, []edit{ours, rejected}, want{order: "5 reject " + hash, template: true, message: "from revision " + hash}},
		{"abort at the end with Helm", control.Abort, []edit{idle, helm}, want{err: "further, deploy a template that works"}},
		{"abort a paused way back", control.Abort, []edit{wayBack, annotate(policy.PausedAnnotation, "true")}, want{err: "resume the update"}},
		{"retry", control.Retry, []edit{rejected}, want{order: "5 retry " + hash}},
		{"retry while pods return", control.Retry, []edit{ours, rejected}, want{order: "5 retry " + hash}},
		{"retry the last rejection", control.Retry, []edit{recorded(`"first","last"`)}, want{order: "5 retry last", message: "deploy it"}},
		{"retry in a pause", control.Retry, []edit{rejected, annotate(policy.PausedAnnotation, "true")}, want{order: "5 retry " + hash, warning: "paused"}},
		{"retry without a rejection", control.Retry, nil, want{err: "nothing to retry"}},
		{"approve", approve(""), []edit{rejected}, want{err: "is rejected"}},
		{"approve while pods return", approve(""), []edit{ours, rejected}, want{err: "is rejected"}},
		{"verdict", verdict, []edit{rejected}, want{err: "is rejected"}},
		{"hand back", control.HandBack, []edit{rejected}, want{err: "all nodes would get"}},
		{"hand back while pods return", control.HandBack, []edit{ours, rejected}, want{err: "all nodes would get"}},
		{"production with steering", steerWith(production), []edit{stock, idle, helm}, want{}},
		{"production with the controller", steerWith(production), []edit{ours, idle, helm}, want{}},
		{"rollback without keepSpec", steerWith("maxFailed: {pods: 1, deadline: 1m, rollback: true}"), []edit{ours, helm}, want{warning: "managed by helm. Set keepSpec"}},
		{"steer against a strategy", steerWith("{}"), []edit{stock, idle, managedBy("flux", "Apply", strategyField)}, want{warning: "strategy is managed by flux"}},
		{"steer against kubectl apply", steerWith("{}"), []edit{stock, idle, lastApplied}, want{warning: "strategy is managed by kubectl apply"}},
		{"steer against a policy", steerWith("{}"), []edit{managedBy("helm", "Apply", policyField)}, want{warning: "policy is managed by helm"}},
		{"steer against an owner", steerWith("{}"), []edit{ownedByOperator}, want{warning: "Driver gpu"}},
		{"steer as the manifest says", steerWith(manual), []edit{managedBy("helm", "Apply", policyField), managedBy("helm", "Apply", strategyField)}, want{}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := canary(tt.give...)
			c, err := tt.decide(s)
			if tt.want.err != "" {
				require.ErrorContains(t, err, tt.want.err)
				return
			}
			require.NoError(t, err)
			after := patched(t, s.Objects.DaemonSet, c)
			assert.Equal(t, tt.want.order, after.Annotations[rollout.OrderAnnotation])
			assert.Equal(t, tt.want.template, after.Spec.Template.Spec.Containers[0].Image == "agent:v1")
			assert.Contains(t, c.Message, tt.want.message)
			assert.Equal(t, tt.want.warning == "", len(c.Warnings) == 0, "%q", c.Warnings)
			assert.Contains(t, strings.Join(c.Warnings, "\n"), tt.want.warning)
		})
	}
}

func patched(t *testing.T, ds *appsv1.DaemonSet, c control.Change) *appsv1.DaemonSet {
	t.Helper()
	patch, err := c.Patch(ds)
	require.NoError(t, err)
	return withPatch(t, ds, patch)
}

func withPatch(t *testing.T, ds *appsv1.DaemonSet, patch []byte) *appsv1.DaemonSet {
	t.Helper()
	text, err := json.Marshal(ds)
	require.NoError(t, err)
	result := &appsv1.DaemonSet{}
	text, err = strategicpatch.StrategicMergePatch(text, patch, result)
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(text, result))
	return result
}

// steerOnce stores the record of one sync, and returns the decision.
func steerOnce(t *testing.T, s *daemonset.Snapshot) steer.Decision {
	t.Helper()
	s.Objects.DaemonSet.Status.ObservedGeneration = s.Objects.DaemonSet.Generation
	d, err := steer.Next(*s, steer.OptionsFor(s.Objects.DaemonSet, daemonset.Options{}))
	require.NoError(t, err)
	for _, change := range d.Plan.Revisions {
		s.Objects.Revisions[2] = change.Revision
	}
	return d
}

func revisionsOf(s daemonset.Snapshot) (list []appsv1.ControllerRevision) {
	for _, r := range s.Objects.Revisions {
		list = append(list, *r)
	}
	return list
}

func TestAbortInOneRequestHoldsAgainstAnOperator(t *testing.T) {
	s := canary(ownedByOperator, annotate(policy.Annotation, "canary: {nodes: 1}"), annotate(policy.PausedAnnotation, "true"))
	c, err := control.Abort(s)
	require.NoError(t, err)
	after := patched(t, s.Objects.DaemonSet, c)
	require.NotContains(t, after.Annotations, policy.PausedAnnotation)
	after.Spec.Template, s.Objects.DaemonSet = s.Objects.DaemonSet.Spec.Template, after
	d := steerOnce(t, &s)
	require.Equal(t, steer.Rejected, d.Phase)
	require.Empty(t, d.Plan.Deletes)
}

func TestAfterOrder(t *testing.T) {
	paused := annotate(policy.PausedAnnotation, "true")
	for name, tt := range map[string]struct {
		give       []edit
		keepsPause bool
	}{
		"no tool":        {[]edit{paused}, false},
		"Flux":           {[]edit{paused, managedBy("kustomize-controller", "Apply", templateField)}, true},
		"operator":       {[]edit{paused, ownedByOperator}, true},
		"keepSpec":       {[]edit{paused, annotate(policy.Annotation, production)}, true},
		"policy, paused": {[]edit{ownedByOperator, annotate(policy.Annotation, "paused: true")}, true},
	} {
		t.Run(name, func(t *testing.T) {
			s := canary(tt.give...)
			before := s.Objects.DaemonSet
			isPaused := func(ds *appsv1.DaemonSet) bool {
				return ds.Annotations[policy.PausedAnnotation] != "" || strings.Contains(ds.Annotations[policy.Annotation], "paused")
			}
			c, err := control.Abort(s)
			require.NoError(t, err)
			ordered := withPatch(t, before, c.Order)
			require.True(t, isPaused(ordered))
			require.Equal(t, before.Spec.Template.Spec.Containers, ordered.Spec.Template.Spec.Containers)

			rest, recorded := c.AfterOrder(revisionsOf(s))
			require.False(t, recorded)
			require.Equal(t, tt.keepsPause, isPaused(patched(t, ordered, rest)))
			require.Equal(t, tt.keepsPause, !strings.Contains(rest.Message, "pause is removed"))
			require.Equal(t, tt.keepsPause, strings.Contains(strings.Join(rest.Warnings, "\n"), "The pause stays"))
			require.Contains(t, rest.Warnings[len(rest.Warnings)-1], "No program has recorded")

			s.Objects.DaemonSet = ordered
			steerOnce(t, &s)
			rest, recorded = c.AfterOrder(revisionsOf(s))
			require.True(t, recorded)
			require.Equal(t, c.Warnings, rest.Warnings)
			require.False(t, isPaused(patched(t, before, rest)), "a tool has removed the order meanwhile")

			foreign := revisionsOf(s)
			foreign[2].OwnerReferences = nil
			_, recorded = c.AfterOrder(foreign)
			require.False(t, recorded)
		})
	}
}
