package draft

// This file fills in the statuses whose words say what they mean. It asks about the other statuses, about operations that
// the model lacks, and about cells whose meaning the operation leaves open.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/internal/algo"
	"pinyon/internal/logtext"
	"pinyon/internal/opname"
	"pinyon/internal/phrase"
	"pinyon/models"
)

// maxAlike limits the questions about operations, and those about statuses. A column of free text would have thousands.
const maxAlike = 12

// text returns the first filled cell of the columns that a role has in a row, or "".
func (d *Draft) text(r importers.SampleRow, role string) string {
	operation := ""
	if role != "f" {
		operation = d.operationOf(r)
	}
	return cmp.Or(algo.Map(d.mapping.Columns(role, operation), r.Text)...)
}

// operationOf returns the name that a row gives its operation, in lower case, or "".
func (d *Draft) operationOf(r importers.SampleRow) string {
	if d.mapping.Has("statement") {
		return ""
	}
	return strings.ToLower(d.text(r, "f"))
}

// lacksOperation reports whether a row should name an operation, but does not. An event that ends a call need not.
func (d *Draft) lacksOperation(r importers.SampleRow) bool {
	return d.mapping.Has("f") && !d.mapping.Has("type") && d.operationOf(r) == ""
}

// operations returns those of the model, or of all built-in models if none was named. A program need not list any.
func (d *Draft) operations() []models.OpDoc {
	if d.given.Model != nil {
		return d.given.Model.Ops
	}
	return slices.Concat(algo.Map(models.All(), func(e models.Entry) []models.OpDoc { return e.Ops })...)
}

// askAboutOperations asks what each unknown operation is called, and where an operation has its input and its output
// if that is open.
func (d *Draft) askAboutOperations() {
	known := d.operations()
	byName := algo.GroupBy(d.sample.Rows, d.operationOf)
	for _, rows := range byName[:min(len(byName), 2*maxAlike)] {
		recorded := d.operationOf(rows[0])
		f := d.mapping.Operation(recorded)
		at := opname.Find(f, len(known), func(i int) (string, []string) { return known[i].F, known[i].Aliases })
		mayBeStatement := importers.StatementName(f) != "" && (d.given.Model == nil || d.given.Model.NeverSplit)
		switch {
		case d.lacksOperation(rows[0]) && !d.mapping.Has("skip"):
			d.ask(question{hole: "skip" + importers.Hole + "=", standIn: "skip=", about: "rows without an operation, as on " +
				d.place(rows[0]) + ". If they are only messages, delete this ?, and add --allow lines-skipped"})
		case f == "":
		case at < 0 && known != nil && !mayBeStatement:
			d.askForName(recorded, rows[0])
		default:
			d.askAboutCells(rows, f, at < 0 && !mayBeStatement)
		}
	}
}

// askForName asks what the model calls an operation.
func (d *Draft) askForName(recorded string, r importers.SampleRow) {
	name := logtext.Escape(recorded)
	q := question{hole: "op." + name + "=" + importers.Hole, standIn: "skip=" + name}
	if d.given.Model == nil {
		q.about = fmt.Sprintf("an operation on %s that no built-in model has. Give its name there, such as get or put, "+
			"or else drop this hole, and add your own --model or skip=%s", d.place(r), name)
	} else {
		q.about = fmt.Sprintf("an operation on %s, unless you leave it out with skip=%s", d.place(r), name)
		q.answers = algo.Map(d.given.Model.Ops, func(op models.OpDoc) string { return op.F })
	}
	d.ask(q)
}

// askAboutCells asks where the operation f has its input or its output, if the columns that all operations share leave
// that open. rows are those of f. hasUnknownShape says that the model does not describe f.
func (d *Draft) askAboutCells(rows []importers.SampleRow, f string, hasUnknownShape bool) {
	recorded := d.operationOf(rows[0])
	name := logtext.Escape(recorded)
	if d.mapping.Has("in."+name) || d.mapping.Has("out."+name) || d.mapping.Has("type") {
		return
	}
	in, out := d.mapping.Columns("in", recorded), d.mapping.Columns("out", recorded)
	isShared := len(in) == 1 && slices.Equal(in, out)
	given := algo.Filter(rows, func(r importers.SampleRow) bool { return d.text(r, "in") != "" })
	squeezed := opname.Squeeze(f)
	counts := !hasUnknownShape && (strings.HasPrefix(squeezed, "inc") || strings.HasPrefix(squeezed, "dec"))
	saysAmount, saysReply := strings.HasSuffix(squeezed, "by"), strings.HasSuffix(squeezed, "get")
	finds := opname.KindOf(f).Finds()
	switch {
	case counts && !saysReply && len(given) == 0:
		d.ask(question{hole: "in." + name + "=" + importers.Hole, about: fmt.Sprintf(
			"the column with the amount of the %s on %s. If each call counts 1, drop this hole", recorded, d.place(rows[0]))})
	case len(given) == 0:
	case isShared && (counts && !saysAmount && !saysReply || hasUnknownShape && opname.KindOf(f) == opname.Other):
		rest := "." + name + "=" + logtext.Escape(in[0])
		d.ask(question{hole: importers.Hole + rest, answers: []string{"in", "out"}, standIn: "in" + rest,
			about: fmt.Sprintf("a cell of %s, as in %s", example(recorded), d.cite(given[0], in[0]))})
	case !isShared && finds && !hasUnknownShape && out != nil:
		d.ask(question{hole: "out." + name + "=" + importers.Hole, answers: slices.Concat(in, out), about: fmt.Sprintf(
			"the column with the result of %s, which also has %s", recorded, d.cite(given[0], in[0]))})
	}
}

