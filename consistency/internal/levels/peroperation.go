package levels

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
)

// Entitlement is what one operation is promised; see PerOperation. The zero
// value is linearizable, spec.Entitlement describes the fields.
type Entitlement = spec.Entitlement

// PerOperation implements consistency.PerOperation.
func PerOperation(name string, of func(v *history.View, i int32) Entitlement) Level {
	return Level{
		Name: name, Local: true, Entitled: of,
		Doc:      "A single order of all operations. Each operation's class says whether real time and session order constrain it.",
		Source:   "linearizable, sequential and bounded-staleness:t, each for its own operations",
		WhyLocal: "the remaining real-time order is an interval order; if session order adds to it, the history is not split",
		Order:    func(v *history.View, r *order.Rules) error { return orderEntitled(v, r, of) },
	}
}

func orderEntitled(v *history.View, r *order.Rules, of func(v *history.View, i int32) Entitlement) error {
	list, early := make([]Entitlement, v.N), false
	for i := range list {
		list[i] = of(v, int32(i))
		early = early || list[i].Early > 0
	}
	if early && v.Read == nil {
		return spec.ErrCannotTell
	}
	timed := func(i int32) bool { return !list[i].Untimed }
	span := order.Span{From: timed, To: timed}
	if early {
		span.Early = func(i int32) (int64, bool) {
			t, ok := list[i].EarlyRead(v.Read[i])
			if !ok {
				return 0, false
			}
			return int64(t), true
		}
	}
	addHardOrder(r, order.Session(v, func(i int32) bool { return !list[i].Sessionless }, false))
	addHardOrder(r, order.RealTime(v, span)...)
	return nil
}

// NeedsTimes reports whether a level has a bound in time for some operation of
// v.
func (l Level) NeedsTimes(v *history.View) bool {
	return l.timed || l.Entitled != nil && slices.ContainsFunc(v.Positions(), func(i int32) bool { return l.Entitled(v, i).Early > 0 })
}
