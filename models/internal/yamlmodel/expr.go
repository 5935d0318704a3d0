package yamlmodel

import (
	"fmt"
	"go/ast"
	"go/token"
	"slices"
	"strconv"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/lazyregexp"
	"pinyon/models/internal/decode"
	"pinyon/oracles/rule"
)

// exprOp says what an expression of a model file does.
type exprOp uint8

const (
	opLiteral exprOp = iota
	opState          // the state before the operation
	opPart           // the input, or a named part of it
	opEqual
	opUnequal
	opLess
	opAtMost
	opMore
	opAtLeast
	opAnd
	opOr
	opNot
	opAdd
	opSubtract
	opRemainder
	opNegate
	opIsNumber
	opAppend
	opInsert
	opRemove
	opHas
)

// exprKind is what is known of an expression's value before it is evaluated.
type exprKind uint8

const (
	anyKind exprKind = iota
	boolKind
	numberKind
	textKind
	nullKind
)

func (k exprKind) String() string {
	return [...]string{"any value", "true or false", "a number", "a string", "null"}[k]
}

// value names what a recorded value must be.
func (k exprKind) value() string {
	if k == anyKind {
		return "a value"
	}
	return k.String()
}

// expr is an expression over the state and the parts of an input. It is
// immutable.
type expr struct {
	op   exprOp
	lit  history.Value // opLiteral
	part int           // opPart
	l, r *expr         // operands; of one, l
	kind exprKind
	text string // as written
}

// wholeInput is the part that is the input itself.
const wholeInput = 0

// reserved are the names that no part of an input may have.
var reserved = []string{"state", "input", "output", "next", "any", "true", "false", "null", "isNumber"}

// exprCompiler gives meaning to the expressions of one operation.
type exprCompiler struct {
	text  string
	parts []string // part 0 is "input"
	// needs says of every part what the operations on it demand.
	needs     [1 + maxParts]exprKind
	kindAsked [1 + maxParts]bool // by part: whether isNumber asks for its kind
	used      [1 + maxParts]bool
	next      *expr // what the name next stands for; nil: it is not known here
	// stateless: the expression is about its parts alone, as the condition of a scan is.
	stateless bool
}

func (c *exprCompiler) errorf(p token.Pos, format string, args ...any) error {
	return &rule.Error{Text: c.text, Offset: min(int(p)-1, len(c.text)), Msg: fmt.Sprintf(format, args...)}
}

func (c *exprCompiler) source(e ast.Expr) string { return c.text[int(e.Pos())-1 : int(e.End())-1] }

// compile parses text and types it. The error is a *rule.Error.
func (c *exprCompiler) compile(text string) (*expr, error) {
	c.text = text
	tree, err := rule.Parse(text, "an expression")
	if err != nil {
		return nil, err
	}
	return c.expr(tree)
}

// condition compiles what must be true or false.
func (c *exprCompiler) condition(text string) (*expr, error) {
	c.text = text
	tree, err := rule.Parse(text, "a condition")
	if err != nil {
		return nil, err
	}
	return c.typed(tree, boolKind, "a condition")
}

// supported says what an expression may use.
func (c *exprCompiler) supported() string {
	names := "state, input, the named parts of the input"
	if c.stateless {
		names = strings.Join(c.parts, ", ")
	}
	return "an expression may use " + names + ", numbers, double-quoted strings, true, false, null, == != < <= > >= && || ! + - %, parentheses, and the functions isNumber, append, insert, remove and has"
}

