package page

// This file lists, in the report of a sweep, the runs that lost acknowledged writes. A run can pass despite such a
// loss, and would then appear in no other list.

import (
	"pinyon/consistency/report"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
)

// addLosses adds a warning and a list of the runs that passed despite a loss to d, if there are any.
func (b sweepBuilder) addLosses(d *sweepDocument) {
	lossy := report.SweepGroup{
		Name: spec.Unknown.String(), // for the color of a warning
		Meaning: "After recovery, no node showed some acknowledged writes. These runs passed " +
			"because the store's claim or a flag allows that.",
	}
	for _, r := range b.Runs {
		if r.Passed() && r.Lost != nil {
			r.Why = r.Lost.String()
			lossy.Runs = append(lossy.Runs, &r)
		}
	}
	if lossy.Runs == nil {
		return
	}
	list := b.group(lossy, b.limits.Rows)
	list.Name = "Lost writes"
	d.Sections = append(d.Sections, groupSection{Title: "Runs that passed with a warning", Groups: []group{list}})
	d.Notices = append(d.Notices, phrase.Counted(len(lossy.Runs), "run", "runs")+
		" passed although acknowledged writes were missing afterwards.")
}
