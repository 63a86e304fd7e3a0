package clientgo_test

import (
	"context"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/steering"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/fake"

	"github.com/daemonplan/daemonplan/clusterapi/clientgo"
)

// TestSteering checks that the Controller deletes an outdated pod after its gate, and leaves the rest to the DaemonSet controller.
func TestSteering(t *testing.T) {
	v1, v2 := plantest.DaemonSet("ops/agent"), plantest.DaemonSet("ops/agent", plantest.Image("agent:v2"), plantest.OnDelete(), plantest.Policy("{}"))
	o := plantest.Snapshot(v2, v1, v2, plantest.Node("a"), plantest.Pod(v1, "a")).Objects
	o.DaemonSet.Status.ObservedGeneration = o.DaemonSet.Generation
	client, prepared := fake.NewClientset(o.DaemonSet, o.Revisions[0], o.Revisions[1], o.Nodes[0], o.Pods[0]), make(chan string, 100)
	start(t, clientgo.Config{
		Client: client, Driver: clusterapi.Config{Select: steer.IsRequested},
		Steering: &steering.Options{Program: "test", Gate: func(_ context.Context, step steering.GateStep) (bool, error) {
			prepared <- step.Node
			return true, nil
		}},
	})
	require.Eventually(t, func() bool {
		pods, err := client.CoreV1().Pods("ops").List(t.Context(), metav1.ListOptions{})
		return err == nil && len(pods.Items) == 0
	}, time.Minute, time.Millisecond)
	require.NotEmpty(t, prepared)
	assert.Equal(t, "a", <-prepared)
	ds, err := client.AppsV1().DaemonSets("ops").Get(t.Context(), "agent", metav1.GetOptions{})
	require.NoError(t, err)
	program, _ := steer.SteeredBy(ds)
	assert.Equal(t, "test", program)
	assert.Equal(t, o.DaemonSet.Status.NumberReady, ds.Status.NumberReady, "the counts belong to the DaemonSet controller")
	for _, action := range client.Actions() {
		assert.False(t, action.Matches("create", "pods"))
	}
}

func TestSteeringErrors(t *testing.T) {
	named, selected := &steering.Options{Program: "test"}, clusterapi.Config{Select: steer.IsRequested}
	for want, cfg := range map[string]clientgo.Config{
		"needs a Program":      {Driver: selected, Steering: &steering.Options{}},
		"no Config.WrapSyncer": {Driver: selected, Steering: named, WrapSyncer: func(d *clusterapi.Driver) clusterapi.Syncer { return d }},
		"Select is nil":        {Steering: named},
		"set Config.Steering":  {Driver: clusterapi.Config{Options: daemonset.Options{Steer: true}}},
	} {
		cfg.Client = fake.NewClientset()
		_, err := clientgo.New(cfg)
		assert.ErrorContains(t, err, want)
	}
}
