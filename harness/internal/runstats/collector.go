package runstats

// This file has the Collector, which is the package's entry point.

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// An operation that succeeds counts as not served while it waited, if it took at least stallTime and also stallFactor
// times the median latency of its name. Without that rule, a pause shorter than the clients' timeout would be missed.
// The factor exempts stores and operations that are always slow, such as a long poll.
const (
	stallTime   = int64(250 * time.Millisecond)
	stallFactor = 10
)

// maxListedMessages is how many groups of errors, and of errors in logs, the statistics list.
const maxListedMessages = 20

// Options describe a run to a Collector.
type Options struct {
	Nodes []string
	// PrimaryOnly says that only one node at a time serves clients, so that a recovery need not wait for the others.
	PrimaryOnly bool
	// Keep is how much of the latest time the timeline keeps at least; 0 keeps all. Earlier faults are not measured.
	Keep time.Duration
}

// Operation is one attempt of a client.
type Operation struct {
	Node, Name       string
	Write            bool // it tries to change something
	Called, Returned int64
	Outcome          history.Outcome
	Unsent           bool // the client could not connect
	Error            string
}

// Collector gathers the statistics of one run. It is safe for concurrent use.
type Collector struct {
	options Options

	mutex      sync.Mutex
	timeline   *timeline
	operations map[string]*operationCounts // by name
	errors     messageCounts
	logErrors  messageCounts
	leaders    leaderLog
}

// operationCounts is what a Collector keeps for the operations of one name.
type operationCounts struct {
	failed, pending, unsent int64
	latencies               histogram // of those that succeeded
}

// New returns a Collector for a run that has just begun.
func New(o Options) *Collector {
	return &Collector{options: o, timeline: newTimeline(o.Nodes, o.Keep), operations: map[string]*operationCounts{}}
}

// Add counts an operation that has returned.
func (c *Collector) Add(op Operation) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	counts := c.operations[op.Name]
	if counts == nil {
		counts = &operationCounts{}
		c.operations[op.Name] = counts
	}
	class := reads
	if op.Write {
		class = writes
	}
	switch {
	case op.Unsent:
		counts.unsent++
	case op.Outcome == history.Fail:
		counts.failed++
	case op.Outcome == history.Info:
		counts.pending++
	default:
		latency := op.Returned - op.Called
		counts.latencies.add(latency)
		if latency >= stallTime && latency >= stallFactor*counts.latencies.quantile(0.5) {
			c.timeline.mark(op.Node, op.Called, op.Returned-slotTime, class.unserved)
		}
		c.timeline.mark(op.Node, op.Returned, op.Returned, class.served)
		return
	}
	c.timeline.mark(op.Node, op.Called, op.Returned, class.unserved)
	c.errors.add(op.Node, op.Returned, cmp.Or(op.Error, "(no message)"))
}

// AddLogError counts a line of a node's log that reports a serious error.
func (c *Collector) AddLogError(node string, at int64, line string) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.logErrors.add(node, at, line)
}

// Statistics returns the statistics up to the time now. Of each fault it needs Label, Text, From and To, and it fills
// in the rest.
func (c *Collector) Statistics(faults []report.FaultImpact, now int64) *report.Statistics {
	s := &report.Statistics{}
	// The timeline ends with the last operation or fault, and not with whatever the harness has done since.
	var lastHealed int64
	for _, f := range faults {
		lastHealed = max(lastHealed, f.To)
	}
	t := c.snapshot(s, lastHealed) // the rest needs no lock, so that clients do not wait for it
	outages := t.allOutages()
	s.Availability = t.availability(outages)
	if c.options.PrimaryOnly {
		outages.nodes = nil
	}
	faults = algo.SortedFunc(faults, func(a, b report.FaultImpact) int { return cmp.Compare(a.From, b.From) })
	measureFaults(faults, outages, now)
	s.Faults = slices.DeleteFunc(faults, func(f report.FaultImpact) bool { return f.From < t.time(0) })
	return s
}

// snapshot fills in the counts of s, and returns a copy of the timeline that reaches at least to the time until.
func (c *Collector) snapshot(s *report.Statistics, until int64) *timeline {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	for _, name := range algo.SortedKeys(c.operations) {
		counts := c.operations[name]
		s.Operations = append(s.Operations, report.OperationStats{
			Name:    name,
			OK:      counts.latencies.count,
			Failed:  counts.failed,
			Pending: counts.pending,
			Unsent:  counts.unsent,
			Median:  counts.latencies.quantile(0.5),
			P95:     counts.latencies.quantile(0.95),
			P99:     counts.latencies.quantile(0.99),
			Max:     counts.latencies.max,
		})
	}
	s.Errors, s.OtherErrors = c.errors.list(func(a, b report.MessageCount) int { return cmp.Compare(b.Count, a.Count) })
	s.LogErrors, s.OtherLogErrors = c.logErrors.list(func(a, b report.MessageCount) int {
		return cmp.Compare(a.First, b.First)
	})
	s.Leadership = c.leaders.leadership()
	c.timeline.extend(until)
	return c.timeline.clone()
}
