package checks

// This file keeps what the nodes have said of their states, in bounded memory, and finds different digests at one
// position. Answers of all times are compared, so a node that replays its log must arrive at the same data again.

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode/utf8"

	"pinyon/consistency/report"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

const (
	maxRememberedPositions = 10_000 // the digests of older positions are dropped
	maxTrackSamples        = 400    // of one node, for the report
	maxDigestLength        = 64     // a longer digest is replaced by its hash
)

// replicaState is one answer of a node.
type replicaState struct {
	position uint64
	digest   string // "" if the store gives none
}

// parseState reads an answer such as "1042" or "1042 9f3c".
func parseState(answer string) (replicaState, error) {
	words := strings.Fields(answer)
	if len(words) == 0 {
		return replicaState{}, errors.New("the answer was empty")
	}
	position, err := strconv.ParseUint(words[0], 10, 64)
	digest := strings.Join(words[1:], "")
	// jq prints null for a field that does not exist. Such digests would always agree.
	if err != nil || len(words) > 2 || digest == "null" {
		return replicaState{}, fmt.Errorf(`the answer was %q; expected a position and optionally a digest, `+
			`as in "1042 9f3c"`, phrase.OneLine(answer))
	}
	// A decoder of text has put this character in place of bytes, so digests that differed may now agree.
	if strings.Contains(digest, "\uFFFD") {
		return replicaState{}, errors.New("the digest has lost bytes that are not UTF-8; send it in hexadecimal")
	}
	// The run's summary is JSON, in which different binary digests would look the same.
	if len(digest) > maxDigestLength || !utf8.ValidString(digest) {
		digest = hashOf(digest)
	}
	return replicaState{position: position, digest: digest}, nil
}

func hashOf(digest string) string { return fmt.Sprintf("%.8x", sha256.Sum256([]byte(digest))) }

// StateWithoutSecrets returns a node's answer in a form that may be shown. scrub hides secrets. Applied to a valid
// answer, it could spoil the position or make different digests equal, since a password may be a few digits.
func StateWithoutSecrets(answer string, scrub func(string) string) string {
	state, err := parseState(answer)
	if err != nil {
		return scrub(answer)
	}
	if scrub(state.digest) != state.digest {
		state.digest = hashOf(state.digest)
	}
	return fmt.Sprint(state.position, " ", state.digest)
}

// stateLog holds the answers of all nodes. It is safe for concurrent use.
type stateLog struct {
	mutex     sync.Mutex
	tracks    map[string]*track
	digests   map[uint64][]nodeDigest // the distinct answers for each position
	positions []uint64                // the keys of digests, oldest first
	compared  int                     // see report.Replicas
	diverged  *report.Divergence      // it is replaced and never modified, since reports share it
}

type nodeDigest struct{ node, digest string }

// track is the past of one node.
type track struct {
	samples []report.ReplicaSample
	spacing int64 // the least time between two samples, apart from the last
	since   int64 // when the node was first seen at its latest position
	failure error // of the latest question, or nil if it was answered

	hasDigest bool // the latest answer had one
}

func newStateLog(nodes []string) *stateLog {
	l := &stateLog{tracks: map[string]*track{}, digests: map[uint64][]nodeDigest{}}
	for _, node := range nodes {
		l.tracks[node] = &track{}
	}
	return l
}

// addFailure notes that a node gave no state.
func (l *stateLog) addFailure(node string, err error) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.tracks[node].failure = err
}

// add notes the state that a node had at a time.
func (l *stateLog) add(node string, at int64, state replicaState) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.tracks[node].add(at, state.position)
	l.tracks[node].hasDigest = state.digest != ""
	answer := nodeDigest{node: node, digest: state.digest}
	earlier := l.digests[state.position]
	// The limit is for a digest that changes with every answer.
	if state.digest == "" || slices.Contains(earlier, answer) || len(earlier) > len(l.tracks) {
		return
	}
	if len(earlier) == 1 && earlier[0].node != node {
		l.compared++
	}
	l.remember(state.position, answer)
	groups := groupByDigest(l.digests[state.position])
	switch {
	case len(groups) == 1:
	case l.diverged == nil:
		l.diverged = &report.Divergence{Position: state.position, At: at, Digests: groups}
	case l.diverged.Position == state.position || !hasOddOneOut(l.diverged.Digests) && hasOddOneOut(groups):
		// Two answers do not show which node is wrong, so evidence with a third node is better.
		l.diverged = &report.Divergence{Position: state.position, At: l.diverged.At, Digests: groups}
	}
}

// remember adds an answer for a position, and drops the oldest position if there are too many.
func (l *stateLog) remember(position uint64, answer nodeDigest) {
	if l.digests[position] == nil {
		l.positions = append(l.positions, position)
	}
	l.digests[position] = append(l.digests[position], answer)
	if len(l.positions) > maxRememberedPositions {
		delete(l.digests, l.positions[0])
		l.positions = l.positions[1:]
	}
}

// groupByDigest returns the nodes that gave each digest, the rarest digest first.
func groupByDigest(answers []nodeDigest) (groups []report.ReplicaDigest) {
	for _, alike := range algo.GroupBy(answers, func(a nodeDigest) string { return a.digest }) {
		nodes := algo.Map(alike, func(a nodeDigest) string { return a.node })
		groups = append(groups, report.ReplicaDigest{Digest: alike[0].digest, Nodes: phrase.SortedNodes(nodes)})
	}
	slices.SortStableFunc(groups, func(a, b report.ReplicaDigest) int { return len(a.Nodes) - len(b.Nodes) })
	return groups
}

// hasOddOneOut reports whether some digest in a result of groupByDigest is rarer than another.
func hasOddOneOut(groups []report.ReplicaDigest) bool {
	return len(groups[0].Nodes) < len(groups[len(groups)-1].Nodes)
}

// add appends a sample. The latest sample is always kept.
func (t *track) add(at int64, position uint64) {
	if len(t.samples) == 0 || t.samples[len(t.samples)-1].Position != position {
		t.since = at
	}
	t.push(report.ReplicaSample{At: at, Position: position, AfterGap: t.failure != nil})
	t.failure = nil
	if len(t.samples) > maxTrackSamples {
		all := t.samples
		t.samples = nil
		t.spacing = (at - all[0].At) / (maxTrackSamples / 2)
		for _, sample := range all {
			t.push(sample)
		}
	}
}

// push appends a sample, in place of the last one if that adds little to the plot.
func (t *track) push(next report.ReplicaSample) {
	if n := len(t.samples); n >= 2 {
		before := t.samples[n-2]
		last := t.samples[n-1]
		flat := before.Position == last.Position && last.Position == next.Position && !last.AfterGap && !next.AfterGap
		if flat || last.At-before.At < t.spacing {
			next.AfterGap = next.AfterGap || last.AfterGap
			t.samples = t.samples[:n-1]
		}
	}
	t.samples = append(t.samples, next)
}

// trackOf returns a copy of a node's track.
func (l *stateLog) trackOf(node string) track {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	t := *l.tracks[node]
	t.samples = slices.Clone(t.samples)
	return t
}

// comparison returns what the digests have shown so far.
func (l *stateLog) comparison() *report.Replicas {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return &report.Replicas{Compared: l.compared, Diverged: l.diverged}
}

// hasDigests reports whether any node has given a digest.
func (l *stateLog) hasDigests() bool {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return len(l.digests) > 0
}
