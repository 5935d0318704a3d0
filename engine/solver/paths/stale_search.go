package paths

// The line of writes (see stale.go for conditions 1 and 2) is searched depth first, the
// least due first, so that the first one found is the least of all, compared place by
// place by due. A write may come next when all that is left can come after it by 1, and
// when, for it and for each of the last k-1, no more of what is left is due before its
// hold than its window has room for. A configuration is what is left, and the holds of
// the last k-1 writes so far as something left is due before them; it is not entered
// twice. What the least line never does is not tried. Both rules speak of writes that
// no compare-and-set ties to another:
//
//   - Rule 1. Let u and v be allowed next, v due no later than u and with a hold no later than
//     that of u (a hold that nothing left is due before counts as none). Then u does
//     not come next. Else change it for v, which comes later: all that came after u
//     fits behind v by 1 since v is allowed now, and by 2 since its hold is no later;
//     u, being due later, fits where v was, before the same writes. The line would be
//     less.
//   - Rule 2. Let u come right before w, and be due later. Then something due before the hold
//     of w comes k-1 places behind w or later; else u and w could change places. This
//     is asked when that place is given out. What it asks is not part of the
//     configuration, and the memo is right all the same: let the least line lead
//     through a configuration that was left before. It was entered by a beginning that
//     was tried earlier, so by a lesser one; with the end of the least line that
//     beginning is feasible, too, since only the configuration says what may follow. It
//     would be less than the least.
//
// Writes whose holds are over, which are most of those that wait, leave one candidate,
// the one that is due first. So the line is nearly always found without going back.
// Whether the question is polynomial for k above 2 is open; at half a million
// configurations the path gives up. Its violation is described in words. An order is
// checked and replayed. With k = 1 the level is linearizable, and is decided as that.

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// staleSearch looks for an order of the writes.
type staleSearch struct {
	*stale
	line   []int32 // writes placed, the initial value first
	tight  []bool  // by place: rule 2 asks that all of its window is needed
	placed []bool
	left   algo.Ring // by due
	open   algo.Ring // those of left that may come before all of left, but for what ties them
	byIn   []int32
	opened int // of byIn
	frames []staleFrame
	pool   []int32 // candidates of all frames
	first  []int64 // scratch: the least dues that are left
	key    []byte
	memo   map[string]struct{}
	best   int   // the most places that were given out
	at     int32 // the write that is due next there
}

// staleFrame is a configuration with the candidates left to try.
type staleFrame struct {
	next, end, first int // candidates: pool[next:end]
	opened           int // of byIn, before it
	length           int // of the line
}

// maxStale is the number of configurations that are kept.
const maxStale = 500_000

func newStaleSearch(s *stale) *staleSearch {
	n := len(s.writes) - 1
	f := &staleSearch{stale: s, placed: make([]bool, n), byIn: algo.Identity(n),
		left: algo.NewRing(n, algo.Identity(n)), open: algo.NewRing(n, nil),
		first: make([]int64, s.k+1), memo: map[string]struct{}{}, best: -1}
	order.SortBy(f.byIn, algo.Map(s.writes, func(w staleWrite) int64 { return w.in }))
	f.line, f.tight = append(f.line, int32(n)), append(f.tight, false)
	return f
}

// run returns Unknown where it tried too much.
func (f *staleSearch) run() spec.Kind {
	for f.left.First() != f.left.End {
		if f.p.Budget.Check(); len(f.memo) > maxStale {
			return spec.Unknown
		}
		if len(f.line) > f.best {
			f.best, f.at = len(f.line), f.left.First()
		}
		f.enter()
		if !f.advance() {
			return spec.Violation
		}
	}
	return spec.Consistent
}

// stuck is the write that was due next where the search went farthest, with the
// read of it that returned first and the one that was invoked last.
func (f *staleSearch) stuck() []int32 {
	w := &f.writes[f.at]
	core := []int32{w.op}
	if len(w.readers) > 0 {
		core = append(core, slices.MinFunc(w.readers, func(a, b int32) int { return cmp.Compare(f.out[a], f.out[b]) }),
			slices.MaxFunc(w.readers, func(a, b int32) int { return cmp.Compare(f.in[a], f.in[b]) }))
	}
	return algo.SortedSet(core)
}

