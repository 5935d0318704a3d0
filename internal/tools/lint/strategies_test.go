package lint

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// searchType matches the name of a type that holds the state of a search, or a function that could reach one.
var searchType = regexp.MustCompile(`(?i)search|walk|^func`)

// lintStrategies keeps the strategies apart. They are methods of a struct, so only its fields could let one of them
// name the state of another. No field may hold a search, unless the caller of the table has begun it. In package engine,
// a strategy may change no field either, except to add to job.learned, which has only numbers and texts.
func lintStrategies(t *testing.T, fset *token.FileSet, files []source) {
	problems := map[string][]string{"engine": {"job", "facts"}, "consistency/internal/strategy": {"checker", "levelTurns"}}
	const begunByCaller = "firstTry"
	found := 0
	for _, f := range files {
		if f.test || problems[f.pkg] == nil {
			continue
		}
		for n := range ast.Preorder(f.file) {
			switch n := n.(type) {
			case *ast.TypeSpec:
				if !slices.Contains(problems[f.pkg], n.Name.Name) {
					continue
				}
				found++
				for _, field := range n.Type.(*ast.StructType).Fields.List {
					kind := types.ExprString(field.Type)
					isAllowed := !searchType.MatchString(kind) ||
						len(field.Names) == 1 && slices.Contains([]string{begunByCaller, "gate", "onSuspect"}, field.Names[0].Name)
					if !isAllowed || n.Name.Name == "facts" && kind != "int" && kind != "string" {
						t.Errorf("%s: keep the state of a search in its own variables", fset.Position(field.Pos()))
					}
				}
			case *ast.SelectorExpr:
				if n.Sel.Name == begunByCaller && f.path != "engine/decide.go" && f.path != "engine/callorder_strategy.go" {
					t.Errorf("%s: names the state of the strategy call-order", fset.Position(n.Pos()))
				}
			case *ast.AssignStmt:
				for _, target := range n.Lhs {
					name := types.ExprString(target)
					if f.pkg == "engine" && f.path != "engine/decide.go" && strings.HasPrefix(name, "j.") &&
						!strings.HasPrefix(name, "j.learned.") {
						t.Errorf("%s: a strategy changes %s, which the others see", fset.Position(n.Pos()), name)
					}
				}
			}
		}
	}
	if found != 4 {
		t.Errorf("found %d of the structs %v", found, problems)
	}
}
