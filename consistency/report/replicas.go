package report

// This file has the result of comparing a store's replicas, and puts it into words. docs/reference/replica-checks.md
// defines the rules. All times are in nanoseconds, and moments count from the start of the run.

import (
	"fmt"
	"time"

	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// The symptoms of the failures that a comparison of replicas can find.
const (
	SymptomDiverged = "replicas diverged"
	SymptomStuck    = "a replica is stuck"
)

// Replicas says how far each node had applied the store's log over time, and whether the nodes' data agreed.
type Replicas struct {
	// Compared counts the positions for which at least two nodes gave a digest of their data.
	Compared int            `json:"compared"`
	Diverged *Divergence    `json:"diverged,omitempty"` // the first that was found
	Stuck    []StuckReplica `json:"stuck,omitempty"`
	Nodes    []ReplicaTrack `json:"nodes,omitempty"` // those that answered
}

// A ReplicaTrack lists the positions of one node, earliest first. Of a long run, it has a selection.
type ReplicaTrack struct {
	Node    string          `json:"node"`
	Samples []ReplicaSample `json:"samples"`
}

// A ReplicaSample is the position of a node at one moment.
type ReplicaSample struct {
	At       int64  `json:"at"`
	Position uint64 `json:"position"`
	AfterGap bool   `json:"after_gap,omitempty"` // the node has failed to answer since the previous sample
}

// A Divergence is a position for which there were different digests.
type Divergence struct {
	Position uint64 `json:"position"`
	At       int64  `json:"at"` // when a difference was first seen, perhaps at another position
	// Digests has at least two elements, the rarest first. A node is in several if its own answer has changed.
	Digests []ReplicaDigest `json:"digests"`
}

// A ReplicaDigest is a digest with the nodes that gave it.
type ReplicaDigest struct {
	Digest string   `json:"digest"`
	Nodes  []string `json:"nodes"`
}

func (d *Divergence) String() string {
	digests := algo.Map(d.Digests, func(r ReplicaDigest) string { return r.Digest + " on " + phrase.And(r.Nodes) })
	text := fmt.Sprintf("replicas diverged: the data at position %d had the digest ", d.Position)
	if len(digests) > 0 {
		text += digests[0] + ", but " + phrase.And(digests[1:])
	}
	return text + " (a difference was first seen at " + MomentText(d.At) + ")"
}

// A StuckReplica is a running node that stayed behind another, and made no progress, after all faults had healed.
type StuckReplica struct {
	Node     string `json:"node"`
	Position uint64 `json:"position"`
	Since    int64  `json:"since"`  // when it was first seen at that position
	Waited   int64  `json:"waited"` // the time limit
	// Ahead is the node that had come furthest, and AheadPosition its position.
	Ahead         string `json:"ahead"`
	AheadPosition uint64 `json:"ahead_position"`
	// FaultsThen and Fault describe the faults around Since, as in an Unavailability.
	FaultsThen string `json:"faults_then,omitempty"`
	Fault      string `json:"fault,omitempty"`
	Log        string `json:"log,omitempty"`     // the node's log, a file in the run's directory
	Allowed    bool   `json:"allowed,omitempty"` // unavailability is allowed, so this does not fail the run
}

func (s StuckReplica) String() string {
	text := fmt.Sprintf("node %s is stuck at position %d, while %s is at %d: it made no progress for %v, although no "+
		"fault was active; it has been there since %s", s.Node, s.Position, s.Ahead, s.AheadPosition,
		time.Duration(s.Waited).Round(time.Millisecond), MomentText(s.Since))
	return text + faultsRemark(s.FaultsThen, s.Fault)
}

// Summary gives the last position of each node, and says how many digests were compared.
func (r *Replicas) Summary() string {
	tracks := algo.Filter(r.Nodes, func(track ReplicaTrack) bool { return len(track.Samples) > 0 })
	last := func(track ReplicaTrack) uint64 { return track.Samples[len(track.Samples)-1].Position }
	text := "last position " + phrase.Join(algo.GroupBy(tracks, last), ", ", func(alike []ReplicaTrack) string {
		nodes := phrase.Each(alike, func(track ReplicaTrack) string { return track.Node })
		return fmt.Sprintf("%d on %s", last(alike[0]), phrase.And(nodes))
	})
	switch {
	case r.Diverged != nil:
		return text + fmt.Sprintf("; digests differed at position %d", r.Diverged.Position)
	case r.Compared == 0:
		return text + "; no digests were compared"
	}
	return text + "; digests agreed at " + phrase.Count(r.Compared, "position")
}

// Failures lists the divergence and the stuck nodes. r may be nil.
func (r *Replicas) Failures() []Failure { return append(r.divergenceFailures(), r.stuckFailures()...) }

func (r *Replicas) divergenceFailures() []Failure {
	if r == nil || r.Diverged == nil {
		return nil
	}
	d := r.Diverged
	return []Failure{{Verdict: Violation, Text: d.String(), Symptom: SymptomDiverged, At: d.At}}
}

func (r *Replicas) stuckFailures() (list []Failure) {
	if r == nil {
		return nil
	}
	for _, s := range r.Stuck {
		// Since is not the time of the failure: a harmless fault may stop the node, and a later one keep it there.
		list = append(list, Failure{
			Verdict: Unavailable, Text: s.String(), Symptom: SymptomStuck, Log: s.Log, Allowed: s.Allowed,
		})
	}
	return list
}

// WithoutTracks returns a copy that lacks the positions over time, which are bulky. r may be nil.
func (r *Replicas) WithoutTracks() *Replicas {
	if r == nil {
		return nil
	}
	return &Replicas{Compared: r.Compared, Diverged: r.Diverged, Stuck: r.Stuck}
}
