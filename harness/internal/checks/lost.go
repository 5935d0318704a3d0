package checks

// This file counts the acknowledged writes that no node has after recovery. Most levels let a read be old, so a
// history that loses commits can keep its level. Durability is therefore checked here, by the final reads alone.
//
// A missing write may only be slow to show, so its key is read again: until the time to recover is over, or only
// for a moment if the store may lose writes.

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/faultnet"
	"pinyon/harness/internal/async"
	"pinyon/harness/internal/workload"
	"pinyon/internal/algo"
	"pinyon/internal/lostwrites"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
	"pinyon/internal/traits"
)

// lossCheck follows the acknowledged writes that no final read has accounted for so far.
type lossCheck struct {
	*Checks
	book *writeBook // nil if losses are not counted
	// acknowledged has the writes that are checked, and missing those that no read accounts for, by the number of
	// their key.
	acknowledged, missing map[int][]lostwrites.Write
	skipped               int // keys with acknowledged writes about which nothing can be said
	// silent lists the nodes that answered at first, but stopped while the missing writes were read again.
	silent []string
}

// runLevel returns the name of the level at which the run is checked, without its parameters.
func (c *Checks) runLevel() string {
	level, _, _ := strings.Cut(cmp.Or(c.Level, "linearizable"), ":")
	return level
}

// readsAreFresh reports whether the run's level forbids stale reads, so that a lost write breaks the level too.
func (c *Checks) readsAreFresh() bool {
	return c.runLevel() == "linearizable" || c.runLevel() == "strict-serializable"
}

// noteUnchecked says what was not checked for lost writes, unless the run's level would notice them anyway. If
// isRequired, the run cannot pass without that count.
func (c *Checks) noteUnchecked(found *Findings, isRequired bool, why string) {
	switch text := "lost writes were not counted " + why; {
	case c.readsAreFresh():
	case isRequired && !c.mayLoseWrites():
		remark.LossesUncounted.Warn(found, text, "")
	default:
		remark.Run.Note(found, text)
	}
}

// mayLoseWrites reports whether the user or the claim lets the store lose acknowledged writes under the run's faults.
func (c *Checks) mayLoseWrites() bool {
	return c.Promises.MayLoseWrites || !c.Promises.DurableIsDemanded && damagedBeyondClaim(c.faults, c.Promises.Survives)
}

// readWrites enters the history so far into a new writeBook. If losses cannot be counted, it returns nil and the reason.
func (c *Checks) readWrites() (book *writeBook, whyNot string) {
	claim := c.Work.Claim
	book = &writeBook{
		retention:  workload.ModelEntry(claim.Model).Traits.Retention,
		realTime:   c.readsAreFresh() || c.runLevel() == "ordered-sequential",
		clockError: 2 * c.Granularity,
		keys:       map[string]*lostwrites.Key{},
	}
	switch {
	case c.Continuous:
		return nil, "because a continuous run discards old operations"
	case book.retention == traits.Uncountable || !c.Work.FinalReadRepeats() || len(claim.Generates) > 0 ||
		cmp.Or(c.Model, claim.Model) != claim.Model ||
		book.retention == traits.KeepsSum && claim.Initial != history.Absent:
		return nil, "because this workload's final reads do not show what became of each write"
	}
	file, err := os.Open(c.History)
	var recorded *history.Raw
	if err == nil {
		defer file.Close()
		recorded, err = history.ReadNative(c.History, file)
	}
	if err != nil {
		return nil, fmt.Sprintf("because the history could not be read: %v", err)
	}
	for i := range recorded.Len() {
		book.add(c.Work, recorded.Op(i))
	}
	return book, ""
}

