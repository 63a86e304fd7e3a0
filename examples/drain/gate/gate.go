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
	"github.com/daemonplan/daemonplan/internal/yamltext"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/kubernetes"
	"k8s.io/kubectl/pkg/drain"
)

// evictable excludes this program and pull pods. With CRI-O a pull pod never ends, and would block the drain.
const evictable = "app.kubernetes.io/name!=daemonplan-drain,!" + daemonset.PullLabel

// cutoffAnnotation is an annotation of a node. The program drain writes it while it evicts pods. The value is the creation time of
// the newest pod at the first eviction. Newer pods have bypassed the cordon, and stay.
const cutoffAnnotation = "daemonplan.dev/drain-cutoff"

// Gate answers the requests of one DaemonSet. All its state is on the nodes, so it can restart at any time.
type Gate struct {
	Client          kubernetes.Interface
	Namespace, Name string // of the DaemonSet
	Label           string // the gate of the rollout policy; a node annotation with this key marks our own cordon
	MaxHeld         int    // the most nodes with the label or that annotation; less than 1 means 1
}

// Sync does the next step on each node. It waits for no pod, so callers repeat it, also after an error, but never in parallel.
// The error also names nodes that wait, ignored requests and pods that stay.
func (g Gate) Sync(ctx context.Context, now time.Time) error {
	nodes, err := g.Client.CoreV1().Nodes().List(ctx, metav1.ListOptions{})
	if err != nil {
		return err
	}
	daemons, err := g.readDaemons(ctx, nodes.Items, now)
	if err != nil {
		return err
	}
	held := g.heldNodes(nodes.Items)
	var waiting, ignored []string
	for node := range slices.Values(nodes.Items) {
		d := daemons[node.Name]
		switch {
		case d.token != "" && !d.gated:
			ignored, d.token = append(ignored, node.Name), ""
		case d.token == "" || slices.Contains(held, node.Name):
		case len(held) < max(g.MaxHeld, 1):
			held = append(held, node.Name) // even if the patch fails, because the API server may have stored it
		default:
			waiting, d.token = append(waiting, node.Name), ""
		}
		if failure := g.step(ctx, &node, d); failure != nil {
			err = errors.Join(err, fmt.Errorf("node %s: %w", node.Name, failure))
		}
	}
	return errors.Join(err, notice(fmt.Sprintf("nodes that wait, because the held nodes %.200s reach the limit of -max-held", fmt.Sprint(held)), waiting),
		notice("ignored requests, because the policy lacks this gate or the DaemonSet excludes the node", ignored))
}

// daemon is the state of the DaemonSet on one node.
type daemon struct {
	token   string
	gated   bool // the policy and the template allow a request
	awaited bool // the node must have a pod, but has no available one
}

// readDaemons returns the state by node name.
func (g Gate) readDaemons(ctx context.Context, nodes []corev1.Node, now time.Time) (map[string]daemon, error) {
	ds, err := g.Client.AppsV1().DaemonSets(g.Namespace).Get(ctx, g.Name, metav1.GetOptions{})
	if err != nil {
		return nil, err
	}
	pods, err := g.Client.CoreV1().Pods(g.Namespace).List(ctx, metav1.ListOptions{LabelSelector: metav1.FormatLabelSelector(ds.Spec.Selector)})
	if err != nil {
		return nil, err
	}
	tokens, health := map[string]string{}, map[string]rollout.Health{}
	for i := range pods.Items {
		if pod := &pods.Items[i]; metav1.IsControlledBy(pod, ds) && pod.DeletionTimestamp == nil {
			tokens[pod.Spec.NodeName] = pod.Labels[rollout.RequestLabel]
			// After an update in place, the Ready condition can still describe the old containers.
			health[pod.Spec.NodeName], _ = rollout.HealthOf(pod, ds.Spec.MinReadySeconds, now)
		}
	}
	var spec struct{ Gate string } // not policy.Parse, which refuses the fields of a newer controller
	text := ds.Annotations[policy.Annotation]
	named := text == "" || yaml.Unmarshal(yamltext.FromJSON([]byte(text)), &spec) == nil && spec.Gate == g.Label
	matcher, daemons := placement.NewMatcher(&ds.Spec.Template.Spec, placement.Options{ComparisonTolerations: true}), map[string]daemon{}
	for node := range slices.Values(nodes) {
		runs := matcher.Decide(&node).ShouldContinueRunning()
		daemons[node.Name] = daemon{token: tokens[node.Name], gated: named && runs, awaited: runs && health[node.Name] != rollout.Available}
	}
	return daemons, nil
}

