package consistency

import (
	"cmp"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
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
	if len(v.KeyName) == 1 { // every read is one of the same key: one clock says it all
		return inSessionsAndTime(v, r, order.Span{From: writes(v)})
	}
	return cmp.Or(orderWrites(v, r), addRealTime(v, r, order.Span{From: writes(v), To: reads(v), Within: v.Key}))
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
