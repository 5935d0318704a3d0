package strategy

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"pinyon/consistency/internal/levels"
	"pinyon/consistency/internal/question"
	"pinyon/engine"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
	"pinyon/internal/remark"
)

// checker is one check on its way, and the problem that the table of strategies decides.
// All its outcomes have positions in view.
type checker struct {
	question *question.Question
	// These repeat fields of the question; see ask.
	subject *spec.Subject
	level   levels.Level
	view    *history.View
	whole   []int32
	rules   *order.Rules
	split   bool

	budget   budget.Budget // of the row that runs
	opts     Options
	engine   plan.Engine
	serial   bool // look for a serial order, whatever the isolation level
	progress *progress
	started  time.Time

	isOneOfSeveralModels bool // byGroups will combine its verdict with those of the other models
	isVariant            bool // the question is not the one that the user asked
	triesLikeliestStart  bool // byLikeliestStart is running
	isBeforeMerge        bool // byHints or byEachKey is running, or is paused
	keepsToLevel         bool // withStrongerLevels is running, or is not to run
	neverGivesUp         bool // the searches for the conditions may use the whole budget; see Options.Exhaustive
	insistsOnPositions   bool // so may keepPositionsTogether
	gaveUpOnPositions    bool // keepPositionsTogether has left an order that a longer search might replace

	// These go to the gate; see question.Answer.
	warnings     []spec.Remark
	reservations []question.Reservation
	gaveUp       bool

	// What rows leave for later ones.
	acyclic   bool        // hard order has no cycle, and hints do not contradict each other
	undecided string      // why the isolation checker cannot tell
	unserial  bool        // the history has no serial order
	passed    []spec.Part // the keys, if each passes alone
	keyStates int64       // what it took to decide them

	// What withStrongerLevels has found.
	keyPasses       []*spec.Part // by key: its latest pass at any of the levels, or nil
	isSequential    bool         // a stronger level has passed in place of one without a single order
	strongerFailure string       // the notice for an unknown verdict, or ""
}

// progress counts the parts to decide, and those decided.
type progress struct {
	parts, done atomic.Int64
	suspect     atomic.Value // the text for Progress.Suspect
}

// withTimeLeftSince returns the options for a second attempt at a check that began at the given time.
func (o Options) withTimeLeftSince(started time.Time) Options {
	if o.Timeout >= 0 {
		o.Timeout = max(WithDefaults(o).Timeout-time.Since(started), time.Nanosecond)
	}
	return o
}

// checkOnce is CheckSubject with the machines that ctx asks for; see capacities.go.
func checkOnce(ctx context.Context, s *spec.Subject, level levels.Level, o Options) (v *spec.Verdict, err error) {
	started := time.Now()
	defer func() {
		if r := recover(); r != nil {
			v, err = nil, question.PanicError(s, r)
		}
		// A program's breakdown ends all keys that are under way, and the size of their shared batch may have caused it.
		if s.Traits.StartOver != nil && o.Workers != 1 && len(s.View.KeyName) > 1 && s.Traits.StartOver() {
			o.Workers = 1
			v, err = checkOnce(ctx, s, level, o.withTimeLeftSince(started))
		}
	}()
	c := &checker{opts: WithDefaults(o), started: started, progress: &progress{}}
	if o.Workers <= 0 {
		c.opts.Workers = max(c.opts.Workers, s.Traits.KeysAtOnce)
	}
	if c.engine, err = plan.ParseEngine(o.Engine); err != nil {
		return nil, err
	}
	q, b, end, err := Start(ctx, s, level, o)
	if err != nil {
		return nil, err
	}
	defer end()
	c.ask(q)
	c.budget = b
	defer c.watch()()
	unused := *c
	c, v, err = c.patientVerdict()
	if err == nil && v.Kind == spec.Consistent && q.LeavesOutReadHints() {
		v, err = unused.withReadHints(v)
	}
	if err == nil && s.CheckStates != nil {
		err = s.CheckStates()
	}
	if err != nil {
		return nil, err
	}
	if v.Kind == spec.Unknown && c.strongerFailure != "" {
		remark.StrongerLevelFails.Note(v, c.strongerFailure)
	}
	c.findLateWrite(v)
	for i := 0; o.HasOnlyKey && i < len(v.Parts); i++ {
		v.Parts[i].Translate(func(x int32) int32 { return c.whole[x] })
	}
	if !o.NoAdvice {
		c.noteSwappedWrites(v)
		c.noteMissedPost(v)
	}
	v.Work = b.Work()
	v.Elapsed = time.Since(c.started)
	return v, nil
}

