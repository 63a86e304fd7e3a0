package status_test

import (
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/internal/ptr"
)

// downFor takes the node down, and its pod with it.
func downFor(age time.Duration) step {
	return func(o *daemonset.Objects) {
		nodeHas(corev1.NodeReady, corev1.ConditionUnknown, age, "")(o)
		o.Pods[0].Status.Conditions[0].Status = corev1.ConditionFalse
	}
}

func deletedAgo(age time.Duration) step {
	return func(o *daemonset.Objects) { o.Pods[0].DeletionTimestamp = ptr.To(ago(age)) }
}

// besideNewPod gives the node an updated pod besides its outdated one. The steps change the new pod.
func besideNewPod(steps ...step) step {
	return func(o *daemonset.Objects) {
		second := daemonset.Objects{Pods: []*corev1.Pod{plantest.Pod(o.DaemonSet, o.Nodes[0].Name, plantest.Named("new-"+o.Nodes[0].Name))}}
		second.Pods[0].CreationTimestamp = ago(30 * minute)
		for _, change := range steps {
			change(&second)
		}
		o.Pods = append(o.Pods, second.Pods...)
	}
}

// allTexts returns the texts of status, the plugin and explain.
func allTexts(t *testing.T, s daemonset.Snapshot, o daemonset.Options) string {
	t.Helper()
	texts := textsOf(t, s, o)
	return texts["status"] + texts["explain"] + texts["summary"]
}

// TestBudgetAdvice follows the advice, and requires that it is the lowest budget with which a waiting node updates.
func TestBudgetAdvice(t *testing.T) {
	waiting, lost := nodes(4, oldRevision), downFor(3*time.Hour)
	stuck := []step{oldRevision, lost, deletedAgo(time.Hour)}
	for _, tt := range []struct {
		name string
		give []group
		want string
	}{
		{"the old pod cannot end", []group{waiting, nodes(2, stuck...)}, "maxUnavailable to 3"},
		{"the new pod cannot start", []group{waiting, nodes(1, lost)}, "maxUnavailable to 2"},
		{"one more node has just gone down", []group{waiting, nodes(1, stuck...), nodes(1, oldRevision, downFor(3*minute), deletedAgo(minute))}, "maxUnavailable to 3"},
		{"one other node", []group{nodes(1, oldRevision), nodes(1, stuck...)}, "maxUnavailable to 2"},
		{"surge beside old pods that still look ready", []group{waiting, nodes(2, surge, oldRevision, lost, ready, besideNewPod(pending))}, "maxSurge to 3"},

		{"the node went down with the new pod", []group{waiting, nodes(1, downFor(30*minute))}, ""},
		{"the node went down when it lost the old pod", []group{waiting, nodes(1, oldRevision, downFor(30*minute), deletedAgo(31*minute))}, ""},
		{"the node can be rebooting", []group{waiting, nodes(1, oldRevision, downFor(2*minute), deletedAgo(minute))}, ""},
		{"a new pod crashes too", []group{waiting, nodes(1, stuck...), nodes(1, outOfMemory)}, ""},
		{"a new pod is starting", []group{waiting, nodes(1, stuck...), nodes(1, pending, young)}, ""},
		{"no node waits", []group{nodes(2), nodes(1, stuck...)}, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := cluster(t, tt.give...)
			text := allTexts(t, s, daemonset.Options{})
			if tt.want == "" {
				assert.NotContains(t, text, "raise max")
				return
			}
			assert.Len(t, regexp.MustCompile(`raise\s+\w+\s+to\s+\d`).FindAllString(text, -1), 3, "once in each text: %s", text)
			assert.Contains(t, text, "raise "+tt.want+". More nodes can then")
			field, budget := strings.Fields(tt.want)[0], int(tt.want[len(tt.want)-1]-'0')
			assert.Equal(t, [2]bool{false, true}, [2]bool{continuesWith(t, s, field, budget-1), continuesWith(t, s, field, budget)})
		})
	}
}

func continuesWith(t *testing.T, s daemonset.Snapshot, field string, budget int) bool {
	t.Helper()
	ds := s.Objects.DaemonSet.DeepCopy()
	map[string]func(string) plantest.DaemonSetOption{"maxUnavailable": plantest.MaxUnavailable, "maxSurge": plantest.MaxSurge}[field](strconv.Itoa(budget))(ds)
	s.Objects.DaemonSet = ds
	plan := plantest.Compute(t, s)
	return len(plan.Creates)+len(plan.Deletes) > 0
}

func TestBudgetAdviceWithAPolicy(t *testing.T) {
	for _, budget := range []string{"1", "3"} { // the first wait is BudgetExhausted, the second TooManyUnavailable
		s := cluster(t, nodes(4, oldRevision), nodes(1, downFor(3*time.Hour)))
		plantest.MaxUnavailable(budget)(s.Objects.DaemonSet)
		plantest.Policy("{maxUnavailable: 1}")(s.Objects.DaemonSet)
		assert.Contains(t, allTexts(t, s, withPolicy()), "set skipDownNodes, or raise maxUnavailable to 2, as well as any lower limit of the policy")

		for _, advised := range []string{"{maxUnavailable: 1, skipDownNodes: true}", "{maxUnavailable: 2}"} {
			plantest.MaxUnavailable("2")(s.Objects.DaemonSet)
			plantest.Policy(advised)(s.Objects.DaemonSet)
			plan, err := daemonset.Compute(s, withPolicy())
			require.NoError(t, err)
			assert.NotEmpty(t, plan.Deletes, advised)
		}
	}
}
