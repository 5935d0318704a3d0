package models

// This file has the rule of the model rw-register that holds at every isolation level: what SQL statements say about
// the existence of a row must be possible.
//
// A database tests a primary key, and counts the rows that a statement changed, against the latest state and not
// against a snapshot. Three steps record such an answer: "create" found no row, and "update-existing" and
// "delete-existing" found one. So between a committed write of a key and a later create, something must have deleted
// the row. And between a delete-existing and a later step that finds the row, something must have written it again.
//
// Both halves are checked by counting (transactions_rows_count.go). For example, three creates and one delete are a
// violation in any order. A step cannot lie between some others if it returned before all of them were called, or was
// called after all had returned. That holds even at a level that ignores real time, since the store answered each
// statement from the rows that it had then. The order of one session, which is one process, rules a step out in the
// same way.
//
// The rule assumes nothing about rows that the initial state does not list, since logs often begin with a full table.
// It runs while the history is bound, and leaves its result in the Subject's Refute, which the engine asks before it
// checks anything else. transactions_rows_claims.go prepares a stricter check, which depends on the level.

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
	"pinyon/models/internal/decode"
)

// The names of the anomalies. They must match the list of anomalies in package taxonomy.
const (
	duplicateInsert = "duplicate insert"
	deletedRowFound = "deleted row found"
)

// initialRow stands in for the operation that inserted a row of the initial state.
const initialRow = -1

// rowState says whether a row exists.
type rowState uint8

const (
	rowUnknown rowState = iota
	rowPresent
	rowAbsent
)

// rowUpdate is a step that changes a row, or may have changed it.
type rowUpdate struct {
	op int // the transaction, as an index into the history, or initialRow
	// found and left are the states of the row before and after the step, as far as they are certain.
	found, left rowState
	// mayInsert and mayDelete say that the step may have made the row, or removed it.
	mayInsert, mayDelete bool
}

// rowHistory is what happened to one key.
type rowHistory struct {
	key     history.Value
	updates []rowUpdate // by call, and within a transaction by step
}

// rowConflict is a set of steps on one key that need the row to be deleted (or else inserted) between them, together
// with all the steps that can have done so, which are too few.
type rowConflict struct {
	key     history.Value
	state   rowState // the state in which the row was left, and that too few steps can have undone
	changes []rowChange
	// ruledOutBy says in words what rules out the other steps that undo the state. It is "" if there are none.
	ruledOutBy string
}

// bindTable binds a history of rw-register, with the rule about rows.
func bindTable(e Entry, h *history.Raw, o Options) (*spec.Subject, error) {
	s, err := inseparable(e.Bind(h, o))
	if err == nil {
		// The Delete of a Go recorder removes its key, present or not.
		s.AlwaysWrites = strings.HasPrefix(h.Header.Source, "recorder ")
		addRowRule(s, h, initialsOf(o.initial(h)))
	}
	return s, err
}

// deleteAnswers says what it means if a plain delete answers true.
type deleteAnswers uint8

const (
	deletesAcknowledge deleteAnswers = iota // none answers true
	deletesMayCount                         // none answers false, so true may be a mere acknowledgement
	deletesCount                            // some answer false, so true means found
)

// addRowRule sets s.Refute if the history h breaks the rule, and otherwise s.RowClaims.
func addRowRule(s *spec.Subject, h *history.Raw, initial initials) {
	hasClaims, hasTrue, hasFalse := findRowSteps(h)
	clock := decode.NewClock(h)
	byTimeOrSession := func(row *rowHistory, state rowState) *rowConflict {
		return cmp.Or(row.conflictByTime(state, clock), row.conflictBySession(state, h))
	}
	if hasClaims {
		rows := rowHistories(h, clock, initial, false)
		if found := firstConflict(rows, byTimeOrSession); found != nil {
			s.Refute = func(v *history.View) *spec.Proof { return found.proof(h, v) }
			return
		}
		if h.Format == "table" && s.View.NoRealTime() {
			warnOfRowOrder(s, h, rows)
		}
	}
	claimer := rowClaimer{h: h, initial: initial}
	if hasTrue {
		claimer.deletes = deletesMayCount
		if found := firstConflict(rowHistories(h, clock, initial, true), byTimeOrSession); found != nil {
			s.Warnings = append(s.Warnings, remark.DeletedRowFound.Warning(
				"a delete found a row that was gone",
				fmt.Sprintf(`a delete of key %s answered true, although the row had been deleted. A weak level may give `+
					`that answer from an old snapshot. If this store counts rows in its latest state, as SQL databases do, `+
					`record such steps as "delete-existing"`, phrase.Printable(found.key.Label()))))
		}
	}
	if hasTrue && hasFalse {
		claimer.deletes = deletesCount
	}
	if hasClaims || claimer.deletes != deletesAcknowledge {
		s.RowClaims = claimer.claimsFor(s.View)
	}
}

