package main

// This file checks that mutants still compile, without building them. An edit near a mutation's fragment can
// break the mutant, for example by leaving a variable unused in it. A run under a time limit reaches only a few
// mutations, so without this check such a row would go unnoticed until a faster machine got as far.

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
	"slices"
	"strings"
)

// listedPackage is what go list says of a package.
type listedPackage struct {
	ImportPath string
	Dir        string
	Export     string   // the file with its compiled declarations
	GoFiles    []string // without tests, and without the files of other platforms
}

// typeChecker checks one file at a time against the rest of its package.
type typeChecker struct {
	positions    *token.FileSet
	imports      types.Importer
	byDir        map[string]listedPackage
	declarations map[string]*ast.File // by path: the file, without the bodies of its functions
}

// typeCheck returns an error for each mutation that leaves its file with a syntax or type error. It skips files that
// are not compiled into a package on this platform, such as YAML files and tests.
func typeCheck(root string, ms []mutation) error {
	checker, err := newTypeChecker(root, ms)
	if err != nil {
		return err
	}
	var broken []error
	for _, m := range ms {
		path := filepath.Join(root, m.File)
		source, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		if err := checker.check(path, strings.Replace(string(source), m.Old, m.New, 1)); err != nil {
			broken = append(broken, fmt.Errorf("%s DOES NOT COMPILE: %w", m.Name, err))
		}
	}
	return errors.Join(broken...)
}

// newTypeChecker asks go list for the packages that the mutations change, and for everything that those import.
func newTypeChecker(root string, ms []mutation) (*typeChecker, error) {
	var dirs []string
	for _, m := range ms {
		if filepath.Ext(m.File) == ".go" {
			dirs = append(dirs, "./"+filepath.Dir(m.File))
		}
	}
	slices.Sort(dirs)
	args := []string{"list", "-deps", "-export", "-json=ImportPath,Dir,Export,GoFiles"}
	list := exec.Command("go", append(args, slices.Compact(dirs)...)...)
	list.Dir = root
	list.Stderr = os.Stderr
	listing, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	checker := &typeChecker{
		positions:    token.NewFileSet(),
		byDir:        map[string]listedPackage{},
		declarations: map[string]*ast.File{},
	}
	exports := map[string]string{}
	for decoder := json.NewDecoder(bytes.NewReader(listing)); decoder.More(); {
		var pkg listedPackage
		if err := decoder.Decode(&pkg); err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		checker.byDir[pkg.Dir] = pkg
		exports[pkg.ImportPath] = pkg.Export
	}
	checker.imports = importer.ForCompiler(checker.positions, "gc", func(path string) (io.ReadCloser, error) {
		return os.Open(exports[path])
	})
	return checker, nil
}

// check returns the errors that the file at path would have if it held the given source.
func (c *typeChecker) check(path, source string) error {
	pkg := c.byDir[filepath.Dir(path)]
	if !slices.Contains(pkg.GoFiles, filepath.Base(path)) {
		return nil
	}
	mutated, err := parser.ParseFile(c.positions, path, source, parser.SkipObjectResolution)
	if err != nil {
		return err
	}
	files := []*ast.File{mutated}
	for _, name := range pkg.GoFiles {
		if name == filepath.Base(path) {
			continue
		}
		sibling, err := c.declarationsOf(filepath.Join(pkg.Dir, name))
		if err != nil {
			return err
		}
		files = append(files, sibling)
	}
	var found []error
	config := types.Config{
		Importer: c.imports,
		Error: func(err error) {
			// The other files have errors of our own making: missing bodies and unused imports.
			var typeErr types.Error
			if errors.As(err, &typeErr) && c.positions.File(typeErr.Pos) == c.positions.File(mutated.Pos()) {
				found = append(found, err)
			}
		},
	}
	_, _ = config.Check(pkg.ImportPath, c.positions, files, nil) // config.Error has seen every error
	return errors.Join(found...)
}

// declarationsOf parses a file and drops the bodies of its functions, which would take most of a check's time.
func (c *typeChecker) declarationsOf(path string) (*ast.File, error) {
	if file, ok := c.declarations[path]; ok {
		return file, nil
	}
	file, err := parser.ParseFile(c.positions, path, nil, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	for _, declaration := range file.Decls {
		if function, ok := declaration.(*ast.FuncDecl); ok {
			function.Body = nil
		}
	}
	c.declarations[path] = file
	return file, nil
}
