package upstream_test

import (
	"fmt"
	"reflect"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/diff"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"
	"sigs.k8s.io/randfill"
)

// TestReferences gives each string of a pod another value. Package diff must find the same ConfigMaps and Secrets in it as the kubelet.
func TestReferences(t *testing.T) {
	before, after := plantest.DaemonSet("demo/agent"), plantest.DaemonSet("demo/agent", plantest.Policy("production"))
	count := 0
	unique := func(s *string, _ randfill.Continue) {
		count++
		*s = fmt.Sprint("name-", count)
	}
	noRawJSON := func(*metav1.FieldsV1, randfill.Continue) {}
	randfill.NewWithSeed(1).NilChance(0).NumElements(2, 2).Funcs(unique, noRawJSON).Fill(&before.Spec.Template.Spec)
	before.Spec.Template.Spec.Volumes = oneForEachSource(before.Spec.Template.Spec.Volumes[0].VolumeSource)

	var want []corev1.ObjectReference
	add := func(kind string) podutil.Visitor {
		return func(name string) bool {
			want = append(want, corev1.ObjectReference{Kind: kind, Name: name})
			return true
		}
	}
	pod := &corev1.Pod{Spec: before.Spec.Template.Spec}
	podutil.VisitPodConfigmapNames(pod, add("ConfigMap"))
	podutil.VisitPodSecretNames(pod, add("Secret"))
	require.Greater(t, len(want), 50)

	report, err := diff.Snapshots(plantest.Snapshot(before), plantest.Snapshot(after), daemonset.Options{})
	require.NoError(t, err)
	require.ElementsMatch(t, want, report.StillNeeded)
}

// oneForEachSource splits a volume, because Kubernetes reads only its first source.
func oneForEachSource(sources corev1.VolumeSource) []corev1.Volume {
	all := reflect.ValueOf(sources)
	volumes := make([]corev1.Volume, all.NumField())
	for i := range volumes {
		reflect.ValueOf(&volumes[i].VolumeSource).Elem().Field(i).Set(all.Field(i))
	}
	return volumes
}
