package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/printer"
	"go/token"
	"slices"
	"strings"
)

// selector is a package that exists only in the overlay, and says which mutant is active.
// As a package of its own it is initialized before any code that asks.
const selector, selectorSource = "bench/mutations/mutant", `package mutant
import ("cmp"; "os"; "strconv")
var linked string
var ID, _ = strconv.Atoi(cmp.Or(linked, os.Getenv("PINYON_MUTANT")))
func Pick[T any](id int, mutated, original T) T { if id == ID { return mutated }; return original }
`

// mutant is a mutation on its way into a test binary.
type mutant struct {
	mutation
	id      int         // from 1
	source  string      // of File, unmutated
	inserts []insertion // add it to source, inactive; none if it needs a build of its own
	suite   *suite
}

type insertion struct {
	offset int
	text   string
}

func (m *mutant) mutated() string { return strings.Replace(m.source, m.Old, m.New, 1) }

// schemata returns the files that hold all the mutants at once, by their paths (mutant
// schemata: Untch, Offutt and Harrold, 1993).
func schemata(ms []*mutant) map[string]string {
	files, inserts := map[string]string{selector + "/mutant.go": selectorSource}, map[string][]insertion{}
	for _, m := range ms {
		files[m.File], inserts[m.File] = m.source, append(inserts[m.File], m.inserts...)
	}
	for file, list := range inserts {
		slices.SortStableFunc(list, func(a, b insertion) int { return b.offset - a.offset })
		for _, in := range list {
			files[file] = files[file][:in.offset] + in.text + files[file][in.offset:]
		}
	}
	return files
}

// insertions returns what puts a mutated copy of a function's body, or of a table, before the
// original. The copy stands in the function itself, so that the call stack stays as it is, and
// the compiler's errors in it name the file mutantID.go.
func (m *mutant) insertions() (list []insertion) {
	text, fset := m.mutated(), token.NewFileSet()
	file, err := parser.ParseFile(fset, "", text, parser.SkipObjectResolution)
	if err != nil {
		return nil
	}
	at := func(p token.Pos) int { return fset.Position(p).Offset }
	holds := func(open, end token.Pos) bool { // the whole change lies between these braces
		return strings.HasPrefix(m.source, text[:at(open)+1]) && strings.HasSuffix(m.source, text[at(end):])
	}
	name := fmt.Sprint("mutant", m.id)
	insert := func(p token.Pos, code string) {
		list = append(list, insertion{at(file.Name.End()), fmt.Sprintf("; import %s %q", name, "pinyon/"+selector)},
			insertion{at(p), fmt.Sprintf("/*line %s.go:1*/%s/*line %s:%d*/", name, code, m.File, fset.Position(p).Line)})
	}
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			if n.Body != nil && holds(n.Body.Lbrace, n.Body.Rbrace) {
				insert(n.Body.Lbrace+1, fmt.Sprintf("if %s.ID == %d %s;", name, m.id, asBlock(fset, n, name)))
			}
		case *ast.CompositeLit:
			if holds(n.Lbrace, n.Rbrace) {
				insert(n.Pos(), fmt.Sprintf("%s.Pick(%d, %s, ", name, m.id, text[at(n.Pos()):at(n.End())]))
				list = append(list, insertion{at(n.End()) + len(m.source) - len(text), ")"})
			}
		case *ast.File, *ast.GenDecl, *ast.ValueSpec:
			return true
		}
		return false
	})
	return list
}

// asBlock rewrites the body of f so that it means the same as a block within f. Its labels
// get a suffix, and a := that assigns to a parameter or result does not come to shadow it.
func asBlock(fset *token.FileSet, f *ast.FuncDecl, suffix string) string {
	declared := map[string]bool{}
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
	if f.Type.Results == nil {
		b.WriteString("return")
	}
	return "{" + b.String() + "}"
}
