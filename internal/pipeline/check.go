package pipeline

// This file has the entry points of a check, and runs its steps in order. File and Raw take a history and Options,
// and return a Result: the verdict with everything that is needed to report it. Package pinyon and package follow
// call them.

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"pinyon/consistency"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/internal/effects"
	"pinyon/internal/pipeline/internal/infer"
	"pinyon/internal/pipeline/internal/require"
	guessed "pinyon/internal/reading"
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
	Ignore   []string // Options.Ignore
	Answers  string   // what the options and the header state that results mean
	Async    bool     // Options.Parse.Async
	Partial  bool     // some keys may not have been checked
	Inferred bool     // nobody named the model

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

// File checks the history at path. It implements pinyon.CheckFile. The Result is never nil, and also has the
// error.
func File(ctx context.Context, path string, o Options) (*Result, error) {
	return check(o.Title(path), &o, func(r *Result) error {
		input, err := Load(ctx, path, &o)
		if err != nil {
			return withProposal(ctx, path, o, err)
		}
		r.Report.Format = input.imported.Format
		r.Report.Import = input.imported.Lines()
		r.Report.Notices = input.notices()
		// If the beginning of an endless run was dropped, adaptToTruncation adjusts the result or the error of
		// Decide.
		if err := r.adaptToTruncation(path, input, r.Decide(ctx, input, &o)); err != nil {
			return err
		}
		if err := r.tryOtherReadings(ctx, input, &o); err != nil {
			return err
		}
		// Add remarks: that the checker of the test that recorded the history disagrees, that a choice of the importer
		// may have decided the verdict, and that some reads were ignored.
		r.noteOriginalChecker(input.imported, &o)
		r.warnOfImport(input.imported)
		r.noteUncheckedReads(input.imported)
		// The output of etcd's robustness tests also records watches, which need a check of their own.
		return r.checkWatches(ctx, path, input, &o)
	})
}

