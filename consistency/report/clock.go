package report

// This file says how reports write the moments of a history, so that the text and the HTML report agree.

import (
	"fmt"
	"time"

	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
)

// Clock describes the recorded times of a history.
type Clock struct {
	First, Last int64 // the earliest call, and the latest call or return
	// Origin is the time from which reports count. It is 0, unless times are negative or as large as dates.
	Origin int64
	Timed  bool // if not, the numbers are the positions of events
}

// Clock returns the clock of the history, including its failed operations.
func (in *Input) Clock() Clock {
	v := in.Subject.View
	about := in.About()
	c := Clock{Timed: !v.Untimed && !about.Untimed}
	isEmpty := true
	include := func(invoke, ret int64) {
		if isEmpty {
			c.First = invoke
			c.Last = invoke
			isEmpty = false
		}
		c.First = min(c.First, invoke)
		c.Last = max(c.Last, invoke)
		if ret != history.Never {
			c.Last = max(c.Last, ret)
		}
	}
	for x := range v.N {
		include(v.Invoke[x], v.Return[x])
	}
	for i := 0; in.Raw != nil && i < in.Raw.Len(); i++ {
		if in.Raw.Outcome(i) == history.Fail {
			include(in.Raw.Invoke(i), in.Raw.Return(i))
		}
	}
	if c.First < 0 || c.Last > 1<<50 { // the limit keeps times exact in the numbers of a script
		c.Origin = c.First
	}
	return c
}

// About returns the header and the notes of the history, which are empty if it has none.
func (in *Input) About() *history.About {
	switch {
	case in.Raw != nil:
		return &in.Raw.About
	case in.Recording.About != nil:
		return in.Recording.About
	}
	return &history.About{}
}

// Moment writes a time that is counted from Origin, as in "3.105 s".
func (c Clock) Moment(t int64) string {
	switch {
	case t == history.Never:
		return "the end"
	case !c.Timed:
		return fmt.Sprint("event ", t)
	case c.Last-c.First < int64(time.Second):
		return anomaly.ExactDuration(time.Duration(t))
	}
	return fmt.Sprintf("%.3f s", time.Duration(t).Seconds())
}
