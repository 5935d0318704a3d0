package dbproxy

import "slices"

// CommittedAdditions returns the statements of a log that add up and have had a lasting effect. It leaves out an insert
// that follows a delete from the same table in its transaction, since that only replaces rows.
func CommittedAdditions(log []Statement) []Statement {
	type table struct {
		connection, transaction int
		name                    string
	}
	hasDelete := map[table]bool{}
	var additions []Statement
	for _, s := range log {
		if s.HasFailed || s.IsUndone {
			continue
		}
		tableNamed := func(name string) table {
			return table{connection: s.Connection, transaction: s.Transaction, name: name}
		}
		replaces := s.IsInsert && !slices.ContainsFunc(s.Changes, func(name string) bool { return !hasDelete[tableNamed(name)] })
		if s.AddsUp && !replaces && (s.Rows == nil || *s.Rows > 0) {
			additions = append(additions, s)
		}
		if s.IsDelete {
			for _, name := range s.Changes {
				hasDelete[tableNamed(name)] = true
			}
		}
	}
	return additions
}
