// Package prose lets the tests of a release ignore our wording. The program oldtests wraps their assertions with it.
package prose

import (
	"regexp"
	"slices"
	"strings"
)

var (
	// sentence matches four plain words in a row. Names such as n01, agent-v2 and b are no plain words.
	sentence = regexp.MustCompile(`(^|[ ("])[A-Za-z]+(,? (an? )?[A-Za-z][a-z'][A-Za-z]*){3}($|[ .,:;)"])`)
	phrase   = regexp.MustCompile(`[A-Za-z]{2},? (a )?[a-z]{2}`)
	// column matches a part of a line, and the separator after it.
	column = regexp.MustCompile(`(.*?)(  +| -> |$)`)
	// label matches the start of a column up to its first colon, or the code that starts a finding.
	label = regexp.MustCompile(`^\(([A-Z][a-z]*){2,} |^[^:.]*: `)
	state = regexp.MustCompile(`(?m)^(Complete|Progressing|Waiting|Stalled)\w*`)
)

// Package is the last element of the import path of the package under test.
type Package string

// writesAnswers reports whether the package writes for people, so that even the layout of its texts can change.
func (p Package) writesAnswers() bool {
	return slices.Contains([]Package{"status", "explain", "diff", "summary"}, p)
}

// Same reports whether two texts differ at most in their prose. An empty text is never prose.
func (p Package) Same(want, got string) bool {
	if p.writesAnswers() && phrase.MatchString(want) && got != "" {
		return slices.Equal(state.FindAllString(want, -1), state.FindAllString(got, -1))
	}
	return slices.EqualFunc(strings.Split(want, "\n"), strings.Split(got, "\n"), sameLine)
}

// sameLine lets other words take the place of each column that has a sentence. A label before the sentence must stay.
func sameLine(want, got string) bool {
	if want == got {
		return true
	}
	var pattern strings.Builder
	for _, match := range column.FindAllStringSubmatch(want, -1) {
		text, words := match[1], ""
		if sentence.MatchString(text) {
			text, words = label.FindString(text), `\S+( \S+)+`
			if sentence.MatchString(text) {
				text = ""
			}
		}
		pattern.WriteString(regexp.QuoteMeta(text) + words + match[2])
	}
	same, err := regexp.MatchString("^"+pattern.String()+"$", got)
	return same && err == nil
}

// searchesProse reports whether a test that searches a text for a part depends on our wording.
func (p Package) searchesProse(text, part string) bool {
	if p.writesAnswers() {
		return phrase.MatchString(text) && strings.Contains(part, " ") // a single word can be a state, a reason or a name
	}
	return sentence.MatchString(text) && phrase.MatchString(part)
}
