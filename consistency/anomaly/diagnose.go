package anomaly

// This file explains a violation from the model's steps alone, which is all that a custom model offers. It states the
// facts of the whole history (facts.go), and then the causes that a test has confirmed (causes.go), unless the model
// itself looks wrong (model_doubts.go).

import (
	"context"
	"slices"
	"time"

	"pinyon/consistency/anomaly/internal/repair"
	"pinyon/engine"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
)

// The work of a diagnosis, in the units of reduce.go. It aims at one second, or three times the verdict.
const (
	firstDiagnosisWork = 500_000
	laterDiagnosisWork = 15_000 // for each further key that fails
	maxDiagnosisWork   = 8_000_000
	// slowModelTime ends the search for causes if the model's steps take far longer than is assumed.
	slowModelTime = 5 * time.Second
)

// diagnosis is the work on one object. Its operations are indexes into the pool of e.
type diagnosis struct {
	*repair.Diagnosis
	e      *explainer
	failed []int32 // as indexes into the history
	// citesIDs says that lines do not tell the operations apart.
	citesIDs bool
}

// isCustom reports whether the model belongs to no known family, and does not name its own anomalies.
func (e *explainer) isCustom() bool {
	return e.family == traits.Other && e.c.Finds == nil && !e.s.Transactional && len(e.pool) > 0 &&
		!spec.NamesAnomalies(e.s.Machine(e.ctx, e.v.Slice(e.pool[:1]), false))
}

// suitsPatterns reports whether the patterns can prove what went wrong, because they know what the operations do.
func (e *explainer) suitsPatterns() bool {
	if !e.isCustom() || e.elements != nil {
		return true
	}
	updates := filter(e.pool, e.isUpdate)
	return e.registers != nil && updates != nil && every(updates, func(u int32) bool { return e.registers.leaves[u] >= 0 })
}

// newDiagnosis returns nil unless the pool is one object, whose operations all see the latest state of one order.
// start is an order to begin with, in positions of the Subject's View.
func (e *explainer) newDiagnosis(ctx context.Context, start []int32, work int) *diagnosis {
	isOneObject := every(e.pool, func(x int32) bool { return e.v.Key[x] == e.v.Key[e.pool[0]] })
	if !e.plain || e.bare || len(e.pool) == 0 || !isOneObject {
		return nil
	}
	d := &diagnosis{e: e}
	view := e.v.Slice(e.pool)
	p := repair.Problem{
		Rules:     (&order.Rules{View: e.v, Hard: e.hard, Logs: e.hints.Logs}).Slice(e.pool, view),
		IsProgram: e.s.TraitsFor(view).IsProgram(),
		CallText:  func(x int32) string { return textOf(e.s, e.pool[x], true) },
		Work:      work,
		Stopped:   func() bool { return ctx.Err() != nil || e.c.budget.Stopped() },
	}
	if p.IsProgram && e.c.MaxWork == 0 { // only there do the steps dominate the time of the verdict
		p.WorkPerStep = 2
	}
	if view.PendingExpires > 0 {
		var err error
		if p.Expiry, err = order.Expiry(view, time.Duration(view.PendingExpires), e.c.Level.Order); err != nil {
			return nil
		}
	}
	for _, at := range start {
		if x := position(view.Ops, e.c.Subject.View.Ops[at]); x >= 0 {
			p.Start = append(p.Start, x)
		}
	}
	d.addMachine(ctx, &p)
	if d.Diagnosis = repair.New(p); d.Diagnosis == nil {
		return nil
	}
	return d
}

// addMachine gives p its Machine and its failed operations.
func (d *diagnosis) addMachine(ctx context.Context, p *repair.Problem) {
	e := d.e
	subject := e.s
	ops := e.pool
	if all := e.c.revive(); all != nil {
		subject = all
		ops = e.indexes(e.pool)
		d.failed = e.failedBefore(all, slices.MaxFunc(e.pool, e.byReturn))
		order.SortBy(d.failed, all.View.Call)
		p.FailedCalls = algo.Map(d.failed, func(f int32) int64 { return all.View.Call[f] })
	}
	isUnanswered := slices.Repeat([]bool{true}, 2*len(ops)+len(d.failed))
	clear(isUnanswered[:len(ops)])
	p.Machine = subject.Machine(ctx, subject.Cut(slices.Concat(ops, ops, d.failed), isUnanswered), false)
}

