package strategy

// This file looks for an order that meets the conditions of a question: the clauses about a whole order that hard order
// cannot express, such as the gaps of a log.
//
// The strategies know nothing of conditions, so that they stay fast. They decide the history under hard order alone,
// and their violations hold all the more. The order of a pass is then tested, and nearly always meets the conditions.
// Only if it does not, the general search looks for one that does (conditions_search.go).

import (
	"slices"

	"pinyon/consistency/internal/levels"
	"pinyon/consistency/internal/question"
	"pinyon/engine"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// ConditionsEngine is the Engine of a verdict that needed the search for an order which meets the conditions.
const ConditionsEngine = "conditions"

// statesToSearchTransactions limits the general search for a serial order that meets the conditions. Its states are
// whole databases, so it is far too slow for more.
const statesToSearchTransactions = 10_000

// runWithConditions decides the history, with its conditions.
func (c *checker) runWithConditions() (plan.Outcome, error) {
	if fresh := c.withWritesInRealTime(); fresh != nil {
		o, err := fresh.runWithConditions()
		if err == nil && o.Kind == spec.Consistent && !(fresh.gaveUp && c.neverGivesUp) {
			c.gaveUp = fresh.gaveUp
			return o, nil
		}
	}
	o, err := c.runPreferringSessionOrder()
	if err == nil {
		err = c.meetConditions(&o)
	}
	return o, err
}

// meetConditions replaces each pass in o by the verdict under the conditions.
func (c *checker) meetConditions(o *plan.Outcome) error {
	if !c.question.HasConditions() {
		return nil
	}
	if !c.question.NeedsLegalOrder() {
		c.preferSerialOrder(o)
		return nil
	}
	if o.Keys == nil {
		return c.meetConditionsIn(o, &o.Part, task{key: o.Key, keep: c.all()})
	}
	for i, t := range c.tasks() {
		if err := c.meetConditionsIn(o, &o.Keys[i], t); err != nil {
			return err
		}
	}
	o.Kind = question.WorstVerdict(o.Keys)
	var broken []question.Reservation
	if o.Kind == spec.Consistent {
		c.budget.Run(func() { broken = c.question.BrokenAcrossKeys(c.budget, o.Keys) })
	}
	if broken != nil {
		return c.decideKeysTogether(o)
	}
	return nil
}

// preferSerialOrder briefly looks for a serial order to replace the commit order of the pass o, if the conditions
// cannot be tested on that.
func (c *checker) preferSerialOrder(o *plan.Outcome) {
	if o.Kind != spec.Consistent || !c.checksIsolation() {
		return
	}
	level, _ := levels.LookupLevel(c.level.Isolation.Serial().Name)
	strict := c.asking(c.question.Variant(level, c.rules))
	strict.opts.Mute = true
	strict.undecided = ""
	strict.budget = c.untilGivingUp(c.budget, statesToSearchTransactions+int64(c.view.N))
	c.budget.Run(func() {
		if c.question.ShowsConditions(c.budget, o) {
			return
		}
		serial, err := strict.runWithConditions()
		if err == nil && serial.Kind == spec.Consistent && !strict.gaveUp && c.Confirm(serial) == nil {
			*o = serial
		}
	})
}

// decideKeysTogether briefly looks for one order of the keys, which pass one by one in o, but use the same numbers. If
// it cannot tell, o stays as it is, and the gate adds a reservation.
func (c *checker) decideKeysTogether(o *plan.Outcome) error {
	together := c.asking(c.question)
	together.opts.NoSplit = true
	together.budget = c.untilGivingUp(c.budget, statesForAttempt(c.view.N))
	whole, err := together.runWithConditions()
	switch {
	case err != nil:
		return err
	case whole.Kind == spec.Violation:
		*o = whole
	case whole.Kind == spec.Consistent && !together.gaveUp:
		byKey := algo.Group(len(c.view.KeyName), whole.Witness, func(x int32) int32 { return c.view.Key[x] })
		for i, key := range c.question.Keys() {
			if o.Keys[i].Kind == spec.Consistent {
				o.Keys[i].Witness = byKey.Of(c.view.Key[key.Ops[0]])
			}
		}
	}
	return nil
}

// meetConditionsIn is meetConditions for the part p, which is the verdict of t in o.
func (c *checker) meetConditionsIn(o *plan.Outcome, p *spec.Part, t task) (err error) {
	defer c.question.Blame(t.keep, &err)
	defer c.explainLackOfRoom(p, t)
	if p.Kind != spec.Consistent || len(p.Witness) == 0 { // a level that is several has no witness of its own
		return nil
	}
	b := c.budget.Renew()
	var result spec.Part
	isMet := false
	decide := func() {
		sub := c.question.Subhistory(t.keep)
		isMet = sub.TestConditions(b, o, p) == nil
		if isMet {
			return
		}
		shared := spec.Part{Witness: p.Witness}
		if !o.Commits { // the isolation checker has seen to that
			shared, err = c.withSharedStates(b, t, p.Witness)
		}
		if err != nil || shared.Kind != spec.Consistent {
			result = shared
			return
		}
		rules := sub.Rules()
		result, err = c.decideWithConditions(b, t, rules, shared.Witness, false /* keepsSpans */)
		// Gaps and transactions get only a brief search, and a pass with a reservation says more than no verdict.
		if err == nil && result.Budget == budget.States && hasGaps(rules) {
			c.gaveUp = true
			rules = withoutGaps(rules)
			result, err = c.decideWithConditions(b, t, rules, shared.Witness, false /* keepsSpans */)
		}
		if err == nil && result.Budget == budget.States && c.checksIsolation() {
			c.gaveUp = true
			result = spec.Part{Witness: p.Witness}
		}
		if err == nil && result.Kind == spec.Consistent {
			result, err = c.withSpans(b, t, rules, result)
		}
	}
	if ranOut := b.Run(decide); ranOut != "" {
		result = spec.Part{Kind: spec.Unknown, Engine: ConditionsEngine, Budget: ranOut}
	}
	if isMet {
		return nil
	}
	if !slices.Equal(result.Witness, p.Witness) {
		o.Commits = false // any other order is legal in the model
	}
	if result.Engine == "" { // the order of the pass will do
		p.Witness = result.Witness
		return err
	}
	replacePass(p, result)
	return err
}

// replacePass puts the result of a search for the conditions in place of the pass p.
func replacePass(p *spec.Part, result spec.Part) {
	attempt := spec.Attempt{Decider: ConditionsEngine, Kind: result.Kind, States: result.States}
	result.Plan = append(p.Plan, attempt)
	result.Key = p.Key
	result.Ops = p.Ops
	result.States += p.States
	result.Elapsed = p.Elapsed
	*p = result
}

// decideWithConditions decides t, which has the given rules. witness is an order that obeys everything but the
// conditions. If that order meets them too, at most after a repair, the result has no Engine. Operations are positions
// in the checker's view. Unless keepsSpans is set, the spans of exact positions are left to withSpans.
func (c *checker) decideWithConditions(
	b budget.Budget, t task, rules *order.Rules, witness []int32, keepsSpans bool,
) (p spec.Part, err error) {
	view := rules.View
	start, err := c.question.NewMonitors(b.Context(), rules)
	if err != nil {
		return p, err
	}
	if !keepsSpans {
		start.IgnoreSpans()
	}
	// tryOrder reports whether an order, with positions in t, can be made to meet the conditions, and then makes it the
	// witness.
	tryOrder := func(candidate []int32) bool {
		repaired := withPendingWrites(view, start.Clone(), candidate, b)
		if repaired == nil || len(repaired) > len(candidate) && c.confirmPart(b, rules, repaired) != nil {
			return false
		}
		p.Witness = algo.Map(repaired, func(x int32) int32 { return t.keep[x] })
		return true
	}
	if tryOrder(c.positionsIn(t, witness)) || c.fitByNumbers(b, rules, c.positionsIn(t, witness), tryOrder) {
		return p, nil
	}
	if hasGaps(rules) {
		fitted, err := c.fitIntoLog(b, rules, c.positionsIn(t, witness), tryOrder)
		if fitted.Kind == spec.Consistent {
			return p, err
		}
		if err != nil || fitted.Kind == spec.Violation {
			fitted.Translate(func(x int32) int32 { return t.keep[x] })
			return fitted, err
		}
		if view.N > maxOpsToSearchGaps && !c.neverGivesUp {
			return spec.Part{Kind: spec.Unknown, Engine: ConditionsEngine, Budget: budget.States}, nil
		}
		b = c.untilGivingUp(b, statesToSearchGaps)
	}
	if c.checksIsolation() {
		b = c.untilGivingUp(b, statesToSearchTransactions)
	}
	// The reference implementation takes only whole histories, and needs no shortcut before the search below.
	if c.question.HasWindow() && !c.level.Window.Aged && c.engine != plan.Brute {
		// A check within a bound puts each read as early as the bound allows, so the order for a tighter bound is more
		// likely to fit the window. Only a violation of the loosest bound is a violation of the level.
		loosest := c.level.Window.Versions - 1
		for low, high, bound := 0, loosest, loosest; low <= high; bound = (low + high) / 2 {
			bounded, err := c.decideWithinBound(b, t, bound)
			switch {
			case err != nil || bounded.Kind == spec.Violation && bound == loosest:
				return bounded, err
			case bounded.Kind != spec.Consistent:
				low = bound + 1
			case tryOrder(c.positionsIn(t, bounded.Witness)):
				return p, nil
			default:
				high = bound - 1
			}
		}
	}
	if len(t.keep) == c.view.N && c.checksKeysFirst() {
		p, err = c.findKeyThatBreaksConditions(b, rules, witness, keepsSpans)
		if err != nil || p.Kind == spec.Violation {
			return p, err
		}
	}
	p, err = c.searchWithConditions(b, t, rules, start, true /* mayBeEager */)
	p.Translate(func(x int32) int32 { return t.keep[x] })
	return p, err
}

// positionsIn returns the position in t of each of ops, which must be operations of t.
func (c *checker) positionsIn(t task, ops []int32) []int32 {
	positions, _ := c.question.Subhistory(t.keep).Positions(ops)
	return positions
}

// confirmPart returns nil if the order obeys the rules of a subhistory, and is legal.
func (c *checker) confirmPart(b budget.Budget, r *order.Rules, witness []int32) error {
	job, err := c.engineTask(b, r)
	if err != nil {
		return err
	}
	return engine.Confirm(job, witness)
}

// withPendingWrites returns the order if the monitors accept it, and otherwise nil. Where they refuse an operation, it
// tries to insert an unused pending write before it. A strategy leaves out the pending writes that no result needs, but
// a hint may need one: a delete that kept the revision shows that another had removed the key. The caller must confirm
// an order that has grown.
func withPendingWrites(v *history.View, all question.Monitors, witness []int32, b budget.Budget) []int32 {
	if len(all) == 0 {
		return witness
	}
	var unused map[int32][]int32 // by key, in the order of their calls; made at the first refusal
	result := make([]int32, 0, len(witness))
	for i, op := range witness {
		if i%1024 == 0 {
			b.Check()
		}
		// Only a refusal by the first monitor leaves all of them as they were.
		if _, ok := all[0].Admit(op); ok {
			if !all[1:].Admit(op) {
				return nil
			}
			result = append(result, op)
			continue
		}
		if unused == nil {
			unused = unusedPendingWrites(v, witness)
		}
		candidates := unused[v.Key[op]]
		at := slices.IndexFunc(candidates, func(pending int32) bool {
			if v.Call[pending] > v.Ret[op] {
				return false
			}
			trial := all.Clone()
			if !trial.Admit(pending) || !trial.Admit(op) {
				return false
			}
			all = trial
			return true
		})
		if at < 0 {
			return nil
		}
		result = append(result, candidates[at], op)
		unused[v.Key[op]] = slices.Delete(candidates, at, at+1)
	}
	return result
}

// unusedPendingWrites returns, for each key, its pending writes that are not in the witness, in the order of their
// calls.
func unusedPendingWrites(v *history.View, witness []int32) map[int32][]int32 {
	isUnused := slices.Clone(v.Info)
	for _, op := range witness {
		isUnused[op] = false
	}
	pending := algo.Filter(v.Positions(), func(op int32) bool { return isUnused[op] && !v.Idle[op] })
	order.SortBy(pending, v.Call)
	byKey := map[int32][]int32{}
	for _, op := range pending {
		byKey[v.Key[op]] = append(byKey[v.Key[op]], op)
	}
	return byKey
}

// decideWithinBound checks that no read of t misses more than the given number of acknowledged writes of its key. A
// read of one of the last k versions misses fewer than k, so this finds most stale reads without a search, and explains
// them well. The result is a violation, or a pass if t has one key, or else unknown.
func (c *checker) decideWithinBound(b budget.Budget, t task, writes int) (spec.Part, error) {
	level := levels.WithinLag(history.Lag{Time: -1, Versions: int64(writes)})
	bounded := c.asking(c.question.Variant(level, c.rules))
	keys := []task{t}
	if len(t.keep) == c.view.N {
		keys = c.tasks()
	}
	for _, key := range keys {
		o, err := bounded.decide(b.Share(statesForAttempt(len(key.keep))), key)
		if err != nil || len(keys) == 1 {
			return o.Part, err
		}
		if o.Kind == spec.Violation {
			o.Culprit = key.key
			return o.Part, nil
		}
	}
	return spec.Part{Kind: spec.Unknown}, nil
}
