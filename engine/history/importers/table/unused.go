package table

// This file checks the columns that a mapping lists in unused=. Nothing reads them, but a misspelt name would leave the
// user believing that a question about the real column has been answered.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
)

// checkUnused returns an error if no row has one of the columns. isHeader recognizes the header, as for tableSource.rows.
func (s *tableSource) checkUnused(unused []column, isHeader func(names []string) error) error {
	if len(unused) == 0 {
		return nil
	}
	missing := slices.Clone(unused)
	var names []string
	err := s.rows(isHeader, func(row *tableRow) error {
		if row.table != nil {
			names = row.table.names
		}
		missing = slices.DeleteFunc(missing, func(c column) bool {
			ofResponse, _ := c.ofAnswer()
			return row.has(c) || row.has(ofResponse)
		})
		if len(missing) == 0 {
			return ingest.ErrEnough
		}
		return nil
	})
	switch {
	case len(missing) == 0:
		return nil
	case err != nil:
		return err
	case names == nil:
		names = s.firstNames()
	}
	return s.ErrorOn(1, "no row has the column %q of unused=%s", missing[0].text,
		ingest.Likely(missing[0].text, names, "the first row has "))
}

// checkClosedHoles returns an error if a hole that unused=* has answered asks about no column, but about a status.
func (r *tableReader) checkClosedHoles() error {
	for _, c := range r.m.closedHoles {
		if r.src.checkUnused([]column{c}, r.checkNames) != nil {
			return r.src.ErrorOn(1, "the hole %s=%s is about no column, so unused=* does not answer it; replace the ? by "+
				"your answer", Hole, ingest.OrNone(c.text))
		}
	}
	return nil
}

// has reports whether a row has a column, even if its cell is empty. In a list, as for steps=, any element may have it.
func (r *tableRow) has(c column) bool {
	found, err := r.find(c)
	list, _ := r.cell(c.parts[0])
	elements, _ := list.v.Elems()
	hasPath := func(v history.Value) bool { return inside(v.Literal(), c.parts[1:]) != history.Absent }
	return found.there || err != nil || slices.ContainsFunc(elements, hasPath)
}
