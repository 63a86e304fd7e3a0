package policy_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// parse returns the policy of a DaemonSet with this annotation and two approved revisions.
func parse(text string) (rollout.Policy, error) {
	annotations := map[string]string{policy.Annotation: text, policy.ApprovedAnnotation: "other, approved"}
	return policy.FromAnnotation(policy.Annotation)(&appsv1.DaemonSet{ObjectMeta: metav1.ObjectMeta{Annotations: annotations}})
}

func TestParse(t *testing.T) {
	must := func(p rollout.Policy, err error) rollout.Policy {
		require.NoError(t, err)
		return p
	}
	for _, tt := range []struct {
		give string
		want rollout.Policy
	}{
		{"paused: true", policy.Pause()},
		{"---\n# a comment\n---\npaused: true", policy.Pause()},
		{"skipDownNodes: true", policy.SkipDown()},
		{"partition: 3", policy.Partition(3)},
		{"partition: 0", policy.Partition(0)},
		{"partition: 10%", policy.Partition(2)},
		{"maxUnavailable: 10%", policy.MaxUnavailable(2)},
		{"perGroup: {nodeLabel: zone, maxUnavailable: 2}", policy.PerGroup("zone", 2)},
		{"canary: {nodes: 3}", policy.Canary(3)},
		{"canary: {nodes: 1%}", policy.Canary(1)},
		{"canary: {nodeSelector: {zone: a}}", policy.CanaryNodes(selector("zone", "a"))},
		{"waves: [{zone: b}, {zone: a}]", policy.Waves(selector("zone", "b"), selector("zone", "a"))},
		{"waves: [{zone: b}]\nbakeTime: 1h", rollout.All(policy.Waves(selector("zone", "b")), policy.Bake(time.Hour))},
		{"canary: {nodes: 1}\napproval: manual", rollout.All(policy.Canary(1), policy.Approval("other", "approved"))},
		{"maxFailed: {pods: 2, deadline: 1h}", policy.MaxFailed(2, time.Hour, false)},
		{"maxFailed: {pods: 1, deadline: 5m, rollback: true}", policy.MaxFailed(1, 5*time.Minute, true)},
		{"window: {start: 22:00, end: '04:00', days: [Mon], timeZone: Europe/Berlin}", must(policy.During(policy.Window{Start: "22:00", End: "04:00", Days: []string{"Mon"}, TimeZone: "Europe/Berlin"}))},
		{"# a comment\n---\n" + `{"partition": 3}`, policy.Partition(3)},
		{"{partition: 3,\ncanary: {nodes: 1}} # a comment", rollout.All(policy.Partition(3), policy.Canary(1))},
		{"canary: {nodes: 3}\npaused: true", rollout.All(policy.Pause(), policy.Canary(3))},
	} {
		t.Run(tt.give, func(t *testing.T) {
			got, err := parse(tt.give)
			require.NoError(t, err)
			got, want := rollout.All(got), rollout.All(tt.want) // sets both functions
			for _, zone := range []string{"a", "b"} {
				node := newNode("node", ago(time.Hour), map[string]string{"zone": zone})
				for _, updated := range []bool{false, true} {
					pods := []rollout.Pod{newPod(updated, rollout.Health(2*len(zone)%3), ago(time.Minute)), newPod(!updated, rollout.NotReady, ago(time.Minute))}
					assert.Equal(t, want.Node(node, pods[:1], noon), got.Node(node, pods[:1], noon))
					assert.Equal(t, want.Node(node, pods[1:], noon), got.Node(node, pods[1:], noon))
				}
			}
			progress := rollout.Progress{Desired: 11, Failed: 1}
			assert.Equal(t, want.Update(progress, noon), got.Update(progress, noon))
		})
	}
}

