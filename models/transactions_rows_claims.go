package models

// This file describes the existence of each row of rw-register as a register of its own (spec.RowClaims). A create
// reads false from it and writes true, an update-existing reads true, and a delete-existing reads true and writes
// false. With these steps added, the check of an isolation level finds what the counting in transactions_rows.go
// misses, such as an update that counts a row which a concurrent transaction deleted.
//
// That check gives only a warning, because the description rests on two assumptions. A read of null is taken to have
// found no row, although a row may hold NULL. And a row that the initial state does not list is taken to exist at
// first only if some step found it before any could have inserted it.

import (
	"math"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/models/internal/decode"
)

// claimedRow collects what the transactions say about one row.
type claimedRow struct {
	spec.RowClaims
	// nullReads are the indexes in Steps of the reads that come from a read of null, and not from a count of rows.
	nullReads []int
	// firstFound is the earliest end of a transaction whose first update found the row. firstInsert is the earliest
	// start of any other transaction that may have inserted it.
	firstFound, firstInsert int64
	// lastUpdater is the transaction of the latest update, or -1.
	lastUpdater int32
	// lastUpdaterFound says that the first update of that transaction found the row.
	lastUpdaterFound bool
	// getsNull says that a write stores null, which may or may not remove the row.
	getsNull bool
	// hasUncountedUpdate says that an update may or may not have inserted the row.
	hasUncountedUpdate bool
}

// rowClaimsOf implements spec.Subject.RowClaims for v, a part of the history h. It leaves out the rows about which no
// order could contradict the steps.
func rowClaimsOf(h *history.Raw, v *history.View, initial initials) (claims []spec.RowClaims) {
	type rowID struct {
		object string
		key    history.Literal
	}
	byID := map[rowID]*claimedRow{}
	var rows []*claimedRow
	clock := decode.NewClock(h)
	for x := range int32(v.N) {
		op := int(v.Ops[x])
		start := clock.CallTime(op) - clock.MaxSkew()
		end := clock.ReturnTime(op)
		if v.NoRealTime() { // the order of the file is the best guess
			start = int64(x)
			end = int64(x)
		}
		steps, answered := recordedSteps(h, op)
		for steps.Enter(); steps.More(); {
			step, _ := tableFormat.nextStep(&steps) // the model has validated it
			readsNull := answered && (step.answer == "false" || !step.update && step.value == history.NullLiteral)
			if !step.update && !readsNull || step.verb == verbScan {
				continue
			}
			id := rowID{object: h.Key(op), key: step.key}
			row := byID[id]
			if row == nil {
				row = &claimedRow{firstFound: math.MaxInt64, firstInsert: math.MaxInt64, lastUpdater: -1}
				row.Key = step.key.Value()
				byID[id] = row
				rows = append(rows, row)
			}
			if readsNull {
				row.nullReads = append(row.nullReads, len(row.Steps))
				row.add(x, spec.CellRead, false)
			} else {
				row.addUpdate(x, step, !v.Info[x], start, end)
			}
		}
	}
	for _, row := range rows {
		row.settleStart(initial)
		if !row.getsNull && row.canBeContradicted() {
			claims = append(claims, row.RowClaims)
		}
	}
	return claims
}

func (row *claimedRow) add(x int32, kind spec.CellKind, exists bool) {
	row.Steps = append(row.Steps, spec.RowClaim{Op: x, Kind: kind, Exists: exists})
}

// addUpdate adds a step that changes the row. Its transaction is x, which ran from start to end.
func (row *claimedRow) addUpdate(x int32, step textStep, committed bool, start, end int64) {
	found := rowUnknown
	switch step.verb {
	case verbCreate:
		found = rowAbsent
	case verbUpdateExisting, verbDeleteExisting:
		found = rowPresent
	}
	deletes := step.verb == verbDelete || step.verb == verbDeleteExisting
	row.getsNull = row.getsNull || step.value == history.NullLiteral
	row.hasUncountedUpdate = row.hasUncountedUpdate || step.verb == verbUpdate
	if committed && found != rowUnknown {
		row.add(x, spec.CellRead, found == rowPresent)
	}
	if step.verb != verbUpdateExisting {
		row.add(x, spec.CellWrite, !deletes)
	}
	// Only a transaction's first update can find the initial state.
	if x != row.lastUpdater {
		row.lastUpdater = x
		row.lastUpdaterFound = found == rowPresent && committed
	}
	switch {
	// Even if this transaction deletes the row and inserts it again, it was not the first to insert it.
	case row.lastUpdaterFound:
		row.firstFound = min(row.firstFound, end)
	case found != rowPresent && !deletes:
		row.firstInsert = min(row.firstInsert, start)
	}
}

// settleStart decides whether the row exists at first, and removes the reads that say nothing new or may be wrong.
func (row *claimedRow) settleStart(initial initials) {
	// One initial value for all keys says what they read as, but not which rows exist.
	isListed := initial.all == history.Absent && initial.initialValue(row.Key) != history.Null
	isAssumed := !isListed && row.firstFound < row.firstInsert
	row.ExistsAtFirst = isListed || isAssumed
	var kept []spec.RowClaim
	for i, s := range row.Steps {
		_, isNullRead := slices.BinarySearch(row.nullReads, i)
		switch {
		// The model checks a read of null. But it takes an unlisted row to be missing at first.
		case isNullRead && !isAssumed:
		// The update counts as an insert here. If it found no row and did nothing, a later create is right.
		case s.Kind == spec.CellRead && !s.Exists && row.hasUncountedUpdate:
		default:
			kept = append(kept, s)
		}
	}
	row.Steps = kept
}

// canBeContradicted reports whether some read might not find what it says, in some order of the transactions. That is
// not so if all steps agree with the initial state, or if a single statement is the only one to change it.
func (row *claimedRow) canBeContradicted() bool {
	reads := algo.Count(row.Steps, func(s spec.RowClaim) bool { return s.Kind == spec.CellRead })
	differing := algo.Count(row.Steps, func(s spec.RowClaim) bool { return s.Exists != row.ExistsAtFirst })
	if reads == 0 || differing == 0 {
		return false
	}
	first := row.Steps[0]
	isOneStatement := len(row.Steps) == 2 && reads == 1 && first.Kind == spec.CellRead && first.Op == row.Steps[1].Op
	return !isOneStatement || first.Exists != row.ExistsAtFirst
}
