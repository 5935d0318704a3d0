package anomaly

// This file explains a violation from the model's steps alone, which is all that a custom model offers. It states the
// facts of the whole history (facts.go), and then the causes that a test has confirmed (causes.go), unless the model
// itself looks wrong (model_doubts.go).

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"pinyon/consistency/anomaly/internal/repair"
	"pinyon/engine"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
)

// The work of a diagnosis, in the units of reduce.go. It aims at three seconds for a program, or three times the
// verdict.
const (
	firstDiagnosisWork = 1_800_000
	laterDiagnosisWork = 60_000 // for each further key that fails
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
		ResultText: func(x int32) string {
			return strings.TrimPrefix(e.s.ShownText(e.pool[x]), textOf(e.s, e.pool[x], true))
		},
		Work: work,
		// The rest of the time is for Pinyon's share of the search, and for describing what it has found.
		MaxModelTime: e.timeForCauses() * 3 / 4,
		Stopped:      func() bool { return ctx.Err() != nil || e.c.budget.Stopped() },
	}
	if p.IsProgram && e.c.MaxWork == 0 { // only there do the steps dominate the time of the verdict
		p.WorkPerStep = 2
	}
	if e.c.MaxWork == 0 && e.part != nil && len(start) == 0 { // the solver for sums, for one, gives no order
		p.StepsPerResult = 10
		p.FailsAfter = func(x int32) bool { return len(e.suspects()) > 0 && e.precedesSuspects(e.pool[x]) }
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
	if e.s.TraitsFor(view).AcceptsEditedStates {
		p.Editor = editorOf(p.Machine, p.Machine.Init(view.Key[0]))
	}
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
		p.Failed = algo.Map(d.failed, func(f int32) repair.FailedCall {
			return repair.FailedCall{Name: all.View.FName[all.View.F[f]], Call: all.View.Call[f]}
		})
	}
	isUnanswered := slices.Repeat([]bool{true}, 2*len(ops)+len(d.failed))
	clear(isUnanswered[:len(ops)])
	p.Machine = subject.Machine(ctx, subject.Cut(slices.Concat(ops, ops, d.failed), isUnanswered), false)
}

// editorOf returns the editor for the states of a model that accepts edited ones, or nil if m does not show its states.
func editorOf(m spec.Machine, anyState int32) *repair.Editor {
	if !spec.HasStateValues(m) {
		return nil
	}
	if _, isText := spec.StateValue(m, anyState).(string); isText {
		return &repair.Editor{
			Text:  func(state int32) string { return spec.StateValue(m, state).(string) },
			State: func(text string) int32 { return spec.StateNumber(m, text) },
		}
	}
	return &repair.Editor{
		Text: func(state int32) string {
			value, _ := spec.StateValue(m, state).(history.Value)
			return value.Text()
		},
		State: func(text string) int32 {
			value, err := history.ParseValue(text)
			if err != nil {
				return -1
			}
			return spec.StateNumber(m, value)
		},
	}
}

// diagnose returns the story of the violation, or nil if the longest order does not show it. It tries only once.
func (e *explainer) diagnose() (s *story) {
	if e.hasDiagnosed {
		return nil
	}
	e.hasDiagnosed = true
	e.withDiagnosis(e.diagnosisWork(), func(d *diagnosis) { s = d.story() })
	return s
}

// withDiagnosis calls use with a diagnosis that may do so much work, unless the longest order does not show the violation.
func (e *explainer) withDiagnosis(work int, use func(*diagnosis)) {
	var start []int32
	if e.part.Explain != nil {
		start = e.part.Explain.Prefix
	}
	ctx := e.ctx
	if e.isProgram() { // it may hang in a step. That of any other model cannot be interrupted.
		var cancel func()
		ctx, cancel = context.WithTimeout(ctx, e.timeForCauses())
		defer cancel()
	}
	spec.Speculate(func() {
		d := e.newDiagnosis(ctx, start, work)
		if d != nil && d.showsViolation() {
			e.c.diagnoses++
			use(d)
		}
	})
}

func (e *explainer) isProgram() bool { return e.s.TraitsFor(e.v.Slice(last(e.pool, 1))).IsProgram() }

