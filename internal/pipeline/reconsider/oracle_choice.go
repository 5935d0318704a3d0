package reconsider

// This file chooses the oracles for a bound on staleness and for --staleness. Both need to know which write each read
// saw. Where values repeat, only hints can tell, so if the user names no oracle, one is guessed (oracle_guess.go). It
// is dropped again where the verdict with it would mislead, or would be much harder to reach (oracle_cost.go).

import (
	"context"
	"sync"

	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/allowance"
	"pinyon/internal/pipeline/decide"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/hints"
	"pinyon/internal/pipeline/settings"
	"pinyon/internal/remark"
	"pinyon/internal/traits"
)

// ChooseOracles is the decide.OracleChooser of every check. Under a bound on staleness, a guessed oracle joins the
// Definitions.
func ChooseOracles(ctx context.Context, c *decide.Check) (runEngine func(context.Context) error) {
	guess := lazyGuess(ctx, c.Subject, c.Options)
	unchosen := c.Result
	choose := func() {
		c.Result = unchosen
		c.MeasuringOracles = stalenessOracles(&c.Result, c.Subject, c.Options, guess)
	}
	choose()
	isGuessInForce := c.Guess.Used() != nil && len(c.Definitions.Oracles) > 0
	mustKeepGuess := c.Options.Refuses(remark.InferredOracleUntested) // that warning comes with a dropped guess
	// A second check that has a limit on its work only gives advice.
	if !isGuessInForce || mustKeepGuess || traits.HasOptionalSteps(ctx) {
		return c.RunEngine
	}
	return func(ctx context.Context) error { return runWithoutCostlyGuess(ctx, c, choose) }
}

// lazyGuess returns a function that guesses an oracle for s on its first call, and remembers the result. Most
// checks never need the guess, which costs about as much as a check.
func lazyGuess(ctx context.Context, s *spec.Subject, o *settings.Options) func() *hints.OracleGuess {
	opts := o.Engine
	earlier := o.EarlierGuess
	opts.Timeout = o.TimeLeft()
	return sync.OnceValue(func() *hints.OracleGuess { return guessOracle(ctx, s, opts, earlier) })
}

// stalenessOracles returns the oracles for measuring staleness: those that were named, or else a
// guess. Under a bound on staleness, they are in force for the verdict too.
func stalenessOracles(
	r *decide.Result, s *spec.Subject, o *settings.Options, guess func() *hints.OracleGuess,
) []order.Oracle {
	d := &r.Definitions
	bounded := definitions.BoundsStaleness(d.Level)
	// Oracles is nil if none was named, and empty after --oracle none. An explanation may ask for the guess later.
	if d.Oracles == nil {
		r.Report.Staleness.Guess = new(func() []order.Oracle { return guess().Oracles() })
	}
	measured := o.Staleness || o.Level == definitions.AllLevels && !s.Transactional
	if d.Oracles != nil || !bounded && !measured {
		return d.Oracles
	}
	r.Guess = guess()
	hinted := r.Guess.Oracles()
	if !bounded && hinted != nil {
		remark.InferredOracle.Note(&r.Report, r.Guess.Used().MeasuringNotice())
	} else {
		remark.InferredOracle.Note(&r.Report, r.Guess.Notice(s.View.Hints))
	}
	if bounded && hinted != nil {
		// A proof must record on which keys the oracle was in force.
		r.OracleScope = r.Guess.Used().Scope()
		// Order across keys would make the other levels bound the lag of a whole replica, which nobody has asked for.
		if _, isPerKey := d.Level.StalenessBound(); !isPerKey {
			r.OracleScope.WithinKeys = true
		}
		d.Oracles = []order.Oracle{definitions.OracleScope{WithinKeys: r.OracleScope.WithinKeys}.Limit(hinted[0])}
	}
	return hinted
}

// withoutMisleadingGuess returns the change that drops a guessed oracle, where the verdict with it would mislead.
//
//   - An oracle that finds no hints makes a pass vacuous, which is right only if the user asked for
//     it. A guess finds none if --key selects a key on which it is not used.
//   - A violation is not believed if it needs a doubtful guess, such as one that several keys contradict;
//     Candidate.Doubt gives the reason. If the history passes without the guess, the result is an error that asks
//     the user to decide.
func withoutMisleadingGuess(_ context.Context, a answer) []change {
	c := a.Guess.Used()
	if c == nil || len(a.Report.CheckedOracles) == 0 {
		return nil
	}
	// EarlierGuess is set for a window of a growing history. There, later keys may still confirm the guess, so
	// package follow decides.
	if a.Report.Verdict.Kind == spec.Violation && (c.Doubt() == "" || a.Options.EarlierGuess != nil) {
		return nil
	}
	return []change{{
		oracles: noOracles, effort: allowance.Whole,
		condition: "the hints do not mean what oracle " + c.Oracle + " says",
		advice:    "if the store promises that order, pass --oracle " + c.Oracle + "; if not, pass --oracle none",
	}}
}

// dropGuess adopts the answer without the guessed oracle, unless a violation would vanish.
func dropGuess(_ context.Context, t trial) amendment {
	plain := t.other
	rep := &plain.Report
	c := plain.Guess.Used()
	doubted := t.first.Report.Verdict.Kind == spec.Violation
	if doubted && rep.Verdict.Kind != spec.Violation {
		return amendment{err: errs.Usagef("%s: the verdict depends on what the hints mean. "+
			"Oracle %s fits their names and shows a stale read, but %s. "+
			"If the store promises that order, pass --oracle %[2]s; if the hints mean something else, pass --oracle none",
			rep.Path, c.Oracle, c.Doubt())}
	}
	rep.DropRemarks(remark.InferredOracle.Is)
	if doubted && plain.Options.Staleness { // the measurements still use the guess
		remark.InferredOracle.Note(rep, c.MeasuringNotice())
		rep.Verdict.DropRemarks(remark.NoHintsUsed.Is)
	}
	plain.Definitions.Oracles = nil // the user has not declined them
	return amendment{adopt: &plain}
}
