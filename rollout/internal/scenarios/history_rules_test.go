package scenarios_test

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// TestJudge shows invented histories to the judge, so that each rule fails whatever the library does. See hearing.play for the words.
func TestJudge(t *testing.T) {
	const (
		none         = historyRules
		v2Complete   = "spec=v2 0=v2 1=v2 2=v2 3=v2 "
		returnFailed = "spec=v2 0=[v2] stalled=Rejected 0=[v1] "
	)
	for _, tt := range []struct {
		name, words string
		want        historyRule
	}{
		{"return", v2Complete + "spec=v3 0=v3 0=v2", none},
		{"return too far", v2Complete + "spec=v3 0=v1", rightTemplate},
		{"return after an abort", v2Complete + "abort 0=v1", none},
		{"rollback too far", v2Complete + "spec=v3 rollback=v1", rightTemplate},

		{"two broken nodes", "spec=v2 0=[v2] spec=v3 1=[v3]", withinBudget},
		{"one node twice", "spec=v2 0=[v2] spec=v3 0=[v3]", none},
		{"both without the policy", "policy=off spec=v2 0=[v2] 1=[v2]", none},
		{"one without the policy", "policy=off spec=v2 0=[v2] policy=on 1=[v2]", withinBudget},
		{"broken before", "break spec=v2 0=[v2] 1=[v2]", none},
		{"broken and healed before", "break 0=v1 spec=v2 0=[v2] 1=[v2]", withinBudget},
		{"restarted before", "crash spec=v2 0=[v2] 1=[v2]", withinBudget},
		{"one more after a failed return", returnFailed + "spec=v3 1=[v3]", none},
		{"two more after a failed return", returnFailed + "spec=v3 1=[v3] 2=[v3]", withinBudget},
		{"one more after a failed undo", returnFailed + "undo=v1 spec=v3 1=[v3]", withinBudget},

		{"complete", v2Complete + "phase=Complete end", none},
		{"not reported as complete", v2Complete + "end", goodCompletes},
		{"only reported as complete", "spec=v2 0=v2 phase=Complete end", goodCompletes},

		{"false alarm", "stalled=TooManyFailed wait", noFalseAlarm},
		{"lasting rejection", "spec=v2 stalled=Rejected wait", none},

		{"silent failure", "spec=v2 0=[v2] phase=Paused wait", noSilentFailure},
		{"alarm ends", "spec=v2 0=[v2] stalled=TooManyFailed phase=Paused wait", noSilentFailure},
		{"alarm ends with a fix", "spec=v2 0=[v2] stalled=TooManyFailed spec=v3 phase=Paused wait", none},
		{"fix before the alarm", "spec=v2 0=[v2] spec=v3 phase=Paused wait", noSilentFailure},

		{"abort ignored", "spec=v2 abort 0=v2", abortHolds},
		{"abort ignored by steering", "steer spec=v2 abort 0=v2", abortHolds},
		{"abort ignored by Kubernetes", "steer spec=v2 abort policy=off 0=v2", none},
		{"restart after an abort", "spec=v2 abort restart=v2+3 0=v2+3", abortHolds},
		{"retry", "spec=v2 abort retry 0=v2", none},
		{"retry of a later release", "spec=v2 abort spec=v3 stalled=Rejected retry undo=v2 0=v2", abortHolds},
		{"undo of an aborted restart", "restart=v1+2 0=v1+2 abort undo=v1 0=v1", none},
		{"restart of an aborted restart", "restart=v1+2 abort restart=v1+3 0=v1+3", abortHolds},
	} {
		t.Run(tt.name, func(t *testing.T) {
			h := hearing{judge: judge{variant: variant{keepSpec: true, budget: 1}}, now: time.Unix(0, 0)}
			for word := range strings.FieldsSeq("policy=on spec=v1 0=v1 1=v1 2=v1 3=v1 " + tt.words) {
				h.play(word)
			}
			for r := range historyRules {
				require.Equal(t, r == tt.want, h.judge.violations[r] != "", "%s: %s", r, h.judge.violations[r])
			}
		})
	}
}

// hearing is a judge without a cluster.
type hearing struct {
	sight
	judge judge
	now   time.Time
}

// play takes a word such as "abort" or "spec=v2". "0=v2" replaces the pod of the first node, and "0=[v2]" with one that crashes.
func (h *hearing) play(word string) {
	verb, value, _ := strings.Cut(word, "=")
	image, restart, _ := strings.Cut(strings.Trim(value, "[]"), "+")
	v, j := version{image, restart}, &h.judge
	verbs := map[string]func(){
		"abort": j.userAborts, "retry": j.userRetries, "end": j.goodHadTime,
		"spec":     func() { h.spec = v },
		"undo":     func() { j.userUndoes(v); h.spec = v },
		"restart":  func() { j.userRestarts(v); h.spec = v },
		"rollback": func() { j.programRollsBack(v); h.spec = v },
		"steer":    func() { j.variant.steers = true },
		"policy":   func() { h.hasPolicy = value == "on" },
		"phase":    func() { h.phase, h.stalled, h.rolledOut = value, false, value == "Complete" },
		"stalled":  func() { h.phase, h.stalled = value, true },
		"crash":    func() { h.pods[0].ready = false },
		"break":    func() { h.pods[0].ready, h.pods[0].defect = false, ofMishap },
		"wait":     func() { h.now = h.now.Add(aWhile) },
	}
	if node, err := strconv.Atoi(verb); err == nil {
		h.replace(&h.pods[node], v, strings.HasPrefix(value, "["))
	} else {
		verbs[verb]()
	}
	h.now = h.now.Add(time.Second)
	j.see(h.now, &h.sight)
}

func (h *hearing) replace(p *podTruth, v version, crashes bool) {
	p.terminating = true
	h.judge.see(h.now, &h.sight)
	if *p = (podTruth{name: h.now.String(), version: v, started: true, ready: !crashes}); crashes {
		p.defect = ofRelease
	}
}
