package txn

// This file finds the cycle that best explains a violation, among the few transactions of a
// counterexample. Unlike the arcs that decide the verdict, each Edge here carries its reason, so
// that package consistency/anomaly can put it into words. The edges, each of which holds in every
// execution, are:
//
//   - A read comes after the write that it saw.
//   - A read of a list comes before every write that is not part of its version, and the writes
//     come in the order of the versions.
//   - No write of a register lies between a read and its source. So a write that comes after the
//     source comes after the read, and a write that comes before the read comes before the source.
//     For the same reason, a scan that misses a row comes before the write of that row, if the scan
//     comes before a read of that write.
//   - At Snapshot, two writers of a cell do not overlap.
//
// At Prefix and Snapshot, edges join starts and commits, so that only the cycles which these levels
// forbid are closed. Below Prefix, a read may miss any write that is not visible to it. At
// Parallel, every route makes a write visible.
//
// Edges follow from paths of other edges. For example, T2 read x from T1 and wrote x, and T3 read x
// from T1 too. The edge from T1 to T2 shows that T2's version is the later, so T3 missed it: an
// edge from T3 to T2. Each edge has a weight, which estimates how much it takes to explain, with
// its reasons. A table holds the lightest known route between any two events, and rounds of
// deriving edges and joining routes go on until no route gets lighter. Each round is cubic in the
// number of transactions.

import (
	"cmp"
	"slices"

	"pinyon/internal/algo"
)

// EdgeKind says why one transaction comes before another.
type EdgeKind uint8

// The kinds of edges. The last three are Adya's wr, rw and ww. The comments refer to the fields of
// Edge.
const (
	Hard      EdgeKind = iota // hard order
	Saw                       // Read, by To, saw the write of From
	Missed                    // Read, by From, saw an older version than the write of To
	Overwrote                 // To wrote the later version, as Read or else Because shows
)

// Edge says that the transaction From comes before the transaction To.
type Edge struct {
	From, To int32
	Kind     EdgeKind
	// Cell is the cell concerned. It means nothing for Hard.
	Cell int32
	// Read is the read that shows the edge, or nil.
	Read *Access
	// Because is the path from which an edge on a register follows. For Missed, it leads from the
	// source of Read to To, and is empty if that source is the initial value. For Overwrote, it
	// leads from From to the transaction of Read, or to To.
	Because []*Edge
	// Lasted is set on a Missed edge of a scan's miss that has several possible sources. Because is
	// then a path from From to a transaction that still saw the write of To, followed by that Saw
	// edge.
	Lasted bool
	// Likely says that the edge holds only if Read has the source that real time suggests; see
	// LikelyCycle.
	Likely bool

	// weight estimates how much it takes to explain the edge. A plain edge weighs 2; hard order,
	// overwrites and reasons add to that.
	weight int
	// need is how much of hard order the edge rests on, apart from Because.
	need Need
}

// NarrowedBy names the order that tells which version Read saw, if several have its
// value. Otherwise it is "".
func (e *Edge) NarrowedBy() string {
	if e.Kind == Hard {
		return ""
	}
	return [...]string{"", "session order", "real time", "the order of the hints"}[e.need]
}

// Txns lists the transactions that the edges and their reasons mention, in that order.
func Txns(edges []*Edge) (txns []int32) {
	for _, e := range edges {
		named := append(Txns(e.Because), e.From, e.To)
		if e.Read != nil {
			named = append(named, e.Read.Txn)
		}
		txns = algo.AppendNew(txns, named...)
	}
	return txns
}

// route is a path of edges; a weight of 0 means that there is none.
type route struct {
	edges  []*Edge
	weight int
}

// routeTable holds the lightest known route between any two events of a few transactions.
type routeTable struct {
	h    *History
	hard Order
	txns []int32
	// reads has the reads of each of txns, at the same index.
	reads [][]*Access
	// writes has, by cell, the writes of txns.
	writes map[int32][]*Access
	// eventsPerTxn is 2 if a transaction's start and commit are separate events, and otherwise 1.
	eventsPerTxn int
	// routes is indexed by two events: from and to.
	routes [][]route
	// improved says that the current round has added an edge.
	improved bool
	// best is the lightest cycle so far.
	best route

	// sources caches the results of sourceOf.
	sources map[*Access]resolvedSource
}

