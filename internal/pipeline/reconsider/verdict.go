package reconsider

// This file leads a check from its first verdict to its final one.

import (
	"context"
	"sync"
	"time"

	"pinyon/internal/allowance"
	"pinyon/internal/pipeline/decide"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/interpret"
	"pinyon/internal/pipeline/settings"
	guessed "pinyon/internal/reading"
)

// answer is a check that has a verdict, with all that it takes to ask its question again.
type answer struct {
	decide.Check
	// allowance is shared with all answers that are derived from this one.
	allowance *allowance.Allowance
	guesses   []guessed.Guess // about the recording, if they may have decided the verdict
	// designs does its work when it is first called.
	designs func() *storeDesigns
}

// Verdict tries all alternatives to a check that package decide has answered. It leaves the rest of the allowance to
// the explanations.
func Verdict(ctx context.Context, c *decide.Check) error {
	a, err := answer{Check: *c}.adoptAlternatives(ctx)
	defer func() { *c = a.Check }()
	if err == nil {
		err = a.allowForIgnoredWrites()
	}
	if err != nil {
		return err
	}
	if a, err = a.askAboutUnusedFields(ctx); err != nil {
		return err
	}
	if a.Input != nil {
		a.guesses = openGuesses(&a.Result, a.Input, a.Options)
	}
	if a, err = a.tryAlternatives(ctx, false /* mayBeAdopted */); err != nil {
		return err
	}
	if a.Input != nil {
		a.warnOfGuesses()
	}
	if a.Input != nil && a.Input.DisputedResult == nil { // otherwise no initial value lets the history pass
		a.Report.Recording.Restart = a.recheckFromInitial()
	}
	a.Report.Recording.Allowance = *a.allowance
	return nil
}

// ForProof fills in r, except for r.Kind, but tries no other reading of the input, because a proof has settled that.
// If a request ran twice, it changes the input so that it has both runs.
func ForProof(ctx context.Context, r *decide.Result, input *interpret.Input, o *settings.Options) error {
	o.Started = time.Now()
	a, err := answer{Check: decide.Check{Result: *r, Input: input, Options: o}}.settle(ctx)
	if err == nil {
		a, err = requestRanTwice().try(ctx, a)
		*input = *a.Input
	}
	*r = a.Result
	return err
}

// settle reaches the verdict under one reading of the history.
func (a answer) settle(ctx context.Context) (answer, error) {
	if err := decide.Verdict(ctx, &a.Check, ChooseOracles); err != nil {
		return a, err
	}
	return a.adoptAlternatives(ctx)
}

// adoptAlternatives tries the alternatives that may take the place of the first verdict.
func (a answer) adoptAlternatives(ctx context.Context) (answer, error) {
	if _, isAnalysis := a.Definitions.Model.Analysis(); isAnalysis {
		return a.withAllowance(), nil
	}
	started := a.Options.Started.Add(a.DecodingTime) // when the engine began
	isUsersQuestion := a.allowance == nil
	a, err := a.withDesigns(ctx).tryAlternatives(ctx, true /* mayBeAdopted */)
	if definitions.BoundsStaleness(a.Definitions.Level) && a.Guess != nil && a.Guess.RanOut != "" {
		const advice = "name an oracle with --oracle, or pass --oracle none"
		a = a.withhold("the hints are used in another way", advice, a.Guess.RanOut)
	}
	a.Report.Verdict.Elapsed = time.Since(started)
	if isUsersQuestion {
		a.allowance.Settle()
	}
	if err != nil || a.Input == nil {
		return a, err
	}
	// A violation may show only that the model was the wrong choice.
	return a, a.UnsuitedModelError()
}

// withDesigns prepares a verdict of the engine for checking again.
func (a answer) withDesigns(ctx context.Context) answer {
	a = a.withAllowance()
	a.designs = sync.OnceValue(func() *storeDesigns { return a.findDesigns(ctx) })
	return a
}

// withAllowance gives an answer that has a verdict its allowance, unless it shares that of an earlier check.
func (a answer) withAllowance() answer {
	if a.allowance == nil {
		a.allowance = new(allowance.After(a.Subject, a.Report.Verdict))
	}
	return a
}
