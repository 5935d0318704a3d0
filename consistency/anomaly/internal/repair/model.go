package repair

// This file steps the model, and counts the work. A fault leads to states and calls that no legal order has, and that
// the model need not expect. If it fails there, the step counts as impossible.

import (
	"errors"
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/traits"
)

// Work is in the units of a budget.Meter.
const (
	taskWork = 10 // of a task of a search
	// cachingWork is what Next adds to the work of a step.
	cachingWork = 15
	// keyedStepWork is that of a step with Problem.Keys, apart from asking the model.
	keyedStepWork = 3 * cachingWork
	// bytesPerStep is the size of a state that doubles the work of a step.
	bytesPerStep = 600
	// restartWork is charged when a program fails, since it may have to be started again.
	restartWork = 1_000_000
)

// Spend counts work against the limit, and on the meter of the caller.
func (d *Diagnosis) Spend(work int64) {
	d.Work -= work
	d.Charge(work)
}

// estimateStepWork sets the work of a step to that in a state like the given one.
func (d *Diagnosis) estimateStepWork(state int32) {
	if isSplit(state) {
		return
	}
	if d.Keys != nil { // a step does not depend on the size of the state
		d.stepWork = keyedStepWork
		return
	}
	d.stepWork = d.StepWork + cachingWork
	d.stepWork += d.stepWork * int64(len(d.Describe(state))) / bytesPerStep
	d.Spend(d.stepWork)
}

func (d *Diagnosis) isRead(x int32) bool { return d.view.Read != nil && d.view.Read[x] }

func (d *Diagnosis) nameOf(x int32) string { return d.view.FName[d.view.F[x]] }

// Unanswered returns the operation of the Machine that is x without its result.
func (d *Diagnosis) Unanswered(x int32) int32 {
	if d.view.Info[x] {
		return x
	}
	return x + int32(d.view.N)
}

// firstFailed is the number of Problem.Failed[0] among the operations of the Machine.
func (d *Diagnosis) firstFailed() int32 { return 2 * int32(d.view.N) }

// WouldChange reports whether Problem.Failed[failed] would change State if it took effect there.
func (d *Diagnosis) WouldChange(failed int32) bool {
	return slices.ContainsFunc(d.Next(d.State(), d.firstFailed()+failed), func(next int32) bool { return next != d.State() })
}

// Next returns the states to which an operation of the Machine can lead. The caller must not change the list.
func (d *Diagnosis) Next(state, op int32) []int32 {
	lacksResult := int(op) >= d.view.N
	if lacksResult && d.NeedsResults != nil {
		return nil
	}
	move := spec.Move{State: state, Op: spec.ClassOf(d.Machine, op)}
	next, isCached := d.cache[move]
	if !isCached {
		d.Spend(d.stepWork)
		// If the step also fails with its result, it is the state that the model does not expect.
		if !d.guard(func() { next = d.step(state, op) }) && lacksResult && op < d.firstFailed() &&
			d.guard(func() { d.step(state, op-int32(d.view.N)) }) {
			d.NeedsResults = d.Failure
		}
		if d.Keys != nil {
			d.Spend(d.StepWork * d.Keys.NewSteps())
		}
		d.cache[move] = next
	}
	if len(next) > 0 && !lacksResult {
		d.accepted[op] = true
	}
	return next
}

// step is Next without the cache. It panics if the model does.
func (d *Diagnosis) step(state, op int32) []int32 {
	if d.branching != nil {
		return d.branching.Steps(state, op)
	}
	if next, isLegal := d.tryer.Try(state, op); isLegal {
		return []int32{next}
	}
	return nil
}

// Why returns the model's reason to refuse op in a state. It is "" if op is legal there, or if the model gives none.
func (d *Diagnosis) Why(state, op int32) (why string) {
	if !d.isSpent() || d.longest != nil && state == d.State() {
		d.Spend(d.stepWork)
		d.guard(func() { why = spec.WhyRefused(d.Machine, state, op) })
	}
	return why
}

// Describe returns a state as text.
func (d *Diagnosis) Describe(state int32) string { return spec.DescribeState(d.Machine, state) }

// WasAccepted reports whether the model has accepted x in any state that was tried so far.
func (d *Diagnosis) WasAccepted(x int32) bool { return d.accepted[x] }

// guard calls ask, and reports whether the model got through it without failing.
func (d *Diagnosis) guard(ask func()) (finished bool) {
	defer func() {
		switch cause := recover().(type) {
		case nil:
		case *spec.StepError:
			if !d.Stopped() {
				d.Failure = cause
			}
			// The keys of a part need not fit those outside it, so a program often replies with an error there.
			err, _ := cause.Cause.(error)
			if _, hasBrokenDown := errors.AsType[traits.Breakdown](err); hasBrokenDown || d.IsProgram && d.Keys == nil {
				d.Spend(restartWork)
			}
		default:
			panic(cause)
		}
	}()
	ask()
	return true
}

func (d *Diagnosis) isSpent() bool { return d.Work <= 0 || d.Stopped() }
