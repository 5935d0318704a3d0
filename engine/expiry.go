package engine

// This file has the strategy "fixing-timeouts", which lets the other strategies keep their speed if pending writes
// expire.
//
// A deadline makes a pending write a bridge, which most fast paths and solvers decline. But a pending write with a
// deadline either never happens, or is just like one that returned at its deadline. Neither case has a bridge. So the
// strategy first decides the subhistory without deadlines, and a violation holds all the more. If the order of a pass
// has writes that come too late, it tries these remedies:
//
//  1. For a counter, a log or a set, package paths works out which writes have happened.
//  2. A late write is exchanged for a timely one that steps alike.
//  3. It guesses that the order has at least chosen the right writes, and takes them as completed.
//  4. It tries both cases of one late write, and goes back to step 2.

import (
	"cmp"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/solver/paths"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/witness"
)

// An assumption is what has been fixed about a pending write.
type assumption uint8

const (
	unfixed assumption = iota // it may take effect at any time, or never
	happens
	neverHappens
)

// maxFixingRuns limits how often the strategy runs the table. Where more would be needed, a JIT search does better.
const maxFixingRuns = 12

func (j *job) hasExpiry() bool { return slices.ContainsFunc(j.Rules.Hard, order.IsExpiry) }

func (j *job) expiry() []order.Source { return algo.Filter(j.Rules.Hard, order.IsExpiry) }

func (j *job) rulesWithoutExpiry() *order.Rules {
	plain := *j.Rules
	plain.Hard = slices.DeleteFunc(slices.Clone(plain.Hard), order.IsExpiry)
	return &plain
}

// withDeadlines returns the Out of a clock, in which each pending write precedes as much as the sources from
// order.Expiry require and the clock can express.
func withDeadlines(clock *order.Clock, expiry []order.Source) []int64 {
	out := slices.Clone(clock.Out)
	for _, s := range expiry {
		deadlines := s.Relation.(*order.Clock)
		if deadlines.Within != nil && !slices.Equal(deadlines.Within, clock.Within) {
			continue
		}
		lastCallUntil := algo.GreatestUpTo(deadlines.In, clock.In)
		for x, deadline := range deadlines.Out {
			if deadline != order.OutNever {
				out[x] = min(out[x], max(clock.In[x], lastCallUntil(deadline)))
			}
		}
	}
	return out
}

// fixing is one attempt of the strategy.
type fixing struct {
	*job
	runsLeft int
	states   int64
}

// hasOnlySteps reports whether the model is a plain step function without hints, and so has no fast path to keep.
func (j *job) hasOnlySteps() bool {
	like, _ := spec.Claim(j.Machine)
	return spec.Opaque(j.Machine) && like == "" && !j.hasHints()
}

// mayFixTimeouts is false where only a JIT search has a chance, since to drop the deadlines makes that harder.
func (j *job) mayFixTimeouts() bool {
	return j.hasExpiry() && !j.hasKeysOnDemand() && !(j.hasOnlySteps() && j.leadsWithJIT())
}

// byFixingTimeouts is the strategy.
func (j *job) byFixingTimeouts() (plan.Outcome, error) {
	t := j.Task
	if j.hasOnlySteps() {
		j.Budget.EndTurn() // without deadlines, each timeout can double the search
	}
	t.Rules = j.rulesWithoutExpiry()
	t.LevelOrder = nil // to assume deadlines again would defeat the purpose
	o, err := Run(t)
	o.Reason = "" // its attempts have the reasons
	o.NeedsNoExpiry = o.Kind == spec.Violation
	if err != nil || o.Kind != spec.Consistent {
		return o, err
	}
	f := &fixing{job: j, runsLeft: maxFixingRuns}
	return f.decide(o), nil
}

// decide decides the subhistory, given a pass without deadlines.
func (f *fixing) decide(pass plan.Outcome) plan.Outcome {
	if len(lateWrites(f.expiry(), pass.Witness)) == 0 {
		return pass
	}
	o := f.byPathWithDeadlines()
	if o.Kind == spec.Unknown {
		o = f.repair(make([]assumption, f.Rules.View.N), pass)
	}
	o.States = pass.States + f.states
	return o
}

func (f *fixing) byPathWithDeadlines() plan.Outcome {
	plain := paths.Problem{Rules: f.rulesWithoutExpiry(), Machine: f.Machine, Budget: f.Budget}
	in, out, ok := plain.Intervals()
	if !ok {
		return plan.CannotTell("")
	}
	answer, path := paths.WithinDeadlines(&plain, withDeadlines(&order.Clock{In: in, Out: out}, f.expiry()))
	switch answer.Kind {
	case spec.Consistent:
		return plan.Outcome{Part: spec.Part{Kind: spec.Consistent, Engine: path.Name, Witness: answer.Witness}}
	case spec.Violation:
		return f.violation(answer.Core)
	}
	return plan.CannotTell("")
}

