// Package lint holds the whole repository to its rules: who may import whom, the top
// level, doc comments, the length of functions, and words that must not appear.
package lint

import (
	"bytes"
	"errors"
	"go/ast"
	"go/format"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pinyon/internal/testkit/effort"
)

// maxLines is the length of the longest function allowed.
const maxLines = 80

// The top level shows the design: these folders, and a root package that is only
// the API and its documentation.
var topFolders = []string{".ci", "bench", "cmd", "consistency", "docs", "engine", "faultnet", "harness", "internal", "kvstores", "models", "oracles", "testdata"}

// maxRootFiles is how many Go files the root package may have, with its tests.
const maxRootFiles = 12

// undocumented are the methods that fmt and errors call; their names say all.
var undocumented = []string{"String", "Error", "Unwrap"}

// forbidden must not stand in any tracked file: paths of somebody's machine, and
// marks of unfinished work. The words are cut in two so that this file does not hold them.
var forbidden = []*regexp.Regexp{
	regexp.MustCompile(`(^|[^A-Za-z0-9_.-])/(work|tmp|root|home)` + `/`),
	regexp.MustCompile(`\b(TO` + `DO|FIX` + `ME|XX` + `X)\b`),
}

// source is one Go file.
type source struct {
	path, pkg string // slash-separated; pkg is the folder
	test      bool
	text      []byte
	file      *ast.File
}

func TestLint(t *testing.T) {
	t.Chdir("../../..")
	fset := token.NewFileSet()
	files := goFiles(t, fset)
	t.Run("imports", func(t *testing.T) { lintImports(t, files) })
	t.Run("requirements", lintRequirements)
	t.Run("drop-in", func(t *testing.T) { lintDropIn(t, files) })
	t.Run("directories", func(t *testing.T) { lintListedDirectories(t) })
	t.Run("recompilation", lintRecompilation)
	t.Run("sync.Map", func(t *testing.T) { lintSyncMaps(t, fset, files) })
	t.Run("yaml", func(t *testing.T) { lintYAML(t, files) })
	t.Run("docs", func(t *testing.T) { lintDocs(t, fset, files) })
	t.Run("citations", func(t *testing.T) { lintCitedFiles(t, files) })
	t.Run("length", func(t *testing.T) { lintLength(t, fset, files) })
	t.Run("models", func(t *testing.T) { lintModelNames(t, fset, files) })
	t.Run("capabilities", func(t *testing.T) { lintCapabilities(t, fset, files) })
	t.Run("gate", func(t *testing.T) { lintGate(t, fset, files) })
	t.Run("strategies", func(t *testing.T) { lintStrategies(t, fset, files) })
	t.Run("clock", func(t *testing.T) { lintClockError(t, fset, files) })
	t.Run("gofmt", func(t *testing.T) { lintFormat(t, files) })
	t.Run("words", lintWords)
	t.Run("top", lintTop)
}

