package levels

import (
	"cmp"
	"math"
	"slices"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// The orders of the levels. Reads and writes are as in spec: a read is
// read-only by input and output; everything else is a write, an operation
// without an answer too.

func reads(v *history.View) order.Filter  { return func(i int32) bool { return v.Read[i] } }
func writes(v *history.View) order.Filter { return func(i int32) bool { return !v.Read[i] } }

// addRealTime adds real time over each span. It refuses a model that cannot tell reads
// from writes.
func addRealTime(v *history.View, r *order.Rules, spans ...order.Span) error {
	if v.Read == nil {
		return spec.ErrCannotTell
	}
	for _, span := range spans {
		addHardOrder(r, order.RealTime(v, span)...)
	}
	return nil
}

// inSessionsAndTime is addRealTime for a level that keeps every session.
func inSessionsAndTime(v *history.View, r *order.Rules, spans ...order.Span) error {
	addHardOrder(r, order.Session(v, nil, false))
	return addRealTime(v, r, spans...)
}

// readsEarlier moves the calls of reads back by t; see order.Span.
func readsEarlier(v *history.View, t time.Duration) func(i int32) (int64, bool) {
	return func(i int32) (int64, bool) {
		if v.Read[i] {
			return int64(t), true
		}
		return 0, false
	}
}

func addHardOrder(r *order.Rules, sources ...order.Source) { r.Hard = append(r.Hard, sources...) }

func orderSessionAndRealTime(v *history.View, r *order.Rules) error {
	addHardOrder(r, order.Session(v, nil, false))
	addHardOrder(r, order.RealTime(v, order.Span{})...)
	return nil
}

func orderSession(v *history.View, r *order.Rules) error {
	addHardOrder(r, order.Session(v, nil, false))
	return nil
}

func orderSessionPerKey(v *history.View, r *order.Rules) error {
	addHardOrder(r, order.Session(v, nil, true))
	return nil
}

func orderUpdates(v *history.View, r *order.Rules) error {
	return inSessionsAndTime(v, r, order.Span{To: writes(v)})
}

func orderWrites(v *history.View, r *order.Rules) error {
	return inSessionsAndTime(v, r, order.Span{From: writes(v), To: writes(v)})
}

func orderRegular(v *history.View, r *order.Rules) error {
	if len(v.KeyName) == 1 && v.Rewrite == nil { // every read could miss every write: one clock says it all
		return inSessionsAndTime(v, r, order.Span{From: writes(v)})
	}
	return cmp.Or(orderWrites(v, r), orderCompletedWrites(v, r))
}

// orderCompletedWrites puts a write before the reads of its key that were called after it returned.
func orderCompletedWrites(v *history.View, r *order.Rules) error {
	return addRealTime(v, r, order.Span{From: v.MakesVersion, To: reads(v), Within: v.Key})
}

// orderEarlyReads moves the calls of reads back by t. Reads leave their
// session: one that is ordered early may come before what its process did.
func orderEarlyReads(t time.Duration) func(v *history.View, r *order.Rules) error {
	return func(v *history.View, r *order.Rules) error {
		if v.Read == nil {
			return spec.ErrCannotTell
		}
		addHardOrder(r, order.Session(v, writes(v), false))
		return addRealTime(v, r, order.Span{Early: readsEarlier(v, t)})
	}
}

// SortedBySession lists the operations so that those of one session come in
// its order.
func SortedBySession(v *history.View, session *order.Clock) []int32 {
	if inSessionOrder(v, session) {
		return v.Positions()
	}
	ops := algo.Identity(v.N)
	rank := algo.Map(ops, func(x int32) int64 { return rankOf(session, x) })
	order.SortBy(ops, rank)
	return ops
}

// inSessionOrder reports whether the positions are such a list already.
func inSessionOrder(v *history.View, session *order.Clock) bool {
	last := slices.Repeat([]int64{math.MinInt64}, len(v.ProcessName))
	for x, p := range v.Process {
		rank := rankOf(session, int32(x))
		if rank < last[p] {
			return false
		}
		last[p] = rank
	}
	return true
}

// rankOf is an operation's place in its session: In where it has one, else
// Out; those without either are in no session.
func rankOf(session *order.Clock, x int32) int64 {
	if session.In[x] != order.InNever {
		return session.In[x]
	}
	return session.Out[x]
}

// Edge returns the first source that orders a before b.
func Edge(sources []order.Source, a, b int32) (*order.Source, bool) {
	for i := range sources {
		if sources[i].Precedes(a, b) {
			return &sources[i], true
		}
	}
	return nil, false
}
