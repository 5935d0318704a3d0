package keyed

// This file chooses the Part. A key that went wrong does not tell by itself whether a transfer was lost or applied in
// part. So the part also has the other keys of the suspected calls, and some later calls on each of its keys.

import (
	"iter"
	"maps"
	"slices"

	"pinyon/internal/algo"
)

// Part is a few keys, with the calls that touch them around the failure.
type Part struct {
	*Timeline
	// wrong has the keys that seem to have gone wrong.
	wrong []int32
	spans map[int32]span
	// chosen has the entries that are wanted for their results. Those that change a key within its span are implied.
	chosen   map[int32]bool
	keyLimit int // for the size of spans
}

// span is the entries for which a key belongs to the part, from first to last.
type span struct{ first, last int32 }

func (s span) has(point int32) bool { return s.first <= point && point <= s.last }

// The size of a part.
const (
	keysPerFailure   = 24
	maxLaterFailures = 8
	maxSuspects      = 8 // for each key
	// These count the calls on one key, on either side of a suspected call.
	earlierChanges, earlierResults, laterCalls = 32, 16, 12
	// maxUnanswered is how many of the latest pending and failed calls are examined.
	maxUnanswered = 1000
)

// Around returns the part for a call that cannot follow the longest order. It can be called only once. The part then
// knows the keys that went wrong, which is enough for an Excerpt.
func (t *Timeline) Around(culprit int32) *Part {
	if !t.Refuses(culprit) { // the order may have ended before a write that the culprit had to see
		t.later = slices.DeleteFunc(t.later, func(op int32) bool { return op == culprit })
		t.advancePast(t.View.Call[culprit])
		t.failure = t.end()
	}
	t.addRefused(culprit)
	t.advancePast(t.View.Ret[culprit])
	p := &Part{Timeline: t, spans: map[int32]span{}, chosen: map[int32]bool{t.failure: true}}
	p.wrong, _ = t.wrongKeys(t.failure)
	return p
}

// AddFirstFailure adds the calls on which the causes of the culprit's failure are tested. Some of them come long after
// it, so this may take many steps.
func (p *Part) AddFirstFailure() { p.addFailure(p.failure) }

// addFailure adds the keys of a refused entry, and those of the calls that may have spoiled them.
func (p *Part) addFailure(refused int32) {
	p.keyLimit = len(p.spans) + keysPerFailure
	wrong, oldest := p.wrongKeys(refused)
	keys := wrong
	if e := p.entries[refused]; !e.isListing() {
		keys = slices.Concat(keys, e.keys())
	}
	for _, key := range keys {
		p.follow(key, refused)
	}
	for _, key := range wrong {
		p.extendBack(key, oldest)
	}
	// The calls on the other keys of a page, say, would only multiply the orders that the search for causes must try.
	for _, key := range wrong {
		for _, suspect := range p.suspects(refused, key) {
			p.followKeysOf(suspect)
		}
	}
}

// AddLaterFailures adds the next few results that are refused on other keys, and reports whether there are any. A bug
// strikes again and again, and its further cases can tell it from another that would explain only the first.
func (p *Part) AddLaterFailures() bool {
	count := 0
	for point := range p.laterFailures() {
		isNew := func(key int32) bool { return !p.has(point, key) }
		if algo.All(p.entries[point].read, isNew) {
			p.addFailure(point)
			count++
		}
		if count == maxLaterFailures {
			break
		}
	}
	return count > 0
}

// laterFailures yields the entries after the culprit for which isFailure is true, and continues the timeline to find
// them.
func (t *Timeline) laterFailures() iter.Seq[int32] {
	return func(yield func(int32) bool) {
		for point := t.failure + 1; ; point++ {
			for point == t.end() && t.advance() {
			}
			if point == t.end() || t.isFailure(point) && !yield(point) {
				return
			}
		}
	}
}

// Everything returns the part that has all calls of a short history, and all the keys that they touch.
func (t *Timeline) Everything() *Part {
	for t.advance() {
	}
	p := &Part{Timeline: t, spans: map[int32]span{}}
	for key, r := range t.keys {
		if len(r.touches) > 0 {
			p.spans[int32(key)] = span{last: t.end()}
		}
	}
	return p
}

