package oracles

import (
	"cmp"
	"flag"
	"maps"
	"slices"
	"testing"

	"pinyon/bench/gen"
	"pinyon/consistency"
	"pinyon/engine"
	"pinyon/engine/brute"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/models"
)

var followRuns = flag.Int("oracles.follow", effort.Cases(8000, 16_000), "random histories on which the rows that follow hints are compared with the reference")

// TestFollowingHintsEqualsReference: the rows pass only what has an order, and they
// find most orders that there are.
func TestFollowingHintsEqualsReference(t *testing.T) {
	effort.Slow(t)
	rng, count := twinRand(17), map[string]int{}
	list := slices.DeleteFunc(registry(), func(b builtin) bool { return b.Name == appliedName })
	for k := range *followRuns {
		b := list[k%len(list)]
		h := newRun(rng).history(b.Hints)
		if lost := &h.Ops[0]; rng.IntN(3) == 0 { // with its hints, so order may lead through it
			lost.Outcome = history.Info
		}
		s := subject(t, h)
		if k%4 == 3 {
			b = holiPaxos()
			s = cmp.Or(shaped(t, gen.Shape{Model: []string{"queue", "stack", "log", "counter"}[rng.IntN(4)], Clients: 3, Ops: 7, Reads: .3,
				Crash: .3, Stale: rng.IntN(3) == 0, Hint: "instance", Seed: uint64(k)}), s)
		}
		level, _ := consistency.LookupLevel([]string{"linearizable", "sequential"}[rng.IntN(5)/4])
		r := order.NewRules(s.View)
		if level.Order(s.View, r) != nil || b.oracle.Apply(r) != nil {
			t.Fatalf("history %d has no rules", k)
		}
		want, _, err := brute.Decide(s, level.Name, func(a, b int32) bool { return precedes(r.Hard, a, b) })
		if err != nil {
			t.Fatal(err)
		}
		want = want && len(r.Findings) == 0
		o, err := engine.ByHints(engine.Task{Rules: r, Machine: s.Machine(t.Context(), s.View, false)})
		switch {
		case err != nil || o.Kind != spec.Unknown && (o.Kind != spec.Consistent || !want):
			t.Fatalf("history %d, %s: %v by %s (%v); the reference says consistent %v\n%s", k, b.Name, o.Kind, o.Engine, err, want, described(s.View))
		case o.Kind == spec.Consistent:
			count[o.Engine]++
		case want:
			count["missed"]++
		default:
			count["violation"]++
		}
	}
	t.Log(count)
	if n := *followRuns; count["hints"] < n/5 || min(count["near-hints"], count["along-hints"]) < n/100 || count["violation"] < n/5 || count["missed"] > n/8 {
		t.Errorf("lopsided: %v", count)
	}
}

// shaped binds a generated history to its model; nil if the shape cannot be made.
func shaped(t *testing.T, shape gen.Shape) *spec.Subject {
	h, err := shape.History()
	if err != nil {
		return nil
	}
	e, _ := models.Lookup(shape.Model)
	s, err := e.Bind(h, models.Options{Initial: h.Header.Initial})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// deciders returns who decided a check with an oracle, which must pass.
func deciders(t *testing.T, s *spec.Subject, level, oracle string) []string {
	t.Helper()
	l, _ := consistency.LookupLevel(level)
	o, _ := Lookup(oracle)
	v, err := consistency.CheckSubject(t.Context(), s, l, consistency.Options{Oracles: []order.Oracle{o}, MaxStates: 1})
	if err != nil || v.Kind != spec.Consistent {
		t.Fatalf("%s: %v %+v", oracle, err, v)
	}
	names := map[string]bool{}
	for _, p := range v.Parts {
		names[p.Engine] = true
	}
	return slices.Sorted(maps.Keys(names))
}

// TestHintsSpareTheSearch: a correct history is decided by following its hints, whatever
// their form, and with a total order whatever its values, level and timeouts.
func TestHintsSpareTheSearch(t *testing.T) {
	for _, b := range registry() {
		if !slices.Contains([]string{"epaxos", "epaxos-revisited", "erwin", "etcd", "gryff", "raft", "skyros"}, b.Name) {
			continue
		}
		h := (&run{Rand: twinRand(5), n: 400}).history(b.Hints)
		if got := deciders(t, subject(t, h), "linearizable", b.Name); slices.ContainsFunc(got, func(row string) bool { return row != "hints" && row != "near-hints" }) {
			t.Errorf("%s: decided by %v", b.Name, got)
		}
	}
	for _, c := range []struct {
		shape       gen.Shape
		level, want string
	}{
		{gen.Shape{Model: "register"}, "linearizable", "hints"},
		{gen.Shape{Model: "kv", Keys: 5, Values: 3}, "sequential", "hints"},
		{gen.Shape{Model: "queue"}, "linearizable", "hints"},
		{gen.Shape{Model: "queue", Crash: .05}, "linearizable", "along-hints"},
		{gen.Shape{Model: "log", Crash: .05}, "linearizable", "along-hints"},
		{gen.Shape{Model: "cas-register", Values: 5, Cas: .3, FailedCas: .5, Crash: .1}, "linearizable", "near-hints"},
	} {
		c.shape.Clients, c.shape.Ops, c.shape.Reads, c.shape.Hint = 16, 1000, .4, "zxid"
		oracle := "zookeeper"
		if c.shape.Crash > 0 { // to fit the timeouts into the gaps of the log may take a search
			oracle += ":positions=shared"
		}
		if got := deciders(t, shaped(t, c.shape), c.level, oracle); !slices.Equal(got, []string{c.want}) {
			t.Errorf("%+v: decided by %v", c.shape, got)
		}
	}
}

// TestPlacesAreNumberedInOrder: the one integer of a place compares as its hints do, also
// where they are huge, negative, or arrays of several lengths.
func TestPlacesAreNumberedInOrder(t *testing.T) {
	rng := twinRand(3)
	for range 500 {
		h, bits, ragged := &history.Of[models.KVIn, history.Value]{}, rng.IntN(64), rng.IntN(4) == 0
		below := rng.IntN(3)
		number := func() history.Value { return history.Int(int64(rng.IntN(4)-below) << bits) }
		for i := range 6 {
			list := []history.Value{number(), number()}
			if ragged {
				list = list[:rng.IntN(3)]
			}
			h.Ops = append(h.Ops, history.Op[models.KVIn, history.Value]{Process: i, F: "put", In: models.Put(history.Int(1)),
				Hints: []history.Hint{{Name: "a", Value: number()}, {Name: "b", Value: history.Array(list...)}}})
		}
		v := subject(t, h).View
		p, at := newPlaces(&orderBy{write: anyParts([]string{"a", "b"}[:1+rng.IntN(2)])}, v), make([]int64, v.N)
		p.number(v.Positions(), at)
		for _, i := range v.Positions() {
			for _, j := range v.Positions() {
				if cmp.Compare(at[i], at[j]) != p.compare(i, j) || at[i] < 0 || at[i] > great {
					t.Fatalf("%d and %d are numbered %d and %d\n%s", i, j, at[i], at[j], described(v))
				}
			}
		}
	}
}
