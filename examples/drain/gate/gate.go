// Package gate drains each node before a DaemonSet updates it, and releases the node afterwards.
package gate

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/kubectl/pkg/drain"
)

// evictable excludes this program and pull pods. With CRI-O a pull pod never ends, and would block the drain.
const evictable = "app.kubernetes.io/name!=daemonplan-drain,!" + daemonset.PullLabel

// Gate answers the requests of one DaemonSet. All its state is on the nodes, so it can restart at any time.
type Gate struct {
	Client          kubernetes.Interface
	Namespace, Name string // of the DaemonSet
	Label           string // the gate of the rollout policy; a node annotation with this key marks our own cordon
}

// Sync does the next step on each node. It waits for no pod, so callers repeat it, also after an error.
func (g Gate) Sync(ctx context.Context, now time.Time) error {
	ds, err := g.Client.AppsV1().DaemonSets(g.Namespace).Get(ctx, g.Name, metav1.GetOptions{})
	if err != nil {
		return err
	}
	nodes, err := g.Client.CoreV1().Nodes().List(ctx, metav1.ListOptions{})
	if err != nil {
		return err
	}
	pods, err := g.Client.CoreV1().Pods(g.Namespace).List(ctx, metav1.ListOptions{LabelSelector: metav1.FormatLabelSelector(ds.Spec.Selector)})
	if err != nil {
		return err
	}
	tokens, health := map[string]string{}, map[string]rollout.Health{}
	for i := range pods.Items {
		if pod := &pods.Items[i]; metav1.IsControlledBy(pod, ds) && pod.DeletionTimestamp == nil {
			tokens[pod.Spec.NodeName] = pod.Labels[rollout.RequestLabel]
			// After an update in place, the Ready condition can still describe the old containers.
			health[pod.Spec.NodeName], _ = rollout.HealthOf(pod, ds.Spec.MinReadySeconds, now)
		}
	}
	var errs []error
	for node := range slices.Values(nodes.Items) {
		if err := g.step(ctx, &node, tokens[node.Name], health[node.Name]); err != nil {
			errs = append(errs, fmt.Errorf("node %s: %w", node.Name, err))
		}
	}
	return errors.Join(errs...)
}

func (g Gate) step(ctx context.Context, node *corev1.Node, token string, health rollout.Health) error {
	answer, held := node.Labels[g.Label]
	mark, ours := node.Annotations[g.Label]
	switch {
	case token == "" && (held || ours) && health == rollout.Available: // the pod is updated, or the request was withdrawn
		return g.patch(ctx, node, "", "", node.Spec.Unschedulable && !ours)
	case token == "":
		return nil
	case !node.Spec.Unschedulable:
		return g.patch(ctx, node, rollout.GateWorking, "cordoned", true)
	case answer == token:
		return nil
	}
	next, err := g.evict(ctx, node.Name, token)
	if next == answer {
		return err
	}
	return errors.Join(err, g.patch(ctx, node, next, mark, true))
}

// evict tries each eviction once, so that the next Sync sees a withdrawn request. It returns the token if the node is empty.
func (g Gate) evict(ctx context.Context, node, token string) (answer string, err error) {
	helper := drain.Helper{Ctx: ctx, Client: g.Client, PodSelector: evictable, IgnoreAllDaemonSets: true, GracePeriodSeconds: -1}
	list, errs := helper.GetPodsForDeletion(node)
	if len(errs) > 0 {
		return rollout.GateWorking, errors.Join(errs...)
	}
	if len(list.Pods()) == 0 {
		return token, nil
	}
	for pod := range slices.Values(list.Pods()) {
		if pod.DeletionTimestamp != nil {
			continue
		}
		if err := helper.EvictPod(pod, policyv1.SchemeGroupVersion); err != nil {
			errs = append(errs, fmt.Errorf("evict %s/%s: %w", pod.Namespace, pod.Name, err))
		}
	}
	return rollout.GateWorking, errors.Join(errs...)
}

// patch writes the label, the annotation and the cordon together, unless the node has changed. An empty value removes its key.
func (g Gate) patch(ctx context.Context, node *corev1.Node, answer, mark string, cordon bool) error { //nolint:revive // one value for each patched field
	type object = map[string]any
	entry := func(value string) object {
		if value == "" {
			return object{g.Label: nil}
		}
		return object{g.Label: value}
	}
	patch, err := json.Marshal(object{
		"metadata": object{"resourceVersion": node.ResourceVersion, "labels": entry(answer), "annotations": entry(mark)},
		"spec":     object{"unschedulable": cordon},
	})
	if err == nil {
		_, err = g.Client.CoreV1().Nodes().Patch(ctx, node.Name, types.MergePatchType, patch, metav1.PatchOptions{})
	}
	return err
}
