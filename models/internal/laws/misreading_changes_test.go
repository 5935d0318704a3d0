package laws

// This file lists the changes to inputs and outputs that TestNoChangeIsSilent makes.
//
// A change must be to the spelling of a history, and not to the data in it: a read of [7] in place of 7 is simply
// another history. Data is told from spelling by where it comes from, without asking the model:
//
//   - A stored value is a number that the simulation gave a client to write. A position that ever holds one is opaque.
//     Nothing is changed at such a position or moved into it, except that all stored values are replaced at once, each
//     in the same way wherever it occurs. That keeps the verdict of any store that does not compute with them.
//   - A name is a string or number that occurs as a key or as a value, such as that of an account. A field that has a name for
//     its key is data, and is not renamed.

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/testkit/simulated"
)

// storedValueBase is below every value that the simulation draws, and above all offsets, counts and statuses.
const storedValueBase = 7000

// isStored reports whether v is a stored value. Those of the planted violations are 901, 902 and so on.
func isStored(v any) bool {
	number, _ := v.(json.Number)
	n, err := number.Int64()
	return err == nil && (n > storedValueBase || n > 900 && n < 1000)
}

// synonyms has other spellings of each answer that the stores give. Both are JSON. The list is independent of the table
// of answers, so that a word which drops out of that table is noticed.
var synonyms = map[string][]string{
	`true`:     {`"yes"`, `"TRUE"`},
	`false`:    {`"no"`, `"False"`},
	`"ok"`:     {`"OK"`, `"success"`},
	`"OK"`:     {`"ok"`, `"success"`},
	`200`:      {`"200 OK"`},
	`204`:      {`"204 No Content"`},
	`412`:      {`"PreconditionFailed"`},
	`404`:      {`"Not Found"`},
	`"ENOENT"`: {`"not_found"`},
	`"EEXIST"`: {`"AlreadyExists"`},
}

// unknownWord is in no table. It serves as an answer, as a verb and as the name of a field.
const unknownWord = "zorble"

// parseJSON returns the value of text, with exact numbers.
func parseJSON(text string) (v any) {
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber()
	if err := decoder.Decode(&v); err != nil {
		panic(err)
	}
	return v
}

// jsonText is the inverse of parseJSON.
func jsonText(v any) string {
	text, err := json.Marshal(v)
	if err != nil {
		panic(err)
	}
	return string(text)
}

// layout is what a store's inputs and outputs look like. A position is a path such as "txn out[r:2]" or
// "range out.kvs[].key". The elements of a list share one, except those of a step, which starts with a verb.
type layout struct {
	names     map[string]bool
	positions map[string]*position
}

// position is what has been seen at one position.
type position struct {
	isOpaque bool
	lengths  map[int]bool    // of lists
	isObject bool            // some value is an object
	fields   map[string]bool // of objects, other than names
	answers  map[string]bool // as JSON: the values that have synonyms
	verbs    map[string]bool // of steps
}

// newLayout learns the layout of a store from a few long histories.
func newLayout(store *simulated.Store) *layout {
	var samples []*simulated.History
	for seed := range uint64(6) { // a store may have several styles of recording
		shape := simulated.Shape{Seed: seed, Calls: 40, ValueBase: storedValueBase}
		samples = append(samples, store.Run(shape).WithViolation())
	}
	l := &layout{names: map[string]bool{}, positions: map[string]*position{}}
	for _, h := range samples {
		for _, op := range h.Ops {
			l.names[strings.Trim(op.Key, `"`)] = true
		}
		l.rewrite(h, func(_ string, v any) any {
			switch v.(type) {
			case string, json.Number:
				l.names[fmt.Sprint(v)] = true
			}
			return v
		})
	}
	for _, h := range samples {
		l.rewrite(h, l.note)
	}
	return l
}

// stepVerbs are the verbs of the steps in the stores' transactions.
var stepVerbs = []string{"r", "w", "append", "add", "send", "poll"}

// verbOf returns the verb of a step such as ["r", key, value], or "" if list is no step.
func verbOf(list []any) string {
	if len(list) == 0 {
		return ""
	}
	if verb, _ := list[0].(string); slices.Contains(stepVerbs, verb) {
		return verb
	}
	return ""
}

// note records that v occurs at a position, and returns v.
func (l *layout) note(path string, v any) any {
	p := l.positions[path]
	if p == nil {
		p = &position{
			lengths: map[int]bool{}, fields: map[string]bool{}, answers: map[string]bool{}, verbs: map[string]bool{},
		}
		l.positions[path] = p
	}
	switch v := v.(type) {
	case []any:
		p.lengths[len(v)] = true
		if verb := verbOf(v); verb != "" {
			p.verbs[verb] = true
		}
	case map[string]any:
		p.isObject = true
		for field := range v {
			if !l.names[field] {
				p.fields[field] = true
			}
		}
	default:
		p.isOpaque = p.isOpaque || isStored(v)
		if text := jsonText(v); synonyms[text] != nil {
			p.answers[text] = true
		}
	}
	return v
}

// rewrite returns a copy of h in which each part of each input and output is replaced with the result of edit. Inner
// parts come first.
func (l *layout) rewrite(h *simulated.History, edit func(path string, v any) any) *simulated.History {
	copied := *h
	copied.Ops = slices.Clone(h.Ops)
	for i := range copied.Ops {
		op := &copied.Ops[i]
		if op.In != "" {
			op.In = jsonText(l.rewriteValue(op.F+" in", parseJSON(op.In), edit))
		}
		if op.Out != "" && op.Outcome == history.OK {
			op.Out = jsonText(l.rewriteValue(op.F+" out", parseJSON(op.Out), edit))
		}
	}
	return &copied
}

