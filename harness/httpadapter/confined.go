package httpadapter

// This file decides whether a request names the test data, as every request to a user's running store must.
//
// It is not enough that an expression mentions a variable. In jq, "$key" is a constant, and $previous.id may be
// empty, which turns DELETE /items/ID into DELETE /items/. So each request is also evaluated as if the test data had
// other names. A request that stays the same does not name that data, and is not sent.

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"

	"pinyon/internal/algo"
)

// errUnconfined is the error about a request to a running store that does not name the test data.
var errUnconfined = errors.New("the request was not sent, since it could touch other data: all that should name " +
	`the test data in it is null, empty or the same each time; use $key or $prefix in it, and inside a jq string write \($key)`)

// errOnlyToken is like errUnconfined, for a request that has nothing from the test data but a token.
var errOnlyToken = errors.New("the request was not sent, since it could touch other data: only a token in it is from " +
	"the setup, and a token may open all data; use $prefix or an id in it, or else give it guard: false")

// ownParts returns the target, the parameters, the headers and the body of a request, each as a template. It leaves
// out those from the defaults, since they say nothing about what this request touches.
func (s *step) ownParts() []template {
	parts := []template{s.target}
	parts = slices.AppendSeq(parts, maps.Values(s.query))
	parts = slices.AppendSeq(parts, maps.Values(s.headers))
	if s.body != nil {
		parts = append(parts, template{literals: []string{"", ""}, placeholders: []*expression{s.body}})
	}
	return slices.DeleteFunc(parts, func(t template) bool { return t.inherited })
}

// uses reports whether one of the request's own parts mentions one of the variables.
func (s *step) uses(variables ...string) bool {
	return slices.ContainsFunc(s.ownParts(), func(t template) bool { return t.uses(variables...) })
}

// uses reports whether a placeholder mentions one of the variables.
func (t template) uses(variables ...string) bool {
	return slices.ContainsFunc(t.placeholders, func(e *expression) bool {
		return slices.ContainsFunc(e.mentions, func(name string) bool { return slices.Contains(variables, name) })
	})
}

// renamedValues returns the values of a request's variables as they would be if the test data had other names. A token
// may open all data, so it counts as a name only if renamesTokens is set.
func (c *client) renamedValues(values []any, renamesTokens bool) []any {
	prefix := c.space.prefix
	renameKey := func(leaf any) any {
		if text, _ := leaf.(string); strings.HasPrefix(text, prefix) {
			return rename(prefix).(string) + text[len(prefix):]
		}
		return leaf
	}
	valueOf := func(name string) any { return values[slices.Index(commonVariables, name)] }
	return c.variables(renameKey(valueOf("$key")), mapLeaves(valueOf("$in"), renameKey), rename(prefix),
		mapLeaves(valueOf("$previous"), rename), c.renamedKept(renamesTokens))
}

// checkNamesTestData returns errUnconfined unless the request of x depends on the names of the test data.
func (c *client) checkNamesTestData(ctx context.Context, x *exchange) error {
	s := x.step
	values := x.values
	fromReplies := append([]string{"$previous"}, c.keptNames...)
	if s.target.lacksIDInPath(fromReplies, scope{ctx: ctx, values: slices.Concat(values, c.secretValues)}) {
		return errUnconfined
	}
	changesWith := func(renamed []any) func(template) bool {
		return func(part template) bool {
			// In a header, a kept value is usually a token, whatever its name.
			if !part.uses("$key", "$in", "$prefix", "$previous") && (part.isHeader || !part.uses(c.keptNames...)) {
				return false
			}
			text, err := part.expand(scope{ctx: ctx, values: slices.Concat(values, c.secretValues)}, unescaped)
			if err != nil || text == "" { // the request lacks this part
				return false
			}
			// An expression that fails only with the other names depends on the names too.
			other, err := part.expand(scope{ctx: ctx, values: slices.Concat(renamed, c.secretValues)}, unescaped)
			return err != nil || other != text
		}
	}
	if slices.ContainsFunc(s.ownParts(), changesWith(c.renamedValues(values, false /* renamesTokens */))) {
		return ctx.Err()
	}
	changesWithTokens := changesWith(c.renamedValues(values, true /* renamesTokens */))
	switch {
	case changesWithTokens(s.target.inPath()): // there it is the address of an item, as in /invitations/TOKEN
		return ctx.Err()
	case ctx.Err() != nil: // the expressions were cut off, so the file may be right
		return ctx.Err()
	case slices.ContainsFunc(s.ownParts(), changesWithTokens):
		return errOnlyToken
	}
	return errUnconfined
}

// lacksIDInPath reports whether a placeholder in the path of a request's target takes an empty text from one of the
// variables. The path then names a whole collection, whatever the other parts of the request say.
func (t template) lacksIDInPath(variables []string, in scope) bool {
	for i, placeholder := range t.placeholders {
		if strings.Contains(t.literals[i], "?") {
			break
		}
		alone := template{literals: []string{"", ""}, placeholders: []*expression{placeholder}}
		if !alone.uses(variables...) {
			continue
		}
		if text, err := alone.expand(in, unescaped); err == nil && text == "" {
			return true
		}
	}
	return false
}

// rename returns another number for a number, and for a string one that differs in every character. Null, booleans
// and the empty string name nothing, so they stay as they are.
func rename(leaf any) any {
	switch leaf := leaf.(type) {
	case nil, bool:
		return leaf
	case string:
		return strings.Map(func(c rune) rune { return c ^ 1 }, leaf)
	}
	return json.Number("1" + strings.TrimPrefix(asText(leaf), "-"))
}

// mapLeaves returns a copy of a JSON value, in which change has replaced everything but lists and objects.
func mapLeaves(value any, change func(any) any) any {
	switch value := value.(type) {
	case []any:
		return algo.Map(value, func(item any) any { return mapLeaves(item, change) })
	case map[string]any:
		changed := map[string]any{}
		for name, item := range value {
			changed[name] = mapLeaves(item, change)
		}
		return changed
	}
	return change(value)
}
