package oracles

// This file counts the operations that lack the hints of an oracle, for the notices and warnings that say so.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
)

// lackingCount counts the completed operations, and those among them that lack a hint. Hints come with the store's
// reply, so it is no news that a pending operation has none.
type lackingCount struct {
	lacking, completed int
	skippedPending     bool
}

// add counts operation i of v.
func (c *lackingCount) add(v *history.View, i int32, lacksHint bool) {
	if v.Info[i] {
		c.skippedPending = true
		return
	}
	c.completed++
	if lacksHint {
		c.lacking++
	}
}

// note adds a notice to r if some operations lack a hint. what completes a sentence such as "3 of 40 operations lack".
func (c *lackingCount) note(r *order.Rules, what string) {
	switch {
	case c.lacking == 0:
	case c.skippedPending:
		r.Notice("%d of %d completed operations lack %s", c.lacking, c.completed, what)
	default:
		r.Notice("%d of %d operations lack %s", c.lacking, c.completed, what)
	}
}

// noteGap adds a gap to r if v has completed reads, or else writes, and none of them passes hasHints. needs names those
// hints. A few operations without hints are common, but a whole kind without them means that the oracle tests far less
// than the user believes.
func noteGap(v *history.View, r *order.Rules, reads bool, needs string, hasHints order.Filter) {
	isOfKind := func(op int32) bool { return !v.Info[op] && v.Read[op] == reads }
	isHinted := func(op int32) bool { return isOfKind(op) && hasHints(op) }
	if v.Read != nil && slices.ContainsFunc(v.Positions(), isOfKind) && !slices.ContainsFunc(v.Positions(), isHinted) {
		r.Gaps = append(r.Gaps, order.Gap{Reads: reads, Needs: needs})
	}
}
