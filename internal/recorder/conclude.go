package recorder

// This file ends a stress test in which no round has failed. The test passes only if it has tested enough, and if it
// has no warning that the options do not allow.

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"runtime"
	"slices"
	"time"

	"pinyon/engine/spec"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// roundWarnings are those warnings of the rounds that hold for the test as a whole.
type roundWarnings struct {
	// ofAny say that something went unchecked in some round. ofAll say that a round has tested little, and are kept
	// only as long as every round has them.
	ofAny, ofAll spec.Remarks
	rounds       int // that have counted for ofAll
}

func isOfShortHistory(w spec.Remark) bool { return remark.KindOf(w.Code).Merge == remark.EveryWindow }

// codesOfShortHistories returns the codes of the warnings that a longer history can remove. One input of a fuzzer may
// have them, and so may one given script.
func codesOfShortHistories() []string {
	return slices.DeleteFunc(remark.AllWarnings(), func(code string) bool {
		return !isOfShortHistory(spec.Remark{Code: code})
	})
}

// needsAssessment reports whether the next check must find out how little its round has tested, which takes time.
func (r *roundWarnings) needsAssessment() bool { return r.rounds == 0 || len(r.ofAll) > 0 }

// add takes in the warnings of a round that has passed. isLong says that the round can show a fault of the model.
func (r *roundWarnings) add(warnings spec.Remarks, isLong bool) {
	for _, w := range warnings.Without(isOfShortHistory) {
		if (isLong || !remark.ModelAcceptsAnything.Is(w)) && !slices.ContainsFunc(r.ofAny, remark.SameAs(w)) {
			r.ofAny.AddRemarks(w)
		}
	}
	if at := slices.IndexFunc(warnings, remark.BoundWithoutReads.Is); at >= 0 && r.rounds == 0 {
		r.ofAll = spec.Remarks{warnings[at]} // until a round counts
	}
	if remark.NoWrites.In(warnings) || remark.BoundWithoutReads.In(warnings) {
		return // such a round lacks the other warnings only because it has tested even less
	}
	r.rounds++
	var common spec.Remarks
	for _, w := range warnings {
		switch at := slices.IndexFunc(r.ofAll, remark.SameAs(w)); {
		case at >= 0 && w.Weight == spec.Caution: // an earlier round may not have been excused
			common.AddRemarks(r.ofAll[at])
		case at >= 0, r.rounds == 1 && isOfShortHistory(w):
			common.AddRemarks(w)
		}
	}
	r.ofAll = common
}

// conclude passes or fails the test.
func (st *stressTester) conclude() {
	st.t.Helper()
	p := &st.total
	ofKinds := ""
	if st.objectSpec.custom == nil {
		ofKinds = " of " + phrase.And(phrase.Each(st.kinds, func(k StepKind) string { return k.Name }))
	}
	summary := fmt.Sprintf("%s%s, with seed %d\n%v, in %s",
		counted(p.rounds, "round"), ofKinds, st.options.Seed, p.tally, counted(p.overlapping, "round"))
	if st.givenScript.lanes != nil {
		st.notices = append(st.notices,
			"only the one scenario in "+scenarioVariable+" ran; unset the variable to run the whole test")
	}
	summary += noticeLines(slices.Concat(st.notices, st.noticesOfEffort()))
	if why := st.whyNoPass(); why != "" {
		st.t.Errorf("%s\n%s", why, summary)
		return
	}
	remarks := slices.Concat(st.warnings.ofAny, st.warningOfRaces())
	if st.givenScript.lanes == nil && !testFlag("fuzzworker") {
		for _, w := range st.warnings.ofAll {
			w.Brief = "in each round that could be checked, " + w.Brief
			remarks.AddRemarks(w)
		}
	}
	summary += phrase.Join(remarks, "", func(w spec.Remark) string { return "\nwarning: " + remark.WithCode(w) })
	kind, question := remark.PolicyOf(nil, splitAtCommas(st.options.AllowUnchecked)).Settle(spec.Consistent, &remarks)
	switch {
	case question != nil:
		st.t.Errorf("no verdict: %s", withGoOptions(question.Error()+"\n"+summary, stressOptionNames))
	case kind != spec.Consistent:
		st.t.Errorf("%v: %s", kind, withGoOptions(phrase.And(remark.Unmet(remarks))+"\n"+summary, stressOptionNames))
	case !testFlag("fuzzworker"):
		st.t.Logf("%s: %s", p.level, withGoOptions(summary, stressOptionNames))
		st.printNotices()
	}
}