// guessFrom returns the assumptions that the pending writes of an order happen, and no others. It leaves the removals
// from a container unfixed, because the fast paths decline one that has completed without a result.
func (f *fixing) guessFrom(ops []int32) []assumption {
	guess := slices.Repeat([]assumption{neverHappens}, f.Rules.View.N)
	for _, x := range ops {
		guess[x] = happens
	}
	if accesses := f.fast.Accesses(); accesses != nil {
		for x, kind := range accesses.Kind {
			if kind == spec.AccessUnknown {
				guess[x] = unfixed
			}
		}
	}
	return guess
}

// exchangeLateWrites returns an order in which each pending write of ops is replaced by the oldest that steps alike,
// and has not expired at that place. If there is none, or if that breaks hard order, it returns ops.
func (f *fixing) exchangeLateWrites(ops []int32) []int32 {
	v := f.Rules.View
	type kind struct{ key, class int32 }
	kindOf := func(x int32) kind { return kind{key: v.Key[x], class: spec.ClassOf(f.Machine, x)} }
	pending := slices.DeleteFunc(algo.Identity(v.N), func(x int32) bool { return !v.Expires(x) })
	order.SortBy(pending, v.Invoke)
	unused := map[kind][]int32{}
	for _, x := range pending {
		unused[kindOf(x)] = append(unused[kindOf(x)], x)
	}
	now := slices.Min(v.Invoke)
	exchanged := slices.Clone(ops)
	for i, x := range ops {
		if v.Expires(x) {
			alike := unused[kindOf(x)]
			at := slices.IndexFunc(alike, func(y int32) bool { return now-v.Invoke[y] <= v.PendingExpires })
			if at < 0 {
				return ops
			}
			exchanged[i] = alike[at]
			unused[kindOf(x)] = alike[at+1:]
		}
		now = max(now, v.Invoke[exchanged[i]])
	}
	if witness.Obeys(f.Budget, v, f.Rules.Hard, exchanged) != nil {
		return ops
	}
	return exchanged
}

// repair decides the subhistory under some assumptions, given a pass in which the unfixed writes have no deadlines.
func (f *fixing) repair(assumptions []assumption, pass plan.Outcome) plan.Outcome {
	pass.Witness = f.exchangeLateWrites(pass.Witness)
	late := lateWrites(f.expiry(), pass.Witness)
	late = slices.DeleteFunc(late, func(x int32) bool { return assumptions[x] != unfixed })
	if len(late) == 0 {
		return pass
	}
	guess := f.guessFrom(pass.Witness)
	guessed := f.run(guess)
	chosen := late[0]
	if guessed.Kind != spec.Violation {
		guessed.Witness = f.exchangeLateWrites(guessed.Witness)
		isStillLate := func(x int32) bool { return guess[x] == unfixed }
		if !slices.ContainsFunc(lateWrites(f.expiry(), guessed.Witness), isStillLate) {
			return guessed
		}
	} else if at := slices.IndexFunc(late, func(x int32) bool { return slices.Contains(guessed.Proof.Ops, x) }); at >= 0 {
		chosen = late[at]
	}
	var suspects []int32
	var o plan.Outcome
	for _, one := range []assumption{neverHappens, happens} {
		assumptions = slices.Clone(assumptions)
		assumptions[chosen] = one
		o = f.run(assumptions)
		if o.Kind == spec.Consistent {
			o = f.repair(assumptions, o)
		}
		if o.Kind != spec.Violation {
			return o
		}
		suspects = append(suspects, o.Proof.Ops...)
	}
	return f.violation(suspects)
}

// violation returns the verdict that all assumptions fail. Each counterexample holds under its own assumptions only, so
// the proof says just that all orders were tried, and lists the suspects.
func (f *fixing) violation(suspects []int32) plan.Outcome {
	proof := &spec.Proof{Kind: spec.ProofExhausted, Ops: algo.SortedSet(suspects)}
	return plan.Outcome{Part: spec.Part{Kind: spec.Violation, Proof: proof}, Later: plan.Later{Explain: f.explainLateWrite}}
}

// explainLateWrite lets a JIT search, or else the general search, find the violation again.
// It returns nil if that is slow.
func (j *job) explainLateWrite() *spec.Explanation {
	if j.suitsJIT() {
		s := j.newJIT(j.expiry(), false /* isAssumed */)
		const effort = 8
		isSlow := func() bool { return s.Steps() > 10*maxStatesToExplain || j.statesOf(s) > earnedStates(s, effort) }
		if o := j.continueJIT(s, isSlow); o.Kind == spec.Violation {
			return o.Later.Explain()
		}
	}
	return j.retell()
}

