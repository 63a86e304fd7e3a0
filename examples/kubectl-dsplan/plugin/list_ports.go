package plugin

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/examples/dsplan/live"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/placement/fit"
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

// listSimilarHolders lists, in each namespace with known holders, the pods that have the labels of these holders.
func (l *listing) listSimilarHolders(ctx context.Context, o daemonset.Objects) error {
	matcher, selectors := fit.NewMatcher(&o.DaemonSet.Spec.Template.Spec, fit.Options{}), map[string][]labels.Set{}
	for _, pod := range o.OtherPods {
		findings := matcher.Evaluate(&corev1.Node{}, fit.NewOccupancy(pod)).Findings
		if slices.ContainsFunc(findings, func(f placement.Finding) bool { return f.Code == placement.HostPortTaken }) {
			selectors[pod.Namespace] = selectAlso(selectors[pod.Namespace], pod)
		}
	}
	for _, namespace := range slices.Sorted(maps.Keys(selectors)) {
		for _, selector := range selectors[namespace] {
			if err := l.list(ctx, "pods", metav1.ListOptions{LabelSelector: selector.String()}, namespace); err != nil {
				return err
			}
		}
	}
	return nil
}

// selectAlso widens a selector to the labels that it shares with the pod, or adds a selector.
// It skips a pod without labels, because an empty selector lists the whole namespace.
func selectAlso(selectors []labels.Set, pod *corev1.Pod) []labels.Set {
	own := labels.Set(maps.Clone(pod.Labels))
	maps.DeleteFunc(own, func(key, _ string) bool { return namesRevision(key) })
	for i := range selectors {
		shared := maps.Clone(selectors[i])
		maps.DeleteFunc(shared, func(key, value string) bool { return !own.Has(key) || own[key] != value })
		if len(shared) > 0 {
			selectors[i] = shared
			return selectors
		}
	}
	if len(own) == 0 || len(selectors) == maxPortNodes {
		return selectors
	}
	return append(selectors, own)
}

func namesRevision(label string) bool {
	return slices.Contains([]string{"controller-revision-hash", "pod-template-generation", "pod-template-hash"}, label)
}
