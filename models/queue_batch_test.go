package models

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon/internal/algo"
)

// batchesOf returns what a dequeue may take from a queue, and what it then leaves. Of
// an unordered queue it takes any subset.
func batchesOf(queue []int, fifo bool) (all [][2][]int) {
	for chosen := range 1 << len(queue) {
		var parts [2][]int
		for k, v := range queue {
			parts[1-chosen>>k&1] = append(parts[1-chosen>>k&1], v)
		}
		if !fifo || chosen&(chosen+1) == 0 {
			all = append(all, parts)
		}
	}
	return all
}

// The models with batches agree with a list of all states that the queue may be in.
func TestQueueBatchReference(t *testing.T) {
	r, verdicts := rand.New(rand.NewPCG(5, 6)), map[bool]int{}
	for round := range 1500 {
		model, fifo := [...]string{"queue", "unordered-queue"}[round%2], round%2 == 0
		states, calls := [][]int{nil}, []call{{"dequeue", "", "[]"}}
		for len(calls) < 8 && len(states) > 0 {
			kind, v := r.IntN(6), r.IntN(3)
			want := []int{v, r.IntN(3)}[:r.IntN(3)]
			var after [][]int
			for _, queue := range states {
				if kind < 4 {
					after = append(after, append(slices.Clone(queue), v))
					continue
				}
				for _, parts := range batchesOf(queue, fifo) {
					got, none := parts[0], len(parts[0]) == 0 && len(queue) > 0
					same := slices.Equal(got, want) || !fifo && slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want)))
					if kind == 4 && (!none || !fifo) || kind == 5 && same && !none {
						after = append(after, parts[1])
					}
				}
			}
			c := call{"enqueue", fmt.Sprint(v), ""}
			if kind >= 4 {
				c = call{"dequeue", "", jsonList(want, func(v int) string { return fmt.Sprint(v) })}
			}
			if kind == 4 {
				c = call{"dequeue", "", ""}
			}
			states, calls = after, append(calls, c)
		}
		h := raw(t, calls, sequential)
		for i := range h.Ops {
			h.Ops[i].Process, h.Ops[i].NoOut = 0, calls[i] == call{"dequeue", "", ""}
		}
		got := possible(bindTo(t, model, h, Options{}))
		if verdicts[got]++; got != (len(states) > 0) {
			t.Fatalf("%s: %v: possible is %v", model, calls, got)
		}
	}
	if min(verdicts[true], verdicts[false]) < 300 {
		t.Errorf("one-sided: %v", verdicts)
	}
}

// Each list that a dequeue returns in these worlds is also enqueued, so that the
// property tests get the plain models.
func init() {
	p := pool{in: append([]string{"[]", "[0]", "[1]", "[1,0]"}, pools.in...), out: pools.out}
	worlds["queue"], worlds["unordered-queue"] = p, p
}

func jsonList[T any](list []T, text func(T) string) string {
	return "[" + strings.Join(algo.Map(list, text), ",") + "]"
}
