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

// besidePrefix starts the name under which table.taken has a field beside the rows.
const besidePrefix = "(beside) "

// initialBesideRows returns the field beside the rows that states the initial value. Its name is "" if there is none.
func (t *table) initialBesideRows() logtext.Part {
	at := slices.IndexFunc(t.beside, func(part logtext.Part) bool { return named(part.Name, "init initial") })
	if at < 0 {
		return logtext.Part{}
	}
	return t.beside[at]
}

// isEmpty reports whether a value stands for no data, which is how every model starts by default.
func isEmpty(v history.Value) bool { return !(&row{cells: map[string]history.Value{"": v}}).has("") }

// takeInitialBesideRows proposes the initial value that the JSON object around the rows states, if it is one value for
// all keys or an object with a value for each. It reports whether it did so.
func (t *table) takeInitialBesideRows() bool {
	initial := t.initialBesideRows()
	namesKey := func(r *row) bool { return initial.Value.Get(r.in("key")) != history.Absent }
	isUnderstood := !logtext.IsContainer(initial.Value) || isEmpty(initial.Value) ||
		slices.ContainsFunc(t.rows, namesKey)
	if initial.Name == "" || t.given.HasInit || !isUnderstood {
		return false
	}
	t.taken[besidePrefix+initial.Name] = true
	remark(&t.out.Notes, "%s is taken as the initial value.", initial.Name)
	if !isEmpty(initial.Value) {
		t.out.Init = initial.Value.Text()
	}
	return true
}

// accountForInitial asks for --init if the log states an initial value that the draft has not taken.
func (t *table) accountForInitial() error {
	initial := t.initialBesideRows()
	if initial.Name == "" || t.given.HasInit || isEmpty(initial.Value) || t.taken[besidePrefix+initial.Name] {
		return nil
	}
	return fmt.Errorf("it cannot tell how %s describes the initial value; give that as JSON with --init VALUE, as "+
		"`pinyon models %s` describes", initial.Name, t.out.Model)
}

// chooseInitialState proposes --init if the log seems to start with data in the store.
func (t *table) chooseInitialState() {
	if t.takeInitialBesideRows() || t.given.HasInit || t.out.Init != "" {
		return
	}
	rows := where(t.rows, func(r *row) bool { return !r.op.is("skip begin commit rollback control") })
	slices.SortStableFunc(rows, func(a, b *row) int { return cmp.Compare(a.start, b.start) })
	seen := map[string]bool{}
	for _, r := range rows {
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
		if t.choose("Did the store hold data before the log began?", "yes (--init unknown)", "no (--init null)") == 0 {
			t.out.Init = "unknown"
			remark(&t.out.Notes, "Line %d finds data that no earlier row wrote. If the store began empty, leave out "+
				"--init.", r.line)
		}
		return
	}
	t.chooseDefaultValue(rows)
}

// chooseDefaultValue asks whether every key began with a value that some read returns. That may be 0, a number that
// nobody wrote, or any such value that is read before a write of its key has ended. rows are in the order of their
// calls.
func (t *table) chooseDefaultValue(rows []*row) {
	writtenAt := map[string]int64{} // by key: when its first write ended
	reads := where(rows, func(r *row) bool {
		end, isWritten := writtenAt[r.in("key")]
		if r.op.is(storingVerbs) && r.returned && (!isWritten || r.end < end) {
			writtenAt[r.in("key")] = r.end
		}
		value := r.in("out")
		mayBeInitial := value == "0" || !t.written[value] && (isNumber(value) || !isWritten || r.start <= end)
		return r.op.is("get") && r.meaning == "ok" && value != "" && mayBeInitial
	})
	if len(reads) == 0 || t.has(countingVerbs+" append") {
		return
	}
	first := reads[0]
	value := first.cells[first.op.column("out")].Text()
	answers := []string{"no (--init null)", "yes (--init " + phrase.ShellWord(value) + ")"}
	if t.choose(fmt.Sprintf("Did every key begin with the value %s?", value), answers...) == 1 {
		t.out.Init = value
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
	if t.takeInitialBesideRows() {
		return nil
	}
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
	if isCertain || t.choose("Did the store hold data before the log began?", yes, "no (--init null)") == 0 {
		t.out.Init = rows.Text()
		remark(&t.out.Notes, "The log uses rows that it has not written, so --init has the values that it reads first.")
	}
	return nil
}
