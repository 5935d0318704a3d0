package draft

// This file defines the orders that Suggest considers, and compares two operations by such an order. There are
// three forms:
//
//   - A list of hints, compared from left to right, such as [term, index]. It becomes the oracle's order_by.
//   - An uncertain time: one hint is a timestamp, and another says by how much it may be off. Two operations
//     are ordered only if their intervals do not overlap.
//   - A vector clock: one hint that is an object of counters. An operation precedes another if none of its
//     counters is greater, and some counter is less.

import (
	"cmp"
	"slices"
)

// sortKey is the hints that give operations their places in an order. For an uncertain time or a vector clock,
// write and read both hold the one hint, and the oracle states the order as a hard rule. Comments say "store key"
// for a key of the store, as opposed to a sortKey.
type sortKey struct {
	write       []*hint // the hints that place a write
	read        []*hint // as many hints that place a read; nil: reads stay unordered
	uncertainty *hint   // for an uncertain time, the hint that says by how much it may be off; else nil
}

// differsForReads reports whether reads are placed by other hints than writes, as when a write returns its log
// index and a read the index that was applied.
func (key *sortKey) differsForReads() bool {
	return key.read != nil && !slices.Equal(key.write, key.read)
}

// extensions returns the keys that have one more of the given hints at the end. To limit their number, reads and
// writes may use different hints in at most one position.
func (key *sortKey) extensions(hints []*hint) (list []*sortKey) {
	with := func(old []*hint, h *hint) []*hint { return append(slices.Clip(old), h) }
	mayPlaceReads := len(key.read) == len(key.write) // also true for the empty key
	for _, w := range hints {
		if !w.onWrites || !w.varies || slices.Contains(key.write, w) {
			continue
		}
		for _, r := range hints {
			usable := r.onReads && r.varies && r.comparesWith(w) && !slices.Contains(key.read, r)
			if mayPlaceReads && usable && (r == w || !key.differsForReads()) {
				list = append(list, &sortKey{write: with(key.write, w), read: with(key.read, r)})
			}
		}
		if key.read == nil {
			list = append(list, &sortKey{write: with(key.write, w)})
		}
	}
	return list
}

// compare compares the operations of p by key. sign is negative if p.a comes first, positive if p.b does, and 0
// for a tie. consecutive says that the first numbers that differ are exactly 1 apart. ok is false if the key does
// not place both operations, or leaves them unordered.
func (s *suggester) compare(key *sortKey, p pair) (sign int, consecutive, ok bool) {
	switch {
	case key.uncertainty != nil:
		sign, ok = compareUncertainTimes(key.write[0], key.uncertainty, p)
		return sign, false, ok
	case key.isVectorClock():
		sign, ok = compareVectors(key.write[0], p)
		return sign, false, ok
	}
	hintsOfA := s.hintsThatPlace(key, p.a)
	hintsOfB := s.hintsThatPlace(key, p.b)
	if hintsOfA == nil || hintsOfB == nil {
		return 0, false, false
	}
	// numbers returns a hint's value as a list of integers. It puts a single integer into the buffer, which saves
	// an allocation.
	var bufferA, bufferB [1]int64
	// The loop goes on after the sign is known, because both operations must have all hints of the key.
	for k := range hintsOfA {
		x, okX := hintsOfA[k].numbers(p.a, &bufferA)
		y, okY := hintsOfB[k].numbers(p.b, &bufferB)
		if !okX || !okY {
			return 0, false, false
		}
		for len(x) > 0 && len(y) > 0 && x[0] == y[0] { // skip the common prefix
			x = x[1:]
			y = y[1:]
		}
		if sign == 0 {
			sign = slices.Compare(x, y)
			consecutive = !hintsOfA[k].isRanked && len(x) > 0 && len(y) > 0 && x[0]-y[0] == int64(sign)
		}
	}
	return sign, consecutive, true
}

// hintsThatPlace returns the hints by which key places op, or nil if it leaves op unordered.
func (s *suggester) hintsThatPlace(key *sortKey, op int32) []*hint {
	if s.isRead(op) {
		return key.read
	}
	return key.write
}

// placeText returns the hints by which key places op, as one text. ok is false if op lacks one of them.
func (s *suggester) placeText(key *sortKey, op int32) (text string, ok bool) {
	for _, h := range s.hintsThatPlace(key, op) {
		value, ok := h.Text(op)
		if !ok {
			return "", false
		}
		text += value + " "
	}
	return text, true
}

// isVectorClock reports whether the key is a single hint whose values are objects.
func (key *sortKey) isVectorClock() bool {
	return len(key.write) == 1 && key.write[0].counterNames != nil
}

// compareUncertainTimes compares the operations of p by the hint time, which may be off by the hint uncertainty
// in either direction. sign is negative if p.a is earlier. ok is false if a hint is missing, or the intervals
// overlap.
func compareUncertainTimes(time, uncertainty *hint, p pair) (sign int, ok bool) {
	x, okX := time.Int(p.a)
	y, okY := time.Int(p.b)
	dx, okDX := uncertainty.Int(p.a)
	dy, okDY := uncertainty.Int(p.b)
	return cmp.Compare(x, y), okX && okY && okDX && okDY && (x+dx < y-dy || y+dy < x-dx)
}

// compareVectors compares the operations of p by the vector clock h, in which a missing counter is 0. sign is
// negative if p.a is earlier, and 0 if the clocks are equal. ok is false if the hint is missing, or each clock
// is ahead in some counter.
func compareVectors(h *hint, p pair) (sign int, ok bool) {
	x, okX := h.Object(p.a)
	y, okY := h.Object(p.b)
	var before, after bool
	for _, name := range h.counterNames {
		before = before || x[name] < y[name]
		after = after || x[name] > y[name]
	}
	if after {
		sign = 1
	} else if before {
		sign = -1
	}
	return sign, okX && okY && (!after || !before)
}
