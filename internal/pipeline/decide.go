package pipeline

// This file is the stage that reaches a verdict under one reading of the history. It completes the definitions, binds
// the history to its model, and runs the engine. decide_analysis.go runs an analysis instead.

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"sync"
	"time"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/allowance"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/internal/infer"
	guessed "pinyon/internal/reading"
	"pinyon/internal/remark"
	"pinyon/models"
)

// answer is what the stages of a check hand on: the Result so far, and all that it takes to ask the question again.
type answer struct {
	Result
	path      string // "" for a history in memory
	input     *Input // nil for a history of Go values
	options   *Options
	undecided *Result       // before decide
	unbound   *Result       // before a model was bound
	subject   *spec.Subject // as the engine gets it
	// allowance is shared with all answers that are derived from this one.
	allowance *allowance.Allowance

	// measuringOracles are for measuring staleness: those of the verdict, or else a guess.
	measuringOracles []order.Oracle
	guesses          []guessed.Guess // about the recording, if they may have decided the verdict
	// These do their work when they are first called.
	oracleGuess func() *OracleGuess
	designs     func() *storeDesigns
}

// Decide checks a history that has been read, and fills in r, except for r.Kind. If a request ran twice, it changes the
// input so that it has both runs.
func (r *Result) Decide(ctx context.Context, input *Input, o *Options) error {
	a, err := answer{Result: *r, input: input, options: o}.decide(ctx)
	if err == nil {
		a, err = requestRanTwice().try(ctx, a)
		*input = *a.input
	}
	*r = a.Result
	return err
}

// decide completes the definitions from the header or by inference, binds the model, and runs the engine or the
// analysis.
func (a answer) decide(ctx context.Context) (answer, error) {
	if a.allowance == nil { // a repeated check stays on the clock of the first
		a.options.started = time.Now()
	}
	a.undecided = new(a.Result)
	if err := a.define(ctx, a.input, a.options); err != nil {
		return a, err
	}
	model := a.Definitions.Model
	if analysis, ok := model.Analysis(); ok {
		if err := a.analyse(analysis, a.input, a.options); err != nil {
			return a, err
		}
		a.subject = a.Report.Subject
		return a.withAllowance(), nil
	}
	a.unbound = new(a.Result)
	if variant, ok := variantOf(model, forStaleReads); ok && prefersVariant(a.Definitions.Level, a.Definitions.Oracles) {
		if decided, err := a.decideWithModel(ctx, variant); !errors.Is(err, consistency.ErrLearns) {
			return decided, err
		}
	}
	return a.decideWithModel(ctx, model)
}

func (a answer) decideWithModel(ctx context.Context, model models.Entry) (answer, error) {
	a, err := a.bindAndCheck(ctx, model)
	if err == nil {
		a, err = a.measure(ctx)
	}
	if err != nil {
		return a, err
	}
	// A violation may show only that the model was the wrong choice.
	return a, a.unsuitedModelError()
}

// bindAndCheck lets the model decode the history, and reaches the verdict.
func (a answer) bindAndCheck(ctx context.Context, model models.Entry) (_ answer, err error) {
	a.Definitions.Model = model
	if a.bound, err = a.bind(a.input, a.options); err != nil {
		return a, err
	}
	a.guesser = a.bound.Guesses
	a.subject = a.bound
	// Package follow starts the keys in the states that discarded operations left.
	if a.options.Resume != nil {
		a.subject = a.options.Resume(a.bound)
	}
	a.settleLevel(a.subject, &a.input.Raw.Header, a.options)
	return a.reachVerdict(ctx)
}

// define completes the definitions from the header or by inference.
func (r *Result) define(ctx context.Context, input *Input, o *Options) error {
	r.Report.Raw = input.Raw
	r.Report.Rules = input.rules
	r.Answers = input.answers
	r.KeyedByField = o.Parse.Keyed == keyedByField
	o.Parse.Context = ctx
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
	r.Report.AddNotices(inferred...)
	remark.HintRenamed.Note(&r.Report, input.AdoptHints(r.Definitions.Oracles)...)
	remark.RefusalsDropped.Note(&r.Report, input.DropRefusals(r.Definitions.Level, o)...)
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
		rep.DropNotices(remark.DefaultLevel.IsNotice)
		remark.InferredSetting.Note(rep, "the history has no real-time order, so the level is "+name+
			" instead of the default, linearizable; use --level to choose another")
	}
}

// reachVerdict checks the subject, and then tries the alternatives that may take the place of that verdict.
func (a answer) reachVerdict(ctx context.Context) (answer, error) {
	// At the level max-staleness, a guessed oracle also joins the Definitions.
	a.oracleGuess = lazyGuess(ctx, a.subject, a.options)
	a.measuringOracles = a.stalenessOracles(a.subject, a.options, a.oracleGuess)
	a.decodingTime = time.Since(a.options.started)
	started := time.Now()
	isUsersQuestion := a.allowance == nil
	a, err := a.firstCheck(ctx)
	if err != nil {
		return a, err
	}
	a, err = a.tryAlternatives(ctx, true /* mayBeAdopted */)
	if _, bounded := a.Definitions.Level.StalenessBound(); bounded && a.Guess != nil && a.Guess.ranOut != "" {
		a = a.withhold("the hints are used in another way", "name an oracle with --oracle, or pass --oracle none", a.Guess.ranOut)
	}
	a.Report.Verdict.Elapsed = time.Since(started)
	if isUsersQuestion {
		a.allowance.Settle()
	}
	return a, err
}

