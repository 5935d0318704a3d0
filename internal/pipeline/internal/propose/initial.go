package propose

// This file proposes --init for a log that may start with data in the store.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/reading"
)

// besidePrefix starts the name under which table.taken has a field beside the rows.
const besidePrefix = "(beside) "

// chooseInitialValue sets --init to what the JSON object around the rows states. If that states nothing, and the log
// may start with data, the initial value is a question.
func (t *table) chooseInitialValue() error {
	if t.given.HasInit {
		return nil
	}
	for _, field := range t.beside {
		if named(field.Name, "init initial") {
			return t.takeInitialValue(field)
		}
	}
	if t.family != keyValues && t.family != transactions {
		return nil
	}
	first := t.firstUseOfData()
	if t.family == transactions && first != nil { // their models cannot start from an unknown state
		return fmt.Errorf("line %v may find data from before the log. If the store began empty, add --init null. "+
			"Otherwise add --init VALUE, with a JSON object that has the value of each key, such as %s", first.line,
			strings.ReplaceAll(first.in("key"), "\n", "/"))
	}
	values := []string{"null"}
	if r := t.readOfDefault(); r != nil {
		values = append(values, r.cells[r.op.column("out")].Text())
		// If every answer gives a violation, the one under null would be about this read.
		if r == first {
			slices.Reverse(values)
		}
	}
	if first != nil {
		values = append(values, "unknown")
	}
	if value := t.chooseFlag("What did each key hold before the log began?", "--init", values...); value != "null" {
		t.out.Init = value
	}
	return nil
}

// takeInitialValue proposes the value of a field beside the rows, if it is one value for all keys or an object with a
// value for each. Otherwise it asks for --init.
func (t *table) takeInitialValue(field reading.Part) error {
	isEmpty := !(&row{cells: map[string]history.Value{"": field.Value}}).has("")
	namesKey := func(r *row) bool { return field.Value.Get(r.in("key")) != history.Absent }
	isUnderstood := !reading.IsCompound(field.Value) || slices.ContainsFunc(t.rows, namesKey)
	if !isEmpty && (!isUnderstood || t.family != keyValues && t.family != transactions) {
		return fmt.Errorf("it cannot tell how %s describes the initial value; give that as JSON with --init VALUE, as "+
			"`pinyon models %s` describes", field.Name, t.out.Model)
	}
	t.taken[besidePrefix+field.Name] = true
	remark(&t.out.Notes, "%s is taken as the initial value.", field.Name)
	if !isEmpty {
		t.out.Init = field.Value.Text()
	}
	return nil
}

// readOfDefault returns a read of a value with which every key may have begun: 0, or one that nobody wrote.
func (t *table) readOfDefault() *row {
	for _, r := range t.rowsOf("get") {
		value := r.in("out")
		isUnwritten := !t.written[value] && !t.has(countingVerbs+" add append") && !t.isSQL
		if r.meaning == "ok" && (value == "0" || value != "" && isUnwritten) {
			return r
		}
	}
	return nil
}

// firstUseOfData returns a row that is the first of its key, and that may have found data there.
func (t *table) firstUseOfData() *row {
	rows := algo.Filter(t.rows, func(r *row) bool {
		return !r.op.is("skip") && !t.isControl(r.op) && r.meaning != "fail" && r.meaning != "info"
	})
	slices.SortStableFunc(rows, func(a, b *row) int { return cmp.Compare(a.start, b.start) })
	// A statement on several rows does not show its keys, so one that inserts may have inserted any.
	if t.spansRows && len(rows) > 0 && rows[0].op.is("insert") {
		return nil
	}
	isSeen := map[string]bool{}
	for _, r := range rows {
		findsNothing := r.meaning == "missing" || r.op.is("get") && r.in("out") == "" ||
			r.op.is("put-if-absent insert") && r.meaning != "refused"
		needsNothing := r.op.is("put") && r.in("if") == "" ||
			t.family == transactions && r.op.is("add append") && !t.isSQL
		if !isSeen[r.in("key")] && !findsNothing && !needsNothing {
			return r
		}
		isSeen[r.in("key")] = true
	}
	return nil
}
