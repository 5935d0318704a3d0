package verify_test

// These tests are about the levels at which reads may be stale.

import (
	"math/rand/v2"
	"testing"

	"pinyon/engine/brute"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/leveldef"
	"pinyon/internal/testkit/effort"
)

var staleLevels = []string{
	"max-staleness:1ns", "max-staleness:0", "max-staleness:1", "max-staleness:2,3ns", "k-linearizability:k=2",
	"prefix-staleness:t=2ns", "prefix-staleness:k=2", "prefix-staleness:k=2,t=1ns", "cosmos-tla2018:k=1",
	"bounded-staleness:k=2", "bounded-staleness:t=2ns", "ordered-sequential", "regular-sequential", "sequential",
}

func definitionOf(t *testing.T, level string) verify.Definition {
	d, err := verify.Define(level)
	if err != nil {
		t.Fatal(err)
	}
	return d
}

// staleCase is a short history of replicas, with a level that may or may not allow it.
type staleCase struct {
	run     *replicaRun
	subject *spec.Subject
	level   verify.Definition
	hints   func(a, b int32) bool // or nil
}

func newStaleCase(t *testing.T, r *rand.Rand) *staleCase {
	store := replicas{calls: 6 + r.IntN(9), keys: 1 + r.IntN(2), maxLag: 4 + r.Int64N(12), timeouts: r.Float64() / 2}
	c := &staleCase{run: store.run(r)}
	if r.IntN(4) == 0 {
		c.run.Ops[r.IntN(store.calls)].Out = r.IntN(dialSize)
	}
	c.subject = c.run.subject(t, "read")
	v := c.subject.View
	v.PendingExpires = r.Int64N(3)
	if r.IntN(2) == 0 {
		v.Ties = history.TiesPrecede
	}
	if r.IntN(8) == 0 {
		v.ClockError.ByNode = map[string]int64{"node0": 2}
	}
	c.level = definitionOf(t, staleLevels[r.IntN(len(staleLevels))])
	if r.IntN(3) == 0 {
		c.hints = c.run.hints(r)
	}
	if c.hints != nil && store.calls <= 9 { // in this form, the reference implementation cannot merge orders
		c.level = leveldef.WithHints(c.level)
	}
	return c
}

func TestSweepDecidesStaleReads(t *testing.T) {
	effort.Slow(t)
	verdicts := map[bool]int{}
	cases := effort.Cases(5000, 300_000)
	for seed := range uint64(cases) {
		c := newStaleCase(t, rand.New(rand.NewPCG(seed, 6)))
		want, err := brute.Allows(c.subject, c.level, c.hints)
		if err != nil {
			t.Fatal(err)
		}
		got, err := verify.AllowsBySweep(c.level, c.subject, c.hints, c.subject.View.Positions())
		if err != nil && leveldef.Detail(c.level).HasConditions() {
			continue
		}
		if err != nil || got != want {
			t.Fatalf("seed %d at %s: got %v, %v; want %v\n%+v", seed, c.level.Name, got, err, want, c.run.Ops)
		}
		verdicts[got]++
	}
	t.Log(verdicts)
	if min(verdicts[true], verdicts[false]) < cases/4 {
		t.Error("one verdict is too rare")
	}
}

// The history is too long for a sweep to open all its reads at once, and the open ones need several words of a set.
func TestSweepDecidesLongHistoryOfReplicas(t *testing.T) {
	effort.Slow(t)
	for _, level := range []string{"max-staleness:120ns", "max-staleness:100"} {
		run := replicas{calls: 3100, keys: 1, maxLag: 100, timeouts: 0.02}.run(rand.New(rand.NewPCG(7, 7)))
		for _, want := range []bool{true, false} {
			if !want {
				for i := 3000; i < len(run.Ops); i++ {
					run.Ops[i].Out = dialSize
				}
			}
			s := run.subject(t, "read")
			s.View.PendingExpires = 5
			got, err := verify.AllowsBySweep(definitionOf(t, level), s, nil, s.View.Positions())
			if err != nil || got != want {
				t.Errorf("%s: got %v, %v; want %v", level, got, err, want)
			}
		}
	}
}

func TestSweepNoticesReadsThatChangeTheState(t *testing.T) {
	for seed := range uint64(50) {
		run := replicas{calls: 12, keys: 1}.run(rand.New(rand.NewPCG(seed, 8)))
		s := run.subject(t, "read", "turn")
		if ok, err := verify.AllowsBySweep(definitionOf(t, "sequential"), s, nil, s.View.Positions()); !ok {
			t.Fatalf("seed %d: a correct history was not allowed; error %v", seed, err)
		}
	}
}
