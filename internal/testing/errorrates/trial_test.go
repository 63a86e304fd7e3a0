package errorrates_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/clusterapi/fake"
)

const (
	step         = 5 * time.Second  // between two syncs
	leadTime     = 10 * time.Minute // from the start of the noise to the release
	aftermath    = 30 * time.Minute // in which a bad release can still harm nodes after its ending
	longestTrial = 24 * time.Hour
)

// scenario is a trial without its seed.
type scenario struct {
	profile profile
	size    int
	rule    rule
	release release
	trace   bool
}

func (s scenario) String() string {
	return fmt.Sprintf("%s/%d/%s/%s", s.profile.name, s.size, s.rule.name, s.release.name)
}

// trial is one release in one cluster.
type trial struct {
	scenario
	result
	tb   testing.TB
	seed uint64

	hasProbe     bool // without a readiness probe, a pod is ready between two crashes
	toleratesAll bool // otherwise a node that is not ready gets no pod
	dormant      bool // a bad release does no harm yet

	programs
	cluster *fake.Cluster
	ds      *appsv1.DaemonSet
	nodes   []*node // by slot
	byName  map[string]*node

	now, released, lastProgress time.Duration
	timers                      map[time.Duration][]func()
	silence                     silence
}

// run releases the new image in a new cluster.
func (s scenario) run(tb testing.TB, seed uint64) result {
	tb.Helper()
	t := s.prepare(tb, seed)
	if s.release.follows != nil {
		t.failFirst(s.release.follows)
	}
	t.deploy(newImage)
	t.evaluate()
	return t.result
}

// failFirst plays the release that a hotfix follows.
func (t *trial) failFirst(failing *release) {
	if failing.spoilsCanary != nil {
		failing.spoilsCanary(t.inOrder()[0])
	}
	t.deploy(rejectedImage)
	t.runFor(aftermath)
}

// prepare installs the old image, and starts the noise.
func (s scenario) prepare(tb testing.TB, seed uint64) *trial {
	tb.Helper()
	t := &trial{
		scenario: s, result: result{noise: map[string]int{}}, tb: tb, seed: seed, toleratesAll: seed%2 == 0, hasProbe: seed/2%2 == 0,
		cluster: fake.New(seed), nodes: make([]*node, s.size), byName: map[string]*node{}, timers: map[time.Duration][]func(){},
	}
	t.install()
	t.startNoise()
	t.runFor(leadTime)
	t.ensureUnluckyNode()
	return t
}

func (t *trial) deploy(image string) {
	_, err := fake.Edit(t.cluster, key, func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.Containers[0].Image = image })
	require.NoError(t.tb, err)
	t.released, t.lastProgress = t.now, t.now
	t.logf("release with seed %d; probe %t, tolerates all %t, time to failure %s",
		t.seed, t.hasProbe, t.toleratesAll, t.timeToFailure(t.releaseOf(image)).Round(time.Second))
}

// install creates a cluster in which the old image has run on all nodes for a day.
func (t *trial) install() {
	for slot := range t.size {
		t.addNode(slot, 0, corev1.ConditionTrue)
	}
	_, err := fake.Create(t.cluster, t.newDaemonSet())
	require.NoError(t.tb, err)
	t.client = t.cluster.NewClient()
	t.cluster.SetPodBehavior(t.behaviorOf)
	t.handlers = []fake.Handlers{{Pod: t.podChanged, DaemonSet: t.daemonSetChanged}}
	t.startPrograms()
	t.sync()
	for range 24 {
		t.advance(time.Hour)
	}
	require.True(t.tb, t.reportsEnd(), "the installation has not ended: %+v", t.ds.Status)
}

func (t *trial) daemonSetChanged(_, ds *appsv1.DaemonSet) {
	old := t.ds
	if t.ds = ds; old != nil && t.trace {
		if c := condition(ds, "Reconciling"); c.Message != condition(old, "Reconciling").Message {
			t.logf("%s: %s", c.Reason, c.Message)
		}
	}
}

// after calls f in the first step after a delay. If the delay is not positive, this is the running step.
func (t *trial) after(delay time.Duration, f func()) {
	at := t.now + (max(0, delay) + step - 1).Truncate(step)
	t.timers[at] = append(t.timers[at], f)
}

func (t *trial) runFor(length time.Duration) {
	for range length / step {
		t.advance(step)
	}
}

// advance lets the cluster run. Then it calls the timers of the new time, and syncs.
func (t *trial) advance(length time.Duration) {
	t.cluster.Run(length)
	t.now += length
	t.deliver()
	for len(t.timers[t.now]) > 0 {
		due := t.timers[t.now]
		delete(t.timers, t.now)
		for _, f := range due {
			f()
		}
	}
	t.cluster.Run(0)
	t.sync()
}

func (t *trial) logf(format string, args ...any) {
	if t.trace {
		t.tb.Logf("%s %s", t.cluster.Now().Format(time.TimeOnly), fmt.Sprintf(format, args...))
	}
}
