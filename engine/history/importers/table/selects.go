package table

// In a log of statements, a select must return a value in the form in which it was written. If the log has the two
// in different forms, every read would be reported as a value that nobody wrote. This file refuses the forms that
// client programs commonly log, and says how to map them.

import (
	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/lazyregexp"
)

// arithmetic matches the new value of a relative update, such as "balance + 5".
var arithmetic = lazyregexp.New(`^[A-Za-z_]\w*( ?\+ ?| - )\d+$`)

// loggedWrites summarizes the writing statements of a log. The int fields are indexes of rows, or -1 if there is
// no such row.
type loggedWrites struct {
	// scalars and lists say that some statement writes a value that is not a list, or that is one.
	scalars, lists bool
	accumulates    bool // some statement appends or adds, so that selects return more than was written
	pairUpdate     int  // the first update whose input has several columns
	// noRowPairUpdate is the first update with several input columns that changed no row. It would be checked as
	// finding its row missing, although one of the columns may be a condition.
	noRowPairUpdate int
	relativeUpdate  int // the first update whose input is arithmetic
}

// surveyWrites summarizes the writes of h. It ignores updates that the user has declared to be plain, with
// op.update=update.
func (r *tableReader) surveyWrites(h *history.Raw) loggedWrites {
	w := loggedWrites{pairUpdate: -1, noRowPairUpdate: -1, relativeUpdate: -1}
	severalColumns := len(r.m.columns["in"]) > 1
	for i := range h.Len() {
		f := h.F(i)
		w.accumulates = w.accumulates || f == "append" || f == "add"
		if !writesValue(f) {
			continue
		}
		value := h.In(i)
		isList := value.Kind() == history.KindArray
		w.lists = w.lists || isList
		w.scalars = w.scalars || !isList
		if f != "update" && f != "update-if" || r.m.declaresPlain(f) {
			continue
		}
		if isList && severalColumns && w.pairUpdate < 0 {
			w.pairUpdate = i
		}
		if isList && severalColumns && w.noRowPairUpdate < 0 && f == "update" && saysNoRow(h.Out(i)) {
			w.noRowPairUpdate = i
		}
		if text, _ := value.Str(); w.relativeUpdate < 0 && text != "" && arithmetic().MatchString(text) {
			w.relativeUpdate = i
		}
	}
	return w
}

// writesValue reports whether the input of the statement f is the new value of its row.
func writesValue(f string) bool {
	return f == "insert" || f == "write" || f == "update" || f == "update-if"
}

// isSelectOfKey reports whether row i is a select of one key that returned a value. A key that is an object stands
// for a range of keys.
func isSelectOfKey(h *history.Raw, i int) bool {
	return h.F(i) == "read" && ingest.OrNull(h.Out(i)) != history.Null &&
		h.Key(i) != "" && history.ParseLabel(h.Key(i)).Kind() != history.KindObject
}

// checkSelects refuses a log whose selects cannot be compared with its writes.
func (r *tableReader) checkSelects(h *history.Raw) error {
	w := r.surveyWrites(h)
	versioned := r.versionAt["in"] >= 0
	for i := range h.Len() {
		switch {
		case versioned && h.F(i) == "cas":
			return r.failAt(h, i, "in", "a cas compares values, but one of its two columns is named for a version. %s",
				versionAdvice)
		// Only a select is checked, and only if no statement can have made the value a list.
		case h.F(i) != "read" || !w.scalars || w.lists || w.accumulates:
		case h.Out(i).Kind() == history.KindArray && isSelectOfKey(h, i):
			return r.failAt(h, i, "out", "this select of one key returned the list %s, but no statement writes a list; "+
				"log only the value, and add nil=[] to the mapping if an empty list means that there was no row",
				ingest.OrNone(h.Out(i).Text()))
		}
	}
	if w.pairUpdate < 0 && w.relativeUpdate < 0 {
		return nil
	}
	return r.checkUpdateInputs(h, w)
}

// checkUpdateInputs refuses updates whose input is evidently not the value that they wrote.
func (r *tableReader) checkUpdateInputs(h *history.Raw, w loggedWrites) error {
	written := map[history.Value]bool{}
	for i := range h.Len() {
		if writesValue(h.F(i)) {
			written[h.In(i)] = true
		}
	}
	versioned := r.versionAt["in"] >= 0
	columnsAreValue := false // some select returned all the columns of a write
	for i := range h.Len() {
		if !isSelectOfKey(h, i) {
			continue
		}
		result := h.Out(i)
		isList := result.Kind() == history.KindArray
		switch {
		case written[result]:
			columnsAreValue = columnsAreValue || isList
		case w.pairUpdate >= 0 && (!isList || versioned):
			return r.unclearPair(h, w.pairUpdate)
		case w.relativeUpdate >= 0 && result.Kind() == history.KindInt:
			return r.failAt(h, w.relativeUpdate, "in", "this update would be checked as writing the text %s; log the "+
				"value that it wrote, or log the amount in a statement named add and use --model txn-counter",
				h.In(w.relativeUpdate).Text())
		}
	}
	if w.noRowPairUpdate >= 0 && !columnsAreValue {
		return r.unclearPair(h, w.noRowPairUpdate)
	}
	return nil
}

// unclearPair returns the error for the update in row i, whose input columns may be one value, or a value and a
// condition.
func (r *tableReader) unclearPair(h *history.Raw, i int) error {
	return r.failAt(h, i, "in", "this update has the input %s from several columns, but the selects do not show "+
		"that it wrote them as one value. %s. If they are all part of the value, add op.%s=%s",
		ingest.OrNone(h.In(i).Text()), versionAdvice, h.F(i), h.F(i))
}

// failAt returns an error about the row from which operation i of h was read. name is the mapping's name for the
// column at fault.
func (r *tableReader) failAt(h *history.Raw, i int, name, format string, args ...any) error {
	return r.fail(cell{line: int(h.Origins[i].Line)}, name, format, args...)
}
