package causes

// This file explains a violation from the model's steps alone, which is all that a custom model offers. It states the
// facts of the whole history (facts.go), and then the causes that a test has confirmed (causes.go), unless the model
// itself looks wrong (model_doubts.go).

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/keyed"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/origins"
	"pinyon/consistency/anomaly/internal/repair"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/engine"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/taxonomy"
	"pinyon/internal/traits"
)

// The work of a diagnosis, in the units of a budget.Meter. It aims at three seconds for a program, and grows with the
// work of the verdict.
const (
	firstDiagnosisWork = 17_000_000
	laterDiagnosisWork = 750_000 // for each further key that fails
	maxDiagnosisWork   = 92_000_000
)

// diagnosis is the work on one object. Its operations are indexes into the pool of e.
type diagnosis struct {
	*repair.Diagnosis
	e      *cores.Explorer
	failed []int32 // as indexes into the history
	// citesIDs says that lines do not tell the operations apart.
	citesIDs bool
	// isOpaque is spec.Opaque of the model's own Machine.
	isOpaque bool
	// timeline has the calls on all keys, if the pool is a part of a service. Otherwise it is nil.
	timeline *keyed.Timeline
}

// model is the Machine that a diagnosis steps, as repair.Problem describes it.
type model struct {
	machine spec.Machine
	editor  *repair.Editor // or nil
	failed  []int32        // as indexes into the history
	// own is the Machine that the Subject has made. For keys on demand, machine is that of a part.
	own  spec.Machine
	keys repair.Keys // nil unless machine is that of a part
}

// IsCustom reports whether the model belongs to no known family, and does not name its own anomalies.
func IsCustom(e *cores.Explorer) bool {
	return e.Family == traits.Other && e.Case.Finds == nil && !e.Subject.Transactional && len(e.Pool) > 0 &&
		!spec.NamesAnomalies(e.Subject.Machine(e.Context, e.View.Slice(e.Pool[:1]), false))
}

// SuitsPatterns reports whether the patterns can prove what went wrong, because they know what the operations do.
func SuitsPatterns(e *cores.Explorer) bool {
	if !IsCustom(e) || e.Elements != nil {
		return true
	}
	updates := algo.Filter(e.Pool, e.IsUpdate)
	return e.Registers != nil && updates != nil && algo.All(updates, func(u int32) bool { return e.Registers.Written[u] >= 0 })
}

// newDiagnosis returns nil unless the pool is one object, whose operations all see the latest state of one order.
// start is an order to begin with, in positions of the Subject's View. modelOf makes the model of the pool.
func newDiagnosis(e *cores.Explorer, start []int32, work int64, modelOf func() model) *diagnosis {
	if !e.SeesLatest {
		return nil
	}
	d, p := prepareDiagnosis(e, start, work, modelOf)
	if d == nil {
		return nil
	}
	if e.Case.MaxWork == 0 && e.Part != nil && len(start) == 0 { // the solver for sums, for one, gives no order
		p.StepsPerResult = 20
		p.Start = orderWithoutSuspect(e)
		p.LikelyPlace = order.Places(p.Start, len(e.Pool))
		if len(e.Suspects()) > 0 {
			p.FailsAfter = func(x int32) bool { return precedesSuspects(e, e.Pool[x]) }
		}
	}
	if d.Diagnosis = repair.New(*p); d.Diagnosis == nil {
		return nil
	}
	return d
}