// firstCheck is runEngine, and prepares for checking again.
func (a answer) firstCheck(ctx context.Context) (answer, error) {
	a, err := a.runEngine(ctx)
	if err != nil {
		return a, err
	}
	a = a.withAllowance()
	a.designs = sync.OnceValue(func() *storeDesigns { return a.findDesigns(ctx) })
	return a, nil
}

// withAllowance gives an answer that has a verdict its allowance, unless it shares that of an earlier check.
func (a answer) withAllowance() answer {
	if a.allowance == nil {
		a.allowance = new(allowance.After(a.subject, a.Report.Verdict))
	}
	return a
}

// runEngine checks the subject once, with the level and the oracles of the Definitions.
func (a answer) runEngine(ctx context.Context) (answer, error) {
	rep := &a.Report
	d := &a.Definitions
	rep.Subject = a.subject
	rep.Level = d.Level.Name
	rep.CheckedLevel = d.Level
	a.reportOracles()
	if len(d.Oracles) > 0 {
		a.measuringOracles = d.Oracles
	}
	opts, err := a.options.engineOptions(a.subject.View, rep.CheckedOracles)
	if err != nil {
		return a, err
	}
	opts.Timeout = a.options.timeLeft()
	if rep.Verdict, err = checkLevel(ctx, a.subject, d.Level, opts); err != nil {
		return a, errs.Located(rep.Path, err)
	}
	if len(d.Oracles) > 0 && len(rep.Verdict.Oracles) == 0 { // the level has no use for them, as the verdict says
		d.Oracles = noOracles
		a.reportOracles()
	}
	return a, nil
}

// reportOracles copies the oracles from the Definitions into the Report.
func (r *Result) reportOracles() {
	r.Report.Oracles = nil
	r.Report.CheckedOracles = nil
	for _, oracle := range r.Definitions.Oracles {
		r.Report.Oracles = append(r.Report.Oracles, oracle.Name)
		r.Report.CheckedOracles = append(r.Report.CheckedOracles, oracle)
	}
}

// measure adds the warnings about hints to a verdict, and does the extra work that the options ask for: all levels, the
// count of anomalies, and the measurement of staleness.
func (a answer) measure(ctx context.Context) (answer, error) {
	rep := &a.Report
	d := &a.Definitions
	o := a.options
	opts, err := o.engineOptions(a.subject.View, rep.CheckedOracles)
	if err != nil {
		return a, err
	}
	o.announceViolation(rep.Verdict)
	a.addWarnings(ctx, o, a.oracleGuess)
	// A muted check, which is asked only for its verdict, usually skips this warning. But this one is a window
	// of a growing history, whose warnings go into the final result.
	if o.Engine.Mute && o.EarlierGuess != nil && hintNames(a.subject.View.Hints) != "" {
		a.warnOfUnusedHints(ctx, a.oracleGuess)
	}
	// The checks of all levels and of anomalies can reuse this verdict (Known), if they would compute the same:
	// the level must be built in, and the algorithm (opts.Engine) must not be forced.
	builtIn := o.Definitions.Level.Name == "" && (d.Level.Name == "linearizable" || consistency.IsIsolation(d.Level.Name))
	if builtIn && cmp.Or(opts.Engine, "auto") == "auto" {
		opts.Known = rep.Verdict
	}
	if o.Level == definitions.AllLevels {
		// Climb checks the levels of the ladder. Each gets the whole time budget anew.
		opts.Progress = nil
		opts.Timeout = o.Engine.Timeout
		rep.Ladder, err = a.climb(ctx, a.input, o, opts)
	}
	if err == nil {
		a.showRewritesAsWrites()
		// The ladder has measured stale reads without hints. Measure them again with the oracles.
		err = a.remeasureAllLevels(ctx, opts, a.measuringOracles)
	}
	if err == nil && o.Anomalies {
		if rep.Ladder == nil {
			opts.Timeout = o.timeToCountAnomalies()
		}
		rep.Census, err = consistency.CountAnomalies(ctx, a.subject, d.Level, opts)
	}
	rep.Budget.Spent = time.Since(o.started)
	if err == nil {
		err = a.measureStaleness(ctx, o, opts, a.measuringOracles)
	}
	if err == nil && o.Anomalies {
		// Make sure that the census lists the kind of the anomaly that the report explains.
		addExplainedToCensus(ctx, rep)
	}
	return a, errs.Located(rep.Path, err)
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
	if err == nil && input.twoRuns != nil {
		input.forbidTwoRuns(s)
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
