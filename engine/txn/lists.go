package txn

// A list only grows, so every read of it is a prefix of the longest read, and that
// one consists of whole writes, each used once. By induction from the front: if only
// one unused write fits at a position, it made the next version. If several fit,
// the rest of the order stays open.

import (
	"slices"

	"pinyon/engine/history"
)

func hasPrefix(list, prefix []history.Value) bool {
	return len(prefix) <= len(list) && slices.Equal(list[:len(prefix)], prefix)
}

// trim sets r.List to what was seen between the initial elements and the
// transaction's own appends w, which may be nil. It reports whether both are there.
func (h *History) trim(r *Access, seen []history.Value, w *Access) bool {
	if w != nil {
		end := len(seen) - len(w.List)
		if end < 0 || !slices.Equal(seen[end:], w.List) {
			h.flaw(Internal, r, r.Txn, history.Absent)
			return false
		}
		seen = seen[:end]
	}
	initial, _ := h.Cells[r.Cell].Initial.Elems()
	if !hasPrefix(seen, initial) {
		h.flaw(Truncated, r, r.Txn, history.Absent)
		return false
	}
	r.List = seen[len(initial):]
	return true
}

// orderVersions finds the versions of a list, and the one that each read saw.
func (h *History) orderVersions(c *Cell) {
	if !h.findLongest(c) {
		return
	}
	ends := []int{0} // the length of each version
	for at := 0; at < len(c.Longest.List); {
		w := h.nextVersion(c, at)
		if w == nil {
			break
		}
		at += len(w.List)
		c.Versions, ends = append(c.Versions, w), append(ends, at)
		w.Version = len(c.Versions)
	}
	for _, r := range c.Reads {
		switch version, whole := slices.BinarySearch(ends, len(r.List)); {
		case version == len(ends): // in the open part
		case !whole || version > 0 && c.Versions[version-1].Txn == r.Txn:
			h.flaw(Intermediate, r, c.Versions[version-1].Txn, r.List[len(r.List)-1])
		default:
			r.Version = version
		}
	}
}

// findLongest reports whether there is a read that extends all others.
func (h *History) findLongest(c *Cell) bool {
	var longest []history.Value
	for _, r := range c.Reads {
		if c.Longest != nil && hasPrefix(longest, r.List) {
			continue
		}
		for _, v := range r.List {
			if c.writers[v] == nil {
				h.flaw(Unwritten, r, r.Txn, v)
				return false
			}
		}
		if !hasPrefix(r.List, longest) {
			h.flaw(Diverged, r, c.Longest.Txn, history.Absent)
			return false
		}
		c.Longest, longest = r, r.List
	}
	return c.Longest != nil
}

// nextVersion returns the only write that fits the longest read at a position, or nil.
func (h *History) nextVersion(c *Cell, at int) (next *Access) {
	rest := c.Longest.List[at:]
	writers := c.writers[rest[0]]
	kind, other := Duplicate, writers[0]
	for _, w := range writers {
		switch {
		case w.Version != Unplaced:
		case !hasPrefix(rest, w.List):
			kind, other = Intermediate, w
		case next != nil:
			return nil
		default:
			next = w
		}
	}
	if next == nil {
		h.flaw(kind, c.Longest, other.Txn, rest[0])
	}
	return next
}
