package fields

// This file judges, without a check, which unused fields may be keys.

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/opname"
)

// UsualKey is the name of a field that is a candidate whatever its values are.
const UsualKey = "key"

// Candidate is a field that may be a key, or a further part of the key.
type Candidate struct {
	Name  string
	Where string // an operation that has the field
	// Crosses says that some result has a value that was written only under other values of the field. The field is
	// then no key, unless that result was computed and is the same by chance, as the sum of a counter may be.
	Crosses bool
	// IsLikely says that no result crosses, and that most results show a value of their own object.
	IsLikely bool

	fit int // higher for a better candidate
}

// Candidates returns the fields that may be keys, the best first. v is the View of h under its model.
func Candidates(h *history.Raw, v *history.View, unused []*Field) (candidates []Candidate) {
	if len(unused) == 0 {
		return nil
	}
	// In a long history, a sample of the results is enough to show that most fields cross.
	const sampleSize = 20_000
	c := newCalls(h, v, v.N/sampleSize+1)
	all := sync.OnceValue(func() *calls { return newCalls(h, v, 1) })
	for _, f := range unused {
		values := algo.Map(c.list, func(one call) code { return f.of(int(one.op)) })
		first := slices.IndexFunc(values, func(value code) bool { return value != blank })
		isNoise := first < 0 || !c.dividesAnObject(values) ||
			f.Name != UsualKey && (!c.linksCalls(values) || c.isStatus(f, values) || c.isVersion(f, values))
		if isNoise {
			continue
		}
		candidate := c.weigh(values)
		if !candidate.Crosses && v.N >= sampleSize {
			candidate = all().weigh(values)
		}
		candidate.Name = f.Name
		candidate.Where = h.Where(int(c.list[first].op))
		candidate.IsLikely = candidate.IsLikely || f.Name == UsualKey && !candidate.Crosses
		candidates = append(candidates, candidate)
	}
	algo.SortStableFunc(candidates, func(a, b Candidate) int { return cmp.Compare(b.fit, a.fit) })
	return candidates
}

// calls has the operations that may have taken effect. The slices of codes in this file have one for each.
type calls struct {
	v       *history.View
	list    []call // in the order of their invocations
	hasKeys bool
	results int // how many calls have a result
	// scalars counts the distinct values in those results. Equal values of different keys count separately.
	scalars int
}

// call is an operation with the scalar values that it wrote and that it saw, by their numbers.
type call struct {
	x, op        int32 // its positions in the View and in the history
	key          int32
	isUpdate     bool
	hasResult    bool
	wrote, found []int32
}

// object is a key together with the value of a field.
type object struct {
	key   int32
	value code
}

// newCalls looks at the values of the operations. It takes only about one in every so many results.
func newCalls(h *history.Raw, v *history.View, every int) *calls {
	c := &calls{v: v, list: make([]call, 0, v.N)}
	order := algo.Identity(v.N)
	algo.Sort32StableFunc(order, func(a, b int32) int { return cmp.Compare(v.Call[a], v.Call[b]) })
	type scalar struct {
		key  int32
		text string
	}
	numbers := map[scalar]int32{}
	returnsValue := algo.Map(v.FName, func(f string) bool {
		return !opname.KindOf(f).ReturnsNoValue() && !opname.KindOf(f).IsConditional()
	})
	initial := scalarsOf(h.Header.Initial.Literal())
	for i, x := range order {
		op := int(v.Ops[x])
		in := h.InLiteral(op)
		one := call{x: x, op: v.Ops[x], key: v.Key[x]}
		one.isUpdate = in != "" && (v.Read == nil || !v.Read[x])
		one.hasResult = returnsValue[v.F[x]] && h.OutLiteral(op) != "" && h.OutLiteral(op) != history.NullLiteral
		c.hasKeys = c.hasKeys || h.Key(op) != ""
		// The remainder of a hash is used, since a workload may repeat itself with any period.
		isSampled := algo.Scramble(uint64(i))%uint64(every) == 0
		if one.hasResult && isSampled {
			// What the call itself names, or the object had from the start, need not come from any write.
			for _, text := range algo.Minus(scalarsOf(h.OutLiteral(op)), slices.Concat(scalarsOf(in), initial)) {
				n, _ := algo.Number(numbers, scalar{one.key, text})
				one.found = append(one.found, n)
			}
			c.results += algo.OneIf(one.found != nil)
		}
		c.list = append(c.list, one)
	}
	c.scalars = len(numbers)
	for i, one := range c.list {
		if !one.isUpdate {
			continue
		}
		for _, text := range scalarsOf(h.InLiteral(int(one.op))) {
			if n, isFound := numbers[scalar{one.key, text}]; isFound {
				c.list[i].wrote = append(c.list[i].wrote, n)
			}
		}
	}
	return c
}

