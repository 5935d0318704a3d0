package fifo_test

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon/engine"
	"pinyon/engine/brute"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/solver/fifo"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/models"
)

type op = history.Op[models.QueueIn, history.Value]

// shape says what kind of history to generate.
type shape struct {
	ops, values    int
	gap, duration  int64   // the greatest distance of two calls, and the greatest duration of most operations
	peeks, pending float64 // shares of the operations
}

func randomShape(r *rand.Rand, ops int) shape {
	return shape{
		ops: ops, values: 1 + r.IntN(3), gap: 1 + r.Int64N(5), duration: r.Int64N(10),
		peeks: []float64{0, 0.25}[r.IntN(2)], pending: []float64{0, 0, 0.1, 0.25}[r.IntN(4)],
	}
}

// correct returns a history of a correct queue. Times are small numbers, so that ties are common, and every operation
// has a process of its own, so that real time is the only order.
func correct(r *rand.Rand, s shape) []op {
	ops := make([]op, s.ops)
	instants := make([]float64, s.ops)
	now := int64(0)
	for i := range ops {
		now += r.Int64N(s.gap + 1)
		duration := r.Int64N(s.duration + 1)
		if r.IntN(8) == 0 {
			duration *= 4
		}
		in := models.Dequeue()
		if x := r.Float64(); x < s.peeks {
			in = models.QueueIn{F: "peek"}
		} else if x < (1+s.peeks)/2 {
			in = models.Enqueue(history.Int(int64(1 + r.IntN(s.values))))
		}
		ops[i] = op{Process: i, F: in.F, In: in, Invoke: now, Return: now + duration}
		ops[i].NoOut = in.F == "peek" && r.IntN(10) == 0
		if r.Float64() < s.pending {
			ops[i].Outcome = history.Info
		}
		instants[i] = float64(now) + r.Float64()*float64(duration)
	}
	var queue []history.Value
	byInstant := r.Perm(len(ops))
	slices.SortStableFunc(byInstant, func(a, b int) int { return cmp.Compare(instants[a], instants[b]) })
	for _, i := range byInstant {
		switch o := &ops[i]; {
		case o.Outcome == history.Info && r.IntN(2) == 0: // it has no effect
		case o.F == "enqueue":
			queue = append(queue, o.In.Elem)
		case len(queue) == 0:
			o.Out = history.Null
		case o.F == "peek":
			o.Out = queue[0]
		default:
			o.Out = queue[0]
			queue = queue[1:]
		}
	}
	return ops
}

// doubtful returns a history in which a few results or times are changed, so that it is often just barely a violation,
// or just barely none.
func doubtful(r *rand.Rand, s shape) []op {
	ops := correct(r, s)
	for range r.IntN(6) {
		switch a, b := &ops[r.IntN(len(ops))], &ops[r.IntN(len(ops))]; {
		case r.IntN(3) == 0:
			a.Invoke, b.Invoke = b.Invoke, a.Invoke
			a.Return, b.Return = b.Return, a.Return
		case a.Out != history.Absent && b.Out != history.Absent:
			a.Out, b.Out = b.Out, a.Out
		case a.Out != history.Absent && r.IntN(2) == 0:
			a.Out = history.Null
		case a.Out != history.Absent:
			a.Out = history.Int(int64(1 + r.IntN(s.values)))
		}
	}
	return ops
}

// taskOf returns the check of ops for linearizability.
func taskOf(t *testing.T, ops []op, ties history.Ties) (*spec.Subject, engine.Task) {
	t.Helper()
	h := &history.Of[models.QueueIn, history.Value]{Ops: ops}
	h.Header = history.Header{Ties: ties, HasTies: true}
	s, err := spec.Erase(h, models.Queue())
	if err != nil {
		t.Fatal(err)
	}
	rules := order.NewRules(s.View)
	rules.Hard = order.RealTime(s.View, order.Span{})
	return s, engine.Task{Rules: rules, Machine: s.Machine(context.Background(), s.View, false), Eager: true, Focus: -1}
}

