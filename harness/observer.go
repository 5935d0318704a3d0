package harness

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"sync"
	"time"

	"pinyon/consistency/anomaly"
	"pinyon/consistency/report"
	"pinyon/faultnet"
	"pinyon/harness/internal/async"
	"pinyon/harness/internal/clients"
	"pinyon/harness/internal/nodelog"
	"pinyon/harness/internal/runclock"
	"pinyon/harness/internal/runstats"
	"pinyon/harness/internal/workload"
	"pinyon/internal/phrase"
)

// This file gathers the statistics of a run, and prints those on which a user acts. It passes the clients' operations
// and the errors in the nodes' logs to package runstats, which does the computing.

const (
	// logScanInterval is how often the logs are searched for new errors, and so the precision of their times.
	logScanInterval = 50 * time.Millisecond
	// continuousWindow is for how much of the latest time a continuous run keeps the availability of its nodes.
	continuousWindow = time.Hour

	maxPrintedErrors = 3 // of clients, and again of logs
)

// observer gathers the statistics of one run. A nil observer gathers nothing.
type observer struct {
	collector *runstats.Collector
	clock     runclock.Clock
	work      *workload.Workload

	mutex   sync.Mutex // guards logs
	logs    []*nodelog.Scanner
	stop    context.CancelFunc // ends the goroutine that polls the logs
	polling sync.WaitGroup
}

// observe starts to gather the statistics of a load that is about to begin. The caller must close the observer.
func observe(c *Config, cl *deployment, l *clients.Load) (*observer, error) {
	claim := c.Target.Claim()
	patterns, err := compileLogErrors(claim)
	if err != nil {
		return nil, err
	}
	options := runstats.Options{Nodes: cl.Topology.Nodes, PrimaryOnly: claim.PrimaryOnly}
	if c.Endless != nil {
		options.Keep = continuousWindow
	}
	ctx, stop := context.WithCancel(context.Background())
	o := &observer{collector: runstats.New(options), clock: l.Clock, work: l.Work, stop: stop}
	for _, id := range cl.StartedNodes() {
		found := func(message string) { o.collector.AddLogError(id, o.clock.Now(), message) }
		o.logs = append(o.logs, nodelog.NewScanner(cl.Log(id), patterns, found))
	}
	o.polling.Go(func() {
		for ok := true; ok; ok = async.Sleep(ctx, logScanInterval) {
			o.scanLogs()
		}
	})
	return o, nil
}

// close stops following the logs.
func (o *observer) close() {
	o.stop()
	o.polling.Wait()
}

// scanLogs looks for errors in what the nodes have logged since its previous call.
func (o *observer) scanLogs() {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	for _, log := range o.logs {
		log.Scan()
	}
}

// add counts an attempt of a client.
func (o *observer) add(a clients.Attempt) {
	attempt := runstats.Operation{
		Name: a.Op.F, Node: a.Node, Called: a.Called, Returned: a.Returned, Outcome: a.Result.Outcome, Unsent: !a.Sent,
	}
	if a.Result.Error != "" {
		attempt.Error = phrase.OneLine(a.Result.Error)
	}
	// An attempt to take an element is a write, whether or not it gets one.
	attempt.Write = o.work.Wrote(a.Op, workload.Result{}) || o.work.Role(a.Op.F) == workload.Takes
	o.collector.Add(attempt)
}

// statistics returns the statistics so far, given the evidence of the faults so far.
func (o *observer) statistics(evidence []Evidence) *report.Statistics {
	if o == nil {
		return nil
	}
	o.scanLogs()
	now := o.clock.Now()
	var faults []report.FaultImpact
	for _, e := range evidence {
		if !e.Applied {
			continue
		}
		fault := report.FaultImpact{Label: e.Label(), Text: narrate(e.Step), From: e.From, To: e.To}
		switch e.Kind {
		case faultnet.Command: // the user's own faults are told apart by their names
			fault.Label = e.Hits
			fault.Text = e.Hits
		case faultnet.Drop: // as a sweep's findings call it
			fault.Label = "partition"
		}
		if e.To < e.From { // it was never taken back
			fault.To = now
		}
		faults = append(faults, fault)
	}
	return o.collector.Statistics(faults, now)
}

