package mirror_test

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
	"io/fs"
	"path"
	"strconv"
	"strings"
)

// tree reads the source of several modules. Its paths are import paths without "k8s.io/", such as api/core/v1/types.go.
// What does not exist is empty. Other errors are kept in err.
type tree struct {
	modules map[string]fs.FS
	folders map[string][]*file
	err     error
}

func newTree(modules map[string]fs.FS) *tree {
	return &tree{modules: modules, folders: map[string][]*file{}}
}

// file is a Go file with its declarations in their order.
type file struct {
	path         string
	text         []byte
	syntax       *ast.File
	declarations []declaration
}

// declaration is a function, constant, variable or type. The name of a method is Type.Method.
type declaration struct {
	kind token.Token
	name string
	node ast.Node
	// valueType and value belong to constants and variables, and can be nil.
	valueType, value ast.Expr
	file             *file
}

func (t *tree) entries(folder string) []fs.DirEntry {
	module, below, _ := strings.Cut(folder, "/")
	if t.modules[module] == nil {
		return nil
	}
	entries, err := fs.ReadDir(t.modules[module], cmp.Or(below, "."))
	if !errors.Is(err, fs.ErrNotExist) {
		t.err = errors.Join(t.err, err)
	}
	return entries
}

// files returns the files of a folder for all platforms, without tests.
func (t *tree) files(folder string) []*file {
	files, ok := t.folders[folder]
	if ok {
		return files
	}
	for _, entry := range t.entries(folder) {
		if name := entry.Name(); strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") {
			f, err := t.parse(path.Join(folder, name))
			if err != nil {
				t.err = errors.Join(t.err, err)
				continue
			}
			files = append(files, f)
		}
	}
	t.folders[folder] = files
	return files
}

// below returns the files of a folder and of all folders below it.
func (t *tree) below(folder string) []*file {
	files := append([]*file(nil), t.files(folder)...)
	for _, entry := range t.entries(folder) {
		if entry.IsDir() && entry.Name() != "testdata" {
			files = append(files, t.below(path.Join(folder, entry.Name()))...)
		}
	}
	return files
}

// file returns nil if there is no such file.
func (t *tree) file(name string) *file {
	for _, f := range t.files(path.Dir(name)) {
		if f.path == name {
			return f
		}
	}
	return nil
}

func (t *tree) parse(name string) (*file, error) {
	module, below, _ := strings.Cut(name, "/")
	text, err := fs.ReadFile(t.modules[module], below)
	if err != nil {
		return nil, err
	}
	syntax, err := parser.ParseFile(token.NewFileSet(), name, text, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	f := &file{path: name, text: text, syntax: syntax}
	for _, d := range syntax.Decls {
		switch d := d.(type) {
		case *ast.FuncDecl:
			f.declarations = append(f.declarations, declaration{kind: token.FUNC, name: funcName(d), node: d, file: f})
		case *ast.GenDecl:
			for _, spec := range d.Specs {
				f.addSpec(d.Tok, spec)
			}
		}
	}
	return f, nil
}

func (f *file) addSpec(kind token.Token, spec ast.Spec) {
	switch spec := spec.(type) {
	case *ast.TypeSpec:
		f.declarations = append(f.declarations, declaration{kind: kind, name: spec.Name.Name, node: spec, file: f})
	case *ast.ValueSpec:
		for i, name := range spec.Names {
			d := declaration{kind: kind, name: name.Name, node: spec, valueType: spec.Type, file: f}
			if i < len(spec.Values) {
				d.value = spec.Values[i]
			}
			if d.name != "_" {
				f.declarations = append(f.declarations, d)
			}
		}
	}
}

func funcName(d *ast.FuncDecl) string {
	if d.Recv == nil {
		return d.Name.Name
	}
	for node := range ast.Preorder(d.Recv.List[0].Type) {
		if receiver, ok := node.(*ast.Ident); ok {
			return receiver.Name + "." + d.Name.Name
		}
	}
	return d.Name.Name
}

// lookUp returns the declaration for a name or a qualified name in a file. It does not know local names.
func (t *tree) lookUp(f *file, expr ast.Expr) (declaration, bool) {
	switch expr := expr.(type) {
	case *ast.Ident:
		return t.find(path.Dir(f.path), expr.Name)
	case *ast.SelectorExpr:
		return t.find(f.importedFolder(lastName(expr.X)), expr.Sel.Name)
	}
	return declaration{}, false
}

func (t *tree) find(folder, name string) (declaration, bool) {
	for _, f := range t.files(folder) {
		for _, d := range f.declarations {
			if d.name == name {
				return d, true
			}
		}
	}
	return declaration{}, false
}

// importedFolder returns an empty string for a package outside k8s.io.
func (f *file) importedFolder(name string) string {
	for _, spec := range f.syntax.Imports {
		folder, ok := strings.CutPrefix(strings.Trim(spec.Path.Value, `"`), "k8s.io/")
		if ok && cmp.Or(lastName(spec.Name), path.Base(folder)) == name {
			return folder
		}
	}
	return ""
}

// lastName returns b for b and a.b, and otherwise an empty string.
func lastName(expr ast.Expr) string {
	if selector, ok := expr.(*ast.SelectorExpr); ok {
		return selector.Sel.Name
	}
	if name, ok := expr.(*ast.Ident); ok && name != nil {
		return name.Name
	}
	return ""
}

// constant returns the value of a string literal, or of a constant that leads to one.
func (t *tree) constant(f *file, expr ast.Expr) (string, bool) {
	if literal, ok := expr.(*ast.BasicLit); ok {
		value, err := strconv.Unquote(literal.Value)
		return value, err == nil
	}
	if conversion, ok := expr.(*ast.CallExpr); ok && len(conversion.Args) == 1 {
		return t.constant(f, conversion.Args[0])
	}
	if d, ok := t.lookUp(f, expr); ok && d.kind == token.CONST {
		return t.constant(d.file, d.value)
	}
	return "", false
}

// digest returns the same result for declarations that differ only in comments and formatting. It hashes tokens, because
// the syntax tree and its printer change with the version of Go.
func digest(declarations ...declaration) string {
	var words []string
	for _, d := range declarations {
		start := d.file.syntax.FileStart
		words = append(words, tokens(d.file.text[d.node.Pos()-start:d.node.End()-start])...)
	}
	sum := sha256.Sum256([]byte(strings.Join(words, "\x00")))
	return hex.EncodeToString(sum[:4])
}

func tokens(text []byte) []string {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(text)), text, nil, 0)
	var words []string
	for {
		_, kind, literal := s.Scan()
		switch kind {
		case token.EOF:
			return words
		case token.SEMICOLON:
			literal = "" // it can be the end of a line
		case token.RPAREN, token.RBRACK, token.RBRACE:
			// A separator before a bracket only shows that the bracket has its own line.
			if last := len(words) - 1; words[last] == "," || words[last] == ";" {
				words = words[:last]
			}
		}
		words = append(words, cmp.Or(literal, kind.String()))
	}
}
