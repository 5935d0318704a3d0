package anomaly_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"pinyon/consistency"
	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
)

// move takes crates from one depot to another. Without To, it counts those in the depot From.
type move struct {
	From, To string
	Crates   int
}

func depots(keys spec.Keys[int], m move) int {
	if m.To == "" {
		return keys.Get(m.From)
	}
	if m.To == m.From {
		return 0
	}
	keys.Set(m.From, keys.Get(m.From)-m.Crates)
	keys.Set(m.To, keys.Get(m.To)+m.Crates)
	return 0
}

const faultyMove = 300

// depotHistory alternates moves and counts, and has a bug from the operation faultyMove on.
func depotHistory(bug string, seed uint64) *history.Of[move, int] {
	const depotCount, calls = 20, 800
	random := rand.New(rand.NewPCG(seed, 0))
	h := &history.Of[move, int]{}
	stock := map[string]int{}
	served := stock
	for i := range calls {
		from := random.IntN(depotCount)
		op := history.Op[move, int]{F: "count", In: move{From: fmt.Sprint("d", from)}, Outcome: history.OK,
			Process: i, Invoke: int64(10 * i), Return: int64(10*i + 5)}
		if i%2 == 1 {
			op.Out = served[op.In.From]
			h.Ops = append(h.Ops, op)
			continue
		}
		op.F = "move"
		op.In.To = fmt.Sprint("d", (from+1+random.IntN(depotCount-1))%depotCount)
		op.In.Crates = 1 + i
		if i == faultyMove && bug == "stall" {
			served = maps.Clone(stock)
		}
		if i != faultyMove || bug != "lost" {
			stock[op.In.From] -= op.In.Crates
		}
		if i != faultyMove || bug == "stall" {
			stock[op.In.To] += op.In.Crates
		}
		h.Ops = append(h.Ops, op)
	}
	return h
}

func explainDepots(t *testing.T, h *history.Of[move, int], level consistency.Level) *anomaly.Anomaly {
	t.Helper()
	model := spec.ApplyOnDemand(depots)
	model.ReadOnly = func(m move, _ *int) bool { return m.To == "" }
	c, violation := findViolation(t, h, model, level)
	return c.Explain(t.Context(), violation)
}

func TestTheStoryOfAKeyNamesTheFaultAndShowsNoBystander(t *testing.T) {
	effort.Slow(t)
	linearizable, _ := consistency.LookupLevel("linearizable")
	for bug, want := range map[string]anomaly.Name{"lost": anomaly.LostWrite, "partial": anomaly.AppliedInPart} {
		for seed := range uint64(3) {
			h := depotHistory(bug, seed)
			a := explainDepots(t, h, linearizable)
			if a.Name != want || !slices.Equal(a.Causes[0].Ops, []int64{faultyMove}) || len(a.Facts.Keys) != 1 {
				t.Fatalf("%s, seed %d: got %q with %+v", bug, seed, a.Title, a.Causes)
			}
			key := a.Facts.Keys[0]
			for _, step := range a.Facts.Steps {
				if in := h.Ops[step.Op.At].In; in.From != key && in.To != key || !strings.Contains(step.Note, key) {
					t.Errorf("%s, seed %d: the story of %s shows %s (%s)", bug, seed, key, step.Op.Text, step.Note)
				}
			}
			first := a.Facts.Steps[0]
			if !strings.HasPrefix(first.Note, "confirms") || strings.Count(a.Facts.State, ":") != 1 {
				t.Errorf("%s, seed %d: it begins with %q, and ends in %s", bug, seed, first.Note, a.Facts.State)
			}
			if a.Size != len(h.Ops) {
				t.Errorf("%s, seed %d: %d operations are offered as a violation by themselves", bug, seed, a.Size)
			}
		}
	}
}

func TestALateNodeIsToldFromALostWriteUnderABound(t *testing.T) {
	effort.Slow(t)
	bounded, err := consistency.MaxStaleness("100ns")
	if err != nil {
		t.Fatal(err)
	}
	for bug, want := range map[string]anomaly.Name{"stall": anomaly.StaleRead, "lost": anomaly.LostWrite} {
		for seed := range uint64(3) {
			if a := explainDepots(t, depotHistory(bug, seed), bounded); a.Name != want {
				t.Errorf("%s, seed %d: got %q: %s", bug, seed, a.Title, a.Conclusion)
			}
		}
	}
}

// A move must return 0 in any state, and one to the same depot reads no key at all.
func TestARefusalThatReadsNoKeyNamesNone(t *testing.T) {
	h := &history.Of[move, int]{}
	h.Ops = append(h.Ops, history.Op[move, int]{F: "move", In: move{From: "d0", To: "d0"}, Out: 1,
		Outcome: history.OK, Invoke: 1, Return: 2})
	linearizable, _ := consistency.LookupLevel("linearizable")
	a := explainDepots(t, h, linearizable)
	if sentence := a.Facts.StepsSentence(); sentence != "No result was found that can come first." {
		t.Errorf("got %q", sentence)
	}
	if len(a.Causes) != 1 || !strings.HasPrefix(a.Causes[0].Text, "That result is explained if") {
		t.Errorf("got %+v", a.Causes)
	}
}

// The verdict has taken the steps of the legal order, so the explanation asks only about the calls on a few keys.
func TestTheStoryOfAKeyDoesNotRepeatTheCallsOnOtherKeys(t *testing.T) {
	const bystanders = 3000
	h := &history.Of[move, int]{}
	add := func(name string, m move, result int) {
		at := int64(10 * len(h.Ops))
		h.Ops = append(h.Ops, history.Op[move, int]{F: name, In: m, Out: result, Invoke: at, Return: at + 5, Outcome: history.OK})
	}
	add("move", move{From: "a", To: "b", Crates: 3}, 0)
	add("count", move{From: "b"}, 3)
	add("move", move{From: "a", To: "b", Crates: 4}, 0) // it is lost
	for i := range bystanders {
		add("move", move{From: fmt.Sprint("d", i), To: fmt.Sprint("d", i+1), Crates: 1}, 0)
	}
	add("count", move{From: "b"}, 3)

	var stepsOfBystanders atomic.Int64
	model := spec.ApplyOnDemand(func(keys spec.Keys[int], m move) int {
		if strings.HasPrefix(m.From, "d") {
			stepsOfBystanders.Add(1)
		}
		return depots(keys, m)
	})
	model.ReadOnly = func(m move, _ *int) bool { return m.To == "" }
	level, _ := consistency.LookupLevel("linearizable")
	c, violation := findViolation(t, h, model, level)
	stepsOfBystanders.Store(0)
	a := c.Explain(t.Context(), violation)
	if steps := a.Facts.Steps; len(steps) != 2 || steps[0].Op.At != 1 || steps[1].Op.At != 2 {
		t.Errorf("the story has the steps %+v", steps)
	}
	if count := stepsOfBystanders.Load(); count > 0 {
		t.Errorf("the explanation took %d steps on other keys", count)
	}
}
