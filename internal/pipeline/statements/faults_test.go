package statements

// This file is the table of faults. Each is a short linearizable history with true hints, and a change to those hints.

import (
	"slices"

	"pinyon/consistency"
)

// A guarantee is something that a level may require. A level gives it if it has the guarantee's name, if it implies
// one of the levels, or if it rejects the probe, which is a history without hints.
type guarantee struct {
	// name is a level that is just this guarantee. To imply that level is not enough: without an oracle it forbids so
	// little that it follows from levels which do not speak of the guarantee.
	name   string
	levels []string
	probe  []operation
}

var (
	readsAreChecked = &guarantee{probe: []operation{write(ann, x, 1, 0), read(bob, x, 5, 0).overlapping()}}
	seesOwnWrites   = &guarantee{probe: []operation{write(ann, x, 2, 0), write(ann, x, 3, 0), read(ann, x, absent, 0)}}
	neverGoesBack   = &guarantee{
		probe: []operation{write(ann, x, 2, 0), write(ann, x, 3, 0), read(bob, x, 3, 0), read(bob, x, absent, 0)}}
	missesOwnFuture = &guarantee{probe: []operation{read(ann, x, 1, 0), write(ann, x, 1, 0)}}
	losesNoUpdate   = &guarantee{probe: []operation{swap(ann, x, absent, 1, 0), swap(bob, x, absent, 2, 0)}}
	writesInTime    = &guarantee{probe: []operation{swap(ann, x, 2, 1, 0), write(bob, x, 2, 0)}}

	writesInSession = &guarantee{name: "monotonic-writes",
		levels: []string{"read-your-writes+monotonic-writes", "strong-session-read-committed"}}
	writesOfKeyInOrder = &guarantee{writesInSession.name, writesInSession.levels, writesInTime.probe}
	writesAfterReads   = &guarantee{name: "writes-follow-reads",
		levels: []string{"session", "strong-session-serializable"}}
	allInSession = &guarantee{levels: []string{"sequential", "strong-session-serializable"}}
)

// A fault contradicts an oracle that has all the statements in breaks.
type fault struct {
	name   string
	breaks statements
	// needs is what the level must guarantee for the fault to be a contradiction. nil stands for any level.
	needs *guarantee
	ops   []operation
}

