package hygiene_test

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/explain"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// textConstant is an exported constant that users see as text, such as a daemonset.Reason.
type textConstant struct {
	typeName, name, value, place string
	documented                   bool
	converted                    bool // from a constant of another package
}

// TestReasons checks the constants that users see. A user who searches for the text must find the constant and its
// comment. Each text has one meaning in the whole module, and a golden file shows it. The tables of package explain
// have one row for each reason, code and phase, and no other rows.
func TestReasons(t *testing.T) {
	explained := goldenText(t, "daemonset/explain/testdata", "daemonset/explain/testdata/blame")
	other := goldenText(t, "daemonset/status/testdata", "daemonset/status/testdata/diagnosis", "daemonset/steer/testdata",
		"daemonset/explain/testdata/methods", "daemonset/explain/testdata/blame", "examples/dsplan/testdata/golden")
	count := map[string]int{"Reason": 0, "Code": 0, "Phase": 0, "Activity": 0, "Cause": 0, "Effect": 0} // by type
	reasons := map[string]string{}
	words := map[string][]string{} // by type
	for _, s := range load(t, root, "./placement", "./rollout/...", "./daemonset/...") {
		for _, c := range textConstants(s) {
			if _, ok := count[c.typeName]; !ok {
				continue
			}
			count[c.typeName]++
			words[c.typeName] = append(words[c.typeName], c.value)
			require.True(t, c.documented, "%s has no comment", c.place)
			require.Equal(t, c.name, c.value, c.place)
			golden := other
			if c.typeName == "Reason" || c.typeName == "Code" {
				golden = explained
				if !c.converted {
					require.Empty(t, reasons[c.value], "%s has the same text", c.place)
					reasons[c.value] = c.place
				}
			}
			if !regexp.MustCompile(`\b` + c.value + `\b`).MatchString(golden) {
				t.Errorf("%s is not in a golden file", c.place)
			}
		}
	}
	require.NotContains(t, slices.Collect(maps.Values(count)), 0, "%v", count)
	for _, table := range tables {
		rows := slices.DeleteFunc(table.entries(t), isHeading)
		require.ElementsMatch(t, slices.Compact(slices.Sorted(slices.Values(words[table.typeName]))), rows, "A: constants, B: %s", table.file)
		for _, word := range rows {
			m, _ := table.meaning(word)
			require.Regexp(t, `^[A-Z][^{|}]*\.$`, m.Means, word)
			require.Regexp(t, `^[A-Z][^{|}]*\.$`, m.Next, word)
		}
	}
}

// TestTablesNameAnnotations ties the text of the tables to the constants.
func TestTablesNameAnnotations(t *testing.T) {
	for reason, annotation := range map[daemonset.Reason]string{
		daemonset.UnreadableRecord:      daemonset.RecordAnnotation,
		daemonset.InvalidOrder:          rollout.OrderAnnotation,
		daemonset.Reason(policy.Paused): policy.PausedAnnotation,
	} {
		m, _ := explain.OfReason(reason)
		require.Regexp(t, "annotation "+annotation+"[ ,]", m.Means+m.Next)
	}
}

// TestTablesMarkUpdatedPods requires a placeholder, because these pods are the stable ones during a return from a rejected template.
func TestTablesMarkUpdatedPods(t *testing.T) {
	text, err := os.ReadFile(filepath.Join(root, "daemonset/explain/reasons.txt"))
	require.NoError(t, err)
	require.Empty(t, regexp.MustCompile(`(?i).*(updated pod|\ban \{updated).*`).FindAllString(string(text), -1), "write {updated} or {an updated}")
}

func textConstants(s source) []textConstant {
	var constants []textConstant
	for _, file := range s.files {
		for _, declaration := range file.Decls {
			group, ok := declaration.(*ast.GenDecl)
			if !ok || group.Tok != token.CONST {
				continue
			}
			for _, spec := range group.Specs {
				spec := spec.(*ast.ValueSpec)
				object, ok := s.info.Defs[spec.Names[0]].(*types.Const)
				if !ok || !object.Exported() || object.Val().Kind() != constant.String {
					continue
				}
				named, ok := object.Type().(*types.Named)
				if !ok {
					continue
				}
				_, literal := spec.Values[0].(*ast.BasicLit)
				constants = append(constants, textConstant{
					typeName: named.Obj().Name(), name: object.Name(), value: constant.StringVal(object.Val()),
					place:      s.place(object.Pos()) + ": " + object.Name(),
					documented: spec.Doc != nil || spec.Comment != nil || !group.Lparen.IsValid() && group.Doc != nil,
					converted:  !literal,
				})
			}
		}
	}
	return constants
}

// goldenText returns the text of the golden files in these folders without their comments.
func goldenText(t *testing.T, folders ...string) string {
	t.Helper()
	var text strings.Builder
	for _, folder := range folders {
		files, err := filepath.Glob(filepath.Join(root, folder, "*.txt"))
		require.NoError(t, err)
		require.NotEmpty(t, files, folder)
		for _, file := range files {
			content, err := os.ReadFile(file)
			require.NoError(t, err)
			for line := range strings.Lines(string(content)) {
				if !strings.HasPrefix(line, "#") {
					text.WriteString(line)
				}
			}
		}
	}
	return text.String()
}
