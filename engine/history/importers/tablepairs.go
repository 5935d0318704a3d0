package importers

// Some logs have one row for a request and another for its response. With pair= in the mapping, this file joins the two
// into one row, so that everything else in the mapping works as it does for one row per operation.

import (
	"slices"

	"pinyon/engine/history"
)

// answerPrefix starts the path of a column of the response, as in answer.status.
const answerPrefix = "answer"

// rows calls visit with each row of the table, or with each request if the mapping has pair=.
func (r *tableReader) rows(visit func(*tableRow) error) error {
	if r.m.columns["pair"] == nil {
		return r.src.rows(r.checkNames, visit)
	}
	var requests []*tableRow
	waiting := map[history.Value]*tableRow{}
	err := r.src.rows(r.checkNames, func(reused *tableRow) error {
		row := *reused
		row.cells = slices.Clone(row.cells)
		row.fields = slices.Clone(row.fields)
		id, err := r.get(&row, "pair")
		if err != nil {
			return err
		}
		direction, err := r.get(&row, "direction")
		switch {
		case err != nil:
			return err
		case id.v == history.Absent:
			return r.fail(id, "pair", "the row has nothing by which to pair a request with its response")
		case r.m.word(direction.text, "start") != "":
			requests = append(requests, &row)
			waiting[id.v] = &row
		case waiting[id.v] == nil:
			return r.fail(id, "pair", "no request awaits this response; if the row is a request, add its type to start=")
		default:
			waiting[id.v].answer = &row
			delete(waiting, id.v)
		}
		return nil
	})
	for i := 0; err == nil && i < len(requests); i++ {
		err = visit(requests[i])
	}
	return err
}

// ofAnswer returns the column of the response that c names, if c starts with answerPrefix.
func (c column) ofAnswer() (column, bool) {
	if len(c.parts) < 2 || c.parts[0] != answerPrefix {
		return c, false
	}
	return column{text: c.text[len(answerPrefix)+1:], parts: c.parts[1:]}, true
}
