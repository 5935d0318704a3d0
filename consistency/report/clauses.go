package report

import (
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// clauseReport is a spec.Clause in JSON.
type clauseReport struct {
	Kind      string `json:"kind"`
	Name      string `json:"name"`
	Keys      int    `json:"keys,omitempty"`
	Decider   string `json:"decider,omitempty"`
	Unchecked string `json:"unchecked,omitempty"`
}

// clauseReportsOf says what was checked of a history that passes, apart from --require. Otherwise it returns nil.
func clauseReportsOf(v *spec.Verdict) (reports []clauseReport) {
	if v.Kind != spec.Consistent && (v.Kind != spec.Vacuous || v.Unmet == nil) {
		return nil
	}
	for _, c := range v.Clauses {
		reports = append(reports, clauseReport{string(c.Kind), c.Name, c.Keys, c.Decider, c.Unchecked})
	}
	return reports
}

// ladderReservations returns a notice for each thing that the passes of --level all have left unchecked.
func (in *Input) ladderReservations() (notices []string) {
	if in.Ladder == nil {
		return nil
	}
	levelsBy := map[string][]string{}
	for _, r := range in.Ladder.Rungs {
		if r.Unchecked != "" {
			levelsBy[r.Unchecked] = append(levelsBy[r.Unchecked], r.Level)
		}
	}
	for _, what := range algo.SortedKeys(levelsBy) {
		notices = append(notices, "at "+phrase.And(levelsBy[what])+", "+what)
	}
	return notices
}
