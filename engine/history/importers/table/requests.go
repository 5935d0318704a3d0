package table

// This file applies request= of a mapping, which says where the operations have their request ids.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/algo"
)

// requestID returns the id that consists of parts. It returns Absent if one is missing, because the rest, such as the
// name of a client, would be shared by different requests.
func requestID(parts []history.Value) history.Value {
	isMissing := func(v history.Value) bool { return ingest.OrNull(v) == history.Null || v == history.String("") }
	if slices.ContainsFunc(parts, isMissing) {
		return history.Absent
	}
	return oneOrList(parts)
}

// readRequest gives op the request id of its row, if there is one.
func (r *tableReader) readRequest(row *tableRow, op *ingest.RawOp) error {
	if r.m.request == nil {
		return nil
	}
	if r.txns != nil {
		return r.fail(cell{line: int(row.line)}, "request", "the rows are statements of transactions, whose retries "+
			"cannot be joined; write one row for each attempt of a whole transaction")
	}
	id, err := r.get(row, "request")
	if part := partOfID(id); part != history.Absent {
		op.Hints = ingest.SetHint(op.Hints, history.RequestHint, part)
	}
	return err
}

// partOfID returns a cell as a request id or a part of one, or Absent if it is blank.
func partOfID(c cell) history.Value {
	if c.v.Kind() == history.KindDecimal || c.process() == history.Absent { // 3.1 and 3.10 are different ids
		return c.process()
	}
	return c.v
}

// takeRequestsFromFields makes request ids of the named fields, for a format that has no columns. It reports whether
// any operation has them all.
func takeRequestsFromFields(h *history.Raw, fields []column) (found bool) {
	for i := range h.Len() {
		parts := algo.Map(fields, func(field column) history.Value { return partOfRequest(h, i, field.text) })
		if id := requestID(parts); id != history.Absent {
			h.SetRequest(i, id)
			found = true
		}
	}
	return found
}

// partOfRequest returns the hint of operation i with this name, or else its client or its own request id.
func partOfRequest(h *history.Raw, i int, name string) history.Value {
	_, _, hints := h.Details(i)
	if at := slices.IndexFunc(hints, func(hint history.Hint) bool { return hint.Name == name }); at >= 0 {
		return hints[at].Value
	}
	switch name {
	case "client":
		return h.ClientOf(h.Process(i))
	case "request":
		return h.Request(i)
	}
	return history.Absent
}
