package rule

import (
	"errors"
	"strings"

	"pinyon/engine/history/strictyaml"
)

// ReadHeader checks the version of a file, and returns the name that it gives under key, such as "oracle" or "model".
func ReadHeader(f *strictyaml.File, root *strictyaml.Node, key string) (name string, err error) {
	n, version := root.Get(key), root.Get("version")
	if n == nil {
		return "", f.At(root, "missing key %s (the %[1]s's name)", key)
	}
	name, err = f.Word(n, "the "+key+"'s name")
	switch {
	case err != nil:
		return "", err
	case strings.Trim(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.") != "":
		return "", f.At(n, "invalid %s name %q: use only letters, digits, - _ and .", key, name)
	case version == nil:
		return "", f.At(root, "missing key version; add version: 1")
	case version.Form != strictyaml.Scalar || version.Tag != "!!int" || version.Text != "1":
		return "", f.At(version, "the version must be 1")
	}
	return name, nil
}

// ReadFields reads the table that declares fields, such as {revision: int};
// nil is an empty one. Errors are *history.Error.
func ReadFields(f *strictyaml.File, n *strictyaml.Node) (Fields, error) {
	return readFields(f, n, func(_ string, declared *strictyaml.Node) (Type, error) {
		return fieldType(f, declared, "a type must be int, string, [int] or {string: int}")
	})
}

// readFields is ReadFields with a function that reads the type of one field.
func readFields(
	f *strictyaml.File, n *strictyaml.Node, typeOf func(name string, declared *strictyaml.Node) (Type, error),
) (Fields, error) {
	fields := Fields{}
	if n == nil {
		return fields, nil
	}
	if n.Form != strictyaml.Table {
		return nil, f.At(n, "fields must map names to types, e.g. {revision: int}, got %s", n.Form)
	}
	for i, k := range n.Keys {
		if IsBuiltin(k.Text) {
			return nil, f.At(k, "%s is built in and cannot be declared as a hint", k.Text)
		}
		typ, err := typeOf(k.Text, n.Items[i])
		if err != nil {
			return nil, err
		}
		fields[k.Text] = typ
	}
	return fields, nil
}

// fieldType reads a type that has no notation. types lists the valid ones, for errors.
func fieldType(f *strictyaml.File, n *strictyaml.Node, types string) (Type, error) {
	if entry := n.Get("string"); n.Form == strictyaml.Table && len(n.Keys) == 1 && entry != nil && entry.Text == "int" {
		return Object, nil
	}
	inner := n
	if n.Form == strictyaml.List && len(n.Items) == 1 {
		inner = n.Items[0]
	}
	if inner.Form != strictyaml.Scalar || inner.Tag != "!!str" {
		return 0, f.At(n, "%s", types)
	}
	switch {
	case inner.Text == "int" && n.Form == strictyaml.List:
		return Ints, nil
	case inner.Text == "int":
		return Int, nil
	case inner.Text == "string" && n.Form == strictyaml.Scalar:
		return Str, nil
	}
	return 0, f.At(inner, "%s, not %s%s", types, inner.Text, DidYouMean(inner.Text, []string{"int", "string"}))
}

// ReadCondition compiles the condition that a node of a file holds. what names
// it in errors, which are *history.Error and point at the fault in the text.
func ReadCondition(f *strictyaml.File, n *strictyaml.Node, what string, fields Fields) (*Rule, error) {
	return read(f, n, what, func(text string) (*Rule, error) { return Compile(text, fields) })
}

func read(f *strictyaml.File, n *strictyaml.Node, what string, compile func(text string) (*Rule, error)) (*Rule, error) {
	text, err := f.Word(n, what)
	if err != nil {
		return nil, err
	}
	if n.Quoting == strictyaml.Plain && n.Comment {
		return nil, f.At(n, `" #" starts a comment, so the rule ends there: %s; quote the rule, or move the comment to its own line`, text)
	}
	r, err := compile(text)
	if bad, ok := errors.AsType[*Error](err); ok {
		line, col := f.Position(n, bad.Offset)
		return nil, f.Errorf(line, col, "%s\n%s", bad.Msg, bad.Caret())
	}
	return r, err
}
