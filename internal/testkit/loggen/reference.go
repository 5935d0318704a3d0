package loggen

// This file decides a small case by trying every order. Along an order, each log has a last position that was used. A
// completed operation moves it up to its own hint, and a pending write takes the next integer that no completed write
// occupies.

import (
	"math"
	"slices"
)

// Level is a level of consistency.
type Level struct {
	Name string
	// Versions, if not 0, lets a read see any of that many last versions.
	Versions int
	// Missed, if not 0, is how many of the writes of its key that returned before its call a read must not miss.
	Missed int
	// perKey says that the level relates only operations of one key. The keys still compete for the positions of a log.
	perKey   bool
	precedes func(a, b *operation) bool
}

// Levels are the levels that Allows knows. The first is linearizable.
var Levels = []Level{
	{Name: "linearizable", precedes: inRealTime},
	{Name: "sequential", precedes: inSession},
	{Name: "ordered-sequential", precedes: func(a, b *operation) bool { return inSession(a, b) || beforeWrite(a, b) }},
	{Name: "max-staleness:6ns", perKey: true, precedes: func(a, b *operation) bool {
		return beforeWrite(a, b) || !a.pending && !a.isRead() && a.returns+6 < b.invoke
	}},
	{Name: "max-staleness:1", perKey: true, Missed: 2, precedes: beforeWrite},
	{Name: "bounded-staleness:k=2", Versions: 2, precedes: beforeWrite},
}

func inRealTime(a, b *operation) bool  { return !a.pending && a.returns < b.invoke }
func inSession(a, b *operation) bool   { return a.process == b.process && inRealTime(a, b) }
func beforeWrite(a, b *operation) bool { return !b.isRead() && inRealTime(a, b) }

// isRead reports whether the call and its result show that op changed nothing.
func (op *operation) isRead() bool {
	switch op.f {
	case "read", "get", "peek":
		return true
	}
	return !op.pending && (op.result == "false" || op.result == "null")
}

// Rule is a version of the rules for hints.
type Rule int

// If idle writes keep the last position, then the rule leaves open how much a checker finds out about which writes
// changed the state. It must allow all that Strict allows, and nothing that Lenient forbids. For all other stores, the
// two are the same.
const (
	// Strict lets every write that changes the state occupy its position.
	Strict Rule = iota
	// Lenient lets a write that may be idle occupy its position only if it changes a state that is known, and no other
	// write reports that position.
	Lenient
	// NoGaps is Strict, except that a pending write needs no position.
	NoGaps
)

// Limits of a small case.
const (
	maxOps  = 12
	maxKeys = 3
)

// beforeLog is the last used position of a log at first. It leaves room for all writes.
const beforeLog = math.MinInt32

// progress is all that matters of an order for its continuations.
type progress struct {
	placed [maxOps]bool
	states [maxKeys]state
	last   [maxKeys]int64 // by log: the last position that was used
	filled [maxKeys]bool  // by log: a pending write has that position
	// writesSince counts, for each placed read, the later writes of its key. It is kept only if the level has Versions.
	writesSince [maxOps]int8
}

// judge decides some operations of a case.
type judge struct {
	*Case
	rule    Rule
	members []int
	// only, if not nil, is the one order to try.
	only []int32
	seen map[progress]bool
}

// Allows reports whether the case is consistent under the rule.
func (c *Case) Allows(rule Rule) bool {
	if c.OwnPositions && c.hasBatch() {
		return false
	}
	all := make([]int, len(c.ops))
	for i := range all {
		all[i] = i
	}
	return c.newJudge(rule, all).decide()
}

// AllowsOrder reports whether order is a witness, under the rule Lenient, for the keys that it has operations of. If
// the level has Versions, each read must stand at the version that it saw.
func (c *Case) AllowsOrder(order []int32) bool {
	var members []int
	for i, op := range c.ops {
		if slices.ContainsFunc(order, func(other int32) bool { return c.ops[other].key == op.key }) {
			members = append(members, i)
		}
	}
	j := c.newJudge(Lenient, members)
	j.only = order
	return j.decide()
}

