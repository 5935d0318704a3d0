package strategy

// This file has what the strategies add for reads with exact positions (question/positions.go).

import (
	"slices"

	"pinyon/consistency/internal/question"
	"pinyon/engine"
	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/remark"
	"pinyon/internal/threshold"
)

// runPreferringSessionOrder is run, but first looks briefly for an order in which no client goes back across logs
// (question/positions_stretches.go). Any other order seldom meets the conditions, and then the general search must run.
func (c *checker) runPreferringSessionOrder() (plan.Outcome, error) {
	if c.engine != plan.Auto || c.rules.Findings != nil || !c.oneOrder() {
		return c.run()
	}
	if ordered := c.question.WithStretchesInOrder(); ordered != nil {
		brief := c.brieflyAsking(ordered)
		brief.keepsToLevel = c.keepsToLevel
		if o, err := brief.runWithConditions(); err == nil && o.Kind == spec.Consistent {
			return o, nil
		}
	}
	return c.run()
}

// withWritesInRealTime returns a brief check in which the writes that hints do not place come after the operations that
// returned before their calls, or nil if that is not worth trying. At a level without real time, every pending write of
// the history could fill every gap, and every delete could explain every fall of a version. But no store applies a
// write before it has got it.
func (c *checker) withWritesInRealTime() *checker {
	v := c.view
	if c.engine != plan.Auto || v.NoRealTime() || c.rules.Findings != nil || c.question.HasHardOrder(order.RealTimeName) {
		return nil
	}
	var isUnplaced order.Filter
	switch {
	case c.oneOrder() && slices.ContainsFunc(c.rules.Numberings, func(n order.Numbering) bool { return n.Restarts }):
		isUnplaced = func(x int32) bool { return !v.Read[x] }
	case c.level.IsInOneOrder() && (v.N > threshold.FollowHints || c.isVariant) && slices.Contains(v.Info, true),
		// The weaker isolation levels get here through preferSerialOrder.
		c.checksIsolation() && c.question.NeedsLegalOrder() && hasGaps(c.rules) && slices.Contains(v.Info, true):
		isUnplaced = func(x int32) bool { return v.Info[x] }
	default:
		return nil
	}
	rules := *c.rules
	rules.Hard = slices.Concat(order.RealTime(v, order.Span{To: isUnplaced}), rules.Hard)
	brief := c.brieflyAsking(c.question.Variant(c.level, &rules))
	// The search for a numbering is slow over all keys together, but quick at a stronger level that splits them.
	brief.keepsToLevel = c.keepsToLevel || len(rules.Numberings) == 0
	return brief
}

// withSharedStates decides t again if its witness gives two reads of one position different states. The result is
// otherwise a pass with that witness. Operations are positions in the checker's view.
func (c *checker) withSharedStates(b budget.Budget, t task, witness []int32) (spec.Part, error) {
	sub := c.question.Subhistory(t.keep)
	local := c.positionsIn(t, witness)
	if sub.DisagreementIn(b.Context(), local, nil) == nil {
		return spec.Part{Witness: witness}, nil
	}
	part, stuck, err := c.runSharingStates(b, sub.Rules(), nil /* spans */)
	if part.Kind == spec.Violation {
		part.Proof = sub.DisagreementIn(b.Context(), local, stuck)
	}
	part.Translate(func(x int32) int32 { return t.keep[x] })
	return part, err
}

// withSpans decides t again if the witness of its pass, which meets the other conditions, breaks a span
// (question/positions_spans.go). If that takes too many states, the pass stands with a reservation. Operations are
// positions in the checker's view.
func (c *checker) withSpans(b budget.Budget, t task, rules *order.Rules, pass spec.Part) (spec.Part, error) {
	b = c.untilGivingUp(b, statesForAttempt(len(t.keep)))
	part, err := c.keepSpans(b, c.question.Subhistory(t.keep), c.positionsIn(t, pass.Witness))
	if err != nil || part.Engine == "" {
		return pass, err
	}
	part.Translate(func(x int32) int32 { return t.keep[x] })
	if part.Kind == spec.Consistent {
		part, err = c.decideWithConditions(b, t, rules, part.Witness, true /* keepsSpans */)
	}
	if part.Budget == budget.States {
		c.gaveUp = true
		return pass, err
	}
	return part, err
}

// keepSpans decides sub again until the witness breaks no span. If the given witness will do, the result has no Engine.
// A search must branch on every read of a span, so each round adds only the spans that the last witness has broken.
func (c *checker) keepSpans(b budget.Budget, sub *question.Subhistory, witness []int32) (spec.Part, error) {
	// Each round goes through the whole history, even with a strategy that counts no states for that.
	const leastStatesPerOp = 5
	part := spec.Part{Witness: witness}
	var spans []int32
	for spent := int64(0); part.Kind == spec.Consistent; {
		broken := sub.BrokenSpans(b, part.Witness)
		known := len(spans)
		for _, span := range broken {
			spans = append(spans, span.Leader)
		}
		spans = algo.SortedSet(spans)
		if len(spans) == known {
			break
		}
		if b.States > 0 && spent >= b.States {
			b.Note(budget.States)
			return spec.Part{Kind: spec.Unknown, Engine: ConditionsEngine, Budget: budget.States}, nil
		}
		next, stuck, err := c.runSharingStates(b, sub.Rules(), spans)
		if err != nil {
			return next, err
		}
		if next.Kind == spec.Violation {
			next.Proof = sub.ProofOfBrokenSpan(part.Witness, broken, stuck)
		}
		spent += max(next.States, leastStatesPerOp*int64(len(witness)))
		part = next
	}
	return part, nil
}

