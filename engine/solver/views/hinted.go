package views

// This file brings hints into the check of the session guarantees (SessionLevel in guarantees.go).
// The order of the writes must obey the hints, so they become the first steps of the trace.

import (
	"cmp"
	"errors"
	"slices"
	"sort"

	"pinyon/engine/order"
	"pinyon/engine/solver/internal/turn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// ErrHintCycle is returned if the hints of the completed operations form a cycle.
var ErrHintCycle = errors.New("the hints form a cycle")

// hintTraces makes the traces of the hints for the assignments that a check tries. The hints of a
// pending operation hold only if it took effect, and that depends on the assignment.
type hintTraces struct {
	r       *reader
	sources []order.Source
	// anyAssignment says that no pending operation precedes another operation. Order then cannot
	// lead through one, so the trace of all operations serves every assignment.
	anyAssignment bool
	// last is the most recent trace, and included marks its operations.
	last     *trace
	included []bool
}

// newHintTraces fails with ErrHintCycle if the hints of the completed operations contradict each
// other.
func newHintTraces(r *reader, sources []order.Source) (*hintTraces, error) {
	h := &hintTraces{r: r, sources: sources}
	h.anyAssignment = !slices.ContainsFunc(sources, func(s order.Source) bool { return pendingPrecedes(r, s.Relation) })
	h.included = algo.Map(r.v.Positions(), func(x int32) bool { return h.anyAssignment || !r.v.Info[x] })
	h.last = traceOfHints(r, sources, h.included)
	// This is a topological sort of all nodes. Only a cycle matters, so it needs no times (nil) to break ties.
	if _, cycle := sorted(h.last.nodes, h.last.pairs(), nil); cycle != nil {
		return nil, ErrHintCycle
	}
	return h, nil
}

// pendingPrecedes reports whether rel may put a pending operation before another operation.
func pendingPrecedes(r *reader, rel order.Relation) bool {
	return slices.ContainsFunc(r.v.Positions(), func(x int32) bool {
		if !r.v.Info[x] {
			return false
		}
		switch rel := rel.(type) {
		case *order.Clock:
			return rel.Out[x] != order.OutNever
		case *order.Edges:
			return len(rel.To[x]) > 0
		}
		r.budget.Check()
		turn.AfterScan(&r.budget, r.v.N)
		return slices.ContainsFunc(r.v.Positions(), func(y int32) bool { return x != y && rel.Precedes(x, y) })
	})
}

// among returns a trace with the order of the hints among the operations that happened. The caller
// may add to it.
func (h *hintTraces) among(happened []bool) *trace {
	if !h.anyAssignment && !slices.Equal(happened, h.included) {
		h.last = traceOfHints(h.r, h.sources, happened)
		h.included = happened
	}
	return h.last.clone()
}

// traceOfHints returns the order of the hints among the included operations, as a trace with few
// steps. It keeps reads, since order passes through them.
func traceOfHints(r *reader, sources []order.Source, included []bool) *trace {
	// Lists of edges and ordinary clocks can be added directly. Any other relation needs an
	// order.Graph, which reduces it to these two forms.
	sources = slices.Clone(sources)
	needsGraph := false
	for i, s := range sources {
		switch rel := s.Relation.(type) {
		case *order.Edges:
		case *order.Clock:
			if slices.ContainsFunc(r.v.Positions(), func(x int32) bool { return rel.Out[x] < rel.In[x] }) {
				// For an operation that ends before it starts, addClock would add a step from the
				// operation to itself. So the clock is passed on as an arbitrary test of pairs.
				sources[i].Relation = &order.Pair{Before: rel.Precedes}
				needsGraph = true
			}
		default:
			needsGraph = true
		}
	}
	// The sources refer to an operation by its index in ops.
	ops := r.v.Positions()
	if needsGraph {
		call := r.v.Call
		if slices.Contains(included, false) {
			ops = slices.DeleteFunc(slices.Clone(ops), func(x int32) bool { return !included[x] })
			sources = (&order.Rules{Hard: sources}).Slice(ops, nil).Hard
			call = algo.Map(ops, func(x int32) int64 { return r.v.Call[x] })
		}
		// The list of booleans says which operations are optional, that is, may be left out of an order.
		// Here none is.
		g := order.NewGraph(len(ops), sources, make([]bool, len(ops)), call, r.budget.Stopped)
		r.budget.Check()
		// Sparse returns the same order as clocks and edges. It fails only if an operation is optional.
		sources, _ = g.Sparse()
	}
	t := newTrace(r)
	for _, s := range sources {
		if c, ok := s.Relation.(*order.Clock); ok {
			t.addClock(c, ops, included)
			continue
		}
		for a, later := range s.Relation.(*order.Edges).To {
			for _, b := range later {
				if included[ops[a]] && included[ops[b]] {
					t.before(ops[a], ops[b], spec.StepHint)
				}
			}
		}
	}
	return t
}

// addClock adds the order of the clock c, with a linear number of steps rather than one for each
// pair. If the operations of a group are sorted by Out, those that precede an operation are a
// prefix. A gathered list has a node that follows each prefix, so one step from that node is
// enough. c refers to an operation by its index in positions. Only the included operations count.
func (t *trace) addClock(c *order.Clock, positions []int32, included []bool) {
	ops := slices.DeleteFunc(algo.Identity(len(positions)), func(x int32) bool {
		return c.GroupOf(x) < 0 || !included[positions[x]]
	})
	algo.Sort32StableFunc(ops, func(a, b int32) int {
		return cmp.Or(cmp.Compare(c.GroupOf(a), c.GroupOf(b)), cmp.Compare(c.Out[a], c.Out[b]))
	})
	for len(ops) > 0 {
		end := sort.Search(len(ops), func(i int) bool { return c.GroupOf(ops[i]) > c.GroupOf(ops[0]) })
		prefixes := newGathered(t)
		for _, x := range ops[:end] {
			// An operation with OutNever precedes nothing.
			if c.Out[x] != order.OutNever {
				// x enters the list on its own account (-1: no read saw it), and need not follow
				// the earlier entries (false).
				prefixes.add(seen{write: positions[x], by: -1}, false)
			}
		}
		for _, x := range ops[:end] {
			if n := sort.Search(end, func(i int) bool { return c.Out[ops[i]] >= c.In[x] }); n > 0 {
				t.before(prefixes.nodes[n-1], positions[x], spec.StepHint)
			}
		}
		ops = ops[end:]
	}
}

// clone returns a trace that starts with the steps of t. Adding to it leaves t as it is.
func (t *trace) clone() *trace {
	return &trace{r: t.r, steps: slices.Clip(t.steps), nodes: t.nodes}
}
