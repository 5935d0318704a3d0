package consistency_test

// These tests are about monotonic reads with keys on demand. Their stores have no fault but a lag, so that the sessions
// decide many of the verdicts.

import (
	"testing"

	"pinyon/consistency"
	"pinyon/engine/brute"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/leveldef"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/servicegen"
)

var balancedService = servicegen.Options{
	Calls: servicegen.Range{10, 12}, Clients: servicegen.Range{2, 3}, Keys: servicegen.Range{1, 3},
	MaxLag: 30, OnlyLags: true, Timeouts: 1, Hints: true,
}

// newMonotonicCase returns a case at a level with monotonic reads, and the name of that level without them.
func newMonotonicCase(t *testing.T, seed uint64, o servicegen.Options) (c conflictCase, weaker string) {
	weaker = []string{"max-staleness:12ns", "max-staleness:31ns", "max-staleness:31ns+read-your-writes"}[seed%3]
	c = newConflictCase(t, seed, o)
	c.level = must(weaker + "+monotonic-reads").Name
	return c, weaker
}

func TestSetbacksOnDemandEqualBrute(t *testing.T) {
	effort.Slow(t)
	var setbacks, undecided int
	for seed := range uint64(*conflictCases) {
		c, weaker := newMonotonicCase(t, seed, balancedService)
		verdict := c.agreedVerdict(seed)
		s := c.subject()
		holds, witness, _ := brute.Decide(s, weaker, c.hints(s))
		if !holds || verdict != spec.Violation {
			continue
		}
		setbacks++
		undecided += toInt(c.checkByJIT(s).Kind == spec.Unknown)
		if verify.Witness(s, c.level, c.hints(s), nil, witness) == nil {
			t.Fatalf("seed %d: the verifier accepts the order %v at %s\n%v", seed, witness, c.level, c.Case)
		}
	}
	t.Logf("%d setbacks, of which the JIT search alone leaves %d undecided", setbacks, undecided)
	if setbacks < *conflictCases/50 || undecided > setbacks/20 {
		t.Error("too few setbacks are decided")
	}
}

func TestClassesOfReadsOnDemandEqualBrute(t *testing.T) {
	effort.Slow(t)
	classes := []spec.Entitlement{
		{},
		spec.ReadPromise{Bound: history.Lag{Time: 31, Versions: -1}}.Entitlement(),
		spec.ReadPromise{Bound: history.Lag{Time: 12, Versions: -1}, MonotonicReads: true}.Entitlement(),
		spec.ReadPromise{Bound: history.Lag{Time: 31, Versions: -1}, MonotonicReads: true}.Entitlement(),
		spec.ReadPromise{Bound: history.Lag{Time: -1, Versions: -1}, MonotonicReads: true}.Entitlement(),
	}
	classOf := func(v *history.View, x int32) spec.Entitlement { return classes[int(v.Invoke[x])%len(classes)] }
	level := consistency.PerOperation("classes", classOf)
	violations := 0
	for seed := range uint64(*conflictCases) {
		c := newConflictCase(t, seed, balancedService)
		s := c.subject()
		holds, err := brute.Allows(s, leveldef.PerOperation(level.Name, classOf), nil)
		if err != nil {
			t.Fatal(err)
		}
		got, err := consistency.CheckSubject(t.Context(), s, level, consistency.Options{Workers: 1, Mute: true})
		if err != nil || got.Kind == spec.Unknown || holds == (got.Kind == spec.Violation) {
			t.Fatalf("seed %d: got %v, %+v, but the reference says %v\n%v", seed, err, got, holds, c.Case)
		}
		violations += toInt(!holds)
	}
	if violations < *conflictCases/10 {
		t.Errorf("only %d violations", violations)
	}
}

// No other strategy could decide a long history of a large service, so the JIT search must not give up.
func TestStickyClientsOfAServicePass(t *testing.T) {
	effort.Slow(t)
	o := servicegen.Options{
		Calls: servicegen.Range{100, 200}, Clients: servicegen.Range{2, 5}, Keys: servicegen.Range{2, 8},
		MaxLag: 11, OnlyLags: true, Sticky: true, Hints: true,
	}
	cases := *conflictCases / 10
	var undecided []uint64
	for seed := range uint64(cases) {
		c, _ := newMonotonicCase(t, seed, o)
		switch c.checkByJIT(c.subject()).Kind {
		case spec.Violation:
			t.Fatalf("seed %d: a correct store fails at %s\n%v", seed, c.level, c.Case)
		case spec.Unknown:
			undecided = append(undecided, seed)
		}
	}
	if len(undecided) > cases/100 {
		t.Errorf("these seeds of %d are undecided: %v", cases, undecided)
	}
}
