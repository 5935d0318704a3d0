package paths_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/brute"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/models"
)

// containerKind is a built-in container, with the names of an operation that adds and one that removes.
type containerKind struct {
	model, add, take string
	batches          bool
}

var containerKinds = []containerKind{
	{model: "queue", add: "enqueue", take: "dequeue"},
	{model: "queue", add: "enqueue", take: "dequeue", batches: true},
	{model: "queue:capacity=2", add: "enqueue", take: "dequeue"},
	{model: "unordered-queue", add: "enqueue", take: "dequeue"},
	{model: "unordered-queue", add: "enqueue", take: "dequeue", batches: true},
	{model: "stack", add: "push", take: "pop"},
	{model: "priority-queue", add: "insert", take: "poll"},
	{model: "deque", add: "push-back", take: "pop-back"},
}

type rawOp = history.Op[history.Value, history.Value]

func (k containerKind) bind(t *testing.T, ops []rawOp, initial history.Value) *spec.Subject {
	t.Helper()
	h := &history.Raw{}
	h.Header.Initial = initial
	for i := range ops {
		h.Add(&ops[i])
	}
	entry, err := models.Lookup(k.model)
	if err != nil {
		t.Fatal(err)
	}
	s, err := entry.Bind(h, models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// randomOp returns an add, a removal or a peek, with any result.
func (k containerKind) randomOp(r *rand.Rand) rawOp {
	element := func() history.Value { return value(5 + r.IntN(2)) }
	switch x := r.IntN(10); {
	case x < 2 && strings.Contains(k.model, "capacity"):
		return rawOp{F: k.add, In: element(), Out: history.False}
	case x < 6:
		return rawOp{F: k.add, In: element()}
	case x < 7:
		return rawOp{F: "peek", Out: element()}
	case x < 8 && k.batches:
		return rawOp{F: k.take, Out: history.Array(element(), element())}
	}
	return rawOp{F: k.take, Out: element()}
}

func checkAt(t *testing.T, s *spec.Subject, levelName string, maxStates int64) spec.Part {
	t.Helper()
	level, err := consistency.LookupLevel(levelName)
	if err != nil {
		t.Fatal(err)
	}
	options := consistency.Options{MaxStates: maxStates, Mute: true}
	v, err := consistency.CheckSubject(context.Background(), s, level, options)
	if err != nil {
		t.Fatal(err)
	}
	return v.Parts[0]
}

func TestObviousEqualsReference(t *testing.T) {
	effort.Slow(t)
	r := rand.New(rand.NewPCG(70, 4))
	histories := effort.Cases(500, 15_000)
	for _, k := range containerKinds {
		passes, obvious := 0, 0
		for range histories {
			var ops []rawOp
			for i, e := range intervals(r, shape{ops: 2 + r.IntN(6), processes: 1 + r.IntN(4)}) {
				op := k.randomOp(r)
				op.Process, op.Invoke, op.Return = e.process, e.call, e.ret
				if i > 0 && r.IntN(6) == 0 {
					op.Process, op.Outcome, op.Out = 10+i, history.Info, history.Absent
				}
				ops = append(ops, op)
			}
			initial := []history.Value{history.Absent, history.Array(value(5)), history.Array(value(6), value(6))}
			s := k.bind(t, ops, initial[r.IntN(3)])
			level := []string{"linearizable", "sequential"}[r.IntN(2)]
			got := checkAt(t, s, level, 0)
			want, _, err := brute.Decide(s, level, nil)
			if err != nil || want == (got.Kind == spec.Violation) {
				t.Fatalf("%v at %s: %v by %s, want consistent = %v (%v)\n%s",
					k, level, got.Kind, got.Engine, want, err, show(s))
			}
			if want {
				passes++
			}
			if got.Engine != "obvious" {
				continue
			}
			obvious++
			if got.Proof.Kind == spec.ProofCore && level == "linearizable" {
				if err := coreAt(s, level, got.Proof.Ops); err != nil {
					t.Fatalf("%v: core %v: %v\n%s", k, got.Proof.Ops, err, show(s))
				}
			}
		}
		t.Logf("%v: %d passes, %d obvious violations", k, passes, obvious)
		if 8*min(passes, obvious) < histories {
			t.Errorf("%v: each must be an eighth of %d histories", k, histories)
		}
	}
}

// A search could not get through the concurrent and pending operations that precede these violations.
func TestObviousNeedsNoSearch(t *testing.T) {
	const copies = 60
	for _, k := range containerKinds {
		for _, c := range []struct {
			name     string
			returned int // the element of the last removals
			removals int
			levels   []string
		}{
			{"never added", 9, 1, []string{"linearizable", "sequential"}},
			{"removed too often", 5, copies + 2, []string{"linearizable", "sequential"}},
			{"removed once too often before the last add", 5, copies + 1, []string{"linearizable"}},
		} {
			var ops []rawOp
			add := func(op rawOp, at int64) {
				op.Process, op.Invoke, op.Return = len(ops), at, at+1
				ops = append(ops, op)
			}
			for range copies {
				add(rawOp{F: k.add, In: value(5)}, 0)
				add(rawOp{F: k.add, In: value(6), Outcome: history.Info}, 0)
				add(rawOp{F: k.take, Outcome: history.Info}, 0)
			}
			for range c.removals {
				out := value(c.returned)
				if k.batches {
					out = history.Array(out)
				}
				add(rawOp{F: k.take, Out: out}, 10)
			}
			add(rawOp{F: k.add, In: value(5)}, 20)
			for _, level := range c.levels {
				if got := checkAt(t, k.bind(t, ops, history.Absent), level, 100); got.Engine != "obvious" ||
					got.Kind != spec.Violation {
					t.Errorf("%s: %v by %s", fmt.Sprint(k, c.name, level), got.Kind, got.Engine)
				}
			}
		}
	}
}

// The description of a built-in container's elements is void once its initial state is replaced.
func TestObviousIgnoresChangedModel(t *testing.T) {
	m := models.Queue(value(1))
	m.Init = func() models.Run { return models.RunOf(value(2)) }
	if got := checkAt(t, queueOf(t, m, dequeue(1, 2, 0, 1)), "linearizable", 0); got.Kind != spec.Consistent {
		t.Errorf("%v by %s", got.Kind, got.Engine)
	}
}
