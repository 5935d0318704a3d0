package race

// This file learns which parts of a reply differ from round to round, such as ids and times, and removes them.

import (
	"encoding/json"
	"slices"
	"strings"

	"pinyon/internal/algo"
)

// noise says what to leave out of the JSON values at one path, and below it. All items of a list have the same path.
// The zero value, like nil, leaves out only the order of lists.
type noise struct {
	isMasked  bool // of a string, a number or a boolean, it counts only that it is there
	isDropped bool // nothing counts, not even whether the field exists
	// isRelative says that a time counts by its distance from its round (times.go).
	isRelative bool
	// repeatsByChance says that it does not even count which masked values are equal (repeats.go).
	repeatsByChance bool
	// hasData says that some masked value has looked like neither an id nor a time.
	hasData bool
	// fixedKeys is set for an object that has ids as keys, and has its other keys. The values of the ids count as one
	// list, under the key anyKey.
	fixedKeys map[string]bool
	// isText says that the object was made of a text or a page. Its keys are then places, most of which are optional.
	isText bool

	fields map[string]*noise
	items  *noise
}

const (
	anyKey = "{ids}"
	masked = "(varies)"
)

// field returns the noise of a field, which it creates if necessary.
func (n *noise) field(key string) *noise {
	if n.fields == nil {
		n.fields = map[string]*noise{}
	}
	if n.fields[key] == nil {
		n.fields[key] = &noise{}
	}
	return n.fields[key]
}

// without returns a copy of value that lacks the noise, and in which each list is sorted.
func (n *noise) without(value any) any {
	if n == nil {
		n = &noise{}
	}
	if n.isDropped {
		return masked
	}
	switch value := value.(type) {
	case nil:
		return nil
	case map[string]any:
		kept := map[string]any{}
		for key, item := range n.withIDsAsList(value) {
			if field := n.fields[key]; field == nil || !field.isDropped {
				kept[key] = field.without(item)
			}
		}
		return kept
	case []any:
		byText := map[string][]any{}
		for _, item := range value {
			item = n.items.without(item)
			text := encode(item)
			byText[text] = append(byText[text], item)
		}
		sorted := []any{}
		for _, text := range algo.SortedKeys(byText) {
			sorted = append(sorted, byText[text]...)
		}
		return sorted
	}
	time, isMoment := value.(moment)
	switch {
	case n.isMasked:
		return masked
	case isMoment && n.isRelative:
		return time.relative
	case isMoment:
		return time.absolute
	}
	return value
}

func (n *noise) withIDsAsList(object map[string]any) map[string]any {
	if n.fixedKeys == nil {
		return object
	}
	changed := map[string]any{}
	ofIDs := []any{}
	for key, item := range object {
		if n.fixedKeys[key] {
			changed[key] = item
		} else {
			ofIDs = append(ofIDs, item)
		}
	}
	changed[anyKey] = ofIDs
	return changed
}

// encode returns a value as JSON, with the keys of each object sorted.
func encode(value any) string {
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(value) // the value has come from JSON
	return strings.TrimSuffix(text.String(), "\n")
}

// areEqual reports whether two multisets of values are equal without the noise.
func (n *noise) areEqual(xs, ys []any) bool {
	list := &noise{items: n}
	return encode(list.without(xs)) == encode(list.without(ys))
}

// learn leaves out as little more as it takes to make xs and ys equal. They are all the values that two rounds have at
// the path of n.
func (n *noise) learn(xs, ys []any) {
	if n.isDropped || n.areEqual(xs, ys) {
		return
	}
	x := sortByKind(xs)
	y := sortByKind(ys)
	if len(xs) == len(ys) && len(x.objects) == len(y.objects) && slices.Equal(x.listLengths, y.listLengths) {
		// Each setting is needed only if the ones before it leave a difference.
		n.isRelative = n.isRelative || !n.areEqual(x.scalars, y.scalars)
		if !n.areEqual(x.scalars, y.scalars) {
			n.isMasked = true
			n.hasData = !algo.All(slices.Concat(x.scalars, y.scalars), isIDOrTime)
		}
		n.learnFields(x.objects, y.objects)
		if n.items == nil {
			n.items = &noise{}
		}
		n.items.learn(x.items, y.items)
	}
	if !n.areEqual(xs, ys) {
		n.learnPairings(x.objects, y.objects)
	}
	n.isDropped = !n.areEqual(xs, ys)
}

// byKind has some JSON values other than null.
type byKind struct {
	scalars     []any
	objects     []map[string]any
	items       []any // of all lists
	listLengths []int // sorted
}

func sortByKind(values []any) (k byKind) {
	for _, value := range values {
		switch value := value.(type) {
		case nil:
		case map[string]any:
			k.objects = append(k.objects, value)
		case []any:
			k.items = append(k.items, value...)
			k.listLengths = append(k.listLengths, len(value))
		default:
			k.scalars = append(k.scalars, value)
		}
	}
	slices.Sort(k.listLengths)
	return k
}

// valuesByKey returns the values that some objects have under each key that is not dropped.
func (n *noise) valuesByKey(objects []map[string]any) map[string][]any {
	byKey := map[string][]any{}
	for _, object := range objects {
		for key, item := range n.withIDsAsList(object) {
			if !n.field(key).isDropped {
				byKey[key] = append(byKey[key], item)
			}
		}
	}
	return byKey
}

func (n *noise) learnFields(xs, ys []map[string]any) {
	x := n.valuesByKey(xs)
	y := n.valuesByKey(ys)
	common := map[string]bool{}
	for key := range x {
		if y[key] != nil {
			common[key] = true
		}
	}
	// A key that only one round has is an optional field. If each round has keys of its own, those are ids.
	if len(x) > len(common) && len(y) > len(common) && (!n.isText || new(noise).areEqual(valuesApart(x, common), valuesApart(y, common))) {
		n.fixedKeys = common
		for key, field := range n.fields {
			n.fixedKeys[key] = n.fixedKeys[key] || field.isDropped
		}
		x = n.valuesByKey(xs)
		y = n.valuesByKey(ys)
	}
	for _, key := range slices.Concat(algo.SortedKeys(x), algo.SortedKeys(y)) {
		n.field(key).learn(x[key], y[key])
	}
}

// valuesApart returns the values under all keys but the common ones.
func valuesApart(byKey map[string][]any, common map[string]bool) (values []any) {
	for key, some := range byKey {
		if !common[key] {
			values = append(values, some...)
		}
	}
	return values
}

// learnPairings is for objects whose fields have the same values in both rounds, but in other combinations, as when
// items get their ranks at random. It drops one field, if that is enough.
func (n *noise) learnPairings(xs, ys []map[string]any) {
	asValue := func(object map[string]any) any { return object }
	if n.areEqual(algo.Map(xs, asValue), algo.Map(ys, asValue)) {
		return
	}
	for _, key := range algo.SortedKeys(n.valuesByKey(xs)) {
		n.field(key).isDropped = true
		if n.areEqual(algo.Map(xs, asValue), algo.Map(ys, asValue)) {
			return
		}
		n.field(key).isDropped = false
	}
}
