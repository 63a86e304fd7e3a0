package clientgo

import (
	"testing"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/steering"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/placement/fit"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/fake"
)

func TestCachesKeepWhatCallersCanRead(t *testing.T) {
	var (
		selects    = func(cfg *Config) { cfg.Driver.Select = func(*appsv1.DaemonSet) bool { return true } }
		onSync     = func(cfg *Config) { cfg.Runner.OnSync = func(clusterapi.SyncRecord) {} }
		steers     = func(cfg *Config) { cfg.Steering = &steering.Options{Program: "test"} }
		customizes = func(cfg *Config) { cfg.Driver.Options.CustomizePod = func(*corev1.Node, *corev1.PodTemplateSpec) {} }
		hasPolicy  = func(cfg *Config) { cfg.Driver.Options.Policy = policy.ForAll() }
		wraps      = func(cfg *Config) { cfg.WrapSyncer = func(d *clusterapi.Driver) clusterapi.Syncer { return d } }
		schedules  = func(cfg *Config) { cfg.Driver.Options.Scheduling = &fit.Options{} }
		surges     = func(cfg *Config) { cfg.Driver.Options.Surge = daemonset.SurgeIfFits }
		trims      = func(cfg *Config) { cfg.Trim = true }

		own = []string{"daemonset", "revision", "node", "daemon-pod", "pull-pod", "orphan"}
		all = append([]string{"other-pod"}, own...)
	)
	type changes = []func(*Config)
	for name, tt := range map[string]struct {
		give changes
		want []string
	}{
		"only the Driver":    {want: own},
		"Policy":             {give: changes{hasPolicy}, want: own},
		"Policy, Steering":   {give: changes{hasPolicy, selects, steers}, want: own},
		"Scheduling":         {give: changes{schedules}, want: all},
		"Policy, Surge":      {give: changes{hasPolicy, surges}, want: all},
		"Trim":               {give: changes{trims, selects, onSync, hasPolicy, wraps}},
		"Trim, Scheduling":   {give: changes{trims, hasPolicy, schedules}},
		"Trim, CustomizePod": {give: changes{trims, customizes}, want: []string{"node"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cfg := Config{Client: clientWithManagedObjects()}
			for _, change := range tt.give {
				change(&cfg)
			}
			c, err := New(cfg)
			require.NoError(t, err)
			c.cfg.Factory.Start(t.Context().Done())
			c.cfg.Factory.WaitForCacheSync(t.Context().Done())
			var complete []string
			for _, informer := range c.api.resources() {
				for _, cached := range informer.GetStore().List() {
					if object := cached.(metav1.Object); len(object.GetManagedFields()) > 0 {
						complete = append(complete, object.GetName())
					}
				}
			}
			require.ElementsMatch(t, tt.want, complete)
		})
	}
}

// clientWithManagedObjects has objects with managed fields, which package trim removes from every kind.
func clientWithManagedObjects() *fake.Clientset {
	named := func(name string) metav1.ObjectMeta {
		return metav1.ObjectMeta{Name: name, ManagedFields: []metav1.ManagedFieldsEntry{{Manager: "test"}}}
	}
	podOf := func(kind, name string) *corev1.Pod {
		pod, controls := &corev1.Pod{ObjectMeta: named(name)}, true
		pod.OwnerReferences = []metav1.OwnerReference{{Kind: kind, Controller: &controls}}
		return pod
	}
	pull := podOf("Pod", "pull-pod")
	pull.Labels = map[string]string{daemonset.PullLabel: "1"}
	return fake.NewClientset(
		&appsv1.DaemonSet{ObjectMeta: named("daemonset")}, &appsv1.ControllerRevision{ObjectMeta: named("revision")},
		&corev1.Node{ObjectMeta: named("node")}, &corev1.Pod{ObjectMeta: named("orphan")},
		podOf("DaemonSet", "daemon-pod"), podOf("ReplicaSet", "other-pod"), pull,
	)
}
