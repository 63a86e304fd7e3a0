package hygiene_test

import (
	"cmp"
	"errors"
	"fmt"
	"go/ast"
	"go/types"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/explain"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
)

// TestReferenceObjects requires that docs/reference/objects.md shows what the programs of all modules read, write and serve.
func TestReferenceObjects(t *testing.T) {
	files := productFiles(t)
	page := "# Annotations, conditions, events, metrics and permissions\n\n" +
		"This page lists what the programs read and write in a cluster, and what they serve. [Concepts](../concepts.md) explains the terms.\n" +
		generatedFrom("the constants, comments and manifests of all modules") +
		"\n## Annotations and labels\n\n" +
		"If you set an annotation with `kubectl annotate`, add `--field-manager=dsplan`. Flux removes what kubectl has written under its own name.\n\n" +
		annotationList(t, files) +
		"\n## Conditions\n\n" +
		"The programs write these conditions to the status of a DaemonSet with a rollout policy. Your own controller sets\n" +
		"`clusterapi.Config.Conditions` for them. [Phases](reasons.md#phases) explains their reasons. When the policy is removed, they\n" +
		"become false, with the reason `NoPolicy`, or `HandedBack` after steering.\n\n" +
		conditionList(t, files) +
		"\n## Events\n\n" +
		"All events are about the DaemonSet. In addition, each new [phase](reasons.md#phases) or message of a rollout has an event with the phase\n" +
		"as its reason. That event is a warning if the rollout is stalled.\n\n" +
		eventTable(t, files) +
		"\n## Metrics\n\n" + metricTable(t, files) +
		"\n## Routes\n\nThe programs serve these paths at the address of `--listen`.\n\n" + routeTable(t, files) +
		"\n## Permissions\n\nThese roles are in the manifests of the programs. The plugin uses [your own permissions](plugin.md#permissions).\n" +
		roleTables(t)
	plantest.GoldenText(t, filepath.Join(root, "docs/reference/objects.md"), page)
}

// annotationList also requires that each key in any string of the code is one of the constants.
func annotationList(t *testing.T, files []productFile) string {
	t.Helper()
	key := regexp.MustCompile(`[a-z.]+\.daemonplan\.dev/|daemonplan\.dev/[a-z-]+`)
	items := map[string]string{}
	for _, c := range declaredConstants(files) {
		if c.text != "" && key.FindString(c.text) == c.text {
			items[c.text] = c.item(t, c.text)
		}
	}
	for _, file := range files {
		for _, literal := range nodesIn[*ast.BasicLit](file.File) {
			for _, used := range key.FindAllString(literalText(literal), -1) {
				require.NotEmpty(t, items[used], "%s: %s needs a constant with a comment", file.folder, used)
			}
		}
	}
	return inKeyOrder(items)
}

func inKeyOrder(lines map[string]string) string {
	var text strings.Builder
	for _, key := range slices.Sorted(maps.Keys(lines)) {
		text.WriteString(lines[key])
	}
	return text.String()
}

func conditionList(t *testing.T, files []productFile) string {
	t.Helper()
	items := map[string]string{}
	var names []string
	var ofReports strings.Builder
	for _, c := range declaredConstants(files) {
		switch {
		case c.kind != nil && types.ExprString(c.kind) == "appsv1.DaemonSetConditionType":
			names = append(names, cmp.Or(c.text, c.name))
			if c.doc != nil && !strings.Contains(c.folder, "internal") { // the others repeat a constant
				items[c.name] = c.item(t, c.name)
			}
		case c.folder == "daemonset/status" && strings.HasPrefix(c.name, "Condition"):
			ofReports.WriteString(c.item(t, c.text))
		}
	}
	require.Subset(t, slices.Collect(maps.Keys(items)), names, "each condition needs an exported constant with a doc comment")
	return inKeyOrder(items) + "\nFor the status of a custom resource, `Report.Conditions` of package `daemonset/status` returns other conditions. They follow\n" +
		"the [state of a DaemonSet](reasons.md#the-state-of-a-daemonset).\n\n" + ofReports.String()
}

// eventTable finds each literal that has a type of events.
func eventTable(t *testing.T, files []productFile) string {
	t.Helper()
	constants := map[string]string{}
	for _, c := range declaredConstants(files) {
		constants[c.name] = cmp.Or(c.text, constants[c.name])
	}
	rows := map[string]string{}
	for _, file := range files {
		for _, function := range nodesIn[*ast.FuncDecl](file.File) {
			for _, event := range nodesIn[*ast.CompositeLit](function) {
				kind, ok := keyedValue(event, "Type").(*ast.SelectorExpr)
				if !ok || !strings.HasPrefix(kind.Sel.Name, "EventType") {
					continue
				}
				for _, reason := range eventReasons(t, keyedValue(event, "Reason"), function, constants) {
					rows[reason] = fmt.Sprintf("| `%s` | %s | %s |\n", reason, strings.TrimPrefix(kind.Sel.Name, "EventType"), eventMeaning(t, reason))
				}
			}
		}
	}
	return "| reason | type | meaning |\n|---|---|---|\n" + inKeyOrder(rows)
}

