package porcupine_test

// These tests check Model.Order against a search that tries every order.

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"pinyon/consistency/porcupine"
	"pinyon/internal/testkit/effort"
)

// byNumber orders the operations whose Metadata is a number.
func byNumber(a, b porcupine.Operation) porcupine.Ordering {
	x, hasX := a.Metadata.(int)
	y, hasY := b.Metadata.(int)
	switch {
	case hasX && hasY && x < y:
		return porcupine.HardBefore
	case hasX && hasY && x > y:
		return porcupine.HardAfter
	}
	return porcupine.Unordered
}

// mixer's state depends on the order of all its inputs. The input 0 reads it. A timeout has the output nil.
var mixer = porcupine.Model{
	Init: func() any { return 0 },
	Step: func(state, in, out any) (bool, any) {
		if in == 0 {
			return out == nil || out == state, state
		}
		return true, (state.(int)*31 + in.(int)) % 1_000_003
	},
	Order: byNumber,
}

// mixerHistory returns a correct history, in which an operation overlaps up to reach others on each side.
func mixerHistory(r *rand.Rand, n, reach int, timeouts float64) (ops []porcupine.Operation) {
	state := mixer.Init()
	for i := range n {
		op := porcupine.Operation{ClientId: i % reach, Input: r.IntN(4), Output: state, Metadata: i}
		op.Call = int64(i - r.IntN(reach))
		op.Return = int64(i + r.IntN(reach))
		isTimeout := r.Float64() < timeouts
		if isTimeout {
			op.Return = math.MaxInt64
			op.Output = nil
			op.Metadata = nil
		}
		if !isTimeout || r.IntN(2) == 0 {
			_, state = mixer.Step(state, op.Input, nil)
		}
		ops = append(ops, op)
	}
	return ops
}

func mustPrecede(a, b porcupine.Operation) bool {
	return a.Return < b.Call || byNumber(a, b) == porcupine.HardBefore
}

// hasLegalOrder tries every order of ops.
func hasLegalOrder(state any, ops []porcupine.Operation) bool {
	for i, op := range ops {
		rest := slices.Delete(slices.Clone(ops), i, i+1)
		isBlocked := slices.ContainsFunc(rest, func(other porcupine.Operation) bool { return mustPrecede(other, op) })
		if ok, next := mixer.Step(state, op.Input, op.Output); ok && !isBlocked && hasLegalOrder(next, rest) {
			return true
		}
	}
	return len(ops) == 0
}

func checkLinearization(t *testing.T, ops []porcupine.Operation, info porcupine.LinearizationInfo) {
	t.Helper()
	order := info.PartialLinearizationsOperations()[0][0]
	state, ok := mixer.Init(), len(order) == len(ops)
	for i := 0; ok && i < len(order); i++ {
		ok, state = mixer.Step(state, order[i].Input, order[i].Output)
		blocks := func(op porcupine.Operation) bool { return mustPrecede(op, order[i]) }
		ok = ok && !slices.ContainsFunc(order[i+1:], blocks)
	}
	if !ok {
		t.Fatalf("%v is no linearization of %v", order, ops)
	}
}

// asEvents returns the calls and returns of ops by time. The returns have the metadata.
func asEvents(ops []porcupine.Operation) (events []porcupine.Event) {
	for i, op := range ops {
		events = append(events, porcupine.Event{Kind: porcupine.CallEvent, Id: i, Value: op.Input})
	}
	for i, op := range ops {
		events = append(events,
			porcupine.Event{Kind: porcupine.ReturnEvent, Id: i, Value: op.Output, Metadata: op.Metadata})
	}
	timeOf := func(e porcupine.Event) int64 {
		if e.Kind == porcupine.CallEvent {
			return ops[e.Id].Call
		}
		return ops[e.Id].Return
	}
	slices.SortStableFunc(events, func(a, b porcupine.Event) int { return cmp.Compare(timeOf(a), timeOf(b)) })
	return events
}

func TestOrderAgainstEveryOrder(t *testing.T) {
	effort.Slow(t)
	nondeterministic := porcupine.NondeterministicModel{
		Init: func() []any { return []any{0} },
		Step: func(state, in, out any) []any {
			if ok, next := mixer.Step(state, in, out); ok {
				return []any{next}
			}
			return nil
		},
		Order: byNumber,
		Allow: []string{"oracle-unused"}, // a short history may have no two numbers that differ
	}
	mixer := mixer
	mixer.Allow = nondeterministic.Allow
	r := rand.New(rand.NewPCG(1, 2))
	counts := map[bool]int{}
	cases := effort.Cases(600, 20_000)
	for i := range cases {
		ops := mixerHistory(r, 1+r.IntN(9), 1+r.IntN(3), 0.2)
		for range r.IntN(3) {
			ops[r.IntN(len(ops))].Metadata = r.IntN(len(ops)) // perhaps on a timeout, which must obey it too
		}
		want := hasLegalOrder(0, ops)
		counts[want]++
		result, info := porcupine.CheckOperationsVerbose(mixer, ops, 0)
		if (result == porcupine.Ok) != want || porcupine.CheckEvents(mixer, asEvents(ops)) != want ||
			porcupine.CheckOperations(nondeterministic.ToModel(), ops) != want {
			t.Fatalf("case %d: some check of %v does not return %v", i, ops, want)
		}
		if want {
			checkLinearization(t, ops, info)
		} else if !strings.Contains(info.String(), "not linearizable, with oracle Order") {
			t.Fatalf("case %d: %v", i, info)
		}
		if i%20 == 0 {
			if err := porcupine.Visualize(mixer, info, io.Discard); err != nil {
				t.Fatal(err)
			}
		}
	}
	if min(counts[true], counts[false]) < cases/5 {
		t.Errorf("one verdict is rare: %v", counts)
	}
}

