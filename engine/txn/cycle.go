package txn

// The edges, each of which holds in every legal serial order:
//
//   - A read comes after the write that it saw.
//   - A read of a list comes before every write that is not part of its version, and
//     the writes come in the order of the versions.
//   - No write of a register lies between a read and its source. So one that comes
//     after the source comes after the read, and one that comes before the read comes
//     before the source.

import "slices"

// EdgeKind says why one transaction comes before another.
type EdgeKind uint8

// The kinds. The last three are Adya's wr, rw and ww.
const (
	Hard      EdgeKind = iota // hard order
	Saw                       // Read, by To, saw the write of From
	Missed                    // Read, by From, saw an older version than the write of To
	Overwrote                 // Read shows that To wrote the later version
)

// Edge says that From comes before To.
type Edge struct {
	From, To int32
	Kind     EdgeKind
	Read     *Access // nil for Hard
	// Because is the path that an edge on a register follows from: for Missed from
	// the source of Read to To (none for the initial value), for Overwrote from From
	// to Read.
	Because []*Edge

	weight int // roughly how many facts it takes to explain
}

// Txns lists the transactions that the edges and their reasons mention, in that order.
func Txns(edges []*Edge) (txns []int32) {
	for _, e := range edges {
		named := append(Txns(e.Because), e.From, e.To)
		if e.Read != nil {
			named = append(named, e.Read.Txn)
		}
		for _, x := range named {
			if !slices.Contains(txns, x) {
				txns = append(txns, x)
			}
		}
	}
	return txns
}

// route is a path of edges; a weight of 0 means that there is none.
type route struct {
	edges  []*Edge
	weight int
}

// web holds the lightest known route between any two of a few transactions.
type web struct {
	txns   []int32
	routes [][]route
	grew   bool
}

// maxWeight keeps reasons that rest on reasons from growing without bound.
const maxWeight = 64

// route returns nil unless both transactions are in the web.
func (w *web) route(from, to int32) *route {
	i, ok := slices.BinarySearch(w.txns, from)
	if j, both := slices.BinarySearch(w.txns, to); ok && both {
		return &w.routes[i][j]
	}
	return nil
}

func (r *route) exceeds(weight int) bool {
	return weight <= maxWeight && (r.weight == 0 || r.weight > weight)
}

func (w *web) add(e Edge) {
	e.weight++
	if r := w.route(e.From, e.To); r != nil && e.From != e.To && r.exceeds(e.weight) {
		*r, w.grew = route{[]*Edge{new(e)}, e.weight}, true
	}
}

// derive adds e if there is a route from a to b.
func (w *web) derive(e Edge, a, b int32) {
	if r := w.route(a, b); r != nil && r.weight > 0 {
		e.Because, e.weight = r.edges, e.weight+r.weight
		w.add(e)
	}
}

// connect joins the routes (Floyd and Warshall).
func (w *web) connect() {
	for k, onward := range w.routes {
		for _, from := range w.routes {
			for j, b := range onward {
				if a := from[k]; a.weight > 0 && b.weight > 0 && from[j].exceeds(a.weight+b.weight) {
					from[j] = route{slices.Concat(a.edges, b.edges), a.weight + b.weight}
				}
			}
		}
	}
}

// Cycle returns the cycle among txns, which are ascending, that takes the fewest
// facts to explain, or nil. Each round of inference is cubic in len(txns).
func (h *History) Cycle(txns []int32, o Order) []*Edge {
	w := &web{txns: txns}
	for range txns {
		w.routes = append(w.routes, make([]route, len(txns)))
	}
	var reads []*Access
	for _, a := range txns {
		for _, b := range txns {
			if o.Precedes(a, b) {
				w.add(Edge{From: a, To: b, Kind: Hard})
			}
		}
		reads = append(reads, h.Reads[a]...)
	}
	writes := map[int32][]*Access{} // by cell
	for _, x := range txns {
		for _, a := range h.Writes[x] {
			for _, b := range writes[a.Cell] {
				w.linkVersions(&h.Cells[a.Cell], a, b)
				w.linkVersions(&h.Cells[a.Cell], b, a)
			}
			writes[a.Cell] = append(writes[a.Cell], a)
		}
	}
	for w.grew = true; w.grew; w.connect() {
		w.grew = false
		for _, r := range reads {
			if c := &h.Cells[r.Cell]; c.IsList {
				w.linkList(r, writes[r.Cell])
			} else if sources, _ := h.Sources(r, o, c.Writers(r.Value)); len(sources) == 1 {
				w.linkRegister(r, sources[0], writes[r.Cell])
			} else if source, ok := h.Source(r); ok { // it follows r
				w.linkRegister(r, source, nil)
			}
		}
	}
	var best route
	for i := range txns {
		if r := w.routes[i][i]; r.weight > 0 && best.exceeds(r.weight) {
			best = r
		}
	}
	return best.edges
}

// linkVersions puts a before b if a list shows that, by the shortest such read.
func (w *web) linkVersions(c *Cell, a, b *Access) {
	if a.Version == Unplaced || b.Version != Unplaced && b.Version < a.Version {
		return
	}
	shows := c.Longest
	for _, r := range c.Reads {
		if r.Version >= max(a.Version, b.Version) && len(r.List) < len(shows.List) {
			shows = r
		}
	}
	w.add(Edge{From: a.Txn, To: b.Txn, Kind: Overwrote, Read: shows, weight: 1})
}

func (w *web) linkList(r *Access, writes []*Access) {
	for _, v := range writes {
		switch {
		case r.Version == Unplaced:
		case v.Version != Unplaced && v.Version <= r.Version:
			w.add(Edge{From: v.Txn, To: r.Txn, Kind: Saw, Read: r})
		default:
			w.add(Edge{From: r.Txn, To: v.Txn, Kind: Missed, Read: r})
		}
	}
}

func (w *web) linkRegister(r *Access, source int32, writes []*Access) {
	w.add(Edge{From: source, To: r.Txn, Kind: Saw, Read: r})
	for _, v := range writes {
		switch missed := (Edge{From: r.Txn, To: v.Txn, Kind: Missed, Read: r}); {
		case v.Txn == source || v.Txn == r.Txn:
		case source == Initial:
			w.add(missed)
		default:
			w.derive(missed, source, v.Txn)
			w.derive(Edge{From: v.Txn, To: source, Kind: Overwrote, Read: r, weight: 1}, v.Txn, r.Txn)
		}
	}
}