// eventReasons returns the values that the reason of an event can have.
func eventReasons(t *testing.T, reason ast.Expr, function *ast.FuncDecl, constants map[string]string) []string {
	t.Helper()
	code := types.ExprString(reason)
	if text := cmp.Or(literalText(reason), constants[code]); text != "" {
		return []string{text}
	}
	switch code {
	case "string(r.Phase)": // the introduction covers the phases
		return nil
	case "string(c.problem.Reason)":
		return []string{string(daemonset.InvalidPolicy), string(daemonset.UnreadableRecord)}
	}
	var reasons []string
	column, inTable := map[string]int{"words.success": 0, "words.failure": 1}[code]
	for _, literal := range nodesIn[*ast.CompositeLit](function) {
		if inTable && len(literal.Elts) > column {
			reasons = append(reasons, literalText(literal.Elts[column]))
		} else if code == "text.Reason" {
			reasons = append(reasons, literalText(keyedValue(literal, "Reason")))
		}
	}
	reasons = slices.DeleteFunc(reasons, func(text string) bool { return text == "" })
	require.NotEmpty(t, reasons, "%s: tell eventReasons the values of %s", function.Name, code)
	return reasons
}

// eventMeaning returns the sentences of dsplan help.
func eventMeaning(t *testing.T, reason string) string {
	t.Helper()
	words, err := os.ReadFile(filepath.Join(root, "examples/dsplan/internal/command/words.txt"))
	require.NoError(t, err)
	for line := range strings.Lines(string(words)) {
		if text, ok := strings.CutPrefix(strings.TrimSpace(line), reason+": "); ok {
			if _, own, ok := strings.Cut(text, "As an event of a DaemonSet: "); ok {
				return strings.ToUpper(own[:1]) + own[1:]
			}
			return text
		}
	}
	m, ok := explain.OfReason(daemonset.Reason(reason))
	require.True(t, ok, "the event %s needs a line in words.txt", reason)
	return m.Means + " " + m.Next
}

// servedBy says which programs have the metrics and routes of a package.
func servedBy(t *testing.T, folder string) string {
	t.Helper()
	programs, ok := map[string]string{
		"clusterapi/clientgo":         "steer, controller, and every `clientgo.Controller`",
		"examples/controller/command": "steer, controller",
		"examples/steer/program":      "steer",
	}[folder]
	require.True(t, ok, "tell servedBy about %s", folder)
	return programs
}

// metricTable follows each constructor of a metric. If that is in a local function, each call of the function is a metric.
func metricTable(t *testing.T, files []productFile) string {
	t.Helper()
	rows := map[string]string{}
	constructor := regexp.MustCompile(`^prometheus\.New(Counter|Gauge|Histogram|Summary|Untyped|Desc)`)
	for _, file := range files {
		for _, call := range nodesIn[*ast.CallExpr](file.File) {
			kind := constructor.FindStringSubmatch(types.ExprString(call.Fun))
			if kind == nil {
				continue
			}
			scope, uses := usesOf(file.File, call)
			literals := nodesIn[*ast.CompositeLit](scope)
			options := slices.IndexFunc(literals, func(l *ast.CompositeLit) bool { return keyedValue(l, "Help") != nil })
			require.GreaterOrEqual(t, options, 0, "%s: a metric has no options with Help", file.folder)
			for _, arguments := range uses {
				name, help := arguments.texts(keyedValue(literals[options], "Name")), arguments.texts(keyedValue(literals[options], "Help"))
				require.True(t, len(name) == 1 && len(help) == 1, "%s: the name and help of a metric must be literals", file.folder)
				labels := "none"
				if len(call.Args) > 1 && len(arguments.texts(call.Args[1])) > 0 {
					labels = "`" + strings.Join(arguments.texts(call.Args[1]), "`, `") + "`"
				}
				rows[name[0]] = fmt.Sprintf("| `%s` | %s | %s | %s | %s |\n", name[0], strings.ToLower(kind[1]), labels, help[0], servedBy(t, file.folder))
			}
		}
	}
	return "| name | type | labels | meaning | programs |\n|---|---|---|---|---|\n" + inKeyOrder(rows)
}

// boundTexts contains the string arguments of a call, by the name of the parameter.
type boundTexts map[string][]string

// texts returns the strings of an expression.
func (b boundTexts) texts(e ast.Expr) []string {
	var texts []string
	switch e := e.(type) {
	case *ast.Ident:
		return b[e.Name]
	case *ast.BasicLit:
		return []string{literalText(e)}
	case *ast.BinaryExpr:
		if parts := append(b.texts(e.X), b.texts(e.Y)...); len(parts) == 2 {
			return []string{parts[0] + parts[1]}
		}
	case *ast.CompositeLit:
		for _, element := range e.Elts {
			texts = append(texts, b.texts(element)...)
		}
	}
	return texts
}

