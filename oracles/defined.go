package oracles

// This file finds out whether an oracle had anything to work with. If a history lacks the hints that an oracle needs,
// the oracle orders nothing, and the check passes without having tested it. Such a pass is reported as vacuous. The
// oracle tells the check by setting Rules.Defined.
//
// It is not enough to ask whether the oracle ordered some pair, because it may have all its hints and rightly order
// none. So each part of an oracle has a domain, which says whether the recorded hints decide a pair, one way or the
// other.

import (
	"errors"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
	"pinyon/oracles/rule"
)

// domain says whether one part of an oracle is defined on the pair of operations a and b. It returns True if what was
// recorded decides whether a precedes b, and Unknown if something that the part needs is missing. It returns False if
// the part is not about such a pair, whatever was recorded, as a rule for a write and a read is not about two reads.
type domain func(a, b int32) rule.Tri

// needing returns the domain of a part that is about the pairs in which a passes isFirst and b passes isSecond. The
// part needs a to pass hasFirst, and b to pass hasSecond.
func needing(isFirst, isSecond, hasFirst, hasSecond order.Filter) domain {
	return func(a, b int32) rule.Tri {
		switch {
		case !isFirst(a) || !isSecond(b):
			return rule.False
		case hasFirst(a) && hasSecond(b):
			return rule.True
		}
		return rule.Unknown
	}
}

// always is the filter that every operation passes.
func always(int32) bool { return true }

// errDecided stops eachPair at the first pair that a part decides. It is no real error.
var errDecided = errors.New("a pair is decided")

// sayDefined sets r.Defined from the domains of an oracle's parts. It is false if no part decides any pair, and
// some part lacked a hint for one. It stays nil if there are no pairs. s says which operations the oracle compares.
func sayDefined(v *history.View, r *order.Rules, s scope, parts ...domain) {
	var anyPair, lackedHint bool
	look := func(a, b int32) error {
		for _, part := range parts {
			anyPair = true
			switch min(s.sameShard(a, b), max(part(a, b), part(b, a))) {
			case rule.True:
				return errDecided
			case rule.Unknown:
				lackedHint = true
			}
		}
		return nil
	}
	all := orderedGroups(v, s.allKeys) // the operations of each key, or all together
	// eachPair calls look for the pairs within each group, and returns the error at which it stopped.
	sawAllPairs, decided := eachPair(all, look)
	// If there are too many pairs, eachPair takes a sample. That may miss the operations with hints, if they are few,
	// so take another sample among those that have each hint.
	for _, name := range v.Hints.Names() {
		if sawAllPairs || decided != nil {
			break
		}
		hinted := algo.Map(all, func(ops []int32) []int32 { return algo.Filter(ops, v.Hints[name].Has) })
		// pairsOf counts the pairs
		if pairsOf(hinted) < pairsOf(all) {
			_, decided = eachPair(hinted, look)
		}
	}
	if anyPair {
		r.Defined = new(decided != nil || !lackedHint || len(r.Findings) > 0)
	}
}

// domains returns the domains of the parts of d that can cause a violation, or those of its soft parts if it has no
// others. The parts must have been applied to v without an error. v is what readHints made of recorded.
func (d *document) domains(v, recorded *history.View) []domain {
	bySoft := map[bool][]domain{}
	if o := d.orderBy; o != nil {
		// p.about selects the operations that order_by sorts, and p.has those that have its hints.
		p := newPlaces(o, v)
		bySoft[o.soft] = append(bySoft[o.soft], needing(p.about, p.about, p.has, p.has))
	}
	for _, p := range d.rules {
		bySoft[p.soft] = append(bySoft[p.soft], p.domain(recorded))
	}
	if hard := append(bySoft[false], d.factDomains(v, recorded)...); hard != nil {
		return hard
	}
	return bySoft[true]
}

// factDomains returns the domains of the parts deps, unique, readsFrom and staleness, which are always hard.
func (d *document) factDomains(v, recorded *history.View) (parts []domain) {
	write := func(i int32) bool { return !v.Read[i] && !v.Info[i] } // a completed one
	writeToRead := func(ofWrite, ofRead string) domain {
		return needing(write, func(i int32) bool { return v.Read[i] }, hasInt(v, ofWrite), hasInt(v, ofRead))
	}
	if d.deps != nil {
		parts = append(parts, d.deps.domain(v))
	}
	if d.unique != nil {
		names := partNames(d.unique)
		compared := d.withRecordedStrings(v, recorded)
		has := func(i int32) bool {
			_, ok := d.identity(compared, i, names)
			return ok
		}
		parts = append(parts, needing(write, write, has, has))
	}
	if f := d.readsFrom; f != nil {
		parts = append(parts, writeToRead(f.write, f.read))
	}
	if s := d.staleness; s != nil {
		parts = append(parts, writeToRead(s.write, s.read))
	}
	return parts
}

// hasInt selects the operations that have the named hint, as an integer.
func hasInt(v *history.View, name string) order.Filter {
	column := v.Hints[name]
	return func(i int32) bool { _, ok := column.Int(i); return ok }
}

// domain returns the domain of a rule. A rule may be false because of the recorded hints, which decides the pair, or
// false for that kind of pair whatever the hints. To tell these apart, it is evaluated again on a copy of the history
// without anything that can be missing: hints, values, returns and nodes. In the second case it is still false there.
func (p *pairRule) domain(v *history.View) domain {
	stripped := *v
	stripped.Hints = nil
	// the recorded inputs
	stripped.In = nil
	stripped.Out = nil
	// a pending operation has no return
	stripped.Info = slices.Repeat([]bool{true}, v.N)
	stripped.NodeName = make([]string, len(v.NodeName))
	// Bind prepares the condition for a history, and Eval then evaluates it on a pair.
	onRecorded, _ := p.rule.Bind(v)
	onStripped, err := p.rule.Bind(&stripped)
	if err != nil { // a condition on a hint was what kept some arithmetic from failing
		return onRecorded.Eval
	}
	return func(a, b int32) rule.Tri {
		t := onRecorded.Eval(a, b)
		if t == rule.False && onStripped.Eval(a, b) == rule.Unknown {
			return rule.True
		}
		return t
	}
}

// domain returns the domain of a dependency graph. d has the names of its four hints: the replica and the instance that
// identify a command, its sequence number, and its dependencies. Both operations need all four.
func (d *depsNames) domain(v *history.View) domain {
	replica := hasInt(v, d.replica)
	inst := hasInt(v, d.inst)
	seq := hasInt(v, d.seq)
	has := func(i int32) bool {
		_, knows := v.Hints[d.deps].List(i)
		return knows && replica(i) && inst(i) && seq(i)
	}
	return needing(always, always, has, has)
}

// defined sets r.Defined for a built-in oracle whose only hard order is the dependency graph.
func (d *depsNames) defined(v *history.View, r *order.Rules) error {
	sayDefined(v, r, scope{allKeys: false}, d.domain(v))
	return nil
}
