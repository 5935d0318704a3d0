package recorder

// This file words the result of an experiment (experiment.go), and removes from an explanation the causes and the
// advice that the experiment has refuted.

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"pinyon/consistency/anomaly"
	"pinyon/internal/algo"
	"pinyon/internal/govalue"
	"pinyon/internal/phrase"
	"pinyon/internal/taxonomy"
)

// headline returns the finding of e for the end of a failure's first line, after a semicolon, or "" for none.
func (st *stressTester) headline(e *experiment) string {
	switch e.finding() {
	case needsOverlap:
		return "; fails only when " + overlapText(st.concurrentNames(e.failure))
	case needsNoOverlap:
		return "; fails even when no calls overlap"
	case needsOneClient:
		return "; fails with one client too"
	}
	return ""
}

// concurrentNames returns the different names of the steps of each goroutine.
func (st *stressTester) concurrentNames(f *failure) (lanes [][]string) {
	step := Site(len(f.script.lanes[0]))
	for _, lane := range f.script.goroutines() {
		var names []string
		for range lane {
			names = append(names, st.stepName(f, step))
			step++
		}
		lanes = append(lanes, sortedNames(names))
	}
	return lanes
}

func sortedNames(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }

// stepName names a step of f by its call, or by its first and last calls, as in "Lock...Unlock".
func (st *stressTester) stepName(f *failure, step Site) string {
	var names []string
	for _, op := range f.calls {
		switch {
		case op.site != step:
		case op.in.customIn == nil:
			names = append(names, f.methodOf(op))
		default:
			text := st.model.text(op.in)
			names = append(names, cmp.Or(govalue.DescribedVerb(text, op.in.customIn), "the call "+strconv.Quote(text)))
		}
	}
	switch len(names) {
	case 0: // a panic came first
		return cmp.Or(f.script.methods()[step], "a later call")
	case 1:
		return names[0]
	}
	return names[0] + "..." + names[len(names)-1]
}

// overlapText says that steps of different goroutines overlap, given the names of each goroutine's steps.
func overlapText(lanes [][]string) string {
	all := sortedNames(slices.Concat(lanes...))
	switch {
	case len(all) == 1:
		return all[0] + " overlaps another " + strings.TrimPrefix(all[0], "the ")
	case len(lanes) > 2:
		return "some of " + phrase.And(all) + " overlap"
	}
	// Which goroutine has which steps is chance, and should not change the text.
	algo.SortStableFunc(lanes, func(a, b []string) int { return cmp.Or(len(a)-len(b), slices.Compare(a, b)) })
	return strings.Join(lanes[0], " or ") + " overlaps " + strings.Join(lanes[1], " or ")
}

// evidence returns sentences with the counts of e, and what follows from them.
func (e *experiment) evidence() string {
	if e.again.decided() == 0 {
		return "The scenario could not be run again."
	}
	text := fmt.Sprintf("Run again, this scenario failed in %s of %s",
		phrase.Number(e.again.failed), counted(e.again.decided(), "round"))
	found := e.finding()
	if found == needsOneClient {
		text += " on one goroutine"
		if e.again.failed < e.again.decided() {
			return text + ", so the outcome also depends on something other than the calls, such as time or chance."
		} else if e.failure.kind != panicked {
			return text + ", so the code and the model disagree."
		}
		return text + "."
	}
	if n := e.again.failedWithoutOverlap; n > 0 {
		text += fmt.Sprintf(". No calls overlapped in %s of these failures", phrase.Number(n))
	}
	rounds, failed, orders := e.controlTotals()
	if rounds > 0 {
		which := phrase.Number(orders) + " of the possible orders"
		if e.hasAllOrders && orders == len(e.control) {
			which = "every possible order"
		}
		text += fmt.Sprintf(". With its goroutines taking turns, in %s, it failed in %s of %s",
			which, phrase.Number(failed), counted(rounds, "round"))
	}
	switch {
	case found == needsNoOverlap && failed+e.again.failedWithoutOverlap == 0:
		return text + ". But no calls overlapped in the round that is shown."
	case found != unproven:
		return text + "."
	case e.isCutShort:
		return text + ". A round then went wrong in another way, so that proves nothing about the cause."
	case e.again.failed == 0:
		return text + ". The failure is too rare to repeat, so that proves nothing about the cause."
	case !e.hasAllOrders:
		return text + ". There are too many orders to try, so that proves nothing about the cause."
	}
	return text + ". That may be chance, and proves nothing about the cause."
}

// replaceAdvice puts text in place of the advice of this kind, if a has any. An empty text removes that advice.
func replaceAdvice(a *anomaly.Anomaly, kind taxonomy.AdviceKind, text string) {
	a.Advice = taxonomy.ReplaceAdvice(a, a.Advice, kind, text)
}

// dropRefuted removes the causes and the advice that do not fit a finding from a, which was made from one round alone.
func dropRefuted(a *anomaly.Anomaly, found finding) {
	// The experiment was a run with a single client.
	replaceAdvice(a, taxonomy.TrySingleClient, "")
	if found == needsOverlap { // it has also shown that the calls work if they run alone
		replaceAdvice(a, taxonomy.TryMoreReads, "")
		replaceAdvice(a, taxonomy.MissingWrite, "")
	}
	// Without Facts, the title and the conclusion are proved by the round itself. A doubt about the model concerns
	// calls that returned errors, which the control may never have had.
	if found == unproven || a.Facts == nil || a.DoubtsModel {
		return
	}
	listed := len(a.Causes)
	a.Causes = slices.DeleteFunc(a.Causes, func(c anomaly.Cause) bool {
		isRace := c.Kind == "same-state" || c.Kind == "torn"
		// A call may report a failure only in a conflict, so either finding allows that such a call took effect.
		return c.Kind != "failed" && isRace != (found == needsOverlap)
	})
	switch {
	case a.Name == anomaly.FailedWrite:
		return
	case found == needsOverlap:
		a.Name = anomaly.Race
	case len(a.Causes) < listed:
		a.Name = anomaly.Impossible
		a.Overlap = nil
		a.Facts.Race = ""
	default:
		return
	}
	a.Title = string(a.Name)
	a.Conclusion = "" // it stated or counted the causes
}

// leadWith puts the evidence of an experiment before the conclusion of a, which opens the HTML report.
func leadWith(a *anomaly.Anomaly, evidence string) {
	if len(a.Causes) == 1 && a.Causes[0].Text == a.Conclusion {
		a.Conclusion = "" // the report lists a cause that differs from the conclusion, and would have it twice
	}
	a.Conclusion = phrase.JoinNonEmpty(" ", evidence, a.Conclusion)
}
