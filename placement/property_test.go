package placement_test

import (
	"math/rand/v2"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/internal/ptr"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/placement"
)

// sample is a result with the inputs of its evaluation.
type sample struct {
	spec    *corev1.PodSpec
	node    *corev1.Node
	opts    placement.Options
	matcher *placement.Matcher
	result  placement.Result
}

// evaluate generates a spec and a node from data, and compares the result with that of the
// reference.
func evaluate(t *testing.T, data []byte) sample {
	t.Helper()
	d := &dice{data: data}
	s := sample{spec: d.spec(), node: d.node(), opts: d.options()}
	spec, n := s.spec.DeepCopy(), s.node.DeepCopy()

	s.matcher = placement.NewMatcher(s.spec, s.opts)
	s.result = s.matcher.Evaluate(s.node)
	require.Equal(t, s.result.Decision, s.matcher.Decide(s.node), "bytes %q", data)
	wantDecision, wantFound := reference(s.spec, s.opts, s.node)
	require.Equal(t, wantDecision, s.result.Decision, "bytes %q", data)
	require.Equal(t, wantFound, places(s.result.Findings), "bytes %q", data)
	for _, f := range s.result.Findings {
		require.NotEmpty(t, f.Detail, "every finding has a detail")
	}

	require.Empty(t, cmp.Diff(spec, s.spec), "Evaluate does not modify the spec")
	require.Empty(t, cmp.Diff(n, s.node), "Evaluate does not modify the node")
	return s
}

// places returns findings in the form of the reference.
func places(findings []placement.Finding) []string {
	var out []string
	for _, f := range findings {
		place := string(f.Code) + " " + f.Field
		if f.Field == "spec.tolerations" {
			place += " " + f.Taint.ToString()
		}
		out = append(out, place)
	}
	return out
}

func FuzzEvaluate(f *testing.F) {
	f.Add([]byte{})
	random := rand.New(rand.NewPCG(2, 2))
	for range 20 {
		f.Add(randomBytes(random))
	}
	f.Fuzz(func(t *testing.T, data []byte) { evaluate(t, data) })
}

func randomBytes(random *rand.Rand) []byte {
	data := make([]byte, 250)
	for i := range data {
		data[i] = byte(random.Uint32())
	}
	return data
}

// TestEvaluateAgainstReference evaluates random specs and nodes, and counts how often the
// interesting cases occur.
func TestEvaluateAgainstReference(t *testing.T) {
	runs := gen.Seeds(2_000, 5_000)
	occurred := map[string]int{}
	count := func(what string, is bool) {
		if is {
			occurred[what]++
		} else if _, known := occurred[what]; !known {
			occurred[what] = 0
		}
	}
	random := rand.New(rand.NewPCG(1, 1))
	for range runs {
		s := evaluate(t, randomBytes(random))
		run := s.result.Decision == placement.Run
		required := s.spec.Affinity != nil && s.spec.Affinity.NodeAffinity != nil &&
			s.spec.Affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution != nil
		codes := map[placement.Code]int{}
		for _, f := range s.result.Findings {
			codes[f.Code]++
		}

		count("run", run)
		count("keep", s.result.Decision == placement.Keep)
		count("exclude", s.result.Decision == placement.Exclude)
		count("suspend", s.result.Decision == placement.Suspend)
		count("run by required affinity", run && required)
		count("run by node selector", run && len(s.spec.NodeSelector) > 0)
		count("run by bound node name", run && s.spec.NodeName != "")
		count("run with tolerated taints", run && len(s.node.Spec.Taints) > 1)
		count("run with an invalid term", run && s.matcher.Err() != nil)
		count("required affinity on a node without a name", run && required && s.node.Name == "")
		count("findings of four codes", len(codes) >= 4)
		count("decided by a comparing toleration", s.opts.ComparisonTolerations &&
			placement.NewMatcher(s.spec, placement.Options{}).Evaluate(s.node).Decision != s.result.Decision)
		for _, code := range []placement.Code{
			placement.NodeNameMismatch, placement.NodeSelectorMismatch, placement.NodeAffinityMismatch,
			placement.InvalidNodeAffinity, placement.UntoleratedNoScheduleTaint, placement.UntoleratedNoExecuteTaint, placement.NodeShuttingDown,
		} {
			count(string(code), codes[code] > 0)
		}
	}
	for what, times := range occurred {
		assert.Positive(t, times, "%s never occurred in %d runs", what, runs)
	}
	t.Log(occurred)
}

// TestTolerationsProperties checks that Tolerations keeps the tolerations of the spec, adds every
// default, and that a second call changes nothing.
func TestTolerationsProperties(t *testing.T) {
	replaced, appended := 0, 0
	random := rand.New(rand.NewPCG(3, 3))
	for range gen.Seeds(500, 2_000) {
		d := &dice{data: randomBytes(random)}
		spec := d.spec()
		if d.roll(2) == 1 {
			spec.Tolerations = append(spec.Tolerations, pick(d, defaults()...))
			spec.Tolerations[len(spec.Tolerations)-1].TolerationSeconds = ptr.To(int64(1))
		}
		got := placement.Tolerations(spec, placement.Options{})
		require.GreaterOrEqual(t, len(got), len(spec.Tolerations))
		for i, own := range spec.Tolerations {
			require.Empty(t, cmp.Diff(own, got[i], cmpopts.IgnoreFields(corev1.Toleration{}, "TolerationSeconds")))
		}
		for _, want := range defaults() {
			require.Contains(t, got, want)
		}
		again := spec.DeepCopy()
		again.Tolerations = got
		require.Empty(t, cmp.Diff(got, placement.Tolerations(again, placement.Options{})), "a second call changes nothing")

		added := len(defaults())
		if spec.HostNetwork {
			added++
		}
		if len(got) < len(spec.Tolerations)+added {
			replaced++
		} else {
			appended++
		}
	}
	assert.Positive(t, replaced)
	assert.Positive(t, appended)
}
