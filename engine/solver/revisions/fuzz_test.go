package revisions_test

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/oracles"
)

var histories = flag.Int("histories", effort.Cases(3000, 12_000), "how many histories TestAgainstBruteForce checks")

func check(s *spec.Subject, level string, o consistency.Options) spec.Part {
	o.Mute, o.Workers, o.MaxMemory = true, 1, 1<<30
	return must(consistency.CheckSubject(context.Background(), s, must(consistency.LookupLevel(level)), o)).Parts[0]
}

func listing(s *spec.Subject) string {
	var b strings.Builder
	for x := range int32(s.View.N) {
		fmt.Fprintln(&b, x, "process", s.View.Process[x], s.View.Call[x], s.View.Ret[x], s.Text(x))
	}
	return b.String()
}

// randomEdges orders a few operations, pending ones too.
func randomEdges(seed uint64) order.Oracle {
	return order.Oracle{Name: "edges", AllKeys: true, Order: func(v *history.View, r *order.Rules) error {
		rng := rand.New(rand.NewPCG(seed, 3))
		var pairs [][2]int32
		for range 4 {
			if a, b := rng.Int32N(int32(v.N)), rng.Int32N(int32(v.N)); a < b {
				pairs = append(pairs, [2]int32{a, b})
			}
		}
		r.AddHard("edges", must(order.NewEdges(v.N, pairs, nil)))
		return nil
	}}
}

// randomCheck makes up a history of up to ops operations, and how to check it.
func randomCheck(model string, seed uint64, ops int) (sub *spec.Subject, level string, o consistency.Options) {
	s := &simulator{Rand: rand.New(rand.NewPCG(seed, 2))}
	for sub == nil || sub.Unanswered == 0 || sub.Unanswered > sub.OK {
		sub = bind(model, traffic{model: model, ops: ops - s.IntN(5), clients: 1 + s.IntN(4), keys: 1 + s.IntN(3), reads: .3,
			pending: .6, applied: pick(s, .5, 1), values: s.IntN(3), gets: s.chance(.3), rich: s.chance(.6),
			hide: pick(s, nil, nil, []string{"mod_revision"}, []string{"mod_revision", "value"}, []string{"kvs"}),
			omit: pick(s, 0, .1, .4), bugs: pick(s, 0, 1, 2., 4) / float64(ops)}.run(s.Uint64()))
	}
	if s.chance(.1) {
		o.Oracles = []order.Oracle{randomEdges(seed)}
	} else if model == "etcd" && s.chance(.1) {
		o.Oracles = []order.Oracle{must(oracles.Lookup("etcd"))}
	}
	return sub, pick(s, "linearizable", "linearizable", "linearizable", "sequential", "ordered-sequential", "real-time-writes"), o
}

func compareWith(t *testing.T, engine string, count, ops int) {
	for i, model := range []string{"s2", "versioned-kv", "etcd"} {
		n, decided := count*[]int{1, 1, 4}[i]/6, map[spec.Kind]int{}
		for seed := range uint64(n) {
			s, level, o := randomCheck(model, seed, ops)
			got := check(s, level, o)
			o.Engine, o.MaxStates = engine, 20_000
			want := check(s, level, o)
			declined := strings.Contains(got.Tried, "no result has") || strings.Contains(got.Tried, "too many choices")
			if got.Kind != want.Kind && want.Kind != spec.Unknown || o.Oracles == nil && got.Tried != "" && !declined {
				t.Fatalf("%s, seed %d, %s: got %v (%+v; %s), want %v\n%s", model, seed, level, got.Kind, got.Proof, got.Tried, want.Kind, listing(s))
			}
			if got.Engine == "revisions" && want.Kind != spec.Unknown {
				decided[got.Kind]++
			}
		}
		t.Logf("%s: of %d histories, revisions decided %v", model, n, decided)
		if min(decided[spec.Consistent], decided[spec.Violation]) < n/5 {
			t.Errorf("%s: want at least a fifth of each verdict", model)
		}
	}
}

func TestAgainstBruteForce(t *testing.T) {
	effort.Slow(t)
	compareWith(t, "brute", *histories, 9)
}

// Dead ends are reused mostly in histories that are too long for brute force.
func TestAgainstSearch(t *testing.T) { compareWith(t, "search", *histories/20, 20) }

// With few reads and few spare writes, first guesses are often wrong. A dead end
// that claims too much then rejects a correct store.
func TestCorrectStoresPass(t *testing.T) {
	n, passed := *histories/40, 0
	for seed := range uint64(n) {
		s := &simulator{Rand: rand.New(rand.NewPCG(seed, 4))}
		w := traffic{model: "etcd", ops: 60, clients: 4, keys: 4, reads: .2, pending: .7, applied: .9, values: s.IntN(2), gets: s.chance(.7), rich: s.chance(.3),
			hide: pick(s, nil, []string{"create_revision"}, []string{"mod_revision", "create_revision"}, []string{"mod_revision", "version"})}
		switch p := check(bind(w.model, w.run(seed)), "linearizable", consistency.Options{MaxStates: 1000}); p.Kind {
		case spec.Violation:
			t.Fatalf("seed %d: %+v", seed, p.Proof)
		case spec.Consistent:
			passed++
		}
	}
	if t.Logf("%d of %d passed", passed, n); passed < n*9/10 {
		t.Error("too many are unknown")
	}
}
