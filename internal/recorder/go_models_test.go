package recorder_test

// These tests check models as people write them, with capacities, pointers and floats.

import (
	"container/heap"
	"container/list"
	"math"
	"math/big"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// inRound returns an operation that overlaps exactly the others of its round.
func inRound[Out any](round int, in int, out Out) history.Op[int, Out] {
	return history.Op[int, Out]{F: "call", In: in, Out: out, Invoke: int64(2 * round), Return: int64(2*round + 1)}
}

// verdictOf returns the verdict or the error of a check. Each operation gets a process of its own.
func verdictOf[S, Out any](t *testing.T, m pinyon.Model[S, int, Out], ops ...history.Op[int, Out]) string {
	for i := range ops {
		ops[i].Process = i
	}
	r, err := pinyon.Check(t.Context(), &history.Of[int, Out]{Ops: ops}, m, pinyon.Options{})
	if err != nil {
		return err.Error()
	}
	return r.Kind.String()
}

func expectVerdict(t *testing.T, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// offer is the step of a queue whose bound is the capacity of its slice. A negative input -n replaces it by an empty one
// with the bound n.
func offer(s []int, in int) (next []int, isAccepted, isPossible bool) {
	if in < 0 {
		return make([]int, 0, -in), true, true
	}
	if len(s) == cap(s) {
		return s, false, true
	}
	return append(s, in), true, true
}

func TestCapacityIsPartOfAState(t *testing.T) {
	whole := pinyon.Model[[]int, int, bool]{Apply: offer}
	onDemand := pinyon.ApplyOnDemand(func(keys pinyon.Keys[[]int], in int) bool {
		next, isAccepted, _ := offer(keys.Get("queue"), in)
		keys.Set("queue", next)
		return isAccepted
	})
	for accepted, want := range []string{"violation", "consistent", "consistent", "violation"} {
		ops := []history.Op[int, bool]{inRound(0, -1, true), inRound(0, -2, true)}
		for i := range 3 {
			ops = append(ops, inRound(1+i, i, i < accepted))
		}
		expectVerdict(t, verdictOf(t, whole, ops...), want)
		expectVerdict(t, verdictOf(t, onDemand, ops...), want)
	}
}

// The second resize leads to a state that differs from an earlier one only in its capacity.
func TestNoVerdictRestsOnMergedCapacities(t *testing.T) {
	deterministic := pinyon.Model[[]int, int, bool]{Apply: offer}
	// Every state of this one gets a number, even while an order is tested.
	nondeterministic := pinyon.Model[[]int, int, bool]{Steps: func(s []int, in int, out *bool) [][]int {
		if next, isAccepted, _ := offer(s, in); out == nil || *out == isAccepted {
			return [][]int{next}
		}
		return nil
	}}
	for accepted, want := range []string{"violation", "violation", "consistent", "violation"} {
		ops := []history.Op[int, bool]{inRound(0, -1, true), inRound(1, -2, true)}
		for i := range 3 {
			ops = append(ops, inRound(2+i, i, i < accepted))
		}
		expectVerdict(t, verdictOf(t, deterministic, ops...), want)
		expectVerdict(t, verdictOf(t, nondeterministic, ops...), want)
	}
}

func TestTwoAppendsInOneStepGiveTwoStates(t *testing.T) {
	coins := pinyon.Model[[]int, int, []int]{
		Init: func() []int { return make([]int, 0, 4) },
		Steps: func(s []int, isToss int, out *[]int) [][]int {
			if isToss == 1 {
				return [][]int{append(s, 0), append(s, 1)}
			}
			if out == nil || slices.Equal(s, *out) {
				return [][]int{s}
			}
			return nil
		},
	}
	expectVerdict(t, verdictOf(t, coins, inRound[[]int](0, 1, nil), inRound[[]int](1, 1, nil), inRound(2, 0, []int{0, 1})), "consistent")
}

type minHeap []int

func (h minHeap) Len() int           { return len(h) }
func (h minHeap) Less(i, j int) bool { return h[i] < h[j] }
func (h minHeap) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *minHeap) Push(x any)        { *h = append(*h, x.(int)) }
func (h *minHeap) Pop() any          { panic("not needed") }

// modifiedLate checks a model whose step calls modify only for the last of many operations.
func modifiedLate[S any](t *testing.T, m pinyon.Model[S, int, int], modify func(S)) string {
	const last = 1500
	m.Apply = func(s S, in int) (S, int, bool) {
		if in == last {
			modify(s)
		}
		return s, in, true
	}
	var ops []history.Op[int, int]
	for i := range last + 1 {
		ops = append(ops, inRound(i, i, i))
	}
	return verdictOf(t, m, ops...)
}

func startingAt[S any](state S) pinyon.Model[S, int, int] {
	return pinyon.Model[S, int, int]{Init: func() S { return state }}
}

// oneState is a spec.States for a model that has no other.
type oneState struct{ state []int }

func (o *oneState) State(int32) []int { return o.state }
func (o *oneState) Number(s []int) int32 {
	o.state = s
	return 0
}

func TestModifiedStateIsAnError(t *testing.T) {
	const want = "op 1500: the model failed: a step modified its state through a pointer"
	expectVerdict(t, modifiedLate(t, startingAt(list.New()), func(s *list.List) { s.PushBack(1) }), want)
	expectVerdict(t, modifiedLate(t, startingAt(&minHeap{}), func(s *minHeap) { heap.Push(s, 1) }), want)
	expectVerdict(t, modifiedLate(t, startingAt[any](big.NewInt(1)), func(s any) { s.(*big.Int).SetInt64(2) }), want)
	expectVerdict(t, modifiedLate(t, startingAt(map[int]*int{1: new(1)}), func(s map[int]*int) { *s[1]++ }), want)
	expectVerdict(t, modifiedLate(t, startingAt(new(make([]int, 0, 1))), func(s *[]int) { _ = append(*s, 1) }), want)
	// No result depends on the state, so a check without an error is vacuous.
	expectVerdict(t, modifiedLate(t, startingAt(list.New()), func(*list.List) {}), "vacuous")

	numbered := startingAt([]int{0})
	numbered.States = func() spec.States[[]int] { return &oneState{} }
	expectVerdict(t, modifiedLate(t, numbered, func(s []int) { s[0]++ }), "a model that sets States gets no copy")

	onDemand := pinyon.ApplyOnDemand(func(keys pinyon.Keys[*list.List], in int) int {
		keys.Get("queue").PushBack(in)
		return in
	})
	onDemand.Init = func() map[string]*list.List { return map[string]*list.List{"queue": list.New()} }
	expectVerdict(t, verdictOf(t, onDemand, inRound(0, 1, 1)), `modified the value of the key "queue" through a pointer`)
}

func TestChangeDeepInALargeStateIsAnError(t *testing.T) {
	type link struct {
		value int
		next  *link
	}
	var initial *link
	for range 200_000 {
		initial = &link{next: initial}
	}
	m := pinyon.Model[*link, int, int]{
		Init: func() *link { return initial },
		Apply: func(s *link, in int) (*link, int, bool) {
			if in == 9 {
				s.next.next.value++
			}
			return s, in, true
		},
	}
	var ops []history.Op[int, int]
	for i := range 10 {
		ops = append(ops, inRound(i, i, i))
	}
	expectVerdict(t, verdictOf(t, m, ops...), "a step modified its state through a pointer")
}

func TestNaNEqualsNaN(t *testing.T) {
	// The input 0 reads, and any other writes the root of that number.
	root := func(in int) float64 { return math.Sqrt(float64(in)) }
	register := pinyon.Model[float64, int, float64]{
		Apply: func(s float64, in int) (float64, float64, bool) {
			if in == 0 {
				return s, s, true
			}
			return root(in), 0, true
		},
		ReadOnly: func(in int, _ *float64) bool { return in == 0 },
	}
	described := register
	described.Holds = func(s float64) any { return s }
	described.Writes = func(in int, _ *float64) (any, bool) { return root(in), in != 0 }
	described.Demands = func(in int, out *float64) (any, bool) {
		if in != 0 || out == nil {
			return nil, false
		}
		return *out, true
	}
	for _, m := range []pinyon.Model[float64, int, float64]{register, described} {
		expectVerdict(t, verdictOf(t, m, inRound(0, -1, 0.0), inRound(0, 4, 0.0), inRound(1, 0, math.NaN())), "consistent")
		expectVerdict(t, verdictOf(t, m, inRound(0, -1, 0.0), inRound(1, 4, 0.0), inRound(2, 0, math.NaN())), "violation")
	}
	onDemand := pinyon.ApplyOnDemand(func(keys pinyon.Keys[float64], in int) float64 {
		next, out, _ := register.Apply(keys.Get("root"), in)
		keys.Set("root", next)
		return out
	})
	expectVerdict(t, verdictOf(t, onDemand, inRound(0, -1, 0.0), inRound(1, 0, math.NaN())), "consistent")
}

func TestModelWithoutInitStartsEmpty(t *testing.T) {
	counts := pinyon.Model[map[int]int, int, int]{Apply: func(s map[int]int, key int) (map[int]int, int, bool) {
		s[key]++
		return s, s[key], true
	}}
	expectVerdict(t, verdictOf(t, counts, inRound(0, 7, 1), inRound(1, 7, 2)), "consistent")
}

// repairer returns pointers to 0, and sets their targets to 1 when it is closed.
type repairer struct {
	mu      sync.Mutex
	results []*int
}

func (r *repairer) call(int) (*int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.results = append(r.results, new(0))
	return r.results[len(r.results)-1], nil
}

func (r *repairer) Close() {
	for _, result := range r.results {
		*result = 1
	}
}

func TestStressRefusesAModifiedResult(t *testing.T) {
	alwaysOne := pinyon.Model[int, int, *int]{Apply: func(s, _ int) (int, *int, bool) { return s, new(1), true }}
	got := failureOf(t, func(t pinyon.TB) {
		pinyon.Stress(t, alwaysOne, func() *repairer { return &repairer{} }, (*repairer).call, func(*rand.Rand) int { return 0 })
	})
	expectVerdict(t, got, "the result of 0 was modified through a pointer after the call had returned")
}

func TestResultsThatShareAnAppendKeepTheirCapacity(t *testing.T) {
	type outbox struct {
		queue  []int
		isSent bool
	}
	for _, evicts := range []bool{false, true} {
		// The input 0 asks how many elements still fit.
		m := pinyon.Model[outbox, int, int]{
			Init: func() outbox { return outbox{queue: make([]int, 0, 4)} },
			Steps: func(s outbox, in int, free *int) []outbox {
				if in == 0 {
					if free != nil && *free != cap(s.queue)-len(s.queue) {
						return nil
					}
					return []outbox{s}
				}
				if evicts && len(s.queue) == cap(s.queue) {
					s.queue = slices.Delete(s.queue, 0, 1)
				}
				queue := append(s.queue, in)
				return []outbox{{queue, false}, {queue, true}}
			},
		}
		expectVerdict(t, verdictOf(t, m, inRound(0, 1, 0), inRound(1, 0, 3)), "consistent")
	}
}

func TestDebugLetsAReadCloneItsState(t *testing.T) {
	m := pinyon.Model[[]int, int, int]{
		Init: func() []int { return make([]int, 0, 8) },
		Apply: func(s []int, in int) ([]int, int, bool) {
			s = slices.Clone(s)
			if in != 0 {
				s = append(s, in)
			}
			return s, len(s), true
		},
		ReadOnly: func(in int, _ *int) bool { return in == 0 },
	}
	h := &history.Of[int, int]{Ops: []history.Op[int, int]{inRound(0, 0, 0), inRound(1, 7, 1), inRound(2, 0, 1)}}
	if _, err := pinyon.Check(t.Context(), h, m, pinyon.Options{Debug: true}); err != nil {
		t.Error(err)
	}
}
