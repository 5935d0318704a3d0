package guided

// These tests check that the search holds few states, and gets the right ones back after it has dropped them.

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// textLog is a log in one string, with counters of what the search costs. The input 0 reads the log, and any other
// appends an entry.
type textLog struct {
	appends      int // steps of the model that copied the log
	largestTable int // the most states that one machine has held
}

func entry(n int) string { return fmt.Sprintf("<%x>", 7*n+3) }

// textTable implements spec.States.
type textTable struct {
	log     *textLog
	texts   []string
	numbers map[string]int32
}

func (t *textTable) State(n int32) string { return t.texts[n] }

func (t *textTable) Number(text string) int32 {
	if _, known := t.numbers[text]; !known {
		t.numbers[text] = int32(len(t.texts))
		t.texts = append(t.texts, text)
		t.log.largestTable = max(t.log.largestTable, len(t.texts))
	}
	return t.numbers[text]
}

// problem returns a correct history of n operations, in which about eight overlap and every fifth is a read.
func (l *textLog) problem(t *testing.T, n int) Problem {
	random := rand.New(rand.NewPCG(46, 1))
	h := &history.Of[int, string]{}
	text := ""
	for i := range n {
		effect := 10 * int64(i+8)
		op := history.Op[int, string]{
			Process: i, F: "call", Invoke: effect - random.Int64N(80), Return: effect + random.Int64N(80),
		}
		if i%5 == 0 {
			op.Out = text
		} else {
			op.In = i
			text += entry(i)
		}
		h.Ops = append(h.Ops, op)
	}
	s, err := spec.Erase(h, spec.Model[string, int, string]{
		Name:   "log",
		Init:   func() string { return "" },
		States: func() spec.States[string] { return &textTable{log: l, numbers: map[string]int32{}} },
		Step: func(text string, in int, out *string) (string, bool) {
			if in == 0 {
				return text, text == *out
			}
			l.appends++
			return text + entry(in), true
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	m := s.Machine(t.Context(), s.View, false)
	b, end := budget.Start(t.Context(), 0, 0, 0)
	t.Cleanup(end)
	return Problem{View: s.View, In: s.View.Call, Out: s.View.Ret, Machine: m, Contents: spec.ContentsOf(m), Budget: b}
}

func TestLongSearchHoldsFewStates(t *testing.T) {
	const ops = 4000
	var log textLog
	p := log.problem(t, ops)
	s := New(p)
	log.appends = 0 // the steps so far were taken in small states
	if found, _ := s.Run(p.Budget, 0); !found {
		t.Fatalf("no order after %d states", s.States)
	}
	if held := log.largestTable + len(s.recent.checkpoints); held > ops/4 {
		t.Errorf("one machine and the checkpoints held %d states", held)
	}
	if log.appends > ops*5/4 {
		t.Errorf("the log was copied %d times", log.appends)
	}
}

// TestDroppedStatesComeBack takes steps from states of any age, and compares each state with the text that it should
// have.
func TestDroppedStatesComeBack(t *testing.T) {
	const ops = 50
	var log textLog
	p := log.problem(t, ops)
	m := p.keepOnlyRecentStates()
	states := []int32{m.Init(0)}
	texts := map[int32]string{states[0]: ""}
	random := rand.New(rand.NewPCG(46, 2))
	steps := 0
	for range 3000 {
		state := states[random.IntN(len(states))]
		if got := *p.Contents.State(state).(*string); got != texts[state] {
			t.Fatalf("state %d is %q, want %q", state, got, texts[state])
		}
		if random.IntN(10) == 0 {
			m.dropOldStates(state)
		}
		x := int32(random.IntN(ops))
		in, out := p.Contents.Operation(x)
		want, wantLegal := texts[state], texts[state] == *out.(*string)
		if n := *in.(*int); n != 0 {
			want, wantLegal = want+entry(n), true
			steps++
		}
		next, legal := m.Step(state, x)
		if legal != wantLegal {
			t.Fatalf("operation %d in %q: legal is %v", x, texts[state], legal)
		}
		if text, known := texts[next]; legal && known && text != want {
			t.Fatalf("%q and %q share the number %d", text, want, next)
		} else if legal && !known {
			texts[next] = want
			states = append(states, next)
		}
	}
	if log.appends <= steps {
		t.Error("no state had to be computed again")
	}
}
