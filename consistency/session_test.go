package consistency_test

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/brute"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/leveldef"
	"pinyon/internal/remark"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/histgen"
)

var sessionN = flag.Int("session.n", effort.Cases(3000, 12_000), "histories for TestSessionsEqualReference")

// randomHints returns a relation of a random form, which mostly follows the positions
// of the operations; nil for none. Most pending operations get any place.
func randomHints(rng *rand.Rand, v *history.View) order.Relation {
	place := make([]int64, v.N)
	for x := range place {
		place[x] = int64(x + rng.IntN(3))
		if v.Info[x] && rng.IntN(4) > 0 {
			place[x] = int64(rng.IntN(v.N))
		}
	}
	switch rng.IntN(6) {
	case 0, 1:
		c := &order.Clock{Out: place, In: slices.Clone(place), Within: [][]int32{nil, v.Key}[rng.IntN(2)]}
		for x := range place {
			switch rng.IntN(12) {
			case 0, 1, 2:
				c.Out[x], c.In[x] = order.OutNever, order.InNever
			case 3:
				c.In[x] += 2
			}
		}
		return c
	case 2, 3:
		var pairs [][2]int32
		for range v.N {
			if a, b := rng.Int32N(int32(v.N)), rng.Int32N(int32(v.N)); a != b && (place[a] < place[b] || v.Info[a] || v.Info[b] || rng.IntN(4) == 0) {
				pairs = append(pairs, [2]int32{a, b})
			}
		}
		edges, _ := order.NewEdges(v.N, pairs, nil)
		if rng.IntN(2) == 0 {
			return &order.Pair{Before: edges.Precedes}
		}
		return edges
	}
	return nil
}

// sessionCase is a history, some guarantees in any order, and perhaps hints.
type sessionCase struct {
	s     *spec.Subject
	names []string
	hints order.Relation
	// areSeen says that a read saw the writes that the hints put before it, and areNamed that it saw that very write.
	areSeen, areNamed bool
}

// newSessionCase draws hints for s, and what they say about reads.
func newSessionCase(rng *rand.Rand, s *spec.Subject, names []string) sessionCase {
	c := sessionCase{s: s, names: names, hints: randomHints(rng, s.View)}
	_, mayBeIntransitive := c.hints.(*order.Pair)
	c.areSeen = c.hints != nil && !mayBeIntransitive && rng.IntN(2) == 0
	if _, isList := c.hints.(*order.Edges); isList && c.areSeen {
		namesSeveral := func(read int32) bool {
			return len(slices.DeleteFunc(slices.Clone(s.View.Positions()), func(w int32) bool { return !c.saw(w, read) })) > 1
		}
		c.areNamed = !slices.ContainsFunc(s.View.Positions(), namesSeveral)
	}
	return c
}

// saw reports whether the hints say that a read saw a write.
func (c sessionCase) saw(write, read int32) bool {
	v := c.s.View
	isWrite := !v.Read[write] && !v.Info[write] && v.Key[write] == v.Key[read]
	return c.areSeen && isWrite && v.Read[read] && c.hints.Precedes(write, read)
}

func (c sessionCase) readHints() brute.ReadHints {
	return brute.ReadHints{Saw: c.saw, Names: func(write, read int32) bool { return c.areNamed && c.saw(write, read) }}
}

func (c sessionCase) addHints(v *history.View, r *order.Rules) error {
	source := order.Source{Relation: c.hints, NamesSources: c.areNamed}
	if c.areSeen {
		source = source.SeenBy(func(op int32) bool { return v.Read[op] && !v.Info[op] })
	}
	r.Hard = append(r.Hard, source)
	return nil
}

