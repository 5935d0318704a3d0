package main

// This file compiles many mutants into one test binary, because a build for each would take far longer than the
// tests. The technique is called mutant schemata (Untch, Offutt and Harrold, 1993). A mutated copy of the code is
// inserted beside the original, and a number that is set at run time selects the copy. For mutant 7,
//
//	func f() int { return a + b }
//
// becomes
//
//	func f() int { if mutant7.ID == 7 { return a - b }; return a + b }
//
// and a composite literal T{1} in a package-level variable becomes mutant7.Pick(7, T{2}, T{1}). Any other
// mutation gets a build of its own. The rewritten files reach the compiler through go's -overlay flag.

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/printer"
	"go/token"
	"slices"
	"strings"
)

// selector is the path of a package that says which mutant is active. It exists only in the overlay. Being a
// package of its own, it is initialized before any code that asks it.
const selector = "internal/tools/mutations/mutant"

// selectorSource is the code of that package. The runner sets the ID in the environment. If the mutant survives,
// it tries again with the ID set through the linker, since a test may start its own binary without that
// environment.
const selectorSource = `package mutant
import ("cmp"; "os"; "strconv")
var linked string
var ID, _ = strconv.Atoi(cmp.Or(linked, os.Getenv("PINYON_MUTANT")))
func Pick[T any](id int, mutated, original T) T { if id == ID { return mutated }; return original }
`

// mutant is a mutation, with what the runner needs to compile it.
type mutant struct {
	mutation
	id      int         // from 1
	source  string      // the text of File, without any mutation
	inserts []insertion // the edits that add the mutated copy to source; nil if it needs a build of its own
	suite   *suite      // the test binary that it shares with other mutants
}

// insertion is text to insert into a source file, at an offset in bytes into the original.
type insertion struct {
	offset int
	text   string
}

// mutated returns the text of the file with the mutation simply applied.
func (m *mutant) mutated() string { return strings.Replace(m.source, m.Old, m.New, 1) }

// schemata returns the text of the files that hold all these mutants at once, by path.
func schemata(ms []*mutant) map[string]string {
	files := map[string]string{selector + "/mutant.go": selectorSource}
	inserts := map[string][]insertion{}
	for _, m := range ms {
		files[m.File] = m.source
		inserts[m.File] = append(inserts[m.File], m.inserts...)
	}
	for file, list := range inserts {
		// Insert from the end, so that the remaining offsets stay valid.
		slices.SortStableFunc(list, func(a, b insertion) int { return b.offset - a.offset })
		for _, in := range list {
			files[file] = files[file][:in.offset] + in.text + files[file][in.offset:]
		}
	}
	return files
}

// insertions returns the edits that put a mutated copy of a function's body, or of a composite literal, before the
// original. It returns nil if the mutation lies in neither. The copy of a body stays within its function, so that
// the call stack is unchanged.
func (m *mutant) insertions() (list []insertion) {
	text := m.mutated()
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, "", text, parser.SkipObjectResolution)
	if err != nil {
		return nil
	}
	// The syntax tree is that of the mutated text. Up to the mutation, its offsets are also those of m.source.
	offset := func(p token.Pos) int { return fset.Position(p).Offset }
	// enclosesChange reports whether the whole mutation lies between two braces.
	enclosesChange := func(open, end token.Pos) bool {
		return strings.HasPrefix(m.source, text[:offset(open)+1]) && strings.HasSuffix(m.source, text[offset(end):])
	}
	// Each mutant imports the selector under a name of its own, so that its edits do not depend on any other's.
	name := fmt.Sprint("mutant", m.id)
	insert := func(p token.Pos, code string) {
		importSelector := fmt.Sprintf("; import %s %q", name, "pinyon/"+selector)
		// Line directives make the compiler report an error in the copy under the name mutant7.go, from which the
		// runner learns which mutant to leave out. The code after the copy keeps its line numbers.
		code = fmt.Sprintf("/*line %s.go:1*/%s/*line %s:%d*/", name, code, m.File, fset.Position(p).Line)
		list = append(list, insertion{offset: offset(file.Name.End()), text: importSelector})
		list = append(list, insertion{offset: offset(p), text: code})
	}
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			if n.Body != nil && enclosesChange(n.Body.Lbrace, n.Body.Rbrace) {
				insert(n.Body.Lbrace+1, fmt.Sprintf("if %s.ID == %d %s;", name, m.id, asBlock(fset, n, name)))
			}
		case *ast.CompositeLit:
			if enclosesChange(n.Lbrace, n.Rbrace) {
				insert(n.Pos(), fmt.Sprintf("%s.Pick(%d, %s, ", name, m.id, text[offset(n.Pos()):offset(n.End())]))
				originalEnd := offset(n.End()) + len(m.source) - len(text)
				list = append(list, insertion{offset: originalEnd, text: ")"})
			}
		case *ast.File, *ast.GenDecl, *ast.ValueSpec: // descend only as far as the top-level declarations
			return true
		}
		return false
	})
	return list
}

// asBlock returns the body of f as text, rewritten so that it means the same as a nested block within f. Two things
// would otherwise differ. Labels would clash with those of the original, so they get the suffix. And a := at the
// top of the body can assign to a parameter or result, but in a nested block would declare a new variable. So for
// a result err, "n, err := g()" becomes "n, errSUFFIX := g()" and "err = errSUFFIX".
func asBlock(fset *token.FileSet, f *ast.FuncDecl, suffix string) string {
	declared := map[string]bool{} // true for the names of the receiver, the parameters and the results
	ast.Inspect(f, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.Field:
			for _, id := range n.Names {
				declared[id.Name] = declared[id.Name] || id.Name != "_" && n.Pos() < f.Body.Pos()
			}
			return false
		case *ast.LabeledStmt:
			n.Label.Name += suffix
		case *ast.BranchStmt:
			if n.Label != nil {
				n.Label.Name += suffix
			}
		}
		return true
	})
	var b strings.Builder
	for _, s := range f.Body.List {
		after := "\n"
		if a, ok := s.(*ast.AssignStmt); ok && a.Tok == token.DEFINE {
			for _, left := range a.Lhs {
				if id, ok := left.(*ast.Ident); ok && declared[id.Name] {
					after += id.Name + " = " + id.Name + suffix + "\n"
					id.Name += suffix
				}
			}
		}
		_ = printer.Fprint(&b, fset, s) // a Builder does not fail
		b.WriteString(after)
	}
	if f.Type.Results == nil { // the copy must not run on into the original body
		b.WriteString("return")
	}
	return "{" + b.String() + "}"
}
