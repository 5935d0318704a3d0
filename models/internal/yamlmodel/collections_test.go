package yamlmodel

import (
	flags "flag"
	"math/rand/v2"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
)

var collectionsN = flags.Int("collections.n", effort.Cases(2000, 5000), "histories in TestLogsFromFiles and TestSetsFromFiles")

// modelOf writes a model with one operation from each list: mostly one of the first two,
// which the fast path knows.
func modelOf(initials []string, operations ...[]string) func(r *rand.Rand) string {
	return func(r *rand.Rand) string {
		one := func(list []string) string {
			if r.IntN(6) > 0 {
				list = list[:2]
			}
			return list[r.IntN(len(list))]
		}
		text := "model: m\nversion: 1\ninitial: " + one(initials) + "\noperations:\n"
		for i, list := range operations {
			text += "  - f: " + string(rune('a'+i)) + "\n    input: [a, b]\n    " + strings.ReplaceAll(one(list), "; ", "\n    ") + "\n"
		}
		return text
	}
}

func TestLogsFromFiles(t *testing.T) {
	effort.Slow(t)
	recognized(t, *collectionsN, "log", modelOf([]string{"[]", "[]", "[1]"},
		[]string{"next: append(state, a)", "next: append(state, b); output: 2", "next: append(state, a); output: next",
			"next: append(append(state, a), b)", "next: append(state, a); when: '!has(state, b)'", "next: append(state, has(state, a))"},
		[]string{"output: state", "output: state", "output: append(state, a)", "output: state; next: []", "output: has(state, a)"}))
}

func TestSetsFromFiles(t *testing.T) {
	effort.Slow(t)
	recognized(t, *collectionsN, "members", modelOf([]string{"[]", "[2, 1]", "[1, 1]"},
		[]string{"next: insert(state, a)", "next: insert(state, a); output: '!has(state, a)'", "next: insert(state, a); when: '!has(state, a)'",
			"next: insert(state, a); output: has(state, b)", "next: insert(state, a); output: next"},
		[]string{"output: has(state, a)", "next: remove(state, a); output: has(state, a)", "next: []", "next: remove(insert(state, a), b)",
			"when: has(state, a); next: remove(state, a)", "when: has(state, a)", "when: has(state, a); next: remove(state, a); else: {next: 'insert(state, a)'}"},
		[]string{"output: has(state, b)", "output: state", "output: has(state, a) && has(state, b)", "output: state == a"}))
}

// TestSetsHaveNoOrder: a read may list a set in any order, but each element only once.
func TestSetsHaveNoOrder(t *testing.T) {
	const text = "model: m\nversion: 1\ninitial: [3, 1]\noperations:\n  - f: read\n    output: state\n  - f: add\n    next: insert(state, input)\n"
	one, two, three := history.Int(1), history.Int(2), history.Int(3)
	level, _ := consistency.LookupLevel("linearizable")
	for read, want := range map[history.Value]spec.Kind{history.Array(two, three, one): spec.Consistent, history.Set(one, two, three): spec.Consistent,
		history.Array(one, two, two, three): spec.Violation, history.Array(one, three): spec.Violation} {
		s, err := bind(loadModel(t, text), &history.Records{Ops: []history.Op[history.Value, history.Value]{
			{F: "read", Out: history.Array(three, one), Return: 1}, {F: "add", In: two, Invoke: 2, Return: 3}, {F: "read", Out: read, Invoke: 4, Return: 5}}})
		if err != nil {
			t.Fatal(err)
		}
		if v, err := consistency.CheckSubject(t.Context(), s, level, consistency.Options{}); err != nil || v.Kind != want {
			t.Errorf("read %s: %+v, %v", read.Label(), v, err)
		}
	}
	if _, err := Load("m.yaml", []byte(text+"  - f: put\n    next: input\n")); err == nil || !strings.Contains(err.Error(), "make the state a set") {
		t.Errorf("a set that is replaced by a list: %v", err)
	}
}

// A machine that keeps the results of reads takes the same steps as one that evaluates each, as with debug.
func TestKeptResultsChangeNoStep(t *testing.T) {
	const text = `model: m
version: 1
initial: []
operations:
  - {f: find, when: 'has(state, input)', output: 'has(state, 3)', else: {output: any}}
  - {f: add, next: 'insert(state, input)'}
`
	h := &history.Records{}
	for i := range int64(40) {
		h.Ops = append(h.Ops, history.Op[history.Value, history.Value]{
			F: "find", In: history.Int(i % 3), Out: history.Bool(i%2 == 0), Invoke: 2 * i, Return: 2*i + 1,
		})
	}
	s, err := bind(loadModel(t, text), h)
	if err != nil {
		t.Fatal(err)
	}
	keeping := s.Machine(t.Context(), s.View, false)
	plain := s.Machine(t.Context(), s.View, true)
	for n := range int64(300) {
		state := history.Array(history.Int(n%3), history.Int(3+n%2), history.Int(5+n))
		for op := range int32(s.View.N) {
			_, got := spec.Trying(keeping).Try(spec.StateNumber(keeping, state), op)
			if _, want := plain.Step(spec.StateNumber(plain, state), op); got != want {
				t.Fatalf("%s in %s: got %v", s.Text(op), state.Label(), got)
			}
		}
	}
}
