package txn

// This file analyzes a list for history.go: it finds the order of the appends, and the version that
// each read saw, or else a flaw. The idea is Elle's.
//
// A list only grows, so every read of it is a prefix of the longest read, and the longest read
// consists of whole writes, each used once. For example, if T1 appends 1 and 2, T2 appends 3, and
// the longest read is [3, 1, 2], then T2 made version 1 and T1 version 2. A read of [3] saw version
// 1, and a read of [3, 1] is a flaw.
//
// The proof is by induction from the front: if only one unused write fits at a position, it made
// the next version. If several fit, because elements repeat, the rest of the order stays open. The
// time is linear in the total length of the reads, if elements are unique.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/solver/internal/turn"
	"pinyon/engine/spec"
)

func hasPrefix(list, prefix []history.Value) bool {
	return len(prefix) <= len(list) && slices.Equal(list[:len(prefix)], prefix)
}

// trimList sets r.List to the part of the list seen that lies between the initial elements and the transaction's
// own appends w. w is nil if there are none. If seen does not start with the former and end with the latter, it
// records a flaw and reports false.
func (h *History) trimList(r *Access, seen []history.Value, w *Access) bool {
	if w != nil {
		end := len(seen) - len(w.List)
		if end < 0 || !slices.Equal(seen[end:], w.List) {
			h.addFlaw(Internal, r, r.Txn, history.Absent)
			return false
		}
		seen = seen[:end]
	}
	initial, _ := h.Cells[r.Cell].Initial.Elems()
	if !hasPrefix(seen, initial) {
		h.addFlaw(Truncated, r, r.Txn, history.Absent)
		return false
	}
	r.List = seen[len(initial):]
	return true
}

// commonPrefixLen returns the length of the longest common prefix of two lists.
func commonPrefixLen(a, b []history.Value) (n int) {
	for n < len(a) && n < len(b) && a[n] == b[n] {
		n++
	}
	return n
}

// addOwnAppends is called for a read r that saw the transaction's own appends w. rest has the transaction's steps
// after r. An append extends the latest version, so w and the appends in rest directly follow what r read. It
// records that as an order-only read.
func (c *Cell) addOwnAppends(r, w *Access, rest []spec.CellUse) {
	list := slices.Concat(r.List, w.List)
	for _, s := range rest {
		if s.Cell == r.Cell && s.Kind == spec.CellAppend {
			list = append(list, s.Value)
		}
	}
	c.orderOnlyReads = append(c.orderOnlyReads, &Access{Txn: r.Txn, Cell: r.Cell, List: list})
}

// setVersion records the version that r read, and with it the source of r.
func (c *Cell) setVersion(r *Access, version int) {
	r.Version = int32(version)
	r.source = Initial
	if version > 0 {
		r.source = c.Versions[version-1].Txn
	}
}

// orderListVersions finds the versions of the list c, and the version that each read saw.
func (h *History) orderListVersions(c *Cell) {
	flaws := len(h.Flaws)
	h.findLongest(c, c.Reads)
	h.findLongest(c, c.orderOnlyReads)
	if c.Longest == nil || len(h.Flaws) > flaws {
		return
	}
	// The length of the list in each version.
	ends := make([]int, 1, len(c.Writes)+1)
	c.Versions = make([]*Access, 0, len(c.Writes))
	for at := 0; at < len(c.Longest.List); {
		w := h.nextVersion(c, at)
		if w == nil {
			if len(h.Flaws) == flaws {
				h.ambiguous = append(h.ambiguous, c.Longest)
			}
			break
		}
		at += len(w.List)
		c.Versions = append(c.Versions, w)
		ends = append(ends, at)
		w.Version = int32(len(c.Versions))
	}
	for _, r := range c.Reads {
		switch version, whole := slices.BinarySearch(ends, len(r.List)); {
		case version == len(ends):
			// The read reaches into the part whose order is open.
		case !whole:
			h.addFlaw(Intermediate, r, c.Versions[version-1].Txn, r.List[len(r.List)-1])
		default:
			c.setVersion(r, version)
			c.assertListIsItsVersion(r)
			// The read saw appends that its own transaction had yet to make.
			if w := c.WriteBy(r.Txn); w != nil && r.includes(w) {
				h.addFlaw(Internal, r, r.Txn, w.List[0])
			}
		}
	}
}

// findLongest makes c.Longest the read that extends all others so far. A read with an element that
// nobody appended, or that disagrees with c.Longest, is a flaw.
func (h *History) findLongest(c *Cell, reads []*Access) {
	for _, r := range reads {
		var longest []history.Value
		if c.Longest != nil {
			longest = c.Longest.List
		}
		n := commonPrefixLen(longest, r.List)
		switch i := slices.IndexFunc(r.List[n:], func(v history.Value) bool { return c.Writers(v) == nil }); {
		case i >= 0:
			h.addFlaw(Unwritten, r, r.Txn, r.List[n+i])
		case n < len(longest) && n < len(r.List):
			h.addDisagreement(Diverged, r, c.Longest)
		case c.Longest == nil || n < len(r.List):
			c.Longest = r
		}
	}
}

// nextVersion returns the only unused write that fits the longest read at the index at. It returns
// nil if several fit, and also if none does, which it records as a flaw.
func (h *History) nextVersion(c *Cell, at int) (next *Access) {
	rest := c.Longest.List[at:]
	writers := c.Writers(rest[0])
	turn.AfterScan(&h.budget, len(writers))
	// The flaw, in case no write fits.
	kind := Duplicate
	other := writers[0]
	for _, w := range writers {
		switch {
		case w.Version != Unplaced:
			// This write is used already.
		case !hasPrefix(rest, w.List):
			kind = Intermediate
			other = w
		case next != nil:
			return nil
		default:
			next = w
		}
	}
	if next != nil {
		return next
	}
	f := h.addFlaw(kind, c.Longest, other.Txn, rest[0])
	// A foreign element stands in the middle of the appends of other.
	n := commonPrefixLen(rest, other.List)
	if kind == Intermediate && n > 0 && n < len(rest) && !slices.Contains(other.List, rest[n]) {
		f.Kind = Interleaved
		f.Value = rest[n-1]
		f.Rival = rest[n]
	}
	return nil
}

// readShowingOrder returns a short read which shows that the write a comes before the write b, or nil if no read
// does.
func (c *Cell) readShowingOrder(a, b *Access) *Access {
	if a.Version == Unplaced || b.Version != Unplaced && b.Version <= a.Version {
		return nil
	}
	// Where reads show the elements of b, they may stem from an earlier attempt that failed or timed out. So all
	// that is known is that b follows the version f.version.
	if f, retried := c.retried[b.Txn]; retried {
		if a.Version > f.version {
			return nil
		}
		return f.read
	}
	best := c.Longest
	need := a.Version
	// Of a list, a read that has both writes is easier to understand.
	if !c.IsSet {
		need = max(need, b.Version)
	}
	for _, r := range c.Reads {
		if r.Version >= need && len(r.List) < len(best.List) {
			best = r
		}
	}
	return best
}