// goFiles parses every Go file of the module.
func goFiles(t *testing.T, fset *token.FileSet) []source {
	var files []source
	err := filepath.WalkDir(".", func(path string, d fs.DirEntry, err error) error {
		name := d.Name()
		switch {
		case err != nil:
			return err
		case d.IsDir() && path != ".":
			_, nested := os.Stat(filepath.Join(path, "go.mod"))
			if name == "testdata" || name[0] == '.' || name[0] == '_' || nested == nil {
				return fs.SkipDir
			}
			return nil
		case d.IsDir() || !strings.HasSuffix(name, ".go"):
			return nil
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		f, err := parser.ParseFile(fset, path, text, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		slash := filepath.ToSlash(path)
		pkg := filepath.ToSlash(filepath.Dir(path))
		files = append(files, source{slash, pkg, strings.HasSuffix(name, "_test.go"), text, f})
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// lintYAML: one file turns YAML into nodes, so one file knows its traps.
func lintYAML(t *testing.T, files []source) {
	var with []string
	for _, f := range files {
		for _, spec := range f.file.Imports {
			if strings.HasPrefix(spec.Path.Value, `"gopkg.in/yaml`) {
				with = append(with, f.path)
			}
		}
	}
	if len(with) != 1 {
		t.Errorf("yaml is imported by %v, want exactly one file", with)
	}
}

func lintDocs(t *testing.T, fset *token.FileSet, files []source) {
	documented := map[string]bool{}
	for _, f := range files {
		if !f.test {
			inDocFile := f.file.Doc != nil && filepath.Base(f.path) == "doc.go"
			documented[f.pkg] = documented[f.pkg] || inDocFile
		}
	}
	for pkg, ok := range documented {
		if !ok {
			t.Errorf("package %s has no doc.go with a package comment", pkg)
		}
	}
	for _, f := range files {
		if f.test {
			continue
		}
		for _, d := range f.file.Decls {
			for _, name := range bare(d) {
				t.Errorf("%s: exported %s has no doc comment", fset.Position(name.Pos()), name.Name)
			}
		}
	}
}

// citedFile matches the name of a Go file in a comment, but no pattern such as "_json.go" or "kvNAME.go".
var citedFile = regexp.MustCompile(`[\s(]([a-z][a-z0-9_/]*\.go)\b`)

// lintCitedFiles finds a doc.go that names a file which exists nowhere. The file may be in another package, because the
// words around the name often say which.
func lintCitedFiles(t *testing.T, files []source) {
	paths := gitFiles(t, "--others", "--exclude-standard") // also those of other modules
	for _, f := range files {
		if filepath.Base(f.path) != "doc.go" {
			continue
		}
		for _, match := range citedFile.FindAllSubmatch(f.text, -1) {
			isCited := func(path string) bool { return strings.HasSuffix("/"+path, "/"+string(match[1])) }
			if !slices.ContainsFunc(paths, isCited) {
				t.Errorf("%s names %s, which does not exist", f.path, match[1])
			}
		}
	}
}

// bare lists the exported names of a declaration that no comment describes. A
// group of constants or variables may share one.
func bare(d ast.Decl) (names []*ast.Ident) {
	switch d := d.(type) {
	case *ast.FuncDecl:
		if d.Doc == nil && d.Name.IsExported() && receiverExported(d) && !slices.Contains(undocumented, d.Name.Name) {
			names = append(names, d.Name)
		}
	case *ast.GenDecl:
		for _, s := range d.Specs {
			switch s := s.(type) {
			case *ast.TypeSpec:
				if s.Name.IsExported() && d.Doc == nil && s.Doc == nil {
					names = append(names, s.Name)
				}
			case *ast.ValueSpec:
				for _, n := range s.Names {
					if n.IsExported() && d.Doc == nil && s.Doc == nil && s.Comment == nil {
						names = append(names, n)
					}
				}
			}
		}
	}
	return names
}

func receiverExported(d *ast.FuncDecl) bool {
	if d.Recv == nil {
		return true
	}
	typ := d.Recv.List[0].Type
	for {
		switch x := typ.(type) {
		case *ast.StarExpr:
			typ = x.X
		case *ast.IndexExpr:
			typ = x.X
		case *ast.IndexListExpr:
			typ = x.X
		case *ast.Ident:
			return x.IsExported()
		default:
			return true
		}
	}
}

func lintLength(t *testing.T, fset *token.FileSet, files []source) {
	for _, f := range files {
		for _, d := range f.file.Decls {
			fn, ok := d.(*ast.FuncDecl)
			if !ok {
				continue
			}
			if n := fset.Position(fn.End()).Line - fset.Position(fn.Pos()).Line + 1; n > maxLines {
				t.Errorf("%s: function %s has %d lines, at most %d", fset.Position(fn.Pos()), fn.Name.Name, n, maxLines)
			}
		}
	}
}

func lintFormat(t *testing.T, files []source) {
	effort.Slow(t)
	for _, f := range files {
		formatted, err := format.Source(f.text)
		if err != nil {
			t.Errorf("%s: %v", f.path, err)
		} else if !bytes.Equal(formatted, f.text) {
			t.Errorf("%s: not formatted; run gofmt -w %s", f.path, f.path)
		}
	}
}

// gitFiles lists the tracked files, and those that the flags add.
func gitFiles(t *testing.T, flags ...string) []string {
	out, err := exec.Command("git", append([]string{"ls-files", "-z", "--cached"}, flags...)...).Output()
	if err != nil {
		t.Skip("git does not list the files here:", err)
	}
	return strings.Split(strings.TrimSuffix(string(out), "\x00"), "\x00")
}

func lintTop(t *testing.T) {
	if root, _ := filepath.Glob("*.go"); len(root) > maxRootFiles {
		t.Errorf("the root package has %d files, at most %d; its machinery belongs in internal/pipeline", len(root), maxRootFiles)
	}
	for _, path := range gitFiles(t) {
		if folder, _, nested := strings.Cut(path, "/"); nested && !slices.Contains(topFolders, folder) {
			t.Errorf("%s: a new top-level folder; use one of %v", path, topFolders)
		}
	}
}

func lintWords(t *testing.T) {
	effort.Slow(t)
	for _, path := range gitFiles(t, "--others", "--exclude-standard") {
		text, err := os.ReadFile(path)
		if errors.Is(err, fs.ErrNotExist) || err == nil && bytes.IndexByte(text, 0) >= 0 {
			continue // deleted but still tracked, or not a text
		}
		if err != nil {
			t.Error(err)
			continue
		}
		for i, line := range strings.Split(string(text), "\n") {
			for _, re := range forbidden {
				if word := re.FindString(line); word != "" {
					t.Errorf("%s:%d: %q", path, i+1, word)
				}
			}
		}
	}
}
