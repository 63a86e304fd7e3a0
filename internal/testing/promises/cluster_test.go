package promises_test

import (
	"strconv"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// Times are seconds since noon. A tick of the cluster takes a minute.
const (
	minute  = 60
	longAgo = -100 * minute
	calm    = 24 * minute  // when the faults stop
	never   = 300 * minute // when the update must have ended
)

// The Ready condition of a node.
const (
	up = iota
	notReady
	unreachable
)

// A node, like a pod and a spec, never changes once it is stored. Caches can therefore share it.
type node struct {
	name, wave, zone, pool string
	created, state, since  int
	taint                  corev1.TaintEffect // of a taint that no template tolerates
	held                   bool               // the custom policy makes the node wait
	gate                   string             // the value of gateLabel
	cordoned               bool
	*machine
	object *corev1.Node
}

// machine is what no program can see of a node.
type machine struct {
	fault   int // a state that no pod can repair
	wrecked bool
	full    bool     // the disk has no room for a new pod
	defect  behavior // what the pods of every template do here; usually empty
	slow    bool     // a harmful pod is ready before the node goes down
	host
}

// poolIn returns the pool of the node in a stage. Each wave has its own form of the label rack: none, empty or a name.
func (n *node) poolIn(st stage) string {
	switch st.perLabel {
	case "zone":
		return n.zone
	case "rack":
		return n.wave
	}
	return ""
}

// A pod counts as created when it gets its template, so a patch resets created, since, restarts and ready.
type pod struct {
	name, node, hash         string
	generation               string // of the template; can be empty
	template                 *template
	created, since, restarts int
	deleted                  int // zero unless the pod terminates
	ready, cannotPull        bool
	diskFull                 bool // the kubelet gives this as the reason for cannotPull
	marks
	container
	*process
	object *corev1.Pod
}

// process is what no program can see of a pod.
type process struct {
	runs         bool
	unreadyUntil int
	hangs        bool // the pod does not terminate until the user removes it
	lagsUntil    int  // after a patch, the kubelet still reports the old container
}

type template struct {
	id        int
	behavior  behavior
	pool      string // the node selector; empty selects all nodes
	folder    string // the working directory, which no patch can change
	tolerates bool   // the taints of nodes that are down
	// startupProbe means that the template has no other probe. The kubelet then calls a patched container ready as soon as it runs.
	startupProbe bool
}

func (t *template) mayStayOn(n *node) bool {
	return t != nil && n != nil && (t == deletedTemplate || (t.pool == "" || t.pool == n.pool) && n.taint != corev1.TaintEffectNoExecute)
}

func (t *template) mayStartOn(n *node) bool {
	return t != deletedTemplate && t.mayStayOn(n) && n.taint == "" && (n.state == up || t.tolerates)
}

// spec contains what the user changes in the DaemonSet.
type spec struct {
	template    *template
	rules       *rules
	paused      bool
	order       order
	approval    string
	approvedFor int64 // the number of the revision that the user meant
	object      *appsv1.DaemonSet
}

// store is the content of the API server or of a cache.
type store struct {
	spec      spec
	nodes     []*node
	pods      []*pod
	pulls     []*pull
	revisions []*appsv1.ControllerRevision
}

func (s *store) node(name string) *node {
	return find(s.nodes, func(n *node) bool { return n.name == name })
}

func (s *store) pod(uid types.UID) *pod {
	return find(s.pods, func(p *pod) bool { return p.object.UID == uid })
}

func (s *store) podsOn(name string) []*pod {
	return filter(s.pods, func(p *pod) bool { return p.node == name })
}

func (s *store) revision(name string) *appsv1.ControllerRevision {
	return find(s.revisions, func(r *appsv1.ControllerRevision) bool { return r.Name == name })
}

// cluster is the API server with everything that the program does not control.
type cluster struct {
	store
	dice
	*setup
	*report
	now, version      int
	templates         []*template
	byHash            map[string]*template
	registryDownUntil int
	backendDownUntil  int  // no pod of any template is ready
	backendCrashes    bool // pods also restart meanwhile
	quotaFullUntil    int  // the API server refuses pull pods
}

func (c *cluster) nextVersion() string {
	c.version++
	return strconv.Itoa(c.version)
}

func (c *cluster) join(wave, pool string) {
	c.putNode(nil, node{
		name: pick(c.dice, "k", "m", "n", "x") + c.nextVersion(), wave: wave, zone: pick(c.dice, "east", "west"), pool: pool,
		created: c.now, since: c.now, machine: &machine{slow: c.chance(50), host: host{images: map[*template]int{}, blockedUntil: longAgo}},
	})
}

func (c *cluster) joinAny() {
	c.join(pick(c.dice, "1", "2", "3"), pick(c.dice, "a", "a", "b"))
	if c.chance(c.defects) {
		c.nodes[len(c.nodes)-1].defect = pick(c.dice, neverReady, neverReady, crashes)
	}
}

func (c *cluster) putNode(old *node, n node) {
	n.object = n.render(c.nextVersion())
	c.nodes = replace(c.nodes, old, &n)
}

func (c *cluster) changeNode(old *node, change func(*node)) {
	n := *old
	if change(&n); n != *old {
		c.putNode(old, n)
	}
}

func (c *cluster) putPod(old *pod, p pod) *pod {
	if p.object = p.render(c.nextVersion(), c.owners()); c.methods {
		c.renderDetails(&p)
	}
	c.pods = replace(c.pods, old, &p)
	return &p
}

func (c *cluster) addPod(name, node, hash, generation string) *pod {
	return c.putPod(nil, pod{
		name: name, node: node, hash: hash, generation: generation, template: c.byHash[hash], created: c.now, since: c.now,
		container: container{born: c.now, shownSince: c.now}, process: &process{unreadyUntil: longAgo, lagsUntil: longAgo},
	})
}

func (c *cluster) terminate(old *pod) {
	if p := *old; p.deleted == 0 {
		p.deleted = c.now
		c.putPod(old, p)
	}
}

func (c *cluster) putRevision(r *appsv1.ControllerRevision) *appsv1.ControllerRevision {
	r.ResourceVersion = c.nextVersion()
	if r.UID == "" {
		r.UID, r.CreationTimestamp = types.UID(r.ResourceVersion), at(c.now)
		c.byHash[r.Labels[hashLabel]] = c.templateIn(r.Data.Raw)
	}
	c.revisions = replace(c.revisions, c.revision(r.Name), r)
	return r
}

func (c *cluster) currentRevision() *appsv1.ControllerRevision {
	return find(c.revisions, func(r *appsv1.ControllerRevision) bool { return c.byHash[r.Labels[hashLabel]] == c.spec.template })
}

func (c *cluster) edit(change func(*spec)) {
	old := c.spec
	if change(&c.spec); c.spec != old {
		c.spec.object = c.renderSpec(old)
	}
}

func (c *cluster) putStatus(status appsv1.DaemonSetStatus) *appsv1.DaemonSet {
	ds := *c.spec.object
	ds.Status, ds.ResourceVersion = status, c.nextVersion()
	c.spec.object = &ds
	return &ds
}

// runStockController does what kube-controller-manager does for the strategy OnDelete.
func (c *cluster) runStockController() {
	if status := c.spec.object.Status; status.ObservedGeneration < c.spec.object.Generation {
		c.numberRevision()
		status.ObservedGeneration = c.spec.object.Generation
		c.putStatus(status)
	}
	for _, n := range c.nodes {
		p := find(c.pods, func(p *pod) bool { return p.node == n.name })
		if p == nil && c.spec.template.mayStartOn(n) {
			c.addPod("agent-"+c.nextVersion(), n.name, c.currentRevision().Labels[hashLabel], c.spec.object.Annotations[appsv1.DeprecatedTemplateGeneration])
		} else if p != nil && !c.spec.template.mayStayOn(n) {
			c.terminate(p)
		}
	}
}

func (c *cluster) numberRevision() {
	current := c.currentRevision().DeepCopy()
	if current == nil {
		current = c.spec.template.renderRevision(c.owners())
	}
	for _, r := range c.revisions {
		if r.Name != current.Name {
			current.Revision = max(current.Revision, r.Revision+1)
		}
	}
	c.putRevision(current)
}
