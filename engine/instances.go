package engine

import (
	"sort"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// instances is what a search knows of single writes where values repeat: which
// operations may have read from which update, under one interval order (rules 5
// and 6 of Search go by it instead of by values). An operation x may have read
// from an update w of its value unless w was invoked only after x returned, or
// another update came wholly between the two.
type instances struct {
	*pins
	in, out  []int64
	optional []bool
	sources  algo.Lists // by operation that must find a value: answered updates that it may have read from
	readers  algo.Lists // by answered update: the operations that may have read from it
	start    []int32    // operations that may have read the initial value
	lost     algo.Lists // by cell: updates without an answer that write it, by call
	avail    []int32    // by operation: sources that are not placed
	left     []int32    // by update: readers that are not placed
	may      []int32    // by cell: operations without an answer, not placed, that want it
	shy      *shyReads  // reads that say only which value they did not find
	hopeless int32      // the first to return of the answered operations that can have read from nothing; -1: none
}

// maxSources bounds the lists, for each operation on average.
const maxSources = 64

// newInstances returns nil where the order is not one interval order, where
// there are several objects, where the answer of an update was not recorded (it
// may have changed nothing), or where the lists would be long.
func newInstances(p *pins, v *history.View, g *order.Graph, state []int32) *instances {
	if p == nil || len(state) != 1 || !p.exact[0] {
		return nil
	}
	for x := range int32(v.N) {
		if !v.Read[x] && !g.Optional[x] && p.want[x] >= 0 && p.demand[x] < 0 {
			return nil
		}
	}
	initial := p.cell(0, p.tokens.Held(state[0]))
	in, out, ok := g.Interval()
	if !ok {
		in, out, ok = order.Intervals(&order.Rules{View: v, Hard: g.Sources})
	}
	if !ok {
		return nil
	}
	n := v.N
	k := &instances{pins: p, in: in, out: out, optional: g.Optional,
		avail: make([]int32, n), left: make([]int32, n), may: make([]int32, len(p.needs)), hopeless: -1}
	if !k.link(v, initial) {
		return nil
	}
	return k
}

// shyReads are the answered reads that say only which value they did not find,
// by the earliest call of an update of that value that may be current when they
// take effect. Those for which there is none are reads of no value and stand in
// no list.
type shyReads struct {
	unknown bool      // some do not even say which
	place   []int32   // by operation: its place in that order, from 1; 0: none; nil: there are none
	since   []int64   // in that order
	left    algo.Sums // in that order: 1 for those that are not placed
}

// addShy fills shy. overwritten tells, for an operation, since when an update
// must have been called not to be overwritten before it, and whether the initial
// value may be there.
func (k *instances) addShy(v *history.View, byCell *algo.Lists, initial int32, overwritten func(x int32) (since int64, atStart bool)) {
	k.shy = &shyReads{}
	var found []int32
	var from []int64
	for x := range int32(v.N) {
		if !v.Read[x] || !k.tokens.Observes(x) {
			continue
		}
		if from == nil {
			from = make([]int64, v.N)
		}
		c := int32(-1)
		if k.avoider != nil {
			if t := k.avoider.Avoid(x); t >= 0 {
				c = k.known(0, t)
				if c < 0 {
					continue // nobody writes it, and it is not there at first
				}
			}
		}
		if c < 0 {
			k.shy.unknown = true
			return
		}
		since, atStart := overwritten(x)
		from[x] = order.OutNever
		if atStart && c == initial {
			from[x] = order.InNever
		}
		for _, list := range [][]int32{byCell.Of(c), k.lost.Of(c)} {
			for _, w := range list {
				if k.in[w] <= k.out[x] && k.out[w] >= since {
					from[x] = min(from[x], k.in[w])
					break // the rest was called later
				}
			}
		}
		if from[x] < order.OutNever {
			found = append(found, x)
		}
	}
	if len(found) == 0 {
		return
	}
	order.SortBy(found, from)
	k.shy.place, k.shy.left = make([]int32, v.N), make(algo.Sums, len(found))
	for i, x := range found {
		k.shy.place[x] = int32(i + 1)
		k.shy.since = append(k.shy.since, from[x])
		k.shy.add(x, 1)
	}
}

func (s *shyReads) add(x, n int32) {
	if s.place != nil && s.place[x] > 0 {
		s.left.Add(int(s.place[x])-1, n)
	}
}

// before counts those not placed for which an update called up to t may be the
// one whose value they did not find.
func (s *shyReads) before(t int64) int32 {
	return s.left.Below(sort.Search(len(s.since), func(i int) bool { return s.since[i] > t }))
}

// link fills the lists. initial is the cell that is held at first.
func (k *instances) link(v *history.View, initial int32) bool {
	updates := make([]int32, 0, v.N) // answered
	var lost []int32
	for x := range int32(v.N) {
		switch {
		case k.write[x] < 0:
		case k.optional[x]:
			lost = append(lost, x)
		default:
			updates = append(updates, x)
		}
		if k.optional[x] && k.want[x] >= 0 && (v.Idle == nil || !v.Idle[x]) {
			k.may[k.want[x]]++
		}
	}
	byCell := k.byCell(updates)
	k.lost = k.byCell(lost)
	order.SortBy(updates, k.out)
	outs, latest := make([]int64, len(updates)), make([]int64, len(updates)) // greatest in among the first so many to return
	most := int64(order.InNever)
	for i, x := range updates {
		most = max(most, k.in[x])
		outs[i], latest[i] = k.out[x], most
	}
	over := 0
	overwritten := func(x int32) (since int64, atStart bool) {
		if over = algo.CountLess(outs, over, k.in[x]); over > 0 {
			return latest[over-1], false
		}
		return order.InNever, true
	}
	k.addShy(v, &byCell, initial, overwritten)
	longest := k.longest(&byCell)
	k.sources = algo.Lists{All: make([]int32, 0, v.N), From: make([]int32, v.N+1)}
	for x := range int32(v.N) {
		k.sources.From[x+1] = int32(len(k.sources.All))
		c := k.demand[x]
		if c < 0 {
			continue
		}
		since, atStart := overwritten(x)
		if atStart = atStart && c == initial; atStart {
			k.start = append(k.start, x)
		}
		k.sources.All = k.candidates(k.sources.All, x, byCell.Of(c), longest, since)
		k.sources.From[x+1] = int32(len(k.sources.All))
		for _, w := range k.sources.Of(x) {
			k.left[w]++
		}
		k.avail[x] = int32(len(k.sources.Of(x)))
		if len(k.sources.All) > maxSources*v.N+100_000 {
			return false
		}
		if k.avail[x] == 0 && !atStart && !k.mayBeLost(x, nil) {
			if k.hopeless < 0 || v.Ret[x] < v.Ret[k.hopeless] {
				k.hopeless = int32(x)
			}
		}
	}
	k.turnRound()
	return true
}

// byCell lists updates by the cell that they write, each list by call.
func (k *instances) byCell(updates []int32) algo.Lists {
	order.SortBy(updates, k.in)
	return algo.Group(len(k.needs), updates, func(x int32) int32 { return k.write[x] })
}

// turnRound fills readers from sources.
func (k *instances) turnRound() {
	readers := algo.NewBuilder(len(k.left))
	for _, w := range k.sources.All {
		readers.Count(w)
	}
	readers.Allocate()
	for x := range k.sources.Len() {
		for _, w := range k.sources.Of(x) {
			readers.Add(w, x)
		}
	}
	k.readers = readers.Lists()
}

// longest is, by update, the greatest out among those of its cell that were
// called no later.
func (k *instances) longest(byCell *algo.Lists) []int64 {
	most := make([]int64, len(k.out))
	for c := range int32(len(k.needs)) {
		latest := int64(order.InNever)
		for _, w := range byCell.Of(c) {
			latest = max(latest, k.out[w])
			most[w] = latest
		}
	}
	return most
}

// candidates adds to found the updates of a cell that x may have read from.
func (k *instances) candidates(found []int32, x int32, list []int32, longest []int64, since int64) []int32 {
	end := sort.Search(len(list), func(i int) bool { return k.in[list[i]] > k.out[x] })
	for i := end - 1; i >= 0 && longest[list[i]] >= since; i-- {
		if w := list[i]; w != x && k.out[w] >= since {
			found = append(found, w)
		}
	}
	return found
}

// mayBeLost reports whether an update without an answer that is not placed may
// give x its value.
func (k *instances) mayBeLost(x int32, placed []bool) bool {
	for _, y := range k.lost.Of(k.demand[x]) {
		if k.in[y] > k.out[x] {
			break
		}
		if y != x && (placed == nil || !placed[y]) {
			return true
		}
	}
	return false
}

// move tells that x was placed (n = -1) or taken back (n = 1).
func (k *instances) move(x, n int32) {
	for _, w := range k.sources.Of(x) {
		k.left[w] += n
	}
	for _, r := range k.readers.Of(x) {
		k.avail[r] += n
	}
	if k.optional[x] && k.want[x] >= 0 {
		k.may[k.want[x]] += n
	}
	k.shy.add(x, n)
}

// overwrites reports whether placing x, an update, takes away for good what an
// answered operation that is not placed must find: it can have read from the
// current update only (-1: the start).
func (k *instances) overwrites(x, current int32, placed []bool) bool {
	waiting := k.start
	if current >= 0 {
		waiting = k.readers.Of(current)
	}
	for _, r := range waiting {
		if r != x && !placed[r] && k.avail[r] == 0 && !k.mayBeLost(r, placed) {
			return true
		}
	}
	return false
}

// blind reports whether x is an answered update that finds no value.
func (k *instances) blind(x int32) bool {
	return !k.optional[x] && k.write[x] >= 0 && k.want[x] < 0
}

// dead reports whether nothing that is not placed can read from x, a blind
// update, or need it to take another value away.
func (k *instances) dead(x int32) bool {
	if k.shy.unknown && !k.silent[0] {
		return false
	}
	return k.left[x] == 0 && k.may[k.write[x]] == 0 && k.shy.before(k.out[x]) == 0
}
