package table

// This file records in a transcript how the columns of a table were used.

import (
	"encoding/csv"
	"slices"
	"strings"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/algo"
	"pinyon/internal/logtext"
	"pinyon/internal/phrase"
	"pinyon/internal/redact"
)

// transcribe fills in the fields of f that are for tables. rows has the rows, before any statements were joined into
// transactions.
func (r *tableReader) transcribe(f *ingest.WrittenFile, rows *ingest.Intervals) {
	f.Mapping = r.opts.Map
	if r.m.isOfFormat {
		f.Mapping = phrase.Join(algo.SortedKeys(r.m.columns), ",", r.m.assignment)
	}
	t := &transcriber{WrittenFile: f, secretColumns: map[string]bool{}}
	t.noteTimes(r)
	t.noteRows(r)
	t.noteStatements(r, rows)
}

// transcriber fills in one file of a transcript.
type transcriber struct {
	*ingest.WrittenFile
	secretColumns map[string]bool // whether each column that was asked about is named like a secret
}

// noteTimes records how r has read the times.
func (f *transcriber) noteTimes(r *tableReader) {
	if r.clock.way != wayNumber && r.clock.way != "" {
		f.TimeForm = r.clock.way
		return
	}
	if at := slices.IndexFunc(timeColumns, func(name string) bool { return r.m.columns[name] != nil }); at >= 0 {
		unit, given := r.m.unit(timeColumns[at])
		f.TimeUnit = time.Duration(unit)
		f.TimeUnitAssumed = !given
	}
}

// noteRows goes through the table again, to record its rows and find the columns that r did not use. Errors are
// ignored, because r has read the same cells without one.
func (f *transcriber) noteRows(r *tableReader) {
	everywhere := r.m.paths(func(name string) []column { return r.m.columns[name] })
	byOperation := map[string][]string{}
	unused := map[string]bool{}
	f.UnusedFor = map[string][]string{}
	f.Rows = map[int32]ingest.WrittenRow{}
	_ = r.rows(func(row *tableRow) error {
		f.hideSecretCells(row)
		name, _ := r.get(row, "f")
		if r.deriver != nil {
			_ = r.deriver.derive(row)
			if row.options != nil {
				name.text = row.name
			}
		}
		status, _ := r.get(row, "outcome")
		result, _ := r.get(row, "out")
		if r.deriver != nil {
			result = r.ruleOf(row, r.operationOf(row)).result(result)
		}
		f.Rows[row.line] = ingest.WrittenRow{Name: name.text, Status: status.text, Result: result.v}
		row.findUnused(everywhere, func(path string, _ history.Value) { unused[path] = true })
		if r.m.byOperation == nil || r.deriver.skips(row) {
			return nil
		}
		if byOperation[row.name] == nil {
			byOperation[row.name] = r.m.pathsFor(row)
		}
		row.findUnused(byOperation[row.name], func(path string, v history.Value) {
			isFilled := ingest.FName(ingest.OrNull(v)) != "" && r.m.word(ingest.FName(v), "nil") == ""
			if isFilled && !unused[path] && !slices.Contains(f.UnusedFor[path], row.name) {
				f.UnusedFor[path] = append(f.UnusedFor[path], row.name)
			}
		})
		return nil
	})
	delete(unused, "")
	f.UnusedColumns = algo.SortedKeys(unused)
}

// hideSecretCells rewrites the line of a CSV row if the table has a column such as "password". In JSON and logfmt a
// field's name stands before its value, so Line recognizes the secret by itself.
func (f *transcriber) hideSecretCells(row *tableRow) {
	if row.table == nil || !slices.ContainsFunc(row.table.names, f.isSecretColumn) {
		return
	}
	record := algo.Map(row.cells, func(c cell) string { return c.text })
	for i, name := range row.table.names[:min(len(record), len(row.table.names))] {
		if f.isSecretColumn(name) {
			record[i] = redact.Cell(name, record[i])
		}
	}
	var line strings.Builder
	w := csv.NewWriter(&line)
	w.Comma = row.table.r.Comma
	_ = w.WriteAll([][]string{record}) // a Builder takes all text
	f.ReplaceLine(int(row.line), phrase.FirstLine(line.String()))
}

// isSecretColumn reports whether the name of a column says that its cells are secrets.
func (f *transcriber) isSecretColumn(name string) bool {
	isSecret, isKnown := f.secretColumns[name]
	if !isKnown {
		isSecret = redact.Cell(name, "anyValue") == redact.Mask
		f.secretColumns[name] = isSecret
	}
	return isSecret
}

// paths returns the paths of the columns that columnsOf gives for the names of the mapping.
func (m *Mapping) paths(columnsOf func(name string) []column) (paths []string) {
	for name := range m.columns {
		for _, c := range columnsOf(name) {
			if m.columns["pair"] != nil {
				c, _ = c.ofAnswer()
			}
			paths = append(paths, strings.Join(c.parts, "."))
		}
	}
	return paths
}

// pathsFor returns the paths that the mapping uses for the operation of a row, which has been derived.
func (m *Mapping) pathsFor(row *tableRow) []string {
	return m.paths(func(name string) []column {
		if name == "f" {
			return slices.Concat(m.columns[name], row.options)
		}
		if _, isForOne := m.byOperation[name]; isForOne {
			return nil
		}
		return m.columnsFor(name, row.name)
	})
}

// findUnused calls found with each part of the row, and of its response, that is not among the mapped paths.
func (r *tableRow) findUnused(mapped []string, found func(path string, v history.Value)) {
	for i := range r.fields {
		findUnused(r.fields[i].Key, r.fields[i].Val(), mapped, found)
	}
	for i := 0; r.table != nil && i < min(len(r.cells), len(r.table.names)); i++ {
		findUnused(r.table.names[i], r.parsed(i).v, mapped, found)
	}
	if r.answer != nil {
		r.answer.findUnused(mapped, found)
	}
}

// findUnused calls found with path unless it is one of the mapped paths. If only some parts of its value v are mapped,
// it goes on with the other parts instead.
func findUnused(path string, v history.Value, mapped []string, found func(path string, v history.Value)) {
	isPartlyMapped := false
	isMappedByElement := false
	for _, m := range mapped {
		if len(m) < len(path) || !strings.EqualFold(m[:len(path)], path) {
			continue
		}
		if len(m) == len(path) {
			return
		}
		isPartlyMapped = isPartlyMapped || m[len(path)] == '.'
		isMappedByElement = isMappedByElement || strings.HasPrefix(m[len(path):], "."+eachElement)
	}
	if !isPartlyMapped {
		found(path, v)
		return
	}
	for _, part := range logtext.Parts(v) {
		if isMappedByElement {
			part.Name = eachElement
		}
		findUnused(path+"."+part.Name, part.Value, mapped, found)
	}
}

// noteStatements records which rows r has joined into each transaction.
func (f *transcriber) noteStatements(r *tableReader, rows *ingest.Intervals) {
	if r.txns == nil || rows == nil {
		return
	}
	f.Statements = map[int32][]int32{}
	for _, a := range r.txns.attempts {
		lines := algo.Map(a.rows, func(row int) int32 { return rows.H.Origins[row].Line })
		f.Statements[lines[0]] = lines
	}
}