// warnOfRowOrder warns if a table without times would break the rule in the order of its lines.
func warnOfRowOrder(s *spec.Subject, h *history.Raw, rows []*rowHistory) {
	found := firstConflict(rows, func(row *rowHistory, state rowState) *rowConflict {
		return row.conflictByPosition(state, h)
	})
	if found == nil {
		return
	}
	what := "inserted again before it was deleted"
	if found.state == rowAbsent {
		what = "found again after it was deleted"
	}
	s.Warnings = append(s.Warnings, remark.RowOrderUnchecked.Warning(
		"only if the rows of different sessions are out of order",
		fmt.Sprintf("in the order of the rows, key %s was %s. The table has no times, so that order was not "+
			"checked; if the statements ran in it, use --order file", phrase.Printable(found.key.Label()), what)))
}

// findRowSteps is a cheap test before parsing. hasClaims is true if h has a step that says whether it found its
// row, and may also be true for other histories. hasTrue and hasFalse say that some delete gave that answer.
func findRowSteps(h *history.Raw) (hasClaims, hasTrue, hasFalse bool) {
	for i := range h.Len() {
		steps, answered := recordedSteps(h, i)
		text := steps.Rest()
		// Plain reads and writes of numbers have no letter t, and most large histories have nothing else.
		if strings.IndexByte(text, 't') < 0 {
			continue
		}
		hasClaims = hasClaims || strings.Contains(text, `create"`) || strings.Contains(text, `-existing"`)
		for ok := answered && strings.Contains(text, `delete"`) && steps.Enter(); ok && steps.More(); {
			var step textStep
			step, ok = tableFormat.nextStep(&steps)
			hasTrue = hasTrue || step.update && step.answer == "true"
			hasFalse = hasFalse || step.update && step.answer == "false"
		}
	}
	return hasClaims, hasTrue, hasFalse
}

// firstConflict applies a search to both states of each row, and returns the first conflict that it finds, or nil.
func firstConflict(rows []*rowHistory, search func(*rowHistory, rowState) *rowConflict) *rowConflict {
	for _, row := range rows {
		for _, state := range []rowState{rowPresent, rowAbsent} {
			// Most rows have no step that needs the state undone, or none that certainly leaves it.
			needs := algo.Count(row.updates, func(u rowUpdate) bool { return u.role(state).needs() })
			leaves := algo.Count(row.updates, func(u rowUpdate) bool { return u.left == state })
			if needs == 0 || leaves == 0 || len(row.updates) < 2 {
				continue
			}
			if found := search(row, state); found != nil {
				return found
			}
		}
	}
	return nil
}

// rowHistories collects the updates of each key. trustsDeletes says that a plain delete which answered true counts as
// a delete-existing.
func rowHistories(h *history.Raw, clock decode.Clock, initial initials, trustsDeletes bool) (rows []*rowHistory) {
	byID := map[rowID]*rowHistory{}
	byCall := func(a, b int32) int { return clock.ByCall(int(a), int(b)) }
	for _, op := range algo.SortedFunc(algo.Identity(h.Len()), byCall) {
		i := int(op)
		if h.Outcome(i) == history.Fail {
			continue
		}
		steps, answered := recordedSteps(h, i)
		for steps.Enter(); steps.More(); {
			step, _ := tableFormat.nextStep(&steps) // the model has validated it
			if !step.update || answered && step.answer == "false" {
				continue
			}
			if trustsDeletes && answered && step.answer == "true" {
				step.verb = verbDeleteExisting
			}
			id := rowID{object: h.Key(i), key: step.key}
			row := byID[id]
			if row == nil {
				row = newRowHistory(step.key.Value(), initial)
				byID[id] = row
				rows = append(rows, row)
			}
			row.updates = append(row.updates, rowUpdateOf(step, i, h.Outcome(i) == history.OK))
		}
	}
	return rows
}

// recordedSteps returns a cursor before the steps of the transaction op. They are those of its output if that has them,
// which answered then says. Only there do reads have results, and can a delete show that it found no row.
func recordedSteps(h *history.Raw, op int) (steps history.Cursor, answered bool) {
	if h.Outcome(op) == history.OK && strings.HasPrefix(string(h.OutLiteral(op)), "[[") {
		return h.OutLiteral(op).Cursor(), true
	}
	return h.InLiteral(op).Cursor(), false
}

