package harness

// This file settles a run's limit on pending operations, and warns if the run's own faults can exceed it.

import (
	"cmp"
	"fmt"
	"time"

	"pinyon/faultnet"
)

// expiry returns the limit on pending operations, or 0 if there is none.
func (c *Config) expiry() time.Duration { return c.settleExpiry(&settler{}) }

// settleExpiry is expiry, and adds the limit to s if there is one.
func (c *Config) settleExpiry(s *settler) time.Duration {
	limit := c.PendingExpires
	if c.Endless != nil {
		limit = cmp.Or(limit, c.Endless.PendingExpires)
	}
	source := FromConfig
	if limit == 0 {
		limit = c.Target.Claim().pendingExpires
		source = FromClusterFile
	}
	if limit <= 0 {
		return 0
	}
	s.list = append(s.list, Setting{Name: "pending-expires", Value: limit.String(), Source: source})
	return limit
}

// expiryWarnings returns a warning if a correct store may exceed the limit on pending operations under plan.
func (c *Config) expiryWarnings(plan *faultnet.Schedule) []string {
	limit := c.expiry()
	// A store needs some time after a fault to work off what it has held. Its timeout is meant to allow for that.
	hold := longestHold(plan.Steps, c.Timeout+c.Target.Claim().Failover)
	if limit == 0 || limit >= hold {
		return nil
	}
	const step = 100 * time.Millisecond
	return []string{fmt.Sprintf("--pending-expires %v may blame a correct store, because this run's faults "+
		"and the recovery from them can hold a write for %v or more; use a limit of several times that",
		limit, (hold + step - 1).Truncate(step))}
}

// longestHold returns the length of the longest period in which some fault is in place, plus the recovery after it.
// Every kind of fault counts: even a killed node may have a write in its log, and apply it after its restart. steps are
// sorted by time.
func longestHold(steps []faultnet.Step, recovery time.Duration) time.Duration {
	var longest, from, until time.Duration
	for _, step := range steps {
		if step.At > until {
			from = step.At
		}
		until = max(until, step.At+step.For+step.Delay+step.Jitter)
		longest = max(longest, until-from+recovery)
	}
	return longest
}