// suspects returns the entries that may have left a key with the value that a refused entry has seen.
func (p *Part) suspects(refused, key int32) []int32 {
	unconfirmed := p.unconfirmedChanges(refused, key)
	suspects := slices.Clone(unconfirmed[max(0, len(unconfirmed)-maxSuspects):])
	slices.Reverse(suspects)
	changes := p.record(key).changes
	for _, point := range changes[len(before(changes, refused)):] {
		if p.View.Call[p.entries[point].op] <= p.View.Ret[p.entries[refused].op] {
			suspects = append(suspects, point)
		}
	}
	return suspects
}

// Widen adds the keys that some calls change, and reports whether the part lacked any of them. A cause that blames a
// call says what became of all its changes, and so must be tested on all of them.
func (p *Part) Widen(ops []int32) (hasGrown bool) {
	p.keyLimit = len(p.spans) + keysPerFailure
	for _, op := range ops {
		point := p.entryOf[op]
		if point >= 0 && !p.hasAll(point, p.entries[point].changed) {
			p.followKeysOf(point)
			hasGrown = hasGrown || p.hasAll(point, p.entries[point].changed)
		}
	}
	return hasGrown
}

// has reports whether a key belongs to the part at a point.
func (p *Part) has(point, key int32) bool {
	s, isFollowed := p.spans[key]
	return isFollowed && s.has(point)
}

func (p *Part) hasAll(point int32, keys []int32) bool {
	return algo.All(keys, func(key int32) bool { return p.has(point, key) })
}

func (p *Part) followKeysOf(point int32) {
	for _, key := range p.entries[point].changed {
		p.follow(key, point)
	}
}

// follow adds a key around an entry, unless the part is full.
func (p *Part) follow(key, point int32) {
	if _, isFollowed := p.spans[key]; !isFollowed {
		if len(p.spans) >= p.keyLimit {
			return
		}
		p.spans[key] = span{first: point, last: point}
	}
	p.extendBack(key, point)
	p.extendForward(key, point)
}

// extendBack lets the span of a key begin well before a point. The last confirmation is not early enough, since that
// test can be fooled, and a call in a race may have read the key earlier still.
func (p *Part) extendBack(key, point int32) {
	changes := before(p.record(key).changes, point)
	first := p.lastConfirmation(point, key)
	if confirmed := before(changes, first); len(confirmed) > 0 {
		first = p.lastConfirmation(confirmed[len(confirmed)-1]+1, key)
	}
	if len(changes) > earlierChanges {
		first = max(first, changes[len(changes)-earlierChanges])
	}
	// An earlier change must be included if it may also have come after one of the included calls.
	included := append(slices.Clone(changes[len(before(changes, first)):]), point)
	earlier := before(changes, first)
	for _, change := range slices.Backward(earlier[max(0, len(earlier)-earlierChanges):]) {
		follows := func(later int32) bool { return p.Precedes(p.entries[change].op, p.entries[later].op) }
		if !algo.All(included, follows) {
			first = change
		}
	}
	touches := before(p.record(key).touches, point)
	touches = touches[len(before(touches, first)):]
	if first >= 0 {
		p.chosen[first] = true
	}
	for _, touch := range touches[max(0, len(touches)-earlierResults):] {
		p.chosen[touch] = true
	}
	p.spans[key] = span{first: min(p.spans[key].first, max(0, first)), last: p.spans[key].last}
}

// extendForward lets the span of a key end some calls after a point.
func (p *Part) extendForward(key, point int32) {
	from := len(before(p.record(key).touches, point))
	for len(p.record(key).touches) <= from+laterCalls && p.advance() {
	}
	touches := p.record(key).touches
	last := point
	lastReturn := int64(0)
	for _, touch := range touches[from:min(len(touches), from+laterCalls+1)] {
		p.chosen[touch] = true
		last = touch
		if op := p.entries[touch].op; !p.View.Info[op] {
			lastReturn = max(lastReturn, p.View.Ret[op])
		}
	}
	// These results may have seen changes that the timeline has only later.
	p.advancePast(lastReturn)
	for _, change := range p.record(key).changes {
		if p.View.Call[p.entries[change].op] <= lastReturn {
			last = max(last, change)
		}
	}
	p.spans[key] = span{first: p.spans[key].first, last: max(p.spans[key].last, last)}
}

