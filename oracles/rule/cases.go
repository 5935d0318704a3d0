package rule

// This file splits a rule at || into cases. A rule is True exactly where one of its cases is, so the cases can be
// applied like separate rules, each by sorting. The cases are the terms of the disjunctive normal form, except that a
// part about only one operation stays whole. De Morgan's laws and the distributive law hold in Kleene's logic too.
//
// It also finds the cases that never apply to a history, as a misspelled name of an operation makes them.

import (
	"cmp"
	"fmt"
	"go/token"
	"slices"

	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// maxCases bounds the cases of a rule, whose number can grow exponentially with its length.
const maxCases = 32

// cases returns the cases of r if all of them come apart, and otherwise just r.
func (r *Rule) cases() []*Rule {
	cases := r.allCases()
	if slices.ContainsFunc(cases, func(c *Rule) bool { _, ok := c.shape(); return !ok }) {
		return []*Rule{r}
	}
	return cases
}

// allCases returns the cases of r, or just r if it cannot be split.
func (r *Rule) allCases() []*Rule {
	// Of the quantifiers, only some distributes over ||.
	if slices.ContainsFunc(r.quants, func(q quantifier) bool { return q.mode != forSome }) {
		return []*Rule{r}
	}
	terms := r.root.terms(true)
	if terms == nil {
		return []*Rule{r}
	}
	return algo.Map(terms, func(term *cond) *Rule {
		c := *r
		c.root = term
		return &c
	})
}

// terms returns conjunctions of which some is True exactly where c is True, or where c is False if want is false. It
// returns nil if there would be more than maxCases.
func (c *cond) terms(want bool) (terms []*cond) {
	isConjunction := c.op == token.LAND && want || c.op == token.LOR && !want
	switch {
	case c.op == token.NOT:
		return c.l.terms(!want)
	case c.cmp != nil, c.sides() != sideBoth && !isConjunction:
		if want {
			return []*cond{c}
		}
		return []*cond{c.negated()}
	}
	left := c.l.terms(want)
	right := c.r.terms(want)
	if left == nil || right == nil {
		return nil
	}
	if isConjunction {
		for _, l := range left {
			for _, r := range right {
				terms = append(terms, &cond{op: token.LAND, l: l, r: r})
			}
		}
	} else {
		terms = slices.Concat(left, right)
	}
	if len(terms) > maxCases {
		return nil
	}
	return terms
}

// negated returns the condition !c, as one comparison if it can.
func (c *cond) negated() *cond {
	text := "!(" + c.text + ")"
	// Of two concurrent vector clocks, neither < nor >= is true.
	if c.cmp == nil || c.cmp.l.typ == Object {
		return &cond{op: token.NOT, l: c, text: text}
	}
	return &cond{cmp: &comparison{op: negation[c.cmp.op], l: c.cmp.l, r: c.cmp.r}, text: text}
}

// planOfCases is Rule.Plan for a rule with several cases.
func planOfCases(cases []*Rule) (Class, string) {
	worst := Clock
	whys := phrase.Join(cases, "; ", func(c *Rule) string {
		class, why := c.Plan()
		worst = max(worst, class)
		return why
	})
	return worst, fmt.Sprintf("split at || into %d rules: %s", len(cases), whys)
}

// withRule returns b for another condition that reads no other hints.
func (b *Bound) withRule(r *Rule) *Bound {
	return &Bound{Rule: r, Eval: bindQuantified(b.quants, r.root, b.view), view: b.view, quants: b.quants}
}

// CaseParts splits the rule at ||, and returns the Parts of each case. The rule is True exactly where those of some
// case hold. ok is false if a case does not come apart.
func (b *Bound) CaseParts() (cases []Parts, ok bool) {
	for _, c := range b.cases() {
		parts, ok := b.withRule(c).Parts()
		if !ok {
			return nil, false
		}
		cases = append(cases, parts)
	}
	return cases, true
}

// Unmet says why cases of the rule never apply, because no operation can be their a, or none their b. whole says that
// this is true of all cases.
func (b *Bound) Unmet() (reasons []string, whole bool) {
	// "At most" can be True although its condition never is.
	if slices.ContainsFunc(b.quants, func(q quantifier) bool { return q.mode == atMost }) {
		return nil, false
	}
	whole = true
	for _, c := range b.allCases() {
		reason := cmp.Or(b.withRule(c).unmetAs(sideA), b.withRule(c).unmetAs(sideB))
		if reason == "" {
			whole = false
		} else if !slices.Contains(reasons, reason) {
			reasons = append(reasons, reason)
		}
	}
	return reasons, whole
}

// unmetAs says why no operation can stand on one side of the conjunction b. It returns "" if one can.
func (b *Bound) unmetAs(of side) string {
	var tests []func(op int32) bool
	var asked []string
	passesAll := func(op int32) bool { return algo.All(tests, func(passes func(int32) bool) bool { return passes(op) }) }
	// isUnmet adds a test, and reports whether no operation passes all tests so far.
	isUnmet := func(text string, test func(op int32) bool) bool {
		tests = append(tests, test)
		asked = append(asked, text)
		return !slices.ContainsFunc(b.view.Positions(), passesAll)
	}
	var needed []*operand
	for _, c := range conjuncts(b.root, nil) {
		if c.sides() == of && !c.any((*operand).loops) {
			holds := c.bind(b.view)
			if isUnmet("satisfies "+c.text, func(op int32) bool { return holds(op, op) == True }) {
				return "no operation " + phrase.And(asked) + b.namesOfOperations(c)
			}
		} else if c.cmp != nil {
			c.eachHint(func(hint *operand) { needed = append(needed, hint) })
		}
	}
	for _, hint := range needed {
		text := "has the hint " + hint.name
		if hint.own() != of || slices.Contains(asked, text) {
			continue
		}
		if isUnmet(text, func(op int32) bool { return hint.declared.HeldBy(hint.column(b.view), op) }) {
			return "no operation " + phrase.And(asked)
		}
	}
	return ""
}

// namesOfOperations lists the recorded names in parentheses, if c asks for the name and they are few.
func (b *Bound) namesOfOperations(c *cond) string {
	const maxNames = 8
	if !c.any(func(o *operand) bool { return o.built && o.name == "f" }) || len(b.view.FName) > maxNames {
		return ""
	}
	return " (the history has " + phrase.Printable(phrase.And(algo.Sorted(b.view.FName))) + ")"
}
