package budget

// This file limits a check by work that is roughly proportional to time, and yet the same on every machine. States do not
// serve for that: one state may take a step of the model, a thousand steps or a pass over the history, and each strategy
// gets the states anew for each key.

import (
	"context"
	"sync/atomic"
)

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
}

type meterKey struct{}

// WithMeter returns a context whose budgets charge m.
func WithMeter(ctx context.Context, m *Meter) context.Context {
	return context.WithValue(ctx, meterKey{}, m)
}

// Used returns the work so far.
func (m *Meter) Used() int64 { return m.used.Load() }

// Err implements context.Context. Done is not closed for the Meter, since work that waits is not counted.
func (m *shared) Err() error {
	if m.meter != nil && m.meter.Used() > m.meter.Limit {
		return context.DeadlineExceeded
	}
	return m.Context.Err()
}

// Charge adds work to the Meter of b, if it has one.
func (b Budget) Charge(work int64) {
	if b.shared != nil && b.shared.meter != nil {
		b.shared.meter.used.Add(work)
	}
}

// Charger returns a function that adds work to the Meter, or nil if there is none. A model that was wrapped by
// spec.Interruptible looks for this method on its context, and charges for large states.
func (m *shared) Charger() func(work int64) {
	if m.meter == nil {
		return nil
	}
	return Budget{shared: m}.Charge
}

// ForPart returns the budget for so many of all operations. With a Meter, that has only their share of the states, so that
// one hard key leaves some work for the others.
func (b Budget) ForPart(ops, all int) Budget {
	const leastStates = 2000 // the few operations of a small key may all overlap
	if b.States <= 0 || b.shared == nil || b.shared.meter == nil {
		return b
	}
	part := b.Share(leastStates + b.States*int64(ops)/int64(max(all, 1)))
	if b.States == b.givenStates {
		part.givenStates = part.States
	}
	return part
}
