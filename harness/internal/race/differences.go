package race

// This file finds the fields in which a concurrent round differs from the serial ones.

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// difference is one field of a read, with its values in several rounds. The first is the concurrent round.
type difference struct {
	read int    // an index into API.Reads
	path string // in the syntax of jq, such as [].count
	// place is the path with a name for each item, such as [title="v1"].count.
	place  string
	values []any
}

// absent stands for a field or an item that a round lacks, and failedRead for a whole reply.
type (
	absent     struct{}
	failedRead int    // the status
	label      string // it describes values, and is shown without quotes
)

// show returns a value for people. Of the objects in a list, it has only the names.
func show(value any) string {
	switch value := outlineOf(value).(type) {
	case absent:
		return "(absent)"
	case failedRead:
		return fmt.Sprintf("(failed, %d)", value)
	case outline:
		if value.items == 0 {
			return "{" + value.names[0] + ", ...}"
		}
		return phrase.JoinNonEmpty(": ", phrase.Count(value.items, "item"), phrase.JoinNonEmpty(", ", value.names...))
	case json.RawMessage:
		return strings.ReplaceAll(string(value), encode(masked), masked)
	}
	return fmt.Sprint(value) // a label
}

// texts returns the values of d for people. If they are long lists, each shows only the items that some other lacks.
func (d difference) texts() []string {
	const longestWholeList, longestText = 60, 400
	texts := phrase.Each(d.values, show)
	isList := func(value any) bool { return itemsOf(value) != nil }
	if algo.Count(d.values, isList) > 1 && slices.ContainsFunc(texts, func(text string) bool { return len(text) > longestWholeList }) {
		for i, value := range d.values {
			if isList(value) {
				texts[i] = showUnshared(itemsOf(value), slices.DeleteFunc(slices.Clone(d.values), func(v any) bool { return !isList(v) }))
			}
		}
	}
	return phrase.Each(texts, func(text string) string { return phrase.Clip(text, longestText) })
}

// showUnshared shows the items of a list that are not in all of some lists, and counts the rest.
func showUnshared(items []any, lists []any) string {
	nameOfItem := func(item any) string { return cmp.Or(nameOf(item, nil), show(item)) }
	timesIn := func(list []any) map[string]int {
		times := map[string]int{}
		for _, item := range list {
			times[nameOfItem(item)]++
		}
		return times
	}
	shared := timesIn(items)
	for _, list := range lists {
		times := timesIn(itemsOf(list))
		for name := range shared {
			shared[name] = min(shared[name], times[name])
		}
	}
	var names []string
	for _, item := range items {
		if name := nameOfItem(item); shared[name] > 0 {
			shared[name]--
		} else {
			names = append(names, name)
		}
	}
	if count := len(items) - len(names); count > 0 {
		names = append(names, fmt.Sprint(count, " that all have"))
	}
	return phrase.JoinNonEmpty(": ", phrase.Count(len(items), "item"), strings.Join(names, ", "))
}

func isObject(value any) bool {
	_, is := value.(map[string]any)
	return is
}

// lookAlike compares two values without going into the objects in them, whose fields have differences of their own.
func lookAlike(a, b any) bool { return reflect.DeepEqual(outlineOf(a), outlineOf(b)) }

// An outline stands for an object, or for a list that has objects.
type outline struct {
	items int      // 0 for an object
	names []string // see nameOf; sorted and distinct
}

// outlineOf returns the outline of a value, or else its JSON. The values that are no JSON stay as they are.
func outlineOf(value any) any {
	switch value := value.(type) {
	case absent, label, failedRead:
		return value
	case []any:
		if slices.ContainsFunc(value, isObject) {
			names := phrase.Each(value, func(item any) string { return nameOf(item, value) })
			return outline{len(value), slices.Compact(algo.Sorted(names))}
		}
	case map[string]any:
		if name := nameOf(value, nil); name != "" && len(value) > 1 {
			return outline{names: []string{name}}
		}
	}
	return json.RawMessage(encode(value))
}

// differsFrom reports whether the concurrent round shows another value than round i.
func (d difference) differsFrom(i int) bool { return !lookAlike(d.values[0], d.values[i]) }

// fitsNoOrder reports whether no serial round has the value of the concurrent one.
func (d difference) fitsNoOrder() bool {
	return !slices.ContainsFunc(d.values[1:], func(value any) bool { return lookAlike(value, d.values[0]) })
}

// differences lists the fields in which the first of some rounds differs from any other.
func differences(rounds []*round) (all []difference) {
	for read := range rounds[0].state {
		d := difference{read: read}
		statuses := difference{read: read, place: " (status)"}
		for _, r := range rounds {
			o := r.state[read]
			statuses.values = append(statuses.values, o.Status)
			if o.succeeded() {
				d.values = append(d.values, o.noise.without(o.value()))
			} else {
				d.values = append(d.values, failedRead(o.Status))
			}
		}
		found := d.below()
		if found == nil {
			found = statuses.below()
		}
		if found == nil {
			found = differentRepetitions(algo.Map(rounds, func(r *round) map[*noise]repetition {
				return repetitionsIn(r.state[read])
			}))
			for i := range found {
				found[i].read = read
			}
		}
		all = append(all, found...)
	}
	return all
}

