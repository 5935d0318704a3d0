// Package pinyon checks a recorded history against a model and a consistency
// level. The pinyon command is built on it, so both give the same verdict.
//
//	r, err := pinyon.CheckFile(ctx, "history.edn", pinyon.Options{Model: "cas-register"})
//	r, err := pinyon.Check(ctx, h, models.Register(history.Int(0)), pinyon.Options{})
//	if r.Kind != pinyon.Consistent { t.Error(r) } // prints the explanation
//
// Each setting comes from the first of these that has it: the [Options], the
// history's header, the file format's defaults, the model's defaults. If none has
// a model, it is inferred from the operations, with a notice.
//
// An error means that there is no verdict. The [Result] is then Unknown, never
// nil, so a forgotten error check cannot pass a test.
package pinyon

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"pinyon/consistency"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/spec"
	"pinyon/models"
)

// Kind is a verdict. Only Consistent is a pass.
type Kind = spec.Kind

// The verdicts.
const (
	Consistent = spec.Consistent // the level allows the history
	Violation  = spec.Violation  // it does not
	Unknown    = spec.Unknown    // undecided, e.g. because a budget ran out
	Vacuous    = spec.Vacuous    // nothing was checked
)

// Result is the outcome of a check.
type Result struct {
	Kind Kind
	// Report has the full verdict and the history as it was checked. Pass it to
	// package report for other output formats.
	Report report.Input
	// Definitions are the model, level and oracles that were used.
	Definitions Definitions

	ignored []string // Options.Ignore
	partial bool     // some keys may not have been checked

	findings []models.Finding // of an analysis

	inferred, async bool // nobody named the model; Options.Async
}

// String explains the verdict as pinyon check does.
func (r *Result) String() string {
	if r.Report.Err != nil {
		return "no verdict: " + r.Report.Err.Error()
	}
	if r.Report.Verdict == nil {
		return "no verdict"
	}
	var b strings.Builder
	if err := report.Text(&b, &r.Report, report.Options{}); err != nil {
		return r.Kind.String() + ": " + err.Error()
	}
	return strings.TrimSuffix(b.String(), "\n")
}

// CheckFile checks the history at path: a file in any supported format, the
// folder of a run, or "-" for standard input.
func CheckFile(ctx context.Context, path string, o Options) (*Result, error) {
	return check(o.title(path), &o, func(r *Result) error {
		l, err := load(ctx, path, &o)
		if err != nil {
			return err
		}
		r.Report.Format, r.Report.Import, r.Report.Notices = l.report.Format, l.report.Lines(), l.notices()
		if err := r.recorded(ctx, l, &o); err != nil {
			return err
		}
		r.compareResults(l.report, &o)
		return r.checkWatches(ctx, path, l, &o)
	})
}

// CheckRaw is CheckFile for a history that is already in memory. It applies the
// options to h in place. Options for parsing a file are an error.
func CheckRaw(ctx context.Context, h *history.Raw, o Options) (*Result, error) {
	if h == nil {
		return check("", &o, nilHistory)
	}
	return check(h.Path, &o, func(r *Result) error {
		if err := unsupported("a history in memory", o.parsing()); err != nil {
			return err
		}
		l, err := prepare(h, &importers.Report{Format: h.Format, Defaults: formatDefaults(h.Format)}, &o)
		if err != nil {
			return err
		}
		r.Report.Format = h.Format
		return r.recorded(ctx, l, &o)
	})
}

