package clusterapi_test

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
)

// TestRecreate deletes and recreates the DaemonSet at random times, with stale caches and restarts. At the end every node
// must have one available pod of the last DaemonSet.
func TestRecreate(t *testing.T) {
	for seed := range uint64(gen.Sample(gen.Seeds(20, 500))) {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			r := &recreation{testCluster: &testCluster{T: t, cluster: fake.New(seed)}, rng: rand.New(rand.NewPCG(seed, 99)), seed: seed}
			for i := range 4 {
				_, err := fake.Create(r.cluster, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: nodeName(i)}})
				require.NoError(t, err)
			}
			r.start()
			for range 40 {
				r.disturb()
				r.run(time.Duration(r.rng.IntN(8000)) * time.Millisecond)
			}
			r.client.SetLag(fake.Lag{})
			r.create()
			r.run(10 * time.Minute) // the Driver does not wait longer for a stale cache
			r.create()
			r.runUntilIdle()
			ds := r.daemonSet()
			require.EqualValues(t, 4, ds.Status.NumberAvailable)
			require.Len(t, r.pods(), 4)
			for _, pod := range r.pods() {
				require.True(t, metav1.IsControlledBy(pod, ds))
				require.Equal(t, ds.Spec.Template.Spec.Containers[0].Image, pod.Spec.Containers[0].Image)
			}
		})
	}
}

type recreation struct {
	*testCluster
	rng  *rand.Rand
	seed uint64
}

func (r *recreation) start() {
	r.restart(func(c *clusterapi.Config) {
		c.Incremental = r.seed%2 == 0
		if r.seed%3 == 0 {
			c.DeterministicNames = true
		}
	})
}

// create creates the DaemonSet, if it does not exist.
func (r *recreation) create() {
	ds := newDaemonSet()
	ds.Spec.Template.Spec.Containers[0].Image = fmt.Sprintf("registry.example/agent:v%d", r.rng.IntN(3))
	_, _ = fake.Create(r.cluster, ds)
}

func (r *recreation) disturb() {
	switch r.rng.IntN(8) {
	case 0, 1:
		_, _ = fake.Edit(r.cluster, agent, func(ds *appsv1.DaemonSet) {
			ds.Spec.Template.Spec.Containers[0].Image = fmt.Sprintf("registry.example/agent:v%d", r.rng.IntN(3))
		})
	case 2, 3:
		policy := []metav1.DeletionPropagation{metav1.DeletePropagationBackground, metav1.DeletePropagationOrphan}[r.rng.IntN(2)]
		_ = fake.Delete[*appsv1.DaemonSet](r.cluster, agent, metav1.DeleteOptions{PropagationPolicy: &policy})
	case 4, 5:
		r.create()
	case 6:
		kinds := []fake.Kind{fake.PodKind, fake.DaemonSetKind, fake.RevisionKind, fake.NodeKind}
		r.client.SetLag(fake.Lag{Age: time.Duration(r.rng.IntN(8)) * time.Second}, kinds[r.rng.IntN(4)])
	case 7:
		r.start()
	}
}
