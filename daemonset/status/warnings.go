package status

import (
	"cmp"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/daemonset/steer"
)

const invalidPolicy = "the rollout policy is invalid: "

// givenUpText names the release that was given up; empty if there is none.
func (e *evaluation) givenUpText() string { return cmp.Or(inspect.GivenUp(e.plan.Rollout), e.givenUp) }

// warnings returns the warnings of the plan that matter for an update.
func (e *evaluation) warnings() []string {
	var texts []string
	if e.plan.Rollout == nil && steer.FollowerOf(e.ds) == steer.ByNobody {
		if _, note := steer.Assume(e.ds, e.options.Plan); note != "" {
			texts = append(texts, "no program follows the rollout policy")
		}
	}
	for _, w := range e.plan.Warnings {
		switch w.Reason {
		case daemonset.InvalidPolicy:
			texts = append(texts, invalidPolicy+plain.Clip(w.Detail))
		case daemonset.InvalidOrder:
			texts = append(texts, "an order is ignored: "+plain.Clip(w.Detail))
		case daemonset.UnknownTemplateFields:
			texts = append(texts, "upgrade this program, because it does not know "+plain.Clip(w.Detail))
		default:
		}
	}
	return texts
}
