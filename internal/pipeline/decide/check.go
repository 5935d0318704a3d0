package decide

// This file reaches a verdict under one reading of the history. It completes the definitions, binds
// the history to its model, and runs the engine. analysis.go runs an analysis instead.

import (
	"context"
	"errors"
	"time"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/interpret"
	"pinyon/internal/pipeline/settings"
	"pinyon/internal/remark"
	"pinyon/models"
)

// Check is one question about a history, with its Result so far. Each stage hands it to the next.
type Check struct {
	Result
	Path    string           // "" for a history in memory
	Input   *interpret.Input // nil for a history of Go values
	Options *settings.Options
	Subject *spec.Subject // as the engine gets it

	// MeasuringOracles are for measuring staleness: those of the verdict, or else a guess.
	MeasuringOracles []order.Oracle
	// IsWithheld says that the verdict, or that of a key, is unknown because this may be the wrong question.
	IsWithheld bool

	// Undefined is the Result before Define, and Unbound that before Bind. A second check may start from either.
	Undefined, Unbound *Result
}

// OracleChooser settles the oracles of a check whose history has been decoded. It is a parameter of this stage, because
// it tests its candidates by checks of its own. It returns the function that runs the engine with those oracles.
type OracleChooser func(context.Context, *Check) (runEngine func(context.Context) error)

// Verdict is the whole stage. It completes the definitions, and runs the analysis, or else the engine.
func Verdict(ctx context.Context, c *Check, chooseOracles OracleChooser) error {
	if c.Input == nil { // Go values come with their model
		return c.decideSubject(ctx, chooseOracles)
	}
	c.Undefined = new(c.Result)
	if err := c.Define(ctx); err != nil {
		return err
	}
	d := c.Definitions
	if analysis, ok := d.Model.Analysis(); ok {
		return c.Analyse(analysis)
	}
	c.Unbound = new(c.Result)
	if variant, ok := VariantOf(d.Model, ForStaleReads); ok && PrefersVariant(d.Level, d.Oracles) {
		if err := VerdictWithModel(ctx, c, variant, chooseOracles); !errors.Is(err, consistency.ErrLearns) {
			return err
		}
	}
	return VerdictWithModel(ctx, c, d.Model, chooseOracles)
}

// VerdictWithModel does the part of Verdict that depends on the model. It discards the result of any earlier model.
func VerdictWithModel(ctx context.Context, c *Check, model models.Entry, chooseOracles OracleChooser) error {
	c.Result = *c.Unbound
	c.Definitions.Model = model
	if err := c.Bind(); err != nil {
		return err
	}
	return c.decideSubject(ctx, chooseOracles)
}

func (c *Check) decideSubject(ctx context.Context, chooseOracles OracleChooser) error {
	runEngine := chooseOracles(ctx, c)
	c.DecodingTime = time.Since(c.Options.Started)
	return runEngine(ctx)
}

// Define completes the definitions from the header or by inference.
func (c *Check) Define(ctx context.Context) error {
	input := c.Input
	o := c.Options
	c.Report.Raw = input.Raw
	c.Report.Rules = input.Rules
	c.Answers = input.Answers
	c.Keyed = settings.ParseKeyed(o.Parse.Keyed)
	o.Parse.Context = ctx
	// InferHeader adds the model, level and initial value that nobody named to the header. inferred has the
	// notices that say so.
	named := input.Raw.Header.Model
	inferred, rivals, err := input.InferHeader(o)
	if err != nil {
		return err
	}
	c.RivalModels = rivals
	if c.Definitions, err = o.Resolve(&input.Raw.About); err != nil {
		return err
	}
	c.Report.AddRemarks(inferred...)
	remark.HintRenamed.Note(&c.Report, input.AdoptHints(c.Definitions.Oracles)...)
	remark.RefusalsDropped.Note(&c.Report, input.DropRefusals(c.Definitions.Level, o)...)
	c.Inferred = input.Raw.Header.Model != named
	return nil
}

