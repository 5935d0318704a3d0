package keyed

// This file recognizes a node that has fallen behind. One read of an old value looks just like a lost write. But a late
// node has not shown any later write either, and it also serves old values of other keys.

import "slices"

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
	if missed < 0 || p.hasShownLaterWrite(missed) {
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

// hasShownLaterWrite reports whether a read that precedes the culprit at its node needs a write that follows the missed
// one.
func (t *Timeline) hasShownLaterWrite(missed int32) bool {
	v := t.View
	culprit := t.entries[t.failure].op
	for point := missed + 1; point < t.failure; point++ {
		e := t.entries[point]
		isEarlierAtNode := v.Node[e.op] == v.Node[culprit] && v.Ret[e.op] < v.Call[culprit]
		if !t.isRead(e.op) || e.isRefused || e.isListing() || !isEarlierAtNode {
			continue
		}
		// Values repeat, so the read must fit none of the states since the missed write.
		fitsOlder := func(change int32) bool { return t.isLegal(t.valuesAt(change), e.op) }
		isLater := func(change int32) bool { return v.Ret[t.entries[missed].op] < v.Call[t.entries[change].op] }
		changes := t.changesReadBy(point)
		if len(changes) > 0 && isLater(changes[0]) && !slices.ContainsFunc(changes, fitsOlder) {
			return true
		}
	}
	return false
}
