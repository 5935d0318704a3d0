package strategy

// This file has the strategies for a history whose keys must share one order, as at the level sequential
// (docs/ARCHITECTURE.md, "A whole history"). A search over all keys at once is expensive, so it is the last of three
// steps:
//
//  1. Each key is checked alone (byEachKey). If one key is a violation, so is the whole history.
//  2. The linearizations of the keys are merged, by time (byInterleaving) or with hard order (byMerging). If that
//     works, the history passes. If not, nothing follows, since other linearizations of the keys might merge.
//  3. The engine decides all keys together (byFastPaths, byWhole).
//
// With hints, byHints is tried before all of them. A level for which Level.Spans is set counts stale reads across
// keys, so its keys cannot be merged.

import (
	"slices"

	"pinyon/consistency/internal/question"
	"pinyon/engine"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/solver/paths"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/threshold"
)

// checksKeysFirst reports whether the keys are checked alone before they are decided together. That does not apply
// if each key gets a verdict of its own (decidesKeysApart). Options.NoSplit prevents it, except with the engine
// auto.
func (c *checker) checksKeysFirst() bool {
	return c.oneOrder() && !c.decidesKeysApart() && (c.engine == plan.Auto || !c.opts.NoSplit) && c.question.SeveralKeys()
}

// mayFollowHints reports whether byHints is worth trying. Up to threshold.FollowHints operations, the other strategies
// take no noticeable time. Some operation must have completed.
func (c *checker) mayFollowHints() bool {
	return len(c.opts.Oracles) > 0 && c.view.N > threshold.FollowHints && c.checksKeysFirst() && slices.Contains(c.view.Info, false)
}

// byHints tries the order that the hints suggest for the operations of all keys.
func (c *checker) byHints() (o plan.Outcome, err error) {
	c.isBeforeMerge = true
	defer func() { c.isBeforeMerge = false }()
	defer c.question.Blame(c.all(), &err)
	job, err := c.gatedTask(c.budget, c.question.Subhistory(c.all()))
	if err != nil {
		return o, err
	}
	return engine.ByHints(job)
}

// byEachKey looks for a key that is a violation by itself. If all keys pass, it keeps their linearizations in
// c.passed.
func (c *checker) byEachKey() (plan.Outcome, error) {
	c.isBeforeMerge = true
	defer func() { c.isBeforeMerge = false }()
	parts, err := c.decideKeys(true /* needsOneViolation */)
	for i := range parts {
		c.keyStates += parts[i].States
	}
	o := plan.CannotTell("")
	switch question.WorstVerdict(parts) {
	case spec.Violation:
		o.Part = parts[slices.IndexFunc(parts, func(p spec.Part) bool { return p.Kind == spec.Violation })]
		o.Culprit = o.Key // the name of that key
	case spec.Consistent:
		c.passed = parts
	}
	o.States = c.keyStates
	return o, err
}

// mayMerge reports whether there are linearizations of all keys to merge.
func (c *checker) mayMerge() bool { return c.passed != nil && !c.level.Spans }

// tooLongToMerge is false if positions leave each key only one order, so that a merge is all that is left to do.
func (c *checker) tooLongToMerge() bool {
	return c.mayMerge() && c.view.N > threshold.Interleave && !c.level.IsInOneOrder()
}

// mayInterleave is false if hard order has a relation that is neither a clock nor a list of edges (paths.General),
// because checking the merged order would then need the graph after all. Hints order the keys in their own way, and not
// by time.
func (c *checker) mayInterleave() bool {
	return c.mayMerge() && c.view.N > threshold.Interleave && len(c.opts.Oracles) == 0 &&
		c.level.Validity.Over == nil && !slices.ContainsFunc(c.rules.Hard, paths.General)
}

// byInterleaving merges the linearizations of the keys by time. That is a guess, which the plan checks against
// hard order.
func (c *checker) byInterleaving() (plan.Outcome, error) {
	return c.mergedOutcome(interleave(c.rules, c.passed, c.budget)), nil
}

// interleave merges the witnesses of all keys by time. Each key keeps its order, so the result is legal. The caller
// must check that it obeys hard order.
func interleave(r *order.Rules, keys []spec.Part, b budget.Budget) []int32 {
	linearizations := algo.Map(keys, func(p spec.Part) []int32 { return p.Witness })
	return (&paths.Problem{Rules: r, Budget: b}).Interleave(linearizations)
}

// mayMergeAlongHints reports whether byKeysAlongHints can find anything that byHints has not.
func (c *checker) mayMergeAlongHints() bool {
	return c.mayMerge() && c.mayFollowHints() && c.level.Validity.Over == nil && slices.Contains(c.view.Info, true)
}

// byKeysAlongHints is for keys that pass alone, but whose linearizations do not merge. Hints that order different
// keys often cause that: an operation of another key can force a pending operation to come late, and its own key does
// not see why. So each key is decided again, under one interval order that follows the hints of all keys. The
// linearizations can then be merged by that order, as they could by real time.
func (c *checker) byKeysAlongHints() (plan.Outcome, error) {
	rules := engine.RulesAlongHints(c.rules, c.budget)
	if rules == nil {
		return plan.CannotTell(""), nil
	}
	along := c.asking(c.question.Variant(c.level, rules))
	along.opts.Mute = true // a violation of this order means nothing
	along.opts.FailFast = true
	along.budget = c.budget.Share(statesAlongHints + statesAlongHintsPerOp*int64(c.view.N))
	parts, err := along.decideKeys(false)
	if err != nil || question.WorstVerdict(parts) != spec.Consistent {
		return plan.CannotTell(""), err
	}
	// interleave merges by the times of a view, so it gets a view whose times are those of the interval order.
	timed := *c.view
	timed.Call, timed.Ret, _ = order.Intervals(along.rules)
	merged := interleave(order.NewRules(&timed), parts, c.budget)
	return c.mergedOutcome(merged), nil
}

