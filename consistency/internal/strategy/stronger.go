package strategy

// This file has the strategy "stronger-levels". A weaker level allows more orders, so a search for one can take far
// longer, and some levels cannot check every model. But most stores keep more than they are checked for. So the level
// that was asked takes turns with two stronger levels, at which real time leaves few choices. An order that one of
// them finds is offered as evidence for the question that was asked. Their violations prove nothing, but are worth a
// sentence if there is no verdict.

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"pinyon/consistency/internal/levels"
	"pinyon/consistency/internal/question"
	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/solver/views"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/threshold"
	"pinyon/internal/witness"
)

// strongerLevel is a level that is cheap to check, and implies many others.
type strongerLevel struct {
	name   string
	stores string // those that promise it
}

var (
	linearizable      = strongerLevel{"linearizable", "a store whose reads always see the latest write"}
	orderedSequential = strongerLevel{"ordered-sequential", "a store in which one primary or log orders all writes, " +
		"and each client sees its own writes and never goes back to an older state"}
)

// strongerLevels lists the levels to try beside that of c, the strongest first. A ladder has checked both before it
// comes to a weaker level. All that it can still gain is the orders of those keys that are linearizable.
func (c *checker) strongerLevels() (list []strongerLevel) {
	if !c.opts.isNotLinearizable || c.oneOrder() && c.question.SeveralKeys() {
		list = append(list, linearizable)
	}
	// Every level that ignores real time follows from sequential, whatever its parameters.
	isImplied := !c.question.HasHardOrder(order.RealTimeName) || levels.Implies(orderedSequential.name, c.level.Name)
	if isImplied && c.level.Name != orderedSequential.name && c.view.Read != nil && !c.opts.isRung {
		list = append(list, orderedSequential)
	}
	return list
}

// mayTryStrongerLevels reports whether the strategy applies. A short history needs it only for what a level without a
// single order cannot check.
func (c *checker) mayTryStrongerLevels() bool {
	switch {
	case c.keepsToLevel || c.rules.Findings != nil || !slices.Contains(c.view.Info, false):
		return false
	case c.level.IsLinearizable(c.view) || c.strongerLevels() == nil:
		return false
	case !c.engine.Has(plan.Auto) && c.question.UncheckedResults(c.budget) == nil:
		return false // the other engines use a stronger level only to account for such results
	case c.oneOrder():
		return c.view.N > threshold.StrongerLevels && !c.view.NoRealTime()
	case !c.level.FollowsFromSequential():
		return false
	}
	if _, err := c.viewsProblem().Converter(c.level.Evidence); err != nil {
		// Transactions have levels of their own for these guarantees, which the refusal names.
		return errors.Is(err, views.ErrModel) && !c.subject.Transactional
	}
	return !c.view.NoRealTime() && (c.view.N > threshold.StrongerLevels || c.leavesClausesOpen())
}

// leavesClausesOpen reports whether the strategies for the level of c may pass a history without regard to some
// clause. That clause then takes a slow search, or gets a reservation.
func (c *checker) leavesClausesOpen() bool {
	if c.oneOrder() {
		return c.question.HasWindow() || len(c.rules.Numberings) > 0
	}
	return c.question.Ordered == nil && (c.question.HasConditions() || c.question.UncheckedResults(c.budget) != nil)
}

// levelTurns is the state of one run of the strategy.
type levelTurns struct {
	open  []strongerLevel // those that may still pass
	asked plan.Outcome    // the best outcome so far at the level that was asked
	// hasOnlyTriedWithoutSearch says that asked has run out of states only because tryWithoutSearch gave it none.
	hasOnlyTriedWithoutSearch bool
	refusal                   error  // why that level cannot check the model, or nil
	failure                   string // a sentence about the weakest of the stronger levels that fails, or ""
}

