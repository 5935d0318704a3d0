package engine

// This file reads an order of the completed operations off the hints, for the strategies in hinted.go. The result is
// a guess: it need not be legal, and need not even obey all of hard order.
//
// If the hints give every operation a position in one sequence, such as a log index, the operations are simply sorted
// by it. A dependency graph suggests such positions too. Other hints only relate some pairs. Then hintSorter makes a
// topological sort that stays close to real time.

import (
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// hintedOrder lists the completed operations in the order that the hints suggest, or returns nil if it finds none.
// The result is computed once for each job.
func (j *job) hintedOrder() []int32 {
	return j.hinted.get(func() []int32 {
		v := j.Rules.View
		if clock := j.totalOrderOfHints(); clock != nil {
			ops := completedByCall(v)
			order.SortBy(ops, clock.In) // stable, so the calls break ties
			return ops
		}
		if ops := j.orderOfDependencies(); ops != nil {
			return ops
		}
		return newHintSorter(j.Rules, j.Budget).sort()
	})
}

// orderOfDependencies returns the completed operations in the order that a dependency graph suggests, if that graph is
// the only hard order from hints. It returns nil if there is none, or if that order breaks a clock of the level, as it
// can where the graph leaves operations unordered.
func (j *job) orderOfDependencies() []int32 {
	hard := j.Rules.Hard
	if algo.Count(hard, isHint) != 1 {
		return nil
	}
	ops := completedByCall(j.Rules.View)
	ranks := order.SuggestedRanks(hard[slices.IndexFunc(hard, isHint)].Relation, ops)
	if ranks == nil {
		return nil
	}
	sorted := algo.Identity(len(ops))
	order.SortBy(sorted, ranks)
	for i, index := range sorted {
		sorted[i] = ops[index]
	}
	for _, s := range hard {
		if clock, ok := s.Relation.(*order.Clock); ok && !clock.Obeyed(sorted) {
			return nil
		}
	}
	return sorted
}

// completedByCall lists the completed operations of v in the order of their calls.
func completedByCall(v *history.View) []int32 {
	ops := slices.DeleteFunc(slices.Clone(v.Positions()), func(x int32) bool { return v.Info[x] })
	order.SortBy(ops, v.Call)
	return ops
}

// totalOrderOfHints returns the clock of the hints, if they consist of one clock and perhaps explicit edges, and if that
// clock has all completed operations in one group. Otherwise it returns nil.
func (j *job) totalOrderOfHints() (only *order.Clock) {
	for _, s := range j.Rules.Hard {
		if _, edges := s.Relation.(*order.Edges); edges || !s.Hint {
			continue
		}
		c, ok := s.Relation.(*order.Clock)
		if !ok || only != nil {
			return nil
		}
		only = c
	}
	for x := 0; only != nil && x < len(only.In); x++ {
		// An operation without the hint has the number InNever.
		unordered := only.In[x] == order.InNever || only.Within != nil && only.Within[x] != only.Within[0]
		if !j.Rules.View.Info[x] && unordered {
			return nil
		}
	}
	return only
}

// maxShift limits how far a guess looks for the place of an operation, in operations. It keeps the cost of guessing
// linear in the length of the history.
const maxShift = 256

// hintSorter orders the completed operations by any form of hints. It takes them in the order of their returns. Before
// it appends an operation, it appends the concurrent ones that the hints put before it, as in a depth-first
// topological sort. So an update comes as late as the hints allow. A read is then moved back as far as hints and times
// allow, on the assumption that it saw only the updates that the hints put before it.
//
// For example, let writes A and B and a read R be concurrent and return in this order, and let the hints put B before
// A, and B before R. Visiting A gives B, A. R is appended and moves back, which gives B, R, A.
type hintSorter struct {
	v          *history.View
	hard, soft []order.Source // the hints among hard order, and all soft order
	budget     budget.Budget
	open       []int32      // operations that were called by the current return; some may already be in sorted
	state      []visitState // by operation
	sorted     []int32      // the result so far
	visitsLeft int          // for the current return; cycles of soft order could otherwise take exponential time
}

// visitState says how far the depth-first search has come with an operation.
type visitState uint8

const (
	unvisited visitState = iota
	visiting             // its predecessors are being visited
	finished             // it is in sorted
)

func newHintSorter(r *order.Rules, b budget.Budget) *hintSorter {
	return &hintSorter{
		v: r.View, hard: algo.Filter(r.Hard, isHint), soft: r.Soft, budget: b,
		state: make([]visitState, r.View.N), sorted: make([]int32, 0, r.View.N),
	}
}

// sort returns the order, or nil if the hints form a cycle or too many operations are open at once.
func (p *hintSorter) sort() []int32 {
	const visitsPerOpenOp = 4
	notCalled := completedByCall(p.v)
	// ByReturn lists only the completed operations.
	for _, x := range order.ByReturn(p.v) {
		if p.state[x] == finished {
			continue
		}
		p.open = slices.DeleteFunc(p.open, func(y int32) bool { return p.state[y] == finished })
		for ; len(notCalled) > 0 && p.v.Call[notCalled[0]] <= p.v.Ret[x]; notCalled = notCalled[1:] {
			p.open = append(p.open, notCalled[0])
		}
		p.visitsLeft = visitsPerOpenOp * len(p.open)
		if len(p.open) > maxShift || !p.visit(x) {
			return nil
		}
	}
	return p.sorted
}

// visit adds x to sorted, after the open operations that precede it. It reports false if hard order leads back to an
// operation that is being visited, or if no visits are left. Soft order is followed only where that succeeds.
func (p *hintSorter) visit(x int32) bool {
	p.budget.Check()
	p.visitsLeft--
	if p.visitsLeft < 0 {
		return false
	}
	p.state[x] = visiting
	for _, s := range p.hard {
		for i := p.nextPredecessor(s.Relation, x, 0); i >= 0; i = p.nextPredecessor(s.Relation, x, i+1) {
			if y := p.open[i]; p.state[y] == visiting || !p.visit(y) {
				p.state[x] = unvisited
				return false
			}
		}
	}
	for _, s := range p.soft {
		for i := p.nextPredecessor(s.Relation, x, 0); i >= 0; i = p.nextPredecessor(s.Relation, x, i+1) {
			if y := p.open[i]; p.state[y] == unvisited && !anyPrecedes(p.hard, x, y) {
				p.visit(y)
			}
		}
	}
	at := len(p.sorted)
	isRead := p.v.Read != nil && p.v.Read[x]
	for isRead && at > max(0, len(p.sorted)-maxShift) && !p.suggestsBefore(p.sorted[at-1], x) {
		at--
	}
	p.sorted = slices.Insert(p.sorted, at, x)
	p.state[x] = finished
	return true
}

// nextPredecessor returns the least index i >= from such that open[i] is not finished and r orders it before x. It
// returns -1 if there is none.
func (p *hintSorter) nextPredecessor(r order.Relation, x int32, from int) int {
	// Comparing two numbers of a clock is much cheaper than calling r.Precedes. A Dominance is a relation made of
	// several clocks, as for vector timestamps. It orders a pair only if all its clocks in Must do, so the first
	// of them rules out most pairs.
	c, _ := r.(*order.Clock)
	if d, ok := r.(*order.Dominance); ok && len(d.Must) > 0 {
		c = d.Must[0]
	}
	if c != nil && c.In[x] == order.InNever {
		return -1
	}
	for i, y := range p.open[from:] {
		if (c == nil || c.Out[y] < c.In[x]) && p.state[y] != finished && y != x && r.Precedes(y, x) {
			return from + i
		}
	}
	return -1
}

// suggestsBefore reports whether the times or any hint put a before b.
func (p *hintSorter) suggestsBefore(a, b int32) bool {
	return p.v.Ret[a] <= p.v.Call[b] || anyPrecedes(p.hard, a, b) || anyPrecedes(p.soft, a, b)
}

// anyPrecedes reports whether one of the sources orders a before b.
func anyPrecedes(sources []order.Source, a, b int32) bool {
	for i := range sources {
		if sources[i].Precedes(a, b) {
			return true
		}
	}
	return false
}
