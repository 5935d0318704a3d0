package anomaly

import (
	"slices"

	"pinyon/engine/history"
)

// A string that was read needs only the updates that made it: a write, and the appends
// since. Restrict a linearization to these and any others, and the read finds the same.
// Other appends may then find something else, but any string will do for them.

// makers are the updates of strings that are appended to.
type makers struct {
	pieces
	of    map[element][]int32 // by key, and by what they append or write
	needs map[int32][]int32   // of madeBy, by operation
}

// newMakers returns nil unless there are appends, only strings are held, and each result
// that depends on the string names it.
func (sc *scope) newMakers() *makers {
	r := sc.registers
	if r == nil || r.appends == nil || !sc.plain || sc.s.Guess != nil || !slices.ContainsFunc(sc.v.Positions(), r.isAppend) {
		return nil
	}
	m := &makers{of: map[element][]int32{}, needs: map[int32][]int32{}}
	for key := range sc.updates {
		initial, ok := r.appends.Text(r.Held(r.machine.Init(key)))
		if m.add(initial); !ok {
			return nil
		}
	}
	for x := range int32(sc.v.N) {
		sc.pace.Check()
		text, ok := r.appends.Piece(x)
		switch {
		case ok:
			ok = text != "" && r.finds[x] < 0 // an empty piece leaves no trace
		case r.leaves[x] >= 0:
			text, ok = r.appends.Text(r.leaves[x])
		default:
			ok = !sc.isUpdate(x) && (r.finds[x] >= 0 || sc.blind(x))
		}
		if !ok {
			return nil
		}
		if sc.isUpdate(x) {
			what := element{sc.v.Key[x], m.add(text)}
			m.of[what] = append(m.of[what], x)
		}
	}
	return m
}

func (r *registers) isAppend(x int32) bool {
	_, ok := r.appends.Piece(x)
	return ok
}

// madeBy lists the updates that may have made the string that x found. Those that were
// overwritten before x count only if their piece has no other source.
func (e *explainer) madeBy(x int32) []int32 {
	m, r := e.makers, e.registers
	ops, known := m.needs[x]
	if known || r.finds[x] < 0 {
		e.work -= len(ops) / scansPerUnit
		return ops
	}
	text, _ := r.appends.Text(r.finds[x])
	values, _ := m.split(text)
	walls, seen := e.latestBefore(x, e.blind), map[history.Value]bool{}
	for _, v := range append(values, history.String("")) {
		if seen[v] {
			continue
		}
		seen[v] = true
		all := m.of[element{e.v.Key[x], v}]
		earlier := filter(all, func(w int32) bool { return !e.precedes(x, w) })
		live := e.notBefore(earlier, walls)
		if live == nil && (v != history.String("") || text == "") {
			live = earlier
		}
		ops, e.work = append(ops, live...), e.work-1-len(all)/8
	}
	m.needs[x] = ops
	return ops
}

// pieces are what the strings of a history can be made of.
type pieces struct {
	values  map[string]history.Value
	lengths []int // of the pieces, ascending
}

// add makes text a piece, unless it is empty, and returns it as a value.
func (p *pieces) add(text string) history.Value {
	v := history.String(text)
	if text == "" {
		return v
	}
	if p.values == nil {
		p.values = map[string]history.Value{}
	}
	if i, known := slices.BinarySearch(p.lengths, len(text)); !known {
		p.lengths = slices.Insert(p.lengths, i, len(text))
	}
	p.values[text] = v
	return v
}

// split lists the pieces in any way of making text from them: "3 " is not in "13 ".
// If there is no way, it lists all that occur. sure says that there is just one way.
func (p *pieces) split(text string) (values []history.Value, sure bool) {
	type span struct{ from, to int }
	find := func(anywhere bool) (spans []span, complete bool) {
		reached := make([]bool, len(text)+1)
		reached[0] = true
		for i := range len(text) {
			for _, n := range p.lengths {
				if !reached[i] && !anywhere || i+n > len(text) {
					break
				}
				if _, ok := p.values[text[i:i+n]]; ok {
					spans, reached[i+n] = append(spans, span{i, i + n}), true
				}
			}
		}
		return spans, reached[len(text)]
	}
	spans, complete := find(false)
	if !complete {
		spans, _ = find(true)
	}
	leads, size := make([]bool, len(text)+1), 0 // to the end
	leads[len(text)] = true
	for _, s := range slices.Backward(spans) {
		if leads[s.to] || !complete {
			leads[s.from], values, size = true, append(values, p.values[text[s.from:s.to]]), size+s.to-s.from
		}
	}
	return values, complete && size == len(text)
}
