package prose

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// tested takes the package from the name of the test binary, because several packages share the helpers that assert.
func tested() Package { return Package(strings.TrimSuffix(filepath.Base(os.Args[0]), ".test")) }

// Assert wraps a function of package assert, so that it passes if its arguments are excused.
func Assert[A, B any](check func(assert.TestingT, A, B, ...any) bool, excused func(A, B) bool) func(assert.TestingT, A, B, ...any) bool {
	return func(t assert.TestingT, a A, b B, message ...any) bool {
		return excused(a, b) || check(t, a, b, message...)
	}
}

// Require is [Assert] for package require. The test continues after a reworded sentence, so its later assertions still count.
func Require[A, B any](check func(require.TestingT, A, B, ...any), excused func(A, B) bool) func(require.TestingT, A, B, ...any) {
	return func(t require.TestingT, a A, b B, message ...any) {
		if !excused(a, b) {
			check(t, a, b, message...)
		}
	}
}

// Equal excuses values that differ only in the prose of their strings, at any depth.
func Equal(want, got any) bool {
	return assert.ObjectsAreEqual(want, got) || cmp.Equal(want, got, ignoreProse(), cmp.Exporter(func(reflect.Type) bool { return true }))
}

func ignoreProse() cmp.Option {
	return cmp.FilterPath(func(path cmp.Path) bool {
		want, got := path.Last().Values()
		return want.Kind() == reflect.String && got.Kind() == reflect.String && tested().Same(want.String(), got.String())
	}, cmp.Ignore())
}

// Contains excuses a search for words in prose.
func Contains(text, part any) bool {
	s, ok := text.(string)
	return ok && tested().searchesProse(s, fmt.Sprint(part))
}

// Regexp is [Contains] for a pattern.
func Regexp(pattern, text any) bool { return Contains(text, pattern) }

// ErrorContains excuses the words of an error, but not a missing error.
func ErrorContains(err error, words string) bool { return err != nil && phrase.MatchString(words) }

// EqualError is the same as [ErrorContains].
func EqualError(err error, words string) bool { return ErrorContains(err, words) }

// Diff wraps cmp.Diff.
func Diff(diff func(any, any, ...cmp.Option) string) func(any, any, ...cmp.Option) string {
	return func(want, got any, options ...cmp.Option) string {
		if diff(want, got, options...) == "" { // this is faster without the filter
			return ""
		}
		return diff(want, got, cmp.Options(options), ignoreProse())
	}
}

// GoldenText wraps plantest.GoldenText. It excuses nothing for a fake T, with which plantest tests its own comparison.
func GoldenText[T any](check func(T, string, string)) func(T, string, string) {
	return func(t T, file, got string) {
		want, err := os.ReadFile(file)
		test, isTest := any(t).(*testing.T)
		switch {
		case isTest && strings.HasPrefix(file, "testdata/stories/"):
			compareStories(test, string(want), got)
		case !isTest || err != nil || !tested().Same(string(want), got):
			check(t, file, got)
		}
	}
}

// allFields matches the lines of a story that print each field of a struct. One new field would change all stories.
var allFields = regexp.MustCompile(`(?m)^(record|account)  .*\n?`)

// compareStories makes a subtest of each story, named after its first line, so that one correction does not excuse a whole file.
func compareStories(t *testing.T, file, got string) {
	t.Helper()
	stories, results, line := strings.Split(file, "\n\n"), strings.Split(got, "\n\n"), 1
	require.Len(t, results, len(stories))
	for i, story := range stories {
		t.Run(fmt.Sprint("line-", line), func(t *testing.T) {
			if want, got := allFields.ReplaceAllString(story, ""), allFields.ReplaceAllString(results[i], ""); !tested().Same(want, got) {
				t.Errorf("released:\n%s\nnow:\n%s", want, got)
			}
		})
		line += strings.Count(story, "\n") + 2
	}
}