// rowUpdateOf says what a step of the transaction op does to the existence of its row.
func rowUpdateOf(step textStep, op int, committed bool) rowUpdate {
	u := rowUpdate{op: op}
	switch step.verb {
	case verbCreate:
		u = rowUpdate{op: op, found: rowAbsent, left: rowPresent, mayInsert: true}
	case verbDeleteExisting:
		u = rowUpdate{op: op, found: rowPresent, left: rowAbsent, mayDelete: true}
	case verbDelete: // it may have missed a row that was not in its snapshot
		u.mayDelete = true
	case verbUpdateExisting:
		u = rowUpdate{op: op, found: rowPresent, left: rowPresent}
	case verbUpdate: // in most stores it does nothing to a missing row, but in some it inserts one
		u.mayInsert = true
	default:
		u = rowUpdate{op: op, left: rowPresent, mayInsert: true}
	}
	if step.mayRemoveByNull() {
		u.left = rowUnknown
		u.mayDelete = true
	}
	if !committed {
		u.found = rowUnknown
		u.left = rowUnknown
	}
	return u
}

// mayRemoveByNull reports whether s writes a null that may stand for no row. A statement that counted its row leaves
// one that holds NULL.
func (s textStep) mayRemoveByNull() bool {
	return s.value == history.NullLiteral && s.verb != verbCreate && s.verb != verbUpdateExisting
}

// newRowHistory returns the history of a key, which begins with a write if the initial state has its row. initial has
// either values by key, or one value for all keys.
func newRowHistory(key history.Value, initial initials) *rowHistory {
	row := &rowHistory{key: key}
	// One initial value for all keys says what they read as, but not which rows exist.
	if initial.all == history.Absent && initial.initialValue(key) != history.Null {
		row.updates = append(row.updates, rowUpdate{op: initialRow, left: rowPresent})
	}
	return row
}

// role returns what the update means for one state of its row.
func (u rowUpdate) role(state rowState) rowRole {
	needs := u.found != rowUnknown && u.found != state
	switch {
	case state == rowPresent && u.mayDelete, state == rowAbsent && u.mayInsert:
		return undoesState
	case needs && u.left == state:
		return entersState
	case needs:
		return needsUndone
	case u.left == state:
		return leavesState
	}
	return noRole
}

// changes returns the updates that have a role for the state, with the times that interval gives them. The initial row
// stays before all others.
func (row *rowHistory) changes(state rowState, interval func(index, op int) (from, to int64)) (changes []rowChange) {
	for index, u := range row.updates {
		c := rowChange{op: u.op, role: u.role(state), from: math.MinInt64, to: math.MinInt64}
		if c.role == noRole {
			continue
		}
		if u.op != initialRow {
			c.from, c.to = interval(index, u.op)
		}
		changes = append(changes, c)
	}
	return changes
}

// conflictByTime uses the recorded times. If the history has none, all changes overlap, and it only counts them.
func (row *rowHistory) conflictByTime(state rowState, clock decode.Clock) *rowConflict {
	changes := row.changes(state, func(_, op int) (from, to int64) {
		return clock.CallTime(op), min(clock.ReturnTime(op), history.Never-clock.MaxSkew()) + clock.MaxSkew()
	})
	return row.conflictOf(state, changes, findExcess(changes, 0), "in real time")
}

// conflictByPosition takes the order of the lines in the file for real time.
func (row *rowHistory) conflictByPosition(state rowState, h *history.Raw) *rowConflict {
	changes := row.changes(state, func(_, op int) (from, to int64) {
		// Seq and DoneSeq are the positions of its call and its return in the file
		origin := h.Origins[op]
		if h.Outcome(op) == history.Info {
			return int64(origin.Seq), history.Never
		}
		return int64(origin.Seq), int64(origin.DoneSeq)
	})
	return row.conflictOf(state, changes, findExcess(changes, 0), "in the file")
}

