package recorder

// This file checks the rounds of the stress tester. A trial runs a burst of one script, and then goes through its
// rounds. It counts each round in a progress, looks for its verdict in a cache (verdict_cache.go), and otherwise
// checks it against the model. Both the search for a failure and the shrinking of one use trials.

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/pipeline"
	"pinyon/internal/remark"
)

// progress counts rounds and their calls. The embedded tally counts the calls: all of them (calls), those that
// returned an error (errors), those that overlapped another (overlapped), and the transactions that the test
// itself aborted (aborted). These last end with errAborted, which does not count as an error.
type progress struct {
	tally
	scripts int
	// rounds counts all rounds, and overlapping those in which two calls overlapped.
	rounds, overlapping int
	// parallel counts the overlapping rounds of the bursts that had two processors at once. Calls can also overlap on
	// one processor, if one of them blocks.
	parallel int
	// usefulRounds is like parallel, but counts at most usefulPerBurst rounds of each burst, since a race also
	// needs the right script. On a crowded machine, it says whether enough has been tested.
	usefulRounds int
	// passed counts the rounds with a pass that is not vacuous, and passedWithErrors those among them in which a
	// call returned an error.
	passed, passedWithErrors int
	// noWrites counts the rounds whose pass shows little, because no write was acknowledged or seen.
	noWrites          int
	undecided, failed int
	// failedWithoutOverlap counts the failed rounds in which no two steps overlapped.
	failedWithoutOverlap int
	// whyUndecided is the reason for the latest undecided round, and level is the level that was checked.
	whyUndecided, level string
	// everSucceeded says, by the name of an operation, whether it has ever returned without an error.
	everSucceeded map[string]bool
	// results counts the errors, and the empty and other results, of each method (unchecked.go).
	results resultsByMethod
	// twoGoroutinesCalled says that in some round two goroutines made calls, whether or not these overlapped.
	twoGoroutinesCalled bool
}

// decided counts the rounds that are known to have passed or failed.
func (p *progress) decided() int { return p.rounds - p.undecided }

// countFailure counts a round as failed.
func (p *progress) countFailure(ops round) {
	p.failed++
	if ops.overlappingSteps() == nil {
		p.failedWithoutOverlap++
	}
}

// overlapsOften reports whether a race has had a fair chance: calls overlapped in a tenth of the rounds, or in
// 2000.
func (p *progress) overlapsOften() bool {
	return p.overlapping > 0 && p.overlapping >= min(p.rounds/10, 2000)
}

// neverSucceeded lists the operations that always returned an error.
func (p *progress) neverSucceeded() []string {
	return algo.Filter(algo.SortedKeys(p.everSucceeded), func(name string) bool { return !p.everSucceeded[name] })
}

// blockedByErrors reports whether errors have kept every write, or every call, from being tested.
func (p *progress) blockedByErrors() bool {
	return p.noWrites > 0 && p.passedWithErrors == 0 && p.neverSucceeded() != nil ||
		p.errors > 0 && p.errors+p.aborted == p.calls
}

// isMostlyUndecided reports whether the checker gave up on more rounds than it decided among those that could show a
// race. A few undecided rounds are normal: that is how explore finds the largest size of a script.
func (p *progress) isMostlyUndecided() bool { return 2*p.undecided > p.overlapping }

// burstChecks is the most checks for one burst. Its remaining rounds are then ignored, since the time is better
// spent on another script.
const burstChecks = 32

// A trial runs one script. It checks each of its different outcomes only once, unless the model looks at the times
// of the calls.
type trial struct {
	tester   *stressTester
	script   script
	progress *progress
	cache    verdictCache
	// probesModel asks the check to test whether a custom model looks at the results.
	probesModel bool

	// checks counts the checks for the latest burst.
	checks int
	// undecided says that the checker could not decide some round.
	undecided bool
	// setupTime and callTime are the mean times in a round of the latest burst: to make and close the object, and
	// for the rest.
	setupTime, callTime time.Duration
}

// newTrial returns a trial of s that counts its rounds in p.
func (st *stressTester) newTrial(s script, p *progress) *trial {
	if p.everSucceeded == nil {
		p.everSucceeded = map[string]bool{}
		p.results = resultsByMethod{}
	}
	return &trial{tester: st, script: s, progress: p}
}

