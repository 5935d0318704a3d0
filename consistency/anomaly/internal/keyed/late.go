package keyed

// This file recognizes a node that has fallen behind. One read of an old value looks just like a lost write. But a late
// node has shown neither that write nor a later one, and it also serves old values of other keys.

import (
	"slices"

	"pinyon/internal/ondemand"
)

// Lateness describes the first of several reads that a late node explains.
type Lateness struct {
	// Missed is the first write that the culprit did not see.
	Missed int32
	// OtherReads are the next failures, all of which are reads of old values at the same node.
	OtherReads []int32
}

// Lateness returns nil unless the node of the culprit seems to be late.
func (p *Part) Lateness() *Lateness {
	const leastOnOtherKeys = 2
	missed := p.firstMissed(p.failure)
	if missed < 0 || p.hasShownWrite(missed) {
		return nil
	}
	late := &Lateness{Missed: p.entries[missed].op}
	node := p.View.Node[p.entries[p.failure].op]
	onOtherKeys := 0
	for point := range p.laterFailures() {
		e := p.entries[point]
		if p.View.Node[e.op] != node || p.firstMissed(point) < 0 {
			return nil
		}
		if !slices.ContainsFunc(e.read, p.entries[missed].touches) {
			onOtherKeys++
		}
		late.OtherReads = append(late.OtherReads, e.op)
		if len(late.OtherReads) == maxLaterFailures {
			break
		}
	}
	if onOtherKeys < leastOnOtherKeys {
		return nil
	}
	return late
}

// firstMissed returns the latest entry just before which a refused read would have been legal, or -1.
func (t *Timeline) firstMissed(read int32) int32 {
	if op := t.entries[read].op; t.isRead(op) {
		for _, change := range t.changesReadBy(read) {
			if t.isLegal(t.valuesAt(change), op) {
				return change
			}
		}
	}
	return -1
}

// hasShownWrite reports whether a read that precedes the culprit at its node has shown the missed write, on any of its
// keys, or a write that began after it.
func (t *Timeline) hasShownWrite(missed int32) bool {
	v := t.View
	culprit := t.entries[t.failure].op
	oldest := t.oldestSeen(missed)
	for op := range int32(v.N) {
		isAtNode := t.isRead(op) && !v.Info[op] && v.Node[op] == v.Node[culprit]
		isBetween := v.Call[t.entries[missed].op] <= v.Ret[op] && v.Ret[op] < v.Call[culprit]
		if isAtNode && isBetween && !t.fitsWithout(op, missed, oldest) {
			return true
		}
	}
	return false
}

// oldestSeen returns the first point of the stretch in which the culprit is legal. That stretch ends at missed.
func (t *Timeline) oldestSeen(missed int32) int32 {
	culprit := t.entries[t.failure]
	for _, change := range t.changesBefore(missed, culprit) {
		if !t.isLegal(t.valuesAt(change), culprit.op) {
			return change + 1
		}
	}
	return 0
}

// fitsWithout reports whether a node that lacks the missed write could have answered a read. Values repeat, so nearly
// any result fits some very old state. The node is therefore taken to have reached the point oldest.
func (t *Timeline) fitsWithout(read, missed, oldest int32) bool {
	place := t.entryOf[read]
	if place < 0 {
		place = t.failure
	}
	if t.isLegal(t.valuesWithout(missed, place), read) {
		return true
	}
	step := t.tryStep(t.valuesAt(missed), read)
	if len(step.Next) > 0 {
		return true
	}
	changes := t.changesBefore(missed, entry{read: step.Read, readsAll: step.ReadsAll})
	return slices.ContainsFunc(changes, func(change int32) bool {
		return change >= oldest && t.isLegal(t.valuesAt(change), read)
	})
}

// valuesWithout returns the values at a point, but with each key as it was before the missed write, or a write that began
// after it, changed that key. The writes that overlap the missed one are kept, since they may really have come first.
func (t *Timeline) valuesWithout(missed, point int32) ondemand.Values {
	missedReturn := t.View.Ret[t.entries[missed].op]
	return func(key int32) int32 {
		changes := before(t.record(key).changes, point)
		for _, change := range changes[len(before(changes, missed)):] {
			if change == missed || missedReturn < t.View.Call[t.entries[change].op] {
				return t.valuesAt(change)(key)
			}
		}
		return t.valuesAt(point)(key)
	}
}
