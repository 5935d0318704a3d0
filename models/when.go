package models

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/engine/budget"
	"pinyon/engine/history"
)

// when tells which operations of a history surely came one after the other, by
// the clock in force.
type when struct {
	h *history.Raw
	// slack is what a return must be before a call, at least. Where nodes have
	// clock errors of their own it is the sum of the two largest, which may leave
	// operations of better clocks unordered, but orders none wrongly.
	slack int64
	// tie: a return at the instant of a call precedes it.
	tie    bool
	budget budget.Budget // of the analysis that asks
}

func newWhen(h *history.Raw) when {
	e := h.Header.ClockError
	w := when{h: h, slack: e.All, tie: h.Header.Ties == history.TiesPrecede}
	var top, second int64
	for _, ns := range e.ByNode {
		if ns > top {
			top, second = ns, top
		} else {
			second = max(second, ns)
		}
	}
	if e.ByNode != nil {
		w.slack = top + second
	}
	if h.Order == history.ByLine {
		w.slack = 0
	}
	return w
}

func (w when) call(i int) int64 {
	if w.h.Order == history.ByLine {
		return int64(w.h.Origins[i].Seq)
	}
	return w.h.Invoke(i)
}

func (w when) ret(i int) int64 {
	switch {
	case w.h.Outcome(i) == history.Info:
		return history.Never
	case w.h.Order == history.ByLine:
		return int64(w.h.Origins[i].DoneSeq)
	}
	return w.h.Return(i)
}

// before reports whether a return at ret precedes a call at call.
func (w when) before(ret, call int64) bool {
	return ret < call-w.slack || w.tie && ret == call-w.slack
}

// byCall orders operations by call, and those of one process as it made them.
func (w when) byCall(a, b int) int {
	if c := cmp.Compare(w.call(a), w.call(b)); c != 0 {
		return c
	}
	return cmp.Or(cmp.Compare(w.ret(a), w.ret(b)), cmp.Compare(a, b))
}

// byReturn orders operations by return, and then by call.
func (w when) byReturn(a, b int) int { return cmp.Or(cmp.Compare(w.ret(a), w.ret(b)), w.byCall(a, b)) }

// precedes reports whether a certainly returned before b was called.
func (w when) precedes(a, b int) bool {
	w.budget.Check()
	if w.h.Process(a) == w.h.Process(b) {
		return w.byCall(a, b) < 0
	}
	return w.before(w.ret(a), w.call(b)) && w.call(a) < w.ret(b)
}

// horizon finds, among the operations added so far, one that another precedes. It
// only needs the last one called, of all and of each process.
type horizon struct {
	when
	last      tagged
	byProcess map[int]tagged
}

// tagged is an operation with a number of the caller's choice.
type tagged struct{ op, tag int }

func (z *horizon) add(op, tag int) {
	if z.byProcess == nil {
		z.last, z.byProcess = tagged{op, tag}, map[int]tagged{}
	}
	if z.byCall(z.last.op, op) < 0 {
		z.last = tagged{op, tag}
	}
	if own, ok := z.byProcess[z.h.Process(op)]; !ok || z.byCall(own.op, op) < 0 {
		z.byProcess[z.h.Process(op)] = tagged{op, tag}
	}
}

// after returns the tag of an operation that op precedes.
func (z *horizon) after(op int) (tag int, found bool) {
	if z.byProcess == nil || z.call(z.last.op) < z.ret(op) {
		return 0, false
	}
	if own, ok := z.byProcess[z.h.Process(op)]; ok && z.precedes(op, own.op) {
		return own.tag, true
	}
	return z.last.tag, z.precedes(op, z.last.op)
}

// where names operation i without repeating the history's path: "op 7 (line 12)".
func (w when) where(i int) string {
	w.budget.Check()
	return strings.Replace(w.h.Where(i), "("+w.h.Path+":", "(line ", 1)
}

// lastReturns tells whether all operations added to it precede another. It keeps
// the last to return, and the last of any other process.
type lastReturns struct {
	ops [2]int
	n   int
}

func (l *lastReturns) add(w when, op int) {
	for k := range l.n {
		if kept := l.ops[k]; w.ret(kept) < w.ret(op) || w.ret(kept) == w.ret(op) && w.byCall(kept, op) < 0 {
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

func (l *lastReturns) precede(w when, op int) bool {
	return !slices.ContainsFunc(l.ops[:l.n], func(x int) bool { return !w.precedes(x, op) })
}