// patientVerdict is verdict, with longer searches if the caller does not accept the reservations of the brief ones. It
// also returns the checker that has reached the verdict.
func (c *checker) patientVerdict() (_ *checker, v *spec.Verdict, err error) {
	// The brief searches come first in any case, because one without a limit would keep the later ones from running.
	patient := *c
	v, err = c.verdict()
	if err == nil && v.Kind == spec.Consistent {
		patient.neverGivesUp = c.conditionsNeedPatience(v)
		patient.insistsOnPositions = c.opts.IsExhaustiveFor(remark.PositionsUnchecked.Code)
		if patient.neverGivesUp || patient.insistsOnPositions && c.gaveUpOnPositions {
			c = &patient
			v, err = c.verdict()
		}
	}
	return c, v, err
}

// verdict decides the question, and has the gate judge the answer.
func (c *checker) verdict() (*spec.Verdict, error) {
	b := c.budget // the strategies replace it
	answer, err := c.answer()
	if err != nil {
		return nil, err
	}
	return c.question.Gate(b, answer)
}

// conditionsNeedPatience reports whether the pass v has a reservation that the caller does not accept, and that a
// longer search for the conditions might remove.
func (c *checker) conditionsNeedPatience(v *spec.Verdict) bool {
	searched := []spec.ClauseKind{spec.ClauseGaps, spec.ClauseNumbering, spec.ClauseRules}
	return slices.ContainsFunc(v.Warnings(), func(w spec.Remark) bool {
		mayGain := slices.Contains(searched, w.Clause) || c.gaveUp && w.Clause != ""
		return mayGain && c.opts.IsExhaustiveFor(w.Code)
	})
}

// untilGivingUp returns the budget of a search whose failure leaves the pass with a reservation.
func (c *checker) untilGivingUp(b budget.Budget, states int64) budget.Budget {
	if c.neverGivesUp {
		return b
	}
	return b.Share(states)
}

// ask makes q the question that c decides.
func (c *checker) ask(q *question.Question) {
	c.question = q
	c.subject = q.Subject
	c.level = q.Level
	c.view = q.View
	c.whole = q.Whole
	c.rules = q.Rules
	c.split = q.Split
}

// asking returns a copy of c that decides q.
func (c *checker) asking(q *question.Question) *checker {
	other := *c
	other.ask(q)
	other.isVariant = true
	other.keepsToLevel = true
	other.keyPasses = nil
	return &other
}

// brieflyAsking is asking for a stricter question, of which only a quick pass is of use.
func (c *checker) brieflyAsking(q *question.Question) *checker {
	brief := c.asking(q)
	brief.opts.Mute = true
	brief.opts.FailFast = true
	brief.progress = &progress{}
	brief.budget = c.budget.Share(statesForAttempt(c.view.N))
	return brief
}

