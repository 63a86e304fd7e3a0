package plantest

import (
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/explain"
	"github.com/daemonplan/daemonplan/daemonset/internal/refusal"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// This file decides which text the library has written. In doubt, a text is the user's, and must match exactly.

// markPlan returns a copy of a plan with marks around the sentences of the library.
func markPlan(plan daemonset.Plan) daemonset.Plan {
	plan.Events = changeEach(plan.Events, func(e *daemonset.Event) {
		if isLibraryEvent(e, plan.Rollout) {
			e.Note = prose(e.Note)
		}
	})
	if plan.Rollback != nil && plan.Rollback.Event.Reason == daemonset.EventRolledBack {
		rollback := *plan.Rollback
		rollback.Event.Note = evidence(rollback.Event.Note) // only the note has the reason for the rollback
		plan.Rollback = &rollback
	}
	plan.Warnings = changeEach(plan.Warnings, markWarning)
	plan.Nodes = changeEach(plan.Nodes, func(n *daemonset.NodeReport) {
		n.Placement.Findings = changeEach(n.Placement.Findings, markFinding)
	})
	return plan
}

// changeEach returns a changed copy of a list.
func changeEach[E any](list []E, change func(*E)) []E {
	list = slices.Clone(list)
	for i := range list {
		change(&list[i])
	}
	return list
}

func isLibraryEvent(e *daemonset.Event, r *daemonset.Rollout) bool {
	switch e.Reason {
	case daemonset.EventSelectingAll, daemonset.EventFailedDaemonPod, daemonset.EventSucceededDaemonPod, daemonset.EventFailedPlacement,
		daemonset.EventInvalidPolicy, daemonset.EventUnknownTemplateFields, string(daemonset.UnreadableRecord), "HandedBack":
		return true
	default: // steering reports each phase with the message of its conditions
		return r != nil && e.Note == r.Message
	}
}

func markWarning(w *daemonset.Warning) {
	switch w.Reason {
	case daemonset.PodOnMissingNode, daemonset.UnknownTemplateFields: // the detail consists of names
	case daemonset.InvalidPolicy:
		w.Detail = withProse(w.Detail, policyErrorIn(w.Detail))
	default:
		if _, known := explain.OfReason(w.Reason); known {
			w.Detail = prose(w.Detail)
		}
	}
}

func markFinding(f *placement.Finding) {
	if _, known := explain.OfCode(f.Code); known {
		f.Detail = evidence(f.Detail)
	}
}

// markRefusal returns the text of a command's error, with marks around the part from package control.
func markRefusal(err error) string {
	if refused := (*refusal.Error)(nil); errors.As(err, &refused) {
		line, _, _ := strings.Cut(refused.Error(), "\n") // files are compared line by line
		return withProse(err.Error(), line)
	}
	return err.Error()
}

// policyErrors has a function for each set of annotations that this package has seen. The function returns the result of errorsOf.
var policyErrors sync.Map //nolint:gochecknoglobals // a plan does not show who wrote an error, and an entry is true for every test

func rememberPolicy(ds *appsv1.DaemonSet) {
	key, _ := json.Marshal([]any{ds.Annotations, ds.Spec.UpdateStrategy}) // cannot fail for these types
	if _, seen := policyErrors.Load(string(key)); !seen {
		annotations, strategy := maps.Clone(ds.Annotations), *ds.Spec.UpdateStrategy.DeepCopy()
		policyErrors.Store(string(key), sync.OnceValue(func() []string { return errorsOf(annotations, strategy) }))
	}
}

// errorsOf returns the errors that the library gives if it reads any annotation of a DaemonSet as the policy.
func errorsOf(annotations map[string]string, strategy appsv1.DaemonSetUpdateStrategy) []string {
	var texts []string
	ds := DaemonSet("demo/agent")
	ds.Annotations, ds.Spec.UpdateStrategy = annotations, strategy
	s := daemonset.Snapshot{Objects: daemonset.Objects{DaemonSet: ds}, Now: Now()}
	for _, key := range slices.Sorted(maps.Keys(annotations)) {
		for _, steers := range []bool{false, true} {
			o := daemonset.Options{Policy: policy.FromAnnotation(key), Steer: steers}
			plan, _ := daemonset.Compute(s, o) // an invalid DaemonSet has no warnings
			for _, w := range plan.Warnings {
				if w.Reason == daemonset.InvalidPolicy {
					texts = append(texts, w.Detail)
				}
			}
		}
	}
	return texts
}

// policyErrorIn returns the longest known error that a text contains. It is empty if a user's function has written the text.
func policyErrorIn(text string) (longest string) {
	for _, value := range policyErrors.Range {
		list, _ := value.(func() []string)
		for _, known := range list() {
			if len(known) > len(longest) && strings.Contains(text, known) {
				longest = known
			}
		}
	}
	return longest
}
