package oracles

import (
	"cmp"
	"fmt"
	"go/token"
	"math"
	"math/rand/v2"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
	"pinyon/oracles/rule"
)

// pairRule is one rule of hard or soft.
type pairRule struct {
	rule  *rule.Rule
	name  string // "" where it has none
	place string // "hard 2": its list and place there, from 1
	soft  bool
}

// label names the rule in messages.
func (p *pairRule) label() string { return cmp.Or(p.name, p.place) }

// relations plans the rule. If it comes apart into comparisons of a with b, each of its cases, which || joins, becomes
// a clock or a dominance. Otherwise it is asked pair by pair.
func (p *pairRule) relations(v *history.View, in scope, r *order.Rules) ([]order.Relation, error) {
	b, err := p.rule.Bind(v)
	if err != nil {
		return nil, fmt.Errorf("rule %s: %w", p.label(), err)
	}
	if reasons, whole := b.Unmet(); reasons != nil && v.N > 0 {
		unused := order.UnusedRule{Rule: "rule " + p.label(), Why: strings.Join(reasons, ", and "), Statement: p.place}
		if !whole {
			unused.Rule = "a part of " + unused.Rule
		}
		r.Unused = append(r.Unused, unused)
	}
	if cases, ok := b.CaseParts(); ok {
		return p.apart(v, b, cases, in, r)
	}
	rel, err := p.pairs(v, b, in, r)
	return []order.Relation{rel}, err
}

// apart returns a relation for each case of a rule that comes apart.
func (p *pairRule) apart(
	v *history.View, b *rule.Bound, cases []rule.Parts, in scope, r *order.Rules,
) (relations []order.Relation, err error) {
	splitters := algo.Map(cases, func(parts rule.Parts) *splitter { return newSplitter(v, parts, in, b.Why) })
	relations = algo.Map(splitters, func(s *splitter) order.Relation { return s.relation(p.label()) })
	precedes := func(i, j int32) bool {
		return slices.ContainsFunc(relations, func(rel order.Relation) bool { return rel.Precedes(i, j) })
	}
	for i := range int32(v.N) {
		if precedes(i, i) {
			return nil, p.selfError(v, b.Why, i)
		}
	}
	if len(cases) > 1 || !splitters[0].oneWay() {
		look := func(i, j int32) error {
			if precedes(i, j) && precedes(j, i) {
				return p.bothError(v, b.Why, i, j)
			}
			return nil
		}
		if _, err := eachPair(in.groups(v), look); err != nil {
			return nil, err
		}
	}
	// An operation that can stand on one side lacks nothing: writes may have the hint of a, and reads that of b.
	var missing lackingCount
	for i := range int32(v.N) {
		fits := rule.False
		for _, s := range splitters {
			fits = max(fits, s.fitsSomeSide(i))
		}
		missing.add(v, i, fits == rule.Unknown)
	}
	missing.note(r, "a hint that rule "+p.label()+" needs")
	return relations, nil
}

// splitter makes clocks of the comparisons of one rule.
type splitter struct {
	v          *history.View
	parts      rule.Parts
	a, b       []rule.Tri // what the rule asks of each operation, and whether it has what is compared
	within     []int32
	must, each []*order.Clock
	why        func(a, b int32) string
}

func newSplitter(v *history.View, parts rule.Parts, in scope, why func(a, b int32) string) *splitter {
	s := &splitter{v: v, parts: parts, a: make([]rule.Tri, v.N), b: make([]rule.Tri, v.N), why: why}
	if len(parts.Within) > 0 {
		s.within = numbered(v, parts.Within...)
	}
	for i := range int32(v.N) {
		s.a[i], s.b[i] = parts.A(i), parts.B(i)
		if s.within != nil && s.within[i] < 0 {
			s.a[i], s.b[i] = min(s.a[i], rule.Unknown), min(s.b[i], rule.Unknown)
		}
		if parts.Size != nil {
			if _, ok := parts.Size(i); !ok {
				s.a[i] = min(s.a[i], rule.Unknown)
			}
		}
		for _, c := range parts.Must {
			s.ask(i, c)
		}
	}
	s.within = in.limit(v, s.within)
	s.makeClocks()
	return s
}

// makeClocks sets must and each.
func (s *splitter) makeClocks() {
	for _, c := range s.parts.Must {
		s.must = append(s.must, s.clocks(c, nil, 0)...)
	}
	for k, each := range s.parts.Each {
		for _, c := range each {
			s.each = append(s.each, s.clocks(c, s.parts.Counts, k)...)
		}
	}
	if len(s.must)+len(s.each) == 0 { // as 0 <= 0
		zero := func(int32) (int64, bool) { return 0, true }
		s.must = append(s.must, s.clocks(rule.Compare{Out: zero, In: zero, Op: token.LEQ}, nil, 0)...)
	}
}

