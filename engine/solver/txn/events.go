package txn

// This file builds the graph on which one attempt is decided, from hard order and from the sources
// and versions that values show. Every arc holds in every legal order, so a cycle is a violation.
// The file also traces a cycle back to the transactions that it rests on.
//
// A transaction reads at its start and writes at its commit. At Prefix and Snapshot these are two
// nodes (Biswas and Enea, 2019, sections 4.2 and 4.3), and so no level needs to tell allowed cycles
// from forbidden ones. For example, if T1 and T2 each miss the write of the other, there are arcs
// from the start of each to the commit of the other. With one node for each transaction that is a
// cycle, and with two it is not.
//
// Where many nodes must all precede many others, the arcs go through a helper node. That keeps the
// size of the graph about linear in the size of the history.

import (
	"slices"
	"sort"
	"unsafe"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// eventGraph is the graph of one attempt. Node x is the commit of transaction x. The starts that
// are nodes of their own come next, and then the helper nodes.
type eventGraph struct {
	graph
	h    *History
	view *history.View
	hard Order
	// hasHints says that hard order includes hints.
	hasHints bool
	// hasBinding says that it includes an order of the level: sessions or real time.
	hasBinding bool
	// start has, by transaction, the node at which it reads. That is often its commit.
	start []int32
	// owner has, by commit or start node, its transaction.
	owner []int32
	// inferences has the reasons for the inferred arcs.
	inferences []inference
	// pathGraph is the graph in which the paths of inferences lie: this one, or at Causal that of
	// causality.
	pathGraph *graph
}

// inference is the reason for an inferred arc.
type inference struct {
	// read is the read from which the arc follows, and via is a second read that made a write
	// visible to it. Either may be nil.
	read, via *Access
	// Unless from equals to, the arc also rests on a path between these two nodes, of arcs that
	// were known earlier.
	from, to int32
}

// newEventGraph returns a graph with the arcs of hard order only. It returns nil if hard order has
// a form that it does not support.
func (h *History) newEventGraph(r *order.Rules, b *workMeter) *eventGraph {
	v := r.View
	// Positions is the list 0, 1, 2 and so on: at first, each transaction is one node.
	e := &eventGraph{
		h:     h,
		view:  v,
		hard:  h.Order(v, r.Hard),
		start: slices.Clone(v.Positions()),
		owner: slices.Clone(v.Positions()),
	}
	e.graph = newGraph(v.N, b)
	e.pathGraph = &e.graph
	for _, s := range r.Hard {
		e.hasHints = e.hasHints || s.Hint
		e.hasBinding = e.hasBinding || !s.Hint
	}
	for x := range int32(v.N) {
		// A transaction that only writes can start as late as it commits. One that only reads can
		// commit as early as it starts, unless hints order its commit.
		if (h.Strength == Prefix || h.Strength == Snapshot) && len(h.Reads[x])+len(h.scansOf(x)) > 0 &&
			(len(h.Writes[x]) > 0 || e.hasHints) {
			e.start[x] = e.newNode()
			e.owner = append(e.owner, x)
		}
	}
	// The hints and the deadline of a transaction that is left out of the commit order constrain nothing.
	var leftOut []int32
	isBound := slices.ContainsFunc(r.Hard, bindsPending)
	for x, writes := range h.Writes {
		if isBound && h.isLeftOut(v.Info[x], writes) {
			leftOut = append(leftOut, int32(x))
		}
	}
	for _, s := range r.Hard {
		heads := e.start
		if s.Hint {
			heads = slices.Clone(heads)
			for x := range int32(v.N) {
				if heads[x] != x && !h.Strength.FillsSnapshot(&s, x) {
					heads[x] = x
				}
			}
		}
		if !e.linkHard(withoutOrderFrom(s.Relation, leftOut), heads) {
			return nil
		}
	}
	e.assertHardArcsAreHardOrder()
	return e
}

// isLeftOut reports whether a transaction with these writes can be left out of every commit order.
// That is so if it is pending, and no read needs it to have committed. The writes that no read can have
// seen are already gone (see dropUnseenWrites), and ReadUncommitted allows reading the others anyway.
func (h *History) isLeftOut(pending bool, writes []*Access) bool {
	return pending && (len(writes) == 0 || h.Strength == ReadUncommitted)
}

// withoutOrderFrom returns r without the edges that start at one of txns.
func withoutOrderFrom(r order.Relation, txns []int32) order.Relation {
	switch r := r.(type) {
	case *order.Edges:
		if slices.ContainsFunc(txns, func(x int32) bool { return len(r.To[x]) > 0 }) {
			to := slices.Clone(r.To)
			for _, x := range txns {
				to[x] = nil
			}
			return &order.Edges{To: to}
		}
	case *order.Clock:
		if slices.ContainsFunc(txns, func(x int32) bool { return r.Out[x] != order.OutNever }) {
			out := slices.Clone(r.Out)
			for _, x := range txns {
				out[x] = order.OutNever
			}
			return &order.Clock{In: r.In, Out: out, Within: r.Within}
		}
	}
	return r
}

// linkHard adds the arcs of one source of hard order. Each leads from the commit of a transaction
// to the node that heads has for the later one: its start or its commit. It reports false if the
// relation is not supported.
func (g *graph) linkHard(r order.Relation, heads []int32) bool {
	switch r := r.(type) {
	case *order.Edges:
		for a, to := range r.To {
			for _, b := range to {
				g.link(int32(a), heads[b], byHardOrder)
			}
		}
		return true
	case *order.Clock:
		for x := range r.In {
			// linkClock would put this transaction before itself.
			if r.Out[x] < r.In[x] {
				return false
			}
		}
		for _, group := range algo.Partition(len(r.In), r.GroupOf) {
			g.linkClock(r, group, heads)
		}
		return true
	}
	return false
}

// linkClock adds the order of the clock c on ops, which are one of its groups, with a linear number
// of arcs. Sorted by Out, the predecessors of a transaction are a prefix of ops. So instants[i] is
// a node that follows all of ops[:i+1], and one arc from an instant is enough. A transaction that
// follows all earlier ones is its own instant.
func (g *graph) linkClock(c *order.Clock, ops, heads []int32) {
	order.SortBy(ops, c.Out)
	instants := slices.Clone(ops)
	for i, x := range ops {
		// ops[:k] precede x. In a session, all earlier ones do.
		k := i
		if i > 0 && c.Out[ops[i-1]] >= c.In[x] {
			k = sort.Search(i, func(k int) bool { return c.Out[ops[k]] >= c.In[x] })
		}
		if k > 0 {
			g.link(instants[k-1], heads[x], byHardOrder)
		}
		if k < i && c.Out[x] != order.OutNever {
			instants[i] = g.newNode()
			g.link(instants[i-1], instants[i], byHardOrder)
			g.link(x, instants[i], byHardOrder)
		}
	}
}

// hasArcFrom reports whether an arc leaves one of txns, which are ascending.
func (g *graph) hasArcFrom(txns []int32) bool {
	return txns != nil && slices.ContainsFunc(g.into, func(arcs []arc) bool {
		return slices.ContainsFunc(arcs, func(a arc) bool { _, ok := slices.BinarySearch(txns, a.from); return ok })
	})
}

// linkValues adds the arcs that values alone dictate, and one from the start of each transaction to
// its commit.
func (e *eventGraph) linkValues() {
	for i := range e.h.Cells {
		c := &e.h.Cells[i]
		if c.Grows {
			e.linkVersions(c)
		} else if e.h.scans == nil {
			e.linkSources(c.Reads)
		}
	}
	// With scans it is faster to go by transaction, since the rows of a scan lie together in
	// memory.
	for x := range e.h.scans {
		e.linkSources(e.h.Reads[x])
	}
	for x, start := range e.start {
		if start != int32(x) {
			e.link(start, int32(x), byHardOrder)
		}
	}
}

// linkSources puts reads of registers after their sources.
func (e *eventGraph) linkSources(reads []*Access) {
	for _, r := range reads {
		// A negative source is Initial or severalSources. A read with a Version is of a list or
		// set, and is left to linkVersions.
		if r.source >= 0 && r.Version == Unplaced {
			e.h.assertSourceWroteValue(r)
			e.link(r.source, e.start[r.Txn], byValue)
		}
	}
}

// nodeAfterEarlierWriters returns the node of x that must follow the earlier writers of the cells which x
// writes. At Snapshot that is its start, since two writers of a cell must not overlap.
func (e *eventGraph) nodeAfterEarlierWriters(x int32) int32 {
	if e.h.Strength == Snapshot {
		return e.start[x]
	}
	return x
}

// linkVersions puts the writes of a list or set in order, and each read after its version. From
// Prefix on, a read also comes before the next version.
func (e *eventGraph) linkVersions(c *Cell) {
	for _, w := range c.Writes {
		// An append that may have been a retry is in no layer. It only follows a version.
		if f := c.retried[w.Txn]; f.version > 0 {
			e.link(c.Versions[f.version-1].Txn, w.Txn, byValue)
		}
	}
	reads := slices.DeleteFunc(slices.Clone(c.Reads), func(r *Access) bool { return r.Version == Unplaced })
	slices.SortFunc(reads, func(a, b *Access) int { return int(a.Version - b.Version) })
	// made is a node that follows all writes of the version: its writer, or a helper after a layer
	// of several.
	made := Initial
	version := int32(0)
	for {
		n := sort.Search(len(reads), func(i int) bool { return reads[i].Version > version })
		next := c.layerAfter(version)
		if made != Initial {
			for _, r := range reads[:n] {
				e.link(made, e.start[r.Txn], byValue)
			}
			for _, w := range next {
				e.link(made, e.nodeAfterEarlierWriters(w.Txn), byValue)
			}
		}
		if e.h.Strength >= Prefix {
			e.linkReadsBeforeWrites(reads[:n], next)
		}
		if int(version) == len(c.Versions) {
			return
		}
		reads = reads[n:]
		version = next[0].Version
		made = next[0].Txn
		if len(next) > 1 {
			made = e.newNode()
			for _, w := range next {
				e.link(w.Txn, made, byValue)
			}
		}
	}
}

// layerAfter returns a layer: the writes that directly follow a version, in no known order. After the
// last known version, these are all writes that no read shows.
func (c *Cell) layerAfter(version int32) []*Access {
	if int(version) < len(c.Versions) {
		return c.Versions[version:c.Versions[version].Version]
	}
	return algo.Filter(c.Writes, func(w *Access) bool {
		_, retried := c.retried[w.Txn]
		return w.Version == Unplaced && !retried
	})
}

// linkReadsBeforeWrites puts each of the reads before each of the writes, except for the write of its own
// transaction. All concern one cell. If there are many of both, the arcs go through a helper node,
// the hub.
func (e *eventGraph) linkReadsBeforeWrites(reads, writes []*Access) {
	// At most maxDirect of the readers that also write get arcs of their own. Two of them already
	// make a cycle, a lost update.
	const maxDirect = 2
	// Here Initial stands for no node.
	hub := Initial
	writers := 0
	toAll := func(from, except int32) {
		for _, w := range writes {
			if w.Txn != except {
				e.link(from, w.Txn, byValue)
			}
		}
	}
	for _, r := range reads {
		switch from := e.start[r.Txn]; {
		case len(reads) == 1 || len(writes) <= 1:
			toAll(from, r.Txn)
		case from == r.Txn && e.h.Cells[r.Cell].WriteBy(r.Txn) != nil:
			// The hub would put this transaction before itself.
			writers++
			if writers <= maxDirect {
				toAll(from, r.Txn)
			}
		default:
			if hub == Initial {
				hub = e.newNode()
				toAll(hub, Initial)
			}
			e.link(from, hub, byValue)
		}
	}
}

// addInference records the reason for an arc, and returns the value for arc.why that refers to it.
func (e *eventGraph) addInference(f inference) literal {
	if n := len(e.inferences); n == cap(e.inferences) {
		// Reserve ends the check if so many more bytes do not fit.
		e.budget.Reserve(2 * int64(n) * int64(unsafe.Sizeof(f)))
		// This doubles the room, whereas append grows a long list in small steps.
		e.inferences = slices.Grow(e.inferences, n+1)
	}
	e.inferences = append(e.inferences, f)
	e.bytes += inferenceBytes
	// Inference i has the number byInference - i. These are below all other reasons.
	return byInference - literal(len(e.inferences)-1)
}

// traceBack returns the transactions that the arcs rest on, ascending. It follows each inference to
// its reads and its path, and returns those reads too.
func (e *eventGraph) traceBack(arcs []arc) (txns []int32, reads []*Access) {
	seen := map[literal]bool{}
	for queue := slices.Clone(arcs); len(queue) > 0; queue = queue[1:] {
		a := queue[0]
		for _, node := range []int32{a.from, a.to} {
			// Sessions and real time are transitive, so a path of them needs no transaction in
			// between. Hints may.
			if int(node) < len(e.owner) && (a.why != byHardOrder || e.hasHints) {
				txns = append(txns, e.owner[node])
			}
		}
		if a.why > byInference || seen[a.why] {
			continue
		}
		e.budget.Check()
		seen[a.why] = true
		f := e.inferences[byInference-a.why]
		for _, r := range []*Access{f.read, f.via} {
			if r != nil {
				txns = append(txns, r.Txn, r.source)
				reads = append(reads, r)
			}
		}
		// The path uses only arcs that were known before this inference.
		queue = append(queue, e.pathGraph.path(f.from, f.to, a.why)...)
	}
	return sortedTxns(txns), reads
}

// cycleOutcome returns the violation for a graph in which the backward arcs back close cycles. The
// cycles are only worked out if the suspects are asked for.
func (e *eventGraph) cycleOutcome(back []arc) outcome {
	e.assertCyclesExist(back)
	return outcome{kind: spec.Violation, commitOrder: e.commits(), suspects: func(most int) (list [][]int32) {
		for _, cycle := range e.shortestCycles(back, most) {
			if txns, _ := e.traceBack(cycle); list == nil || !e.spent() {
				list = append(list, txns)
			} else {
				break
			}
		}
		return list
	}}
}

// commits returns the transactions in the current order.
func (e *eventGraph) commits() []int32 { return e.nodesBelow(e.view.N) }
