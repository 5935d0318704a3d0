package observer

// This file watches who leads the store, and decides whether a run has tested a failover.

import (
	"context"
	"slices"
	"strings"
	"time"

	"pinyon/consistency/report"
	"pinyon/harness/internal/async"
	"pinyon/internal/algo"
)

// After asking who leads, the observer rests for restFactor times as long as the answer took, within these bounds.
// So it asks often where that is cheap, and seldom where it starts a process on every node.
const (
	restFactor = 20
	minRest    = 100 * time.Millisecond
	maxRest    = time.Second
)

// WatchLeaders calls ask at intervals in the background, until ctx ends. ask returns the nodes that lead at present.
// ctx must end before the observer is closed.
func (o *Observer) WatchLeaders(ctx context.Context, ask func(context.Context) []string) {
	o.polling.Go(func() {
		var leaders []string
		// The last answer stands until the end of the load.
		defer func() { o.collector.AddLeaders(o.clock.Now(), leaders) }()
		for {
			asked := o.clock.Now()
			answer := ask(ctx)
			if ctx.Err() != nil { // the question was cut off, so the answer means nothing
				return
			}
			leaders = answer
			o.collector.AddLeaders(asked, leaders)
			took := time.Duration(o.clock.Now() - asked)
			if !async.Sleep(ctx, min(max(restFactor*took, minRest), maxRest)) {
				return
			}
		}
	})
}

// FailoverCaveat returns report.NoFailover if it applies, and otherwise "". targets has the leader of each fault that
// was aimed at the leader. stats may be nil.
func FailoverCaveat(stats *report.Statistics, targets []string) string {
	if stats == nil || len(targets) == 0 {
		return ""
	}
	if stats.Leadership == nil { // the observer never got an answer, so only the faults can have met a change
		if slices.ContainsFunc(targets, func(target string) bool { return target != targets[0] }) {
			return ""
		}
		return report.NoFailover
	}
	// A fault asks for the leader itself, so it may have met one that the observer missed.
	wasMissed := func(target string) bool {
		hasTarget := func(p report.LeaderPeriod) bool { return slices.Contains(p.Nodes, target) }
		return !slices.ContainsFunc(stats.Leadership.Periods, hasTarget)
	}
	if stats.Leadership.Changes > 0 || slices.ContainsFunc(targets, wasMissed) {
		return ""
	}
	return report.NoFailover
}

// maxPrintedPeriods is how many periods of leadership the terminal shows.
const maxPrintedPeriods = 8

// printLeadership prints who led when. l may be nil.
func printLeadership(l *report.Leadership, line func(format string, args ...any)) {
	if l == nil || len(l.Periods) == 0 {
		return
	}
	if len(l.Periods) == 1 {
		line("leader      %s throughout", l.Periods[0].Who())
		return
	}
	shown := algo.Map(l.Periods[:min(len(l.Periods), maxPrintedPeriods)], func(p report.LeaderPeriod) string {
		return p.Who() + " from " + report.MomentText(p.From)
	})
	if more := len(l.Periods) - len(shown); more > 0 {
		shown = append(shown, "and more in the HTML report")
	}
	line("leader      %s", strings.Join(shown, ", "))
	line("failovers   %s", l.Summary())
}