// whyNoPass says why the rounds amount to no test, or returns "".
func (st *stressTester) whyNoPass() string {
	p := &st.total
	isWholeTest := st.givenScript.lanes == nil // a given script may test only for a panic or a hang
	switch {
	case testFlag("fuzzworker"): // one input need not test anything
	case p.rounds == 0:
		return "vacuous: every scenario could have blocked forever; does the object offer the calls that unblock the others?"
	case p.isMostlyUndecided():
		return fmt.Sprintf("unknown: %s could not be decided (%s); lower StressOptions.Calls or Goroutines",
			counted(p.undecided, "round"), p.whyUndecided)
	case st.givenSerial():
	case p.blockedByErrors():
		return fmt.Sprintf("vacuous: every %s returned an error, such as: %v", phrase.And(p.neverSucceeded()), p.firstError)
	case isWholeTest && st.hiddenResults(1) != "":
		return "vacuous in part: " + st.hiddenResults(1)
	case isWholeTest && p.passed == 0:
		why := "the object needs a call that reads what was written"
		if slices.ContainsFunc(st.kinds, func(k StepKind) bool { return k.HasResult }) {
			why = cmp.Or(st.objectSpec.WhyVacuous, "every call with a result was refused or found nothing")
		}
		return "vacuous: no call had a result that could have been wrong; " + why
	case !p.twoGoroutinesCalled:
		return "vacuous: only one goroutine made calls, so none can overlap on any machine"
	case st.belowMinimum():
		return fmt.Sprintf("too little was tested: calls overlapped in %s within %v, and StressOptions.MinRounds asks for %s; "+
			"raise StressOptions.Duration, or use a machine with two idle processors", counted(p.overlapping, "round"),
			time.Since(st.began).Round(time.Millisecond), phrase.Number(st.options.MinRounds))
	}
	return ""
}

// warningOfRaces returns a warning if a race has had no fair chance to show. The object is never the cause of that.
func (st *stressTester) warningOfRaces() spec.Remarks {
	var why string
	switch {
	case st.givenSerial():
		return nil
	case processors() == 1: // calls may overlap where they block or yield, but hardly ever between two instructions
		why = fmt.Sprintf("there is only one processor (GOMAXPROCS is %d, and the machine offers %d). Run the test on two",
			runtime.GOMAXPROCS(0), runtime.NumCPU())
	case testFlag("fuzzworker"):
		return nil
	case st.pastDeadline() && (time.Since(st.began) < st.options.Duration || !st.total.overlapsOften()):
		why = "the test's deadline came first. Raise go test -timeout, or lower StressOptions.Duration"
	case !st.total.overlapsOften():
		why = "calls hardly overlapped. The machine may be too busy to run two goroutines at once, so run fewer tests " +
			"in parallel, or raise StressOptions.Timeout"
	default:
		return nil
	}
	const brief = "races were not tested in full"
	return spec.Remarks{remark.RacesUntested.Warning(brief, brief+", because "+why)}
}

// noticesOfEffort returns the reasons why the test was weaker than it could have been.
func (st *stressTester) noticesOfEffort() (notices []string) {
	p := &st.total
	if st.givenSerial() {
		return nil
	}
	if p.overlapping > 0 {
		notices = p.notices(nil)
	}
	if st.lacksParallelRounds(0.2) {
		notices = append(notices, fmt.Sprintf("calls raced on two processors in only %s; the machine may be busy "+
			"(see StressOptions.MinRounds)", counted(p.parallel, "round")))
	}
	if names := p.neverSucceeded(); names != nil {
		notices = append(notices, fmt.Sprintf("every %s returned an error", phrase.And(names)))
	}
	if p.undecided > 0 {
		notices = append(notices, fmt.Sprintf("%s could not be decided (%s)", counted(p.undecided, "round"), p.whyUndecided))
	}
	return notices
}

// printNotices writes st.notices to standard error if go test runs without -v, since the log of a test that passes is
// not shown then.
func (st *stressTester) printNotices() {
	if v := flag.Lookup("test.v"); v != nil && v.Value.String() == "false" {
		for _, notice := range st.notices {
			fmt.Fprintf(os.Stderr, "pinyon: %s: notice: %s\n", st.id.test, notice)
		}
	}
}
