package wording

// This file writes how far a read was behind, and the bounds on that lag.

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"pinyon/engine/history"
)

// ExactDuration is Duration with all its digits: "20.5 ms".
func ExactDuration(d time.Duration) string {
	unit := time.Nanosecond
	name := "ns"
	for _, next := range []string{"us", "ms", "s"} {
		if d >= 1000*unit {
			unit = 1000 * unit
			name = next
		}
	}
	return strconv.FormatFloat(float64(d)/float64(unit), 'f', -1, 64) + " " + name
}

// BoundText writes a bound on the lag behind a key: "20 ms and 3 versions".
func BoundText(b history.Lag) string { return LagText(b, ExactDuration(b.Time), InVersions) }

// LagUnit is the singular and the plural of what a lag is counted in.
type LagUnit [2]string

// The units of lags.
var (
	InVersions = LagUnit{"version", "versions"}
	InEntries  = LagUnit{"entry", "entries"} // of a replicated log
	InWrites   = LagUnit{"write", "writes"}
)

// Count writes a number with its unit: "3 versions".
func (u LagUnit) Count(n int64) string {
	if n == 1 {
		return "1 " + u[0]
	}
	return fmt.Sprintf("%d %s", n, u[1])
}

// LagText writes the fields of l that are given: "20 ms and 3 versions". time is l.Time, already formatted.
func LagText(l history.Lag, time string, unit LagUnit) string {
	var parts []string
	if l.Time >= 0 {
		parts = append(parts, time)
	}
	if l.Versions >= 0 {
		parts = append(parts, unit.Count(l.Versions))
	}
	return strings.Join(parts, " and ")
}
