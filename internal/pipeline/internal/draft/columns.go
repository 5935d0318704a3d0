package draft

// This file gives a role to each column whose name says it, and asks about the others.

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/table"
	"pinyon/internal/algo"
	"pinyon/internal/logtext"
	"pinyon/internal/phrase"
)

// isInside reports whether a name is a path into the column outer. It is none if it only looks so, as a header may.
func (d *Draft) isInside(name, outer string) bool {
	hasObject := func(r table.SampleRow) bool { return r.Cell(outer).Kind() == history.KindObject }
	return strings.HasPrefix(name, outer+".") && (!d.Has(name) || slices.ContainsFunc(d.sample.Rows, hasObject))
}

// standsForItself reports whether a column is taken as a whole. Otherwise it is an object, whose fields stand for it.
// A value is always whole, but a request may hold the operation and its key too, and a response its status.
func (d *Draft) standsForItself(column string) bool {
	fields := algo.Filter(d.sample.Columns, func(field string) bool { return d.isInside(field, column) })
	role := logtext.RoleOf(column)
	describesCall := func(field string) bool {
		own := logtext.RoleOf(field)
		isStatus := role == "out" && own == "outcome" && !d.isFieldOfInput(logtext.FieldOf(field))
		return slices.Contains([]string{"f", "key", "value"}, own) || isStatus
	}
	return len(fields) == 0 || len(fields) > table.ManyFields || role == "value" ||
		role != "" && !slices.ContainsFunc(fields, describesCall)
}

// isFieldOfInput reports whether the inputs have a field of this name. In an output, it is then part of the stored data.
func (d *Draft) isFieldOfInput(name string) bool {
	return slices.ContainsFunc(d.sample.Columns, func(column string) bool {
		return slices.Contains([]string{"in", "value"}, logtext.RoleOf(column)) && d.Has(column+"."+name)
	})
}

// unnamedColumns returns the columns that the user has not named, at least not for all operations that fill them.
func (d *Draft) unnamedColumns() (columns []string) {
	named := d.mapping.NamedColumns("")
	for _, rows := range d.rowsByOperation() {
		own := d.mapping.NamedColumns(d.operationOf(rows[0]))
		named = slices.DeleteFunc(named, func(column string) bool {
			fills := func(r table.SampleRow) bool { return r.Text(column) != "" }
			return !slices.Contains(own, column) && slices.ContainsFunc(rows, fills)
		})
	}
	var whole []string
	for _, column := range d.sample.Columns {
		contains := func(outer string) bool { return d.isInside(column, outer) }
		isEntered := slices.ContainsFunc(named, func(path string) bool { return d.isInside(path, column) })
		isScalar := func(r table.SampleRow) bool { return r.Cell(column).Kind() != history.KindObject }
		switch {
		case slices.Contains(named, column), slices.ContainsFunc(named, contains), isEntered:
		case slices.ContainsFunc(whole, contains):
		case d.standsForItself(column):
			whole = append(whole, column)
			columns = append(columns, column)
		case slices.ContainsFunc(d.rowsThatFill(column), isScalar):
			columns = append(columns, column)
		}
	}
	return columns
}

func (d *Draft) rowsThatFill(column string) []table.SampleRow {
	return algo.Filter(d.sample.Rows, func(r table.SampleRow) bool { return r.Text(column) != "" })
}

// isOpen reports whether no column has a role yet, and one may still get it.
func (d *Draft) isOpen(role string) bool {
	has := d.mapping.Has
	hasTwoTimes := algo.Count([]string{"invoke", "return", "took"}, has) == 2
	switch role {
	case "f", "key", "in":
		return !has(role) && !has("statement")
	case "invoke", "return", "took":
		return !has(role) && !hasTwoTimes && (!has("type") || has("pair"))
	case "type", "time", "pair":
		return !has(role) && !hasTwoTimes
	case "txn":
		isStatement := func(r table.SampleRow) bool {
			return slices.Contains([]string{"begin", "commit"}, d.operationOf(r))
		}
		return !has(role) && (!has("f") || slices.ContainsFunc(d.sample.Rows, isStatement))
	}
	return !has(role)
}

