package strategy

// How a part of a history is handed to the engine.

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"pinyon/consistency/internal/levels"
	"pinyon/consistency/internal/question"
	"pinyon/engine"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
)

// task is one part to decide: some operations of the view, by position.
type task struct {
	key  string
	keep []int32

	fastOnly bool // ask the fast paths alone
}

// all are the positions in the view.
func (c *checker) all() []int32 { return c.question.All() }

// decide decides one part with the rules of the level. The outcome has positions in the view.
func (c *checker) decide(b budget.Budget, t task) (o plan.Outcome, err error) {
	start := time.Now()
	workBefore := b.Work()
	defer c.question.Blame(t.keep, &err)
	b = b.Renew().ForPart(len(t.keep), c.view.N)
	sub := c.question.Subhistory(t.keep)
	rules := sub.Rules()
	view := rules.View
	suspects := &suspects{checker: c, task: t}
	if ranOut := b.Run(func() { o, err = c.runEngine(b, t, sub, suspects) }); ranOut != "" {
		o.Part = spec.Part{Kind: spec.Unknown, Ops: view.N, Budget: ranOut}
	}
	if err != nil {
		return o, c.malformed(t.keep, o.Proof, err)
	}
	o.Work = b.Work() - workBefore
	explain := func() {
		told := o.Later.Explain != nil || o.Proof != nil && o.Proof.Kind == spec.ProofPattern
		// The prefixes are checked without deadlines.
		o.Later.Costly = o.Later.Costly || !o.NeedsNoExpiry && slices.ContainsFunc(rules.Hard, order.IsExpiry)
		// A prefix hides the results of the calls in flight, and a custom model is explained from its real states.
		o.Later.Costly = o.Later.Costly || o.Later.Explain != nil && c.isCustom(b, view)
		if o.Kind == spec.Violation && told && !o.Later.Costly && c.level.Prefix && c.opts.Oracles == nil && !c.opts.Mute {
			// A cut hides results, which a model need not expect if every operation has one.
			spec.Speculate(func() { c.firstBadReturn(b, t, view, &o.Part, o.Later.Stuck) })
		}
		if o.Explain == nil && o.Later.Explain != nil {
			// The strategy may have decided without the hints, or on a few operations, and so will its explanation.
			spec.Speculate(func() { o.Explain = o.Later.Explain() })
		}
	}
	b.WithoutPause(func() { b.Run(explain) }) // the verdict stands without its explanation
	isUnexplained := o.Kind == spec.Violation && c.opts.Mute
	if (o.Kind == spec.Unknown && !c.opts.Mute || isUnexplained) && len(o.Later.Stuck) > 0 {
		o.Stuck = c.subject.Where(c.whole[t.keep[o.Later.Stuck[0]]])
	}
	if o.Kind == spec.Unknown {
		o.Suspects = suspects.list
	}
	hintedCore(o.Proof, rules)
	o.Translate(func(x int32) int32 { return t.keep[x] })
	o.Key, o.Later, o.Elapsed = t.key, plan.Later{}, time.Since(start)
	return o, nil
}

// isCustom reports whether the model of v belongs to no known family, and does not name its own anomalies.
func (c *checker) isCustom(b budget.Budget, v *history.View) bool {
	return c.subject.TraitsFor(v).Family == traits.Other && !spec.NamesAnomalies(c.subject.Machine(b.Context(), v, false))
}

