package fit_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/placement/fit"
)

// probe evaluates a node without resources, so that the findings contain everything that the pods
// use.
func probe(o *fit.Occupancy, own ...*corev1.Pod) placement.Result {
	spec := requesting("cpu", "1", "memory", "1", "example.com/gpu", "1")
	spec.Containers[0].Ports = []corev1.ContainerPort{{HostPort: 1}, {HostPort: 2}, {HostPort: 3}}
	spec.Volumes = using("", disk("x"), disk("y")).Spec.Volumes
	return fit.NewMatcher(&spec, fit.Options{}).Evaluate(node("n", nil), o, own...)
}

func disk(name string) corev1.Volume {
	return volume(corev1.VolumeSource{GCEPersistentDisk: &corev1.GCEPersistentDiskVolumeSource{PDName: name}})
}

func randomPod(random *rand.Rand) *corev1.Pod {
	p := container(fmt.Sprint("p", random.IntN(8)), "cpu", fmt.Sprint(random.IntN(4)), "memory", fmt.Sprint(random.IntN(4), "Ei"))
	if random.IntN(2) == 0 {
		p.Spec.Containers[0].Ports = []corev1.ContainerPort{{HostPort: int32(1 + random.IntN(3))}}
	}
	if random.IntN(2) == 0 {
		p.Spec.Volumes = []corev1.Volume{disk([]string{"x", "y"}[random.IntN(2)])}
	}
	if random.IntN(10) == 0 {
		p.Name = "" // the UID identifies the pod
	}
	if random.IntN(6) == 0 {
		p.Status.Phase = []corev1.PodPhase{corev1.PodSucceeded, corev1.PodFailed}[random.IntN(2)]
	}
	return p
}

// TestOccupancyChanges adds and removes pods at random. The result must equal an Occupancy that
// contains the remaining pods only. To ignore own pods must equal an Occupancy without them.
func TestOccupancyChanges(t *testing.T) {
	for seed := range uint64(gen.Seeds(50, 200)) {
		random := rand.New(rand.NewPCG(seed, 11))
		changed := &fit.Occupancy{}
		present := map[string]*corev1.Pod{}
		for range 40 {
			p := randomPod(random)
			key := p.Name + string(p.UID)
			if random.IntN(3) == 0 {
				_, counted := present[key]
				require.Equal(t, counted, changed.Remove(p))
				delete(present, key)
				continue
			}
			left := slices.Collect(maps.Values(present))
			clone := changed.Clone()
			want := probe(changed, left[:len(left)/2]...)
			changed.Add(p)
			delete(present, key)
			if p.Status.Phase == "" {
				present[key] = p
			}
			require.Equal(t, want, probe(clone, left[:len(left)/2]...), "a clone is independent")
		}
		var all, left, own []*corev1.Pod
		for _, p := range present { // in any order
			all = append(all, p)
			if random.IntN(3) == 0 {
				own = append(own, p, p)
			} else {
				left = append(left, p)
			}
		}
		require.Equal(t, len(all), changed.Len())
		require.Equal(t, probe(fit.NewOccupancy(all...)), probe(changed))
		require.Equal(t, probe(fit.NewOccupancy(left...)), probe(changed, own...))
	}
}

func TestOccupancyIdentity(t *testing.T) {
	o := fit.NewOccupancy(nil, container("a", "cpu", "1"), nil)
	require.Equal(t, 1, o.Len())

	recreated := container("a", "cpu", "2")
	recreated.UID = "later"
	o.Add(recreated)
	require.Equal(t, 1, o.Len(), "there is one pod for each name")
	assert.False(t, o.Remove(container("a")), "the old pod has been deleted")
	assert.False(t, o.Remove(nil))
	assert.False(t, o.Remove(container("b")))
	assert.True(t, o.Remove(recreated))
	assert.Zero(t, o.Len())

	o.Add(&corev1.Pod{})
	o.Add(&corev1.Pod{})
	assert.Equal(t, 2, o.Len(), "nothing identifies pods without name and UID")
	assert.False(t, o.Remove(&corev1.Pod{}))

	var none *fit.Occupancy
	assert.Zero(t, none.Len())
	assert.Zero(t, none.Clone().Len())
	assert.False(t, none.Remove(recreated))
}

func TestOccupancyNegative(t *testing.T) {
	o := fit.NewOccupancy(container("a", "cpu", "-5"), container("b", "cpu", "3"))
	spec := requesting("cpu", "2")
	got := fit.NewMatcher(&spec, fit.Options{}).Evaluate(largeNode("n"), o)
	require.Equal(t, placement.Run, got.Decision)
	spec = requesting("cpu", "6")
	got = fit.NewMatcher(&spec, fit.Options{}).Evaluate(largeNode("n"), o)
	require.Equal(t, placement.Suspend, got.Decision, "a negative request frees no resources")
}
