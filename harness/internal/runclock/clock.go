package runclock

import (
	"math"
	"time"
)

// Clock gives every time of a run: nanoseconds on the monotonic clock since
// the run started.
type Clock struct{ start time.Time }

// New returns a clock that starts now.
func New() Clock { return Clock{time.Now()} }

// Now returns the time since the start.
func (c Clock) Now() int64 { return int64(time.Since(c.start)) }

// At returns the time of the clock at a moment, which is negative before its start.
func (c Clock) At(moment time.Time) int64 { return int64(moment.Sub(c.start)) }

// Start returns the moment at which the clock started.
func (c Clock) Start() time.Time { return c.start }

// Granularity measures the smallest step of the clock, in nanoseconds: two
// events less than a step apart may be recorded at one instant, or at two in
// the wrong order by one step. At least 1.
func (c Clock) Granularity() int64 {
	least := int64(math.MaxInt64)
	for range 100 {
		from := c.Now()
		to := c.Now()
		for to == from {
			to = c.Now()
		}
		least = min(least, to-from)
	}
	return max(least, 1)
}