// answer decides the question, and returns what the gate needs.
func (c *checker) answer() (a question.Answer, err error) {
	broken := c.question.BrokenRule()
	if broken != nil { // no order can help then
		a.Part = *broken
	} else if a.Outcome, err = c.runWithConditions(); err != nil {
		return a, err
	}
	if a.Kind == spec.Violation && broken == nil {
		a.Doubts = c.doubtsOfViolation(&a.Outcome, nil)
	} else if rows := c.meetRowClaims(&a.Outcome); rows != nil {
		a.Doubts = c.doubtsOfViolation(&a.Outcome, rows)
	}
	c.keepPositionsTogether(&a.Outcome)
	if a.Keys == nil {
		a.Key = c.opts.OnlyKey
		a.Ops = c.view.N
		a.Elapsed = time.Since(c.started)
	}
	// The isolation checker does not work by key, but its verdict on a single object is reported like any other key's.
	if a.Keys == nil && c.checksIsolation() && c.split && !c.opts.NoSplit && len(c.view.KeyName) == 1 {
		a.Keys = []spec.Part{a.Part}
		a.Keys[0].Key = c.view.KeyName[0]
		a.Keys[0].Plan = nil
	}
	a.GaveUp = c.gaveUp
	a.Reservations = c.reservations
	a.Warnings = c.warnings
	return a, nil
}

// run runs the table of strategies.
func (c *checker) run() (plan.Outcome, error) {
	o, err := plan.Run(OrderStep, Strategies, c.engine, c, c.budget)
	if errors.Is(err, plan.ErrEngine) {
		err = fmt.Errorf("%w: level %s is not supported by the %s engine; it needs --engine auto", question.ErrOptions, c.level.Name, c.engine)
	}
	return o, err
}

// Operations implements plan.Problem.
func (c *checker) Operations() int { return c.view.N }

// SetBudget implements plan.Problem.
func (c *checker) SetBudget(b budget.Budget) (old budget.Budget) {
	old = c.budget
	c.budget = b
	return old
}

// Confirm implements plan.Problem.
func (c *checker) Confirm(o plan.Outcome) error { return c.question.Test(c.budget, &o) }

// oneOrder reports whether the check looks for one legal order of all operations.
func (c *checker) oneOrder() bool { return c.level.HasSingleOrder() && !c.checksIsolation() }

// mayContradict is false where each part will look for a cycle of its own.
func (c *checker) mayContradict() bool {
	if c.level.Views != nil {
		return len(c.rules.Findings) > 0 && slices.Contains(c.view.Info, false)
	}
	return !c.acyclic && (c.checksIsolation() || c.checksKeysFirst()) && slices.Contains(c.view.Info, false)
}

func (c *checker) byOrder() (plan.Outcome, error) {
	// Stale reads keep the order of the calls from obeying such a level, so the engine would build a graph.
	if c.level.IsInOneOrder() && len(c.rules.Findings) == 0 {
		if sorted, _ := sortSparse(c.budget, c.rules, c.all(), nil); sorted != nil {
			c.acyclic = true
			return plan.CannotTell(""), nil
		}
	}
	o, err := engine.Contradiction(c.rules, c.budget)
	c.acyclic = o.Kind == spec.Unknown
	return o, c.malformed(c.all(), o.Proof, err)
}

// withoutViolations turns the violations of o into unknown parts, for a reason.
func withoutViolations(o plan.Outcome, reason string) plan.Outcome {
	excuse := func(p *spec.Part) {
		if p.Kind == spec.Violation {
			*p = spec.Part{Key: p.Key, Ops: p.Ops, Kind: spec.Unknown, Engine: p.Engine, States: p.States, Reason: reason, Plan: p.Plan}
		}
	}
	excuse(&o.Part)
	for i := range o.Keys {
		excuse(&o.Keys[i])
	}
	return o
}

// watch calls Options.Progress until the returned function is called.
func (c *checker) watch() (stop func()) {
	if c.opts.Progress == nil {
		return func() {}
	}
	done, ended, b := make(chan struct{}), make(chan struct{}), c.budget
	go func() {
		defer close(ended)
		tick := time.NewTicker(200 * time.Millisecond)
		defer tick.Stop()
		for {
			select {
			case <-done:
				return
			case <-tick.C:
				states, bytes := b.Progress()
				suspect, _ := c.progress.suspect.Load().(string)
				c.opts.Progress(Progress{PartsDone: int(c.progress.done.Load()), Parts: int(c.progress.parts.Load()),
					States: states, Memory: bytes, Elapsed: time.Since(c.started), Suspect: suspect})
			}
		}
	}()
	return func() { close(done); <-ended }
}
