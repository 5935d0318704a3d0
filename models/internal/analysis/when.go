package analysis

import (
	"cmp"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/models/internal/decode"
)

// when answers questions about time in the history h. It is a decode.Clock that also checks the budget of time and
// memory: precedes and where unwind the analysis if that has run out.
type when struct {
	decode.Clock
	h      *history.Raw
	budget budget.Budget
}

func newWhen(h *history.Raw) when { return when{Clock: decode.NewClock(h), h: h} }

// byReturn orders operations by return, and then by call.
func (w when) byReturn(a, b int) int {
	return cmp.Or(cmp.Compare(w.ReturnTime(a), w.ReturnTime(b)), w.ByCall(a, b))
}

// precedes reports whether a certainly returned before b was called, given the clock error and the order of each
// process.
func (w when) precedes(a, b int) bool {
	w.budget.Check()
	return w.Precedes(a, b)
}

// horizon finds, among the operations added so far, one that another precedes. It
// only needs the last one called, of all and of each process.
type horizon struct {
	when      when
	last      tagged
	byProcess map[int]tagged
}

// tagged is an operation with a number of the caller's choice.
type tagged struct{ op, tag int }

// add adds the operation op. tag is any number, which after gives back.
func (z *horizon) add(op, tag int) {
	if z.byProcess == nil {
		z.last, z.byProcess = tagged{op, tag}, map[int]tagged{}
	}
	if z.when.ByCall(z.last.op, op) < 0 {
		z.last = tagged{op, tag}
	}
	if own, ok := z.byProcess[z.when.h.Process(op)]; !ok || z.when.ByCall(own.op, op) < 0 {
		z.byProcess[z.when.h.Process(op)] = tagged{op, tag}
	}
}

// after returns the tag of an operation that op precedes.
func (z *horizon) after(op int) (tag int, found bool) {
	if z.byProcess == nil || z.when.CallTime(z.last.op) < z.when.ReturnTime(op) {
		return 0, false
	}
	if own, ok := z.byProcess[z.when.h.Process(op)]; ok && z.when.precedes(op, own.op) {
		return own.tag, true
	}
	return z.last.tag, z.when.precedes(op, z.last.op)
}

// where names operation i without repeating the history's path: "op 7 (line 12)".
func (w when) where(i int) string {
	w.budget.Check()
	return decode.Where(w.h, i)
}

// lastReturns tells whether all operations added to it precede another. It keeps
// only two, ops[:n]: the last to return, and the last of any other process.
type lastReturns struct {
	ops [2]int
	n   int
}

func (l *lastReturns) add(w when, op int) {
	for k := range l.n {
		if kept := l.ops[k]; w.ReturnTime(kept) < w.ReturnTime(op) || w.ReturnTime(kept) == w.ReturnTime(op) && w.ByCall(kept, op) < 0 {
			l.ops[k], op = op, kept
		}
		if w.h.Process(op) == w.h.Process(l.ops[k]) {
			return
		}
	}
	if l.n < len(l.ops) {
		l.ops[l.n] = op
		l.n++
	}
}

// precede reports whether all operations that were added precede op.
func (l *lastReturns) precede(w when, op int) bool {
	return !slices.ContainsFunc(l.ops[:l.n], func(x int) bool { return !w.precedes(x, op) })
}
