package sweep

// This file estimates how long a sweep will still take.

import "time"

// pace holds what the estimate needs to know of a sweep.
type pace struct {
	began    time.Time
	reused   int           // the runs that an earlier command finished, which took no time now
	parallel int           // how many runs go at a time
	limit    time.Duration // --time-limit, or 0
}

// remaining returns the time that the sweep still needs when finished of total runs have a result. It is 0 at the end.
func (p pace) remaining(now time.Time, finished, total int) time.Duration {
	elapsed := now.Sub(p.began)
	allowed := max(0, p.limit-elapsed).Round(time.Second)
	// Runs that begin together end at about the same time, so the unit of progress is a batch of parallel runs.
	batches := func(runs int) int { return (runs-1)/max(p.parallel, 1) + 1 }
	if finished >= total {
		return 0
	}
	done := batches(finished - p.reused)
	left := batches(total-p.reused) - done
	estimate := max(time.Second, (elapsed / time.Duration(done) * time.Duration(left)).Round(time.Second))
	if p.limit > 0 {
		return min(estimate, allowed)
	}
	return estimate
}
