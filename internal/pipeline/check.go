package pipeline

// This file has the entry points of a check, and runs its stages in order: read, interpret, decide, reconsider,
// and explain. File and Raw take a history and Options, and return a Result: the verdict with everything that
// is needed to report it. Package pinyon and package follow call them.

import (
	"cmp"
	"context"
	"strings"
	"time"

	"pinyon/consistency"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline/decide"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/explain"
	"pinyon/internal/pipeline/internal/coverage"
	"pinyon/internal/pipeline/internal/require"
	"pinyon/internal/pipeline/interpret"
	"pinyon/internal/pipeline/reconsider"
	"pinyon/internal/pipeline/settings"
)

// These are what the callers of this package give and get.
type (
	Options = settings.Options
	Result  = decide.Result
	Details = decide.Details
)

// File checks the history at path. It implements pinyon.CheckFile. The Result is never nil, and also has the
// error.
func File(ctx context.Context, path string, o Options) (*Result, error) {
	isChecked := false
	r, err := check(ctx, o.Title(path), &o, func(r *Result) error {
		if err := settings.FromFile.Refuse(&o, nil); err != nil {
			return err
		}
		o.SeeksViolation = true
		o.TriesUnits = o.CanReadAgain(path)
		input, err := interpret.Load(ctx, path, &o)
		if err != nil {
			return withDraft(ctx, path, o, err)
		}
		r.Report.Format = input.Imported.Format
		r.Report.Import = input.Imported.Lines()
		r.Report.AddRemarks(input.Notices()...)
		if err := runStages(ctx, r, path, input, &o); err != nil {
			return withRestOfMapping(ctx, path, o, err)
		}
		isChecked = true
		// The output of etcd's robustness tests also records watches, which need a check of their own.
		return checkWatches(ctx, r, path, input, &o)
	})
	if isChecked && err != nil { // the verdict depends on a question, which the mapping may answer
		err = fail(r, withRestOfMapping(ctx, path, o, err))
	}
	return r, err
}

// runStages takes a history that has been read and interpreted through the remaining stages. path is "" for a history
// in memory.
func runStages(ctx context.Context, r *Result, path string, input *interpret.Input, o *Options) (err error) {
	defer func() { err = explain.ReportUnknownOperations(r, input, o, err) }()
	o.Started = time.Now()
	c := &decide.Check{Result: *r, Path: path, Input: input, Options: o}
	err = runSharedStages(ctx, c)
	*r = c.Result
	if path != "" {
		// The beginning of an endless run may have been dropped, which changes the result or the error.
		err = explain.AdaptToTruncation(r, path, input, err)
	}
	if err != nil {
		return err
	}
	input = c.Input // an alternative may have replaced it
	// A larger budget might still find a violation, which would take the place of this error.
	v := r.Report.Verdict
	if input.DisputedResult != nil && v.Kind != spec.Violation && reconsider.LimitThatRanOut(v) == "" {
		return input.DisputedResult
	}
	explain.Input(r, input, o)
	return nil
}

// runSharedStages runs the stages that recorded and typed histories have in common.
func runSharedStages(ctx context.Context, c *decide.Check) error {
	if err := decide.Verdict(ctx, c, reconsider.ChooseOracles); err != nil {
		return err
	}
	if err := reconsider.Verdict(ctx, c); err != nil {
		return err
	}
	return explain.Measure(ctx, c)
}

// Raw checks a history in memory, to which it applies the options in place.
func Raw(ctx context.Context, h *history.Raw, o Options) (*Result, error) {
	if h == nil {
		return check(ctx, "", &o, nilHistory)
	}
	return check(ctx, h.Path, &o, func(r *Result) error {
		// Refuse the options that apply only to files. Prepare then chooses and applies the reading rules.
		if err := settings.FromMemory.Refuse(&o, &h.Header); err != nil {
			return err
		}
		o.SeeksViolation = true
		imported := &importers.Report{Format: h.Format, Defaults: interpret.FormatDefaults(h.Format)}
		input, err := interpret.Prepare(h, imported, &o)
		if err != nil {
			return err
		}
		r.Report.Format = h.Format
		return runStages(ctx, r, "", input, &o)
	})
}

// nilHistory is the whole work of a check whose history is nil.
func nilHistory(*Result) error { return errs.Malformedf("the history is nil") }

// Failed returns the Result of a check of path that ended in err.
func Failed(path string, err error) (*Result, error) {
	return check(context.Background(), path, &Options{}, func(*Result) error { return err })
}

// check is the frame of every check. It validates o and loads the definitions that o names. Then it calls fill,
// which must set Report.Verdict or return an error, and applies the last tests to a pass: its lost writes, how
// much it has tested, Options.Require, and its warnings.
func check(ctx context.Context, path string, o *Options, fill func(*Result) error) (r *Result, err error) {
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
		err = spec.Guarded(func() error {
			if err := fill(r); err != nil {
				return err
			}
			explain.LostWrites(ctx, r, o)
			return nil
		})
	}
	if err = r.Definitions.Settle(err); err != nil {
		return r, fail(r, err)
	}
	recommendKeysOnDemand(&r.Report) // before Assess, whose steps a time limit ends
	if h := r.Report.Raw; h != nil {
		// The operations count as they were recorded, before the model split any (Raw.Whole).
		r.Calls = h.Whole()
		r.About = &h.Whole().About
	}
	coverage.Assess(ctx, &r.Report, r.Calls, o)
	require.Apply(o.Require, r.Report.Verdict, r.Calls, r.About)
	r.Kind = r.Report.Verdict.Kind
	if o.IsPart {
		return r, nil
	}
	return r, Settle(r, o.Policy())
}

// Explain returns the text that pinyon check prints for a result: its warnings, the verdict and the explanation.
func Explain(rep *report.Input) string {
	if rep.Err != nil {
		return "no verdict: " + rep.Err.Error()
	}
	if rep.Verdict == nil {
		return "no verdict"
	}
	var b strings.Builder
	for _, line := range rep.WarningLines() {
		b.WriteString(line + "\n")
	}
	if err := report.Text(&b, rep, report.Options{}); err != nil {
		return rep.Verdict.Kind.String() + ": " + err.Error()
	}
	return strings.TrimSuffix(b.String(), "\n")
}