// below returns the differences at d or further down.
func (d difference) below() (found []difference) {
	own := d.values[0]
	hasKind := func(other any) bool { return fmt.Sprintf("%T", other) == fmt.Sprintf("%T", own) }
	if algo.All(d.values[1:], func(other any) bool { return hasKind(other) && encode(other) == encode(own) }) {
		return nil
	}
	if !slices.ContainsFunc(d.values[1:], hasKind) {
		return []difference{d}
	}
	if !algo.All(d.values, hasKind) {
		found = append(found, d)
	}
	list, _ := own.([]any)
	switch {
	case isObject(own):
		return append(found, d.inFields()...)
	case !slices.ContainsFunc(list, isObject):
		return []difference{d}
	}
	if slices.ContainsFunc(d.values, func(other any) bool { return len(itemsOf(other)) != len(list) }) {
		found = []difference{d}
	}
	return append(found, d.inItems()...)
}

func itemsOf(value any) []any {
	items, _ := value.([]any)
	return items
}

// inFields compares objects field by field.
func (d difference) inFields() (found []difference) {
	all := map[string]any{}
	for _, value := range d.values {
		object, _ := value.(map[string]any)
		maps.Copy(all, object)
	}
	for _, key := range algo.SortedKeys(all) {
		step := selector(key)
		if key == anyKey && len(all) == 1 { // in jq, the [] of the list that follows also goes through an object
			step = ""
		}
		field := difference{read: d.read, path: d.path + step, place: d.place + shortened(step)}
		texts := map[string]bool{}
		for _, value := range d.values {
			object, exists := value.(map[string]any)
			item, hasField := object[key]
			if !hasField {
				item = absent{}
			}
			field.values = append(field.values, item)
			if exists { // a round that lacks the whole object has been reported, and need not be for each field
				texts[fmt.Sprint(hasField, encode(item))] = true
			}
		}
		if len(texts) > 1 {
			found = append(found, field.below()...)
		}
	}
	return found
}

// shortened leaves out the middle of a long step of a path, such as the place of a block in a page.
func shortened(step string) string {
	const longestStep = 40
	words := strings.Fields(step)
	if len(step) <= longestStep || len(words) < 4 {
		return step
	}
	return words[0] + " ... " + strings.Join(words[len(words)-2:], " ")
}

// inItems compares each item of the concurrent round's list with the most similar one of each other list.
func (d difference) inItems() (found []difference) {
	own := itemsOf(d.values[0])
	partners := algo.Map(d.values, func(other any) []any { return partnersOf(own, itemsOf(other)) })
	for i, item := range own {
		one := difference{read: d.read, path: d.path + "[]", place: d.place + "[" + nameOf(item, own) + "]"}
		one.values = algo.Map(partners, func(list []any) any { return list[i] })
		// The list's own row shows which items are missing.
		found = append(found, slices.DeleteFunc(one.below(), func(below difference) bool {
			return below.place == one.place && slices.Contains(one.values, any(absent{}))
		})...)
	}
	return found
}

// partnersOf returns, for each item, the one of others that corresponds to it, or absent.
func partnersOf(items, others []any) []any {
	partners := slices.Repeat([]any{absent{}}, len(items))
	free := slices.Clone(others)
	// An equal item is the best partner, then one with the same name, and then any.
	for _, keyOf := range []func(item any) string{
		encode,
		func(item any) string { return nameOf(item, nil) },
		func(any) string { return "" },
	} {
		byKey := map[string][]any{}
		for _, other := range free {
			byKey[keyOf(other)] = append(byKey[keyOf(other)], other)
		}
		for i, item := range items {
			if _, isOpen := partners[i].(absent); isOpen && len(byKey[keyOf(item)]) > 0 {
				partners[i] = byKey[keyOf(item)][0]
				byKey[keyOf(item)] = byKey[keyOf(item)][1:]
			}
		}
		free = nil
		for _, key := range algo.SortedKeys(byKey) {
			free = append(free, byKey[key]...)
		}
	}
	return partners
}

// namingFields usually say which item an object is.
var namingFields = []string{"name", "title", "subject", "login", "username", "key", "slug", "label", "id", "number"}

// nameOf returns a field that tells an object from the first few others of its list, such as title="v1", or else "".
func nameOf(item any, list []any) string {
	const mostCompared = 20
	object := withoutWrapper(item)
	fallback := ""
	for _, key := range slices.Concat(namingFields, algo.SortedKeys(object)) {
		value := withoutList(object[key])
		text, isText := value.(string)
		isNaming := slices.Contains(namingFields, key)
		if value == nil || isObject(value) || itemsOf(value) != nil || isText && (text == "" || text == masked) ||
			!isText && !isNaming {
			continue
		}
		name := key + "=" + phrase.Clip(encode(value), 40)
		if algo.Count(list[:min(len(list), mostCompared)], func(other any) bool {
			return withoutList(withoutWrapper(other)[key]) == value
		}) <= 1 {
			return name
		}
		fallback = cmp.Or(fallback, name)
	}
	return fallback
}

// withoutList returns the only item of a list that has one text, as the cell of a table in a page has, or else value.
func withoutList(value any) any {
	if items := itemsOf(value); len(items) == 1 {
		if text, isText := items[0].(string); isText {
			return text
		}
	}
	return value
}

// withoutWrapper returns the fields of an object. If its only field is an object too, such as the node of an edge in
// GraphQL, it returns the fields of that.
func withoutWrapper(item any) map[string]any {
	object, _ := item.(map[string]any)
	for _, value := range object {
		if len(object) == 1 && isObject(value) {
			return withoutWrapper(value)
		}
	}
	return object
}