func TestOrderDecidesALongHistoryWithTimeouts(t *testing.T) {
	effort.Slow(t)
	ops := mixerHistory(rand.New(rand.NewPCG(1, 2)), 3000, 16, 0.01)
	result, info := porcupine.CheckOperationsVerbose(mixer, ops, time.Minute)
	if result != porcupine.Ok {
		t.Fatal(info)
	}
	checkLinearization(t, ops, info)
}

// Each partition is ordered alone, and a contradiction with real time names the metadata.
func TestOrderInPartitions(t *testing.T) {
	model := mixer
	model.Partition = func(ops []porcupine.Operation) [][]porcupine.Operation {
		return [][]porcupine.Operation{ops[:1], nil, ops[1:]}
	}
	ops := []porcupine.Operation{
		{Input: 1, Call: 0, Return: 1, Metadata: 9},
		{Input: 2, Call: 2, Return: 5, Metadata: 7},
		{Input: 0, Output: 0, Call: 3, Return: 4, Metadata: 6},
	}
	if !porcupine.CheckOperations(model, ops) {
		t.Error("operations of different partitions were compared")
	}
	ops[2].Call = 6
	ops[2].Return = 7
	ops[2].Output = 2
	result, info := porcupine.CheckOperationsVerbose(model, ops, 0)
	if result != porcupine.Illegal || !strings.Contains(info.String(), "metadata 6 comes before 7") {
		t.Errorf("%s: %v", result, info)
	}
}

// The model panics in a state that no legal order reaches. That must not make the check forget Order.
func TestOrderWithAModelThatPanics(t *testing.T) {
	model := mixer
	model.Init = func() any { return nil }
	model.Step = func(state, in, out any) (bool, any) {
		if in == "open" {
			return true, 0
		}
		return mixer.Step(state.(int), in, out)
	}
	ops := []porcupine.Operation{
		{Input: "open", Call: 1, Return: 2},
		{Input: 1, Call: 3, Return: 6, Metadata: 1},
		{Input: 0, Output: 0, Call: 4, Return: 5, Metadata: 2},
	}
	if got, _ := porcupine.CheckOperationsVerbose(model, ops, 0); got != porcupine.Illegal {
		t.Errorf("got %s, want Illegal", got)
	}
}

func TestFaultyOrderGivesNoVerdict(t *testing.T) {
	ops := []porcupine.Operation{{Input: 1, Call: 0, Return: 1, Metadata: 1}, {Input: 2, Call: 2, Return: 3}}
	for want, order := range map[string]func(a, b porcupine.Operation) porcupine.Ordering{
		"contradicts itself": func(_, _ porcupine.Operation) porcupine.Ordering { return porcupine.HardBefore },
		"b is operation 1 (client 0, 2, Metadata": func(a, b porcupine.Operation) porcupine.Ordering {
			return porcupine.Ordering(a.Metadata.(int) - b.Metadata.(int))
		},
	} {
		t.Run(want, func(t *testing.T) {
			defer func() {
				if got := fmt.Sprint(recover()); !strings.Contains(got, "Model.Order") || !strings.Contains(got, want) {
					t.Errorf("the panic is %s", got)
				}
			}()
			model := mixer
			model.Order = order
			porcupine.CheckOperations(model, ops)
		})
	}
}

func panicText(f func()) (text string) {
	defer func() { text = fmt.Sprint(recover()) }()
	f()
	return
}

func TestAllowTakesOnlyCodes(t *testing.T) {
	m := mixer
	m.Allow = []string{"oracle-unusd"}
	if text := panicText(func() { porcupine.CheckOperations(m, nil) }); !strings.Contains(text, "Model.Allow: no warning has the code") {
		t.Error(text)
	}
}

func TestOrderThatOrdersNothingIsNoPass(t *testing.T) {
	m := mixer
	m.Partition = func(ops []porcupine.Operation) [][]porcupine.Operation {
		return slices.Collect(slices.Chunk(ops, 2))
	}
	for warns, numbers := range map[bool][]any{false: {1, 2, 3, 3}, true: {int64(1), int64(2), int64(3), int64(3)}} {
		var ops []porcupine.Operation
		for i, number := range numbers {
			ops = append(ops, porcupine.Operation{ClientId: i, Input: 0, Output: 0, Return: 1, Metadata: number})
		}
		m.Allow = nil
		for form, check := range []func(){
			func() { porcupine.CheckOperations(m, ops) },
			func() { porcupine.CheckOperationsTimeout(m, ops, time.Minute) },
			func() { porcupine.CheckOperationsVerbose(m, ops, time.Minute) },
			func() { porcupine.CheckEvents(m, asEvents(ops)) },
		} {
			text := panicText(check)
			if strings.Contains(text, "no operation before another") != warns || strings.Contains(text, "Model.Allow") != warns {
				t.Errorf("form %d, with Metadata of the type %T: the panic is %s", form, numbers[0], text)
			}
		}
		m.Allow = []string{"oracle-unused"}
		result, info := porcupine.CheckOperationsVerbose(m, ops, 0)
		if result != porcupine.Ok || strings.Contains(info.String(), "warning") != warns {
			t.Errorf("with Metadata of the type %T: %s", numbers[0], info)
		}
	}
}
