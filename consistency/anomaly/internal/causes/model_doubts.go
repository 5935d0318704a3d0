package causes

// This file looks for the usual mistakes in a model that a user has written as code. Each leads to a verdict that says
// nothing about the store: a violation, a pass or an unknown.

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/repair"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/consistency/internal/subset"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/remark"
	"pinyon/internal/statetext"
	"pinyon/internal/traits"
)

// sampleSize is how many calls are tried, each in as many states.
const sampleSize = 12

// sample returns up to sampleSize elements, evenly spread from the first to the last.
func sample(list []int32) (some []int32) {
	if len(list) <= sampleSize {
		return list
	}
	for i := range sampleSize {
		some = append(some, list[i*(len(list)-1)/(sampleSize-1)])
	}
	return some
}

// refusesInManyStates reports whether the model refuses a sample of ops in a sample of the states of the longest order.
func (d *diagnosis) refusesInManyStates(ops []int32) bool {
	states := algo.Map(d.Steps, func(step repair.Step) int32 { return step.Before })
	states = sample(opset.Union(states, []int32{d.State()}))
	return algo.All(sample(ops), func(x int32) bool {
		return algo.All(states, func(state int32) bool { return len(d.Next(state, x)) == 0 && d.Failure == nil })
	})
}

// callKind tells some calls by what was recorded of them, such as their name. x is a position in the scope.
type callKind func(sc *scope.Scope, x int32) bool

func nameOf(sc *scope.Scope, x int32) string { return sc.View.FName[sc.View.F[x]] }

// callsOfKind returns indexes into the pool.
func (d *diagnosis) callsOfKind(kind callKind) []int32 {
	return algo.Filter(d.Rules.View.Positions(), func(x int32) bool { return kind(d.e.Scope, d.e.Pool[x]) })
}

// refusesAll reports whether the model has refused each of ops wherever it was tried.
func (d *diagnosis) refusesAll(ops []int32) bool {
	return d.isOpaque && !slices.ContainsFunc(ops, d.WasAccepted) && d.refusesInManyStates(ops)
}

// refusesKind is refusesAll for a kind of call. A diagnosis has only the keys that went wrong, but a mistake in the
// model would show on the other keys too. A step that is interrupted looks like a refusal, and so shows nothing.
func (d *diagnosis) refusesKind(kind callKind) bool {
	return d.refusesAll(d.callsOfKind(kind)) && !d.acceptsOnOtherKeys(kind) && !d.Stopped()
}

// acceptsOnOtherKeys reports whether the model accepts a call of some kind outside the pool.
func (d *diagnosis) acceptsOnOtherKeys(kind callKind) bool {
	e := d.e
	if d.timeline != nil {
		return d.timeline.AcceptsAny(algo.Filter(e.View.Positions(), func(x int32) bool { return kind(e.Scope, x) }))
	}
	whole := &scope.Scope{Subject: e.Case.Subject, View: e.Case.Subject.View}
	ownKey := e.View.KeyName[e.View.Key[e.Pool[0]]]
	examined := 0
	for key, ops := range whole.View.Keys() {
		ops = ops[:min(len(ops), doubtOps)]
		if whole.View.KeyName[key] == ownKey || !slices.ContainsFunc(ops, func(x int32) bool { return kind(whole, x) }) {
			continue
		}
		other := diagnoseBriefly(e.Case, e.Case.Budget, ops, nil, doubtWork/sampleSize)
		if other != nil && !other.refusesAll(other.callsOfKind(kind)) {
			return true
		}
		examined++
		if examined == sampleSize {
			break
		}
	}
	return false
}

// howResultsAreLeftOut ends the advice about a model that does not expect a call without a result.
const howResultsAreLeftOut = `Such a call has no result: it comes without "out" in a program, and with a nil output ` +
	"in Go. Check that the model then accepts any result."

