package daemonset_test

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/backoff"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/expectations"
	"github.com/daemonplan/daemonplan/internal/ptr"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/placement/fit"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// changeSequence makes random changes to a cluster, and reports each change to a Planner.
type changeSequence struct {
	random  *rand.Rand
	options daemonset.Options
	planner *daemonset.Planner
	cases   []daemonset.Objects // generated objects, from which new ones are chosen

	// The objects that the Planner should have.
	ds        *appsv1.DaemonSet
	nodes     map[string]*corev1.Node
	pods      map[string]*corev1.Pod // by namespace/name
	revisions map[string]*appsv1.ControllerRevision
	state     daemonset.ControllerState

	plan    daemonset.Plan // the last one
	changes int            // makes the names of pods unique
}

func newChangeSequence(seed uint64) *changeSequence {
	s := &changeSequence{
		random:    rand.New(rand.NewPCG(seed, 7)),
		nodes:     map[string]*corev1.Node{},
		pods:      map[string]*corev1.Pod{},
		revisions: map[string]*appsv1.ControllerRevision{},
	}
	for i := range uint64(3) {
		c := gen.Make(gen.Bytes(3*seed+i), gen.Options{Lenient: true, Rewritten: true})
		if seed%5 == 4 && i == 2 {
			c = gen.Hostile(gen.Bytes(3*seed+i), gen.Options{Lenient: true, Rewritten: true})
		}
		s.cases = append(s.cases, c.Snapshot.Objects)
		if i == 0 {
			s.options = c.Options
			s.state = daemonset.ControllerState{Now: c.Snapshot.Now, Pending: c.Snapshot.Pending, Backoff: c.Snapshot.Backoff}
		}
	}
	s.setOptions(seed)
	s.planner = daemonset.NewPlanner(s.options)
	s.putAll(s.cases[0])
	return s
}

// setOptions sets the options that package gen does not generate.
func (s *changeSequence) setOptions(seed uint64) {
	if seed%3 == 1 {
		s.options.Backoff = backoff.Policy{Max: 20 * time.Second}
	}
	if seed%5 == 2 {
		s.options.CustomizePod = func(node *corev1.Node, template *corev1.PodTemplateSpec) {
			metav1.SetMetaDataLabel(&template.ObjectMeta, "node", node.Name)
		}
	}
	switch seed % 12 {
	case 3:
		s.options.EmulatedVersion = rollout.Kubernetes127
	case 5:
		s.options.EmulatedVersion = rollout.Kubernetes112
	case 7:
		s.options.Scheduling = &fit.Options{}
	case 9:
		s.options.Surge = daemonset.SurgeOrReplace
	case 11:
		s.options.Scheduling, s.options.Policy = &fit.Options{}, policies(seed/12)
	case 0, 2, 4, 6, 8, 10:
		s.options.Policy = policies(seed / 2)
	}
}

// policies returns one of several policies, which together use all fields of rollout.Terms and rollout.Pace.
func policies(number uint64) func(*appsv1.DaemonSet) (rollout.Policy, error) {
	zone := labels.SelectorFromSet(labels.Set{"zone": "b"})
	window, err := policy.During(policy.Window{Start: "12:01", End: "12:02"})
	switch number % 6 {
	case 0:
		return byRank(func(n *corev1.Node) int { return int(n.Name[len(n.Name)-1]) })
	case 1:
		return policy.ForAll(policy.Canary(1), policy.Bake(20*time.Second), policy.SkipDown())
	case 2:
		return policy.ForAll(policy.Waves(zone), policy.Bake(time.Second), policy.KeepStable())
	case 3:
		return policy.ForAll(policy.PerGroup("zone", 1), policy.MaxUnavailable(2))
	case 4:
		return policy.ForAll(policy.MaxFailed(1, time.Second, true), policy.Partition(1))
	}
	return func(ds *appsv1.DaemonSet) (rollout.Policy, error) {
		if len(ds.Annotations) > 1 || ds.Labels["policy"] == "invalid" {
			return rollout.Policy{}, errors.New("invalid")
		}
		return window, err
	}
}

func (s *changeSequence) putAll(objects daemonset.Objects) {
	s.putDaemonSet(objects.DaemonSet)
	for _, o := range objects.Nodes {
		s.putNode(o)
	}
	for _, o := range objects.Pods {
		s.putPod(o)
	}
	for _, o := range objects.Revisions {
		s.putRevision(o)
	}
}

func (s *changeSequence) putDaemonSet(o *appsv1.DaemonSet) {
	s.ds = o
	s.planner.SetDaemonSet(o)
}