// Bind lets the model decode the history.
func (c *Check) Bind() error {
	input := c.Input
	o := c.Options
	// Under --key, this tolerates other keys that the model cannot decode.
	s, model, err := input.BindForKey(c.Definitions.Model, o)
	if err != nil {
		return err
	}
	c.Report.Raw = input.Raw // binding may have replaced it
	c.Report.Rules.Initial = InitialText(s, input.Raw.Header.Initial)
	if input.Raw.Header.InitialUnknown {
		c.Report.Rules.Initial = "unknown"
	} else if model.Bind == nil && input.Raw.Header.Initial == history.Absent { // an empty history
		c.Report.Rules.Initial = "none"
	}
	c.Report.Recording = RawRecording(input.Raw, model)
	c.Bound = s
	c.Guesser = s.Guesses
	c.Subject = s
	// Package follow starts the keys in the states that discarded operations left.
	if o.Resume != nil {
		c.Subject = o.Resume(s)
	}
	c.SettleLevel(&input.Raw.Header)
	return nil
}

// SettleLevel adapts the default level to the subject. h is the header of the history.
func (c *Check) SettleLevel(h *history.Header) {
	s := c.Subject
	rep := &c.Report
	d := &c.Definitions
	// The default level requires real-time order. If the history has no times, use what is left of that level.
	if c.Options.Definitions.Level.Name == "" && h.Level == "" && s.View.NoRealTime() {
		name := "sequential"
		if s.Transactional {
			name = "strong-session-serializable"
		}
		d.Level, _ = consistency.LookupLevel(name)
		rep.DropRemarks(remark.DefaultLevel.Is)
		remark.InferredSetting.Note(rep, "the history has no real-time order, so the level is "+name+
			" instead of the default, linearizable; use --level to choose another")
	}
}

// RunEngine checks the subject once, with the level and the oracles of the Definitions.
func (c *Check) RunEngine(ctx context.Context) error {
	rep := &c.Report
	d := &c.Definitions
	rep.Subject = c.Subject
	rep.Level = d.Level.Name
	rep.CheckedLevel = d.Level
	c.reportOracles()
	if len(d.Oracles) > 0 {
		c.MeasuringOracles = d.Oracles
	}
	opts, err := c.Options.EngineOptions(c.Subject.View, rep.CheckedOracles)
	if err != nil {
		return err
	}
	opts.Timeout = c.Options.TimeLeft()
	if c.Guess != nil && !c.Options.Policy().IsComplete { // what an inferred oracle leaves unchecked is no reason to wait
		opts.Exhaustive = false
	}
	if rep.Verdict, err = consistency.CheckSubject(ctx, c.Subject, d.Level, opts); err != nil {
		return errs.Located(rep.Path, err)
	}
	if len(d.Oracles) > 0 && len(rep.Verdict.Oracles) == 0 { // the level has no use for them, as the verdict says
		d.Oracles = []order.Oracle{}
		c.reportOracles()
	}
	return nil
}

// reportOracles copies the oracles from the Definitions into the Report.
func (r *Result) reportOracles() {
	r.Report.Oracles = algo.Map(r.Definitions.Oracles, func(o order.Oracle) string { return o.Name })
	r.Report.CheckedOracles = append([]order.Oracle(nil), r.Definitions.Oracles...)
}

// InitialText describes the initial value for the report: the given one, or else the model's initial state.
func InitialText(s *spec.Subject, given history.Value) string {
	const maxShownKeys = 3 // of a service, which may have many thousands
	switch keys, _ := given.Members(); {
	case s.OnDemand && len(keys) > maxShownKeys:
		return "{" + phrase.Count(len(keys), "key") + "}"
	case given != history.Absent:
		return given.Text()
	// There is no key to ask about, or the keys have different models, or there are too many.
	case len(s.View.KeyName) == 0 || s.ModelOf != nil || s.OnDemand:
		return "the model's"
	}
	m := s.Machine(context.Background(), s.View, false)
	// Init(0) is the initial state of the first key.
	return spec.DescribeState(m, m.Init(0))
}
