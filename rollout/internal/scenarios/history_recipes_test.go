package scenarios_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"
)

// recipe is a policy with a cluster that needs it. As the manual advises, its fields are added to those of production.
type recipe struct {
	name    string
	heading string // in docs/recipes.md; empty if only the reference has these fields
	fields  string
	without string // the fields of production that it lacks
	example string // a history, a colon, and an ending that shows the effect

	budgetOf2, onlyController, selectsNodes bool
	fewerNodes                              int
	grows                                   bool                // the action "join" adds one of the missing nodes
	delay                                   time.Duration       // of the first action, after Wednesday at 13:00 UTC
	prepare                                 func(*liveTimeline) // runs after the first install; can be nil

	// The judge cannot read a policy, so these tell it what the user has asked for.
	awaits                                                string // the phase in which a good release waits for the user
	surges, limitsZones, keepsStable, pullsFirst, atNight bool
}

const (
	oneCanary = "canary: {nodes: 1}, bakeTime: 10m"
	nights    = `window: {start: "22:00", end: "04:00", days: [Mon, Tue, Wed, Thu], timeZone: Europe/Berlin}`
)

var recipes = []recipe{
	{name: "one-node", heading: "Canary", fields: oneCanary, fewerNodes: 3, example: "good: v2 Complete"},
	{name: "two-nodes", heading: "Canary", fields: oneCanary, fewerNodes: 2, example: "good!: v2 v1 CanaryIncomplete"},
	{
		name: "pools", heading: "In each node pool", fields: "canary: {nodes: 1, perLabel: topology.kubernetes.io/zone}, bakeTime: 10m",
		budgetOf2: true, example: "good!: v2 v1 v2 - CanaryIncomplete",
	},
	{
		name: "chosen-canary", heading: "On nodes that you choose", fields: `canary: {nodeSelector: {canary: "true"}}, bakeTime: 10m`,
		example: "good!: v1 v1 v2 v1 CanaryIncomplete",
	},
	{
		name: "unbaked-approval", heading: "With an approval", fields: "canary: {nodes: 1}, approval: manual", without: "bakeTime",
		awaits: "AwaitingApproval", example: "good!: v2 v1 v1 v1 AwaitingApproval",
	},
	{
		name: "steps", heading: "Steps with an analysis", fields: "steps: [1, 10%, 50%], analysis: external", without: "canary",
		budgetOf2: true, awaits: "AwaitingAnalysis", example: "good verdict: v2 v2 v1 v1 AwaitingAnalysis",
	},
	{
		name: "waves", heading: "Waves", fields: "waves: [{topology.kubernetes.io/zone: a}, {topology.kubernetes.io/zone: b}], bakeTime: 5m",
		without: "canary", example: "good! pause! resume!: v2 v2 v1 v1 Updating",
	},
	{
		name: "two-failures", heading: "Stop after failures, and roll back", fields: "maxFailed: {pods: 2, deadline: 5m, rollback: true}",
		without: "canary bakeTime", budgetOf2: true, example: "bad!: [v2] [v2] v1 v1 Updating",
	},
	{
		name: "urgent", heading: "An urgent fix without a canary", fields: rollsBack + ", skipDownNodes: true, tolerateFailed: 2%, keepSpec: true",
		without: "canary bakeTime", example: "good!: v2 - v1 v1 Updating",
	},
	{name: "dead-node", heading: "Dead nodes", fields: "skipDownNodes: true", prepare: (*liveTimeline).addDeadNode, example: "good: v2 v2 v2 v2 Complete"},
	{
		name: "keepStable", heading: "New nodes keep the stable template", fields: "canary: {nodes: 1}, maxFailed: {pods: 1, deadline: 5m}, keepStable: true",
		onlyController: true, keepsStable: true, fewerNodes: 1, grows: true, example: "bad join: [v2] v1 v1 v1 TooManyFailed",
	},
	{
		name: "perGroup", heading: "One node of a zone at a time", fields: "perGroup: {nodeLabel: topology.kubernetes.io/zone, maxUnavailable: 1}",
		budgetOf2: true, limitsZones: true, example: "good undo-broken-v1: [v1] v2 [v1] v2 TooManyFailed",
	},
	{
		name: "surge", heading: "Surge", fields: "maxUnavailable: 2, skipDownNodes: true",
		onlyController: true, surges: true, example: "bad!: v1&[v2] v1 v1 v1 CanaryIncomplete",
	},
	{
		name: "window-opens", heading: "Time window", fields: nights,
		atNight: true, delay: 7*time.Hour + 20*time.Minute, example: "good: v1 v1 v1 v1 OutsideWindow",
	},
	{
		name: "window-closes", heading: "Time window", fields: nights,
		atNight: true, delay: 13*time.Hour + 25*time.Minute, example: "good good: v3 v2 v2 v2 OutsideWindow",
	},
	{name: "partition", heading: "Batches and pauses", fields: "partition: 50%", awaits: "PartitionReached", example: "good: v2 v2 v1 v1 PartitionReached"},
	{name: "paused", heading: "Batches and pauses", fields: "paused: true", example: "good: v1 v1 v1 v1 Paused"},
	{name: "shutdown", heading: "Nodes that shut down", onlyController: true, prepare: (*liveTimeline).beginShutdown, example: "good: v1 v2 v2 v2 Updating"},
	{name: "first-install", heading: "A first install", fewerNodes: 2, grows: true, selectsNodes: true, example: "join!: v1 v1 v1 Complete"},
	{name: "prePull", fields: "prePull: true", pullsFirst: true, example: "typo!: v1 v1 v1 v1 CanaryIncomplete"},
	{name: "inPlace", fields: "inPlace: true", pullsFirst: true, example: "good!: (v2) v1 v1 v1 CanaryIncomplete"},
	{name: "gate", fields: "gate: drained", example: "good!: v2 v1 v1 v1 CanaryIncomplete"},
}