var faults = []fault{
	// The order of writes.
	{"a swap saw a later write", writeOrder, nil,
		[]operation{write(ann, x, 1, 1).reports(2), swap(bob, x, 1, 2, 2).reports(1)}},
	{"a client's writes fall", writeOrder, writesOfKeyInOrder,
		[]operation{write(ann, x, 1, 1).reports(2), write(ann, x, 2, 2).reports(1)}},
	{"writes fall in real time", writeOrder, writesInTime,
		[]operation{write(ann, x, 1, 1).reports(2), write(bob, x, 2, 2).reports(1)}},

	// A read before a write.
	{"a read saw a later write", readBeforeLater, nil,
		[]operation{write(ann, x, 1, 1), write(ann, x, 2, 2), read(bob, x, 2, 2).reports(1)}},
	{"an overlapping read saw a later write", readBeforeLater, readsAreChecked,
		[]operation{write(ann, x, 1, 1), write(ann, x, 2, 2), read(bob, x, 2, 2).reports(1).overlapping()}},
	{"a read is before its client's write", writeOrder | readBeforeLater, seesOwnWrites,
		[]operation{write(ann, x, 1, 1), write(ann, x, 2, 2), write(ann, x, 1, 3), read(ann, x, 1, 3).reports(1)}},
	{"a client's reads fall", writeOrder | readBeforeLater | readAfterLower, neverGoesBack,
		[]operation{write(ann, x, 1, 1), write(ann, x, 2, 2), write(ann, x, 1, 3), read(bob, x, 1, 3),
			read(bob, x, 1, 3).reports(1)}},

	// A read after a write.
	{"a read missed an earlier write", writeOrder | readAfterLower, nil,
		[]operation{write(ann, x, 1, 1), read(bob, x, 1, 1).reports(3), write(ann, x, 2, 2), write(ann, x, 3, 3)}},
	{"an overlapping read missed an earlier write", writeOrder | readAfterLower, readsAreChecked,
		[]operation{write(ann, x, 1, 1), write(ann, x, 2, 2), write(ann, x, 3, 3),
			read(bob, x, 1, 1).reports(3).overlapping()}},
	{"a read missed the write at its position", writeOrder | readAfterTie, nil,
		[]operation{write(ann, x, 1, 1), read(bob, x, 1, 1).reports(2), write(ann, x, 2, 2)}},
	{"a read is after its client's next write", readAfterLower, writesAfterReads,
		[]operation{write(bob, x, 1, 1), read(ann, x, 1, 1).reports(3), write(ann, x, 2, 2), write(bob, x, 1, 3)}},
	{"two reads of one position differ", exactReads, readsAreChecked,
		[]operation{write(ann, x, 1, 1), read(bob, x, 1, 1), timedOut(cy, x, 2), read(bob, x, 2, 2).reports(1)}},

	// Several keys.
	{"a client's writes fall across keys", writeOrder | acrossKeys, writesInSession,
		[]operation{write(ann, x, 1, 1).reports(2), write(ann, y, 2, 2).reports(1)}},
	{"a read is before its client's write to another key", sorts | acrossKeys, allInSession,
		[]operation{write(bob, y, 1, 1), write(ann, x, 2, 2), read(ann, y, 1, 2).from(1).reports(1)}},

	// Positions of their own.
	{"two writes share a position", unique, nil,
		[]operation{write(ann, x, 1, 1), write(bob, x, 2, 2).reports(1)}},
	{"writes to two keys share a position", unique | acrossKeys, nil,
		[]operation{write(ann, x, 1, 1), write(bob, y, 2, 2).reports(1)}},
	{"a read saw a write that has no gap", ownPositions | placesReads, readsAreChecked,
		[]operation{write(ann, x, 1, 1), timedOut(cy, x, 2), read(bob, x, 2, 2).reports(1),
			write(ann, x, 3, 3).reports(2)}},
	{"a swap saw a write that has no gap", ownPositions | writeOrder, losesNoUpdate,
		[]operation{write(ann, x, 1, 1), timedOut(cy, x, 2), swap(bob, x, 2, 3, 3).reports(2)}},

	// The source of a read.
	{"a read names a write of another value", namesSource, nil,
		[]operation{write(ann, x, 1, 1), write(ann, x, 2, 2), read(bob, x, 2, 2).names(1)}},
	{"a read of a timed-out write names another", namesSource | namesOneWrite, readsAreChecked,
		[]operation{write(ann, x, 1, 1), timedOut(cy, x, 2), read(bob, x, 2, 2).names(1)}},
	{"a read names a write that its client overwrote", namesSource | writeOrder, seesOwnWrites,
		[]operation{write(ann, x, 1, 1), write(ann, x, 2, 2), write(ann, x, 1, 3), read(ann, x, 1, 3).names(1)}},
	{"a read names its client's next write", namesSource, missesOwnFuture,
		[]operation{write(bob, x, 1, 1), read(ann, x, 1, 1).names(3), write(bob, x, 2, 2), write(ann, x, 1, 3)}},

	// Lag.
	{"a replica lags behind its key", boundedLag, nil,
		[]operation{write(ann, x, 1, 1), write(ann, x, 2, 2), write(ann, x, 1, 3), read(bob, x, 1, 3).reports(1)}},
	{"a replica lags behind another key", boundedLag | acrossKeys, nil,
		[]operation{write(ann, x, 1, 1), write(ann, y, 2, 2), write(ann, y, 3, 3),
			read(bob, x, 1, 3).from(1).reports(1)}},

	// Writes that change nothing.
	{"an idle write repeats a position", idleIsNumbered | unique, nil,
		[]operation{write(ann, x, 1, 1), write(bob, x, 1, 2).reports(1)}},
	{"an idle swap repeats a position", idleIsNumbered | unique, nil,
		[]operation{write(ann, x, 1, 1), swap(bob, x, 1, 1, 2).reports(1)}},
	{"an idle write repeats the position of its client's read", idleIsNumbered | readAfterTie, writesAfterReads,
		[]operation{write(bob, x, 1, 1), read(ann, x, 1, 1), write(ann, x, 1, 2).reports(1)}},
	{"an idle swap is before its client's write", idleIsNumbered | writeOrder, writesOfKeyInOrder,
		[]operation{write(bob, x, 1, 1), write(ann, x, 1, 2).reports(3), swap(ann, x, 1, 1, 3).reports(2)}},
	{"an idle cas is before its client's write", idleIsNumbered | writeOrder, writesOfKeyInOrder,
		[]operation{write(bob, x, 1, 1), write(ann, x, 1, 2).reports(3), cas(ann, x, 1, 1, 3).reports(2)}},
	{"an idle swap fills the gap of a timed-out write", idleIsNumbered | ownPositions | placesReads, readsAreChecked,
		[]operation{write(ann, x, 1, 1), swap(ann, x, 1, 1, 2), timedOut(cy, x, 2), read(bob, x, 2, 3).reports(2),
			write(ann, x, 3, 4).reports(3)}},

	// Deletes.
	{"positions restart after a delete", countsOn | writeOrder, writesOfKeyInOrder,
		[]operation{write(ann, x, 1, 2), remove(ann, x, 3), write(ann, x, 2, 4).reports(1)}},
	{"a deleted key reports zero", absentIsNumbered | readBeforeLater, seesOwnWrites,
		[]operation{write(ann, x, 1, 1), remove(ann, x, 2), read(ann, x, absent, 2).from(0).reports(0)}},
	{"positions fall before a delete", writeOrder, writesOfKeyInOrder,
		[]operation{write(ann, x, 1, 1).reports(2), write(ann, x, 2, 2).reports(1), remove(ann, x, 3)}},
}

// contradicts reports whether f contradicts the statements at a level that gives the guarantee which f needs.
func (f fault) contradicts(states statements, level string) bool {
	// Below repeatable-read, a transaction need not see all that precede it in the commit order. There it takes more
	// than an order to say what a read saw.
	readsMayLag := consistency.IsIsolation(level) && !consistency.Implies(level, "repeatable-read")
	if readsMayLag && f.breaks&(readAfterLower|readAfterTie) != 0 && !states.has(readSawLower) {
		return false
	}
	return states.has(f.breaks)
}

// isGivenBy reports whether a level gives g. isRejected checks a history at that level, without an oracle.
func (g *guarantee) isGivenBy(level string, isRejected func([]operation) bool) bool {
	isImplied := func(weaker string) bool { return consistency.Implies(level, weaker) }
	if g == nil || g.name == level || slices.ContainsFunc(g.levels, isImplied) {
		return true
	}
	return g.probe != nil && isRejected(withEnding(g.probe))
}