// usesOf returns the local function around a call, and the arguments of its calls. Without such a function, it returns the call, used once.
func usesOf(file *ast.File, call *ast.CallExpr) (ast.Node, []boundTexts) {
	for _, assignment := range nodesIn[*ast.AssignStmt](file) {
		function, ok := assignment.Rhs[0].(*ast.FuncLit)
		if !ok || call.Pos() < function.Pos() || call.End() > function.End() {
			continue
		}
		var parameters []*ast.Ident
		for _, field := range function.Type.Params.List {
			parameters = append(parameters, field.Names...)
		}
		var uses []boundTexts
		for _, use := range nodesIn[*ast.CallExpr](file) {
			if types.ExprString(use.Fun) == types.ExprString(assignment.Lhs[0]) {
				bound := boundTexts{}
				for i, argument := range use.Args {
					name := parameters[min(i, len(parameters)-1)].Name
					bound[name] = append(bound[name], boundTexts{}.texts(argument)...)
				}
				uses = append(uses, bound)
			}
		}
		return function, uses
	}
	return call, []boundTexts{nil}
}

// routeTable shows the comment above each registration of a path.
func routeTable(t *testing.T, files []productFile) string {
	t.Helper()
	rows := map[string]string{}
	for _, file := range files {
		for _, statement := range nodesIn[*ast.ExprStmt](file.File) {
			call, ok := statement.X.(*ast.CallExpr)
			if !ok || len(call.Args) != 2 || !strings.Contains(types.ExprString(call.Fun), ".Handle") {
				continue
			}
			if route := literalText(call.Args[0]); route != "" && route != "/" { // "/" leads to the routes of another package
				require.NotEmpty(t, file.comments[statement], "%s: the route %s needs a comment", file.folder, route)
				rows[route] = fmt.Sprintf("| `%s` | %s | %s |\n", route, firstParagraph(file.comments[statement][0]), servedBy(t, file.folder))
			}
		}
	}
	return "| route | content | programs |\n|---|---|---|\n" + inKeyOrder(rows)
}

// roleTables shows all roles in the folders of the programs.
func roleTables(t *testing.T) string {
	t.Helper()
	var text strings.Builder
	for _, program := range []string{"steer", "controller", "drain"} {
		var names []string
		require.NoError(t, fs.WalkDir(os.DirFS(root), "examples/"+program, func(name string, _ fs.DirEntry, err error) error {
			if filepath.Ext(name) == ".yaml" && !strings.Contains(name, "/testdata/") {
				names = append(names, name)
			}
			return err
		}))
		slices.SortStableFunc(names, func(a, b string) int { return strings.Count(a, "/") - strings.Count(b, "/") }) // optional files last
		fmt.Fprintf(&text, "\n### Roles of %s\n", program)
		for _, name := range names {
			text.WriteString(rolesIn(t, name))
		}
	}
	return text.String()
}

func rolesIn(t *testing.T, name string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(root, name))
	require.NoError(t, err)
	var text strings.Builder
	for decoder := yaml.NewDecoder(strings.NewReader(string(data))); ; {
		var document yaml.Node
		err := decoder.Decode(&document)
		if errors.Is(err, io.EOF) {
			return text.String()
		}
		require.NoError(t, err, name)
		var role struct {
			Kind     string
			Metadata struct{ Name, Namespace string }
			Rules    []yaml.Node
		}
		require.NoError(t, document.Decode(&role), name)
		if role.Kind != "Role" && role.Kind != "ClusterRole" {
			continue
		}
		scope := "applies to the whole cluster"
		if role.Kind == "Role" {
			scope = "applies to the namespace `" + role.Metadata.Namespace + "`"
		}
		intro := fmt.Sprintf("The %s `%s` in [%s](../../%s) %s. %s", role.Kind, role.Metadata.Name, filepath.Base(name), name, scope,
			plainComment(document.HeadComment+" "+document.Content[0].Content[0].HeadComment))
		fmt.Fprintf(&text, "\n%s\n\n| resources | verbs | note |\n|---|---|---|\n", strings.TrimSpace(intro))
		for _, node := range role.Rules {
			var rule struct {
				Resources, Verbs []string
				Names            []string `yaml:"resourceNames"`
			}
			require.NoError(t, node.Decode(&rule), name)
			resources := "`" + strings.Join(rule.Resources, "`, `") + "`"
			if len(rule.Names) > 0 {
				resources += " named `" + strings.Join(rule.Names, "`, `") + "`"
			}
			fmt.Fprintf(&text, "| %s | %s | %s |\n", resources, strings.Join(rule.Verbs, ", "), commentsIn(&node))
		}
	}
}

func commentsIn(node *yaml.Node) string {
	comments := []string{node.HeadComment, node.LineComment}
	for _, child := range node.Content {
		comments = append(comments, commentsIn(child))
	}
	return plainComment(strings.Join(comments, " "))
}

func plainComment(text string) string {
	return strings.Join(strings.Fields(strings.ReplaceAll(text, "#", "")), " ")
}
