package verify_test

// These tests are about the levels at which reads may be stale.

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"pinyon/engine/brute"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/leveldef"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/histgen"
	"pinyon/internal/testkit/servicegen"
)

var staleLevels = []string{
	"max-staleness:1ns", "max-staleness:0", "max-staleness:1", "max-staleness:2,3ns", "k-linearizability:k=2",
	"prefix-staleness:t=2ns", "prefix-staleness:k=2", "prefix-staleness:k=2,t=1ns", "cosmos-tla2018:k=1",
	"bounded-staleness:k=2", "bounded-staleness:t=2ns", "ordered-sequential", "regular-sequential", "sequential",
	"max-staleness:6ns+monotonic-reads", "max-staleness:2+read-your-writes",
	"max-staleness:3,8ns+monotonic-reads+read-your-writes",
}

// randomPromise may lack either bound, or both.
func randomPromise(r *rand.Rand) spec.ReadPromise {
	return spec.ReadPromise{
		Bound:          history.Lag{Time: time.Duration(r.IntN(9) - 3), Versions: r.Int64N(5) - 2},
		MonotonicReads: r.IntN(2) == 0,
		ReadYourWrites: r.IntN(2) == 0,
	}
}

// mixedLevel returns a level per operation for v, at which most operations have one of two promises.
func mixedLevel(r *rand.Rand, v *history.View, promises [2]spec.ReadPromise) leveldef.Definition {
	others := []spec.Entitlement{
		{}, {Early: 2}, {Untimed: true}, {Sessionless: true}, {Untimed: true, Sessionless: true},
	}
	entitled := map[int]spec.Entitlement{}
	for _, op := range v.Ops {
		entitled[int(op)] = promises[r.IntN(2)].Entitlement()
		if r.IntN(4) == 0 {
			entitled[int(op)] = others[r.IntN(len(others))]
		}
	}
	return leveldef.PerOperation("mixed", func(v *history.View, x int32) spec.Entitlement {
		return entitled[int(v.Ops[x])]
	})
}

func definitionOf(t *testing.T, level string) leveldef.Definition {
	d, err := leveldef.Define(level)
	if err != nil {
		t.Fatal(err)
	}
	return d
}

