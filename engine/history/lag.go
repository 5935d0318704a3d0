package history

// This file has the measure of staleness that checks, oracles and reports share.

import "time"

// Lag says how stale a read is: how far it is behind the writes that were acknowledged before it was called. A Lag
// also serves as a bound on staleness. A negative field is not known or, in a bound, sets no limit.
type Lag struct {
	// Time is how long before the call of the read the earliest write that it misses had returned.
	Time time.Duration
	// Versions is the number of acknowledged writes that the read misses.
	Versions int64
}

// Exceeds reports whether l is beyond a bound, in time or in versions.
func (l Lag) Exceeds(bound Lag) bool {
	return bound.Time >= 0 && l.Time > bound.Time || bound.Versions >= 0 && l.Versions > bound.Versions
}