// run runs the table under assumptions about the pending writes.
func (f *fixing) run(assumptions []assumption) plan.Outcome {
	if f.runsLeft == 0 {
		return plan.CannotTell("")
	}
	f.runsLeft--
	t := Task{
		Rules: f.rulesWith(assumptions), Machine: f.Machine, Eager: f.Eager, Engine: f.Engine, Budget: f.Budget, Focus: -1,
		Mute: true, Guess: f.Guess,
	}
	o, err := Run(t)
	if err != nil { // a deadline has closed a cycle, which is no fault of the recording
		return plan.CannotTell("")
	}
	f.states += o.States
	v := f.Rules.View
	o.Witness = slices.DeleteFunc(o.Witness, func(x int32) bool { return v.Expires(x) && assumptions[x] == neverHappens })
	o.Reason = ""
	return o
}

// rulesWith returns the rules without bridges for some assumptions. A write that happens has returned at its deadline. One
// that never happens is called after everything else, which spares renumbering the operations.
func (f *fixing) rulesWith(assumptions []assumption) *order.Rules {
	v := f.Rules.View
	fixed := v.WithDeadlines(v.PendingExpires)
	for x := range int32(v.N) {
		if v.Expires(x) && assumptions[x] != happens {
			fixed.Info[x] = true
			fixed.Return[x] = history.Never
			fixed.Ret[x] = history.Never
		}
	}
	r := &order.Rules{View: fixed, Hard: f.rulesWithoutExpiry().Hard, Soft: f.Rules.Soft}
	for i, s := range r.Hard {
		realTime, isClock := s.Relation.(*order.Clock)
		if !isClock || s.Name != order.RealTimeName {
			continue
		}
		clock := *realTime
		clock.In = slices.Clone(clock.In)
		clock.Out = withDeadlines(realTime, f.expiry())
		end := slices.Max(clock.In)
		for x, pending := range fixed.Info {
			if pending {
				clock.Out[x] = order.OutNever
			} else if clock.Out[x] != order.OutNever {
				end = max(end, clock.Out[x])
			}
		}
		for x := range int32(v.N) {
			if v.Expires(x) && assumptions[x] == neverHappens {
				clock.In[x] = end + 1
			}
		}
		r.Hard[i].Relation = &clock
	}
	return r
}

// lateWrites returns the pending writes that an order has after their deadlines, the latest first. expiry comes from
// order.Expiry.
func lateWrites(expiry []order.Source, ops []int32) (late []int32) {
	lateness := map[int32]int64{}
	for _, s := range expiry {
		clock := s.Relation.(*order.Clock)
		lastCalls := map[int32]int64{} // by group
		for _, x := range ops {
			group := clock.GroupOf(x)
			lastCall, known := lastCalls[group]
			if known && group >= 0 && clock.Out[x] < lastCall && lateness[x] == 0 {
				late = append(late, x)
				lateness[x] = lastCall - clock.Out[x]
			}
			if !known || clock.In[x] > lastCall {
				lastCalls[group] = clock.In[x]
			}
		}
	}
	algo.Sort32StableFunc(late, func(a, b int32) int { return cmp.Compare(lateness[b], lateness[a]) })
	return late
}

// runsForOneWrite is how often repair runs the table to show that one write must be late: a guess, and two cases.
const runsForOneWrite = 3

// WithinDeadlines is a brief Run for a task whose pending writes expire, given the order of a pass in which they do not.
// It tries the fast paths a few times, and then a JIT search. The Witness of a pass is not tested. Later.Stuck
// of a violation has the impossible operation, if that is known. Call it within t.Budget.Run.
func WithinDeadlines(t Task, ops []int32) plan.Outcome {
	v := t.Rules.View
	if !slices.Contains(v.Info, false) {
		return plan.CannotTell("")
	}
	t.Engine = plan.Fast
	t.Mute = true
	// A run costs about as much as one state for each operation.
	f := &fixing{job: newJob(t), runsLeft: min(max(runsForOneWrite, int(t.Budget.States)/v.N), maxFixingRuns)}
	o := f.decide(plan.Outcome{Part: spec.Part{Kind: spec.Consistent, Witness: ops}})
	if o.Kind == spec.Violation {
		for _, x := range order.ByReturn(v) {
			if _, isInvolved := slices.BinarySearch(o.Proof.Ops, x); isInvolved {
				o.Later.Stuck = []int32{x} // the last to return completes the violation
			}
		}
		return o
	}
	passes := o.Kind == spec.Consistent && len(lateWrites(f.expiry(), o.Witness)) == 0
	// A step of a large container costs far more than a fast path spends on an operation.
	if passes || v.N > retold && f.fast.Accesses() != nil || !f.mayUseJIT() {
		return o
	}
	o, _ = f.byJIT() // it never fails
	return o
}
