package dropin

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	theirs "github.com/anishathalye/porcupine"

	ours "pinyon/consistency/porcupine"
)

// step is a queue in a string. The input "" dequeues; a nil output is unknown.
func step(state, in, out any) (bool, any) {
	s := state.(string)
	if in != "" {
		return true, s + in.(string)
	}
	n := min(1, len(s))
	return out == nil || out == s[:n], s[n:]
}

// The histories have ties, clients that overlap themselves, and calls that never return.
func TestSameVerdicts(t *testing.T) {
	start := func() any { return "" }
	equal := func(a, b any) bool { return a == b }
	hash := func(s any) uint64 { return uint64(len(s.(string))) }
	models := []ours.Model{{Init: start, Step: step}, {Init: start, Step: step, Equal: equal}, {Init: start, Step: step, Equal: equal, Hash: hash}}
	seen := map[theirs.CheckResult]int{}
	for seed := range uint64(3000) {
		r := rand.New(rand.NewPCG(seed, 0))
		var a []theirs.Operation
		var b []ours.Operation
		for range r.IntN(11) {
			op := ours.Operation{ClientId: r.IntN(2), Input: []any{"", "", "a", "b"}[r.IntN(4)], Output: []any{"", "a", "b"}[r.IntN(3)], Call: r.Int64N(8) - 3}
			if op.Return = op.Call + r.Int64N(4); r.IntN(10) == 0 {
				op.Output, op.Return = nil, math.MaxInt64
			}
			a, b = append(a, theirs.Operation{Input: op.Input, Output: op.Output, Call: op.Call, Return: op.Return}), append(b, op)
		}
		want := theirs.CheckOperationsTimeout(theirs.Model{Init: start, Step: step}, a, 0)
		got, info := ours.CheckOperationsVerbose(models[seed%3], b, 0)
		if seen[want]++; string(got) != string(want) || ours.CheckOperationsTimeout(models[seed%3], b, 0) != got || seed%10 == 0 && info.String() == "" {
			t.Fatalf("seed %d: %s, want %s", seed, got, want)
		}
		order := slices.Concat(info.PartialLinearizations()[0]...)
		if !legal(b, order) || (got == ours.Ok) != (len(order) == len(b)) {
			t.Fatalf("seed %d: %s with the order %v of %v", seed, got, order, b)
		}
	}
	if seen[theirs.Ok] < 500 || seen[theirs.Illegal] < 500 {
		t.Errorf("one-sided: %v", seen)
	}
}

// legal reports whether order is the start of a linearization of ops.
func legal(ops []ours.Operation, order []int) (ok bool) {
	var state any = ""
	for i, x := range order {
		for y := range ops {
			if ops[y].Return < ops[x].Call && !slices.Contains(order[:i], y) {
				return false
			}
		}
		if ok, state = step(state, ops[x].Input, ops[x].Output); !ok {
			return false
		}
	}
	return true
}
