package table

// In a log of statements, each row is one statement of a transaction. This file finds the rows that belong
// together. grammar.go has the statements and their results, and txn.go makes transactions of them.
//
//   - Rows are ordered by call time, and then by row.
//   - Rows with the same process and txn are one transaction, which gets the hints of all of
//     them. A retry may keep the id: it starts at a begin, after a rollback, or after a commit
//     that did not succeed.
//   - Rows without an id belong to the transaction that their session has begun. Any other such
//     row commits by itself, unless its session commits without ever beginning. Selects without
//     an id may also start a transaction that gets its id later; see adoptsUnassigned.
//   - The commit gives the outcome, and a rollback after it changes nothing. A commit with the
//     result ROLLBACK is a rollback. A second commit after a failed one leaves the transaction
//     pending, as it may have found nothing to commit.
//   - If the table has commit rows, a transaction that has none and did not fail is pending.
//     But where all others start with begin, a single statement commits by itself.

import (
	"cmp"
	"errors"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/algo"
)

// endsTransaction reports whether the statement f is a commit or a rollback.
func endsTransaction(f string) bool { return f == "commit" || f == "abort" }

// A table without a column of transaction ids may turn out to be a log of statements, or not to be one after all.
// These errors tell readMapped to read it again.
var errStatements, errNoStatements = errors.New("the rows are statements"), errors.New("the rows are not statements")

// tableTxns holds the state for grouping the rows of a log of statements into transactions. Each row has been read
// as one operation of r.x.h, so a row is identified by its index there.
type tableTxns struct {
	rows             []statementRow
	attempts         []*attempt
	hasCommit        bool // some row is a commit
	hasImplicitBegin bool // some transaction has a commit or rollback, but no begin
	// commitNumber is the result of the first commit that answered with a number.
	commitNumber cell
	// lateID is the first line that may have given an id to earlier selects, or 0. hasEarlyID says that some select
	// shows that ids are not given late; see adoptsUnassigned.
	lateID     int32
	hasEarlyID bool
}

// statementRow is what a row says beyond its operation.
type statementRow struct {
	id history.Value // of its transaction; Absent: it names none
	// tag is the command tag of a row that is not ok, or Absent. A statement that commits by itself has one
	// if the statement was answered and then the commit timed out.
	tag history.Value
	// savepoint is the name that a savepoint, release or rollback-to gives, or Absent.
	savepoint history.Value
	// locks says that the row is a select with a locking clause, such as FOR UPDATE.
	locks bool
}

// attempt is one try of a transaction. A retry under the same id is another attempt.
type attempt struct {
	rows []int
	// begun says that it starts with a begin row.
	begun bool
	// autocommitted says that it is one statement outside any transaction, which commits by itself.
	autocommitted bool
	// end is "commit" or "abort", or "" if it has neither row so far.
	end string
	// commitInDoubt says that a second commit, which did not fail, followed the first. If the first failed, the
	// second may have been a retry, or may have had nothing to commit.
	commitInDoubt bool
	// undone says that it is the part of another attempt that was rolled back to a savepoint.
	undone bool
}

// statement records the statementRow of the row that was just added to r.x.h. f is the name of its statement.
func (r *tableReader) statement(row *tableRow, f string) error {
	id, err := r.get(row, "txn")
	if err != nil {
		return err
	}
	// An id is read like the name of a process, so an empty or null cell gives Absent.
	noted := statementRow{id: id.process()}
	if r.x.H.Outcome(r.x.H.Len()-1) != history.OK {
		result, _ := r.get(row, "out") // the result of such a row may be anything
		// Keep a tag only if it has the verb that this statement's tag should have (tagVerbs).
		if tag, isTag := parseCommandTag(result.v); isTag && tag.verb == tagVerbs[f] {
			noted.tag = result.v
		}
	}
	if isSavepointStatement(f) {
		noted.savepoint = r.savepointName(row)
	}
	if f == "read" && noted.id != history.Absent {
		written, _ := r.get(row, "f")
		noted.locks = len(written.text) > len("select") && slices.Contains(statementWords(written.text), "for")
	}
	r.txns.rows = append(r.txns.rows, noted)
	r.txns.hasCommit = r.txns.hasCommit || f == "commit"
	return nil
}

