package simulate

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/daemonplan/daemonplan/backoff"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/capacity"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/method"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// simulation is the state of a simulation.
type simulation struct {
	options Options
	now     time.Duration // since Result.Start
	tasks   []task        // by time
	result  Result        // up to now, without the fields that finish sets

	planner   *daemonset.Planner             // of the DaemonSet controller; contains all objects
	steering  *daemonset.Planner             // of the program that steers; nil without steering
	strategy  appsv1.DaemonSetUpdateStrategy // that the update follows
	declared  appsv1.DaemonSetUpdateStrategy // that Result.Final has
	template  *corev1.PodSpec                // of the current revision
	partial   bool                           // the template has unknown fields, so steering creates no pull pod
	restores  bool                           // the simulation began with a rejected template, and the current revision is the stable one
	matcher   *placement.Matcher             // for template
	backoff   backoff.Store
	suspended []daemonset.Suspension
	policy    rollout.Policy
	attempt   *attempt        // for the audit
	selector  labels.Selector // of the DaemonSet
	equal     []string        // Plan.EqualHashes
	nodes     []*node         // by name, including removed ones
	strays    []*pod          // pods whose node does not exist, including deleted ones
	pods      map[string]*pod // pods of the DaemonSet by name; nil for a deleted pod, so that no new pod gets its name
	pulls     map[string]*pod // pull pods by name; they are not in node.pods
	podTotal  int             // without deleted pods
	created   int             // number of pods that the simulation has created
	work      int             // see Options.Work
	nextSync  time.Duration   // when a sync is necessary although nothing changes; zero means never
	waiting   bool            // whether the last plan waited for a bake, or after a failure
	recheck   time.Duration   // the same, but only for the record and the account

	totals     share   // of all nodes
	available  []int   // share.available by zone
	unanswered []*node // nodes that have changed since the gate program has seen them
	census     census  // for the audit

	classes []*schedulingv1.PriorityClass // a Planner does not keep them
	room    *capacity.Cluster
	demands map[string]*capacity.Pod // of new pods, by revision hash

	otherImages map[string]bool // by hash, whether a revision has other images than the template

	joined       int // the number in the name of the last new node
	removalsLeft int // see Model.MaxRemovals
}

// pod is a pod of the DaemonSet.
type pod struct {
	obj      *corev1.Pod // shared with the planner, and replaced by every change
	node     *node       // nil if the pod has no node, or one that does not exist
	number   int         // among the new pods of the node, from 1; zero for a pod of the snapshot
	original bool        // the pod has not changed since the snapshot
	restarts int32       // after simulated crashes

	restarting bool // the patched containers do not run, although the status still shows the old ones as ready
	analyzed   bool // the pod has a verdict, or gets one
	rejected   bool // the node has no room for the pull pod

	demand    *capacity.Pod // see demandOf
	placed    bool          // the scheduler and the kubelet have accepted the pod
	preempted bool          // the pod has preempted others
}

func (p *pod) terminating() bool { return p.obj.DeletionTimestamp != nil }
func (p *pod) bound() bool       { return p.obj.Spec.NodeName != "" }

func (p *pod) finished() bool {
	return p.obj.Status.Phase == corev1.PodFailed || p.obj.Status.Phase == corev1.PodSucceeded
}

// canRun reports whether a pod on a node can be ready.
func (p *pod) canRun() bool { return !p.terminating() && !p.finished() && p.node.works() }

// newSimulation returns a simulation that starts with a snapshot and its plan.
func newSimulation(snapshot daemonset.Snapshot, o Options, plan daemonset.Plan) *simulation {
	ds := *snapshot.Objects.DaemonSet
	ds.UID = cmp.Or(ds.UID, "simulated") // as the API server does for a new DaemonSet
	snapshot.Objects.DaemonSet = &ds
	s := &simulation{
		equal:     plan.EqualHashes,
		options:   o,
		strategy:  ds.Spec.UpdateStrategy,
		declared:  ds.Spec.UpdateStrategy,
		template:  &ds.Spec.Template.Spec,
		restores:  inspect.Restores(plan.Rollout),
		planner:   daemonset.NewPlanner(o.Plan),
		backoff:   backoff.Store{Policy: o.Plan.Backoff},
		suspended: snapshot.Suspended,
		pods:      map[string]*pod{},
		pulls:     map[string]*pod{},
		census:    newCensus(),
		classes:   snapshot.Objects.PriorityClasses,
		demands:   map[string]*capacity.Pod{},
		result: Result{
			DaemonSetRef: daemonset.Ref{Namespace: ds.Namespace, Name: ds.Name, UID: ds.UID},
			Revision:     plan.Revision,
			Start:        snapshot.Now.UTC(),
			Seed:         o.Seed,
			Model:        o.Model,
		},
	}
	if o.Steer {
		unknown, _ := daemonset.UnknownFields(snapshot.Objects.StoredTemplate) // a plan exists, so it is valid or empty
		s.partial = len(unknown)+len(plain.MarkedFields(ds.Spec.Template.Annotations)) > 0
		s.steering, s.strategy = daemonset.NewPlanner(o.steering()), rollout.WithoutSurge(s.strategy)
		ds.Spec.UpdateStrategy.Type = appsv1.OnDeleteDaemonSetStrategyType
	}
	s.each(func(planner *daemonset.Planner) { planner.Load(snapshot.Objects) })
	s.backoff.Restore(snapshot.Backoff)
	s.loadPolicy()
	objects := s.planner.Snapshot().Objects // by name
	s.loadTemplate(objects.Revisions)
	s.loadNodes(objects.Nodes, plan)
	s.loadPods(objects)
	s.available = make([]int, len(s.result.Zones))
	for _, n := range s.nodes {
		s.noteChange(n)
		n.result.States = []StatePeriod{{State: n.state()}}
	}
	budget, _ := rollout.BudgetFor(s.strategy, s.result.Desired) // valid, because a plan exists
	s.result.Audit.Budget = Budget(budget)
	return s
}

