package hygiene_test

import (
	"fmt"
	"go/ast"
	"go/types"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestMapOrder checks that no plan or text can depend on the order of a map, which differs between runs.
func TestMapOrder(t *testing.T) {
	for _, s := range load(t, root, "./placement", "./rollout", "./daemonset/...") {
		for _, problem := range mapOrder(s) {
			t.Error(problem)
		}
	}
}

// mapOrder reports each range over a map. It also reports each function that lists a map, such as maps.Keys, unless the
// call is the argument of slices.Sorted, SortedFunc or SortedStableFunc.
func mapOrder(s source) []string {
	var problems []string
	sorted := map[*ast.Ident]bool{}
	inspect := func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.RangeStmt:
			if isMap(s.info.TypeOf(n.X)) {
				problems = append(problems, s.place(n.Pos())+": range over a map")
			}
		case *ast.CallExpr: // visited before its arguments
			if strings.HasPrefix(s.functionName(calledName(n)), "slices.Sorted") {
				sorted[calledName(n.Args[0])] = true
			}
		case *ast.Ident:
			name := s.functionName(n)
			lists := []string{"maps.Keys", "maps.Values", "maps.All", "(reflect.Value).MapKeys", "(reflect.Value).MapRange"}
			if !sorted[n] && (slices.Contains(lists, name) || strings.HasSuffix(name, ").UnsortedList")) {
				problems = append(problems, s.place(n.Pos())+": "+name+" is not sorted")
			}
		}
		return true
	}
	for _, file := range s.files {
		ast.Inspect(file, inspect)
	}
	return problems
}

// calledName returns the name of the function in a call, such as Keys in maps.Keys[K, V](m). It returns nil for other
// expressions.
func calledName(e ast.Expr) *ast.Ident {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		return e
	case *ast.SelectorExpr:
		return e.Sel
	case *ast.CallExpr:
		return calledName(e.Fun)
	case *ast.IndexExpr:
		return calledName(e.X)
	case *ast.IndexListExpr:
		return calledName(e.X)
	}
	return nil
}

// functionName returns the full name of a function, and an empty string for other objects.
func (s source) functionName(name *ast.Ident) string {
	if function, ok := s.info.Uses[name].(*types.Func); ok {
		return function.Origin().FullName()
	}
	return ""
}

// isMap reports whether a type is a map, or a type parameter that can be a map.
func isMap(t types.Type) bool {
	switch t := t.Underlying().(type) {
	case *types.Map:
		return true
	case *types.Union:
		return slices.ContainsFunc(slices.Collect(t.Terms()), func(term *types.Term) bool { return isMap(term.Type()) })
	case *types.Interface:
		return slices.ContainsFunc(slices.Collect(t.EmbeddedTypes()), isMap)
	}
	return false
}

func TestMapOrderFindsProblems(t *testing.T) {
	tests := []struct {
		name string
		give string // body of func f(m map[string]int, l []string)
		want []string
	}{
		{name: "range over a slice", give: "for range l {\n}"},
		{name: "range over a map", give: "for range m {\n}", want: []string{"m.go:12: range over a map"}},
		{name: "named map", give: "for range named(nil) {\n}", want: []string{"range over a map"}},
		{name: "function literal", give: "_ = func() { for range m {\n} }", want: []string{"range over a map"}},
		{name: "sorted keys", give: "for range slices.Sorted(maps.Keys(m)) {\n}"},
		{
			name: "sorted with a function",
			give: "_ = slices.SortedFunc((maps.Values[map[string]int](m)), cmp.Compare[int])\n_ = slices.SortedStableFunc(maps.Values(m), cmp.Compare[int])",
		},
		{name: "unsorted keys", give: "for range maps.Keys(m) {\n}", want: []string{"maps.Keys is not sorted"}},
		{name: "collected", give: "_ = slices.Collect(maps.Values(m))", want: []string{"maps.Values is not sorted"}},
		{name: "pairs", give: "for range maps.All(m) {\n}", want: []string{"maps.All is not sorted"}},
		{name: "sorted later", give: "keys := maps.Keys(m)\n_ = slices.Sorted(keys)", want: []string{"maps.Keys is not sorted"}},
		{
			name: "sorted in another line",
			give: "_ = slices.Sorted(maps.Keys(m))\n_ = slices.Collect(maps.Keys(m))", want: []string{"m.go:13: maps.Keys is not sorted"},
		},
		{name: "function value", give: "_ = maps.Keys[map[string]int]", want: []string{"maps.Keys is not sorted"}},
		{name: "list of a set", give: "_ = set{}.UnsortedList()", want: []string{"UnsortedList is not sorted"}},
		{
			name: "reflection",
			give: "_ = reflect.ValueOf(m).MapKeys()\n_ = reflect.ValueOf(m).MapRange()", want: []string{"MapKeys is not sorted", "MapRange is not sorted"},
		},
		{name: "map without its order", give: "_ = m[\"a\"]\nclear(m)\nmaps.DeleteFunc(m, func(string, int) bool { return true })"},
	}
	dir := t.TempDir()
	write := func(name, text string) {
		require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o750))
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	write("go.mod", "module example.com/m\n\ngo 1.25\n")
	for i, tt := range tests {
		write(fmt.Sprintf("%02d/m.go", i), "package m\n\nimport (\n\"cmp\"\n\"maps\"\n\"reflect\"\n\"slices\"\n)\n\n"+
			"func f(m map[string]int, l []string) {\n\n"+tt.give+"\n}\n"+mapOrderDeclarations)
	}
	write("generic/m.go", `package generic

type keys interface{ ~map[string]int }

func f[M ~map[string]int, N keys, L ~[]string](m M, n N, l L) {
	for range m {
	}
	for range n {
	}
	for range l {
	}
}
`)
	list := load(t, dir, "./...")
	require.Equal(t, []string{
		"example.com/m/generic/m.go:6: range over a map", "example.com/m/generic/m.go:8: range over a map",
	}, mapOrder(list[len(tests)]))
	for i, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			problems := mapOrder(list[i])
			require.Len(t, problems, len(tt.want), "%q", problems)
			for i, want := range tt.want {
				require.Contains(t, problems[i], want)
			}
		})
	}
}

// mapOrderDeclarations uses every import, so that all cases compile.
const mapOrderDeclarations = `
type named map[string]int

type set struct{}

func (set) UnsortedList() []string { return nil }

var (
	_ = cmp.Compare[int]
	_ = maps.Clone[named]
	_ = reflect.ValueOf
	_ = slices.Max[[]int]
)
`
