package daemonset_test

import (
	"encoding/json"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
)

// plainCase returns a DaemonSet with one node and one updated, available pod. Only the status has to
// be written.
func plainCase() gen.Case { return gen.Make(nil, gen.Options{}) }

// clusterCase returns a plainCase with more nodes. Every object has its own memory, as in a cache.
func clusterCase(nodes int, strategy appsv1.DaemonSetUpdateStrategy, pods podLayout) gen.Case {
	c := plainCase()
	objects := &c.Snapshot.Objects
	objects.DaemonSet.Spec.UpdateStrategy = strategy
	node, pod := objects.Nodes[0], objects.Pods[0]
	objects.Nodes = make([]*corev1.Node, 0, nodes)
	objects.Pods = make([]*corev1.Pod, 0, nodes)
	for i := range nodes {
		n := node.DeepCopy()
		n.Name = fmt.Sprintf("node-%02d", i)
		if nodes > 100 {
			n.Name = fmt.Sprintf("node-%05d", i)
		}
		n.UID = types.UID("uid-" + n.Name)
		n.Labels[corev1.LabelHostname] = n.Name
		objects.Nodes = append(objects.Nodes, n)
		hash, exists := pods(i)
		if !exists {
			continue
		}
		p := pod.DeepCopy()
		p.Name = fmt.Sprintf("agent-%05d", i)
		p.UID = types.UID("uid-" + p.Name)
		p.Spec.NodeName = n.Name
		if hash != currentHash {
			p.Labels[appsv1.ControllerRevisionHashLabelKey] = hash
		}
		objects.Pods = append(objects.Pods, p)
	}
	return c
}

// podLayout returns whether node i has a pod, and the revision hash of that pod.
type podLayout func(i int) (hash string, exists bool)

const (
	outdatedHash = "old"
	currentHash  = "" // keeps the hash of the pod in plainCase
)

func updatedPods(int) (string, bool)   { return currentHash, true }
func outdatedPods(int) (string, bool)  { return outdatedHash, true }
func halfMissing(i int) (string, bool) { return currentHash, i%2 == 0 }
func halfUpdated(i int) (string, bool) {
	if i%2 == 0 {
		return outdatedHash, true
	}
	return currentHash, true
}

func rollingUpdate(maxUnavailable, maxSurge intstr.IntOrString) appsv1.DaemonSetUpdateStrategy {
	return appsv1.DaemonSetUpdateStrategy{
		Type:          appsv1.RollingUpdateDaemonSetStrategyType,
		RollingUpdate: &appsv1.RollingUpdateDaemonSet{MaxUnavailable: &maxUnavailable, MaxSurge: &maxSurge},
	}
}

func endShutdowns(nodes []*corev1.Node) {
	for _, node := range nodes {
		node.Status.Conditions = nil
	}
}

// counter counts how often each situation occurred in a test. The test fails if an important one
// never occurred, because then it has checked nothing.
type counter map[string]int

// addIf counts the situation if the condition is true.
func (c counter) addIf(condition bool, situation string) {
	if condition {
		c[situation]++
	}
}

// textOf returns a plan as JSON, followed by its description.
func textOf(plan daemonset.Plan) (string, error) {
	raw, err := json.Marshal(plan)
	return string(raw) + "\n" + daemonset.Describe(plan), err
}

// compareTexts returns an error that shows the first difference; nil if the texts are equal.
func compareTexts(want, got string) error {
	if want == got {
		return nil
	}
	i := 0
	for i < min(len(want), len(got)) && want[i] == got[i] {
		i++
	}
	around := func(text string) string { return text[max(0, i-80):min(len(text), i+80)] }
	return fmt.Errorf("plans differ at byte %d:\n want ...%s...\n got  ...%s", i, around(want), around(got))
}
