package causes

// This file finds the operations whose results a custom model does not look at. It goes along the order of a pass, and
// offers the model some of the calls again, each with a result that another call of the same name returned.

import (
	"context"
	"fmt"
	"reflect"
	"slices"

	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// resultProbe is a short history in which some calls occur several times, with different results.
type resultProbe struct {
	// calls and results are indexes into the original history. Operation i of the probe is calls[i] with the result of
	// results[i].
	calls, results []int32
	steps          []probeStep
	// hasRepeats says, by name, that calls with one result are common. The results are then not ids.
	hasRepeats map[string]bool

	subject *spec.Subject
	machine spec.Machine
}

// probeStep is a call as it was recorded, with its forgeries. All are operations of the probe.
type probeStep struct {
	name      string
	op        int32
	forgeries []int32
	// isInOrder is false for a call from later in the history, which may not be legal where it is tried.
	isInOrder bool
}

// isOpen reports whether the step has forgeries, and the model has refused none of an operation with its name.
func (step probeStep) isOpen(uses map[string]resultUse) bool {
	return step.forgeries != nil && !uses[step.name].isCompared
}

// resultUse is what the model does with the results of one operation.
type resultUse struct {
	isCompared bool    // it refuses some
	isStored   bool    // they lead to different states
	example    []int32 // one call with two results that it accepts
}

// warnOfUncheckedResults warns of each operation whose results vary, although the model accepts any of them.
// It panics with spec.ErrInterrupted if ctx ends first.
func warnOfUncheckedResults(ctx context.Context, c *scope.Case, v *spec.Verdict) (warnings []spec.Remark) {
	s := c.Subject
	if c.WithResults == nil || s.View.N < 2 || c.Finds != nil || s.Transactional {
		return nil
	}
	if m := s.Machine(ctx, s.View.Slice([]int32{0}), false); !spec.Opaque(m) || spec.NamesAnomalies(m) {
		return nil
	}
	// Nearly every model refuses the first forgery, so the others are made only if it does not.
	var p *resultProbe
	var uses map[string]resultUse
	for _, forgeries := range []int{1, sampleSize} {
		p = newResultProbe(s, v, forgeries)
		if len(p.calls) == len(p.steps) {
			return nil
		}
		var err error
		if p.subject, err = c.WithResults(p.calls, p.results); err != nil || p.subject.View.N != len(p.calls) {
			return nil // the model cannot decode a forged result, so it does look at it
		}
		p.machine = spec.Interruptible(p.subject.Machine(ctx, p.subject.View, false))
		uses = p.run()
		if !slices.ContainsFunc(p.steps, func(step probeStep) bool { return step.isOpen(uses) }) {
			return nil
		}
	}
	for _, name := range algo.SortedKeys(uses) {
		use := uses[name]
		// A model must accept any id that the store chooses, and uses it by storing it.
		if use.isCompared || use.example == nil || use.isStored && !p.hasRepeats[name] && p.refusesSomething(uses) {
			continue
		}
		brief := phrase.JoinNonEmpty(" of ", "the model seems to accept any result", phrase.Printable(name))
		warnings = append(warnings, remark.ModelAcceptsAnything.About(name).Warning(brief, fmt.Sprintf(
			"%s, such as both %s and %s in the same state. Check that it compares its result with the recorded one",
			brief, p.quote(use.example[0]), p.quote(use.example[1]))))
	}
	return warnings
}

// newResultProbe chooses the calls, and at most so many forged results for each. v is a pass of s.
func newResultProbe(s *spec.Subject, v *spec.Verdict, forgeries int) *resultProbe {
	view := s.View
	var order []int32
	for i := range v.Parts {
		witness := v.Parts[i].Witness
		order = append(order, witness[:min(len(witness), doubtOps-len(order))]...)
	}
	// An operation may occur, or its results may vary, only later.
	var spread []int32
	byF := algo.GroupIndexes(len(view.FName), view.F)
	for f := range min(byF.Len(), doubtOps) {
		spread = append(spread, sample(byF.Of(f))...)
	}
	results := make(recordedResults, len(order)+len(spread))
	for _, x := range opset.Union(order, spread) {
		results[x] = recordedResult(s, x)
	}
	early := results.groupByName(s, order)
	all := results.groupByName(s, slices.Concat(order, spread))

	p := &resultProbe{hasRepeats: map[string]bool{}}
	donorsOf := map[int32][]int32{}
	var late []int32
	for _, name := range algo.SortedKeys(all) {
		donors := results.distinct(all[name])
		p.hasRepeats[name] = len(donors) < sampleSize && 2*len(donors) <= len(opset.Union(all[name]))
		// A rare result, such as a refusal, is the likeliest to be the only legal one in its state.
		targets := opset.Union(sample(early[name]), results.distinct(early[name]))
		if len(targets) == 0 {
			targets = donors
			late = append(late, donors...)
		}
		for _, x := range targets {
			for _, donor := range donors {
				if len(donorsOf[x]) < forgeries && !results.areSame(x, donor) {
					donorsOf[x] = append(donorsOf[x], donor)
				}
			}
		}
	}
	add := func(call, result int32) int32 {
		p.calls = append(p.calls, view.Ops[call])
		p.results = append(p.results, view.Ops[result])
		return int32(len(p.calls) - 1)
	}
	for i, x := range slices.Concat(order, late) {
		step := probeStep{name: operationName(s, x), op: add(x, x), isInOrder: i < len(order)}
		step.forgeries = algo.Map(donorsOf[x], func(donor int32) int32 { return add(x, donor) })
		p.steps = append(p.steps, step)
	}
	return p
}

// operationName returns the name of operation x, which a history of Go values may have only in its input.
func operationName(s *spec.Subject, x int32) string {
	if name := s.View.FName[s.View.F[x]]; name != "" {
		return name
	}
	return s.Verb(x)
}

// recordedResult returns nil if operation x has no result.
func recordedResult(s *spec.Subject, x int32) any {
	switch v := s.View; {
	case v.Info[x]:
		return nil
	case v.Out == nil:
		return s.Output(x)
	case v.Out.At(int(x)) == history.Absent:
		return nil
	default:
		return v.Out.At(int(x)).FoldNumbers().Text()
	}
}

// recordedResults has the recordedResult of some operations, since getting one copies it.
type recordedResults map[int32]any

func (results recordedResults) areSame(x, y int32) bool {
	return reflect.DeepEqual(results[x], results[y])
}

// groupByName groups those of ops that have a result.
func (results recordedResults) groupByName(s *spec.Subject, ops []int32) map[string][]int32 {
	byName := map[string][]int32{}
	for _, x := range ops {
		if results[x] != nil {
			name := operationName(s, x)
			byName[name] = append(byName[name], x)
		}
	}
	return byName
}

// distinct returns the first of ops with each result, for up to sampleSize results.
func (results recordedResults) distinct(ops []int32) (firsts []int32) {
	for _, x := range ops {
		if len(firsts) < sampleSize && !slices.ContainsFunc(firsts, func(y int32) bool { return results.areSame(x, y) }) {
			firsts = append(firsts, x)
		}
	}
	return firsts
}

// run tries the forgeries, and returns what it has learned, by the name of the operation.
func (p *resultProbe) run() map[string]resultUse {
	uses := map[string]resultUse{}
	isOpen := func(step probeStep) bool { return step.isOpen(uses) }
	stateOf := map[int32]int32{} // by key
	for i, step := range p.steps {
		if !slices.ContainsFunc(p.steps[i:], isOpen) {
			break
		}
		key := p.subject.View.Key[step.op]
		if _, hasBegun := stateOf[key]; !hasBegun {
			stateOf[key] = p.machine.Init(key)
		}
		next := p.next(stateOf[key], step.op)
		for _, forgery := range step.forgeries {
			use := uses[step.name]
			if use.isCompared {
				break
			}
			forgedNext := p.next(stateOf[key], forgery)
			// A cache may return a value or miss it, but in the initial state it must miss.
			use.isCompared = len(next) == 0 || len(forgedNext) == 0 || p.isLegalFirst(step.op) != p.isLegalFirst(forgery)
			use.isStored = use.isStored || !slices.Equal(next, forgedNext)
			if use.example == nil {
				use.example = []int32{step.op, forgery}
			}
			uses[step.name] = use
		}
		if len(next) > 0 && step.isInOrder {
			stateOf[key] = next[0]
		}
	}
	return uses
}

// next returns the states to which op can lead. A model may fail on a forged result, or even break its contract, as by
// changing a key in what now looks like a refusal. That counts as refusing the result.
func (p *resultProbe) next(state, op int32) []int32 {
	defer func() {
		cause := recover()
		if _, isFromModel := cause.(*spec.StepError); cause != nil && !isFromModel {
			panic(cause)
		}
	}()
	if branching := spec.CapabilitiesOf(p.machine).Nondeterministic; branching != nil {
		return slices.Clone(branching.Steps(state, op))
	}
	if next, isLegal := p.machine.Step(state, op); isLegal {
		return []int32{next}
	}
	return nil
}

// isLegalFirst reports whether op is legal in the initial state.
func (p *resultProbe) isLegalFirst(op int32) bool {
	return len(p.next(p.machine.Init(p.subject.View.Key[op]), op)) > 0
}

// refusesSomething reports whether the model refuses any call, so that a result which it stores may matter later.
func (p *resultProbe) refusesSomething(uses map[string]resultUse) bool {
	return slices.ContainsFunc(p.steps, func(step probeStep) bool { return uses[step.name].isCompared }) ||
		slices.ContainsFunc(p.steps, func(step probeStep) bool { return !p.isLegalFirst(step.op) })
}

func (p *resultProbe) quote(op int32) string { return wording.Quote(p.subject.ShownText(op)) }
