package hygiene_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

const (
	root   = "../../.." // folder of the module
	module = "github.com/daemonplan/daemonplan"
)

// goPackage contains the fields of go list that the tests use. Test files have no effect on them.
type goPackage struct {
	ImportPath, Dir  string
	Export           string // file with export data
	GoFiles, Imports []string
	DepOnly          bool // listed only because another package imports it
}

// goList runs go list in a folder.
func goList(t *testing.T, dir string, args ...string) []goPackage {
	t.Helper()
	decoder := json.NewDecoder(bytes.NewReader(runGo(t, dir, append([]string{"list", "-json=ImportPath,Dir,Export,GoFiles,Imports,DepOnly"}, args...)...)))
	var packages []goPackage
	for {
		var p goPackage
		err := decoder.Decode(&p)
		if errors.Is(err, io.EOF) {
			return packages
		}
		require.NoError(t, err)
		packages = append(packages, p)
	}
}

// Many tests ask for the same packages, and none of them changes the source.
var (
	goOutputs = map[string][]byte{} // by folder and arguments
	loaded    = map[string]source{} // by the folder of the package
)

func runGo(t *testing.T, dir string, args ...string) []byte {
	t.Helper()
	key := fmt.Sprint(dir, args)
	if output, ok := goOutputs[key]; ok {
		return output
	}
	command := exec.CommandContext(t.Context(), "go", args...)
	command.Dir, command.Stderr = dir, os.Stderr
	output, err := command.Output()
	require.NoError(t, err)
	// go test must not use a cached result after a change, so this process reads the folders that the go command read.
	require.NoError(t, filepath.WalkDir(dir, func(_ string, entry os.DirEntry, err error) error {
		if entry.Name() == ".git" {
			return filepath.SkipDir
		}
		return err
	}))
	goOutputs[key] = output
	return output
}

// source is a package with its syntax and types.
type source struct {
	path      string
	files     []*ast.File
	info      *types.Info
	positions *token.FileSet
}

// place returns the package, file and line of a position.
func (s source) place(pos token.Pos) string {
	position := s.positions.Position(pos)
	return fmt.Sprintf("%s/%s:%d", s.path, filepath.Base(position.Filename), position.Line)
}

// load returns the packages that match patterns, without their test files.
func load(t *testing.T, dir string, patterns ...string) []source {
	t.Helper()
	packages := goList(t, dir, append([]string{"-export", "-deps"}, patterns...)...)
	exports := map[string]string{}
	for _, p := range packages {
		exports[p.ImportPath] = p.Export
	}
	positions := token.NewFileSet()
	config := types.Config{Importer: importer.ForCompiler(positions, "gc", func(path string) (io.ReadCloser, error) {
		return os.Open(exports[path])
	})}
	var sources []source
	for _, p := range packages {
		if p.DepOnly {
			continue
		}
		if s, ok := loaded[p.Dir]; ok {
			sources = append(sources, s)
			continue
		}
		s := source{path: p.ImportPath, positions: positions, info: &types.Info{
			Types: map[ast.Expr]types.TypeAndValue{},
			Defs:  map[*ast.Ident]types.Object{},
			Uses:  map[*ast.Ident]types.Object{},
		}}
		for _, name := range p.GoFiles {
			file, err := parser.ParseFile(positions, filepath.Join(p.Dir, name), nil, parser.ParseComments|parser.SkipObjectResolution)
			require.NoError(t, err)
			s.files = append(s.files, file)
		}
		_, err := config.Check(p.ImportPath, positions, s.files, s.info)
		require.NoError(t, err)
		loaded[p.Dir] = s
		sources = append(sources, s)
	}
	return sources
}
