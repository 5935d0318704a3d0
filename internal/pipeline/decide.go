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

// Check is one question about a history, with its Result so far. Each stage hands it to the next.
type Check struct {
	Result
	path    string // "" for a history in memory
	input   *Input // nil for a history of Go values
	options *Options
	subject *spec.Subject // as the engine gets it

	// measuringOracles are for measuring staleness: those of the verdict, or else a guess.
	measuringOracles []order.Oracle
	// guessOracle does its work when it is first called.
	guessOracle func() *OracleGuess
}

// answer is a check that has a verdict, with all that it takes to ask its question again.
type answer struct {
	Check
	undefined *Result // before the definitions were completed
	unbound   *Result // before a model was bound
	// allowance is shared with all answers that are derived from this one.
	allowance *allowance.Allowance
	guesses   []guessed.Guess // about the recording, if they may have decided the verdict
	// designs does its work when it is first called.
	designs func() *storeDesigns
}

// Verdict decides the check, and then tries all alternatives. It leaves the rest of the allowance to the explanations.
func Verdict(ctx context.Context, c *Check) error {
	a, err := answer{Check: *c}.settle(ctx)
	defer func() { *c = a.Check }()
	if err != nil {
		return err
	}
	if a.input != nil {
		a.guesses = a.openGuesses(a.input, a.options)
	}
	if a, err = a.tryAlternatives(ctx, false /* mayBeAdopted */); err != nil {
		return err
	}
	if a.input != nil {
		a.warnOfGuesses()
	}
	if a.input != nil && a.input.disputedResult == nil { // otherwise no initial value lets the history pass
		a.Report.Recording.Restart = a.recheckFromInitial()
	}
	a.Report.Recording.Allowance = *a.allowance
	return nil
}

// ForProof fills in r, except for r.Kind, but tries no other reading of the input, because a proof has settled that. If a
// request ran twice, it changes the input so that it has both runs.
func ForProof(ctx context.Context, r *Result, input *Input, o *Options) error {
	a, err := answer{Check: Check{Result: *r, input: input, options: o}}.settle(ctx)
	if err == nil {
		a, err = requestRanTwice().try(ctx, a)
		*input = *a.input
	}
	*r = a.Result
	return err
}

