package pipeline

// This file is the stage that reaches a verdict under one reading of the history. It completes the definitions, binds
// the history to its model, and runs the engine. decide_analysis.go runs an analysis instead.

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/internal/infer"
	"pinyon/models"
)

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
		return r.analyse(a, input, o)
	}
	return r.decideWithVariant(ctx, input, o)
}

// decideWithModel binds the history to the model of r, and runs the engine.
func (r *Result) decideWithModel(ctx context.Context, input *Input, o *Options) error {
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
	if err := r.runEngine(ctx, input, s, o); err != nil {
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
	r.KeyedByField = o.Parse.Keyed == keyedByField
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

// settleLevel adapts the default level to s. h is the header of the history.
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
}

// runEngine checks s at the chosen level, and then does the extra work that the options ask for: all levels, the
// count of anomalies, and the measurement of staleness.
func (r *Result) runEngine(ctx context.Context, input *Input, s *spec.Subject, o *Options) error {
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
	if err == nil && len(opts.Oracles) > 0 && len(rep.Verdict.Oracles) == 0 {
		// The level has no use for them, as the verdict says. The list is empty but not nil, as after --oracle none.
		d.Oracles = d.Oracles[:0:0]
		opts.Oracles = nil
		rep.Oracles = nil
		rep.CheckedOracles = nil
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
		rep.Ladder, err = r.climb(ctx, input, o, opts)
	}
	if err == nil {
		r.showRewritesAsWrites()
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

// showRewritesAsWrites gives explanations and measurements the writes that the check had: the oracles may count some
// operations as writes that the model calls reads.
func (r *Result) showRewritesAsWrites() {
	rep := &r.Report
	if v := order.WithNumberedRewrites(rep.Subject.View, rep.CheckedOracles); v != rep.Subject.View {
		rep.UnhintedSubject = rep.Subject
		rep.Subject = new(*rep.Subject)
		rep.Subject.View = v
	}
}

// announceViolation passes a violation to o.ViolationFound, if the options ask for work that will delay the
// result. A pass is not announced, because it may still turn out to be vacuous.
func (o *Options) announceViolation(v *spec.Verdict) {
	hasMoreWork := o.Anomalies || o.Staleness || o.Level == definitions.AllLevels
	if hasMoreWork && v.Kind == spec.Violation && o.ViolationFound != nil {
		o.ViolationFound(v)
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

// KnownStart binds the history of r again, from the model's own initial state in place of an unknown one.
func (r *Result) KnownStart() (*spec.Subject, error) {
	h := *r.Report.Raw
	h.Header.InitialUnknown = false
	return r.Definitions.Model.Bind(&h, modelOptions(&h))
}

// NoModel is the model of an empty history that names none.
const NoModel = "none"

// Bind lets the model e decode the history. If the model splits operations that span keys, such as a listing, Raw
// is replaced with the history of the pieces. An empty history needs no model, since it is vacuous under any.
func (input *Input) Bind(e models.Entry, o *Options) (*spec.Subject, error) {
	if e.Bind == nil && input.Raw.Len() == 0 {
		// A mix of no models can bind an empty history.
		s, err := models.Mixed().Bind(input.Raw, models.Options{})
		if err == nil {
			s.Model = NoModel
		}
		return s, err
	}
	if e.Bind == nil {
		return nil, errs.Usagef("%s: %w; choose one with --model", input.Raw.Path, infer.ErrNoModel)
	}
	// Spread does that splitting, and otherwise returns the history as it is.
	h, err := e.Spread(input.Raw, input.decodingOptions())
	if err != nil {
		return nil, err
	}
	input.Raw = h
	s, err := e.Bind(input.Raw, o.withBudget(input.decodingOptions()))
	// Initial marks an error about the initial value, which here came from the flag.
	if bad, ok := errors.AsType[*history.Error](err); ok && bad.Initial && o.Init != history.Absent {
		return nil, errs.Usagef("--init %q: %w", history.Readable(o.Init.Text()), err)
	}
	return s, err
}

// modelOptions returns the reading rules of h that a model needs. The rule nil-read is left to the model if it is
// only a default, and the history may be that of a set (NilReadAssumed).
func modelOptions(h *history.Raw) models.Options {
	if h.Header.NilReadAssumed {
		return models.Options{Initial: h.Header.Initial}
	}
	return models.Options{Initial: h.Header.Initial, NilRead: h.Header.NilRead}
}

// initialText describes the initial value for the report: the given one, or else the model's initial state.
func initialText(s *spec.Subject, given history.Value) string {
	switch {
	case given != history.Absent:
		return given.Text()
	// There is no key to ask about, or the keys have different models.
	case len(s.View.KeyName) == 0 || s.ModelOf != nil:
		return "the model's"
	}
	m := s.Machine(context.Background(), s.View, false)
	// Init(0) is the initial state of the first key.
	return spec.DescribeState(m, m.Init(0))
}
