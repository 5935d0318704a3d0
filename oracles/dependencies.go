package oracles

// This file turns the hints of a dependency graph into order. Stores with the same hints can execute them in
// different ways, so there is one function for each way.

import (
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/oracles/rule"
)

// The systems whose way of executing a dependency graph an oracle can name.
const (
	executesLikeEPaxos    = "epaxos"
	executesLikeRevisited = "epaxos-revisited"
)

// depsNames are the hints of a dependency graph in which each replica numbers
// its own instances (order.Dependencies).
type depsNames struct {
	replica, inst, deps, seq string
	pos                      string // the position in a batch; optional
	executes                 string // one of the constants above, or "" for one plain graph in each scope
}

// order adds the order of the graph's strongly connected components.
func (d *depsNames) order(name string, allKeys bool) func(*history.View, *order.Rules) error {
	return func(v *history.View, r *order.Rules) error {
		h := d.read(v, r)
		switch {
		case d.executes == executesLikeEPaxos:
			r.AddHard(name, epaxosGraph(v, h))
		case d.executes == executesLikeRevisited && v.Read == nil:
			return rule.ErrCannotTell
		case d.executes == executesLikeRevisited:
			r.AddHard(name, revisitedGraph(v, h, r))
		case allKeys:
			r.AddHard(name, order.NewDependencies(v, h))
		default:
			r.AddHard(name, graphPerKey(v, h))
		}
		return nil
	}
}

// read collects the hints of v, and adds a notice to r if completed operations lack some.
func (d *depsNames) read(v *history.View, r *order.Rules) order.DependencyHints {
	h := order.DependencyHints{Has: make([]bool, v.N), Replica: make([]int32, v.N), Inst: make([]int64, v.N),
		Seq: make([]int64, v.N), Known: make([][]int64, v.N)}
	replicas, insts, deps, seqs := v.Hints[d.replica], v.Hints[d.inst], v.Hints[d.deps], v.Hints[d.seq]
	var missing lackingCount
	for i := range int32(v.N) {
		replica, ok := replicas.Int(i)
		inst, has := insts.Int(i)
		known, knows := deps.List(i)
		seq, ranked := seqs.Int(i)
		lacksHint := !ok || !has || !knows || !ranked || replica < 0 || replica >= order.MaxReplicas
		missing.add(v, i, lacksHint)
		if lacksHint {
			continue
		}
		h.Has[i], h.Replica[i], h.Inst[i], h.Known[i], h.Seq[i] = true, int32(replica), inst, known, seq
	}
	missing.note(r, strings.Join([]string{d.replica, d.inst, d.deps, d.seq}, ", ")+", so the oracle does not order them")
	if positions := v.Hints[d.pos]; d.pos != "" && positions != nil {
		h.Pos = slices.Repeat([]int64{-1}, v.N)
		for i := range int32(v.N) {
			if pos, ok := positions.Int(i); ok {
				h.Pos[i] = pos
			}
		}
	}
	return h
}

// graphPerKey is the order of a store that executes each key by itself, and treats reads like writes.
func graphPerKey(v *history.View, h order.DependencyHints) *order.Dependencies {
	h.Within = v.Key
	return order.NewDependencies(v, h)
}

// epaxosGraph is the order of EPaxos, which waits for every instance up to an operation's dependencies, whatever its key.
//
// The algorithm as published waits only for conflicting instances, and so did kvepaxos before it returned pos. A
// history that shows no sign of batches may come from either kind of store, so it gets the order that both guarantee.
func epaxosGraph(v *history.View, h order.DependencyHints) *order.Dependencies {
	withGaps := h
	withGaps.Gaps = true
	allKeys := order.NewDependencies(v, withGaps)
	if h.Pos != nil || len(v.KeyName) == 1 || hasBatches(v, h) {
		return allKeys
	}
	both := graphPerKey(v, h)
	both.Intersect(allKeys)
	return both
}

// hasBatches reports whether two completed operations share an instance. A pending one may have lost its instance to
// another operation.
func hasBatches(v *history.View, h order.DependencyHints) bool {
	seen := map[[2]int64]bool{}
	for i, has := range h.Has {
		if !has || v.Info[i] {
			continue
		}
		instance := [2]int64{int64(h.Replica[i]), h.Inst[i]}
		if seen[instance] {
			return true
		}
		seen[instance] = true
	}
	return false
}

// revisitedGraph is the order of EPaxos Revisited, in which nothing waits for a read.
//
// The algorithm as published does wait for reads, and so did kvepaxos-revisited before it returned pos. Such a store
// gives itself away by naming reads as dependencies.
func revisitedGraph(v *history.View, h order.DependencyHints, r *order.Rules) *order.Dependencies {
	revisited := h
	revisited.Within = v.Key
	revisited.Reads = readCommands(v)
	revisited.Gaps = true
	graph := order.NewDependencies(v, revisited)
	if h.Pos != nil || !graph.DependsOnReads() || hasBatches(v, h) {
		return graph
	}
	r.Notice("some dependencies name reads, which those of EPaxos Revisited never do, so reads are ordered like writes")
	return graphPerKey(v, h)
}

// readCommands says which operations the store knows to be reads before it executes them. A refused compare-and-set
// changes nothing, but is ordered like a write. So is one from a value to itself, which is why an operation counts only
// if all completed ones of its kind only read.
func readCommands(v *history.View) []bool {
	mayWrite := map[string]bool{}
	for i := range int32(v.N) {
		if !v.Read[i] && !v.Info[i] {
			mayWrite[v.CanonicalName(i)] = true
		}
	}
	reads := make([]bool, v.N)
	for i := range int32(v.N) {
		reads[i] = v.Read[i] && !mayWrite[v.CanonicalName(i)] && !v.Effect(i).Refused
	}
	return reads
}
