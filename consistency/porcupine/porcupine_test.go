package porcupine

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"pinyon/engine/spec"
)

// list appends an int, and reads all for a nil input. It appends without copying.
var list = Model{
	Init: func() any { return make([]int, 0, 64) },
	Step: func(s, in, out any) (bool, any) {
		if in == nil {
			return slices.Equal(s.([]int), out.([]int)), s
		}
		return true, append(s.([]int), in.(int))
	},
	Equal: func(a, b any) bool { return slices.Equal(a.([]int), b.([]int)) },
}

func wantPanic(t *testing.T, want string, f func()) {
	t.Helper()
	defer func() {
		if got := fmt.Sprint(recover()); !strings.Contains(got, want) {
			t.Errorf("panic %q, want %q", got, want)
		}
	}()
	f()
}

func TestMalformedHistoriesPanic(t *testing.T) {
	call, ret := Event{Id: 7, ClientId: 2, Value: 5}, Event{Kind: ReturnEvent, Id: 7, ClientId: 2}
	for want, events := range map[string][]Event{
		"event 0 (Id 7, client 2, nil) is a return without a call":       {ret},
		"event 0 (Id 7, client 2, nil) returns before its call, event 1": {ret, call},
		"event 0 (Id 7, client 2, 5) is a call without a return":         {call},
		"event 2 (Id 7, client 2, 5) reuses the Id of event 0":           {call, ret, call, ret},
		"event 2 (Id 7, client 2, nil) is a second return":               {call, ret, ret},
	} {
		wantPanic(t, want, func() { CheckEvents(list, events) })
	}
	wantPanic(t, "operation 0 (client 0, 5) returns at 0", func() { CheckOperations(list, []Operation{{Input: 5, Call: 1}}) })
	wantPanic(t, "operation 0 (client 0, five)", func() { CheckOperations(list, []Operation{{Input: "five"}}) })
	torn := list
	torn.PartitionEvent = func(h []Event) [][]Event { return [][]Event{h[:1], h[1:]} }
	wantPanic(t, "partition 0: event 0", func() { CheckEvents(torn, []Event{call, ret}) })
}

// engineAlone checks a history without the first try, which decides all small ones.
func engineAlone(t *testing.T, m Model, ops []Operation) (ok bool, witness []int32) {
	p := partition{ops: ops}
	if err := p.decideWithEngine(t.Context(), &m, false, anyOperation); err != nil {
		t.Fatal(err)
	}
	return p.result.Kind == spec.Consistent, p.result.Witness
}

func TestOnlyTimeOrders(t *testing.T) {
	for _, base := range []int64{math.MinInt64, 0, math.MaxInt64 - 9} {
		for at, want := range []bool{true, true, false} {
			ops := []Operation{{Input: 1, Call: base, Return: base + 1}, {Output: []int{}, Call: base + int64(at), Return: math.MaxInt64}}
			if got, _ := engineAlone(t, list, ops); got != want || CheckOperations(list, ops) != want {
				t.Errorf("read at %d+%d: %v", base, at, got)
			}
		}
	}
}

func TestAppendingModel(t *testing.T) {
	ops := []Operation{{Input: 1}, {Input: 2}, {Input: 3}, {Output: []int{3, 1, 2}, Call: 1, Return: 1}}
	bare := list
	bare.Equal = nil
	if !CheckOperations(list, ops) || !CheckOperations(bare, ops) {
		t.Error("a linearizable history was rejected")
	}
	// The initial state has room for all three, so that every append writes to one array.
	roomy := list
	roomy.Init = func() any { return make([]int, 0, 3) }
	if !CheckOperations(roomy, ops) {
		t.Error("two appends to one state have shared memory")
	}
}

func TestBudgets(t *testing.T) {
	blocked := list
	blocked.StepContext = func(ctx context.Context, _, _, _ any) (bool, any) { <-ctx.Done(); return false, nil }
	if got, _ := CheckOperationsVerbose(blocked, []Operation{{}}, 10*time.Millisecond); got != Unknown {
		t.Errorf("out of time: %s", got)
	}
	maxMemory = 1 << 10
	defer func() { maxMemory = 0 }()
	hard := []Operation{{Output: []int{}, Call: 1, Return: 1}}
	for i := range 30 {
		hard = append(hard, Operation{Input: i})
	}
	wantPanic(t, "out of memory", func() { CheckOperations(list, hard) })
}

func TestReasonAndPage(t *testing.T) {
	m := list
	m.Partition = func(h []Operation) [][]Operation { return [][]Operation{h[:1], nil, h[1:]} }
	got, info := CheckOperationsVerbose(m, []Operation{{Input: 1}, {Input: 4711}, {Output: []int{}, Call: 5, Return: 6, Metadata: "node-b"}}, 0)
	if text := info.String(); got != Illegal || !strings.Contains(text, "partition 2") || !strings.Contains(text, "4711") {
		t.Errorf("%s: %s", got, text)
	}
	info.AddAnnotations([]Annotation{{Tag: "server", Start: 1, Description: "restarted <b>"}})
	m.DescribeOperation = func(in, _ any) string { return fmt.Sprint("described ", in) }
	var page strings.Builder
	if err := Visualize(m, info, &page); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"described 4711", "restarted &lt;b&gt;", "node-b"} {
		if !strings.Contains(page.String(), want) {
			t.Errorf("the page lacks %q", want)
		}
	}
}