// doubtAboutMissingResults returns advice if the violation may only be due to the way in which the model treats a call
// without a result, and otherwise "". hasCause says that some fault of the store explains the state.
func (d *diagnosis) doubtAboutMissingResults(hasCause bool) string {
	e := d.e
	v := d.Rules.View
	lacksResult := func(sc *scope.Scope, x int32) bool {
		return nameOf(sc, x) == nameOf(e.Scope, d.culprit()) && sc.Output(x) == history.Absent
	}
	if x := d.Refused[0]; d.IsProgram && lacksResult(e.Scope, d.culprit()) && d.refusesAll([]int32{x}) &&
		d.refusesKind(lacksResult) {
		return fmt.Sprintf("The model refused %s in each state that was tried. No result was recorded for that call, so "+
			`it comes without "out". Check that the model then accepts any result.`, d.cite(x))
	}
	byName := map[string][]int32{}
	for _, x := range v.Positions() {
		if at := e.Pool[x]; v.Info[x] && e.IsUpdate(at) && !e.Precedes(d.culprit(), at) {
			byName[v.FName[v.F[x]]] = append(byName[v.FName[v.F[x]]], x)
		}
	}
	for _, name := range algo.SortedKeys(byName) {
		pending := byName[name]
		latest := d.citeOp(story.Describe(e.Subject, e.Pool[pending[len(pending)-1]]))
		var writes []int32 // indexes into Steps
		for at, step := range d.Steps {
			if step.Changes() && v.F[step.Op] == v.F[pending[0]] && !v.Info[step.Op] {
				writes = append(writes, int32(at))
			}
		}
		// A write must be able to do without its result what it did with it. If it can, the pending ones were refused
		// for other reasons, such as a lock that was held.
		for _, at := range sample(writes) {
			step := d.Steps[at]
			if hasCause && d.storesReturnedID(step) {
				continue
			}
			if d.isOpaque && !d.hasEffectWithoutResult(step) && d.Failure == nil && d.mayNeed(pending) {
				return fmt.Sprintf("The model does not let %s have its effect if its result is left out. So it may also have "+
					"kept a pending call like %s from taking effect. %s", d.cite(step.Op), latest, howResultsAreLeftOut)
			}
		}
		isPending := func(sc *scope.Scope, x int32) bool { return nameOf(sc, x) == name && !sc.Completed(x) }
		if writes == nil && d.refusesAll(pending) && d.refusesKind(isPending) {
			return fmt.Sprintf("The model refused every pending call like %s, in each state that was tried, "+
				"so none of them could take effect. %s", latest, howResultsAreLeftOut)
		}
	}
	return ""
}

// hasEffectWithoutResult reports whether a step that changed the state can also do so if its result is left out.
func (d *diagnosis) hasEffectWithoutResult(step repair.Step) bool {
	next := d.Next(step.Before, d.Unanswered(step.Op))
	if d.IsProgram && d.e.Subject.ReadsTimes {
		// Without the result, a program does not get the time of the return either. If it keeps that time in its
		// state, it is right to reach a different state, so any change counts.
		return slices.ContainsFunc(next, func(state int32) bool { return state != step.Before })
	}
	return slices.Contains(next, step.After)
}

// storesReturnedID reports whether a step puts into the state a random id from its result, such as a UUID. No model can
// do that without the result, so it is no sign of a mistake.
func (d *diagnosis) storesReturnedID(step repair.Step) bool {
	const shortestID = 8
	known := d.CallText(step.Op) + d.Describe(step.Before)
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '-' }
	return slices.ContainsFunc(strings.FieldsFunc(d.ResultText(step.Op), isSeparator), func(word string) bool {
		isID := len(word) >= shortestID && strings.ContainsFunc(word, unicode.IsDigit) &&
			strings.ContainsFunc(word, unicode.IsLetter)
		return isID && !strings.Contains(known, word) && strings.Contains(d.Describe(step.After), word)
	})
}

// mayNeed reports whether the longest order lacks the effect of one of some pending writes.
func (d *diagnosis) mayNeed(pending []int32) bool {
	return len(pending) > algo.Count(d.Steps,
		func(step repair.Step) bool { return step.Changes() && opset.Has(pending, step.Op) })
}

// doubtAboutName returns advice if the model seems to refuse every call with the name of the culprit, and otherwise "".
func (d *diagnosis) doubtAboutName() string {
	const fewCalls = 3
	v := d.Rules.View
	name := nameOf(d.e.Scope, d.culprit())
	hasName := func(sc *scope.Scope, x int32) bool { return nameOf(sc, x) == name && sc.Completed(x) }
	if len(d.callsOfKind(hasName)) < fewCalls || len(v.FName) < 2 || !d.refusesKind(hasName) {
		return ""
	}
	return fmt.Sprintf("The model refused every call of %s that was tried, in each state. Check that it knows this "+
		"operation, and that it expects the result in the recorded form, such as a number and not a string.",
		wording.Quote(name))
}

// The first doubtOps operations of an object are examined if there is no violation, with doubtWork.
const (
	doubtOps  = 200
	doubtWork = 1_900_000
	// maxDoubtWork limits the doubts about an unknown, including what the size of the states adds to the model's steps.
	maxDoubtWork = 10_000_000
)