// The states that byKeysAlongHints gives to a key: enough for a search that seldom backtracks.
const (
	statesAlongHints      = 5000
	statesAlongHintsPerOp = 10
)

// mergedOutcome returns a pass with a merged linearization as its witness.
func (c *checker) mergedOutcome(linearization []int32) plan.Outcome {
	return plan.Outcome{Part: spec.Part{Engine: "merge", States: c.keyStates, Witness: linearization}}
}

// byFastPaths tries only the engine's polynomial algorithms on all keys together.
func (c *checker) byFastPaths() (plan.Outcome, error) {
	o, err := c.decideAllKeys(task{keep: c.all(), fastOnly: true})
	o.Reason = "" // its attempts have the reasons
	return o, err
}

// byWhole gives the whole history to the engine.
func (c *checker) byWhole() (plan.Outcome, error) { return c.decideAllKeys(task{keep: c.all()}) }

// decideAllKeys has the engine decide t, and adds the work that the single keys have taken.
func (c *checker) decideAllKeys(t task) (plan.Outcome, error) {
	o, err := c.decide(c.budget, t)
	o.States += c.keyStates
	return o, err
}

// byMerging adds the linearization of each key to hard order, as edges. If the resulting graph has no cycle, any
// topological order of it is a linearization of the whole history.
func (c *checker) byMerging() (plan.Outcome, error) {
	linearization, err := mergeKeys(c.budget, c.rules, c.passed, c.readsCommute())
	if linearization == nil {
		return plan.CannotTell(""), err
	}
	return c.mergedOutcome(linearization), nil
}

// readsCommute reports whether reads that follow each other are legal in any order.
func (c *checker) readsCommute() bool {
	machine := c.subject.Machine(c.budget.Context(), c.view, false)
	return c.view.Read != nil && c.level.Validity.Over == nil && !c.subject.Learns &&
		spec.CapabilitiesOf(machine).Nondeterministic == nil
}

// edgesAlong appends the pairs that keep an order of one key as it is. If readsCommute, they leave the reads between
// two writes unordered, which lets more orders merge.
func edgesAlong(pairs [][2]int32, v *history.View, ops []int32, readsCommute bool) [][2]int32 {
	lastWrite := -1 // an index into ops
	for i, op := range ops {
		if lastWrite >= 0 {
			pairs = append(pairs, [2]int32{ops[lastWrite], op})
		}
		if readsCommute && v.Read[op] {
			continue
		}
		for _, read := range ops[lastWrite+1 : i] {
			pairs = append(pairs, [2]int32{read, op})
		}
		lastWrite = i
	}
	return pairs
}

// mergeKeys returns an order that obeys r and keeps the witness of each of the parts, or nil if there is none.
func mergeKeys(b budget.Budget, r *order.Rules, parts []spec.Part, readsCommute bool) ([]int32, error) {
	placed := make([]bool, r.View.N) // by operation: the linearization of its key has it
	for _, p := range parts {
		for _, x := range p.Witness {
			placed[x] = true
		}
	}
	// The pending operations that the keys leave out constrain nothing. keep has the positions of all others.
	keep := algo.Filter(r.View.Positions(), func(x int32) bool { return placed[x] })
	pairs := make([][2]int32, 0, 2*len(keep))
	for _, p := range parts {
		pairs = edgesAlong(pairs, r.View, p.Witness, readsCommute)
	}
	// Without hints, a long history seldom gets here, since byInterleaving or byFastPaths decides it.
	if len(keep) > threshold.Interleave && slices.ContainsFunc(r.Hard, func(s order.Source) bool { return s.Hint }) {
		if linearization, applies := sortSparse(b, r, keep, pairs); applies {
			return linearization, nil
		}
	}
	view := r.View.Slice(keep)
	rules := r.Slice(keep, view)
	indexInView := order.Places(keep, r.View.N) // by position in r.View: the position in view
	for i, pair := range pairs {
		pairs[i] = [2]int32{indexInView[pair[0]], indexInView[pair[1]]}
	}
	edges, err := order.NewEdges(view.N, pairs, nil) // the edges need no reason for explanations
	if err != nil {
		return nil, err
	}
	sources := append(slices.Clip(rules.Hard), order.Source{Relation: edges, Name: "merge"})
	optional := make([]bool, view.N) // none is: the merged order must have all operations of view
	// The times of the calls add no order. They only help to keep the graph small.
	g := order.NewGraph(view.N, sources, optional, view.Call, b.Stopped)
	if g == nil { // the budget has run out
		return nil, nil
	}
	linearization, ok := g.Linear() // a topological order
	if !ok {
		return nil, nil
	}
	for i, x := range linearization {
		linearization[i] = keep[x]
	}
	return linearization, nil
}
