package consistency_test

// These tests compare the JIT search with references, at the levels whose reads may be late. All other
// strategies for a subhistory are turned off, so that none can decide in its place.

import (
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/bits-and-blooms/bitset"

	standby "pinyon/bench/replicas"
	"pinyon/consistency"
	"pinyon/engine"
	"pinyon/engine/brute"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
	"pinyon/internal/leveldef"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/histgen"
	"pinyon/internal/threshold"
	"pinyon/models"
)

var (
	lateShort = flag.Int("late.short", effort.Cases(3000, 200_000), "short histories with late reads")
	lateLong  = flag.Int("late.long", effort.Cases(70, 2100), "long histories with late reads")
)

// onlyJIT is an ablation under which a history goes to the JIT search, either whole or key by key.
type onlyJIT struct{}

var jitStrategies = []string{engine.JITEngine, "late-reads"}

func (onlyJIT) Listed(_, _ string) {}
func (onlyJIT) Enabled(_, strategy string) bool {
	return slices.Contains(jitStrategies, strategy) || slices.Contains([]string{"missed-writes", "keys", "whole"}, strategy)
}

func useOnlyJIT(t *testing.T) {
	size := threshold.LateReads
	threshold.LateReads = 0
	strongerSize := threshold.StrongerLevels
	threshold.StrongerLevels = math.MaxInt
	plan.ActiveAblation = onlyJIT{}
	t.Cleanup(func() {
		threshold.LateReads = size
		threshold.StrongerLevels = strongerSize
		plan.ActiveAblation = nil
	})
}

// mixedReads is a level as a level file makes it: each third read has another promise.
const mixedReads = "mixed reads"

// mixedPromises is such a level with classes at max-staleness.
const mixedPromises = "mixed promises"

// lateLevel returns a level with its definition. bound is that of mixedReads.
func lateLevel(t *testing.T, name string, bound time.Duration) (consistency.Level, leveldef.Definition) {
	if name != mixedReads && name != mixedPromises {
		definition, err := leveldef.Define(name)
		if err != nil {
			t.Fatal(err)
		}
		return must(name), definition
	}
	promises := []consistency.Entitlement{{Early: bound}, {Early: 2 * bound, Sessionless: true}, {Untimed: true}}
	if name == mixedPromises {
		promises = []consistency.Entitlement{
			entitledTo("max-staleness:0"), entitledTo("max-staleness:1+monotonic-reads"),
			entitledTo("max-staleness:" + (3 * bound).String() + "+read-your-writes"),
		}
	}
	of := func(v *history.View, i int32) consistency.Entitlement {
		if !v.Read[i] {
			return consistency.Entitlement{}
		}
		return promises[v.Ops[i]%3]
	}
	return consistency.PerOperation(name, of), leveldef.PerOperation(name, of)
}

// gaveUp reports whether the JIT search was asked, and could not tell.
func gaveUp(v *spec.Verdict) bool {
	return slices.ContainsFunc(v.Parts, func(p spec.Part) bool {
		return p.Kind == spec.Unknown &&
			slices.ContainsFunc(p.Plan, func(a spec.Attempt) bool { return slices.Contains(jitStrategies, a.Decider) })
	})
}

