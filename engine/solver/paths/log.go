package paths

// Log. Only the length matters. An append whose position is known waits for that
// length; every observation bounds it. A position that nobody saw goes to the append
// that returned first among those that nothing left must precede; an exchange with any
// other choice loses nothing. Pending appends fill only what must be filled. O(n log
// n). A log that was trimmed is left to the search.

import (
	"fmt"
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// Log decides logs of unique entries: append, get, and read of all entries from a position on.
var Log = &Path{"log", logApplies, decideLog}

func logApplies(p *Problem) (ok bool, reason string) { return p.readable(spec.ByIndex) }

func decideLog(p *Problem) Answer {
	l := newLog(p)
	if l.gather(p.Accesses()); l.bad == nil {
		l.field.bag.idle = l.entries.idle
		l.bounds()
	}
	if l.bad == nil {
		l.fillAll()
	}
	if l.bad != nil {
		return *l.bad
	}
	return accept(l.line())
}

// logged is the state of Log. Operations are positions in the View.
type logged struct {
	*field
	entries
	release []int32 // by position: an operation that must come before, with the greatest in; -1
	due     []int32 // by position: one with the least out that comes at or after it; -1
	order   []int32 // the appends as placed, with their slots
	at      []int32
}

// entries are the appends of a log and what was seen of them.
type entries struct {
	info     []bool
	add      []int32 // by value
	position []int64 // by value; -1: nobody saw it
	witness  []int32 // by value: the operation that told its position
	views    []view
	idle     []int32 // required, without effect and information
	adds     int     // how many there are
	owner    []int32 // by position: the append that belongs there; -1: anyone
	bad      *Answer
}

// view is an operation that needs a length from least to most.
type view struct {
	op          int32
	least, most int64
}

const unbounded = 1 << 62

func newLog(p *Problem) *logged {
	in, out, _ := p.Intervals()
	b := &bag{in: in, out: out, ops: algo.Identity(len(in)), budget: p.Budget, discipline: spec.ByIndex}
	return &logged{field: &field{bag: b, slots: b.scale()}, entries: newEntries(p)}
}

func newEntries(p *Problem) entries {
	n := p.Accesses().Count
	return entries{info: p.Rules.View.Info, add: filled(n, -1), witness: filled(n, -1), position: slices.Repeat([]int64{-1}, n)}
}

func (l *entries) refute(words string, ops ...int32) {
	if l.bad == nil {
		l.bad = &Answer{Kind: spec.Violation, Core: algo.SortedSet(ops), Words: words}
	}
}

// gather reads the operations.
func (l *entries) gather(a *spec.Accesses) {
	for i, kind := range a.Kind {
		if kind == spec.AccessAdd {
			l.add[a.Value[i]] = int32(i)
			l.adds++
		}
	}
	for i, kind := range a.Kind {
		op, at := int32(i), a.Index[i]
		switch kind {
		case spec.AccessNothing:
			if !l.info[i] {
				l.idle = append(l.idle, op)
			}
		case spec.AccessAdd:
			if at >= 0 {
				l.saw(op, a.Value[i], at)
			}
		case spec.AccessPeek:
			l.saw(op, a.Value[i], at)
			l.views = append(l.views, view{op, at + 1, unbounded})
		case spec.AccessEmpty:
			l.views = append(l.views, view{op, 0, at})
		case spec.AccessList:
			list := a.List[op]
			for k, x := range list {
				l.saw(op, x, at+int64(k))
			}
			v := view{op, at + int64(len(list)), at + int64(len(list))}
			if len(list) == 0 {
				v.least = 0
			}
			l.views = append(l.views, v)
		}
	}
}

// saw notes that op told the position of a value.
func (l *entries) saw(op, value int32, at int64) {
	switch {
	case l.add[value] < 0:
		l.refute("nobody appended the entry that was read", op)
	case l.position[value] >= 0 && l.position[value] != at:
		l.refute("one entry appears at two positions", l.witness[value], op, l.add[value])
	case at >= int64(l.adds):
		l.refute(fmt.Sprintf("it reports position %d, but there are only %d appends", at, l.adds), op)
	}
	l.position[value], l.witness[value] = at, op
}

// bounds sorts what was seen by position.
func (l *logged) bounds() {
	if l.own(); l.bad != nil {
		return
	}
	l.release, l.due = filled(l.adds+1, -1), slices.Clone(l.owner)
	for _, v := range l.views {
		if v.least > int64(l.adds) {
			l.refute(fmt.Sprintf("it saw %d entries, but there are only %d appends", v.least, l.adds), v.op)
			return
		}
		if v.least > 0 {
			l.due[v.least-1] = l.sooner(l.due[v.least-1], v.op)
		}
		if v.most < int64(l.adds) && (l.release[v.most] < 0 || l.slots.in[v.op] > l.slots.in[l.release[v.most]]) {
			l.release[v.most] = v.op
		}
	}
	for k := l.adds - 1; k >= 0; k-- {
		l.due[k] = l.sooner(l.due[k], l.due[k+1])
	}
}

// own finds out which append belongs where.
func (l *entries) own() {
	l.owner = filled(l.adds+1, -1)
	told := filled(l.adds, -1) // by position: who told of its entry
	for x, at := range l.position {
		if at < 0 {
			continue
		}
		if l.owner[at] >= 0 {
			l.refute("two entries appear at one position", told[at], l.witness[x])
			return
		}
		l.owner[at], told[at] = l.add[x], l.witness[x]
	}
}

// unseen returns the appends whose position nobody saw, sorted by a key and then by operation.
func (l *entries) unseen(key []int64) (completed, pending []int32) {
	for value, x := range l.add {
		switch {
		case x < 0 || l.position[value] >= 0:
		case l.info[x]:
			pending = append(pending, x)
		default:
			completed = append(completed, x)
		}
	}
	for _, list := range [][]int32{completed, pending} {
		algo.Sort32(list)
		order.SortBy(list, key)
	}
	return completed, pending
}

// sooner is the operation of two that must be over first; -1 stands for none.
func (l *logged) sooner(x, y int32) int32 {
	if x < 0 || y >= 0 && l.slots.out[y] < l.slots.out[x] {
		return y
	}
	return x
}

// fillAll places the appends. An append may come as long as nothing that must
// come later, or is left, was over before it began.
func (l *logged) fillAll() {
	w := l.waiting()
	last := int32(-1) // the operation so far that forces the greatest slot
	for k := 0; ; k++ {
		l.bag.budget.Check()
		if r := l.release[min(k, l.adds)]; r >= 0 && (last < 0 || l.slots.in[r] > l.slots.in[last]) {
			last = r
		}
		due := l.sooner(l.due[min(k, l.adds)], w.first())
		x := int32(-1)
		switch {
		case k < l.adds && l.owner[k] >= 0:
			x = l.owner[k]
		case due < 0:
			return // nothing is left that must be there
		default:
			x = w.next(l.slots.out[due])
		}
		if x < 0 {
			l.refute("an entry is missing before this operation, and no remaining append can fill the gap", due)
			return
		}
		if last < 0 || l.slots.in[x] > l.slots.in[last] {
			last = x
		}
		if due >= 0 && l.slots.out[due] < l.slots.in[last] {
			l.refute("the order of the log contradicts real time", due, last)
			return
		}
		l.order, l.at = append(l.order, x), append(l.at, l.slots.in[last])
	}
}

// waiting are the appends that nobody saw.
type waiting struct {
	logged      *logged
	byIn, byOut []int32   // those with an answer
	placed      []bool    // by operation
	open        algo.Heap // by out
	lost        []int32   // those without an answer, by in
}

func (l *logged) waiting() *waiting {
	w := &waiting{logged: l, placed: make([]bool, len(l.bag.ops))}
	w.byIn, w.lost = l.unseen(l.bag.in)
	w.byOut, _ = l.unseen(l.bag.out)
	return w
}

// first is the one with an answer that must be over first; -1: none is left.
func (w *waiting) first() int32 {
	for ; len(w.byOut) > 0; w.byOut = w.byOut[1:] {
		if x := w.byOut[0]; !w.placed[x] {
			return x
		}
	}
	return -1
}

// next takes the append to place where nothing may be left behind that is over
// at slot; -1: there is none.
func (w *waiting) next(slot int32) int32 {
	for ; len(w.byIn) > 0 && w.logged.slots.in[w.byIn[0]] <= slot; w.byIn = w.byIn[1:] {
		x := w.byIn[0]
		w.open.Push(int64(w.logged.slots.out[x]), x)
	}
	if len(w.open) > 0 {
		x := w.open.Pop()
		w.placed[x] = true
		return x
	}
	if len(w.lost) > 0 && w.logged.slots.in[w.lost[0]] <= slot {
		x := w.lost[0]
		w.lost = w.lost[1:]
		return x
	}
	return -1
}

// line puts each observation after as many appends as its bounds and its slot
// ask for.
func (l *logged) line() []int32 {
	slot, after := make([]int32, len(l.views)), make([]int32, len(l.views))
	for k, v := range l.views {
		slot[k] = l.slots.in[v.op]
		if v.least > 0 {
			slot[k] = max(slot[k], l.at[v.least-1])
		}
		n, _ := slices.BinarySearch(l.at, slot[k])
		after[k] = int32(max(int64(n), v.least))
	}
	bySlot := ordered(slot, l.end)
	places := algo.Map(bySlot, func(v int32) int32 { return after[v] })
	ops := algo.Map(bySlot, func(v int32) int32 { return l.views[v].op })
	return l.weave(insertAt(l.order, ops, places), nil)
}
