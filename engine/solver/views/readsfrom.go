package views

import (
	"cmp"
	"fmt"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/internal/turn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// The writer of a demand: an operation, or one of these.
const (
	initially int32 = -1 // the initial value
	undecided int32 = -2
	absent    int32 = -3 // the operation has no answer and did not happen
)

// reader is a history with the question which write each demand saw.
type reader struct {
	budget    budget.Budget
	v         *history.View
	demand    []int32 // by operation: cell that it saw, or -1
	write     []int32 // by operation: cell that it writes, or -1
	initial   []int32 // by key code: cell that holds at first
	cellCount int
	rank      []int64    // by operation: place in its session
	session   [][]int32  // by process: operations in session order
	writers   algo.Lists // by cell
	choices   [][]int32  // by demanding operation
	plausible [][]int32  // if not nil, those of the choices that try takes
	open      []int32    // operations with more than one choice, fewest first
	sure      []bool     // operations that happened for sure
	saw       []int32    // the assignment: by operation, writer, initially or undecided

	// A pending operation precedes nothing, so the order of a session that goes on after timeouts is a tree. previous has
	// the parent of each operation: the last completed one before it in its session, or -1.
	previous []int32
	// chains divides the operations into totally ordered lists. There is one for each session, and another for each
	// pending operation after which its session went on. chain has the index of each operation's list.
	chains [][]int32
	chain  []int32

	// conditional names some write whose condition is left unchecked, or is "".
	conditional string

	// ordersOnlyWrites says that a session puts a write before a read only if both have one key. So a run of its steps
	// cannot be joined with a last one that ends at a read.
	ordersOnlyWrites bool

	vectors []int32 // room for the causal pasts
}

// newReader reads the tokens of the model. It fails with ErrModel where an
// update does not say what it leaves, or what it saw. A read whose result names
// no value has no demand (see UncheckedResults). What an operation saw matters
// only if counts says so.
func newReader(p Problem, counts func(x int32) bool) (*reader, error) {
	r, err := readTokens(p)
	if err == nil {
		r.candidates()
		r.settle(counts)
	}
	return r, err
}

// readTokens returns a reader that knows only the sessions, and what each operation
// demands and writes.
func readTokens(p Problem) (*reader, error) {
	v := p.View
	m, err := p.Machine(v)
	if err != nil {
		return nil, err
	}
	tokens := spec.CapabilitiesOf(m).Tokens
	if tokens == nil || v.Read == nil {
		return nil, ErrModel
	}
	r := &reader{budget: p.Budget, v: v, demand: make([]int32, v.N), write: make([]int32, v.N), rank: order.SessionRank(v),
		saw: slices.Repeat([]int32{undecided}, v.N)}
	// The key and the token share one integer, which is hashed faster than a pair.
	cells := make(map[int64]int32, v.N/2)
	cell := func(key, token int32) int32 {
		if token < 0 {
			return -1
		}
		number, _ := algo.Number(cells, int64(key)<<32|int64(token))
		return number
	}
	for key := range v.KeyName {
		r.initial = append(r.initial, cell(int32(key), tokens.Held(m.Init(int32(key)))))
	}
	for x := range int32(v.N) {
		p.Budget.Check()
		r.demand[x], r.write[x] = cell(v.Key[x], sees(tokens, v, x)), -1
		switch idle := v.Idle != nil && v.Idle[x]; {
		case !v.Read[x] && !idle:
			if r.write[x] = cell(v.Key[x], spec.ValueLeft(tokens, x)); r.write[x] < 0 {
				return nil, fmt.Errorf("%w; %s does not", ErrModel, v.FName[v.F[x]])
			}
			if tokens.Write(x) < 0 {
				r.conditional = v.FName[v.F[x]]
			}
			if !v.Info[x] && r.demand[x] >= 0 && tokens.Demand(x) < 0 {
				return nil, fmt.Errorf("%w; the result of a %s was not recorded", ErrModel, v.FName[v.F[x]])
			}
		case idle:
			r.demand[x] = -1
		}
	}
	r.cellCount = len(cells)
	r.sessions()
	return r, nil
}

func always(int32) bool { return true }

// sees is the value that x saw: what it names, and for an answered read only
// what it says that it found.
func sees(t spec.Tokens, v *history.View, x int32) int32 {
	if v.Read[x] {
		return t.Demand(x)
	}
	return t.Want(x)
}

// forced reports whether x can have seen one thing only, and happened.
func (r *reader) forced(x int32) bool {
	return len(r.choices[x]) == 1 && r.choices[x][0] != absent
}

// sawEdges writes the assignment out.
func (r *reader) sawEdges() (edges []spec.SawEdge) {
	for x, w := range r.saw {
		if w >= initially {
			edges = append(edges, spec.SawEdge{Op: int32(x), Write: w})
		}
	}
	return edges
}

func (r *reader) sessions() {
	r.session = make([][]int32, len(r.v.ProcessName))
	for _, p := range r.v.Process {
		r.session[p] = append(r.session[p], 0)
	}
	for x, p := range r.v.Process {
		r.session[p][r.rank[x]] = int32(x)
	}
	r.branchAtTimeouts()
}

// branchAtTimeouts sets previous, chains and chain.
func (r *reader) branchAtTimeouts() {
	r.previous = make([]int32, r.v.N)
	r.chains = slices.Clone(r.session)
	r.chain = slices.Clone(r.v.Process)
	for process, ops := range r.session {
		last := int32(-1)
		hasBranches := false
		for i, x := range ops {
			r.previous[x] = last
			if !r.v.Info[x] {
				last = x
			} else if i+1 < len(ops) {
				hasBranches = true
				r.chain[x] = int32(len(r.chains))
				r.chains = append(r.chains, ops[i:i+1])
			}
		}
		if hasBranches {
			isBranch := func(x int32) bool { return r.chain[x] != int32(process) }
			r.chains[process] = slices.DeleteFunc(slices.Clone(ops), isBranch)
		}
	}
}

// after reports whether session order puts b after a.
func (r *reader) after(a, b int32) bool {
	return !r.v.Info[a] && r.v.Process[a] == r.v.Process[b] && r.rank[a] < r.rank[b]
}

// countByCell returns how often each cell occurs in a list. Negative entries do not count.
func (r *reader) countByCell(cells []int32) []int32 {
	counts := make([]int32, r.cellCount)
	for _, cell := range cells {
		if cell >= 0 {
			counts[cell]++
		}
	}
	return counts
}

// statesForCandidates returns the budget that it takes to call candidates. If values repeat, its
// lists are quadratic in size, and would cost a brief check of a long history gigabytes.
func (r *reader) statesForCandidates() int64 {
	const freePairs, pairsPerState = 10_000_000, 100
	writers := r.countByCell(r.write)
	var pairs int64
	for _, cell := range r.demand {
		if cell >= 0 {
			pairs += int64(writers[cell])
		}
	}
	return (pairs - freePairs) / pairsPerState
}

// candidates lists for each demand what it may have seen: a write of its value
// to its key that is not later in its own session, or the initial value.
func (r *reader) candidates() {
	r.writers = algo.GroupIndexes(r.cellCount, r.write)
	r.choices = make([][]int32, r.v.N)
	for x := range int32(r.v.N) {
		if r.demand[x] < 0 {
			continue
		}
		r.budget.Check()
		turn.AfterScan(&r.budget, len(r.writers.Of(r.demand[x])))
		var cs []int32
		if r.initial[r.v.Key[x]] == r.demand[x] {
			cs = append(cs, initially)
		}
		for _, w := range r.writers.Of(r.demand[x]) {
			if w != x && !r.after(x, w) {
				cs = append(cs, w)
			}
		}
		if r.v.Info[x] {
			cs = append(cs, absent)
		}
		r.choices[x] = cs
	}
}

// settle decides what there is nothing to choose about. An unanswered
// compare-and-set happened when an operation that counts, and happened, can have
// seen nothing else; it is taken not to have happened when no chain of what
// may have been seen leads to it from an operation that counts.
func (r *reader) settle(counts func(x int32) bool) {
	sure, wanted := make([]bool, r.v.N), make([]bool, r.v.N)
	r.sure = sure
	var queue []int32
	for x := range int32(r.v.N) {
		if !r.v.Info[x] && counts(x) {
			sure[x], wanted[x] = true, true
			queue = append(queue, x)
		}
	}
	for rest := slices.Clone(queue); len(rest) > 0; rest = rest[1:] {
		if cs := r.choices[rest[0]]; len(cs) == 1 && cs[0] >= 0 && !sure[cs[0]] {
			w := cs[0]
			sure[w] = true
			if n := len(r.choices[w]); n > 0 && r.choices[w][n-1] == absent {
				r.choices[w] = r.choices[w][:n-1]
			}
			rest = append(rest, w)
		}
	}
	for ; len(queue) > 0; queue = queue[1:] {
		r.budget.Check()
		turn.AfterScan(&r.budget, len(r.choices[queue[0]]))
		for _, w := range r.choices[queue[0]] {
			if w >= 0 && !wanted[w] {
				wanted[w] = true
				queue = append(queue, w)
			}
		}
	}
	for x := range int32(r.v.N) {
		switch {
		case r.demand[x] < 0 || !r.v.Info[x] && !counts(x):
			continue
		case r.v.Info[x] && !wanted[x]:
			r.choices[x] = []int32{absent}
		}
		if len(r.choices[x]) == 1 {
			r.saw[x] = r.choices[x][0]
		} else {
			r.open = append(r.open, x)
		}
	}
	algo.Sort32StableFunc(r.open, func(a, b int32) int { return cmp.Compare(len(r.choices[a]), len(r.choices[b])) })
}

// try looks for an assignment that fits: fits is asked of every partial one
// (it must accept the parts of what it accepts) and, with complete set, of the
// whole. It returns true when found, the budget that ran out, or what was wrong:
// with every assignment, where one thing is (see certain), or else with the last
// of those that went farthest.
func (r *reader) try(fits func(complete bool) (*spec.Proof, error)) (found bool, proof *spec.Proof, states int64, budget string, err error) {
	far, done := -1, false
	// With hints, a choice can rule out all sources of a demand that is decided much later. So a demand that had no
	// source left is stuck, and goes first until it has one. That leads straight back to the choice that is to blame
	// (Lecoutre et al., "Reasoning from last conflict(s) in constraint programming", 2009).
	const nobody = -1
	stuck := int32(nobody)
	var walk func(depth int) bool
	walk = func(depth int) bool {
		states++
		r.budget.Charge(3 * int64(r.v.N)) // fits takes a pass over the history
		r.budget.Advance(depth, len(r.open))
		r.budget.Pause()
		if r.budget.Spent(states, 0) {
			budget = r.budget.Why(states)
			return false
		}
		var bad *spec.Proof
		if budget = r.budget.Run(func() { bad, err = fits(depth == len(r.open)) }); budget != "" || err != nil {
			return false
		}
		if bad != nil {
			if done = r.certain(bad); done || depth >= far {
				far, proof = depth, bad
			}
			return false
		}
		if depth == len(r.open) {
			return true
		}
		if stuck != nobody {
			if i := slices.Index(r.open[depth:], stuck); i >= 0 {
				r.open[depth], r.open[depth+i] = stuck, r.open[depth]
			} else {
				stuck = nobody
			}
		}
		x := r.open[depth]
		choices := r.choices[x]
		if r.plausible != nil {
			choices = r.plausible[x]
		}
		for _, w := range choices {
			r.saw[x] = w
			if walk(depth + 1) {
				return true
			}
			if budget != "" || err != nil || done {
				break
			}
		}
		r.saw[x] = undecided
		if stuck == nobody && r.plausible != nil {
			stuck = x
		}
		return false
	}
	if found = walk(0); found {
		proof = nil
	} else {
		r.assertAllChoicesUndone()
	}
	return found, proof, states, budget, err
}

// ghost returns a proof where something saw an operation that is taken not to
// have happened.
func (r *reader) ghost() *spec.Proof {
	for x, w := range r.saw {
		if w >= 0 && r.saw[w] == absent {
			return &spec.Proof{Kind: spec.ProofPattern, Words: "the last operation read the first one's value, but the first cannot have taken effect", Ops: []int32{w, int32(x)}}
		}
	}
	return nil
}

// begin reads the history for a level that asks which write each read saw. A
// nil reader says that the part is settled already: nothing was answered,
// something was seen that nobody wrote, or the budget is too small.
func begin(p Problem) (*reader, spec.Part, error) {
	if !answered(p.View) {
		return nil, vacuous(p.View), nil
	}
	r, err := readTokens(p)
	if err != nil {
		return nil, spec.Part{}, err
	}
	part := spec.Part{Ops: p.View.N, Engine: "views"}
	if limit := p.Budget.States; limit > 0 && r.statesForCandidates() > limit {
		part.Kind = spec.Unknown
		part.Budget = budget.States
		return nil, part, nil
	}
	r.candidates()
	r.settle(always)
	if x := r.orphan(); x >= 0 {
		part.Kind, part.Proof = spec.Violation, r.thinAir(x)
		return nil, part, nil
	}
	return r, part, nil
}

// orphan returns a demand that nothing can have answered, or -1.
func (r *reader) orphan() int32 {
	if len(r.open) > 0 && len(r.choices[r.open[0]]) == 0 { // the one with the fewest choices is first
		return r.open[0]
	}
	return -1
}
