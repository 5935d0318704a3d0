package oracles

// This file applies the parts of an oracle to a history. Most built-in oracles are documents too, written in Go.

import (
	"cmp"
	"slices"
	"sync"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
	"pinyon/oracles/rule"
)

// order is the Order function of the oracle: it adds the relations and findings of all parts to r.
func (d *document) order(v *history.View, r *order.Rules) error {
	v = d.withoutMarkers(v, r)
	d = d.withStarts(v, r)
	if d.design.hasOneLog {
		return d.addParts(v, r)
	}
	return order.ByRecordedKeys(d.addParts)(v, r)
}

// addParts is order for a View that has the keys which the store numbers.
func (d *document) addParts(recorded *history.View, r *order.Rules) error {
	if recorded.Read == nil && d.asksReads() {
		return rule.ErrCannotTell
	}
	if err := cmp.Or(d.checkGTIDs(recorded), d.checkHints(recorded, r)); err != nil {
		return err
	}
	v, ranked := d.readHints(recorded)
	d.noteUnreadHints(recorded, v, r)
	if d.design.queuesWaiters {
		v = withIncidentalWaits(v, cmp.Or(d.orderBy, d.writeNumbers))
	}
	n := &numberedView{
		View:     v,
		design:   d.design,
		scope:    d.scopeIn(v, r),
		ranked:   ranked,
		except:   d.except,
		effects:  sync.OnceValue(func() *writeEffects { return effectsOfWrites(v) }),
		realTime: sync.OnceValue(func() *order.Clock { return realTimeOf(v) }),
	}
	byHints := d.sort(n, r)
	// Under counts_changes, every rule takes a write that may be idle for a read. Any other design says only what the
	// numbers of order_by mean.
	seen := n.View
	if d.design.putsCount && (d.deps != nil || d.rules != nil || d.staleness != nil) {
		seen = n.withIdleWritesAsReads()
	}
	if d.deps != nil {
		if err := d.deps.order(d.label("deps"), d.allKeys)(seen, r); err != nil {
			return err
		}
	}
	forRules := *seen
	forRules.Hints = recorded.Hints
	for _, p := range d.rules {
		relations, err := p.relations(&forRules, n.scope, r)
		if err != nil {
			return err
		}
		add := r.AddHard
		if p.soft {
			add = r.AddSoft
		}
		for _, rel := range relations {
			add(cmp.Or(p.name, d.label(p.place)), rel)
		}
	}
	if d.unique != nil {
		compared := *n
		compared.View = d.withRecordedStrings(n.View, recorded)
		d.findDuplicates(compared.forUnique(), r, n.scope)
	}
	if d.readsFrom != nil {
		if err := d.readsFrom.apply(n, byHints, r); err != nil {
			return err
		}
	}
	if d.staleness != nil {
		bound := *d.staleness
		bound.hasNoDistance = slices.Contains(ranked, bound.write) || !d.counts(bound.write)
		if err := bound.apply(seen, n.scope, r); err != nil {
			return err
		}
	}
	if d.staleness == nil { // a bound that no read comes near orders nothing, and yet has been tested
		noteIfUnordered(v, n.scope, r)
	}
	if !d.inGo {
		sayDefined(v, r, n.scope, d.domains(v, recorded)...)
	}
	return nil
}

// asksReads reports whether a part of d other than its rules depends on what a read is.
func (d *document) asksReads() bool {
	return d.orderBy != nil && d.orderBy.asksReads() || d.unique != nil || d.readsFrom != nil ||
		d.design.hasIdleWrites() || d.design.deletes == deletesRestart || d.design.deletes == deletesZero ||
		d.design.serialOrder == serialDiffers
}

