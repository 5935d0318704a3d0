package models

import (
	"cmp"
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
type ranges[V comparable] struct{ changes tree }

func (r ranges[V]) at(pos int64) V {
	v, _ := r.changes.at(pos).(V)
	return v
}

// within yields the runs of equal values that cover p.
func (r ranges[V]) within(p spec.Places) iter.Seq2[spec.Places, V] {
	return func(yield func(spec.Places, V) bool) {
		r.changes.runs(p, func(run spec.Places, value any) bool {
			v, _ := value.(V)
			return yield(run, v)
		})
	}
}

// with returns r with v at all of p.
func (r ranges[V]) with(p spec.Places, v V) ranges[V] {
	return ranges[V]{r.changes.fill(p, v, *new(V))}
}

// describe lists the runs for which word has something to say.
func (r ranges[V]) describe(word func(spec.Places, V) string) string {
	return r.changes.describeRuns(func(p spec.Places, value any) string {
		v, _ := value.(V)
		return word(p, v)
	})
}

// at returns the value under the greatest key up to pos, or nil.
func (m tree) at(pos int64) (v any) {
	for !m.empty() {
		n := m.h.Value()
		if key, _ := n.key.Int64(); key <= pos {
			v, m = n.value, n.right
		} else {
			m = n.left
		}
	}
	return v
}

// runs is ranges.within.
func (m tree) runs(p spec.Places, yield func(spec.Places, any) bool) {
	from, v := p.From, m.at(p.From)
	var walk func(t tree) bool
	walk = func(t tree) bool {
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
		from, v = key, n.value
		return walk(n.right)
	}
	if p.From < p.To && walk(m) {
		yield(spec.Places{From: from, To: p.To}, v)
	}
}

// fill is ranges.with; zero is the zero V.
func (m tree) fill(p spec.Places, v, zero any) tree {
	if p.From >= p.To {
		return m
	}
	t := m
	m.runs(p, func(run spec.Places, _ any) bool {
		if run.From > p.From {
			t = t.remove(history.Int(run.From))
		}
		return true
	})
	border := func(pos int64, left, right any) {
		if key := history.Int(pos); left == right {
			t = t.remove(key)
		} else if t.get(key) != right {
			t = t.put(key, right)
		}
	}
	border(p.From, cmp.Or(m.at(p.From-1), zero), v)
	border(p.To, v, cmp.Or(m.at(p.To), zero))
	return t
}

// describeRuns is ranges.describe.
func (m tree) describeRuns(word func(spec.Places, any) string) string {
	if m.empty() {
		return "unknown"
	}
	var words []string
	m.runs(everywhere, func(p spec.Places, v any) bool {
		if w := word(p, v); w != "" {
			words = append(words, w)
		}
		return true
	})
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
