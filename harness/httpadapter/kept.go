package httpadapter

// This file is about the replies that a setup keeps with "as". They hold the ids of the test data, but also those of
// other data.

import (
	"fmt"
	"reflect"
	"slices"

	"pinyon/internal/algo"
)

// keep stores the reply of a successful exchange, if its request has "as".
func (c *client) keep(x *exchange) {
	if at := slices.Index(c.keptNames, x.step.keptAs); at >= 0 {
		c.space.kept[at], _ = x.value()
	}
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
		visitTexts(name, renamed[i], func(path, text string) {
			if !renamesTokens && secretName().MatchString(path) {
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
			visitTexts(fmt.Sprintf("%s[%d]", path, i), item, visit)
		}
	case map[string]any:
		for _, name := range algo.SortedKeys(value) {
			visitTexts(path+"."+name, value[name], visit)
		}
	}
}