// await compares the history so far with the final reads, and waits for the writes that are missing.
func (c *lossCheck) await(ctx context.Context, found *Findings) {
	if c.recovering == nil && !c.Continuous {
		return // the store has had no time to recover
	}
	book, whyNot := c.readWrites()
	if book == nil {
		// A claim is about all of a store's workloads, of which some cannot show a loss.
		c.noteUnchecked(found, c.Promises.DurableIsDemanded, whyNot)
		return
	}
	c.book = book
	c.acknowledged = map[int][]lostwrites.Write{}
	for number := range c.Work.KeysUsed() {
		key := book.key(workload.KeyName(number).Label())
		writes := key.Acknowledged()
		switch {
		case len(writes) == 0:
		case key.Opaque || !c.hasState(number):
			c.skipped++
		default:
			c.acknowledged[number] = writes
		}
	}
	c.findMissing()
	c.awaitMissing(ctx, found)
}

// findMissing starts afresh: a write is missing unless the latest final read at some node accounts for it.
func (c *lossCheck) findMissing() {
	c.missing = map[int][]lostwrites.Write{}
	for number, writes := range c.acknowledged {
		c.missing[number] = slices.Clone(writes)
	}
	c.dropAccounted()
}

// awaitAgain is awaitMissing after the wait for convergence. In that time a deposed primary may have rolled back
// writes that its first final read still showed.
func (c *lossCheck) awaitAgain(ctx context.Context, found *Findings) {
	before := c.missing
	c.findMissing()
	for number, writes := range c.missing {
		if len(writes) > len(before[number]) {
			c.awaitMissing(ctx, found)
			return
		}
	}
}

// hasState reports whether some node's final read shows the state of a key.
func (c *lossCheck) hasState(key int) bool {
	for _, out := range c.readings.byKey[key] {
		if _, ok := c.stateIn(out); ok {
			return true
		}
	}
	return false
}

// dropAccounted drops the writes for which the latest final read at some node accounts.
func (c *lossCheck) dropAccounted() {
	for number, writes := range c.missing {
		key := c.book.key(workload.KeyName(number).Label())
		for _, out := range c.readings.byKey[number] {
			state, ok := c.stateIn(out)
			if !ok {
				writes = nil // this node may have any of them
				break
			}
			writes = slices.DeleteFunc(writes, key.AccountsFor(state, c.book.precedes))
		}
		c.missing[number] = writes
		if len(writes) == 0 {
			delete(c.missing, number)
		}
	}
}

// stateIn returns the state of a key, given the result of its final read.
func (c *lossCheck) stateIn(out history.Value) (state history.Value, ok bool) {
	if c.Work.WriteStep == "" {
		return out, true
	}
	if steps, _ := out.Elems(); len(steps) == 1 {
		if parts, _ := steps[0].Elems(); len(parts) == 3 && parts[0] == history.String("r") {
			return parts[2], true
		}
	}
	return history.Absent, false
}

// unreadNodes returns the nodes that may have a missing write, since they gave no final read of its key. A standby
// that serves no reads is not among them: the primary answers for the store.
func (c *lossCheck) unreadNodes(found *Findings) (nodes []string) {
	primaryAnswers := (c.Promises.PrimaryOnly || c.services.sawStandby()) && found.Unavailable == nil
	for _, id := range c.Nodes {
		unread := func(key int) bool { return c.readings.byKey[key][id] == history.Absent }
		if primaryAnswers && !c.Cluster.IsDown(id) && algo.All(algo.SortedKeys(c.readings.byKey), unread) {
			continue
		}
		if slices.Contains(c.silent, id) || slices.ContainsFunc(algo.SortedKeys(c.missing), unread) {
			nodes = append(nodes, id)
		}
	}
	// If the clients connect through a service, its answers cannot show what a node that is down has on its disk.
	for _, id := range c.Topology.Nodes {
		if !slices.Contains(c.Nodes, id) && c.Cluster.IsDown(id) {
			nodes = append(nodes, id)
		}
	}
	return nodes
}

