package runstats

// This file turns the answers to "who leads?" into periods.

import (
	"slices"

	"pinyon/consistency/report"
)

// leaderLog is the leadership so far.
type leaderLog struct {
	periods     []report.LeaderPeriod
	changes     int
	lastLeaders []string // of the latest period that had any
}

// AddLeaders records which nodes led at a time, which must not be earlier than that of the previous call. nodes is in
// the order of the run's nodes, and may be empty.
func (c *Collector) AddLeaders(at int64, nodes []string) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	log := &c.leaders
	if len(log.periods) > 0 {
		current := &log.periods[len(log.periods)-1]
		current.To = at
		if slices.Equal(current.Nodes, nodes) {
			return
		}
	}
	// The copy is never nil, so that JSON has an empty list for a time without a leader.
	log.periods = append(log.periods, report.LeaderPeriod{From: at, To: at, Nodes: append([]string{}, nodes...)})
	log.periods = log.periods[max(0, len(log.periods)-report.MaxLeaderPeriods):]
	if len(nodes) == 0 {
		return
	}
	isNew := func(node string) bool { return !slices.Contains(log.lastLeaders, node) }
	if log.lastLeaders != nil && slices.ContainsFunc(nodes, isNew) {
		log.changes++
	}
	log.lastLeaders = slices.Clone(nodes)
}

// leadership returns a copy of the log, or nil if the store never named a leader.
func (log *leaderLog) leadership() *report.Leadership {
	if log.lastLeaders == nil {
		return nil
	}
	return &report.Leadership{Periods: slices.Clone(log.periods), Changes: log.changes}
}
