package oracles

// This file counts the operations that lack the hints of an oracle, for the notices that say so.

import (
	"fmt"

	"pinyon/engine/history"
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

// String returns the subject of a notice, such as "3 of 40 operations".
func (c lackingCount) String() string {
	if c.skippedPending {
		return fmt.Sprintf("%d of %d completed operations", c.lacking, c.completed)
	}
	return fmt.Sprintf("%d of %d operations", c.lacking, c.completed)
}
