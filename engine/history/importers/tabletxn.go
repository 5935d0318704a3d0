package importers

import (
	"cmp"

	"pinyon/engine/algo"
	"pinyon/engine/history"
)

// With txn= in the mapping, each row is one statement of a transaction. The rows
// are first read as operations, and then joined.

// statements maps the usual names of statements to those used below.
var statements = map[string]string{"r": "read", "get": "read", "select": "read",
	"w": "write", "put": "write", "set": "write", "update": "write", "start": "begin", "rollback": "abort"}

// tableTxns groups rows by process and transaction.
type tableTxns struct {
	place   map[[2]history.Value]int
	rows    [][]int // positions of each transaction's rows
	commits bool    // some row is a commit
}

// statement assigns the row that was read last to its transaction.
func (r *tableReader) statement(row *tableRow, process history.Value, f string) error {
	c, err := r.get(row, "txn")
	if err != nil {
		return err
	}
	t, id := r.txns, [2]history.Value{process, c.process()}
	if id[1] == history.Absent {
		return r.fail(c, "txn", "the row names no transaction")
	}
	at, known := t.place[id]
	if !known {
		at, t.place[id], t.rows = len(t.rows), len(t.rows), append(t.rows, nil)
	}
	t.rows[at] = append(t.rows[at], r.x.h.Len()-1)
	t.commits = t.commits || f == "commit"
	return nil
}

// joinStatements replaces the statements by their transactions.
func (r *tableReader) joinStatements() error {
	h, joined := r.x.h, &intervals{src: r.src, h: history.NewRaw(len(r.txns.rows))}
	for i, rows := range r.txns.rows {
		algo.SortStableFunc(rows, func(a, b int) int { return cmp.Compare(h.Invoke(a), h.Invoke(b)) })
		txn := r.transaction(rows)
		in, out, err := r.stepsOf(rows, txn.Outcome)
		if err != nil {
			return err
		}
		joined.add(r.x.names[h.Process(rows[0])], txn, h.Origins[rows[0]].Line)
		joined.h.SetIn(i, in)
		joined.h.SetOut(i, out)
	}
	r.x = joined
	return nil
}

// transaction joins rows, except for their values. The last one gives the outcome.
func (r *tableReader) transaction(rows []int) rawOp {
	h, last := r.x.h, rows[len(rows)-1]
	txn := rawOp{F: "txn", Invoke: h.Invoke(rows[0]), Return: h.Invoke(last), Outcome: h.Outcome(last)}
	switch {
	case h.F(last) == "abort":
		txn.Outcome = history.Fail
	case h.F(last) != "commit" && r.txns.commits && txn.Outcome == history.OK:
		txn.Outcome = history.Info
	}
	for _, i := range rows {
		if h.Outcome(i) != history.Info {
			txn.Return = max(txn.Return, h.Return(i))
		}
		node, errText, hints := h.Details(i)
		txn.Node, txn.Error = cmp.Or(txn.Node, node), cmp.Or(txn.Error, errText)
		for _, hint := range hints {
			txn.Hints = setHint(txn.Hints, hint.Name, hint.Value)
		}
	}
	return txn
}

// stepsOf returns the input and the output of the transaction with these rows.
func (r *tableReader) stepsOf(rows []int, outcome history.Outcome) (_, _ history.Literal, err error) {
	in, out := []byte("["), []byte("[")
	for k, i := range rows {
		op, at := r.x.h.Op(i), cell{line: int(r.x.h.Origins[i].Line)}
		ends := op.F == "commit" || op.F == "abort"
		switch {
		case ends && k < len(rows)-1:
			err = r.fail(at, "txn", "the transaction has more rows after this %s; each transaction of a process needs its own id", op.F)
		case ends || op.F == "begin":
		case op.Outcome != history.OK && op.Outcome != outcome && outcome != history.Fail:
			err = r.fail(at, "txn", "this %s is %s, but its transaction is %s; remove the row if it had no effect", op.F, op.Outcome, outcome)
		case op.Key == "":
			err = r.fail(at, "key", "this %s has no key", op.F)
		case op.F == "read":
			in, out = appendStep(in, "r", op.Key, history.Null), appendStep(out, "r", op.Key, orNull(op.Out))
		case op.In == history.Absent:
			err = r.fail(at, "in", "this %s has no value", op.F)
		default:
			if op.F == "write" {
				op.F = "w"
			}
			in, out = appendStep(in, op.F, op.Key, op.In), appendStep(out, op.F, op.Key, op.In)
		}
		if err != nil {
			return "", "", err
		}
	}
	return history.Literal(append(in, ']')), history.Literal(append(out, ']')), nil
}

// appendStep adds [f, key, v] to an open array.
func appendStep(b []byte, f, key string, v history.Value) []byte {
	if len(b) > 1 {
		b = append(b, ',')
	}
	b = history.String(f).AppendText(append(b, '['))
	b = history.ParseLabel(key).AppendText(append(b, ','))
	return append(v.AppendText(append(b, ',')), ']')
}

// isSteps reports whether a cell holds a whole transaction.
func (c cell) isSteps() bool { return c.v.Kind() == history.KindArray && steps(c.v.Literal()) }
