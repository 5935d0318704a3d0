package report

// This file has the statistics of a run of the test harness, which say how the store behaved: what each fault did to
// its availability, how fast it was, and which errors it gave. docs/guides/reading-a-run-report.md defines the
// measures, and package harness/internal/runstats computes them. All times are in nanoseconds, and moments count from
// the start of the run.

import (
	"cmp"
	"fmt"
	"time"

	"pinyon/consistency/anomaly"
	"pinyon/internal/phrase"
)

// Statistics describe how a store behaved during a run. They do not affect its verdict.
type Statistics struct {
	Faults       []FaultImpact    `json:"faults,omitempty"` // those that were applied, earliest first
	Availability *Availability    `json:"availability,omitempty"`
	Leadership   *Leadership      `json:"leadership,omitempty"` // nil without faults, or if the store names no leader
	Operations   []OperationStats `json:"operations,omitempty"` // sorted by name
	// Errors are the most frequent errors that clients got, and OtherErrors counts all the rest.
	Errors      []MessageCount `json:"errors,omitempty"`
	OtherErrors int64          `json:"other_errors,omitempty"`
	// LogErrors are the panics, fatal errors and failed assertions in the nodes' logs, earliest first.
	// OtherLogErrors counts the lines for which the list had no room.
	LogErrors      []MessageCount `json:"log_errors,omitempty"`
	OtherLogErrors int64          `json:"other_log_errors,omitempty"`
}

// FaultImpact says what one fault did to the availability of the store.
type FaultImpact struct {
	Label string `json:"label"` // its kind ("partition" for a drop), or the name of its action or command
	Text  string `json:"text"`  // such as "kill n2"
	From  int64  `json:"from"`
	To    int64  `json:"to"`

	// These say for how long no node served writes, and reads, during the fault and in its aftermath.
	WritesUnavailable int64 `json:"writes_unavailable"`
	ReadsUnavailable  int64 `json:"reads_unavailable"`
	// Recovery is the time from the end of the fault until the store and each node served again. If Recovered is
	// false, another fault or the end of the run came first. Recovery is then a lower bound, and 0 means unknown.
	Recovery  int64 `json:"recovery"`
	Recovered bool  `json:"recovered"`
	// Overlapped says that this fault is not the only possible cause: another was in place at the same time, or the
	// store was already unavailable when it began.
	Overlapped bool `json:"overlapped,omitempty"`
}

// Availability says who served when, in the time between From and To.
type Availability struct {
	From int64 `json:"from"`
	To   int64 `json:"to"`
	// These are the outages of the whole store. Of very many, only the longest are listed.
	WriteOutages []Outage           `json:"write_outages,omitempty"`
	ReadOutages  []Outage           `json:"read_outages,omitempty"`
	Nodes        []NodeAvailability `json:"nodes"`
}

// An Outage is a period in which clients asked in vain.
type Outage struct {
	From int64 `json:"from"`
	To   int64 `json:"to"`
}

// NodeAvailability says when one node served its clients.
type NodeAvailability struct {
	Node string `json:"node"`
	// States divides the time into equal periods, and has one character for each: NodeServing, NodeDegraded, NodeDown
	// or NodeIdle.
	States string `json:"states"`
}

// The characters of NodeAvailability.States.
const (
	NodeServing  = '+' // it served every operation
	NodeDegraded = '~' // it served some operations
	NodeDown     = '-' // it served none
	NodeIdle     = '.' // it was not asked
)

// OperationStats counts the operations of one name by outcome, and has the latencies of those that succeeded. The
// quantiles may be up to 4% too high.
type OperationStats struct {
	Name    string `json:"name"`
	OK      int64  `json:"ok"`
	Failed  int64  `json:"failed"`
	Pending int64  `json:"pending"`
	Unsent  int64  `json:"unsent,omitempty"` // the client could not connect, so they are not in the history
	Median  int64  `json:"p50"`
	P95     int64  `json:"p95"`
	P99     int64  `json:"p99"`
	Max     int64  `json:"max"`
}

// MessageCount counts messages that differ only in addresses, IDs and numbers other than statuses and error codes.
type MessageCount struct {
	Message string   `json:"message"` // the first of them
	Count   int64    `json:"count"`
	First   int64    `json:"first"` // when the first came
	Last    int64    `json:"last"`
	Nodes   []string `json:"nodes"` // where they came from, in the order of their first message
}

// Unavailable returns the longer of the times without writes and without reads.
func (f FaultImpact) Unavailable() int64 { return max(f.WritesUnavailable, f.ReadsUnavailable) }

// RecoveryText writes the time of the recovery: "1.2 s", "at least 3 s" or "not measured".
func (f FaultImpact) RecoveryText() string {
	switch {
	case f.Recovered:
		return OutageText(f.Recovery)
	case f.Recovery > 0:
		return "at least " + OutageText(f.Recovery)
	}
	return "not measured"
}

// Harm says what the fault did, as in "no writes for 1.2 s; all nodes served again 300 ms after the fault ended".
func (f FaultImpact) Harm() string {
	var lost []string
	if f.WritesUnavailable > 0 {
		lost = append(lost, "no writes for "+OutageText(f.WritesUnavailable))
	}
	if f.ReadsUnavailable > 0 {
		lost = append(lost, "no reads for "+OutageText(f.ReadsUnavailable))
	}
	text := "at least one node kept serving"
	if lost != nil {
		text = phrase.And(lost)
	}
	switch {
	case f.Recovery > 0 && f.Recovered:
		text += "; all nodes served again " + OutageText(f.Recovery) + " after the fault ended"
	case f.Recovery > 0:
		text += "; recovery took at least " + OutageText(f.Recovery) +
			", and was not complete when the next fault began or the run ended"
	}
	if f.Overlapped {
		text += "; another fault or an earlier outage may have contributed"
	}
	return text
}

// OutageText writes the length of an outage, a recovery or a lag.
func OutageText(ns int64) string {
	if ns == 0 {
		return "0"
	}
	return anomaly.Duration(ns)
}

// MomentText writes a moment of a run, as in "3.1 s".
func MomentText(ns int64) string { return fmt.Sprintf("%.1f s", time.Duration(ns).Seconds()) }

// CompareHarm orders faults by how much they hurt: by their unavailability, and among equals by their recovery.
func CompareHarm(a, b FaultImpact) int {
	return cmp.Or(cmp.Compare(a.Unavailable(), b.Unavailable()), cmp.Compare(a.Recovery, b.Recovery))
}

// WorstFault returns the index of the fault that hurt most, or -1 if none did any harm.
func (s *Statistics) WorstFault() int {
	index := -1
	var worst FaultImpact
	for i, f := range s.Faults {
		if CompareHarm(f, worst) > 0 {
			index = i
			worst = f
		}
	}
	return index
}

// ForSweep returns the part of the statistics that a sweep keeps of each run: the faults, and the first errors in the
// logs. It returns nil if there are neither, or if s is nil.
func (s *Statistics) ForSweep() *Statistics {
	if s == nil || len(s.Faults)+len(s.LogErrors) == 0 {
		return nil
	}
	const maxLogErrors = 3
	return &Statistics{Faults: s.Faults, LogErrors: s.LogErrors[:min(len(s.LogErrors), maxLogErrors)]}
}
