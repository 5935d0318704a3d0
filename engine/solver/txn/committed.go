package txn

// This file is a shortcut for the commonest long history at the two levels of read committed: one
// of plain registers with unique values, which passes. There the work on each step is so little
// that building a History, with an Access for each step and a Cell for each key, takes most of the
// time. The shortcut links the same arcs as events.go and visible.go, straight from the steps and
// a versions.Table.
//
// It proves only a pass. At anything else, such as a flaw, a cycle or a read with several possible
// sources, it gives up, and the full check decides and explains.

import (
	"slices"

	"pinyon/engine/solver/txn/internal/versions"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// cellMark says something of a cell that holds only within one transaction. Marks of other
// transactions are stale, so that a table of them need not be cleared.
type cellMark struct {
	owner int32 // the transaction, plus 1
	what  int32
}

func newMark(x, what int32) cellMark { return cellMark{owner: x + 1, what: what} }

// get returns the content of the mark, and whether the transaction x made it.
func (m cellMark) get(x int32) (what int32, ok bool) { return m.what, m.owner == x+1 }

// committedCheck is the state of the shortcut.
type committedCheck struct {
	problem  Problem
	events   *eventGraph
	versions *versions.Table
	// written has the cells that the transactions write. Those of transaction x start at firstWritten[x].
	written      []int32
	firstWritten []int32
	// ownWrite has, by cell, the step of the current transaction's latest write, and nextSource the
	// source of its next read.
	ownWrite, nextSource []cellMark
	// firstRead has, by transaction, the index in reads of the first read from it. Its owner is 0 if
	// nobody has read from the transaction.
	firstRead []cellMark
	// reads are the current transaction's reads of what others wrote, in program order.
	reads []sourcedRead
}

// sourcedRead is a read of a cell from a transaction, or from Initial.
type sourcedRead struct{ cell, source int32 }

// passCommitted returns a pass of p, or false if the shortcut does not apply or finds none.
func (p Problem) passCommitted() (part spec.Part, ok bool) {
	if p.Strength != ReadCommitted && p.Strength != MonotonicView {
		return part, false
	}
	table := versions.NewTable(p.Uses, versions.Sparse)
	if table == nil {
		return part, false
	}
	meter := &workMeter{budget: p.Budget}
	c := &committedCheck{
		problem: p,
		// Below Prefix, the graph of hard order needs nothing of a History but its strength.
		events:     (&History{Strength: p.Strength}).newEventGraph(p.Rules, meter),
		versions:   table,
		ownWrite:   make([]cellMark, len(p.Uses.Key)),
		nextSource: make([]cellMark, len(p.Uses.Key)),
		firstRead:  make([]cellMark, len(p.Uses.Steps)),
	}
	if c.events == nil {
		return part, false
	}
	c.indexWrites()
	for x := range int32(len(p.Uses.Steps)) {
		p.Budget.Check()
		if !c.linkSources(x) || p.Strength == MonotonicView && !c.linkLaterReads(x) {
			return part, false
		}
	}
	if c.events.sortFrom(guessOrderFromTimes(p.Rules)) != nil {
		return part, false
	}
	// A pending transaction that nobody read from need not have committed.
	witness := slices.DeleteFunc(c.events.commits(), func(x int32) bool {
		return p.Uses.Pending[x] && c.firstRead[x].owner == 0
	})
	return spec.Part{Kind: spec.Consistent, States: meter.states(), Witness: witness}, true
}

// indexWrites fills versions and written.
func (c *committedCheck) indexWrites() {
	c.written = make([]int32, 0, c.versions.Writes)
	c.firstWritten = make([]int32, len(c.problem.Uses.Steps)+1)
	for x := range int32(len(c.problem.Uses.Steps)) {
		c.problem.Budget.Check()
		steps := c.problem.Uses.Steps[x]
		// Going backward, the first write of a cell is the one that others can see.
		for i := len(steps) - 1; i >= 0; i-- {
			s := &steps[i]
			if s.Kind != spec.CellWrite {
				continue
			}
			if _, replaced := c.ownWrite[s.Cell].get(x); !replaced {
				c.ownWrite[s.Cell] = newMark(x, int32(i))
				c.versions.Add(s, x)
				c.written = append(c.written, s.Cell)
			}
		}
		c.firstWritten[x+1] = int32(len(c.written))
		if cells := c.writtenBy(x); len(cells) > fewWrites {
			algo.Sort32(cells)
		}
	}
	clear(c.ownWrite)
}

// writtenBy returns the cells that x writes. A list of more than fewWrites is sorted.
func (c *committedCheck) writtenBy(x int32) []int32 {
	return c.written[c.firstWritten[x]:c.firstWritten[x+1]]
}

// linkSources lists the reads of x, and puts x after their sources. It reports false unless each read
// has exactly one source, or returns what x itself had written.
func (c *committedCheck) linkSources(x int32) bool {
	c.reads = c.reads[:0]
	steps := c.problem.Uses.Steps[x]
	c.versions.Prefetch(steps)
	for i := range steps {
		s := &steps[i]
		if s.Kind == spec.CellWrite {
			c.ownWrite[s.Cell] = newMark(x, int32(i))
			continue
		}
		if write, ok := c.ownWrite[s.Cell].get(x); ok {
			if steps[write].Value != s.Value {
				return false
			}
			continue
		}
		source, isWritten := c.versions.Writer(s)
		isInitial := s.Value == c.problem.Uses.Initial[s.Cell]
		if isWritten == isInitial || source == versions.SeveralWriters {
			return false
		}
		if isInitial {
			source = Initial
		} else if _, linked := c.firstRead[source].get(x); !linked {
			c.firstRead[source] = newMark(x, int32(len(c.reads)))
			c.events.link(source, x, byValue)
		}
		c.reads = append(c.reads, sourcedRead{cell: s.Cell, source: source})
	}
	return true
}

// linkLaterReads makes each source of a read of x visible to the later reads of x, as linkReadFrom
// does. It reports false if such a read returned the initial value in place of a visible write.
func (c *committedCheck) linkLaterReads(x int32) bool {
	ok := true
	// mustSee puts w, which writes the cell, no later than the source of the next read of the cell.
	mustSee := func(w, cell int32) {
		switch source, isRead := c.nextSource[cell].get(x); {
		case !isRead || source == w:
		case source == Initial:
			ok = false
		default:
			c.events.link(w, source, byValue)
		}
	}
	for i, r := range slices.Backward(c.reads) {
		if w := r.source; w != Initial && i < len(c.reads)-1 {
			written := c.writtenBy(w)
			switch first, _ := c.firstRead[w].get(x); {
			case int(first) < i:
				// The first read from w covers the other cells. This arc continues the chain of the
				// reads of this cell, which is why only the next read of each cell needs one.
				mustSee(w, r.cell)
			case len(written) <= fewWrites+4*(len(c.reads)-i):
				for _, cell := range written {
					mustSee(w, cell)
				}
			default:
				for _, later := range c.reads[i+1:] {
					if later.source == w {
						continue
					}
					if _, writes := slices.BinarySearch(written, later.cell); writes {
						mustSee(w, later.cell)
					}
				}
			}
		}
		c.nextSource[r.cell] = newMark(x, r.source)
	}
	return ok
}