// withStrongerLevels is the strategy.
func (c *checker) withStrongerLevels() (plan.Outcome, error) {
	c.keepsToLevel = true
	c.keyPasses = make([]*spec.Part, len(c.question.Keys()))
	t := &levelTurns{open: c.strongerLevels(), asked: plan.CannotTell("")}
	var table []strategy
	for _, level := range t.open {
		table = append(table, strategy{
			Name: level.name, Proves: plan.Pass, Vouches: !c.oneOrder(), ChecksOrderItself: true, Searches: true,
			Run: func(c *checker) (plan.Outcome, error) { return t.tryStronger(c, level), nil },
		})
	}
	table = slices.Insert(table, min(c.levelsBeforeAsked(), len(table)), strategy{
		Name: "asked-level", Proves: plan.Both, ChecksOrderItself: true, Searches: true, Run: t.tryAsked,
	})
	table = slices.Insert(table, 0, strategy{
		Name: "without-search", Proves: plan.Both, ChecksOrderItself: true,
		Applies: plan.If((*checker).mayNeedNoSearch), Run: t.tryWithoutSearch,
	})
	table = append(table, strategy{
		Name: "whole", Proves: plan.Both, Searches: true, Applies: plan.If((*checker).waitsForAKey), Run: (*checker).byWhole,
	})
	whole := c.budget
	o, err := plan.Run(OrderStep, table, plan.Auto, c, whole) // c.engine applies within the turns of the asked level
	switch {
	case err != nil || o.Kind != spec.Unknown:
		c.isSequential = o.Serial != nil && (o.Decider == linearizable.name || o.Decider == orderedSequential.name)
		return o, err
	case t.refusal != nil && len(t.open) > 0:
		err = fmt.Errorf("%w. A pass at the stronger level %s would do, but that check reached no verdict",
			t.refusal, t.open[len(t.open)-1].name)
		o.Budget = whole.Reached()
		if o.Budget == "" {
			return o, err
		}
		o.Reason = ""
		c.strongerFailure = err.Error()
		return o, nil
	case t.refusal != nil && t.failure != "":
		return o, fmt.Errorf("%w. %s", t.refusal, t.failure)
	case t.refusal != nil:
		return o, t.refusal
	}
	c.strongerFailure = t.failure
	t.asked = c.withPassesOfOtherLevels(t.asked)
	return t.unfinished(o), nil
}

// levelsBeforeAsked returns how many stronger levels get their first turn before the level that was asked.
func (c *checker) levelsBeforeAsked() int {
	switch {
	case c.leavesClausesOpen():
		return 2
	case !c.oneOrder():
		if c.question.Ordered != nil {
			return 0 // exact positions need no search
		}
		if _, err := c.viewsProblem().Converter(c.level.Evidence); err != nil {
			return 0 // a refusal must not get lost if the time runs out
		}
		if c.level.Evidence&views.Saw == 0 {
			return 2 // the view of each process is a search of its own, and one order serves them all
		}
		return 1
	case len(c.opts.Oracles) > 0:
		return 0 // hints usually give the order away
	}
	return 2 // without real time, even a search that gets ahead is slow
}

// waitsForAKey reports whether the level that was asked has yet to get past the check of each key. The order across
// keys can make all of them easier than one alone.
func (c *checker) waitsForAKey() bool { return c.isBeforeMerge }

// mayNeedNoSearch reports whether c has registers that are decided one by one, without hints. Their values usually
// give the order away, so that a stronger level would only add work.
func (c *checker) mayNeedNoSearch() bool {
	if !c.oneOrder() || c.checksKeysFirst() || len(c.opts.Oracles) > 0 {
		return false
	}
	return spec.CapabilitiesOf(c.subject.Machine(c.budget.Context(), c.view, false)).Tokens != nil
}

// tryWithoutSearch is tryAsked with so few states that only the strategies which need none can succeed.
func (t *levelTurns) tryWithoutSearch(c *checker) (plan.Outcome, error) {
	c.budget = c.budget.Share(1)
	o, err := t.tryAsked(c)
	if o.Budget == budget.States {
		t.hasOnlyTriedWithoutSearch = true
		return plan.CannotTell(""), err
	}
	return o, err
}

