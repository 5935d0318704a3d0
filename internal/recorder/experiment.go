package recorder

// This file tests whether a failure needs calls to overlap. The shrunk script runs again, to see how often it fails.
// In the control, the same goroutines make the same calls, but take turns.
//
// If each step were atomic, every round would amount to some order of the steps, and at least one order would fail as
// often as the script does. So the control must try every order, and each for so many rounds that it would hardly have
// passed them all by chance. findings.go words the result.

import (
	"math"
	"slices"
	"time"
)

const (
	// maxChance is the probability up to which a control may have passed by luck.
	maxChance = 0.001
	// wantedFailures is how often a script should fail again. Ten would meet maxChance with a control of the same
	// length. The rest is a margin, since the rounds of one burst are not quite independent.
	wantedFailures = 20
	// maxExperimentRounds ends a part of an experiment even if it has time left.
	maxExperimentRounds = 50_000
)

// A finding is what an experiment has shown.
type finding int

const (
	unproven       finding = iota // the rounds were too few, or the orders too many
	needsOverlap                  // the script fails, but not if its goroutines take turns
	needsNoOverlap                // it has failed on several goroutines whose steps did not overlap
	needsOneClient                // it has failed on one goroutine
)

// An experiment has the counts from running a failed script again.
type experiment struct {
	failure *failure
	// again counts new rounds of the script. It lacks the round of failure, which was chosen because it failed.
	again progress
	// control has the rounds of each order. An order in which a correct object would block is left out.
	control []progress
	// failedInTurn is the trial of the order that failed, or nil.
	failedInTurn *trial
	// hasAllOrders is false if the script has more than maxOrders.
	hasAllOrders bool
	// isCutShort says that the experiment ended in another kind of failure, which says nothing about this one.
	isCutShort bool
}

// experimentLimit returns a function that reports whether a part of an experiment, which starts now and has run so many
// rounds, must end.
func (st *stressTester) experimentLimit() func(rounds int) bool {
	watch := st.stopwatch()
	allowed := 2 * max(st.options.Duration, time.Second/4)
	return func(rounds int) bool {
		return rounds >= maxExperimentRounds || watch.elapsed() > allowed || st.pastDeadline()
	}
}

// experiment runs the best script again, and then its control. If an order of the control also fails on one goroutine,
// the result is about that simpler script.
func (s *shrinker) experiment() *experiment {
	e := &experiment{failure: s.best}
	t := s.tester.newTrial(s.best.script, &e.again)
	mustEnd := s.tester.experimentLimit()
	for !s.aborted && !e.isCutShort && e.again.failed < wantedFailures && !mustEnd(e.again.rounds) {
		s.runCounted(e, t)
	}
	if s.best.script.concurrentSteps() == 0 {
		return e
	}
	if f := s.runControl(e); f != nil {
		s.watch = s.tester.stopwatch()
		if s.try(f.script.serialInTurn()) {
			return s.experiment()
		}
	}
	return e
}

// runControl fills in the control of e. It ends at the first failure, and returns that if it is of the same kind.
func (s *shrinker) runControl(e *experiment) *failure {
	orders, isAll := e.failure.script.orders()
	orders = slices.DeleteFunc(orders, func(order script) bool { return !s.tester.legal(order.serialInTurn()) })
	e.hasAllOrders = isAll
	e.isCutShort = e.isCutShort || s.aborted
	e.control = make([]progress, len(orders))
	var trials []*trial
	for i, order := range orders {
		trials = append(trials, s.tester.newTrial(order, &e.control[i]))
	}
	mustEnd := s.tester.experimentLimit()
	for len(trials) > 0 && !e.isCutShort {
		t := slices.MinFunc(trials, func(a, b *trial) int { return a.progress.decided() - b.progress.decided() })
		if e.isLongEnough(t.progress.decided()) || mustEnd(t.progress.rounds) {
			break
		}
		if f := s.runCounted(e, t); f != nil {
			e.failedInTurn = t
			return f
		}
	}
	return nil
}

// runCounted runs a burst for e, and returns its failure, or nil. A burst with another kind of failure is not counted,
// and cuts the experiment short.
func (s *shrinker) runCounted(e *experiment, t *trial) *failure {
	before := *t.progress
	f := s.runBurst(t)
	if f != nil && f.kind != e.failure.kind {
		*t.progress = before
		e.isCutShort = true
		return nil
	}
	return f
}

// isLongEnough reports whether a control may end after it has passed so many rounds.
func (e *experiment) isLongEnough(rounds int) bool {
	return rounds >= e.again.decided() && (e.again.failed == 0 || e.rulesOutChance(rounds))
}

// rulesOutChance reports whether a control that has passed so many rounds really fails less often than the script. If
// both failed equally often, each failure would be among the script's rounds with their share of all rounds. The
// product of these shares bounds the p-value of Fisher's exact test.
func (e *experiment) rulesOutChance(rounds int) bool {
	share := float64(e.again.decided()) / float64(e.again.decided()+rounds)
	return math.Pow(share, float64(e.again.failed)) <= maxChance
}

// controlTotals returns the rounds and the failures of the control, and how many of its orders had a round.
func (e *experiment) controlTotals() (rounds, failed, orders int) {
	for _, p := range e.control {
		rounds += p.decided()
		failed += p.failed
		orders += min(p.decided(), 1)
	}
	return rounds, failed, orders
}

func (e *experiment) finding() finding {
	_, failedInTurn, _ := e.controlTotals()
	mayBeLuck := func(p progress) bool { return !e.rulesOutChance(p.decided()) }
	switch {
	case e.failure.script.concurrentSteps() == 0:
		return needsOneClient
	case failedInTurn > 0, e.again.failedWithoutOverlap > 0, e.failure.calls.overlappingSteps() == nil:
		return needsNoOverlap
	case e.isCutShort, !e.hasAllOrders, len(e.control) == 0, slices.ContainsFunc(e.control, mayBeLuck):
		return unproven
	}
	return needsOverlap
}
