package policy_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// TestDecideWithIncompleteInput takes each part of the input away from each policy. Node a is a canary that has long been available.
func TestDecideWithIncompleteInput(t *testing.T) {
	const oldPod, canaryPod, oldNode, canaryNode = "outdated pod", "updated pod", "outdated node", "updated node"
	omissions := map[string]func(in *rollout.Input){
		"nothing":  func(*rollout.Input) {},
		canaryPod:  func(in *rollout.Input) { in.Nodes[0].Pods[0].Object = nil },
		canaryNode: func(in *rollout.Input) { in.Nodes[0].Object = nil },
		oldPod:     func(in *rollout.Input) { in.Nodes[1].Pods[0].Object = nil },
		oldNode:    func(in *rollout.Input) { in.Nodes[1].Object = nil },
	}
	const always, ofUpdatedPods, ofNodes = "nothing" + oldPod + canaryPod + oldNode + canaryNode, canaryPod + canaryNode, oldNode + canaryNode
	for name, tt := range map[string]struct {
		give         rollout.Policy
		waitsWithout string
	}{
		"Canary":             {policy.Canary(1), ""},
		"MaxUnavailable":     {policy.MaxUnavailable(1), ""},
		"SkipDown":           {policy.SkipDown(), ""},
		"Analysis":           {policy.Analysis(), always},
		"Gate":               {policy.Gate("example.com/gate"), always},
		"PrePull":            {policy.PrePull(), ""},
		"InPlace":            {policy.InPlace(), ""},
		"Approval":           {policy.Approval("good"), ofUpdatedPods},
		"Bake":               {policy.Bake(time.Minute), ofUpdatedPods},
		"MaxFailed":          {policy.MaxFailed(1, time.Minute, false), ""}, // it does not read an available pod
		"CanaryPerLabel":     {policy.CanaryPerLabel("name", intstr.FromInt32(1)), ""},
		"CanaryNodes":        {policy.CanaryNodes(selector("name", "a")), ofNodes},
		"Waves":              {policy.Waves(selector("name", "a")), ofNodes},
		"PerGroup":           {policy.PerGroup("name", 1), ofNodes},
		"Skip":               {policy.Skip(selector("name", "c")), ofNodes},
		"CountCordoned":      {policy.CountCordoned(), ofNodes},
		"rules for approval": {rollout.Policy{Rules: rollout.Rules{Approval: &rollout.Approval{}}}, always},
		"rules for stages":   {rollout.Policy{Rules: rollout.Rules{Stages: []*rollout.Stage{{Canary: true}}}}, always},
	} {
		policies := []rollout.Policy{tt.give}
		if !strings.HasPrefix(name, "rules") {
			policies = append(policies, rollout.All(policy.Canary(1), tt.give))
		}
		for omitted, omit := range omissions {
			for _, p := range policies {
				in, want := afterCanary(p), "delete b Outdated"
				if omit(&in); strings.Contains(tt.waitsWithout, omitted) {
					want = "wait b IncompleteInput"
				}
				assert.Equal(t, []string{want}, lines(rollout.Decide(in)), "%s without %s", name, omitted)
			}
		}
	}
}

func TestDecideWithOtherGaps(t *testing.T) {
	withAttempt := func(in *rollout.Input) {
		in.Attempt = &rollout.Attempt{Hashes: []string{"good"}, Rules: in.Policy.Rules}
		in.Nodes[0].Pods[0].Attempt, in.Nodes[1].Pods[0].Attempt = in.Attempt, in.Attempt
	}
	skip, analysis := policy.Skip(selector("name", "b")), rollout.All(policy.Canary(1), policy.Analysis())
	for name, tt := range map[string]struct {
		give   rollout.Policy
		change func(*rollout.Input)
	}{
		"an Attempt sends no request to a gate": {policy.Gate("example.com/gate"), withAttempt},
		"an Attempt without the rules":          {analysis, func(in *rollout.Input) { in.Attempt = &rollout.Attempt{} }},
		"an Attempt without a pod":              {policy.Canary(1), func(in *rollout.Input) { withAttempt(in); in.Nodes[0].Pods[0].Object = nil }},
		"an Attempt without a node":             {skip, func(in *rollout.Input) { withAttempt(in); in.Nodes[1].Object = nil }},
		"Eligible is not set":                   {skip, func(in *rollout.Input) { in.Nodes[1].Eligible, in.Nodes[1].Object = false, nil }},
		"no node is eligible":                   {policy.Canary(1), func(in *rollout.Input) { in.Nodes[0].Eligible, in.Nodes[1].Eligible = false, false }},
		"no node is eligible or has an Object": {skip, func(in *rollout.Input) {
			in.Nodes[0].Eligible, in.Nodes[1].Eligible, in.Nodes[0].Object, in.Nodes[1].Object = false, false, nil, nil
			in.Nodes[1].Pods[0].Health = rollout.NotReady
		}},
		"an unready pod without its Object": {policy.MaxFailed(1, time.Minute, false), func(in *rollout.Input) {
			in.Nodes[0].Pods[0].Health, in.Nodes[0].Pods[0].Object, in.Budget.MaxUnavailable = rollout.NotReady, nil, 2
		}},
	} {
		in := afterCanary(tt.give)
		tt.change(&in)
		assert.Equal(t, []string{"wait b IncompleteInput"}, lines(rollout.Decide(in)), name)
	}
}

