package models

// This file describes the existence of each row of rw-register as a register of its own (spec.RowClaims). A create
// reads false from it and writes true, an update-existing reads true, and a delete-existing reads true and writes
// false. With these steps added, the check of an isolation level finds what the counting in transactions_rows.go
// misses, such as an update that counts a row which a concurrent transaction deleted.
//
// A history may leave open whether a row exists: at the start, if the initial state does not list it, or after a write
// of NULL. Such a row gets two registers. One is true while it may exist, and serves the steps that found it. The other
// is false while it may be missing, and serves those that did not. So the claims hold in every correct store, unless
// the caller asks for the likeliest reading (spec.RowReading.Guesses).

import (
	"math"
	"slices"
	"sync"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/models/internal/decode"
)

// rowID tells the rows of all objects apart.
type rowID struct {
	object string
	key    history.Literal
}

// rowStep is a step of the transaction at position x. A read of null has readsNull set, and found if it
// counted no row.
type rowStep struct {
	x         int32
	readsNull bool
	found     rowState
	// leftAtMost is the state that the step leaves if the row exists wherever it may, and leftAtLeast if it exists only
	// where it must. Each is rowUnknown if the step leaves the row as it is.
	leftAtMost, leftAtLeast rowState
	// mayNotWrite says that the step may have removed the row, but cannot count as a write.
	mayNotWrite bool
}

// claimedRow collects what the transactions say about one row.
type claimedRow struct {
	id    rowID
	steps []rowStep
	// finders are the transactions whose first update found the row. inserters are the others that may have inserted it.
	finders, inserters earliest
	updaters           int
	// lastUpdater is the transaction of the latest update, or -1.
	lastUpdater int32
	// lastUpdaterFound says that the first update of that transaction found the row.
	lastUpdaterFound bool
	// wasMissing says that some step certainly found no row, and mayBeDeleted that some step may have removed it.
	wasMissing, mayBeDeleted bool
	// holdsNull says that some step certainly left a row that holds NULL.
	holdsNull bool
}

// earliest has the earliest start and the earliest end of some transactions.
type earliest struct{ start, end int64 }

func (e *earliest) include(other earliest) {
	e.start = min(e.start, other.start)
	e.end = min(e.end, other.end)
}

// rowClaimer makes the claims about the rows of one history.
type rowClaimer struct {
	h       *history.Raw
	initial initials
	deletes deleteAnswers
}

// claimsFor returns spec.Subject.RowClaims for the subject with the View whole.
func (c rowClaimer) claimsFor(whole *history.View) func(*history.View, spec.RowReading) []spec.RowClaims {
	updaters := sync.OnceValue(func() map[rowID]int {
		counts := map[rowID]int{}
		for _, row := range c.rows(whole, spec.RowReading{}) {
			counts[row.id] = row.updaters
		}
		return counts
	})
	return func(v *history.View, reading spec.RowReading) (claims []spec.RowClaims) {
		reading.Guesses = reading.Guesses && v.N == whole.N
		for _, row := range c.rows(v, reading) {
			// Leaving out an insert would turn a correct history into a violation.
			if v.N == whole.N || row.updaters == updaters()[row.id] {
				claims = append(claims, row.registers(c.initial, reading.Guesses, reading.BindsRealTime && !v.NoRealTime())...)
			}
		}
		return slices.DeleteFunc(claims, cannotBeContradicted)
	}
}

// rows collects the steps of v, a part of the history.
func (c rowClaimer) rows(v *history.View, reading spec.RowReading) (rows []*claimedRow) {
	never := earliest{math.MaxInt64, math.MaxInt64}
	byID := map[rowID]*claimedRow{}
	clock := decode.NewClock(c.h)
	trustsDeletes := c.deletes == deletesCount || c.deletes == deletesMayCount && reading.Guesses
	for x := range int32(v.N) {
		op := int(v.Ops[x])
		ran := earliest{clock.CallTime(op) - clock.MaxSkew(), clock.ReturnTime(op)}
		if v.NoRealTime() { // the order of the file is the best guess
			ran = earliest{int64(x), int64(x)}
		}
		if v.Info[x] {
			ran.end = never.end
		}
		steps, answered := recordedSteps(c.h, op)
		for steps.Enter(); steps.More(); {
			step, _ := tableFormat.nextStep(&steps) // the model has validated it
			readsNull := answered && (step.answer == "false" || !step.update && step.value == history.NullLiteral)
			if !step.update && !readsNull || step.verb == verbScan {
				continue
			}
			id := rowID{object: c.h.Key(op), key: step.key}
			row := byID[id]
			if row == nil {
				row = &claimedRow{id: id, finders: never, inserters: never, lastUpdater: -1}
				byID[id] = row
				rows = append(rows, row)
			}
			if readsNull {
				read := rowStep{x: x, readsNull: true}
				if step.answer == "false" {
					read.found = rowAbsent
					row.wasMissing = true
				}
				row.steps = append(row.steps, read)
				continue
			}
			if trustsDeletes && answered && step.answer == "true" {
				step.verb = verbDeleteExisting
			}
			update := rowUpdateOf(step, op, !v.Info[x])
			row.wasMissing = row.wasMissing || update.found == rowAbsent
			row.mayBeDeleted = row.mayBeDeleted || update.mayDelete
			row.holdsNull = row.holdsNull || step.value == history.NullLiteral && !step.mayRemoveByNull()
			row.addUpdate(rowStepOf(step, x, !v.Info[x], reading), ran)
		}
	}
	return rows
}

