package checks

// This file makes the final reads: once the faults have healed, every key is read at every node. The checks of
// recovery, lost writes and convergence all judge these reads.

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"pinyon/engine/history"
	"pinyon/harness/internal/async"
	"pinyon/harness/internal/clients"
	"pinyon/harness/internal/workload"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// quietWithin is how long a node that is to be read at the end may go without
// answering any such read.
const quietWithin = 5 * time.Second

// Unread are keys without a last read at one node.
type Unread struct {
	Node string
	Keys []string
	Why  string // of the last attempt
}

// lastReads reads every key at every node, once the store is quiet, and returns
// what could not be read, in the order of the nodes.
func (c *Checks) lastReads(ctx context.Context, f string) []Unread {
	nodes := c.Nodes
	lists := make([]Unread, len(nodes))
	async.Each(nodes, func(i int, id string) { lists[i] = c.lastReadsAt(ctx, id, f) })
	return slices.DeleteFunc(lists, func(u Unread) bool { return len(u.Keys) == 0 })
}

// lastReadsAt is lastReads at one node. A read that fails is tried again after
// the other keys, less and less often, until the node has answered none for
// quietWithin, says that it never will, or is down. A node that has yet to recover gets the time of c.recovering
// instead, and so does one that must return every key. The script may need several operations for a key, as when a
// queue is read until it is empty.
func (c *Checks) lastReadsAt(ctx context.Context, id, f string) Unread {
	s, gen := c.Clients.AdminSession(id)
	defer s.Close()
	s.FinalReads = true
	u := Unread{Node: id}
	left := algo.Identity(c.Work.KeysUsed())
	var unchecked []int32                                         // the keys whose reads were served, but without a result
	patience := cmp.Or(c.patience, max(quietWithin, c.Startup/3)) // slow to start or recover
	pause, until := lastReadPause, time.Now().Add(patience)
	if c.Work.Role(f) == workload.TakesAll { // a drain may be long, and one that times out can hide a loss
		s.Timeout = patience
	}
	announce := sync.OnceFunc(func() {
		c.Say("waiting for %s to read every key; it has %v in all to recover (--recover-within)", id, c.Promises.RecoverWithin)
	})
	for failed := false; len(left) > 0; {
		recovering := c.recovering.stateAt(id, readService)
		if recovering == dutyOpen || failed && c.recovering != nil {
			c.recovering.bePatient(ctx, s)
		}
		hasTimeLeft := failed && c.mustReturnEveryKey(id) && c.Clock.Now() < c.recovering.deadline
		if hasTimeLeft && recovering != dutyOpen && time.Now().After(until) {
			announce()
		}
		if recovering == dutyOpen {
			until = time.Now().Add(patience)
		} else if failed && !hasTimeLeft && (recovering == dutyMissed || time.Now().After(until)) {
			break
		}
		r, p := c.lastRead(s, gen, f, int(left[0]))
		failed = p == workload.Stalled && !r.Served
		if r.Served { // another attempt would get the same answer
			unchecked = append(unchecked, left[0])
			u.Why = r.Error
			p = workload.Finished
		}
		if failed {
			left, u.Why = append(left[1:], left[0]), r.Error
			if r.Never || c.Cluster.IsDown(id) || !async.Sleep(ctx, pause) {
				break
			}
			pause = min(2*pause, 4*lastReadPause)
			continue
		}
		if pause, until = lastReadPause, time.Now().Add(patience); p == workload.Finished {
			left = left[1:]
		}
	}
	left = append(left, unchecked...)
	u.Keys = phrase.Each(algo.Sorted(left), func(k int32) string { return c.Work.DescribeKey(int(k)) })
	return u
}

// mustReturnEveryKey reports whether the run cannot pass without the final read of every key at a node. One read shows
// that the node has recovered, but a promise of durability is about all keys. Nothing is asked if a key may rightly be
// out of reach, because some node is down, or a fault has damaged its files or failed its disk.
func (c *Checks) mustReturnEveryKey(id string) bool {
	if !c.Promises.Durable || c.Promises.AllowUnavailable || !c.Work.FinalReadRepeats() {
		return false
	}
	if slices.ContainsFunc(c.Cluster.StartedNodes(), c.isOut) || damagedBeyondClaim(c.faults, nil) {
		return false
	}
	reads := c.services.total(readService, id)
	isOwnDuty := func(d duty) bool { return !d.ofStore && d.nodes[0] == id }
	return reads.servedReturn > 0 && !reads.never && slices.ContainsFunc(c.recovering.duties(), isOwnDuty)
}

// isOut reports whether a node is down, or need not serve.
func (c *Checks) isOut(node string) bool {
	return c.Cluster.IsDown(node) || c.Cluster.Excused(node) != ""
}

// unreadableData says why failed final reads keep the run from passing, or returns "" if they do not.
func (c *Checks) unreadableData(unread []Unread) string {
	for _, u := range unread {
		if c.mustReturnEveryKey(u.Node) {
			return fmt.Sprintf("durability could not be checked, since %s still could not read %s after %v: %s",
				u.Node, phrase.Some(u.Keys), c.Promises.RecoverWithin, phrase.OneLine(u.Why))
		}
	}
	return ""
}

// lastRead carries out the next operation of a key's final read.
func (c *Checks) lastRead(
	s *clients.Session, gen *workload.Generator, f string, key int,
) (r workload.Result, p workload.Progress) {
	op, err := gen.LastRead(f, key)
	if err != nil {
		return workload.Result{Error: err.Error(), Never: true}, workload.Stalled
	}
	if r, p = s.Do(op), workload.Stalled; r.Outcome == history.OK {
		p, r.Error = gen.Progress(op, r), "it did not catch up"
	}
	if c.Work.FinalReadRepeats() && r.Outcome == history.OK {
		c.readings.set(key, s.Node(), r.Out)
	}
	gen.Observe(op, r)
	return r, p
}

// lastReadPause is how long nothing is asked after an attempt that failed, the
// first time; it doubles up to four times that.
const lastReadPause = 25 * time.Millisecond

// readings has the latest result of the final read of each key at each node.
type readings struct {
	mutex sync.Mutex
	byKey map[int]map[string]history.Value
}

func (r *readings) set(key int, node string, out history.Value) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.byKey[key] == nil {
		r.byKey[key] = map[string]history.Value{}
	}
	r.byKey[key][node] = cmp.Or(out, history.Null)
}
