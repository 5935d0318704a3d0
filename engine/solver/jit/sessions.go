package jit

// This file applies Keys.Sessions: a read must not see an older version of a key than an earlier read of its session.
//
// So a write spoils a placed read, as an overdue write does, if an earlier read of that session has yet to be placed,
// and both read a key that the write changes. Which keys the earlier read will read is not known at that moment. The
// first round therefore only learns the sure keys of each read, and the later rounds apply the rule.
//
// That may keep a configuration too many, so a violation holds all the more. But the order of a pass may still have a
// setback: on a key that is not sure, or because the earlier read was withdrawn after the write. See inversions.go.
//
// Read-your-writes is a clock of Keys.Overdue with a group for each session. This file only says how long it binds a
// read.

import (
	"cmp"
	"slices"

	"pinyon/engine/order"
	"pinyon/internal/ondemand"
)

const noRead = -1

// sessions is what a Product knows of the sessions. Only ownWrites can be set without Keys.Sessions.
type sessions struct {
	ownWrites    []pair // see waitForOwnWrites
	readsByRank  []int32
	previousRead []int32    // by operation: the read before it in its session, or noRead
	learnedKeys  []sureKeys // by operation: those with which it has ended in a complete round
}

// waitForOwnWrites raises safeAfter for the clocks of Keys.Overdue that have groups, which are sessions or nodes. It
// pairs each read with the last write of its group that it waits for, if that has completed.
func (t *timeline) waitForOwnWrites(p *Problem) {
	last := t.events[len(t.events)-1].at
	for _, c := range p.Keys.Overdue {
		if c.Within == nil {
			continue
		}
		writes := slices.Clone(p.Ops)
		reads := slices.DeleteFunc(slices.Clone(p.Ops), func(x int32) bool { return !p.isCompletedRead(x) })
		order.SortBy(writes, c.Out)
		order.SortBy(reads, c.In)
		lastToEnd := map[int32]int32{} // by group
		for _, read := range reads {
			for ; len(writes) > 0 && c.Out[writes[0]] < c.In[read]; writes = writes[1:] {
				group := c.Within[writes[0]]
				if other, exists := lastToEnd[group]; !exists || t.ends[other] < t.ends[writes[0]] {
					lastToEnd[group] = writes[0]
				}
			}
			if write, exists := lastToEnd[c.Within[read]]; exists {
				t.safeAfter[read] = max(t.safeAfter[read], min(t.ends[write], last))
				if !p.Pending[write] {
					t.ownWrites = append(t.ownWrites, pair{earlier: write, later: read})
				}
			}
		}
	}
}

func (k *Keys) isMonotonic(read int32) bool { return k.Sessions != nil && k.Sessions[read].IsMonotonic }

// compareRanks sorts the reads of each session into their order.
func (k *Keys) compareRanks(a, b int32) int {
	return cmp.Compare(k.Sessions[a].Rank, k.Sessions[b].Rank)
}

// waitForEarlierReads raises safeAfter for each read to that of the earlier reads of its session. It also raises it to
// the read's own end, so that its keys are noted wherever it fits.
func (t *timeline) waitForEarlierReads(p *Problem) {
	places := p.Keys.Sessions
	if places == nil {
		return
	}
	t.readsByRank = slices.DeleteFunc(slices.Clone(p.Ops), func(x int32) bool { return places[x].Rank == 0 })
	slices.SortFunc(t.readsByRank, p.Keys.compareRanks)
	t.previousRead = slices.Repeat([]int32{noRead}, len(places))
	t.learnedKeys = make([]sureKeys, len(places))
	lastRead := map[int32]int32{} // by session
	for _, read := range t.readsByRank {
		t.safeAfter[read] = max(t.safeAfter[read], t.ends[read])
		if previous, exists := lastRead[places[read].Session]; exists {
			t.previousRead[read] = previous
			t.safeAfter[read] = max(t.safeAfter[read], t.safeAfter[previous])
		}
		lastRead[places[read].Session] = read
	}
}

// learnKeys is called at the end of an operation. A guided round has not tried it in every configuration.
func (r *round) learnKeys(op int32) {
	if r.Keys.Sessions != nil && r.guide == nil && r.ops[op].role == joined {
		r.learnedKeys[op] = r.ops[op].sureKeys
	}
}

// makesSetback reports whether the changes of a write in the candidate spoil a placed read by the rule of this file.
func (r *round) makesSetback(write, read int32, changes []ondemand.Change) bool {
	if !r.Keys.isMonotonic(read) || !r.hasPassed {
		return false
	}
	for earlier := r.previousRead[read]; earlier != noRead && r.mayBeSpoiled(earlier); earlier = r.previousRead[earlier] {
		r.cellsHandled += cellsPerPair
		isReadByBoth := func(c ondemand.Change) bool {
			return r.learnedKeys[earlier].has(c.Key) && r.ops[read].sureKeys.has(c.Key)
		}
		if slices.ContainsFunc(changes, isReadByBoth) {
			r.watch(write, earlier)
			if !r.isInCandidate(earlier) {
				return true
			}
		}
	}
	return false
}
