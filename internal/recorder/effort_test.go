package recorder

import (
	"testing"
	"time"
)

func TestWhenTheDriverStops(t *testing.T) {
	if processors() == 1 {
		t.Skip("one processor gets no overtime")
	}
	// Each test has run 200 scripts, with the default duration of a second.
	const longWaits = 4 * time.Second
	for name, test := range map[string]struct {
		ran, waited, processorTime, untilDeadline time.Duration
		overlapped, minRounds                     int
		stops                                     bool
	}{
		"quiet, and the object is slow":    {ran: 2 * time.Second, overlapped: 300, stops: true},
		"quiet, below the minimum":         {ran: 2 * time.Second, overlapped: 300, minRounds: 301},
		"crowded":                          {ran: 10 * time.Second, waited: longWaits, overlapped: 300},
		"crowded, with enough rounds":      {ran: 10 * time.Second, waited: longWaits, overlapped: 5000, stops: true},
		"crowded, at the cap":              {ran: 30 * time.Second, waited: longWaits, overlapped: 300, stops: true},
		"crowded, with a close deadline":   {ran: 10 * time.Second, waited: longWaits, overlapped: 300, untilDeadline: time.Minute, stops: true},
		"the object takes the processors":  {ran: 10 * time.Second, waited: longWaits, overlapped: 300, processorTime: time.Hour, stops: true},
		"below the minimum, but timed out": {ran: 30 * time.Second, overlapped: 300, minRounds: 301, stops: true},
	} {
		d := &stressTester{began: time.Now().Add(-test.ran), waited: test.waited}
		d.options = StressOptions{Duration: time.Second, Timeout: 10 * time.Second, MinRounds: test.minRounds}
		d.processorTimeBefore = processorTime() - test.processorTime
		if test.untilDeadline != 0 {
			d.stopAt = time.Now().Add(test.untilDeadline)
		}
		n := test.overlapped
		d.total = progress{scripts: 200, rounds: n, passed: n, overlapping: n, parallel: n, usefulRounds: n}
		if got := d.shouldStop(stopwatch{tester: d, start: d.began}); got != test.stops {
			t.Errorf("%s: stops is %v", name, got)
		}
	}
}
