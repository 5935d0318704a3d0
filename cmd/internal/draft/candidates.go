package draft

import (
	"cmp"
	"context"
	"math"
	"slices"

	"pinyon/engine/history"
	"pinyon/oracles"
	"pinyon/oracles/rule"
)

// hint is a recorded hint that could order operations.
type hint struct {
	*history.Column
	array             bool     // of integers
	entries           []string // of an object of integers
	onWrites, onReads bool     // most of them have it
	varies            bool     // as an integer or an array
	least, most       int64    // of an integer
}

func (h *hint) integer() bool { return !h.array && h.entries == nil }

// numbers returns what an operation holds, using one for an integer.
func (h *hint) numbers(op int32, one *[1]int64) (_ []int64, ok bool) {
	if h.array {
		return h.List(op)
	}
	one[0], ok = h.Int(op)
	return one[:], ok
}

// findHints lists the hints that hold integers, arrays or objects and can be declared, by name.
func (s *suggester) findHints() (hints []*hint) {
	for _, name := range s.v.Hints.Names() {
		h := &hint{Column: s.v.Hints[name], least: math.MaxInt64, most: math.MinInt64}
		var integers, arrays, objects int
		for op := range int32(s.v.N) {
			if n, isInt := h.Int(op); isInt {
				integers, h.least, h.most = integers+1, min(h.least, n), max(h.most, n)
			} else if _, isArray := h.List(op); isArray {
				arrays++
			} else if _, isObject := h.Object(op); isObject {
				objects++
			}
		}
		if objects > integers+arrays {
			if h.entries = s.entriesOf(h); h.entries == nil {
				continue
			}
		} else {
			h.array = arrays > integers
		}
		var first []int64
		var one [1]int64
		for op := range int32(s.v.N) {
			if numbers, ok := h.numbers(op, &one); ok && h.entries == nil {
				if first == nil {
					first = slices.Clone(numbers)
				}
				h.varies = h.varies || !slices.Equal(first, numbers)
			}
		}
		if h.onWrites, h.onReads = s.usual(h, false), s.usual(h, true); (h.onReads || h.onWrites) && !rule.IsBuiltin(name) && declarable(name) {
			hints = append(hints, h)
		}
	}
	return hints
}

// usual reports whether at least half of the completed reads, or writes, have a hint.
// Operations of a name that never has it, such as delete, do not count.
func (s *suggester) usual(h *hint, reads bool) bool {
	with, all := make([]int, len(s.v.FName)), make([]int, len(s.v.FName))
	var one [1]int64
	for op := range int32(s.v.N) {
		if s.v.Info[op] || s.read(op) != reads {
			continue
		}
		_, has := h.numbers(op, &one)
		if h.entries != nil {
			_, has = h.Object(op)
		}
		if all[s.v.F[op]]++; has {
			with[s.v.F[op]]++
		}
	}
	have, could := 0, 0
	for f, n := range with {
		if n > 0 {
			have, could = have+n, could+all[f]
		}
	}
	return have > 0 && 2*have >= could
}

// tuple is the hints that give writes and reads their places. Without any for reads,
// only writes have one.
type tuple struct {
	write, read []*hint
	err         *hint // how far the only hint may be off, or nil
}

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
				list = append(list, &tuple{write: with(t.write, w), read: with(t.read, r)})
			}
		}
		if t.read == nil {
			list = append(list, &tuple{write: with(t.write, w)})
		}
	}
	return list
}

// compare orders two operations by a tuple. The sign is 0 for a tie, and next says that
// the first numbers that differ are consecutive. ok is false if they cannot be compared.
func (s *suggester) compare(t *tuple, p pair) (sign int, next, ok bool) {
	switch {
	case t.err != nil:
		sign, ok = compareWindows(t.write[0], t.err, p)
		return sign, false, ok
	case t.vector():
		sign, ok = compareVectors(t.write[0], p)
		return sign, false, ok
	}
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
	// Where they rank alike, a window comes before its time, and a vector before its entries.
	list = append(s.rules(ctx, list), list...)
	slices.SortStableFunc(list, stronger)
	return list
}

func stronger(a, b candidate) int { return cmp.Compare(b.strength, a.strength) }

// variants are the scopes and ties with which a tuple is not refuted. Each claim beyond
// one hint on one key must order enough more pairs, or it may just fit this history.
//
// A time that is wrong for reads, or across keys, may be right for the rest by luck alone.
// So only a position in a log gets the narrower order.
func (s *suggester) variants(t *tuple, same, across tally) (list []candidate) {
	both := tally{same.ordered + across.ordered, same.tied + across.tied, same.tiedWrites + across.tiedWrites, same.consecutive + across.consecutive, same.refuted}
	for ties, refuted := range across.refuted {
		both.refuted[ties] = both.refuted[ties] || refuted
	}
	for scope, n := range []tally{same, both} {
		for ties, refuted := range n.refuted {
			c := candidate{tuple: t, allKeys: scope == 1 || s.subject.Transactional, ties: oracles.Ties(ties), counter: n.consecutive >= enough && n.tiedWrites == 0}
			c.coarse, c.strength = n.tiedWrites > n.ordered, n.ordered-enough*(len(t.write)-1+scope)
			c.ordered, c.position = n.ordered, c.counter || n.tied >= enough && n.tiedWrites == 0
			if t.byKind() || t.err != nil || t.vector() {
				c.strength -= enough
			}
			wrongForReads := t.read == nil && !slices.ContainsFunc(t.write, func(h *hint) bool { return !h.onReads })
			wrongAcross := t.read != nil && !t.vector() && n.tied < enough && across.refuted[oracles.Concurrent]
			if (wrongForReads || wrongAcross) && !c.counter {
				continue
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
	usable := func(h *hint) bool {
		return h.varies && h.integer() && (!t.vector() || s.within[h.Name] != t.write[0].Name)
	}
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