// statusOf returns the status of a row, or the type of an event.
func (d *Draft) statusOf(r importers.SampleRow) string {
	return cmp.Or(d.text(r, "outcome"), d.text(r, "type"), d.text(r, "direction"))
}

// meaningOf returns the name under which a status belongs in the mapping, or "" if its word does not say. An error may
// or may not have had an effect.
func meaningOf(status string) string {
	word := history.WordOfText(status)
	switch lower := strings.ToLower(status); {
	case word == history.WordSuccess, lower == "true":
		return "ok"
	case word == history.WordTimeout:
		return "info"
	case lower == "fail":
		return "fail"
	}
	return importers.DefaultEvent(status)
}

// askAboutStatuses lists the statuses that say what they mean, and asks about the others.
func (d *Draft) askAboutStatuses() {
	d.takeErrorsAsStatuses()
	answers := []string{"ok", "refused", "missing", "fail", "info"}
	if d.mapping.Has("type") {
		answers = slices.Concat([]string{"start", "end"}, answers)
	}
	filled := map[string][]string{}
	asked := len(d.questions)
	for _, r := range d.sample.Rows {
		status := d.statusOf(r)
		f := d.operationOf(r)
		word := logtext.Escape(status)
		switch meaning := meaningOf(status); {
		case status == "", d.lacksOperation(r), d.mapping.Meaning(f, status) != "", f != "" && d.mapping.Operation(f) == "":
		case meaning != "":
			filled[meaning] = algo.AppendNew(filled[meaning], word)
		case len(d.questions) < asked+maxAlike:
			d.ask(question{hole: importers.Hole + "=" + word, answers: answers, standIn: "info=" + word,
				about: phrase.JoinNonEmpty(" of ", "a status", example(f)) + " on " + d.place(r)})
		case !slices.ContainsFunc(d.questions, func(q question) bool { return q.hole == importers.Hole+"="+word }):
			d.ask(question{hole: importers.Hole + "=*", answers: []string{"fail", "info"}, standIn: "info=*",
				about: "all further statuses, such as " + example(status) + " on " + d.place(r)})
		}
	}
	for _, meaning := range []string{"start", "end", "ok", "fail", "info"} {
		if words := filled[meaning]; words != nil {
			d.settle(meaning + "=" + strings.Join(words, "|"))
		}
	}
}

// takeErrorsAsStatuses lets the error of a row be its status, if some row has an error and no status. That row would
// count as a success. A column that the user has named for the outcome stays as it is.
func (d *Draft) takeErrorsAsStatuses() {
	lacksStatus := func(r importers.SampleRow) bool { return d.text(r, "error") != "" && d.statusOf(r) == "" }
	stated, _ := d.given.Mapping()
	if stated.Has("outcome") || d.mapping.Has("type") || !slices.ContainsFunc(d.sample.Rows, lacksStatus) {
		return
	}
	columns := slices.Concat(d.mapping.Columns("outcome", ""), d.mapping.Columns("error", ""))
	d.parts = slices.DeleteFunc(d.parts, func(part string) bool { return strings.HasPrefix(part, "outcome=") })
	d.assign("outcome", columns...)
}

// askAboutMisses asks about the results of reads that may be a way to say that nothing was found.
func (d *Draft) askAboutMisses() {
	for _, r := range d.sample.Rows {
		f := d.operationOf(r)
		out := d.mapping.Columns("out", f)
		status := d.statusOf(r)
		hasReturned := d.text(r, "return")+d.text(r, "took") != "" || d.mapping.Columns("return", "") == nil
		isAnswered := d.mapping.Meaning(f, status) == "ok" || status == "" && hasReturned
		if len(out) != 1 || !isAnswered || !opname.KindOf(d.mapping.Operation(f)).Finds() || d.mapping.Has("found") {
			continue
		}
		result := r.Text(out[0])
		word := history.WordOfText(result)
		isNoValue := r.Cell(out[0]) == history.Absent || word == history.WordNull || word == history.WordNotFound && result != "404"
		if isNoValue && d.mapping.Meaning(f, result) != "nil" {
			about := "a result"
			if result == "" {
				about = "an empty result"
			}
			d.ask(question{hole: importers.Hole + "=" + logtext.Escape(result), standIn: "nil=" + logtext.Escape(result),
				about: fmt.Sprintf("%s of %s on %s: nil if it means that nothing was found, or else drop this hole",
					about, example(f), d.place(r))})
		}
	}
}
