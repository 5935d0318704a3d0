package httpadapter

// This file compiles and evaluates jq expressions, and templates, which are texts with expressions between braces.

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/itchyny/gojq"

	"pinyon/engine/history"
	"pinyon/internal/lazyregexp"
)

// evaluateWithin limits the time of one expression.
const evaluateWithin = time.Second

// expression is a compiled jq program. It has no access to files or to the environment.
type expression struct {
	source string
	line   int // in the cluster file
	code   *gojq.Code

	mentions []string // the variables in the source

	// Most programs are only a variable or a field, whose value is much cheaper to look up than to run jq for.
	variable int    // the position of that variable, or -1
	field    string // the name of that field, or ""
}

// compile compiles a program that may use the given variables, whose names begin with $.
func compile(source string, line int, variables []string) (*expression, error) {
	query, err := gojq.Parse(source)
	if err != nil {
		return nil, err
	}
	// The compiler asks for the environment only if the program uses it. An empty one would yield null silently.
	wantsEnvironment := false
	code, err := gojq.Compile(query, gojq.WithVariables(variables), gojq.WithEnvironLoader(func() []string {
		wantsEnvironment = true
		return nil
	}))
	switch {
	case err != nil && strings.HasPrefix(err.Error(), "variable not defined"):
		return nil, fmt.Errorf("%w; here there are %s", err, strings.Join(variables, ", "))
	case err != nil:
		return nil, err
	case wantsEnvironment:
		return nil, errors.New("an expression cannot read the environment; " +
			"list the variable's NAME under secrets, and write $NAME in a request")
	}
	e := &expression{source: source, line: line, code: code, variable: slices.Index(variables, source)}
	e.mentions = bareVariable().FindAllString(source, -1)
	if name, found := strings.CutPrefix(source, "."); found && variableName().MatchString(name) {
		e.field = name
	}
	return e, nil
}

// scope is what expressions are evaluated with.
type scope struct {
	ctx    context.Context
	input  any   // the value of "."
	values []any // of the variables, in the order in which compile got their names
}

// expressionError is the failure of an expression while it runs.
type expressionError struct {
	*expression
	cause error
}

func (e expressionError) Error() string {
	return fmt.Sprintf("the expression %s in line %d failed: %v", strings.TrimSpace(e.source), e.line, e.cause)
}

// evaluate returns the program's value. It is an error if the program yields none, or several.
func (e *expression) evaluate(s scope) (any, error) {
	if e.variable >= 0 {
		return s.values[e.variable], nil
	}
	if object, isObject := s.input.(map[string]any); isObject && e.field != "" {
		return object[e.field], nil
	}
	ctx, cancel := context.WithTimeout(s.ctx, evaluateWithin)
	defer cancel()
	results := e.code.RunWithContext(ctx, s.input, s.values...)
	value, found := results.Next()
	err, _ := value.(error)
	if !found {
		err = errors.New("it yields no value")
	}
	if err == nil {
		second, more := results.Next()
		err, _ = second.(error)
		if more && err == nil {
			err = errors.New("it yields several values; put it in [ ] to get a list")
		}
	}
	if errors.Is(err, context.DeadlineExceeded) {
		err = errors.New("it ran out of time")
	}
	if err != nil {
		return nil, expressionError{expression: e, cause: err}
	}
	return value, nil
}

// holds evaluates a condition, which holds unless it is false or null. A nil expression always holds.
func (e *expression) holds(s scope) (bool, error) {
	if e == nil {
		return true, nil
	}
	value, err := e.evaluate(s)
	return value != nil && value != false, err
}

// byteOrderMark begins the UTF-8 of some servers, and may be ignored in JSON (RFC 8259, section 8.1).
var byteOrderMark = []byte("\uFEFF")

// decodeJSON returns the value of a JSON text, whose numbers keep all their digits.
func decodeJSON(text []byte) (value any, ok bool) {
	text = bytes.TrimPrefix(text, byteOrderMark)
	if len(text) > 0 && text[0] != '0' && len(bytes.Trim(text, "0123456789")) == 0 { // the usual input, at less cost
		return json.Number(text), true
	}
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	if decoder.Decode(&value) != nil {
		return nil, false
	}
	return value, len(bytes.TrimSpace(text[decoder.InputOffset():])) == 0
}

