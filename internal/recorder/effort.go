package recorder

// This file decides how long the stress tester looks for a failure. On a quiet machine that is
// StressOptions.Duration. A busy machine seldom runs two goroutines at once, so there time says little about what
// was tested. The stress tester then goes on until enough rounds have overlapped, up to a cap.
//
// If other processes take the processors (machineIsCrowded), it extends the test a lot. If the competition comes
// from within the process (lacksParallelRounds), it extends the test a little. It tells these cases apart by the
// processor time used, and by stressTester.waited, the time that bursts spent waiting for two processors.
//
// overlapsOften says that calls overlapped in enough rounds for a race to have had a fair chance, and
// blockedByErrors that errors have kept every write, or every call, from being tested. hiddenResults(n) describes
// the kinds of result, such as "not found", in whose place a method returned errors in at least n scripts; it is ""
// if there are none. spinLimit (200 us) is enough to wake a thread on an idle processor, and usualGatherTime (4 ms)
// is how long a burst normally waits for two processors.

import (
	"slices"
	"time"

	"pinyon/engine/spec"
)

const (
	// wantedPerSecond is how many parallel rounds a test should have for each second of its duration. A race that is
	// a few instructions wide shows in about one of a thousand.
	wantedPerSecond = 5000
	// usefulPerBurst is the most rounds of one burst that count on a crowded machine (progress.usefulRounds). A
	// race also needs the right script, so thousands of rounds of a few scripts are not enough.
	usefulPerBurst = 32
	// overtime is the factor by which the duration may grow for these rounds, if the test competes with its own
	// process for processors. A concurrent script from PINYON_SCENARIO always gets that factor.
	overtime = 5
	// longOvertime is the factor if other processes take the processors, or to reach StressOptions.MinRounds. It
	// adds at most maxOvertime.
	longOvertime = 30
	maxOvertime  = time.Minute
	// fewScripts is the number of scripts below which a result may be missing by chance.
	fewScripts = 100
	// maxGatherTime is the longest that one burst waits for two processors. It is many time slices of a busy
	// scheduler.
	maxGatherTime = 500 * time.Millisecond
)

// A stopwatch measures the time that the stress tester has had for testing.
type stopwatch struct {
	tester *stressTester
	start  time.Time
	// waited is tester.waited at the start.
	waited time.Duration
}

func (st *stressTester) stopwatch() stopwatch {
	return stopwatch{tester: st, start: time.Now(), waited: st.waited}
}

// elapsed returns the time since the start, less the time spent waiting for processors. At most two thirds are
// subtracted.
func (w stopwatch) elapsed() time.Duration {
	all := time.Since(w.start)
	return max(all-(w.tester.waited-w.waited), all/3)
}

// shouldStop reports whether to stop looking for a failure. In the switch, a case without a body means to go on,
// but for at most StressOptions.Timeout beyond the duration.
func (st *stressTester) shouldStop(watch stopwatch) bool {
	o := st.options
	p := &st.total
	switch elapsed := watch.elapsed(); {
	case st.pastDeadline() && (p.rounds > 0 || elapsed > time.Second):
		return true
	case elapsed < o.Duration:
		return false
	case st.givenSerial() && p.rounds > 0:
		return true
	case st.belowMinimum() && time.Since(watch.start) < max(st.timeCap(), o.Duration+o.Timeout):
		return false
	case st.machineIsCrowded() && time.Since(watch.start) < st.timeCap():
		return false
	case st.needsMoreScripts():
	case st.lacksParallelRounds(1) && time.Since(watch.start) < overtime*o.Duration:
	case p.rounds > 0 && (processors() == 1 || testFlag("fuzzworker") || p.overlapsOften()):
		return true
	}
	return time.Since(watch.start) >= o.Duration+o.Timeout
}

// needsMoreScripts reports whether the test looks vacuous, or errors seem to hide a kind of result
// (hiddenResults), after so few scripts that this may be chance.
func (st *stressTester) needsMoreScripts() bool {
	p := &st.total
	if p.scripts < fewScripts {
		return p.passed == 0 || p.blockedByErrors() || p.isMostlyUndecided() || st.hiddenResults(1) != "" ||
			slices.ContainsFunc(st.warnings.ofAll, func(w spec.Remark) bool { return w.Weight != spec.Caution })
	}
	// Errors in minErrorScripts (20) scripts rule out chance. A method that few scripts call takes longer to get
	// there, so a suspicion that is not confirmed yet may go on to 1000 scripts.
	return p.scripts < 1000 && st.hiddenResults(1) != "" && st.hiddenResults(minErrorScripts) == ""
}

// timeCap is the longest that a test waits for rounds to overlap. The extension takes at most a tenth of the time
// until go test's deadline, so that a busy machine does not make later tests miss the deadline.
func (st *stressTester) timeCap() time.Duration {
	extra := min((longOvertime-1)*st.options.Duration, maxOvertime)
	if !st.stopAt.IsZero() {
		extra = min(extra, st.stopAt.Sub(st.began)/10)
	}
	return st.options.Duration + extra
}

// belowMinimum reports whether fewer rounds have overlapped than the test requires. Neither one input
// of a fuzzer nor one given scenario is the whole test.
func (st *stressTester) belowMinimum() bool {
	return st.total.overlapping < st.options.MinRounds && st.givenScript.lanes == nil && !testFlag("fuzzworker")
}

// lacksParallelRounds reports whether bursts have had to wait for processors, and the parallel rounds are fewer
// than this share of wantedRounds. On an idle machine, a burst waits about spinLimit at most.
func (st *stressTester) lacksParallelRounds(share float64) bool {
	busy := st.waited > 3*spinLimit*time.Duration(st.total.scripts) && processors() > 1 && !testFlag("fuzzworker")
	return busy && float64(st.total.parallel) < share*st.wantedRounds()
}

// wantedRounds is the number of parallel rounds that the test should have. It stops growing at a duration of
// overtime seconds.
func (st *stressTester) wantedRounds() float64 {
	return wantedPerSecond * min(st.options.Duration.Seconds(), overtime)
}

// machineIsCrowded reports whether other processes keep the test from its useful rounds. That is not so if this
// process has used at least one whole processor. The waits may then be due to the object's own goroutines, on a
// quiet machine.
func (st *stressTester) machineIsCrowded() bool {
	if processors() == 1 || testFlag("fuzzworker") || float64(st.total.usefulRounds) >= st.wantedRounds() {
		return false
	}
	// A quiet machine takes a fraction of a millisecond to wake a second thread.
	longWaits := st.waited > usualGatherTime/2*time.Duration(st.total.scripts)
	return longWaits && processorTime()-st.processorTimeBefore < time.Since(st.began)
}

// chooseGatherTime lets the next burst wait much longer for two processors if the machine is crowded. With ten
// other threads on each processor, two threads of the test run at once only a few times a second, and most rounds
// in between cannot overlap.
func (st *stressTester) chooseGatherTime() {
	st.gatherTime = 0
	p := &st.total
	if time.Since(st.began) < min(st.options.Duration, time.Second)/2 || !st.machineIsCrowded() || st.needsMoreScripts() {
		return
	}
	// Calls that block or yield also overlap on one processor. If they did in over a tenth of the rounds, only every
	// eighth script waits.
	if overlapAlone := p.overlapping-p.parallel > p.rounds/10; overlapAlone && p.scripts%8 != 0 {
		return
	}
	st.gatherTime = min(st.options.Duration/2, maxGatherTime)
}
