package scenarios_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout"
)

// describe shows what has happened in a story, and the next plan. Hashes appear as images, digests as nodes, and times as the
// time since the story began.
func (s *story) describe(plan daemonset.Plan) string {
	var text strings.Builder
	line := func(name string, parts ...string) {
		if content := strings.Join(parts, "; "); content != "" {
			fmt.Fprintf(&text, "%-8s %s\n", name, content)
		}
	}
	line("so far", s.history()...)
	line("at "+s.since(s.now), changesOf(plan)...)
	line("nodes", s.describeNodes(plan)...)
	if r := plan.Rollout; r != nil {
		line("status", r.String())
		rest := *r
		rest.Message, rest.Next = "", daemonset.NextStep{}
		line("account", compact(rest, "phase", "message", "method", "stages", "steered", "leftOut", "needHelp"))
	}
	line("record", compact(s.recordAfter(plan), "version", "stages", "release", "stableRelease", "previousRelease", "rejectedReleases"))
	for _, w := range plan.Warnings {
		line("warning", string(w.Reason))
	}
	for _, e := range plan.Events {
		line("event", e.Reason)
	}
	return s.readable(text.String(), plan)
}

// history lists the writes of pods, such as "10s delete n00".
func (s *story) history() (list []string) {
	for i, w := range s.writes {
		if i > 0 && s.writes[i-1].at.Equal(w.at) {
			list[len(list)-1] += ", " + w.text
		} else {
			list = append(list, s.since(w.at)+" "+w.text)
		}
	}
	return list
}

func changesOf(plan daemonset.Plan) (list []string) {
	for _, c := range plan.Creates {
		text := "create " + c.Node + " " + plan.Pod(c).Spec.Containers[0].Image
		if c.Stable != nil {
			text += " or else " + c.Stable.Spec.Containers[0].Image
		}
		list = append(list, text)
	}
	for _, d := range plan.Deletes {
		list = append(list, "delete "+d.Node+" ("+string(d.Reason)+")")
	}
	for _, p := range plan.Pulls {
		list = append(list, "pull "+p.Node)
	}
	for _, r := range plan.Requests {
		list = append(list, verbOf(r)+" "+r.Node)
	}
	for _, u := range plan.Updates {
		list = append(list, "patch "+u.Node)
	}
	for _, c := range plan.Revisions {
		list = append(list, string(c.Op)+" "+c.Revision.Name)
	}
	if plan.Rollback != nil {
		list = append(list, "roll back to "+plan.Rollback.Revision.Name)
	}
	if len(list) == 0 {
		list = []string{"nothing"}
	}
	if !plan.NextChange.IsZero() {
		list = append(list, "next change "+plan.NextChange.Format(time.RFC3339))
	}
	return list
}

// describeNodes shows the images and the reason of each node. Nodes with the same text share an entry.
func (s *story) describeNodes(plan daemonset.Plan) (list []string) {
	var texts []string
	nodes := map[string][]string{}
	for _, n := range plan.Nodes {
		var words []string
		for _, p := range s.podsOn(n.Name) {
			words = append(words, p.Spec.Containers[0].Image)
		}
		words = append(words, string(n.Reason), string(n.Analysis))
		if n.Exempt {
			words = append(words, "exempt")
		}
		text := strings.Join(strings.Fields(strings.Join(words, " ")), " ")
		if nodes[text] = append(nodes[text], n.Name); len(nodes[text]) == 1 {
			texts = append(texts, text)
		}
	}
	for _, text := range texts {
		list = append(list, strings.TrimSpace(strings.Join(nodes[text], ",")+" "+text))
	}
	return list
}

// recordAfter returns the record of the current revision after the plan; nil if there is none.
func (s *story) recordAfter(plan daemonset.Plan) *rollout.Record {
	revisions := s.planner.Snapshot().Objects.Revisions
	for _, c := range plan.Revisions {
		revisions = append(revisions, c.Revision)
	}
	for _, r := range slices.Backward(revisions) {
		if record, err := rollout.ParseRecord([]byte(r.Annotations[daemonset.RecordAnnotation])); r.Name == plan.Revision.Name && err == nil {
			return &record
		}
	}
	return nil
}

// compact returns the JSON fields of a value without quotes, and without some keys.
func compact(value any, without ...string) string {
	var fields map[string]json.RawMessage
	text, _ := json.Marshal(value)
	_ = json.Unmarshal(text, &fields)
	var list []string
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		if !slices.Contains(without, key) {
			list = append(list, key+"="+strings.ReplaceAll(string(fields[key]), `"`, ""))
		}
	}
	return strings.Join(list, " ")
}

var timestamp = regexp.MustCompile(`\d{4}-\d\d-\d\dT[\d:]+Z`)

func (s *story) readable(text string, plan daemonset.Plan) string {
	for _, c := range plan.Revisions {
		s.nameRevision(c.Revision)
	}
	for hash, image := range s.images {
		text = strings.ReplaceAll(text, hash, image)
	}
	for _, node := range s.named {
		digest, _ := rollout.DigestOf(node).MarshalText()
		text = strings.ReplaceAll(text, string(digest), node)
	}
	return timestamp.ReplaceAllStringFunc(text, func(stamp string) string {
		at, _ := time.Parse(time.RFC3339, stamp)
		return s.since(at)
	})
}

func (s *story) since(t time.Time) string {
	if s.began.Sub(t) > time.Hour {
		return "yesterday"
	}
	return strings.Replace(t.Sub(s.began).String(), "m0s", "m", 1)
}

func (s *story) nameRevisions() {
	for _, r := range s.planner.Snapshot().Objects.Revisions {
		s.nameRevision(r)
	}
}

// nameRevision names a revision after its image. Later ones with the same image get more and more primes, as in v2'.
func (s *story) nameRevision(r *appsv1.ControllerRevision) {
	hash := r.Labels[appsv1.ControllerRevisionHashLabelKey]
	if s.images[hash] != "" {
		return
	}
	var ds appsv1.DaemonSet
	_ = json.Unmarshal(r.Data.Raw, &ds)
	name := ds.Spec.Template.Spec.Containers[0].Image
	for s.hashOf(name) != "" {
		name += "'"
	}
	s.images[hash] = name
}

// hashOf is empty if no revision has the name.
func (s *story) hashOf(name string) string {
	for hash, other := range s.images {
		if other == name {
			return hash
		}
	}
	return ""
}
