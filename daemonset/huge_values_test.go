package daemonset_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/daemonplan/daemonplan/daemonset"
)

func TestHugeQuantityInRevision(t *testing.T) {
	ds := &appsv1.DaemonSet{}
	ds.Spec.Template.Spec = corev1.PodSpec{NodeSelector: map[string]string{"commit": "12e45678"}}
	contains := func(spec string) (bool, error) {
		data := `{"spec":{"template":{"$patch":"replace","spec":` + spec + `}}}`
		return daemonset.ContainsTemplate(ds, &appsv1.ControllerRevision{Data: runtime.RawExtension{Raw: []byte(data)}})
	}
	for _, quantity := range []string{`"1e-999999999"`, `1E+999999999`, `" 1.5e999999999"`, `"1\u0065-999999999"`, `"` + strings.Repeat("9", 1001) + `Ki"`} {
		_, err := contains(`{"overhead":{"cpu":` + quantity + `}}`)
		require.ErrorContains(t, err, "more than 3 in its exponent", quantity)
	}
	same, err := contains(`{"nodeSelector":{"commit":"12e45678"}}`)
	require.NoError(t, err)
	require.True(t, same, "a text can look like such a number")
}