// rewriteValue is rewrite for the value at a path. It changes v in place.
func (l *layout) rewriteValue(path string, v any, edit func(path string, v any) any) any {
	switch v := v.(type) {
	case []any:
		verb := verbOf(v)
		for i := range v {
			inner := path + "[]"
			if verb != "" {
				inner = fmt.Sprintf("%s[%s:%d]", path, verb, i)
			}
			v[i] = l.rewriteValue(inner, v[i], edit)
		}
	case map[string]any:
		for field := range v {
			inner := path + "." + field
			if l.names[field] {
				inner = path + ".*"
			}
			v[field] = l.rewriteValue(inner, v[field], edit)
		}
	}
	return edit(path, v)
}

// everywhere returns the change that applies edit to all parts of a history. edit returns false to leave a part alone.
func (l *layout) everywhere(name string, edit func(path string, v any) (any, bool)) *change {
	return &change{name: name, apply: func(h *simulated.History) (recording, bool) {
		edits := 0
		changed := l.rewrite(h, func(path string, v any) any {
			if edited, ok := edit(path, v); ok {
				edits++
				return edited
			}
			return v
		})
		return native(changed), edits > 0
	}}
}

// at returns the change that applies edit to all values at one position, as a recorder with that habit would.
func (l *layout) at(path, name string, edit func(v any) (any, bool)) *change {
	c := l.everywhere(path+": "+name, func(here string, v any) (any, bool) {
		if here != path {
			return nil, false
		}
		return edit(v)
	})
	operation, _, _ := strings.Cut(path, " ")
	c.mentions = []string{unknownWord, operation + " "}
	apply := c.apply
	c.apply = func(h *simulated.History) (recording, bool) {
		if !slices.ContainsFunc(h.Ops, func(op simulated.Op) bool { return op.F == operation }) {
			return recording{}, false // this only saves time
		}
		return apply(h)
	}
	return c
}

// changes returns all the changes to the store's values.
func (l *layout) changes() []*change {
	all := []*change{
		l.everywhere(`every stored value v becomes {"v":1}`, func(_ string, v any) (any, bool) {
			return map[string]any{fmt.Sprint("v", v): 1}, isStored(v)
		}),
		l.everywhere("every stored value v becomes [v]", func(_ string, v any) (any, bool) {
			return []any{v}, isStored(v)
		}),
	}
	for _, path := range slices.Sorted(maps.Keys(l.positions)) {
		if p := l.positions[path]; !p.isOpaque {
			all = slices.Concat(all, l.changesOfLists(path, p), l.changesOfNames(path, p), l.changesOfAnswers(path, p))
		}
	}
	return all
}

// changesOfLists wraps the lists and objects at a position in a list, and unwraps lists of one element.
func (l *layout) changesOfLists(path string, p *position) (all []*change) {
	// To wrap a list of stored values would make that list a stored value. A list of fixed length is a tuple instead.
	elements := l.positions[path+"[]"]
	holdsStoredValues := elements != nil && elements.isOpaque && (len(p.lengths) > 1 || p.lengths[1])
	if (len(p.lengths) > 0 || p.isObject) && !holdsStoredValues {
		all = append(all, l.at(path, "wrap in a list", func(v any) (any, bool) {
			list, isList := v.([]any)
			_, isObject := v.(map[string]any)
			// A listing of two names would become a listing of one key with its value, which is another history.
			becomesRow := (path == "list out" || path == "scan out") && len(list) == 2 && l.names[fmt.Sprint(list[0])]
			return []any{v}, isList && !becomesRow || isObject
		}))
	}
	// A list of events says that its last revision is complete, and a single event does not. These are two histories.
	if p.lengths[1] && path != "events out" {
		all = append(all, l.at(path, "unwrap a list of one", func(v any) (any, bool) {
			if list, _ := v.([]any); len(list) == 1 {
				return list[0], true
			}
			return nil, false
		}))
	}
	return all
}

// changesOfNames renames each field of the objects at a position, and each verb of the steps there.
func (l *layout) changesOfNames(path string, p *position) (all []*change) {
	for _, field := range slices.Sorted(maps.Keys(p.fields)) {
		all = append(all, l.at(path, "rename the field "+field, func(v any) (any, bool) {
			object, _ := v.(map[string]any)
			value, has := object[field]
			if has {
				delete(object, field)
				object[unknownWord] = value
			}
			return object, has
		}))
	}
	for _, verb := range slices.Sorted(maps.Keys(p.verbs)) {
		all = append(all, l.at(path, "rename the step "+verb, func(v any) (any, bool) {
			if step, _ := v.([]any); verbOf(step) == verb {
				return append([]any{unknownWord}, step[1:]...), true
			}
			return nil, false
		}))
	}
	return all
}

// changesOfAnswers replaces each answer at a position with its synonyms, and with an unknown word.
func (l *layout) changesOfAnswers(path string, p *position) (all []*change) {
	for _, answer := range slices.Sorted(maps.Keys(p.answers)) {
		for _, other := range append([]string{jsonText(unknownWord)}, synonyms[answer]...) {
			c := l.at(path, "write "+answer+" as "+other, func(v any) (any, bool) {
				return parseJSON(other), jsonText(v) == answer
			})
			c.mustBeRead = slices.Contains(synonyms[answer], other)
			all = append(all, c)
		}
	}
	return all
}
