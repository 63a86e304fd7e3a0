package simulate

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/kube"
)

// apply applies a plan. It reports whether the plan changed more than the status and the record.
func (s *simulation) apply(plan daemonset.Plan) (changed bool) {
	for _, c := range plan.Claims {
		s.claim(c, plan.ControllerReference())
	}
	for _, c := range plan.Revisions {
		changed = changed || !c.OnlyRecord()
		s.writeRevision(c)
	}
	for _, l := range plan.Relabels {
		s.relabel(l)
	}
	for _, c := range plan.Creates {
		s.create(plan, c)
	}
	changed = changed || plan.Reason == daemonset.RevisionCollision || len(plan.Claims)+len(plan.Relabels)+len(plan.Creates)+methodWrites(plan) > 0
	for _, d := range plan.Deletes {
		changed = s.delete(d) || changed
	}
	s.applyReports(plan)
	return changed
}

// applyReports applies the parts of a plan that change no pod and no revision.
func (s *simulation) applyReports(plan daemonset.Plan) {
	if len(plan.Failures) > 0 {
		s.backoff.Prune(s.clock())
	}
	for _, key := range plan.Failures {
		s.backoff.Record(key, s.clock())
	}
	s.suspended = plan.Suspended
	for range plan.Events {
		s.countWrite("events", "create")
	}
	if plan.Status != nil {
		s.countWrite("daemonsets/status", "update")
		ds := *s.planner.DaemonSet()
		ds.Status = *plan.Status
		s.each(func(planner *daemonset.Planner) { planner.SetDaemonSet(&ds) })
	}
}

// countWrite counts a write. The writes stay in order.
func (s *simulation) countWrite(resource, verb string) {
	writes := &s.result.Writes
	i, found := slices.BinarySearchFunc(*writes, Write{Resource: resource, Verb: verb}, func(a, b Write) int {
		return cmp.Or(strings.Compare(a.Resource, b.Resource), strings.Compare(a.Verb, b.Verb))
	})
	if !found {
		*writes = slices.Insert(*writes, i, Write{Resource: resource, Verb: verb})
	}
	(*writes)[i].Count++
}

// claim adopts or releases a pod or revision.
func (s *simulation) claim(c daemonset.Claim, owner metav1.OwnerReference) {
	key := types.NamespacedName{Namespace: c.Ref.Namespace, Name: c.Ref.Name}
	changeOwner := func(meta *metav1.ObjectMeta) {
		isOwner := func(o metav1.OwnerReference) bool { return o.UID == owner.UID }
		meta.OwnerReferences = slices.DeleteFunc(slices.Clone(meta.OwnerReferences), isOwner)
		if c.Adopt {
			meta.OwnerReferences = append(meta.OwnerReferences, owner)
		}
	}
	if c.Kind == daemonset.RevisionKind {
		s.countWrite("controllerrevisions", "patch")
		revision := *s.planner.Revision(key)
		changeOwner(&revision.ObjectMeta)
		s.each(func(planner *daemonset.Planner) { planner.PutRevision(&revision) })
		return
	}
	s.countWrite("pods", "patch")
	obj := *s.planner.Pod(key)
	changeOwner(&obj.ObjectMeta)
	s.each(func(planner *daemonset.Planner) { planner.PutPod(&obj) })
	if p := s.pods[obj.Name]; p != nil { // released pods are not in s.pods
		p.obj = &obj
		s.census.mark(p.node)
		s.addEvent(p, Adopted, c.Reason)
	}
}

func (s *simulation) writeRevision(c daemonset.RevisionChange) {
	if c.OnlyRecord() {
		s.result.RecordWrites++
	} else {
		s.countWrite("controllerrevisions", string(c.Op))
	}
	switch c.Op {
	case daemonset.CreateRevision:
		c.Revision.CreationTimestamp = metav1.NewTime(s.clock())
		c.Revision.UID = types.UID("simulated-" + c.Revision.Name)
		s.each(func(planner *daemonset.Planner) { planner.PutRevision(c.Revision) })
	case daemonset.UpdateRevision:
		s.each(func(planner *daemonset.Planner) { planner.PutRevision(c.Revision) })
	case daemonset.DeleteRevision:
		s.each(func(planner *daemonset.Planner) { planner.RemoveRevision(kube.KeyOf(c.Revision)) })
	}
}

func (s *simulation) relabel(l daemonset.Relabel) {
	s.countWrite("pods", "patch")
	s.update(s.pods[l.Pod.Name], func(obj *corev1.Pod) {
		obj.Labels = maps.Clone(obj.Labels)
		metav1.SetMetaDataLabel(&obj.ObjectMeta, appsv1.ControllerRevisionHashLabelKey, l.Hash)
	})
}

func (s *simulation) create(plan daemonset.Plan, c daemonset.PodCreate) {
	s.countWrite("pods", "create")
	n := s.node(c.Node)
	n.created++
	p := &pod{node: n, number: n.created, obj: plan.Pod(c)}
	p.obj.Name = s.newName()
	p.obj.UID = types.UID("simulated-" + p.obj.Name)
	p.obj.CreationTimestamp = metav1.NewTime(s.clock())
	s.addPod(p)
	s.addEvent(p, Created, c.Reason)
	s.each(func(planner *daemonset.Planner) { planner.PutPod(p.obj) })
	s.recount(n)
	if p.bound() {
		s.bind(p)
	} else {
		s.schedule(s.now+s.options.Model.Bind, p, (*simulation).bind)
	}
}

// newName returns a name that no pod has or had. The snapshot can contain pods of an earlier simulation.
func (s *simulation) newName() string {
	for {
		s.created++
		name := fmt.Sprintf("%s-s%05d", s.result.DaemonSetRef.Name, s.created)
		if _, taken := s.pods[name]; !taken {
			return name
		}
	}
}

// delete deletes a pod. It returns false if the pod was terminating already.
func (s *simulation) delete(d daemonset.PodDelete) bool {
	s.countWrite("pods", "delete")
	if p := s.pulls[d.Pod.Name]; p != nil {
		return s.removePull(p)
	}
	return s.terminate(s.pods[d.Pod.Name], d.Reason)
}

// terminate is delete without a write of the controller.
func (s *simulation) terminate(p *pod, reason daemonset.Reason) bool {
	if p.terminating() {
		return false
	}
	stopped := s.now
	if p.node != nil && p.bound() && !p.finished() {
		stopped += s.duration(stopTime, p)
	}
	s.update(p, func(obj *corev1.Pod) {
		at := metav1.NewTime(s.result.Start.Add(stopped))
		obj.DeletionTimestamp = &at
	})
	s.addEvent(p, Deleted, reason)
	s.schedule(stopped, p, (*simulation).remove)
	return true
}
