package scope

// This file has the Case, and the limits on work that covers its whole history.

import (
	"context"
	"math"

	"pinyon/consistency"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/allowance"
)

// Case is a checked history, with what the explanations of its violations have in common.
type Case struct {
	// These are the fields of anomaly.Case, and are documented there.
	Subject *spec.Subject
	Level   consistency.Level
	Oracles []order.Oracle
	Recording
	MaxWork int64 // in the units of a budget.Meter

	Worked        int64         // towards MaxWork
	Budget        budget.Budget // of the current explanation
	Whole         *Scope        // of all keys; nil until it is needed
	Revived       *spec.Subject // the result of WithFailed, once that has been called
	InitialAdvice string        // the sentence that suggests another initial value, or ""
	// HardWithoutHints says that a brief check without the hints would be in vain.
	HardWithoutHints bool
	Diagnoses        int // how often package causes has begun a search
	DetailsInVain    int // how many of the checks that an explanation can do without have run out of work

	Damage *Damage // nil until package causes has replayed the Log

	log   *Log               // see Log
	keys  map[string][]int32 // positions in the Subject's View
	reads *Measurement       // see MeasureReads
}

// Recording is what a history holds beyond its Subject.
type Recording struct {
	About *history.About // for the faults and the initial value
	// Revive returns the same history with its failed operations pending. It is
	// called at most once, to find a failed write that took effect.
	Revive func() (*spec.Subject, error)
	// Excerpt returns the history as if it had only these operations, with those of inFlight
	// pending. Both are ascending indexes into the history.
	Excerpt func(ops, inFlight []int32) (*spec.Subject, error)
	// WithResults returns a history whose operation i is calls[i], but with the result of results[i]. Both are indexes
	// into the history, and may repeat. DoubtModel needs it to find out whether the model accepts wrong results.
	WithResults func(calls, results []int32) (*spec.Subject, error)
	// Returned is when the operation with this index returned, also if it failed.
	Returned func(i int) int64
	// Failure is the recorded error of the operation with this index, or "".
	Failure func(i int) string
	// Finds stands in for Level where an analysis decided. It reports whether the
	// operations (indexes into the history) show the first finding of the key,
	// and nothing that the whole history does not show.
	Finds func(key string, ops []int32) bool
	// Involved lists the operations that this finding names, failed ones included,
	// and others that it needs to stand alone. Both are indexes into the history.
	Involved func(key string) (named, support []int)
	// Restart checks the whole history from another initial value, or from an unknown
	// one if that is Absent, and returns the flag that says so. checked is false if the
	// model does not take the value.
	Restart func(ctx context.Context, initial history.Value) (flag string, passes, checked bool)
	// InitialName is what a conclusion calls the initial value of a key, if the history continues an earlier one.
	InitialName string
	// Allowance limits the further checks of the whole history, such as those at weaker levels.
	Allowance allowance.Allowance
}

const (
	// BriefPass is the number of operations up to which a pass over them is finished
	// whatever the budget says. That takes milliseconds, and gives a late violation its name.
	BriefPass = 5000
	copyBytes = 300 // for each operation, to copy and decode a history
)

// Pace returns the budget that interrupts a pass over n operations.
func (c *Case) Pace(n int) budget.Budget {
	if n <= BriefPass {
		return budget.Budget{}
	}
	return c.Budget
}

// MayCopy reports whether there are time and memory for another copy of the history.
func (c *Case) MayCopy() bool {
	n := c.Subject.View.N + c.Subject.Failed
	return c.Pace(n).Fits(copyBytes * int64(n))
}

// PartOps lists the operations of a part with this key and this many operations.
func (c *Case) PartOps(key string, count int) []int32 {
	v := c.Subject.View
	if len(v.KeyName) < 2 || key == "" && count >= v.N {
		return v.Positions()
	}
	if c.keys == nil {
		c.keys = map[string][]int32{}
		for code, ops := range v.Keys() {
			c.keys[v.KeyName[code]] = ops
		}
	}
	if ops, ok := c.keys[key]; ok {
		return ops
	}
	return v.Positions()
}

// OfOneModel narrows ops, the operations of the failed subhistory p, in a history that mixes several models. If
// the proof is about dependencies between transactions of one model, it returns the operations of that model.
// Otherwise it returns ops.
func (c *Case) OfOneModel(ops []int32, p *spec.Part) []int32 {
	s := c.Subject
	if s.Groups == nil || len(ops) < s.View.N || p.Proof == nil || !p.Proof.Dependencies || len(p.Proof.Ops) == 0 {
		return ops
	}
	// Groups has the operations of each model.
	for _, g := range s.Groups(s.View) {
		if len(opset.Without(p.Proof.Ops, g.Ops)) == 0 {
			return g.Ops
		}
	}
	return ops
}

// WithFailed returns the history with its failed operations pending, or nil. In its
// View a position is an index into the history.
func (c *Case) WithFailed() *spec.Subject {
	if c.Revive != nil && c.Subject.Failed > 0 && c.MayCopy() {
		c.Revived, _ = c.Revive() // nil if the model refuses them: then they explain nothing
		c.Revive = nil
	}
	return c.Revived
}

// Charge counts work towards MaxWork, and on the meter of the current explanation.
func (c *Case) Charge(work int64) {
	c.Worked += work
	c.Budget.Charge(work)
}

// WorkLeft returns what is left of MaxWork. Without that limit, it returns more than any check takes.
func (c *Case) WorkLeft() int64 {
	if c.MaxWork <= 0 {
		return math.MaxInt64
	}
	return c.MaxWork - c.Worked
}

// OverLimit reports whether the explanations of c have used up MaxWork.
func (c *Case) OverLimit() bool { return c.WorkLeft() <= 0 }

// The most operations for which weaker levels are tried unasked: of registers,
// which have fast paths at these levels, and of other objects.
const MaxQuickOps, MaxQuickSearchOps = 20_000, 500
