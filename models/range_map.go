package models

// This file has rangeMap, a map from integer positions to values, which suits states in which long runs of positions
// have one value: the bytes of a file, the blocks of a disk, the names in a directory. It also decodes and writes
// ranges of positions. Such a range is a spec.Places, from From up to but not including To.
//
// A rangeMap stores the value at position 0, and the borders at which the value changes. For example, "a" at 5 to 9 and
// nothing elsewhere has the borders {5: "a", 10: ""}. No border repeats the value before it, and equal tries are ==
// (range_trie.go), so equal maps are == as the engine requires of states.
//
// The work is done by methods of untypedRanges, so that it is compiled once for all types of values.

import (
	"cmp"
	"iter"
	"math"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// noEnd is the To of a range that has no end.
const noEnd = math.MaxInt64

// allPositions is the range from 0 without an end.
var allPositions = spec.Places{To: noEnd}

// rangeMap is an immutable map from positions to values. The zero map has the zero V at every position.
type rangeMap[V comparable] struct{ untyped untypedRanges }

func (r rangeMap[V]) at(pos int64) V {
	v, _ := r.untyped.at(pos).(V)
	return v
}

// runsIn yields, in order, the runs of equal values into which p is divided.
func (r rangeMap[V]) runsIn(p spec.Places) iter.Seq2[spec.Places, V] {
	return func(yield func(spec.Places, V) bool) {
		r.untyped.runs(p, func(run spec.Places, value any) bool {
			v, _ := value.(V)
			return yield(run, v)
		})
	}
}

// with returns r with the value v at all positions of p.
func (r rangeMap[V]) with(p spec.Places, v V) rangeMap[V] {
	return rangeMap[V]{r.untyped.fill(p, v, *new(V))}
}

// describe writes the map for people. word describes one run, or returns "" to leave it out. The zero map is "unknown".
func (r rangeMap[V]) describe(word func(spec.Places, V) string) string {
	return r.untyped.describeRuns(func(p spec.Places, value any) string {
		v, _ := value.(V)
		return word(p, v)
	})
}

// untypedRanges is a rangeMap of any values.
type untypedRanges struct {
	// start is the boxed value at position 0, or is empty for the zero value. As a border, it would add a level to every
	// trie whose other borders lie far from 0.
	start   trie
	borders trie
}

// at returns the value at pos. It may return nil for the zero value.
func (m untypedRanges) at(pos int64) any {
	if v := m.borders.at(pos); v != nil || m.start.empty() {
		return v
	}
	return m.start.unboxed()
}

// runs implements rangeMap.runsIn.
func (m untypedRanges) runs(p spec.Places, yield func(spec.Places, any) bool) {
	if p.From >= p.To {
		return
	}
	current := border{pos: p.From, value: m.at(p.From)}
	goesOn := m.borders.walk(p.From+1, p.To-1, func(next border) bool {
		ended := current
		current = next
		return yield(spec.Places{From: ended.pos, To: next.pos}, ended.value)
	})
	if goesOn {
		yield(spec.Places{From: current.pos, To: p.To}, current.value)
	}
}

// fill implements rangeMap.with. zero is the zero value of the map's type. It leaves no border inside p, and one at
// either end exactly if the values on its two sides differ.
func (m untypedRanges) fill(p spec.Places, v, zero any) untypedRanges {
	if p.From >= p.To {
		return m
	}
	after := cmp.Or(m.at(p.To), zero)
	ends := make([]border, 0, 2)
	switch {
	case p.From == 0 && v == zero:
		m.start = trie{}
	case p.From == 0:
		m.start = boxed(v)
	case cmp.Or(m.at(p.From-1), zero) != v:
		ends = append(ends, border{pos: p.From, value: v})
	}
	if after != v && p.To != noEnd {
		ends = append(ends, border{pos: p.To, value: after})
	}
	m.borders = m.borders.replace(p.From, p.To, ends)
	return m
}

// describeRuns implements rangeMap.describe.
func (m untypedRanges) describeRuns(word func(spec.Places, any) string) string {
	if m == (untypedRanges{}) {
		return "unknown"
	}
	var words []string
	m.runs(allPositions, func(p spec.Places, v any) bool {
		if w := word(p, v); w != "" {
			words = append(words, w)
		}
		return true
	})
	return listed("{", len(words), slices.Values(words), ", ", "}")
}

// singlePlace returns the range that has only pos.
func singlePlace(pos int64) spec.Places { return spec.Places{From: pos, To: pos + 1} }

// placesOf decodes an offset and a length. It returns false unless both are non-negative integers whose sum does not
// overflow.
func placesOf(offset, length history.Value) (spec.Places, bool) {
	from, okFrom := offset.Int64()
	n, okLength := length.Int64()
	return spec.Places{From: from, To: from + n}, okFrom && okLength && from >= 0 && n >= 0 && n < noEnd-from
}

// placesText writes a range as "7", "7-9" (both included) or "7-".
func placesText(p spec.Places) string {
	from := history.Int(p.From).Text()
	switch {
	case p.To == noEnd:
		return from + "-"
	case p.To <= p.From+1:
		return from
	}
	return from + "-" + history.Int(p.To-1).Text()
}