// DoubtModel looks for a mistake in a custom model that would account for a pass or an unknown. It adds what it finds
// to the warnings or the notices of v, which is the verdict of c. If ctx ends first, a pass gets a warning of that.
func DoubtModel(ctx context.Context, c *scope.Case, v *spec.Verdict) {
	if v.Kind != spec.Consistent && v.Kind != spec.Unknown || c.Subject.Traits.Family != traits.Other {
		return
	}
	ctx = traits.WithOptionalSteps(ctx)
	if v.Kind == spec.Consistent {
		// This probe makes a limited number of calls. It has no limit on its work, since it would then miss mistakes in
		// models with large states.
		probe := func() { v.AddRemarks(warnOfUncheckedResults(ctx, c, v)...) }
		if spec.Interrupted(func() { spec.Speculate(probe) }) {
			v.AddRemarks(remark.WarningOfCutProbe(ctx))
		}
		return
	}
	meter := &budget.Meter{Limit: maxDoubtWork, StepWork: c.Subject.StepWork()}
	b, end := budget.Start(budget.WithMeter(ctx, meter), 0, 0, 0)
	defer end()
	spec.Speculate(func() {
		if d := diagnoseBeginning(c, b, v); d != nil {
			remark.StatesMultiply.Note(v, d.noteOrderOfLists()...)
		}
	})
}

// diagnoseBeginning returns the diagnosis of the first operations of the largest undecided part of v, or nil if the
// model is not one that a user has written as code.
func diagnoseBeginning(c *scope.Case, b budget.Budget, v *spec.Verdict) *diagnosis {
	var largest *spec.Part
	for i := range v.Parts {
		if p := &v.Parts[i]; p.Kind == spec.Unknown && p.Analysis == "" && (largest == nil || p.Ops > largest.Ops) {
			largest = p
		}
	}
	if largest == nil || largest.Ops < sampleSize {
		return nil
	}
	start := largest.Witness[:min(len(largest.Witness), doubtOps)]
	ops := c.PartOps(largest.Key, largest.Ops)
	return diagnoseBriefly(c, b, ops[:min(len(ops), doubtOps)], start, doubtWork)
}

// diagnoseBriefly returns the diagnosis of the first operations of an object, or nil if the model is not one that a user
// has written as code. start is an order to begin with. Both are positions in the View of c.Subject.
func diagnoseBriefly(c *scope.Case, b budget.Budget, ops, start []int32, work int64) *diagnosis {
	if len(ops) == 0 || !spec.Opaque(c.Subject.Machine(b.Context(), c.Subject.View.Slice(ops[:1]), false)) {
		return nil
	}
	brief := &scope.Case{Subject: c.Subject, Level: c.Level, Budget: b}
	e := &cores.Explorer{Case: brief, Effort: &cores.Effort{}, Context: b.Context(),
		Scope: brief.NewScope(subset.Of(c.Subject, ops, nil))}
	e.Pool = e.View.Positions()
	if !IsCustom(e) {
		return nil
	}
	return newDiagnosis(e, start, work, func() model {
		if e.Subject.OnDemand {
			return modelOfTouchedKeys(e, inPool(e, start))
		}
		return editableModel(e)
	})
}

// noteOrderOfLists returns a notice if swapping two writes leads to a state that differs only in the order of a list,
// and no later result tells the difference. The search must then keep both states, and twice as many after each swap.
func (d *diagnosis) noteOrderOfLists() (notices []string) {
	const enoughSwaps = 6
	// run returns the state after some steps, or -1.
	run := func(state int32, steps ...repair.Step) int32 {
		for _, step := range steps {
			next := d.Next(state, step.Op)
			if len(next) == 0 {
				return -1
			}
			state = next[0]
		}
		return state
	}
	swaps := 0
	for at := 1; at < len(d.Steps)/2 && swaps < enoughSwaps; at++ {
		first := d.Steps[at-1]
		second := d.Steps[at]
		swapped := run(first.Before, second, first)
		if swapped < 0 || swapped == second.After {
			continue
		}
		one := d.Describe(second.After)
		other := d.Describe(swapped)
		if one == other || statetext.Sorted(one) != statetext.Sorted(other) {
			continue
		}
		swaps++
		// Another list of the same state, such as a queue, may well need its order.
		if run(swapped, d.Steps[at+1:]...) >= 0 {
			notices = append(notices, fmt.Sprintf("the model has states that differ only in the order of a list, such as "+
				"%s and %s, which multiplies the work. If that list is a set, keep it sorted",
				wording.Clip(one, 2*wording.MaxQuoted), wording.Clip(other, 2*wording.MaxQuoted)))
		}
	}
	if len(notices) == 0 || 3*len(notices) < swaps {
		return nil
	}
	return notices[:1]
}