// runAndCheckBurst runs one burst and checks its rounds. It returns the first failure, or nil. It passes over a
// violation whose verdict is already in the cache.
func (t *trial) runAndCheckBurst() (first *failure) {
	b, crash := t.tester.runBurst(t.script)
	if t.tester.interrupted() {
		return &failure{kind: interrupted, script: t.script, calls: b.currentRound()}
	}
	if crash != nil {
		t.progress.rounds += int(b.roundsBegun.Load())
		t.progress.countFailure(crash.calls)
		crash.round = t.progress.rounds
		if crash.kind == hung {
			// A wrong result may have caused the hang, so the calls so far are checked.
			return t.explainHang(b.log, crash)
		}
		return crash
	}
	// waited is the time that the burst spent gathering, and roundStarts has one entry for each of its rounds.
	t.tester.waited += b.waited
	n := time.Duration(len(b.roundStarts))
	t.setupTime = b.setupTime / n
	t.callTime = (b.roundsTime - b.setupTime) / n
	t.checks = 0
	overlappingBefore := t.progress.overlapping
	for _, ops := range b.rounds() {
		if f := t.countAndCheck(b.log, ops); first == nil && f != nil {
			first = f
			f.round = t.progress.rounds
			t.checks = max(t.checks, burstChecks-4) // allow a few more checks, to see how often it fails
		}
		if t.checks >= burstChecks || t.tester.pastDeadline() {
			break
		}
	}
	if b.ranInParallel.Load() {
		t.progress.parallel += t.progress.overlapping - overlappingBefore
		t.progress.usefulRounds += min(t.progress.overlapping-overlappingBefore, usefulPerBurst)
	}
	return first
}

// hasTwoGoroutines reports whether at least two of the concurrent goroutines made calls.
func (r round) hasTwoGoroutines() bool {
	seen := 0 // the first concurrent caller found; caller 0 runs alone, and does not count
	for _, op := range r {
		if seen == 0 {
			seen = op.client.id
		} else if op.client.id != 0 && op.client.id != seen {
			return true
		}
	}
	return false
}

// countAndCheck counts a round in the progress, and returns its failure or nil. A violation whose verdict came
// from the cache is counted, but not returned again.
func (t *trial) countAndCheck(log *opLog[*Op, result], ops round) (f *failure) {
	p := t.progress
	before := t.progress.tally
	addToTally(&p.tally, ops)
	p.rounds++
	if p.overlapped > before.overlapped {
		p.overlapping++
	}
	p.twoGoroutinesCalled = p.twoGoroutinesCalled || ops.hasTwoGoroutines()
	// noteResults adds the calls to p.results, and wrongLength checks the results of Len, which the model lacks.
	if len(ops.modeled()) == 0 {
		t.noteResults(ops)
		f = t.wrongLength(ops)
		if f != nil {
			p.countFailure(ops)
		}
		return f
	}
	if f = t.modifiedResult(ops); f != nil {
		p.countFailure(ops)
		return f
	}
	v, known := t.cache.lookup(ops)
	if !known {
		v, f = t.checkNewRound(log, ops)
		t.checks++
	}
	if f == nil && v.kind != spec.Violation {
		f = t.wrongLength(ops)
	}
	switch {
	case f != nil, v.kind == spec.Violation:
		p.countFailure(ops)
	case v.kind == spec.Unknown:
		p.undecided++
		t.undecided = true
	case v.noWrites:
		p.noWrites++
	case v.kind == spec.Consistent:
		p.passed++
		if p.errors > before.errors {
			p.passedWithErrors++
		}
	}
	return f
}

// modifiedResult returns the failure of a round in which a result is no longer what its call returned, or nil.
func (t *trial) modifiedResult(ops round) *failure {
	for _, op := range ops {
		if op.out.isModified() {
			f := &failure{kind: unusable, script: t.script, calls: ops}
			f.err = fmt.Errorf("the result of %s was modified through a pointer after the call had returned; "+
				"return a copy or an ID in its place\nrerun   %s",
				t.tester.model.describeCall(f.methodOf(op), op.in), t.tester.repeatCommand(f))
			return f
		}
	}
	return nil
}

