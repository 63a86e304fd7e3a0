package plugin

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/examples/dsplan/live"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
)

const maxPortNodes = 10 // for each DaemonSet; each costs a request

// readPortHolders adds the pods that can hold a taken host port, so that the diagnosis can name them.
func (l *listing) readPortHolders(ctx context.Context) error {
	err := l.listPortHolders(ctx)
	if apierrors.IsForbidden(err) {
		l.app.noteOnce("no permission to list the pods of all namespaces, so the holder of a host port can be missing")
		return nil
	}
	return err
}

// listPortHolders lists all pods of the first nodes. For the other nodes, it lists only pods like the holders on the first ones.
func (l *listing) listPortHolders(ctx context.Context) error {
	var nodes []string
	widespread := map[string]bool{}
	for _, ds := range l.cluster.DaemonSets() {
		if ds.Err == nil {
			all := nodesWithoutPort(ds.Objects)
			nodes, widespread[ds.Namespace+"/"+ds.Name] = append(nodes, all[:min(len(all), maxPortNodes)]...), len(all) > maxPortNodes
		}
	}
	if len(nodes) == 0 {
		return nil
	}
	for _, node := range slices.Compact(slices.Sorted(slices.Values(nodes))) {
		if err := l.list(ctx, "pods", metav1.ListOptions{FieldSelector: "spec.nodeName=" + node}, metav1.NamespaceAll); err != nil {
			return err
		}
	}
	for _, ds := range l.cluster.DaemonSets() {
		if ds.Err != nil || !widespread[ds.Namespace+"/"+ds.Name] {
			continue
		}
		if err := l.listSimilarHolders(ctx, ds.Objects); err != nil {
			return err
		}
	}
	return nil
}

func nodesWithoutPort(o daemonset.Objects) (nodes []string) {
	isRefused := func(pod *corev1.Pod) bool { return pod.Spec.NodeName == "" || pod.Status.Phase == corev1.PodFailed }
	if !slices.ContainsFunc(o.Pods, isRefused) {
		return nil
	}
	report, _ := live.Report(daemonset.Snapshot{Objects: o, Now: time.Now()}, 0) // the command reports errors
	for _, p := range report.Problems {
		if p.LacksPort() {
			nodes = append(nodes, p.Node)
		}
	}
	return nodes
}

// listSimilarHolders lists, in each namespace with known holders, the pods that have the labels that these share.
func (l *listing) listSimilarHolders(ctx context.Context, o daemonset.Objects) error {
	wanted, shared := hostPorts(&o.DaemonSet.Spec.Template.Spec), map[string]labels.Set{}
	for _, pod := range o.OtherPods {
		if !slices.ContainsFunc(hostPorts(&pod.Spec), func(port int32) bool { return slices.Contains(wanted, port) }) {
			continue
		}
		if _, ok := shared[pod.Namespace]; !ok {
			shared[pod.Namespace] = maps.Clone(pod.Labels)
		}
		maps.DeleteFunc(shared[pod.Namespace], func(key, value string) bool { return pod.Labels[key] != value || namesRevision(key) })
	}
	for _, namespace := range slices.Sorted(maps.Keys(shared)) {
		if err := l.list(ctx, "pods", metav1.ListOptions{LabelSelector: shared[namespace].String()}, namespace); err != nil {
			return err
		}
	}
	return nil
}

func namesRevision(label string) bool {
	return slices.Contains([]string{"controller-revision-hash", "pod-template-generation", "pod-template-hash"}, label)
}

func hostPorts(spec *corev1.PodSpec) (ports []int32) {
	for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
		for _, p := range c.Ports {
			if spec.HostNetwork {
				p.HostPort = p.ContainerPort
			}
			if p.HostPort > 0 {
				ports = append(ports, p.HostPort)
			}
		}
	}
	return ports
}
