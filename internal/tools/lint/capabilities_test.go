package lint

import (
	"go/ast"
	"go/token"
	"go/types"
	"strings"
	"testing"
)

// lintCapabilities finds code that asks a Machine what it can do by type assertion. The
// reference implementation and the verifier may: they are independent on purpose.
func lintCapabilities(t *testing.T, fset *token.FileSet, files []source) {
	for _, f := range files {
		if f.test || strings.HasPrefix(f.path, "engine/brute/") || strings.HasPrefix(f.path, "engine/verify/") {
			continue
		}
		for n := range ast.Preorder(f.file) {
			if a, ok := n.(*ast.TypeAssertExpr); ok {
				if to, named := a.Type.(*ast.SelectorExpr); named && types.ExprString(to.X) == "spec" {
					t.Errorf("%s: asserts spec.%s; read spec.Capabilities", fset.Position(n.Pos()), to.Sel)
				}
			}
		}
	}
}
