package plantest

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/hashtext"
)

var (
	hashPattern    = regexp.MustCompile(`[` + hashDigits + `]{4,}`)
	revisionDigest = regexp.MustCompile(`(?m)^digest  [` + hashDigits + `]+  [0-9A-F]{16}\n`)
	templateDigest = regexp.MustCompile(`(?m)^digest  template  [0-9A-F]{16}\n`)
	podSum         = regexp.MustCompile(`(?m)^(create  .*  hash=)[0-9a-f]+$`)
	equalHashes    = regexp.MustCompile(`(?m)^equal  .*$`)
	sortedByName   = regexp.MustCompile(`(?m)(^(adopt|release)  .*\n)+|(^relabel  .*\n)+|(^warning  .*\n)+|` +
		`(^history  update  .*\n)+|(^history  delete  .*DuplicateRevision\n)+`)
)

// result is what a test compares with a golden file.
type result struct {
	text    string
	marked  string           // the text with marks around the sentences of the library; if it is empty, all words count
	plans   []daemonset.Plan // that the text describes, if they are known
	fixture string           // hashes in this text do not depend on the version
}

func describe(plans ...daemonset.Plan) result {
	var texts, marked []string
	for _, plan := range plans {
		rememberPlan(plan)
		digest := origin{template: withoutRevision(plan.Template)}.digestLine("template")
		texts = append(texts, daemonset.Describe(plan)+digest)
		marked = append(marked, daemonset.Describe(markPlan(plan))+digest)
	}
	return result{text: strings.Join(texts, "\n"), marked: strings.Join(marked, "\n"), plans: plans}
}

// content returns the text for a new file.
func (r result) content() string {
	lines := []string{r.text}
	for _, hash := range hashesOnlyIn(r.text, r.fixture) {
		if o, ok := originOf(hash); ok && r.plans != nil {
			lines = append(lines, o.digestLine(hash))
		}
	}
	return strings.Join(lines, "")
}

// diff returns the differences from the content of a file, except reworded sentences and those that the version of k8s.io/api causes.
func (r result) diff(file string) string {
	if file == r.text {
		return ""
	}
	want, got := revisionDigest.ReplaceAllString(file, ""), cmp.Or(r.marked, r.text)
	if !templateDigest.MatchString(want) || !templateDigest.MatchString(got) {
		want, got = templateDigest.ReplaceAllString(want, ""), templateDigest.ReplaceAllString(got, "")
	}
	names := r.namesIn(file)
	if len(names) == 0 {
		return r.diffLines(want, got)
	}
	want, got = sortNames(want), sortNames(r.rename(got, names))
	if r.plans == nil { // the sum of a customized pod covers the revision hash, and only the plan has the rest
		want, got = podSum.ReplaceAllString(want, "$1"), podSum.ReplaceAllString(got, "$1")
		resized := slices.ContainsFunc(names, func(n renaming) bool { return len(n.ours) != len(n.theirs) })
		if resized && slices.Equal(strings.Fields(want), strings.Fields(r.printed(got))) { // columns and line breaks move
			return ""
		}
	}
	return r.diffLines(want, got)
}

// printed returns a part of the compared text as a file has it.
func (r result) printed(text string) string {
	if r.marked == "" {
		return text
	}
	return withoutMarks(text)
}

// renaming contains the hashes of one template in the test and in the file.
type renaming struct{ ours, theirs string }

func (r result) namesIn(file string) []renaming {
	var names []renaming
	candidates := hashesOnlyIn(file, r.text+r.fixture)
	for _, ours := range hashesOnlyIn(r.text, file+r.fixture) {
		same := func(theirs string) bool { return shareStem(ours, theirs) }
		if o, ok := originOf(ours); ok {
			hashes := hashesOf(*o.template, o.salt)
			same = func(theirs string) bool {
				return slices.Contains(hashes, theirs) || strings.Contains(file, o.digestLine(theirs))
			}
		}
		if i := slices.IndexFunc(candidates, same); i >= 0 {
			names = append(names, renaming{ours, candidates[i]})
			candidates = slices.Delete(candidates, i, i+1)
		}
	}
	return names
}

// hashAdvice explains hashes that an upgrade can have changed, if neither a digest nor a known template decides that.
func (r result) hashAdvice(file string) string {
	names := r.namesIn(file)
	ours := slices.DeleteFunc(hashesOnlyIn(r.text, file+r.fixture), func(hash string) bool {
		return slices.ContainsFunc(names, func(n renaming) bool { return n.ours == hash })
	})
	if len(ours) == 0 || len(hashesOnlyIn(file, r.text+r.fixture)) == len(names) || revisionDigest.MatchString(file) {
		return ""
	}
	const update = "run UPDATE_GOLDEN=1 go test ./..., and check that only hashes change.\n"
	const cause = "The hash %s is not in the file. A template has changed, or the version of k8s.io/api, on which hashes depend.\n"
	if _, known := originOf(ours[0]); !known {
		return fmt.Sprintf(cause+"plantest cannot tell, because it has not seen the template. "+
			"Pass each DaemonSet to plantest.Snapshot first, or "+update, ours[0])
	}
	return fmt.Sprintf(cause+"plantest converts the hashes of v0.%d to v0.%d, except with a quantity of 100Ti or more. "+
		"After another upgrade, "+update, ours[0], hashtext.Oldest, hashtext.Newest)
}

func hashesOnlyIn(text, other string) []string {
	hashes := hashPattern.FindAllString(text, -1)
	slices.Sort(hashes)
	return slices.DeleteFunc(slices.Compact(hashes), func(hash string) bool { return strings.Contains(other, hash) })
}

// rename replaces the hashes, and the sums of customized pods that depend on them.
func (r result) rename(text string, names []renaming) string {
	var pairs []string
	for _, n := range names {
		pairs = append(pairs, n.ours, n.theirs)
	}
	hashes := strings.NewReplacer(pairs...)
	for _, plan := range r.plans {
		for _, create := range plan.Creates {
			pod := jsonOf(create.Template)
			pairs = append(pairs, fmt.Sprintf("hash=%x\n", sumOf(pod)), fmt.Sprintf("hash=%x\n", sumOf(hashes.Replace(pod))))
		}
	}
	return strings.NewReplacer(pairs...).Replace(text)
}

// sortNames sorts the parts of a plan whose order depends on names, which can contain hashes.
func sortNames(text string) string {
	text = equalHashes.ReplaceAllStringFunc(text, func(line string) string {
		return "equal  " + strings.Join(slices.Sorted(strings.FieldsSeq(strings.TrimPrefix(line, "equal"))), "  ")
	})
	return sortedByName.ReplaceAllStringFunc(text, func(lines string) string {
		return strings.Join(slices.Sorted(strings.Lines(lines)), "")
	})
}
