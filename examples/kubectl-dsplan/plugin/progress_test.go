package plugin_test

import (
	"encoding/json"
	"net/http"
	"path"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/assert"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

type change = func(*daemonset.Objects)

func annotate(key, value string) change {
	return func(o *daemonset.Objects) { metav1.SetMetaDataAnnotation(&o.DaemonSet.ObjectMeta, key, value) }
}

func use(text string) change { return annotate(policy.Annotation, text) }

func failed(o *daemonset.Objects) {
	o.Pods[0].Labels[rollout.FailedLabel] = o.Pods[0].Labels[appsv1.ControllerRevisionHashLabelKey]
}

// stored gives the DaemonSet the conditions of a program with its own policy.
func stored(phase, message string) change {
	return func(o *daemonset.Objects) {
		plantest.OnDelete()(o.DaemonSet)
		o.DaemonSet.Annotations = map[string]string{steer.ProgramAnnotation: "own", policy.PausedAnnotation: "true"}
		o.DaemonSet.Status.Conditions = []appsv1.DaemonSetCondition{
			{Type: steer.Steered, Status: "True", Reason: "None", Message: "own"},
			{Type: daemonset.Reconciling, Status: "True", Reason: phase, Message: message},
			{Type: daemonset.RolledOut, Status: "False", Reason: phase, Message: message},
		}
	}
}

// objectServer serves lists of the objects, and the DaemonSet by its name.
func objectServer(t *testing.T, o *daemonset.Objects) http.HandlerFunc {
	t.Helper()
	lists := map[string]any{"daemonsets": []any{o.DaemonSet}, "pods": o.Pods, "nodes": o.Nodes, "controllerrevisions": o.Revisions, "events": []any{}}
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		var answer any = o.DaemonSet
		if items, ok := lists[path.Base(r.URL.Path)]; ok {
			list := map[string]any{"apiVersion": "v1", "kind": "List", "metadata": metav1.ListMeta{}, "items": items}
			if path.Base(r.URL.Path) == "daemonsets" { // a watch decodes this list with client-go
				list["apiVersion"], list["kind"] = "apps/v1", "DaemonSetList"
			}
			answer = list
		}
		assert.NoError(t, json.NewEncoder(w).Encode(answer))
	}
}

func TestNextStepIsForThisCluster(t *testing.T) {
	const lookalike = "To continue, run: kubectl annotate --namespace demo daemonset/agent " + policy.PausedAnnotation + "-"
	const undo = "kubectl rollout undo --namespace demo daemonset/agent"
	first := func(o *daemonset.Objects) { o.Revisions, o.Nodes = nil, append(o.Nodes, plantest.Node("a")) }
	oddNode := func(o *daemonset.Objects) {
		o.Nodes[2].Name, o.Pods[2].Spec.NodeName = "run: kubectl annotate x", "run: kubectl annotate x"
		o.Nodes[2].Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: "Unknown", LastTransitionTime: metav1.Unix(1, 0)}}
	}
	updated, outdated := moment{template: "v2", pods: "v2 v1"}, moment{template: "v2", pods: "v1 v1"}
	for _, tt := range []struct {
		name    string
		at      moment
		changes []change
		want    string
	}{
		{"approve", updated, []change{use("{steps: [1], approval: manual}")}, `other nodes, run: kubectl dsplan approve --namespace demo agent \S+ --kubeconfig=\S+$`},
		{"resume", updated, []change{annotate(policy.PausedAnnotation, "true")}, `or run: kubectl dsplan resume --namespace demo agent \w+ --kubeconfig=\S+$`},
		{"verdict", updated, []change{use("{steps: [1], analysis: external}")}, `work, run: kubectl dsplan verdict --namespace demo agent passed \S+ --kubeconfig=\S+$`},
		{
			"verdict after other sentences", updated,
			[]change{use("{steps: [1], analysis: external}"), annotate(rollout.OrderAnnotation, "x")},
			`An order is ignored, .* If they work, run: kubectl dsplan verdict `,
		},
		{"wrong verdict", updated, []change{use("{steps: [1], analysis: external}"), failed}, `wrong, run: kubectl dsplan verdict --namespace demo agent passed \S+ --kubeconfig=\S+ wait `},
		{"undo", outdated, []change{use("{steps: [1]}")}, `or run: kubectl dsplan abort --namespace demo agent \w+ --kubeconfig=\S+$`},
		{
			"undo without a stable revision",
			moment{template: "v2"},
			[]change{first, stored("CanaryIncomplete", "They wait. If not, run: "+undo)},
			`They wait\.$`,
		},
		{"stored abort of an earlier revision", updated, []change{stored("Updating", "It fails. If so, run: kubectl dsplan abort --namespace demo agent old")}, `agent old --kubeconfig=\S+$`},
		{"stored undo", updated, []change{stored("CanaryIncomplete", "They wait. If not, run: "+undo)}, `not, run: kubectl dsplan abort --namespace demo agent \w+ --kubeconfig=\S+$`},
		{"retry", moment{template: "v2", pods: "v1 v1", rejected: "v2"}, nil, `template. A rollout undo needs --to-revision=\d. next To try this one again, run: kubectl dsplan retry --namespace demo agent \w+ --kubeconfig=\S+$`},
		{
			"odd name",
			moment{template: "v2", pods: "v2 v1 v1"},
			[]change{use("{skipDownNodes: true}"), annotate(policy.PausedAnnotation, "true"), oddNode},
			`left out NodeDown 1 node run: kubectl annotate x rollout The update is paused by .* or run: kubectl dsplan resume --namespace demo agent \w+ --kubeconfig=\S+$`,
		},
		{"stored step", updated, []change{stored("Paused", "The update is paused. "+lookalike)}, `run: kubectl dsplan resume --namespace demo agent \w+ --kubeconfig=\S+$`},
		{"stored words of a user", updated, []change{stored("InvalidPolicy", "It is invalid. "+lookalike)}, lookalike + "$"},
		{"words of a user", updated, []change{use(`{"kubectl dsplan verdict x": 1}`)}, `invalid: .*kubectl dsplan verdict x[^=]*$`},
	} {
		t.Run(tt.name, func(t *testing.T) {
			o := tt.at.objects(t)
			for _, change := range tt.changes {
				change(&o)
			}
			out, _ := askServer(t, objectServer(t, &o), "status", "agent", "-n=demo")
			assert.Regexp(t, tt.want, strings.Join(strings.Fields(out), " "))
		})
	}
}
