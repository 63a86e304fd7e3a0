package explain_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/explain"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/daemonset/summary"
	"github.com/daemonplan/daemonplan/internal/testing/script"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// blameRunner adds commands to a script.
//
//	step             is "sync" without output
//	show             prints the status and the groups of the next plan, and the summaries if nodes are left out
//	waits POD REASON lets the container of the pod wait for this reason
//	restarts POD     gives the container of the pod many restarts
//	exempt NODE      replaces the policy with one that exempts the node
//	joined NODE      makes the node new
//	lost NODE        makes the node unreachable now
type blameRunner struct {
	cluster  *script.Cluster
	snapshot daemonset.Snapshot
	plan     daemonset.Plan
	exempt   string
}

func newBlameRunner(*testing.T) script.Runner {
	r := &blameRunner{}
	r.cluster = script.NewCluster(func(s daemonset.Snapshot, o daemonset.Options) (_ daemonset.Plan, err error) {
		if r.exempt != "" {
			o.Policy = policy.ForAll(rollout.Policy{Node: func(node *corev1.Node, _ []rollout.Pod, _ time.Time) rollout.Terms {
				return rollout.Terms{Exempt: node.Name == r.exempt}
			}})
		}
		r.snapshot = s
		r.plan, err = daemonset.Compute(s, o)
		return r.plan, err
	})
	return r
}

// Run implements script.Runner.
func (r *blameRunner) Run(command string) (string, error) {
	words := strings.Fields(command)
	if words[0] == "step" {
		_, err := r.cluster.Run("sync")
		return "", err
	}
	if words[0] == "exempt" {
		r.exempt = words[1]
		return "", nil
	}
	if !slices.Contains([]string{"show", "waits", "restarts", "joined", "lost"}, words[0]) {
		return r.cluster.Run(command)
	}
	if _, err := r.cluster.Run("plan annotated"); err != nil {
		return "", err
	}
	if words[0] == "show" {
		return r.show(), nil
	}
	return "", r.change(words)
}

func (r *blameRunner) show() string {
	report := status.FromPlan(r.snapshot, r.plan, status.Options{})
	text := fmt.Sprintf("rollout: %s\n", r.plan.Rollout.Phase) + status.DescribeCauses(report, 2) +
		explain.DescribeGroups(explain.Grouped(explain.Nodes(r.snapshot, r.plan)), -1)
	if len(r.plan.Rollout.LeftOut) == 0 {
		return text
	}
	text += summary.Table([]status.Report{report}, summary.Options{})
	for line := range strings.Lines(summary.Progress(report, summary.Options{}) + summary.Plan(r.plan, summary.Options{})) {
		if strings.HasPrefix(line, "left out") || strings.HasPrefix(line, "skip") {
			text += line
		}
	}
	return text
}

func (r *blameRunner) change(words []string) error {
	now := metav1.NewTime(r.snapshot.Now)
	for _, pod := range r.snapshot.Objects.Pods {
		if words[0] == "waits" && pod.Name == words[1] {
			pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "main", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: words[2]}}}}
			return nil
		}
		if words[0] == "restarts" && pod.Name == words[1] {
			end := &corev1.ContainerStateTerminated{ExitCode: 1, FinishedAt: now}
			pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "main", RestartCount: 30, LastTerminationState: corev1.ContainerState{Terminated: end}}}
			return nil
		}
	}
	i := slices.IndexFunc(r.snapshot.Objects.Nodes, func(n *corev1.Node) bool { return n.Name == words[1] })
	switch {
	case i < 0:
		return errors.New("no such object")
	case words[0] == "joined":
		r.snapshot.Objects.Nodes[i].CreationTimestamp = now
	default:
		r.snapshot.Objects.Nodes[i].Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionUnknown, LastTransitionTime: now}}
	}
	return nil
}

// TestBlameIsShown compares the status, the explanations and the summaries with the scripts in testdata/blame.
func TestBlameIsShown(t *testing.T) {
	script.Run(t, "testdata/blame/*.txt", newBlameRunner)
}

// TestAllLeftOutNodesAreNamed uses more nodes than the message of the rollout names.
func TestAllLeftOutNodesAreNamed(t *testing.T) {
	r := newBlameRunner(t).(*blameRunner)
	commands := []string{"annotate rollout-policy skipDownNodes: true", "revision v1", "nodes a n*30", "pod p node=a rev=v1 available"}
	for i := 1; i <= 30; i++ {
		commands = append(commands, fmt.Sprintf("node n%d unreachable", i), fmt.Sprintf("pod p%d node=n%[1]d rev=v1 unready", i))
	}
	for _, command := range append(commands, "show") {
		_, err := r.Run(command)
		require.NoError(t, err)
	}
	report := status.FromPlan(r.snapshot, r.plan, status.Options{})
	assert.Equal(t, status.Complete, report.Phase)
	assert.Contains(t, status.Describe(report, -1), "left out: NodeDown: 30 nodes ("+strings.Join(r.plan.Rollout.LeftOut, ", ")+")")
	node, _ := explain.Node(r.snapshot, r.plan, "n9")
	text, err := json.Marshal(node)
	require.NoError(t, err)
	assert.Contains(t, string(text), `"leftOut":"NodeDown"`)

	report.Rollout.LeftOutBy[0].Nodes[0] = "changed"
	assert.Equal(t, "n1", r.plan.Rollout.LeftOutBy[0].Nodes[0], "the report shares no memory with the plan")
}
