package anomaly

import (
	"fmt"
	"slices"

	"pinyon/engine/spec"
)

// sums fits reads of numbers that the engine refuted by arithmetic. They depend on
// all earlier updates, so it gives the engine's sentence in place of those.
func (e *explainer) sums() *story {
	if !e.proof.Arithmetic || len(e.core.ops) <= MaxOps {
		return nil
	}
	ops := e.returns(e.proof.Ops)
	if cells := spec.CellsOf(e.s.Machine(e.ctx, e.v, false)); cells == nil || !cells.Numbers || len(ops) == 0 {
		return nil
	}
	x, name, twin := ops[len(ops)-1], Impossible, int32(-1)
	switch {
	case len(ops) == 1:
		if twin = e.earlierTwin(x); twin >= 0 {
			name, ops = StaleRead, []int32{twin, x}
		}
	case every(ops, e.isUpdate):
		name = LostUpdate
	case e.precedes(ops[0], x):
		name = StaleRead
	}
	e.core = e.closure(ops)
	s := e.tellWords(name, ops, sentence(e.proof.Words))
	if twin >= 0 {
		s.context = []string{fmt.Sprintf("%s got the result that %s had got earlier.", s.txnRef(x), s.txnRef(twin))}
	}
	return s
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
