package yamlmodel

// This file recognizes a model that is a counter, so that the engine can use its solver for sums instead of a search.
//
// An operation is a counter's if it has no condition, and its next state is the state plus an offset: an amount that
// depends only on the input. Its output may be the state plus an offset too, or may not depend on the state at all.
// Such a call is described to the engine as steps on one number, a "cell" (spec.Cells). For example, with "next: state
// + input" and "output: state + 1", a call with the input 5 that returned 8 is a read of 7, followed by an addition of
// 5.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models/internal/decode"
)

// fileCells returns the description of the model as a counter, or nil if it does not start at an integer or no
// operation adds to it.
func fileCells(ops []*fileOp, initial history.Value) *spec.Cells[fileIn, fileOut] {
	adds := func(o *fileOp) bool { return o.isCounterOp() && o.cases[0].next != nil }
	if !decode.IsInt(initial) || !slices.ContainsFunc(ops, adds) {
		return nil
	}
	return &spec.Cells[fileIn, fileOut]{
		// the same for every key
		Initial: func(string, history.Value) history.Value { return initial },
		Steps:   countingSteps,
	}
}

// isCounterOp reports whether o has no condition, and leaves the state as it is or adds an offset.
func (o *fileOp) isCounterOp() bool {
	c := &o.cases[0]
	return c.when == nil && (c.next == nil || c.next.isStatePlusOffset())
}

// countingSteps appends the read and the addition of one call to steps. It returns false if the call cannot be
// described in that way; the search then decides the history.
func countingSteps(steps []spec.CellStep, in fileIn, out *fileOut) ([]spec.CellStep, bool) {
	c := &in.op.cases[0]
	if !in.op.isCounterOp() {
		return nil, false
	}
	switch output := c.output.value; {
	case output != nil && output.isStatePlusOffset():
		offset, isInt := output.offset(&in)
		known := out != nil && !out.any
		if !isInt || known && !decode.IsInt(out.v) {
			return nil, false
		}
		if known {
			steps = append(steps, spec.CellStep{Kind: spec.CellRead, Value: decode.Difference(out.v, offset)})
		}
	case output != nil && output.readsState():
		return nil, false
	default: // the output does not depend on the state, so any state will do to test it
		if _, fits, err := c.result(history.Int(0), &in, out); err != nil || !fits {
			return nil, false
		}
	}
	if c.next == nil {
		return steps, true
	}
	offset, isInt := c.next.offset(&in)
	return append(steps, spec.CellStep{Kind: spec.CellAdd, Value: offset}), isInt
}

// isStatePlusOffset reports whether x is the state plus an amount that does not depend on the state.
func (x *expr) isStatePlusOffset() bool {
	switch x.op {
	case opAdd:
		return x.l.isStatePlusOffset() && !x.r.readsState() || x.r.isStatePlusOffset() && !x.l.readsState()
	case opSubtract:
		return x.l.isStatePlusOffset() && !x.r.readsState()
	}
	return x.op == opState
}

// offset returns the amount that x adds to the state for the input in, which is its value in the state 0.
func (x *expr) offset(in *fileIn) (amount history.Value, isInt bool) {
	amount, err := x.eval(history.Int(0), in)
	return amount, err == nil && decode.IsInt(amount)
}

// readsState reports whether the name state occurs in x, which may be nil.
func (x *expr) readsState() bool {
	return x != nil && (x.op == opState || x.l.readsState() || x.r.readsState())
}
