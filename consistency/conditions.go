package consistency

// This file enforces the conditions of a check: the rules about a whole order that hard order cannot express. A
// Numbering of an oracle is one (numbering.go), and so are the gaps of a log (gaps.go) and the window of a level whose
// reads are placed by hints (hinted_reads.go).
//
// The strategies know nothing of conditions, so that they stay fast. They decide the history under hard order alone,
// and their violations hold all the more. The order of a pass is then tested, and nearly always meets the conditions.
// Only if it does not, the general search looks for one that does (conditions_search.go).

import (
	"context"
	"slices"

	"pinyon/engine"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// ConditionsEngine is the Engine of a verdict that needed the search for an order which meets the conditions.
const ConditionsEngine = "conditions"

// A monitor follows an order, one operation at a time, and refuses an operation that would break its condition.
// Operations are positions in the View of a subhistory.
type monitor interface {
	// place appends op to the order. If it refuses, the monitor stays as it was, and obstacle is the operation that op
	// conflicts with. Placing a read must never allow anything that was forbidden before.
	place(op int32) (obstacle int32, ok bool)
	clone() monitor
	// appendState appends bytes that are equal only for monitors that will refuse the same operations.
	appendState(state []byte) []byte
	// distinguishes reports whether the monitor may treat op differently than another operation that the model treats
	// alike.
	distinguishes(op int32) bool
	// describe names a refusal, and words it as a clause. text returns the words for an operation.
	describe(op, obstacle int32, text func(int32) string) spec.Finding
}

// monitors are the monitors of all conditions of a subhistory.
type monitors []monitor

func (all monitors) clone() monitors {
	clones := make(monitors, len(all))
	for i, m := range all {
		clones[i] = m.clone()
	}
	return clones
}

// place places op in each monitor, and reports whether all accept it. If not, they must not be used any more.
func (all monitors) place(op int32) bool {
	for _, m := range all {
		if _, ok := m.place(op); !ok {
			return false
		}
	}
	return true
}

// hasConditions reports whether the order of a pass must meet conditions. They need one legal order of all operations.
// At other levels, only hard order is checked.
func (c *checker) hasConditions() bool {
	if c.checksIsolation() {
		// A serial commit order is one legal order too. But the general search is far too slow on transactions, so a
		// commit order is checked only against the gaps, which the walk along the log can decide.
		return c.level.isolation.Strength >= txn.Serializable && hasGaps(c.rules)
	}
	return c.oneOrder() && (c.rules.HasConditions() || c.hasWindow())
}

func (c *checker) hasWindow() bool { return c.level.window != nil && c.level.window.fullOrder != nil }

// newMonitors returns the monitors for the subhistory that has the rules r.
func (c *checker) newMonitors(r *order.Rules) (all monitors, err error) {
	all = monitorsOfHints(r, c.subject, c.plainMachines(r.View))
	if !c.hasWindow() {
		return all, nil
	}
	window, err := newWindowMonitor(c.level.window, r.View)
	return append(all, window), err
}

// plainMachines returns a function that makes a machine for v, without the level's validity.
func (c *checker) plainMachines(v *history.View) func() spec.Machine {
	return func() spec.Machine { return spec.Interruptible(c.subject.Machine(c.budget.Context(), v, false)) }
}

// monitorsOfHints returns the monitors of the conditions that the oracles have added to r.
func monitorsOfHints(r *order.Rules, s *spec.Subject, newMachine func() spec.Machine) (all monitors) {
	for _, n := range r.Numberings {
		all = append(all, newNumberingMonitor(n, r, s, newMachine()))
	}
	for i := range r.Logs {
		if r.Logs[i].OwnPositions {
			all = append(all, newGapMonitor(&r.Logs[i], r, s, newMachine))
		}
	}
	return all
}

// runWithConditions decides the history, with its conditions.
func (c *checker) runWithConditions() (plan.Outcome, error) {
	if fresh := c.withoutStaleReads(); fresh != nil {
		if o, err := fresh.runWithConditions(); err == nil && o.Kind == spec.Consistent {
			c.ignoresGaps = fresh.ignoresGaps
			return o, nil
		}
	}
	o, err := c.applyRuleAndRun()
	if err == nil {
		err = c.meetConditions(&o)
	}
	return o, err
}

// meetConditions replaces each pass in o by the verdict under the conditions.
func (c *checker) meetConditions(o *plan.Outcome) error {
	if !c.hasConditions() {
		return nil
	}
	if o.Keys == nil {
		return c.meetConditionsIn(&o.Part, task{key: o.Key, keep: c.all()})
	}
	for i, t := range c.tasks() {
		if c.earlierPass(i) != nil {
			continue
		}
		if err := c.meetConditionsIn(&o.Keys[i], t); err != nil {
			return err
		}
	}
	o.Kind = worstVerdict(o.Keys)
	return nil
}

// meetConditionsIn is meetConditions for the part p, which is the verdict of t.
func (c *checker) meetConditionsIn(p *spec.Part, t task) (err error) {
	defer c.blame(t.keep, &err)
	defer c.explainLackOfRoom(p, t)
	if p.Kind != spec.Consistent || len(p.Witness) == 0 { // a level that is several has no witness of its own
		return nil
	}
	b := c.budget.Renew()
	var result spec.Part
	decide := func() {
		_, rules := c.viewAndRulesOf(t)
		if c.checksIsolation() { // see hasConditions
			rules = withoutNumberings(rules)
		}
		result, err = c.decideWithConditions(b, t, rules, p.Witness)
		if err == nil && result.Budget == budget.States && hasGaps(rules) {
			result, err = c.decideWithoutGaps(b, t, rules, p.Witness)
		}
	}
	if ranOut := b.Run(decide); ranOut != "" {
		result = spec.Part{Kind: spec.Unknown, Engine: ConditionsEngine, Budget: ranOut}
	}
	if result.Engine == "" { // the order of the pass will do
		p.Witness = result.Witness
		return err
	}
	attempt := spec.Attempt{Decider: ConditionsEngine, Kind: result.Kind, States: result.States}
	result.Plan = append(p.Plan, attempt)
	result.Key = p.Key
	result.Ops = p.Ops
	result.States += p.States
	result.Elapsed = p.Elapsed
	*p = result
	return err
}

// decideWithConditions decides t, which has the given rules. witness is an order that obeys everything but the
// conditions. If that order meets them too, at most after a repair, the result has no Engine. Operations are positions
// in the checker's view.
func (c *checker) decideWithConditions(
	b budget.Budget, t task, rules *order.Rules, witness []int32,
) (p spec.Part, err error) {
	view := rules.View
	start, err := c.newMonitors(rules)
	if err != nil {
		return p, err
	}
	// tryOrder reports whether an order can be made to meet the conditions, and then makes it the witness.
	tryOrder := func(candidate []int32) bool {
		local := positionsIn(t.keep, c.view.N, candidate)
		repaired := withPendingWrites(view, start.clone(), local, b)
		if repaired == nil || len(repaired) > len(local) && c.confirmPart(b, rules, repaired) != nil {
			return false
		}
		p.Witness = repaired
		p.Translate(func(x int32) int32 { return t.keep[x] })
		return true
	}
	if tryOrder(witness) {
		return p, nil
	}
	if hasGaps(rules) {
		tryLocal := func(local []int32) bool {
			return tryOrder(algo.Map(local, func(x int32) int32 { return t.keep[x] }))
		}
		fitted, err := c.fitIntoLog(b, rules, positionsIn(t.keep, c.view.N, witness), tryLocal)
		if fitted.Kind == spec.Consistent {
			return p, err
		}
		if err != nil || fitted.Kind == spec.Violation {
			fitted.Translate(func(x int32) int32 { return t.keep[x] })
			return fitted, err
		}
		if view.N > maxOpsToSearchGaps || c.checksIsolation() {
			return spec.Part{Kind: spec.Unknown, Engine: ConditionsEngine, Budget: budget.States}, nil
		}
		b = b.Share(statesToSearchGaps)
	}
	if c.hasWindow() && !c.level.window.aged {
		// A check within a bound puts each read as early as the bound allows, so the order for a tighter bound is more
		// likely to fit the window. Only a violation of the loosest bound is a violation of the level.
		loosest := c.level.window.versions - 1
		for low, high, bound := 0, loosest, loosest; low <= high; bound = (low + high) / 2 {
			bounded, err := c.decideWithinBound(b, t, bound)
			switch {
			case err != nil || bounded.Kind == spec.Violation && bound == loosest:
				return bounded, err
			case bounded.Kind != spec.Consistent:
				low = bound + 1
			case tryOrder(bounded.Witness):
				return p, nil
			default:
				high = bound - 1
			}
		}
	}
	p, err = c.searchWithConditions(b, t, rules, start)
	p.Translate(func(x int32) int32 { return t.keep[x] })
	return p, err
}

// withoutNumberings returns r without its Numberings.
func withoutNumberings(r *order.Rules) *order.Rules {
	lenient := *r
	lenient.Numberings = nil
	return &lenient
}

// positionsIn returns the position in keep of each of ops. keep is ascending, and lists some of n operations.
func positionsIn(keep []int32, n int, ops []int32) []int32 {
	positions := slices.Clone(ops)
	for i := 0; len(keep) < n && i < len(ops); i++ {
		position, _ := slices.BinarySearch(keep, ops[i])
		positions[i] = int32(position)
	}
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
func withPendingWrites(v *history.View, all monitors, witness []int32, b budget.Budget) []int32 {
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
		if _, ok := all[0].place(op); ok {
			if !all[1:].place(op) {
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
			trial := all.clone()
			if !trial.place(pending) || !trial.place(op) {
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
	isNoCandidate := func(op int32) bool { return !isUnused[op] || v.Idle[op] }
	pending := slices.DeleteFunc(slices.Clone(v.Positions()), isNoCandidate)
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
	bounded := *c
	bounded.level = maxStaleness(history.Lag{Time: -1, Versions: int64(writes)})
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

// NumberingTest returns a function that reports whether an order of some operations of s fits the Numberings and the
// Logs of the hints. levelOrder and hints are what Level.OrderWith returned for s. It is for those who check a proof.
func NumberingTest(
	ctx context.Context, s *spec.Subject, levelOrder []order.Source, hints *order.Rules,
) func(ops []int32) bool {
	rules := &order.Rules{View: s.View, Hard: levelOrder, Numberings: hints.Numberings, Logs: hints.Logs}
	all := monitorsOfHints(rules, s, func() spec.Machine { return s.Machine(ctx, s.View, false) })
	return func(ops []int32) bool {
		trial := all.clone()
		return !slices.ContainsFunc(ops, func(op int32) bool { return !trial.place(op) })
	}
}