func (s *changeSequence) putNode(o *corev1.Node) {
	if o != nil {
		s.nodes[o.Name] = o
	}
	s.planner.PutNode(o)
}

func (s *changeSequence) putPod(o *corev1.Pod) {
	if o != nil {
		s.pods[o.Namespace+"/"+o.Name] = o
	}
	s.planner.PutPod(o)
}

func (s *changeSequence) removePod(namespace, name string) {
	delete(s.pods, namespace+"/"+name)
	s.planner.RemovePod(types.NamespacedName{Namespace: namespace, Name: name})
}

func (s *changeSequence) putRevision(o *appsv1.ControllerRevision) {
	if o != nil {
		s.revisions[o.Namespace+"/"+o.Name] = o
	}
	s.planner.PutRevision(o)
}

// snapshot returns the input for Compute.
func (s *changeSequence) snapshot() daemonset.Snapshot {
	objects := daemonset.Objects{DaemonSet: s.ds, Nodes: sortedByKey(s.nodes), Pods: sortedByKey(s.pods), Revisions: sortedByKey(s.revisions)}
	if s.options.Scheduling != nil || s.options.Surge != daemonset.SurgeAnyway {
		objects.OtherPods = objects.Pods
	}
	return daemonset.Snapshot{
		Objects: objects, Now: s.state.Now, Pending: s.state.Pending, Backoff: s.state.Backoff, Suspended: s.state.Suspended,
	}
}

func sortedByKey[T any](objects map[string]*T) []*T {
	list := make([]*T, 0, len(objects))
	for _, key := range slices.Sorted(maps.Keys(objects)) {
		list = append(list, objects[key])
	}
	return list
}

// randomObject returns one of the objects; nil if there is none.
func randomObject[T any](s *changeSequence, objects []*T) *T {
	if len(objects) == 0 {
		return nil
	}
	return objects[s.random.IntN(len(objects))]
}

// generated returns the objects of a random case.
func (s *changeSequence) generated() daemonset.Objects { return s.cases[s.random.IntN(len(s.cases))] }

// change makes a random change, and returns its name.
func (s *changeSequence) change() string {
	s.changes++
	switch s.random.IntN(25) {
	case 0, 1:
		return s.changeDaemonSet()
	case 2:
		if s.random.IntN(2) == 0 {
			return s.changeReadiness()
		}
		s.putNode(randomObject(s, s.generated().Nodes))
		return "put a node"
	case 3:
		if node := randomObject(s, sortedByKey(s.nodes)); node != nil {
			delete(s.nodes, node.Name)
			s.planner.RemoveNode(node.Name)
		}
		return "remove a node"
	case 4, 5, 6:
		s.putPod(randomObject(s, s.generated().Pods))
		return "put a pod"
	case 7:
		if pod := randomObject(s, sortedByKey(s.pods)); pod != nil {
			s.removePod(pod.Namespace, pod.Name)
		}
		return "remove a pod"
	case 8:
		return s.changeRevision()
	case 9, 10, 11, 12, 13, 14:
		return s.changePod()
	case 15, 16:
		return s.applyPlan()
	case 17, 18, 19, 20:
		return s.changeTime()
	case 21:
		s.state.Backoff = s.randomBackoff()
		return "new backoff"
	case 22:
		s.state.Pending = expectations.Pending{}
		if s.random.IntN(2) == 0 {
			s.state.Pending = expectations.Pending{Creates: 1, Deadline: s.state.Now.Add(time.Duration(s.random.IntN(40)) * time.Second)}
		}
		return "new pending writes"
	}
	if s.random.IntN(2) == 0 {
		return s.taintAllNodes()
	}
	s.putAll(s.generated())
	return "put all objects of a case"
}

// changeReadiness makes a node go down or come back.
func (s *changeSequence) changeReadiness() string {
	if node := randomObject(s, sortedByKey(s.nodes)); node != nil {
		node = node.DeepCopy()
		since := metav1.NewTime(s.state.Now.Truncate(time.Second))
		status := []corev1.ConditionStatus{corev1.ConditionTrue, corev1.ConditionUnknown}[s.random.IntN(2)]
		node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: status, LastTransitionTime: since}}
		s.putNode(node)
	}
	return "a node goes down or comes back"
}

func (s *changeSequence) taintAllNodes() string {
	for _, node := range sortedByKey(s.nodes) {
		node = node.DeepCopy()
		node.Spec.Taints = []corev1.Taint{{Key: "closed", Effect: corev1.TaintEffectNoSchedule}}
		s.putNode(node)
	}
	return "taint all nodes"
}

