package table

// This file holds a mapping against the names of the table's columns (logtext.Roles). A draft would use a column called
// status, and read latency_ms as milliseconds. If a mapping does otherwise, the user must say that this is meant.

import (
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/engine/history/suggest"
	"pinyon/internal/algo"
	"pinyon/internal/logtext"
	"pinyon/internal/phrase"
)

// omittedColumn is a column, or a field of JSON, that the mapping may leave out.
type omittedColumn struct {
	path, name string           // name is the last part of the path
	parts      []*omittedColumn // the fields that it had in the latest row, in their order
	// role is the one that its name says, or "" if there is none, or if the mapping names the column.
	role string
	// isNamed says that the mapping names it, or the object that contains it, if only under unused=.
	isNamed   bool
	firstText string // of the first cell that is not blank
	filled    int    // how many rows of JSON have a value in it
}

// omissions finds the columns of each row that the mapping leaves out.
type omissions struct {
	named  []string                  // the paths that the mapping names, in lower case
	byPath map[string]*omittedColumn // every column that some row has had
	row    omittedColumn             // stands for a whole row, and counts all rows as filled
	// hasError says that the current row has an error in a column that the mapping leaves out.
	hasError bool
}

// omittedColumn returns what is known of the column with this path.
func (r *tableReader) omittedColumn(path, name string) *omittedColumn {
	o := &r.omissions
	if known := o.byPath[path]; known != nil {
		return known
	}
	if o.byPath == nil {
		o.byPath = map[string]*omittedColumn{}
		o.named = algo.Map(r.m.NamedColumns(""), strings.ToLower)
	}
	lower := strings.ToLower(path)
	c := &omittedColumn{path: strings.Clone(path), name: strings.Clone(name), isNamed: slices.Contains(o.named, lower)}
	isEntered := slices.ContainsFunc(o.named, func(named string) bool { return strings.HasPrefix(named, lower+".") })
	if role := logtext.RoleOf(path); !c.isNamed && !isEntered && r.mayNeed(role) {
		c.role = role
	}
	if len(o.byPath) < maxRules { // the names of fields may be data
		o.byPath[c.path] = c
	}
	return c
}

// mayNeed reports whether a column with this role could bear on a verdict, given the columns that the mapping has.
func (r *tableReader) mayNeed(role string) bool {
	lacks := func(name string) bool { return r.m.columns[name] == nil }
	switch role {
	case "outcome", "error": // either may contradict the status that is mapped
		return true
	case "value":
		return lacks("in") || lacks("out")
	case "invoke", "return":
		return r.m.noClock
	case "key", "in", "out":
		return lacks(role)
	}
	return false
}

// doubtOmittedCells warns of the cells of a row that the mapping leaves out, although their names give them a role. u is
// the rule of the row, or nil if the row is only a call.
func (r *tableReader) doubtOmittedCells(row *tableRow, u *rule) {
	r.omissions.hasError = false
	if r.m.isOfFormat {
		return
	}
	top := &r.omissions.row
	for ; row != nil; row = row.answer {
		top.filled++
		for i := range row.fields {
			field := &row.fields[i]
			switch column := r.partOf(top, i, field.Key); {
			case column.isNamed:
			case column.role != "" || field.Literal != "" || field.Value.Kind() == history.KindObject:
				r.doubtOmittedField(row, u, column, field.Lit())
			case field.Value != history.Null && field.Value != history.String(""):
				column.filled++
			}
		}
		for i := 0; row.table != nil && i < min(len(row.cells), row.table.width); i++ {
			if column := r.partOf(top, i, row.table.names[i]); column.role != "" {
				r.doubtOmittedCell(row, u, column, *row.parsed(i))
			}
		}
	}
}

// partOf returns the column for part i of a row or an object, which has the given name. Most rows have the same parts in
// the same order, so it seldom needs to look up their paths.
func (r *tableReader) partOf(outer *omittedColumn, i int, name string) *omittedColumn {
	if i == len(outer.parts) {
		outer.parts = append(outer.parts, nil)
	}
	if latest := outer.parts[i]; latest == nil || latest.name != name {
		outer.parts[i] = r.omittedColumn(phrase.JoinNonEmpty(".", outer.path, name), name)
	}
	return outer.parts[i]
}

// doubtOmittedField is doubtOmittedCell for a field of JSON, or for the fields within it.
func (r *tableReader) doubtOmittedField(row *tableRow, u *rule, column *omittedColumn, value history.Literal) {
	const mostDots = 2 // as in a Sample
	column.filled += algo.OneIf(value != history.NullLiteral && value != `""`)
	switch {
	case column.isNamed:
	case column.role != "":
		r.doubtOmittedCell(row, u, column, cell{}.holding(value.Value()))
	case value.Kind() == history.KindObject && strings.Count(column.path, ".") < mostDots:
		i := 0
		for key, inner := range value.Members() {
			cursor := key.Cursor()
			name, _ := cursor.Name()
			r.doubtOmittedField(row, u, r.partOf(column, i, name), inner)
			i++
		}
	}
}