func TestParseErrors(t *testing.T) {
	for _, tt := range []struct{ give, want string }{
		{"canarys: 3", `unknown field "canarys"`},
		{"maxFailed: {pod: 3}", `unknown field "pod"`},
		{"paused: true\npaused: false", `"paused" already set`},
		{"paused: true\n---\npartition: 3", "a second document begins"},
		{"paused: true\n...\npartition: 3", "line 3: did not find expected <document start>; the value above ends"},
		{" paused: true\n---\npartition: 3", "a second document begins"},
		{"--- {paused: true}\n--- {partition: 3}", "a second document begins"},
		{"{canary: {nodes: 1}}, bakeTime: 10m}", "line 1: did not find"},
		{"bakeTime: 1w\ncanary: {nodes: 1}", `line 1: bakeTime: must be a duration such as 10m or 1d12h, not "1w"`},
		{"- paused", "must be the word production, or fields such as paused: true, not a list"},
		{"paused", "must be the word production, or fields such as paused: true, not \"paused\""},
		{"partition: -1", "partition: -1 is negative"},
		{"partition: 1.5", "partition"},
		{"partition: half", `partition: "half" is not a percentage`},
		{"maxUnavailable: 0", "maxUnavailable: must be at least 1"},
		{"maxUnavailable: 0%", "maxUnavailable: must be at least 1"},
		{"perGroup: {maxUnavailable: 1}", "perGroup: needs a nodeLabel, and a maxUnavailable of at least 1"},
		{"perGroup: {nodeLabel: zone}", "perGroup: needs a nodeLabel, and a maxUnavailable of at least 1"},
		{"canary: {}", "canary: needs either nodes or nodeSelector"},
		{"canary: {nodes: 1, nodeSelector: {a: b}}", "canary: needs either nodes or nodeSelector"},
		{"canary: {nodeSelector: {}}", "canary: needs either nodes or nodeSelector"},
		{"canary: {nodes: 0}", "canary.nodes: must be at least 1"},
		{"waves: [{a: b}, {}]", "waves[1]: must contain a node label"},
		{"bakeTime: 10m", "bakeTime: has no effect without canary, steps or waves"},
		{"approval: manual", "approval: has no effect without canary, steps or waves"},
		{"approval: automatic\ncanary: {nodes: 1}", "approval: must be manual"},
		{"bakeTime: 0s\ncanary: {nodes: 1}", "bakeTime: must be a duration such as 10m"},
		{"maxFailed: {deadline: 5m}", "maxFailed: needs at least 1 for pods, and a deadline such as 5m"},
		{"maxFailed: {pods: 1}", "maxFailed: needs at least 1 for pods, and a deadline such as 5m"},
		{"window: {}", "window.start: must not equal end, or the window never closes"},
		{"window: {start: '22:00', end: '22:00'}", "window.start: must not equal end, or the window never closes"},
		{"window: {start: 10pm}", `window.start: "10pm" is not a time such as 22:00`},
		{"window: {end: '24:01'}", `window.end: "24:01" is not a time such as 22:00`},
		{"window: {days: [Mon, Samstag]}", `window.days: "Samstag" is not a day or range such as Sat, Saturday or Mon-Fri`},
		{"window: {start: '22:00', timeZone: Mars}", `window.timeZone: "Mars" is not in the time zone database`},
		{"window: {start: '22:00', timeZone: Local}", `window.timeZone: "Local" is not in the time zone database`},
	} {
		t.Run(tt.give, func(t *testing.T) {
			s, err := policy.Parse([]byte(tt.give))
			require.ErrorContains(t, err, tt.want)
			assert.NotContains(t, err.Error(), "decoding", "users read the message")
			assert.Zero(t, s)
		})
	}
}

func TestFromAnnotation(t *testing.T) {
	read, ds := policy.FromAnnotation(policy.Annotation), &appsv1.DaemonSet{}
	p, err := read(ds)
	require.NoError(t, err)
	assert.Nil(t, p.Node, "without the annotation, the rules of Kubernetes apply")
	assert.Nil(t, p.Update)

	ds.Annotations = map[string]string{policy.Annotation: "partition: 3"}
	p, err = read(ds)
	require.NoError(t, err)
	assert.Equal(t, rollout.Pace{Partition: 3}, p.Update(rollout.Progress{}, noon))

	ds.Annotations[policy.Annotation] = "partitoin: 3"
	_, err = read(ds)
	require.ErrorContains(t, err, `unknown field "partitoin"`)
}

func TestForAll(t *testing.T) {
	p, err := policy.ForAll(policy.Pause(), policy.PerGroup("zone", 2))(&appsv1.DaemonSet{ObjectMeta: metav1.ObjectMeta{Name: "any"}})
	require.NoError(t, err)
	assert.Equal(t, rollout.Pace{Partition: rollout.AllNodes, Reason: policy.Paused, PerGroup: 2}, p.Update(rollout.Progress{}, noon))
	assert.Equal(t, rollout.Terms{Group: "zone="}, p.Node(&corev1.Node{}, nil, noon))
}
