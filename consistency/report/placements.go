package report

// This file reports what became of the pending writes in the order of a pass (consistency.Placements).

import (
	"fmt"

	"pinyon/consistency"
)

// verbosePlacements is how many pending writes the verbose text lists.
const verbosePlacements = 5

// PendingWrites says in words what the order of a pass does with the pending writes.
type PendingWrites struct {
	Summary string        // sentences that count the writes
	Placed  []PlacedWrite // the first of those that the order has
	More    int           // how many more it has
}

// PlacedWrite is a pending write that takes effect in the order of a pass. Its texts may have any characters.
type PlacedWrite struct {
	Write     string // such as "op 7 [put 3]"
	Position  string // in the store's log, such as "18" or "18 to 20"; "" if the hints do not say
	Neighbors string // such as "between op 5 [put 2] and op 9 [get -> 3]"
}

// placements returns nil if there is nothing to report.
func (in *Input) placements() *consistency.Placements {
	// A stream that has discarded operations has no order of the whole history.
	if in.Subject == nil || in.Stream.isPartial() {
		return nil
	}
	return consistency.PlacePendingWrites(in.Subject, in.Verdict, in.CheckedLevel, in.CheckedOracles)
}

// PendingWrites says what became of the pending writes, and lists at most so many. It returns nil unless the verdict is
// a pass with a single order, and some write is pending.
func (in *Input) PendingWrites(most int) *PendingWrites {
	all := in.placements()
	if all == nil {
		return nil
	}
	listed := all.Placed[:min(most, len(all.Placed))]
	summary := fmt.Sprintf("The order that was found places %s, and leaves out %s. Other valid orders may differ.",
		counted(len(all.Placed), "pending write", "pending writes"), number(all.LeftOut))
	words := &PendingWrites{Summary: summary, More: len(all.Placed) - len(listed)}
	for _, p := range listed {
		words.Placed = append(words.Placed, PlacedWrite{
			Write:     in.short(p.Op, true),
			Position:  positionRange(p),
			Neighbors: in.neighbors(p),
		})
	}
	return words
}

// positionRange returns the positions that a write can have. They are written as in a history, without separators.
func positionRange(p consistency.Placement) string {
	switch {
	case p.First == nil && p.Last == nil:
		return ""
	case p.First == nil:
		return fmt.Sprint(*p.Last, " or earlier")
	case p.Last == nil:
		return fmt.Sprint(*p.First, " or later")
	case *p.First == *p.Last:
		return fmt.Sprint(*p.First)
	}
	return fmt.Sprint(*p.First, " to ", *p.Last)
}

// neighbors says between which completed operations of its key a write stands.
func (in *Input) neighbors(p consistency.Placement) string {
	switch {
	case p.After < 0 && p.Before < 0:
		return "on a key without completed operations"
	case p.After < 0:
		return "before " + in.short(p.Before, false)
	case p.Before < 0:
		return "after " + in.short(p.After, false)
	}
	return "between " + in.short(p.After, false) + " and " + in.short(p.Before, false)
}

// pendingWrites writes the section "pending" of the verbose text.
func (t *text) pendingWrites() {
	words := t.in.PendingWrites(verbosePlacements)
	if words == nil {
		return
	}
	const indent = "                 "
	t.wrapped("  pending      ", words.Summary)
	for _, p := range words.Placed {
		if p.Position != "" {
			t.wrapped(indent, p.Write+" at log position "+p.Position)
		} else {
			t.wrapped(indent, p.Write+" "+p.Neighbors)
		}
	}
	if words.More > 0 {
		t.line("%sand %s more, which --json lists", indent, number(words.More))
	}
}

// placementsReport is consistency.Placements in the JSON document.
type placementsReport struct {
	Placed  []placementReport `json:"placed"`
	LeftOut int               `json:"left_out"`
}

type placementReport struct {
	Operation     operation `json:"operation"`
	After         *int64    `json:"after,omitempty"` // ids
	Before        *int64    `json:"before,omitempty"`
	FirstPosition *int64    `json:"first_position,omitempty"`
	LastPosition  *int64    `json:"last_position,omitempty"`
}

func placementsReportOf(in *Input) *placementsReport {
	all := in.placements()
	if all == nil {
		return nil
	}
	r := &placementsReport{Placed: []placementReport{}, LeftOut: all.LeftOut}
	for _, p := range all.Placed {
		r.Placed = append(r.Placed, placementReport{
			Operation:     operationOf(in, p.Op),
			After:         optionalID(in, p.After),
			Before:        optionalID(in, p.Before),
			FirstPosition: p.First,
			LastPosition:  p.Last,
		})
	}
	return r
}
