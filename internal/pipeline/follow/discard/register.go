package discard

// This file finds the clean cut of a register: a prefix of its linearization that can be discarded without changing
// any later verdict, and without remembering any state.
//
// The register is cut just before a blind write W, if no operation from W on, and none to come, can have read from an
// update before W, or could find the initial value once those updates are gone. Two things rule that out for an
// operation: a guard, which is a completed update that is certainly after the old update and before the operation
// (guards.go), or the value that the operation read.
//
// For example, take write(1), write(2), write(3), one after the other and all before the horizon. write(3) guards
// every future read, so write(1) and write(2) go. Now add a read=2 that overlaps write(3) and returns after the
// horizon. That read needs write(2), so only write(1) goes.
//
// The verdict stays. A linearization of the whole stays legal without the operations before W, since none of the
// others found a state that those left. A linearization of the rest can be appended to them, since they are a prefix
// of a linearization, and have all returned before the horizon.
//
// The cost is O(n log n) for n operations, apart from the look-ahead for each pending update.

import (
	"math"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// register is an object whose model says which values its operations read and write.
type register struct {
	object
	linearized []int32 // Key.Linearization, without the pending updates that it does not need
	updates    []int32 // the updates of linearized; the rank of an update is its index here
	guardRanks []int32 // the ranks of the completed updates; a guard is known by its index here
	// writers finds the updates that write a value. It has token<<32 | rank for each update, in ascending order.
	// A pending update outside linearized has the rank unplacedBlind or unplacedConditional.
	writers         []int64
	hasUnknownWrite bool           // some update does not say what it writes, so a value read proves nothing
	startToken      int32          // the value at the start of the window; -1: it may be any
	clocks          []*order.Clock // the hint clocks that concern this key
}

// These stand in for a rank. All but fromStart are greater than any real rank, so they never hold back a cut.
const (
	fromStart           = -1                // not an update, but the state in which the key starts
	unplacedBlind       = math.MaxInt32 - 2 // a pending blind write outside register.linearized
	unplacedConditional = math.MaxInt32 - 1 // any other pending update outside it, such as a compare-and-set
	ambiguous           = math.MaxInt32     // no one update can be named
)

// newRegister ranks the updates of o, and indexes them by the value that they write.
func newRegister(o object) *register {
	r := &register{object: o, startToken: -1, clocks: o.clocksOfKey()}
	if !o.UnknownStart {
		r.startToken = r.capabilities.Tokens.Held(r.startState())
	}
	// The key nil stands for a withheld write whose value is not known.
	_, r.hasUnknownWrite = o.WithheldValues[nil]
	r.linearized = r.withoutNeedlessPending()
	r.updates = make([]int32, 0, len(r.linearized))
	r.guardRanks = make([]int32, 0, len(r.linearized))
	r.writers = make([]int64, 0, len(r.linearized))
	addWriter := func(x int32, rank int) {
		token := r.writtenToken[x]
		r.hasUnknownWrite = r.hasUnknownWrite || token < 0
		r.writers = append(r.writers, int64(token)<<32|int64(rank))
	}
	for _, x := range r.linearized {
		if r.view.Read[x] {
			continue
		}
		rank := len(r.updates)
		addWriter(x, rank)
		// Under a bound, a read may miss any number of rewrites, so these guard nothing.
		if !r.view.Info[x] && (r.Bound == nil || r.view.MakesVersion(x)) {
			r.guardRanks = append(r.guardRanks, int32(rank))
		}
		r.updates = append(r.updates, x)
	}
	for _, x := range r.unplacedUpdates() {
		if r.IsBlindWrite(x) {
			addWriter(x, unplacedBlind)
		} else {
			addWriter(x, unplacedConditional)
		}
	}
	algo.Sort64(r.writers)
	return r
}

// findCut applies the rules for registers. It takes the clean cut and drops the inner reads after it, unless that
// leaves too many old operations. Then it tries to enumerate the states, and failing that it guesses one.
func (r *register) findCut() (cut Cut) {
	sources := algo.Map(r.linearized, r.sourceRank)
	guards := newGuardTable(r, sources)
	at := r.cleanCut(guards)
	// An inner read lies between two other reads of the same write, and so adds no constraint.
	innerReads := r.needlessReads(r.linearized[at:], sources[at:])
	// limit is how many operations of r.linearized a guess could drop. They must be final and, under a bound on
	// staleness, too old for a later read to need (guessLimit). The limit is then lowered so that an anchor stays.
	limit := r.limitKeepingAnchor(guards, r.guessLimit())
	if limit-at-len(innerReads) > r.GuessAbove {
		// Enumerating is exact, but needs linearizability and an exactly known past.
		if r.mayEnumerate() {
			cut = r.enumerate()
			if cut.NewStart {
				return cut
			}
		}
		cut = r.guess(limit)
		if cut.NewStart {
			return cut
		}
	}
	if at > 0 {
		cut = r.cutAt(at)
	}
	cut.Drop = append(cut.Drop, innerReads...)
	return cut
}

// startState is the state of the key at the start of the window.
func (r *register) startState() int32 {
	if r.Starts == nil {
		return r.initialState()
	}
	return spec.StateNumber(r.machine, r.Starts[0].State)
}

// unplacedUpdates lists the pending updates that are not in r.linearized.
func (r *register) unplacedUpdates() []int32 {
	placed := algo.Set(algo.Filter(r.updates, func(x int32) bool { return r.view.Info[x] }))
	return algo.Filter(r.Ops, func(x int32) bool { return r.view.Info[x] && !placed[x] })
}

// withoutNeedlessPending returns Key.Linearization without the pending operations on whose effect nothing depends.
// The check may have placed such an update although it has not happened yet, so a cut must not use it up.
func (r *register) withoutNeedlessPending() []int32 {
	kept := make([]int32, 0, len(r.Linearization))
	held := r.startToken
	for i, x := range r.Linearization {
		if r.view.Info[x] && (r.view.Idle[x] || r.canSkipUpdate(r.Linearization[i+1:], r.writtenToken[x], held)) {
			continue
		}
		kept = append(kept, x)
		if !r.view.Read[x] {
			held = r.writtenToken[x]
		}
	}
	return kept
}

// canSkipUpdate reports whether the operations that follow an update are still legal without that update, so that the
// register keeps the token held and does not get the token written.
func (r *register) canSkipUpdate(following []int32, written, held int32) bool {
	// If reads may return old versions, even an operation after the next update may have seen this one.
	if r.OldStates && slices.ContainsFunc(following, func(x int32) bool {
		required, dependsOnState := r.requiredToken(x)
		return dependsOnState && (required < 0 || required == written || written < 0)
	}) {
		return false
	}
	// Avoider knows the one value that an operation must not find, as for a refused compare-and-set.
	avoider := r.capabilities.Avoider
	for _, x := range following {
		required, dependsOnState := r.requiredToken(x)
		switch {
		case !r.view.Read[x]: // a blind write hides the difference from all later operations
			return !dependsOnState
		case !dependsOnState:
		case held < 0, required >= 0 && required != held:
			return false
		case required < 0 && (avoider == nil || avoider.Avoid(x) < 0 || avoider.Avoid(x) == held):
			return false
		}
	}
	return true
}

// requiredToken returns the one value that x needs to find, or -1, and whether x depends on the state at all. A
// read may do so without needing one particular value (Observes), as a refused compare-and-set does.
func (r *register) requiredToken(x int32) (token int32, dependsOnState bool) {
	if r.view.Read[x] {
		return r.readToken[x], r.readToken[x] >= 0 || r.capabilities.Tokens.Observes(x)
	}
	return r.readToken[x], !r.IsBlindWrite(x)
}

// writersOf returns the first entries of r.writers for a token whose rank is at least minRank. It returns two at
// most, which tells "none", "one" and "several" apart. int32(entry) is the rank of an entry.
func (r *register) writersOf(token int32, minRank int) []int64 {
	from, _ := slices.BinarySearch(r.writers, int64(token)<<32|int64(minRank))
	to := from
	for to < min(from+2, len(r.writers)) && r.writers[to]>>32 == int64(token) {
		to++
	}
	return r.writers[from:to]
}

// hasWithheldWriter reports whether a withheld write writes the value of a token. Tokens are valid for one window
// only, so withheld writes are known by the values themselves (valueOf).
func (r *register) hasWithheldWriter(token int32) (found bool) {
	if len(r.WithheldValues) > 0 {
		_, found = r.WithheldValues[r.valueOf(token)]
	}
	return found
}

// sourceRank returns the rank of the only update that x can have read from, or fromStart, or ambiguous.
func (r *register) sourceRank(x int32) int {
	token, _ := r.requiredToken(x)
	// An operation that is not settled may have read from a write that is not in the window yet.
	if token < 0 || r.hasUnknownWrite || !r.settled(x) || r.hasWithheldWriter(token) {
		return ambiguous
	}
	switch writers := r.writersOf(token, 0); {
	case len(writers) == 0:
		return fromStart
	case len(writers) == 1 && int32(writers[0]) < unplacedBlind && r.startToken >= 0 && r.startToken != token:
		return int(int32(writers[0]))
	}
	return ambiguous
}

// cleanCut returns the last index of r.linearized before which the register can be cut, or 0 if there is none.
func (r *register) cleanCut(guards *guardTable) int {
	// This is the last guard of any read that is yet to come. It is negative if there is none.
	futureGuard := guards.lastGuardByTime(r.Horizon, true /* isRead */)
	if futureGuard < 0 || !r.isAnchor(futureGuard) {
		return 0
	}
	// Going backward, oldest is the least rank that a future operation, or one from index i on, needs.
	// firstVisibleRank is that of the first update that a guard does not hide.
	oldest := guards.firstVisibleRank(futureGuard)
	rank := len(r.updates)
	finalLen := r.prefixLen(r.final)
	for i, x := range slices.Backward(r.linearized) {
		if _, dependsOnState := r.requiredToken(x); dependsOnState {
			oldest = min(oldest, r.oldestNeededRank(guards, x))
			if oldest == fromStart {
				return 0
			}
		}
		if r.view.Read[x] {
			continue
		}
		rank--
		if rank <= oldest && i <= finalLen && r.IsBlindWrite(x) {
			return i
		}
	}
	return 0
}

// isAnchor reports whether a guard has a hint on every hint clock. Whatever the hints put before an earlier
// operation, they then put before the guard. Under a bound of k versions, a read may miss k updates, so the k+1
// guards from this one on must all have their hints.
func (r *register) isAnchor(guard int) bool {
	ranks := r.guardRanks[guard:]
	switch {
	case len(r.clocks) == 0:
		return true
	case r.Bound == nil || r.Bound.Versions < 0:
		ranks = ranks[:1]
	case int64(len(ranks)) > r.Bound.Versions:
		ranks = ranks[:r.Bound.Versions+1]
	}
	return !slices.ContainsFunc(ranks, func(rank int32) bool {
		return slices.ContainsFunc(r.clocks, func(c *order.Clock) bool { return !hasHint(c, r.updates[rank]) })
	})
}

// oldestNeededRank returns the rank of the first update that must stay in the window for the sake of x. It returns
// fromStart if x may have seen the state at the start of the window, so that nothing can be cut before x.
func (r *register) oldestNeededRank(guards *guardTable, x int32) int {
	token, _ := r.requiredToken(x)
	guard := guards.lastGuard(x)
	// The value that x read does not narrow down its source if that value is unknown, or if it may come from a
	// pending update that itself followed any other.
	anySource := token < 0 || r.hasUnknownWrite || r.hasWithheldWriter(token) ||
		len(r.writersOf(token, unplacedConditional)) > 0
	if guard < 0 && (anySource || r.startToken < 0 || token == r.startToken) {
		return fromStart
	}
	firstVisible := 0
	if guard >= 0 {
		firstVisible = guards.firstVisibleRank(guard)
	}
	if anySource {
		return firstVisible
	}
	oldest := ambiguous
	if sources := r.writersOf(token, firstVisible); len(sources) > 0 {
		oldest = int(int32(sources[0]))
	}
	// After a clean cut, the key starts with the model's initial value again. If x read that value, its guard must
	// stay, or x could be explained by the new start.
	switch {
	case token != r.capabilities.Tokens.Held(r.initialState()):
		return oldest
	case guard < 0:
		return fromStart
	}
	return min(oldest, int(r.guardRanks[guard]))
}

// prefixLen returns how many operations at the front of r.linearized have a property.
func (r *register) prefixLen(has func(int32) bool) int {
	if n := slices.IndexFunc(r.linearized, func(x int32) bool { return !has(x) }); n >= 0 {
		return n
	}
	return len(r.linearized)
}

// cutAt drops r.linearized[:at], and withholds the unplaced pending updates that were called before the cut.
func (r *register) cutAt(at int) Cut {
	cut := Cut{NewStart: true, Drop: slices.Clone(r.linearized[:at]), LastReturn: -history.Never, FirstCall: r.Horizon}
	for _, x := range cut.Drop {
		if !r.view.Info[x] {
			cut.LastReturn = max(cut.LastReturn, r.view.Return[x])
		}
	}
	for _, x := range r.linearized[at:] {
		cut.FirstCall = min(cut.FirstCall, r.view.Invoke[x])
	}
	for _, x := range r.unplacedUpdates() {
		if r.final(x) && r.view.Invoke[x] <= cut.LastReturn {
			cut.Withhold = append(cut.Withhold, x)
			cut.WithheldValues = append(cut.WithheldValues, r.valueOf(r.writtenToken[x]))
		}
	}
	return cut
}

// timeMinus subtracts a duration from a time, and stops at -history.Never instead of overflowing.
func timeMinus(t, duration int64) int64 { return max(t, -history.Never+duration) - duration }
