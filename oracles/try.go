package oracles

// This file applies the rules of an oracle one at a time. The command uses that to show the author of an oracle what
// each rule does to a history: how many operations have its hints, and what it orders.

import (
	"cmp"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/oracles/rule"
)

// Use is what one rule of an oracle makes of a history.
type Use struct {
	Rule   string       // its name, as in PlanLine
	Hinted int          // how many operations have the rule's hints
	Rules  *order.Rules // its order and its findings
}

// Try applies each rule of o to v by itself. An oracle that is not from Load counts as one rule, and an operation then
// counts as hinted if it has any of the oracle's hints.
func Try(o order.Oracle, v *history.View) (uses []Use, err error) {
	// try appends the Use of an oracle with one rule. After an error, it applies no further rule.
	try := func(name string, alone order.Oracle, hasHints func(v *history.View) order.Filter) {
		use := Use{Rule: name, Rules: order.NewRules(v)}
		addOrder := alone.Order
		// Count inside Order, since Apply passes it a View in which pending reads are marked as reads too.
		alone.Order = func(v *history.View, r *order.Rules) error {
			if err := addOrder(v, r); err != nil {
				return err
			}
			use.Hinted = len(slices.DeleteFunc(slices.Clone(v.Positions()), hasHints(v).Not()))
			return nil
		}
		if err == nil {
			err = alone.Apply(use.Rules)
		}
		uses = append(uses, use)
	}
	// The Text of an oracle is its YAML source, or only its name if it is written in Go.
	d, notYAML := parse(o.Name, []byte(o.Text))
	if notYAML != nil {
		try(o.Name, o, func(v *history.View) order.Filter {
			return func(i int32) bool {
				return o.Hints == nil || slices.ContainsFunc(o.Hints, func(name string) bool {
					return v.Hints[name].Has(i)
				})
			}
		})
		return uses, err
	}
	for _, single := range d.singleRules() {
		o.Order = single.order
		try(single.plan()[0].Rule, o, single.hinted)
	}
	return uses, err
}

// singleRules returns a document for each rule of d, in the order of its plan.
func (d *document) singleRules() (each []*document) {
	add := func(present bool, single document) {
		if !present {
			return
		}
		// These settings apply to all rules: whether keys are ordered together, and how the store numbers its writes.
		single.declared = d.declared
		single.allKeys = d.allKeys
		single.shardHints = d.shardHints
		single.design = d.design
		single.writeNumbers = cmp.Or(d.orderBy, d.writeNumbers)
		each = append(each, &single)
	}
	add(d.orderBy != nil, document{orderBy: d.orderBy})
	add(d.deps != nil, document{deps: d.deps})
	for _, p := range d.rules {
		add(true, document{rules: []*pairRule{p}})
	}
	// except names the operations to which unique does not apply.
	add(d.unique != nil, document{unique: d.unique, except: d.except})
	add(d.readsFrom != nil, document{readsFrom: d.readsFrom})
	add(d.staleness != nil, document{staleness: d.staleness})
	return each
}

// hinted selects the operations that have the hints of d. d must have a single rule, which was applied to v without an
// error.
func (d *document) hinted(recorded *history.View) order.Filter {
	if d.rules != nil {
		bound, _ := d.rules[0].rule.Bind(recorded)
		// an operation must have all hints that the rule reads of a, or all that it reads of b
		return bound.Hinted()
	}
	v, _ := d.readHints(recorded)
	if d.orderBy != nil || d.deps != nil || d.unique != nil {
		// A rule's domain is True for a pair that has its hints. These rules need the same of both operations.
		domain := d.domains(v, recorded)[0]
		return func(i int32) bool { return domain(i, i) == rule.True }
	}
	// readsFrom and staleness each name one hint for writes and one for reads.
	statement := d.statementsOfFacts()[0]
	writeHas := hasInt(v, statement.WriteHints[0])
	readHas := hasInt(v, statement.ReadHints[0])
	return func(i int32) bool { return v.Read[i] && readHas(i) || !v.Read[i] && writeHas(i) }
}