// staleCase is a short history of replicas, with a level that may or may not allow it.
type staleCase struct {
	run     *replicaRun
	subject *spec.Subject
	level   leveldef.Definition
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
	if r.IntN(4) == 0 {
		c.level = mixedLevel(r, v, [2]spec.ReadPromise{randomPromise(r), randomPromise(r)})
	}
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
	cases := effort.Cases(5000, 100_000)
	for seed := range uint64(cases) {
		c := newStaleCase(t, rand.New(rand.NewPCG(seed, 6)))
		want, err := brute.Allows(c.subject, c.level, c.hints)
		if err != nil {
			t.Fatal(err)
		}
		got, err := verify.AllowsBySweep(c.level, c.subject, c.hints, c.subject.View.Positions())
		if err != nil && c.level.HasConditions() {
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

// promisingLevel returns a level whose reads have bounds and session guarantees.
func promisingLevel(t *testing.T, r *rand.Rand, v *history.View) leveldef.Definition {
	names := []string{"max-staleness:9ns+read-your-writes", "max-staleness:2+monotonic-reads"}
	promises := [2]spec.ReadPromise{randomPromise(r), randomPromise(r)}
	if v.OnDemand { // counts and monotonic reads need fixed keys
		names = names[:1]
		for i := range promises {
			promises[i].Bound.Versions = -1
			promises[i].MonotonicReads = false
		}
	}
	if r.IntN(3) == 0 {
		return definitionOf(t, names[r.IntN(len(names))])
	}
	return mixedLevel(r, v, promises)
}

// compareWitness requires that an order is a witness at d exactly if the reference implementation allows that very
// order. It returns the answer.
func compareWitness(t *testing.T, d leveldef.Definition, s *spec.Subject, order []int32) bool {
	t.Helper()
	isGiven := func(_ *history.View, start []int32) bool {
		return len(start) <= len(order) && slices.Equal(start, order[:len(start)])
	}
	// The reference implementation stops at the last completed operation.
	for len(order) > 0 && s.View.Info[order[len(order)-1]] {
		order = order[:len(order)-1]
	}
	want, err := brute.Allows(s, leveldef.WithCondition(d, isGiven), nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := verify.CheckWitness(d, s, nil, nil, nil, order); want != (err == nil) {
		t.Fatalf("%s: order %v: %v; want %v", d.Name, order, err, want)
	}
	return want
}

func TestWitnessKeepsPromisesOfReads(t *testing.T) {
	effort.Slow(t)
	r := rand.New(rand.NewPCG(9, 9))
	o := servicegen.Small
	o.MaxLag = 20
	answers := map[bool]int{}
	cases := effort.Cases(1500, 30_000)
	for seed := range uint64(cases) {
		c := newStaleCase(t, r)
		answers[compareWitness(t, promisingLevel(t, r, c.subject.View), c.subject, c.run.order)]++

		service := servicegen.Generate(seed, o)
		service.KnowsReads = true
		s, _ := serviceCase(t, service)
		if isAllowed, order, _ := brute.Decide(s, "timeline", nil); isAllowed {
			answers[compareWitness(t, promisingLevel(t, r, s.View), s, order)]++
		}
	}
	if min(answers[true], answers[false]) < cases/4 {
		t.Errorf("one answer is too rare: %v", answers)
	}
}

// Each proof claims that some of the operations are a counterexample.
func TestNoFalseCounterexampleToPromisesOfReads(t *testing.T) {
	effort.Slow(t)
	r := rand.New(rand.NewPCG(10, 10))
	each(t, effort.Cases(500, 20_000), func(c *histgen.Case, s *spec.Subject, _ string) {
		d := promisingLevel(t, r, s.View)
		if isAllowed, _ := brute.Allows(s, d, nil); !isAllowed {
			return
		}
		claim := &spec.Verdict{Kind: spec.Violation, Parts: []spec.Part{{Kind: spec.Violation}}}
		proof := verify.NewFile(s, d.Name, claim)
		if details := d; details.Kind() == leveldef.ByOperation {
			proof.Entitled = details.Entitled
		}
		proof.TryCore = brute.Core
		proof.Parts[0].Exhausted = false
		for _, op := range s.View.Positions() {
			if r.IntN(3) > 0 {
				proof.Parts[0].Core = append(proof.Parts[0].Core, s.ID(op))
			}
		}
		if got, err := proof.Check(s, nil); err != nil || got.Answer == verify.Accepted {
			t.Fatalf("%s: core %v is %v; error %v\n%s", d.Name, proof.Parts[0].Core, got.Answer, err, c.Text())
		}
	})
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

// The read of b must come first, although the read of a, which was called earlier, has to wait for a later write.
func TestSweepCountsMissedWritesOfEachKey(t *testing.T) {
	set := dialCall{name: "set", amount: 1}
	read := dialCall{name: "read"}
	run := &replicaRun{}
	run.Ops = []history.Op[dialCall, int]{
		{Process: 0, Key: "b", In: set, Invoke: 0, Return: 1},
		{Process: 0, Key: "a", In: set, Invoke: 2, Return: 3},
		{Process: 0, Key: "a", In: set, Invoke: 4, Return: 5},
		{Process: 1, Key: "a", In: read, Out: 1, Invoke: 6, Return: 7},
		{Process: 2, Key: "b", In: read, Out: 0, Invoke: 8, Return: 9},
	}
	s := run.subject(t, "read")
	if ok, err := verify.AllowsBySweep(definitionOf(t, "prefix-staleness:k=2"), s, nil, s.View.Positions()); !ok {
		t.Errorf("a correct history was not allowed; error %v", err)
	}
}
