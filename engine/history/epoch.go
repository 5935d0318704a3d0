package history

import (
	"slices"
	"time"
)

// Rebase calls CountFromFirstCall if h has a time above MaxTime, as Unix
// nanoseconds are. The readers and Pack do so themselves.
func Rebase(h *Raw) { rebase(&h.About, &h.calls) }

// CountFromFirstCall shifts the operations and notes of h so that the first call
// is at 0. The old time of that call is kept in Header.TimeOrigin, and as a date
// in Header.Started unless that is set.
func CountFromFirstCall(h *Raw) { shift(&h.About, &h.calls, firstCall(&h.About, &h.calls)) }

func rebase(about *About, c *calls) {
	late := c.n == 0 && firstCall(about, c) > MaxTime
	for i := 0; i < c.n && !late; i++ {
		late = c.invoke[i] > MaxTime || c.ret[i] > MaxTime && c.outcome[i] != Info
	}
	if late {
		shift(about, c, max(firstCall(about, c), 0))
	}
}

// firstCall returns the time of the earliest call or, without any, of the first note.
func firstCall(about *About, c *calls) int64 {
	switch {
	case c.n > 0:
		return slices.Min(c.invoke)
	case len(about.Notes) > 0:
		return about.Notes[0].From
	}
	return 0
}

func shift(about *About, c *calls, origin int64) {
	if origin == 0 {
		return
	}
	// A time that would wrap around stays out of range, for Validate to report.
	since := func(t int64) int64 {
		if (t-origin < t) != (origin > 0) {
			return t
		}
		return t - origin
	}
	for i := range c.n {
		if c.invoke[i] = since(c.invoke[i]); c.outcome[i] != Info {
			c.ret[i] = since(c.ret[i])
		}
	}
	about.Notes = slices.Clone(about.Notes) // the caller may share them
	for i := range about.Notes {
		note := &about.Notes[i]
		if note.From = clamp(since(note.From)); note.To != Never {
			note.To = clamp(since(note.To))
		}
	}
	head := &about.Header
	if head.TimeOrigin += origin; head.Started == "" {
		head.Started = time.Unix(0, head.TimeOrigin).UTC().Format(time.RFC3339Nano)
	}
}

func clamp(t int64) int64 { return min(max(t, -MaxTime), MaxTime) }