// maxWeight keeps reasons that rest on reasons from growing without bound.
const maxWeight = 256

// newRouteTable returns a table without routes. It does not fill in reads.
func (h *History) newRouteTable(txns []int32, o Order) *routeTable {
	t := &routeTable{
		h:            h,
		hard:         o,
		txns:         txns,
		writes:       map[int32][]*Access{},
		eventsPerTxn: 1,
		sources:      map[*Access]resolvedSource{},
	}
	if h.Strength == Prefix || h.Strength == Snapshot {
		t.eventsPerTxn = 2
	}
	for range t.eventsPerTxn * len(txns) {
		t.routes = append(t.routes, make([]route, t.eventsPerTxn*len(txns)))
	}
	for _, x := range txns {
		for _, a := range h.Writes[x] {
			t.writes[a.Cell] = append(t.writes[a.Cell], a)
		}
	}
	return t
}

// start returns the event at which x reads. It is negative for a transaction that is not in the
// table.
func (t *routeTable) start(x int32) int { return t.eventsPerTxn * slices.Index(t.txns, x) }

// commit returns the event at which x writes. It too is negative for a transaction that is not in
// the table.
func (t *routeTable) commit(x int32) int { return t.start(x) + t.eventsPerTxn - 1 }

// isImprovedBy reports whether a route of this weight should replace r.
func (r *route) isImprovedBy(weight int) bool {
	return weight <= maxWeight && (r.weight == 0 || r.weight > weight)
}

// add enters e as a route, wherever it is the lightest. It ignores an edge with an end outside the
// table.
func (t *routeTable) add(e Edge) {
	from := t.commit(e.From)
	to := t.start(e.To)
	e.weight += 2
	if from < 0 || to < 0 || e.From == e.To {
		return
	}
	// Most edges lead from a commit to a start. A Missed edge leads from a start to a commit, and
	// some others only order commits.
	if e.Kind == Missed {
		from = t.start(e.From)
	}
	if e.Kind == Missed || e.Kind == Overwrote && t.h.Strength == Prefix ||
		e.Kind == Hard && !t.hard.Precedes(e.From, e.To) {
		to = t.commit(e.To)
	}
	// A start precedes its commit, so the edge also leads from the earlier event, and to the later
	// one.
	for _, routes := range t.routes[t.start(e.From) : from+1] {
		for j := to; j <= t.commit(e.To); j++ {
			if routes[j].isImprovedBy(e.weight) {
				routes[j] = route{edges: []*Edge{new(e)}, weight: e.weight}
				t.improved = true
			}
		}
	}
}

// derive adds e if there is a route between the events from and to, with that route as its reason.
func (t *routeTable) derive(e Edge, from, to int) {
	if from >= 0 && t.routes[from][to].weight > 0 {
		e.Because = t.routes[from][to].edges
		e.weight += t.routes[from][to].weight
		t.add(e)
	}
}

// connect joins routes end to end (the algorithm of Floyd and Warshall).
func (t *routeTable) connect() {
	for k, onward := range t.routes {
		for _, from := range t.routes {
			for j, b := range onward {
				if a := from[k]; a.weight > 0 && b.weight > 0 && from[j].isImprovedBy(a.weight+b.weight) {
					from[j] = route{edges: slices.Concat(a.edges, b.edges), weight: a.weight + b.weight}
				}
			}
		}
	}
}

