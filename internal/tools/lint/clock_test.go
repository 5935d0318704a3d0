package lint

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"strings"
	"testing"
)

// mayReadClockError matches the files that may read the amount of a clock error.
var mayReadClockError = regexp.MustCompile(`^(` + strings.Join([]string{
	// These have history.Clock, and read, repair, validate and write histories.
	`engine/history/`,
	// These are independent of the checker, so that they can find its mistakes.
	`engine/verify/`, `engine/brute/`, `internal/leveldef/`, `internal/testkit/`,
	// These pass the setting on, or print it.
	`options\.go`, `cmd/verify\.go`, `consistency/report/\w+\.go`,
	`internal/pipeline/(settings/(options|table|reading)|interpret/rules|read/\w+|draft_command|watches)\.go`,
	`internal/pipeline/(proof|internal/merge)/`,
}, "|") + `)`)

// lintClockError finds code that reads a field ClockError, where it should ask history.Clock. Any code may set the
// field, and may compare it or its ByNode with nil.
func lintClockError(t *testing.T, fset *token.FileSet, files []source) {
	for _, f := range files {
		if f.test || mayReadClockError.MatchString(f.path) {
			continue
		}
		isSet := map[ast.Expr]bool{}
		ast.Inspect(f.file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.AssignStmt:
				isSet[n.Lhs[0]] = true
			case *ast.BinaryExpr:
				return types.ExprString(n.Y) != "nil"
			case *ast.SelectorExpr:
				if n.Sel.Name == "ClockError" && !isSet[n] && types.ExprString(n.X) != "history" {
					t.Errorf("%s: reads the clock error; ask history.Clock instead", fset.Position(n.Pos()))
				}
			}
			return true
		})
	}
}