// conflictBySession looks at the steps of one session at a time. Any step of another session may lie between them.
func (row *rowHistory) conflictBySession(state rowState, h *history.Raw) *rowConflict {
	changes := row.changes(state, func(index, op int) (from, to int64) {
		if h.Outcome(op) == history.Info {
			return int64(index), history.Never
		}
		return int64(index), int64(index)
	})
	var initial []rowChange
	byProcess := map[int][]rowChange{}
	for _, c := range changes {
		if c.op == initialRow {
			initial = append(initial, c)
		} else {
			byProcess[h.Process(c.op)] = append(byProcess[h.Process(c.op)], c)
		}
	}
	undos := countRole(changes, undoesState)
	for _, process := range algo.SortedKeys(byProcess) {
		own := slices.Concat(initial, byProcess[process])
		found := findExcess(own, undos-countRole(own, undoesState))
		if found == nil {
			continue
		}
		for _, c := range changes {
			if c.role == undoesState && h.Process(c.op) != process {
				found = append(found, c)
			}
		}
		return row.conflictOf(state, changes, found, "in their session")
	}
	return nil
}

// conflictOf wraps the result of findExcess for the changes all. clock names the order of their times.
func (row *rowHistory) conflictOf(state rowState, all, excess []rowChange, clock string) *rowConflict {
	if excess == nil {
		return nil
	}
	c := &rowConflict{key: row.key, state: state, changes: excess}
	if countRole(excess, undoesState) < countRole(all, undoesState) {
		c.ruledOutBy = clock
	}
	return c
}

// proof implements spec.Subject.Refute for v, a part of the history h. It returns the operations of the conflict as a
// counterexample, or nil. A part breaks the rule only if it has all of them: otherwise leaving out a delete would turn
// a correct history into a violation.
func (c *rowConflict) proof(h *history.Raw, v *history.View) *spec.Proof {
	position := make(map[int]int32, v.N)
	for x, op := range v.Ops {
		position[int(op)] = int32(x)
	}
	var ops []int32
	for _, change := range c.changes {
		if change.op == initialRow {
			continue
		}
		x, inView := position[change.op]
		if !inView || change.role != undoesState && v.Info[x] {
			return nil
		}
		ops = append(ops, x)
	}
	name, text := duplicateInsert, c.describeInserts(h)
	if c.state == rowAbsent {
		name, text = deletedRowFound, c.describeDeletes(h)
	}
	// A core is a few operations that are impossible by themselves. Words is its text, and Finding names the
	// anomaly.
	return &spec.Proof{
		Kind: spec.ProofCore, Ops: algo.SortedSet(ops), Words: name + ": " + text,
		Finding: &spec.Finding{Name: name, Text: text},
	}
}

// describeInserts words a conflict in which a row was inserted although it existed, with advice in case the store's
// insert overwrites.
func (c *rowConflict) describeInserts(h *history.Raw) string {
	key := c.key.Label()
	inserts := phrase.Count(countRole(c.changes, entersState), "insert")
	text := fmt.Sprintf("%s of key %s committed", inserts, key)
	if c.changes[0].op == initialRow {
		text = fmt.Sprintf("key %s has a row from the start, and %s of it committed", key, inserts)
	} else if countRole(c.changes, leavesState) > 0 {
		text = fmt.Sprintf("key %s was written, and then %s of it committed", key, inserts)
	}
	text += c.describeUndos("delete", "removed the row") +
		". An insert succeeds only if its row does not exist; if this store's insert overwrites, "
	if h.Format == "table" {
		return text + "add op.insert=upsert to --map"
	}
	return text + `record the step as "w" instead of "create" (for a table, add op.insert=upsert to --map)`
}

// describeDeletes words a conflict in which a statement counted a row that had been deleted, with advice in case the
// store's answers are no counts.
func (c *rowConflict) describeDeletes(h *history.Raw) string {
	deletes := phrase.Count(countRole(c.changes, entersState), "delete")
	text := fmt.Sprintf("%s of key %s each found its row", deletes, c.key.Label())
	if countRole(c.changes, needsUndone) > 0 {
		text = fmt.Sprintf("an update found the row of key %s after %s had removed it", c.key.Label(), deletes)
	}
	text += c.describeUndos("write", "made the row again") + ". If this store gives that answer for a missing row too, "
	if h.Format == "table" {
		return text + "log ok instead, which says only that the statement succeeded"
	}
	return text + `record the steps as "delete" and "update" (in a table, log ok instead of the count)`
}

// describeUndos says that too few steps, which are called verb, can have had an effect between the others.
func (c *rowConflict) describeUndos(verb, effect string) string {
	subject := "no " + verb
	if n := countRole(c.changes, undoesState); n > 0 {
		subject = "only " + phrase.Count(n, verb)
	}
	text := fmt.Sprintf(", but %s can have %s in between", subject, effect)
	if c.ruledOutBy != "" {
		text += fmt.Sprintf("; every other %s of that key comes too early or too late %s", verb, c.ruledOutBy)
	}
	return text
}
