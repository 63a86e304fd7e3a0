package e2e_test

import (
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/daemonset/dump"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestPluginReads(t *testing.T) {
	c := newStillCluster(t, 3)
	c.add("good", corev1.ConditionTrue)
	c.add("bad", corev1.ConditionFalse)
	c.check(c.Client.CoreV1().Events("bad").Create(t.Context(), &corev1.Event{
		ObjectMeta: metav1.ObjectMeta{Name: "probe"}, InvolvedObject: corev1.ObjectReference{Kind: "Pod", Namespace: "bad", Name: "agent-00000"},
		Type: corev1.EventTypeWarning, Reason: "Unhealthy", Message: "Readiness probe failed: \x1b[2Jteapot", LastTimestamp: metav1.Now(),
	}, metav1.CreateOptions{}))
	for _, line := range []string{
		"clusterrole nodes --verb=list --resource=nodes", "clusterrolebinding nodes --clusterrole=nodes --user=reader",
		"role read -n good --verb=list --resource=daemonsets,controllerrevisions,pods", "rolebinding read -n good --role=read --user=reader",
	} {
		c.start(t, "create "+line, "").ends(0, "created")
	}
	t.Run("answers", c.testAnswers)
	t.Run("dump", c.testDump)
	t.Run("watch", c.testWatch)
}

func (c *stillCluster) testAnswers(t *testing.T) {
	changed := strings.Replace(stillManifest, "agent:v1", "agent:v2", 1)
	for _, test := range []struct {
		line string
		exit int
		want string
	}{
		{"status -A", 3, `^NAMESPACE.*\nbad +agent +Waiting.*\ngood +agent +Complete +3/3`},
		{"status ds/agent -n good -o json", 0, `^{"daemonSet":"good/agent".*"phase":"Complete".*\n$`},
		{"status agent -n bad --deadline 1ms", 4, `(?s)^bad/agent +Stalled.*teapot`},
		{"status agent -n good --as reader", 0, `^dsplan: no permission to list events.*\ngood/agent +Complete`},
		{"plan -n good --as reader", 0, `(?s)^# good/agent.*3 nodes`},
		{"explain agent node-0 -n bad --deadline 1ms", 0, `(?s)^# bad/agent.*node-0.*teapot`},
		{"diff -f - -n good --as reader", 0, `(?s)^dsplan: no permission to list the pods of all.*agent:v2.*Replaced`},
		{"simulate agent -n good --image main=agent:v2 --steer", 0, `Complete after`},
		{"simulate -h", 0, `--stuck SHARE +nodes on which`},
		{"help BudgetExhausted", 0, `^BudgetExhausted: `},
		{"explain agent nod -n good", 1, `^dsplan: the cluster has no node nod; --node FILE.*\n$`},
		{"plan agnet -n good", 1, `^dsplan: the namespace good has no DaemonSet agnet.*\n$`},
		{"status", 1, `^dsplan: the namespace default has no DaemonSets.*\n$`},
		{"status -A --as reader", 1, `^dsplan: not permitted: .*cannot list resource "daemonsets".*\n$`},
		{"status --token wrong", 1, `^dsplan: .*credentials.*\n$`},
		{"status --watch", 2, `^dsplan: --watch needs the name.*\n$`},
		{"diff", 2, `^dsplan: -f is missing; see "kubectl dsplan diff -h"\n$`},
		{"simulate --stuck 7", 2, `^dsplan: .* --stuck: want a share.*\n$`},
		{"stats", 2, `^dsplan: unknown command.*\n$`},
	} {
		t.Run(test.line, func(t *testing.T) {
			t.Parallel()
			c.start(t, "dsplan "+test.line, changed).ends(test.exit, test.want)
		})
	}
	c.start(t, "dsplan diff -f -", strings.Replace(changed, "{name: agent}", "{name: agent, namespace: good}", 1)).ends(0, `(?s)^# good/agent.*Replaced`)
	c.start(t, "__complete dsplan status -n good ds/a", "").ends(0, `(?m)^ds/agent\n:4`)
	c.start(t, "__complete dsplan explain agent no", "").ends(0, `(?m)^node-2\n:4`)
}

