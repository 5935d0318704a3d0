package reconsider

// This file keeps a guessed oracle from costing the verdict. Hints usually shorten a search, but some of their rules
// need one of their own, as when a tenth of the hints are missing. The user has not asked for those rules. So a key that
// is hard with them and easy without them counts as untested, like one on which the guess could not be confirmed.
//
// "Hard" is a count of work, and never the end of the user's budget, so that a smaller budget cannot turn a violation
// into a pass.

import (
	"context"
	"slices"

	"pinyon/consistency"
	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline/decide"
)

// newMeter returns a Meter that is ample for so many operations of s, unless the search often goes back.
func newMeter(s *spec.Subject, ops int) *budget.Meter {
	const spareWork = 20_000_000 // a few seconds
	const workPerOp, stepsPerOp = 400, 6
	return &budget.Meter{Limit: spareWork + int64(ops)*(workPerOp+stepsPerOp*s.StepWork()), StepWork: s.StepWork()}
}

// runWithoutCostlyGuess is c.RunEngine for a check whose oracle was guessed. chooseAgain sets the oracles of c anew
// from its guess.
func runWithoutCostlyGuess(ctx context.Context, c *decide.Check, chooseAgain func()) error {
	brief := *c
	brief.Options = new(*c.Options)
	// With several workers, only the total of the work is deterministic, and not the key at which it ends. So a check
	// that exceeds its limit is discarded whole. After an early end, not even the total is deterministic.
	if brief.Options.Engine.FailFast {
		brief.Options.Engine.Workers = 1
	}
	meter := newMeter(c.Subject, c.Subject.View.N)
	err := brief.RunEngine(budget.WithMeter(ctx, meter))
	// Under a limit on work, a key gets only its share of the user's limit on states. So an unknown key is not final.
	isOpen := func(p spec.Part) bool { return p.Kind == spec.Unknown && !p.Skipped }
	hasFinished := err == nil && meter.Used() <= meter.Limit
	if hasFinished && (!slices.ContainsFunc(brief.Report.Verdict.Parts, isOpen) || c.Options.IsOutOfTime()) {
		brief.Options = c.Options
		*c = brief
		return nil
	}
	if meter.Used() > meter.Limit {
		dropHardKeys(ctx, c)
		decodingTime := c.DecodingTime
		chooseAgain()
		c.DecodingTime = decodingTime
	}
	return c.RunEngine(ctx)
}

// dropHardKeys marks the keys as untested that are hard with the guessed oracle of c, and easy without it.
func dropHardKeys(ctx context.Context, c *decide.Check) {
	s := c.Subject
	candidate := c.Guess.Used()
	options, err := c.Options.EngineOptions(s.View, nil)
	if err != nil { // the check itself will report that
		return
	}
	// try checks one key, and reports whether that has given a verdict, or else whether it has run out of work.
	try := func(key string, ops int, oracles []order.Oracle) (isEasy, isHard bool) {
		meter := newMeter(s, ops)
		verdict, err := consistency.CheckSubject(budget.WithMeter(ctx, meter), s, c.Definitions.Level, consistency.Options{
			Oracles: oracles, OnlyKey: key, HasOnlyKey: len(s.View.KeyName) > 1, Engine: options.Engine,
			Timeout: c.Options.TimeLeft(), MaxMemory: options.MaxMemory, Workers: 1, Mute: true, NoAdvice: true,
		})
		isHard = meter.Used() > meter.Limit
		return err == nil && !isHard && verdict.Kind != spec.Unknown, isHard
	}
	for code, ops := range s.View.Keys() {
		key := s.View.KeyName[code]
		isChecked := len(ops) > 0 && (!options.HasOnlyKey || key == options.OnlyKey)
		if !isChecked || candidate.Untested[key] || candidate.Contradicting[key] || c.Options.IsOutOfTime() {
			continue
		}
		if len(ops) < s.View.N { // otherwise the check of the whole history has shown that the key is hard
			if _, isHard := try(key, len(ops), c.Definitions.Oracles); !isHard {
				continue
			}
		}
		if isEasy, _ := try(key, len(ops), nil); isEasy {
			delete(candidate.Confirming, key)
			candidate.Untested[key] = true
			candidate.Undecided = true
		}
	}
}
