package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

const rig = "internal/testing/oldtests"

var (
	packageClause = regexp.MustCompile(`(?m)^package \w+`)
	testFunction  = regexp.MustCompile(`(?m)^func Test\w*\(t `)
)

// adaptSources makes the tests in the folders, and their helpers, ignore prose. It removes the library's tests of unexported names.
func adaptSources(folders []string) error {
	files, _ := filepath.Glob("internal/testing/*/*.go") // the patterns are valid
	for _, folder := range folders {
		tests, _ := filepath.Glob(folder + "/*_test.go")
		files = append(files, tests...)
	}
	for _, file := range files {
		content, err := os.ReadFile(file)
		switch source := string(content); {
		case err != nil || strings.HasPrefix(file, rig):
		case testsInternals(file, source):
			err = os.Remove(file)
		default:
			err = os.WriteFile(file, []byte(wrapAssertions(source)), 0o644)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func testsInternals(file, source string) bool {
	return strings.HasSuffix(file, "_test.go") && !strings.HasPrefix(file, "examples/") &&
		!strings.HasSuffix(packageClause.FindString(source), "_test") && testFunction.MatchString(source)
}

// wrapAssertions passes each assertion that can compare text through package prose. All lines keep their numbers.
func wrapAssertions(source string) string {
	const assertions = `\.(Equal|EqualError|ErrorContains|Contains|Regexp)`
	wrapped := source
	for _, call := range [][2]string{
		{`assert` + assertions, "Assert($1, oldprose.$2)"},
		{`require` + assertions, "Require($1, oldprose.$2)"},
		{`(?:go)?cmp\.Diff`, "Diff($1)"},
		{`plantest\.GoldenText`, "GoldenText($1)"},
	} {
		wrapped = regexp.MustCompile(`\b(`+call[0]+`)\(`).ReplaceAllString(wrapped, "oldprose."+call[1]+"(")
	}
	if wrapped == source {
		return source
	}
	end := packageClause.FindStringIndex(wrapped)[1]
	// The last line uses the import even if only a comment has changed.
	return wrapped[:end] + `; import oldprose "github.com/daemonplan/daemonplan/` + rig + `/prose"` + wrapped[end:] + "var _ oldprose.Package\n"
}