func TestLateReadsEqualBrute(t *testing.T) {
	effort.Slow(t)
	useOnlyJIT(t)
	names := []string{
		"max-staleness:2ns", "max-staleness:0", "max-staleness:1", "max-staleness:1,3ns", "bounded-staleness:t=2ns",
		"bounded-staleness:k=2,t=1ns", "prefix-staleness:t=2ns", "prefix-staleness:k=2", "ordered-sequential",
		"real-time-writes", "regular", "regular-sequential", "safe", "timeline", mixedReads,
		"bounded-staleness:k=2", "bounded-staleness:k=4",
		"max-staleness:9ns+monotonic-reads", "max-staleness:9ns+read-your-writes",
		"max-staleness:2+monotonic-reads+read-your-writes", mixedPromises,
	}
	cases := histgen.New(1, histgen.Options{Oracles: true, Lines: true, MaxKeys: 2})
	rng := rand.New(rand.NewPCG(1, 2))
	verdicts := map[string]int{}
	for n := range *lateShort {
		c := cases.Next()
		s, err := c.Subject()
		oracles, extra := hintOracle(c, rng)
		text := string(c.Text())
		if n%4 == 0 { // a model with choices
			h := &history.Of[models.RegisterIn, history.Value]{Ops: randomRegister(rng)}
			s, err = spec.Erase(h, lossyRegister())
			text = fmt.Sprintf("%+v", h.Ops)
		}
		if err != nil {
			t.Fatal(err)
		}
		s.View.PendingExpires = rng.Int64N(5)
		name := names[n%len(names)]
		if n%4 == 0 || name == "safe" { // which leaves the hints of some reads unused, and warns of that
			oracles = nil
			extra = func(*history.View) func(a, b int32) bool { return nil }
		}
		level, definition := lateLevel(t, name, 1)
		if level.PlacesReadsByHints(s.View, oracles) {
			definition = leveldef.WithHints(definition)
		}
		hinted := extra(s.View)
		if all := hinted; all != nil && strings.HasPrefix(name, "max-staleness") { // a promise about each key
			hinted = func(a, b int32) bool { return s.View.Key[a] == s.View.Key[b] && all(a, b) }
		}
		want, _, err := brute.DecideDefinition(s, definition, hinted)
		if err != nil {
			t.Fatal(err)
		}
		v, err := consistency.CheckSubject(t.Context(), s, level, consistency.Options{Oracles: oracles, Workers: 1})
		if err == nil && v.Kind == spec.Consistent && level.Entitled() == nil {
			err = evidence(s, level.Name, v, hinted)
		}
		// The search only assumes limits for writes that never expire, and leaves out some edges that are no clock's.
		isExact := !slices.Contains(s.View.Info, true) || s.View.PendingExpires > 0 && len(c.Edges) == 0
		isExact = isExact && !s.View.Clock().ByNode() && s.View.Ties != history.TiesPrecede
		if err != nil || isExact && gaveUp(v) || v.Kind != spec.Unknown && (v.Kind != spec.Violation) != want {
			t.Fatalf("history %d at %s, limit %d: %v, %+v; want a pass: %v\n%s",
				n, name, s.View.PendingExpires, err, v, want, text)
		}
		if slices.ContainsFunc(v.Parts, func(p spec.Part) bool { return p.Kind == v.Kind && p.Engine == engine.JITEngine }) {
			verdicts[fmt.Sprint(name, " ", v.Kind)]++
		}
	}
	expectBothVerdicts(t, verdicts, names, *lateShort/len(names)/20)
}

func expectBothVerdicts(t *testing.T, verdicts map[string]int, names []string, least int) {
	t.Log(verdicts)
	for _, name := range names {
		for _, kind := range []spec.Kind{spec.Consistent, spec.Violation} {
			if count := verdicts[fmt.Sprint(name, " ", kind)]; count < least {
				t.Errorf("%s: only %d histories are %v", name, count, kind)
			}
		}
	}
}

// These histories have sets of several words, and need sweeps of all kinds. The bounds are near the true lag.
func TestLongLateReadsEqualReference(t *testing.T) {
	effort.Slow(t)
	useOnlyJIT(t)
	const mayMiss = 9
	byVersions := fmt.Sprint("max-staleness:", mayMiss)
	names := []string{"max-staleness:65ms", byVersions, "prefix-staleness:t=30ms", "ordered-sequential", mixedReads}
	names = append(names, "max-staleness:65ms+monotonic-reads+read-your-writes")
	verdicts := map[string]int{}
	for n := range *lateLong {
		rng := rand.New(rand.NewPCG(uint64(n), 3))
		model := &standby.Models[n%len(standby.Models)]
		name := names[n%len(names)]
		o := standby.Options{
			Calls: 300, Clients: 3 + rng.IntN(2), Keys: 1 + rng.IntN(3), Timeouts: 0.04 * float64(rng.IntN(2)),
			Sessions: n%len(names) >= 2, Stall: rng.IntN(4) == 0, Seed: uint64(n),
		}
		h := model.Simulate(o)
		h.Header.PendingExpires = int64(standby.Timeout / 5)
		s, err := spec.Erase(h, model.Spec())
		if err != nil {
			t.Fatal(err)
		}
		level, definition := lateLevel(t, name, 30*time.Millisecond)
		hard, err := definition.Order(s.View, nil)
		if err != nil {
			t.Fatal(err)
		}
		r := lateReference{model: model, ops: h.Ops, view: s.View, hard: hard, mayMiss: len(h.Ops)}
		if name == byVersions {
			r.mayMiss = mayMiss
		}
		want := spec.Consistent
		tiesKeys := !strings.HasPrefix(name, "max-staleness") // by its sessions
		for key := range int32(o.Keys) {
			if (!tiesKeys || key == 0) &&
				!r.allows(func(x int32) bool { return tiesKeys || s.View.Key[x] == key }) {
				want = spec.Violation
			}
		}
		v, err := consistency.CheckSubject(t.Context(), s, level, consistency.Options{Workers: 1})
		if err != nil || v.Kind != want {
			t.Fatalf("%s at %s, %+v: %v, %+v; want %v", model.Name, name, o, err, v, want)
		}
		verdicts[fmt.Sprint(name, " ", v.Kind)]++
	}
	expectBothVerdicts(t, verdicts, names, *lateLong/len(names)/10)
}

