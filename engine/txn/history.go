// Package txn analyzes transactions on registers and lists: who wrote what was
// read, the order of versions, and cycles with reasons.
//
// The contract:
//
//  1. Transactions are positions in a View, so failed ones are absent. Their steps
//     come from the model (spec.Cells). Values may repeat.
//  2. New looks at values only, never at times or sessions. What it finds holds in
//     every execution in which a transaction sees its own writes and otherwise one
//     committed version of each cell. If History.Flaw is set, there is none.
//  3. An Edge holds in every legal serial order, so a cycle of edges is a violation.
//     History.Cycle finds a short one among a few transactions. It may miss one
//     that needs a case distinction.
//  4. Decide is exact unless it runs out of budget: it finds a legal serial order
//     that obeys hard order, or proves that there is none.
//  5. A pending transaction reads nothing and precedes nothing. That it never
//     happened is therefore the same as that it came last, and every order here
//     includes all transactions. One that nobody saw stays last and costs nothing.
package txn

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// Initial stands for the initial state where a transaction is expected.
const Initial int32 = -1

// Unplaced is the Version of an Access for which the lists show none.
const Unplaced = -1

// Access is what a transaction found in a cell before it changed it (a read), or
// the net change that it made (a write).
type Access struct {
	Txn, Cell int32
	Value     history.Value   // of a register
	List      []history.Value // the elements appended, or those read after the initial ones
	// Version is the version of a list that was read or made. 0 is the initial list,
	// and Cell.Versions[i] makes version i+1.
	Version int
}

// Cell is a register or a list.
type Cell struct {
	Key, Initial  history.Value
	IsList        bool
	Reads, Writes []*Access // by position of the transaction
	// Versions are the first writes of a list, in order, as the read Longest shows
	// them. All other writes come later.
	Versions []*Access
	Longest  *Access

	writers map[history.Value][]*Access // by value, or by each element
}

// History is what transactions read and wrote.
type History struct {
	Cells         []Cell
	Reads, Writes [][]*Access // by transaction; at most one of each per cell
	Flaw          *Flaw       // the first one found; Versions may then be cut short
}

// FlawKind says why a read is impossible in any order.
type FlawKind uint8

// The flaws.
const (
	Internal     FlawKind = iota // it contradicts the other steps of its own transaction
	Unwritten                    // nobody wrote Value
	Intermediate                 // it shows only a part of what Other did to the cell
	Duplicate                    // it shows Value, which Other appended, too often
	Diverged                     // neither its list nor the one that Other read extends the other
	Truncated                    // its list does not start with the initial one
)

// Flaw is an impossible read of Cell by Txn. Other is Txn if no other is involved.
type Flaw struct {
	Kind             FlawKind
	Txn, Other, Cell int32
	Value            history.Value
}

// New analyzes the steps. It returns nil unless each cell is either a register or
// a list.
func New(uses *spec.CellUses) *History {
	if uses == nil || uses.Numbers {
		return nil
	}
	n := len(uses.Steps)
	h := &History{Cells: make([]Cell, len(uses.Key)), Reads: make([][]*Access, n), Writes: make([][]*Access, n)}
	for x, steps := range uses.Steps {
		for _, s := range steps {
			c, isList := &h.Cells[s.Cell], s.Kind == spec.CellAppend || s.Kind == spec.CellReadList
			if c.writers == nil {
				*c = Cell{Key: s.Key, Initial: uses.Initial[s.Cell], IsList: isList, writers: map[history.Value][]*Access{}}
			}
			switch {
			case c.IsList != isList:
				return nil
			case s.Kind == spec.CellWrite || s.Kind == spec.CellAppend:
				h.write(int32(x), s)
			default:
				h.read(int32(x), s)
			}
		}
	}
	for i := range h.Cells {
		if c := &h.Cells[i]; c.IsList {
			h.orderVersions(c)
		} else {
			h.findWriters(c, uses)
		}
	}
	return h
}

// own returns the access of x, the transaction being analyzed, or nil.
func own(list []*Access, x int32) *Access {
	if n := len(list); n > 0 && list[n-1].Txn == x {
		return list[n-1]
	}
	return nil
}

