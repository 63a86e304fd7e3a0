package promises_test

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/steering"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// program is a controller or a steering program. It syncs only after an event, after an error, or when the Driver asks for it.
type program struct {
	*cluster
	user    *user
	checker *checker
	driver  *clusterapi.Driver // nil after a crash
	syncer  clusterapi.Syncer  // only for steering
	mapper  *clusterapi.EventMapper
	due     int // the time of the next sync

	conditions      []appsv1.DaemonSetCondition // that steering must change in this sync
	wroteConditions bool

	cache       store
	newPulls    []*pull // that the cache does not show yet
	denied      *pod    // the API server has denied its patch in this sync, and would deny a new pod too
	frozenUntil [4]int  // the cache of each kind of object can be stale
}

func (p *program) policyOf(ds *appsv1.DaemonSet) (rollout.Policy, error) {
	r := p.user.policies[ds.Annotations[policy.Annotation]]
	s := r.render()
	s.Paused = ds.Annotations[pausedField] != ""
	result, err := s.Policy(ds)
	if p.custom {
		result = rollout.All(result, r.renderCustom())
	}
	return result, err
}

func (p *program) steerOptions() steer.Options {
	return steer.Options{Plan: daemonset.Options{Policy: p.policyOf}, Program: "test", Record: !p.noRecord}
}

func (p *program) start(a clusterapi.ClusterAPI) {
	cfg := clusterapi.Config{
		API: a, Options: daemonset.Options{Owner: p.owner, Policy: p.policyOf}, Incremental: p.incremental,
		NoPodEvents: true, Conditions: !p.steers, Parallelism: 1, Now: func() time.Time { return at(p.now).Time },
	}
	if p.steers {
		cfg.Select = func(*appsv1.DaemonSet) bool { return true }
		wrap := must(steering.Configure(&cfg, api{program: p}, steering.Options{Program: p.steerOptions().Program}))
		p.driver = must(clusterapi.NewDriver(cfg))
		p.syncer = wrap(p.driver)
	} else {
		p.driver = must(clusterapi.NewDriver(cfg))
	}
	p.mapper, p.cache, p.frozenUntil = p.driver.NewEventMapper(), store{}, [4]int{longAgo, longAgo, longAgo, longAgo}
}

// watch updates the caches that are not frozen, and sends their events.
func (p *program) watch() {
	if p.now < calm && p.chance(4) {
		// One freeze after the other would keep a cache stale for longer than the Driver waits.
		if kind, until := p.IntN(4), p.now+p.IntN(2*minute); p.now > p.frozenUntil[kind]+minute {
			p.frozenUntil[kind] = until
		}
	}
	p.refresh()
}

func (p *program) refresh() {
	old, enqueued := p.cache, 0
	isFresh := func(kind int) bool { return p.now >= p.frozenUntil[kind] || old.spec.object == nil }
	if isFresh(0) && old.spec != p.spec {
		p.cache.spec = p.spec
		enqueued += len(p.mapper.DaemonSet(old.spec.object, p.spec.object))
	}
	if isFresh(1) {
		p.cache.nodes = p.nodes
		enqueued += sendEvents(old.nodes, p.nodes, func(n *node) *corev1.Node { return n.object }, p.mapper.Node)
	}
	if isFresh(2) {
		p.cache.pods = p.pods
		unseen := filter(p.checker.created, func(q *pod) bool { return !slices.Contains(old.pods, q) }) // such a pod can be deleted already
		object := func(p *pod) *corev1.Pod { return p.object }
		enqueued += sendEvents(nil, unseen, object, p.mapper.Pod) + sendEvents(slices.Concat(old.pods, unseen), p.pods, object, p.mapper.Pod)
		enqueued += p.refreshPulls(old.pulls)
		p.checker.created, p.checker.deleted, p.checker.patched = nil, nil, nil
	}
	if isFresh(3) {
		p.cache.revisions = p.revisions
		enqueued += sendEvents(old.revisions, p.revisions, func(r *appsv1.ControllerRevision) *appsv1.ControllerRevision { return r }, p.mapper.Revision)
	}
	if enqueued > 0 {
		p.due = p.now
	}
}

