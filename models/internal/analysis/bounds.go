package analysis

import (
	"sort"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// counterIn is the input of an operation on a counter: its name, and the integer that it adds, if any.
type counterIn struct {
	F string
	N history.Value
}

// CounterBounds is Jepsen's counter checker.
func CounterBounds() Analysis {
	return perKey(Analysis{
		Name:    "counter-bounds",
		Doc:     "A counter whose reads must lie between the least and the greatest sum that the adds allow.",
		Initial: "The counter starts at 0. To change that, give --init an integer.",
		Traits:  traits.Of{Family: traits.Counter, Updates: counterUpdates, Inference: traits.Inference{Checker: ":reads"}},
	}, boundedOps(), judgeCounter)
}

var counterUpdates = []string{"add", "increment", "decrement"}

// boundedOps are the operations of a counter whose adds return nothing that is checked.
func boundedOps() []decode.Operation[counterIn, history.Value] {
	add := func(n history.Value) counterIn { return counterIn{"add", n} }
	return append(decode.AddAndRead(add, counterIn{F: "read"}), decode.Increments(add)...)
}

// runningSum is a sum that grows with each of some operations. It has one series for each group of the clock.
type runningSum []partialSums

type partialSums struct {
	ops []int
	sum []history.Value // before any, after the first, after the second, ...
}

// runningSumOf sums the numbers of ops in the given order.
func (w when) runningSumOf(ops []int, order func(a, b int) int, number func(i int) history.Value) (s runningSum) {
	for _, group := range w.Groups(algo.SortedFunc(ops, order)) {
		sum := make([]history.Value, len(group)+1)
		sum[0] = history.Int(0)
		for k, i := range group {
			sum[k+1], _ = decode.Sum(sum[k], number(i))
		}
		s = append(s, partialSums{ops: group, sum: sum})
	}
	return s
}

// until returns the sum of the operations for which in holds. In each group, they must be all up to a certain one.
func (s runningSum) until(in func(op int) bool) history.Value {
	total := history.Int(0)
	for _, group := range s {
		n := sort.Search(len(group.ops), func(k int) bool { return !in(group.ops[k]) })
		total, _ = decode.Sum(total, group.sum[n])
	}
	return total
}

func judgeCounter(b *object[counterIn, history.Value]) {
	var adds, acked, reads []int
	for _, i := range b.ops {
		switch op := &b.Ops[i]; {
		case op.Outcome == history.Fail:
		case op.In.F == "add":
			adds = append(adds, i)
			if op.Outcome == history.OK {
				acked = append(acked, i)
			}
		case b.known(i):
			reads = append(reads, i)
		}
	}
	if len(reads) == 0 {
		b.settle(spec.Vacuous, "no read returned a result")
		return
	}
	zero := history.Int(0)
	part := func(positive bool) func(i int) history.Value {
		return func(i int) history.Value {
			if n := b.Ops[i].In.N; decode.CompareNumbers(n, zero) > 0 == positive {
				return n
			}
			return zero
		}
	}
	surelyUp := b.when.runningSumOf(acked, b.when.ByReturn, part(true))
	surelyDown := b.when.runningSumOf(acked, b.when.ByReturn, part(false))
	maybeUp := b.when.runningSumOf(adds, b.when.ByCall, part(true))
	maybeDown := b.when.runningSumOf(adds, b.when.ByCall, part(false))
	start := b.initial
	if !decode.IsInt(start) {
		start = zero
	}
	for _, i := range reads {
		b.when.budget.Check()
		sure := func(add int) bool { return b.when.ReturnedBefore(add, i) }
		maybe := func(add int) bool { return !b.when.ReturnedBefore(i, add) }
		low, _ := decode.Sum(surelyUp.until(sure), maybeDown.until(maybe))
		high, _ := decode.Sum(maybeUp.until(maybe), surelyDown.until(sure))
		low, _ = decode.Sum(start, low)
		high, _ = decode.Sum(start, high)
		if out := b.Ops[i].Out; decode.CompareNumbers(out, low) < 0 || decode.CompareNumbers(out, high) > 0 {
			b.report(true, "out of bounds", []int{i}, "%s read %s, which is not between %s and %s, the least and the most that the adds allow",
				b.h.Where(i), out.Label(), low.Label(), high.Label())
		}
	}
}
