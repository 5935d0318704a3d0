package paths

// A refused compare-and-set says only which value was not there. Such operations are
// put back into the order that was found, each into the first gap that hard order
// leaves it where another value is held. Where there is none, a write that nobody read
// may make room, at the beginning of a block: a pending one, or a completed one that is
// nearby and may as well go there. The result is checked; where it does not hold, the
// search decides.

import (
	"cmp"
	"slices"
	"sort"

	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// aside are required operations that a path over registers leaves out of its
// order and puts back at its end: reads whose answer is not known, and answers
// that say only which value was not there (a failed compare-and-set). Leaving
// them out forbids nothing, so a violation stands; an order counts when all of
// them found a place in it.
type aside struct {
	ops   []int32
	avoid []int32 // the value that must not be there; -1: any may
	// Where the path knows them: writes without an answer that nobody read, what
	// each operation must find, and its place in an order that hard order allows.
	spare, demand, rank []int32
	budget              budget.Budget
}

// maxAside bounds the operations that are put back times those in the order.
const maxAside = 50_000_000

// misplaced is why an operation found no place.
const misplaced = "a failed compare-and-set fits nowhere in the order that was found"

func (a *aside) add(op, avoid int32) {
	a.ops, a.avoid = append(a.ops, op), append(a.avoid, avoid)
}

// putBack returns line with the operations of a in it, each at the first place
// that hard order and what it must not find allow, or why there is none. key, write
// and initial say what each operation of the line leaves, and where.
func (a *aside) putBack(line []int32, h *hardOrder, key, write []int32, initial func(key int32) int32) (whole []int32, why string) {
	if len(a.ops) == 0 {
		return line, ""
	}
	why = "too many failed compare-and-sets"
	if c := h.interval(); c != nil {
		whole, why = a.bySlots(line, c, key, write, initial)
	} else if len(a.ops)*(len(line)+len(a.ops)) <= maxAside {
		whole, why = a.oneByOne(slices.Clone(line), h, key, write, initial)
	}
	if whole == nil && a.demand != nil {
		whole, why = a.spread(line, h, key, write, initial)
	}
	return whole, why
}

// oneByOne is putBack for few operations.
func (a *aside) oneByOne(line []int32, h *hardOrder, key, write []int32, initial func(key int32) int32) (whole []int32, why string) {
	for i, x := range a.ops {
		a.budget.Check()
		// x may stand from just after its last predecessor, to just before the first successor after that.
		from := len(line)
		for from > 0 && !h.precedes(line[from-1], x) {
			from--
		}
		to := from
		for to < len(line) && !h.precedes(x, line[to]) {
			to++
		}
		held := initial(key[x])
		for p := 0; p < min(to, len(line)); p++ {
			if p >= from && held != a.avoid[i] {
				to = p
				break
			}
			if y := line[p]; key[y] == key[x] && write[y] >= 0 {
				held = write[y]
			}
		}
		if held == a.avoid[i] {
			return nil, misplaced
		}
		line = slices.Insert(line, to, x)
	}
	if !h.obeyed(line) { // unless hard order is transitive, a successor may stand before a predecessor
		return nil, misplaced
	}
	return line, ""
}

// avoided is the value that a read must not find; -1 where it may find any, and
// known is false where its answer says something else.
func avoided(can *spec.Capabilities, x int32) (avoid int32, known bool) {
	if !can.Tokens.Observes(x) || can.Tokens.Demand(x) >= 0 {
		return -1, true
	}
	if can.Avoider == nil {
		return -1, false
	}
	avoid = can.Avoider.Avoid(x)
	return avoid, avoid >= 0
}

// bySlots is putBack where hard order is one clock, in O(n log n): each
// operation goes into the first gap of the line that lies behind what precedes
// it, those put back before it included, and in which its value is not there.
// The first gap is best for whatever must come after it.
func (a *aside) bySlots(line []int32, c *order.Clock, key, write []int32, initial func(key int32) int32) (whole []int32, why string) {
	w := newGaps(line, key, write, initial)
	w.bounds(c, algo.Identity(len(line)))
	byIn := algo.Identity(len(a.ops))
	algo.Sort32StableFunc(byIn, func(i, j int32) int { return cmp.Compare(c.In[a.ops[i]], c.In[a.ops[j]]) })
	ops, at := make([]int32, 0, len(a.ops)), make([]int32, 0, len(a.ops))
	var open algo.Heap // by out: the gaps of those put back that may precede what comes
	behind := 0        // the last gap of those that do
	for _, i := range byIn {
		x := a.ops[i]
		for len(open) > 0 && open[0].Key < c.In[x] {
			behind = max(behind, int(open.Pop()))
		}
		gap, ok := w.first(key[x], max(behind, w.from(c.In[x])), a.avoid[i])
		if !ok || gap > w.to(c.Out[x]) {
			return nil, misplaced
		}
		ops, at = append(ops, x), append(at, int32(gap))
		open.Push(c.Out[x], int32(gap))
	}
	return insertAt(line, ops, at), ""
}

// insertAt returns line with each ops[i] before line[at[i]], or at the end if that is len(line). Those that go into the
// same gap keep their order.
func insertAt(line, ops, at []int32) (whole []int32) {
	done := int32(0) // so much of line is in whole
	for _, i := range ordered(at, int32(len(line))) {
		whole = append(whole, line[done:at[i]]...)
		whole = append(whole, ops[i])
		done = at[i]
	}
	return append(whole, line[done:]...)
}

// gaps are the places between the operations of a line; gap p is before
// line[p].
type gaps struct {
	line       []int32
	outs, ins  []int64
	behindOuts []int           // by k: the first gap behind the operations of outs[:k]
	beforeIns  []int           // by k: the last gap before those of ins[k:]
	runs       map[int32][]run // by key
	initial    func(key int32) int32
}

// run says what a key holds from a gap on.
type run struct {
	gap   int
	value int32
}

// newGaps finds out what the keys hold along the line.
func newGaps(line, key, write []int32, initial func(key int32) int32) *gaps {
	w := &gaps{line: line, runs: map[int32][]run{}, initial: initial}
	for p, y := range line {
		k := key[y]
		if w.runs[k] == nil {
			w.runs[k] = []run{{0, initial(k)}}
		}
		if write[y] >= 0 {
			w.runs[k] = append(w.runs[k], run{p + 1, write[y]})
		}
	}
	return w
}

// bounds sorts the operations at some places of the line by the clock.
func (w *gaps) bounds(c *order.Clock, places []int32) {
	n, line := len(places), w.line
	w.outs, w.ins, w.behindOuts, w.beforeIns = make([]int64, n), make([]int64, n), make([]int, n+1), make([]int, n+1)
	byOut, byIn := slices.Clone(places), slices.Clone(places)
	algo.Sort32Func(byOut, func(i, j int32) int { return cmp.Compare(c.Out[line[i]], c.Out[line[j]]) })
	algo.Sort32Func(byIn, func(i, j int32) int { return cmp.Compare(c.In[line[i]], c.In[line[j]]) })
	for k, p := range byOut {
		w.outs[k] = c.Out[line[p]]
		w.behindOuts[k+1] = max(w.behindOuts[k], int(p)+1)
	}
	w.beforeIns[n] = len(line)
	for k, p := range slices.Backward(byIn) {
		w.ins[k] = c.In[line[p]]
		w.beforeIns[k] = min(w.beforeIns[k+1], int(p))
	}
}

// from is the first gap behind all that precede an operation with this in.
func (w *gaps) from(in int64) int {
	k, _ := slices.BinarySearch(w.outs, in)
	return w.behindOuts[k]
}

// to is the last gap before all that come after one with this out.
func (w *gaps) to(out int64) int {
	k := sort.Search(len(w.ins), func(i int) bool { return w.ins[i] > out })
	return w.beforeIns[k]
}

// first is the first gap from a place on in which the key holds something else
// than avoid.
func (w *gaps) first(key int32, from int, avoid int32) (gap int, ok bool) {
	runs := w.runs[key]
	if avoid < 0 {
		return from, true
	}
	if len(runs) == 0 { // nobody in the line touches the key
		return from, w.initial(key) != avoid
	}
	k := sort.Search(len(runs), func(i int) bool { return runs[i].gap > from }) - 1
	for ; k < len(runs); k++ {
		if runs[k].value != avoid {
			return max(from, runs[k].gap), true
		}
	}
	return 0, false
}
