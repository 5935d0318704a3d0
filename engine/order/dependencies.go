package order

import (
	"cmp"
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// MaxReplicas bounds the numbers of replicas: an operation of a greater one
// counts as one without hints.
const MaxReplicas = 1024

// DependencyHints are the columns of a dependency graph in which each replica
// numbers its own instances: operation b depends on operation a when
// a.Inst <= b.Known[a.Replica].
type DependencyHints struct {
	Has     []bool    // the operation has all of the hints below
	Replica []int32   // that led the operation; from 0
	Inst    []int64   // its instance there
	Seq     []int64   // its sequence number, which breaks circles
	Known   [][]int64 // by replica: the last instance that it depends on; beyond the end: none
	Within  []int32   // operations of one group may depend on each other; nil: all

	// Pos is an operation's position in its batch, which consists of the operations that share an instance. A
	// negative position is unknown, and nil leaves all batches unordered.
	Pos []int64
	// Reads, if set, selects the graph of EPaxos Revisited (see dependencies_batches.go), and says which
	// operations only read. Within must then be the keys.
	Reads []bool
	// Gaps says that a replica numbers its instances consecutively, from 0. A number that is missing from the history
	// is then an instance that was not recorded, and is treated like an operation without hints.
	Gaps bool
}

// Dependencies is the order in which EPaxos executes (Moraru, Andersen and
// Kaminsky, 2013, section 4.3.1): strongly connected components of the
// dependency graph come in the order of their dependencies, and inside a
// component a lower sequence number comes first; equal ones stay unordered.
//
// An operation without hints may stand anywhere in the graph, and could join
// two components into one, whose members then go by sequence number. So where
// an operation may depend on one without hints, whatever comes after it must
// have a greater sequence number for the edge to stand: it then comes after it
// either way. An operation may depend on one without hints that was invoked
// before it returned, if among the instances that its dependencies reach there
// is one that no recorded operation has, or through its dependencies.
//
// Among completed operations, a pending one counts as one without hints (see
// dependencies_pending.go).
type Dependencies struct {
	h        DependencyHints
	replicas int
	comp     []int32
	open     []bool // by component
	few      int32  // see Dominance

	// A cell is the members of one component that are in one group. Only batches make a component span groups.
	cell []int32
	// A lane is the instances of one replica that one kind of operation can depend on. There is one for each
	// replica, and a second if some batch both reads and writes (see batches).
	lanes      int
	low, known []int64 // cell*lanes + lane: least instance of a member, greatest dependency

	// instances lists the operations of each instance, by Pos. The instances are sorted by replica and then by number.
	instances algo.Lists
	taken     [][]int64 // by replica: the numbers of its instances, ascending
	stages    stages

	batches *batches      // nil unless h.Reads is set
	also    *Dependencies // see Intersect
	pending *pendingGraph // nil unless a pending operation has hints
}

// NewDependencies builds the relation in O(n*replicas*log n). v gives the times.
func NewDependencies(v *history.View, h DependencyHints) *Dependencies {
	pending := newPendingGraph(v, h)
	if pending != nil {
		h.Has = slices.Clone(h.Has)
		for _, op := range pending.ops {
			h.Has[op] = false
		}
	}
	d := buildDependencies(v, h)
	d.pending = pending
	return d
}

// buildDependencies builds the relation as if all operations with hints had taken effect.
func buildDependencies(v *history.View, h DependencyHints) *Dependencies {
	d := &Dependencies{h: h}
	for i, has := range h.Has {
		if has {
			d.replicas = max(d.replicas, min(len(h.Known[i]), MaxReplicas), int(h.Replica[i])+1)
		}
	}
	d.findInstances()
	d.lanes = d.replicas
	if h.Reads != nil {
		d.batches = newBatches(d)
		if d.batches.mixed {
			d.lanes *= 2
		}
	}
	group, groups := d.numberGroups()
	succ := d.graph(group, groups)
	// These roots number the operations of a batch in the order of Pos, if they are not in one component.
	comp, count := algo.Components(succ, d.instances.All)
	d.comp = comp[:len(h.Has)]
	members := algo.Group(count, d.instances.All, func(op int32) int32 { return comp[op] })
	cells := d.numberCells(members.All, group, groups)
	d.summarizeCells(cells)
	d.stages = d.newStages(v, succ, members, cells)
	d.open = make([]bool, count)
	if open := d.directlyOpen(v); slices.Contains(open, true) {
		d.open = d.reach(succ, comp, count, open)
	}
	return d
}

// Intersect limits d to the pairs that other orders in the same way.
func (d *Dependencies) Intersect(other *Dependencies) { d.also = other }

// findInstances sets instances and taken.
func (d *Dependencies) findInstances() {
	h := &d.h
	led := algo.Group(d.replicas, algo.Identity(len(h.Has)), func(op int32) int32 {
		if !h.Has[op] {
			return -1
		}
		return h.Replica[op]
	})
	d.instances = algo.Lists{All: led.All, From: make([]int32, 1, len(led.All)+1)}
	d.taken = make([][]int64, d.replicas)
	for q := range led.Len() {
		ops := led.Of(q)
		SortBy(ops, h.Inst)
		d.taken[q] = make([]int64, 0, len(ops))
		for len(ops) > 0 {
			size := 1
			for size < len(ops) && h.Inst[ops[size]] == h.Inst[ops[0]] {
				size++
			}
			if size > 1 && h.Pos != nil {
				SortBy(ops[:size], h.Pos)
			}
			d.taken[q] = append(d.taken[q], h.Inst[ops[0]])
			ops = ops[size:]
			d.instances.From = append(d.instances.From, led.From[q+1]-int32(len(ops)))
		}
	}
}

// numberGroups returns the group of each operation, as a number below groups.
func (d *Dependencies) numberGroups() (group []int32, groups int) {
	group = make([]int32, len(d.h.Has))
	if together(d.h.Within) {
		return group, 1
	}
	numbers := map[int32]int32{}
	for i, within := range d.h.Within {
		group[i], _ = algo.Number(numbers, within)
	}
	return group, len(numbers)
}

// numberCells sets cell, and returns the number of cells. byComponent lists the operations that have hints, component
// by component.
func (d *Dependencies) numberCells(byComponent, group []int32, groups int) (cells int32) {
	d.cell = make([]int32, len(d.h.Has))
	previous := slices.Repeat([]int32{-1}, groups) // by group: its latest operation
	for _, op := range byComponent {
		if other := previous[group[op]]; other >= 0 && d.comp[other] == d.comp[op] {
			d.cell[op] = d.cell[other]
		} else {
			d.cell[op] = cells
			cells++
		}
		previous[group[op]] = op
	}
	return cells
}

// summarizeCells sets low and known.
func (d *Dependencies) summarizeCells(cells int32) {
	h := &d.h
	d.low = slices.Repeat([]int64{OutNever}, int(cells)*d.lanes)
	d.known = slices.Repeat([]int64{InNever}, int(cells)*d.lanes)
	for i, has := range h.Has {
		if !has {
			continue
		}
		low, known := d.row(d.low, int32(i)), d.row(d.known, int32(i))
		if lane := d.laneOf(i); lane >= 0 {
			low[lane] = min(low[lane], h.Inst[i])
		}
		for first := 0; first < d.lanesAwaited(i); first += d.replicas {
			for q, n := range h.Known[i][:min(len(h.Known[i]), d.replicas)] {
				known[first+q] = max(known[first+q], n)
			}
		}
	}
}

// laneOf returns the lane in which other operations find operation i, or -1 if none waits for it.
func (d *Dependencies) laneOf(i int) int {
	switch {
	case d.batches == nil || !d.batches.reads[i]:
		return int(d.h.Replica[i])
	case d.batches.readOnly[i]:
		return -1
	}
	return d.replicas + int(d.h.Replica[i])
}

// lanesAwaited returns in how many lanes, from the first on, operation i has dependencies. A read does not conflict
// with the reads in the second set of lanes.
func (d *Dependencies) lanesAwaited(i int) int {
	if d.batches != nil && d.batches.reads[i] {
		return d.replicas
	}
	return d.lanes
}

func (d *Dependencies) group(i int32) int32 {
	if d.h.Within == nil {
		return 0
	}
	return d.h.Within[i]
}

// graph returns the successors in the dependency graph. To have few edges, it has auxiliary nodes after those of the
// operations. The instances of one group and lane form a row. The k-th node of a row depends on node k-1, and on the
// operations of the k-th instance there. An operation then needs only one edge to each row.
func (d *Dependencies) graph(group []int32, groups int) algo.Lists {
	h, n := &d.h, int32(len(d.h.Has))
	members := algo.Group(groups*d.lanes, d.instances.All, func(op int32) int32 {
		if lane := d.laneOf(int(op)); lane >= 0 {
			return group[op]*int32(d.lanes) + int32(lane)
		}
		return -1
	})
	rows := make([]graphRow, members.Len())
	insts := make([]int64, 0, len(members.All)) // by auxiliary node
	for r := range rows {
		start := len(insts)
		for _, op := range members.Of(int32(r)) {
			if len(insts) == start || insts[len(insts)-1] != h.Inst[op] {
				insts = append(insts, h.Inst[op])
			}
		}
		rows[r] = graphRow{insts: insts[start:], first: n + int32(start)}
	}
	edges := len(insts) + len(members.All) // those of the auxiliary nodes
	for i, known := range h.Known {
		if h.Has[i] {
			edges += 1 + min(len(known), d.replicas)
			if d.lanesAwaited(i) > d.replicas {
				edges += min(len(known), d.replicas)
			}
		}
	}
	succ := make([]int32, 0, edges)
	from := make([]int32, 0, int(n)+len(insts)+1)
	for i, has := range h.Has {
		from = append(from, int32(len(succ)))
		if !has {
			continue
		}
		awaited := rows[int(group[i])*d.lanes:][:d.lanesAwaited(i)]
		for ; len(awaited) > 0; awaited = awaited[d.replicas:] {
			for q, known := range h.Known[i][:min(len(h.Known[i]), d.replicas)] {
				if k := awaited[q].countUpTo(known); k > 0 {
					succ = append(succ, awaited[q].first+int32(k)-1)
				}
			}
		}
		if d.batches != nil {
			succ = append(succ, d.batches.next[i]) // the ring keeps a batch in one component
		}
	}
	for r := range members.Len() {
		ops := members.Of(r)
		for k, op := range ops {
			if k == 0 || h.Inst[ops[k-1]] != h.Inst[op] {
				node := int32(len(from))
				from = append(from, int32(len(succ)))
				if k > 0 {
					succ = append(succ, node-1)
				}
			}
			succ = append(succ, op)
		}
	}
	return algo.Lists{All: succ, From: append(from, int32(len(succ)))}
}

// graphRow is the auxiliary nodes of one group and lane.
type graphRow struct {
	insts []int64 // the instance of each node, ascending
	first int32   // the node of insts[0]
	near  int     // the last result of countUpTo
}

// countUpTo returns how many of the row's instances are at most inst. Consecutive operations have nearly the same
// dependencies, so it walks a few steps from the last result before it searches.
func (r *graphRow) countUpTo(inst int64) int {
	k := r.near
	for range 8 {
		switch {
		case k < len(r.insts) && r.insts[k] <= inst:
			k++
		case k > 0 && r.insts[k-1] > inst:
			k--
		default:
			r.near = k
			return k
		}
	}
	r.near = algo.CountLess(r.insts, k, inst)
	if r.near < len(r.insts) && r.insts[r.near] == inst {
		r.near++
	}
	return r.near
}

// directlyOpen says which operations may depend on one without hints.
func (d *Dependencies) directlyOpen(v *history.View) []bool {
	if !d.h.Gaps && !slices.Contains(d.h.Has, false) {
		return nil
	}
	open := make([]bool, len(d.h.Has))
	// scope is the group in which an operation without hints matters. In a batch it can link any keys.
	scope := d.group
	if d.batches != nil {
		scope = func(int32) int32 { return 0 }
	}
	first := map[int32]int64{} // by scope: the first call of an operation without hints
	for i, has := range d.h.Has {
		if has {
			continue
		}
		call, ok := first[scope(int32(i))]
		if !ok || v.Call[i] < call {
			first[scope(int32(i))] = v.Call[i]
		}
	}
	if d.h.Gaps {
		d.openBeyondGaps(open)
	}
	if len(first) == 0 {
		return open
	}
	times := v.Clock()
	for i, has := range d.h.Has {
		call, some := first[scope(int32(i))]
		if !has || !some || !times.ByNode() && call > add(v.Ret[i], 2*times.MaxSkew()) {
			continue
		}
		// The unrecorded command may be in a recorded batch, where it adds conflicts and leaves no hole.
		open[i] = open[i] || d.batches != nil
		for q, known := range d.h.Known[i] {
			open[i] = open[i] || d.hole(q, known)
		}
	}
	return open
}

// openBeyondGaps marks the operations whose dependencies reach a gap in a replica's recorded instances. Those
// before the first recorded one are a gap too, since they may have been running when the history began.
func (d *Dependencies) openBeyondGaps(open []bool) {
	lastBeforeGap := slices.Repeat([]int64{-1}, d.replicas)
	for q, insts := range d.taken {
		for _, inst := range insts {
			if inst > lastBeforeGap[q]+1 {
				break
			}
			lastBeforeGap[q] = max(lastBeforeGap[q], inst)
		}
	}
	for i, known := range d.h.Known {
		for q, last := range known[:min(len(known), d.replicas)] {
			open[i] = open[i] || d.h.Has[i] && last > lastBeforeGap[q]
		}
	}
}

// hole reports whether some instance of replica q from 0 to known is no
// recorded operation's.
func (d *Dependencies) hole(q int, known int64) bool {
	if known < 0 {
		return false
	}
	if q >= len(d.taken) {
		return true
	}
	from, _ := slices.BinarySearch(d.taken[q], 0)
	to, same := slices.BinarySearch(d.taken[q], known)
	if same {
		to++
	}
	return uint64(to-from) < uint64(known)+1
}

// reach carries what is true of some operations to all components that depend
// on them. Components are numbered behind what they depend on.
func (d *Dependencies) reach(succ algo.Lists, comp []int32, count int, of []bool) []bool {
	out := make([]bool, count)
	for _, node := range algo.GroupIndexes(count, comp).All { // component by component
		c := comp[node]
		out[c] = out[c] || int(node) < len(of) && of[node]
		for _, s := range succ.Of(node) {
			out[c] = out[c] || out[comp[s]]
		}
	}
	return out
}

// Precedes implements Relation.
func (d *Dependencies) Precedes(a, b int32) bool {
	if d.pending.has(a) || d.pending.has(b) {
		return d.pending.precedes(a, b) && (d.also == nil || d.also.Precedes(a, b))
	}
	if !d.h.Has[a] || !d.h.Has[b] || d.group(a) != d.group(b) {
		return false
	}
	if d.orderedByPos(a, b) {
		return 0 <= d.h.Pos[a] && d.h.Pos[a] < d.h.Pos[b]
	}
	return d.precedesInGraph(a, b) && (d.also == nil || d.also.Precedes(a, b))
}

// orderedByPos reports whether a and b are in one batch, and batches have an order.
func (d *Dependencies) orderedByPos(a, b int32) bool {
	return d.h.Pos != nil && d.h.Inst[a] == d.h.Inst[b] && d.h.Replica[a] == d.h.Replica[b]
}

// precedesInGraph orders two operations of one group by their components, and within a component by seq.
func (d *Dependencies) precedesInGraph(a, b int32) bool {
	// In EPaxos Revisited a write need not depend on a read, even on one in a batch with writes. So the earlier of
	// two reads may run on a replica that already has a write which the other's replica still lacks.
	if d.h.Reads != nil && d.h.Reads[a] && d.h.Reads[b] {
		return false
	}
	if d.comp[a] == d.comp[b] {
		return d.h.Seq[a] < d.h.Seq[b]
	}
	// Components are numbered after those that they depend on, which settles half of all pairs.
	if d.comp[a] > d.comp[b] {
		return false
	}
	return d.depends(a, b) >= 0 && (!d.open[d.comp[a]] || d.h.Seq[a] < d.h.Seq[b])
}

// depends returns a lane through which the component of b depends on that of
// a, or -1.
func (d *Dependencies) depends(a, b int32) int {
	return firstKnownLane(d.row(d.low, a), d.row(d.known, b))
}

// firstKnownLane returns the first lane whose instance in low is among the dependencies known, or -1.
func firstKnownLane(low, known []int64) int {
	for q := range low {
		if low[q] != OutNever && low[q] <= known[q] {
			return q
		}
	}
	return -1
}

func (d *Dependencies) row(of []int64, op int32) []int64 {
	at := int(d.cell[op]) * d.lanes
	return of[at : at+d.lanes]
}

// Why implements Relation.
func (d *Dependencies) Why(a, b int32) string {
	if d.pending.has(a) || d.pending.has(b) {
		return d.pending.all.Why(a, b)
	}
	h := &d.h
	if d.orderedByPos(a, b) {
		return fmt.Sprintf("one batch, pos %d < %d", h.Pos[a], h.Pos[b])
	}
	if d.comp[a] == d.comp[b] {
		return fmt.Sprintf("each depends on the other, seq %d < %d", h.Seq[a], h.Seq[b])
	}
	q := h.Replica[a]
	if int(q) < len(h.Known[b]) && h.Inst[a] <= h.Known[b][q] {
		return fmt.Sprintf("direct dependency: instance %d of replica %d <= deps[%d] %d", h.Inst[a], q, q, h.Known[b][q])
	}
	r := d.depends(a, b)
	return fmt.Sprintf("the later operation's component depends on instance %d of replica %d, which is in the earlier one's component",
		d.row(d.low, a)[r], r%d.replicas)
}

// Index implements Indexed.
func (d *Dependencies) Index(list []int32) func(x, floor int32) int32 {
	if d.pending != nil {
		return d.indexWithPending(list)
	}
	return d.indexCompleted(list)
}

// indexCompleted is Index for the pairs without a pending operation.
func (d *Dependencies) indexCompleted(list []int32) func(x, floor int32) int32 {
	byDependencies := d.indexByDependencies(list)
	if d.h.Pos == nil && d.batches == nil {
		return byDependencies
	}
	// Members of one batch precede each other without a dependency. So do those of a component whose cycle runs
	// through other keys. Both are looked up separately.
	batchOf := func(op int32) [2]int64 { return [2]int64{int64(d.h.Replica[op]), d.h.Inst[op]} }
	cellOf := func(op int32) [2]int64 { return [2]int64{-1, int64(d.cell[op])} }
	members := map[[2]int64][]int32{} // positions in list
	for m, op := range list {
		if !d.h.Has[op] {
			continue
		}
		members[batchOf(op)] = append(members[batchOf(op)], int32(m))
		if d.batches != nil && d.batches.shared {
			members[cellOf(op)] = append(members[cellOf(op)], int32(m))
		}
	}
	return func(x, floor int32) int32 {
		last := byDependencies(x, floor)
		if !d.h.Has[x] {
			return last
		}
		for _, at := range [2][]int32{members[batchOf(x)], members[cellOf(x)]} {
			for k := len(at) - 1; k >= 0 && at[k] > last && at[k] >= floor; k-- {
				if op := list[at[k]]; op != x && d.Precedes(op, x) {
					last = at[k]
				}
			}
		}
		return last
	}
}

// indexByDependencies finds the predecessors that x's cell depends on. A stretch of the list on which no cell has an
// instance that x's cell depends on is passed at once.
func (d *Dependencies) indexByDependencies(list []int32) func(x, floor int32) int32 {
	low := func(m, q int) int64 {
		if !d.h.Has[list[m]] {
			return OutNever
		}
		return d.row(d.low, list[m])[q]
	}
	ends := newSuffixes(len(list), d.lanes, low)
	var t *minTree
	return func(x, floor int32) int32 {
		if !d.h.Has[x] {
			return -1
		}
		known, end := d.row(d.known, x), max(floor, 0)
		for q, least := range ends.least {
			if beyond := add(known[q], 1); end < ends.n && least[end] < beyond {
				end = int32(algo.CountLess(least, int(end)+1, beyond))
			}
		}
		exact := func(m int32) bool { return list[m] != x && d.Precedes(list[m], x) }
		if end-floor <= cmp.Or(d.few, 64) {
			return lastOf(floor, end, exact)
		}
		if t == nil {
			t = newMinTree(len(list), d.lanes, low)
		}
		return t.last(floor, end, func(least []int64) bool { return firstKnownLane(least, known) >= 0 }, exact)
	}
}
