package diff_test

import (
	"bytes"
	"encoding/json"
	"reflect"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset/diff"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
)

func TestOmittedPodNetworkStays(t *testing.T) {
	withNetwork := func(value string) *appsv1.DaemonSet {
		ds := plantest.DaemonSet("demo/agent")
		if _, known := reflect.TypeFor[corev1.PodSpec]().FieldByName("PodNetwork"); known {
			require.NoError(t, json.Unmarshal([]byte(`{"podNetwork":"`+value+`"}`), &ds.Spec.Template.Spec))
		} else {
			ds.Spec.Template.Annotations = map[string]string{"unknown-field/spec.podNetwork": value}
		}
		return ds
	}
	onHost := plantest.DaemonSet("demo/agent")
	onHost.Spec.Template.Spec.HostNetwork = true
	for _, tt := range []struct {
		name  string
		give  *appsv1.DaemonSet
		stays bool
	}{
		{"omitted", plantest.DaemonSet("demo/agent"), true},
		{"another value", withNetwork("Default"), false},
		{"hostNetwork", onHost, false},
	} {
		stored := withNetwork("Isolated")
		manifest, err := json.Marshal(tt.give)
		require.NoError(t, err)
		merged, err := diff.Merge(stored, manifest)
		require.NoError(t, err, tt.name)
		applied, err := diff.Apply(stored, tt.give)
		require.NoError(t, err, tt.name)
		for _, ds := range []*appsv1.DaemonSet{merged.DaemonSet, applied} {
			template, err := json.Marshal(ds.Spec.Template)
			require.NoError(t, err)
			require.Equal(t, tt.stays, bytes.Contains(template, []byte("Isolated")), tt.name)
			require.Equal(t, tt.stays, ds.Generation == stored.Generation, tt.name)
		}
	}
}
