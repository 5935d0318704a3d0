package lostwrites

// This file finds the final reads of a finished history, and the acknowledged writes that they lack.
//
// A read may be final if it was called after the last acknowledged write of the whole history, or if the history marks
// it as final and it was called after the last acknowledged write to its key. Of those, the last reads at each node
// are the final reads of the key. A write is missing if none of them accounts for it.
//
// A missing write need not be lost, since the reads may only be stale. It is lost if a final read cannot be stale:
// either it is marked, or it has an element that was written only after the missing write had been acknowledged.

import (
	"cmp"
	"context"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
)

// Rules say what the level lets a read miss, and what the caller wants to know.
type Rules struct {
	// IsMarked reports whether the history says that a read was made after the store had settled.
	IsMarked func(read int32) bool
	// IsInTime reports whether the level bounds the staleness of a read by a time. The level itself has then
	// judged what the read lacks.
	IsInTime func(read int32) bool
	// OneOrder says that all nodes apply the writes to a key in one order.
	OneOrder bool
	// RealTime says that a write cannot overwrite one that was called after it had returned.
	RealTime bool
	// OnlyKey, if not nil, is the only key of the history to look at.
	OnlyKey *string
	// ListsUncounted asks for all of Losses.Unread and Losses.Opaque. Without it, keys without a final read cost little.
	ListsUncounted bool
}

// Losses are the acknowledged writes that the final reads do not show. Operations are positions in the View.
type Losses struct {
	Missing []Missing
	// Unread has the last write to each key that has no final read. Opaque has a write to each other key of which a read
	// does not show what became of each write.
	Unread, Opaque []int32
}

// Append adds the losses of one more key, whose operations get new numbers from position.
func (l *Losses) Append(ofKey Losses, position func(op int32) int32) {
	key := len(l.Missing)
	for _, m := range ofKey.Missing {
		l.Missing = append(l.Missing, Missing{Write: position(m.Write), Read: position(m.Read), Key: key, Reason: m.Reason})
	}
	l.Unread = append(l.Unread, algo.Map(ofKey.Unread, position)...)
}

// Missing is an acknowledged write for which no final read accounts.
type Missing struct {
	Write, Read int32 // Read is one of the final reads
	Key         int   // the same number for all writes to one key
	Reason      Reason
}

// Reason says why a write is missing.
type Reason uint8

// The reasons, from the most innocent one.
const (
	InTime    Reason = iota // the read was within the level's bound in time
	Stale                   // the read may have been stale
	Reordered               // an earlier write may have overwritten it
	Lost                    // no stale read explains it
)

// counter is the state of Count.
type counter struct {
	Rules
	subject   *spec.Subject
	view      *history.View
	clock     *history.Clock
	lastWrite int64 // when the last acknowledged write of the history returned
	keys      int   // how many have been judged
	losses    Losses
}

// Count compares the acknowledged writes of a history that keeps its level with its final reads. The View must tell
// reads from writes, and have real time.
func Count(ctx context.Context, s *spec.Subject, rules Rules) Losses {
	c := &counter{Rules: rules, subject: s, view: s.View, clock: s.View.Clock()}
	written := false
	for op := range int32(c.view.N) {
		if c.isAcknowledged(op) && (!written || c.clock.ReturnTime(int(op)) > c.lastWrite) {
			written = true
			c.lastWrite = c.clock.ReturnTime(int(op))
		}
	}
	if !written || !c.ListsUncounted && !slices.ContainsFunc(c.view.Positions(), c.mayBeFinal) {
		return Losses{}
	}
	for key, ops := range c.view.Keys() {
		if c.OnlyKey == nil || *c.OnlyKey == c.view.KeyName[key] {
			c.judgeObject(ctx, ops)
		}
	}
	return c.losses
}

func (c *counter) isAcknowledged(op int32) bool { return !c.view.Info[op] && !c.view.Read[op] }

func (c *counter) mayBeFinal(op int32) bool {
	return c.view.Read[op] && (c.clock.Before(c.lastWrite, c.clock.CallTime(int(op))) || c.IsMarked(op))
}