// Cycle returns the forbidden cycle among txns that takes the least to explain, or nil. It ends
// with the edge that is likeliest to be the bug: the last read to miss a write. Its transactions
// have no cycle that needs less of hard order.
func (h *History) Cycle(txns []int32, o Order) []*Edge {
	t := h.newRouteTable(txns, o)
	t.reads = h.readsAmong(txns)
	t.linkHard(o.Commits)
	visible := t.visibility()
	for t.improved = true; t.improved; t.connect() {
		t.improved = false
		for i, x := range txns {
			for _, a := range h.Writes[x] {
				t.linkWrite(a)
			}
			for _, r := range t.reads[i] {
				t.linkRead(r, visible)
			}
		}
	}
	for i := range t.routes {
		t.offerCycle(t.routes[i][i])
	}
	cycle := t.best.edges
	if cycle == nil {
		return nil
	}
	assertEdgesJoin(cycle)
	// Prefer a cycle among the same transactions that needs less of hard order.
	if n := greatestNeed(cycle); n != ByValues {
		if plainer := h.Cycle(Txns(cycle), o.upTo(n-1)); plainer != nil {
			return plainer
		}
	}
	// Rotate the cycle so that it ends with an edge of the highest rank: of these, the one whose
	// From was called last.
	rank := [...]int{Saw: 1, Overwrote: 2, Missed: 3}
	at := 1 + slices.Index(cycle, slices.MaxFunc(cycle, func(a, b *Edge) int {
		return cmp.Or(rank[a.Kind]-rank[b.Kind], cmp.Compare(o.Call[a.From], o.Call[b.From]), int(a.From-b.From))
	}))
	return slices.Concat(cycle[at:], cycle[:at])
}

// offerCycle keeps a cycle if it is the lightest so far.
func (t *routeTable) offerCycle(cycle route) {
	if cycle.weight > 0 && t.best.isImprovedBy(cycle.weight) {
		t.best = cycle
	}
}

// linkHard adds an edge for each pair of transactions of which precedes is true. Such an edge
// weighs more than a read, since a cycle without hard order violates more levels. leastNeed says
// how much of hard order it takes to order the pair.
func (t *routeTable) linkHard(precedes func(a, b int32) bool) {
	for _, a := range t.txns {
		for _, b := range t.txns {
			if precedes(a, b) && (t.h.Strength != Parallel || t.hard.Precedes(a, b) || t.conflict(a, b)) {
				t.add(Edge{From: a, To: b, Kind: Hard, weight: 1, need: t.hard.leastNeed(a, b)})
			}
		}
	}
}

// conflict reports whether a and b write the same cell. At Parallel, only then does a hint that
// orders them make one depend on the other.
func (t *routeTable) conflict(a, b int32) bool {
	return slices.ContainsFunc(t.h.Writes[a], func(v *Access) bool { return t.h.Cells[v.Cell].WriteBy(b) != nil })
}

// linkWrite puts the write a before the later writes of its cell.
func (t *routeTable) linkWrite(a *Access) {
	for _, b := range t.writes[a.Cell] {
		// Read is nil unless some read of a list or set shows that a comes before b.
		e := Edge{
			From:   a.Txn,
			To:     b.Txn,
			Kind:   Overwrote,
			Cell:   a.Cell,
			Read:   t.h.Cells[a.Cell].readShowingOrder(a, b),
			weight: 2,
		}
		if e.Read != nil {
			t.add(e)
		} else if t.h.Strength == Snapshot {
			// Writers do not overlap, so if a starts before b commits, a comes first.
			t.derive(e, t.start(a.Txn), t.commit(b.Txn))
		}
	}
}

// resolvedSource is the source of a read, and what it takes to know that.
type resolvedSource struct {
	// txn is the source, or severalSources.
	txn int32
	// need is how much of hard order it takes to rule out the other sources.
	need Need
	// likely says that txn is only a guess.
	likely bool
}

