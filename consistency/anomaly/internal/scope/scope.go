package scope

// This file builds the Scope, and answers questions about the order of its operations.

import (
	"cmp"
	"context"

	"pinyon/consistency"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
)

// Scope is the history that a core is taken from, one key or all, with what the
// level and the model know about it.
//
// Hard order is the order that the level and the hints require: real time, session order (that of one client), or what
// an oracle derives from the hints, such as revisions, that the store returned.
type Scope struct {
	Subject      *spec.Subject
	View         *history.View
	Family       traits.Family  // chooses words, and never which operations are in a core
	Hard         []order.Source // the relations of hard order: real time first, then sessions, then hints
	Hints        *order.Rules   // the order that comes from the oracles alone
	Pace         budget.Budget  // see Case.Pace
	IsUnexamined bool           // the budget ran out before the level and the model were asked
	// Findings are those of the oracles, which Hints lacks.
	Findings []order.Finding
	// HasOneOrder says that the level asks for one order of all operations, and SeesLatest that each operation also
	// sees the latest state in that order. CanOmitUnseen says that a core may leave out the updates that nobody saw.
	HasOneOrder, SeesLatest, CanOmitUnseen bool
	// arbitrated: hints bind only updates, as under the session guarantees.
	arbitrated bool

	Updates       map[int32][]int32 // the operations that may change the state, by key, in the order of their calls
	Registers     *Registers        // nil: the object is not like a register
	StringUpdates *stringUpdates    // nil: it is no string that is appended to
	Elements      *elements         // nil: it has no independent elements
	Txns          *txn.History      // the reads and writes by cell; nil unless the operations count as transactions
	Steps         [][]spec.CellUse  // by transaction, what it did to each cell: a key, account or counter
	Uses          *spec.CellUses    // the model's description of the cells, from which Steps is taken
	Isolation     *txn.Problem      // what the isolation checker decides; nil unless the level is one of isolation
	HasCounters   bool              // Txns shows counters as registers
}

// NewScope returns the Scope of s, which is c.Subject or a subset of it.
func (c *Case) NewScope(s *spec.Subject) *Scope {
	sc := Scope{Subject: s, View: s.View, Family: s.TraitsFor(s.View).Family,
		Hints: order.NewRules(s.View), Pace: c.Pace(s.View.N)}
	full := sc
	if sc.Pace.Run(func() { full.learn(c) }) == "" {
		return &full
	}
	sc.IsUnexamined = true
	return &sc
}

// learn asks the level and the model.
func (sc *Scope) learn(c *Case) {
	sc.Pace.Check()
	sc.findOrder(c)
	sc.Updates = map[int32][]int32{}
	for x := range int32(sc.View.N) {
		if sc.IsUpdate(x) {
			sc.Updates[sc.View.Key[x]] = append(sc.Updates[sc.View.Key[x]], x)
		}
	}
	for _, ops := range sc.Updates {
		order.SortBy(ops, sc.View.Call)
	}
	sc.Pace.Check()
	m := sc.Subject.Likeliest(context.Background(), sc.View)
	sc.Registers, sc.Elements = NewRegisters(m, sc.View), newElements(m, sc.View)
	over := c.Level.Validity.Over
	sc.SeesLatest, sc.CanOmitUnseen = sc.HasOneOrder && over == nil, over == nil
	sc.Txns, sc.StringUpdates = sc.newTransactions(c, m), sc.newStringUpdates()
	if over != nil && sc.Registers != nil {
		wrapped, _ := over(m, sc.View) // nil after an error
		sc.CanOmitUnseen = spec.CapabilitiesOf(wrapped).Recent != nil
	}
}