// judgeObject judges the operations on one key of the history.
func (c *counter) judgeObject(ctx context.Context, ops []int32) {
	writes := algo.Filter(ops, c.isAcknowledged)
	if len(writes) == 0 {
		return
	}
	last := slices.MaxFunc(writes, func(a, b int32) int {
		return cmp.Compare(c.clock.ReturnTime(int(a)), c.clock.ReturnTime(int(b)))
	})
	if !slices.ContainsFunc(ops, c.mayBeFinal) {
		c.losses.Unread = append(c.losses.Unread, last)
		return
	}
	view := c.view
	if len(ops) < view.N { // the check has cached its descriptions of the whole View
		view = view.Slice(ops)
	}
	o := &object{counter: c, ops: ops, machine: c.subject.Machine(ctx, view, false)}
	accounts := o.accounts()
	followsWrites := func(op int32) bool { return c.mayBeFinal(op) && c.clock.ReturnedBefore(int(last), int(op)) }
	switch {
	case accounts != nil:
	case slices.ContainsFunc(ops, followsWrites):
		c.losses.Opaque = append(c.losses.Opaque, writes[0])
	default:
		c.losses.Unread = append(c.losses.Unread, last)
	}
	for _, a := range accounts {
		c.judge(a)
	}
}

// judge adds to the losses what the final reads of one key lack.
func (c *counter) judge(a *account) {
	missing := a.Acknowledged()
	if len(missing) == 0 {
		return
	}
	last := slices.MaxFunc(missing, func(a, b Write) int { return cmp.Compare(a.Return, b.Return) })
	reads := c.finalReads(a.reads, last.Return)
	if len(reads) == 0 {
		c.losses.Unread = append(c.losses.Unread, last.Op)
		return
	}
	if a.Opaque {
		c.losses.Opaque = append(c.losses.Opaque, missing[0].Op)
		return
	}
	var states []history.Value // the different ones
	for _, r := range reads {
		if len(missing) > 0 && !slices.Contains(states, r.state) {
			states = append(states, r.state)
			missing = slices.DeleteFunc(missing, a.AccountsFor(r.state, c.clock.Before))
		}
	}
	if len(missing) == 0 {
		return
	}
	// Replicas of a counter that disagree may each hold another part of the sum.
	mayBeSpread := a.Retention == traits.KeepsSum && len(states) > 1
	var inAnyOrder []func(Write) bool
	if !c.RealTime {
		inAnyOrder = algo.Map(states, func(state history.Value) func(Write) bool { return a.AccountsFor(state, AnyOrder) })
	}
	reasons := algo.Map(reads, func(r reading) func(Write) Reason { return c.whyLacks(a, r) })
	c.keys++
	for _, w := range missing {
		m := Missing{Write: w.Op, Key: c.keys}
		for i, reason := range reasons {
			if reason(w) >= m.Reason {
				m.Read = reads[i].op
				m.Reason = reason(w)
			}
		}
		switch {
		case m.Reason != Lost:
		case mayBeSpread:
			m.Reason = Stale
		case slices.ContainsFunc(inAnyOrder, func(accounts func(Write) bool) bool { return accounts(w) }):
			m.Reason = Reordered
		}
		c.losses.Missing = append(c.losses.Missing, m)
	}
}

// finalReads returns those of reads that were called after lastWrite, and that no other follows at their node.
func (c *counter) finalReads(reads []reading, lastWrite int64) []reading {
	reads = algo.Filter(reads, func(r reading) bool { return c.clock.Before(lastWrite, c.clock.CallTime(int(r.op))) })
	last := map[int32]int{} // by node, the read that was called last
	for _, r := range reads {
		node := c.view.Node[r.op]
		if op, has := last[node]; !has || c.clock.CallTime(int(r.op)) > c.clock.CallTime(op) {
			last[node] = int(r.op)
		}
	}
	return algo.Filter(reads, func(r reading) bool { return !c.clock.ReturnedBefore(int(r.op), last[c.view.Node[r.op]]) })
}

// whyLacks returns a function that says why the final read r lacks a write.
func (c *counter) whyLacks(a *account, r reading) func(Write) Reason {
	newest, showsWrite := a.newestCall(r.state)
	return func(w Write) Reason {
		switch {
		case c.OneOrder && showsWrite && c.clock.Before(w.Return, newest):
			return Lost
		case c.IsInTime(r.op):
			return InTime
		case c.IsMarked(r.op):
			return Lost
		}
		return Stale
	}
}
