package checks

// This file compares the replicas of a store whose nodes tell their state: how far each has applied the log, and
// perhaps a digest of its data there. That finds a broken replica which no client has read from.
//
// The nodes are asked throughout the run. replicas_states.go compares their digests. Once the faults have healed, the
// check waits for the nodes to catch up, which replicas_catchup.go judges.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"pinyon/consistency/report"
	"pinyon/harness/internal/async"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

const (
	stateWithin = 5 * time.Second // the time limit of one question
	// Between two rounds of questions, the check rests for stateRestFactor times as long as the quickest answer took,
	// within these bounds. So it asks often where that is cheap, and seldom where it starts a process on every node.
	stateRestFactor = 20
	minStateRest    = 200 * time.Millisecond
	maxStateRest    = time.Second
)

// replicaCheck finds replicas that have diverged or are stuck.
type replicaCheck struct {
	*Checks
	states       *stateLog
	stopSampling func() // returns when no question is under way

	stuck     atomic.Pointer[[]report.StuckReplica] // from the first wait that found any
	finalWait *catchUp                              // the wait at the end of the run, or nil
}

// startReplicaCheck begins to ask the nodes for their states in the background.
func (c *Checks) startReplicaCheck(ctx context.Context) *replicaCheck {
	r := &replicaCheck{Checks: c, states: newStateLog(c.Topology.Nodes)}
	ctx, cancel := context.WithCancel(ctx)
	var sampling sync.WaitGroup
	r.stopSampling = func() {
		cancel()
		sampling.Wait()
	}
	// All nodes are asked at the same moment, when they are most likely to be at one position. A node that is still
	// busy with an earlier question is left out, and does not hold up the others.
	busy := make([]atomic.Bool, len(c.Topology.Nodes))
	var quickest atomic.Int64 // it need not be exact, so one update may overwrite another
	quickest.Store(int64(stateWithin))
	rest := func() (goOn bool) { // in two parts, so that the answers to the latest round count
		return async.Sleep(ctx, minStateRest) &&
			async.Sleep(ctx, min(stateRestFactor*time.Duration(quickest.Load()), maxStateRest)-minStateRest)
	}
	sampling.Go(func() {
		for goOn := true; goOn; goOn = rest() {
			for i, node := range c.Topology.Nodes {
				if busy[i].Swap(true) {
					continue
				}
				sampling.Go(func() {
					defer busy[i].Store(false)
					asked := c.Clock.Now()
					if _, answered := r.ask(ctx, node); answered {
						quickest.Store(min(quickest.Load(), c.Clock.Now()-asked))
					}
				})
			}
		}
	})
	return r
}

// ask asks one node for its state, and records the answer.
func (r *replicaCheck) ask(ctx context.Context, node string) (position uint64, answered bool) {
	limited, cancel := context.WithTimeout(ctx, stateWithin)
	defer cancel()
	wasExcused := r.Cluster.Excused(node) != ""
	answer, err := r.State(limited, node)
	if ctx.Err() != nil {
		return 0, false
	}
	var state replicaState
	if err == nil {
		state, err = parseState(answer)
	}
	if err != nil {
		r.states.addFailure(node, err)
		return 0, false
	}
	if wasExcused || r.Cluster.Excused(node) != "" {
		state.digest = "" // a node may hold damaged data, as long as it does not serve it
	}
	r.states.add(node, r.Clock.Now(), state)
	return state.position, true
}

// askAll asks the nodes at once, and returns the positions of those that answered.
func (r *replicaCheck) askAll(ctx context.Context, nodes []string) map[string]uint64 {
	var mutex sync.Mutex
	positions := map[string]uint64{}
	async.Each(nodes, func(_ int, node string) {
		if position, answered := r.ask(ctx, node); answered {
			mutex.Lock()
			defer mutex.Unlock()
			positions[node] = position
		}
	})
	return positions
}

func (r *replicaCheck) await(ctx context.Context, found *Findings) {
	r.stopSampling()
	if r.recovering == nil {
		return
	}
	if found.Unavailable != nil || found.Diverged != "" { // the time to recover has been spent in vain already
		r.askAll(ctx, r.Topology.Nodes)
		return
	}
	r.finalWait = r.awaitCatchUp(ctx, r.faults)
	if ctx.Err() != nil && found.Unknown == "" {
		found.Unknown = "interrupted before the replicas had caught up"
	}
}

// mustCatchUp returns the nodes that have to catch up. A node that has never given a state may hold no replica.
func (r *replicaCheck) mustCatchUp() []string {
	if r.nodesThatMustServe() == nil {
		return nil
	}
	neverAnswered := func(node string) bool { return len(r.states.trackOf(node).samples) == 0 }
	return slices.DeleteFunc(r.soundNodes(r.Topology.Nodes), neverAnswered)
}

