package oracles

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/oracles/rule"
)

// Use is what one rule of an oracle makes of a history.
type Use struct {
	Rule   string       // as in PlanLine
	Hinted int          // the operations that have the rule's hints
	Rules  *order.Rules // its order and its findings

	_ struct{}
}

// Try applies each rule of o to v by itself. An oracle that is not from Load counts
// as one rule, whose hints an operation has if it has any.
func Try(o order.Oracle, v *history.View) (uses []Use, err error) {
	use := func(name string, alone order.Oracle, has func(v *history.View) order.Filter) {
		u, apply := Use{Rule: name, Rules: order.NewRules(v)}, alone.Order
		alone.Order = func(v *history.View, r *order.Rules) error { // this View has the reads that an oracle sees
			if err := apply(v, r); err != nil {
				return err
			}
			u.Hinted = len(slices.DeleteFunc(slices.Clone(v.Positions()), has(v).Not()))
			return nil
		}
		if err == nil {
			err = alone.Apply(u.Rules)
		}
		uses = append(uses, u)
	}
	d, notYAML := parse(o.Name, []byte(o.Text))
	if notYAML != nil {
		use(o.Name, o, func(v *history.View) order.Filter {
			return func(i int32) bool {
				return o.Hints == nil || slices.ContainsFunc(o.Hints, func(name string) bool { return v.Hints[name].Has(i) })
			}
		})
		return uses, err
	}
	for _, one := range d.apart() {
		o.Order = one.order
		use(one.plan()[0].Rule, o, one.hinted)
	}
	return uses, err
}

// apart returns a document for each rule of d, in the order of its plan.
func (d *document) apart() (each []*document) {
	add := func(present bool, one document) {
		if one.allKeys, one.changes = d.allKeys, d.changes; present {
			each = append(each, &one)
		}
	}
	add(d.orderBy != nil, document{orderBy: d.orderBy})
	add(d.deps != nil, document{deps: d.deps})
	for _, p := range d.rules {
		add(true, document{rules: []*pairRule{p}})
	}
	add(d.unique != nil, document{unique: d.unique, except: d.except})
	add(d.readsFrom != nil, document{readsFrom: d.readsFrom})
	add(d.staleness != nil, document{staleness: d.staleness})
	return each
}

// hinted selects the operations that have the hints of a document with one rule, which
// was applied to v without an error.
func (d *document) hinted(v *history.View) order.Filter {
	if d.rules != nil {
		b, _ := d.rules[0].rule.Bind(v)
		return b.Hinted()
	}
	if d.orderBy != nil || d.deps != nil || d.unique != nil {
		defined := d.domains(v)[0]
		return func(i int32) bool { return defined(i, i) == rule.True }
	}
	var write, read order.Filter
	if f := d.readsFrom; f != nil {
		write, read = hasInt(v, f.write), hasInt(v, f.read)
	} else {
		write, read = hasInt(v, d.staleness.write), hasInt(v, d.staleness.read)
	}
	return func(i int32) bool { return v.Read[i] && read(i) || !v.Read[i] && write(i) }
}
