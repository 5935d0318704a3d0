package yamlmodel

// A YAML list or mapping in place of an expression is a constant, so [accepted, next] holds two strings. Its author
// most likely meant the next state, and would get a false violation. This file refuses such a constant.

import (
	"slices"
	"strings"
	"unicode"

	"pinyon/engine/history/strictyaml"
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

// readsLikeExpression reports whether text names a value that the expressions of o may use. A hyphen is taken to join
// words, as in wrong-state, unless what it joins are all such names or numbers.
func readsLikeExpression(text string, o *fileOp) bool {
	isName := func(word string) bool { return word == "state" || word == "next" || slices.Contains(o.parts, word) }
	isOtherWord := func(word string) bool { return !isName(word) && strings.Trim(word, "0123456789") != "" }
	endsWord := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '_' && r != '-' }
	return slices.ContainsFunc(strings.FieldsFunc(text, endsWord), func(joined string) bool {
		words := strings.Split(joined, "-")
		return slices.ContainsFunc(words, isName) && !slices.ContainsFunc(words, isOtherWord)
	})
}