// tryAsked runs the other strategies, at the level that was asked.
func (t *levelTurns) tryAsked(c *checker) (plan.Outcome, error) {
	c.passed = nil
	c.keyStates = 0
	o, err := c.run()
	if errors.Is(err, views.ErrModel) {
		t.refusal = err
		return plan.CannotTell("it cannot check this model"), nil
	}
	if o.Kind != spec.Unknown || t.asked.Kind == spec.Unknown {
		t.asked = o
		t.hasOnlyTriedWithoutSearch = false
	}
	if err == nil && o.Kind == spec.Consistent && c.leavesClausesOpen() {
		// The order of a stronger level would leave nothing unchecked, and so is worth the work of a whole turn.
		enough := c.budget.Work() + plan.TurnLength(c.budget, c.view.N, 0)
		for len(t.open) > 0 && c.budget.Work() < enough && c.budget.EndTurn() {
		}
	}
	// Even if one key is a violation, the others are to get their verdicts.
	if err == nil && (o.Kind == spec.Unknown || ranOutOfStates(o)) {
		return withoutVerdict(o), nil
	}
	return o, err
}

// unfinished returns what is known at the level that was asked, once the turns have ended in the unknown outcome last.
func (t *levelTurns) unfinished(last plan.Outcome) plan.Outcome {
	o := t.asked
	o.Plan = last.Plan
	if o.Kind == spec.Unknown && o.Keys == nil && (o.Budget != "" || o.Reason == "") {
		o.Budget = cmp.Or(last.Budget, o.Budget)
	}
	for i := range o.Keys {
		if t.hasOnlyTriedWithoutSearch && o.Keys[i].Budget == budget.States {
			o.Keys[i].Budget = cmp.Or(last.Budget, budget.States)
		}
	}
	return o
}

// withPassesOfOtherLevels gives a verdict to each key of o that ran out of states, and later passed at a stronger level.
func (c *checker) withPassesOfOtherLevels(o plan.Outcome) plan.Outcome {
	for i := range o.Keys {
		if o.Keys[i].Budget != budget.States {
			continue
		}
		if pass := c.earlierPass(i); pass != nil {
			o.Keys[i] = *pass
			o.Kind = question.WorstVerdict(o.Keys)
		}
	}
	return o
}

// tryStronger returns a pass of c if the history passes at the stronger level, and otherwise no verdict.
func (t *levelTurns) tryStronger(c *checker, level strongerLevel) plan.Outcome {
	if !slices.Contains(t.open, level) {
		return plan.CannotTell("")
	}
	o, err := c.checkAt(level)
	if err == nil && o.Kind == spec.Consistent {
		return o
	}
	result := withoutVerdict(o)
	at := slices.Index(t.open, level)
	switch {
	case at < 0: // a weaker level has failed in the meantime
	case err != nil: // such as a cycle with real time, which is no fault at the level that was asked
		t.open = slices.Delete(t.open, at, at+1)
		if _, isFromModel := errors.AsType[*spec.StepError](err); isFromModel && t.refusal != nil {
			t.refusal = err // no other check will report it
			t.open = nil
		}
		return plan.CannotTell("")
	case o.Kind == spec.Violation:
		t.open = t.open[at+1:]        // the levels that imply this one fail too
		if !c.question.GuessesStart { // otherwise the guess may be what fails
			t.failure = c.describeFailure(level, o)
		}
		result.Budget = ""
		result.Reason = "the history fails at this stronger level"
	}
	return result
}

// ranOutOfStates reports whether o, or one of its keys, might be decided with more states.
func ranOutOfStates(o plan.Outcome) bool {
	ranOut := func(p spec.Part) bool { return p.Budget == budget.States }
	return ranOut(o.Part) || slices.ContainsFunc(o.Keys, ranOut)
}

// withoutVerdict returns only the work that went into o, and what ran out.
func withoutVerdict(o plan.Outcome) plan.Outcome {
	work := plan.CannotTell("")
	work.Plan = o.Plan
	work.States = o.States
	work.Budget = o.Budget
	for i := range o.Keys {
		work.States += o.Keys[i].States
		work.Budget = cmp.Or(work.Budget, o.Keys[i].Budget)
	}
	if ranOutOfStates(o) {
		work.Budget = budget.States
	}
	return work
}

