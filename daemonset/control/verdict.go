package control

import (
	"cmp"
	"encoding/json"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/daemonset/internal/refusal"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout"
)

// PodPatch is a JSON merge patch for a pod, with its UID as a precondition. Passing also needs an unchanged resource version.
// Failing does not, because the status of a crashing pod changes often.
type PodPatch struct {
	Name  string
	Patch []byte
}

// Verdict gives the result of an analysis. Unless expected is empty, it must be the current attempt as HASH/NUMBER.
//
// Passing changes the failed verdicts if there are any, and otherwise needs a stage that awaits it. Failing applies to the
// pods that await a verdict, or else to all updated pods.
func Verdict(s daemonset.Snapshot, passed bool, expected string) (Change, error) { //nolint:revive // passed is the verdict
	plan, err := planOf(s)
	if err != nil {
		return Change{}, err
	}
	ds, attempt := s.Objects.DaemonSet, fmt.Sprintf("%s/%d", plan.Revision.Hash, plan.Revision.Number)
	switch err := cmp.Or(checkFollowed(ds), policyError(&plan), checkNotRejected(plan.Rollout)); {
	case err != nil:
		return Change{}, err
	case cmp.Or(expected, attempt) != attempt:
		return Change{}, refusal.Errorf("the current attempt is %s, not %.80q; no verdict was given", attempt, expected)
	case plan.Rollout == nil, specOf(ds).Analysis == "" && !steer.HasOwnPolicy(ds):
		return Change{}, refusal.New("a verdict has no effect, because the rollout policy lacks analysis: external")
	case plan.Rollout.WayBack:
		return Change{}, refusal.Errorf("attempt %s takes no verdict, because it is complete or its revision was stable", attempt)
	}
	pods := judgedPods(s, &plan, passed)
	if len(pods) == 0 {
		return Change{}, refusal.Errorf("no pods of attempt %s await this verdict; its phase is %s", attempt, plan.Rollout.Phase)
	}
	word, labels := "failed", object{rollout.FailedLabel: plan.Revision.Hash, rollout.PassedLabel: nil}
	if passed {
		word, labels = "passed", object{rollout.PassedLabel: plan.Revision.Hash, rollout.FailedLabel: nil}
	}
	c := newChange(ds, fmt.Sprintf("Attempt %s has %s on %s.", attempt, word, plain.Count(len(pods), "pod")))
	for _, pod := range pods {
		metadata := object{"uid": pod.UID, "labels": labels}
		if passed {
			metadata["resourceVersion"] = pod.ResourceVersion
		}
		patch, _ := json.Marshal(object{"metadata": metadata}) // only strings
		c.Pods = append(c.Pods, PodPatch{Name: pod.Name, Patch: patch})
	}
	return c, nil
}

func judgedPods(s daemonset.Snapshot, plan *daemonset.Plan, passed bool) []*corev1.Pod {
	pods, r := updatedPods(s, plan), plan.Rollout
	failed, awaiting := pods[rollout.AnalysisFailed], pods[rollout.AwaitingAnalysis]
	if steer.HasOwnPolicy(s.Objects.DaemonSet) {
		failed, awaiting = byLabels(pods[""], plan)
		pods = nil // the policy can lack an analysis
	}
	switch {
	case !passed && len(failed)+len(awaiting) == 0:
		return pods[""]
	case !passed:
		return append(failed, awaiting...)
	case len(failed) > 0:
		return failed
	case r.Phase == rollout.AwaitingAnalysis, hidesStage(r) && r.Baked+len(awaiting) == r.Members:
		return awaiting
	}
	return nil
}

// byLabels finds the failed and the awaiting pods without the policy.
func byLabels(updated []*corev1.Pod, plan *daemonset.Plan) (failed, awaiting []*corev1.Pod) {
	for _, pod := range updated {
		if hash := plan.Revision.Hash; pod.Labels[rollout.FailedLabel] == hash {
			failed = append(failed, pod)
		} else if pod.Labels[rollout.PassedLabel] != hash && plan.Rollout.Phase == rollout.AwaitingAnalysis {
			awaiting = append(awaiting, pod)
		}
	}
	return failed, awaiting
}

// updatedPods returns the live updated pods by the state of their analysis.
func updatedPods(s daemonset.Snapshot, plan *daemonset.Plan) map[rollout.Phase][]*corev1.Pod {
	index, pods := inspect.NewIndex(s, *plan), map[rollout.Phase][]*corev1.Pod{}
	for _, n := range plan.Nodes {
		for _, pod := range n.Pods {
			if pod.Updated && pod.State == daemonset.Live {
				pods[n.Analysis] = append(pods[n.Analysis], index.Pods[pod.Ref])
			}
		}
	}
	return pods
}
