package plugin_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/assert"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
)

func crashes(o *daemonset.Objects) {
	waiting := corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}
	o.Pods[0].Status.Conditions, o.Pods[0].Status.ContainerStatuses = nil, []corev1.ContainerStatus{{Name: "main", RestartCount: 5, State: waiting}}
}

// TestEachAdvisedCommandIsForThisCluster reads all output of each subcommand in each format.
func TestEachAdvisedCommandIsForThisCluster(t *testing.T) {
	steered := func(o *daemonset.Objects) { plantest.OnDelete()(o.DaemonSet) }
	unreadable := func(o *daemonset.Objects) { o.Revisions[1].Annotations[daemonset.RecordAnnotation] = "{" }
	cordoned := func(o *daemonset.Objects) {
		o.Nodes[1].Spec.Taints = []corev1.Taint{{Key: corev1.TaintNodeUnschedulable, Effect: corev1.TaintEffectNoExecute}}
	}
	twoPrograms := func(o *daemonset.Objects) {
		o.DaemonSet.Status.Conditions = []appsv1.DaemonSetCondition{{
			Type: steer.Stalled, Status: "True", Reason: "OtherProgram", Message: "Select one: kubectl annotate --namespace demo daemonset/agent x=NAME",
		}}
	}
	const rejects = "{maxFailed: {pods: 1, deadline: 5m, rollback: true}, keepSpec: true}"
	updated, rejected := moment{template: "v2", pods: "v2 v1"}, moment{template: "v2", pods: "v2 v1", rejected: "v2"}
	command := regexp.MustCompile(`kubectl [^"\n]*`)
	for name, tt := range map[string]struct {
		at      moment
		changes []change
		want    string // a command that must occur
	}{
		"approval":          {updated, []change{use("{steps: [1], approval: manual}")}, "dsplan approve"},
		"pause":             {updated, []change{annotate(policy.PausedAnnotation, "true")}, "dsplan resume"},
		"analysis":          {updated, []change{use("{steps: [1], analysis: external}")}, "kubectl label"},
		"failed analysis":   {updated, []change{use("{steps: [1], analysis: external}"), failed}, "dsplan verdict"},
		"crash":             {updated, []change{use("{maxFailed: {pods: 1, deadline: 5m}}"), crashes, cordoned}, "kubectl logs"},
		"rollback":          {updated, []change{use("{maxFailed: {pods: 1, deadline: 5m, rollback: true}}"), crashes}, "dsplan abort"},
		"rejection":         {rejected, []change{use(rejects)}, "dsplan retry"},
		"steered rejection": {rejected, []change{use(rejects), steered, crashes}, "dsplan retry"},
		"unreadable record": {updated, []change{unreadable}, "controllerrevision/"},
		"two programs":      {updated, []change{steered, twoPrograms}, "x=NAME"},
		"own policy":        {updated, []change{stored("Updating", "It fails. To go back, run: kubectl rollout undo --namespace demo daemonset/agent")}, "dsplan abort"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := tt.at.objects(t)
			for _, change := range tt.changes {
				change(&o)
			}
			var all []string
			for _, args := range []string{
				"status", "status agent", "status agent -o=text", "status agent -o=json", "status agent -o=yaml", "status agent -w --timeout=1s",
				"plan agent", "plan agent -o=text", "plan agent -o=json", "plan agent -o=yaml",
				"explain agent", "explain agent n0", "explain agent -o=json", "explain agent -o=yaml",
				"simulate agent", "simulate agent -o=json", "simulate agent -o=yaml", "simulate agent -o=html",
				"abort agent --dry-run", "retry agent --dry-run", "resume agent --dry-run", "approve agent --dry-run",
				"verdict agent passed --dry-run", "hand-back agent --dry-run",
			} {
				out, _ := askServer(t, objectServer(t, &o), append(strings.Fields(args), "-n=demo", "--context=c")...)
				out = regexp.MustCompile(`"kubectl [^"]*"`).ReplaceAllStringFunc(out, func(s string) string { return strings.Join(strings.Fields(s), " ") })
				for _, found := range command.FindAllString(out, -1) {
					if strings.HasPrefix(args, "plan agent -o=") && strings.Contains(fmt.Sprint(o.DaemonSet.Status), found) {
						continue // the planned status is an object, whose stored conditions must not change
					}
					assert.Regexp(t, ` --context=c --kubeconfig=\S+`, found, args)
					assert.Regexp(t, ` (--namespace|-n) demo |describe node`, found, args)
					assert.NotContains(t, found, "kubectl rollout", args)
					all = append(all, found)
				}
			}
			assert.Contains(t, strings.Join(all, "\n"), tt.want)
		})
	}
}