// findAttempts divides the rows into r.txns.attempts, ordered by their first rows.
func (r *tableReader) findAttempts() error {
	h := r.x.H
	sessions := make([]*session, len(r.x.Names))
	rows := algo.Identity(h.Len())
	algo.Sort32StableFunc(rows, func(a, b int32) int { return cmp.Compare(h.Invoke(int(a)), h.Invoke(int(b))) })
	for _, i := range rows {
		s := &sessions[h.Process(int(i))]
		if *s == nil {
			*s = &session{
				reader: r,
				latest: map[history.Value]*attempt{},
				named:  r.x.Names[h.Process(int(i))] != history.Absent,
				// With autocommit, a transaction can only start with a begin.
				usesBegin:           r.m.choices["autocommit"] == "on" || r.opts.Model == streamModel,
				commitsWithoutBegin: r.m.choices["autocommit"] == "off",
			}
		}
		if err := (*s).addRow(int(i)); err != nil {
			return err
		}
	}
	for _, s := range sessions {
		// The session commits explicitly, so its last statements are an unfinished transaction.
		if s.commitsWithoutBegin && !s.usesBegin && s.unassigned != nil {
			s.start(history.Absent, s.unassigned...)
		} else {
			s.autocommit()
		}
	}
	if r.txns.lateID > 0 && !r.txns.hasEarlyID {
		return r.fail(cell{line: int(r.txns.lateID)}, "txn", "this transaction has no begin, and follows a select "+
			"without an id; add autocommit=off to the mapping if the select belongs to it, as when PostgreSQL assigns "+
			"the id at the first write, or autocommit=on if the select committed by itself")
	}
	for _, a := range r.txns.attempts { // this appends the attempts that were undone, which the loop does not visit
		if err := r.applySavepoints(a); err != nil {
			return err
		}
	}
	algo.SortFunc(r.txns.attempts, func(a, b *attempt) int { return cmp.Compare(a.rows[0], b.rows[0]) })
	return nil
}

// session follows the statements of one process.
type session struct {
	reader *tableReader
	// named is false for the session that collects the rows without a process.
	named bool
	// latest has the newest attempt for each transaction id. The key Absent is for attempts without an id.
	latest map[history.Value]*attempt
	// current is the attempt of the last row that belonged to one.
	current *attempt
	// unassigned lists the latest statements that are outside any transaction so far. A commit or rollback may
	// still make one transaction of them.
	unassigned          []int
	usesBegin           bool // the session has had a begin row
	commitsWithoutBegin bool // the session has committed or rolled back statements that had neither an id nor a begin
}

// start makes a new attempt with these rows the current one.
func (s *session) start(id history.Value, rows ...int) *attempt {
	s.current = &attempt{rows: rows}
	s.latest[id] = s.current
	s.reader.txns.attempts = append(s.reader.txns.attempts, s.current)
	return s.current
}

// autocommit makes a transaction of each unassigned statement.
func (s *session) autocommit() {
	for _, i := range s.unassigned {
		s.reader.txns.attempts = append(s.reader.txns.attempts, &attempt{rows: []int{i}, autocommitted: true})
	}
	s.unassigned = nil
}

// addRow adds row i to its attempt. A "setting", such as SET TRANSACTION, is skipped.
func (s *session) addRow(i int) error {
	id := s.reader.txns.rows[i].id
	f := s.reader.x.H.F(i)
	switch {
	case f == "setting":
		return nil
	case id == history.Absent && !s.named && (f == "begin" || endsTransaction(f)):
		return s.reader.failAt(s.reader.x.H, i, "f", "this %s names neither a transaction nor a process", f)
	case f == "begin":
		s.autocommit()
		s.start(id, i).begun = true
		s.usesBegin = true
		return nil
	}
	a, err := s.attemptOf(i, id, f)
	if a != nil {
		s.current = a
		a.rows = append(a.rows, i)
		if endsTransaction(f) {
			a.end = f
			s.reader.txns.hasImplicitBegin = s.reader.txns.hasImplicitBegin || !a.begun
		}
	}
	return err
}