// searchOf returns the search for a task, or nil if its hard order is no interval order.
func searchOf(t *testing.T, task engine.Task) *fifo.Search {
	t.Helper()
	in, out, ok := order.Intervals(task.Rules)
	if !ok {
		return nil
	}
	accesses := task.Machine.(spec.Containers).Accesses()
	p := fifo.Problem{Accesses: accesses, Pending: task.Rules.View.Info, In: in, Out: out}
	if !p.Supported() {
		t.Fatal("the history is not supported")
	}
	return fifo.New(p)
}

func show(ops []op) string {
	var text strings.Builder
	for _, o := range ops {
		fmt.Fprintln(&text, o.Invoke, o.Return, o.Outcome, o.F, o.In.Elem.Text(), o.Out.Text())
	}
	return text.String()
}

// compare requires that the search by itself decides so many histories as isLinearizable does, that its linearizations
// hold, and that both verdicts are common.
func compare(t *testing.T, histories, minOps, maxOps int, isLinearizable func(*spec.Subject, engine.Task) bool) {
	r := rand.New(rand.NewPCG(70, uint64(maxOps)))
	verdicts := map[spec.Kind]int{}
	for compared := 0; compared < histories; {
		ops := doubtful(r, randomShape(r, minOps+r.IntN(maxOps-minOps+1)))
		ties := []history.Ties{history.TiesConcurrent, history.TiesPrecede}[r.IntN(2)]
		s, task := taskOf(t, ops, ties)
		search := searchOf(t, task)
		if search == nil {
			continue
		}
		compared++
		got := search.Run(budget.Budget{})
		verdicts[got.Kind]++
		want := spec.Violation
		if isLinearizable(s, task) {
			want = spec.Consistent
		}
		if got.Kind != want {
			t.Fatalf("%v, want %v (ties %v)\n%s", got.Kind, want, ties, show(ops))
		}
		if err := engine.Confirm(task, got.Order); want == spec.Consistent && err != nil {
			t.Fatalf("the order %v: %v (ties %v)\n%s", got.Order, err, ties, show(ops))
		}
		if legal := task.Machine.(spec.Replayer).Replay(got.Order); legal < len(got.Order) {
			t.Fatalf("only %d operations of the order %v are legal\n%s", legal, got.Order, show(ops))
		}
	}
	t.Log(verdicts)
	if 4*min(verdicts[spec.Consistent], verdicts[spec.Violation]) < histories {
		t.Errorf("each verdict must be that of a quarter of the histories, got %v", verdicts)
	}
}

func TestEqualsReference(t *testing.T) {
	compare(t, effort.Cases(5000, 200_000), 4, 11, func(s *spec.Subject, _ engine.Task) bool {
		consistent, _, err := brute.Decide(s, "linearizable", nil)
		if err != nil {
			t.Fatal(err)
		}
		return consistent
	})
}

func TestEqualsGeneralSearch(t *testing.T) {
	effort.Slow(t)
	compare(t, effort.Cases(1500, 30_000), 12, 28, func(_ *spec.Subject, task engine.Task) bool {
		task.Engine = plan.Search
		task.Mute = true
		part, err := engine.Decide(task)
		if err != nil || part.Kind == spec.Unknown {
			t.Fatal(part.Kind, err)
		}
		return part.Kind != spec.Violation
	})
}