// sourceOf returns the source of r. If values leave several, it narrows them down with as little
// hard order as will do.
func (t *routeTable) sourceOf(r *Access) resolvedSource {
	c := &t.h.Cells[r.Cell]
	if r.source != severalSources || c.Grows {
		return resolvedSource{txn: r.source}
	}
	o, known := t.sources[r]
	if !known {
		o.txn = severalSources
		for n := ByProcess; n <= ByHints && o.txn == severalSources; n++ {
			if sources, _ := t.h.Sources(r, t.hard.upTo(n), c.Candidates(r)); len(sources) == 1 {
				o = resolvedSource{txn: sources[0], need: n}
			}
		}
		// Only LikelyCycle supplies a function that guesses the source.
		if o.txn == severalSources && t.hard.guessSource != nil {
			o = resolvedSource{txn: t.hard.guessSource(r), likely: true}
		}
		t.sources[r] = o
	}
	return o
}

// linkRead adds the edges between r and each write of its cell. visible is the result of
// visibility.
func (t *routeTable) linkRead(r *Access, visible func(int32, *Access) route) {
	source := t.sourceOf(r).txn
	for _, v := range t.writes[r.Cell] {
		// The two possibilities: v is newer than what r read, or it is older.
		missed := t.edge(Missed, r.Txn, v.Txn, r)
		older := t.edge(Overwrote, v.Txn, source, r)
		older.weight += 2
		// Values alone show that v is newer, if r did not see it.
		knownNewer := source == Initial || r.Version != Unplaced
		switch {
		case source == severalSources && r.Scan != nil && v.Txn != r.Txn:
			t.linkLasting(r, v)
		case source == severalSources || v.Txn == r.Txn:
		case v.Txn == source || r.includes(v):
			t.add(t.edge(Saw, v.Txn, r.Txn, r))
		case r.Scan != nil && (t.h.readsAnyVersion(r) || t.h.Cells[r.Cell].Fits(r, v.Value)):
			// The scan could have seen v and still not returned the row.
		case t.h.Strength < Prefix:
			t.linkVisible(visible(v.Txn, r), missed, older, knownNewer)
			if t.h.Strength == Parallel {
				t.linkUnseen(missed, source, knownNewer)
			}
		case knownNewer:
			t.add(missed)
		default:
			t.derive(missed, t.commit(source), t.commit(v.Txn))
			t.derive(older, t.commit(v.Txn), t.start(r.Txn))
		}
	}
}

// linkLasting puts the miss r before v, a write of its row, if a transaction that starts after r
// still saw v. Had v come before r, something must have hidden the row from r, and that would have
// hidden v from the later reader too.
func (t *routeTable) linkLasting(r, v *Access) {
	if t.h.Strength < Prefix || t.h.readsAnyVersion(r) || t.h.Cells[r.Cell].Fits(r, v.Value) {
		return
	}
	for i, x := range t.txns {
		later := t.routes[t.start(r.Txn)][t.start(x)]
		k := slices.IndexFunc(t.reads[i], func(q *Access) bool { return q.Cell == r.Cell && q.source == v.Txn })
		if k >= 0 && later.weight > 0 {
			because := append(slices.Clip(later.edges), new(t.edge(Saw, v.Txn, x, t.reads[i][k])))
			t.add(Edge{
				From:    r.Txn,
				To:      v.Txn,
				Kind:    Missed,
				Cell:    r.Cell,
				Read:    r,
				Because: because,
				Lasted:  true,
				weight:  later.weight + 2,
			})
		}
	}
}

// edge returns an edge that follows from the source of r, and so rests on whatever it took to know
// that source.
func (t *routeTable) edge(kind EdgeKind, from, to int32, r *Access) Edge {
	e := Edge{
		From:   from,
		To:     to,
		Kind:   kind,
		Cell:   r.Cell,
		Read:   r,
		need:   t.sourceOf(r).need,
		Likely: t.sourceOf(r).likely,
	}
	if e.need != ByValues || e.Likely {
		e.weight = 3 // that of hard order
	}
	return e
}

