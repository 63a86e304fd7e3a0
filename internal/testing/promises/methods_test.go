package promises_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

const (
	gateLabel    = "example.com/drained"
	requestLabel = "daemonplan.dev/update-request"
	passedLabel  = "daemonplan.dev/passed"
	failedLabel  = "daemonplan.dev/failed"
	pullLabel    = "daemonplan.dev/pull-for"
)

var methodCases = []string{
	"Complete", "AwaitingAnalysis", "AnalysisFailed", "PullFailed", "TooManyFailed", "Paused",
	"steering", "an incremental Driver", "a Driver that loads everything", "a crash", "a stale cache", "a rollback",
	"a full budget", "a full later step", "a pulled image", "a prepared node", "all gates held", "a request for a broken pod",
	"a withdrawn request", "a held node that is down", "a drained pull pod", "a rejected pull", "a pull with CRI-O", "a pull with containerd",
	"a patch", "a patch by steering", "a patch behind a gate", "a second patch", "an invalid patch", "a conflict of a pod",
	"a dead container that looks ready", "a replaced unfinished patch", "changed methods",
	"a sick node outside the budget", "a tolerated node outside the budget", "a held sick node",
	"an end with a sick node",
	"Rejected", "a request for a rejected template", "a pod patched back",
	"a brief error about the image", "a lasting error of the registry", "a slow pull", "a bad image", "a refused pull",
	"a named obstacle", "a named refusal", "an undo without a pull", "a denied patch", "a patch of a pod without a generation",
	"a replaced pod with a startup probe", "a cordoned node in the budget", "a broken pod on a held node",
	"an added node", "a pod of a removed node", "a later stage passes", "a stage with several pools passes", "a stable pod", "a return",
	"CauseUnclear", "a pause that delays a rejection", "a tolerated bad image",
}

func TestMethods(t *testing.T) {
	gen.SkipInSmallRun(t)
	if pairs := runSeeds(t, 400, dice.anySetupWithMethods, methodCases); pairs != nil {
		checkPairs(t, pairs)
	}
}

// TestMethodsWithRareSeeds runs seeds whose case is too rare for TestMethods.
func TestMethodsWithRareSeeds(t *testing.T) {
	for seed, name := range map[int]string{
		312855: "only a new canary beside a tolerated node", 2808: "a tolerated proven canary", 659: "a tolerated canary without its image",
		1741: "a sick node gets the last request",
	} {
		r := &report{seen: map[string]bool{}}
		run(t.Context(), seed, dice.anySetupWithMethods, r)
		assert.Empty(t, r.failure, seed)
		assert.True(t, r.seen[name], "seed %d no longer has the case %q", seed, name)
	}
}

func (d dice) anySetupWithMethods() *setup {
	s := d.anySetup()
	s.methods, s.surge = true, s.surge && d.chance(30) // surge allows only steps and analysis
	s.incremental = s.incremental || d.chance(60)      // that is quicker
	s.obstacles, s.oldPods, s.startupProbe, s.pausesInPolicy = d.chance(50), d.chance(30), d.chance(15), d.chance(70)
	return s
}

// chooseMoreRules sets the fields that TestPromises leaves out, and makes its rare fields more frequent.
func (c *cluster) chooseMoreRules(r *rules) {
	c.chooseMethods(r)
	r.countCordoned, r.zoneShare = c.chance(40), pick[amount](c.dice, "", "", "", "30%", "60%")
	if r.closes == r.opens && c.chance(30) {
		r.closes = c.IntN(25) * minute
		r.opens = r.closes + 5*minute
	}
	r.days, r.timeZone = c.chance(80), c.chance(80)
}

func (c *cluster) chooseMethods(r *rules) {
	if !c.surge {
		r.prePull, r.gate, r.inPlace = c.chance(50), c.chance(50), c.chance(60)
	}
}

// meddleWithMethods makes at most one change, and reports whether it has made one.
func (u *user) meddleWithMethods() bool {
	switch x := u.IntN(100); {
	case u.saw("changed methods", x == 0):
		u.editRules(u.chooseMethods)
	case x < 4 && !u.spec.paused:
		u.edit(func(s *spec) { s.paused = true })
	default:
		return false
	}
	return true
}

// chooseSteps puts steps between the canary and the waves.
func (c *cluster) chooseSteps(r *rules) {
	var steps []stage
	for _, size := range pick(c.dice, nil, nil, nil, nil, []amount{"1"}, []amount{"1", "3"}, []amount{"1", "30%", "60%"}, []amount{"50%"}) {
		steps = append(steps, stage{size: size, canary: true, step: true})
	}
	switch x := c.IntN(100); { // these stages are rare otherwise
	case x < 12:
		r.stages, steps = nil, nil
	case x < 22:
		r.stages = []stage{{wave: "3", canary: true}, {wave: "2"}}
	}
	canaries := count(r.stages, func(st stage) bool { return st.canary })
	if len(steps) > 0 {
		r.stages = slices.Concat(r.stages[:canaries], steps, r.stages[canaries:])
	}
	r.analysis, r.canarySelector, r.waveSelectors = r.stages != nil && c.chance(50), c.chance(50), c.chance(50)
}

func (r *rules) withMethods(s policy.Spec) policy.Spec {
	s.PrePull, s.InPlace, s.CountCordonedNodes = r.prePull, r.inPlace, r.countCordoned
	if r.analysis {
		s.Analysis = policy.External
	}
	if r.gate {
		s.Gate = gateLabel
	}
	if r.zoneShare != "" {
		s.PerGroup = &policy.GroupSpec{NodeLabel: "zone", MaxUnavailable: r.perZone, Share: string(r.zoneShare)}
	}
	if s.Window != nil && r.days {
		s.Window.Days = []string{"Sun-Tue"}
	}
	if s.Window != nil && r.timeZone {
		s.Window.TimeZone = "UTC"
	}
	return r.withSelectors(s)
}

func (r *rules) withSelectors(s policy.Spec) policy.Spec {
	if r.waveSelectors {
		for _, wave := range s.Waves {
			s.WaveSelectors = append(s.WaveSelectors, metav1.LabelSelector{MatchLabels: wave})
		}
		s.Waves = nil
	}
	if r.canarySelector && s.Canary != nil && s.Canary.NodeSelector != nil {
		s.Canary = &policy.CanarySpec{Selector: &metav1.LabelSelector{MatchLabels: s.Canary.NodeSelector}}
	}
	return s
}