// awaitCatchUp asks the nodes until none is awaited any more, and records those that are stuck. It ends early with
// ctx, or if the replicas have diverged.
func (r *replicaCheck) awaitCatchUp(ctx context.Context, faults []Fault) *catchUp {
	nodes := r.Topology.Nodes
	wait := newCatchUp(nodes, r.Clock.Now(), r.Promises.RecoverWithin)
	announced := false
	for round := 0; async.Sleep(ctx, min(time.Duration(round)*lastReadPause, maxProbePause)); round++ {
		asked := r.Clock.Now()
		positions := r.askAll(ctx, nodes)
		nodes = r.mustCatchUp()
		wait.keepOnly(nodes)
		wait.addRound(asked, positions)
		awaited := wait.nodesThatAre(stillAwaited)
		// After a divergence, a few rounds give a third node the time to show which digest is the odd one.
		if len(awaited) == 0 || round >= minFailures && r.states.comparison().Diverged != nil {
			break
		}
		if !announced && asked-wait.began > int64(announceAfter) {
			announced = true
			r.Say("waiting for %s to catch up; a node is stuck after %v without progress (--recover-within)",
				phrase.And(awaited), r.Promises.RecoverWithin)
		}
	}
	if stuck := r.describeStuck(wait, faults); stuck != nil {
		r.stuck.CompareAndSwap(nil, &stuck)
	}
	return wait
}

// describeStuck lists the nodes that a wait has found to be stuck.
func (r *replicaCheck) describeStuck(wait *catchUp, faults []Fault) (list []report.StuckReplica) {
	for _, node := range wait.nodesThatAre(stuckReplica) {
		ahead := wait.furthest()
		since := min(r.states.trackOf(node).since, wait.nodes[node].movedAt)
		stuck := report.StuckReplica{
			Node:          node,
			Position:      wait.nodes[node].position,
			Since:         since,
			Waited:        wait.within,
			Ahead:         ahead,
			AheadPosition: wait.nodes[ahead].position,
			Allowed:       r.Promises.AllowUnavailable,
		}
		stuck.Fault, stuck.FaultsThen = faultsAround(faults, since)
		if slices.Contains(r.Cluster.StartedNodes(), node) {
			stuck.Log = "node-" + node + ".log"
		}
		list = append(list, stuck)
	}
	return list
}

func (r *replicaCheck) conclude(found *Findings) {
	r.stopSampling()
	found.Replicas = r.Replicas()
	// A node that never gave a state, although others did, may hold no replica.
	needsNoState := func(node string) bool {
		return r.isOut(node) || found.Replicas != nil && len(r.states.trackOf(node).samples) == 0
	}
	ofSound := r.caveat(found.Replicas, slices.DeleteFunc(slices.Clone(r.Topology.Nodes), needsNoState))
	remark.ReplicasUncompared.ExcusedIf(r.finalWait == nil || ofSound == "").
		Warn(found, cmp.Or(ofSound, r.caveat(found.Replicas, r.Topology.Nodes)), "")
	if r.finalWait == nil {
		return
	}
	for _, node := range r.finalWait.nodesThatAre(slowReplica) {
		notice := fmt.Sprintf("node %s was still catching up after %v, at position %d of %d",
			node, r.Promises.RecoverWithin, r.finalWait.nodes[node].position, r.finalWait.goal)
		remark.Run.Note(found, notice)
	}
}

// caveat says what could not be compared of these nodes, or returns "".
func (r *replicaCheck) caveat(result *report.Replicas, nodes []string) string {
	why := func(node string) string {
		failure := cmp.Or(r.states.trackOf(node).failure, errors.New("the run ended first"))
		return fmt.Sprintf("(%s: %s)", node, phrase.OneLine(failure.Error()))
	}
	if result == nil && len(nodes) > 0 {
		return "the replicas were not compared, since no node ever gave its state " + why(nodes[0])
	}
	silent := algo.Filter(nodes, func(node string) bool {
		fellSilent := r.finalWait != nil && slices.Contains(r.finalWait.nodesThatAre(silentReplica), node)
		return fellSilent || len(r.states.trackOf(node).samples) == 0
	})
	if silent != nil {
		return "the final state of " + phrase.And(silent) + " was not compared " + why(silent[0])
	}
	// The digests of a node that is excused are ignored on purpose.
	withoutDigest := slices.DeleteFunc(slices.Clone(nodes), func(node string) bool {
		return r.states.trackOf(node).hasDigest || r.Cluster.Excused(node) != ""
	})
	if len(withoutDigest) > 0 && r.states.hasDigests() {
		return "the final data of " + phrase.And(withoutDigest) + " was not compared, for lack of a digest"
	}
	if len(nodes) > 1 && result.Compared == 0 && len(result.Nodes) > 1 && r.states.hasDigests() {
		return "the replicas' digests were not compared, since no two nodes were seen at the same position"
	}
	return ""
}

// Replicas returns what the comparison of the replicas has shown so far, or nil if no node has given its state.
func (c *Checks) Replicas() *report.Replicas {
	if c.replicas == nil {
		return nil
	}
	result := c.replicas.states.comparison()
	if stuck := c.replicas.stuck.Load(); stuck != nil {
		result.Stuck = *stuck
	}
	for _, node := range c.Topology.Nodes {
		if samples := c.replicas.states.trackOf(node).samples; len(samples) > 0 {
			result.Nodes = append(result.Nodes, report.ReplicaTrack{Node: node, Samples: samples})
		}
	}
	if result.Nodes == nil {
		return nil
	}
	return result
}

// WatchReplicas waits for the replicas to catch up between two rounds of faults of a continuous run, unless one has
// been found stuck before. faults are the latest ones. Replicas has the result.
func (c *Checks) WatchReplicas(ctx context.Context, faults []Fault) {
	if c.replicas != nil && c.replicas.stuck.Load() == nil {
		c.replicas.awaitCatchUp(ctx, faults)
	}
}
