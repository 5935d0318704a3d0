package budget

// This file counts work in a unit that is roughly proportional to time, and yet the same on every machine. States do not
// serve for that: one state may take a step of the model, a thousand steps or a pass over the history.

import (
	"context"
	"math"
	"sync/atomic"

	"pinyon/engine/spec"
)

// unlimited is more work than any check does, and leaves room for adding to it.
const unlimited = math.MaxInt64 / 4

// Meter counts the work of one check, in units of about a tenth of a microsecond. When its Limit is passed, the check
// ends as if its time were up. That is deterministic if the check has one worker.
//
// Every loop that asks whether it is Stopped is counted, and so is every step of the model, with more for a large
// state. A loop that does much else between those questions calls Charge.
type Meter struct {
	Limit int64
	// StepWork is the work of one step of the model.
	StepWork int64
	used     atomic.Int64
	// outer is the Meter of the larger piece of work that this one is a part of, or nil.
	outer *Meter
	// settled is how much of used has been added to outer.
	settled int64
	// isCancelled says that the search that is running has been cancelled; see Search.Cancel.
	isCancelled bool
}

type meterKey struct{}

// WithMeter returns a context whose budgets charge m when they end.
func WithMeter(ctx context.Context, m *Meter) context.Context {
	return context.WithValue(ctx, meterKey{}, m)
}

// Used returns the work so far.
func (m *Meter) Used() int64 { return m.used.Load() }

// startWithin makes m, which is new, count a part of the work of outer. outer may be nil.
func (m *Meter) startWithin(outer *Meter) {
	m.Limit = unlimited
	m.StepWork = spec.StepWork
	if outer != nil {
		m.outer = outer
		m.StepWork = outer.StepWork
		m.settle()
	}
}

// settle adds the new work of m to the outer Meter, and limits m to what the outer one has left.
func (m *Meter) settle() {
	if m.outer == nil {
		return
	}
	m.chargeOuter()
	m.Limit = m.settled + m.outer.Limit - m.outer.Used()
	m.isCancelled = m.outer.isCancelled
}

// chargeOuter adds the new work of m to the outer Meter, if there is one.
func (m *Meter) chargeOuter() {
	if used := m.Used(); m.outer != nil && used != m.settled {
		m.outer.used.Add(used - m.settled)
		m.settled = used
	}
}

// isLimited reports whether some caller has set a Limit.
func (m *Meter) isLimited() bool { return m.Limit < unlimited/2 }

// Err implements context.Context. Done is not closed for the Meter, since work that waits is not counted.
func (m *shared) Err() error {
	if m.meter.Used() > m.meter.Limit {
		return context.DeadlineExceeded
	}
	err := m.Context.Err()
	if err == nil && m.meter.isCancelled {
		return context.Canceled
	}
	return err
}

// Charge adds work to the Meter of b.
func (b Budget) Charge(work int64) {
	if b.shared != nil {
		b.shared.charge(work)
	}
}

func (m *shared) charge(work int64) { m.meter.used.Add(work) }

// Charger returns a function that adds work to the Meter, and the work of one step of the model. A model that was
// wrapped by spec.Interruptible looks for this method on its context.
func (m *shared) Charger() (charge func(work int64), stepWork int64) {
	return m.charge, m.meter.StepWork
}

// Work returns what the Meter of b has counted since Start or Fork.
func (b Budget) Work() int64 {
	if b.shared == nil {
		return 0
	}
	return b.shared.meter.Used()
}

// StepWork returns the work of one step of the model.
func (b Budget) StepWork() int64 {
	if b.shared == nil {
		return spec.StepWork
	}
	return b.shared.meter.StepWork
}

// SetStepWork says what a step of the model costs, unless the caller of Start has said so with a Meter that has a Limit.
func (b Budget) SetStepWork(work int64) {
	if !b.shared.meter.isLimited() {
		b.shared.meter.StepWork = work
	}
}

// Metered returns b, or if b does not come from Start, a Budget with the same limits that counts its work.
func (b Budget) Metered() Budget {
	if b.shared == nil {
		b.shared = &shared{Context: context.Background(), heap: watchHeap(0), totals: &totals{}}
		b.shared.meter.startWithin(nil)
	}
	return b
}

// Fork returns b with a Meter of its own, for work that runs in parallel with other work. What it counts then does not
// depend on the other goroutines. Call Settle on the result when the work ends, and around each of its turns.
func (b Budget) Fork() Budget {
	outer := b.Metered().shared
	b.shared = &shared{Context: outer.Context, heap: outer.heap, totals: outer.totals}
	b.shared.meter.startWithin(&outer.meter)
	return b
}

// Settle charges the new work of a Fork to the budget that it came from, and lets it know if that budget has run out.
func (b Budget) Settle() { b.shared.meter.settle() }

// ForPart returns the budget for so many of all operations. If the work is limited, that has only their share of the
// states, so that one hard key leaves some work for the others.
func (b Budget) ForPart(ops, all int) Budget {
	const leastStates = 2000 // the few operations of a small key may all overlap
	if b.States <= 0 || b.shared == nil || !b.shared.meter.isLimited() {
		return b
	}
	part := b.Share(leastStates + b.States*int64(ops)/int64(max(all, 1)))
	if b.States == b.givenStates {
		part.givenStates = part.States
	}
	return part
}
