package draft

// This file asks about operations that the model lacks, and about cells whose meaning the operation leaves open.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/table"
	"pinyon/internal/algo"
	"pinyon/internal/logtext"
	"pinyon/internal/opname"
	"pinyon/internal/phrase"
	"pinyon/internal/redact"
	"pinyon/models"
)

// maxAlike limits the questions about operations, and those about statuses. A column of free text would have thousands.
const maxAlike = 12

// text returns the first filled cell of the columns that a role has in a row, or "".
func (d *Draft) text(r table.SampleRow, role string) string {
	operation := ""
	if role != "f" {
		operation = d.operationOf(r)
	}
	return cmp.Or(algo.Map(d.mapping.Columns(role, operation), r.Text)...)
}

// operationOf returns the name that a row gives its operation, in lower case, or "".
func (d *Draft) operationOf(r table.SampleRow) string {
	if d.mapping.Has("statement") {
		return ""
	}
	return strings.ToLower(d.text(r, "f"))
}

// lacksOperation reports whether a row should name an operation, but does not. An event that ends a call need not.
func (d *Draft) lacksOperation(r table.SampleRow) bool {
	joinedBy := "process"
	if d.mapping.Has("pair") {
		joinedBy = "pair"
	}
	mayEndCall := d.mapping.Has("type") && (!d.mapping.Has(joinedBy) || d.text(r, joinedBy) != "")
	return d.mapping.Has("f") && !mayEndCall && d.operationOf(r) == "" && d.text(r, "fault") == ""
}

// operations returns those of the model, or of all built-in models if none was named. A program need not list any.
func (d *Draft) operations() []models.OpDoc {
	if d.given.Model != nil {
		return d.given.Model.Ops
	}
	return slices.Concat(algo.Map(models.All(), func(e models.Entry) []models.OpDoc { return e.Ops })...)
}

// modelsToName returns the built-in models that have all the operations of the table, if no model was named although some
// operation needs one. The name lpop, for one, does not tell the reader that its cell is a result.
func (d *Draft) modelsToName() []string {
	names := algo.Map(distinct(d.sample.Rows, d.operationOf), d.mapping.Operation)
	names = slices.DeleteFunc(names, func(f string) bool { return f == "" })
	if d.given.Model != nil || !slices.ContainsFunc(names, func(f string) bool { return opname.KindOf(f) == opname.Other }) {
		return nil
	}
	fitting := algo.Filter(models.All(), func(e models.Entry) bool {
		return algo.All(names, func(f string) bool { return indexOf(f, e.Ops) >= 0 })
	})
	return algo.Map(fitting, func(e models.Entry) string { return e.Name })
}

// assumeOperationColumn is for a table in which no name says which column has the operation. If only one open column has
// the name of a known operation, the questions that would follow from that answer are asked now. The column stays a hole.
func (d *Draft) assumeOperationColumn() {
	if candidates := d.columnsWithOperations(); d.isOpen("f") && len(candidates) == 1 {
		d.assumed = "f=" + logtext.Escape(candidates[0])
		d.settle()
	}
}

// columnsWithOperations returns the open columns that have few texts, among them the name of a known operation.
func (d *Draft) columnsWithOperations() []string {
	known := d.operations()
	return algo.Filter(d.openColumns, func(column string) bool {
		texts := distinct(d.rowsThatFill(column), func(r table.SampleRow) string { return strings.ToLower(r.Text(column)) })
		return len(texts) <= maxAlike && slices.ContainsFunc(texts, func(text string) bool { return indexOf(text, known) >= 0 })
	})
}

// indexOf returns the index of the operation that has the name or alias f, or -1.
func indexOf(f string, known []models.OpDoc) int {
	return opname.Find(f, len(known), func(i int) (string, []string) { return known[i].F, known[i].Aliases })
}

// rowsByOperation groups the rows by their operation, and returns the first groups.
func (d *Draft) rowsByOperation() [][]table.SampleRow {
	groups := algo.GroupBy(d.sample.Rows, d.operationOf)
	return groups[:min(len(groups), 2*maxAlike)]
}

// askAboutOperations asks what each unknown operation is called, and where an operation has its input and its output
// if that is open.
func (d *Draft) askAboutOperations() {
	known := d.operations()
	for _, rows := range d.rowsByOperation() {
		recorded := d.operationOf(rows[0])
		f := d.mapping.Operation(recorded)
		at := indexOf(f, known)
		mayBeStatement := table.StatementName(f) != "" && (d.given.Model == nil || d.given.Model.NeverSplit)
		nameless := slices.IndexFunc(rows, d.lacksOperation)
		switch {
		case nameless >= 0 && !d.mapping.Has("skip"):
			d.askWhether("skip", "", "rows without an operation, as on "+d.place(rows[nameless])+
				". Leaving them out also takes --allow lines-skipped. If they are log messages and not responses")
		case f == "":
		case at < 0 && known != nil && !mayBeStatement:
			d.askForName(recorded, rows[0])
		default:
			d.askAboutCells(rows, f, at < 0 && !mayBeStatement)
		}
	}
}

// askForName asks what the model calls an operation.
func (d *Draft) askForName(recorded string, r table.SampleRow) {
	name := escapeName(recorded)
	q := question{hole: "op." + name + "=" + table.Hole}
	d.isTooOpen = true
	if d.given.Model == nil {
		q.about = fmt.Sprintf("an operation on %s that no built-in model has. Give its name there, such as get or put, "+
			"or else drop this hole, and add your own --model or skip=%s", d.place(r), name)
	} else {
		q.about = fmt.Sprintf("an operation on %s, unless you leave it out with skip=%s", d.place(r), name)
		q.answers = algo.Map(d.given.Model.Ops, func(op models.OpDoc) string { return op.F })
	}
	if redact.Recorded(recorded) != recorded {
		q.about = phrase.JoinNonEmpty(" ", "(write the hidden text in place of the stars)", q.about)
	}
	d.ask(q)
}

