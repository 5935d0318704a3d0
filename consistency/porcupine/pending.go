package porcupine

// This file recognizes operations that timed out, so that the engine can treat them as pending.
// decideWithEngine in check.go calls markPending before a check, and completeWitness after a pass.
//
// Porcupine has no pending operations. Its users record a timeout as an operation that returns after
// all others, with an output that the model accepts in every state. A search must then place each such
// operation somewhere, whereas it may simply leave out a pending one, which is much faster.
//
// The guess cannot change the verdict. Treating an operation as pending only allows more orders, so a
// violation stays a violation. After a pass, the operations that the witness left out are appended to
// it, which real time allows because they precede nothing. If the model accepts them there, the result
// is a legal order of all operations. Any that it refuses lose their mark, and the check is repeated.

import (
	"context"
	"math"
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// markPending marks as pending the eligible operations of h that look like timeouts. Such an operation
//
//   - returns after the last call, so it precedes no other operation;
//   - is slow: while it runs, another operation is called and returns, and then a third is called;
//   - is legal in the initial state, as an output that means "unknown" would be.
//
// If the model has Like, and so gets a fast path, the operation need not be slow. A fast path does not consult
// Step, so it would take the output of an unmarked timeout for a real result.
func markPending(ctx context.Context, m *Model, h *engineHistory, eligible func(op int32) bool) {
	lastCall := int64(0)
	for _, op := range h.Ops {
		lastCall = max(lastCall, op.Invoke)
	}
	lastEarlierCall := int64(math.MinInt64) // the latest call of an operation that returns before lastCall
	for _, op := range h.Ops {
		if op.Return < lastCall {
			lastEarlierCall = max(lastEarlierCall, op.Invoke)
		}
	}
	for i := range h.Ops {
		op := &h.Ops[i]
		legalInitially := func() bool {
			ok, _ := m.step(ctx, m.Init(), op.In.in, op.In.out) // op.In holds both the input and the output
			return ok
		}
		slow := op.Invoke < lastEarlierCall
		if op.Return > lastCall && (slow || m.Like != "") && falseIfPanics(legalInitially) && eligible(int32(i)) {
			op.Outcome = history.Info
		}
	}
}

// anyOperation makes every operation eligible for markPending.
func anyOperation(int32) bool { return true }

// completeWitness returns witness followed by the pending operations of h that it lacks. If the model
// refuses some of them there, completeWitness marks those as completed in h, and complete is false.
func completeWitness(ctx context.Context, m *Model, h *engineHistory, witness []int32) (order []int32, complete bool) {
	if len(witness) == len(h.Ops) {
		return witness, true
	}
	order = slices.Clone(witness)
	placed := make([]bool, len(h.Ops)) // by operation
	var current any                    // the state after the placed operations
	// step places operation x if the model accepts it in the current state, and reports whether it did.
	step := func(x int32) bool {
		legal, next := m.step(ctx, current, h.Ops[x].In.in, h.Ops[x].In.out)
		if legal {
			current = next
			placed[x] = true
		}
		return legal
	}
	// Replay the witness to find the state at its end. If that fails, no operation keeps its mark.
	replayed := falseIfPanics(func() bool {
		current = m.Init()
		return algo.All(witness, step)
	})
	complete = true
	for x := range int32(len(h.Ops)) {
		switch {
		case expires(h, x): // it may stay out of the order, and the end would be too late for it
		case replayed && placed[x]: // it is in the witness
		case replayed && falseIfPanics(func() bool { return step(x) }):
			order = append(order, x)
		default:
			h.Ops[x].Outcome = history.OK
			complete = false
		}
	}
	return order, complete
}

// timeouts returns the set of operations that Visualize draws as pending, by their index in h, which must come from
// newHistory(li.parts). If the user has marked any timeouts by their Return, or has set a limit for them,
// it returns only those that are marked.
func (li *LinearizationInfo) timeouts(h *engineHistory) (timedOut map[int]bool, isGuess bool) {
	timedOut = map[int]bool{}
	for index, op := range allOperations(li.parts) {
		if hasTimedOut(op) {
			timedOut[index] = true
		}
	}
	isGuess = len(timedOut) == 0 && li.model.PendingExpires <= 0
	if isGuess {
		timedOut = li.guessTimeouts(h)
	}
	for _, part := range li.verdict.Parts {
		if part.Explain != nil {
			delete(timedOut, int(part.Explain.Op)) // the model refused its output, so that counts as a real result
		}
	}
	return timedOut, isGuess
}

// guessTimeouts is stricter than markPending, because a wrong guess only slows a check, but would mislead the reader
// of a report. An operation must also last over twice as long as any that returned before the last call.
func (li *LinearizationInfo) guessTimeouts(h *engineHistory) map[int]bool {
	var lastCall, longest int64
	for _, op := range h.Ops {
		lastCall = max(lastCall, op.Invoke)
	}
	for _, op := range h.Ops {
		if op.Return < lastCall {
			longest = max(longest, op.Return-op.Invoke)
		}
	}
	scratch := &engineHistory{Ops: slices.Clone(h.Ops)}
	markPending(context.Background(), &li.model, scratch, func(x int32) bool {
		return longest > 0 && lastCall-h.Ops[x].Invoke > 2*longest
	})
	guessed := map[int]bool{}
	for i, op := range scratch.Ops {
		if op.Outcome == history.Info {
			guessed[i] = true
		}
	}
	return guessed
}
