package sums

// This file turns the input of Decide into a problem, which all other files work on: what each operation reads and
// adds, and hard order as intervals. It also recognizes the inputs that the package does not support.

import (
	"cmp"
	"encoding/binary"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// term is a number for one cell: an amount that is added to it, or a value that is read from it.
type term struct {
	cell   int32
	amount int64
}

// effect is what an operation reads, and then does.
type effect struct {
	// Both are sorted by cell. A value in reads is that from before the operation's own additions.
	reads, adds []term
	resets      bool // it sets the only cell to 0 before it adds, which is how a write is represented
	class       int  // from 1; equal for operations with equal adds
}

// problem is a history in the form that the algorithms of this package take.
type problem struct {
	v              *history.View
	effects        []effect        // by operation
	keys           []history.Value // by cell: its name, for messages
	initial        []int64         // by cell; zeros if unknownInitial
	unknownInitial bool            // the initial numbers are unknown
	onlyGrows      bool            // there is one number, and it is never reset or decreased
	classCount     int             // the number of different values of effect.class
	maxCellsPerOp  int             // the most cells that one operation adds to
	volume         int64           // the sum of the magnitudes of all initial values and amounts
	impossibleRead int32           // an operation whose reads no state fits, such as a read of a string; -1: none

	// Hard order: a precedes b if out[a] < in[b], or if a relation in otherOrder says so. Comments call in the call
	// and out the return.
	in, out    []int64
	otherOrder []order.Source
	byIn       []int32 // all operations by call, in an order that obeys hard order
	// By operation: rank is its index when all are sorted by return, with the pending ones last. position is its index
	// in an order that obeys hard order, which mostly is that of the calls.
	rank, position []int32
	// A pending operation is old once so many others have been called after it. It is then unlikely to take
	// effect.
	oldAfter int

	work    int64 // done so far, by all algorithms together
	charged int64 // the part of work that the budget knows of
	budget  budget.Budget
}

// maxVolume keeps all sums and differences within an int64.
const maxVolume = 1 << 60

// maxUntimed is the size of the largest history that is tried without an interval order. Without one, any
// operation may come next at any point.
const maxUntimed = 64

// boundedInt returns v as a number, if it is an integer whose magnitude is at most maxVolume.
func boundedInt(v history.Value) (int64, bool) {
	n, ok := v.Int64()
	return n, ok && -maxVolume <= n && n <= maxVolume
}

// addToVolume converts an initial, written or added value to a number, and counts it in volume. It reports false
// if the value is no integer, or sums could overflow.
func (p *problem) addToVolume(v history.Value) (int64, bool) {
	n, ok := boundedInt(v)
	p.volume += max(n, -n)
	return n, ok && p.volume <= maxVolume
}

// computeEffects fills in everything but hard order, and reports whether all steps are supported.
func (p *problem) computeEffects(uses *spec.CellUses) (ok bool) {
	p.initial = make([]int64, len(uses.Initial))
	p.effects = make([]effect, p.v.N)
	isKnown := func(v history.Value) bool { return v != history.Absent }
	p.unknownInitial = len(uses.Initial) > 0 && !slices.ContainsFunc(uses.Initial, isKnown)
	for cell, v := range uses.Initial {
		// Null counts as 0.
		if v == history.Null || p.unknownInitial {
			continue
		}
		p.initial[cell], ok = p.addToVolume(v)
		if !ok {
			return false
		}
	}
	classes := map[string]int{}
	key := []byte(nil)
	for x, steps := range uses.Steps {
		p.budget.Check()
		for _, s := range steps {
			if !p.addStep(int32(x), s, len(steps) == 1) {
				return false
			}
		}
		e := &p.effects[x]
		// Unknown initial numbers are supported only if every anchor reads all cells.
		if p.unknownInitial && (e.resets || len(e.reads) > 0 && len(e.reads) < len(p.initial)) {
			return false
		}
		e.adds = slices.DeleteFunc(e.adds, func(t term) bool { return t.amount == 0 })
		// The key of a class is its additions, encoded as bytes.
		key = key[:0]
		for _, t := range e.adds {
			key = binary.AppendVarint(binary.AppendVarint(key, int64(t.cell)), t.amount)
		}
		e.class = classes[string(key)]
		if e.class == 0 {
			e.class = len(classes) + 1
			classes[string(key)] = e.class
		}
		p.maxCellsPerOp = max(p.maxCellsPerOp, len(e.adds))
	}
	p.classCount = len(classes)
	mayLower := func(e effect) bool { return e.resets || total(e.adds) < 0 }
	p.onlyGrows = len(p.initial) == 1 && !slices.ContainsFunc(p.effects, mayLower)
	return true
}

// entry returns a pointer to the number of a cell in a list that is sorted by cell. If the cell is not found, it
// is inserted with 0.
func entry(list *[]term, cell int32) (n *int64, found bool) {
	i, found := slices.BinarySearchFunc(*list, cell, func(t term, cell int32) int { return int(t.cell - cell) })
	if !found {
		*list = slices.Insert(*list, i, term{cell: cell})
	}
	return &(*list)[i].amount, found
}

// amountIn returns the number of a cell in a list that is sorted by cell, or 0 if it is not found.
func amountIn(list []term, cell int32) (n int64, found bool) {
	// A read of all cells has each at its own index.
	if int(cell) < len(list) && list[cell].cell == cell {
		return list[cell].amount, true
	}
	i, found := slices.BinarySearchFunc(list, cell, func(t term, cell int32) int { return int(t.cell - cell) })
	if found {
		n = list[i].amount
	}
	return n, found
}

// added returns the amount that the operation adds to a cell.
func (e *effect) added(cell int32) int64 {
	n, _ := amountIn(e.adds, cell)
	return n
}

// addStep adds a step to the effect of operation x, and reports whether the step is supported. only says that x
// has no other step. A write is supported only as the only step, on the only cell.
func (p *problem) addStep(x int32, s spec.CellUse, only bool) bool {
	switch e := &p.effects[x]; s.Kind {
	case spec.CellAdd, spec.CellWrite:
		n, ok := p.addToVolume(s.Value)
		sum, _ := entry(&e.adds, s.Cell)
		*sum += n
		e.resets = s.Kind == spec.CellWrite
		return ok && (!e.resets || only && len(p.initial) == 1)
	case spec.CellRead:
		n, ok := boundedInt(s.Value)
		// A value that is no integer, or too large, may have been there from the start, so the read is not
		// impossible.
		if p.unknownInitial && !ok && s.Value.Kind() != history.KindNull {
			return false
		}
		// The value includes what x itself has added in earlier steps.
		n -= e.added(s.Cell)
		seen, again := entry(&e.reads, s.Cell)
		if p.impossibleRead < 0 && (!ok || again && *seen != n) {
			p.impossibleRead = x
		}
		*seen = n
		return true
	case spec.CellRestZero:
		// This step says that every cell which x has not listed was read as 0.
		for cell := range int32(len(p.initial)) {
			if seen, again := entry(&e.reads, cell); !again {
				*seen = -e.added(cell)
			}
		}
		return true
	}
	return false
}

// setHardOrder fills in the fields about hard order, and reports whether its form is supported. If none of its
// relations will do as the interval order, it adds one that follows from the hints (hints.go).
func (p *problem) setHardOrder(r *order.Rules) bool {
	if p.chooseIntervals(r) {
		return true
	}
	implied := impliedClock(r)
	if implied == nil {
		return false
	}
	p.otherOrder = nil
	return p.chooseIntervals(&order.Rules{View: p.v, Hard: append([]order.Source{{Relation: implied}}, r.Hard...)})
}

// chooseIntervals is one attempt of setHardOrder. It prefers all of hard order as one interval order. Otherwise it
// takes one of the relations as the interval order, or, for a small history, none. The other relations are kept in
// otherOrder.
func (p *problem) chooseIntervals(r *order.Rules) (ok bool) {
	topological := order.Line(r) // an order that obeys hard order, or nil if no obvious one does
	// ok says that all of hard order together is one interval order.
	p.in, p.out, ok = order.Intervals(r)
	for i := 0; !ok && i < len(r.Hard); i++ {
		p.in, p.out, ok = order.Intervals(&order.Rules{View: p.v, Hard: r.Hard[i : i+1]})
		p.otherOrder = slices.Concat(r.Hard[:i], r.Hard[i+1:])
		// byIn must also obey the other relations, so that a prefix of it has all predecessors of its operations.
		ok = ok && slices.IsSortedFunc(topological, func(a, b int32) int { return cmp.Compare(p.in[a], p.in[b]) })
	}
	if !ok && p.v.N <= maxUntimed {
		// The empty order makes all operations concurrent.
		p.in, p.out, ok = order.Intervals(order.NewRules(p.v))
		p.otherOrder = r.Hard
	}
	if !ok || topological == nil {
		return false
	}
	p.sortOperations(topological)
	return true
}

// setDelayedCalls is setHardOrder for hints of any form, if the level by itself gives an interval order. g is the graph
// of r.
func (p *problem) setDelayedCalls(r *order.Rules, g *order.Graph) bool {
	isHint := func(s order.Source) bool { return s.Hint }
	ofLevel := slices.DeleteFunc(slices.Clone(r.Hard), isHint)
	in, out, ok := order.Intervals(&order.Rules{View: p.v, Hard: ofLevel})
	if !ok || len(ofLevel) == 0 {
		return false
	}
	delayed, topological := delayCalls(g, in, out, p.budget)
	if delayed == nil {
		return false
	}
	p.in = delayed.In
	p.out = delayed.Out
	p.otherOrder = slices.DeleteFunc(slices.Clone(r.Hard), func(s order.Source) bool { return !s.Hint })
	p.sortOperations(topological)
	return true
}

// sortOperations fills in the fields that follow from in and out. topological is an order that obeys hard order.
func (p *problem) sortOperations(topological []int32) {
	p.byIn = slices.Clone(topological)
	order.SortBy(p.byIn, p.in)
	// Among pending operations, the one called last gets the lowest rank, because it is the likeliest to take
	// effect now. order.Places turns a list of operations into the index of each.
	byOut := slices.Clone(topological)
	algo.Sort32StableFunc(byOut, func(a, b int32) int {
		return cmp.Or(cmp.Compare(p.out[a], p.out[b]), cmp.Compare(p.v.Ret[a], p.v.Ret[b]), cmp.Compare(p.in[b], p.in[a]))
	})
	p.position = order.Places(topological, p.v.N)
	p.rank = order.Places(byOut, p.v.N)
	// A heuristic: about four times as long as a completed operation takes.
	p.oldAfter = 8 + 4*p.meanOverlap(byOut)
}

// meanOverlap estimates how many operations are called while a completed one is running.
func (p *problem) meanOverlap(byOut []int32) int {
	called := 0
	calls := 0
	for _, x := range byOut {
		for called < p.v.N && p.in[p.byIn[called]] <= p.out[x] {
			called++
		}
		if !p.v.Info[x] {
			calls += max(0, called-int(p.position[x]))
		}
	}
	return calls / max(1, p.v.N)
}

// resetsAlone reports whether every reset completed, and is concurrent with no completed operation. Then there is
// no choice about which additions a reset erases: a pending addition that comes just before it might as well come
// last.
func (p *problem) resetsAlone() bool {
	// The latest returns so far, of any completed operation and of a reset. InNever is before all times.
	latestOut := int64(order.InNever)
	latestResetOut := int64(order.InNever)
	anyReset := false
	for _, x := range p.byIn {
		reset := p.effects[x].resets
		if p.v.Info[x] && !reset {
			continue
		}
		if p.v.Info[x] || anyReset && p.in[x] <= latestResetOut || reset && p.in[x] <= latestOut {
			return false
		}
		latestOut = max(latestOut, p.out[x])
		if reset {
			latestResetOut = latestOut
			anyReset = true
		}
	}
	return true
}
