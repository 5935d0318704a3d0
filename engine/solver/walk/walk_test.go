package walk_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/solver/walk"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/loggen"
)

// smallProblem returns a small case of one key whose hard order has no cycle, and a function that makes its problem.
func smallProblem(t *testing.T, r *rand.Rand) (*boundCase, func() walk.Problem) {
	return problemOf(t, r, loggen.SmallShape)
}

// problemOf is smallProblem for the shapes that a function draws.
func problemOf(t *testing.T, r *rand.Rand, draw func(*rand.Rand) loggen.Shape) (*boundCase, func() walk.Problem) {
	for {
		shape := draw(r)
		shape.Keys = 1
		c := bind(t, loggen.Generate(r, shape))
		// The window of such a level is a condition, which the walk does not know.
		if c.level.PlacesReadsByHints(c.subject.View, c.oracles) {
			continue
		}
		rules := c.rules()
		if len(rules.Findings) > 0 { // a check reports these before any strategy runs
			continue
		}
		if completed := linear(r, rules); completed != nil {
			return c, func() walk.Problem { return c.problem(t, rules, completed) }
		}
	}
}

// orderWithoutGaps returns a legal order that need not fit the gaps, or nil if a brief walk finds none.
func orderWithoutGaps(p walk.Problem) []int32 {
	p.IgnoreGaps = true
	if result := walk.New(p).Run(budget.Budget{States: 5000}); result.Kind == spec.Consistent {
		return result.Order
	}
	return nil
}

func TestWalkEqualsTryingEveryOrder(t *testing.T) { compareWithEveryOrder(t, false /* hasExample */) }

func TestWalkWithExampleEqualsTryingEveryOrder(t *testing.T) {
	compareWithEveryOrder(t, true /* hasExample */)
}

func compareWithEveryOrder(t *testing.T, hasExample bool) {
	effort.Slow(t)
	r := newRand(1)
	var verdicts tally
	for range effort.Cases(5000, 150_000) {
		c, problem := smallProblem(t, r)
		p := problem()
		// Only hard order and the gaps bind the walk. A monitor tests the numbering afterwards.
		knowsAllRules := len(p.Rules.Numberings) == 0
		if hasExample {
			p.Example = orderWithoutGaps(problem())
		}
		result := walk.New(p).Run(budget.Budget{})
		passes := result.Kind == spec.Consistent
		switch {
		case !passes && (result.Kind != spec.Violation || result.Stuck < 0 || p.Rules.View.Info[result.Stuck]):
			t.Fatalf("the result is %+v\n%v", result, c)
		case passes && !knowsAllRules:
			continue
		case passes && c.Level.Versions == 0 && !c.AllowsOrder(result.Order):
			t.Fatalf("the order %v is no witness\n%v", result.Order, c)
		}
		verdicts.compare(t, c, passes)
	}
	verdicts.requireVariety(t)
}

func TestWalkCanIgnoreGaps(t *testing.T) {
	effort.Slow(t)
	r := newRand(2)
	for range effort.Cases(1000, 20_000) {
		c, problem := smallProblem(t, r)
		p := problem()
		p.IgnoreGaps = true
		passes := walk.New(p).Run(budget.Budget{}).Kind == spec.Consistent
		if !c.IdleWritesStay && passes != c.Allows(loggen.NoGaps) {
			t.Fatalf("passes: %v\n%v", passes, c)
		}
	}
}

func TestRelaxedSearchRefutesMostViolationsAndNothingElse(t *testing.T) {
	effort.Slow(t)
	r := newRand(3)
	passes, violations, refuted := 0, 0, 0
	for range effort.Cases(5000, 150_000) {
		c, problem := smallProblem(t, r)
		refutes := walk.RefutesWhenRelaxed(problem())
		switch allowed := c.Allows(loggen.Strict); {
		case allowed && refutes:
			t.Fatalf("a consistent history is refuted\n%v", c)
		case allowed:
			passes++
		case refutes:
			refuted++
			fallthrough
		default:
			violations++
		}
	}
	t.Logf("%d passes; %d of %d violations are refuted", passes, refuted, violations)
	if 3*passes < violations || 3*violations < passes || 10*refuted < 9*violations {
		t.Error("one verdict is too rare, or too few violations are refuted")
	}
}

func TestRelaxedSearchCanStartInTheMiddle(t *testing.T) {
	effort.Slow(t)
	r := newRand(7)
	passes, refuted := 0, 0
	cases := effort.Cases(5000, 150_000)
	for range cases {
		c, problem := smallProblem(t, r)
		starts, refutes := walk.RefutesFromTheMiddle(problem(), 1)
		switch {
		case starts == 0:
		case c.Allows(loggen.Strict):
			passes++
			if refutes {
				t.Fatalf("a consistent history is refuted\n%v", c)
			}
		case refutes:
			refuted++
		}
	}
	t.Logf("%d passes, and %d violations that are refuted", passes, refuted)
	if 20*min(passes, refuted) < cases {
		t.Error("one verdict is too rare")
	}
}