// doubtOmittedCell warns of one cell, in a column that has a role.
func (r *tableReader) doubtOmittedCell(row *tableRow, u *rule, column *omittedColumn, c cell) {
	if r.isBlank(c) {
		return
	}
	path := column.path
	name := logtext.Escape(path)
	if column.role != "outcome" && column.role != "error" {
		// A column that always has the same text tells no operations apart.
		if column.firstText == "" {
			column.firstText = strings.Clone(c.text)
		} else if c.text != column.firstText && !r.warned["omitted "+path] {
			r.warnOnce("omitted "+path, r.rep.WarnEitherWay, "the mapping leaves out the column %s, which has %s on line %d; "+
				"add %s, or unused=%[1]s if it bears on no result", name, ingest.OrNone(c.text), row.line, r.assignmentsFor(column.role, name))
		}
		return
	}
	word := history.WordOf(c.v)
	saysProblem := word == history.WordError || word == history.WordTimeout
	switch {
	case column.role == "error":
		saysProblem = IsError(c.v)
		r.omissions.hasError = r.omissions.hasError || saysProblem
	case u != nil && !u.hasOutcome: // nothing else says how the call ended
		saysProblem = DefaultMeaning(c.text) != "ok"
	}
	if u == nil || !saysProblem {
		return
	}
	countsAsSuccess := u.outcome == ingest.EvOK && !u.saysNo()
	if countsAsSuccess && !r.warned["omitted "+path] && !(word == history.WordNotFound && r.showsMiss(row, u)) {
		r.warnOnce("omitted "+path, r.rep.WarnEitherWay, "line %d counts as ok, but has %s in the column %s, which the mapping "+
			"leaves out; put that column first in outcome=, or add unused=%[3]s if it bears on no result",
			row.line, ingest.OrNone(c.text), name)
	}
}

// assignmentsFor returns what gives a column its role in the mapping.
func (r *tableReader) assignmentsFor(role, column string) string {
	names := []string{role}
	if role == "value" {
		names = algo.Filter([]string{"in", "out"}, func(name string) bool { return r.m.columns[name] == nil })
	}
	return strings.Join(names, "="+column+",") + "=" + column
}

// checkNamedUnits refuses a time that would be read in another unit than the name of its column says, unless the mapping
// states the unit of that very column. If all times are scaled alike, they keep their order. That is enough unless the
// verdict depends on lengths of time, which checkUnit and the check itself look after.
func (r *tableReader) checkNamedUnits() error {
	if r.opts.IgnoresNamedUnits {
		return nil
	}
	isNumber := func(name string) bool {
		clock := &r.clock
		if name == "took" {
			clock = &r.took
		}
		return len(r.m.columns[name]) == 1 && clock.way == wayNumber
	}
	namedUnit := func(name string) string {
		_, unit := logtext.CutUnit(r.m.joined(name))
		return unit
	}
	times := algo.Filter(timeColumns, func(name string) bool { return r.m.columns[name] != nil })
	for _, name := range times {
		unit, isGiven := r.m.unit(name)
		named := namedUnit(name)
		if !isNumber(name) || named == "" || mappingUnits[named] == unit || r.m.units[name] != 0 {
			continue
		}
		isScaledAlike := func(other string) bool { return isNumber(other) && r.m.units[other] == 0 && namedUnit(other) == named }
		if isGiven || !algo.All(times, isScaledAlike) {
			return r.src.ErrorOn(1, "the name of the column %s says that its unit is %s, but the mapping gives it another; "+
				"add unit.%s=%[2]s, or the true unit in that form", r.m.joined(name), named, name)
		}
	}
	return nil
}

// mayHaveNoErrors reports whether a column of outcome= that no row has may be one that only failed calls fill. Otherwise
// its name is misspelt, and every failure would count as a success.
func (r *tableReader) mayHaveNoErrors(column string) bool {
	failures := slices.Concat(r.m.words["fail"], r.m.words["info"])
	isInFile := func(word string) bool { return word != anyOtherStatus && strings.Contains(r.src.Text, word) }
	others := algo.Filter(algo.SortedKeys(r.omissions.byPath), func(path string) bool { return !r.omissions.byPath[path].isNamed })
	listsOnlyFailures := failures != nil && r.m.words["ok"] == nil || r.m.joined("error") == column
	return listsOnlyFailures && !slices.ContainsFunc(failures, isInFile) && suggest.Closest(column, others) == ""
}

// sparseField returns a field that the mapping leaves out and that only some rows fill, as they would one for errors.
// It returns "" if there is none.
func (o *omissions) sparseField() string {
	for _, path := range algo.SortedKeys(o.byPath) {
		if c := o.byPath[path]; !c.isNamed && c.parts == nil && c.filled > 0 && c.filled < o.row.filled {
			return path
		}
	}
	return ""
}