// askAboutCells asks where the operation f has its input or its output, if the columns that all operations share leave
// that open. rows are those of f. hasUnknownShape says that the model does not describe f.
func (d *Draft) askAboutCells(rows []table.SampleRow, f string, hasUnknownShape bool) {
	recorded := d.operationOf(rows[0])
	name := escapeName(recorded)
	if d.mapping.Has("in."+name) || d.mapping.Has("out."+name) || d.mapping.Has("type") {
		return
	}
	in, out := d.mapping.Columns("in", recorded), d.mapping.Columns("out", recorded)
	isShared := len(in) == 1 && slices.Equal(in, out)
	given := algo.Filter(rows, func(r table.SampleRow) bool { return d.text(r, "in") != "" })
	squeezed := opname.Squeeze(f)
	counts := !hasUnknownShape && (strings.HasPrefix(squeezed, "inc") || strings.HasPrefix(squeezed, "dec"))
	saysAmount, saysReply := strings.HasSuffix(squeezed, "by"), strings.HasSuffix(squeezed, "get")
	mayBeEither := hasUnknownShape && opname.KindOf(f) == opname.Other || table.NeedsOwnCell(f, d.given.Vocabulary)
	switch {
	case counts && !saysReply && len(given) == 0 && !d.wasComplete && d.assumed == "":
		d.ask(question{hole: "in." + name + "=" + table.Hole, about: fmt.Sprintf(
			"the column with the amount of the %s on %s. If each call counts 1, drop this hole", example(recorded), d.place(rows[0]))})
	case len(given) == 0:
	case isShared && (counts && !saysAmount && !saysReply || mayBeEither):
		rest := "." + name + "=" + logtext.Escape(in[0])
		d.ask(question{hole: table.Hole + rest, answers: []string{"in", "out"}, standIn: "in" + rest,
			about: fmt.Sprintf("a cell of %s, as in %s", example(recorded), d.cite(given[0], in[0]))})
	}
}

// askAboutMisses asks about the results of reads that may be a way to say that nothing was found. A column whose role is
// open may have such results too, and to ask now saves the user a command.
func (d *Draft) askAboutMisses() {
	if d.mapping.Has("found") {
		return
	}
	readsFill := func(column string) bool { return slices.ContainsFunc(d.rowsThatFill(column), d.onlyReads) }
	hasResult := func(r table.SampleRow) bool { return d.onlyReads(r) && d.text(r, "out") != "" }
	areResultsElsewhere := !slices.ContainsFunc(d.sample.Rows, hasResult) && slices.ContainsFunc(d.openColumns, readsFill)
	mayBeAnsweredRead := func(r table.SampleRow) bool {
		f, status := d.operationOf(r), d.statusOf(r)
		isAnswered := d.mapping.Meaning(f, status) == "ok" || status == "" && d.hasReturned(r) && d.text(r, "error") == ""
		return isAnswered && (f == "" || d.onlyReads(r))
	}
	reads := algo.Filter(d.sample.Rows, mayBeAnsweredRead)
	mayHaveResults := algo.Filter(d.openColumns, func(column string) bool {
		return slices.ContainsFunc(reads, func(r table.SampleRow) bool { return r.Text(column) != "" && d.mayHaveResult(r) })
	})
	for _, r := range reads {
		f := d.operationOf(r)
		ask := func(result, about string) {
			if d.mapping.Meaning(f, result) != "nil" {
				d.askWhether("nil", logtext.Escape(result), fmt.Sprintf("%s on %s. If it means that there is no value",
					phrase.JoinNonEmpty(" of ", about, example(f)), d.place(r)))
			}
		}
		out := d.mapping.Columns("out", f)
		switch {
		case len(out) == 1 && isWordForNothing(r.Text(out[0])):
			ask(r.Text(out[0]), "a result")
		case len(out) == 1 && r.Cell(out[0]) == history.Absent && f != "" && !areResultsElsewhere:
			ask("", "an empty result")
		case len(out) == 0 || areResultsElsewhere:
			for _, column := range d.openColumns {
				if r.Cell(column) != history.Null && history.IsFiller(r.Text(column)) {
					ask(r.Text(column), "a cell")
				}
			}
			isEmpty := func(column string) bool { return r.Cell(column) == history.Absent }
			if i := slices.IndexFunc(mayHaveResults, isEmpty); i >= 0 && d.mayHaveResult(r) {
				ask("", "an empty cell in the column "+example(mayHaveResults[i]))
			}
		}
	}
}

// mayHaveResult reports whether an answered row is known to be a response. Where rows have a status, only those with
// one are.
func (d *Draft) mayHaveResult(r table.SampleRow) bool {
	f := d.operationOf(r)
	rowsHaveStatus := !slices.Equal(d.mapping.Columns("outcome", f), d.mapping.Columns("error", f))
	return d.statusOf(r) != "" || d.onlyReads(r) && !rowsHaveStatus
}

// isWordForNothing reports whether a result may say that a read found nothing. 404 is more likely to be a value.
func isWordForNothing(result string) bool {
	return history.IsFiller(result) || history.WordOfText(result) == history.WordNotFound && result != "404"
}

// onlyReads reports whether the name of a row's operation says that it returns what it has found.
func (d *Draft) onlyReads(r table.SampleRow) bool {
	f := d.mapping.Operation(d.operationOf(r))
	return opname.KindOf(f).Finds() || f == "select"
}