// runSharingStates runs the engine with the MachineSharingStates of a subhistory. A violation comes without a proof, but
// with the operations at which the search got stuck.
func (c *checker) runSharingStates(
	b budget.Budget, r *order.Rules, spans []int32,
) (_ spec.Part, stuck []int32, _ error) {
	machine, err := c.question.MachineSharingStates(b.Context(), r, spans)
	if err != nil {
		return spec.Part{}, nil, err
	}
	job := c.taskWith(b, r, machine)
	job.ShowsChanges = false // the wrapper hides whether the states are sets
	job.Acyclic = true
	if job.Engine == plan.Brute { // it takes only whole histories, and leaves every condition to the search
		job.Engine = plan.Search
	}
	o, err := engine.Run(job)
	part := spec.Part{Kind: o.Kind, Engine: ConditionsEngine, States: o.States, Budget: o.Budget, Witness: o.Witness}
	return part, o.Later.Stuck, err
}

// withSharedSnapshots is withSharedStates for the pass o of the isolation checker.
func (c *checker) withSharedSnapshots(o plan.Outcome) plan.Outcome {
	p, ok := c.question.SharedSnapshots(c.budget)
	if !ok || p.Confirm(o.Witness) == nil {
		return o
	}
	part := p.Decide(!c.opts.Mute)
	o.States += part.States
	switch part.Kind {
	case spec.Consistent:
		o.Witness = part.Witness
	case spec.Violation: // its own proof would show reads in transactions that did not make them
		o.Kind = spec.Violation
		o.Witness = nil
		if o.Proof = c.question.Subhistory(c.all()).DisagreementAt(part.Proof.Ops); o.Proof == nil {
			o.Proof = &spec.Proof{Kind: spec.ProofExhausted}
		}
	}
	return o
}

// keepPositionsTogether looks for other orders for the pass o, if its own would get a reservation for a write within one
// position, and makes o a violation if every order has such a write. The search is brief, unless the caller does
// not accept that reservation.
func (c *checker) keepPositionsTogether(o *plan.Outcome) {
	if o.Kind != spec.Consistent || !c.question.NeedsLegalOrder() || question.KeepingPositionsTogether(c.rules) == nil {
		return
	}
	if o.Keys == nil {
		first := o.Witness
		c.keepPositionsTogetherIn(&o.Part, task{keep: c.all()})
		o.Commits = o.Commits && slices.Equal(o.Witness, first) // any other order is legal in the model
		return
	}
	for i, t := range c.tasks() {
		c.keepPositionsTogetherIn(&o.Keys[i], t)
	}
	o.Kind = question.WorstVerdict(o.Keys)
}

// keepPositionsTogetherIn is keepPositionsTogether for the part p, which is the verdict of t.
func (c *checker) keepPositionsTogetherIn(p *spec.Part, t task) {
	isPending := func(op int32) bool { return c.view.Info[op] }
	isLong := len(t.keep) > maxOpsToSearchGaps
	maySearch := !isLong || c.opts.IsExhaustiveFor(remark.PositionsUnchecked.Code)
	if p.Kind != spec.Consistent || !maySearch && !slices.ContainsFunc(p.Witness, isPending) {
		return // there is nothing to move, so there is no need to test the order
	}
	b := c.budget.Renew()
	if !c.insistsOnPositions {
		b = b.Share(statesForAttempt(len(t.keep)))
	}
	sub := c.question.Subhistory(t.keep)
	// accept makes an order the witness if it splits no position.
	accept := func(ops []int32) bool {
		if sub.SplitsPosition(b, ops) {
			return false
		}
		p.Witness = algo.Map(ops, func(x int32) int32 { return t.keep[x] })
		return true
	}
	search := func() {
		witness := c.positionsIn(t, p.Witness)
		if !sub.SplitsPosition(b, witness) {
			return
		}
		rules := sub.Rules()
		conditions, err := c.question.NewMonitors(b.Context(), rules)
		if err != nil {
			return
		}
		moved := sub.WithWritesBeforeReads(witness)
		monitors := conditions.Clone()
		if c.confirmPart(b, rules, moved) == nil && algo.All(moved, monitors.Admit) && accept(moved) {
			return
		}
		gaveUpBefore := c.gaveUpOnPositions
		c.gaveUpOnPositions = true // until the search has a verdict
		if isLong && !c.insistsOnPositions {
			return
		}
		together := slices.Concat(conditions, question.KeepingPositionsTogether(rules))
		found, err := c.searchWithConditions(b, t, preferring(rules, witness), together, true /* mayBeEager */)
		if exact := c.question.PositionsMonitors(b.Context(), rules); err == nil && found.Kind == spec.Violation {
			found.Kind = spec.Vacuous // that search has asked too much, so it proves nothing
			if exact != nil {
				found, err = c.searchWithConditions(b, t, rules, slices.Concat(conditions, exact), false /* mayBeEager */)
			}
		}
		c.gaveUpOnPositions = gaveUpBefore || found.Kind == spec.Unknown
		switch {
		case err != nil:
		case found.Kind == spec.Consistent:
			accept(found.Witness)
		case found.Kind == spec.Violation:
			found.Translate(func(x int32) int32 { return t.keep[x] })
			replacePass(p, found)
		}
	}
	b.Run(func() { spec.Speculate(search) }) // the pass stands, even if the model panics here
}

// preferring returns r with the given order as its only soft order. A search then tries first what is close to it.
func preferring(r *order.Rules, witness []int32) *order.Rules {
	never := func(value int64) []int64 { return slices.Repeat([]int64{value}, r.View.N) }
	clock := &order.Clock{In: never(int64(len(witness))), Out: never(order.OutNever)}
	for i, op := range witness {
		clock.In[op] = int64(i)
		clock.Out[op] = int64(i)
	}
	guided := *r
	guided.Soft = []order.Source{{Relation: clock}}
	return &guided
}