// ask notes whether operation i has both sides of a comparison.
func (s *splitter) ask(i int32, c rule.Compare) {
	if _, ok := c.Out(i); !ok {
		s.a[i] = min(s.a[i], rule.Unknown)
	}
	if _, ok := c.In(i); !ok {
		s.b[i] = min(s.b[i], rule.Unknown)
	}
}

// clocks makes a clock of a comparison; == is two, <= and >=. With has it is
// that of the k-th element of a's array or object: where there is none, an instance of
// all holds by itself, and any other does not hold.
func (s *splitter) clocks(c rule.Compare, has func(op int32, k int) bool, k int) []*order.Clock {
	if c.Op == token.EQL {
		up, down := c, c
		up.Op, down.Op = token.LEQ, token.GEQ
		return append(s.clocks(up, has, k), s.clocks(down, has, k)...)
	}
	clock := &order.Clock{Out: make([]int64, s.v.N), In: make([]int64, s.v.N), Within: s.within, Reason: s.why}
	rank, step := ranks(s.v.N, c), int64(2)
	if c.Op == token.GTR || c.Op == token.GEQ {
		step = -2
	}
	for i := range int32(s.v.N) {
		out, okOut := c.Out(i)
		in, okIn := c.In(i)
		clock.Out[i], clock.In[i] = order.OutNever, order.InNever
		absent := has != nil && !has(i, k)
		switch {
		case s.a[i] != rule.True:
		case absent && s.parts.All:
			clock.Out[i] = math.MinInt64
		case absent:
		case okOut:
			clock.Out[i] = step * rank(out)
		}
		switch {
		case s.b[i] != rule.True:
		case okIn:
			clock.In[i] = step * rank(in)
			if c.Op == token.LEQ || c.Op == token.GEQ {
				clock.In[i]++
			}
		case has != nil && s.parts.All:
			clock.In[i] = math.MinInt64 + 1 // after what holds by itself, and nothing else
		}
	}
	return []*order.Clock{clock}
}

// great is the greatest number that a clock holds as it is: twice it, and a
// little more, is far from what stands for never.
const great = 1 << 60

// ranks numbers the values of both sides by their order: by themselves, unless
// one of them is too great.
func ranks(n int, c rule.Compare) func(x int64) int64 {
	least, most := int64(0), int64(0)
	eachSide(n, c, func(x int64) { least, most = min(least, x), max(most, x) })
	if least >= -great && most <= great {
		return func(x int64) int64 { return x }
	}
	var sorted []int64
	eachSide(n, c, func(x int64) { sorted = append(sorted, x) })
	algo.Sort64(sorted)
	sorted = slices.Compact(sorted)
	return func(x int64) int64 {
		i, _ := slices.BinarySearch(sorted, x)
		return int64(i)
	}
}

// eachSide calls yield with the numbers of both sides.
func eachSide(n int, c rule.Compare, yield func(x int64)) {
	for i := range int32(n) {
		if x, ok := c.Out(i); ok {
			yield(x)
		}
		if x, ok := c.In(i); ok {
			yield(x)
		}
	}
}

// relation puts the clocks together.
func (s *splitter) relation(name string) order.Relation {
	if len(s.must) == 1 && len(s.each) == 0 {
		s.must[0].Name = name
		return s.must[0]
	}
	atLeast := 0
	if !s.parts.All {
		atLeast = s.parts.AtLeast
	}
	return &order.Dominance{Must: s.must, Clocks: s.each, AtLeast: atLeast, Reason: s.why}
}

// oneWay reports whether no pair can be ordered both ways: some clock that every
// ordered pair goes by has Out[i] >= In[i] for all i, and a pair both ways would
// need Out[a] < In[b] <= Out[b] < In[a] <= Out[a]. Of clocks by which more than
// half go, two pairs share one.
func (s *splitter) oneWay() bool {
	if slices.ContainsFunc(s.must, strict) {
		return true
	}
	if s.parts.All {
		return slices.ContainsFunc(s.each, strict)
	}
	return 2*s.parts.AtLeast > len(s.each) && len(s.each) > 0 && algo.All(s.each, strict)
}

func strict(c *order.Clock) bool {
	for i := range c.Out {
		if c.Out[i] < c.In[i] {
			return false
		}
	}
	return true
}

// fitsSomeSide says whether operation i may stand on a side of the rule. That is Unknown if it lacks a hint.
func (s *splitter) fitsSomeSide(i int32) rule.Tri {
	a, b := s.a[i], s.b[i]
	if len(s.parts.Each) > 0 && a == rule.True && !s.some(i, func(c rule.Compare) (int64, bool) { return c.Out(i) }) {
		a = rule.Unknown
	}
	if len(s.parts.Each) > 0 && b == rule.True && !s.some(i, func(c rule.Compare) (int64, bool) { return c.In(i) }) {
		b = rule.Unknown
	}
	return max(a, b)
}

