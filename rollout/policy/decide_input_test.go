package policy_test

import (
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
		"PrePull":            {policy.PrePull(), always},
		"InPlace":            {policy.InPlace(), always},
		"Approval":           {policy.Approval("good"), ofUpdatedPods},
		"Bake":               {policy.Bake(time.Minute), ofUpdatedPods},
		"MaxFailed":          {policy.MaxFailed(1, time.Minute, false), ""}, // it does not read an available pod
		"CanaryPerLabel":     {policy.CanaryPerLabel("name", intstr.FromInt32(1)), always},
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
		"an unready pod without its Object": {policy.MaxFailed(1, time.Minute, false), func(in *rollout.Input) {
			in.Nodes[0].Pods[0].Health, in.Nodes[0].Pods[0].Object, in.Budget.MaxUnavailable = rollout.NotReady, nil, 2
		}},
	} {
		in := afterCanary(tt.give)
		tt.change(&in)
		assert.Equal(t, []string{"wait b IncompleteInput"}, lines(rollout.Decide(in)), name)
	}
}

func afterCanary(p rollout.Policy) rollout.Input {
	node := func(name string, pod rollout.Pod) rollout.Node {
		object := newNode(name, metav1.Time{}, map[string]string{"name": name})
		return rollout.Node{Name: name, Object: object, Eligible: true, Pods: []rollout.Pod{pod}}
	}
	return rollout.Input{Policy: p, Desired: 2, Budget: rollout.Budget{MaxUnavailable: 1}, Now: noon, Nodes: []rollout.Node{
		node("a", withRevision(newPod(true, rollout.Available, ago(time.Hour)), "good")),
		node("b", newPod(false, rollout.Available, ago(time.Hour))),
	}}
}