// Calls returns the operations of the part as ascending positions in the View, and its failed ones as indexes into
// FailedCalls.
func (p *Part) Calls() (ops, failed []int32) {
	entries := maps.Clone(p.chosen)
	for key, s := range p.spans {
		for _, change := range p.record(key).changes {
			if s.has(change) {
				entries[change] = true
			}
		}
	}
	for _, point := range algo.SortedKeys(entries) {
		if p.admit(point) {
			ops = append(ops, p.entries[point].op)
		}
	}
	pending := algo.Filter(p.View.Positions(), func(op int32) bool {
		return p.View.Info[op] && p.entryOf[op] < 0 && (p.View.Idle == nil || !p.View.Idle[op])
	})
	ops = append(ops, p.thatMayTouch(pending, 0)...)
	return algo.SortedSet(ops), p.thatMayTouch(algo.Identity(len(p.FailedCalls)), 2*int32(p.View.N))
}

// admit reports whether an entry can be in the part. It cannot if it may be refused because of a key outside the part,
// whose value after the failure is only a guess. Without such a write, the part cannot follow its keys any further.
func (p *Part) admit(point int32) bool {
	e := &p.entries[point]
	touchesPart := slices.ContainsFunc(e.keys(), func(key int32) bool { return p.has(point, key) })
	switch {
	case point == p.failure:
		return true
	case !touchesPart, e.isListing() && p.isRead(e.op):
		return false
	case !e.isRefused, p.hasAll(point, e.read), p.fitsOlderValues(point):
		return true
	}
	for _, key := range e.keys() {
		if !p.isRead(e.op) && p.has(point, key) && point > p.failure {
			p.spans[key] = span{first: p.spans[key].first, last: point - 1}
		}
	}
	return false
}

// fitsOlderValues reports whether an entry would be legal if only the keys of the part had some of their older values.
func (p *Part) fitsOlderValues(point int32) bool {
	e := p.entries[point]
	inside := algo.Filter(e.read, func(key int32) bool { return p.has(point, key) })
	return slices.ContainsFunc(p.changesReadBy(point), func(change int32) bool {
		return p.isLegal(replacing(p.valuesAt(point), inside, p.valuesAt(change)), e.op)
	})
}

// thatMayTouch returns those of some calls outside the timeline that would touch a key of the part before its span
// ends. offset is added to each of them to get an operation of the Service.
func (p *Part) thatMayTouch(calls []int32, offset int32) (touching []int32) {
	end := int32(0)
	for _, s := range p.spans {
		end = max(end, s.last+1)
	}
	calls = slices.DeleteFunc(calls, func(call int32) bool { return p.pointOf(call+offset) > end })
	for _, call := range calls[max(0, len(calls)-maxUnanswered):] {
		point := p.pointOf(call + offset)
		step := p.tryStep(p.valuesAt(point), call+offset)
		keys := slices.Clone(step.Read)
		for _, c := range slices.Concat(step.Next...) {
			keys = append(keys, c.Key)
		}
		isOpen := func(key int32) bool {
			s, isFollowed := p.spans[key]
			return isFollowed && point <= s.last+1
		}
		if slices.ContainsFunc(keys, isOpen) {
			touching = append(touching, call)
		}
	}
	return touching
}

// pointOf returns the place in the timeline of an operation of the Service. One without an entry stands where it began.
func (t *Timeline) pointOf(op int32) int32 {
	n := int32(t.View.N)
	switch {
	case op >= 2*n:
		return t.pointAt(t.FailedCalls[op-2*n])
	case t.entryOf[op%n] >= 0:
		return t.entryOf[op%n]
	}
	return t.pointAt(t.View.Call[op%n])
}

// Conflict reports whether, in the timeline, a write changes a key that a read has read.
func (t *Timeline) Conflict(write, read int32) bool {
	if t.entryOf[write] < 0 || t.entryOf[read] < 0 {
		return false
	}
	return !algo.All(t.entries[t.entryOf[write]].changed, t.entries[t.entryOf[read]].ignores)
}
