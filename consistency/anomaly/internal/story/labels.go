package story

// This file chooses the label by which sentences and drawings refer to a transaction.
//
// A transaction is named after its session (its client), because a reader would take a label such as "T1" for the
// session that is called T1, tx1 or 1. The exception is a history whose sessions are numbered from 0, as by Jepsen
// or the test harness. These numbers mean little to anybody, so its transactions are T1, T2 and so on, in the
// order in which the story lists them, as in Jepsen's checker Elle.
//
// The exception never applies to the format "table", in which people write transactions by hand. There the author
// chose the numbers, and 0 is often the session that sets up the data.

import (
	"fmt"
	"slices"
	"strconv"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/internal/algo"
)

// Label returns the label of the transaction x, which must be in s.Ops. A transaction keeps its label when the
// story gains other transactions.
func (s *Story) Label(x int32) string {
	for _, y := range s.Ops {
		if _, named := s.labels[y]; !named {
			s.labels[y] = s.newLabel(y)
		}
	}
	return s.labels[x]
}

// newLabel returns the label for x, the next transaction of s.Ops that has none.
func (s *Story) newLabel(x int32) string {
	if numbersTransactions(s.Explorer.Case) {
		return fmt.Sprint("T", len(s.labels)+1)
	}
	return s.sessionLabel(Describe(s.Explorer.Subject, x))
}

// FailedLabel returns the label of s.Failed, the failed transaction whose effect was seen.
func (s *Story) FailedLabel() string {
	if numbersTransactions(s.Explorer.Case) {
		return "T0"
	}
	return s.sessionLabel(*s.Failed)
}

// sessionLabel names op after its session. If the story has several operations of that
// session, the name also says where to find op: "alice (line 7)".
func (s *Story) sessionLabel(op Op) string {
	session := func(op Op) string { return wording.Clip(wording.Client(op.Process), wording.MaxQuoted) }
	all := []Op{op}
	if s.Failed != nil && s.Failed.At != op.At {
		all = append(all, *s.Failed)
	}
	for _, y := range s.Ops {
		if s.Explorer.HistoryIndexOf(y) != op.At {
			all = append(all, Describe(s.Explorer.Subject, y))
		}
	}
	if slices.ContainsFunc(all[1:], func(other Op) bool { return session(other) == session(op) }) {
		return session(op) + " (" + Places(all)[0] + ")"
	}
	return session(op)
}

// numbersTransactions reports whether the sessions of the history are numbered from 0 by a tool.
func numbersTransactions(c *scope.Case) bool {
	if c.About != nil && c.About.Format == "table" {
		return false
	}
	sessions := c.Subject.View.ProcessName
	hasName := func(session string) bool {
		_, err := strconv.Atoi(session)
		return err != nil
	}
	return slices.Contains(sessions, "0") && !slices.ContainsFunc(sessions, hasName)
}

// TxnRef names a transaction by its label, as its text is too long to repeat.
// Other operations with steps are named by their client.
func (s *Story) TxnRef(x int32) string {
	e := s.Explorer
	if e.Subject.Transactional && slices.Contains(s.Ops, x) {
		return s.Label(x)
	}
	if algo.All(s.Ops, func(y int32) bool { return y == x || e.View.Process[y] != e.View.Process[x] }) ||
		!slices.Contains(s.Ops, x) {
		return e.Client(x)
	}
	return e.Client(x) + " (" + PlaceAmong(e.Subject, x, s.Ops...) + ")"
}

// CellName names a cell in a sentence: "key x".
func CellName(e *cores.Explorer, cell int32) string {
	return "key " + wording.Clip(e.Txns.Cells[cell].Key.Label(), wording.MaxQuoted)
}
