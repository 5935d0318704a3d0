package harness

// This file settles a run's limit on pending operations, and warns if the run's own faults can exceed it.

import (
	"fmt"
	"time"

	"pinyon/faultnet"
)

// expiry returns the limit on pending operations, or 0 if there is none.
func (c *Config) expiry() time.Duration { return c.settleExpiry(&settler{}) }

// settleExpiry is expiry, and adds the limit to s if there is one.
func (c *Config) settleExpiry(s *settler) time.Duration {
	limit := c.PendingExpires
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
	hold := longestHold(plan.Steps, c.Timeout+c.Target.Claim().Failover, c.losesPackets)
	if limit == 0 || limit >= hold {
		return nil
	}
	const step = 100 * time.Millisecond
	faults := "this run's faults"
	if c.Endless != nil { // plan has no more than those
		faults = "even the first round's faults"
	}
	return []string{fmt.Sprintf("--pending-expires %v may blame a correct store, because %s "+
		"and the recovery from them may hold a write for up to %v; use at least that limit "+
		"(see docs/guides/handling-timeouts.md)",
		limit, faults, (hold + step - 1).Truncate(step))}
}

// losesPackets reports whether a fault may make TCP retransmit. A proxy acknowledges whatever it holds or drops.
func (c *Config) losesPackets(step faultnet.Step) bool {
	return step.Kind == faultnet.Command || step.Kind.OnLinks() && c.location().Traits().SeesPackets
}

// These describe the retransmissions of Linux's TCP on a local network; see tcp(7).
const (
	firstRetransmission = 200 * time.Millisecond // the first wait; each further one is twice as long
	longestBackoff      = 2 * time.Minute        // no wait is longer
	tcpGivesUp          = 30 * time.Minute       // the upper end of what tcp_retries2 amounts to by default
)

// longestHold returns how long a series of faults can hold a write, with the recovery after it. Every kind of fault
// counts: even a killed node may have a write in its log, and apply it after its restart. steps are sorted by time.
//
// Whoever doubles the time between retries, as TCP and many stores do, may wait after a fault as long again as it has
// waited so far. If packets were lost, and the next fault can hit their retransmission, it belongs to the same series.
func longestHold(steps []faultnet.Step, recovery time.Duration, losesPackets func(faultnet.Step) bool) time.Duration {
	var longest, from, until time.Duration
	for _, step := range steps {
		if step.At > until {
			from = step.At
		}
		end := step.At + step.For + step.Delay + step.Jitter
		waited := end - from
		retry := end + min(waited+firstRetransmission, longestBackoff)
		longest = max(longest, retry-from+recovery)
		if losesPackets(step) && waited < tcpGivesUp {
			end = retry
		}
		until = max(until, end)
	}
	return longest
}
