// Package growth builds the clusters of benchmarks that ask how a cost grows. Its objects are like those of an informer: they
// share no strings, and come in random order. The comments of the benchmarks explain their ratios.
package growth

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// Decoded returns a copy that shares no strings.
func Decoded[T any, P interface {
	*T
	Marshal() ([]byte, error)
	Unmarshal(data []byte) error
}](tb testing.TB, object P) P {
	tb.Helper()
	data, err := object.Marshal()
	require.NoError(tb, err)
	result := P(new(T))
	require.NoError(tb, result.Unmarshal(data))
	return result
}

// Shuffled changes the order of a list, in the same way in each run.
func Shuffled[T any](list []T) []T {
	rand.New(rand.NewPCG(1, uint64(len(list)))).Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
	return list
}

// Large gives a template four containers and 9 KB of JSON, as a network or monitoring agent has.
func Large(ds *appsv1.DaemonSet) {
	spec := &ds.Spec.Template.Spec
	c := &spec.Containers[0]
	for i := range 20 {
		c.Env = append(c.Env, corev1.EnvVar{Name: fmt.Sprint("AGENT_SETTING_", i), Value: fmt.Sprint("some-value-", i)})
	}
	for i := range 12 {
		name := fmt.Sprint("volume-", i)
		c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: name, MountPath: "/host/run/" + name, ReadOnly: true})
		source := corev1.VolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: "/run/" + name}}
		spec.Volumes = append(spec.Volumes, corev1.Volume{Name: name, VolumeSource: source})
	}
	for i := range 3 {
		next := spec.Containers[0].DeepCopy()
		next.Name = fmt.Sprint("side-", i)
		spec.Containers = append(spec.Containers, *next)
	}
}

// Nodes returns nodes whose label "pool" has the values p0 to p19.
func Nodes(tb testing.TB, count int) (nodes []*corev1.Node) {
	tb.Helper()
	random := rand.New(rand.NewPCG(2, 2))
	for i := range count {
		name := fmt.Sprintf("ip-10-%d-%d-%d.eu-west-1.compute.internal", random.IntN(4), random.IntN(256), i)
		n := plantest.Node(name, plantest.Label("pool", fmt.Sprint("p", i%20)), plantest.Zone(fmt.Sprint("z", i%3)), plantest.Capacity("pods", "500"))
		for j := range 12 {
			n.Labels[fmt.Sprint("example.com/label-", j)] = "value"
		}
		for _, kind := range []corev1.NodeConditionType{corev1.NodeMemoryPressure, corev1.NodeDiskPressure, corev1.NodePIDPressure} {
			n.Status.Conditions = slices.Insert(n.Status.Conditions, 0, corev1.NodeCondition{Type: kind, Status: corev1.ConditionFalse})
		}
		n.ResourceVersion = "1"
		nodes = append(nodes, Decoded(tb, n))
	}
	return Shuffled(nodes)
}

// Set describes a DaemonSet in the namespace ops. It can select one pool.
type Set struct {
	Name      string
	Revisions int // how many it has
	Running   int // the number of the revision of all pods
	Template  []plantest.DaemonSetOption
	Options   daemonset.Options
}

// On returns a snapshot with a ready pod on each selected node. The status and the record of the next plan are stored.
func (set Set) On(tb testing.TB, nodes []*corev1.Node) daemonset.Snapshot {
	tb.Helper()
	var versions []runtime.Object
	version := func(number int) *appsv1.DaemonSet {
		return plantest.DaemonSet("ops/"+set.Name, append([]plantest.DaemonSetOption{
			plantest.Image(fmt.Sprint("registry.example/agent:v", 10+number)), plantest.Request("cpu", "10m"), plantest.Request("memory", "16Mi"),
			plantest.Select(corev1.LabelOSStable, "linux"),
		}, set.Template...)...)
	}
	for i := range set.Revisions {
		versions = append(versions, version(i+1))
	}
	s := plantest.Snapshot(version(set.Revisions), versions...)
	pod, o := plantest.Pod(version(set.Running), "", plantest.Running()), &s.Objects
	for _, kind := range []corev1.PodConditionType{corev1.PodInitialized, corev1.PodReadyToStartContainers} {
		pod.Status.Conditions = slices.Insert(pod.Status.Conditions, 0, corev1.PodCondition{Type: kind, Status: corev1.ConditionTrue})
	}
	for i, n := range nodes {
		if pool := pod.Spec.NodeSelector["pool"]; pool == "" || pool == n.Labels["pool"] {
			pod.Name = fmt.Sprint(set.Name, "-", i)
			pod.UID, pod.Spec.NodeName, pod.ResourceVersion = types.UID(pod.Name), n.Name, "1"
			o.Pods = append(o.Pods, Decoded(tb, pod))
		}
	}
	o.Nodes, o.Pods, o.DaemonSet.ResourceVersion = nodes, Shuffled(o.Pods), "1"
	plan, err := daemonset.Compute(s, set.Options)
	require.NoError(tb, err)
	if plan.Status != nil {
		o.DaemonSet.Status = *plan.Status
	}
	for _, change := range plan.Revisions {
		o.Revisions[slices.IndexFunc(o.Revisions, func(r *appsv1.ControllerRevision) bool { return r.Name == change.Revision.Name })] = change.Revision
	}
	o.DaemonSet = Decoded(tb, o.DaemonSet)
	return s
}

// Canary is the text of a policy with one canary.
const Canary = "{canary: {nodes: 1}, bakeTime: 10m, skipDownNodes: true, maxFailed: {pods: 1, deadline: 5m}}"

// WithPolicy returns options that give each DaemonSet the policy with this text.
func WithPolicy(tb testing.TB, text string) daemonset.Options {
	tb.Helper()
	spec, err := policy.Parse([]byte(text))
	require.NoError(tb, err)
	return daemonset.Options{Policy: spec.Policy}
}