// runEngine tells the engine what the level and the model allow it to do.
func (c *checker) runEngine(b budget.Budget, t task, sub *question.Subhistory, suspects *suspects) (plan.Outcome, error) {
	if c.level.IsEventual() { // it asks for no order, so the engine has nothing to search for
		return c.decideConvergence(b, t)
	}
	rules := sub.Rules()
	job, err := c.gatedTask(b, sub)
	if err != nil {
		return plan.Outcome{}, err
	}
	job.LevelOrder = c.level.Order
	job.OnSuspect = suspects.add
	job.Mute, job.Acyclic = c.opts.Mute, c.acyclic
	job.Lags = c.maxStalenessDecider()
	job.PrefersFreshReads = c.opts.prefersFreshReads
	switch {
	case t.fastOnly:
		job.Engine = plan.Fast
	case c.engine == plan.WingGong:
		job.Machine = spec.Plain(job.Machine)
	}
	if c.level.Validity.Over != nil {
		return engine.Run(job)
	}
	if c.subject.Guess != nil {
		job.Guess = func(x int32) spec.Machine { return spec.Interruptible(c.subject.Guess(b.Context(), rules.View, x)) }
	}
	if c.level.Prefix && c.view.Ties != history.TiesPrecede {
		job.Window = func(ops []int32, pending []bool) (*order.Rules, spec.Machine) {
			if r := c.cut(t, ops, pending); r != nil {
				return r, spec.Interruptible(c.subject.Machine(b.Context(), r.View, false))
			}
			return nil, nil
		}
	}
	return engine.Run(job)
}

// engineTask returns the plain task of the engine for some operations.
func (c *checker) engineTask(b budget.Budget, rules *order.Rules) (engine.Task, error) {
	m, err := c.question.Machine(b.Context(), rules.View)
	return c.taskWith(b, rules, m), err
}

// gatedTask is engineTask for a subhistory of the question, which then tests the orders that the engine finds.
func (c *checker) gatedTask(b budget.Budget, sub *question.Subhistory) (engine.Task, error) {
	m, err := sub.Machine(b.Context())
	job := c.taskWith(b, sub.Rules(), m)
	job.Gate = sub.TestOrder
	return job, err
}

func (c *checker) taskWith(b budget.Budget, rules *order.Rules, m spec.Machine) engine.Task {
	eager := c.engine != plan.WingGong && (c.level.Validity.Over == nil || c.level.Validity.EagerReads)
	job := engine.Task{Rules: rules, Machine: m, Eager: eager, Engine: c.engine, Budget: b, Focus: -1}
	// A bound on missed writes leaves the states of the model as they are, whereas other validities keep old versions.
	job.ShowsChanges = !c.subject.Learns && (c.level.Validity.Over == nil || c.level.IsMaxStaleness)
	return job
}

// inSubject returns the positions in the subject of some operations of a part.
func (c *checker) inSubject(t task, ops []int32) []int32 {
	return algo.Map(ops, func(x int32) int32 { return c.whole[t.keep[x]] })
}

// cut returns the level's rules for some operations of a part, of which some count as
// pending. It returns nil if there are none, or the level cannot order them.
func (c *checker) cut(t task, ops []int32, pending []bool) *order.Rules {
	r := order.NewRules(c.subject.Cut(c.inSubject(t, ops), pending))
	if len(ops) == 0 || c.level.Order(r.View, r) != nil {
		return nil
	}
	return r
}

// hintedCore adds to the proof the order that hints say of its core, as nobody
// sees it in the operations.
func hintedCore(p *spec.Proof, r *order.Rules) {
	if p == nil || p.Kind != spec.ProofCore || p.Finding != nil {
		return
	}
	hints := algo.Filter(r.Hard, func(s order.Source) bool { return s.Hint })
	for _, a := range p.Ops {
		for _, b := range p.Ops {
			if s, ok := levels.Edge(hints, a, b); ok && a != b {
				p.Hinted = append(p.Hinted, spec.Edge{From: a, To: b, Source: s.Name, Why: s.Why(a, b)})
			}
		}
	}
}

// malformed adds the cycle to engine.ErrMalformed, and returns any other error as it is.
func (c *checker) malformed(keep []int32, p *spec.Proof, err error) error {
	if !errors.Is(err, engine.ErrMalformed) {
		return err
	}
	text := err.Error() + ":"
	for _, e := range p.Cycle {
		text += fmt.Sprintf(" %s before %s (%s: %s);", c.subject.Where(c.whole[keep[e.From]]),
			c.subject.Where(c.whole[keep[e.To]]), e.Source, e.Why)
	}
	return &history.Error{Msg: text}
}