// prepareDiagnosis returns a diagnosis that has not begun, and its problem. Both are nil unless the pool is one object.
func prepareDiagnosis(e *cores.Explorer, start []int32, work int64, modelOf func() model) (*diagnosis, *repair.Problem) {
	isOneObject := algo.All(e.Pool, func(x int32) bool { return e.View.Key[x] == e.View.Key[e.Pool[0]] })
	if e.IsUnexamined || len(e.Pool) == 0 || !isOneObject {
		return nil, nil
	}
	m := modelOf()
	d := &diagnosis{e: e, failed: m.failed, isOpaque: spec.Opaque(m.own)}
	view := e.View.Slice(e.Pool)
	p := &repair.Problem{
		Machine: m.machine,
		Keys:    m.keys,
		Editor:  m.editor,
		Failed: algo.Map(m.failed, func(f int32) repair.FailedCall {
			all := e.Case.Revived.View
			return repair.FailedCall{Name: all.FName[all.F[f]], Call: all.Call[f]}
		}),
		Rules:     (&order.Rules{View: e.View, Hard: e.Hard, Logs: e.Hints.Logs}).Slice(e.Pool, view),
		IsProgram: e.Subject.TraitsFor(view).IsProgram(),
		CallText:  func(x int32) string { return scope.TextOf(e.Subject, e.Pool[x], true) },
		ResultText: func(x int32) string {
			return strings.TrimPrefix(e.Subject.ShownText(e.Pool[x]), scope.TextOf(e.Subject, e.Pool[x], true))
		},
		Start:    inPool(e, start),
		Work:     work,
		StepWork: e.Subject.StepWork(),
		// The diagnosis has a limit of its own under MaxWork, so that it cannot discard the story that it is for.
		Budget: e.Case.Budget,
	}
	if p.IsProgram && e.Case.MaxWork == 0 { // only there do the steps dominate the time of the verdict
		p.WorkPerStep = 2
	}
	if view.PendingExpires > 0 {
		var err error
		if p.Expiry, err = order.Expiry(view, time.Duration(view.PendingExpires), e.Case.Level.Order); err != nil {
			return nil, nil
		}
	}
	return d, p
}

// orderWithoutSuspect returns a legal order, as indexes into the pool, that lacks the last operation which the engine
// has named. It has all the others if that is possible, and else those that returned earlier. The engine finds such an
// order many times faster than a diagnosis does. The result is nil if brief checks find none, or if the pool is too
// short to be worth them.
func orderWithoutSuspect(e *cores.Explorer) []int32 {
	suspects := e.Returns(e.Suspects())
	if len(e.Pool) <= cores.LargeCore || len(suspects) == 0 {
		return nil
	}
	last := opset.Last(suspects, 1)
	earlier := algo.Filter(e.Pool, func(x int32) bool { return e.Completed(x) && e.ByReturn(x, last[0]) < 0 })
	parts := []cores.Core{{Ops: opset.Without(e.Pool, last)}, e.Cut(cores.Core{Ops: e.Pool, Seeds: earlier})}
	if e.IsUpdate(last[0]) { // later results may need its effect
		parts = parts[1:]
	}
	for _, c := range parts {
		if v := e.CheckBrieflyAt(e.Case.Level, c); cores.Allowed(v) && len(v.Parts) == 1 {
			ops := algo.Map(v.Parts[0].Witness, func(at int32) int32 { return c.Ops[at] })
			// The check has ignored the results of the reads in flight, so their places mean nothing.
			ops = slices.DeleteFunc(ops, func(x int32) bool { return !e.IsUpdate(x) && opset.Has(c.InFlight, x) })
			return algo.Map(ops, func(x int32) int32 { return opset.IndexOf(e.Pool, x) })
		}
	}
	return nil
}

// ownModel returns the Subject's own model of the pool, without an editor.
func ownModel(e *cores.Explorer) (m model) {
	subject := e.Subject
	ops := e.Pool
	if all := e.Case.WithFailed(); all != nil {
		subject = all
		ops = e.Indexes(e.Pool)
		m.failed = origins.FailedBefore(e, all, slices.MaxFunc(e.Pool, e.ByReturn))
		order.SortBy(m.failed, all.View.Call)
	}
	m.own = machineOf(e, subject, ops, m.failed)
	m.machine = m.own
	return m
}

// machineOf returns a Machine as repair.Problem describes it, for positions in the View of a subject.
func machineOf(e *cores.Explorer, subject *spec.Subject, ops, failed []int32) spec.Machine {
	isUnanswered := slices.Repeat([]bool{true}, 2*len(ops)+len(failed))
	clear(isUnanswered[:len(ops)])
	return subject.Machine(e.Context, subject.Cut(slices.Concat(ops, ops, failed), isUnanswered), false)
}