// attemptOf returns the attempt that row i continues or starts. The row has the transaction id id and the
// statement f. The result is nil if the row stays unassigned, or is a commit or rollback with no open attempt to
// end.
func (s *session) attemptOf(i int, id history.Value, f string) (*attempt, error) {
	h := s.reader.x.H
	a := s.latest[id]
	open := s.current != nil && s.current.end == "" && s.named
	switch {
	case id == history.Absent && open && (s.current.begun || endsTransaction(f) && s.unassigned == nil):
		return s.current, nil
	case id == history.Absent && !endsTransaction(f):
		s.unassigned = append(s.unassigned, i)
		return nil, nil
	case id == history.Absent && s.unassigned != nil:
		if s.usesBegin {
			return nil, s.reader.failAt(h, i, "f", "this %s follows statements without a begin, which may have "+
				"committed by themselves; add the begin, or remove this row", f)
		}
		a = s.start(id, s.unassigned...)
		s.unassigned = nil
		s.commitsWithoutBegin = true
		return a, nil
	// A commit or rollback without an id, and with nothing open, refers to the session's last attempt.
	case id == history.Absent:
		a = s.current
	// The open attempt began without an id, and the server has since given it this one.
	case open && s.current == s.latest[history.Absent] && (a == nil || a.end != ""):
		s.latest[id] = s.current
		s.latest[history.Absent] = nil
		return s.current, nil
	case a == nil && s.adoptsUnassigned(i, f):
		a = s.start(id, s.unassigned...)
		s.unassigned = nil
		return a, nil
	}
	s.autocommit()
	switch {
	case a == nil && id == history.Absent:
		return nil, nil
	case a == nil:
		return s.start(id), nil
	case a.end == "":
		return a, nil
	case endsTransaction(f):
		a.commitInDoubt = a.commitInDoubt || a.end == "commit" && f == "commit" && h.Outcome(i) != history.Fail
		return nil, nil
	case a.end == "commit" && h.Outcome(a.rows[len(a.rows)-1]) == history.OK:
		return nil, s.reader.failAt(h, a.rows[len(a.rows)-1], "f", "the transaction has more rows after this commit; "+
			"start the next with a begin, or give it an id of its own")
	}
	return s.start(id), nil // a retry under the same id
}

// adoptsUnassigned reports whether the unassigned statements belong to the transaction whose id first appears in
// row i, which has the statement f. Some servers assign an id only at the first write or lock, so the selects before
// it have none. If the log does not tell, the line is kept in lateID, and findAttempts asks the user.
func (s *session) adoptsUnassigned(i int, f string) bool {
	h := s.reader.x.H
	txns := s.reader.txns
	isSelect := func(row int) bool { return h.F(row) == "read" || h.F(row) == "scan" }
	txns.hasEarlyID = txns.hasEarlyID || isSelect(i) && !txns.rows[i].locks
	switch {
	case s.unassigned == nil, s.usesBegin, !s.named:
		return false
	// A transaction that consists only of its commit would make no sense.
	case s.reader.m.choices["autocommit"] == "off", endsTransaction(f):
		return true
	case isSelect(s.unassigned[len(s.unassigned)-1]):
		ingest.NoteLine(&txns.lateID, h.Origins[i].Line)
	}
	return false
}

// outcomeOf says whether an attempt took effect.
func (t *tableTxns) outcomeOf(h *history.Raw, a *attempt) history.Outcome {
	outcome := h.Outcome(a.rows[len(a.rows)-1])
	switch {
	case a.end == "abort":
		return history.Fail
	case a.commitInDoubt && outcome == history.Fail:
		return history.Info
	// The last row gives the outcome.
	case a.end == "commit", outcome != history.OK, a.autocommitted:
	// The log records commits, and this transaction lacks one.
	case t.hasCommit && (a.begun || t.hasImplicitBegin || len(a.rows) > 1):
		return history.Info
	}
	return outcome
}
