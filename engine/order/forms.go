package order

import (
	"cmp"
	"fmt"
	"slices"
	"sync"

	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// Edges is a relation of explicit edges: To[a] are the operations that a
// precedes directly.
type Edges struct {
	To     [][]int32
	Reason func(a, b int32) string
	sorted map[int32][]int32 // the long lists of To, ascending
	turn   sync.Once
	from   [][]int32 // To turned round, once it is needed
}

// short is the length up to which a list of edges is looked through as it is.
const short = 16

// NewEdges returns the relation of the given pairs (from, to) over n
// operations. Pairs of an operation with itself are refused.
func NewEdges(n int, pairs [][2]int32, reason func(a, b int32) string) (*Edges, error) {
	e := &Edges{To: make([][]int32, n), Reason: reason, sorted: map[int32][]int32{}}
	for _, p := range pairs {
		if p[0] == p[1] {
			return nil, fmt.Errorf("an edge orders operation %d before itself", p[0])
		}
	}
	lists := algo.GroupPairs(n, pairs)
	seen := make([]int32, n) // the last operation, from 1 on, that was found to precede it
	for a := range int32(n) {
		to := slices.Clip(lists.Of(a))[:0]
		for _, b := range lists.Of(a) {
			if seen[b] != a+1 {
				seen[b] = a + 1
				to = append(to, b)
			}
		}
		if len(to) > 0 {
			e.To[a] = to
		}
		if len(to) > short {
			e.sorted[a] = slices.Clone(to)
			algo.Sort32(e.sorted[a])
		}
	}
	return e, nil
}

// Precedes implements Relation.
func (e *Edges) Precedes(a, b int32) bool {
	if len(e.To[a]) <= short {
		return slices.Contains(e.To[a], b)
	}
	_, ok := slices.BinarySearch(e.sorted[a], b)
	return ok
}

// Why implements Relation.
func (e *Edges) Why(a, b int32) string {
	if e.Reason == nil {
		return "explicit edge"
	}
	return e.Reason(a, b)
}

// Vector returns the order of vector clocks as one clock per replica: a
// precedes b iff seq[a] <= known[b][replica[a]], that is, b knew of a's replica
// at least up to a. A negative replica, or a vector too short, is missing.
// Names: "NAME[replica]".
func Vector(name string, replicas int, replica []int32, seq []int64, known [][]int64) []*Clock {
	clocks := make([]*Clock, replicas)
	for q := range clocks {
		c := &Clock{Name: fmt.Sprintf("%s[%d]", name, q), Out: make([]int64, len(seq)), In: make([]int64, len(seq))}
		for i := range seq {
			c.Out[i], c.In[i] = OutNever, InNever
			if replica[i] == int32(q) {
				c.Out[i] = seq[i]
			}
			if q < len(known[i]) && known[i][q] < OutNever {
				c.In[i] = known[i][q] + 1
			}
			// An operation knows of itself; that orders nothing.
			if replica[i] == int32(q) && c.In[i] > seq[i] {
				c.In[i] = seq[i]
			}
		}
		clocks[q] = c
	}
	return clocks
}

// Dominance is the relation "all of Must, and at least AtLeast of Clocks (0: all
// of them), order a before b". It is not a clock.
type Dominance struct {
	Must, Clocks []*Clock
	AtLeast      int
	Reason       func(a, b int32) string // nil: the clocks'

	few int32 // so many operations an index asks one by one; 0: 64
}

// Precedes implements Relation.
func (d *Dominance) Precedes(a, b int32) bool {
	for _, c := range d.Must {
		if !c.Precedes(a, b) {
			return false
		}
	}
	lacking := len(d.Clocks) - d.AtLeast // that many may say no
	if d.AtLeast == 0 {
		lacking = 0
	}
	for _, c := range d.Clocks {
		if !c.Precedes(a, b) {
			if lacking--; lacking < 0 {
				return false
			}
		}
	}
	return lacking >= 0 && len(d.Must)+len(d.Clocks) > 0
}

// Why implements Relation.
func (d *Dominance) Why(a, b int32) string {
	if d.Reason != nil {
		return d.Reason(a, b)
	}
	agreeing := slices.DeleteFunc(slices.Concat(d.Must, d.Clocks), func(c *Clock) bool { return !c.Precedes(a, b) })
	return phrase.Join(agreeing, ", ", func(c *Clock) string { return c.Why(a, b) })
}

// Index implements Indexed: what comes before x on a clock has an Out below
// x's In. From some position on, no Out of a clock that must agree is that low,
// so only what stands before that position is looked at; and where that is
// long, a stretch whose least Out is too great on a clock of Must, or on too
// many of Clocks, is passed at once.
func (d *Dominance) Index(list []int32) func(x, floor int32) int32 {
	clocks := slices.Concat(d.Must, d.Clocks)
	if len(clocks) == 0 {
		return func(_, _ int32) int32 { return -1 }
	}
	must, spare := len(d.Must), len(d.Clocks)-d.AtLeast
	if d.AtLeast == 0 || spare == 0 { // all must agree
		must, spare = len(clocks), 0
	}
	out := func(m, k int) int64 { return clocks[k].Out[list[m]] }
	ends, few := newSuffixes(len(list), must, out), cmp.Or(d.few, 64)
	var t *minTree
	in := make([]int64, len(clocks))
	may := func(least []int64) bool {
		left := spare
		for k, n := range in {
			if least[k] < n {
				continue
			}
			if left--; k < must || left < 0 {
				return false
			}
		}
		return true
	}
	return func(x, floor int32) int32 {
		for k, c := range clocks {
			in[k] = c.In[x]
		}
		exact := func(m int32) bool { return list[m] != x && d.Precedes(list[m], x) }
		end := ends.bound(max(floor, 0), in)
		if end-floor > few {
			if t == nil {
				t = newMinTree(len(list), len(clocks), out)
			}
			return t.last(floor, end, may, exact)
		}
		return lastOf(floor, end, exact)
	}
}

// Components is the order of a dependency graph by its strongly connected
// components: along the graph between components, by rank within one, equal
// ranks unordered (EPaxos' execution order). deps[b] are the operations that b
// depends on; an operation does not depend on itself.
type Components struct {
	comp []int32
	rank []int64
	deps *Edges // direct dependencies between components, component numbers
}

// NewComponents builds the relation.
func NewComponents(deps [][]int32, rank []int64) (*Components, error) {
	succ := algo.Lists{All: slices.Concat(deps...), From: make([]int32, len(deps)+1)}
	for b, list := range deps {
		succ.From[b+1] = succ.From[b] + int32(len(list))
	}
	comp, n := algo.Components(succ, nil)
	c := &Components{comp: comp, rank: rank}
	var pairs [][2]int32
	for b := range deps {
		for _, a := range deps[b] {
			if comp[a] != comp[b] {
				pairs = append(pairs, [2]int32{comp[a], comp[b]})
			}
		}
	}
	var err error
	c.deps, err = NewEdges(n, pairs, nil)
	return c, err
}

// Precedes implements Relation.
func (c *Components) Precedes(a, b int32) bool {
	if c.comp[a] == c.comp[b] {
		return c.rank[a] < c.rank[b]
	}
	return c.deps.Precedes(c.comp[a], c.comp[b])
}

// Why implements Relation.
func (c *Components) Why(a, b int32) string {
	if c.comp[a] == c.comp[b] {
		return fmt.Sprintf("same dependency component, rank %d < %d", c.rank[a], c.rank[b])
	}
	return "a dependency of its component"
}