func (h *History) write(x int32, s spec.CellUse) {
	c := &h.Cells[s.Cell]
	w := own(c.Writes, x)
	if w == nil {
		w = &Access{Txn: x, Cell: s.Cell, Version: Unplaced}
		c.Writes, h.Writes[x] = append(c.Writes, w), append(h.Writes[x], w)
	}
	if !c.IsList {
		w.Value = s.Value
		return
	}
	if w.List = append(w.List, s.Value); own(c.writers[s.Value], x) == nil {
		c.writers[s.Value] = append(c.writers[s.Value], w)
	}
}

func (h *History) read(x int32, s spec.CellUse) {
	c := &h.Cells[s.Cell]
	r, w := &Access{Txn: x, Cell: s.Cell, Version: Unplaced}, own(c.Writes, x)
	switch {
	case c.IsList:
		if !h.trim(r, s.List, w) {
			return
		}
	case w != nil:
		if w.Value != s.Value {
			h.flaw(Internal, r, x, s.Value)
		}
		return
	default:
		r.Value = s.Value
	}
	if first := own(c.Reads, x); first == nil {
		c.Reads, h.Reads[x] = append(c.Reads, r), append(h.Reads[x], r)
	} else if first.Value != r.Value || !slices.Equal(first.List, r.List) {
		h.flaw(Internal, r, x, r.Value)
	}
}

func (h *History) flaw(kind FlawKind, r *Access, other int32, v history.Value) {
	if kind == Intermediate && other == r.Txn {
		kind = Internal
	}
	if h.Flaw == nil {
		h.Flaw = &Flaw{Kind: kind, Txn: r.Txn, Other: other, Cell: r.Cell, Value: v}
	}
}

// findWriters indexes the writes of a register, and checks that each read has one.
func (h *History) findWriters(c *Cell, uses *spec.CellUses) {
	for _, w := range c.Writes {
		c.writers[w.Value] = append(c.writers[w.Value], w)
	}
	for _, r := range c.Reads {
		if h.Flaw != nil || r.Value == c.Initial || slices.ContainsFunc(c.writers[r.Value], func(w *Access) bool { return w.Txn != r.Txn }) {
			continue
		}
		wrote := func(s spec.CellUse) bool { return s.Kind == spec.CellWrite && s.Cell == r.Cell && s.Value == r.Value }
		for _, w := range c.Writes {
			if slices.ContainsFunc(uses.Steps[w.Txn], wrote) {
				h.flaw(Intermediate, r, w.Txn, r.Value)
			}
		}
		h.flaw(Unwritten, r, r.Txn, r.Value)
	}
}

// Writers returns the writes that leave v in a register, or append v to a list.
func (c *Cell) Writers(v history.Value) []*Access { return c.writers[v] }

// Order is hard order, or a part of it.
type Order struct {
	Precedes func(a, b int32) bool // false for a == b
	Call     []int64               // only guides choices
}

// Sources lists the transactions, or Initial, whose write the register read r may
// have seen. It leaves out those that follow r, and those that precede cover, the
// latest of the given writes of the cell to precede r (Initial if none does).
func (h *History) Sources(r *Access, o Order, writes []*Access) (sources []int32, cover int32) {
	c, cover := &h.Cells[r.Cell], Initial
	for _, w := range slices.Backward(writes) {
		if (cover == Initial || o.Call[w.Txn] > o.Call[cover]) && o.Precedes(w.Txn, r.Txn) {
			cover = w.Txn
		}
	}
	if cover == Initial && r.Value == c.Initial {
		sources = append(sources, Initial)
	}
	for _, w := range c.writers[r.Value] {
		if w.Txn != r.Txn && !o.Precedes(r.Txn, w.Txn) && (cover == Initial || !o.Precedes(w.Txn, cover)) {
			sources = append(sources, w.Txn)
		}
	}
	return sources, cover
}

// Source returns the transaction, or Initial, that made the version which r read,
// if values alone determine it.
func (h *History) Source(r *Access) (txn int32, ok bool) {
	c := &h.Cells[r.Cell]
	switch writers := c.writers[r.Value]; {
	case c.IsList && r.Version > 0:
		return c.Versions[r.Version-1].Txn, true
	case c.IsList:
		return Initial, r.Version == 0
	case r.Value == c.Initial:
		return Initial, len(writers) == 0
	case len(writers) == 1:
		return writers[0].Txn, true
	}
	return Initial, false
}
