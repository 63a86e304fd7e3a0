package mirror_test

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"path"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// missing marks what the generator expects, but does not find.
const missing = "MISSING"

// source is a file of Kubernetes. Each rule is one of our files, a colon, and the names that it mirrors.
// A name can be a pattern of path.Match. The first rule that matches applies.
type source struct {
	path  string
	rules []string
}

func splitRule(rule string) (ours string, patterns []string) {
	ours, names, _ := strings.Cut(rule, ":")
	return ours, strings.Fields(names)
}

// section returns a heading with indented lines. That makes git diff name the heading above each change.
func section(heading string, lines []string) string {
	if len(lines) == 0 {
		lines = []string{missing}
	}
	return "\n" + heading + "\n\t" + strings.Join(lines, "\n\t") + "\n"
}

// functions lists the digests of what we mirror in a file, and the names of its other functions. The lines are sorted, so
// a move within the file is no change.
func (t *tree) functions(s source) string {
	var declarations []declaration
	if f := t.file(s.path); f != nil {
		declarations = slices.DeleteFunc(slices.Clone(f.declarations), func(d declaration) bool { return d.kind == token.TYPE })
	}
	var lines []string
	mirrored := make([]bool, len(declarations))
	for _, rule := range s.rules {
		ours, patterns := splitRule(rule)
		for _, pattern := range patterns {
			found := false
			for i, d := range declarations {
				if matches, _ := path.Match(pattern, d.name); matches && !mirrored[i] {
					found, mirrored[i] = true, true
					lines = append(lines, d.name+" "+digest(d)+" "+ours)
				}
			}
			if !found {
				lines = append(lines, pattern+" "+missing+" "+ours)
			}
		}
	}
	for i, d := range declarations {
		if !mirrored[i] && d.kind == token.FUNC {
			lines = append(lines, d.name)
		}
	}
	slices.Sort(lines)
	return section(s.path, lines)
}

// reach adds a type, and all types below it, by their qualified names.
func (t *tree) reach(d declaration, reached map[string]declaration) {
	key := path.Dir(d.file.path) + "." + d.name
	if _, seen := reached[key]; seen || d.kind != token.TYPE {
		return
	}
	reached[key] = d
	var visit func(ast.Node) bool
	visit = func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.Field: // its name can also be that of a type
			ast.Inspect(node.Type, visit)
		case *ast.Ident, *ast.SelectorExpr:
			if next, ok := t.lookUp(d.file, node.(ast.Expr)); ok {
				t.reach(next, reached)
			}
		default:
			return true
		}
		return false
	}
	ast.Inspect(d.node.(*ast.TypeSpec).Type, visit)
}

// fields lists a type and the types below it: the fields of structs in their order, and the constants of other types.
func (t *tree) fields(folder, name string) []string {
	reached := map[string]declaration{}
	if root, ok := t.find(folder, name); ok {
		t.reach(root, reached)
	}
	var lines []string
	for _, key := range slices.Sorted(maps.Keys(reached)) {
		d := reached[key]
		definition := d.node.(*ast.TypeSpec).Type
		if structure, ok := definition.(*ast.StructType); ok {
			lines = append(lines, key+" struct")
			lines = append(lines, structFields(d.name, structure)...)
		} else {
			lines = append(lines, key+" "+types.ExprString(definition))
			lines = append(lines, t.enumValues(d)...)
		}
	}
	return lines
}

func structFields(name string, structure *ast.StructType) []string {
	var lines []string
	for _, field := range structure.Fields.List {
		text := types.ExprString(field.Type)
		if field.Tag != nil {
			tag, _ := strconv.Unquote(field.Tag.Value)
			text = strings.TrimSpace(text + " " + reflect.StructTag(tag).Get("json"))
		}
		if len(field.Names) == 0 {
			lines = append(lines, "\t"+name+" embeds "+text)
		}
		for _, fieldName := range field.Names {
			lines = append(lines, "\t"+name+"."+fieldName.Name+" "+text)
		}
	}
	return lines
}

// enumValues returns the sorted string constants of a type.
func (t *tree) enumValues(enum declaration) []string {
	var lines []string
	for _, f := range t.files(path.Dir(enum.file.path)) {
		for _, d := range f.declarations {
			valueType := d.valueType
			if conversion, ok := d.value.(*ast.CallExpr); ok {
				valueType = conversion.Fun
			}
			if d.kind != token.CONST || lastName(valueType) != enum.name {
				continue
			}
			if value, ok := t.constant(f, d.value); ok {
				lines = append(lines, fmt.Sprintf("\t%s = %q", enum.name, value))
			}
		}
	}
	return sorted(lines)
}

