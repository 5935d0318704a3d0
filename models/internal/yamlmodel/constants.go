package yamlmodel

// A YAML list or mapping in place of an expression is a constant, so [accepted, next] holds two strings. Its author
// most likely meant the next state, and would get a false violation. This file refuses such a constant.

import (
	"go/ast"
	"slices"
	"strings"

	"pinyon/engine/history/strictyaml"
	"pinyon/oracles/rule"
)

// refuseNamesInConstant returns an error if n, a constant in the operation o, has an item without quotes that reads
// like an expression.
func (l *modelLoader) refuseNamesInConstant(n *strictyaml.Node, o *fileOp) error {
	if n.Form == strictyaml.Scalar && n.Quoting == strictyaml.Plain && readsLikeExpression(n.Text, o) {
		return l.At(n, "a list or mapping is a constant, so %s would be the string %q and not a value. If you mean "+
			"that string, quote it. To compute lists or objects, write the model as a program "+
			"(see docs/guides/writing-a-model-program.md)", n.Text, n.Text)
	}
	for _, item := range n.Items {
		if err := l.refuseNamesInConstant(item, o); err != nil {
			return err
		}
	}
	return nil
}

// readsLikeExpression reports whether text is an expression over the values that the expressions of o may use. It must
// name one of them, and no other value. So state-1 is one, but wrong-state and "no such input" are not.
func readsLikeExpression(text string, o *fileOp) bool {
	// YAML splits [append(state, x)] at the comma, so the parentheses of an item may be open.
	open := max(0, strings.Count(text, "(")-strings.Count(text, ")"))
	tree, err := rule.Parse(text+strings.Repeat(")", open), "an expression")
	if err != nil {
		return false
	}
	inScope := append([]string{"state", "next"}, o.parts...)
	isNoValue := map[ast.Node]bool{} // the names of functions and of fields
	namesValue := false
	for node := range ast.Preorder(tree) {
		switch node := node.(type) {
		case *ast.CallExpr:
			isNoValue[node.Fun] = true
		case *ast.SelectorExpr:
			isNoValue[node.Sel] = true
		case *ast.Ident:
			if isNoValue[node] || slices.Contains([]string{"true", "false", "null"}, node.Name) {
				continue
			}
			if !slices.Contains(inScope, node.Name) {
				return false
			}
			namesValue = true
		}
	}
	return namesValue
}
