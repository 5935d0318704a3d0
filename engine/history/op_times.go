package history

// This file has the type by which a model learns when its operations ran, as it must if its values expire.

import "time"

// Times says when an operation ran, as durations since time 0 of its history. If the input type of a Go model
// embeds a Times, the model gets it filled in. Both times allow for the clock error; see [Clock.Interval] and
// pinyon.Times.
type Times struct {
	Call time.Duration
	// Return is when the operation returned. For a pending operation it is over a century, but small enough that
	// adding a timeout to it does not overflow.
	Return time.Duration
}
