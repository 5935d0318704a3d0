package report

import (
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// clausesOfPass says what was checked of a history that passes, apart from --require. Otherwise it returns nil.
func clausesOfPass(v *spec.Verdict) []spec.Clause {
	if v.Kind != spec.Consistent && (v.Kind != spec.Vacuous || remark.Unmet(v.Remarks) == nil) {
		return nil
	}
	return v.Clauses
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