func (s *changeSequence) changeRevision() string {
	if s.random.IntN(2) == 0 {
		s.putRevision(randomObject(s, s.generated().Revisions))
		return "put a revision"
	}
	if revision := randomObject(s, sortedByKey(s.revisions)); revision != nil {
		delete(s.revisions, revision.Namespace+"/"+revision.Name)
		s.planner.RemoveRevision(types.NamespacedName{Namespace: revision.Namespace, Name: revision.Name})
	}
	return "remove a revision"
}

// changePod changes one property of one pod.
func (s *changeSequence) changePod() string {
	pod := randomObject(s, sortedByKey(s.pods))
	if pod == nil {
		return "no pod to change"
	}
	pod = pod.DeepCopy()
	defer func() { s.putPod(pod) }()
	switch s.random.IntN(10) {
	case 0:
		pod.Status.Phase = corev1.PodFailed
	case 1:
		pod.Status.Phase = corev1.PodSucceeded
	case 2:
		pod.DeletionTimestamp = ptr.To(metav1.NewTime(s.state.Now.Truncate(time.Second)))
	case 3:
		pod.OwnerReferences = nil
	case 4:
		pod.Labels = map[string]string{"app": "agent", appsv1.ControllerRevisionHashLabelKey: s.plan.Revision.Hash}
	case 5:
		pod.Spec.NodeName = fmt.Sprintf("node-%02d", s.random.IntN(14))
	case 6:
		pod.Status.Phase, pod.Status.Conditions = corev1.PodRunning, nil
	default:
		pod.Status.Phase = corev1.PodRunning
		since := s.state.Now.Add(-time.Duration(s.random.IntN(30)) * time.Second).Truncate(time.Second)
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(since)}}
	}
	return "change a pod"
}

// applyPlan makes the pod changes of the last plan, and creates only some of its revisions.
func (s *changeSequence) applyPlan() string {
	for i, c := range s.plan.Creates {
		pod := s.plan.Pod(c)
		pod.Name = fmt.Sprintf("made-%d-%d", s.changes, i)
		pod.UID = types.UID("uid-" + pod.Name)
		pod.CreationTimestamp = metav1.NewTime(s.state.Now.Truncate(time.Second))
		s.putPod(pod)
	}
	for _, d := range s.plan.Deletes {
		s.removePod(d.Pod.Namespace, d.Pod.Name)
	}
	for _, change := range s.plan.Revisions {
		if change.Op == daemonset.CreateRevision && s.random.IntN(2) == 0 || change.OnlyRecord() {
			s.putRevision(change.Revision)
		}
	}
	s.state.Suspended = s.plan.Suspended
	var store backoff.Store
	store.Policy = s.options.Backoff
	for _, e := range s.state.Backoff {
		store.Restore(backoff.Entries{e})
	}
	for _, key := range s.plan.Failures {
		store.Record(key, s.state.Now)
	}
	if s.ds != nil {
		s.state.Backoff = store.View(s.ds.UID)
	}
	return "apply the plan"
}

// changeTime sets the clock, often to the next change or to the end of a backoff. Sometimes it sets
// the clock back.
func (s *changeSequence) changeTime() string {
	next := s.plan.NextChange
	switch k := s.random.IntN(10); {
	case k < 4 && next.After(s.state.Now):
		s.state.Now = next
	case k < 6 && next.After(s.state.Now):
		s.state.Now = next.Add(-1)
	case k == 7 && len(s.state.Backoff) > 0:
		entry := s.state.Backoff[s.random.IntN(len(s.state.Backoff))]
		s.state.Now = s.state.Now.Add(s.options.Backoff.Wait(entry, s.state.Now))
	case k == 9:
		s.state.Now = s.state.Now.Add(-time.Duration(s.random.IntN(20)) * time.Second)
		return "set the clock back"
	case k == 8:
		s.state.Now = s.state.Now.Add(time.Duration(s.random.IntN(120)) * time.Minute)
	default:
		s.state.Now = s.state.Now.Add(time.Duration(s.random.IntN(20)) * time.Second)
	}
	return "set the clock forward"
}

func (s *changeSequence) randomBackoff() backoff.Entries {
	var entries backoff.Entries
	if s.ds == nil {
		return entries
	}
	for i := range 14 {
		if s.random.IntN(3) > 0 {
			continue
		}
		ago := []time.Duration{0, time.Second, time.Minute, time.Hour, -time.Hour, -time.Minute}[s.random.IntN(6)]
		entries = append(entries, backoff.Entry{
			Key:   backoff.Key{Owner: s.ds.UID, Generation: s.ds.Status.ObservedGeneration, Node: fmt.Sprintf("node-%02d", i)},
			Delay: time.Second << s.random.IntN(12),
			Since: s.state.Now.Add(-ago),
		})
	}
	return entries
}
