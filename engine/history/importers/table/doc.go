// Package table reads tables as histories. A table is any CSV, JSON Lines or logfmt file. Package importers opens the
// file, and calls [Read] or the reader of a format that is a table with known columns, such as [ReadTurnpike].
//
// A [Mapping] (--map) assigns the columns to names such as f, key, in, out, txn and outcome, as in "in=old+new", and
// renames operations, as in "op.update=cas". Some parts of a mapping apply to any format. [ReadSample] reads a table
// without a mapping, so that one can be drafted. In a log of statements, each row is an SQL statement, and the rows
// are joined into transactions.
package table

// Start reading at table.go and rule.go, and for logs of statements at sql.go.
//
// Glossary of names in table.go and mapping.go, whose own comments are brief. Package ingest has one for its names.
//
//   - cell: one value of a row of a table, with its text (text), its parsed value (v, from CellValue) and its place in
//     the file.
//   - Mapping.columns lists the columns that are assigned to each name, and Mapping.ops maps the names of operations
//     to their new ones.
//   - rule, always named u: how to read all rows with one operation and status. r.ruleOf(row, f) returns it.
//   - tableReader, always named r: reads the rows. r.m is the mapping, r.rep the report, and r.x the intervals, with
//     one operation for each row. r.get(row, name) returns the cell that the mapping assigns to a name, and
//     r.fail(cell, name, ...) makes an error about a cell, where name is the mapping's name for its column.
//     r.txns is nil unless the table is a log of statements. readMapped reads a whole table.
