package models

import (
	"iter"
	"math"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// endless is the end of a range that has none.
const endless = math.MaxInt64

// everywhere is all positions.
var everywhere = spec.Places{To: endless}

// ranges is an immutable map from positions to values that stores only where the
// value changes. Equal maps are ==. The zero map has the zero V everywhere.
type ranges[V comparable] struct{ changes Tree[change[V]] }

type change[V comparable] struct {
	to     V
	stored bool // a Tree cannot hold zero values
}

func (r ranges[V]) at(pos int64) (v V) {
	for t := r.changes; !t.empty(); {
		n := t.h.Value()
		if key, _ := n.key.Int64(); key <= pos {
			v, t = n.value.to, n.right
		} else {
			t = n.left
		}
	}
	return v
}

// within yields the runs of equal values that cover p.
func (r ranges[V]) within(p spec.Places) iter.Seq2[spec.Places, V] {
	return func(yield func(spec.Places, V) bool) {
		from, v := p.From, r.at(p.From)
		var walk func(t Tree[change[V]]) bool
		walk = func(t Tree[change[V]]) bool {
			if t.empty() {
				return true
			}
			n := t.h.Value()
			key, _ := n.key.Int64()
			switch {
			case key <= p.From:
				return walk(n.right)
			case key >= p.To:
				return walk(n.left)
			case !walk(n.left) || !yield(spec.Places{From: from, To: key}, v):
				return false
			}
			from, v = key, n.value.to
			return walk(n.right)
		}
		if p.From < p.To && walk(r.changes) {
			yield(spec.Places{From: from, To: p.To}, v)
		}
	}
}

// with returns r with v at all of p.
func (r ranges[V]) with(p spec.Places, v V) ranges[V] {
	if p.From >= p.To {
		return r
	}
	t := r.changes
	for run := range r.within(p) {
		if run.From > p.From {
			t = t.remove(history.Int(run.From))
		}
	}
	border := func(pos int64, left, right V) {
		if key, c := history.Int(pos), (change[V]{right, true}); left == right {
			t = t.remove(key)
		} else if t.Get(key) != c {
			t = t.put(key, c)
		}
	}
	border(p.From, r.at(p.From-1), v)
	border(p.To, v, r.at(p.To))
	return ranges[V]{t}
}

// describe lists the runs for which word has something to say.
func (r ranges[V]) describe(word func(spec.Places, V) string) string {
	var words []string
	for p, v := range r.within(everywhere) {
		if w := word(p, v); w != "" {
			words = append(words, w)
		}
	}
	if r.changes.empty() {
		return "unknown"
	}
	return listed("{", len(words), slices.Values(words), ", ", "}")
}

func place(pos int64) spec.Places { return spec.Places{From: pos, To: pos + 1} }

// placesOf decodes an offset and a length.
func placesOf(offset, length history.Value) (spec.Places, bool) {
	from, okFrom := offset.Int64()
	n, okLength := length.Int64()
	return spec.Places{From: from, To: from + n}, okFrom && okLength && from >= 0 && n >= 0 && n < endless-from
}

// placesText writes "7", "7-9" or "7-".
func placesText(p spec.Places) string {
	from := history.Int(p.From).Text()
	switch {
	case p.To == endless:
		return from + "-"
	case p.To <= p.From+1:
		return from
	}
	return from + "-" + history.Int(p.To-1).Text()
}
