package rule

// This file reads the fields of an oracle. Unlike those that ReadFields reads, they may have notations.

import (
	"strings"

	"pinyon/engine/history/strictyaml"
	"pinyon/internal/notation"
)

// Declarations are what the rules of an oracle can name.
type Declarations struct {
	Fields Fields
	// Notations has the pattern of each field that was declared with one, such as "hex/hex". The field's type is Int
	// if the pattern is hex, time or gtid, and otherwise Position.
	Notations map[string]string
	Lists     map[string][]int64
}

// ReadDeclarations is ReadFields for a table that may also have notations, such as {lsn: hex/hex}.
func ReadDeclarations(f *strictyaml.File, n *strictyaml.Node) (Declarations, error) {
	d := Declarations{Notations: map[string]string{}}
	var err error
	d.Fields, err = readFields(f, n, func(name string, declared *strictyaml.Node) (Type, error) {
		if declared.Form != strictyaml.Scalar || declared.Tag != "!!str" || declared.Text == "int" ||
			declared.Text == "string" {
			return fieldType(f, declared, oracleTypes)
		}
		written := notation.Parse(declared.Text)
		if written == nil {
			return 0, f.At(declared, "%s, not %s%s", oracleTypes, declared.Text, adviceOnType(declared.Text))
		}
		d.Notations[name] = declared.Text
		if written.IsInteger() {
			return Int, nil
		}
		return Position, nil
	})
	return d, err
}

const oracleTypes = "a type must be int, hex, decimal, time, a pattern of these such as hex/hex or int-int, " +
	"gtid, string, [int] or {string: int}"

// adviceOnType proposes a type in place of an unknown one, or returns "".
func adviceOnType(text string) string {
	switch strings.ToLower(text) {
	case "float", "double", "number":
		return " (did you mean decimal?)"
	case "timestamp", "datetime", "rfc3339":
		return " (did you mean time?)"
	}
	return DidYouMean(text, append([]string{"string"}, notation.Words...))
}

// ReadRule is ReadCondition for a rule with quantifiers over the declared lists.
func (d Declarations) ReadRule(f *strictyaml.File, n *strictyaml.Node, what string) (*Rule, error) {
	notations := map[string]*notation.Notation{}
	for name, pattern := range d.Notations {
		notations[name] = notation.Parse(pattern)
	}
	return read(f, n, what, func(text string) (*Rule, error) {
		c := &compiler{text: text, noun: "a condition", instead: instead}
		c.fields = d.Fields
		c.lists = d.Lists
		c.notations = notations
		return c.compile()
	})
}
