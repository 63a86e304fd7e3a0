package daemonset

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// NodeMethod says how the outdated pod of a node is updated in its turn.
type NodeMethod struct {
	rollout.Method // the parts that apply to this pod; a pod that is not ready needs no pull, for example
	// Reason says why the pod is replaced although the policy has inPlace; empty otherwise.
	Reason Reason `json:"reason,omitempty"`
}

// String returns text such as "pull, gate, replace (InitImageChanged)".
func (m *NodeMethod) String() string {
	text := "replace"
	if m.InPlace {
		text = "patch"
	} else if m.Reason != "" {
		text += " (" + string(m.Reason) + ")"
	}
	if m.Gate != "" {
		text = "gate, " + text
	}
	if m.PrePull {
		text = "pull, " + text
	}
	return text
}

// GateRequest sets or removes [rollout.RequestLabel].
type GateRequest struct {
	Node  string          `json:"node"`
	Pod   Ref             `json:"pod"`
	Token string          `json:"token,omitempty"` // empty withdraws the request
	Patch json.RawMessage `json:"patch"`           // a JSON merge patch, with the UID and the resource version
}

// checkMethod returns why the method cannot work for this DaemonSet.
func (ds *daemonSet) checkMethod(m rollout.Method) error {
	field := "gate"
	if m.InPlace {
		field = "inPlace"
	} else if m.PrePull {
		field = "prePull"
	}
	switch {
	case m == rollout.Method{}:
	case ds.surge:
		return errors.New(field + ": does not work with maxSurge; remove the field, or set maxSurge to 0")
	case m.Gate != "" && selectsBy(&ds.obj.Spec.Template.Spec, m.Gate):
		return errors.New("gate: must not be a key of the nodeSelector or the node affinity, because its value changes")
	case field != "gate" && ds.selector.Matches(labels.Set{PullLabel: string(ds.ref.UID)}):
		return fmt.Errorf("%s: does not work with this spec.selector, which would match the pull pods", field)
	}
	return nil
}

// selectsBy reports whether a node label decides where the pods can run.
func selectsBy(spec *corev1.PodSpec, key string) bool {
	if a := spec.Affinity; a != nil && a.NodeAffinity != nil && a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution != nil {
		for _, term := range a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms {
			if slices.ContainsFunc(term.MatchExpressions, func(r corev1.NodeSelectorRequirement) bool { return r.Key == key }) {
				return true
			}
		}
	}
	return labels.Set(spec.NodeSelector).Has(key)
}

// methodOf returns the method for an outdated pod. It is nil without a rollout.Method, and for a missing pod or node.
func (c *cluster) methodOf(n *node, pod *rollout.Pod) *NodeMethod {
	m := c.attempt.Rules.Method
	if m == (rollout.Method{}) || pod.Object == nil || n.obj == nil {
		return nil
	}
	result := &NodeMethod{Method: rollout.Method{Gate: m.Gate}}
	works := pod.Health != rollout.NotReady && rollout.Outage(n.obj) == nil // a repair must not wait
	result.PrePull = c.prePulls() && n.decision.ShouldRun() && (works || n.outcome.update.HasFailedPull()) && c.needsImages(n, pod.Object)
	if m.InPlace {
		result.Reason = c.whyReplace(n, pod)
		result.InPlace = result.Reason == ""
	}
	return result
}

// planOutdated plans the first thing that the update of a chosen node lacks: the pull, the gate, then the patch or the delete. It
// reports whether the outdated pod is patched or deleted.
func (c *cluster) planOutdated(plan *Plan, n *node, u *rollout.NodeUpdate) bool {
	pod := u.Pod.Object
	m, requested := c.methodOf(n, &u.Pod), c.rollout.Attempt.IsRequested(pod)
	switch {
	case m == nil:
	case len(plan.Pulls)+len(plan.Requests)+len(plan.Updates) == c.options.burst():
		n.setReason(BurstExceeded)
		return false
	case m.PrePull && !c.hasPulled(pod):
		c.planPull(plan, n, pod)
		return false
	case m.Gate != "" && !requested:
		c.planRequest(plan, n, u)
		return false
	case m.InPlace:
		plan.Updates = append(plan.Updates, PodUpdate{Node: n.name, Pod: refTo(&pod.ObjectMeta), Reason: Reason(u.Reason), Patch: c.imagePatch(pod)})
		n.setReason(Patched)
		return true
	}
	c.planDelete(plan, n, PodDelete{Pod: refTo(&pod.ObjectMeta), Reason: Reason(u.Reason)})
	return true
}