// compare checks the case against the reference and the verifier, and returns what it
// was an example of.
func (c sessionCase) compare() (sorts []string, err error) {
	level, err := consistency.LookupLevel(strings.Join(c.names, "+"))
	if err != nil {
		return nil, err
	}
	o := consistency.Options{Timeout: -1, MaxMemory: 1 << 30}
	var extra func(a, b int32) bool
	if c.hints != nil {
		extra = func(a, b int32) bool { return a != b && c.hints.Precedes(a, b) }
		o.Oracles = []order.Oracle{{Name: "h", AllKeys: true, Order: c.addHints}}
	}
	v, err := consistency.CheckSubject(context.Background(), c.s, level, o)
	if err != nil {
		return nil, err
	}
	allowed := func(extra func(a, b int32) bool, names ...string) bool {
		var reads brute.ReadHints
		if extra != nil {
			reads = c.readHints()
		}
		ok, e := reads.DecideSession(c.s, strings.Join(names, "+"), extra)
		err = cmp.Or(err, e)
		return ok
	}
	passes := allowed(extra, c.names...)
	if err != nil || v.Kind == spec.Unknown || passes == (v.Kind == spec.Violation) {
		return nil, fmt.Errorf("%v, but the reference allows it: %v (%v)", v.Kind, passes, err)
	}
	sorts = []string{v.Kind.String()}
	if !passes && extra != nil && allowed(nil, c.names...) {
		sorts = append(sorts, "only with hints")
	}
	if passes && extra != nil && !allowed(leveldef.NewRelation(c.s.View.N, extra).Close().Has, c.names...) {
		sorts = append(sorts, "wrong pending hints")
	}
	if !passes && !slices.ContainsFunc(c.names, func(name string) bool { return !allowed(extra, name) }) {
		sorts = append(sorts, "only together")
	}
	warns := slices.ContainsFunc(v.Notices().Texts(), func(n string) bool { return strings.Contains(n, "own writes are swapped") })
	if needs := v.Kind == spec.Consistent && !allowed(extra, append(c.names, "monotonic-writes")...); warns != needs {
		return nil, fmt.Errorf("needs swapped writes: %v, but the notices are %q", needs, v.Notices().Texts())
	} else if needs {
		sorts = append(sorts, "swapped")
	} else if view := c.s.View; v.Kind == spec.Consistent && extra == nil && !view.NoRealTime() {
		inTime := func(a, b int32) bool {
			return !view.Read[a] && !view.Read[b] && view.Key[a] == view.Key[b] && a != b &&
				view.Clock().ReturnedBefore(int(a), int(b))
		}
		needs := !allowed(inTime, c.names...)
		if remark.WritesAgainstTime.In(v.Remarks) != needs {
			return nil, fmt.Errorf("needs writes against real time: %v, but the notices are %q", needs, v.Notices().Texts())
		}
	}
	return sorts, cmp.Or(err, c.verify(level.Name, v, extra))
}

// verify requires that the proof is accepted, and that the same history and level do
// not also have a proof of the opposite: the pass that ignores hints, or one guarantee.
func (c sessionCase) verify(level string, v *spec.Verdict, extra func(a, b int32) bool) error {
	check := func(v *spec.Verdict) verify.Result {
		f := verify.NewFile(c.s, level, v)
		if f.TryViews, f.TrySession = brute.DecideViews, c.readHints().DecideSession; extra != nil {
			f.Oracles = []verify.OracleText{{Name: "h"}}
			f.FollowsReadHints = true
			f.SawByHints = c.saw
			f.NamedByHints = c.readHints().Names
		}
		r, err := f.Check(c.s, extra)
		if err != nil {
			r.Answer, r.Reason = verify.NotCheckable, err.Error()
		}
		return r
	}
	if r := check(v); r.Answer != verify.Accepted {
		return fmt.Errorf("the proof of %v is %v: %s", v.Kind, r.Answer, r.Reason)
	}
	other := level
	if v.Kind != spec.Violation {
		other = "session"
	} else if extra == nil {
		other = c.names[0]
	}
	l, _ := consistency.LookupLevel(other)
	o := consistency.Options{Timeout: -1, MaxMemory: 1 << 30, Mute: true}
	if v.Kind != spec.Violation { // hints that the proof does not have
		o.Oracles = []order.Oracle{{Name: "h", AllKeys: true, Order: func(v *history.View, r *order.Rules) error {
			r.AddHard("", &order.Clock{Out: v.Call, In: v.Call})
			return nil
		}}}
	}
	w, err := consistency.CheckSubject(context.Background(), c.s, l, o)
	if err == nil && (w.Kind == spec.Violation) != (v.Kind == spec.Violation) && check(w).Answer == verify.Accepted {
		return fmt.Errorf("a proof of %v at %s is accepted too", w.Kind, other)
	}
	return err
}

func TestSessionsEqualReference(t *testing.T) {
	effort.Slow(t)
	rng, met := rand.New(rand.NewPCG(*fuzzSeed, 0)), map[string]int{}
	var generators []*histgen.Gen
	for i, o := range []histgen.Options{{MaxOps: 8, MaxKeys: 1, Processes: 2}, {MaxOps: 9, MaxKeys: 2, Processes: 3, WriteHeavy: true}, {MaxOps: 7, ManyKeys: true}} {
		o.Weak, o.Models = true, registerModels
		generators = append(generators, histgen.New(*fuzzSeed+uint64(i), o))
	}
	for i := range *sessionN {
		h := generators[i%len(generators)].Next()
		s, err := h.Subject()
		if err != nil {
			t.Fatal(err)
		}
		names := []string{"read-your-writes", "monotonic-reads", "monotonic-writes", "writes-follow-reads"}
		rng.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
		c := newSessionCase(rng, s, names[:1+rng.IntN(4)])
		sorts, err := c.compare()
		if err != nil {
			t.Fatalf("%v with hints %+v: %v\n%s", c.names, c.hints, err, h.Text())
		}
		for _, sort := range sorts {
			met[sort]++
		}
	}
	t.Log(met)
	for sort, perThousand := range map[string]int{
		"consistent": 200, "violation": 200, "only with hints": 10, "only together": 2, "swapped": 2, "wrong pending hints": 1,
	} {
		if met[sort]*1000 < perThousand**sessionN {
			t.Errorf("%s: only %d of %d histories", sort, met[sort], *sessionN)
		}
	}
}
