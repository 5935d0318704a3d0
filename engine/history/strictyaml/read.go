package strictyaml

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/suggest"
)

// At is an error at a node's place.
func (f *File) At(n *Node, format string, args ...any) error {
	return f.Errorf(n.Line, n.Col, format, args...)
}

// Errorf is an error at a line and column, from 1; 0 leaves one out.
func (f *File) Errorf(line, col int, format string, args ...any) error {
	return &history.Error{Path: f.Path, Line: line, Col: col, Msg: fmt.Sprintf(format, args...)}
}

// Get returns the value of a key of a table, or nil.
func (n *Node) Get(key string) *Node {
	for i, k := range n.Keys {
		if k.Text == key {
			return n.Items[i]
		}
	}
	return nil
}

// KnownKeys refuses a table that has a key which is none of known. what names
// the table: "an oracle".
func (f *File) KnownKeys(n *Node, what string, known ...string) error {
	for _, k := range n.Keys {
		if !slices.Contains(known, k.Text) {
			return f.At(k, "%s has no key %s%s; its keys are %s", what, k.Text, suggest.Aside(k.Text, known), strings.Join(known, ", "))
		}
	}
	return nil
}

// Word returns the text of a scalar that must be a string and not empty. what
// names it in errors.
func (f *File) Word(n *Node, what string) (string, error) {
	switch {
	case n.Form != Scalar:
		return "", f.At(n, "%s must be a string, got %s", what, n.Form)
	case n.Tag != "!!str":
		return "", f.At(n, "%s must be a string; YAML reads this as %s, so quote it", what, TagName(n.Tag))
	case n.Text == "":
		return "", f.At(n, "%s is empty", what)
	}
	return n.Text, nil
}