func recipeVariants() (all []variant) {
	for _, r := range recipes {
		v := variant{recipe: r, keepSpec: true, approval: r.awaits == "AwaitingApproval", budget: 1}
		if r.budgetOf2 {
			v.budget = 2
		}
		all = append(all, v)
		if v.steers = true; !r.onlyController {
			all = append(all, v)
		}
	}
	return all
}

// isClosed reports whether the time is outside the window. Histories end before Friday night, and Berlin is one hour ahead of UTC.
func (r recipe) isClosed(now time.Time) bool { return r.atNight && now.Hour() >= 3 && now.Hour() < 21 }

// text returns the policy as JSON.
func (r recipe) text() string {
	fields := fieldsOf("{" + production + "}")
	for name := range strings.FieldsSeq(r.without) {
		delete(fields, name)
	}
	maps.Copy(fields, fieldsOf("{"+r.fields+"}"))
	text, _ := json.Marshal(fields) // all keys are strings
	return string(text)
}

func fieldsOf(text string) (fields map[string]any) {
	if err := yaml.Unmarshal([]byte(text), &fields); err != nil {
		panic(err)
	}
	return fields
}

// TestEachRecipeIsPlayed compares the headings and the policies of the manual with the list of recipes.
func TestEachRecipeIsPlayed(t *testing.T) {
	page, err := os.ReadFile("../../../docs/recipes.md")
	require.NoError(t, err)
	var printed, played []string
	for _, section := range regexp.MustCompile(`(?m)^##+ `).Split(string(page), -1)[1:] {
		heading, _, _ := strings.Cut(section, "\n")
		_, blocks, _ := strings.Cut(section, "```yaml")
		for block := range strings.SplitSeq(blocks, "```yaml") {
			text, _, _ := strings.Cut(block, "```")
			printed = append(printed, fmt.Sprint(heading, ": ", fieldsOf(cmp.Or(text, "{}"))))
		}
	}
	for _, v := range recipeVariants() {
		if v.heading != "" {
			played = append(played, fmt.Sprint(v.heading, ": ", fieldsOf("{"+v.fields+"}")))
		}
	}
	require.ElementsMatch(t, printed, slices.Compact(played), "each recipe of docs/recipes.md needs an entry in recipes")
}

// TestRecipesTakeEffect plays the example of each recipe, because a search also passes if its setup does nothing.
func TestRecipesTakeEffect(t *testing.T) {
	for _, v := range recipeVariants() {
		t.Run(v.String(), func(t *testing.T) {
			steps, want, _ := strings.Cut(v.example, ": ")
			h := playSteps(t, v, steps)
			require.Equal(t, want, strings.Join(append(h.judge.words(), h.judge.phase), " "), h.message())
			require.Equal(t, v.name == "gate", h.hasGate)
			require.Equal(t, v.name == "inPlace", h.podsOn(liveNames[0])[0].Generation > 1)
			if h.deadNode != "" {
				require.Contains(t, h.message(), extraNode)
			}
			require.Zero(t, h.judge.violations)
		})
	}
}

// TestJudgeOfRecipes tells the judge about a limit that the program does not have, so that each part of rule 7 fails.
func TestJudgeOfRecipes(t *testing.T) {
	for _, tt := range []struct {
		steps, want string
		surges      bool
		pretend     func(*history)
	}{
		{"good", "outside the window", false, func(h *history) { h.judge.variant.atNight = true }},
		{"good", "before its surge pod works", false, func(h *history) { h.judge.variant.surges = true }},
		{"good", "2 nodes have a surge pod", true, func(h *history) { h.judge.variant.budget = 1 }},
		{"good", "two nodes of one zone", false, func(h *history) { h.judge.variant.limitsZones = true }},
		{"good", "shuts down", false, func(h *history) { h.shutsDown = true }},
		{"typo", "image is missing", false, func(h *history) { h.judge.variant.pullsFirst = true }},
		{"bad join", "gets the failed v2", false, func(h *history) { h.judge.variant.keepsStable = true }},
	} {
		t.Run(tt.want, func(t *testing.T) {
			r := recipe{name: "plain", fields: "maxFailed: {pods: 1, deadline: 5m}", without: "canary bakeTime", fewerNodes: 1, grows: true, surges: tt.surges}
			h := newHistory(t, variant{recipe: r, budget: 2})
			tt.pretend(h)
			for step := range strings.FieldsSeq(tt.steps) {
				h = h.thenStep(step)
			}
			require.Contains(t, h.judge.violations[recipeHolds], tt.want)
		})
	}
}