// checkAt decides the history at a stronger level. A pass comes with evidence in the form that the level of c needs.
func (c *checker) checkAt(stronger strongerLevel) (o plan.Outcome, err error) {
	defer c.question.Blame(c.all(), &err)
	level, _ := levels.LookupLevel(stronger.name)
	q, err := c.question.AtLevel(level, c.decidesKeysApart())
	if err != nil {
		return o, err
	}
	// A slower engine could use up the time before the level that was asked has had its turn. Nobody need trust this
	// one, since only its pass counts, and the gate tests that.
	strict := &checker{
		budget: c.budget, opts: c.opts, engine: plan.Auto, progress: &progress{}, keyPasses: c.keyPasses,
		serial: true, isVariant: true, keepsToLevel: true,
	}
	strict.ask(q)
	strict.opts.Mute = true
	strict.opts.NoSplit = false
	strict.opts.FailFast = !c.oneOrder() // a level with a single order can use each key that passes
	if o, err = strict.run(); err != nil || o.Kind != spec.Consistent {
		return o, err
	}
	met := o
	met.Keys = slices.Clone(o.Keys)
	if err = strict.meetConditions(&met); err != nil {
		return o, err
	}
	// A level without a single order needs no order that meets the conditions, though it then gets a reservation.
	if met.Kind == spec.Consistent || c.oneOrder() {
		o = met
	}
	if o.Kind != spec.Consistent || c.decidesKeysApart() {
		return o, nil
	}
	if o.Keys != nil {
		o, err = strict.joinKeys(o)
	}
	if err != nil || o.Kind != spec.Consistent || c.oneOrder() {
		return o, err
	}
	return c.asViews(o), nil
}

// joinKeys returns the pass o, which has a linearization for each key, with one linearization of them all.
func (c *checker) joinKeys(o plan.Outcome) (plan.Outcome, error) {
	if len(o.Keys) == 1 {
		return plan.Outcome{Part: o.Keys[0]}, nil
	}
	c.passed = o.Keys
	c.keyStates = withoutVerdict(o).States
	joined, err := c.byInterleaving()
	if witness.Obeys(c.budget, c.view, c.rules.Hard, joined.Witness) != nil { // as with a clock error
		joined, err = c.byMerging()
	}
	joined.Plan = o.Plan
	return joined, err
}

// asViews turns a pass whose order keeps every session into one at the level of c, which has no single order. If the
// model cannot say which write each operation saw, the order itself is the evidence.
func (c *checker) asViews(o plan.Outcome) plan.Outcome {
	part := spec.Part{Witness: o.Witness}
	convert, err := c.viewsProblem().Converter(c.level.Evidence)
	if err == nil && c.question.UncheckedResults(c.budget) == nil {
		part = convert(o.Witness)
	}
	part.States = o.States
	part.Plan = o.Plan
	return plan.Outcome{Part: part, Serial: o.Witness}
}

// describeFailure returns the sentences about the violation o of a stronger level.
func (c *checker) describeFailure(level strongerLevel, o plan.Outcome) string {
	p := o.Part
	if o.Keys != nil {
		p = o.Keys[slices.IndexFunc(o.Keys, func(key spec.Part) bool { return key.Kind == spec.Violation })]
	}
	where := p.Stuck
	if p.Proof != nil {
		ops := slices.Concat(p.Proof.Ops, algo.Map(p.Proof.Cycle, func(e spec.Edge) int32 { return e.From }))
		ops = slices.DeleteFunc(ops, func(op int32) bool { return c.view.Info[op] })
		if len(ops) > 0 { // the last to return completes the violation
			order.SortBy(ops, c.view.Ret)
			where = c.subject.Where(c.whole[ops[len(ops)-1]])
			if p.Proof.Kind == spec.ProofExhausted { // such a proof may list more operations than it needs
				where = "or before " + where
			}
		}
	}
	if where != "" {
		where = " at " + where
	}
	return fmt.Sprintf("Pinyon also tried the stronger level %s, which fails%s. That is the level to check for %s. "+
		"To see the violation, use --level %[1]s", level.name, where, level.stores)
}