// awaitMissing reads the keys of the missing writes again, until the writes show or the time is over.
func (c *lossCheck) awaitMissing(ctx context.Context, found *Findings) {
	// At a level that follows real time no read is stale, so waiting would prove nothing more.
	if c.readsAreFresh() || len(c.missing) == 0 {
		return
	}
	began := time.Now()
	c.silent = nil // a node that fell silent in an earlier wait may answer in this one
	nodes := slices.DeleteFunc(slices.Clone(c.Nodes), c.Cluster.IsDown)
	wait := convergenceGrace
	if !c.Promises.MayLoseWrites && c.unreadNodes(found) == nil {
		wait = max(wait, time.Duration(c.recovering.deadline-c.Clock.Now()))
	}
	announce := sync.OnceFunc(func() {
		c.Say("waiting up to %v for missing writes to appear (--recover-within)", wait.Round(time.Second))
	})
	failures := make([]int, len(nodes)) // of each node, in a row
	// The rounds are counted too, so that a stall of this machine cannot use up the wait.
	for round := 0; len(c.missing) > 0 && (round < minRounds || time.Since(began) < wait); round++ {
		if time.Since(began) > announceAfter {
			announce()
		}
		if !async.Sleep(ctx, min(lastReadPause+time.Since(began)/4, 2*time.Second)) {
			found.Unknown = "interrupted while acknowledged writes were still missing"
			clear(c.missing)
			return
		}
		keys := algo.SortedKeys(c.missing)
		// readAgain must not look at the readings while another call changes them, so the nodes take turns.
		for i, id := range nodes {
			reader := &convergence{Checks: c.Checks, began: began, nodes: []string{id}}
			failures[i]++
			if reader.readAgain(ctx, nil, keys) {
				failures[i] = 0
			}
		}
		c.dropAccounted()
	}
	for i, id := range nodes {
		if failures[i] >= minRounds { // its last result is old, and it may have caught up since
			c.silent = append(c.silent, id)
		}
	}
}

// conclude puts the count into found, after the last of the final reads.
func (c *lossCheck) conclude(ctx context.Context, found *Findings) {
	if c.book == nil {
		return
	}
	c.awaitAgain(ctx, found)
	lost := &report.LostWrites{}
	for key, writes := range c.missing {
		// Replicas of a counter that disagree may each hold another part of the sum.
		states := slices.Collect(maps.Values(c.readings.byKey[key]))
		if c.book.retention == traits.KeepsSum && len(slices.Compact(states)) > 1 {
			c.skipped++
			continue
		}
		lost.Keys++
		lost.Writes += len(writes)
	}
	if c.skipped > 0 {
		c.noteUnchecked(found, c.Promises.Durable, "in "+phrase.Count(c.skipped, "key")+", whose final reads failed or were inconclusive")
	}
	if c.book.retention == traits.KeepsLatest && !c.book.realTime {
		c.noteUnchecked(found, c.Promises.DurableIsDemanded, "in keys that have a value, since at the level "+c.runLevel()+
			" any write may overwrite another; the workload set would show them")
	}
	if lost.Writes == 0 {
		return
	}
	found.Lost = lost
	lost.Unread = c.unreadNodes(found)
	switch {
	case c.Promises.MayLoseWrites:
	case c.mayLoseWrites():
		remark.Run.Note(found, "the lost writes do not fail the run, because a fault damaged files "+
			"and the store does not claim to survive that")
	case lost.Unread != nil:
		remark.WritesMissing.Warn(found, lost.String(), mayLoseAdvice)
	default:
		lost.Fails = true
		if !c.Promises.Durable {
			remark.Run.Note(found, mayLoseAdvice)
		}
	}
}

const mayLoseAdvice = "if the store may lose acknowledged writes, say so with --durable=false, or in its claim"

// damagedBeyondClaim reports whether a fault damaged a node's files in a way that the store does not claim to survive.
// A promise of durability assumes that the disk keeps what was synced.
func damagedBeyondClaim(faults []Fault, survives []faultnet.Kind) bool {
	return slices.ContainsFunc(faults, func(e Fault) bool {
		return e.Applied && e.Kind.DamagesFile() && !slices.Contains(survives, e.Kind)
	})
}