func (c *Case) newJudge(rule Rule, members []int) *judge {
	return &judge{Case: c, rule: rule, members: members, seen: map[progress]bool{}}
}

// hasBatch reports whether two writes certainly occupy one position.
func (c *Case) hasBatch() bool {
	for i, a := range c.ops {
		for _, b := range c.ops[:i] {
			if c.certainlyOccupies(a) && c.certainlyOccupies(b) && c.tie(a, b) {
				return true
			}
		}
	}
	return false
}

func (op *operation) isNumberedWrite() bool { return op.hinted && !op.pending && !op.isRead() }

// tie reports whether two operations report the same position of one log.
func (c *Case) tie(a, b *operation) bool {
	return a.hinted && b.hinted && c.logOf(a) == c.logOf(b) && a.position == b.position
}

// mayBeIdle reports whether op is a write that may keep the last position.
func (c *Case) mayBeIdle(op *operation) bool {
	resultShowsChange := !op.pending && (op.f == "dequeue" || op.f == "cas")
	return c.IdleWritesStay && !resultShowsChange
}

func (c *Case) certainlyOccupies(op *operation) bool { return op.isNumberedWrite() && !c.mayBeIdle(op) }

// isExempt reports whether a write needs no position. In a log for each key, that is true of most deletes.
func (j *judge) isExempt(op *operation) bool {
	return j.isExemptKind(op) || j.isNeverNumbered(op.f) ||
		!j.OneLog && op.f == "delete" && (op.pending || j.rule == Lenient && j.mayBeIdle(op))
}

// isNeverNumbered reports whether writes named f have completed, but never with a hint.
func (c *Case) isNeverNumbered(f string) bool {
	completed := false
	for _, op := range c.ops {
		if op.f == f && !op.pending && !op.isRead() {
			if op.hinted {
				return false
			}
			completed = true
		}
	}
	return completed
}

// decide tries each combination of initial states.
func (j *judge) decide() bool {
	start := progress{last: [maxKeys]int64{beforeLog, beforeLog, beforeLog}}
	starts := []progress{start}
	for key := range j.Keys {
		initial := []state{j.Object.initial}
		for number := 1; j.UnknownInitial && number <= values+1; number++ {
			initial = append(initial, state{number: number})
		}
		var longer []progress
		for _, p := range starts {
			for _, p.states[key] = range initial {
				longer = append(longer, p)
			}
		}
		starts = longer
	}
	return slices.ContainsFunc(starts, func(p progress) bool { return j.canFinish(p, 0) })
}

// canFinish reports whether an order of the given length can be continued to a witness.
func (j *judge) canFinish(p progress, length int) bool {
	candidates := j.members
	switch {
	case length < len(j.only):
		candidates = []int{int(j.only[length])}
	case !slices.ContainsFunc(j.members, func(i int) bool { return !p.placed[i] && !j.ops[i].pending }):
		return true
	case j.only != nil:
		return false
	}
	if j.seen[p] {
		return false
	}
	j.seen[p] = true
	for _, i := range candidates {
		op := j.ops[i]
		if p.placed[i] || !j.isReady(&p, i) {
			continue
		}
		for _, o := range j.Object.apply(p.states[op.key], op.call) {
			next := p
			next.placed[i] = true
			next.states[op.key] = o.next
			changes := o.next != p.states[op.key]
			isLegal := op.pending || o.result == op.result
			if isLegal && j.takePosition(&next, op, changes) && j.isRecent(&next, i) && j.canFinish(next, length+1) {
				return true
			}
		}
	}
	return false
}

// isReady reports whether the pairs of the level and the hints let operation i come next.
func (j *judge) isReady(p *progress, i int) bool {
	op := j.ops[i]
	return !slices.ContainsFunc(j.members, func(k int) bool {
		if p.placed[k] {
			return j.precedes(op, j.ops[k])
		}
		return k != i && !j.ops[k].pending && j.precedes(j.ops[k], op)
	})
}

