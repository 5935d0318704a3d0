package propose

// This file splits a table that has one row for each transaction, with a list of its statements, as the reader does for
// steps=.

import (
	"maps"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/internal/algo"
	"pinyon/internal/logtext"
	"pinyon/internal/reading"
)

// findSteps returns the column with the lists of statements, and the field that names each statement, or "".
func findSteps(sample *importers.Sample, stated stated) (column, verb string) {
	for _, column := range sample.Columns {
		steps, _ := sample.Rows[0][column].Elems()
		isList := func(cells map[string]history.Value) bool { return cells[column].Kind() == history.KindArray }
		if len(steps) == 0 || !algo.All(sample.Rows, isList) {
			continue
		}
		for _, field := range logtext.Parts(steps[0]) {
			if named(field.Name, operationWords+" type kind") && !stated.has("f") || stated.one("f") == column+"."+field.Name {
				return column, field.Name
			}
		}
		for _, field := range logtext.Parts(steps[0]) {
			isRecord := steps[0].Kind() == history.KindObject
			if stated.one("steps") == column && isRecord && isOperation(textOf(field.Value)) {
				return column, field.Name
			}
		}
	}
	return "", ""
}

// splitSteps returns a sample with a begin, a row for each statement and a commit in place of each transaction.
func splitSteps(sample *importers.Sample, column, verb string) *importers.Sample {
	split := &importers.Sample{Total: sample.Total - len(sample.Rows)}
	split.Columns = slices.DeleteFunc(slices.Clone(sample.Columns), func(c string) bool { return c == column })
	for i, cells := range sample.Rows {
		steps, _ := cells[column].Elems()
		statements := [][]reading.Part{{{Name: verb, Value: history.String("begin")}}}
		for _, step := range steps {
			statements = append(statements, logtext.Parts(step))
		}
		statements = append(statements, []reading.Part{{Name: verb, Value: history.String("commit")}})
		for n, fields := range statements {
			one := maps.Clone(cells)
			maps.DeleteFunc(one, func(name string, _ history.Value) bool {
				isStatus := statusRoleOf(name) != noStatus && !named(name, endWords) || name == "finish" &&
					isOperation(textOf(cells[name]))
				return name == column || isStatus && n <= len(steps)
			})
			for _, field := range fields {
				name := column + "." + field.Name
				one[name] = field.Value
				split.Columns = algo.AppendNew(split.Columns, name)
			}
			split.Rows = append(split.Rows, one)
			split.Lines = append(split.Lines, sample.Lines[i])
			split.Total++
		}
	}
	return split
}
