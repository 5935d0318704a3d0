package levels

// This file turns the promises of reads into hard order and a validity. The level max-staleness gives all reads the same
// promise, and a level per operation gives each its own.

import (
	"fmt"
	"math"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
)

// The session guarantees that a promise may have. Each is also the Name of the clock that applies it.
const (
	MonotonicReads = "monotonic-reads"
	ReadYourWrites = "read-your-writes"
)

// GuaranteeOf returns the guarantee that a source of hard order applies for a promise, or "".
func GuaranteeOf(s order.Source) string {
	clock, isClock := s.Relation.(*order.Clock)
	if isClock && !s.Hint && s.Name == order.SessionName && (clock.Name == MonotonicReads || clock.Name == ReadYourWrites) {
		return clock.Name
	}
	return ""
}

// promises says what a level promises each read. At most one field is set.
type promises struct {
	common   *spec.ReadPromise
	classify classifier
}

// noPromise puts nothing before a read.
var noPromise = spec.ReadPromise{Bound: history.Lag{Time: -1, Versions: -1}}

// in returns a function that gives the promise of an operation of v, which may be noPromise.
func (p promises) in(v *history.View) func(x int32) spec.ReadPromise {
	var entitled func(int32) Entitlement
	if p.classify != nil && v.Read != nil {
		entitled = p.classify(v)
	}
	return func(x int32) spec.ReadPromise {
		switch {
		case v.Read == nil || !v.Read[x]:
		case p.common != nil:
			return *p.common
		case entitled != nil:
			if promise, hasPromise := entitled(x).Promised(); hasPromise {
				return promise
			}
		}
		return noPromise
	}
}

// A promisePart reports whether a promise has one of its four parts.
type promisePart func(spec.ReadPromise) bool

func boundsTime(p spec.ReadPromise) bool     { return p.Bound.Time >= 0 }
func boundsVersions(p spec.ReadPromise) bool { return p.Bound.Versions >= 0 }
func followsReads(p spec.ReadPromise) bool   { return p.MonotonicReads }
func followsWrites(p spec.ReadPromise) bool  { return p.ReadYourWrites }

// readsWith selects the reads whose promises have the part.
func (p promises) readsWith(v *history.View, has promisePart) order.Filter {
	promiseOf := p.in(v)
	return func(x int32) bool { return has(promiseOf(x)) }
}

// include reports whether the common promise has the part, or else that of some read of v.
func (p promises) include(v *history.View, has promisePart) bool {
	if p.common != nil {
		return has(*p.common)
	}
	return p.classify != nil && slices.ContainsFunc(v.Positions(), p.readsWith(v, has))
}

// PromiseOf implements the method of consistency.Level.
func (l Level) PromiseOf(v *history.View, x int32) (spec.ReadPromise, bool) {
	promise := l.promises.in(v)(x)
	return promise, promise != noPromise
}

// PromisesSessions reports whether some read of v is promised a session guarantee together with its bound.
func (l Level) PromisesSessions(v *history.View) bool {
	return l.promises.include(v, followsReads) || l.promises.include(v, followsWrites)
}

// withPromises adds the hard order of p to l. A bound in versions is no order; see countingMisses.
func (l Level) withPromises(p promises) Level {
	rest := l.Order
	l.promises = p
	l.Order = func(v *history.View, r *order.Rules) error {
		if err := rest(v, r); err != nil {
			return err
		}
		return p.orderToReads(v, r)
	}
	return l.withConflicts(rest, p.orderToReads)
}

// orderToReads puts before each read the overdue writes, and the operations of its session that it is promised to
// follow.
func (p promises) orderToReads(v *history.View, r *order.Rules) error {
	if p.include(v, boundsTime) {
		if err := addRealTime(v, r, p.overdueWrites(v)); err != nil {
			return err
		}
	}
	if p.include(v, followsWrites) {
		addHardOrder(r, guaranteeOrder(v, ReadYourWrites, writes(v), p.readsWith(v, followsWrites)))
	}
	if p.include(v, followsReads) {
		addHardOrder(r, guaranteeOrder(v, MonotonicReads, reads(v), p.readsWith(v, followsReads)))
	}
	return nil
}

// WithoutGuarantees implements the method of consistency.Level.
func (l Level) WithoutGuarantees(guarantees []string, isFreed func(index int32) bool) Level {
	if l.promises.common == nil && l.promises.classify == nil {
		return l
	}
	weaken := func(whole orderFunc) orderFunc {
		return func(v *history.View, r *order.Rules) error {
			err := whole(v, r)
			for _, source := range r.Hard {
				if !slices.Contains(guarantees, GuaranteeOf(source)) {
					continue
				}
				for x, index := range v.Ops {
					if isFreed(index) {
						source.Relation.(*order.Clock).In[x] = order.InNever
					}
				}
			}
			return err
		}
	}
	l.Order = weaken(l.Order)
	if l.toReads != nil {
		l.toReads = weaken(l.toReads)
	}
	if l.BindsConflicts {
		return l.bindingConflicts()
	}
	return l
}

// overdueWrites is real time from a write to the reads of its key that were called more than their bound after it
// returned.
func (p promises) overdueWrites(v *history.View) order.Span {
	promiseOf := p.in(v)
	early := func(x int32) (int64, bool) {
		bound := int64(promiseOf(x).Bound.Time)
		if bound < 0 {
			return 0, false
		}
		// In this history, a return precedes a call at the same instant. But a lag of exactly the bound is allowed.
		if v.Ties == history.TiesPrecede && v.Order == history.ByTime && bound < math.MaxInt64 {
			bound++
		}
		return bound, true
	}
	return order.Span{From: v.MakesVersion, To: p.readsWith(v, boundsTime), Early: early, Within: v.Key, PerKey: true}
}

// guaranteeOrder returns the order of each session on each key, from some operations to others.
func guaranteeOrder(v *history.View, name string, from, to order.Filter) order.Source {
	source := sessionPairs(v, from, to, true /* perKey */)
	source.Relation.(*order.Clock).Name = name
	return source
}

// countingMisses returns l with the rule that a read is illegal if it misses more writes than its promise allows.
// KRealTimeReads is the name of that rule in the literature.
func (l Level) countingMisses() Level {
	l.countsVersions = true
	l.Validity = staleBy{promises: &l.promises}.validity("KRealTimeReads")
	return l
}

// RefuseOwnValidity returns an error if l is a level per operation that a user has given a validity, although its
// promises need theirs.
func (l Level) RefuseOwnValidity(v *history.View) error {
	hasOwn := l.Entitled != nil && l.Validity.Over != nil && !l.countsVersions && !l.BindsConflicts
	if hasOwn && (l.promises.include(v, boundsVersions) || l.hasConflicts(v)) {
		return fmt.Errorf("level %s cannot have a Validity of its own, because its bounds on staleness need one", l.Name)
	}
	return nil
}
