package promises_test

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// setup is what stays the same during a run.
type setup struct {
	steers, noRecord, incremental bool
	owner                         schema.GroupVersionKind
	custom                        bool // the policy has a part in Go
	surge                         bool
	budget                        amount // maxUnavailable or maxSurge
	minReady                      int
	historyLimit                  int32
	tolerates                     bool // see template
	selectors                     bool // templates have different node selectors
	staysReady                    bool // a pod can be ready on a node that is not
	growing                       bool // nodes join until the end
	away                          bool // the user approves late, and an autoscaler removes the canaries meanwhile
	aborts                        bool // the user aborts, retries and undoes complete releases
	undoes                        bool // the run begins with an undo
	patient                       bool // the user lets a return end
	restores, erases              bool // the deploy tool restores its template in a loop, and removes the order
	defects                       int  // the percentage of nodes with a defect

	// Only TestMethods sets these fields.
	methods        bool
	obstacles      bool // pull pods meet obstacles
	oldPods        bool // pods have no generation before their first patch
	startupProbe   bool // see template
	pausesInPolicy bool // the user pauses with the field, and not with the annotation
}

func (d dice) anySetup() *setup {
	s := &setup{
		steers: d.chance(40), incremental: d.chance(75), custom: d.chance(20), budget: pick[amount](d, "1", "1", "2", "3", "30%"),
		minReady: pick(d, 0, 0, 0, 30), historyLimit: pick[int32](d, 10, 10, 10, 0),
		tolerates: d.chance(50), selectors: d.chance(25), staysReady: d.chance(20), growing: d.chance(10),
		defects: pick(d, 0, 0, 0, 10, 20, 40), away: d.chance(30),
		aborts: d.chance(50), patient: d.chance(60), restores: d.chance(25), erases: d.chance(50),
	}
	s.undoes = s.aborts && d.chance(30)
	s.noRecord, s.surge = s.steers && d.chance(25), !s.steers && d.chance(35)
	if !s.steers && d.chance(20) {
		s.owner = schema.GroupVersionKind{Group: "example.com", Version: "v1", Kind: "Agent"}
	}
	return s
}

// amount is a number or a percentage of nodes. Empty means none.
type amount string

func (a amount) of(nodes int) int {
	digits, isPercentage := strings.CutSuffix(string(cmp.Or(a, "0")), "%")
	n := must(strconv.Atoi(digits))
	if isPercentage {
		return (n*nodes + 99) / 100
	}
	return n
}

func (a amount) isPercentage() bool { return strings.HasSuffix(string(a), "%") }

func (a amount) render() *intstr.IntOrString {
	if a == "" {
		return nil
	}
	value := intstr.Parse(string(a))
	return &value
}

// A stage has a size or a label.
type stage struct {
	size     amount
	wave     string
	perLabel string // zone or rack; empty means one pool
	canary   bool
	step     bool // it is one of the steps, which are canaries too
}

// rules is a rollout policy as the user and the checker understand it.
type rules struct {
	name                                   string
	stages                                 []stage
	partition, maxUnavailable, tolerate    amount
	perZone, bake, maxFailed, deadline     int
	closes, opens                          int // the time window; equal without one
	manual, rollback, skipDown, keepStable bool
	keepSpec                               bool

	// Only TestMethods sets these fields.
	analysis, prePull, gate, inPlace bool
	countCordoned                    bool
	zoneShare                        amount
	canarySelector, waveSelectors    bool // the policy has these fields instead of labels
	days, timeZone                   bool // the window has these fields, which do not move it
}

