package script

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
)

// ComputeFunc is the function under test, for example daemonset.Compute.
type ComputeFunc func(daemonset.Snapshot, daemonset.Options) (daemonset.Plan, error)

// Cluster contains the DaemonSet demo/agent. It starts without nodes, pods and revisions, at noon of 2026-03-10.
type Cluster struct {
	compute  ComputeFunc
	snapshot daemonset.Snapshot
	last     daemonset.Plan // the result of the last command "plan"
}

const (
	namespace     = "demo"
	daemonSetName = "agent"
	daemonSetUID  = types.UID("uid-agent")
)

// NewCluster returns a cluster whose plans come from compute.
func NewCluster(compute ComputeFunc) *Cluster {
	labels := map[string]string{"app": daemonSetName}
	ds := &appsv1.DaemonSet{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: daemonSetName, UID: daemonSetUID, Generation: 1},
		Spec: appsv1.DaemonSetSpec{
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{
				ObjectMeta: metav1.ObjectMeta{Labels: labels},
				Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "main", Image: "v1"}}},
			},
		},
		Status: appsv1.DaemonSetStatus{ObservedGeneration: 1},
	}
	return &Cluster{compute: compute, snapshot: daemonset.Snapshot{
		Objects: daemonset.Objects{DaemonSet: ds},
		Now:     time.Date(2026, time.March, 10, 12, 0, 0, 0, time.UTC),
	}}
}

// Run implements Runner.
func (c *Cluster) Run(command string) (string, error) {
	words := strings.Fields(command)
	name, words := words[0], words[1:]
	if show, ok := c.outputCommands()[name]; ok {
		return show(words)
	}
	if change, ok := c.changeCommands()[name]; ok {
		return "", change(words)
	}
	return "", errors.New("unknown command")
}

func (c *Cluster) outputCommands() map[string]func([]string) (string, error) {
	return map[string]func([]string) (string, error){
		"plan":   c.showPlan,
		"sync":   c.sync,
		"json":   c.showJSON,
		"object": c.showPod,
	}
}

func (c *Cluster) changeCommands() map[string]func([]string) error {
	return map[string]func([]string) error{
		"daemonset": c.changeDaemonSet,
		"selector":  c.changeSelector,
		"status":    c.changeStatus,
		"template":  c.changeTemplate,
		"tolerate":  named(c.addToleration),
		"affinity":  c.addRequiredTerm,
		"preferred": c.addPreferredTerm,
		"nodes":     c.addNodes,
		"node":      c.onNode(changeNode),
		"label":     c.onNode(labelNode),
		"taint":     c.onNode(taintNode),
		"untaint":   c.onNode(untaintNode),
		"pod":       named(c.addPod),
		"other":     named(c.addOtherPod),
		"revision":  c.addRevisions,
		"annotate":  named(c.annotate),
		"record":    c.setRecord,
		"remove":    named(c.remove),
		"remember":  c.rememberSuspended,
		"backoff":   named(c.addBackoff),
		"pending":   c.setPending,
		"advance":   c.advanceTime,
	}
}

// remove deletes objects: "remove pods p1 p2", "remove nodes a", "remove others db", "remove revisions v1" or
// "remove daemonset".
func (c *Cluster) remove(kind string, names []string) error {
	objects := &c.snapshot.Objects
	switch kind {
	case "pods":
		objects.Pods = without(objects.Pods, names)
	case "nodes":
		objects.Nodes = without(objects.Nodes, names)
	case "others":
		objects.OtherPods = without(objects.OtherPods, names)
	case "revisions":
		for _, image := range names {
			revision, err := c.revisionOf(image)
			if err != nil {
				return err
			}
			objects.Revisions = without(objects.Revisions, []string{revision.Name})
		}
	case "daemonset":
		objects.DaemonSet = nil
	default:
		return fmt.Errorf("cannot remove %q", kind)
	}
	return nil
}

func without[T metav1.Object](objects []T, names []string) []T {
	return slices.DeleteFunc(objects, func(object T) bool { return slices.Contains(names, object.GetName()) })
}

// ago returns the time before now in whole seconds, as an API server stores it.
func (c *Cluster) ago(d time.Duration) metav1.Time {
	return metav1.NewTime(c.snapshot.Now.Add(-d).Truncate(time.Second))
}

func uidOf(name string) types.UID { return types.UID("uid-" + name) }
