package anomaly

import (
	"fmt"
	"slices"

	"pinyon/engine/spec"
)

// sums fits reads of numbers that the engine refuted by arithmetic. They depend on
// all earlier updates, so it gives the engine's sentence in place of those.
func (e *explainer) sums() *story {
	ops := e.returns(e.proof.Ops)
	if len(e.core.ops) <= MaxOps || len(ops) == 0 || e.numbers() == 0 {
		return nil
	}
	x, name, twin := ops[len(ops)-1], Impossible, int32(-1)
	switch {
	case len(ops) == 1:
		if twin = e.earlierTwin(x); twin >= 0 {
			name, ops = StaleRead, []int32{twin, x}
		}
	case len(ops) > 2 || e.numbers() > 1:
		ops = last(ops, 2) // it showed at these
		for _, y := range ops {
			if t := e.earlierTwin(y); t >= 0 && e.changedBetween(t, y) {
				x, name, twin = y, StaleRead, t
			}
		}
		if twin >= 0 {
			ops = e.returns(union(ops, []int32{twin}))
		}
	case every(ops, e.isUpdate):
		name = LostUpdate
	case e.precedes(ops[0], x) && !e.rose(ops[0], x):
		name = StaleRead
	}
	e.core = e.closure(union(ops, e.proof.Ops))
	s := e.tellWords(name, ops, sentence(e.proof.Words))
	if s.culprit = x; twin >= 0 {
		s.context = []string{fmt.Sprintf("%s got the result that %s had got earlier.", s.txnRef(x), s.txnRef(twin))}
	}
	return s
}

// numbers is how many numbers the object has, if the proof is about them; else 0.
func (e *explainer) numbers() int {
	if !e.proof.Arithmetic {
		return 0
	}
	if cells := spec.CellsOf(e.s.Machine(e.ctx, e.v, false)); cells != nil && cells.Numbers {
		return len(cells.Initial)
	}
	return 0
}

// earlierTwin returns the last read that precedes the read x and has its result, or -1.
func (e *explainer) earlierTwin(x int32) int32 {
	if e.v.In == nil || e.isUpdate(x) {
		return -1
	}
	for _, y := range slices.Backward(e.pool) {
		if !e.isUpdate(y) && e.precedes(y, x) && e.seen(y) == e.seen(x) {
			return y
		}
	}
	return -1
}

// changedBetween reports whether a read between the reads a and b had another result.
func (e *explainer) changedBetween(a, b int32) bool {
	return slices.ContainsFunc(e.pool, func(y int32) bool {
		return !e.isUpdate(y) && e.completed(y) && e.precedes(a, y) && e.precedes(y, b) && e.seen(y) != e.seen(b)
	})
}

// rose reports whether the read b found a greater number than the read a.
func (e *explainer) rose(a, b int32) bool {
	from, _ := e.seen(a).Int64()
	to, _ := e.seen(b).Int64()
	return to > from
}

// manySums is sums for a proof that rests on many reads, or on two of several numbers. Its
// core is not reduced: an order for a few such reads is harder to find than one for all.
func (e *explainer) manySums() *story {
	if reads := len(e.proof.Ops); len(e.pool) <= ownCore || reads < 2 || reads == 2 && e.numbers() < 2 {
		return nil
	}
	return e.sums()
}
