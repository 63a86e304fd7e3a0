package scenarios_test

import (
	"cmp"
	"fmt"
	"os"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/internal/testing/gen"
)

// TestHistories plays all sequences of up to DAEMONPLAN_DEPTH actions, and ends each with a good release. With DAEMONPLAN_HISTORY,
// such as "good undo-v1! bad", it plays only that one, and prints what happens.
func TestHistories(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(1600)) // the heap is small
	for _, v := range slices.Concat(variants(), recipeVariants()) {
		t.Run(v.String(), func(t *testing.T) {
			if steps := strings.Fields(os.Getenv("DAEMONPLAN_HISTORY")); len(steps) > 0 {
				replay(t, v, steps)
				return
			}
			var s search
			depth := depthOf(t, v)
			s.extend(newHistory(t, v), depth)
			t.Logf("%d histories", s.played)
			for r := range historyRules {
				if found := s.found[r]; len(found) > 0 {
					t.Errorf("%d histories break %s. The shortest are:\n%s", len(found), r, describeFindings(v, found))
				}
			}
		})
	}
}

func depthOf(t *testing.T, v variant) int {
	t.Helper()
	usual := "1"
	switch name, _ := v.policy(); {
	case !gen.IsSmallRun() && name == "production" && v.budget == 1:
		usual = "2"
	case gen.IsSmallRun() && v.name != "" && os.Getenv("DAEMONPLAN_DEPTH") == "":
		t.Skip("a small run plays recipes only in TestRecipesTakeEffect")
	}
	depth, err := strconv.Atoi(cmp.Or(os.Getenv("DAEMONPLAN_DEPTH"), usual))
	require.NoError(t, err)
	require.Positive(t, depth)
	return depth
}

type finding struct {
	steps []string
	text  string
}

type search struct {
	played int
	found  [historyRules][]finding // without the histories that had broken the rule before their last action
}

func (s *search) extend(parent *history, depth int) {
	for _, a := range parent.actions() {
		for _, hurries := range []bool{false, true} {
			h := parent.then(a, hurries)
			if h == nil {
				break
			}
			if s.played++; depth > 1 {
				s.extend(h, depth-1)
			}
			h.finish()
			for r, text := range h.judge.violations {
				if text != parent.judge.violations[r] {
					s.found[r] = append(s.found[r], finding{h.steps, text})
				}
			}
		}
	}
}

// describeFindings leaves out each history that contains the kinds of actions of an earlier one, in the same order.
func describeFindings(v variant, all []finding) string {
	const most = 20
	slices.SortStableFunc(all, func(a, b finding) int { return len(a.steps) - len(b.steps) })
	var shown []finding
	var text strings.Builder
	for _, f := range all {
		if len(shown) < most && !slices.ContainsFunc(shown, f.contains) {
			shown = append(shown, f)
			fmt.Fprintf(&text, "  %s: %s\n", strings.Join(f.steps, " "), f.text)
		}
	}
	return text.String() + replayCommand(v, all[0].steps)
}

func (f finding) contains(part finding) bool {
	kind, rest := func(step string) string { return strings.TrimRight(step, "!+0123456789") }, part.steps
	for _, step := range f.steps {
		if len(rest) > 0 && kind(rest[0]) == kind(step) {
			rest = rest[1:]
		}
	}
	return len(rest) == 0
}

func replayCommand(v variant, steps []string) string {
	return fmt.Sprintf("DAEMONPLAN_HISTORY='%s' go test ./rollout/internal/scenarios -v -run TestHistories/%s", strings.Join(steps, " "), v)
}

func replay(t *testing.T, v variant, steps []string) {
	t.Helper()
	h, last := newHistory(t, v), ""
	start, reported := h.now, h.judge.violations
	h.trace = func(h *history) {
		if line := h.judge.line(); line != last {
			last = line
			t.Logf("%9s  %s", h.now.Sub(start), line)
		}
		for r := range historyRules {
			if text := h.judge.violations[r]; text != reported[r] {
				t.Errorf("%9s  BREAKS %s: %s", h.now.Sub(start), r, text)
			}
		}
		reported = h.judge.violations
	}
	t.Log("(v1) is not ready, [v1] never will be, - is deleted, and a surge pod follows &")
	for _, step := range steps {
		t.Log(">", step)
		if h = h.thenStep(step); h == nil {
			t.Fatal("this action is not possible now")
		}
		h.trace(h)
		t.Log(h.message())
	}
	t.Log("> the final release")
	h.finish()
	h.trace(h)
	t.Log(h.message())
}

func (p *podTruth) word() string {
	switch {
	case p.name == "", p.terminating:
		return "-"
	case p.defect != noDefect:
		return "[" + p.version.String() + "]"
	case !p.ready:
		return "(" + p.version.String() + ")"
	}
	return p.version.String()
}

func (s *sight) words() (words []string) {
	for i, p := range s.present() {
		words = append(words, strings.TrimSuffix(p.word()+"&"+s.spares[i].word(), "&-"))
	}
	return words
}

func (s *sight) line() string {
	var pods []string
	for _, word := range s.words() {
		pods = append(pods, fmt.Sprintf("%-7s", word))
	}
	return fmt.Sprintf("%s spec=%s %s Stalled=%t", strings.Join(pods, " "), s.spec, s.phase, s.stalled)
}
