package podindex_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/internal/podindex"
)

func pod(name, version, node string) *corev1.Pod {
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: name, UID: types.UID(name), ResourceVersion: version},
		Spec:       corev1.PodSpec{NodeName: node},
	}
}

func load(x *podindex.Index, pods ...*corev1.Pod) podindex.Changes {
	l := x.BeginLoad()
	defer l.End()
	return l.Merge(pods)
}

func content(v *podindex.View) []string {
	var list []string
	for _, p := range v.Pods() {
		list = append(list, p.Name+p.ResourceVersion)
	}
	slices.Sort(list)
	return list
}

func ignoreNone(*corev1.Pod) bool { return false }

func TestLoadKeepsWhatIsNewer(t *testing.T) {
	a1, a2, a3, b1 := pod("a", "1", ""), pod("a", "2", "n"), pod("a", "3", "n"), pod("b", "1", "n")
	for _, tt := range []struct {
		name      string
		meanwhile func(x *podindex.Index)
		read      []*corev1.Pod
		want      []string
	}{
		{"a lost update", func(*podindex.Index) {}, []*corev1.Pod{a2, nil}, []string{"a2"}},
		{"a lost delete", func(*podindex.Index) {}, nil, nil},
		{"a newer event", func(x *podindex.Index) { x.Update(a1, a3) }, []*corev1.Pod{a2}, []string{"a3"}},
		{"an older event", func(x *podindex.Index) { x.Update(a1, a2) }, []*corev1.Pod{a3}, []string{"a3"}},
		{"a pod that comes later", func(x *podindex.Index) { x.Update(nil, b1) }, []*corev1.Pod{a1}, []string{"a1", "b1"}},
		{"a pod that leaves later", func(x *podindex.Index) { x.Update(a1, nil) }, []*corev1.Pod{a1}, nil},
		{"a pod that comes and leaves", func(x *podindex.Index) { x.Update(nil, b1); x.Update(b1, nil) }, []*corev1.Pod{a1, b1}, []string{"a1"}},
		{"a later load that ends first", func(x *podindex.Index) { load(x, a3, b1) }, []*corev1.Pod{a2}, []string{"a3", "b1"}},
	} {
		x := podindex.New()
		load(x, a1)
		l := x.BeginLoad()
		tt.meanwhile(x)
		l.Merge(tt.read)
		l.End()
		assert.Equal(t, tt.want, content(x.View()), tt.name)
	}
}

func TestLoadRepairsARestore(t *testing.T) {
	x := podindex.New()
	load(x, pod("a", "9", "n"))
	assert.Equal(t, podindex.Changes{"n": true, "m": true}, load(x, pod("a", "2", "m")))
	assert.Equal(t, []string{"a2"}, content(x.View()))
	assert.Empty(t, load(x, pod("a", "2", "m")), "a copy is no change")
}

func TestEventsBehindALoad(t *testing.T) {
	x, old := podindex.New(), pod("a", "1", "n")
	old.UID = "before it was recreated"
	load(x, pod("a", "5", "n"))
	for _, event := range [][2]*corev1.Pod{{nil, old}, {old, nil}, {nil, pod("a", "4", "n")}} {
		assert.Empty(t, x.Update(event[0], event[1]))
		assert.False(t, x.NeedsLoad())
	}
}

func TestOnlyALaterLoadEndsADoubt(t *testing.T) {
	for name, event := range map[string][2]*corev1.Pod{
		"an update of an unknown pod": {pod("b", "2", "n"), pod("b", "3", "n")},
		"a restore of etcd":           {pod("a", "5", "n"), pod("a", "4", "n")},
	} {
		x, a := podindex.New(), pod("a", "5", "n")
		load(x, a)
		earlier := x.BeginLoad()
		assert.Empty(t, x.Update(event[0], event[1]), name)
		earlier.Merge([]*corev1.Pod{a})
		earlier.End()
		assert.True(t, x.NeedsLoad(), name)
		load(x, a)
		assert.False(t, x.NeedsLoad(), name)
	}
}

func TestViewChangesOnlyInRefresh(t *testing.T) {
	x, withPort := podindex.New(), pod("b", "2", "n")
	withPort.Spec.Containers = []corev1.Container{{Ports: []corev1.ContainerPort{{HostPort: 80}}}}
	load(x, pod("a", "1", "n"))
	v, changed := x.View(), []string(nil)
	v.Follow(func(node string) { changed = append(changed, node) })
	changes, key := x.Update(nil, withPort), types.NamespacedName{Namespace: "ns", Name: "b"}
	require.Nil(t, v.Pod(key), "an expectation must not end before the plan counts the pod")
	require.Equal(t, 1, v.Occupancy("n", ignoreNone).Len())

	v.Refresh(changes)
	assert.Equal(t, []string{"n"}, changed)
	assert.Same(t, withPort, v.Pod(key))
	assert.Equal(t, 1, v.Occupancy("n", func(p *corev1.Pod) bool { return p == withPort }).Len())
	assert.Equal(t, 2, v.Occupancy("n", ignoreNone).Len(), "another DaemonSet still counts the pod")
	assert.Equal(t, 1, v.HostPorts("n", ignoreNone).Len())
	assert.Zero(t, v.HostPorts("empty", ignoreNone).Len())
}

func TestReplaceSeesAPodThatWasModifiedInPlace(t *testing.T) {
	x, a := podindex.New(), pod("a", "1", "n")
	require.Equal(t, 1, x.Replace([]*corev1.Pod{a}).Occupancy("n", ignoreNone).Len())
	a.Status.Phase = corev1.PodSucceeded
	assert.Zero(t, x.Replace([]*corev1.Pod{a}).Occupancy("n", ignoreNone).Len())
}