func (c *exprCompiler) expr(e ast.Expr) (*expr, error) {
	switch e := e.(type) {
	case *ast.ParenExpr:
		return c.expr(e.X)
	case *ast.Ident:
		return c.name(e)
	case *ast.BasicLit:
		return c.literal(e)
	case *ast.UnaryExpr:
		switch e.Op {
		case token.NOT:
			x, err := c.typed(e.X, boolKind, "!")
			return &expr{op: opNot, l: x, kind: boolKind, text: c.source(e)}, err
		case token.SUB:
			x, err := c.typed(e.X, numberKind, "-")
			return &expr{op: opNegate, l: x, kind: numberKind, text: c.source(e)}, err
		}
		return nil, c.errorf(e.Pos(), "unsupported unary operator %s; %s", e.Op, c.supported())
	case *ast.BinaryExpr:
		return c.binary(e)
	case *ast.CallExpr:
		return c.call(e)
	case *ast.SelectorExpr, *ast.IndexExpr:
		return nil, c.errorf(e.Pos(), "%s: fields and indexes are not supported; name the parts under input instead, "+
			"or write the model as a program (--model-command)", c.source(e))
	}
	return nil, c.errorf(e.Pos(), "unsupported syntax; %s", c.supported())
}

func (c *exprCompiler) call(e *ast.CallExpr) (*expr, error) {
	f, ok := e.Fun.(*ast.Ident)
	if ok && collectionOps[f.Name] != 0 {
		return c.onCollection(e, f.Name)
	}
	if !ok || f.Name != "isNumber" {
		known := []string{"isNumber", "append", "insert", "remove", "has"}
		return nil, c.errorf(e.Pos(), "the functions are %s%s", strings.Join(known, ", "), rule.DidYouMean(c.source(e.Fun), known))
	}
	if len(e.Args) != 1 || e.Ellipsis.IsValid() {
		return nil, c.errorf(e.Lparen, "isNumber takes one value")
	}
	x, err := c.expr(e.Args[0])
	if err != nil {
		return nil, err
	}
	if x.op == opPart {
		c.kindAsked[x.part] = true
	}
	return &expr{op: opIsNumber, l: x, kind: boolKind, text: c.source(e)}, nil
}

func (c *exprCompiler) onCollection(e *ast.CallExpr, name string) (x *expr, err error) {
	if len(e.Args) != 2 || e.Ellipsis.IsValid() {
		return nil, c.errorf(e.Lparen, "%s takes a list and an element, as in %[1]s(state, input)", name)
	}
	if x = (&expr{op: collectionOps[name], text: c.source(e)}); x.op == opHas {
		x.kind = boolKind
	}
	if x.l, err = c.expr(e.Args[0]); err != nil {
		return nil, err
	}
	if x.l.kind != anyKind {
		return nil, c.errorf(e.Args[0].Pos(), "%s is %s, but %s takes a list", x.l.text, x.l.kind, name)
	}
	x.r, err = c.expr(e.Args[1])
	return x, err
}

var binaryOps = map[token.Token]exprOp{
	token.EQL: opEqual, token.NEQ: opUnequal, token.LSS: opLess, token.LEQ: opAtMost, token.GTR: opMore, token.GEQ: opAtLeast,
	token.LAND: opAnd, token.LOR: opOr, token.ADD: opAdd, token.SUB: opSubtract, token.REM: opRemainder,
}

func (c *exprCompiler) binary(e *ast.BinaryExpr) (*expr, error) {
	op, ok := binaryOps[e.Op]
	if !ok {
		return nil, c.errorf(e.OpPos, "%s is not supported; %s", e.Op, c.supported())
	}
	takes, gives := numberKind, boolKind
	switch op {
	case opEqual, opUnequal:
		takes = anyKind
	case opAnd, opOr:
		takes = boolKind
	case opAdd, opSubtract, opRemainder:
		gives = numberKind
	}
	l, err := c.typed(e.X, takes, e.Op.String())
	if err != nil {
		return nil, err
	}
	r, err := c.typed(e.Y, takes, e.Op.String())
	if err != nil {
		return nil, err
	}
	if op == opRemainder && r.op == opLiteral && (!decode.IsInt(r.lit) || r.lit == history.Int(0)) {
		return nil, c.errorf(e.Y.Pos(), "%% takes an integer other than 0 on its right")
	}
	if takes == anyKind && l.kind != anyKind && r.kind != anyKind && l.kind != r.kind {
		return nil, c.errorf(e.OpPos, "%s is %s and %s is %s: they are never equal", l.text, l.kind, r.text, r.kind)
	}
	return &expr{op: op, l: l, r: r, kind: gives, text: c.source(e)}, nil
}

