package command

import (
	"cmp"
	"fmt"
	"regexp"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/dump"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/examples/internal/policyword"
	"github.com/daemonplan/daemonplan/internal/deploytool"
	"github.com/daemonplan/daemonplan/rollout/policy"
	appsv1 "k8s.io/api/apps/v1"
)

// maxPolicyFile ends the reading of a wrong or endless file.
const maxPolicyFile = 1 << 20

// policyWarnings returns lines about typos in the rollout policy, and a line if the answer ignores the policy or guesses who
// follows it. If the output is for programs, it prints them to the standard error instead.
func (r *run) policyWarnings(name string, o daemonset.Objects) (lines string) {
	add := func(label, text string) {
		if r.output == jsonOutput || r.output == htmlOutput {
			r.warn(oneLine(name + ": " + text))
		} else {
			lines += label + ": " + oneLine(text) + "\n"
		}
	}
	for _, typo := range dump.PolicyTypos(o, r.policyText) {
		add("warning", typo)
	}
	if _, note := steer.Assume(o.DaemonSet, r.options()); note != "" && steer.FollowerOf(o.DaemonSet) == steer.ByUnknown {
		add("assumed", note)
	} else if note != "" {
		add("note", note)
	}
	return lines
}

// policyNote returns a line with the fields of the policy, if the policy is a word. After the first such line, it only names the word.
func (r *run) policyNote(ds *appsv1.DaemonSet) string {
	note := policyword.Note(cmp.Or(r.policyText, ds.Annotations[policy.Annotation]))
	if note != "" && r.explainedWord {
		return policyword.ShortNote
	}
	r.explainedWord = r.explainedWord || note != ""
	return note
}

// readPolicy reads the policy that the flag -policy names.
func (r *run) readPolicy() error {
	r.show("reading " + displayName(r.policyFile))
	data, err := policyword.Read(r.policyFile, r.in, maxPolicyFile+1)
	r.progress.clear()
	if err != nil {
		return err
	}
	if note := policyword.FileNote(r.policyFile); note != "" {
		r.warn(note)
	}
	if len(data) > maxPolicyFile {
		return fmt.Errorf("is too large for a rollout policy: more than %d MiB", maxPolicyFile>>20)
	}
	spec, err := policy.Parse(data)
	if err != nil {
		return err
	}
	if regexp.MustCompile(`^(\s|\x{FEFF}|#.*|---|\.\.\.|null|~)*$`).Match(data) {
		r.warn(r.spell("policy") + " " + oneLine(displayName(r.policyFile)) + ": is empty, so no rollout policy applies, not even that of an annotation")
	}
	r.policy, r.policyText = spec.Policy, string(data)+"\n" // an empty file overrides the annotation too
	return nil
}

// mayLosePolicy reports whether a manifest lacks the stored policy, and nothing shows who has set that.
func mayLosePolicy(stored, manifest *appsv1.DaemonSet) bool {
	return stored != nil && manifest != nil && stored.UID != "" && stored.Annotations[policy.Annotation] != "" && manifest.Annotations[policy.Annotation] == "" &&
		!deploytool.IsRecorded(&stored.ObjectMeta)
}
