package lint

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pinyon/models"
)

// modelName matches the expressions by which code gets at the name or the help of a model.
var modelName = regexp.MustCompile(`(^model|\.Model|\.ModelFor\(.*\)|(^[aem]|^model|^entry|^analysis|\.Model)\.(Name|Doc|Initial))$`)

// exempt matches the files that the rule is not for: generators of histories and
// importers, which choose a model by name, and code in which a Name is something else.
var exempt = regexp.MustCompile(`^(bench/|cmd/internal/bench/|internal/testkit/|internal/tools/|engine/history/|kvstores/|faultnet/|oracles/|models/internal/yamlmodel/expr)`)

// lintModelNames finds code that compares the name of a model with a constant, or keeps a
// list of such names, where it should ask the model's traits.
func lintModelNames(t *testing.T, fset *token.FileSet, files []source) {
	known := models.Names()
	for _, a := range models.Analyses() {
		known = append(known, a.Name)
	}
	for _, f := range files {
		if f.test || exempt.MatchString(f.path) {
			continue
		}
		for n := range ast.Preorder(f.file) {
			if name, others := comparison(n); modelName.MatchString(name) && hasText(others...) {
				t.Errorf("%s: looks at %s; declare a trait in the model's entry (internal/traits)", fset.Position(n.Pos()), name)
			}
			if list, ok := n.(*ast.CompositeLit); ok && countNames(list, known) > 1 {
				t.Errorf("%s: lists models; declare a trait in their entries (internal/traits)", fset.Position(n.Pos()))
			}
		}
	}
}

// comparison returns the expression that n compares, and what with.
func comparison(n ast.Node) (subject string, others []ast.Expr) {
	switch n := n.(type) {
	case *ast.BinaryExpr:
		if n.Op == token.EQL || n.Op == token.NEQ {
			return types.ExprString(n.X), []ast.Expr{n.Y}
		}
	case *ast.SwitchStmt:
		for _, clause := range n.Body.List {
			others = append(others, clause.(*ast.CaseClause).List...)
		}
		if n.Tag != nil {
			return types.ExprString(n.Tag), others
		}
	case *ast.CallExpr:
		switch f := types.ExprString(n.Fun); {
		case f == "slices.Contains": // in any list
			return types.ExprString(n.Args[1]), []ast.Expr{&ast.BasicLit{Kind: token.STRING, Value: `"list"`}}
		case strings.HasPrefix(f, "strings.") && len(n.Args) > 1:
			return types.ExprString(n.Args[0]), n.Args[1:]
		}
	}
	return "", nil
}

// hasText reports whether some expression is a string literal with a letter.
func hasText(list ...ast.Expr) bool {
	for _, e := range list {
		if lit, ok := e.(*ast.BasicLit); ok && lit.Kind == token.STRING {
			if text, _ := strconv.Unquote(lit.Value); strings.ToUpper(text) != text {
				return true
			}
		}
	}
	return false
}

// countNames counts the elements or keys of a literal that are among names.
func countNames(list *ast.CompositeLit, names []string) (n int) {
	for _, e := range list.Elts {
		if pair, ok := e.(*ast.KeyValueExpr); ok {
			e = pair.Key
		}
		if lit, ok := e.(*ast.BasicLit); ok && slices.Contains(names, strings.Trim(lit.Value, `"`)) {
			n++
		}
	}
	return n
}
