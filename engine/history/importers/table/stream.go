package table

// A producer of a stream such as Kafka may log its transactions as rows: a begin, some sends and polls, and a commit or
// an abort. sql.go groups these rows as it groups SQL statements. This file makes an operation "txn" of each
// group, in the form of Jepsen's Kafka workload (see ingest/kafka.go). Rows outside a transaction stay as they are.

import (
	"cmp"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
)

// streamModel is the name of the model whose transactions are sends and polls.
const streamModel = "stream"

// namesOffsets reports whether a commit has a partition or an input, so that it commits a consumer's offsets.
func (r *tableReader) namesOffsets(row *tableRow) bool {
	key, _ := r.get(row, "key") // errors are reported when the call is read
	in, _ := r.get(row, "in")
	return history.WordOf(key.v) != history.WordBlank && history.WordOf(in.v) != history.WordBlank ||
		in.v.Kind() == history.KindObject
}

// joinStreamRows is joinStatements for a stream.
func (r *tableReader) joinStreamRows() error {
	if err := r.findAttempts(); err != nil {
		return err
	}
	h := r.x.H
	joined := &ingest.Intervals{Src: r.src.Source, H: history.NewRaw(len(r.txns.attempts))}
	for _, a := range r.txns.attempts {
		if a.autocommitted {
			r.addAttempt(joined, a, h.Op(a.rows[0]))
			continue
		}
		txn := r.transaction(a)
		var calls, results []history.Value
		for _, i := range a.rows {
			if h.F(i) == "begin" || endsTransaction(h.F(i)) {
				continue
			}
			call, result, err := r.streamStep(i)
			if err = cmp.Or(err, r.checkOutcomeOfRow(i, txn.Outcome)); err != nil {
				return err
			}
			calls = append(calls, call)
			results = append(results, result)
		}
		txn.In = history.Array(calls...)
		if out := history.Array(results...); txn.Outcome == history.OK {
			txn.Out = out
		} else {
			ingest.KafkaHints(&txn, txn.In.Literal(), out.Literal(), txn.Outcome == history.Info)
		}
		r.addAttempt(joined, a, txn)
	}
	r.warnOfMissingCommits()
	r.x = joined
	return nil
}

// streamStep returns the step for row i, as the input and as the output of its transaction have it.
func (r *tableReader) streamStep(i int) (call, result history.Value, err error) {
	h := r.x.H
	op := h.Op(i)
	key := history.ParseLabel(op.Key)
	name := r.src.Names.Resolve(op.F).Name
	verb := history.String(name)
	switch {
	case name == "send" && key != history.Absent && op.In != history.Absent:
		call = history.Array(verb, key, op.In)
		offset := cmp.Or(op.Out.Get("offset"), op.Out)
		if pair, _ := op.Out.Elems(); len(pair) == 2 && pair[1] == op.In {
			offset = pair[0]
		}
		// The result may also be a mere acknowledgement. If the value is among its columns, it may be the value alone.
		word := history.WordOf(offset)
		isValue := op.Out == op.In && len(r.m.columns["out"]) > 1
		if word == history.WordBlank || word.Result() == history.ResultSucceeded && offset.Kind() != history.KindInt &&
			!ingest.StartsWithDigit(offset) || isValue {
			return call, call, nil
		}
		return call, history.Array(verb, key, history.Array(offset, op.In)), nil
	case name == "poll" && history.WordOf(op.In) == history.WordBlank:
		call = history.Array(verb)
		records := op.Out
		switch {
		case op.Outcome != history.OK:
			return call, call, nil
		case key != history.Absent:
			records = ingest.Object(ingest.FName(key), cmp.Or(records, history.Array()))
		case history.WordOf(records) == history.WordBlank:
			records = ingest.Object()
		}
		return call, history.Array(verb, records), nil
	}
	return call, result, r.failAt(h, i, "f", "this %s is inside a transaction, which can hold only sends with a key "+
		"and a value, and polls without an input", op.F)
}
