package revisions

// This file is the first stage of Decide. It turns the model's description of the operations
// (spec.Revised), whose keys, values and owners are arbitrary Go values, into a storeHistory, where
// they are small numbers.
//
// A spec.Case has comparisons (If, each a spec.Cond of a Field with the number N or with a Value), the
// amount that it Adds to the revision, and Changes, each of which writes or deletes a key.
//
// There are two passes. The first numbers everything and compiles plain conditions and writes. The
// second compiles what concerns many keys, and so must know them all: a spec.Span, which is the
// result of listing a range of keys, the deletion of such a range, and the expiry of an owner, which
// deletes its keys.

import (
	"cmp"
	"fmt"
	"slices"
	"sort"

	"pinyon/engine/solver/internal/turn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// maxAbsenceConditions bounds the conditions of the form "this key is absent" that spans may add in
// all. Beyond it, a span only counts the keys that exist, which takes less memory but yields no
// observations.
const maxAbsenceConditions = 2_000_000

// maxClearedKeys bounds the writes into which deletions of ranges are expanded, one for each key of
// the history that is in the range. Beyond it, the description is not used.
const maxClearedKeys = 4_000_000

// notDescribed is the reason why a description cannot be used.
const notDescribed = "the model does not describe every operation"

// compiler holds the tables that are needed only while a storeHistory is built.
type compiler struct {
	store *storeHistory
	// keyOf, valueOf and ownerOf have the numbers given out so far. Owner 0 is no owner.
	keyOf   map[any]int32
	valueOf map[keyedValue]int64
	ownerOf map[any]int32
	// owned lists, by owner, the keys that some write gives to that owner.
	owned map[int64][]int32
	// tested says, by value, that some condition mentions the value.
	tested map[int64]bool
	// stringKeys are the keys of type string; after the first pass they are sorted by name.
	stringKeys []int32
	// absenceConditions counts toward maxAbsenceConditions.
	absenceConditions int
	// clearedKeys counts toward maxClearedKeys.
	clearedKeys int
	// invalid says that the description has a number or a comparison that is not supported.
	invalid bool
}

// keyedValue is a value of one key.
type keyedValue struct {
	key   int32
	value any
}

// compile translates the description d of the history p. If d cannot be used, it returns nil and
// the reason.
func compile(p Problem, d *spec.Revised) (*storeHistory, string) {
	v := p.Rules.View
	s := &storeHistory{
		Problem:      p,
		revisionName: cmp.Or(d.Name, "revision"),
		start:        d.Start,
		ops:          make([]operation, v.N),
		writers:      make([][]int32, unseen+1), // the numbers of values start after unseen
	}
	c := &compiler{
		store:   s,
		keyOf:   map[any]int32{},
		valueOf: map[keyedValue]int64{},
		ownerOf: map[any]int32{nil: 0},
		owned:   map[int64][]int32{},
		tested:  map[int64]bool{},
		invalid: d.Start < 0 || d.Start > maxNumber,
	}
	// These are the keys that exist initially.
	for _, change := range d.Keys {
		w := c.compileWrite(change, none)
		s.keys[w.key].initial = w.apply(keyState{}, s.start)
	}
	// By operation and case: the parts that wait for the second pass.
	deferred := make([][]spec.Case, v.N)
	earlierSpans := map[int32][]spec.Span{}
	for x := range int32(v.N) {
		s.ops[x] = operation{tookEffect: !v.Info[x], loBy: none, hiBy: none}
		cases := d.Cases(x)
		if len(cases) == 1 && cases[0].Earlier != nil && !v.Info[x] {
			s.ops[x].earlier = new(c.compileCase(*cases[0].Earlier, x))
			earlierSpans[x] = cases[0].Earlier.Spans
		}
		for _, described := range cases {
			s.ops[x].cases = append(s.ops[x].cases, c.compileCase(described, x))
			later := spec.Case{Spans: described.Spans, Clears: described.Clears, Expires: described.Expires}
			deferred[x] = append(deferred[x], later)
		}
		if c.invalid || deferred[x] == nil || p.Budget.Stopped() {
			return nil, notDescribed
		}
	}
	algo.Sort32Func(c.stringKeys, func(a, b int32) int {
		return cmp.Compare(s.keys[a].name.(string), s.keys[b].name.(string))
	})
	for x := range int32(v.N) {
		c.finish(x, deferred[x])
		if c.clearedKeys > maxClearedKeys {
			return nil, notDescribed
		}
		for _, span := range earlierSpans[x] {
			c.addSpan(s.ops[x].earlier, span, x)
		}
	}
	return s, ""
}

// keyNumber returns the number of a key, and gives it one if it is new.
func (c *compiler) keyNumber(name any) int32 {
	k, isNew := algo.Number(c.keyOf, name)
	if isNew {
		c.store.keys = append(c.store.keys, key{name: name})
		if _, ok := name.(string); ok {
			c.stringKeys = append(c.stringKeys, k)
		}
	}
	return k
}

// valueNumber returns the number of the value v of key k, and gives it one if it is new.
func (c *compiler) valueNumber(k int32, v any) int64 {
	n, ok := c.valueOf[keyedValue{key: k, value: v}]
	if !ok {
		n = int64(len(c.store.writers))
		c.valueOf[keyedValue{key: k, value: v}] = n
		c.store.writers = append(c.store.writers, nil)
	}
	return n
}

// ownerNumber returns the number of an owner, and gives it one if it is new.
func (c *compiler) ownerNumber(name any) int64 {
	n, _ := algo.Number(c.ownerOf, name)
	return int64(n)
}

// compileWrite compiles a change that operation x makes, and records x as a writer of its value.
func (c *compiler) compileWrite(change spec.Change, x int32) write {
	w := write{key: c.keyNumber(change.Key)}
	if change.Delete {
		return w
	}
	w.value = c.valueNumber(w.key, change.Value)
	w.owner = c.ownerNumber(change.Owner)
	if list := c.store.writers[w.value]; len(list) == 0 || list[len(list)-1] != x {
		c.store.writers[w.value] = append(list, x)
	}
	turn.AfterScan(&c.store.Budget, len(c.owned[w.owner]))
	if w.owner != 0 && !slices.Contains(c.owned[w.owner], w.key) {
		c.owned[w.owner] = append(c.owned[w.owner], w.key)
	}
	return w
}

// compileCase compiles a case of operation x, except for its spans and its expiry. Conditions on
// the revision become the range [lo, hi]; a "!=" on the revision is ignored.
func (c *compiler) compileCase(described spec.Case, x int32) opCase {
	w := opCase{lo: c.store.start, hi: infinity, adds: described.Adds}
	w.conditions = make([]condition, 0, len(described.If))
	// With this limit, the additions of all operations together cannot overflow.
	c.invalid = c.invalid || described.Adds < 0 || described.Adds > 1<<28
	for _, comparison := range described.If {
		switch cond := c.compileCondition(comparison, x); {
		case comparison.Field != spec.FieldRevision:
			w.conditions = append(w.conditions, cond)
		case !cond.outside:
			w.lo = max(w.lo, cond.lo)
			w.hi = min(w.hi, cond.hi)
		}
	}
	w.writes = algo.Map(described.Changes, func(change spec.Change) write { return c.compileWrite(change, x) })
	return w
}

// compileCondition turns a comparison, required by operation x, into a range of one field.
func (c *compiler) compileCondition(described spec.Cond, x int32) condition {
	cond := condition{lo: described.N, hi: described.N, by: x}
	if described.Field != spec.FieldRevision {
		cond.key = c.keyNumber(described.Key)
		// spec.Field has the fields of a key in the order of keyState, from FieldModified to FieldVersion.
		cond.field = uint8(described.Field - spec.FieldModified)
	}
	if described.Field == spec.FieldValue {
		cond = fieldEquals(cond.key, value, c.valueNumber(cond.key, described.Value), x)
		c.tested[cond.lo] = true
	}
	c.invalid = c.invalid || cond.lo > maxNumber || cond.lo < -maxNumber || described.Field > spec.FieldVersion
	switch op := described.Op; {
	case op == "" || op == "=":
	case op == "!=" && cond.field == exists && cond.lo == 0:
		// Stated as an equality, the condition is exact and so yields an observation.
		cond.lo = 1
		cond.hi = 1
	case op == "!=":
		cond.outside = true
	case op == "<" && cond.field != value:
		cond.lo = 0
		cond.hi--
	case op == ">" && cond.field != value:
		cond.lo++
		cond.hi = infinity
	default:
		c.invalid = true
	}
	return cond
}

// finish is the second pass for operation x. deferred has the parts of its cases that concern many
// keys. It also replaces the values that no condition mentions by unseen. For a pending operation
// it sets the classKey, a text of its cases that is equal within a pendingClass.
func (c *compiler) finish(x int32, deferred []spec.Case) {
	o := &c.store.ops[x]
	var cases []opCase
	for i, w := range o.cases {
		for _, span := range deferred[i].Spans {
			c.addSpan(&w, span, x)
		}
		var deletes []write
		for _, span := range deferred[i].Clears {
			deletes = append(deletes, algo.Map(c.keysIn(span), func(k int32) write { return write{key: k} })...)
		}
		c.clearedKeys += len(deletes)
		w.writes = slices.Insert(w.writes, 0, deletes...)
		if deferred[i].Expires != nil {
			cases = append(cases, c.expiryCases(w, c.ownerNumber(deferred[i].Expires), x)...)
		} else if o.tookEffect || !w.changesNothing() { // to change nothing, a pending operation need not run
			cases = append(cases, w)
		}
	}
	o.cases = cases
	for _, w := range cases {
		turn.AfterScan(&c.store.Budget, len(w.writes)+len(w.conditions)) // an expiry has some for each key of its owner
		for i, wr := range w.writes {
			k := &c.store.keys[wr.key]
			k.changesWithinRevision = k.changesWithinRevision || w.adds == 0
			k.deletable = k.deletable || wr.value == 0
			if wr.value != 0 && !c.tested[wr.value] {
				w.writes[i].value = unseen
			}
		}
		if !o.tookEffect {
			for i := range w.conditions {
				// The number of the operation must not get into its classKey.
				w.conditions[i].by = none
			}
			o.classKey += fmt.Sprint(w)
		}
	}
}

// keysIn returns the keys in the range of a span. The caller must not change the list.
func (c *compiler) keysIn(span spec.Span) []int32 {
	countBefore := func(keys []int32, name string) int {
		return sort.Search(len(keys), func(i int) bool { return c.store.keys[keys[i]].name.(string) >= name })
	}
	keys := c.stringKeys[countBefore(c.stringKeys, span.From):]
	// The range is from From up to To, or has no end.
	if span.To != "" {
		keys = keys[:countBefore(keys, span.To)]
	}
	return keys
}

// addSpan adds to w, a case of x, the condition that span.Count keys of a range exist. If the
// conditions of w already name that many existing keys in the range, it adds that each other key of
// the range is absent, which says the same in a more useful form.
func (c *compiler) addSpan(w *opCase, span spec.Span, x int32) {
	keys := c.keysIn(span)
	mayNameEachKey := len(keys) <= 1 || c.absenceConditions+len(keys) <= maxAbsenceConditions
	if mayNameEachKey && !span.OrMore {
		named := map[int32]bool{}
		for _, cond := range w.conditions {
			if cond.field == exists && cond.exact() && cond.lo == 1 {
				named[cond.key] = true
			}
		}
		turn.AfterScan(&c.store.Budget, len(keys))
		others := slices.DeleteFunc(slices.Clone(keys), func(k int32) bool { return named[k] })
		if int64(len(keys)-len(others)) == span.Count {
			for _, k := range others {
				w.conditions = append(w.conditions, fieldEquals(k, exists, 0, x))
			}
			c.absenceConditions += len(others)
			return
		}
	}
	w.counts = append(w.counts, keyCount{keys: keys, n: span.Count, orMore: span.OrMore})
}

// expiryCases returns the cases that replace w, a case of x in which an owner expires. If w does
// not add to the revision, the owner has no key. Otherwise the owner has at least one, so there is
// a case for each key that it may have, and each case deletes all keys of the owner.
func (c *compiler) expiryCases(w opCase, expired int64, x int32) (cases []opCase) {
	if w.adds == 0 {
		for _, k := range c.owned[expired] {
			w.conditions = append(w.conditions, fieldEquals(k, owner, expired, x).negated())
		}
		return []opCase{w}
	}
	deletes := algo.Map(c.owned[expired], func(k int32) write { return write{key: k, owner: expired} })
	w.writes = append(deletes, w.writes...)
	for _, k := range c.owned[expired] {
		withKey := w
		withKey.conditions = append(slices.Clip(w.conditions), fieldEquals(k, owner, expired, x))
		cases = append(cases, withKey)
	}
	return cases
}
