package dump_test

import (
	"encoding/json"
	"fmt"
	"regexp"
	"runtime"
	"runtime/metrics"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	kruntime "k8s.io/apimachinery/pkg/runtime"
	kjson "k8s.io/apimachinery/pkg/runtime/serializer/json"

	"github.com/daemonplan/daemonplan/daemonset/dump"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
)

// bigPod returns a pod of about 4 KB, of which plans read little.
func bigPod(i int) *corev1.Pod {
	pod := &corev1.Pod{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"},
		ObjectMeta: metav1.ObjectMeta{
			Name: fmt.Sprintf("web-%d", i), Namespace: "demo", UID: "1", Labels: map[string]string{"app": "web"},
			Annotations: map[string]string{"note": strings.Repeat("- a: {b: \"c\"}\n", 20)},
		},
		Spec: corev1.PodSpec{NodeName: fmt.Sprintf("node-%d", i%100)},
	}
	for c := range 3 {
		container := corev1.Container{
			Name: fmt.Sprintf("c%d", c), Image: "registry.example.com/team/image:v1.2.3", Args: []string{"--verbose", "--port=8080"},
			Resources: corev1.ResourceRequirements{Requests: corev1.ResourceList{"cpu": resource.MustParse("100m"), "memory": resource.MustParse("64Mi")}},
		}
		for v := range 8 {
			container.Env = append(container.Env, corev1.EnvVar{Name: fmt.Sprintf("VARIABLE_%d", v), Value: "some value of the variable"})
			container.VolumeMounts = append(container.VolumeMounts, corev1.VolumeMount{Name: fmt.Sprintf("volume-%d", v), MountPath: "/var/lib/volume"})
		}
		pod.Spec.Containers = append(pod.Spec.Containers, container)
		pod.Status.ContainerStatuses = append(pod.Status.ContainerStatuses, corev1.ContainerStatus{Name: container.Name, Image: container.Image, Ready: true})
	}
	return pod
}

// bigDumps returns a dump of many pods in the forms that kubectl prints, and in other forms of YAML.
func bigDumps(t *testing.T, pods int) map[string]string {
	t.Helper()
	list := &corev1.List{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "List"}}
	for i := range pods {
		raw, err := json.Marshal(bigPod(i))
		require.NoError(t, err)
		list.Items = append(list.Items, kruntime.RawExtension{Raw: raw})
	}
	encode := func(options kjson.SerializerOptions) string {
		var text strings.Builder
		require.NoError(t, kjson.NewSerializerWithOptions(kjson.DefaultMetaFactory, nil, nil, options).Encode(list, &text))
		return text.String()
	}
	yaml, indented := encode(kjson.SerializerOptions{Yaml: true}), encode(kjson.SerializerOptions{Pretty: true})
	kyaml := regexp.MustCompile(`(?m)^( *)"(\w+)": `).ReplaceAllString(indented, "$1$2: ")
	kyaml = regexp.MustCompile(`([\[,])\n *{`).ReplaceAllString(kyaml, "$1 {")
	kyaml = regexp.MustCompile(`([^,{\[])\n( *[}\]])`).ReplaceAllString(kyaml, "$1,\n$2")
	head, items, ok := strings.Cut(yaml, "items:\n")
	require.True(t, ok)
	items, tail, ok := strings.Cut(items, "\nkind: List\n")
	require.True(t, ok)
	return map[string]string{
		"yaml":      yaml,
		"json":      indented,
		"kyaml":     "---\n" + kyaml,
		"indented":  "  " + strings.ReplaceAll(strings.TrimSuffix(yaml, "\n"), "\n", "\n  ") + "\n",
		"key order": "\"kind\": List\n" + head + tail + "\"items\": # pods\n" + items + "\n",
	}
}

// memoryOf returns how many bytes a call needs at most, and how many are still in use after it.
func memoryOf(call func()) (peak, rest int) {
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}} // without the garbage since the last collection
	inUse := func() int {
		runtime.GC()
		metrics.Read(live)
		return int(live[0].Value.Uint64())
	}
	before := inUse()
	done := make(chan struct{})
	go func() {
		defer close(done)
		call()
	}()
	for {
		peak = max(peak, inUse()-before)
		select {
		case <-done:
			return peak, inUse() - before
		default:
		}
	}
}

// TestReadNeedsLittleMemory checks that no form of a dump needs much more memory than its text.
func TestReadNeedsLittleMemory(t *testing.T) {
	gen.SkipInSmallRun(t)
	require.NoError(t, (&dump.Cluster{}).Read("small", strings.NewReader(all+"---\n"+podJSON))) // fills the caches of the decoders
	for name, text := range bigDumps(t, 300) {
		t.Run(name, func(t *testing.T) {
			var peak, rest int
			for i := 0; i == 0 || peak >= 8*len(text) && i < 5; i++ { // what is allocated during a collection counts too
				s := &dump.Cluster{Trim: true}
				peak, rest = memoryOf(func() { assert.NoError(t, s.Read("dump", strings.NewReader(text))) })
				require.NoError(t, s.Err())
				assert.Len(t, s.ObjectsOf(&appsv1.DaemonSet{ObjectMeta: metav1.ObjectMeta{Namespace: "demo"}}).Pods, 300)
			}
			assert.Less(t, peak, 8*len(text))
			assert.Less(t, rest, len(text), "commands do not read most of the fields")
			t.Logf("%d bytes of text, at most %d and finally %d in use", len(text), peak, rest)
		})
	}
}

// TestLargeYAML checks documents that are too large for a conversion as a whole.
func TestLargeYAML(t *testing.T) {
	gen.SkipInSmallRun(t)
	var pods strings.Builder
	for i := range 9 {
		fmt.Fprintf(&pods, "- apiVersion: v1\n  kind: Pod\n  metadata:\n    name: p%d\n    namespace: demo\n    annotations: {a: %q}\n", i, strings.Repeat("x", 1<<20))
	}
	tests := []struct{ name, why, give, want string }{
		{"list", "its items are small enough", "apiVersion: v1\nkind: List\nitems:\n" + pods.String(), ""},
		{"cut off", "the last line of kubectl is missing", "apiVersion: v1\nitems:\n" + pods.String(), "f: document 1: has no kind; it may be cut off"},
		{"broken item", "the message says where", "apiVersion: v1\nkind: List\nitems:\n" + pods.String() + "- a: b\n  c: d: e\n", "f: document 1: items[9]: line 59: mapping values are not allowed in this context" + indentHint},
		{"alias of another item", "", "apiVersion: v1\nkind: List\nitems:\n- &a {}\n" + pods.String() + "- *a\n", "f: document 1: items[10]: line 59: unknown anchor 'a' referenced"},
		{"no list", "", "apiVersion: v1\nkind: Pod\nmetadata: {name: p}\nspec:\n" + pods.String(), "f: document 1: is more than 8 MiB of YAML, but not a list as kubectl prints it; convert it to JSON"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			err := (&dump.Cluster{}).Read("f", strings.NewReader(tt.give))
			if tt.want == "" {
				require.NoError(t, err, tt.why)
				return
			}
			require.EqualError(t, err, tt.want, tt.why)
		})
	}
}