// findOrder collects the hard order. The check has applied the same functions
// without an error; should one fail now, there is less order and a larger core.
func (sc *Scope) findOrder(c *Case) {
	sc.Pace.Check()
	levelOrder, hints, err := c.Level.OrderWith(sc.View, c.Oracles)
	sc.HasOneOrder = c.Level.Order != nil && err == nil || levelOrder != nil
	switch {
	case sc.HasOneOrder:
	case c.Finds != nil || c.Level.Name == "regular-weak" || c.Level.IsEventual():
		levelOrder = order.RealTime(sc.View, order.Span{})
	default:
		levelOrder = []order.Source{order.Session(sc.View, nil, false)}
	}
	sc.arbitrated = !sc.HasOneOrder && len(c.Oracles) > 0 && consistency.Implies("session", c.Level.Name)
	sc.Hints = hints
	sc.Findings, sc.Hints.Findings = sc.Hints.Findings, nil
	sc.Hard = append(levelOrder, sc.Hints.Hard...)
	rank := map[Source]int{RealTime: 0, Session: 1, Hinted: 2}
	algo.SortStableFunc(sc.Hard, func(a, b order.Source) int { return rank[SourceOf(&a)] - rank[SourceOf(&b)] })
}

// PlacesReads reports whether each operation sees the state at its own place in the order of the hints. Even a read
// that may see an old version then stands at that version.
func (c *Case) PlacesReads(sc *Scope) bool {
	_, isOnlyBound := c.Level.StalenessBound()
	return sc.SeesLatest || isOnlyBound || c.Level.PlacesReadsByHints(sc.View, c.Oracles)
}

// SourceOf returns the kind of a relation of hard order.
func SourceOf(s *order.Source) Source {
	if s.Hint {
		return Hinted
	}
	return Source(s.Name)
}

// Reason returns the first source that puts a directly before b, or nil.
func (sc *Scope) Reason(a, b int32) *order.Source {
	for i := range sc.Hard {
		if a != b && sc.Hard[i].Precedes(a, b) {
			return &sc.Hard[i]
		}
	}
	return nil
}

// Precedes reports whether a reason that binds at this level puts a directly before b.
func (sc *Scope) Precedes(a, b int32) bool {
	why := sc.Reason(a, b)
	return why != nil && (!sc.arbitrated || !why.Hint || sc.IsOrderedAsWrite(a) && sc.IsOrderedAsWrite(b))
}

// IsUpdate reports whether x may be where a value came from.
func (sc *Scope) IsUpdate(x int32) bool { return sc.IsOrderedAsWrite(x) && !leavesNoTrace(sc.View, x) }

// leavesNoTrace reports whether x is a rewrite that no read can be known to have seen, since it has no hints.
func leavesNoTrace(v *history.View, x int32) bool { return v.IsRewrite(x) && !v.Hints.HasAny(x) }

// IsOrderedAsWrite reports whether levels and oracles take x for a write.
func (sc *Scope) IsOrderedAsWrite(x int32) bool {
	return sc.View.Read == nil || !sc.View.Read[x] && (sc.View.Idle == nil || !sc.View.Idle[x])
}

// Completed reports whether x returned, and so is not pending.
func (sc *Scope) Completed(x int32) bool { return !sc.View.Info[x] }

// ByCall compares two operations by when they were called.
func (sc *Scope) ByCall(a, b int32) int {
	return cmp.Or(cmp.Compare(sc.View.Call[a], sc.View.Call[b]), cmp.Compare(sc.View.Ret[a], sc.View.Ret[b]), cmp.Compare(a, b))
}

// ByReturn compares two operations by when they returned.
func (sc *Scope) ByReturn(a, b int32) int {
	return cmp.Or(cmp.Compare(sc.View.Ret[a], sc.View.Ret[b]), sc.ByCall(a, b))
}

// Returns lists the completed ones of ops in the order of their returns.
func (sc *Scope) Returns(ops []int32) []int32 {
	ops = algo.Filter(ops, sc.Completed)
	sc.SortByReturn(ops)
	return ops
}

// SortByReturn sorts ops as ByReturn compares them.
func (sc *Scope) SortByReturn(ops []int32) {
	order.SortBy(ops, sc.View.Ret) // much faster than comparisons, which then only settle the ties
	algo.Sort32Func(ops, sc.ByReturn)
}

// Source says where a story.Link comes from.
type Source string

// The sources of order.
const (
	RealTime Source = "real time" // one operation returned before the other was called
	Session  Source = "session"   // one client ran both
	Hinted   Source = "hint"      // an oracle derives the order from hints
	Value    Source = "value"     // the order follows from what an operation saw or missed
)
