package page

// This file lists what the faults of a run did to each file on the nodes' disks, and the rules that allow it.

import (
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// diskSection is the table of changes to files.
type diskSection struct {
	Rows  []diskRow
	More  int    // the changes that are not listed
	Rules []Fact // the rules that Rows name, each with its sentence
}

// diskRow is one change to one file. Cause is empty if the row above has the same.
type diskRow struct {
	Cause, Path, What, Rule string
}

// diskSection returns nil unless the history is from a run whose faults changed a file.
func (b builder) diskSection() *diskSection {
	if b.in.Run == nil || len(b.in.Run.Disk) == 0 {
		return nil
	}
	changes := head(b.in.Run.Disk, b.limits.Rows)
	section := &diskSection{More: len(b.in.Run.Disk) - len(changes)}
	for i, change := range changes {
		row := diskRow{
			Path: b.limits.Short(phrase.Printable(change.Path)),
			What: clip(phrase.Printable(change.What), 2*b.limits.Label),
			Rule: b.limits.Short(change.Rule),
		}
		if i == 0 || change.Cause() != changes[i-1].Cause() {
			row.Cause = b.limits.Short(change.Cause())
		}
		section.Rows = append(section.Rows, row)
		rule := Fact{Name: row.Rule, Value: clip(change.Reason, 2*b.limits.Label)}
		section.Rules = algo.AppendNew(section.Rules, rule)
	}
	return section
}
