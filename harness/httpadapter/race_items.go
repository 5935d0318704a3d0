package httpadapter

// This file finds the items in a reply, such as carts or issues, without knowing the service.

import (
	"slices"
	"strings"

	"pinyon/internal/algo"
)

// identifyingFields are those that make an object an item. The first that it has is its id.
var identifyingFields = []string{"id", "_id", "uuid", "key", "slug", "name", "title"}

// idOf returns the id of an item, or "" if the object is none.
func idOf(object map[string]any) string {
	for _, name := range identifyingFields {
		for key, value := range object {
			if strings.EqualFold(key, name) && isScalar(value) {
				return asText(value)
			}
		}
	}
	return ""
}

// isScalar reports whether a JSON value is a string, a number or a boolean.
func isScalar(value any) bool {
	switch value.(type) {
	case nil, []any, map[string]any:
		return false
	}
	return true
}

// itemsIn returns the outermost objects that have an id, and the elements of the outermost lists.
func itemsIn(value any) (items []any) {
	switch value := value.(type) {
	case []any:
		return value
	case map[string]any:
		if idOf(value) != "" {
			return []any{value}
		}
		for _, key := range algo.SortedKeys(value) {
			items = append(items, itemsIn(value[key])...)
		}
	}
	return items
}

// hasField reports whether some field of an object has this id as its value.
func hasField(object map[string]any, id string) bool {
	for _, value := range object {
		if isScalar(value) && asText(value) == id {
			return true
		}
	}
	return false
}

// itemWith returns the item that a reply is about, if that has the id. It may be wrapped, as in {"issue": {"id": 7}}.
func itemWith(value any, id string) map[string]any {
	object, _ := value.(map[string]any)
	if hasField(object, id) {
		return object
	}
	if idOf(object) != "" { // the objects inside an item are other items
		return nil
	}
	for _, key := range algo.SortedKeys(object) {
		if item := itemWith(object[key], id); item != nil {
			return item
		}
	}
	return nil
}

// holderOf is itemWith for an item anywhere in a reply.
func holderOf(value any, id string) map[string]any {
	inner, _ := value.([]any)
	if object, isObject := value.(map[string]any); isObject {
		if hasField(object, id) {
			return object
		}
		inner = algo.Map(algo.SortedKeys(object), func(key string) any { return object[key] })
	}
	holders := algo.Map(inner, func(item any) map[string]any { return holderOf(item, id) })
	if at := slices.IndexFunc(holders, func(holder map[string]any) bool { return holder != nil }); at >= 0 {
		return holders[at]
	}
	return nil
}

// haveSameFields reports whether two objects with this id seem to show one item. Most of their other common fields must
// be equal, including a text. A write may have changed the rest.
func haveSameFields(a, b map[string]any, id string) bool {
	balance := 0
	sharesText := false
	for key, value := range a {
		if !isScalar(value) || !isScalar(b[key]) || asText(value) == id {
			continue
		}
		if asText(value) != asText(b[key]) {
			balance--
			continue
		}
		balance++
		text, _ := value.(string)
		sharesText = sharesText || text != ""
	}
	return sharesText && balance > 0
}
