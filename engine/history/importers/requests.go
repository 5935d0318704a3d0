package importers

// This file applies request= of a mapping, which says where the operations have their request ids.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// requestID returns the id that consists of parts. It returns Absent if one is missing, because the rest, such as the
// name of a client, would be shared by different requests.
func requestID(parts []history.Value) history.Value {
	isMissing := func(v history.Value) bool { return orNull(v) == history.Null || v == history.String("") }
	switch {
	case slices.ContainsFunc(parts, isMissing):
		return history.Absent
	case len(parts) == 1:
		return parts[0]
	}
	return history.Array(parts...)
}

// readRequest gives op the request id of its row, if there is one.
func (r *tableReader) readRequest(row *tableRow, op *rawOp) error {
	if r.m.request == nil {
		return nil
	}
	if r.txns != nil {
		return r.fail(cell{line: int(row.line)}, "request", "the rows are statements of transactions, whose retries "+
			"cannot be joined; write one row for each attempt of a whole transaction")
	}
	var parts []history.Value
	for _, part := range r.m.request {
		c, err := r.combine(row, "request", []column{part})
		if err != nil {
			return err
		}
		if looksNull(c) {
			c.v = history.Null
		}
		if c.v.Kind() == history.KindDecimal { // 3.1 and 3.10 are different ids
			c.v = history.String(c.text)
		}
		parts = append(parts, c.v)
	}
	if id := requestID(parts); id != history.Absent {
		op.Hints = setHint(op.Hints, history.RequestHint, id)
	}
	return nil
}

// takeRequestsFromHints makes request ids of the hints that fields names, for a format that has no columns.
func takeRequestsFromHints(h *history.Raw, fields []column) {
	for i := range h.Len() {
		_, _, hints := h.Details(i)
		parts := algo.Map(fields, func(field column) history.Value {
			if at := slices.IndexFunc(hints, func(hint history.Hint) bool { return hint.Name == field.text }); at >= 0 {
				return hints[at].Value
			}
			return history.Absent
		})
		if id := requestID(parts); id != history.Absent {
			h.SetRequest(i, id)
		}
	}
}