// lateReference decides a history of up to three keys breadth first, with sets as long as the history, and with hard
// order from the level's definition. Leaving a pending write out is a step like placing it.
type lateReference struct {
	model   *standby.Model
	ops     []history.Op[standby.In, standby.State]
	view    *history.View
	hard    *leveldef.Relation
	mayMiss int
}

type lateConfiguration struct {
	states [3]standby.State
	done   *bitset.BitSet
}

func (r lateReference) setOf(has order.Filter) *bitset.BitSet {
	set := bitset.New(uint(r.view.N))
	for x := range r.view.N {
		set.SetTo(uint(x), has(int32(x)))
	}
	return set
}

// allows reports whether the operations that the filter selects have a linearization.
func (r lateReference) allows(isSelected order.Filter) bool {
	v := r.view
	var before, acknowledged []*bitset.BitSet
	for y := range int32(v.N) {
		before = append(before, r.setOf(func(x int32) bool { return r.hard.Has(x, y) }))
		acknowledged = append(acknowledged, r.setOf(func(x int32) bool { return !v.Read[x] && v.Return[x] < v.Invoke[y] }))
	}
	isReady := func(c lateConfiguration, x int) bool {
		return !c.done.Test(uint(x)) && c.done.IsSuperSet(before[x]) &&
			int(acknowledged[x].DifferenceCardinality(c.done)) <= r.mayMiss
	}
	writes := r.setOf(func(x int32) bool { return !v.Read[x] })
	for layer := []lateConfiguration{{done: r.setOf(isSelected.Not())}}; len(layer) > 0; {
		rivals := map[string][]lateConfiguration{}
		for _, c := range layer {
			for x, op := range r.ops { // a read precedes only reads that are called later
				if _, out, _ := r.model.Apply(c.states[v.Key[x]], op.In); v.Read[x] && out == op.Out && isReady(c, x) {
					c.done.Set(uint(x))
				}
			}
			if c.done.All() {
				return true
			}
			key := fmt.Sprint(c.states, c.done.Intersection(writes).Words())
			if !slices.ContainsFunc(rivals[key], func(d lateConfiguration) bool { return d.done.IsSuperSet(c.done) }) {
				others := slices.DeleteFunc(rivals[key], func(d lateConfiguration) bool { return c.done.IsSuperSet(d.done) })
				rivals[key] = append(others, c)
			}
		}
		layer = nil
		for _, list := range rivals {
			for _, c := range list {
				for x := range r.ops {
					if !v.Read[x] && isReady(c, x) {
						layer = append(layer, r.after(c, x)...)
					}
				}
			}
		}
	}
	return false
}

// after returns the configurations in which the write x is done too.
func (r lateReference) after(c lateConfiguration, x int) (next []lateConfiguration) {
	if r.view.Info[x] {
		next = append(next, lateConfiguration{c.states, c.done.Clone().Set(uint(x))})
	}
	state, out, _ := r.model.Apply(c.states[r.view.Key[x]], r.ops[x].In)
	if r.view.Info[x] || out == r.ops[x].Out {
		c.states[r.view.Key[x]] = state
		next = append(next, lateConfiguration{c.states, c.done.Clone().Set(uint(x))})
	}
	return next
}
