package engine

// This file has the strategy initial-values, for a register whose initial value is unknown, as in a recording of a
// running system. The model then starts in an unknown state and learns the value from the first read. The general
// search can decide that, but the fast paths need a known value. So the strategy guesses the value, and runs the table
// again.
//
// A pass with any one value is a pass. A violation needs every value that the register can have started with, but
// these are few. For example, if read 7 and read 8 overlap the first write, and all other reads follow it, they are 7,
// 8, and one value that nobody read, which stands for all others.

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
)

// canGuessInitialValue reports whether the subhistory consists of registers with unknown initial values. If so, it
// keeps a machine with the likeliest values in j.guessed: for each key, the first value read that no write explains.
func (j *job) canGuessInitialValue() bool {
	// A machine that has Tokens already knows its initial value.
	if j.can.Tokens != nil || j.Guess == nil {
		return false
	}
	// The result is nil if the model has no initial values to guess.
	return j.guessed.get(func() spec.Machine { return j.Guess(spec.GuessLikeliest) }) != nil
}

// byInitialValues decides the subhistory with the likeliest initial values, and if that fails, with each other value.
func (j *job) byInitialValues() (plan.Outcome, error) {
	task := j.Task
	task.Machine = j.guessed.value
	task.Mute = true // an explanation would hold for one value only
	task.Guess = nil
	task.Acyclic = true // the order step has run
	first, err := Run(task)
	switch {
	case err != nil || first.Kind != spec.Violation:
		return first, err
	case !j.oneKey():
		return plan.CannotTell(""), nil // every combination of values would have to be tried
	}
	for _, guess := range otherInitialValues(j.guessed.value, j.Rules) {
		task.Machine = j.Guess(guess)
		o, err := Run(task)
		if err != nil || o.Kind != spec.Violation {
			return o, err
		}
		first.NeedsNoExpiry = first.NeedsNoExpiry && o.NeedsNoExpiry
	}
	// The counterexample of the first run holds for one value only. So the proof says just that all orders were
	// tried, and points to the same operations.
	first.Proof = &spec.Proof{Kind: spec.ProofExhausted, Ops: first.Proof.Ops}
	return first, nil
}

// otherInitialValues lists the possible initial values of one register, apart from that of the machine m, as arguments
// for Task.Guess. An operation stands for the value that it read, and spec.GuessUnseen for a value that nobody read.
//
// An operation that must follow a write cannot have read the initial value. It is enough to test two writes, because
// listing too many values only costs time: the first write to return, and the first of the operation's own process.
func otherInitialValues(m spec.Machine, r *order.Rules) []int32 {
	v := r.View
	tokens := spec.CapabilitiesOf(m).Tokens
	// By operation: the token of the value that it expects, and of the value that it writes, or -1.
	valueRead, valueWritten := spec.TokenColumns(tokens, v)
	firstWrite := int32(-1)
	firstWriteOf := slices.Repeat([]int32{-1}, len(v.ProcessName)) // by process
	for x := range int32(v.N) {
		// A compare-and-set has certainly written only if it is known to have succeeded, and so demands its value.
		certainlyWrites := !v.Info[x] && valueWritten[x] >= 0 && (valueRead[x] < 0 || tokens.Demand(x) >= 0)
		for _, w := range [...]*int32{&firstWrite, &firstWriteOf[v.Process[x]]} {
			if certainlyWrites && (*w < 0 || v.Ret[x] < v.Ret[*w]) {
				*w = x
			}
		}
	}
	precedes := func(w, x int32) bool { return w >= 0 && w != x && anyPrecedes(r.Hard, w, x) }
	guesses := []int32{spec.GuessUnseen}
	listed := map[int32]bool{tokens.Held(m.Init(v.Key[0])): true} // by token
	for x := range int32(v.N) {
		if valueRead[x] < 0 || listed[valueRead[x]] {
			continue
		}
		if !precedes(firstWrite, x) && !precedes(firstWriteOf[v.Process[x]], x) {
			guesses = append(guesses, x)
			listed[valueRead[x]] = true
		}
	}
	return guesses
}