// typed compiles an operand that must be of a kind. A part of the input that
// could be anything is then held to it.
func (c *exprCompiler) typed(e ast.Expr, kind exprKind, what string) (*expr, error) {
	x, err := c.expr(e)
	if err != nil {
		return nil, err
	}
	if kind == anyKind || x.kind == kind {
		return x, nil
	}
	if x.kind != anyKind {
		return nil, c.errorf(e.Pos(), "%s is %s, but %s takes %s", x.text, x.kind, what, kind)
	}
	if x.op == opPart {
		if was := c.needs[x.part]; was != anyKind && was != kind {
			return nil, c.errorf(e.Pos(), "%s must be %s here and %s elsewhere", x.text, kind, was)
		}
		c.needs[x.part] = kind
	}
	return x, nil
}

func (c *exprCompiler) name(e *ast.Ident) (*expr, error) {
	switch name := e.Name; {
	case name == "null":
		return literalOf(history.Null, name), nil
	case name == "true", name == "false":
		return literalOf(history.Bool(name == "true"), name), nil
	case c.stateless:
	case name == "state":
		return &expr{op: opState, text: name}, nil
	case name == "next":
		if c.next != nil {
			return c.next, nil
		}
		return nil, c.errorf(e.Pos(), "next (the new state) can only be used in output")
	case name == "output":
		return nil, c.errorf(e.Pos(),
			"an expression cannot use the output; write the model as a program for that (--model-command)")
	case name == "any":
		return nil, c.errorf(e.Pos(), "any can only be used as output: any")
	}
	if i := slices.Index(c.parts, e.Name); i >= 0 {
		c.used[i] = true
		return &expr{op: opPart, part: i, text: e.Name}, nil
	}
	if slices.Contains([]string{"True", "TRUE", "False", "FALSE"}, e.Name) { // as YAML spells them
		return literalOf(history.Bool(e.Name[0] == 'T'), e.Name), nil
	}
	known := append([]string{"state", "true", "false", "null"}, c.parts...)
	if c.stateless {
		known = known[1:]
	}
	if c.next != nil {
		known = append(known, "next")
	}
	hint := rule.DidYouMean(e.Name, known)
	if hint == "" {
		hint = fmt.Sprintf(`; a string needs its own quotes: '"%s"'`, e.Name)
	}
	return nil, c.errorf(e.Pos(), "unknown name %s%s; expected one of %s", e.Name, hint, strings.Join(known, ", "))
}

// jsonNumber is JSON's grammar of numbers without a sign.
var jsonNumber = lazyregexp.New(`^(0|[1-9][0-9]*)(\.[0-9]+)?([eE][-+]?[0-9]+)?$`)

func (c *exprCompiler) literal(e *ast.BasicLit) (*expr, error) {
	switch e.Kind {
	case token.INT, token.FLOAT:
		if !jsonNumber().MatchString(e.Value) {
			return nil, c.errorf(e.Pos(), "%s is not a JSON number, such as 12, 0.5 or 1e9", e.Value)
		}
		number, err := history.Number(e.Value)
		if err != nil {
			return nil, c.errorf(e.Pos(), "%v", err)
		}
		return literalOf(number, e.Value), nil
	case token.STRING:
		if strings.HasPrefix(e.Value, `"`) {
			s, err := strconv.Unquote(e.Value)
			if err != nil {
				return nil, c.errorf(e.Pos(), "%s is not a double-quoted string", e.Value)
			}
			return literalOf(history.String(s), e.Value), nil
		}
	case token.IMAG:
		return nil, c.errorf(e.Pos(), "%s is not a JSON number", e.Value)
	}
	return nil, c.errorf(e.Pos(), "strings need double quotes")
}

// literalOf is an expression that is one value.
func literalOf(v history.Value, text string) *expr {
	x := &expr{op: opLiteral, lit: v, text: text}
	switch {
	case decode.IsNumber(v):
		x.kind = numberKind
	case v.Kind() == history.KindBool:
		x.kind = boolKind
	case v.Kind() == history.KindString:
		x.kind = textKind
	case v == history.Null:
		x.kind = nullKind
	}
	return x
}