// checkNewRound checks a round that is not in the cache, and caches its verdict unless that depends on the times
// of the calls. It also returns the round's failure, or nil.
func (t *trial) checkNewRound(log *opLog[*Op, result], ops round) (verdict, *failure) {
	for _, op := range ops {
		if op.err == nil || !t.progress.everSucceeded[op.in.F] && !errors.Is(op.err, errAborted) {
			t.progress.everSucceeded[op.in.F] = op.err == nil
		}
	}
	t.noteResults(ops)
	h := ops.history(log)
	refusal := t.wrongRefusal(ops, h)
	r, err := t.check(h)
	if err != nil {
		f := &failure{kind: unusable, script: t.script, calls: ops}
		checked := ops.modeled()
		describe := func(i int) string { return t.tester.model.describeCall(f.methodOf(checked[i]), checked[i].in) }
		err = withOpDescription(err, len(checked), describe)
		f.err = fmt.Errorf("%w\n%srerun   %s", err, t.tester.listing(f), t.tester.repeatCommand(f))
		return verdict{}, f
	}
	v := r.Report.Verdict
	t.progress.level = v.Level
	if r.Kind == spec.Consistent && t.isOfSearch() {
		t.tester.warnings.add(v.Warnings(), t.probesModel)
	}
	for _, part := range v.Parts {
		if part.Kind == spec.Unknown {
			// Only the first clause of the reason is kept.
			t.progress.whyUndecided, _, _ = strings.Cut(part.Reason, ";")
		}
	}
	kept := verdict{kind: r.Kind, noWrites: remark.NoWrites.In(v.Remarks)}
	if refusal != nil {
		kept.kind = spec.Violation
	}
	isTimed := func(op loggedOp[*Op, result]) bool { return op.in.timed }
	if !t.tester.objectSpec.Timed && !slices.ContainsFunc(ops, isTimed) {
		t.cache.add(ops, kept, r)
	}
	if r.Kind == spec.Violation {
		return kept, t.violation(ops, h, r)
	}
	return kept, refusal
}

// history makes the history of a round, with times that count from its first call.
func (r round) history(log *opLog[*Op, result]) *history.Of[*Op, result] {
	h := log.history(r)
	for i, op := range r {
		h.Ops[i].Invoke = op.invoke - r[0].invoke
		h.Ops[i].Return = op.ret - r[0].invoke
	}
	return h
}

// check checks the history of a round.
func (t *trial) check(h *history.Of[*Op, result]) (*pipeline.Result, error) {
	o := t.tester.checkOptions
	o.IsRound = !t.probesModel && !(t.isOfSearch() && t.tester.warnings.needsAssessment())
	return t.tester.model.check(h, o)
}

// isOfSearch reports whether t looks for a first failure, and does not shrink or examine one.
func (t *trial) isOfSearch() bool { return t.progress == &t.tester.total }

// violation is the failure of a round whose history h has the result r.
func (t *trial) violation(ops round, h *history.Of[*Op, result], r *pipeline.Result) *failure {
	r.Report.Rules.Order = ""        // the report would say that the order comes from a file
	r.Report.Recording.Restart = nil // the object was new, so never suggest another initial value
	f := &failure{kind: inconsistent, script: t.script, calls: ops, history: h, result: r}
	// Explain the violation with the names of the user's methods, not those of the built-in model's operations.
	if t.tester.objectSpec.custom == nil {
		f.useMethodNames()
	}
	return f
}

func (st *stressTester) wantsLinearizable() bool {
	return cmp.Or(st.checkOptions.Level, "linearizable") == "linearizable"
}

// wrongRefusal checks the errors of a round, if the model is a sequential implementation: a plain, single-threaded
// version of the object, given to pinyon.Sequential. It replays the calls on that implementation up to the first
// overlap, since their order is known so far. It returns a failure for a call that returned an error although the
// implementation succeeds. If both return an error, the call had no effect, and is marked as failed in h.
func (t *trial) wrongRefusal(ops round, h *history.Of[*Op, result]) (f *failure) {
	if t.tester.objectSpec.reference == nil || !t.tester.wantsLinearizable() {
		return nil
	}
	_ = spec.Guarded(func() error { // the check reports a model that panics
		var state any
		for i := 0; i+1 == len(ops) || i < len(ops) && ops[i].retSeq < ops[i+1].callSeq; i++ {
			switch next, _, succeeds := t.tester.objectSpec.reference.apply(state, ops[i].in); {
			case ops[i].err == nil:
				state = next
			case succeeds:
				f = &failure{kind: wrongError, script: t.script, calls: ops, value: t.tester.model.text(ops[i].in)}
				return nil
			default:
				h.Ops[i].Outcome = history.Fail
			}
		}
		return nil
	})
	return f
}