// sendEvents sends the differences between two lists, and returns how often the DaemonSet was enqueued.
func sendEvents[T any, O metav1.Object](from, to []*T, object func(*T) O, send func(prev, cur O) []types.NamespacedName) (enqueued int) {
	var none O
	added := filter(to, func(v *T) bool { return !slices.Contains(from, v) })
	for _, prev := range filter(from, func(v *T) bool { return !slices.Contains(to, v) }) {
		cur := none
		if same := find(added, func(v *T) bool { return object(v).GetUID() == object(prev).GetUID() }); same != nil {
			cur, added = object(same), replace(added, same, nil)
		}
		enqueued += len(send(object(prev), cur))
	}
	for _, cur := range added {
		enqueued += len(send(none, object(cur)))
	}
	return enqueued
}

func (p *program) run(ctx context.Context) {
	if p.driver == nil {
		p.start(api{program: p})
	}
	if p.watch(); p.now < p.due {
		return
	}
	p.denied = nil
	if p.steers {
		p.steer(ctx)
		return
	}
	result, err := p.driver.SyncWith(ctx, key, p.plan)
	p.checker.endSync(err, &p.spec.object.Status)
	p.schedule(result.RequeueAfter, err)
}

// steer runs the Syncer. The checker needs the plan before the first write, so it gets one that is made for the same objects.
func (p *program) steer(ctx context.Context) {
	var expected daemonset.Plan
	if o, err := p.driver.Observe(ctx, key); err == nil {
		expected = must(p.plan(o))
	}
	p.wroteConditions = false
	result, err := p.syncer.Sync(ctx, key)
	p.check(err != nil || reflect.DeepEqual(result.Plan.Rollout, expected.Rollout), "the Syncer has another plan than the checker")
	onlyRecord := err == nil && result.Count(clusterapi.UpdateRevision, clusterapi.Done) > 0 && len(p.conditions) > 0
	if p.saw("a record before the conditions", onlyRecord) {
		p.check(len(result.Writes) == 1 && !p.wroteConditions, "steering writes more than the record, although the conditions do not show it yet")
		p.checker.endSync(errUnfinished, nil)
		p.schedule(result.RequeueAfter, nil)
		p.run(ctx)
		return
	}
	p.checker.endSync(err, &p.spec.object.Status)
	p.schedule(result.RequeueAfter, err)
}

var errUnfinished = errors.New("the next sync does the rest")

func (p *program) schedule(after time.Duration, err error) {
	switch {
	case err != nil:
		p.check(errors.Is(err, errRefused) || apierrors.IsConflict(err) || errors.Is(err, errQuota) || p.denied != nil, "a sync fails without a cause")
		p.logf("error: %v", err)
	case after > 0:
		p.due = p.now + int(after.Seconds())
	default:
		p.due = never
	}
}

func (p *program) plan(o *clusterapi.Observation) (daemonset.Plan, error) {
	plan, err := p.decide(o)
	if err == nil {
		p.checker.beginSync(p.now, &plan)
		p.notePolicy(&plan)
	}
	return plan, err
}

func (p *program) decide(o *clusterapi.Observation) (daemonset.Plan, error) {
	makePlan := p.driver.Plan
	if p.noRecord {
		makePlan = p.driver.PlanWithoutRecord
	}
	plan, err := makePlan(o)
	if err != nil {
		return plan, err
	}
	if p.steers {
		decision := steer.Decide(p.cache.spec.object, plan, at(p.now).Time, p.steerOptions())
		plan, p.conditions = decision.Plan, decision.Conditions
	}
	p.saw("a stale cache", !slices.Equal(p.cache.pods, p.pods) || !slices.Equal(p.cache.nodes, p.nodes))
	p.user.status = status{Rollout: *plan.Rollout, of: p.cache.spec, number: plan.Revision.Number, revision: plan.Revision.Name, undoes: p.checker.undoes()}
	if plan.Rollout.Undone == plan.Revision.Hash && !plan.Rollout.IsRejected() {
		p.user.rolledBack = plan.Rollout.NeedHelp
	}
	return plan, nil
}
