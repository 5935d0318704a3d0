package page

// This file puts into the page what became of the pending writes in the order of a pass.

import "pinyon/consistency/report"

// pendingSection is the table of pending writes, which page.html prints.
type pendingSection struct {
	*report.PendingWrites
	HasPositions bool // some write has a position in the store's log
}

// pendingSection returns nil if there is nothing to show.
func (b builder) pendingSection() *pendingSection {
	words := b.in.PendingWrites(b.limits.Rows)
	if words == nil {
		return nil
	}
	section := &pendingSection{PendingWrites: words}
	for i := range words.Placed {
		row := &words.Placed[i]
		row.Write = b.limits.Short(row.Write)
		row.Neighbors = b.limits.Long(row.Neighbors)
		section.HasPositions = section.HasPositions || row.Position != ""
	}
	return section
}
