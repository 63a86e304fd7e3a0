package diff_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/diff"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
)

// written returns a manifest with additional fields in its container.
func written(fields string) []byte {
	return []byte(`{"metadata":{"name":"a","namespace":"demo"},"spec":{"selector":{"matchLabels":{"app":"a"}},"template":{
		"metadata":{"labels":{"app":"a"}},"spec":{"hostNetwork":true,"containers":[{"name":"a","image":"a:1"` + fields + `}]}}}}`)
}

const unknown = "unreadable"

func installed(t *testing.T, live, last string) *appsv1.DaemonSet {
	t.Helper()
	m, err := diff.Merge(nil, written(live))
	require.NoError(t, err)
	m.DaemonSet.UID, m.DaemonSet.Annotations = "u", map[string]string{corev1.LastAppliedConfigAnnotation: string(written(last))}
	return m.DaemonSet
}

func TestMerge(t *testing.T) {
	const (
		env, swapped = `,"env":[{"name":"A"},{"name":"B"}]`, `,"env":[{"name":"B"},{"name":"A"}]`
		dns          = `,"ports":[{"containerPort":53,"protocol":"UDP"},{"containerPort":9},{"containerPort":53}]`
		port, filled = `,"ports":[{"containerPort":1}]`, `,"ports":[{"containerPort":1,"hostPort":1}]`
	)
	for _, tt := range []struct{ name, live, last, give, want, assumed string }{
		{name: "added by hand", live: env},
		{name: "removed", live: env, last: env, want: "env"},
		{name: "null", live: env, give: `,"env":null`, want: "env"},
		{name: "zero", live: `,"tty":true`, give: `,"tty":false`, want: "tty"},
		{name: "order", live: env, last: env, give: swapped, want: "env[*].name"},
		{name: "port of an old server", live: filled, last: port, give: port},
		{name: "port removed", live: filled, last: filled, give: port, want: "ports[0].hostPort"},
		{name: "Helm and an old server", live: filled, last: unknown, give: port},
		{name: "Helm removes", live: env, last: unknown, want: "env", assumed: "env"},
		{name: "Helm and two protocols", live: dns, last: unknown, give: dns},
		{name: "Helm adds", last: unknown, give: env, want: "env"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			live := installed(t, tt.live, tt.last)
			got, err := diff.Merge(live, written(tt.give))
			require.NoError(t, err)
			assert.Equal(t, installed(t, tt.live, tt.last), live, "the input is not modified")
			r, err := diff.Snapshots(plantest.Snapshot(live), plantest.Snapshot(got.DaemonSet), daemonset.Options{})
			require.NoError(t, err)
			var paths []string
			for _, f := range r.Spec {
				paths = append(paths, f.Path)
			}
			const container = "spec.template.spec.containers[a]."
			assert.Equal(t, tt.want, strings.TrimPrefix(strings.Join(paths, " "), container))
			assert.Equal(t, tt.assumed, strings.TrimPrefix(strings.Join(got.Assumed, " "), container))
			assert.Equal(t, tt.want != "", got.DaemonSet.Generation > live.Generation)
		})
	}
}

func TestMergeErrors(t *testing.T) {
	const lists = `,"env":[{"name":"A"}],"ports":[{"containerPort":1}]`
	for give, want := range map[string]string{
		`,`: "is invalid",
		`,"resources":{"limits":{"cpu":"1e-999999999"}}`: "is invalid",
		`,"env":[null]`:           "cannot be merged",
		`,"ports":[{"name":"a"}]`: "containerPort",
	} {
		_, err := diff.Merge(installed(t, lists, lists), written(give))
		require.ErrorContains(t, err, want, give)
	}
}

func TestApplyTakesTheSpecOfACopy(t *testing.T) {
	live := installed(t, `,"env":[{"name":"A"}]`, "")
	edited := live.DeepCopy()
	edited.Spec.Template.Spec.Containers[0].Env = nil
	got, err := diff.Apply(live, edited)
	require.NoError(t, err)
	assert.Equal(t, edited.Spec, got.Spec)
}
