package pipeline_test

import (
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/engine/spec"
)

type rosterCall struct {
	Op string
	ID int
}

// rosterHistory has members join, two at a time, and counts them. One join times out, and takes effect.
func rosterHistory() *history.Of[rosterCall, int] {
	h := &history.Of[rosterCall, int]{}
	for i := range 30 {
		op := history.Op[rosterCall, int]{Process: i, In: rosterCall{"join", i}, Outcome: history.OK}
		op.Invoke = int64(i / 3 * 20)
		if i%3 == 2 {
			op.In = rosterCall{Op: "count"}
			op.Out = (i + 1) / 3 * 2
			op.Invoke += 10
		}
		op.F = op.In.Op
		op.Return = op.Invoke + 5
		if i == 9 {
			op.Outcome = history.Info
			op.Return = history.Never
		}
		h.Ops = append(h.Ops, op)
	}
	return h
}

// roster returns the model of a set, with one of the usual mistakes or none.
func roster(mistake string) pinyon.Model[[]int, rosterCall, int] {
	step := func(members []int, c rosterCall, out *int) ([]int, bool) {
		switch {
		case c.Op == "count":
			return members, mistake != "name" && (out == nil || *out == len(members) || mistake == "result")
		case mistake == "order":
			return append(members, c.ID), true
		}
		return slices.Sorted(slices.Values(append(members, c.ID))), out != nil || mistake != "pending"
	}
	return pinyon.Model[[]int, rosterCall, int]{
		Name: "roster",
		Step: step,
		Init: func() []int { return nil },
	}
}

func TestEachMistakeInAModelIsNamedAndNoOther(t *testing.T) {
	doubts := map[string]string{
		"pending": "have its effect if its result is left out",
		"name":    `refused every call of "count"`,
		"result":  "seems to accept any result",
		"order":   "differ only in the order of a list",
	}
	for _, c := range []struct {
		mistake   string
		wrongRead int // the index of a count that is too high, or 0
		maxStates int64
		want      spec.Kind
	}{
		{"pending", 0, 0, pinyon.Violation},
		{"name", 0, 0, pinyon.Violation},
		{"result", 0, 0, pinyon.Consistent},
		{"order", 29, 5, pinyon.Unknown},
		{"", 0, 0, pinyon.Consistent},
		{"", 2, 0, pinyon.Violation},
		{"", 29, 0, pinyon.Violation},
		{"", 29, 5, pinyon.Unknown},
	} {
		h := rosterHistory()
		h.Ops[c.wrongRead].Out += 100 * c.wrongRead
		r, err := checkAllowing(t.Context(), h, roster(c.mistake), pinyon.Options{MaxStates: c.maxStates})
		if err != nil || r.Kind != c.want {
			t.Fatal(c, r, err)
		}
		for mistake, words := range doubts {
			if strings.Contains(r.String(), words) != (mistake == c.mistake) {
				t.Errorf("%v: wrong about %q:\n%v", c, words, r)
			}
		}
	}
}

func TestIDsThatTheStoreChoosesAreNoMistake(t *testing.T) {
	sessions := pinyon.Model[[]string, string, string]{
		Name: "sessions",
		Init: func() []string { return nil },
		Step: func(ids []string, call string, out *string) ([]string, bool) {
			switch verb, id, _ := strings.Cut(call, " "); {
			case verb == "destroy":
				return slices.DeleteFunc(slices.Clone(ids), func(other string) bool { return other == id }), true
			case out == nil:
				return ids, true
			case verb == "create":
				return append(slices.Clone(ids), *out), true
			default:
				return ids, slices.Contains(ids, id)
			}
		},
	}
	// Only the second id can be that of the call which timed out.
	for used, isDoubted := range map[string]bool{"76f70fc3": false, "2b3c5627": true} {
		h := &history.Of[string, string]{}
		for i, call := range []string{"create", "create", "destroy 76f70fc3", "use " + used, "use " + used} {
			verb, _, _ := strings.Cut(call, " ")
			h.Ops = append(h.Ops, history.Op[string, string]{
				Process: i, F: verb, In: call, Invoke: int64(10 * i), Return: int64(10*i + 5), Outcome: history.OK,
			})
		}
		h.Ops[0].Out = "76f70fc3"
		h.Ops[1].Outcome = history.Info
		h.Ops[1].Return = history.Never
		r, err := checkAllowing(t.Context(), h, sessions, pinyon.Options{})
		if err != nil || r.Kind != pinyon.Violation || strings.Contains(r.String(), "model may be wrong") != isDoubted ||
			r.Report.Anomaly(r.Report.FirstViolation()).DoubtsModel != isDoubted {
			t.Error(used, r, err)
		}
	}
}

func TestOneOverlapDoesNotMakeLostWritesARace(t *testing.T) {
	h := &history.Of[rosterCall, int]{}
	add := func(call rosterCall, out int, at int) {
		h.Ops = append(h.Ops, history.Op[rosterCall, int]{
			Process: len(h.Ops), F: call.Op, In: call, Out: out, Invoke: int64(at), Return: int64(at + 5), Outcome: history.OK,
		})
	}
	for i := range 40 {
		add(rosterCall{"join", i}, 0, 20*i)
		if i == 20 { // two more joins at the same time, which the store loses
			add(rosterCall{"join", 100}, 0, 20*i)
			add(rosterCall{"join", 101}, 0, 20*i)
		}
		add(rosterCall{Op: "count"}, i*(i+1)/2, 20*i+10)
	}
	sumOfIDs := pinyon.Model[int, rosterCall, int]{ // so that the results show which joins were lost
		Init: func() int { return 0 },
		Step: func(sum int, c rosterCall, out *int) (int, bool) {
			return sum + c.ID, c.Op == "join" || out == nil || *out == sum
		},
	}
	r, err := checkAllowing(t.Context(), h, sumOfIDs, pinyon.Options{})
	if err != nil || strings.Contains(r.String(), "linearizable: race") || !strings.Contains(r.String(), "never applied") {
		t.Error(r, err)
	}
}
