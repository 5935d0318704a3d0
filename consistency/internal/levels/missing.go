package levels

import (
	"reflect"
	"slices"
	"sort"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// staleBy is how far a read may lag behind where it is placed.
type staleBy struct {
	writes int  // it may miss this many of the writes that precede it in real time
	aged   bool // and any that returned no longer than age before its invocation
	age    time.Duration
	all    bool // writes of every key count; otherwise those of its own
	// promises, if not nil, give each read a limit of its own in place of writes.
	promises *promises
}

// limits returns a function that says how many writes a read of v may miss, or is negative if it may miss any.
func (b staleBy) limits(v *history.View) func(read int32) int {
	switch {
	case b.promises == nil:
		return func(int32) int { return b.writes }
	case b.promises.common != nil:
		return func(int32) int { return int(b.promises.common.Bound.Versions) }
	}
	// The class of an operation is too costly to look up in each step.
	promiseOf := b.promises.in(v)
	limits := algo.Map(v.Positions(), func(x int32) int { return int(promiseOf(x).Bound.Versions) })
	return func(read int32) int { return limits[read] }
}

// validity is the usual one, and no read misses more than it may: of the writes that
// returned more than age before the read was invoked, at most so many stand
// behind it in the order (K-real-time reads in Viotti and Vukolic, 2016).
// A read that may be placed now may stay there: what follows cannot take back
// a write that it did not miss.
func (b staleBy) validity(name string) spec.Validity {
	return spec.Validity{Name: name, EagerReads: true, Over: func(m spec.Machine, v *history.View) (spec.Machine, error) {
		if v.Read == nil {
			return nil, spec.ErrCannotTell
		}
		g := &missing{Machine: m, counter: b.newMissCounter(v), view: v, may: b.limits(v), bound: b}
		switch can := spec.CapabilitiesOf(m); {
		case can.Nondeterministic != nil:
			return &missingSets{g, can.Nondeterministic}, nil
		case can.Tokens != nil:
			return &missingTokens{g, can.Tokens}, nil
		}
		return g, nil
	}}
}

// counter counts what reads miss.
type counter interface {
	spec.Watcher
	missed(read int32) int
}

// missable returns the clocks that put before each of some reads the writes which count if it misses them.
func (b staleBy) missable(v *history.View, to order.Filter) []order.Source {
	span := order.Span{From: v.MakesVersion, To: to}
	if b.aged {
		span.Early = func(i int32) (int64, bool) { return int64(b.age), v.Read[i] }
	}
	if !b.all {
		span.Within = v.Key
	}
	return order.RealTime(v, span)
}

// countsByKey reports whether the keys within an object of v are counted separately (joined_keys.go).
func (b staleBy) countsByKey(v *history.View) bool { return !b.all && v.JoinsKeys() }

func (b staleBy) newMissCounter(v *history.View) counter {
	sources := b.missable(v, reads(v))
	if len(sources) > 1 {
		return &byPairs{make([]bool, v.N), sources, map[int32][]int32{}, v, b.countsByKey(v)}
	}
	if b.countsByKey(v) {
		return NewMissesByKey(v, sources[0].Relation.(*order.Clock))
	}
	return clockCounter(v, sources[0].Relation.(*order.Clock))
}

// missing is a machine under staleBy.
type missing struct {
	spec.Machine
	counter
	view  *history.View
	may   func(read int32) int
	bound staleBy
}

// MissBound lets the engine count the missed writes by itself.
func (g *missing) MissBound() (base spec.Machine, clocksByLimit map[int][]order.Source) {
	if g.bound.countsByKey(g.view) { // the engine uses MayMiss and Missable instead
		return g.Machine, nil
	}
	clocksByLimit = map[int][]order.Source{}
	for x, isRead := range g.view.Read {
		if limit := g.may(int32(x)); isRead && limit >= 0 && clocksByLimit[limit] == nil {
			hasThatLimit := func(y int32) bool { return g.view.Read[y] && g.may(y) == limit }
			clocksByLimit[limit] = g.bound.missable(g.view, hasThatLimit)
		}
	}
	return g.Machine, clocksByLimit
}

// MayMiss and Missable let the engine count the missed writes of each key within an object.
func (g *missing) MayMiss(read int32) int { return g.may(read) }

// Missable returns nothing if the clocks of MissBound say it all. Nor does it with clock errors by node, where the engine
// then allows too much, and its order is tested.
func (g *missing) Missable(read, key int32) []int32 {
	if byKey, isByKey := g.counter.(*MissesByKey); isByKey {
		return byKey.Missable(read, key)
	}
	return nil
}

// OnlyCountsMisses reports whether m is the model under a bound on missed writes, and so excuses no result.
func OnlyCountsMisses(m, model spec.Machine) bool {
	bounded, isBounded := m.(interface{ wraps(spec.Machine) bool }) // missing, or a type that embeds it
	return isBounded && reflect.ValueOf(model).Comparable() && bounded.wraps(model)
}

func (g *missing) wraps(model spec.Machine) bool { return g.Machine == model }

// missesTooMany reports whether op is a read that may not come next.
func (g *missing) missesTooMany(op int32) bool {
	return g.view.Read[op] && g.may(op) >= 0 && g.missed(op) > g.may(op)
}

func (g *missing) Step(state, op int32) (int32, bool) {
	if g.missesTooMany(op) {
		return 0, false
	}
	return g.Machine.Step(state, op)
}

// Class implements spec.Classer: two reads that step alike may miss different
// writes, so a read is a class of its own.
func (g *missing) Class(op int32) int32 {
	if g.view.Read[op] {
		return -1 - op
	}
	return spec.ClassOf(g.Machine, op)
}

// Bytes implements spec.Sizer.
func (g *missing) Bytes() int64 { return spec.BytesOf(g.Machine) }

// Describe implements spec.Describer.
func (g *missing) Describe(state int32) string { return spec.DescribeState(g.Machine, state) }

// missingTokens is missing over a register-like model. A read still sees what
// the state holds, so what is known of the values holds as before.
type missingTokens struct {
	*missing
	spec.Tokens
}

// missingSets is missing over a nondeterministic model.
type missingSets struct {
	*missing
	nd spec.Nondeterministic
}

func (g *missingSets) Steps(state, op int32) []int32 {
	if g.missesTooMany(op) {
		return nil
	}
	return g.nd.Steps(state, op)
}

// byClock counts on one clock: of the writes of a group, sorted by their Out,
// a prefix precedes a read, and a tree of sums knows how many of a prefix are
// placed.
type byClock struct {
	group  []int32     // by operation
	place  []int32     // by write: its place among those of its group, from 1; 0: no write
	prefix []int32     // by read: how many writes of its group precede it
	sums   []algo.Sums // by group
}

func clockCounter(v *history.View, c *order.Clock) *byClock {
	b := &byClock{group: make([]int32, v.N), place: make([]int32, v.N), prefix: make([]int32, v.N)}
	groups := int32(1)
	if c.Within != nil {
		copy(b.group, c.Within)
		groups = slices.Max(append(c.Within, 0)) + 1
	}
	lists := make([][]int32, groups)
	for x := range int32(v.N) {
		if v.MakesVersion(x) && !v.Info[x] {
			lists[b.group[x]] = append(lists[b.group[x]], x)
		}
	}
	for _, list := range lists {
		order.SortBy(list, c.Out)
		for i, x := range list {
			b.place[x] = int32(i + 1)
		}
		b.sums = append(b.sums, make(algo.Sums, len(list)))
	}
	for x := range int32(v.N) {
		list := lists[b.group[x]]
		if v.Read[x] {
			b.prefix[x] = int32(sort.Search(len(list), func(i int) bool { return c.Out[list[i]] >= c.In[x] }))
		}
	}
	return b
}

func (b *byClock) Restart() {
	for _, s := range b.sums {
		clear(s)
	}
}

func (b *byClock) Placed(op int32)   { b.add(op, 1) }
func (b *byClock) Unplaced(op int32) { b.add(op, -1) }

func (b *byClock) add(op, n int32) {
	if i := b.place[op]; i > 0 {
		b.sums[b.group[op]].Add(int(i)-1, n)
	}
}

func (b *byClock) missed(read int32) int {
	n := b.prefix[read]
	return int(n - b.sums[b.group[read]].Below(int(n)))
}

// byPairs counts where real time is more than one clock: it asks every pair.
type byPairs struct {
	placed  []bool
	sources []order.Source
	old     map[int32][]int32 // by read, once it is asked about: the writes that precede it
	view    *history.View
	byKey   bool // see countsByKey
}

func (p *byPairs) Restart()          { clear(p.placed) }
func (p *byPairs) Placed(op int32)   { p.placed[op] = true }
func (p *byPairs) Unplaced(op int32) { p.placed[op] = false }

func (p *byPairs) missed(read int32) int {
	old, known := p.old[read]
	for w := int32(0); !known && int(w) < len(p.placed); w++ {
		if _, precedes := Edge(p.sources, w, read); precedes {
			old = append(old, w)
		}
	}
	p.old[read] = old
	isMissed := func(w int32) bool { return !p.placed[w] }
	if p.byKey {
		return len(MostOnOneKey(p.view, read, algo.Filter(old, isMissed)))
	}
	return algo.Count(old, isMissed)
}
