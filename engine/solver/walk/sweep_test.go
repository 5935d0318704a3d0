package walk_test

import (
	"math/rand/v2"
	"testing"

	"pinyon/engine/solver/walk"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/loggen"
)

func describedShape(r *rand.Rand) loggen.Shape {
	shape := loggen.SmallShape(r)
	shape.Object = loggen.Described[r.IntN(len(loggen.Described))]
	isBank := shape.Object.Model == "bank"
	shape.UnknownInitial = isBank && shape.Level.Versions+shape.Level.Missed == 0
	shape.Exempt = shape.Exempt && !isBank // it has only one kind of update
	shape.Timeouts /= 2
	return shape
}

func TestSweepRefutesOnlyViolations(t *testing.T) {
	effort.Slow(t)
	r := newRand(9)
	cases := effort.Cases(3000, 150_000)
	refuted := map[string]int{}
	for range cases {
		c, problem := problemOf(t, r, describedShape)
		if !walk.RefutesByCells(problem()) {
			continue
		}
		refuted[c.Object.Model]++
		if c.Allows(loggen.Strict) {
			t.Fatalf("a consistent history is refuted\n%v", c)
		}
	}
	t.Log(refuted)
	for _, object := range loggen.Described {
		if 300*refuted[object.Model] < cases {
			t.Errorf("too few histories of a %s are refuted", object.Model)
		}
	}
}

// These histories are long enough for sets of values to be forgotten.
func TestSweepBlamesNoCorrectStore(t *testing.T) {
	effort.Slow(t)
	r := newRand(10)
	for range effort.Cases(100, 5000) {
		shape := describedShape(r)
		shape.Ops = 30 << r.IntN(6)
		shape.Keys = 1
		shape.Level = loggen.Levels[0]
		shape.Timeouts /= float64(1 + r.IntN(30))
		shape.Unhinted /= 10
		shape.Batches, shape.StaleReads, shape.HiddenWrites, shape.WrongResults, shape.WrongHints = 0, 0, 0, 0, 0
		c := bind(t, loggen.Generate(r, shape))
		rules := c.rules()
		if walk.RefutesByCells(c.problem(t, rules, inOrderOfHints(rules))) {
			t.Fatalf("a correct store is blamed\n%v", c)
		}
	}
}
