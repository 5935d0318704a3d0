package checks

// This file decides, from rounds of answers after the faults have healed, whether a replica has caught up, is slow, or
// is stuck. It has no clock and asks no node.
//
// The goal is the highest of the nodes' first answers. It does not rise, since some stores append to their log even
// when idle. It does fall if no node is that far any more, since a store may roll entries back.
//
// Any position that a node has not shown before counts as progress, even a lower one: a node may start over, and copy
// everything again. A node that goes round in circles makes none.

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// maxSilence is how long the check waits for a node that gives no state. Silence never fails a run.
const maxSilence = 10 * time.Second

// standing says how far a replica has come in the wait.
type standing uint8

const (
	stillAwaited standing = iota
	caughtUp
	slowReplica   // it was behind when the time was over, but still advanced
	stuckReplica  // it was behind, and made no progress, for the whole time limit
	silentReplica // it gives no state
)

// catchUp is one wait for the replicas to catch up. Its times are those of the run's clock.
type catchUp struct {
	began  int64
	within int64
	goal   uint64
	nodes  map[string]*progress
}

// progress is what a catchUp knows of one node.
type progress struct {
	standing     standing
	position     uint64
	seen         map[uint64]bool // its positions during the wait
	movedAt      int64           // when it last made progress, or was not behind
	lateRounds   int             // its answers since the time limit that began at movedAt ran out
	advancesLate bool            // it has made progress after the first time limit
	answeredAt   int64
	failures     int // since answeredAt
}

func newCatchUp(nodes []string, began int64, within time.Duration) *catchUp {
	w := &catchUp{began: began, within: int64(within), nodes: map[string]*progress{}}
	for _, node := range nodes {
		w.nodes[node] = &progress{seen: map[uint64]bool{}, answeredAt: began}
	}
	return w
}

// addRound takes the positions of the nodes that answered a round of questions, which was asked at a time.
func (w *catchUp) addRound(at int64, positions map[string]uint64) {
	var highest uint64
	for node, p := range w.nodes {
		if position, answered := positions[node]; answered {
			p.position = position
			if len(p.seen) == 0 || p.failures > minFailures {
				w.goal = max(w.goal, position)
			}
		} else if p.failures >= minFailures {
			continue // it may be rolling back, so its last position is no goal for the others
		}
		highest = max(highest, p.position)
	}
	if len(positions) > 0 {
		w.goal = min(w.goal, highest)
	}
	for node, p := range w.nodes {
		if _, answered := positions[node]; answered {
			p.standing = w.judgeAnswer(p, at)
			continue
		}
		p.failures++
		if p.standing == stillAwaited && p.failures >= minFailures && at-p.answeredAt >= w.patienceWith(p) {
			p.standing = silentReplica
		}
	}
}

// patienceWith returns how long a node may give no state before the wait ends without it.
func (w *catchUp) patienceWith(p *progress) int64 {
	if len(p.seen) > 0 { // it is known to be behind, and may be busy with a snapshot
		return w.within
	}
	return min(w.within, int64(maxSilence))
}

// judgeAnswer updates a node that has just given its position, and returns its standing.
func (w *catchUp) judgeAnswer(p *progress, at int64) standing {
	p.answeredAt = at
	p.failures = 0
	if len(p.seen) > 0 && !p.seen[p.position] && at-w.began >= w.within { // a first answer shows no progress
		p.advancesLate = true
	}
	if !p.seen[p.position] || p.position >= w.goal {
		p.seen[p.position] = true
		p.movedAt = at
		p.lateRounds = 0
	}
	if at-p.movedAt >= w.within {
		p.lateRounds++
	}
	switch {
	case p.position >= w.goal:
		return caughtUp
	case p.lateRounds >= minFailures: // the time alone never decides, since the machine may have stood still
		return stuckReplica
	case p.advancesLate:
		return slowReplica
	}
	return stillAwaited
}

// keepOnly forgets the nodes from which nothing can be asked any more.
func (w *catchUp) keepOnly(nodes []string) {
	maps.DeleteFunc(w.nodes, func(node string, _ *progress) bool { return !slices.Contains(nodes, node) })
}

// nodesThatAre returns the nodes with a standing, in order.
func (w *catchUp) nodesThatAre(s standing) []string {
	hasStanding := func(node string) bool { return w.nodes[node].standing == s }
	return phrase.SortedNodes(algo.Filter(algo.SortedKeys(w.nodes), hasStanding))
}

// furthest returns the first of the nodes with the highest position. There must be a node.
func (w *catchUp) furthest() string {
	nodes := phrase.SortedNodes(slices.Collect(maps.Keys(w.nodes)))
	return slices.MaxFunc(nodes, func(a, b string) int { return cmp.Compare(w.nodes[a].position, w.nodes[b].position) })
}