// editableModel is ownModel, with an editor if the model accepts edited states.
func editableModel(e *cores.Explorer) model {
	m := ownModel(e)
	if e.Subject.TraitsFor(e.View.Slice(e.Pool)).AcceptsEditedStates {
		m.editor = editorOf(m.own, m.own.Init(e.View.Key[e.Pool[0]]))
	}
	return m
}

// inPool converts positions in the Subject's View to indexes into the pool, and leaves out those that the pool lacks.
func inPool(e *cores.Explorer, ops []int32) (indexes []int32) {
	pool := e.Indexes(e.Pool)
	for _, at := range ops {
		if x := opset.IndexOf(pool, e.Case.Subject.View.Ops[at]); x >= 0 {
			indexes = append(indexes, x)
		}
	}
	return indexes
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

// Diagnose returns the story of the violation, or nil if the longest order does not show it. It tries only once.
func Diagnose(e *cores.Explorer) (s *story.Story) {
	if e.HasDiagnosed {
		return nil
	}
	e.HasDiagnosed = true
	withDiagnosis(e, diagnosisWork(e), func(d *diagnosis) { s = d.story() })
	return s
}

// withDiagnosis calls use with a diagnosis that may do so much work, unless the longest order does not show the
// violation.
func withDiagnosis(e *cores.Explorer, work int64, use func(*diagnosis)) {
	if e.Subject.OnDemand { // StoryOfKeys diagnoses a part of it instead
		return
	}
	spec.Speculate(func() {
		d := newDiagnosis(e, engineOrder(e), work, func() model { return editableModel(e) })
		if d != nil && d.showsViolation() {
			e.Case.Diagnoses++
			use(d)
		}
	})
}

// engineOrder returns the legal order with which the engine got stuck, or nil.
func engineOrder(e *cores.Explorer) []int32 {
	if e.Part.Explain == nil {
		return nil
	}
	return e.Part.Explain.Prefix
}

func isProgram(e *cores.Explorer) bool {
	return e.Subject.TraitsFor(e.View.Slice(opset.Last(e.Pool, 1))).IsProgram()
}

func diagnosisWork(e *cores.Explorer) int64 {
	work := int64(firstDiagnosisWork)
	if e.Case.Diagnoses > 0 {
		work = laterDiagnosisWork
	}
	if e.Case.MaxWork > 0 {
		const share = 3 // MaxWork is meant for easy checks, which take less time for the same work
		return min(work, e.Case.MaxWork/share/int64(1+e.Case.Diagnoses))
	}
	work = min(work+e.VerdictWork(), maxDiagnosisWork)
	// Without a pipe in between, a fraction of the time pays for more steps than a program gets.
	if !isProgram(e) {
		return work / 6
	}
	return work
}

// culprit returns the first of the refused operations to return, as a position in the scope.
func (d *diagnosis) culprit() int32 { return d.e.Pool[d.Refused[0]] }

// showsViolation reports whether the longest order has a dead end, and has come as far as the engine did. Otherwise
// its search may merely have given up.
func (d *diagnosis) showsViolation() bool {
	if len(d.Refused) == 0 {
		return false
	}
	if !precedesSuspects(d.e, d.culprit()) {
		return true
	}
	return (d.IsExhaustive || d.StartIsTooLenient) && !d.passesUntilCulprit()
}

// passesUntilCulprit reports whether the engine finds an order that gets past the dead end. The search for the
// longest order can miss one, because it tries only some choices of pending writes.
func (d *diagnosis) passesUntilCulprit() bool {
	e := d.e
	// Under MaxWork, the check might use up all the work, and so discard the explanation.
	if e.Case.MaxWork > 0 || algo.All(e.Pool, e.Completed) {
		return false
	}
	e.RenewWork()
	return e.Passes(d.untilCulprit(nil))
}

// untilCulprit returns the history up to the culprit and the given operations.
func (d *diagnosis) untilCulprit(ops []int32) cores.Core {
	e := d.e
	isInTime := func(x int32) bool { return e.Completed(x) && !e.Precedes(d.culprit(), x) }
	return e.Cut(cores.Core{Ops: e.Pool, Seeds: opset.Union(ops, algo.Filter(e.Pool, isInTime))})
}

// precedesSuspects reports whether x comes before all the operations that the engine has named.
func precedesSuspects(e *cores.Explorer, x int32) bool {
	return algo.All(e.Suspects(), func(suspect int32) bool { return e.Precedes(x, suspect) })
}

// story tells the causes that a search finds.
func (d *diagnosis) story() *story.Story {
	focus := d.newFocus()
	causes, doubt := d.findCauses(focus.isRelevantTo)
	found := account{causes: causes, doubt: doubt, rival: d.refusalOverlaps()}
	found.needsOtherStates = leader(causes) == nil && !d.isUnderBound()
	s := d.tell(focus, found)
	d.citeFailedWrites(s, found)
	return s
}

// account is what a story says about a dead end, beyond its facts.
type account struct {
	causes repair.Causes
	doubt  string // see findCauses
	rival  int32  // see refusalOverlaps
	// needsOtherStates says that the story must also show the other states in which the culprit is refused.
	needsOtherStates bool
	// placed has the operations for which the story says how the hints place them.
	placed []int32
}

// tell returns the story of the dead end.
func (d *diagnosis) tell(focus *focus, found account) *story.Story {
	e := d.e
	s := story.New(e, taxonomy.Impossible, d.culprit())
	fits := found.causes.Fits
	blamed := d.blamedBy(fits)
	if found.rival >= 0 {
		blamed = append(blamed, found.rival)
	}
	var others []string
	if found.needsOtherStates {
		others = d.otherStates(focus)
	} else {
		focus.notes = focus.notes[:1]
	}
	shown := d.chooseSteps(focus, fits, blamed)
	s.Ops = d.chooseDrawn(shown, len(focus.notes), blamed)
	e.Core = d.prefix(s.Ops)
	d.chooseCitations(s.Ops)
	s.LinkInOrder()
	s.SayHidden(algo.Filter(s.Links, func(l story.Link) bool {
		return l.To == s.Culprit || l.Source == scope.Hinted && slices.Contains(found.placed, opset.IndexOf(e.Pool, l.To))
	}))
	s.Facts = d.facts(s, focus, shown, others)
	d.sayRace(s, found.rival, fits)
	d.conclude(s, found.causes, found.doubt)
	// After many right results, a wrong initial value is no likely cause.
	s.AnyStart = len(d.Steps) > cores.MaxExamined || found.doubt != ""
	return s
}

// citeFailedWrites adds advice about the failed calls. Without keys, nothing tells which of them bear on the culprit, so
// they are cited only for want of a name.
func (d *diagnosis) citeFailedWrites(s *story.Story, found account) {
	if found.doubt == "" && s.Name == taxonomy.Impossible {
		s.Advice = append(s.Advice, d.sayFailedWrites(d.failedWrites(), found.causes.Fits))
	}
}

// findCauses tests the hypotheses. doubt is advice if the model itself looks wrong, and otherwise "".
func (d *diagnosis) findCauses(isRelevant func(int32, repair.Step) bool) (causes repair.Causes, doubt string) {
	return d.weighAgainstModel(func() repair.Causes { return d.Causes(isRelevant) })
}

// weighAgainstModel is findCauses for the causes that find returns.
func (d *diagnosis) weighAgainstModel(find func() repair.Causes) (causes repair.Causes, doubt string) {
	doubt = d.doubtAboutMissingResults(false)
	doubtDespiteCause := d.doubtAboutMissingResults(true) // the search for causes may leave no work for this
	causes = find()
	if slices.ContainsFunc(causes.Fits, explainsState) {
		doubt = doubtDespiteCause
	}
	if doubt != "" && leader(causes) == nil { // such causes may only make up for the model's mistake
		causes = repair.Causes{}
	}
	if doubt == "" && causes.Fits == nil {
		doubt = d.doubtAboutName()
	}
	return causes, doubt
}

// conclude puts the results of findCauses into s.
func (d *diagnosis) conclude(s *story.Story, causes repair.Causes, doubt string) {
	if doubt != "" {
		s.DoubtsModel = true
		s.Detail = "but the model may be wrong"
		s.Conclusion = doubt
		s.Causes = algo.Map(causes.Fits, d.cause)
	} else {
		d.sayCauses(s, causes)
		d.nameAfter(s, causes)
	}
	s.Advice = append(s.Advice, d.sayUntested(causes))
}

// sayRace states that the culprit was legal before rival, which is what refusalOverlaps returns. It marks their
// overlap, unless the likeliest cause is a race of two other calls.
func (d *diagnosis) sayRace(s *story.Story, rival int32, fits []repair.Fit) {
	if rival >= 0 {
		s.Overlap = []int32{d.culprit(), d.e.Pool[rival]}
		s.Facts.Race = history.Readable(fmt.Sprintf("%s was still legal just before %s, which it overlaps.",
			d.cite(d.Refused[0]), d.cite(rival)))
	}
	d.markRace(s, fits)
}

// markRace marks the overlap of two calls if the likeliest cause is their race.
func (d *diagnosis) markRace(s *story.Story, fits []repair.Fit) {
	if len(fits) > 0 && anomalyOf(fits[0]) == taxonomy.Race && len(d.blamedBy(fits[:1])) == 2 {
		s.Overlap = algo.Map(d.blamedBy(fits[:1]), func(x int32) int32 { return d.e.Pool[x] })
	}
}

// chooseDrawn returns the operations to draw, as positions in the scope. shown has indexes into Steps, and refusals is
// how many of the refused operations are shown.
func (d *diagnosis) chooseDrawn(shown []int32, refusals int, blamed []int32) []int32 {
	ops := slices.Concat(d.Refused[:refusals], blamed)
	for _, at := range opset.Last(shown, shownChanges+1) {
		ops = append(ops, d.Steps[at].Op)
	}
	ops = algo.Map(ops[:min(len(ops), cores.MaxOps-1)], func(x int32) int32 { return d.e.Pool[x] })
	if len(d.e.Pool) <= cores.MaxOps/2 {
		ops = append(ops, algo.Filter(d.e.Pool, func(x int32) bool { return !d.e.Precedes(d.culprit(), x) })...)
	}
	return algo.SortedFunc(opset.Union(ops), d.e.ByCall)
}

// prefix returns the history up to the failure if that is a violation, and otherwise all of it. Nothing earlier is left
// out, since the states would then not be the real ones.
func (d *diagnosis) prefix(drawn []int32) cores.Core {
	e := d.e
	c := d.untilCulprit(drawn)
	// A sweep or a walk has shown that no order places the operation at which it got stuck.
	isKnown := e.Stuck == d.culprit() && (e.Part.Explain.Configurations != nil || e.Part.Engine == engine.WalkEngine)
	e.RenewWork()
	e.AllowChecks(1)
	if len(c.Ops) < len(e.Pool) && (isKnown || e.Case.MaxWork == 0 && d.Failure == nil && e.Violates(c)) {
		return c
	}
	return cores.Core{Ops: e.Pool, Seeds: c.Seeds, IsWhole: true}
}

// FittingCauses returns the hypotheses that lead after a short search.
func FittingCauses(e *cores.Explorer) (fits []repair.Fit) {
	const workPerOp, mostWork = 7500, 1_250_000
	withDiagnosis(e, min(diagnosisWork(e), workPerOp*int64(len(e.Pool)), mostWork), func(d *diagnosis) {
		fits = d.Causes(func(int32, repair.Step) bool { return false }).Fits
	})
	// Any last result may simply be wrong. That is no rival to a cause which says how it came about.
	return slices.DeleteFunc(fits, isUnconfirmed)
}
