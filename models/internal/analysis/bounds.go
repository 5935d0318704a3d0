package analysis

import (
	"cmp"
	"slices"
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

// runningSum is a sum that grows at certain times.
type runningSum struct {
	at  []int64
	sum []history.Value // before any, after the first, after the second, ...
}

// runningSumOf sums the numbers of ops in the order of their times.
func runningSumOf(ops []int, time func(i int) int64, number func(i int) history.Value) (s runningSum) {
	ops = slices.Clone(ops)
	algo.SortStableFunc(ops, func(a, b int) int { return cmp.Compare(time(a), time(b)) })
	s.sum = []history.Value{history.Int(0)}
	for _, i := range ops {
		next, _ := decode.Sum(s.sum[len(s.sum)-1], number(i))
		s.at, s.sum = append(s.at, time(i)), append(s.sum, next)
	}
	return s
}

// until returns the sum of the times for which in holds, which must be all up
// to a certain one.
func (s runningSum) until(in func(t int64) bool) history.Value {
	return s.sum[sort.Search(len(s.at), func(i int) bool { return !in(s.at[i]) })]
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
	surelyUp, surelyDown := runningSumOf(acked, b.when.ReturnTime, part(true)), runningSumOf(acked, b.when.ReturnTime, part(false))
	maybeUp, maybeDown := runningSumOf(adds, b.when.CallTime, part(true)), runningSumOf(adds, b.when.CallTime, part(false))
	start := b.initial
	if !decode.IsInt(start) {
		start = zero
	}
	for _, i := range reads {
		b.when.budget.Check()
		sure := func(ret int64) bool { return b.when.Before(ret, b.when.CallTime(i)) }
		maybe := func(call int64) bool { return !b.when.Before(b.when.ReturnTime(i), call) }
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
