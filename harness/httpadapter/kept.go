package httpadapter

// This file is about the replies that a setup keeps with "as". They hold the ids of the test data, but also those of
// other data.

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"pinyon/harness/internal/race"
	"pinyon/internal/algo"
)

// keep stores the reply of a successful exchange, if its request has "as".
func (c *client) keep(x *exchange) {
	if at := slices.Index(c.keptNames, x.step.keptAs); at >= 0 {
		c.space.keep(at, x)
	}
}

// keep stores the reply of x as the variable with this index.
func (n *namespace) keep(at int, x *exchange) {
	n.kept[at], _ = x.value()
	n.keptFrom[at] = x
	n.keptTexts[at] = nil
	hasSecretName := matcherOfPaths(secretName())
	visitTexts(x.step.keptAs, n.kept[at], func(path, text string) {
		if len(text) >= shortestID && !isProse(text) || hasSecretName(path) {
			n.keptTexts[at] = append(n.keptTexts[at], keptText{path, text})
		}
	})
}

// keptText is a text in a kept reply that may be an id or a secret. Each message looks at all of them.
type keptText struct{ path, text string }

// isProse reports whether a text has several words, none of which is long enough to be a token.
func isProse(text string) bool {
	words := strings.Fields(text)
	return len(words) > 1 && algo.All(words, func(word string) bool { return len(word) < shortestID })
}

// visitKeptTexts is visitTexts for the texts of the kept replies that may be ids or secrets.
func (n *namespace) visitKeptTexts(visit func(path, text string)) {
	for _, texts := range n.keptTexts {
		for _, one := range texts {
			visit(one.path, one.text)
		}
	}
}

// showSources returns the replies whose kept values a request that has failed has used, as lines that begin with a line
// break. The cause of the failure may lie there, as when a login got an error page with the status 200.
func (c *client) showSources(x *exchange) (text string) {
	if isHeldBack(c.cause) || x.isThrottled() {
		return ""
	}
	for at, source := range x.space.keptFrom {
		name := c.keptNames[at]
		// All requests use the variables of the defaults, which matter only if the caller was not accepted.
		isMissingOrRefused := func(header string) bool {
			return x.step.headers[header].uses(name) && (x.request.headers[header] == "" || race.RefusesCredentials(x.status()))
		}
		isSuspect := x.step.uses(name) || x.request != nil && slices.ContainsFunc(algo.SortedKeys(x.step.headers), isMissingOrRefused)
		if source != nil && isSuspect {
			text += fmt.Sprintf("\n%s is from this earlier request:%s", name, c.show(source))
			if source.hasOut && source.out == nil {
				text += "\n  Its out is null."
			}
		}
	}
	return text
}

// renamedKept returns the kept replies as they would be if the test data had other names. Tokens change only if
// renamesTokens is set.
func (c *client) renamedKept(renamesTokens bool) []any {
	renamed := slices.Clone(c.space.kept)
	for i, name := range c.keptNames {
		if !slices.Contains(c.race.madeBySetup(), name) {
			continue
		}
		isToken := map[any]bool{}
		hasSecretName := matcherOfPaths(secretName())
		visitTexts(name, renamed[i], func(path, text string) {
			if !renamesTokens && hasSecretName(path) {
				isToken[text] = true
			}
		})
		renamed[i] = zipLeaves(renamed[i], itemAt(c.space.common, i), func(leaf, common any) any {
			if common != nil || isToken[leaf] {
				return leaf
			}
			return rename(leaf)
		})
	}
	return renamed
}

// commonPart returns the kept replies a, with null in place of each leaf that differs in b. A reply that b does not have
// yet counts as common.
func commonPart(a, b []any) []any {
	common := slices.Clone(a)
	for i := range a {
		if b[i] == nil {
			continue
		}
		common[i] = zipLeaves(a[i], b[i], func(leaf, other any) any {
			if reflect.DeepEqual(leaf, other) {
				return leaf
			}
			return nil
		})
	}
	return common
}

// zipLeaves is mapLeaves for a function that also gets what other has at the same place, or nil.
func zipLeaves(value, other any, change func(leaf, other any) any) any {
	switch value := value.(type) {
	case []any:
		changed := make([]any, len(value))
		for i, item := range value {
			changed[i] = zipLeaves(item, itemAt(other, i), change)
		}
		return changed
	case map[string]any:
		fields, _ := other.(map[string]any)
		changed := map[string]any{}
		for name, item := range value {
			changed[name] = zipLeaves(item, fields[name], change)
		}
		return changed
	}
	return change(value, other)
}

func itemAt(list any, i int) any {
	if items, _ := list.([]any); i < len(items) {
		return items[i]
	}
	return nil
}

// visitTexts calls visit for each string in a JSON value, with its path in the syntax of jq.
func visitTexts(path string, value any, visit func(path, text string)) {
	switch value := value.(type) {
	case string:
		visit(path, value)
	case []any:
		for i, item := range value {
			visitTexts(path+"["+strconv.Itoa(i)+"]", item, visit)
		}
	case map[string]any:
		for _, name := range algo.SortedKeys(value) {
			visitTexts(path+"."+name, value[name], visit)
		}
	}
}
