package yamlmodel

import (
	"cmp"
	"errors"
	"go/token"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/strictyaml"
	"pinyon/engine/spec"
	"pinyon/internal/opname"
	"pinyon/models/internal/decode"
	"pinyon/oracles/rule"
)

// File is a model that was read from a YAML file.
type File struct {
	Name, Doc string
	Initial   history.Value // the state before any operation, unless the user gives another
	Ops       []decode.Decoder
	// Stateless are the names of the operations that neither use nor change the state.
	Stateless []string
	// NewModel returns the model for an initial state, which is Absent for the file's own.
	NewModel func(initial history.Value) (decode.Eraser, error)
}

// Load reads a model; models.Load describes the format. Errors are *history.Error with
// line and column.
func Load(path string, data []byte) (f File, err error) {
	l := &modelLoader{File: strictyaml.File{Path: path, Data: data, What: "a model", Has: "the keys model, version, initial and operations"}}
	root, err := l.Parse()
	if err != nil {
		return f, err
	}
	if err := l.header(root, &f); err != nil {
		return f, err
	}
	if err := l.operations(root); err != nil {
		return f, err
	}
	var rows []decode.Operation[fileIn, fileOut]
	for _, o := range l.ops {
		rows = append(rows, o.operation())
		if o.ignoresState() {
			f.Stateless = append(f.Stateless, o.F)
		}
	}
	f.Initial, f.Ops = l.initial, decode.Decoders(rows)
	f.NewModel = func(initial history.Value) (decode.Eraser, error) {
		m := l.model(f.Name, cmp.Or(initial, l.initial))
		return func(o *decode.ViewOps, _ bool) (*spec.Subject, error) {
			s, err := spec.EraseOperations(o.About, o.View, (*decode.TypedViewOps[fileIn, fileOut])(o), m)
			o.View.HasPlainWrites = !slices.ContainsFunc(l.ops, (*fileOp).mayNeedNoNumber)
			return s, err
		}, nil
	}
	return f, nil
}

// modelLoader gives meaning to the nodes of one file.
type modelLoader struct {
	strictyaml.File
	initial history.Value
	ops     []*fileOp
	isSet   bool           // the state is a set
	names   map[string]int // of operations, with the line of each
}

func (l *modelLoader) header(root *strictyaml.Node, e *File) (err error) {
	if root.Form != strictyaml.Table {
		return l.At(root, "a model must be a mapping (%s), got %s", strings.Join(modelKeys.Names(), ", "), root.Form)
	}
	if err := l.KnownKeys(root, "a model", modelKeys.Names()...); err != nil {
		return err
	}
	if e.Name, err = rule.ReadHeader(&l.File, root, "model"); err != nil {
		return err
	}
	e.Doc = "A model of one value, read from " + l.Path + "."
	if n := root.Get("doc"); n != nil {
		if e.Doc, err = l.Word(n, "doc"); err != nil {
			return err
		}
		e.Doc = strings.TrimSpace(e.Doc)
	}
	n := root.Get("initial")
	if n == nil {
		return l.At(root, "missing key initial (the initial state), e.g. initial: null")
	}
	l.initial, err = l.value(n)
	return err
}

// value reads a JSON value that is written as YAML.
func (l *modelLoader) value(n *strictyaml.Node) (history.Value, error) {
	switch n.Form {
	case strictyaml.List:
		var list []history.Value
		for _, item := range n.Items {
			v, err := l.value(item)
			if err != nil {
				return v, err
			}
			list = append(list, v)
		}
		return history.Array(list...), nil
	case strictyaml.Table:
		var members []history.Member
		for i, k := range n.Keys {
			v, err := l.value(n.Items[i])
			if err != nil {
				return v, err
			}
			members = append(members, history.Member{Key: history.String(k.Text), Value: v})
		}
		v, err := history.Object(members...)
		if err != nil {
			return v, l.At(n, "%v", err)
		}
		return v, nil
	}
	if n.Tag == "!!str" {
		return history.String(n.Text), nil
	}
	if v, err := history.ParseValue(n.Text); err == nil {
		return v, nil
	}
	if n.Tag == "!!null" && n.Text == "" {
		return history.Absent, l.At(n, "missing value; write null for none")
	}
	return history.Absent, l.At(n, "%s is not a JSON value; YAML reads it as %s, so quote it if it is a string", n.Text, strictyaml.TagName(n.Tag))
}