// linkVisible handles, below Prefix, a write that the route visible makes visible to a read. The
// write must be older than what was read, so the edge older is added. If the write is also newer,
// by values (knownNewer) or by a route, then the route visible and the edge missed form a cycle.
func (t *routeTable) linkVisible(visible route, missed, older Edge, knownNewer bool) {
	if visible.weight == 0 || !knownNewer && t.commit(older.To) < 0 {
		return
	}
	var newer route
	if !knownNewer {
		older.Because = visible.edges
		older.weight += visible.weight
		t.add(older)
		newer = t.routes[t.commit(older.To)][t.commit(older.From)]
	}
	missed.Because = newer.edges
	if knownNewer || newer.weight > 0 {
		t.offerCycle(route{
			edges:  append(slices.Clip(visible.edges), &missed),
			weight: visible.weight + newer.weight + 2,
		})
	}
}

// linkUnseen derives edges at Parallel from a read that missed a write, as the edge missed says.
// Take a transaction a in the past of the reader, and one that has the missed write in its own
// past, and let both write the same cell. If the second came first, the missed write would be in
// the past of the reader. So a comes first. source and knownNewer are as in linkRead.
func (t *routeTable) linkUnseen(missed Edge, source int32, knownNewer bool) {
	var newer route
	if !knownNewer && t.commit(source) >= 0 {
		newer = t.routes[t.commit(source)][t.commit(missed.To)]
	}
	if !knownNewer && newer.weight == 0 {
		return
	}
	missed.Because = newer.edges
	reader := t.commit(missed.From)
	writer := t.commit(missed.To)
	for i, a := range t.txns {
		before := t.routes[i][reader]
		if i == reader {
			before = route{}
		} else if before.weight == 0 {
			continue
		}
		for _, first := range t.h.Writes[a] {
			for _, second := range t.writes[first.Cell] {
				j := t.commit(second.Txn)
				after := t.routes[writer][j]
				if j == writer {
					after = route{}
				}
				// The 4 is for the edge missed and for the overwrite. add adds another 2.
				weight := before.weight + newer.weight + after.weight + missed.weight + 4
				if (j == writer || after.weight > 0) && t.routes[i][j].isImprovedBy(weight+2) {
					t.add(Edge{
						From:    a,
						To:      second.Txn,
						Kind:    Overwrote,
						Cell:    first.Cell,
						Because: slices.Concat(before.edges, []*Edge{&missed}, after.edges),
						weight:  weight,
					})
				}
			}
		}
	}
}

// visibility returns a function for the strengths below Prefix. That function returns the route
// that makes a writer visible to a read, or no route.
func (t *routeTable) visibility() func(writer int32, r *Access) route {
	h := t.h
	if h.Strength == Parallel {
		return func(writer int32, r *Access) route { return t.routes[t.commit(writer)][t.start(r.Txn)] }
	}
	sees := func(r *Access, writer int32) bool {
		source := t.sourceOf(r).txn
		v := h.Cells[r.Cell].WriteBy(writer)
		return source == writer || h.Cells[r.Cell].IsSet && v != nil && r.includes(v)
	}
	// direct returns the route by which one of the reads read from the writer.
	direct := func(writer int32, reads []*Access) route {
		i := slices.IndexFunc(reads, func(r *Access) bool { return sees(r, writer) })
		if i >= 0 && h.Strength >= MonotonicView {
			return route{edges: []*Edge{new(t.edge(Saw, writer, reads[i].Txn, reads[i]))}, weight: 2}
		}
		return route{}
	}
	// At MonotonicView, only the earlier steps of the reader count.
	if h.Strength != ReadAtomic && h.Strength != Causal {
		return func(writer int32, r *Access) route {
			reads := t.reads[slices.Index(t.txns, r.Txn)]
			return direct(writer, reads[:slices.IndexFunc(reads, func(q *Access) bool { return q.Step == r.Step })])
		}
	}
	// At ReadAtomic, all its reads and its session count. At Causal, so do chains of these.
	past := h.newRouteTable(t.txns, t.hard)
	for i, a := range t.txns {
		for j, reads := range t.reads {
			past.routes[i][j] = direct(a, reads)
		}
	}
	past.linkHard(t.hard.Precedes)
	if h.Strength == Causal {
		past.connect()
	}
	return func(writer int32, r *Access) route { return past.routes[past.commit(writer)][past.start(r.Txn)] }
}
