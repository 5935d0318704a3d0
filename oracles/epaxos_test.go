package oracles

import (
	"math/rand/v2"
	"slices"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/testkit/effort"
)

// graphRules selects a variant of the reference order of a dependency graph.
type graphRules struct {
	perKey bool   // dependencies stay within a key
	gaps   bool   // a skipped instance is an unrecorded one
	reads  []bool // set for EPaxos Revisited: the reads, unless their instance must hold an unrecorded write
	gets   []bool // with reads: all reads
}

// hasGraphHints reports whether operation i has the four hints that place it in the graph.
func (d *reader) hasGraphHints(i int32) bool {
	q, ok := d.int("replica", i)
	_, okInst := d.int("inst", i)
	_, okSeq := d.int("seq", i)
	_, okDeps := d.Hints["deps"].List(i)
	return ok && okInst && okSeq && okDeps && q >= 0
}

// opsOfInstance lists the operations with hints in one instance of a replica.
func (d *reader) opsOfInstance(replica, inst int64) []int32 {
	return slices.DeleteFunc(allOps(int32(d.N)), func(i int32) bool {
		q, _ := d.int("replica", i)
		k, _ := d.int("inst", i)
		return !d.hasGraphHints(i) || q != replica || k != inst
	})
}

// batchOf lists the operations that share the instance of i.
func (d *reader) batchOf(i int32) []int32 {
	if !d.hasGraphHints(i) {
		return nil
	}
	q, _ := d.int("replica", i)
	inst, _ := d.int("inst", i)
	return d.opsOfInstance(q, inst)
}

// mayBeBatched reports whether the history has the hint pos, or a batch.
func (d *reader) mayBeBatched() bool {
	shares := func(i int32) bool { return len(d.batchOf(i)) > 1 }
	return d.Hints["pos"] != nil || slices.ContainsFunc(allOps(int32(d.N)), shares)
}

func (d *reader) epaxosOrder() func(a, b int32) bool {
	allKeys, perKey := d.components(graphRules{gaps: true}), d.components(graphRules{perKey: true})
	if d.mayBeBatched() {
		return allKeys
	}
	return func(a, b int32) bool { return allKeys(a, b) && perKey(a, b) }
}

func (d *reader) revisitedOrder() func(a, b int32) bool {
	all := allOps(int32(d.N))
	writes := func(i int32) bool {
		return !d.Read[i] || slices.ContainsFunc(all, func(j int32) bool { return d.F[j] == d.F[i] && !d.Read[j] && !d.Info[j] })
	}
	reads, gets := make([]bool, d.N), make([]bool, d.N)
	for _, i := range all {
		q, _ := d.int("replica", i)
		inst, _ := d.int("inst", i)
		named := d.hasGraphHints(i) && slices.ContainsFunc(all, func(j int32) bool {
			last, ok := d.Hints["deps"].At(j, q)
			return d.hasGraphHints(j) && ok && last == inst
		})
		namedRead := named && !slices.ContainsFunc(d.batchOf(i), writes)
		if namedRead && !d.mayBeBatched() {
			return d.components(graphRules{perKey: true})
		}
		gets[i] = !writes(i)
		reads[i] = gets[i] && !namedRead
	}
	return d.components(graphRules{perKey: true, gaps: true, reads: reads, gets: gets})
}

// mayDependOnUnrecorded reports whether the dependencies of b may include an operation without hints.
func (d *reader) mayDependOnUnrecorded(b int32, g graphRules) bool {
	all := allOps(int32(d.N))
	unhinted := slices.ContainsFunc(all, func(u int32) bool {
		return !d.hasGraphHints(u) && d.Call[u] <= d.Ret[b] && (!g.perKey || g.reads != nil || d.Key[u] == d.Key[b])
	})
	if unhinted && g.reads != nil {
		return true
	}
	known, _ := d.Hints["deps"].List(b)
	for q, last := range known {
		var recorded []int64
		for _, i := range all {
			if replica, _ := d.int("replica", i); d.hasGraphHints(i) && replica == int64(q) {
				inst, _ := d.int("inst", i)
				recorded = append(recorded, inst)
			}
		}
		lacksFrom := func(first int64) bool {
			for slices.Contains(recorded, first) {
				first++
			}
			return first <= last
		}
		if (unhinted || g.gaps) && lacksFrom(0) {
			return true
		}
	}
	return false
}

