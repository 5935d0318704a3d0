package repair

// This file tells which pending writes of the longest order some result needs. The engine places a pending write
// wherever it is legal, but one that nobody saw may never have happened, so an explanation must not rest on it.

import (
	"slices"

	"pinyon/engine/spec"
)

// maxUnseenDistance is how many of the last steps of the longest order are searched for pending writes that nobody saw.
const maxUnseenDistance = 200

// dropUnseenPending takes those pending writes out of the last steps of the longest order that no later step needs.
func (d *Diagnosis) dropUnseenPending() {
	if d.log != nil { // the gaps in the log may need them
		return
	}
	kept := max(0, len(d.Steps)-maxUnseenDistance)
	tail := slices.Clone(d.Steps[kept:])
	for at := len(tail) - 1; at >= 0; at-- {
		if !d.view.Info[tail[at].Op] {
			continue
		}
		if rest := d.legalSteps(tail[at].Before, tail[at+1:]); len(rest) == len(tail[at+1:]) {
			tail = append(tail[:at], rest...)
		}
	}
	if kept+len(tail) == len(d.Steps) {
		return
	}
	end := d.longest.path()[kept]
	for _, step := range tail {
		end = new(d.child(end, step.Op, step.After))
	}
	d.setLongest(end)
}

// FirstToNeed returns the index in Steps of the first step that is not legal without Steps[at], or -1. It looks only at
// the next few steps.
func (d *Diagnosis) FirstToNeed(at int) int {
	later := d.Steps[at+1 : min(len(d.Steps), at+maxUnseenDistance)]
	if legal := len(d.legalSteps(d.Steps[at].Before, later)); legal < len(later) {
		return at + 1 + legal
	}
	return -1
}

// legalSteps runs the operations of steps from another state, and returns the new steps up to the first illegal one.
func (d *Diagnosis) legalSteps(state int32, steps []Step) (legal []Step) {
	// The model may fail in a state that the real order never reaches. That casts no doubt on the real order.
	defer func(failure *spec.StepError) { d.Failure = failure }(d.Failure)
	for i, step := range steps {
		if state == step.Before {
			return append(legal, steps[i:]...)
		}
		next := d.Next(state, step.Op)
		if len(next) == 0 {
			break
		}
		legal = append(legal, Step{Op: step.Op, Before: state, After: next[0]})
		state = next[0]
	}
	return legal
}