func (c *cluster) planRequest(plan *Plan, n *node, u *rollout.NodeUpdate) {
	if !c.totals.update.TakeGate(u) {
		n.setReason(BudgetExhausted)
		return
	}
	pod, token := u.Pod.Object, c.attempt.Token(u.Pod.Object)
	if c.hasPulled(pod) {
		token += pulledSuffix
	}
	patch := podPatch(pod, fields{rollout.RequestLabel: token}, fields{rollout.RequestTimeAnnotation: c.now.UTC().Format(time.RFC3339)}, nil)
	plan.Requests = append(plan.Requests, GateRequest{Node: n.name, Pod: refTo(&pod.ObjectMeta), Token: token, Patch: patch})
	n.setReason(GateClosed)
}

// planMethodCleanup withdraws the requests and deletes the pull pods that no update needs, also after the policy was removed. It
// changes nothing while the policy is invalid, or while another program steers.
func (c *cluster) planMethodCleanup(plan *Plan) {
	if len(c.requests)+len(c.pulls) == 0 || c.problem() != "" {
		return
	}
	if _, hasPolicy := c.ds.obj.Annotations[policy.Annotation]; hasPolicy && c.ds.onDelete {
		return
	}
	for _, name := range slices.Sorted(maps.Keys(c.requests)) {
		p := c.newPod(c.requests[name])
		if len(plan.Requests) < c.options.burst() && p.state != Terminating && c.endsRequest(&p) && !plan.writesPod(name) {
			patch := podPatch(p.obj, fields{rollout.RequestLabel: nil}, fields{rollout.RequestTimeAnnotation: nil}, nil)
			plan.Requests = append(plan.Requests, GateRequest{Node: p.obj.Spec.NodeName, Pod: refTo(&p.obj.ObjectMeta), Patch: patch})
		}
	}
	c.planPullCleanup(plan)
}

func (c *cluster) endsRequest(p *pod) bool {
	n := c.index[p.obj.Spec.NodeName]
	return p.updated || !c.rollout.Attempt.IsRequested(p.obj) || n != nil && c.totals.update.Yields(&n.outcome.update)
}

func (p Plan) writesPod(name string) bool {
	return slices.ContainsFunc(p.Requests, func(r GateRequest) bool { return r.Pod.Name == name }) ||
		slices.ContainsFunc(p.Updates, func(u PodUpdate) bool { return u.Pod.Name == name }) ||
		slices.ContainsFunc(p.Deletes, func(d PodDelete) bool { return d.Pod.Name == name })
}

// fields is an object in a patch. A nil value removes its field.
type fields map[string]any

// podPatch returns a patch that applies only to this state of the pod. The spec can be nil.
func podPatch(pod *corev1.Pod, labels, annotations, spec fields) json.RawMessage {
	meta := fields{"uid": pod.UID, "labels": labels, "annotations": annotations}
	if pod.ResourceVersion != "" {
		meta["resourceVersion"] = pod.ResourceVersion
	}
	patch := fields{"metadata": meta}
	if spec != nil {
		patch["spec"] = spec
	}
	text, _ := json.Marshal(patch) // it contains only strings
	return text
}

// podsByName is a set of pods that is usually empty.
type podsByName map[string]*corev1.Pod

func (s *podsByName) add(pod *corev1.Pod) {
	if *s == nil {
		*s = podsByName{}
	}
	(*s)[pod.Name] = pod
}

// remove reports whether the pod was in the set.
func (s *podsByName) remove(pod *corev1.Pod) bool {
	if (*s)[pod.Name] != pod {
		return false
	}
	delete(*s, pod.Name)
	return true
}
