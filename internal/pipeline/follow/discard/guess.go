package discard

// This file cuts a register that has had no clean cut for long. That happens if its values repeat under a bound on
// staleness, if it has no blind writes, or if a refused compare-and-set shows only that one of several pending writes
// took effect.
//
// The cut is a guess: it assumes that the one linearization that the check found (register.linearized) is what
// happened, drops a prefix of that order, and continues from the state after the prefix. If the rest passes from that
// state, so does the whole. If it fails, another linearization might have passed, so the Cut is marked as Guessed.
// The margins below therefore affect only how often a guess turns out wrong. register.findCut calls this file.

import (
	"slices"

	"pinyon/engine/history"
)

// guessLimit returns the length of the longest prefix of r.linearized that a guess may drop. The prefix has only
// final operations. Under a bound on staleness it also ends early enough for no later read to need it, with twice the
// bound as a margin.
func (r *register) guessLimit() int {
	switch bound := r.Bound; {
	case bound == nil:
		return r.prefixLen(r.final)
	case bound.Time >= 0:
		oldEnough := timeMinus(r.Horizon, 2*min(int64(bound.Time), history.MaxTime))
		return r.prefixLen(func(x int32) bool { return r.final(x) && r.view.Invoke[x] < oldEnough })
	}
	limit := r.prefixLen(r.final)
	updatesToKeep := 2 * (r.Bound.Versions + 1)
	for ; limit > 0 && updatesToKeep > 0; limit-- {
		if x := r.linearized[limit-1]; r.view.MakesVersion(x) && !r.view.Info[x] {
			updatesToKeep--
		}
	}
	return limit
}

// maxAnchorDistance is how many operations a guess keeps at most to save an anchor, as a multiple of GuessAbove.
const maxAnchorDistance = 16

// limitKeepingAnchor lowers the limit of a guess, an index into r.linearized, so that an anchor stays in the window:
// the last guard of future reads that has all hints. It leaves the limit as it is if the anchor is too far back.
func (r *register) limitKeepingAnchor(guards *guardTable, limit int) int {
	if len(r.clocks) == 0 || limit <= r.GuessAbove {
		return limit
	}
	// A guard is known by its index in r.guardRanks, and is negative if there is none.
	guard := guards.lastGuardByTime(r.Horizon, true /* isRead */)
	for guard >= 0 && !r.isAnchor(guard) {
		guard--
	}
	anchorAt := 0
	if guard >= 0 {
		anchorAt = slices.Index(r.linearized, r.updates[r.guardRanks[guard]])
	}
	if (limit-anchorAt)/maxAnchorDistance > r.GuessAbove {
		return limit
	}
	return min(limit, anchorAt)
}

// mayEnumerate reports whether to try the exact rule of enumerate.go before guessing. That needs linearizability and
// an exactly known past. It is not worthwhile for a register with blind writes, which has too many states and will
// soon have a clean cut.
func (r *register) mayEnumerate() bool {
	pastIsExact := !r.UnknownStart && !r.Guessed && len(r.WithheldValues) == 0
	return r.Bound == nil && pastIsExact && !slices.ContainsFunc(r.Ops, r.IsBlindWrite)
}

// guess cuts r.linearized between a quarter and half of GuessAbove operations before limit. The operations that
// stay have passed from the guessed state, which makes it likely to be right. guess returns the zero Cut if the
// state there is not known.
func (r *register) guess(limit int) Cut {
	at := limit - r.GuessAbove/4
	// Prefer to cut just before an update, which then stays in the window to explain its reads.
	for i := min(at, len(r.linearized)-1); i > max(0, limit-r.GuessAbove/2); i-- {
		if !r.view.Read[r.linearized[i]] {
			at = i
			break
		}
	}
	// The state at the cut follows from the last blind write before it, or else from the start.
	lastBlind := at - 1
	for lastBlind >= 0 && !r.IsBlindWrite(r.linearized[lastBlind]) {
		lastBlind--
	}
	if lastBlind < 0 && r.UnknownStart {
		return Cut{}
	}
	state := r.startState()
	for _, x := range r.linearized[max(lastBlind, 0):at] {
		if !r.view.Read[x] {
			state, _ = r.machine.Step(state, x)
		}
	}
	// cutAt drops r.linearized[:at], and withholds the old pending updates that the linearization does not use.
	cut := r.cutAt(at)
	cut.Starts = r.singleStart(state)
	cut.Guessed = true
	if r.Bound != nil {
		// A bound counts only acknowledged writes. Reads may miss a pending write for any time, so that write can
		// still matter after it expires.
		cut.FirstCall = -history.Never
	}
	return cut
}