// sort finds the writes of n that may be idle, and adds the order of order_by to r. It returns the clock that places
// the reads among the writes, or nil if d has no order_by.
func (d *document) sort(n *numberedView, r *order.Rules) *order.Clock {
	var p *places
	var c *order.Clock
	var bounds []bound
	if d.orderBy != nil {
		p = newPlaces(d.orderBy, n.View)
		c = p.clock(r)
		if d.design.deletes == deletesZero {
			sayDefined(n.View, r, n.scope, needing(p.about, p.about, p.has, p.has)) // the zeros are hints too
			n.View = d.keyNumbersIn(n.View, n.effects()).withoutZeros()
			p = newPlaces(d.orderBy, n.View)
			c = p.clock(order.NewRules(n.View)) // no notice is to call these hints missing
		}
		if d.design.idleWrites == idleUnseen {
			n.dropRewrites(c)
		}
		bounds = n.takeOutBounds(c, p)
	}
	switch {
	case !d.design.hasIdleWrites():
	case d.writeNumbers != nil && !d.sortsBy(d.changes):
		counted := newPlaces(d.writeNumbers, n.View).clock(order.NewRules(n.View))
		n.findIdleWrites(n.comparableByKey(n.View, counted.In), d.isUnique(d.writeNumbers))
	case d.hasHardOrderBy():
		n.findIdleWrites(n.comparableByKey(n.View, c.In), d.isUnique(d.orderBy))
	default: // nothing tells which write came before another
		n.findIdleWrites(slices.Repeat([]int64{order.InNever}, n.N), false)
	}
	n.markUnnumberedWrites(c, r)
	if d.orderBy == nil {
		return nil
	}
	if d.inGo {
		c.Name = d.orderBy.write[0].name
	}
	if d.statesOwnPositions() {
		d.findSharedPositions(n, p, c, r)
	}
	if d.design.serialOrder == serialDiffers {
		n.restoreBounds(c, bounds)
		n.addVersionOrder(d.label("order_by"), c, r)
		return nil
	}
	if d.design.deletes == deletesRestart {
		n.omitForRestarts(r)
	}
	if !d.orderBy.soft && d.whyNoGaps() == "" {
		n.addLog(p, c, d.isUnique(d.orderBy), r)
	}
	withReads := c
	// The measurement of staleness follows the first clock, so the one that has the reads comes first.
	if d.placesReadsByName() && n.Hints[d.readsFrom.read] != nil {
		withReads = d.readsFrom.placeReads(n, d.isUnique(d.orderBy), r)
		if !d.allKeys { // then it has all that the other has, and one clock is faster than two
			r.Hard = append(r.Hard, order.Source{Name: d.label("order_by"), Relation: withReads}.SeenBy(n.isPlainRead))
			return withReads
		}
		r.Hard = append(r.Hard, order.Source{Name: readsFromRule, Relation: withReads}.SeenBy(n.isPlainRead))
	}
	if !d.orderBy.soft {
		// An order.Numbering has one sequence for all keys, or one for each. A shard's is at least one for each.
		n.weaken(c, p, d.allKeys && n.shard == nil, d.isUnique(d.orderBy), r)
	}
	n.restoreBounds(c, bounds)
	c.Within = n.limit(n.View, c.Within)
	if d.orderBy.soft {
		r.AddSoft(d.label("order_by"), c)
		return withReads
	}
	source := n.sourceOf(d.label("order_by"), c)
	if d.design.reads == readsExact {
		source.Positions = n.exactPositions(p, c)
	}
	if d.hasStarts {
		source.Starts = n.startsOf(p, c, r)
	}
	r.Hard = append(r.Hard, source)
	return withReads
}

func (d *document) hasHardOrderBy() bool { return d.orderBy != nil && !d.orderBy.soft }

// sortsBy reports whether a hard order_by sorts all writes by just this hint.
func (d *document) sortsBy(hint string) bool {
	return d.hasHardOrderBy() && d.orderBy.only == nil && slices.Equal(partNames(d.orderBy.write), []string{hint})
}

// isUnique reports whether d gives no two writes the same place in the order o.
func (d *document) isUnique(o *orderBy) bool {
	if d.design.hasBatches {
		return false
	}
	isInPlace := func(hint part) bool { return slices.Contains(partNames(o.write), hint.name) }
	return d.unique != nil && algo.All(d.unique, isInPlace) || o == d.orderBy && d.statesOwnPositions()
}

// label returns the name of a part in explanations. The only part that orders operations needs none.
func (d *document) label(name string) string {
	parts := len(d.rules) + algo.OneIf(d.orderBy != nil) + algo.OneIf(d.deps != nil)
	if parts > 1 {
		return name
	}
	return ""
}
