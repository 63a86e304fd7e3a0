package upstream_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/placement/fit"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	resourcev1 "k8s.io/api/resource/v1"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	featuretesting "k8s.io/component-base/featuregate/testing"
	"k8s.io/kubernetes/pkg/features"

	"github.com/daemonplan/daemonplan/examples/upstream"
)

// fitPairs is the number of random pods and nodes. With -short it is a tenth.
const fitPairs = 100_000

// knownDifference is an intended difference from the stock scheduler.
type knownDifference struct {
	name, why string
	applies   func(*fitCase) bool
}

var knownDifferences = []knownDifference{
	{
		name:    "critical",
		why:     "critical pods can exceed the resources, as in the DaemonSet controller of v1.12; the scheduler preempts other pods for them",
		applies: func(c *fitCase) bool { return c.critical },
	},
	{
		name:    "not admitted",
		why:     "an invalid request is a finding; the scheduler ignores it, because the API server rejects such pods",
		applies: func(c *fitCase) bool { return c.notAdmitted },
	},
	{
		name:    "beyond int64",
		why:     "a quantity above the largest int64 counts as the largest int64; the scheduler counts zero or the low bits",
		applies: func(c *fitCase) bool { return c.beyond },
	},
	{
		name:    "negative pod",
		why:     "a negative request of another pod counts as zero; the scheduler adds it to the free resources",
		applies: func(c *fitCase) bool { return c.negativeOther },
	},
	{
		name:    "overhead",
		why:     "the totals in the status of a pod include its overhead, as in v1.38; this scheduler adds it again",
		applies: func(c *fitCase) bool { return c.overheadInTotals },
	},
}

// TestFitLikeStockScheduler compares the findings of placement/fit with the filters of the stock scheduler. It also compares
// the requested, free and allocatable quantity of each resource.
func TestFitLikeStockScheduler(t *testing.T) {
	// With this feature, the API server sets the defaults of pod resources when it stores a pod. This test stores no pods.
	featuretesting.SetFeatureGateDuringTest(t, utilfeature.DefaultFeatureGate, features.PodLevelResourcesFixDefaulting, false)
	scheduler, err := upstream.NewFilters(t.Context())
	require.NoError(t, err)
	pairs := fitPairs
	if testing.Short() {
		pairs /= 10
	}
	random := rand.New(rand.NewPCG(5, 37))
	count, differs := map[string]int{}, map[string]int{}
	for i := range pairs {
		c := newFitCase(random)
		want, err := scheduler.Evaluate(t.Context(), upstream.Input{Pod: c.pod, Node: c.node, OtherPods: c.others, Claims: c.volumes})
		require.NoError(t, err)
		got := reasons(c)
		for _, what := range want {
			count[firstWord(what)]++
		}
		if len(want) == 0 {
			count["fits"]++
		}
		if slices.Equal(want, got) {
			continue
		}
		at := slices.IndexFunc(knownDifferences, func(d knownDifference) bool { return d.applies(c) })
		if at < 0 {
			t.Fatalf("pair %d differs\nstock %q\nplan  %q\npod %s\nnode %s\nothers %s", i, want, got, asJSON(c.pod), asJSON(c.node), asJSON(c.others))
		}
		differs[knownDifferences[at].name]++
	}
	for _, d := range knownDifferences {
		assert.Positive(t, differs[d.name], "%s: there is no difference", d.name)
	}
	for _, what := range []string{"fits", "pods", "cpu", "memory", "ephemeral-storage", "hugepages-2Mi", "example.com/gpu", "HostPortTaken", "NodeAffinity", "Taint", "VolumeConflict", "VolumeZoneMismatch"} {
		assert.Greater(t, count[what], pairs/200, "%q is too rare", what)
	}
	t.Logf("%d pairs; reasons: %v; known differences: %v", pairs, count, differs)
}

// reasons returns the findings in the form of Filters.Evaluate.
func reasons(c *fitCase) []string {
	fitter := fit.NewMatcher(&c.template, fit.Options{
		Namespace: c.pod.Namespace, PersistentVolumes: c.volumes.Volumes, DeviceClasses: []*resourcev1.DeviceClass{},
	})
	result := fitter.Evaluate(c.node, fit.NewOccupancy(c.others...))
	var lines []string
	for _, f := range result.Findings {
		line := upstream.FilterName(f)
		if line != "" && !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	slices.Sort(lines)
	if (len(lines) == 0) != (result.Decision == placement.Run) {
		lines = append(lines, "decision "+result.Decision.String())
	}
	return lines
}
