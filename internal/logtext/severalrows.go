package logtext

// This file has the statements on several rows: an INSERT with several tuples, and a SELECT of a whole table or of a
// list of keys. Each stands for one statement on each of its rows, all in one transaction.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/reading"
)

// SelectRows is the verb of a SELECT of several rows.
const SelectRows = "select rows"

// parseSeveralRows parses a statement on several rows. found is false if the text is none.
func parseSeveralRows(text string) (s Statement, found bool, err error) {
	if m := matchForm("select rows", text); m != nil {
		s = Statement{Verb: SelectRows, Table: plain(m[3]), Columns: []string{plain(m[1]), plain(m[2])}}
		s.Arguments = patterns()["literal"].FindAllString(m[5], -1)
		if m[4] != "" && plain(m[4]) != s.Columns[0] {
			return s, true, errNotSimple
		}
		return s, true, nil
	}
	m := matchForm("insert rows", text)
	if m == nil {
		return s, false, nil
	}
	for _, tuple := range patterns()["tuple"].FindAllString(m[2], -1) {
		one, err := parseSQL(m[1] + tuple)
		if err != nil {
			return s, true, err
		}
		one.Each = append(s.Each, one)
		s = one
	}
	return s, true, nil
}

// learnKeys notes the keys that a statement names, for the tables that have one key column.
func (table *tableSchema) learnKeys(s Statement) {
	for _, one := range append(s.Each, s) {
		for _, literals := range [...]map[string]string{one.Where, one.Assigned} {
			for column, literal := range literals {
				if table.literals[column] == nil {
					table.literals[column] = map[string]bool{}
				}
				table.literals[column][Unquote(literal)] = true
			}
		}
	}
	if s.Verb == SelectRows {
		table.compared[s.Columns[0]] = true
		table.value = cmp.Or(table.value, s.Columns[1])
	}
}

// RowRead is what a SELECT of several rows found under one key. Value is null if it found no row.
type RowRead struct {
	Key   string
	Value history.Value
}

// RowsRead returns what the SELECT s, which returned the result, says about each key. A SELECT of a whole table also
// says that the other keys of the log are absent.
func (schema Schema) RowsRead(s Statement, result history.Value) ([]RowRead, error) {
	table := schema[s.Table]
	key, value := s.Columns[0], s.Columns[1]
	if table.value != value || len(table.compared) > 2 || len(table.compared) == 2 && !table.compared[value] {
		return nil, fmt.Errorf("it must select the one key column of %s, and then the value", s.Table)
	}
	values := map[string]history.Value{}
	for _, literal := range s.Arguments {
		values[Unquote(literal)] = history.Null
	}
	for known := range table.literals[key] {
		if s.Arguments == nil {
			values[known] = history.Null
		}
	}
	for _, row := range Parts(result) {
		cells := Parts(row.Value)
		if len(cells) == 2 && strings.EqualFold(cells[0].Name, value) {
			slices.Reverse(cells)
		}
		if !reading.IsCompound(row.Value) || len(cells) != 2 || cells[0].Name != "0" &&
			!strings.EqualFold(cells[0].Name, key) {
			return nil, fmt.Errorf("its result must be a list of rows, each with %s and %s", key, value)
		}
		name := reading.Spelling(cells[0].Value)
		if earlier := values[name]; earlier != history.Absent && earlier != history.Null {
			return nil, fmt.Errorf("its result has the row %s twice", name)
		}
		values[name] = cells[1].Value
	}
	readOf := func(name string) RowRead { return RowRead{Key: s.Table + "/" + name, Value: values[name]} }
	return algo.Map(algo.SortedKeys(values), readOf), nil
}
