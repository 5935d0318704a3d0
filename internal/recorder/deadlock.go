package recorder

// This file keeps the stress tester from running a scenario in which even a correct blocking queue could wait for
// ever, which would be reported as a hang. For example, two blocking Dequeues and one Enqueue never finish.
//
// Whether a step blocks depends only on the number of elements. So DeadlockFree tries every interleaving of the
// steps on a counter, by a depth-first search that visits each state once. A scenario with too many states is
// refused.

import "slices"

// A Flow describes a step that adds an element to a queue, or takes one.
type Flow struct {
	// Adds is 1 for a step that adds an element, and -1 for one that takes an element.
	Adds int
	// Waits says that the step blocks until it is possible. Otherwise it gives up.
	Waits bool
}

// maxSchedules bounds the states that DeadlockFree explores for one scenario.
const maxSchedules = 2000

// DeadlockFree returns the ObjectSpec.Legal of a queue with this capacity, or an unbounded one if that is 0. The
// function reports whether every interleaving of a scenario reaches its end. With spurious, a step that does not
// wait may also give up without reason while other goroutines run.
func DeadlockFree(capacity int, spurious bool) func(lanes [][]Flow) bool {
	waits := func(f Flow) bool { return f.Waits && (f.Adds < 0 || capacity > 0) }
	return func(lanes [][]Flow) bool {
		if !slices.ContainsFunc(slices.Concat(lanes...), waits) {
			return true
		}
		x := scheduleSearch{capacity: capacity, spurious: spurious, seen: map[scheduleState]bool{}}
		last := len(lanes) - 1
		x.phases = [][][]Flow{lanes[:1], lanes[1:last], lanes[last:]}
		// Start in the first phase, whose one lane has done no steps, with an empty queue.
		return x.allEnd(0, make([]rune, 1), 0)
	}
}

// scheduleSearch is the search through the interleavings of one scenario.
type scheduleSearch struct {
	capacity int
	spurious bool
	// phases has the steps before, the goroutines, and the steps after. Each phase is a list of lanes that run
	// concurrently.
	phases [][][]Flow
	seen   map[scheduleState]bool
}

// scheduleState is a point in an interleaving.
type scheduleState struct {
	// phase is an index into scheduleSearch.phases, and count is the number of elements in the queue.
	phase, count int
	// done has one rune for each lane: the number of its steps that are done. It is a string to be usable in a map
	// key.
	done string
}

// allEnd reports whether every interleaving from this state reaches the end of the scenario.
func (x *scheduleSearch) allEnd(phase int, done []rune, count int) bool {
	now := scheduleState{phase: phase, count: count, done: string(done)}
	if x.seen[now] {
		return true // a state that can get stuck would have ended the search
	}
	x.seen[now] = true
	if len(x.seen) > maxSchedules {
		return false
	}
	stepsLeft := false
	moved := false
	for i, lane := range x.phases[phase] {
		if int(done[i]) == len(lane) {
			continue
		}
		f := lane[done[i]]
		next := count + f.Adds
		possible := next >= 0 && (x.capacity == 0 || next <= x.capacity)
		givesUp := !f.Waits && (!possible || x.spurious && len(done) > 1)
		done[i]++
		if possible && !x.allEnd(phase, done, next) || givesUp && !x.allEnd(phase, done, count) {
			return false
		}
		done[i]--
		stepsLeft = true
		moved = moved || possible || givesUp
	}
	if stepsLeft {
		return moved
	}
	return phase+1 == len(x.phases) || x.allEnd(phase+1, make([]rune, len(x.phases[phase+1])), count)
}
