package recorder

// This file shrinks a failed script, so that the user sees three calls instead of fifty. It is delta debugging
// (Zeller and Hildebrandt, 2002): try a smaller candidate, and keep it if it fails in the same way.
//
// The difficulty is that a race fails only now and then, so a candidate that passes for a while may still be
// faulty. The shrinker therefore makes passes, and doubles the time for each candidate whenever a pass finds
// nothing. It ends when the best script fails so often in that time that the candidates had a fair chance, or when
// its own time is up. The best script is always one that has really failed.

import (
	"math"
	"math/bits"
	"math/rand/v2"
	"slices"
	"time"

	"pinyon/internal/algo"
)

// shrinker looks for a smaller script that fails in the same way.
type shrinker struct {
	tester *stressTester
	// best is the failure of the smallest script so far.
	best             *failure
	watch            stopwatch
	timePerCandidate time.Duration
	// tried counts the rounds of all candidates.
	tried progress
	// aborted says that a candidate hung or the test was interrupted, so nothing more may run.
	aborted bool
}

// newShrinker returns the shrinker of f. At first each candidate may run for half of burstTime, the length of a
// burst, so it gets about one burst.
func (st *stressTester) newShrinker(f *failure) *shrinker {
	return &shrinker{tester: st, best: f, watch: st.stopwatch(), timePerCandidate: burstTime / 2}
}

// shortScript is the size up to which a failure is easy to read.
const shortScript = 6

// shrink makes s.best the failure of the smallest script that it finds.
func (s *shrinker) shrink() {
	for !s.mustStop() {
		before := s.best
		s.serialize()
		s.keepExplainedSteps()
		// Run the best script for the time that a candidate gets. If it fails many times, that time is enough.
		many := 2 * s.best.script.size()
		earlier := s.tried.failed
		s.run(s.best.script, s.timePerCandidate, func(*failure) bool { return s.tried.failed-earlier >= many })
		failed := s.tried.failed - earlier
		// Dropping steps is futile if not even the best script failed in this time, but a long script is worth the
		// try.
		if failed > 0 || s.best.script.size() > shortScript {
			s.dropSteps()
		}
		for failed > 1 && s.simplify() {
		}
		s.tryNewScripts()
		if s.best == before && failed >= many {
			break
		} else if s.best == before {
			s.timePerCandidate *= 2
		}
	}
	s.isolatePair()
}

// isolatePair tries to leave only two steps concurrent, so that the report can name them. It has time of its own,
// because a slow object or a busy machine may have ended the other passes early.
func (s *shrinker) isolatePair() {
	s.watch = s.tester.stopwatch()
	f := s.best
	// Each try places the other steps anew.
	for tries := 16; tries > 0 && f.script.concurrentSteps() > 2; tries-- {
		for _, pair := range f.calls.overlappingSteps() {
			if !s.mustStop() && s.try(f.concurrentOnly(pair, s.tester.timingRand)) {
				s.dropSteps()
				return
			}
		}
	}
}

// mustStop reports whether shrinking must end. It allows three fifths of the test's duration. A script that is
// still long gets up to eight times that if it has had few overlapping rounds, because the object or the machine
// is slow.
func (s *shrinker) mustStop() bool {
	elapsed := s.watch.elapsed()
	allowed := max(s.tester.options.Duration, time.Second/2) * 3 / 5
	return s.aborted || s.tester.pastDeadline() || elapsed > 8*allowed ||
		elapsed > allowed && (s.tried.overlapping > 10_000 || s.best.script.size() <= shortScript)
}