// settle reaches the verdict under one reading of the history. It completes the definitions, and runs the analysis, or
// else the engine and the alternatives that may be adopted.
func (a answer) settle(ctx context.Context) (answer, error) {
	if a.input == nil { // Go values come with their model
		return a.reachVerdict(ctx)
	}
	if a.allowance == nil { // a repeated check stays on the clock of the first
		a.options.started = time.Now()
	}
	a.undefined = new(a.Result)
	if err := a.define(ctx); err != nil {
		return a, err
	}
	model := a.Definitions.Model
	if analysis, ok := model.Analysis(); ok {
		if err := a.analyse(analysis); err != nil {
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
	if err := a.bind(); err != nil {
		return a, err
	}
	a, err := a.reachVerdict(ctx)
	if err != nil {
		return a, err
	}
	// A violation may show only that the model was the wrong choice.
	return a, a.unsuitedModelError()
}

// define completes the definitions from the header or by inference.
func (c *Check) define(ctx context.Context) error {
	input := c.input
	o := c.options
	c.Report.Raw = input.Raw
	c.Report.Rules = input.rules
	c.Answers = input.answers
	c.KeyedByField = o.Parse.Keyed == keyedByField
	o.Parse.Context = ctx
	// inferHeader adds the model, level and initial value that nobody named to the header. inferred has the
	// notices that say so.
	named := input.Raw.Header.Model
	inferred, rivals, err := input.inferHeader(o)
	if err != nil {
		return err
	}
	c.rivalModels = rivals
	if c.Definitions, err = o.Resolve(&input.Raw.About); err != nil {
		return err
	}
	c.Report.AddNotices(inferred...)
	remark.HintRenamed.Note(&c.Report, input.AdoptHints(c.Definitions.Oracles)...)
	remark.RefusalsDropped.Note(&c.Report, input.DropRefusals(c.Definitions.Level, o)...)
	c.Inferred = input.Raw.Header.Model != named
	return nil
}

// bind lets the model decode the history.
func (c *Check) bind() error {
	input := c.input
	o := c.options
	// Under --key, this tolerates other keys that the model cannot decode.
	s, model, err := input.bindForKey(c.Definitions.Model, o)
	if err != nil {
		return err
	}
	c.Report.Raw = input.Raw // binding may have replaced it
	c.Report.Rules.Initial = initialText(s, input.Raw.Header.Initial)
	if input.Raw.Header.InitialUnknown {
		c.Report.Rules.Initial = "unknown"
	} else if model.Bind == nil && input.Raw.Header.Initial == history.Absent { // an empty history
		c.Report.Rules.Initial = "none"
	}
	c.Report.Recording = rawRecording(input.Raw, model)
	c.bound = s
	c.guesser = s.Guesses
	c.subject = s
	// Package follow starts the keys in the states that discarded operations left.
	if o.Resume != nil {
		c.subject = o.Resume(s)
	}
	c.settleLevel(&input.Raw.Header)
	return nil
}

// settleLevel adapts the default level to the subject. h is the header of the history.
func (c *Check) settleLevel(h *history.Header) {
	s := c.subject
	rep := &c.Report
	d := &c.Definitions
	// The default level requires real-time order. If the history has no times, use what is left of that level.
	if c.options.Definitions.Level.Name == "" && h.Level == "" && s.View.NoRealTime() {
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
	a.guessOracle = lazyGuess(ctx, a.subject, a.options)
	a.measuringOracles = a.stalenessOracles(a.subject, a.options, a.guessOracle)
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
	if err := a.runEngine(ctx); err != nil {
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
func (c *Check) runEngine(ctx context.Context) error {
	rep := &c.Report
	d := &c.Definitions
	rep.Subject = c.subject
	rep.Level = d.Level.Name
	rep.CheckedLevel = d.Level
	c.reportOracles()
	if len(d.Oracles) > 0 {
		c.measuringOracles = d.Oracles
	}
	opts, err := c.options.engineOptions(c.subject.View, rep.CheckedOracles)
	if err != nil {
		return err
	}
	opts.Timeout = c.options.timeLeft()
	if rep.Verdict, err = checkLevel(ctx, c.subject, d.Level, opts); err != nil {
		return errs.Located(rep.Path, err)
	}
	if len(d.Oracles) > 0 && len(rep.Verdict.Oracles) == 0 { // the level has no use for them, as the verdict says
		d.Oracles = noOracles
		c.reportOracles()
	}
	return nil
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
func (c *Check) measure(ctx context.Context) error {
	if _, isAnalysis := c.Definitions.Model.Analysis(); isAnalysis {
		return nil
	}
	rep := &c.Report
	d := &c.Definitions
	o := c.options
	opts, err := o.engineOptions(c.subject.View, rep.CheckedOracles)
	if err != nil {
		return err
	}
	o.announceViolation(rep.Verdict)
	c.addWarnings(ctx, o, c.guessOracle)
	// A muted check, which is asked only for its verdict, usually skips this warning. But this one is a window
	// of a growing history, whose warnings go into the final result.
	if o.Engine.Mute && o.EarlierGuess != nil && hintNames(c.subject.View.Hints) != "" {
		c.warnOfUnusedHints(ctx, c.guessOracle)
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
		rep.Ladder, err = c.climb(ctx, opts)
	}
	if err == nil {
		c.showRewritesAsWrites()
		// The ladder has measured stale reads without hints. Measure them again with the oracles.
		err = c.remeasureAllLevels(ctx, opts, c.measuringOracles)
	}
	if err == nil && o.Anomalies {
		if rep.Ladder == nil {
			opts.Timeout = o.timeToCountAnomalies()
		}
		rep.Census, err = consistency.CountAnomalies(ctx, c.subject, d.Level, opts)
	}
	rep.Budget.Spent = time.Since(o.started)
	if err == nil {
		err = c.measureStaleness(ctx, o, opts, c.measuringOracles)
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
