package draft

import (
	"cmp"
	"context"
	"slices"

	"pinyon/engine/history"
	"pinyon/oracles"
	"pinyon/oracles/rule"
)

// hint is a recorded hint that could order operations.
type hint struct {
	*history.Column
	array             bool // of integers; else it is an integer
	onWrites, onReads bool
	varies            bool
}

// numbers returns what an operation holds, using one for an integer.
func (h *hint) numbers(op int32, one *[1]int64) (_ []int64, ok bool) {
	if h.array {
		return h.List(op)
	}
	one[0], ok = h.Int(op)
	return one[:], ok
}

// findHints lists the hints that hold integers or arrays and can be declared, by name.
func (s *suggester) findHints() (hints []*hint) {
	for _, name := range s.v.Hints.Names() {
		h, balance := &hint{Column: s.v.Hints[name]}, 0
		for op := range int32(s.v.N) {
			if _, isInt := h.Int(op); isInt {
				balance++
			} else if _, isArray := h.List(op); isArray {
				balance--
			}
		}
		h.array = balance < 0
		var first []int64
		var one [1]int64
		for op := range int32(s.v.N) {
			if numbers, ok := h.numbers(op, &one); ok {
				if !h.onReads && !h.onWrites {
					first = slices.Clone(numbers)
				}
				h.onReads, h.onWrites = h.onReads || s.read(op), h.onWrites || !s.read(op)
				h.varies = h.varies || !slices.Equal(first, numbers)
			}
		}
		if (h.onReads || h.onWrites) && !rule.IsBuiltin(name) && declarable(name) {
			hints = append(hints, h)
		}
	}
	return hints
}

// tuple is the hints that give writes and reads their places. Without any for reads,
// only writes have one.
type tuple struct{ write, read []*hint }

func (t *tuple) byKind() bool { return t.read != nil && !slices.Equal(t.write, t.read) }

// longer returns the tuples that have one more hint. Reads and writes have different
// hints in at most one position.
func (t *tuple) longer(hints []*hint) (list []*tuple) {
	with := func(old []*hint, h *hint) []*hint { return append(slices.Clip(old), h) }
	for _, w := range hints {
		if !w.onWrites || !w.varies || slices.Contains(t.write, w) {
			continue
		}
		for _, r := range hints {
			fits := r.onReads && r.varies && r.array == w.array && !slices.Contains(t.read, r) && (r == w || !t.byKind())
			if fits && len(t.read) == len(t.write) {
				list = append(list, &tuple{with(t.write, w), with(t.read, r)})
			}
		}
		if t.read == nil {
			list = append(list, &tuple{write: with(t.write, w)})
		}
	}
	return list
}

// compare orders two operations by a tuple. The sign is 0 for a tie, and next says that
// the first numbers that differ are consecutive. ok is false if either has no place.
func (s *suggester) compare(t *tuple, p pair) (sign int, next, ok bool) {
	of, than := t.write, t.write
	if s.read(p.a) {
		of = t.read
	}
	if s.read(p.b) {
		than = t.read
	}
	if of == nil || than == nil {
		return 0, false, false
	}
	var oneX, oneY [1]int64
	for k := range of {
		x, okX := of[k].numbers(p.a, &oneX)
		y, okY := than[k].numbers(p.b, &oneY)
		if !okX || !okY {
			return 0, false, false
		}
		for len(x) > 0 && len(y) > 0 && x[0] == y[0] {
			x, y = x[1:], y[1:]
		}
		if sign == 0 {
			sign = slices.Compare(x, y)
			next = len(x) > 0 && len(y) > 0 && x[0]-y[0] == int64(sign)
		}
	}
	return sign, next, true
}

// tally counts what a tuple does with the pairs that have a write, within keys or across.
type tally struct {
	ordered     int
	tied        int // a write and a read
	tiedWrites  int
	consecutive int     // writes
	refuted     [3]bool // by oracles.Ties: it would reverse a pair that the level orders
}

// count tallies a tuple on one key and across keys. It stops once the tuple is refuted.
func (s *suggester) count(t *tuple) (same, across tally) {
	for k, pairs := range [][]pair{s.known, s.onKey.pairs, s.acrossKeys} {
		for _, p := range pairs {
			sign, next, ok := s.compare(t, p)
			n, readA, readB, known := &same, s.read(p.a), s.read(p.b), k == 0
			if s.v.Key[p.a] != s.v.Key[p.b] {
				n = &across
			}
			switch {
			case !ok:
			case known && sign > 0:
				if n.refuted = [3]bool{true, true, true}; n == &same {
					return same, across
				}
			case readA && readB:
			case sign != 0:
				if n.ordered++; next && !readA && !readB {
					n.consecutive++
				}
			case readA == readB:
				n.tiedWrites++
			default:
				n.tied++
				n.refuted[oracles.WriteBeforeRead] = n.refuted[oracles.WriteBeforeRead] || known && readA
				n.refuted[oracles.ReadBeforeWrite] = n.refuted[oracles.ReadBeforeWrite] || known && readB
			}
		}
	}
	return same, across
}