// assignColumns gives a role to each column whose name says it, unless another column has such a name too. It returns
// the columns that are left.
func (d *Draft) assignColumns() (left []string) {
	left = d.unnamedColumns()
	take := func(name, column string) {
		d.assign(name, column)
		left = d.unnamedColumns()
	}
	// If reads fill a column called value, then one called result may be their status.
	hasValueOfRead := func(column string) bool {
		return logtext.RoleOf(column) == "value" && slices.ContainsFunc(d.rowsThatFill(column), d.onlyReads)
	}
	for _, r := range logtext.Roles {
		if r.Role == "out" && slices.ContainsFunc(left, hasValueOfRead) {
			continue
		}
		named := algo.Filter(left, func(column string) bool { return logtext.RoleOf(column) == r.Role })
		uses := []string{r.Role}
		if r.Role == "value" {
			uses = []string{"in", "out"}
		}
		for _, role := range algo.Filter(uses, d.isOpen) {
			if len(named) == 1 {
				take(role, named[0])
			}
		}
	}
	if types := algo.Filter(left, d.hasJepsenTypes); len(types) == 1 && d.isOpen("type") {
		take("type", types[0])
	}
	for _, hint := range d.given.Hints {
		named := algo.Filter(left, func(column string) bool { return logtext.FieldOf(column) == hint })
		if len(named) == 1 && d.isOpen("hint."+hint) {
			take("hint."+hint, named[0])
		}
	}
	if hints := d.given.Hints; hints != nil && algo.All(hints, func(hint string) bool { return d.isOpen("hint." + hint) }) {
		d.ask(question{hole: "hint." + hints[0] + "=" + table.Hole, about: "the column with that hint, which the oracle reads"})
	}
	d.assignUnits()
	return left
}

// hasJepsenTypes reports whether a column has only the four types of Jepsen's events, among them calls and ends.
func (d *Draft) hasJepsenTypes(column string) bool {
	texts := distinct(d.rowsThatFill(column), func(r table.SampleRow) string { return r.Text(column) })
	isType := func(text string) bool { return slices.Contains([]string{"invoke", "ok", "fail", "info"}, text) }
	return len(texts) > 1 && slices.Contains(texts, "invoke") && algo.All(texts, isType)
}

// assignUnits gives the times the units that end their names. It asks for the unit of any other fractions.
func (d *Draft) assignUnits() {
	var units, assignments []string
	for _, role := range []string{"invoke", "return", "took", "time"} {
		columns := d.mapping.Columns(role, "")
		if len(columns) != 1 || d.mapping.Has("unit") || d.mapping.Has("unit."+role) {
			continue
		}
		if _, unit := logtext.CutUnit(columns[0]); unit != "" {
			units = append(units, unit)
			assignments = append(assignments, "unit."+role+"="+unit)
		} else if rows := d.rowsThatFill(columns[0]); len(rows) > 0 && isFraction(rows[0].Text(columns[0])) {
			d.ask(question{hole: "unit=" + table.Hole, answers: []string{"s", "ms", "us", "ns"}, standIn: "unit=s",
				about: "the unit of times such as " + d.cite(rows[0], columns[0])})
		}
	}
	if len(units) == 2 && units[0] == units[1] {
		assignments = []string{"unit=" + units[0]}
	}
	d.settle(assignments...)
}

func isFraction(text string) bool {
	whole, fraction, hasPoint := strings.Cut(text, ".")
	return hasPoint && strings.Trim(whole+fraction, "0123456789") == ""
}

