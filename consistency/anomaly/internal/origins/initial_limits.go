package origins

// This file says when not to suggest another initial value (initial.go). Many real bugs pass the check with a
// suitable initial value: a dirty read, a read from the future, or a counter that lost an addition. For example,
// if a read returns 5 and a failed write stored 5, then "the store started with 5" would hide the bug. So a value
// is suggested only if no operation of the history accounts for it.

import (
	"cmp"
	"slices"

	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/taxonomy"
)

// pointsToRecordedOperation reports whether s explains the result by what happened to a recorded operation: that
// operation was missed, lost or repeated, or it was seen although it failed. Stories about transactions count too,
// unless their name is one of the three vague ones.
func pointsToRecordedOperation(s *story.Story) bool {
	switch s.Name {
	case taxonomy.StaleRead, taxonomy.Inversion, taxonomy.SessionBroken, taxonomy.LostUpdate, taxonomy.LostWrite,
		taxonomy.LostElement, taxonomy.AppliedTwice, taxonomy.DuplicateElement:
		return true
	case taxonomy.CausalityBroken, taxonomy.Disagreement, taxonomy.OrderCycle: // these rest on who saw which write
		return true
	case taxonomy.NeverWritten, taxonomy.FutureRead, taxonomy.Impossible:
		return false
	}
	return s.Failed != nil || s.Cells != nil
}

// isCommonDefault reports whether v is a value that stores commonly start with. Such a value may be suggested even
// if some client also wrote it: a test that writes 0 to 4 may well begin with 0.
func isCommonDefault(v history.Value) bool {
	return v == history.Int(0) || v == history.String("") || v == history.False || v == history.Null
}

// accountedFor reports whether an operation of the history, even a failed one, accounts for a part of the guessed
// initial value: the operation wrote that value, or added one of its elements, or added that amount or its
// negative.
func accountedFor(c *scope.Case, initial history.Value) bool {
	s := cmp.Or(c.WithFailed(), c.Subject)
	// The test needs recorded values, and one model for all keys. ModelOf is set if there are several.
	if s.View.In == nil || s.ModelOf != nil {
		return false
	}
	values := []history.Value{initial}
	// A guess that is a JSON object has a value for each cell.
	byKey, _ := initial.Members()
	for _, member := range byKey {
		values = append(values, member.Value)
	}
	// whole has the initial values of the cells, and elements has the elements of those that are lists.
	whole := map[history.Value]bool{}
	elements := map[history.Value]bool{}
	negative := false
	for _, v := range slices.DeleteFunc(values, isCommonDefault) {
		whole[v] = true
		list, _ := v.Elems()
		for _, element := range list {
			elements[element] = true
		}
		n, _ := v.Int64()
		negative = negative || n < 0
	}
	accounts := func(u opStep) bool {
		switch u.Kind {
		case spec.CellWrite:
			return whole[u.Value]
		case spec.CellAppend, spec.CellInsert:
			return elements[u.Value]
		case spec.CellAdd:
			// A start below 0 makes up for any number of lost additions.
			amount, _ := u.Value.Int64()
			return negative || whole[u.Value] || whole[history.Int(-amount)]
		}
		return false
	}
	sc := &scope.Scope{Subject: s, View: s.View, Family: s.Traits.Family}
	cells := cellUses(sc, s.Machine(c.Budget.Context(), s.View, false))
	return slices.ContainsFunc(cells, func(cell usedCell) bool { return slices.ContainsFunc(cell.uses, accounts) })
}