func (e *explainer) timeForCauses() time.Duration {
	if e.part == nil {
		return slowModelTime
	}
	return max(slowModelTime, 3*e.part.Elapsed)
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
	if !e.isProgram() {
		return work / 6
	}
	return work
}

// culprit returns the first of the refused operations to return, as a position in the scope.
func (d *diagnosis) culprit() int32 { return d.e.pool[d.Refused[0]] }

// showsViolation reports whether the longest order has a dead end, and has come as far as the engine did. Otherwise
// its search may merely have given up.
func (d *diagnosis) showsViolation() bool {
	if len(d.Refused) == 0 {
		return false
	}
	return d.IsExhaustive || d.StartIsTooLenient || !d.e.precedesSuspects(d.culprit())
}

// precedesSuspects reports whether x comes before all the operations that the engine has named.
func (e *explainer) precedesSuspects(x int32) bool {
	return every(e.suspects(), func(suspect int32) bool { return e.precedes(x, suspect) })
}

func (d *diagnosis) story() *story {
	e := d.e
	s := e.newStory(Impossible, d.culprit())
	focus := d.newFocus()
	doubt := d.doubtAboutMissingResults(false)
	doubtDespiteCause := d.doubtAboutMissingResults(true) // the search for causes may leave no work for this
	causes := d.Causes(focus.isRelevantTo)
	if slices.ContainsFunc(causes.Fits, explainsState) {
		doubt = doubtDespiteCause
	}
	if doubt != "" && leader(causes) == nil { // such causes may only make up for the model's mistake
		causes = repair.Causes{}
	}
	if doubt == "" && causes.Fits == nil {
		doubt = d.doubtAboutName()
	}
	blamed := blamedBy(causes.Fits)
	rival := d.refusalOverlaps()
	if rival >= 0 {
		blamed = append(blamed, rival)
	}
	var others []string
	if leader(causes) == nil {
		others = d.otherStates(focus)
	} else {
		focus.notes = focus.notes[:1]
	}
	shown := d.chooseSteps(focus, causes.Fits, blamed)
	s.ops = d.chooseDrawn(shown, len(focus.notes), blamed)
	e.core = d.prefix(s.ops)
	d.chooseCitations(s.ops)
	s.linkInOrder()
	s.sayHidden(slices.DeleteFunc(slices.Clone(s.links), func(l link) bool { return l.to != s.culprit }))
	s.facts = d.facts(s, focus, shown, others)
	d.sayRace(s, rival, causes.Fits)
	if doubt != "" {
		s.detail = "but the model may be wrong"
		s.conclusion = doubt
		s.causes = algo.Map(causes.Fits, d.cause)
	} else {
		d.sayCauses(s, causes)
		d.nameAfter(s, causes)
		s.context = append(s.context, d.sayFreePositions())
	}
	s.advice = append(s.advice, d.sayUntested(causes))
	// After many right results, a wrong initial value is no likely cause.
	s.anyStart = len(d.Steps) > maxGraph || doubt != ""
	return s
}

// sayRace states that the culprit was legal before rival, which is what refusalOverlaps returns. It marks their
// overlap, unless the likeliest cause is a race of two other calls.
func (d *diagnosis) sayRace(s *story, rival int32, fits []repair.Fit) {
	var pair []int32
	if rival >= 0 {
		pair = []int32{d.Refused[0], rival}
		s.facts.Race = history.Readable(fmt.Sprintf("%s was still legal just before %s, which it overlaps.",
			d.cite(d.Refused[0]), d.cite(rival)))
	}
	if len(fits) > 0 && causeKinds[fits[0].Kind].name == Race {
		pair = blamedBy(fits[:1])
	}
	s.overlap = algo.Map(pair, func(x int32) int32 { return d.e.pool[x] })
}

// chooseDrawn returns the operations to draw, as positions in the scope. shown has indexes into Steps, and refusals is
// how many of the refused operations are shown.
func (d *diagnosis) chooseDrawn(shown []int32, refusals int, blamed []int32) []int32 {
	ops := slices.Concat(d.Refused[:refusals], blamed)
	for _, at := range last(shown, shownChanges+1) {
		ops = append(ops, d.Steps[at].Op)
	}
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