func (l *modelLoader) operations(root *strictyaml.Node) error {
	n := root.Get("operations")
	if n == nil {
		return l.At(root, "missing key operations; a model needs at least one")
	}
	if n.Form != strictyaml.List || len(n.Items) == 0 {
		return l.At(n, "operations must be a list of items that begin with - f: NAME")
	}
	l.names = map[string]int{}
	for _, item := range n.Items {
		o, err := l.operation(item)
		if err != nil {
			return err
		}
		l.ops = append(l.ops, o)
	}
	return l.settleSets(n)
}

func (l *modelLoader) operation(n *strictyaml.Node) (*fileOp, error) {
	if n.Form != strictyaml.Table {
		return nil, l.At(n, "an operation must be a mapping (%s), got %s",
			strings.Join(operationKeys.Names(), ", "), n.Form)
	}
	if err := l.KnownKeys(n, "an operation", operationKeys.Names()...); err != nil {
		return nil, err
	}
	o := &fileOp{parts: []string{"input"}, members: []string{""}}
	if err := l.opNames(n, o); err != nil {
		return nil, err
	}
	if err := l.input(n.Get("input"), o); err != nil {
		return nil, err
	}
	c := &exprCompiler{parts: o.parts}
	if err := l.cases(n, c, o); err != nil {
		return nil, err
	}
	if err := l.why(n.Get("why"), o); err != nil {
		return nil, err
	}
	for i, asked := range c.kindAsked {
		if asked {
			c.needs[i] = anyKind // the file itself tells the kinds apart
		}
	}
	o.needs = c.needs[:len(o.parts)]
	if o.shape == noParts && c.used[wholeInput] {
		o.shape = wholeShape
	}
	o.In, o.Out = o.describeIn(), o.describeOut()
	return o, nil
}

// why reads the reason for a refusal, in which {name} is a value.
func (l *modelLoader) why(n *strictyaml.Node, o *fileOp) error {
	if n == nil {
		return nil
	}
	text, err := l.Word(n, "why")
	names := append([]string{"state"}, o.parts...)
	for _, rest := range strings.Split(text, "{")[1:] {
		if name, _, closed := strings.Cut(rest, "}"); closed && token.IsIdentifier(name) && !slices.Contains(names, name) {
			return l.At(n, "unknown name {%s} in why; %s", name, decode.ExpectedOneOf(name, names))
		}
	}
	o.why = strings.TrimSpace(text)
	return err
}

// opNames reads the names of an operation, spelt as the histories' are once
// they are folded.
func (l *modelLoader) opNames(n *strictyaml.Node, o *fileOp) error {
	f := n.Get("f")
	if f == nil {
		return l.At(n, "missing key f (the operation's name)")
	}
	items := []*strictyaml.Node{f}
	if f.Form == strictyaml.List {
		items = f.Items
	}
	if len(items) == 0 {
		return l.At(f, "f must be a name or a list of names, e.g. [read, get]")
	}
	for i, item := range items {
		name, err := l.Word(item, "the operation's name")
		if err != nil {
			return err
		}
		name = opname.Fold(name)
		if line := l.names[name]; line > 0 {
			return l.At(item, "duplicate operation %s; first defined on line %d", name, line)
		}
		l.names[name] = item.Line
		if i == 0 {
			o.F = name
		} else {
			o.Aliases = append(o.Aliases, name)
		}
	}
	return nil
}

