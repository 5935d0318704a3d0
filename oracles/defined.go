package oracles

import (
	"errors"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/oracles/rule"
)

// domain says whether one part of an oracle is defined on a pair. True: what was
// recorded decides the pair, either way. Unknown: it lacks something that the part
// needs. False: the part is not about such a pair, whatever was recorded.
type domain func(a, b int32) rule.Tri

// needing is the domain of a part that is about the pairs of first and second, and
// needs something of each.
func needing(first, second, hasFirst, hasSecond order.Filter) domain {
	return func(a, b int32) rule.Tri {
		switch {
		case !first(a) || !second(b):
			return rule.False
		case hasFirst(a) && hasSecond(b):
			return rule.True
		}
		return rule.Unknown
	}
}

func always(int32) bool { return true }

// errDecided ends a walk over pairs.
var errDecided = errors.New("a pair is decided")

// sayDefined sets r.Defined from the domains of an oracle's parts: it is undefined if
// no part decides a pair and some part would have liked to. Where pairs are sampled,
// the operations with hints get a sample of their own, as they may be few.
func sayDefined(v *history.View, r *order.Rules, allKeys bool, parts ...domain) {
	asked, unknown := false, false
	look := func(i, j int32) error {
		for _, part := range parts {
			t := max(part(i, j), part(j, i))
			if asked, unknown = true, unknown || t == rule.Unknown; t == rule.True {
				return errDecided
			}
		}
		return nil
	}
	all := groups(v, allKeys)
	whole, decided := eachPair(all, look)
	for _, name := range v.Hints.Names() {
		if whole || decided != nil {
			break
		}
		hinted := make([][]int32, len(all))
		for g, ops := range all {
			hinted[g] = slices.DeleteFunc(slices.Clone(ops), func(x int32) bool { return !v.Hints[name].Has(x) })
		}
		if pairsOf(hinted) < pairsOf(all) {
			_, decided = eachPair(hinted, look)
		}
	}
	if asked {
		r.Defined = new(decided != nil || !unknown)
	}
}

// domains are those of the parts that can convict, or of the soft ones if there are
// no others. The parts were applied to v without an error.
func (d *document) domains(v *history.View) []domain {
	bySoft := map[bool][]domain{}
	if o := d.orderBy; o != nil {
		p := newPlaces(o, v)
		bySoft[o.soft] = append(bySoft[o.soft], needing(p.about, p.about, p.has, p.has))
	}
	for _, p := range d.rules {
		bySoft[p.soft] = append(bySoft[p.soft], p.domain(v))
	}
	if hard := append(bySoft[false], d.factDomains(v)...); hard != nil {
		return hard
	}
	return bySoft[true]
}

func (d *document) factDomains(v *history.View) (parts []domain) {
	write := func(i int32) bool { return !v.Read[i] && !v.Info[i] }
	writeToRead := func(ofWrite, ofRead string) domain {
		return needing(write, func(i int32) bool { return v.Read[i] }, hasInt(v, ofWrite), hasInt(v, ofRead))
	}
	if d.deps != nil {
		parts = append(parts, d.deps.domain(v))
	}
	if d.unique != nil {
		has := func(i int32) bool {
			return !slices.ContainsFunc(d.unique, func(p part) bool { return !v.Hints[p.name].Has(i) })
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

func hasInt(v *history.View, name string) order.Filter {
	column := v.Hints[name]
	return func(i int32) bool { _, ok := column.Int(i); return ok }
}

// domain tells a rule that is false for what was recorded from one that is false for
// the kind of pair, by evaluating it again without all that can be missing.
func (p *pairRule) domain(v *history.View) domain {
	bare := *v
	bare.Hints, bare.In, bare.Out = nil, nil, nil
	bare.Info, bare.NodeName = slices.Repeat([]bool{true}, v.N), make([]string, len(v.NodeName))
	recorded, _ := p.rule.Bind(v)
	blind, err := p.rule.Bind(&bare)
	if err != nil { // a hint guarded arithmetic
		return recorded.Eval
	}
	return func(a, b int32) rule.Tri {
		t := recorded.Eval(a, b)
		if t == rule.False && blind.Eval(a, b) == rule.Unknown {
			return rule.True
		}
		return t
	}
}

func (d *depsNames) domain(v *history.View) domain {
	replica, inst, seq := hasInt(v, d.replica), hasInt(v, d.inst), hasInt(v, d.seq)
	has := func(i int32) bool {
		_, knows := v.Hints[d.deps].List(i)
		return knows && replica(i) && inst(i) && seq(i)
	}
	return needing(always, always, has, has)
}

// defined is sayDefined for an oracle whose only hard order is the dependency graph.
func (d *depsNames) defined(v *history.View, r *order.Rules) error {
	sayDefined(v, r, false, d.domain(v))
	return nil
}