// askAboutColumns asks for the role of each of the columns that some row fills.
func (d *Draft) askAboutColumns(columns []string) {
	const fewTexts = 6
	allOperations := distinct(d.sample.Rows, d.operationOf)
	for _, column := range columns {
		rows := d.rowsThatFill(column)
		if len(rows) == 0 || d.mapping.LeavesRestUnused() {
			continue
		}
		if column == "" {
			d.ask(question{hole: "header=" + table.Hole, about: "a column without a name, as in " + d.cite(rows[0], column) +
				". If it bears on a result, name it in the file. Then drop this hole"})
			continue
		}
		about := "a column, as in " + d.cite(rows[0], column)
		texts := distinct(rows, func(r table.SampleRow) string { return r.Text(column) })
		if len(texts) > 1 && len(texts) <= fewTexts && len(texts) < len(rows) {
			shown := algo.Map(texts, func(text string) string { return cell(column, text) })
			about = fmt.Sprintf("a column with %s, from %s on", phrase.And(shown), d.place(rows[0]))
		}
		operations := distinct(rows, d.operationOf)
		if !slices.Contains(operations, "") && len(operations) < len(allOperations) && len(operations) <= fewTexts {
			about += ", only for " + phrase.And(algo.Map(operations, example))
		} else {
			operations = nil
		}
		answers := d.rolesFor(column, rows[0].Cell(column), operations)
		mayFail := slices.IndexFunc(texts, func(text string) bool {
			return table.DefaultMeaning(text) == "fail" && cell(column, text) == text
		})
		_, unit := logtext.CutUnit(column)
		switch mayBeTime := slices.Contains(answers, "took") && !d.mapping.Has("unit"); {
		case mayFail >= 0 && rows[0].Cell(column).Kind() != history.KindBool:
			about += fmt.Sprintf(" (if it is the status, list each word under ok=, fail= or info=; "+
				"use info=%s if such a call may have had an effect)", logtext.Escape(texts[mayFail]))
		case mayBeTime && unit != "":
			about += fmt.Sprintf(" (a time needs its unit too, as in unit.took=%[1]s or unit.return=%[1]s)", unit)
		case mayBeTime && isFraction(rows[0].Text(column)):
			about += " (a time needs its unit too, as in unit=s or unit=ms)"
		case rows[0].Cell(column).Kind() == history.KindArray:
			about += fmt.Sprintf(" (its elements are columns too, as in key=%s.0)", logtext.Escape(column))
		}
		d.ask(question{hole: table.Hole + "=" + logtext.Escape(column), about: about, answers: answers})
		d.openColumns = append(d.openColumns, column)
		d.isTooOpen = true
	}
}

// rolesFor lists the roles that a column with such a value may have. operations has those whose rows fill it, or is nil
// if that is all of them.
func (d *Draft) rolesFor(column string, value history.Value, operations []string) (answers []string) {
	text := strings.Trim(value.Text(), `"`)
	isNumeric := text != "" && text[0] >= '0' && text[0] <= '9'
	mayFit := []string{"process", "node", "f", "in", "out", "outcome"}
	switch {
	case value.Kind() == history.KindBool:
		mayFit = []string{"found", "in", "out", "outcome"}
	case isNumeric:
		mayFit = append(mayFit, "txn", "pair", "invoke", "return", "took", "time")
	case strings.Contains(text, " "), value.Kind() == history.KindArray:
		mayFit = append(mayFit, "statement", "error", "type")
	default:
		mayFit = append(mayFit, "txn", "pair", "type")
	}
	answers = algo.Filter(mayFit, func(role string) bool { return d.isOpen(role) && (role != "statement" || d.isOpen("f")) })
	if value.Kind() != history.KindBool {
		answers = append(answers, "key") // it may be a further part of one
	}
	for _, f := range operations {
		answers = append(answers, "in."+escapeName(f), "out."+escapeName(f))
	}
	if operations == nil {
		answers = append(answers, "in.x", "out.x")
	}
	if operations != nil && d.isOpen("if") {
		answers = append(answers, "if")
	}
	if operations == nil && value.Kind() != history.KindBool && d.isOpen("request") {
		answers = append(answers, "request")
	}
	if d.isOpen("fault") && slices.ContainsFunc(d.rowsThatFill(column), d.lacksOperation) && value.Kind() == history.KindString && !isNumeric {
		answers = append(answers, "fault")
	}
	if isNumeric {
		answers = append(answers, "hint."+logtext.Escape(logtext.FieldOf(column)))
	}
	return append(answers, "unused")
}

// distinct returns the different texts of some rows, in their order.
func distinct(rows []table.SampleRow, textOf func(table.SampleRow) string) (texts []string) {
	var seen algo.Repeats
	for _, r := range rows {
		if text := textOf(r); !seen.Again(text) {
			texts = append(texts, text)
		}
	}
	return texts
}
