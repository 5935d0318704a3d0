package main

// This file has the mutations for the rules of pinyon check --follow that let it run in bounded memory. It holds
// only a window of the operations, and discards the old ones on which no later operation can depend. A cut is a
// point in the history of a key before which operations are discarded. doc.go explains the columns of a row.
//
// The rules use the terms of package follow/discard. A start is a state from which a key continues after a cut, and
// it has placed the remaining operations whose effect it already includes. A guess is a cut that keeps only one of
// several possible states. A guard is an update that certainly precedes an operation, and so hides older updates from
// it. No operation still to come was called before the horizon. The bound is that on the staleness of reads, and
// hints are numbers from the store that show its order.

// forgets makes a row for the test which compares the verdict of a window with that of the whole history. file is
// in the package that decides what to discard.
func forgets(name, file, from, to string) mutation {
	return by("internal/pipeline/follow", "TestWindowEqualsWhole", name, "internal/pipeline/follow/discard/"+file, from, to)
}

// streams makes a row whose test and file are in internal/pipeline/follow.
func streams(test, name, file, from, to string) mutation {
	return by("internal/pipeline/follow", test, name, "internal/pipeline/follow/"+file, from, to)
}

var _ = add([]mutation{
	forgets("No cut takes an update that a remaining operation may have seen.", "register.go", `min(oldest, r.oldestNeededRank(guards, x))`, `min(oldest, ambiguous)`),
	forgets("No cut takes an update that a later read may see.", "register.go", `guards.firstVisibleRank(futureGuard)`, `int(r.guardRanks[futureGuard])`),
	forgets("A read may lag by the bound in time.", "guards.go", `countBelow(t.latestEnd, timeMinus(call, int64(bound.Time)))`, `countBelow(t.latestEnd, call)`),
	forgets("A read may lag by the bound in versions.", "guards.go", `-1-int(bound.Versions))`, `-1)`),
	by("internal/pipeline/follow/discard", "TestPendingWriteThatMayBeUnused", "A value that two updates write names neither.", "internal/pipeline/follow/discard/register.go", `len(writers) == 1 &&`, `len(writers) >= 1 &&`),
	by("internal/pipeline/follow/discard", "TestOutermostReadsStay", "The read that was called last stays.", "internal/pipeline/follow/discard/inner_reads.go", ` || v.Invoke[x]+r.skew >= lastCall`, ` || lastCall < 0`),
	forgets("Every state is kept, not one.", "enumerate.go", `configurations := s.Configurations()`, `configurations := s.Configurations()[:1]`),
	forgets("What a start has placed is not done again.", "resume.go", `b.start != nil && slices.Contains`, `false && slices.Contains`),
	by("internal/pipeline/follow", "TestWritesWithoutHintsAnchorNothing", "Under a bound in versions, all guards need hints.", "internal/pipeline/follow/discard/register.go", `ranks[:r.Bound.Versions+1]`, `ranks[:1]`),
	streams("TestWindowEqualsWhole", "A call in flight holds back its key's horizon.", "prune.go", `open && p.window.call(p.check.windowOp(x)) < horizon`, `false`),
	streams("TestPendingWriteTakesEffectLate", "A pending write comes back when a key does not pass.", "undo.go", `s.returnToWindow(k.withheld)`, ``),
	streams("TestGuessThatFailsIsUnknown", "A violation after a guess needs confirming.", "confirm.go", `c != nil || guessed`, `c != nil`),
	streams("TestFilesTogether", "An answer waits for the files that are behind.", "check.go", `s.skew > 0 || len(s.files) > 1 ||`, `s.skew > 0 ||`),
})
