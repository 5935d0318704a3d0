package report

import (
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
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
	if v.Kind != spec.Consistent && (v.Kind != spec.Vacuous || remark.Unmet(v.Remarks) == nil) {
		return nil
	}
	for _, c := range v.Clauses {
		reports = append(reports, clauseReport{string(c.Kind), c.Name, c.Keys, c.Decider, c.Unchecked})
	}
	return reports
}

// statementReport is a spec.Statement in JSON.
type statementReport struct {
	Oracle    string            `json:"oracle"`
	Text      string            `json:"text"`
	Clauses   []spec.ClauseKind `json:"clauses,omitempty"`
	Unchecked string            `json:"unchecked,omitempty"`
}

func statementReportsOf(v *spec.Verdict) (reports []statementReport) {
	for _, s := range v.Statements {
		reports = append(reports, statementReport{s.Oracle, s.Text, s.Clauses, s.Unchecked})
	}
	return reports
}

// statements lists what each oracle says. After a pass, it also says which of that was checked.
func (t *text) statements() {
	v := t.in.Verdict
	for i, s := range v.Statements {
		if i == 0 || s.Oracle != v.Statements[i-1].Oracle {
			t.line("  oracle       %s states:", s.Oracle)
		}
		status := ""
		switch {
		case s.Unchecked != "":
			status = "  (not checked in full: " + s.Unchecked + ")"
		case len(s.Clauses) > 0 && v.Kind == spec.Consistent:
			status = "  (checked)"
		case v.Kind == spec.Consistent:
			status = "  (requires nothing)"
		}
		t.line("                 %s%s", phrase.Printable(s.Text), status)
	}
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