func (j *judge) precedes(a, b *operation) bool {
	byHints := a.hinted && b.hinted && j.logOf(a) == j.logOf(b) && a.position < b.position
	byLevel := (!j.Level.perKey || a.key == b.key) && j.Level.precedes(a, b)
	return byHints || j.tie(a, b) && !a.isRead() && !j.mayBeIdle(a) && b.isRead() || byLevel
}

// takePosition gives op its position in the log, and reports whether it can have one.
func (j *judge) takePosition(p *progress, op *operation, changes bool) bool {
	if j.rule == Lenient && (j.UnknownInitial || j.Object == Coin) {
		changes = false
	}
	if changes && j.mayBeIdle(op) && j.followsReadOfItsPosition(p, op) {
		return false
	}
	if changes && j.OwnPositions && j.IdleWritesStay && j.rule != Lenient && j.mayFollowWriteOfItsPosition(p, op) {
		return false
	}
	log := j.logOf(op)
	switch {
	case !j.OwnPositions, j.rule == NoGaps, op.pending && j.isExempt(op), !op.pending && !op.hinted:
	case op.pending:
		p.last[log]++
		for j.isOccupied(log, p.last[log]) {
			p.last[log]++
		}
		p.filled[log] = true
	case op.position > p.last[log]:
		p.last[log] = op.position
		p.filled[log] = false
	case op.position < p.last[log]:
		return false
	case p.filled[log] && changes && !j.isExempt(op):
		return j.rule == Lenient && j.sharesPosition(op)
	}
	return true
}

// followsReadOfItsPosition reports whether a placed read has reported the position of the write op.
func (j *judge) followsReadOfItsPosition(p *progress, op *operation) bool {
	return slices.ContainsFunc(j.members, func(k int) bool {
		read := j.ops[k]
		return p.placed[k] && read.isRead() && j.tie(read, op) && (read.key == op.key || j.rule != Lenient)
	})
}

// mayFollowWriteOfItsPosition reports whether another write has reported the position of the write op, and is either
// placed or outside the order.
func (j *judge) mayFollowWriteOfItsPosition(p *progress, op *operation) bool {
	for i, other := range j.ops {
		mayBeEarlier := p.placed[i] || !slices.Contains(j.members, i)
		if other != op && mayBeEarlier && !other.isRead() && j.tie(other, op) {
			return true
		}
	}
	return false
}

func (j *judge) sharesPosition(op *operation) bool {
	return slices.ContainsFunc(j.ops, func(other *operation) bool {
		return other != op && other.isNumberedWrite() && j.tie(other, op)
	})
}

func (j *judge) isOccupied(log int, position int64) bool {
	for i, op := range j.ops {
		if !op.isNumberedWrite() || op.position != position || j.logOf(op) != log {
			continue
		}
		// Whether a write outside the order changes anything is not known here.
		if j.certainlyOccupies(op) || j.rule == Strict && !slices.Contains(j.members, i) {
			return true
		}
	}
	return false
}

// isRecent reports whether no read is too stale now that operation i has been placed.
func (j *judge) isRecent(p *progress, i int) bool {
	op := j.ops[i]
	missed := 0
	for _, k := range j.members {
		other := j.ops[k]
		if !p.placed[k] && !other.isRead() && other.key == op.key && inRealTime(other, op) {
			missed++
		}
		if j.Level.Versions == 0 || !p.placed[k] || !other.isRead() {
			continue
		}
		if !op.isRead() && op.key == other.key {
			p.writesSince[k] = min(p.writesSince[k]+1, int8(j.Level.Versions))
		}
		if int(p.writesSince[k]) == j.Level.Versions && inRealTime(op, other) {
			return false
		}
	}
	return j.Level.Missed == 0 || !op.isRead() || missed < j.Level.Missed
}