// scalarsOf returns the first numbers and texts in a value, without the names of fields.
func scalarsOf(v history.Literal) (texts []string) {
	const maxScalars = 64
	for text := range strings.FieldsFuncSeq(string(v), func(r rune) bool { return strings.ContainsRune("[]{},", r) }) {
		if _, afterName, hasName := strings.Cut(text, `":`); hasName {
			text = afterName
		}
		if !slices.Contains([]string{"", `""`, "null", "true", "false"}, text) {
			texts = append(texts, text)
		}
		if len(texts) == maxScalars {
			break
		}
	}
	return texts
}

// dividesAnObject reports whether two calls on one object have different values.
func (c *calls) dividesAnObject(values []code) bool {
	first := map[int32]code{}
	for i, one := range c.list {
		if value, isKnown := first[one.key]; !isKnown {
			first[one.key] = values[i]
		} else if value != values[i] {
			return true
		}
	}
	return false
}

// linksCalls reports whether two calls share a value, and one may observe the other: they are different operations, or
// the later has a result. An id or a time links no calls, and each would pass as an object of its own.
func (c *calls) linksCalls(values []code) bool {
	firstName := map[object]int32{}
	for i, one := range c.list {
		if values[i] == blank {
			continue
		}
		on := object{one.key, values[i]}
		name, isKnown := firstName[on]
		if isKnown && (name != c.v.F[one.x] || one.hasResult) {
			return true
		}
		if !isKnown {
			firstName[on] = c.v.F[one.x]
		}
	}
	return false
}

// isStatus reports whether all answered calls have a word such as 200 or 404. That would set the empty reads apart.
func (c *calls) isStatus(f *Field, values []code) bool {
	for i, one := range c.list {
		if values[i] != blank && !c.v.Info[one.x] && !f.isStatus[values[i]] {
			return false
		}
	}
	return true
}

// isVersion reports whether the field is a number that rises with each update of a key. A read would share it with
// the write that it saw, however stale. Without keys, such numbers may as well be those of new objects.
func (c *calls) isVersion(f *Field, values []code) bool {
	if f.isInCall || !c.hasKeys {
		return false
	}
	hasRisen := false
	latest := map[int32]int{} // by key, the answered update that was called last
	for i, one := range c.list {
		if values[i] < blank {
			return false
		}
		if !one.isUpdate || values[i] == blank || c.v.Info[one.x] {
			continue
		}
		before, hasUpdate := latest[one.key]
		isLater := hasUpdate && c.v.Ret[c.list[before].x] < c.v.Call[one.x]
		if isLater && values[i] <= values[before] {
			return false
		}
		hasRisen = hasRisen || isLater
		latest[one.key] = i
	}
	return hasRisen
}

// weigh counts the results that speak for and against a field.
func (c *calls) weigh(values []code) Candidate {
	type write struct {
		scalar int32
		under  code
	}
	isWritten := map[write]bool{}
	writers := make([]int32, c.scalars) // under how many values of the field each scalar was written
	for i, one := range c.list {
		for _, scalar := range one.wrote {
			if w := (write{scalar, values[i]}); !isWritten[w] {
				isWritten[w] = true
				writers[scalar]++
			}
		}
	}
	own, foreign := 0, 0
	for i, one := range c.list {
		isOwn := func(scalar int32) bool { return writers[scalar] == 1 && isWritten[write{scalar, values[i]}] }
		isForeign := func(scalar int32) bool { return writers[scalar] > 0 && !isWritten[write{scalar, values[i]}] }
		if slices.ContainsFunc(one.found, isForeign) {
			foreign++
		} else if slices.ContainsFunc(one.found, isOwn) {
			own++
		}
	}
	if foreign > 0 {
		return Candidate{Crosses: true, fit: -foreign}
	}
	// If all objects get the same few values, only the order of the calls shows which write a read has seen.
	fresh := c.freshResults(values)
	if fresh > c.freshResults(make([]code, len(values))) {
		own = max(own, fresh)
	}
	return Candidate{IsLikely: own > 0 && 2*own >= c.results, fit: own + fresh}
}

// freshResults counts the results that show the latest update of their object.
func (c *calls) freshResults(values []code) (count int) {
	latest := map[object][]int32{}
	for i, one := range c.list {
		on := object{one.key, values[i]}
		if slices.ContainsFunc(one.found, func(scalar int32) bool { return slices.Contains(latest[on], scalar) }) {
			count++
		}
		if one.isUpdate {
			latest[on] = one.wrote
		}
	}
	return count
}
