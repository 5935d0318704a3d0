package report

// This file has the part of a run's statistics that says who led the store when.

import (
	"strings"

	"pinyon/internal/phrase"
)

// NoFailover is the caveat of a run whose faults were aimed at a leader that was never seen to change.
const NoFailover = "the leader was never seen to change, so no failover was tested"

// MaxLeaderPeriods is how many of the latest periods a Leadership lists.
const MaxLeaderPeriods = 1000

// Leadership says which nodes led a store while its clients worked. The harness asks at intervals, so a period may
// have begun a little earlier or later than it says, and a short one may be missing.
type Leadership struct {
	// Periods follow each other without gaps, earliest first. Of very many, only the latest are listed.
	Periods []LeaderPeriod `json:"periods"`
	// Changes counts how often another node took over. It is no change if the leader is lost and then returns.
	Changes int `json:"changes"`
}

// A LeaderPeriod is a time in which the same nodes led.
type LeaderPeriod struct {
	From int64 `json:"from"`
	To   int64 `json:"to"`
	// Nodes is empty if the store named no leader. It has several nodes if each of them said that it led.
	Nodes []string `json:"nodes"`
}

// Who names the leaders of the period: "n1", "n1 and n2 at once" or "none".
func (p LeaderPeriod) Who() string {
	switch len(p.Nodes) {
	case 0:
		return "none"
	case 1:
		return p.Nodes[0]
	}
	return phrase.And(p.Nodes) + " at once"
}

// Summary counts the changes of leader, and adds up the times with no leader and with several, as in
// "2 changes of leader; no leader for a total of 1.2 s". The times cover only the periods that are listed.
func (l *Leadership) Summary() string {
	var withNone, withSeveral int64
	for _, p := range l.Periods {
		if len(p.Nodes) == 0 {
			withNone += p.To - p.From
		} else if len(p.Nodes) > 1 {
			withSeveral += p.To - p.From
		}
	}
	clauses := []string{"no change of leader"}
	if l.Changes > 0 {
		clauses[0] = phrase.Count(l.Changes, "change") + " of leader"
	}
	if withNone > 0 {
		clauses = append(clauses, "no leader for a total of "+OutageText(withNone))
	}
	if withSeveral > 0 {
		clauses = append(clauses, "several leaders at once for a total of "+OutageText(withSeveral))
	}
	if len(l.Periods) >= MaxLeaderPeriods && len(clauses) > 1 {
		clauses = append(clauses, "the times cover only the latest "+phrase.Count(len(l.Periods), "period"))
	}
	return strings.Join(clauses, "; ")
}