func TestCheckEqualsTryingEveryOrder(t *testing.T) {
	effort.Slow(t)
	r := newRand(4)
	var verdicts tally
	for i := range effort.Cases(5000, 150_000) {
		c := bind(t, loggen.Generate(r, loggen.SmallShape(r)))
		verdict := c.check(t, consistency.Options{Mute: i%10 > 0})
		if verdict.Kind == spec.Unknown {
			t.Fatalf("the verdict is unknown\n%v", c)
		}
		verdicts.compare(t, c, verdict.Kind != spec.Violation)
		for _, part := range verdict.Parts {
			standsAtVersions := c.Level.Versions == 0 || verdict.ReadsByHints
			if verdict.Kind == spec.Consistent && standsAtVersions && !c.AllowsOrder(part.Witness) {
				t.Fatalf("the order %v is no witness\n%v", part.Witness, c)
			}
		}
	}
	verdicts.requireVariety(t)
}

// longShape returns a shape that loggen.Case.AllowsByWalking can decide.
func longShape(r *rand.Rand) loggen.Shape {
	ops := 100 << r.IntN(4)
	ops += r.IntN(ops * 3 / 2)
	return loggen.Shape{
		Object: loggen.Objects[r.IntN(len(loggen.Objects))], Ops: ops, Clients: 1 + r.IntN(8), Keys: 1,
		Level: loggen.Levels[0], OneLog: true, OwnPositions: true, StartsWithRead: true,
		Timeouts: float64(5+r.IntN(40)) / float64(ops), EmptyEntries: 0.03 * float64(r.IntN(2)),
		HiddenWrites: 0.15 * float64(r.IntN(2)), WrongResults: r.IntN(4) / 3,
	}
}

// inOrderOfHints returns the completed operations of a case that has all its hints, in an order that obeys the rules.
func inOrderOfHints(rules *order.Rules) []int32 {
	v := rules.View
	ops, _ := order.NewGraph(v.N, rules.Hard, v.Info, v.Call, func() bool { return false }).Linear()
	return slices.DeleteFunc(ops, func(op int32) bool { return v.Info[op] })
}

func TestLongHistoriesEqualASimpleWalk(t *testing.T) {
	effort.Slow(t)
	r := newRand(5)
	cases := effort.Cases(100, 3000)
	verdicts := map[spec.Kind]int{}
	refutedWhenRelaxed := 0
	for range cases {
		shape := longShape(r)
		c := bind(t, loggen.Generate(r, shape))
		allowed, known := c.AllowsByWalking()
		if !known {
			continue
		}
		want := spec.Violation
		if allowed {
			want = spec.Consistent
		}
		verdicts[want]++
		if got := c.check(t, consistency.Options{Mute: true, MaxStates: 5_000_000}).Kind; got != want {
			t.Fatalf("the check says %v, want %v\n%v", got, want, c)
		}
		rules := c.rules()
		completed := inOrderOfHints(rules)
		if len(completed) == 0 { // a wrong result has made a write of a read, and closed a cycle
			continue
		}
		if got := walk.New(c.problem(t, rules, completed)).Run(budget.Budget{States: 5_000_000}).Kind; got != want {
			t.Fatalf("the walk says %v, want %v\n%v", got, want, c)
		}
		guided := c.problem(t, rules, completed)
		guided.Example = orderWithoutGaps(c.problem(t, rules, completed))
		if got := walk.New(guided).Run(budget.Budget{States: 5_000_000}).Kind; got != want {
			t.Fatalf("with an example, the walk says %v, want %v\n%v", got, want, c)
		}
		if _, refutes := walk.RefutesFromTheMiddle(c.problem(t, rules, completed), 37); refutes && allowed {
			t.Fatalf("a relaxed search from the middle refutes a consistent history\n%v", c)
		}
		if walk.RefutesWhenRelaxed(c.problem(t, rules, completed)) {
			refutedWhenRelaxed++
			if allowed {
				t.Fatalf("the relaxed search refutes a consistent history\n%v", c)
			}
		}
	}
	t.Logf("%v; the relaxed search refutes %d", verdicts, refutedWhenRelaxed)
	violations := verdicts[spec.Violation]
	if 4*min(verdicts[spec.Consistent], violations) < cases || 10*refutedWhenRelaxed < 9*violations {
		t.Error("one verdict is too rare, or the relaxed search refutes too few violations")
	}
}

// No reference implementation can decide these histories, but the store is correct.
func TestLongHistoriesOfACorrectStorePass(t *testing.T) {
	effort.Slow(t)
	r := newRand(6)
	cases := effort.Cases(60, 1500)
	unknown := 0
	for range cases {
		shape := loggen.SmallShape(r)
		shape.Ops = 60 + r.IntN(400)
		shape.Timeouts /= 8
		shape.EmptyEntries /= 8
		shape.Unhinted /= 4
		shape.Batches, shape.StaleReads, shape.HiddenWrites, shape.WrongResults, shape.WrongHints = 0, 0, 0, 0, 0
		c := bind(t, loggen.Generate(r, shape))
		switch c.check(t, consistency.Options{Mute: true, MaxStates: 200_000}).Kind {
		case spec.Violation:
			t.Fatalf("a correct store is blamed\n%v", c)
		case spec.Unknown:
			unknown++
		}
	}
	if 10*unknown > cases {
		t.Errorf("%d of %d histories are undecided", unknown, cases)
	}
}
