package page

import (
	"context"
	"slices"

	"pinyon/consistency/anomaly"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
)

// hardOrder returns the order that the level and the oracles demand.
func hardOrder(in *report.Input) []order.Source {
	// An oracle adds nothing if it fails, as it may on keys that were not checked.
	levelOrder, hints, _ := in.CheckedLevel.OrderWith(in.Subject.View, in.CheckedOracles)
	return append(levelOrder, hints.Hard...)
}

// writers returns, for each operation, the only one that can have produced the value
// it saw, or -1. It returns nil for models without such values.
func writers(s *spec.Subject) []int32 {
	v := s.View
	m := s.Machine(context.Background(), v, false)
	sees, makes, opaque := valueUses(m, v)
	if sees == nil {
		return nil
	}
	const several = -1
	writer := slices.Repeat([]int32{-1}, v.N)
	for key, ops := range v.Keys() {
		if slices.ContainsFunc(ops, opaque) {
			continue
		}
		by := map[int32]int32{-1: several}
		if t := spec.CapabilitiesOf(m).Tokens; t != nil {
			by[t.Held(m.Init(int32(key)))] = several
		}
		for _, x := range ops {
			if _, twice := by[makes(x)]; twice {
				by[makes(x)] = several
			} else {
				by[makes(x)] = x
			}
		}
		for _, x := range ops {
			if w, ok := by[sees(x)]; ok && w != x {
				writer[x] = w
			}
		}
	}
	return writer
}

// valueUses tells which value an operation saw and which it produced (-1: none), and
// whether it may have produced one without saying which.
func valueUses(m spec.Machine, v *history.View) (sees, makes func(int32) int32, opaque func(int32) bool) {
	can := spec.CapabilitiesOf(m)
	if t := can.Tokens; t != nil && v.Read != nil {
		_, leaves := spec.TokenColumns(t, v)
		return t.Demand, func(x int32) int32 { return leaves[x] },
			func(x int32) bool { return leaves[x] < 0 && !v.Read[x] && (v.Idle == nil || !v.Idle[x]) }
	}
	c := can.Containers
	if c == nil {
		return nil, nil, nil
	}
	a := c.Accesses()
	value := func(adds bool) func(int32) int32 {
		return func(x int32) int32 {
			if adds != (a.Kind[x] == spec.AccessAdd) {
				return -1
			}
			return a.Value[x]
		}
	}
	return value(false), value(true), func(x int32) bool { return a.Kind[x] == spec.AccessOther }
}

func (r *run) writerOf(x int32) int32 {
	if int(x) < len(r.writer) {
		return r.writer[x]
	}
	return -1
}

// reach is how many operations of its key or process are asked for an edge.
const reach = 96

// edges links each operation in the page to its nearest neighbours by every source
// of order. at gives their positions in ops.
func (b builder) edges(ops []int32, at drawnIndex) (list []opEdge) {
	ops = slices.DeleteFunc(slices.Clone(ops), func(x int32) bool { return int(x) >= b.v.N })
	sources := head(b.hard, b.limits.Rows/2)
	list = make([]opEdge, 0, len(ops)*min(4, 1+2*len(sources)))
	for _, x := range ops {
		if from := at.of(b.writerOf(x)); from >= 0 {
			list = append(list, opEdge{From: from, To: at[x], Source: anomaly.Value})
		}
	}
	// seen has the edges of each kind of source, of which there may be several, as their two ends in one number.
	seen := map[anomaly.Source]map[int64]bool{}
	for _, s := range sources {
		source, group := sourceOf(s), b.v.Key
		if source == anomaly.Session {
			group = b.v.Process
		}
		if seen[source] == nil {
			seen[source] = make(map[int64]bool, 2*len(ops))
		}
		known := seen[source]
		add := func(x, y int32) {
			if ends := int64(x)<<32 | int64(y); x >= 0 && y >= 0 && !known[ends] {
				known[ends] = true
				why := b.limits.Short(b.why(s, x, y))
				list = append(list, opEdge{From: at[x], To: at[y], Source: source, Why: why})
			}
		}
		peers, done := map[int32][]int32{}, map[int32]int{}
		for _, x := range ops {
			peers[group[x]] = append(peers[group[x]], x)
		}
		for _, x := range ops {
			find := neighbours
			if source == anomaly.RealTime || source == anomaly.Session {
				find = neighboursByCall
			}
			before, after := find(s.Relation, x, around(peers[group[x]], done[group[x]], reach))
			done[group[x]]++
			add(before, x)
			add(x, after)
		}
	}
	return list
}

// neighbours returns a last operation before x and a first one after it, or -1.
func neighbours(s order.Relation, x int32, among []int32) (before, after int32) {
	before, after = -1, -1
	for _, y := range among {
		switch {
		case y == x:
		case s.Precedes(y, x) && (before < 0 || !s.Precedes(y, before)):
			before = y
		case s.Precedes(x, y) && (after < 0 || s.Precedes(y, after)):
			after = y
		}
	}
	return before, after
}

// neighboursByCall is neighbours for a relation that agrees with the order of calls, in which among is sorted. It
// can stop at the nearest one on each side.
func neighboursByCall(s order.Relation, x int32, among []int32) (before, after int32) {
	before, after = -1, -1
	at := slices.Index(among, x)
	for i := at - 1; i >= 0 && before < 0; i-- {
		if s.Precedes(among[i], x) {
			before = among[i]
		}
	}
	for i := at + 1; i < len(among) && after < 0; i++ {
		if s.Precedes(x, among[i]) {
			after = among[i]
		}
	}
	return before, after
}

func sourceOf(s order.Source) anomaly.Source {
	if s.Hint {
		return anomaly.Hinted
	}
	return anomaly.Source(s.Name) // real time, a session, or a level's own rule
}

// why returns the detail that the script puts into its sentence about an edge (see reasonOf in pane.js). For real
// time, that is the gap between the two operations, or "" if there is none. A session needs no detail. Otherwise it is
// the source's own reason.
func (r *run) why(s order.Source, x, y int32) string {
	if sourceOf(s) == anomaly.Session {
		return ""
	}
	if sourceOf(s) != anomaly.RealTime {
		return s.Why(x, y)
	}
	if gap := r.v.Invoke[y] - r.v.Return[x]; r.clock.Timed && gap > 0 {
		return anomaly.Duration(gap)
	}
	return ""
}
