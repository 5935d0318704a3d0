package report

// This file has the running totals of a history that is checked while it grows, as by "pinyon check --follow".
// Such a check holds only a window of recent operations. It checks the window again and again, and discards
// the operations that no later one can depend on. A report can therefore explain only the latest window, and
// takes the counts for the whole history from a Stream. Package follow fills it in.

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// Stream is what is known so far about a history that is checked as it grows.
type Stream struct {
	// These count all operations so far, by their outcome.
	OK      int64 `json:"ok"`
	Failed  int64 `json:"fail"`
	Pending int64 `json:"info"` // timed out, or still in flight
	// Held is the number of operations that the last check had in memory. Partial says that earlier ones
	// were discarded.
	Held    int  `json:"held"`
	Partial bool `json:"partial"`
	// Resumed says that the violation shows only if the check starts from the state that the discarded
	// operations left, so the remaining operations alone do not show it.
	Resumed bool `json:"resumed,omitempty"`

	KeptGoing   bool             `json:"kept_going,omitempty"` // a violation did not end the check
	Anomalies   map[string]int64 `json:"anomalies,omitempty"`  // the number of violations, by the anomaly's name
	FailedKeys  int              `json:"failed_keys"`          // keys that have had a violation
	UnknownKeys int              `json:"unknown_keys"`         // other keys that some check left undecided
	// Assumptions are what the verdict rests on beyond the history, such as that pending operations expire.
	// Reports also show them among the notices.
	Assumptions []string `json:"assumptions,omitempty"`
	// Lags has the lags of the reads, if they are measured, by the node that was asked ("" if unknown).
	Lags map[string]StreamLags `json:"-"`
	// Recovery is set if the history comes from a continuous run of the test harness.
	Recovery *StreamRecovery `json:"-"`
}

// StreamRecovery says how a store has recovered from the rounds of faults in a continuous run.
type StreamRecovery struct {
	Failures    int64         // the rounds after which it did not serve again in time
	Unavailable bool          // the latest round was one of those
	Waited      time.Duration // for the store to serve again, after the latest round
}

// LagBuckets are the upper bounds of StreamLags.Within.
var LagBuckets = [...]time.Duration{
	0, time.Millisecond, 10 * time.Millisecond, 100 * time.Millisecond, time.Second, 10 * time.Second,
}

// StreamLags counts reads by how far they were behind the acknowledged writes of their key.
type StreamLags struct {
	Reads, Stale int64                  // the measured reads, and those that missed a write
	Total        time.Duration          // the sum of their lags
	Within       [len(LagBuckets)]int64 // Within[i] counts the reads that lagged by at most LagBuckets[i]
}

// Clone returns a copy that shares nothing with s.
func (s Stream) Clone() *Stream {
	s.Anomalies = maps.Clone(s.Anomalies)
	s.Lags = maps.Clone(s.Lags)
	s.Assumptions = slices.Clone(s.Assumptions)
	if s.Recovery != nil {
		s.Recovery = new(*s.Recovery)
	}
	return &s
}

// Elsewhere is a value for spec.Part.Engine, which otherwise names the algorithm that decided a key. It marks
// a key whose violation was found in another window of a stream. The operations that show it are not at
// hand, so a report can give only the part's Reason.
const Elsewhere = "another check"

// foundByAnotherCheck reports whether p is a violation that is marked with Elsewhere.
func (in *Input) foundByAnotherCheck(p *spec.Part) bool {
	return p.Kind == spec.Violation && p.Engine == Elsewhere
}

// isPartial reports whether operations were discarded. s is nil for a history that was checked whole.
func (s *Stream) isPartial() bool { return s != nil && s.Partial }

// violationsSentence counts all violations so far by their anomaly, the most frequent first. It says "at
// least", because violations that follow each other closely are counted as one.
func (s *Stream) violationsSentence() string {
	names := algo.SortedKeys(s.Anomalies)
	algo.SortStableFunc(names, func(a, b string) int { return cmp.Compare(s.Anomalies[b], s.Anomalies[a]) })
	total := int64(0)
	for _, n := range s.Anomalies {
		total += n
	}
	withCount := func(name string) string { return fmt.Sprintf("%s (%s)", name, number(int(s.Anomalies[name]))) }
	text := fmt.Sprintf("In %s, at least %s on %s: %s.",
		counted(int(s.OK+s.Failed+s.Pending), "operation", "operations"),
		counted(int(total), "violation", "violations"),
		counted(s.FailedKeys, "key", "keys"),
		phrase.Join(names, ", ", withCount))
	undecided := countedIfAny(s.UnknownKeys, "other key is undecided.", "other keys are undecided.")
	return phrase.JoinNonEmpty(" ", text, undecided)
}