// enter pushes the configuration with its candidates; none if it is known.
func (f *staleSearch) enter() {
	fr := staleFrame{next: len(f.pool), first: len(f.pool), opened: f.opened, length: len(f.line)}
	due := f.due()
	for ; f.opened < len(f.byIn) && f.writes[f.byIn[f.opened]].in <= due; f.opened++ {
		f.open.Append(f.byIn[f.opened])
	}
	last := f.line[len(f.line)-1]
	if next := f.writes[last].next; next >= 0 {
		f.pool = append(f.pool, next)
	} else if f.fresh() {
		f.candidates(due)
	}
	fr.end = len(f.pool)
	f.frames = append(f.frames, fr)
}

// due is the least due that is left. Some write must be left.
func (f *staleSearch) due() int64 { return f.writes[f.left.First()].due }

// candidates adds what may come next, by due (rule 1). A hold that nothing left
// is due before counts as none.
func (f *staleSearch) candidates(due int64) {
	first := len(f.pool)
	for x := f.open.First(); x != f.open.End; x = f.open.Next(x) {
		if f.writes[x].source < 0 {
			f.pool = append(f.pool, x)
		}
	}
	algo.Sort32(f.pool[first:])
	kept, least := f.pool[:first], int64(math.MaxInt64)
	for _, x := range f.pool[first:] {
		w := &f.writes[x]
		if w.next < 0 {
			hold := w.hold
			if hold <= due {
				hold = order.InNever
			}
			if hold >= least {
				continue
			}
			least = hold
		}
		kept = append(kept, x)
	}
	f.pool = kept
}

// advance places the next candidate that may come, going back where there is none.
func (f *staleSearch) advance() bool {
	for len(f.frames) > 0 {
		fr := &f.frames[len(f.frames)-1]
		for len(f.line) > fr.length {
			f.unplace()
		}
		for fr.next < fr.end {
			x := f.pool[fr.next]
			fr.next++
			if f.may(x) {
				f.place(x)
				return true
			}
		}
		for f.opened > fr.opened {
			f.opened--
			f.open.Remove(f.byIn[f.opened])
		}
		f.pool = f.pool[:fr.first]
		f.frames = f.frames[:len(f.frames)-1]
	}
	return false
}

// may reports whether x may come next: what is left can all come after it, and
// what is due before the hold of one of the last k-1 writes, or of x, still has
// room in its window.
func (f *staleSearch) may(x int32) bool {
	d, n := f.first[:0], len(f.line)
	for y := f.left.First(); y != f.left.End && len(d) < f.k; y = f.left.Next(y) {
		if y != x {
			d = append(d, f.writes[y].due)
		}
	}
	for len(d) < f.k {
		d = append(d, math.MaxInt64)
	}
	if f.writes[x].in > d[0] || f.writes[x].hold > d[f.k-1] {
		return false
	}
	for i := 1; i < f.k && i <= n; i++ {
		if f.writes[f.line[n-i]].hold > d[f.k-1-i] {
			return false
		}
	}
	p := n - (f.k - 1)
	return p < 0 || !f.tight[p] || f.due() < f.writes[f.line[p]].hold
}

func (f *staleSearch) place(x int32) {
	last := f.line[len(f.line)-1]
	free := f.free(x) && f.free(last)
	f.tight = append(f.tight, free && x < last && len(f.line) > 1)
	f.line = append(f.line, x)
	f.placed[x] = true
	f.left.Remove(x)
	f.open.Remove(x)
}

// free reports whether a write is tied to no other.
func (f *staleSearch) free(x int32) bool { return f.writes[x].source < 0 && f.writes[x].next < 0 }

func (f *staleSearch) unplace() {
	last := len(f.line) - 1
	x := f.line[last]
	f.line, f.tight = f.line[:last], f.tight[:last]
	f.placed[x] = false
	f.open.Restore(x)
	f.left.Restore(x)
}

// fresh reports whether the configuration was not met before, and notes it: the
// first write that is left, those placed that are due later, and the holds.
func (f *staleSearch) fresh() bool {
	head := f.left.First()
	k := binary.AppendUvarint(f.key[:0], uint64(head))
	for x, early := head+1, len(f.line)-1-int(head); early > 0; x++ {
		if f.placed[x] {
			k = binary.AppendUvarint(k, uint64(x-head))
			early--
		}
	}
	due := f.due()
	for i := 1; i < f.k && i <= len(f.line); i++ {
		w := f.line[len(f.line)-i]
		if f.writes[w].hold <= due {
			w = -1
		}
		k = binary.AppendVarint(append(k, 0), int64(w))
	}
	f.key = k
	if _, ok := f.memo[string(k)]; ok {
		return false
	}
	f.memo[string(k)] = struct{}{}
	return true
}
