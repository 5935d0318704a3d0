package analysis

import (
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

// precedes reports whether a certainly returned before b was called, given the clock error and the order of each
// process.
func (w when) precedes(a, b int) bool {
	w.budget.Check()
	return w.Precedes(a, b)
}

// precedesFrom is precedes for an operation first that also stands for others, which were called after it.
func (w when) precedesFrom(a, first int) bool {
	w.budget.Check()
	return w.PrecedesFrom(a, first)
}

// firstReturns has, of the operations added to it, the first to return in each group of the clock. If any of the added
// operations returned before some call, then one of these did.
type firstReturns []tagged

func (f firstReturns) with(w when, op, tag int) firstReturns {
	k := w.indexOfGroup(f, op)
	if k < 0 {
		return append(f, tagged{op, tag})
	}
	if w.ReturnTime(op) < w.ReturnTime(f[k].op) {
		f[k] = tagged{op, tag}
	}
	return f
}

// indexOfGroup returns the index of an operation in list that is in the same group of the clock as op, or -1.
func (w when) indexOfGroup(list []tagged, op int) int {
	return slices.IndexFunc(list, func(t tagged) bool { return w.Group(t.op) == w.Group(op) })
}

// horizon finds, among the operations added so far, one that another precedes. It
// only needs the last one called, of each group of the clock and of each process.
type horizon struct {
	when      when
	last      []tagged
	byProcess map[int]tagged
	// isGuess, if set, tells by its tag that an operation is only the first to be called of those that it may be.
	isGuess func(tag int) bool
}

// tagged is an operation with a number of the caller's choice.
type tagged struct{ op, tag int }

// add adds the operation op. tag is any number, which after gives back.
func (z *horizon) add(op, tag int) {
	if z.byProcess == nil {
		z.byProcess = map[int]tagged{}
	}
	if k := z.when.indexOfGroup(z.last, op); k < 0 {
		z.last = append(z.last, tagged{op, tag})
	} else if z.when.ByCall(z.last[k].op, op) < 0 {
		z.last[k] = tagged{op, tag}
	}
	if own, ok := z.byProcess[z.when.h.Process(op)]; !ok || z.when.ByCall(own.op, op) < 0 {
		z.byProcess[z.when.h.Process(op)] = tagged{op, tag}
	}
}

// after returns the tag of an operation that op precedes.
func (z *horizon) after(op int) (tag int, found bool) {
	if !slices.ContainsFunc(z.last, func(t tagged) bool { return z.when.CallTime(t.op) >= z.when.ReturnTime(op) }) {
		return 0, false
	}
	if own, ok := z.byProcess[z.when.h.Process(op)]; ok && z.when.precedes(op, own.op) {
		return own.tag, true
	}
	for _, last := range z.last {
		isGuess := z.isGuess != nil && z.isGuess(last.tag)
		if z.when.precedes(op, last.op) && (!isGuess || z.when.precedesFrom(op, last.op)) {
			return last.tag, true
		}
	}
	return 0, false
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
	// rest has the operations of other groups of the clock. Copies of l share it, so it is replaced and never changed.
	rest *lastReturns
}

func (l *lastReturns) add(w when, op int) {
	if l.n > 0 && w.Group(op) != w.Group(l.ops[0]) {
		var rest lastReturns
		if l.rest != nil {
			rest = *l.rest
		}
		rest.add(w, op)
		l.rest = &rest
		return
	}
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

// addAll adds the operations of other.
func (l *lastReturns) addAll(w when, other *lastReturns) {
	for ; other != nil; other = other.rest {
		for _, op := range other.ops[:other.n] {
			l.add(w, op)
		}
	}
}

// precede reports whether all operations that were added precede op.
func (l *lastReturns) precede(w when, op int) bool {
	return !slices.ContainsFunc(l.ops[:l.n], func(x int) bool { return !w.precedes(x, op) }) &&
		(l.rest == nil || l.rest.precede(w, op))
}
