package wire

// This file follows what becomes of each execution: whether it fails, how many rows it has, and whether it is committed.

import (
	"slices"

	"pinyon/internal/dbproxy/statement"
)

// unknownRows stands for the number of rows if the server does not say it.
const unknownRows = -1

// An outcome is what the replies have said of an execution so far.
type outcome struct {
	transaction int
	rows        *int
	hasFailed   bool
	isCommitted bool
}

// Describe sets the fields of s that say what has become of the execution.
func (t *Ticket) Describe(s *statement.Statement) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	s.IsAnswered = t.IsAnswered.Load()
	s.Transaction = t.outcome.transaction
	s.Rows = t.outcome.rows
	s.HasFailed = t.outcome.hasFailed
	s.IsUndone = !t.outcome.isCommitted
}

// update changes the outcome, unless the ticket is nil.
func (t *Ticket) update(change func(*outcome)) {
	if t != nil {
		t.mutex.Lock()
		defer t.mutex.Unlock()
		change(&t.outcome)
	}
}

// nextPart returns the part of a query to which the next result belongs.
func (t *Ticket) nextPart() statement.Part {
	if t == nil || len(t.parts) == 0 {
		return statement.Part{}
	}
	part := t.parts[0]
	t.parts = t.parts[1:]
	return part
}

// A transaction has what a connection has done since its last commit or rollback. A statement outside any transaction
// is one by itself. Only the goroutine for replies uses it.
type transaction struct {
	ended int // the number of earlier transactions
	steps []step
}

// A step is an execution that has succeeded, with the name of its savepoint if it has set one.
type step struct {
	ticket    *Ticket
	savepoint string
}

// succeed follows the result of one part of an execution.
func (tx *transaction) succeed(ticket *Ticket, part statement.Part, rows int) {
	done := step{ticket: ticket}
	switch part.Action {
	case statement.CommitAndBegin:
		tx.end(true)
	case statement.Commit, statement.Rollback:
		defer tx.end(part.Action == statement.Commit)
	case statement.SetSavepoint:
		done.savepoint = part.Savepoint
	case statement.ReleaseSavepoint:
		for i := max(tx.find(part.Savepoint), 0); i < len(tx.steps); i++ {
			tx.steps[i].savepoint = ""
		}
	case statement.RollbackToSavepoint:
		tx.steps = tx.steps[:tx.find(part.Savepoint)+1]
	}
	if part.IsIncidental {
		done.ticket = nil
	}
	if ticket != nil && len(tx.steps) < maxExpected {
		tx.steps = append(tx.steps, done)
	}
	done.ticket.update(func(o *outcome) {
		o.transaction = tx.ended + 1
		if rows != unknownRows && part.Action == statement.NoAction {
			if o.rows != nil {
				rows += *o.rows
			}
			o.rows = &rows
		}
	})
}

// find returns the index of the latest savepoint with a name, or -1 if it was set before the search began.
func (tx *transaction) find(savepoint string) int {
	for i, s := range slices.Backward(tx.steps) {
		if s.savepoint == savepoint {
			return i
		}
	}
	return -1
}

// fail follows an error in reply to an execution.
func (tx *transaction) fail(ticket *Ticket) {
	ticket.update(func(o *outcome) {
		o.transaction = tx.ended + 1
		o.hasFailed = true
	})
	if ticket.nextPart().Action == statement.Commit {
		tx.end(false)
	}
}

func (tx *transaction) end(isCommitted bool) {
	if len(tx.steps) == 0 {
		return
	}
	for _, s := range tx.steps {
		s.ticket.update(func(o *outcome) { o.isCommitted = o.isCommitted || isCommitted })
	}
	tx.steps = nil
	tx.ended++
}