// keepExplainedSteps uses the explanation of a violation to take a large step. It tries the calls that the
// explanation names, with the calls on the same keys that overlapped them. Next it adds all earlier calls on these
// keys. Last, it keeps all steps, but lets only those around one named call run concurrently.
func (s *shrinker) keepExplainedSteps() {
	f := s.best
	if f.kind != inconsistent {
		return
	}
	var named round
	if a := f.result.Report.Anomaly(f.result.Report.FirstViolation()); a != nil {
		checked := f.calls.modeled()
		for _, op := range a.Ops {
			if op.At >= 0 && int(op.At) < len(checked) {
				named = append(named, checked[op.At])
			}
		}
	}
	for _, earlierToo := range []bool{false, true} {
		var keep []int32
		for _, op := range f.calls {
			if slices.ContainsFunc(named, func(n loggedOp[*Op, result]) bool {
				return op.in.Key == n.in.Key && op.callSeq < n.retSeq && (earlierToo || n.callSeq < op.retSeq)
			}) {
				keep = append(keep, int32(op.site))
			}
		}
		keep = algo.SortedSet(keep)
		// keepOnly returns the script with only the steps at these indexes.
		if len(keep) < f.script.size() && s.tryFor(f.script.keepOnly(keep), 4*s.timePerCandidate) {
			return
		}
	}
	// The state may depend on other keys. With few concurrent steps, the right ones meet more often.
	for i := len(named) - 1; i >= 0; i-- {
		other := f.concurrentOnlyBetween(named[i].callSeq, named[i].retSeq, s.tester.timingRand)
		concurrent := other.concurrentSteps()
		if concurrent > 0 && concurrent < f.script.concurrentSteps() && s.tryFor(other, 4*s.timePerCandidate) {
			return
		}
	}
}

// serialize tries the steps on one goroutine, in orders in which they may have taken effect. That succeeds for a
// bug that needs no concurrency.
func (s *shrinker) serialize() {
	for tries := 8; tries > 0 && s.best.script.concurrentSteps() > 0; tries-- {
		// Every step ends before the event MaxInt32, so all move to the first lane.
		s.tryFor(s.best.concurrentOnlyBetween(math.MaxInt32, math.MaxInt32, s.tester.timingRand), 0)
	}
}

// concurrentOnlyBetween returns the script of f in which only the steps that ran between the events from and to
// stay concurrent. The earlier steps move to the first lane, and the later ones to the last. Steps are ordered by
// their first or their last event in the failed round, as r chooses. Steps that made no call are dropped.
func (f *failure) concurrentOnlyBetween(from, to int32, r *rand.Rand) script {
	n := f.script.size()
	// By step: its first event (-1 if it has none), its last event, and the one of them that orders it.
	first := slices.Repeat([]int32{-1}, n)
	last := make([]int32, n)
	moment := make([]int32, n)
	for _, op := range f.calls { // in call order
		if first[op.site] < 0 {
			first[op.site] = op.callSeq
		}
		last[op.site] = max(op.callSeq, op.retSeq)
		moment[op.site] = [...]int32{first[op.site], last[op.site]}[r.IntN(2)]
	}
	var laneOf []int
	for i, lane := range f.script.lanes {
		laneOf = append(laneOf, slices.Repeat([]int{i}, len(lane))...)
	}
	steps := slices.Concat(f.script.lanes...)
	// Identity is the list 0, 1, ..., n-1.
	order := algo.Identity(n)
	algo.Sort32Func(order, func(a, b int32) int { return int(moment[a] - moment[b]) })
	// edited changes a copy of the lanes, and then removes the goroutines that have no steps.
	return f.script.edited(func(lanes [][]namedStep) {
		clear(lanes)
		for _, i := range order {
			lane := laneOf[i]
			if last[i] < from {
				lane = 0
			} else if first[i] > to {
				lane = len(lanes) - 1
			}
			if first[i] >= 0 {
				lanes[lane] = append(lanes[lane], steps[i])
			}
		}
	})
}

