package table

// This file is the last stage of reading a log of statements. So far each row is an operation of r.x.h.
// sql.go groups the rows into attempts, each of which is one try of a transaction. Here each attempt becomes
// one operation "txn", whose input and output are lists of steps (ingest.RowStep, in step.go).

import (
	"cmp"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/algo"
)

// joinStatements checks the rows, and replaces r.x by a history with one operation for each attempt.
func (r *tableReader) joinStatements() error {
	if r.opts.Model == streamModel {
		return r.joinStreamRows()
	}
	// Refuse keys that are really ranges, keys in two spellings, and selects whose results have another form than
	// the writes. Then group the rows.
	if err := cmp.Or(r.checkKeys(r.x.H), r.checkRowKeys(), r.checkSelects(r.x.H), r.findAttempts()); err != nil {
		return err
	}
	r.echoes = writesEcho(r.x.H)
	joined := &ingest.Intervals{Src: r.src.Source, H: history.NewRaw(len(r.txns.attempts))}
	for i, a := range r.txns.attempts {
		txn := r.transaction(a)
		steps, err := r.stepsOf(a.rows, txn.Outcome)
		if err != nil {
			return err
		}
		r.countUncheckedReads(a, txn.Outcome)
		r.addAttempt(joined, a, txn)
		ingest.SetSteps(joined.H, i, steps)
	}
	r.warnOfMissingCommits()
	r.x = joined
	return nil
}

// addAttempt adds op, the operation for an attempt, to the joined history.
func (r *tableReader) addAttempt(joined *ingest.Intervals, a *attempt, op ingest.RawOp) {
	h := r.x.H
	process := r.x.Names[h.Process(a.rows[0])]
	if a.undone {
		process = history.Absent // it lies within another transaction of its session, so it needs a process of its own
	}
	joined.Add(process, op, h.Origins[a.rows[0]].Line)
	// If the table has no call and return times (noClock), the positions of the rows may have to serve as times.
	if r.m.noClock {
		setRows(&joined.H.Origins[joined.H.Len()-1], a.rows[0], a.rows[len(a.rows)-1])
	}
}

// warnOfMissingCommits warns if a log begins transactions but has no commit at all. Such a log is taken to leave its
// commits out, but its transactions may really be unfinished, and then either verdict can be wrong.
func (r *tableReader) warnOfMissingCommits() {
	h := r.x.H
	for _, a := range r.txns.attempts {
		if r.txns.hasCommit || !a.begun || a.end != "" || r.txns.outcomeOf(h, a) != history.OK {
			continue
		}
		r.rep.WarnEitherWay("the log has no commit, so the transaction that begins on line %d and all others without a "+
			"rollback count as committed; log the commits to check that", h.Origins[a.rows[0]].Line)
		return
	}
}

// transaction returns the operation for an attempt, with its times, outcome, node, error and hints, but without
// input and output.
func (r *tableReader) transaction(a *attempt) ingest.RawOp {
	h := r.x.H
	txn := ingest.RawOp{
		F:       "txn",
		Invoke:  h.Invoke(a.rows[0]),
		Return:  h.Invoke(a.rows[len(a.rows)-1]),
		Outcome: r.txns.outcomeOf(h, a),
	}
	for _, i := range a.rows {
		if h.Outcome(i) != history.Info {
			txn.Return = max(txn.Return, h.Return(i))
		}
		node, errText, hints := h.Details(i)
		txn.Node = cmp.Or(txn.Node, node)
		txn.Error = cmp.Or(txn.Error, errText)
		txn.Hints = ingest.LatestHints(append(txn.Hints, hints...))
	}
	if a.end == "abort" {
		// The code that explains a violation recognizes this prefix, and then does not suggest that the failure
		// was really a timeout.
		txn.Error = strings.TrimSuffix("rolled back: "+txn.Error, ": ")
	}
	return txn
}

// countUncheckedReads notes in the report the successful reads of a transaction that did not commit, since no
// check looks at them.
func (r *tableReader) countUncheckedReads(a *attempt, outcome history.Outcome) {
	h := r.x.H
	for _, i := range a.rows {
		if h.Outcome(i) != history.OK || h.F(i) != "read" && h.F(i) != "scan" {
			continue
		}
		switch outcome {
		case history.Info:
			r.rep.UnfinishedReads = append(r.rep.UnfinishedReads, int(h.Origins[i].Line))
		case history.Fail:
			r.rep.AbortedReads++
		}
	}
}

// stepsOf returns the steps of the transaction that has these rows and this outcome.
func (r *tableReader) stepsOf(rows []int, outcome history.Outcome) ([]ingest.RowStep, error) {
	steps := make([]ingest.RowStep, 0, len(rows))
	for _, i := range rows {
		op := r.x.H.Op(i)
		if op.F == "begin" || endsTransaction(op.F) {
			continue
		}
		if err := r.checkOutcomeOfRow(i, outcome); err != nil {
			return nil, err
		}
		if isSavepointStatement(op.F) {
			continue
		}
		at := cell{line: int(r.x.H.Origins[i].Line)}
		// A row that is not OK has no output, but its command tag may have been saved.
		more, err := r.stepsOfStatement(loggedStatement{
			f: op.F, key: history.ParseLabel(op.Key), value: op.In, result: cmp.Or(op.Out, r.txns.rows[i].tag),
			at: at, transaction: outcome,
		})
		if err != nil {
			return nil, err
		}
		steps = append(steps, more...)
	}
	return steps, nil
}

// checkOutcomeOfRow refuses row i if it failed or is pending, although its transaction has a different outcome.
func (r *tableReader) checkOutcomeOfRow(i int, transaction history.Outcome) error {
	h := r.x.H
	if h.Outcome(i) == history.OK || h.Outcome(i) == transaction || transaction == history.Fail {
		return nil
	}
	return r.failAt(h, i, "outcome", "this %s is %s, but its transaction is %s; if it aborted the transaction, as "+
		"in PostgreSQL, mark the commit as failed, and if it only had no effect, remove the row",
		h.F(i), h.Outcome(i), transaction)
}

// checkRowKeys refuses a scan that returns a key as a string which other statements have as a
// number, as happens when the cells of a column of texts look like numbers.
func (r *tableReader) checkRowKeys() error {
	h := r.x.H
	keys := algo.SetOf(algo.Identity(h.Len()), func(i int32) string { return h.Key(int(i)) })
	for i := range h.Len() {
		// A read is a scan too if its key, or else its input, is a range, which is written as an object.
		if h.F(i) != "scan" && (h.F(i) != "read" || !strings.HasPrefix(h.Key(i)+string(h.InLiteral(i)), "{")) {
			continue
		}
		// The output is a list of pairs [key, value].
		rows := h.OutLiteral(i).Cursor()
		for ok := rows.Enter(); ok && rows.More(); {
			row := rows.Literal().Cursor()
			if row.Enter() {
				key := row.Value()
				if name, _ := key.Str(); name != "" && keys[name] && !keys[key.Label()] {
					return r.failAt(h, i, "out", "this scan returned the key %s, but "+
						"other statements have the key %s; write both alike", key.Text(), name)
				}
			}
		}
	}
	return nil
}

// isSteps reports whether a cell holds a whole transaction, as a list of steps.
func (c cell) isSteps() bool {
	return c.v.Kind() == history.KindArray && ingest.AreSteps(c.v.Literal())
}