// TestDecideFinishesUpdate plays an update, and the undo of a release that has broken all pods. Each node is a pool of its own.
func TestDecideFinishesUpdate(t *testing.T) {
	for name, tt := range map[string]struct {
		give                 rollout.Policy
		wantUpdate, wantUndo []int // the deletes of each call
	}{
		"no policy":      {rollout.Policy{}, []int{2, 2}, []int{4}},
		"PrePull":        {policy.PrePull(), []int{2, 2}, []int{4}},
		"InPlace":        {policy.InPlace(), []int{2, 2}, []int{4}},
		"CanaryPerLabel": {policy.CanaryPerLabel("name", intstr.FromInt32(1)), []int{1, 2, 1}, []int{1, 3}},
		"Gate":           {rollout.All(policy.PrePull(), policy.Gate("example.com/gate")), nil, nil},
		"Approval":       {rollout.All(policy.PrePull(), policy.Canary(1), policy.Approval()), []int{1}, []int{1}},
		"Bake":           {rollout.All(policy.InPlace(), policy.Canary(1), policy.Bake(2*time.Hour)), []int{1}, []int{1}},
	} {
		assert.Equal(t, tt.wantUpdate, deletesByCall(tt.give, rollout.Available), name)
		assert.Equal(t, tt.wantUndo, deletesByCall(tt.give, rollout.NotReady), name)
	}
}

// deletesByCall updates four nodes with a budget of two, until Decide deletes no more pods.
func deletesByCall(p rollout.Policy, old rollout.Health) (counts []int) {
	in, names := rollout.Input{Policy: p, Desired: 4, Budget: rollout.Budget{MaxUnavailable: 2}, Now: noon}, []string{"a", "b", "c", "d"}
	for _, name := range names {
		in.Nodes = append(in.Nodes, eligibleNode(name, newPod(false, old, ago(time.Hour))))
	}
	for deletes := rollout.Decide(in).Deletes; deletes != nil; deletes = rollout.Decide(in).Deletes {
		counts = append(counts, len(deletes))
		for _, d := range deletes {
			in.Nodes[slices.Index(names, d.Node)].Pods[0] = newPod(true, rollout.Available, ago(time.Hour))
		}
	}
	return counts
}

func TestDecideBesideDeletedNode(t *testing.T) {
	const next = "delete b Outdated"
	for name, p := range map[string]rollout.Policy{
		"CanaryNodes":   policy.CanaryNodes(selector("name", "a")),
		"Waves":         policy.Waves(selector("name", "a")),
		"PerGroup":      policy.PerGroup("name", 1),
		"Skip":          policy.Skip(selector("name", "c")),
		"CountCordoned": policy.CountCordoned(),
	} {
		for _, tt := range []struct {
			give   rollout.Pod
			budget int // as without a policy, a deleted node without an available pod uses one
			want   []string
		}{
			{rollout.Pod{Terminating: true}, 2, []string{next}},
			{rollout.Pod{Health: rollout.NotReady}, 2, []string{next, "delete gone OutdatedUnavailable"}},
			{rollout.Pod{Health: rollout.Available}, 1, []string{next, "wait gone IncompleteInput"}},
			{rollout.Pod{Health: rollout.Available, Updated: true}, 1, []string{next}},
		} {
			in := afterCanary(p)
			in.Budget.MaxUnavailable, in.Nodes = tt.budget, append(in.Nodes, rollout.Node{Name: "gone", Pods: []rollout.Pod{tt.give}})
			assert.Equal(t, tt.want, lines(rollout.Decide(in)), "%s with %+v", name, tt.give)
		}
	}
}

// A user's own window need not say when it opens.
func TestUpdateNeverGetsZeroTime(t *testing.T) {
	for _, attempt := range []*rollout.Attempt{nil, {Hashes: []string{"good"}}} {
		in := afterCanary(rollout.Policy{Update: func(_ rollout.Progress, now time.Time) rollout.Pace {
			assert.Equal(t, noon, now)
			return rollout.Pace{Partition: rollout.AllNodes, Reason: rollout.OutsideWindow}
		}})
		in.Attempt = attempt
		assert.Equal(t, []string{"wait b OutsideWindow"}, lines(rollout.Decide(in)))
	}
}

func eligibleNode(name string, pod rollout.Pod) rollout.Node {
	object := newNode(name, metav1.Time{}, map[string]string{"name": name})
	return rollout.Node{Name: name, Object: object, Eligible: true, Pods: []rollout.Pod{pod}}
}

func afterCanary(p rollout.Policy) rollout.Input {
	return rollout.Input{Policy: p, Desired: 2, Budget: rollout.Budget{MaxUnavailable: 1}, Now: noon, Nodes: []rollout.Node{
		eligibleNode("a", withRevision(newPod(true, rollout.Available, ago(time.Hour)), "good")),
		eligibleNode("b", newPod(false, rollout.Available, ago(time.Hour))),
	}}
}
