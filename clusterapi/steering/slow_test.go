package steering_test

import (
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/clusterapi/steering"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout"
)

// TestSlowPlan steers a DaemonSet while the plan of another one is blocked.
func TestSlowPlan(t *testing.T) {
	w := newWorld(t, 2)
	other := types.NamespacedName{Namespace: agent().Namespace, Name: "other"}
	spec := must(fake.Get[*appsv1.DaemonSet](w.cluster, agent())).Spec
	must(fake.Create(w.cluster, &appsv1.DaemonSet{ObjectMeta: metav1.ObjectMeta{Namespace: other.Namespace, Name: other.Name}, Spec: spec}))
	w.run(time.Minute)

	blocked, proceed := make(chan struct{}), make(chan struct{})
	block := sync.OnceFunc(func() { close(blocked); <-proceed })
	client := w.cluster.NewClient()
	cfg := clusterapi.Config{API: client, Now: w.cluster.Now, Incremental: true, Select: func(*appsv1.DaemonSet) bool { return true }}
	cfg.Options.Policy = func(ds *appsv1.DaemonSet) (rollout.Policy, error) {
		if ds.Name == agent().Name {
			block()
		}
		return rollout.Policy{}, nil
	}
	wrap := must(steering.Configure(&cfg, client, steering.Options{Program: "steer"}))
	driver := must(clusterapi.NewDriver(cfg))
	syncer, mapper := wrap(driver), driver.NewEventMapper()
	var slow sync.WaitGroup
	slow.Go(func() {
		_, err := syncer.Sync(t.Context(), agent())
		assert.NoError(t, err)
	})
	<-blocked
	mapper.Node(nil, must(fake.Create(w.cluster, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "new"}})))
	for range 2 { // the record and the conditions can need a sync each
		must(syncer.Sync(t.Context(), other))
		for _, event := range client.Events() {
			fake.Handlers{Revision: func(prev, cur *appsv1.ControllerRevision) { mapper.Revision(prev, cur) }}.Handle(event)
		}
	}
	_, steered := steer.SteeredBy(must(fake.Get[*appsv1.DaemonSet](w.cluster, other)))
	require.True(t, steered)
	close(proceed)
	slow.Wait()
}