// diagnose returns the story of the violation, or nil if the longest order does not show it. It tries only once.
func (e *explainer) diagnose() (s *story) {
	if e.hasDiagnosed {
		return nil
	}
	e.hasDiagnosed = true
	var start []int32
	if e.part.Explain != nil {
		start = e.part.Explain.Prefix
	}
	ctx, cancel := context.WithTimeout(e.ctx, max(slowModelTime, 3*e.part.Elapsed))
	defer cancel()
	spec.Speculate(func() {
		d := e.newDiagnosis(ctx, start, e.diagnosisWork())
		if d != nil && d.showsViolation() {
			e.c.diagnoses++
			s = d.story()
		}
	})
	return s
}

func (e *explainer) diagnosisWork() int {
	work := firstDiagnosisWork
	if e.c.diagnoses > 0 {
		work = laterDiagnosisWork
	}
	if e.c.MaxWork > 0 {
		return min(work, e.c.MaxWork/(1+e.c.diagnoses))
	}
	work = int(min(int64(work)+stateWork*e.part.States, maxDiagnosisWork))
	// Without a pipe in between, a fraction of the time pays for more steps than a program gets.
	if !e.s.TraitsFor(e.v.Slice(last(e.pool, 1))).IsProgram() {
		return work / 10
	}
	return work
}

// culprit returns the first of the refused operations to return, as a position in the scope.
func (d *diagnosis) culprit() int32 { return d.e.pool[d.Refused[0]] }

// showsViolation reports whether the longest order has a dead end, and has come as far as the engine did. Otherwise
// its search may merely have given up.
func (d *diagnosis) showsViolation() bool {
	e := d.e
	if len(d.Refused) == 0 {
		return false
	}
	return d.IsExhaustive || d.StartIsTooLenient ||
		!every(e.suspects(), func(x int32) bool { return e.precedes(d.culprit(), x) })
}

func (d *diagnosis) story() *story {
	e := d.e
	s := e.newStory(Impossible, d.culprit())
	focus := d.newFocus()
	others := d.otherStates(focus)
	doubt := d.doubtAboutPendingCalls()
	fits, tried := d.Repairs(focus.isRelevant)
	if doubt == "" && fits == nil {
		doubt = d.doubtAboutName()
	}
	shown := d.chooseSteps(focus, fits)
	s.ops = d.chooseDrawn(shown, fits)
	e.core = d.prefix(s.ops)
	d.chooseCitations(s.ops)
	s.linkInOrder()
	s.sayHidden(slices.DeleteFunc(slices.Clone(s.links), func(l link) bool { return l.to != s.culprit }))
	s.facts = d.facts(s, focus, shown, others)
	d.sayCauses(s, fits)
	if doubt != "" {
		s.detail = "but the model may be wrong"
		s.context = append(s.context, doubt)
	} else {
		d.nameAfter(s, fits)
	}
	s.advice = append(s.advice, d.sayTested(tried, fits), d.sayFailure())
	// After many right results, a wrong initial value is no likely cause.
	s.anyStart = len(d.Steps) > maxGraph || doubt != ""
	return s
}

// chooseDrawn returns the operations to draw, as positions in the scope. shown has indexes into Steps.
func (d *diagnosis) chooseDrawn(shown []int32, fits []repair.Fit) []int32 {
	const mostRefused, lastSteps = 3, 4
	ops := slices.Clone(d.Refused[:min(len(d.Refused), mostRefused)])
	for _, at := range last(shown, lastSteps) {
		ops = append(ops, d.Steps[at].Op)
	}
	ops = append(ops, blamedBy(fits)...)
	ops = algo.Map(ops[:min(len(ops), MaxOps-1)], func(x int32) int32 { return d.e.pool[x] })
	if len(d.e.pool) <= MaxOps/2 {
		ops = append(ops, filter(d.e.pool, func(x int32) bool { return !d.e.precedes(d.culprit(), x) })...)
	}
	return algo.SortedFunc(union(ops), d.e.byCall)
}

// prefix returns the history up to the failure if that is a violation, and otherwise all of it. Nothing earlier is left
// out, since the states would then not be the real ones.
func (d *diagnosis) prefix(drawn []int32) core {
	e := d.e
	isInTime := func(x int32) bool { return e.completed(x) && !e.precedes(d.culprit(), x) }
	c := e.cut(core{ops: e.pool, seeds: union(drawn, filter(e.pool, isInTime))})
	// A sweep or a walk has shown that no order places the operation at which it got stuck.
	isKnown := e.stuck == d.culprit() && (e.part.Explain.Configurations != nil || e.part.Engine == engine.WalkEngine)
	e.work = maxWork + len(e.pool)
	if len(c.ops) < len(e.pool) && (isKnown || e.c.MaxWork == 0 && d.Failure == nil && e.violates(c)) {
		return c
	}
	return core{ops: e.pool, seeds: c.seeds, whole: true}
}