// loadPolicy sets the rollout policy of the DaemonSet. If it is invalid, no node can start to update.
func (s *simulation) loadPolicy() {
	if s.options.Plan.Policy == nil {
		return
	}
	ds := s.planner.DaemonSet()
	p, err := s.options.Plan.Policy(ds)
	if p = policy.WithApprovals(p, ds); err != nil || p.Rules.Validate() != nil {
		p.Update = func(rollout.Progress, time.Time) rollout.Pace {
			return rollout.Pace{Partition: rollout.AllNodes}
		}
	}
	s.policy = p
}

// loadTemplate replaces a rejected template by the stable one, and sets the matcher.
func (s *simulation) loadTemplate(revisions []*appsv1.ControllerRevision) {
	for _, r := range revisions {
		if s.restores && r.Name == s.result.Revision.Name && r.Namespace == s.result.DaemonSetRef.Namespace {
			s.template = cmp.Or(specOf(r), s.template)
		}
	}
	s.matcher = placement.NewMatcher(s.template, s.options.Plan.Placement)
}

// loadNodes loads the nodes, and counts them by zone.
func (s *simulation) loadNodes(objects []*corev1.Node, plan daemonset.Plan) {
	for _, obj := range objects {
		eligible := s.matcher.Decide(obj).ShouldRun()
		if s.options.Plan.Scheduling != nil { // the other pods on the node count, too
			report, _ := plan.Node(obj.Name)
			eligible = report.Placement.Decision.ShouldRun()
		}
		zone := s.addNode(obj, eligible).result.Zone
		i, found := slices.BinarySearchFunc(s.result.Zones, zone, func(z Zone, name string) int { return strings.Compare(z.Name, name) })
		if !found {
			s.result.Zones = slices.Insert(s.result.Zones, i, Zone{Name: zone})
		}
	}
	for _, n := range s.nodes {
		n.zone = slices.IndexFunc(s.result.Zones, func(z Zone) bool { return z.Name == n.result.Zone })
		s.countNode(n, 1)
	}
}

// addNode adds a node without pods.
func (s *simulation) addNode(obj *corev1.Node, eligible bool) *node {
	model := &s.options.Model
	slow := model.SlowFactor > 1 && happens(model.SlowRate, random(s.options.Seed, nodeIsSlow, obj.Name, 0))
	n := &node{
		obj: obj, eligible: eligible, desired: eligible,
		result: Node{Name: obj.Name, Zone: obj.Labels[corev1.LabelTopologyZone], Eligible: eligible, Slow: slow},
	}
	i, _ := s.findNode(obj.Name)
	s.nodes = slices.Insert(s.nodes, i, n)
	s.census.addNode(n)
	return n
}

// countNode adds a node to the totals, or subtracts it.
func (s *simulation) countNode(n *node, by int) {
	s.result.Zones[n.zone].Nodes += by
	s.result.Zones[n.zone].Desired += by * toInt(n.desired)
	s.result.Desired += by * toInt(n.desired)
}