func (c *stillCluster) testDump(t *testing.T) {
	k := c.start(t, "dsplan dump -n bad", "")
	k.ends(0, `^dsplan: .*can contain secrets`)
	cluster, err := dump.Load(k.file)
	require.NoError(t, err)
	s, err := cluster.Snapshot("")
	require.NoError(t, err)
	o := s.Objects
	require.Equal(t, []int{3, 3, 1, 1}, []int{len(o.Nodes), len(o.Pods), len(o.Revisions), len(o.Events)})
	require.Contains(t, k.output(), "namespace: good")
}

func (c *stillCluster) testWatch(t *testing.T) {
	watch := func(flags string) runningKubectl {
		return c.start(t, "dsplan status agent --watch --timeout 2m "+flags, "")
	}
	const template = `template: {spec: {containers: [{name: main, image: "agent:%s"}]}}`
	c.add("paused", corev1.ConditionTrue)
	c.patch("paused", `metadata: {annotations: {daemonplan.dev/paused: "true", daemonplan.dev/rollout-policy: "{}"}}`)
	c.patch("paused", fmt.Sprintf("spec: {"+template+"}", "v2"))
	c.patch("paused", `status: {observedGeneration: 2}`, "status")
	c.patch("good", `spec: {revisionHistoryLimit: 3}`) // all pods are complete, but the generation is not observed
	unobserved, deleted, paused := watch("-n good"), watch("-n bad"), watch("-n paused")
	unobserved.prints("Progressing")
	deleted.prints("Waiting")
	paused.prints("kubectl dsplan resume --namespace paused agent")
	watch("-n paused --timeout 3s").ends(3, `timed out after 3s`)

	require.NoError(t, c.APIServer.Kill())
	unobserved.prints("trying again")
	watch("-n good").ends(1, `^dsplan: cannot reach the API server.*\n$`)
	require.NoError(t, c.APIServer.Start())
	require.NoError(t, c.WaitReady(t.Context()))

	require.NotContains(t, unobserved.output(), "Complete")
	c.patch("good", `status: {observedGeneration: 2}`, "status")
	c.patch("paused", fmt.Sprintf("spec: {"+template+"}", "v1"))
	require.NoError(t, c.Client.AppsV1().DaemonSets("bad").Delete(t.Context(), "agent", metav1.DeleteOptions{}))
	unobserved.ends(0, `good/agent +Complete`)
	deleted.ends(1, `was deleted\n$`)
	paused.ends(4, `returns to the stable revision \S+\n$`)

	c.add("late", corev1.ConditionFalse) // from now on, only the time changes
	watch("-n late --deadline 8s").ends(4, `(?s)^late/agent +Waiting.*late/agent +Stalled`)
}

// BenchmarkPluginStatus compares the plugin with kubectl get at 1,000 nodes. It works only on Linux.
func BenchmarkPluginStatus(b *testing.B) {
	c := newStillCluster(b, 1000)
	c.add("large", corev1.ConditionTrue)
	var seconds, memory [2]float64
	for b.Loop() {
		for i, side := range [][2]string{
			{"dsplan status agent", "1000 of 1000 complete"}, {"get daemonsets,nodes,pods,controllerrevisions,events -o yaml", "agent-00999"},
		} {
			start := time.Now()
			k := c.start(b, side[0]+" -n large", "")
			memory[i] = max(memory[i], k.peakMiB())
			seconds[i] += time.Since(start).Seconds()
			k.ends(0, side[1])
		}
	}
	b.ReportMetric(seconds[0]/float64(b.N), "plugin-s")
	b.ReportMetric(memory[0], "plugin-MiB")
	b.ReportMetric(seconds[0]/seconds[1], "time/kubectl")
	b.ReportMetric(memory[0]/memory[1], "memory/kubectl")
	require.LessOrEqual(b, seconds[0], seconds[1])
	require.LessOrEqual(b, memory[0], memory[1])
}

// peakMiB follows the process until it ends. The figure that Wait returns includes the memory of the parent.
func (k runningKubectl) peakMiB() (peak float64) {
	line, ended := regexp.MustCompile(`VmHWM:\s*(\d+)`), regexp.MustCompile(`(?s)State:\s*Z.*Threads:\s*1\n`)
	for ; ; time.Sleep(2 * time.Millisecond) {
		text, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", k.Process.Pid))
		require.NoError(k.tb, err)
		if ended.Match(text) {
			return peak
		}
		if match := line.FindSubmatch(text); match != nil {
			kib, _ := strconv.ParseFloat(string(match[1]), 64)
			peak = max(peak, kib/1024)
		}
	}
}