// Tuples have up to maxLength hints, and up to maxTuples of them become candidates.
const (
	maxLength = 3
	maxTuples = 200
)

// candidates returns the orders that reverse no known pair, strongest first. A tuple
// is extended only if it reverses none itself, and leaves some writes tied.
func (s *suggester) candidates(ctx context.Context) (list []candidate) {
	todo := new(tuple).longer(s.hints)
	for kept := 0; len(todo) > 0 && kept < maxTuples && ctx.Err() == nil; todo = todo[1:] {
		t := todo[0]
		same, across := s.count(t)
		if same.refuted[oracles.Concurrent] {
			continue
		}
		kept++
		list = append(list, s.variants(t, same, across)...)
		if len(t.write) < maxLength && (same.tiedWrites > 0 || across.tiedWrites > 0 && !across.refuted[oracles.Concurrent]) {
			todo = append(todo, t.longer(s.hints)...)
		}
	}
	slices.SortStableFunc(list, func(a, b candidate) int { return cmp.Compare(b.strength, a.strength) })
	return list
}

// variants are the scopes and ties with which a tuple is not refuted. Each claim beyond
// one hint on one key must order enough more pairs, or it may just fit this history.
func (s *suggester) variants(t *tuple, same, across tally) (list []candidate) {
	both := tally{same.ordered + across.ordered, same.tied + across.tied, same.tiedWrites + across.tiedWrites, same.consecutive + across.consecutive, same.refuted}
	for ties, refuted := range across.refuted {
		both.refuted[ties] = both.refuted[ties] || refuted
	}
	for scope, n := range []tally{same, both} {
		for ties, refuted := range n.refuted {
			c := candidate{tuple: t, allKeys: scope == 1 || s.subject.Transactional, ties: oracles.Ties(ties), counter: n.consecutive >= enough && n.tiedWrites == 0}
			c.coarse, c.strength = n.tiedWrites > n.ordered, n.ordered-enough*(len(t.write)-1+scope)
			if t.byKind() {
				c.strength -= enough
			}
			if c.ties != oracles.Concurrent {
				c.strength += n.tied - enough
			}
			if !refuted && n.ordered > 0 && (c.ties == oracles.Concurrent || n.tied > 0) && (scope == 0 || across.ordered > 0) {
				list = append(list, c)
			}
		}
	}
	return list
}

// source says that a hint of a read is a hint of the write that it saw.
type source struct {
	read, write *hint
	matches     int
}

// sources returns the pairs of hints by which most reads, of up to 1,000 or so, name exactly
// one write of their key, best first. Hints that already place the reads in t add nothing.
func (s *suggester) sources(t *tuple) (list []source) {
	usable := func(h *hint) bool { return h.varies && !h.array }
	names := func(h *hint) bool { return usable(h) && h.onReads && !slices.Contains(t.read, h) }
	reads := slices.DeleteFunc(completed(s.v, s.v.Positions()), func(op int32) bool { return !s.read(op) })
	others := slices.DeleteFunc(slices.Clone(s.hints), func(h *hint) bool { return slices.Contains(t.write, h) })
	for _, w := range slices.Concat(t.write, others) {
		if !usable(w) || !w.onWrites || !slices.ContainsFunc(s.hints, names) {
			continue
		}
		writes := map[[2]int64]int32{} // how many, by key and hint
		for op := range int32(s.v.N) {
			if n, ok := w.Int(op); ok && !s.read(op) {
				writes[[2]int64{int64(s.v.Key[op]), n}]++
			}
		}
		for _, r := range s.hints {
			asked, matches, named := 0, 0, map[[2]int64]bool{}
			for k := 0; k < len(reads) && names(r); k += 1 + len(reads)/1000 {
				if n, ok := r.Int(reads[k]); ok {
					at := [2]int64{int64(s.v.Key[reads[k]]), n}
					if asked++; writes[at] == 1 {
						matches, named[at] = matches+1, true
					}
				}
			}
			if len(named) >= enough && 2*matches > asked {
				list = append(list, source{r, w, matches})
			}
		}
	}
	slices.SortStableFunc(list, func(a, b source) int { return cmp.Compare(b.matches, a.matches) })
	return list
}
