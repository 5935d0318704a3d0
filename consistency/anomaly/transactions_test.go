package anomaly

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon/bench/gen"
	"pinyon/consistency"
	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/testkit/cellgen"
	"pinyon/internal/testkit/effort"
	"pinyon/models"
)

func checkTransactions(t *testing.T, h *history.Raw, level string) (*Case, *spec.Part) {
	entry, _ := models.Lookup(h.Header.Model)
	s, err := entry.Bind(h, models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	c := &Case{Subject: s, Recording: Recording{About: &h.About}}
	c.Level, _ = consistency.LookupLevel(level)
	v, err := consistency.CheckSubject(t.Context(), s, c.Level,
		consistency.Options{Workers: 1, Timeout: -1, MaxMemory: cores.CheckMemory, Mute: true})
	if err != nil {
		t.Fatal(err)
	}
	return c, &v.Parts[0]
}

// A consistent history has no cycle and only consistent cores. The core of a
// violation is one.
func TestTransactionCores(t *testing.T) {
	effort.Slow(t)
	rng, names := rand.New(rand.NewPCG(1, 1)), map[Name]int{}
	for n := range *fuzzN / 6 {
		c, part := checkTransactions(t, cellgen.History(rng, cellgen.Models[n%2], 8), []string{"linearizable", "linearizable", "sequential"}[n%3])
		if part.Kind == spec.Violation {
			a := c.Explain(t.Context(), part)
			if names[a.Name]++; c.possible(t, c.positions(a.Needs), c.positions(a.InFlight)) || a.Conclusion == "" {
				t.Fatalf("history %d: this explains nothing: %+v", n, a)
			}
			continue
		}
		e := cores.NewExplorer(c.current(), budget.Budget{}, part)
		if e.Txns.Cycle(e.Pool, e.TxnOrder()) != nil {
			t.Fatalf("history %d is consistent, but has a cycle", n)
		}
		seeds := algo.Filter(e.Pool, func(int32) bool { return rng.IntN(3) == 0 })
		for _, part := range []cores.Core{e.Cut(e.Closure(seeds)), e.CoreWithSuppliers(seeds)} {
			if !c.possible(t, part.Ops, part.InFlight) {
				t.Fatalf("history %d is consistent, but its core %+v is not", n, part)
			}
		}
	}
	if t.Log(names); len(names) < 9 {
		t.Error("too few kinds of anomalies")
	}
}

func TestPlantedTransactions(t *testing.T) {
	effort.Slow(t)
	for _, model := range []string{"rw-register", "list-append"} {
		for seed := range uint64(6) {
			s := gen.Shape{Model: model, Clients: 20, Ops: 800, Keys: 10, Crash: .25, Seed: seed, Stale: seed%2 == 0, Lost: seed%2 == 1}
			h, err := s.History()
			if err != nil {
				t.Fatal(err)
			}
			c, part := checkTransactions(t, h, "linearizable")
			a := c.Explain(t.Context(), part)
			// The read of a lost update may be stale, too, and a stale one part of a write skew.
			named := a.Name == StaleRead || a.Name == "write skew" || s.Lost && a.Name == LostUpdate
			most := 4
			if _, weaker := checkTransactions(t, h, "strong-session-snapshot-isolation"); weaker.Kind == spec.Violation && !named {
				named, most = a.Code != "" && !strings.HasSuffix(a.Code, "-realtime"), MaxOps-1 // a graver anomaly is told instead
			}
			if !named || len(a.Ops) > most || !slices.ContainsFunc(a.Links, func(l Link) bool { return l.Closes }) {
				t.Errorf("%+v: %s, %d operations: %s %s", s, a.Name, len(a.Ops), a.Context, a.Conclusion)
			}
		}
	}
}

func TestPlantedSums(t *testing.T) {
	effort.Slow(t)
	for want, s := range map[string]gen.Shape{"was found at": {Stale: true}, "add up to -1": {Lost: true}} {
		s.Model, s.Clients, s.Ops, s.Keys, s.Reads, s.Crash = "bank", 20, 300, 8, .5, .02
		h, err := s.History()
		if err != nil {
			t.Fatal(err)
		}
		c, part := checkTransactions(t, h, "linearizable")
		if a := c.Explain(t.Context(), part); s.Stale != (a.Name == StaleRead) || len(a.Ops) > 2 || !strings.Contains(a.Conclusion, want) {
			t.Errorf("%+v: %s, %d operations: %s", s, a.Name, len(a.Ops), a.Conclusion)
		}
	}
}