// dropSteps tries to remove whole goroutines, and then ever shorter runs of consecutive steps.
func (s *shrinker) dropSteps() {
	for i := len(s.best.script.goroutines()); i > 0; i-- {
		if n := len(s.best.script.goroutines()); n > 2 && i <= n {
			s.try(s.best.script.edited(func(lanes [][]namedStep) { lanes[i] = nil }))
		}
	}
	whole := s.best.script
	// Shrink drops runs of indexes wherever the function accepts the rest. Run is the length of the first runs: a
	// power of two above an eighth of the script.
	algo.Shrinker{
		Run:  1 << bits.Len(uint(whole.size()/8)),
		Stop: s.mustStop,
	}.Shrink(algo.Identity(whole.size()), func(rest []int32) bool {
		return s.try(whole.keepOnly(rest))
	})
}

// tryNewScripts tries new short scripts while the best one is long. A long script may have failed by rare luck, so
// that its parts hardly ever fail.
func (s *shrinker) tryNewScripts() {
	for tries := 8 * s.timePerCandidate / time.Millisecond; tries > 0 && s.best.script.size() > shortScript &&
		!s.mustStop(); tries-- {
		// Generate a script with a random seed and the scale 2.
		if other := s.tester.generate(s.tester.timingRand.Uint64(), 2); other.size() <= shortScript {
			s.tryFor(other, 0)
		}
	}
}

// simplify makes one small change that keeps the failure, and reports whether it found one. It replaces a step by
// a smaller variant, or drops two steps at once, such as a push and a pop. Or it moves a goroutine's first step to
// the first lane, or its last step to the last lane.
func (s *shrinker) simplify() bool {
	whole := s.best.script
	for i, lane := range whole.lanes {
		for j, step := range lane {
			for _, smaller := range step.smaller() {
				if s.try(whole.edited(func(lanes [][]namedStep) { lanes[i][j] = smaller })) {
					return true
				}
			}
		}
	}
	// Trying all pairs takes too long for a long script.
	for n, a := whole.size(), 0; a < n && n <= 12 && n > 4; a++ {
		for b := a + 1; b < n; b++ {
			if s.try(whole.keepOnly(slices.Delete(slices.Delete(algo.Identity(n), b, b+1), a, a+1))) {
				return true
			}
		}
	}
	after := len(whole.lanes) - 1
	for i := 1; i < after; i++ {
		last := len(whole.lanes[i]) - 1
		moveFirstStep := func(lanes [][]namedStep) {
			lanes[0] = append(lanes[0], lanes[i][0])
			lanes[i] = lanes[i][1:]
		}
		moveLastStep := func(lanes [][]namedStep) {
			lanes[after] = slices.Insert(lanes[after], 0, lanes[i][last])
			lanes[i] = lanes[i][:last]
		}
		if s.try(whole.edited(moveFirstStep)) || s.try(whole.edited(moveLastStep)) {
			return true
		}
	}
	return false
}

// try runs the candidate. If it fails in the same way, try makes it the best script and returns true.
func (s *shrinker) try(candidate script) bool { return s.tryFor(candidate, s.timePerCandidate) }

// tryFor is try with a time limit. A limit of 0 means one burst.
func (s *shrinker) tryFor(candidate script, limit time.Duration) bool {
	// legal applies the object's own rule for scripts, which excludes those that could block for ever.
	if candidate.size() == 0 || !s.tester.legal(candidate) {
		return false
	}
	before := s.best
	s.run(candidate, limit, func(f *failure) bool {
		if f != nil && f.kind == s.best.kind {
			s.best = f
		}
		return f != nil
	})
	return s.best != before
}

// run runs bursts of a script until the time is up, or done returns true. done gets the failure of each burst, or
// nil.
func (s *shrinker) run(candidate script, limit time.Duration, done func(*failure) bool) {
	t := s.tester.newTrial(candidate, &s.tried)
	for watch := s.tester.stopwatch(); !s.mustStop(); {
		if done(s.runBurst(t)) || watch.elapsed() >= limit {
			return
		}
	}
}

// runBurst runs and checks one burst of t, and notes whether another may follow.
func (s *shrinker) runBurst(t *trial) *failure {
	f := t.runAndCheckBurst()
	s.aborted = f != nil && (f.leftHanging() || f.kind == interrupted)
	return f
}
