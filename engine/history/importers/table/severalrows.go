package table

// With statement=, a row of the log may be a statement on several rows of the database. This file passes it on as one
// statement for each of those, within one transaction.

import (
	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/logtext"
)

// visitStatements calls visit for each statement that a derived row stands for.
func (d *deriver) visitStatements(row *tableRow, visit func(*tableRow) error) error {
	statement, at := row.statement.Statement, row.statement.at
	process, _ := d.get(row, "process")
	name := d.nameOf(row.name)
	if name == "begin" || endsTransaction(name) {
		d.inTransaction[process.v] = name == "begin"
	}
	if statement.Each == nil && statement.Verb != logtext.SelectRows {
		return visit(row)
	}
	if !d.opts.Transactional {
		return d.fail(at, "statement", "a statement on several rows needs a model of transactions, such as rw-register")
	}
	steps, err := d.stepsOfRows(row, statement, at)
	if err != nil {
		return err
	}
	// If the log has commits but no begins, the statement is in a transaction already.
	verbs := d.m.statements.verbs
	if !d.inTransaction[process.v] && (verbs["begin"] || !verbs["commit"]) && len(steps) > 1 {
		control := func(f string) derivedCells {
			nothing := at.holding(history.Absent).final() // the status is no answer of theirs
			return derivedCells{{"f", at.holding(history.String(f))}, {"key", nothing}, {"in", nothing}, {"out", nothing}}
		}
		steps = append(append([]derivedCells{control("begin")}, steps...), control("commit"))
	}
	for _, step := range steps {
		for _, c := range step {
			row.derived.set(c.name, c.cell)
		}
		if err := visit(row); err != nil {
			return err
		}
	}
	return nil
}

// stepsOfRows returns the cells that differ between the statements on the single rows.
func (d *deriver) stepsOfRows(row *tableRow, statement logtext.Statement, at cell) (steps []derivedCells, err error) {
	u := d.ruleOf(row, d.operationOf(row))
	out, _ := d.get(row, "out")
	out = u.result(out).final()
	f := row.derived.cell("f")
	for _, one := range statement.Each {
		part := &tableRow{derived: derivedCells{{"out", out}}}
		if err := d.splitParsed(part, one, at); err != nil {
			return nil, err
		}
		part.derived.set("f", f)
		steps = append(steps, part.derived)
	}
	if statement.Verb != logtext.SelectRows {
		return steps, nil
	}
	if u.outcome != ingest.EvOK || u.meaning == "missing" {
		out.v = history.Absent
	}
	reads, err := d.m.statements.schema.RowsRead(statement, out.v)
	if err != nil {
		return nil, d.fail(at, "statement", "cannot read %s: %v", ingest.OrNone(at.text), err)
	}
	for _, read := range reads {
		steps = append(steps, derivedCells{
			{"f", at.holding(history.String("select"))}, {"key", at.holding(history.String(read.Key))},
			{"in", at.holding(history.Absent)}, {"out", printedValue(out.holding(read.Value))},
		})
	}
	return steps, nil
}
