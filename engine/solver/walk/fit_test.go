package walk_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/order"
	"pinyon/engine/solver/walk"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/loggen"
)

// sharedLog returns a small case whose keys share a log with a position for each write, and its rules.
func sharedLog(t *testing.T, r *rand.Rand) (*boundCase, *order.Rules) {
	for {
		shape := loggen.SmallShape(r)
		shape.Keys = 2 + r.IntN(2)
		shape.Level = loggen.Levels[r.IntN(3)] // these have one order for all keys, and no conditions
		shape.OneLog = true
		shape.OwnPositions = true
		shape.IdleWritesStay = false
		c := bind(t, loggen.Generate(r, shape))
		if rules := c.rules(); rules.HasConditions() {
			return c, rules
		}
	}
}

func TestBoundsEqualThoseOfAllPairs(t *testing.T) {
	effort.Slow(t)
	r := newRand(8)
	bounded := 0
	cases := effort.Cases(2000, 100_000)
	for range cases {
		c, rules := sharedLog(t, r)
		log := walk.LogOf(rules)
		bounds := walk.BoundsOf(rules, log)
		for _, op := range rules.View.Positions() {
			low, high := log.FreeUpTo(op), log.FreeUpTo(op)
			if low == order.InNever {
				low, high = boundsByPairs(rules, log, op)
				if low != walk.BeforeLog && high != walk.AfterLog {
					bounded++
				}
			}
			if gotLow, gotHigh := bounds.Of(op); gotLow != low || gotHigh != high {
				t.Fatalf("operation %d has the bounds %d and %d, want %d and %d\n%v", op, gotLow, gotHigh, low, high, c)
			}
		}
	}
	if 10*bounded < cases {
		t.Errorf("only %d operations without a position were bounded on both sides", bounded)
	}
}

func boundsByPairs(rules *order.Rules, log *order.Log, op int32) (low, high int64) {
	low, high = walk.BeforeLog, walk.AfterLog
	for _, other := range rules.View.Positions() {
		free := log.FreeUpTo(other)
		if free != order.InNever && precedes(rules, other, op) {
			low = max(low, free)
		}
		if free != order.InNever && precedes(rules, op, other) {
			high = min(high, free)
		}
	}
	return low, high
}

// Fit may fail, and its result is only a guess. But it should nearly always find an order if there is one.
func TestFitFindsMostInterleavingsThatHaveRoom(t *testing.T) {
	effort.Slow(t)
	r := newRand(9)
	possible, impossible, found := 0, 0, 0
	for range effort.Cases(3000, 150_000) {
		c, rules := sharedLog(t, r)
		v := rules.View
		withoutGaps := *c
		withoutGaps.oracles = []order.Oracle{must(c.oracles[0].WithSettings([]string{"positions=shared"}))}
		verdict := withoutGaps.check(t, consistency.Options{Mute: true, NoSplit: true})
		if verdict.Kind != spec.Consistent {
			continue
		}
		witness := verdict.Parts[0].Witness
		fitted := walk.Fit(rules, walk.LogOf(rules), witness, nil)
		byKey := make([][]int32, len(v.KeyName))
		for key := range byKey {
			isOther := func(op int32) bool { return int(v.Key[op]) != key }
			ops := slices.DeleteFunc(slices.Clone(witness), isOther)
			for len(ops) > 0 && v.Info[ops[len(ops)-1]] { // nothing needs these
				ops = ops[:len(ops)-1]
			}
			byKey[key] = ops
			if fitted != nil && !slices.Equal(ops, slices.DeleteFunc(slices.Clone(fitted), isOther)) {
				t.Fatalf("%v does not keep the order of each key in %v\n%v", fitted, witness, c)
			}
		}
		switch {
		case fitted != nil && c.AllowsOrder(fitted):
			found++
			possible++
		case canInterleave(c, rules, byKey, nil):
			possible++
		default:
			impossible++
		}
	}
	t.Logf("found %d of %d orders; %d more do not exist", found, possible, impossible)
	if 100*found < 99*possible || 50*impossible < possible {
		t.Error("too few orders were found, or nearly all exist")
	}
}

// canInterleave reports whether the lists can be merged into a witness that begins with placed.
func canInterleave(c *boundCase, rules *order.Rules, lists [][]int32, placed []int32) bool {
	left := slices.Concat(lists...)
	if len(left) == 0 {
		return c.AllowsOrder(placed)
	}
	for i, list := range lists {
		if len(list) == 0 || slices.ContainsFunc(left, func(op int32) bool { return precedes(rules, op, list[0]) }) {
			continue
		}
		rest := slices.Clone(lists)
		rest[i] = list[1:]
		if canInterleave(c, rules, rest, append(placed, list[0])) {
			return true
		}
	}
	return false
}
