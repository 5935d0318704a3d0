package reconsider

import (
	"cmp"
	"context"
	"errors"
	"time"

	"pinyon/consistency"
	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/allowance"
	"pinyon/internal/pipeline/decide"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/interpret"
	"pinyon/internal/pipeline/settings"
	"pinyon/internal/remark"
	"pinyon/internal/traits"
	"pinyon/models"
)

// change is a difference between two questions. A zero field changes nothing.
type change struct {
	// These three go together in any way, and suit every history.
	level   *consistency.Level // see consistency.LookupLevel
	oracles []order.Oracle     // or noOracles
	subject *spec.Subject

	// Each of these two stands alone, and has the history decoded again. That does not apply to a history of Go values.
	model *models.Entry
	// edit gets copies of the input, with its header, and of the options. It must copy the operations before it changes
	// them. It may return errNotApplicable.
	edit func(*interpret.Input, *settings.Options) error

	// failure says why the change could not be made. The check then ends in that error.
	failure error
	// stricter is a verdict under oracles that allow no more than these. Its passing keys are not searched again.
	stricter *spec.Verdict
	effort   allowance.Effort // Brief by default
	// isExhaustive sets consistency.Options.Exhaustive.
	isExhaustive bool
	// needsEvidence says that the verdict may be reported, and so must come with all that an explanation needs.
	needsEvidence bool
	// purpose is shown to a user who has to wait. It completes "checking again, ".
	purpose string

	// A change whose effort is not metered can alter the exit status, and must say what to tell the user if it stays
	// undecided. condition completes "the history may pass if", and advice names the setting that would settle that.
	condition, advice string
	// isMoot may be nil. It reports whether a cheaper check shows that an undecided change cannot matter.
	isMoot func() bool

	// The rows of alternatives keep here what a change stands for, to word their warnings.
	design  []departure
	reading otherReading
	keys    keyReading
}

// noOracles is the value of change.oracles for a check without hints.
var noOracles = []order.Oracle{}

// errNotApplicable says that a history cannot be understood in the changed way.
var errNotApplicable = errors.New("the change does not apply to this history")

// checkAgain returns the answer to the question of a, with a change. It charges the allowance, and leaves a as it is.
// The verdict is unknown if there is an error, or if the allowance is spent.
func (a answer) checkAgain(ctx context.Context, c change) (answer, error) {
	other := a
	other.IsWithheld = false  // that was about the verdict of a
	if c.effort.IsMetered() { // a model program that fails must not cost the verdict
		ctx = traits.WithOptionalSteps(ctx)
	}
	check := func(ctx context.Context, maxStates int64) (*spec.Verdict, error) {
		if a.Options.IsOutOfTime() { // a short check would not notice, and might build on an earlier one that was cut short
			return &spec.Verdict{Kind: spec.Unknown, Parts: []spec.Part{{Kind: spec.Unknown, Budget: budget.Time}}}, nil
		}
		other.Options = forChange(*a.Options, c, maxStates)
		err := spec.Guarded(func() (err error) {
			other, err = other.decideChanged(ctx, c)
			return err
		})
		return other.Report.Verdict, err
	}
	verdict, err := a.allowance.Run(ctx, a.Subject, c.effort, check)
	if err != nil {
		verdict = &spec.Verdict{Kind: spec.Unknown}
	}
	other.Report.Verdict = verdict
	other.Options = a.Options
	return other, err
}

// decideChanged repeats the stages of a check from the first one that the change affects.
func (a answer) decideChanged(ctx context.Context, c change) (answer, error) {
	switch {
	case c.failure != nil:
		return a, c.failure
	case a.Input == nil && (c.edit != nil || c.model != nil):
		return a, errNotApplicable
	case c.edit != nil:
		return a.decideEdited(ctx, c)
	case c.model != nil:
		if err := decide.VerdictWithModel(ctx, &a.Check, *c.model, ChooseOracles); err != nil {
			return a, err
		}
		return a.adoptAlternatives(ctx)
	}
	a.Subject = cmp.Or(c.subject, a.Subject)
	if c.level != nil {
		a.Definitions.Level = *c.level
	}
	if c.oracles != nil {
		a.Definitions.Oracles = c.oracles
	}
	err := a.RunEngine(ctx)
	return a, err
}

func (a answer) decideEdited(ctx context.Context, c change) (answer, error) {
	o := a.Options
	if o.Resume != nil && a.Bound != nil && !c.needsEvidence {
		defer o.Resume(a.Bound) // package follow remembers the Subject that it was given last
	}
	edited := answer{
		Check:     decide.Check{Result: *a.Undefined, Path: a.Path, Input: new(*a.Input), Options: o},
		allowance: a.allowance,
	}
	edited.Input.Raw = new(*a.Input.Raw.Whole())
	o.Engine.FailFast = o.Engine.FailFast || !c.needsEvidence
	model := o.Model
	err := c.edit(edited.Input, o)
	if err == nil {
		edited, err = edited.settle(ctx)
	}
	err = errs.Classify(err)
	isModelRuledOut := o.Model != model && errors.Is(err, errs.ErrOptions)
	if isModelRuledOut || errors.Is(err, errs.ErrMalformed) {
		return a, errNotApplicable
	}
	if err == nil && edited.EndsTooEarly() { // that is no violation either
		edited.Report.Verdict.Kind = spec.Vacuous
	}
	return edited, err
}

// forChange returns the options for a second check, which may take so many states.
func forChange(o settings.Options, c change, maxStates int64) *settings.Options {
	if maxStates > 0 {
		o.Engine.MaxStates = min(maxStates, cmp.Or(o.Engine.MaxStates, maxStates))
	}
	if c.effort.IsMetered() {
		o.Engine.Workers = 1
		o.Engine.Progress = nil
	}
	o.Engine.Stricter = c.stricter
	o.Engine.Exhaustive = c.isExhaustive || o.Engine.Exhaustive && !c.effort.IsMetered()
	if c.isExhaustive { // the gaps decide whether the first verdict stands, whichever warnings the user allows
		o.Engine.ExhaustiveFor = func(code string) bool {
			return code == remark.GapsUnchecked.Code || o.Refuses(remark.KindOf(code))
		}
	}
	if show := o.Engine.Progress; show != nil {
		started := o.Started
		o.Engine.Progress = func(at consistency.Progress) {
			at.Elapsed = time.Since(started)
			at.Suspect = "" // it would be about another question
			at.Purpose = c.purpose
			show(at)
		}
	}
	if c.needsEvidence {
		return &o
	}
	if o.Level == definitions.AllLevels {
		o.Level = ""
	}
	o.Anomalies = false
	o.Staleness = false
	o.Engine.Mute = true
	return &o
}