// Raw checks a history in memory, to which it applies the options in place.
func Raw(ctx context.Context, h *history.Raw, o Options) (*Result, error) {
	if h == nil {
		return check("", &o, nilHistory)
	}
	return check(h.Path, &o, func(r *Result) error {
		// Refuse the options that apply only to files. prepare then chooses and applies the reading rules.
		if err := Unsupported("a history in memory", o.FileSettings()); err != nil {
			return err
		}
		input, err := prepare(h, &importers.Report{Format: h.Format, Defaults: formatDefaults(h.Format)}, &o)
		if err != nil {
			return err
		}
		r.Report.Format = h.Format
		if err := r.Decide(ctx, input, &o); err != nil {
			return err
		}
		return r.tryOtherReadings(ctx, input, &o)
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
	if o.Definitions, err = o.Resolve(nil); err == nil {
		err = errs.Guarded(func() error { return fill(r) })
	}
	if err != nil {
		r.Report.Subject = nil
		r.Report.Verdict = nil
		r.Report.Err = errs.Classify(err)
		return r, r.Report.Err
	}
	// A store that refuses every write passes trivially, which the report must point out.
	effects.NoteNoWrites(&r.Report)
	if h := r.Report.Raw; h != nil {
		// Requirements count the operations as they were recorded, before the model split any (Raw.Whole).
		require.Apply(o.Require, r.Report.Verdict, h.Whole(), &h.Whole().About)
	}
	r.Kind = r.Report.Verdict.Kind
	return r, nil
}

// Decide checks a history that has been read: it completes the definitions from the header or by inference, binds
// the model, and runs the engine or the analysis. It fills in r, except for r.Kind.
func (r *Result) Decide(ctx context.Context, input *Input, o *Options) error {
	// Recording holds the functions with which an explanation goes back to the history, and Restart is the one
	// that tries another initial value. This is deferred because the steps below replace the whole Recording.
	defer func() { r.Report.Recording.Restart = r.recheckFromInitial(input, *o) }()
	if err := r.define(ctx, input, o); err != nil {
		return err
	}
	if a, ok := r.Definitions.Model.Analysis(); ok {
		return r.analyse(a, o)
	}
	s, err := r.bind(input, o)
	if err != nil {
		return err
	}
	r.bound = s
	r.guesser = s.Guesses
	// Package follow starts the keys in the states that discarded operations left.
	if o.Resume != nil {
		s = o.Resume(s)
	}
	r.settleLevel(s, &input.Raw.Header, o)
	if err := r.runEngine(ctx, s, o); err != nil {
		return err
	}
	// A violation may show only that the model was the wrong choice.
	return r.unsuitedModelError()
}

// define starts the clock of the check, and completes the definitions from the header or by inference.
func (r *Result) define(ctx context.Context, input *Input, o *Options) error {
	r.Report.Raw = input.Raw
	r.Report.Rules = input.rules
	r.Answers = input.answers
	o.Parse.Context = ctx
	o.started = time.Now()
	// inferHeader adds the model, level and initial value that nobody named to the header. inferred has the
	// notices that say so.
	named := input.Raw.Header.Model
	inferred, rivals, err := input.inferHeader(o)
	if err != nil {
		return err
	}
	r.rivalModels = rivals
	if r.Definitions, err = o.Resolve(&input.Raw.About); err != nil {
		return err
	}
	// AdoptHints renames hints that are spelled differently than the oracles expect, and returns notices.
	r.Report.Notices = slices.Concat(r.Report.Notices, inferred, input.AdoptHints(r.Definitions.Oracles))
	r.Report.Notices = append(r.Report.Notices, input.DropRefusals(r.Definitions.Level, o)...)
	r.Inferred = input.Raw.Header.Model != named
	if a, ok := r.Definitions.Model.Analysis(); ok {
		// Some analyses cannot start from an unknown state.
		return a.CanStart(input.Raw)
	}
	return nil
}

// bind lets the model decode the history.
func (r *Result) bind(input *Input, o *Options) (*spec.Subject, error) {
	// Under --key, this tolerates other keys that the model cannot decode.
	s, model, err := input.bindForKey(r.Definitions.Model, o)
	if err != nil {
		return nil, err
	}
	r.Report.Raw = input.Raw // binding may have replaced it
	r.Report.Rules.Initial = initialText(s, input.Raw.Header.Initial)
	if input.Raw.Header.InitialUnknown {
		r.Report.Rules.Initial = "unknown"
	} else if model.Bind == nil && input.Raw.Header.Initial == history.Absent { // an empty history
		r.Report.Rules.Initial = "none"
	}
	r.Report.Recording = rawRecording(input.Raw, model)
	return s, nil
}

// settleLevel adapts the default level to s, and the oracles to the level. h is the header of the history.
func (r *Result) settleLevel(s *spec.Subject, h *history.Header, o *Options) {
	rep := &r.Report
	d := &r.Definitions
	// The default level requires real-time order. If the history has no times, use what is left of that level.
	if o.Definitions.Level.Name == "" && h.Level == "" && s.View.NoRealTime() {
		name := "sequential"
		if s.Transactional {
			name = "strong-session-serializable"
		}
		d.Level, _ = consistency.LookupLevel(name)
		rep.Notices = slices.DeleteFunc(rep.Notices, func(notice string) bool {
			return notice == infer.DefaultLevelNotice
		})
		rep.Notices = append(rep.Notices, "the history has no real-time order, so the level is "+name+
			" instead of the default, linearizable; use --level to choose another")
	}
	r.dropOraclesIfEventual()
}

// runEngine checks s at the chosen level, and then does the extra work that the options ask for: all levels, the
// count of anomalies, and the measurement of staleness.
func (r *Result) runEngine(ctx context.Context, s *spec.Subject, o *Options) error {
	rep := &r.Report
	d := &r.Definitions
	// Staleness is measured with the named oracles, or else with a guessed one, which at the level max-staleness
	// also joins d.Oracles. The guess is computed only when it is first asked for.
	guess := lazyGuess(ctx, s, o)
	measuringOracles := r.stalenessOracles(s, o, guess)
	rep.Subject = s
	rep.Level = d.Level.Name
	rep.CheckedLevel = d.Level
	for _, oracle := range d.Oracles {
		rep.Oracles = append(rep.Oracles, oracle.Name)
		rep.CheckedOracles = append(rep.CheckedOracles, oracle)
	}
	opts, err := o.engineOptions(s.View, rep.CheckedOracles)
	if err != nil {
		return err
	}
	r.decodingTime = time.Since(o.started)
	opts.Timeout = o.timeLeft()
	rep.Verdict, opts.Oracles, err = checkDesigns(ctx, s, d.Level, opts)
	if err == nil && len(opts.Oracles) > 0 {
		// All that follows is about the design under which the verdict was reached.
		d.Oracles = opts.Oracles
		rep.CheckedOracles = opts.Oracles
		measuringOracles = opts.Oracles
	}
	if err == nil {
		// Check again without a guessed oracle, if the verdict with it would mislead.
		if err := r.reconsiderGuess(ctx, o, opts); err != nil {
			return err
		}
		o.announceViolation(rep.Verdict)
		r.addWarnings(ctx, o, guess)
		// A muted check, which is asked only for its verdict, usually skips this warning. But this one is a window
		// of a growing history, whose warnings go into the final result.
		if o.Engine.Mute && o.EarlierGuess != nil {
			r.warnOfUnusedHints(ctx, guess)
		}
	}
	// The checks of all levels and of anomalies can reuse this verdict (Known), if they would compute the same:
	// the level must be built in, and the algorithm (opts.Engine) must not be forced.
	builtIn := o.Definitions.Level.Name == "" && (d.Level.Name == "linearizable" || consistency.IsIsolation(d.Level.Name))
	if builtIn && cmp.Or(opts.Engine, "auto") == "auto" {
		opts.Known = rep.Verdict
	}
	if err == nil && o.Level == definitions.AllLevels {
		// Climb checks the levels of the ladder. Each gets the whole time budget anew.
		opts.Progress = nil
		opts.Timeout = o.Engine.Timeout
		rep.Ladder, err = consistency.Climb(ctx, s, opts)
	}
	if err == nil {
		// The ladder has measured stale reads without hints. Measure them again with the oracles.
		err = r.remeasureAllLevels(ctx, opts, measuringOracles)
	}
	if err == nil && o.Anomalies {
		if rep.Ladder == nil {
			opts.Timeout = o.timeToCountAnomalies()
		}
		rep.Census, err = consistency.CountAnomalies(ctx, s, d.Level, opts)
	}
	rep.Budget.Spent = time.Since(o.started)
	if err == nil {
		err = r.measureStaleness(ctx, o, opts, measuringOracles)
	}
	if err == nil && o.Anomalies {
		// Make sure that the census lists the kind of the anomaly that the report explains.
		addExplainedToCensus(ctx, rep)
	}
	return errs.Located(rep.Path, err)
}

// announceViolation passes a violation to o.ViolationFound, if the options ask for work that will delay the
// result. A pass is not announced, because it may still turn out to be vacuous.
func (o *Options) announceViolation(v *spec.Verdict) {
	hasMoreWork := o.Anomalies || o.Staleness || o.Level == definitions.AllLevels
	if hasMoreWork && v.Kind == spec.Violation && o.ViolationFound != nil {
		o.ViolationFound(v)
	}
}

// dropOraclesIfEventual turns the oracles off at the level eventual, which takes none. The header of a run names the
// store's oracles whatever the level, so they are no reason to refuse the check.
func (r *Result) dropOraclesIfEventual() {
	if d := &r.Definitions; d.Level.IsEventual() && len(d.Oracles) > 0 {
		d.Oracles = d.Oracles[:0:0] // empty but not nil, as after --oracle none
		r.Report.Notices = append(r.Report.Notices,
			"level eventual does not depend on the order of operations, so no oracle was used")
	}
}

// checkLevel is consistency.CheckSubject, with an error in place of a violation that only shows that the level and
// an oracle do not go together. For example, a level may allow a stale read at its place in real time, while the
// oracle moves that read back to the state that it saw.
func checkLevel(
	ctx context.Context, s *spec.Subject, level consistency.Level, o consistency.Options,
) (*spec.Verdict, error) {
	v, err := consistency.CheckSubject(ctx, s, level, o)
	if err != nil {
		return nil, err
	}
	// Misplaced describes such a conflict, or is "".
	if why := level.Misplaced(s.View, v); why != "" {
		return nil, errs.Usagef("this history cannot be checked at level %s with oracle %s: %s",
			level.Name, strings.Join(v.Oracles, ", "), why)
	}
	return v, nil
}