// Check checks a typed history against a Go model, which replaces the header's
// model and initial value. It does not modify h. Options for parsing a file or
// for decoding its values are an error.
func Check[S, In, Out any](ctx context.Context, h *history.Of[In, Out], m spec.Model[S, In, Out], o Options) (*Result, error) {
	if h == nil {
		return check("", &o, nilHistory)
	}
	return check(h.Path, &o, func(r *Result) (err error) {
		if err := unsupported("a typed history", append(o.parsing(), o.decoding(&h.Header)...)); err != nil {
			return err
		}
		own, m := *h, byContent(m)
		own.Header.Model, own.Header.Initial = "", history.Absent
		r.Report.Rules = o.settle(&own.About, importers.Defaults{})
		if r.Definitions, err = o.Resolve(&own.About); err != nil {
			return err
		}
		view, err := history.ValidView(&own)
		if err != nil {
			return err
		}
		s, err := spec.EraseView(&own, view, m)
		if err != nil {
			return err
		}
		if err := r.decide(ctx, s, &o); err != nil {
			return err
		}
		r.Report.Rules.Initial, r.Report.Recording = initialText(s, history.Absent), typedRecording(&own, view, m)
		r.require(&o, typedCalls[In, Out]{h.Ops, m.Text}, &h.About)
		return nil
	})
}

func nilHistory(*Result) error { return malformedf("the history is nil") }

// check validates o, runs fill and turns what it leaves into a Result.
func check(path string, o *Options, fill func(*Result) error) (r *Result, err error) {
	r = &Result{Kind: Unknown, ignored: o.Ignore, async: o.Async, partial: o.Key != nil || o.FailFast}
	r.Report.Path = cmp.Or(path, "history")
	r.Report.Budget = report.Budget{Time: max(0, cmp.Or(o.Budget, consistency.DefaultTimeout)), States: o.MaxStates, Memory: o.MaxMemory}
	if o.Definitions, err = o.Resolve(nil); err == nil {
		err = guarded(func() error { return fill(r) })
	}
	if err != nil {
		r.Report.Subject, r.Report.Verdict, r.Report.Err = nil, nil, classify(err)
		return r, r.Report.Err
	}
	r.noteNoWrites()
	if h := r.Report.Raw; h != nil {
		r.require(o, h, &h.About)
	}
	r.Kind = r.Report.Verdict.Kind
	return r, nil
}

// recorded checks a history of recorded values.
func (r *Result) recorded(ctx context.Context, l *loaded, o *Options) (err error) {
	r.Report.Raw, r.Report.Rules = l.raw, l.rules
	defer func() { r.Report.Recording.Restart = r.restart(l, *o) }()
	inferred, err := l.infer(o)
	if err != nil {
		return err
	}
	if r.Definitions, err = o.Resolve(&l.raw.About); err != nil {
		return err
	}
	r.Report.Notices, r.inferred = slices.Concat(r.Report.Notices, inferred, l.adoptHints(r.Definitions.Oracles)), l.inferred
	if a, ok := r.Definitions.analysis(); ok {
		if err := a.CanStart(l.raw); err != nil {
			return err
		}
		return r.analyse(a, o)
	}
	s, model, err := l.bindKey(r.Definitions.Model, o)
	if err != nil {
		return err
	}
	r.Report.Rules.Initial = initialText(s, l.raw.Header.Initial)
	if l.raw.Header.InitialUnknown {
		r.Report.Rules.Initial = "unknown"
	}
	r.Report.Recording = rawRecording(l.raw, model)
	if err := r.decide(ctx, s, o); err != nil {
		return err
	}
	return r.misnumberedLog()
}

// decide runs the engine on a history that has its model.
func (r *Result) decide(ctx context.Context, s *spec.Subject, o *Options) error {
	in, d := &r.Report, &r.Definitions
	in.Notices = append(in.Notices, d.fitDefaultLevel(s)...)
	in.Subject, in.Level, in.CheckedLevel = s, d.Level.Name, d.Level
	for _, oracle := range d.Oracles {
		in.Oracles, in.CheckedOracles = append(in.Oracles, oracle.Name), append(in.CheckedOracles, oracle)
	}
	opts, err := o.engine(s.View, in.CheckedOracles)
	if err != nil {
		return err
	}
	if in.Verdict, err = consistency.CheckSubject(ctx, s, d.Level, opts); err == nil && o.Level == allLevels {
		opts.Progress = nil
		in.Ladder, err = consistency.Climb(ctx, s, opts)
	}
	if err == nil && o.Anomalies {
		in.Census, err = consistency.CountAnomalies(ctx, s, d.Level, opts)
	}
	return located(in.Path, err)
}