// input reads the names of an input's parts.
func (l *modelLoader) input(n *strictyaml.Node, o *fileOp) error {
	if n == nil {
		return nil
	}
	var items []*strictyaml.Node
	switch n.Form {
	case strictyaml.Scalar:
		o.shape, items = wholeShape, []*strictyaml.Node{n}
		if n.Text == "input" {
			return nil // its name already
		}
	case strictyaml.List:
		o.shape, items = listShape, n.Items
	case strictyaml.Table:
		o.shape, items = objectShape, n.Items
		for _, k := range n.Keys {
			o.members = append(o.members, k.Text)
		}
	}
	if len(items) == 0 || len(items) > maxParts {
		return l.At(n, "an input must have 1 to %d named parts, got %d", maxParts, len(items))
	}
	for _, item := range items {
		name, err := l.Word(item, "the name of an input's part")
		switch {
		case err != nil:
			return err
		case slices.Contains(reserved, name):
			return l.At(item, "%s is reserved; choose another name", name)
		case !token.IsIdentifier(name):
			return l.At(item, "invalid name %q: must start with a letter, contain only letters, digits and _, and not be a Go keyword", name)
		case slices.Contains(o.parts, name):
			return l.At(item, "duplicate input name %s", name)
		}
		o.parts = append(o.parts, name)
	}
	return nil
}

// cases reads when, next, output and what follows else.
func (l *modelLoader) cases(n *strictyaml.Node, c *exprCompiler, o *fileOp) (err error) {
	var k fileCase
	when, next, output, otherwise := n.Get("when"), n.Get("next"), n.Get("output"), n.Get("else")
	if when != nil {
		if when.Form != strictyaml.Scalar {
			return l.At(when, "when must be a condition such as state == null, got %s", when.Form)
		}
		if k.when, err = l.expression(when, o, c.condition); err != nil {
			return err
		}
	}
	if next != nil {
		k.assigns = true
		if k.next, err = l.expression(next, o, c.compile); err != nil {
			return err
		}
	}
	if c.next = k.next; next == nil {
		c.next = &expr{op: opState, text: "state"}
	}
	if k.next != nil && k.next.op == opState {
		k.next = nil
	}
	if k.output.any = output != nil && output.Form == strictyaml.Scalar && output.Text == "any"; output != nil && !k.output.any {
		if k.output.value, err = l.expression(output, o, c.compile); err != nil {
			return err
		}
	}
	c.next = nil
	if k.stated, err = l.statedEffect(n.Get("effect"), k.assigns); err != nil {
		return err
	}
	o.cases = append(o.cases, k)
	switch {
	case otherwise == nil:
		return nil
	case when == nil:
		return l.At(otherwise, "else without when")
	case otherwise.Form != strictyaml.Table:
		return l.At(otherwise, "else must be a mapping (%s), got %s", strings.Join(elseKeys, ", "), otherwise.Form)
	}
	if err := l.KnownKeys(otherwise, "an else", elseKeys...); err != nil {
		return err
	}
	return l.cases(otherwise, c, o)
}

// expression compiles the text of a node; what YAML reads as no text is the
// value itself. The node belongs to the operation o.
func (l *modelLoader) expression(n *strictyaml.Node, o *fileOp, compile func(string) (*expr, error)) (*expr, error) {
	if n.Form != strictyaml.Scalar {
		if err := l.refuseNamesInConstant(n, o); err != nil {
			return nil, err
		}
		v, err := l.value(n)
		return literalOf(v, v.Text()), err
	}
	if n.Tag != "!!str" {
		if _, err := l.value(n); err != nil {
			return nil, err
		}
	}
	x, err := compile(n.Text)
	if bad, ok := errors.AsType[*rule.Error](err); ok {
		hint := ""
		if n.Quoting == strictyaml.Plain && n.Comment {
			hint = `; " #" starts a comment, and the expression ends there`
		}
		line, col := l.Position(n, bad.Offset)
		return nil, l.Errorf(line, col, "%s%s\n%s", bad.Msg, hint, bad.Caret())
	}
	return x, err
}
