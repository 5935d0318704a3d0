package reconsider

// This file leads a check from its question to its final verdict.

import (
	"context"
	"errors"
	"sync"
	"time"

	"pinyon/consistency"
	"pinyon/internal/allowance"
	"pinyon/internal/pipeline/decide"
	"pinyon/internal/pipeline/interpret"
	"pinyon/internal/pipeline/settings"
	guessed "pinyon/internal/reading"
	"pinyon/models"
)

// answer is a check that has a verdict, with all that it takes to ask its question again.
type answer struct {
	decide.Check
	undefined *decide.Result // before the definitions were completed
	unbound   *decide.Result // before a model was bound
	// allowance is shared with all answers that are derived from this one.
	allowance *allowance.Allowance
	guesses   []guessed.Guess // about the recording, if they may have decided the verdict
	// designs does its work when it is first called.
	designs func() *storeDesigns
}

// Verdict decides the check, and then tries all alternatives. It leaves the rest of the allowance to the explanations.
func Verdict(ctx context.Context, c *decide.Check) error {
	a, err := answer{Check: *c}.settle(ctx)
	defer func() { *c = a.Check }()
	if err != nil {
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
	a, err := answer{Check: decide.Check{Result: *r, Input: input, Options: o}}.settle(ctx)
	if err == nil {
		a, err = requestRanTwice().try(ctx, a)
		*input = *a.Input
	}
	*r = a.Result
	return err
}

// settle reaches the verdict under one reading of the history. It completes the definitions, and runs the analysis, or
// else the engine and the alternatives that may be adopted.
func (a answer) settle(ctx context.Context) (answer, error) {
	if a.Input == nil { // Go values come with their model
		return a.reachVerdict(ctx)
	}
	if a.allowance == nil { // a repeated check stays on the clock of the first
		a.Options.Started = time.Now()
	}
	a.undefined = new(a.Result)
	if err := a.Define(ctx); err != nil {
		return a, err
	}
	model := a.Definitions.Model
	if analysis, ok := model.Analysis(); ok {
		if err := a.Analyse(analysis); err != nil {
			return a, err
		}
		return a.withAllowance(), nil
	}
	a.unbound = new(a.Result)
	if variant, ok := variantOf(model, forStaleReads); ok && prefersVariant(a.Definitions.Level, a.Definitions.Oracles) {
		if settled, err := a.settleWithModel(ctx, variant); !errors.Is(err, consistency.ErrLearns) {
			return settled, err
		}
	}
	return a.settleWithModel(ctx, model)
}

func (a answer) settleWithModel(ctx context.Context, model models.Entry) (answer, error) {
	a.Definitions.Model = model
	if err := a.Bind(); err != nil {
		return a, err
	}
	a, err := a.reachVerdict(ctx)
	if err != nil {
		return a, err
	}
	// A violation may show only that the model was the wrong choice.
	return a, a.UnsuitedModelError()
}

// reachVerdict checks the subject, and then tries the alternatives that may take the place of that verdict.
func (a answer) reachVerdict(ctx context.Context) (answer, error) {
	// At the level max-staleness, a guessed oracle also joins the Definitions.
	a.GuessOracle = lazyGuess(ctx, a.Subject, a.Options)
	a.MeasuringOracles = stalenessOracles(&a.Result, a.Subject, a.Options, a.GuessOracle)
	a.DecodingTime = time.Since(a.Options.Started)
	started := time.Now()
	isUsersQuestion := a.allowance == nil
	a, err := a.firstCheck(ctx)
	if err != nil {
		return a, err
	}
	a, err = a.tryAlternatives(ctx, true /* mayBeAdopted */)
	if _, bounded := a.Definitions.Level.StalenessBound(); bounded && a.Guess != nil && a.Guess.RanOut != "" {
		const advice = "name an oracle with --oracle, or pass --oracle none"
		a = a.withhold("the hints are used in another way", advice, a.Guess.RanOut)
	}
	a.Report.Verdict.Elapsed = time.Since(started)
	if isUsersQuestion {
		a.allowance.Settle()
	}
	return a, err
}

// firstCheck is RunEngine, and prepares for checking again.
func (a answer) firstCheck(ctx context.Context) (answer, error) {
	if err := a.RunEngine(ctx); err != nil {
		return a, err
	}
	a = a.withAllowance()
	a.designs = sync.OnceValue(func() *storeDesigns { return a.findDesigns(ctx) })
	return a, nil
}

// withAllowance gives an answer that has a verdict its allowance, unless it shares that of an earlier check.
func (a answer) withAllowance() answer {
	if a.allowance == nil {
		a.allowance = new(allowance.After(a.Subject, a.Report.Verdict))
	}
	return a
}
