package propose

// This file proposes --init for a log that starts with data in the store.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/logtext"
	"pinyon/internal/phrase"
)

// chooseInitialState proposes --init unknown if the log seems to start with data in the store.
func (t *table) chooseInitialState() {
	if t.given.HasInit || t.out.Init != "" {
		return
	}
	rows := where(t.rows, func(r *row) bool { return !r.op.is("skip begin commit rollback control") })
	slices.SortStableFunc(rows, func(a, b *row) int { return cmp.Compare(a.start, b.start) })
	isWritten := map[string]bool{}
	for _, r := range rows {
		isWritten[r.in("key")+"\n"+r.in("in")] = true
	}
	seen := map[string]bool{}
	for i, r := range rows {
		key := r.in("key")
		isFirst := !seen[key]
		seen[key] = true
		needsData := r.op.is("get") && r.in("out") != "" && r.meaning == "ok" && r.in("out") != "0" ||
			r.op.is("replace update cas exists") && r.meaning == "accepted" &&
				(r.in("if") != "0" || r.op.is("replace")) ||
			r.op.is("incr") && r.in("out") != "" && r.in("out") != cmp.Or(r.in("in"), "1")
		if !isFirst || !needsData || r.op.is("cas") && r.in("if") == "" {
			continue
		}
		isCertain := i == 0 && r.op.is("get") && !isWritten[key+"\n"+r.in("out")]
		if isCertain || t.choose("Did the store hold data before the log began?", "yes (--init unknown)", "no") == 0 {
			t.out.Init = "unknown"
			remark(&t.out.Notes, "Line %d finds data that no earlier row wrote. If the store began empty, leave out "+
				"--init.", r.line)
		}
		return
	}
}

// access is a read or a write of one key in a log of transactions.
type access struct {
	row   *row
	key   string
	value history.Value
}

// accesses returns the reads and the writes of a log of transactions, in the order of their calls.
func (t *table) accesses() (list []access) {
	rows := where(t.rows, func(r *row) bool { return !r.op.is("skip begin commit rollback control") })
	slices.SortStableFunc(rows, func(a, b *row) int { return cmp.Compare(a.start, b.start) })
	for _, r := range rows {
		value := r.cells[cmp.Or(r.op.column("out"), r.op.column("in"))]
		if r.op.is("get") && (r.meaning != "ok" || r.in("out") == "") {
			value = history.Null
		}
		switch {
		case r.statement.Verb == logtext.SelectRows:
			reads, _ := t.schema.RowsRead(r.statement, value) // reading the file will report an error
			for _, read := range reads {
				list = append(list, access{row: r, key: read.Key, value: read.Value})
			}
		case r.statement.Each != nil:
			for _, one := range r.statement.Each {
				_, key, _, _ := t.schema.Split(one)
				list = append(list, access{row: r, key: key})
			}
		default:
			list = append(list, access{row: r, key: strings.ReplaceAll(r.in("key"), "\n", "/"), value: value})
		}
	}
	return list
}

// chooseInitialRows gives --init the rows that a log of transactions uses before it has inserted them. Each starts with
// the value that is read first, or else with one that nothing wrote.
func (t *table) chooseInitialRows() error {
	accesses := t.accesses()
	isWritten := map[string]bool{}
	for _, a := range accesses {
		isWritten[a.key+"\n"+logtext.Printed(textOf(a.value))] = isWritten[a.key+"\n"+logtext.Printed(textOf(a.value))] ||
			!a.row.op.is("get")
	}
	isNew := func(a access) bool { return !isWritten[a.key+"\n"+logtext.Printed(textOf(a.value))] }
	var initial []history.Member
	seen := map[string]bool{}
	isCertain := false
	for i, a := range accesses {
		isFirst := !seen[a.key]
		seen[a.key] = true
		finds := a.row.op.is("update delete cas") && a.row.meaning == "accepted" || a.row.op.is("add") && t.isSQL
		switch {
		case !isFirst, a.row.op.is("get") && a.value == history.Null, !a.row.op.is("get") && !finds, t.given.HasInit:
			continue
		case a.row.op.is("add"):
			return fmt.Errorf("the log does not show what %s held before line %d; give it with --init", a.key,
				a.row.line)
		case finds:
			at := slices.IndexFunc(accesses, func(b access) bool {
				return b.key == a.key && isNew(b) &&
					b.value != history.Null
			})
			if a.value = history.String("unread"); at >= 0 {
				a.value = accesses[at].value
			}
		}
		if text := logtext.Printed(textOf(a.value)); t.isSQL && isNumber(text) {
			a.value, _ = history.Number(text)
		}
		isCertain = isCertain || i == 0 && isNew(a)
		initial = append(initial, history.Member{Key: history.String(a.key), Value: a.value})
	}
	if initial == nil {
		return nil
	}
	rows, _ := history.Object(initial...)
	yes := "yes (--init " + phrase.ShellWord(rows.Text()) + ")"
	if isCertain || t.choose("Did the store hold data before the log began?", yes, "no") == 0 {
		t.out.Init = rows.Text()
		remark(&t.out.Notes, "The log uses rows that it has not written, so --init has the values that it reads first.")
	}
	return nil
}
