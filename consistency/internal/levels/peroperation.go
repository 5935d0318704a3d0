package levels

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
)

// Entitlement is what one operation is promised; see PerOperation. The zero
// value is linearizable, spec.Entitlement describes the fields.
type Entitlement = spec.Entitlement

// PerOperation implements consistency.PerOperation.
func PerOperation(name string, of func(v *history.View, i int32) Entitlement) Level {
	return perOperation(name, of, func(v *history.View) func(int32) Entitlement {
		return func(i int32) Entitlement { return of(v, i) }
	})
}

// A classifier prepares to tell the entitlements of many operations of v. A level file remembers its conditions only for
// the latest View, so keys that are checked in parallel must not ask it about one operation at a time.
type classifier func(v *history.View) func(i int32) Entitlement

// perOperation takes the same entitlements in both forms.
func perOperation(name string, of func(v *history.View, i int32) Entitlement, classify classifier) Level {
	return Level{
		Name: name, Local: true, Entitled: of,
		Doc:      "A single order of all operations. Each operation's class says whether real time and session order constrain it.",
		Source:   "linearizable, sequential, bounded-staleness:t and max-staleness, each for its own operations",
		WhyLocal: "the remaining real-time order is an interval order; if session order adds to it, the history is not split",
		Order:    func(v *history.View, r *order.Rules) error { return orderEntitled(v, r, classify(v)) },
	}.withPromises(promises{classify: classify})
}

// LookupEntitlement implements consistency.LookupEntitlement.
func LookupEntitlement(name string) (e Entitlement, err error) {
	switch base, rest, _ := strings.Cut(name, ":"); {
	case name == "linearizable":
	case name == "serializable":
		e.Untimed = true
	case base == "bounded-staleness":
		var p params
		p, err = parseParams(rest)
		err = cmp.Or(err, p.only(false, true)) // no bound in versions, and one in time
		e.Early = p.t
	case base == maxStalenessName:
		var promise spec.ReadPromise
		promise, err = parsePromise(rest)
		e = promise.Entitlement()
	default:
		return e, fmt.Errorf("the level of a class must be linearizable, serializable, bounded-staleness:t=DURATION "+
			"or max-staleness:BOUND, got %s", name)
	}
	if err != nil {
		return Entitlement{}, fmt.Errorf("level %s: %w", name, err)
	}
	return e, nil
}

// orderEntitled is the order of a level per operation, apart from that of its promises.
func orderEntitled(v *history.View, r *order.Rules, of func(i int32) Entitlement) error {
	list, early := make([]Entitlement, v.N), false
	for i := range list {
		list[i] = of(int32(i))
		early = early || list[i].Early > 0
		switch promise, hasPromise := list[i].Promised(); {
		case (hasPromise || early) && v.Read == nil:
			return spec.ErrCannotTell
		case hasPromise && list[i] != promise.Entitlement():
			return errors.New("an entitlement to max-staleness cannot also be Early, Untimed or Sessionless")
		}
	}
	isPromisedRead := func(i int32) bool {
		_, hasPromise := list[i].Promised()
		return hasPromise && v.Read[i]
	}
	timed := func(i int32) bool { return !list[i].Untimed }
	span := order.Span{From: timed, To: func(i int32) bool { return timed(i) && !isPromisedRead(i) }}
	if early {
		span.Early = func(i int32) (int64, bool) {
			t, ok := list[i].EarlyRead(v.Read[i])
			if !ok {
				return 0, false
			}
			return int64(t), true
		}
	}
	addHardOrder(r, order.Session(v, func(i int32) bool { return !list[i].Sessionless && !isPromisedRead(i) }, false))
	addHardOrder(r, order.RealTime(v, span)...)
	return nil
}

// NeedsTimes reports whether a level has a bound in time for some operation of
// v.
func (l Level) NeedsTimes(v *history.View) bool {
	if l.promises.include(v, boundsTime) {
		return true
	}
	return l.timed || l.Entitled != nil && slices.ContainsFunc(v.Positions(), func(i int32) bool { return l.Entitled(v, i).Early > 0 })
}