// encodeJSON returns the JSON text of an expression's value.
func encodeJSON(value any) []byte {
	text, _ := gojq.Marshal(value) // it never fails
	return text
}

// asInteger returns the integer that a number such as 7.0 or 7E+00 stands for, and any other value as it is. JSON and
// jq have only one kind of number, but in a history, 7.0 differs from the 7 that was written.
func asInteger(value any) any {
	text, isNumber := value.(json.Number)
	if !isNumber || !strings.ContainsAny(string(text), ".eE") {
		return value
	}
	number, err := history.Number(string(text))
	if err != nil || number.FoldNumbers() == number {
		return value
	}
	return json.Number(number.FoldNumbers().Text())
}

// asText returns a string as it is, and any other value as JSON.
func asText(value any) string {
	if text, isString := value.(string); isString {
		return text
	}
	return string(encodeJSON(value))
}

// template is a text with placeholders, such as /kv/{key}. It has one more literal than placeholders.
type template struct {
	literals     []string
	placeholders []*expression
	inherited    bool // it stands under defaults
	isHeader     bool
}

// bareVariable matches what looks like a variable, of jq or of the shell.
var bareVariable = lazyregexp.New(`\$\w+`)

// compileTemplate compiles a text in which {EXPRESSION} stands for the expression's value, and {name} for {$name}.
func compileTemplate(text string, line int, variables []string) (t template, _ error) {
	for {
		literal, rest, found := strings.Cut(text, "{")
		for _, name := range bareVariable().FindAllString(literal, -1) {
			if slices.Contains(variables, name) || strings.HasPrefix(name, "$PINYON_") {
				return t, fmt.Errorf("%s would be sent as it is; this is a text, in which a variable is written as in "+
					"{key}", name)
			}
		}
		if found && strings.HasSuffix(literal, "$") {
			return t, errors.New(`write a placeholder without a dollar sign before it, as in {key}, ` +
				`and a dollar sign as {"$"}`)
		}
		t.literals = append(t.literals, literal)
		if !found {
			return t, nil
		}
		end := closingBrace(rest)
		if end < 0 {
			return t, errors.New(`a { must begin a placeholder, such as {key} or {$in[0]}; write a brace as {"{"}`)
		}
		source := rest[:end]
		first, _, _ := strings.Cut(source, ".")
		if variableName().MatchString(source) || slices.Contains(variables, "$"+first) {
			source = "$" + source
		}
		placeholder, err := compile(source, line, variables)
		if err != nil {
			return t, fmt.Errorf("{%s}: %w", rest[:end], err)
		}
		t.placeholders = append(t.placeholders, placeholder)
		text = rest[end+1:]
	}
}

// closingBrace returns the position of the first } that follows a whole expression, or -1. The expression may have
// braces of its own.
func closingBrace(text string) int {
	for i, c := range text {
		if c != '}' || strings.TrimSpace(text[:i]) == "" {
			continue
		}
		if _, err := gojq.Parse(text[:i]); err == nil || variableName().MatchString(text[:i]) {
			return i
		}
	}
	return -1
}

// errNull is the cause of the error about a placeholder whose value is null.
var errNull = errors.New(`it is null; to send the word null, end it with | tojson, and for an empty text with // ""`)

// expand fills in the placeholders. escape gets the text so far and a placeholder's value, and returns what to add.
func (t template) expand(s scope, escape func(before, value string) string) (string, error) {
	text := t.literals[0]
	for i, placeholder := range t.placeholders {
		value, err := placeholder.evaluate(s)
		if err != nil {
			return "", err
		}
		if value == nil {
			return "", expressionError{expression: placeholder, cause: errNull}
		}
		text += escape(text, asText(value)) + t.literals[i+1]
	}
	return text, nil
}

// isNull reports whether an error of expand only says that a placeholder is null.
func isNull(err error) bool {
	failure, _ := errors.AsType[expressionError](err)
	return failure.cause == errNull
}

func unescaped(_, value string) string { return value }

// escapeInTarget escapes a value for the path of a request, or for its query if that has begun.
func escapeInTarget(before, value string) string {
	switch {
	case strings.Contains(before, "?"):
		return url.QueryEscape(value)
	case value == "." || value == "..": // these would name another directory
		return strings.Repeat("%2E", len(value))
	}
	return url.PathEscape(value)
}
