package history

import "time"

// Lag is how far a read is behind the acknowledged writes, or may be at most. A
// negative field is not given.
type Lag struct {
	Time     time.Duration // from the return of the first write that it misses to its call
	Versions int64         // how many writes it misses

	_ struct{}
}

// Exceeds reports whether l is beyond a bound, in time or in versions.
func (l Lag) Exceeds(bound Lag) bool {
	return bound.Time >= 0 && l.Time > bound.Time || bound.Versions >= 0 && l.Versions > bound.Versions
}
