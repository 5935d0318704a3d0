package history

// This file tells the pending operations that have timed out from those that are merely shown without their result.

import "slices"

// StillInFlight is the Error of a pending operation that has not timed out: its answer may still come, or was left out
// of this history. Header.PendingExpires does not apply to it, since an answered call may take any time. The mark is
// an error text so that it stays with the operation in every copy, merge and file.
const StillInFlight = "(still in flight)"

func (h *Of[In, Out]) isStillInFlight(i int) bool { return h.Ops[i].Error == StillInFlight }

func (h *Raw) isStillInFlight(i int) bool { return h.errors.get(i) == StillInFlight }

// exemptInFlight makes Expires false for the operations of h that are StillInFlight. v is the View of h, and is
// returned.
func (v *View) exemptInFlight(h History) *View {
	isShared := true // with h
	for i, outcome := range v.outcomes {
		if outcome != Info || !h.isStillInFlight(i) {
			continue
		}
		if isShared {
			v.outcomes = slices.Clone(v.outcomes)
			isShared = false
		}
		v.outcomes[i] = OK
	}
	return v
}
