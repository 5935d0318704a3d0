package page

// This file puts into the page what a check without a violation had to work with.

import (
	"cmp"

	"pinyon/internal/phrase"
)

// testedSection is the table of calls by operation, which page.html prints.
type testedSection struct {
	Rows []testedRow
	More int // how many operations are not listed
}

type testedRow struct {
	Name, Overlapping, CommonestError string
	Calls, Errors                     int
}

// testedSection returns nil if there is nothing to show.
func (b builder) testedSection() *testedSection {
	all := b.in.CountTested()
	if len(all) == 0 {
		return nil
	}
	listed := head(all, b.limits.Rows)
	section := &testedSection{More: len(all) - len(listed)}
	for _, counts := range listed {
		row := testedRow{
			Name:           b.limits.Short(cmp.Or(counts.F, "(no name)")),
			Calls:          counts.Calls,
			Errors:         counts.Failed + counts.Pending,
			Overlapping:    "unknown",
			CommonestError: b.limits.Short(counts.CommonestError),
		}
		if counts.Overlapping != nil {
			row.Overlapping = phrase.Number(*counts.Overlapping)
		}
		section.Rows = append(section.Rows, row)
	}
	return section
}
