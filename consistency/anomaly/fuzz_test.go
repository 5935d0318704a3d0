package anomaly

import (
	"flag"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/internal/subset"
	"pinyon/engine/brute"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/taxonomy"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/histgen"
	"pinyon/models"
)

var fuzzN = flag.Int("fuzz.n", effort.Cases(4000, 12_000), "random histories for TestCoresAgainstBruteForce")

var (
	orderLevels = []string{"linearizable", "linearizable", "linearizable", "linearizable", "sequential", "ordered-sequential", "regular-sequential",
		"bounded-staleness:k=2", "bounded-staleness:t=2ns", "per-key-sequential", "timeline", "regular", "safe", "prefix-linearizable"}
	viewLevels = []string{"pram", "causal", "causal-memory", "causal-convergence", "read-your-writes", "monotonic-reads", "writes-follow-reads"}
)

// The brute-force reference accepts every closure of a consistent history, and
// rejects the core of every violation.
func TestCoresAgainstBruteForce(t *testing.T) {
	effort.Slow(t)
	gens := []*histgen.Gen{
		histgen.New(1, histgen.Options{Lines: true, MaxKeys: 2}),
		histgen.New(2, histgen.Options{Squeezed: true}),
		histgen.New(3, histgen.Options{Models: []string{"cas-register", "kv", "queue", "stack"}, MaxKeys: 1, MaxOps: 10}),
		histgen.New(4, histgen.Options{Models: []string{"register", "kv"}, Weak: true, MaxOps: 7}),
	}
	rng, names, closures, unusual := rand.New(rand.NewPCG(1, 1)), map[Name]int{}, 0, 0
	for n := 0; n < *fuzzN && !t.Failed(); n++ {
		h, levels := gens[n%4].Next(), orderLevels
		if n%4 == 3 {
			levels = viewLevels
		}
		c, v := checkCase(t, h, levels[rng.IntN(len(levels))])
		if i := slices.IndexFunc(v.Parts, func(p spec.Part) bool { return p.Kind == spec.Violation }); i >= 0 {
			a := c.Explain(t.Context(), &v.Parts[i])
			names[a.Name]++
			if c.possible(t, c.positions(a.Needs), c.positions(a.InFlight)) || len(a.Ops) == 0 || a.Conclusion == "" {
				t.Errorf("%s: this explains nothing: %+v\n%s", c.Level.Name, a, h.Text())
			}
			if c.keepsWhatBreaks(t, a) {
				unusual++
			}
			continue
		}
		e := cores.NewExplorer(c.current(), budget.Budget{}, &spec.Part{Ops: c.Subject.View.N})
		for range 2 {
			part := e.Cut(e.Closure(algo.Filter(e.Pool, func(int32) bool { return rng.IntN(3) == 0 })))
			if closures++; !c.possible(t, part.Ops, part.InFlight) {
				t.Errorf("%s: the closure %+v of a consistent history is a violation\n%s", c.Level.Name, part, h.Text())
			}
		}
	}
	if t.Log(closures, "closures;", names); !t.Failed() && (closures < *fuzzN/2 || len(names) < 12) {
		t.Error("too few closures or kinds of anomalies")
	}
	if unusual > 1+*fuzzN/1000 {
		t.Errorf("%d histories keep the level that their anomaly usually breaks", unusual)
	}
}

// keepsWhatBreaks reports whether the history keeps the level that the table gives for a.
func (c *Case) keepsWhatBreaks(t *testing.T, a *Anomaly) bool {
	i := slices.IndexFunc(taxonomy.Table, func(k taxonomy.Kind) bool { return k.Name == string(a.Name) })
	if i < 0 {
		t.Fatalf("the table lacks %q", a.Name)
	}
	name := strings.Replace(taxonomy.Table[i].Breaks, taxonomy.AnyLevel, "sequential", 1)
	if slices.ContainsFunc(a.Links, func(l Link) bool { return l.Source == RealTime }) && consistency.Implies("sequential", name) {
		name = "linearizable"
	}
	level, _ := consistency.LookupLevel(name)
	v, err := consistency.CheckSubject(t.Context(), c.Subject, level, consistency.Options{Workers: 1, Mute: true})
	return err == nil && v.Kind == spec.Consistent
}

func checkCase(t *testing.T, h *histgen.Case, level string) (*Case, *spec.Verdict) {
	entry, _ := models.Lookup(h.Model)
	s, err := entry.Bind(history.Pack(h.Raw), models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	c := &Case{Subject: s, Recording: Recording{About: &h.Raw.About}}
	c.Level, _ = consistency.LookupLevel(level)
	v, err := consistency.CheckSubject(t.Context(), s, c.Level,
		consistency.Options{Workers: 1, Timeout: -1, MaxMemory: cores.CheckMemory})
	if err != nil {
		t.Fatal(err)
	}
	return c, v
}

func (c *Case) positions(indexes []int32) (ops []int32) {
	for _, i := range indexes {
		ops = append(ops, opset.IndexOf(c.Subject.View.Ops, i))
	}
	return ops
}

// possible asks the brute-force reference about a part of the history.
func (c *Case) possible(t *testing.T, ops, inFlight []int32) (ok bool) {
	var err error
	if s := subset.Of(c.Subject, ops, inFlight); slices.Contains(viewLevels, c.Level.Name) {
		ok, err = brute.DecideViews(s, c.Level.Name)
	} else {
		ok, _, err = brute.Decide(s, c.Level.Name, nil)
	}
	if err != nil {
		t.Fatal(err)
	}
	return ok
}