// some reports whether operation i has one side of some instance.
func (s *splitter) some(i int32, get func(c rule.Compare) (int64, bool)) bool {
	for _, each := range s.parts.Each {
		for _, c := range each {
			if _, ok := get(c); ok {
				return true
			}
		}
	}
	return false
}

// Up to maxPairs pairs are looked at one by one, which are those of 2,000
// operations; of more, sampled ones. A rule that will be asked for more than
// ManyPairs says so.
const (
	maxPairs  = 2000 * 1999 / 2
	sampled   = 500_000
	ManyPairs = 100_000_000
)

// pairs is the relation of a rule that is asked pair by pair. It is checked
// first: over every operation, and over all pairs or a sample of them that is
// the same in every run.
func (p *pairRule) pairs(v *history.View, b *rule.Bound, in scope, r *order.Rules) (order.Relation, error) {
	for i := range int32(v.N) {
		if b.Eval(i, i) == rule.True {
			return nil, p.selfError(v, b.Why, i)
		}
	}
	unknown, asked := 0, 0
	hinted := b.Hinted()
	asA, asB := b.HintedAs()
	// A rule with one hint for a and another for b is not about the pairs that have them the other way round.
	count := func(i, j int32, t rule.Tri) {
		asked++
		if t == rule.Unknown && (!hinted(i) || !hinted(j) || asA(i) && asB(j)) {
			unknown++
		}
	}
	look := func(i, j int32) error {
		x, y := b.Eval(i, j), b.Eval(j, i)
		if x == rule.True && y == rule.True {
			return p.bothError(v, b.Why, i, j)
		}
		if v.Info[i] || v.Info[j] { // a pending operation is expected to lack hints
			return nil
		}
		count(i, j, x)
		count(j, i, y)
		return nil
	}
	gs := in.groups(v)
	whole, err := eachPair(gs, look)
	if err != nil {
		return nil, err
	}
	if unknown > 0 {
		of := "pairs"
		if !whole {
			of = "sampled pairs"
		}
		r.Notice("rule %s could not be evaluated for %d of %d %s", p.label(), unknown, asked, of)
	}
	if n := 2 * pairsOf(gs); n > ManyPairs {
		_, why := p.rule.Plan()
		r.Notice("rule %s is evaluated pair by pair, for up to %d pairs, "+
			"because %s (see pinyon oracles FILE --explain-plan)", p.label(), n, why)
	}
	before := func(x, y int32) bool { return in.sameShard(x, y) == rule.True && b.Eval(x, y) == rule.True }
	return &order.Pair{Before: before, Reason: b.Why}, nil
}

// orderedGroups are the operations among which an oracle orders.
func orderedGroups(v *history.View, allKeys bool) [][]int32 {
	if !allKeys {
		return v.Keys()
	}
	return [][]int32{algo.Identity(v.N)}
}

// pairsOf counts the pairs within groups, each once.
func pairsOf(groups [][]int32) (n int) {
	for _, ops := range groups {
		n += len(ops) * (len(ops) - 1) / 2
	}
	return n
}

// eachPair calls look for the pairs within groups: all of them, or, where they
// are too many, a sample of fixed seed. It stops at an error.
func eachPair(groups [][]int32, look func(i, j int32) error) (whole bool, err error) {
	if pairsOf(groups) > maxPairs {
		return false, somePairs(groups, look)
	}
	for _, ops := range groups {
		for k, i := range ops {
			for _, j := range ops[k+1:] {
				if err := look(i, j); err != nil {
					return true, err
				}
			}
		}
	}
	return true, nil
}

// somePairs calls look for a sample of the pairs within groups.
func somePairs(groups [][]int32, look func(i, j int32) error) error {
	var flat []int32 // the group of each operation, as its share of a sample
	for g, ops := range groups {
		if len(ops) > 1 {
			for range ops {
				flat = append(flat, int32(g))
			}
		}
	}
	rng := rand.New(rand.NewPCG(1, 2))
	for range sampled {
		ops := groups[flat[rng.IntN(len(flat))]]
		i := rng.IntN(len(ops))
		j := (i + 1 + rng.IntN(len(ops)-1)) % len(ops)
		if err := look(ops[i], ops[j]); err != nil {
			return err
		}
	}
	return nil
}

func (p *pairRule) selfError(v *history.View, why func(a, b int32) string, i int32) error {
	return fmt.Errorf("rule %s orders op %d before itself (%s): %w", p.label(), v.Ops[i], why(i, i), ErrOwn)
}

func (p *pairRule) bothError(v *history.View, why func(a, b int32) string, i, j int32) error {
	x, y := v.Ops[i], v.Ops[j]
	return fmt.Errorf("rule %s orders op %d before op %d (%s) and op %d before op %d (%s): %w",
		p.label(), x, y, why(i, j), y, x, why(j, i), ErrOwn)
}
