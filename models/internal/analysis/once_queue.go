package analysis

import (
	"cmp"
	"slices"
	"sort"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/models/internal/decode"
)

// passage is one element's way through a queue: the operation that put it in
// and the one that took it out, at a position within what that one took.
type passage struct {
	value    history.Value
	in, out  int
	position int // noIndex if it is not known which copy stood there

	// isCopy says that the value was enqueued several times. Then only bounds are known: the element went in between
	// the call of in and the return of inBy, and came out between the call of outFrom and the return of out. Otherwise
	// inBy is in, and outFrom is out.
	isCopy        bool
	inBy, outFrom int
}

// passages lists the elements that went in and came out once. If once is true, no element may come out twice, so
// the copies of a value can be told apart by their order, and are listed too.
func passages(b *object[decode.ElementIn, dequeued], f *flow, t *removals, once bool) (all []passage) {
	exits := map[history.Value][]passage{}
	for _, i := range b.ops {
		for k, v := range b.Ops[i].Out.elems {
			switch ins := f.in.by[v]; {
			case len(ins) == 1 && len(f.out.by[v]) == 1 && b.Ops[ins[0]].Outcome != history.Fail:
				all = append(all, passage{value: v, in: ins[0], inBy: ins[0], out: i, outFrom: i, position: k})
			case len(ins) > 1:
				exits[v] = append(exits[v], passage{value: v, out: i, position: k})
			}
		}
	}
	for k := 0; len(exits) > 0 && k < len(f.out.values); k++ {
		copies := exits[f.out.values[k]]
		ins := without(b, history.Fail, f.in.by[f.out.values[k]])
		if len(copies) > 0 && len(copies) <= len(ins) && (once || len(ins) == 1) {
			all = append(all, copyPassages(b, ins, copies, t.mayBeTakenUnseen(len(ins)))...)
		}
	}
	return all
}

// ordered reports whether a precedes b, which are operations of the passages x and y. A bound of a copy stands for
// other operations too, so the order within its process proves nothing, and only the times count.
func (w when) ordered(a, b int, x, y passage) bool {
	return w.precedes(a, b) && (!x.isCopy && !y.isCopy || w.ReturnTime(a) < w.CallTime(b)-w.MaxSkew())
}

// overtakers are passages in the order of the calls of their enqueues, each with the
// first take to return of it and those after it.
type overtakers struct {
	when when
	all  []passage
}

func newOvertakers(w when, all []passage) overtakers {
	algo.SortFunc(all, func(x, y passage) int { return w.ByCall(x.in, y.in) })
	for k := len(all) - 2; k >= 0; k-- {
		if w.ReturnTime(all[k+1].out) < w.ReturnTime(all[k].out) {
			all[k].out = all[k+1].out
		}
	}
	return overtakers{w, all}
}

// first returns the first take of an element that was enqueued after all of ins, or
// nobody. In a queue that keeps its order, theirs were gone by then.
func (o overtakers) first(ins []int) int {
	last := o.when.ReturnTime(slices.MaxFunc(ins, o.when.ByReturn))
	k := sort.Search(len(o.all), func(k int) bool {
		return o.when.Before(last, o.when.CallTime(o.all[k].in)) && o.when.CallTime(o.all[k].in) > last
	})
	if k < len(o.all) {
		return o.all[k].out
	}
	return noIndex
}

// queueReordered finds elements that overtook an earlier one.
func queueReordered(b *object[decode.ElementIn, dequeued], all []passage, bad bool) {
	algo.SortStableFunc(all, func(x, y passage) int {
		return cmp.Compare(b.when.ReturnTime(x.inBy), b.when.ReturnTime(y.inBy))
	})
	groups := decode.GroupsOf(b.when.Clock, all, func(p passage) [2]int {
		return [2]int{b.when.Group(p.inBy), b.when.Group(p.outFrom)}
	})
	// latest[g][n] is the one of the first n of group g that came out last.
	latest := make([][]passage, len(groups))
	for g, group := range groups {
		latest[g] = make([]passage, len(group)+1)
		for n, p := range group {
			latest[g][n+1] = p
			if n > 0 && b.when.CallTime(latest[g][n].outFrom) > b.when.CallTime(p.outFrom) {
				latest[g][n+1] = latest[g][n]
			}
		}
	}
	for _, p := range all {
		for g, group := range groups {
			n := sort.Search(len(group), func(i int) bool { return !b.when.ReturnedBefore(group[i].inBy, p.in) })
			earlier := latest[g][n]
			if n > 0 && b.when.ordered(earlier.inBy, p.in, earlier, p) &&
				b.when.ordered(p.out, earlier.outFrom, p, earlier) {
				overtook(b, p, earlier, bad)
				break
			}
		}
	}
	withinDrains(b, all, bad)
}

// withinDrains compares what one drain or batch took, in its order.
func withinDrains(b *object[decode.ElementIn, dequeued], all []passage, bad bool) {
	byDrain := map[int][]passage{}
	for _, p := range all {
		if p.position != noIndex {
			byDrain[p.out] = append(byDrain[p.out], p)
		}
	}
	for _, i := range b.ops {
		list := byDrain[i]
		if len(list) < 2 || b.h.Out(i).Kind() == history.KindSet {
			continue
		}
		algo.SortFunc(list, func(x, y passage) int { return cmp.Compare(x.position, y.position) })
		var firsts firstReturns // of those further back, the ones that went in first, tagged with their index
		for k, p := range slices.Backward(list) {
			for _, t := range firsts {
				if first := list[t.tag]; b.when.ordered(first.inBy, p.in, first, p) {
					overtook(b, p, first, bad)
					break
				}
			}
			firsts = firsts.with(b.when, p.inBy, k)
		}
	}
}

func overtook(b *object[decode.ElementIn, dequeued], p, earlier passage, bad bool) {
	b.report(bad, "reordered", []int{p.out, earlier.outFrom, p.in, earlier.inBy},
		"%s dequeued %s before %s dequeued %s, which had been enqueued first (%s, then %s)%s",
		b.h.Where(p.out), p.value.Label(), b.h.Where(earlier.outFrom), earlier.value.Label(),
		b.h.Where(earlier.inBy), b.h.Where(p.in),
		decode.Unless(!p.isCopy && !earlier.isCopy, "; equal elements are matched in the order in which they went in"))
}