// components is the order of a dependency graph, from its transitive closure.
func (d *reader) components(g graphRules) func(a, b int32) bool {
	all := allOps(int32(d.N))
	writes := func(i int32) bool { return g.reads == nil || !g.reads[i] }
	waits, reach, open := make([][]bool, d.N), make([][]bool, d.N), make([]bool, d.N)
	for _, b := range all {
		waits[b], reach[b] = make([]bool, d.N), make([]bool, d.N)
		if !d.hasGraphHints(b) {
			continue
		}
		for _, a := range all {
			on, _ := d.depends(b, a)
			conflict := (!g.perKey || d.Key[a] == d.Key[b]) && (writes(a) || writes(b))
			waits[b][a] = on && conflict && slices.ContainsFunc(d.batchOf(a), writes)
			reach[b][a] = a == b || waits[b][a] || g.reads != nil && slices.Contains(d.batchOf(b), a)
		}
		open[b] = d.mayDependOnUnrecorded(b, g)
	}
	for _, k := range all {
		for _, b := range all {
			for _, a := range all {
				reach[b][a] = reach[b][a] || reach[b][k] && reach[k][a]
			}
		}
	}
	together := func(a, b int32) bool { return reach[a][b] && reach[b][a] && (!g.perKey || d.Key[a] == d.Key[b]) }
	return func(a, b int32) bool {
		if !d.hasGraphHints(a) || !d.hasGraphHints(b) || d.Key[a] != d.Key[b] {
			return false
		}
		if d.Hints["pos"] != nil && slices.Contains(d.batchOf(a), b) {
			x, okX := d.int("pos", a)
			y, okY := d.int("pos", b)
			return okX && okY && 0 <= x && x < y
		}
		if g.gets != nil && g.gets[a] && g.gets[b] {
			return false
		}
		x, _ := d.int("seq", a)
		y, _ := d.int("seq", b)
		if together(a, b) {
			return x < y
		}
		mayJoin, depends := false, false
		for _, c := range all {
			mayJoin = mayJoin || reach[a][c] && open[c]
			for _, e := range all {
				depends = depends || together(a, c) && together(b, e) && waits[e][c]
			}
		}
		return depends && (!mayJoin || x < y)
	}
}

// randomGraph makes a few instances of three replicas with arbitrary dependencies. Some histories have batches, the
// hint pos, timeouts or unrecorded instances.
func randomGraph(r *rand.Rand) *history.View {
	h := &history.Of[int, int]{}
	var read []bool
	batched, withPos, lossy := r.IntN(2) == 0, r.IntN(2) == 0, r.IntN(3) == 0
	replicas, count := make([]int, 3+r.IntN(4)), [3]int{}
	for k := range replicas {
		replicas[k] = r.IntN(3)
		count[replicas[k]]++
	}
	var next [3]int64
	for _, replica := range replicas {
		var deps []history.Value
		for _, n := range count {
			deps = append(deps, history.Int(int64(r.IntN(n+1)*r.IntN(2)-1)))
		}
		hints := []history.Hint{{Name: "replica", Value: history.Int(int64(replica))},
			{Name: "inst", Value: history.Int(next[replica])}, {Name: "seq", Value: history.Int(r.Int64N(4))},
			{Name: "deps", Value: history.Array(deps...)}}
		next[replica]++
		size := 1
		if batched {
			size += r.IntN(3)
		}
		for pos := range int64(size) {
			op := history.Op[int, int]{Process: len(h.Ops), F: []string{"put", "get", "cas"}[r.IntN(5)/2],
				Key: []string{"x", "y", "z"}[r.IntN(5)/2], Invoke: r.Int64N(10), Hints: slices.Clip(hints)}
			op.Return = op.Invoke + r.Int64N(10)
			if withPos {
				op.Hints = append(op.Hints, history.Hint{Name: "pos", Value: history.Int(pos)})
			}
			if lossy && r.IntN(8) == 0 {
				continue
			}
			if lossy && r.IntN(8) == 0 {
				op.Outcome = history.Info
				op.Hints = nil
			}
			h.Ops = append(h.Ops, op)
			read = append(read, op.Outcome != history.Info && (op.F == "get" || op.F == "cas" && r.IntN(2) == 0))
		}
	}
	v := history.NewView(h)
	v.Read = read
	return v
}

// TestEPaxosOrdersEqualTheReference compares both oracles, pair by pair, with the closure of their graphs.
func TestEPaxosOrdersEqualTheReference(t *testing.T) {
	effort.Slow(t)
	for _, name := range []string{"epaxos", "epaxos-revisited"} {
		oracle, _ := Lookup(name)
		r := rand.New(rand.NewPCG(56, 1))
		ordered := 0
		for run := range 3000 {
			v := randomGraph(r)
			if v.N == 0 {
				continue
			}
			rules, err := apply(oracle, v)
			if err != nil {
				t.Fatal(err)
			}
			got, want := rules.Hard[0], defined[name](&reader{View: v}).hard
			list := allOps(int32(v.N))
			find := got.Relation.(order.Indexed).Index(list)
			for _, b := range list {
				last := int32(-1)
				for _, a := range list {
					if a == b {
						continue
					}
					if got.Precedes(a, b) != want(a, b) {
						t.Fatalf("%s, run %d: %d before %d is %v, want the opposite", name, run, a, b, got.Precedes(a, b))
					}
					if want(a, b) && got.Why(a, b) != "" {
						last = a
						ordered++
					}
				}
				if found := find(b, 0); found != last {
					t.Fatalf("%s, run %d: the index finds %d as the last before %d, want %d", name, run, found, b, last)
				}
			}
		}
		if ordered < 3000 {
			t.Errorf("%s ordered only %d pairs", name, ordered)
		}
	}
}