// These histories are linearizable only if a dequeue or peek with a late call is left for later, although it could
// return the head: otherwise the empty result would come after the second enqueue.
func TestLateCallWaitsForEmptyResult(t *testing.T) {
	one := history.Int(1)
	call := func(in models.QueueIn, out history.Value, from, to int64) op {
		return op{Process: int(from), F: in.F, In: in, Out: out, Invoke: from, Return: to}
	}
	for _, late := range []models.QueueIn{models.Dequeue(), models.QueueIn{F: "peek"}} {
		_, task := taskOf(t, []op{
			call(models.Enqueue(one), history.Absent, 0, 1),
			call(models.Dequeue(), one, 2, 20),
			call(models.Dequeue(), history.Null, 3, 20),
			call(models.Enqueue(one), history.Absent, 4, 5),
			call(models.Enqueue(history.Int(2)), history.Absent, 6, 7),
			call(late, one, 10, 11),
		}, history.TiesConcurrent)
		got := searchOf(t, task).Run(budget.Budget{})
		if got.Kind != spec.Consistent || engine.Confirm(task, got.Order) != nil {
			t.Errorf("%s: %v with the order %v", late.F, got.Kind, got.Order)
		}
	}
}

// The engine decides long histories by this search, in a few states for each operation.
func TestLongHistoriesTakeFewStates(t *testing.T) {
	for _, pending := range []float64{0, 0.02} {
		const n = 5000
		r := rand.New(rand.NewPCG(70, 1))
		ops := correct(r, shape{ops: n, values: 3, gap: 100, duration: 300, pending: pending})
		_, task := taskOf(t, ops, history.TiesConcurrent)
		task.Budget.States = 4 * n
		part, err := engine.Decide(task)
		if err != nil || part.Kind != spec.Consistent || part.Engine != "queue-repeats" {
			t.Errorf("%v pending: %v by %s after %d states (%v)", pending, part.Kind, part.Engine, part.States, err)
		}
	}
}

// No legal order gets past two dequeues that have swapped their results, and the explanation names the first.
func TestExplanationNamesTheDequeue(t *testing.T) {
	const elements, swapped = 300, 200
	var ops []op
	for i := range 2 * elements {
		o := op{Process: i, F: "dequeue", In: models.Dequeue(), Out: history.Int(int64(i % 3))}
		if i < elements {
			o = op{Process: i, F: "enqueue", In: models.Enqueue(o.Out)}
		}
		o.Invoke = int64(2 * i)
		o.Return = o.Invoke + 1
		ops = append(ops, o)
	}
	a, b := &ops[elements+swapped], &ops[elements+swapped+1]
	a.Out, b.Out = b.Out, a.Out
	_, task := taskOf(t, ops, history.TiesConcurrent)
	part, err := engine.Decide(task)
	if err != nil || part.Kind != spec.Violation || part.Engine != "queue-repeats" {
		t.Fatalf("%v by %s (%v)", part.Kind, part.Engine, err)
	}
	if e := part.Explain; e.Op != elements+swapped || len(e.Prefix) != elements+swapped {
		t.Errorf("operation %d cannot follow %d others, want %d for both", e.Op, len(e.Prefix), elements+swapped)
	}
}

func TestPausesChangeNothing(t *testing.T) {
	ops := correct(rand.New(rand.NewPCG(70, 2)), shape{ops: 500, values: 3, gap: 10, duration: 40, pending: 0.05})
	_, task := taskOf(t, ops, history.TiesConcurrent)
	want := searchOf(t, task).Run(budget.Budget{})
	search := searchOf(t, task)
	got := search.Run(budget.Budget{States: 1})
	pauses := 0
	for ; got.Budget == budget.States; pauses++ {
		got = search.Run(budget.Budget{States: got.States + 10})
	}
	if pauses < 10 || got.Kind != spec.Consistent || got.States != want.States || !slices.Equal(got.Order, want.Order) {
		t.Errorf("%v in %d states after %d pauses, want %v in %d", got.Kind, got.States, pauses, want.Kind, want.States)
	}
	if got := searchOf(t, task).Run(budget.Budget{Memory: 1000}); got.Budget != budget.Memory {
		t.Errorf("with 1,000 bytes: %v, and the budget %q ran out", got.Kind, got.Budget)
	}
}
