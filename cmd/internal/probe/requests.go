package probe

import (
	"fmt"
	"time"

	"pinyon/engine/history"
	"pinyon/harness"
	"pinyon/internal/phrase"
)

// This file counts the probe's requests by outcome, and words the report's notes about a store that failed, stalled
// or throttled. None of that breaks a guarantee, but a user should know of it.

// Requests counts all requests that a probe sent, whether or not a history records them, and its failed attempts to
// connect.
type Requests struct {
	OK int `json:"ok"`
	// Refused counts those that a healthy store may refuse too: for a conflict, a rate limit or an unsupported
	// operation.
	Refused   int           `json:"refused"`
	Failed    int           `json:"failed"`    // for any other reason, and certainly without effect
	Pending   int           `json:"pending"`   // the outcome is unknown, as after a timeout
	Throttled int           `json:"throttled"` // how many of the refused and pending ones hit a rate limit
	Slowest   time.Duration `json:"slowest_ns"`
	LastError string        `json:"last_error,omitempty"` // of the latest failed or pending request
}

// stallThreshold is how long a request must take for the report to mention a stall.
const stallThreshold = 2 * time.Second

// countRequest counts a request that began at the given time, and has just ended with the result r.
func (p *probe) countRequest(r harness.Result, began time.Time) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	requests := &p.report.Requests
	// The store answered that requests come too fast, as with HTTP's status 429.
	if throttled(r) {
		requests.Throttled++
	}
	requests.Slowest = max(requests.Slowest, time.Since(began))
	switch {
	case r.Outcome == history.OK:
		requests.OK++
	// These are an unsupported operation, a conflict between SQL transactions, a lost race, and a rate limit.
	case r.Never || conflictError().MatchString(r.Error) || lostRace(r) || throttled(r) && r.Outcome == history.Fail:
		requests.Refused++
	case r.Outcome == history.Fail:
		requests.Failed++
		requests.LastError = r.Error
	default:
		requests.Pending++
		requests.LastError = r.Error
	}
}

// notes returns the report's notes about failed and slow requests, if there were any.
func (n Requests) notes() (list []string) {
	if n.Failed+n.Pending > 0 {
		list = append(list, fmt.Sprintf(
			"Of %s requests, %s failed, and %s timed out or had an unknown outcome; last error: %.200s",
			phrase.Number(n.OK+n.Refused+n.Failed+n.Pending), phrase.Number(n.Failed), phrase.Number(n.Pending),
			n.LastError))
	}
	if n.Slowest >= stallThreshold {
		list = append(list, fmt.Sprintf("The store stalled: its slowest request took %.1f s.", n.Slowest.Seconds()))
	}
	return list
}

// throttlingNotes returns a note on how the probe adapted to the store's rate limits, or nil if it did not have to.
func (p *probe) throttlingNotes() []string {
	var measures []string
	if p.limits.hasKeyLimit {
		measures = append(measures, fmt.Sprintf("waited %.1f s between writes of a key", keyRest.Seconds()))
	}
	// The store also has a limit on all requests together, and the probe has reached it.
	if p.limits.overallWasHit {
		measures = append(measures, "lowered its rate")
	}
	if measures == nil {
		return nil
	}
	requests := phrase.Count(p.report.Requests.Throttled, "request")
	return []string{fmt.Sprintf("The store throttled %s, so the probe %s.", requests, phrase.And(measures))}
}
