package strategy

// This file helps a user who has stated no limit on pending writes. An undecided history gets its suspects, and a pass
// is examined if it has a pending write take effect unusually late, since an old timeout can explain a real bug away.

import (
	"math"
	"slices"
	"time"

	"pinyon/engine"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// suspects collects what fails in one task under the limits that the engine tries.
type suspects struct {
	*checker
	task task
	list []spec.Suspect // with positions in the task
}

// add records a suspect, whose limit must be longer than those before it.
func (s *suspects) add(suspect spec.Suspect) {
	// Under a stronger level or a guessed start, an operation may fail that is possible under the user's question.
	if s.isVariant || s.serial || s.question.GuessesStart {
		return
	}
	s.list = slices.DeleteFunc(s.list, func(earlier spec.Suspect) bool { return earlier.Op == suspect.Op })
	s.list = append(s.list, suspect)
	if s.opts.Progress != nil {
		suspect.Op = s.whole[s.task.keep[suspect.Op]]
		s.progress.suspect.Store(suspect.Text(s.subject))
	}
}

// lateFactor says how late is unusually late: so many times as long as the slowest call that was answered.
const lateFactor = 10

// findLateWrite sets v.LateWrite if v is a pass that fails under a generous limit. v must have positions in c.view.
func (c *checker) findLateWrite(v *spec.Verdict) {
	view := c.view
	if v.Kind != spec.Consistent || c.opts.Mute || c.opts.NoAdvice || c.engine != plan.Auto || c.question.GuessesStart ||
		c.subject.Unanswered == 0 || view.PendingExpires > 0 || view.Untimed || view.NoRealTime() {
		return
	}
	var slowest int64
	for x, pending := range view.Info {
		if !pending {
			slowest = max(slowest, view.Return[x]-view.Invoke[x])
		}
	}
	if slowest == 0 { // the clock is too coarse to show what is usual
		return
	}
	limit := engine.RoundLimit(lateFactor * min(slowest, math.MaxInt64/lateFactor))
	if late := c.lateKeys(v, limit); len(late) > 0 && c.question.NeedsLegalOrder() {
		v.LateWrite = c.failureUnder(limit, late)
	}
}

// lateKey is a key whose pass has a late write.
type lateKey struct {
	task
	witness []int32 // with positions in the task
	states  int64   // what the pass took
}

// lateKeys returns the keys of the pass v that have a write over limit late. Even if v has one order for all keys, a key
// that fails alone is enough, and far easier to find.
func (c *checker) lateKeys(v *spec.Verdict, limit time.Duration) (late []lateKey) {
	for i := range v.Parts {
		p := &v.Parts[i]
		if !hasLateWrite(c.view, p.Witness, limit) {
			continue
		}
		if v.Split {
			t := task{key: p.Key, keep: c.question.Keys()[i].Ops}
			late = append(late, lateKey{task: t, witness: c.positionsIn(t, p.Witness), states: p.States})
			continue
		}
		byKey := algo.Group(len(c.view.KeyName), p.Witness, func(x int32) int32 { return c.view.Key[x] })
		for _, t := range c.tasks() {
			if len(t.keep) == 0 { // all calls on this key failed
				continue
			}
			if ops := byKey.Of(c.view.Key[t.keep[0]]); hasLateWrite(c.view, ops, limit) {
				states := p.States * int64(len(t.keep)) / int64(c.view.N)
				late = append(late, lateKey{task: t, witness: c.positionsIn(t, ops), states: states})
			}
		}
	}
	return late
}

// hasLateWrite reports whether an order has a pending write after an operation that was called over limit later.
func hasLateWrite(v *history.View, ops []int32, limit time.Duration) bool {
	lastCall := int64(math.MinInt64)
	for _, x := range ops {
		lastCall = max(lastCall, v.Invoke[x])
		if v.Expires(x) && lastCall-v.Invoke[x] > int64(limit) {
			return true
		}
	}
	return false
}

// statesForLateWrites is what failureUnder may take for all keys together, even if their passes took less. It is enough
// for package jit to decide some thousands of operations.
const statesForLateWrites = 100_000

// failureUnder briefly checks some keys under a limit, and returns the operation at which the first of them fails, or
// nil.
func (c *checker) failureUnder(limit time.Duration, keys []lateKey) *spec.Suspect {
	q, err := c.question.WithLimit(limit)
	if err != nil || !slices.ContainsFunc(q.Rules.Hard, order.IsExpiry) {
		return nil
	}
	limited := c.asking(q)
	allowance := int64(statesForLateWrites)
	for _, key := range keys {
		var o plan.Outcome
		b := c.budget.Renew().Share(max(1, key.states, allowance))
		b.Run(func() { // the pass stands, even if the model panics here
			spec.Speculate(func() {
				if job, err := limited.gatedTask(b, q.Subhistory(key.keep)); err == nil {
					o = engine.WithinDeadlines(job, key.witness)
				}
			})
		})
		if o.Kind == spec.Violation && len(o.Later.Stuck) > 0 {
			return &spec.Suspect{Op: c.whole[key.keep[o.Later.Stuck[0]]], Limit: limit}
		}
		allowance = max(0, allowance-max(o.States, int64(len(key.keep))))
	}
	return nil
}