func (c *cluster) anyRules() rules {
	r := rules{
		partition: pick[amount](c.dice, "", "", "", "", "", "2", "50%"), maxUnavailable: pick[amount](c.dice, "99", "99", "99", "1", "25%"),
		perZone: pick(c.dice, 0, 0, 0, 1), maxFailed: c.IntN(3), deadline: 5 * minute,
		rollback: c.chance(50), skipDown: c.chance(50), keepStable: !c.steers && c.chance(50), keepSpec: c.chance(50),
	}
	r.tolerate = pick[amount](c.dice, "", "", "", "", "", "0", "1", "2", "20%", "40%")
	if r.tolerate == "20%" && !c.methods && c.chance(50) { // less than one node, unless it is rounded up
		r.tolerate = "10%"
	}
	if r.maxFailed > 0 {
		r.deadline = 3 * minute
	}
	if c.chance(20) {
		r.closes = c.IntN(25) * minute
		r.opens = r.closes + 10*minute
	}
	if c.chooseStages(&r); c.methods {
		c.chooseMoreRules(&r)
	}
	return r
}

func (c *cluster) chooseStages(r *rules) {
	one := stage{size: "1", canary: true}
	r.stages = pick(c.dice, [][]stage{
		nil,
		{one},
		{one},
		{{size: "2", canary: true}},
		{{size: "25%", canary: true}},
		{{size: "1", canary: true, perLabel: pick(c.dice, "zone", "rack")}},
		{{size: pick[amount](c.dice, "1", "2", "40%"), canary: true, perLabel: "zone"}, {wave: "2"}},
		{{wave: "1", canary: true}},
		{{wave: "1"}, {wave: "2"}},
		{one, {wave: "2"}, {wave: "3"}},
		{{wave: "3", canary: true}, {wave: "2"}},
	}...)
	if c.custom && c.chance(50) {
		r.stages = []stage{one, {size: "50%"}}
	}
	if r.manual, r.bake = false, 0; c.methods {
		c.chooseSteps(r)
	}
	if r.stages != nil {
		r.manual, r.bake = c.chance(50), pick(c.dice, 0, 4*minute)
	}
}

// render returns a Spec and no YAML, because parsing would take most of the time.
func (r *rules) render() policy.Spec {
	s := policy.Spec{SkipDownNodes: r.skipDown, KeepStable: r.keepStable, Partition: r.partition.render(), MaxUnavailable: r.maxUnavailable.render()}
	s.TolerateFailed, s.KeepSpec = r.tolerate.render(), r.keepSpec
	for _, st := range r.stages {
		switch selector := map[string]string{"wave": st.wave}; {
		case st.step:
			s.Steps = append(s.Steps, *st.size.render())
		case st.canary && st.wave == "":
			s.Canary = &policy.CanarySpec{Nodes: st.size.render(), PerLabel: st.perLabel}
		case st.canary:
			s.Canary = &policy.CanarySpec{NodeSelector: selector}
		case st.wave != "":
			s.Waves = append(s.Waves, selector)
		}
	}
	if r.perZone > 0 {
		s.PerGroup = &policy.GroupSpec{NodeLabel: "zone", MaxUnavailable: r.perZone}
	}
	if r.bake > 0 {
		s.BakeTime = &metav1.Duration{Duration: duration(r.bake)}
	}
	if r.manual {
		s.Approval = policy.Manual
	}
	if r.closes != r.opens {
		s.Window = &policy.Window{Start: at(r.opens).Format("15:04"), End: at(r.closes).Format("15:04")}
	}
	if r.maxFailed > 0 {
		s.MaxFailed = &policy.FailureSpec{Pods: r.maxFailed, Deadline: metav1.Duration{Duration: duration(r.deadline)}, Rollback: r.rollback}
	}
	return r.withMethods(s)
}

const customBudget = 2

// renderCustom returns a policy in Go. It holds back single nodes, has a budget, and adds the stages that a Spec cannot describe.
func (r *rules) renderCustom() rollout.Policy {
	p := rollout.Policy{
		Node: func(n *corev1.Node, _ []rollout.Pod, _ time.Time) rollout.Terms {
			if n.Labels["held"] == "true" {
				return rollout.Terms{Wait: "Held"}
			}
			return rollout.Terms{}
		},
		Update: func(rollout.Progress, time.Time) rollout.Pace { return rollout.Pace{Budget: customBudget} },
	}
	for _, st := range r.stages {
		if !st.canary && st.wave == "" {
			p.Rules.Stages = append(p.Rules.Stages, &rollout.Stage{Nodes: *st.size.render()})
		}
	}
	return p
}