func (g Gate) heldNodes(nodes []corev1.Node) (names []string) {
	for node := range slices.Values(nodes) {
		if metav1.HasLabel(node.ObjectMeta, g.Label) || metav1.HasAnnotation(node.ObjectMeta, g.Label) {
			names = append(names, node.Name)
		}
	}
	return names
}

func (g Gate) step(ctx context.Context, node *corev1.Node, d daemon) error {
	mark, ours := node.Annotations[g.Label]
	switch answer, held := node.Labels[g.Label]; {
	case d.token == "" && (held || ours) && !d.awaited: // the pod is updated, or the request was withdrawn
		return g.patch(ctx, node, state{cordon: node.Spec.Unschedulable && !ours})
	case d.token == "":
		return nil
	case !node.Spec.Unschedulable:
		return g.patch(ctx, node, state{answer: rollout.GateWorking, mark: "cordoned", cordon: true})
	case answer == d.token:
		return nil
	case answer != rollout.GateWorking: // the node must count for the limit before it loses a pod
		return g.patch(ctx, node, state{answer: rollout.GateWorking, mark: mark, cordon: true})
	}
	return g.evict(ctx, node, d.token)
}

// evict tries each eviction once, so that the next Sync sees a withdrawn request. It answers with the token if no pod must leave.
func (g Gate) evict(ctx context.Context, node *corev1.Node, token string) error {
	mark, cutoff := node.Annotations[g.Label], node.Annotations[cutoffAnnotation]
	var late []string
	helper := drain.Helper{Ctx: ctx, Client: g.Client, PodSelector: evictable, IgnoreAllDaemonSets: true, GracePeriodSeconds: -1}
	helper.AdditionalFilters = append(helper.AdditionalFilters, func(pod corev1.Pod) drain.PodDeleteStatus {
		if cutoff != "" && created(&pod) > cutoff {
			late = append(late, pod.Namespace+"/"+pod.Name)
			return drain.MakePodDeleteStatusSkip()
		}
		return drain.MakePodDeleteStatusOkay()
	})
	list, errs := helper.GetPodsForDeletion(node.Name)
	switch {
	case len(errs) > 0:
		return errors.Join(errs...)
	case len(list.Pods()) == 0:
		return errors.Join(g.patch(ctx, node, state{answer: token, mark: mark, cordon: true}), notice("pods that came despite the cordon, and stay", late))
	case cutoff == "":
		newest := slices.MaxFunc(list.Pods(), func(a, b corev1.Pod) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
		return g.patch(ctx, node, state{answer: rollout.GateWorking, mark: mark, cutoff: created(&newest), cordon: true})
	}
	for pod := range slices.Values(list.Pods()) {
		if pod.DeletionTimestamp != nil {
			continue
		}
		if err := helper.EvictPod(pod, policyv1.SchemeGroupVersion); err != nil {
			errs = append(errs, fmt.Errorf("evict %s/%s: %w", pod.Namespace, pod.Name, err))
		}
	}
	return errors.Join(errs...)
}

func created(pod *corev1.Pod) string { return pod.CreationTimestamp.UTC().Format(time.RFC3339) }

// state is what the program stores on a node. An empty value removes its key.
type state struct {
	answer, mark, cutoff string
	cordon               bool
}

// patch writes the whole state together, unless the node has changed.
func (g Gate) patch(ctx context.Context, node *corev1.Node, s state) error {
	type object = map[string]any
	orNil := func(value string) any {
		if value == "" {
			return nil
		}
		return value
	}
	annotations := object{g.Label: orNil(s.mark)}
	if s.cutoff != node.Annotations[cutoffAnnotation] {
		annotations[cutoffAnnotation] = orNil(s.cutoff)
	}
	patch, err := json.Marshal(object{
		"metadata": object{"resourceVersion": node.ResourceVersion, "labels": object{g.Label: orNil(s.answer)}, "annotations": annotations},
		"spec":     object{"unschedulable": s.cordon},
	})
	if err == nil {
		_, err = g.Client.CoreV1().Nodes().Patch(ctx, node.Name, types.MergePatchType, patch, metav1.PatchOptions{})
	}
	return err
}

// notice returns one short line, or nil without names.
func notice(text string, names []string) error {
	if len(names) == 0 {
		return nil
	}
	return fmt.Errorf("%s: %.1000s", text, fmt.Sprint(names))
}