// printUnsent accounts for the attempts that appear among the errors, but not among the operations.
func (s *Summary) printUnsent(line func(format string, args ...any)) {
	if s.Statistics == nil {
		return
	}
	var unsent int64
	for _, op := range s.Statistics.Operations {
		unsent += op.Unsent
	}
	if unsent > 0 {
		line("not sent    %s, because the client could not connect", phrase.Count(int(unsent), "further operation"))
	}
}

// printStatistics prints the fault that hurt most, the most frequent errors, and the errors in the logs that no crash
// has quoted. The reports have the rest. line prints one line.
func (s *Summary) printStatistics(line func(format string, args ...any)) {
	stats := s.Statistics
	if stats == nil {
		return
	}
	if i := stats.WorstFault(); i >= 0 {
		printWorstFault(stats.Faults[i], stats.Faults, line)
	}
	otherErrors := stats.OtherErrors
	for i, e := range stats.Errors {
		if i < maxPrintedErrors {
			line("errors      %s of this kind: %.160s", phrase.Number(e.Count), e.Message)
		} else {
			otherErrors += e.Count
		}
	}
	if otherErrors > 0 {
		line("errors      %s of other kinds; see the HTML report", phrase.Number(otherErrors))
	}
	logErrors := slices.DeleteFunc(slices.Clone(stats.LogErrors), func(e report.MessageCount) bool {
		return slices.ContainsFunc(s.Crashes, func(c report.Crash) bool { return c.Message == e.Message })
	})
	for _, e := range logErrors[:min(len(logErrors), maxPrintedErrors)] {
		repeats := ""
		if e.Count > 1 {
			repeats = fmt.Sprintf(" (and %s like it)", phrase.Number(e.Count-1))
		}
		line("node log    %s at %.1f s%s: %s", e.Nodes[0], time.Duration(e.First).Seconds(), repeats, e.Message)
	}
	if more := len(logErrors) - maxPrintedErrors; more > 0 {
		line("node log    %s in the report", phrase.Count(more, "other error"))
	}
}

// printWorstFault names the fault f, which is one of all. It prints the outage that f caused, if any, and how long the
// store took to recover from it.
func printWorstFault(f report.FaultImpact, all []report.FaultImpact, line func(format string, args ...any)) {
	concurrent := slices.ContainsFunc(all, func(other report.FaultImpact) bool {
		return other != f && other.From < f.To && f.From < other.To
	})
	otherCause := ""
	if concurrent {
		otherCause = "; another fault was active at the same time"
	} else if f.Overlapped {
		otherCause = "; the store was already unavailable when this fault began"
	}
	line("worst fault %s, from %.1f s to %.1f s%s",
		f.Text, time.Duration(f.From).Seconds(), time.Duration(f.To).Seconds(), otherCause)

	// Each figure may be the sum of several outages, between which operations succeeded.
	var lost []string
	if f.WritesUnavailable > 0 {
		lost = append(lost, "without writes for a total of "+anomaly.Duration(f.WritesUnavailable))
	}
	if f.ReadsUnavailable > 0 {
		lost = append(lost, "without reads for a total of "+anomaly.Duration(f.ReadsUnavailable))
	}
	if lost != nil {
		line("outage      that fault left the whole store %s", phrase.And(lost))
	}
	switch {
	case f.Recovery <= 0:
	case f.Recovered:
		line("recovery    all nodes were serving again %s after that fault ended", anomaly.Duration(f.Recovery))
	default:
		line("recovery    at least %s; %s before the store had fully recovered",
			anomaly.Duration(f.Recovery), whatEndedRecovery(f, all))
	}
}

// whatEndedRecovery says why the recovery from f was not measured to its end. all is sorted by time.
func whatEndedRecovery(f report.FaultImpact, all []report.FaultImpact) string {
	next := slices.IndexFunc(all, func(other report.FaultImpact) bool { return other.To > f.To })
	// If the store never served again, the measurement went on through the later faults.
	if next < 0 || all[next].From < f.To+f.Recovery {
		return "the run ended"
	}
	return "the next fault began"
}

// compileLogErrors compiles the patterns that a claim adds.
func compileLogErrors(claim Claim) (patterns []*regexp.Regexp, err error) {
	for _, text := range claim.LogErrors {
		pattern, err := regexp.Compile(text)
		if err != nil {
			return nil, fmt.Errorf(`the claim of %s has %q in "log_errors": %w`, claim.Name, text, err)
		}
		patterns = append(patterns, pattern)
	}
	return patterns, nil
}
