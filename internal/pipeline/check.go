package pipeline

// This file has the entry points of a check, and runs its stages in order: read, interpret, decide, reconsider,
// and explain. File and Raw take a history and Options, and return a Result: the verdict with everything that
// is needed to report it. Package pinyon and package follow call them.

import (
	"cmp"
	"context"
	"time"

	"pinyon/consistency"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/internal/effects"
	"pinyon/internal/pipeline/internal/require"
	guessed "pinyon/internal/reading"
	"pinyon/internal/remark"
	"pinyon/models"
)

// Result is the outcome of a check.
type Result struct {
	Kind        spec.Kind       // the verdict; Unknown after an error
	Report      report.Input    // the details, or the error
	Definitions definitions.Set // the model, level and oracles that were used
	Details
}

// Details are what a Result holds beyond the fields of pinyon.Result. Most are needed to write a proof.
type Details struct {
	Ignore  []string // Options.Ignore
	Answers string   // what the options and the header state that results mean
	// KeyedByField says that the option Keyed took the keys from the field key.
	KeyedByField bool
	Async        bool // Options.Parse.Async
	Partial      bool // some keys may not have been checked
	Inferred     bool // nobody named the model

	// Guess is the evidence about the oracles that fit the hint names. It is nil unless an oracle
	// was needed and none was named.
	Guess *OracleGuess
	// OracleScope is the part of the history on which a guessed oracle was in force.
	OracleScope definitions.OracleScope

	// Ambiguity is set for a violation in a window of a growing history, if another reading passes. It is the error
	// that the check of a finished history would give.
	Ambiguity error

	bound        *spec.Subject    // the history with its model, before Options.Resume
	guesser      guessed.Guesser  // of the model or the analysis; may be nil
	rivalModels  []string         // fit the history as well as the inferred model
	findings     []models.Finding // of an analysis
	decodingTime time.Duration    // how long it took to bind the history to its model
}

// File checks the history at path. It implements pinyon.CheckFile. The Result is never nil, and also has the
// error.
func File(ctx context.Context, path string, o Options) (*Result, error) {
	return check(o.Title(path), &o, func(r *Result) error {
		if err := fromFile.Refuse(&o, nil); err != nil {
			return err
		}
		o.seeksViolation = true
		o.triesUnits = o.canReadAgain(path)
		input, err := Load(ctx, path, &o)
		if err != nil {
			return withProposal(ctx, path, o, err)
		}
		r.Report.Format = input.imported.Format
		r.Report.Import = input.imported.Lines()
		remark.FileReading.Note(&r.Report, input.notices()...)
		if err := r.runStages(ctx, path, input, &o); err != nil {
			return withRestOfMapping(ctx, path, o, err)
		}
		// The output of etcd's robustness tests also records watches, which need a check of their own.
		return r.checkWatches(ctx, path, input, &o)
	})
}

// runStages takes a history that has been read and interpreted through the remaining stages. path is "" for a history
// in memory.
func (r *Result) runStages(ctx context.Context, path string, input *Input, o *Options) (err error) {
	defer func() { err = r.reportUnknownOperations(input, o, err) }()
	c := &Check{Result: *r, path: path, input: input, options: o}
	err = Verdict(ctx, c)
	if err == nil {
		err = c.measure(ctx)
	}
	*r = c.Result
	if path != "" {
		// The beginning of an endless run may have been dropped, which changes the result or the error.
		err = r.adaptToTruncation(path, input, err)
	}
	if err != nil {
		return err
	}
	input = c.input // an alternative may have replaced it
	// A larger budget might still find a violation, which would take the place of this error.
	if v := r.Report.Verdict; input.disputedResult != nil && v.Kind != spec.Violation && limitThatRanOut(v) == "" {
		return input.disputedResult
	}
	r.explainInput(input, o)
	return nil
}

// Raw checks a history in memory, to which it applies the options in place.
func Raw(ctx context.Context, h *history.Raw, o Options) (*Result, error) {
	if h == nil {
		return check("", &o, nilHistory)
	}
	return check(h.Path, &o, func(r *Result) error {
		// Refuse the options that apply only to files. prepare then chooses and applies the reading rules.
		if err := fromMemory.Refuse(&o, &h.Header); err != nil {
			return err
		}
		o.seeksViolation = true
		input, err := prepare(h, &importers.Report{Format: h.Format, Defaults: formatDefaults(h.Format)}, &o)
		if err != nil {
			return err
		}
		r.Report.Format = h.Format
		return r.runStages(ctx, "", input, &o)
	})
}

// nilHistory is the whole work of a check whose history is nil.
func nilHistory(*Result) error { return errs.Malformedf("the history is nil") }

// Failed returns the Result of a check of path that ended in err.
func Failed(path string, err error) (*Result, error) {
	return check(path, &Options{}, func(*Result) error { return err })
}

// check is the frame of every check. It validates o and loads the definitions that o names. Then it calls fill,
// which must set Report.Verdict or return an error, and applies the last tests to a pass: that some write took
// effect, and Options.Require.
func check(path string, o *Options, fill func(*Result) error) (r *Result, err error) {
	r = &Result{Kind: spec.Unknown, Details: Details{
		Ignore:  o.Ignore,
		Async:   o.Parse.Async,
		Partial: o.Key != nil || o.Engine.FailFast,
	}}
	r.Report.Path = cmp.Or(path, "history")
	r.Report.Budget = report.Budget{
		Time:   max(0, cmp.Or(o.Engine.Timeout, consistency.DefaultTimeout)),
		States: o.Engine.MaxStates,
		Memory: o.Engine.MaxMemory,
	}
	o.SearchAsRequired()
	if o.Definitions, err = o.Resolve(nil); err == nil {
		err = errs.Guarded(func() error { return fill(r) })
	}
	if err == nil {
		// A store that refuses every write passes trivially, which the report must point out.
		effects.NoteNoWrites(&r.Report)
	}
	if err = r.Definitions.Settle(err); err != nil {
		r.Report.Subject = nil
		r.Report.Verdict = nil
		r.Report.Err = errs.Classify(err)
		return r, r.Report.Err
	}
	r.Report.DoubtModel()
	if h := r.Report.Raw; h != nil {
		// Requirements count the operations as they were recorded, before the model split any (Raw.Whole).
		require.Apply(o.Require, o.Allow, r.Report.Verdict, h.Whole(), &h.Whole().About)
	}
	r.Kind = r.Report.Verdict.Kind
	return r, nil
}