// A late append can come last. A late read of nothing is legal only at the start, where it
// cannot be.
func TestLateReturnsMustBeLegal(t *testing.T) {
	ops := []Operation{{Input: 9, Call: -2, Return: -1}, {Output: []int{9}, Call: 2, Return: 3}, {Output: []int{9}, Call: 4, Return: 5}}
	for in, want := range map[any]bool{8: true, nil: false} {
		late := append(slices.Clone(ops), Operation{Input: in, Output: []int{}, Call: 1, Return: math.MaxInt64})
		if got, witness := engineAlone(t, list, late); got != want || want && len(witness) != len(late) {
			t.Errorf("with a late %v: %v, %v", in, got, witness)
		}
	}
}

// fifo enqueues an int, and dequeues for a nil input. A nil output is a timeout.
var fifo = Model{
	Init: list.Init, Equal: list.Equal,
	Step: func(s, in, out any) (bool, any) {
		switch q := s.([]int); {
		case in != nil:
			return true, append(q, in.(int))
		case len(q) == 0:
			return out == nil || out == 0, q
		default:
			return out == nil || out == q[0], q[1:]
		}
	},
}

// backwards has 20 concurrent enqueues, which are dequeued in reverse order, and then one
// more. One dequeue times out. No search gets through the orders of the enqueues.
func backwards() []Operation {
	ops := []Operation{{Input: 21, Call: 2, Return: 3}, {Output: 21, Call: 60, Return: 61}}
	for i := range 20 {
		at := int64(10 + 2*i)
		ops = append(ops, Operation{Input: 1 + i, Return: 1}, Operation{Output: 20 - i, Call: at, Return: at + 1})
	}
	ops[21].Output, ops[21].Return = nil, math.MaxInt64
	return ops
}

func TestLike(t *testing.T) {
	m, twice := fifo, backwards()
	m.Like, m.Items = "queue", func(in, out any) (added, returned any) { return in, out }
	twice[41].Output = 20
	check := func(ops []Operation) CheckResult { return CheckOperationsTimeout(m, ops, time.Minute) }
	if check(backwards()) != Ok || check(twice) != Illegal {
		t.Error("a true claim did not decide")
	}
	if m.Like = "stack"; check(backwards()) != Ok {
		t.Error("a wrong claim changed a verdict")
	}
	m.Like = "counter"
	wantPanic(t, "check Like and Items", func() { check(backwards()) })
	m.Like = "fifo"
	wantPanic(t, `Like is "fifo"`, func() { check(backwards()[:2]) })
}

// An element that Items takes for none must not get the store accused.
func TestLikeWithZeroElement(t *testing.T) {
	m, ops := fifo, backwards()
	m.Like, m.Items = "queue", func(in, out any) (added, returned any) { return in, out }
	ops[0].Input, ops[1].Output, ops[41].Output = 0, 0, 20
	wantPanic(t, "adds no item", func() { CheckOperationsTimeout(m, ops, time.Minute) })
}

// Without Hash, the orders of seven appends must not all be compared with each other.
func TestManyStatesAfterTheSameCalls(t *testing.T) {
	ops := []Operation{{Output: []int{}, Call: 2, Return: 3}}
	for i := range 7 {
		ops = append(ops, Operation{Input: i, Return: 1})
	}
	m, compared := list, 0
	m.Equal = func(a, b any) bool { compared++; return list.Equal(a, b) }
	if ok := CheckOperations(m, ops); ok || compared > 1_000_000 {
		t.Errorf("%v after %d comparisons", ok, compared)
	}
}

// The engine goes on with the first try, rather than start again.
func TestFirstTryGoesOn(t *testing.T) {
	var ops []Operation
	for i := range 7 { // they return in reverse, so that the other searches begin with other orders
		ops = append(ops, Operation{Input: i, Call: int64(i), Return: int64(19 - i)})
	}
	ops = append(ops, Operation{Output: []int{1, 0, 6, 5, 4, 3, 2}, Call: 20, Return: 21})
	m, firstReads := list, 0
	m.Step = func(s, in, out any) (bool, any) {
		if in == nil && slices.Equal(s.([]int), []int{0, 2, 1, 3, 4, 5, 6}) {
			firstReads++
		}
		return list.Step(s, in, out)
	}
	if ok := CheckOperations(m, ops); !ok || firstReads != 1 {
		t.Errorf("%v, and one order was tried %d times", ok, firstReads)
	}
	m.Step = func(s, in, out any) (bool, any) {
		if in == nil && s.([]int)[0] == 1 {
			panic("broken")
		}
		return list.Step(s, in, out)
	}
	wantPanic(t, "operation 7", func() { CheckOperations(m, ops) })
}

// A refused compare-and-set that returns last is taken for pending. The register is still
// inferred, or no search would get through 40 concurrent writes.
func TestLateRefusal(t *testing.T) {
	register := Model{Init: func() any { return 0 }, Step: func(s, in, out any) (bool, any) {
		switch {
		case in == nil:
			return s == out, s
		case out == false:
			return s != in, s
		}
		return true, in
	}}
	ops := []Operation{{Input: 1, Output: false, Call: 0, Return: 9}, {Input: 2, Call: 2, Return: 3}, {Output: 7, Call: 4, Return: 5}}
	for i := range 40 {
		ops = append(ops, Operation{Input: 1 + i%5, Return: 1})
	}
	if got := CheckOperationsTimeout(register, ops, 20*time.Second); got != Illegal {
		t.Error(got)
	}
}