// loadPods loads the pods that the DaemonSet owns or adopts. It leaves out pods that the selector does not match, because
// the first plan releases them.
func (s *simulation) loadPods(objects daemonset.Objects) {
	selector, err := metav1.LabelSelectorAsSelector(s.planner.DaemonSet().Spec.Selector)
	if err != nil {
		return // not possible, because a plan exists
	}
	s.selector, s.otherImages = selector, map[string]bool{}
	for _, r := range objects.Revisions {
		if spec := specOf(r); spec != nil && s.selects(&r.ObjectMeta) {
			hash := cmp.Or(hashOf(r.Labels), r.Name) // the first plan adds a missing label
			s.otherImages[hash] = !slices.Equal(method.Images(spec), method.Images(s.template))
		}
	}
	objects.PriorityClasses = s.classes
	objects.OtherPods = nil // a Planner has all pods in Pods
	isOwn := func(obj *corev1.Pod) bool {
		return obj.Namespace == objects.DaemonSet.Namespace && s.selects(&obj.ObjectMeta)
	}
	all := objects.Pods
	objects.Pods = slices.DeleteFunc(slices.Clone(all), s.isPull) // they leave before the new pod comes
	s.room = capacity.New(daemonset.Snapshot{Objects: objects, Now: s.clock()}, isOwn)
	for _, obj := range objects.Pods {
		if !isOwn(obj) {
			continue
		}
		p := &pod{obj: obj, original: true, restarting: inspect.IsRestarting(obj), placed: obj.Spec.NodeName != ""}
		if name, ok := placement.TargetNode(obj); ok && (!p.terminating() || !p.finished()) {
			if p.node = s.node(name); p.node == nil {
				s.strays = append(s.strays, p)
			}
		}
		s.addPod(p)
		s.resume(p)
	}
	s.loadImages(all)
}

// selects reports whether a pod or revision belongs to the DaemonSet after the first plan.
func (s *simulation) selects(obj *metav1.ObjectMeta) bool {
	return s.canClaim(obj) && s.selector.Matches(labels.Set(obj.Labels))
}

// canClaim reports whether the DaemonSet owns an object, or can adopt it.
func (s *simulation) canClaim(obj *metav1.ObjectMeta) bool {
	ds := s.result.DaemonSetRef
	if metav1.GetControllerOfNoCopy(obj) == nil {
		return obj.Namespace == ds.Namespace && obj.DeletionTimestamp == nil
	}
	owner, ok := s.options.Plan.OwnerOf(&corev1.Pod{ObjectMeta: *obj})
	return ok && owner == ds
}

// addPod adds a pod to the DaemonSet and to its node.
func (s *simulation) addPod(p *pod) {
	s.pods[p.obj.Name] = p
	s.podTotal++
	if p.node != nil {
		p.node.pods = append(p.node.pods, p)
	}
}

// node returns the node with that name, or nil.
func (s *simulation) node(name string) *node {
	i, found := s.findNode(name)
	if !found || s.nodes[i].removed() {
		return nil
	}
	return s.nodes[i]
}

func (s *simulation) findNode(name string) (index int, found bool) {
	return slices.BinarySearchFunc(s.nodes, name, func(n *node, name string) int { return strings.Compare(n.obj.Name, name) })
}

// isUpdated reports whether a pod has the current revision, or the generation of a DaemonSet from extensions/v1beta1.
func (s *simulation) isUpdated(p *pod) bool {
	if hash := p.obj.Labels[appsv1.ControllerRevisionHashLabelKey]; hash != "" && hash == s.result.Revision.Hash || slices.Contains(s.equal, hash) {
		return true
	}
	if kube.IsCustomOwner(s.options.Plan.Owner) {
		return false
	}
	generation, err := strconv.ParseInt(s.planner.DaemonSet().Annotations[appsv1.DeprecatedTemplateGeneration], 10, 64)
	return err == nil && !s.restores && p.obj.Labels["pod-template-generation"] == strconv.FormatInt(generation, 10) && !s.isOrphan(p)
}

// isOrphan reports whether a rollout policy applies, and the pod comes from an earlier DaemonSet with its own generations.
func (s *simulation) isOrphan(p *pod) bool {
	return s.hasAttempt() && (p.obj.CreationTimestamp.Before(&s.planner.DaemonSet().CreationTimestamp) || s.otherImages[hashOf(p.obj.Labels)])
}

// hasAttempt reports whether the rules of rollout policies apply.
func (s *simulation) hasAttempt() bool {
	return (!s.policy.IsZero() || s.options.Steer) && s.strategy.Type != appsv1.OnDeleteDaemonSetStrategyType
}

// health returns the results of rollout.HealthOf, but knows itself whether patched containers run.
func (s *simulation) health(p *pod) (health rollout.Health, availableAt time.Time) {
	if p.restarting {
		return rollout.NotReady, time.Time{}
	}
	return rollout.HealthOf(p.obj, s.planner.DaemonSet().Spec.MinReadySeconds, s.clock())
}

// clock returns the simulated time.
func (s *simulation) clock() time.Time { return s.result.Start.Add(s.now) }

// snapshot returns the state of the cluster.
func (s *simulation) snapshot() daemonset.Snapshot {
	snapshot, state := s.planner.Snapshot(), s.controllerState()
	snapshot.Objects.PriorityClasses = s.classes
	snapshot.Now, snapshot.Backoff, snapshot.Suspended = state.Now, state.Backoff, state.Suspended
	return snapshot
}

func (s *simulation) controllerState() daemonset.ControllerState {
	return daemonset.ControllerState{Now: s.clock(), Backoff: s.backoff.View(s.result.DaemonSetRef.UID), Suspended: s.suspended}
}
