package lint

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"testing"
)

// lintGate finds code of the checker that makes a verdict which may be a pass, as one without a Kind is. Only the gate
// may do that, and it too starts from an unknown verdict.
func lintGate(t *testing.T, fset *token.FileSet, files []source) {
	checker := []string{"consistency", "engine", "internal/pipeline", "internal/recorder", "oracles"}
	saysUnknown := func(field ast.Expr) bool {
		pair, isKeyed := field.(*ast.KeyValueExpr)
		return isKeyed && types.ExprString(pair.Key) == "Kind" && types.ExprString(pair.Value) == "spec.Unknown"
	}
	for _, f := range files {
		if f.test || deepest(checker, f.pkg) == "" {
			continue
		}
		for n := range ast.Preorder(f.file) {
			literal, ok := n.(*ast.CompositeLit)
			if ok && literal.Type != nil && types.ExprString(literal.Type) == "spec.Verdict" &&
				!slices.ContainsFunc(literal.Elts, saysUnknown) {
				t.Errorf("%s: makes a verdict; hand the evidence to Question.Gate", fset.Position(n.Pos()))
			}
		}
	}
}