// switchValues lists the literals for which a file switches over a field. Some fields, such as KeyType, have no other list of values.
func (t *tree) switchValues(name string) []string {
	f := t.file(name)
	if f == nil {
		return nil
	}
	var lines []string
	for _, statement := range nodesOf[*ast.SwitchStmt](f.syntax) {
		if _, isField := statement.Tag.(*ast.SelectorExpr); !isField {
			continue
		}
		for _, clause := range statement.Body.List {
			for _, value := range clause.(*ast.CaseClause).List {
				if literal, ok := value.(*ast.BasicLit); ok && literal.Value != `""` {
					lines = append(lines, lastName(statement.Tag)+" = "+literal.Value)
				}
			}
		}
	}
	return sorted(lines)
}

// features lists the declared features below a folder. Each has the digest of its package, and says whether a new pod may need it.
func (t *tree) features(folder string) []string {
	var lines []string
	for _, f := range t.below(folder) {
		for _, d := range f.declarations {
			receiver, isName := strings.CutSuffix(d.name, ".Name")
			if !isName {
				continue
			}
			use := "new pods may need it"
			if infer, ok := t.find(path.Dir(f.path), receiver+".InferForScheduling"); ok && slices.Equal(t.results(infer), []string{"false"}) {
				use = "not for new pods"
			}
			var all []declaration
			for _, sibling := range t.files(path.Dir(f.path)) {
				all = append(all, sibling.declarations...)
			}
			lines = append(lines, strings.Join(t.results(d), ",")+" "+digest(all...)+" "+use)
		}
	}
	return sorted(lines)
}

// results describes what the return statements of a function return first.
func (t *tree) results(d declaration) []string {
	var words []string
	for _, statement := range nodesOf[*ast.ReturnStmt](d.node) {
		if len(statement.Results) > 0 {
			words = append(words, t.word(d.file, statement.Results[0]))
		}
	}
	return words
}

// word returns the value of a constant if that is one word. Otherwise it returns a name, or "?" for other expressions.
func (t *tree) word(f *file, expr ast.Expr) string {
	if value, ok := t.constant(f, expr); ok && !strings.Contains(value, " ") {
		return value
	}
	if name := lastName(expr); name != "" {
		return name
	}
	return "?"
}

// reasons lists the constant reasons with which the code below a folder rejects a pod.
func (t *tree) reasons(folder string) []string {
	var lines []string
	for _, f := range t.below(folder) {
		for _, d := range f.declarations {
			for _, expr := range slices.Concat(declaredReasons(d), usedReasons(d.node)) {
				if _, ok := t.constant(f, expr); ok && !isVariable(d, expr) {
					lines = append(lines, t.word(f, expr))
				}
			}
		}
	}
	return sorted(lines)
}

// isVariable reports whether a function assigns to a name. Such a variable can hide a constant of its package.
func isVariable(d declaration, name ast.Expr) bool {
	return slices.ContainsFunc(nodesOf[*ast.AssignStmt](d.node), func(assignment *ast.AssignStmt) bool {
		return slices.ContainsFunc(assignment.Lhs, func(left ast.Expr) bool { return types.ExprString(left) == types.ExprString(name) })
	})
}

// declaredReasons returns the reasons that the kubelet counts in its metrics, and the types of the errors of its resource managers.
func declaredReasons(d declaration) []ast.Expr {
	if set, ok := d.value.(*ast.CallExpr); ok && d.name == "admissionRejectionReasons" {
		return set.Args
	}
	var reasons []ast.Expr
	if strings.HasSuffix(d.name, "Error.Type") {
		for _, statement := range nodesOf[*ast.ReturnStmt](d.node) {
			reasons = append(reasons, statement.Results...)
		}
	}
	return reasons
}

// usedReasons returns the reasons in literals, and the argument before the message in each call of rejectPod.
func usedReasons(root ast.Node) []ast.Expr {
	var reasons []ast.Expr
	for _, literal := range nodesOf[*ast.CompositeLit](root) {
		for i, element := range literal.Elts {
			key := strconv.Itoa(i)
			if field, ok := element.(*ast.KeyValueExpr); ok {
				key, element = lastName(field.Key), field.Value
			}
			switch lastName(literal.Type) + "." + key {
			case "PodAdmitResult.Reason", "PredicateFailureError.PredicateName", "PredicateFailureError.0":
				reasons = append(reasons, element)
			}
		}
	}
	for _, call := range nodesOf[*ast.CallExpr](root) {
		if lastName(call.Fun) == "rejectPod" && len(call.Args) > 1 {
			reasons = append(reasons, call.Args[len(call.Args)-2])
		}
	}
	return reasons
}

func nodesOf[T ast.Node](root ast.Node) []T {
	var nodes []T
	for node := range ast.Preorder(root) {
		if wanted, ok := node.(T); ok {
			nodes = append(nodes, wanted)
		}
	}
	return nodes
}

func sorted(lines []string) []string {
	slices.Sort(lines)
	return slices.Compact(lines)
}