// rowStepOf describes an update of the transaction x.
func rowStepOf(step textStep, x int32, committed bool, reading spec.RowReading) rowStep {
	s := rowStep{x: x, found: rowUpdateOf(step, 0, committed).found, leftAtMost: rowPresent, leftAtLeast: rowPresent}
	deletes := step.verb == verbDelete || step.verb == verbDeleteExisting
	switch {
	// It may have found no row in its snapshot, and then does not conflict with a concurrent insert.
	case (step.verb == verbDelete || deletes && !committed) && !reading.IsSerial && !reading.Guesses:
		s.leftAtMost = rowUnknown
		s.leftAtLeast = rowUnknown
		s.mayNotWrite = true
	case deletes:
		s.leftAtMost = rowAbsent
		s.leftAtLeast = rowAbsent
	case step.mayRemoveByNull():
		s.leftAtLeast = rowAbsent
	case step.verb == verbUpdate: // in most stores it does nothing to a missing row, but in some it inserts one
		s.leftAtLeast = rowUnknown
	}
	return s
}

// addUpdate adds a step that changes the row, and whose transaction ran at the given time.
func (row *claimedRow) addUpdate(s rowStep, ran earliest) {
	row.steps = append(row.steps, s)
	// Only a transaction's first update can find the initial state.
	if s.x != row.lastUpdater {
		row.updaters++
		row.lastUpdater = s.x
		row.lastUpdaterFound = s.found == rowPresent
	}
	switch {
	// Even if this transaction deletes the row and inserts it again, it was not the first to insert it.
	case row.lastUpdaterFound:
		row.finders.include(ran)
	case s.found == rowPresent, s.leftAtMost != rowPresent:
	case s.leftAtLeast == rowUnknown: // no later step is sure to find what this one left
		row.inserters.start = min(row.inserters.start, ran.start)
	default:
		row.inserters.include(ran)
	}
}

// registers returns the row as one register, or as two if its existence is ever in doubt.
func (row *claimedRow) registers(initial initials, guesses, bindsRealTime bool) []spec.RowClaims {
	key := row.id.key.Value()
	// One initial value for all keys says what they read as, but not which rows exist.
	isListed := initial.all == history.Absent && initial.initialValue(key) != history.Null
	// A row that was found missing, and that nothing can have removed, was missing from the start.
	isOpen := !isListed && !initial.saysMissing(key) && (!row.wasMissing || row.mayBeDeleted)
	// Such a row may be from before the log, but no statement finds that version once the row has been written.
	mayBeFound := isOpen && (!bindsRealTime || row.finders.start <= row.inserters.end)
	atMost := spec.RowClaims{Key: key, ExistsAtFirst: isListed || mayBeFound}
	atLeast := spec.RowClaims{Key: key, ExistsAtFirst: isListed}
	isAssumed := guesses && isOpen && row.finders.end < row.inserters.start
	if guesses {
		atMost.ExistsAtFirst = isListed || isAssumed
		atLeast.ExistsAtFirst = atMost.ExistsAtFirst
	}
	isCertain := atMost.ExistsAtFirst == atLeast.ExistsAtFirst &&
		algo.All(row.steps, func(s rowStep) bool { return s.leftAtMost == s.leftAtLeast && !s.mayNotWrite })
	ifFound, ifMissed := &atMost, &atLeast
	if isCertain {
		ifMissed = ifFound
	}
	add := func(to *spec.RowClaims, x int32, kind spec.CellKind, state rowState) {
		if state != rowUnknown {
			to.Steps = append(to.Steps, spec.RowClaim{Op: x, Kind: kind, Exists: state == rowPresent})
		}
	}
	for _, s := range row.steps {
		switch {
		case s.found == rowPresent:
			add(ifFound, s.x, spec.CellRead, rowPresent)
		// The model checks a read of null. But it takes an unlisted row to be missing at first, and NULL for no row.
		case s.found == rowAbsent && (!s.readsNull || row.holdsNull), s.readsNull && isAssumed && !row.holdsNull:
			add(ifMissed, s.x, spec.CellRead, rowAbsent)
		}
		if s.leftAtMost != s.found {
			add(ifFound, s.x, spec.CellWrite, s.leftAtMost)
		}
		if !isCertain {
			add(ifMissed, s.x, spec.CellWrite, s.leftAtLeast)
		}
	}
	if slices.ContainsFunc(row.steps, func(s rowStep) bool { return s.mayNotWrite }) {
		return []spec.RowClaims{atMost}
	}
	return []spec.RowClaims{atMost, atLeast}
}

// cannotBeContradicted reports whether each read finds what it says, in any order of the transactions. That is so if
// all steps agree with the initial state, or if a single statement is the only one to change it.
func cannotBeContradicted(row spec.RowClaims) bool {
	reads := algo.Count(row.Steps, func(s spec.RowClaim) bool { return s.Kind == spec.CellRead })
	differing := algo.Count(row.Steps, func(s spec.RowClaim) bool { return s.Exists != row.ExistsAtFirst })
	if reads == 0 || differing == 0 {
		return true
	}
	first := row.Steps[0]
	isOneStatement := len(row.Steps) == 2 && reads == 1 && first.Kind == spec.CellRead && first.Op == row.Steps[1].Op
	return isOneStatement && first.Exists == row.ExistsAtFirst
}
