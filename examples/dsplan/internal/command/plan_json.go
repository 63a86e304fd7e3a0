package command

import (
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/placement"
	appsv1 "k8s.io/api/apps/v1"
)

// planJSON is the JSON output of the command plan for a DaemonSet. All fields without omitempty are always present, and lists
// are never null.
type planJSON struct {
	DaemonSet     string                  `json:"daemonSet"`
	Revision      revisionJSON            `json:"revision"`
	Creates       []changeJSON            `json:"creates"`
	Deletes       []changeJSON            `json:"deletes"`
	Lost          []string                `json:"lost,omitempty"` // nodes that lose the daemon
	Pulls         []changeJSON            `json:"pulls,omitempty"`
	Requests      []daemonset.GateRequest `json:"requests,omitempty"`
	Updates       []daemonset.PodUpdate   `json:"updates,omitempty"`
	Adopts        []string                `json:"adopts"`
	Releases      []string                `json:"releases"`
	Relabels      []string                `json:"relabels"`
	Status        appsv1.DaemonSetStatus  `json:"status"`
	StatusChanged bool                    `json:"statusChanged"`
	Events        []eventJSON             `json:"events"`
	Deferred      deferredJSON            `json:"deferred"`
	RequeueAfter  string                  `json:"requeueAfter"`
	Nodes         []nodeJSON              `json:"nodes"`
	Rollout       *daemonset.Rollout      `json:"rollout,omitempty"`
	Error         string                  `json:"error,omitempty"`
}

type revisionJSON struct {
	Name    string   `json:"name"`
	Hash    string   `json:"hash"`
	Number  int64    `json:"number"`
	Action  string   `json:"action"` // none, create or update
	Deletes []string `json:"deletes"`
}

// changeJSON is the creation or deletion of a pod.
type changeJSON struct {
	Pod    string           `json:"pod,omitempty"` // empty for new pods
	Node   string           `json:"node"`
	Reason daemonset.Reason `json:"reason"`
}

type eventJSON struct {
	Type    string `json:"type"`
	Reason  string `json:"reason"`
	Message string `json:"message"`
}

type deferredJSON struct {
	Creates int `json:"creates"`
	Deletes int `json:"deletes"`
}

type nodeJSON struct {
	Name     string                `json:"name"`
	Decision string                `json:"decision"`
	Reason   daemonset.Reason      `json:"reason"`
	Findings []placement.Finding   `json:"findings"`
	Method   *daemonset.NodeMethod `json:"method,omitempty"`
	Analysis string                `json:"analysis,omitempty"`
}

func planToJSON(p planned) planJSON {
	plan := p.plan
	result := planJSON{
		DaemonSet: p.name,
		Rollout:   plan.Rollout,
		Revision:  revisionToJSON(plan),
		Creates: each(plan.Creates, func(c daemonset.PodCreate) changeJSON {
			return changeJSON{Node: c.Node, Reason: c.Reason}
		}),
		Deletes: each(plan.Deletes, func(d daemonset.PodDelete) changeJSON {
			return changeJSON{Pod: d.Pod.Name, Node: d.Node, Reason: d.Reason}
		}),
		Pulls: each(plan.Pulls, func(pull daemonset.PodPull) changeJSON {
			return changeJSON{Pod: pull.Pod.Name, Node: pull.Node, Reason: daemonset.Pulling}
		}),
		Lost:          plan.LostNodes(),
		Requests:      plan.Requests,
		Updates:       plan.Updates,
		Adopts:        []string{},
		Releases:      []string{},
		Relabels:      each(plan.Relabels, func(l daemonset.Relabel) string { return l.Pod.Name }),
		StatusChanged: plan.Status != nil,
		Events: each(plan.Events, func(e daemonset.Event) eventJSON {
			return eventJSON{Type: e.Type, Reason: e.Reason, Message: e.Note}
		}),
		Deferred: deferredJSON(plan.Deferred),
		Nodes: each(plan.Nodes, func(n daemonset.NodeReport) nodeJSON {
			findings := append([]placement.Finding{}, n.Placement.Findings...)
			return nodeJSON{Name: n.Name, Decision: n.Placement.Decision.String(), Reason: n.Reason, Findings: findings, Method: n.Method, Analysis: string(n.Analysis)}
		}),
	}
	for _, claim := range plan.Claims {
		if claim.Adopt {
			result.Adopts = append(result.Adopts, claim.Ref.Name)
		} else {
			result.Releases = append(result.Releases, claim.Ref.Name)
		}
	}
	switch {
	case p.err != nil:
		result.Error = shorten(p.err)
	case plan.Status != nil:
		result.Status = *plan.Status
	default:
		result.Status = p.snapshot.Objects.DaemonSet.Status
	}
	if !plan.NextChange.IsZero() {
		result.RequeueAfter = plan.NextChange.Sub(p.snapshot.Now).String()
	}
	return result
}

func revisionToJSON(plan daemonset.Plan) revisionJSON {
	current := plan.Revision
	result := revisionJSON{Name: current.Name, Hash: current.Hash, Number: current.Number, Action: "none", Deletes: []string{}}
	for _, change := range plan.Revisions {
		switch {
		case change.Op == daemonset.DeleteRevision:
			result.Deletes = append(result.Deletes, change.Revision.Name)
		case change.Revision.Name == current.Name && !change.OnlyRecord():
			result.Action = string(change.Op)
		}
	}
	return result
}
