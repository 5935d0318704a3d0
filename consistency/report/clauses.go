package report

import "pinyon/engine/spec"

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
