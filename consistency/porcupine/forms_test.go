package porcupine_test

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"pinyon/consistency/porcupine"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
)

// registerForms returns expiringRegister in several forms, which differ only in how states are held and compared.
func registerForms(limit int64) map[string]porcupine.Model {
	plain := expiringRegister(limit)
	equal := plain
	equal.Equal = func(a, b any) bool { return a == b }
	hashed := equal
	hashed.Hash = func(state any) uint64 { return uint64(state.(int)) }
	slice := plain
	slice.Init = func() any { return []any{0} }
	slice.Step = func(state, in, out any) (bool, any) {
		ok, next := plain.Step(state.([]any)[0], in, out)
		return ok, []any{next}
	}
	slice.DescribeState = func(state any) string { return fmt.Sprint(state.([]any)[0]) }
	return map[string]porcupine.Model{"plain": plain, "Equal": equal, "Equal and Hash": hashed, "slice": slice}
}

// rolledBack returns n operations of a register with so many timeouts, which goes back to an old value once.
// The Metadata of each is the time at which it took effect.
func rolledBack(seed uint64, n, timeouts int) (ops []porcupine.Operation) {
	r := rand.New(rand.NewPCG(seed, 1))
	var clocks [6]int64
	for i := range n {
		client := i % len(clocks)
		call := clocks[client] + 1 + r.Int64N(6000)
		clocks[client] = call + 2 + r.Int64N(3000)
		effect := call + 1 + r.Int64N(clocks[client]-call-1)
		ops = append(ops, porcupine.Operation{ClientId: client, Call: call, Return: clocks[client], Metadata: effect})
	}
	slices.SortFunc(ops, func(a, b porcupine.Operation) int {
		return cmp.Compare(a.Metadata.(int64), b.Metadata.(int64))
	})
	values := make([]int, n+1) // before each operation
	for i := range ops {
		value := values[i]
		switch {
		case i == n*2/3:
			value = values[i-n/10]
			ops[i].Output = value
		case r.IntN(2) == 0:
			ops[i].Output = value
		default:
			ops[i].Input = i + 1
			if timeouts > 0 && r.IntN(10) == 0 {
				timeouts--
				ops[i].Return = math.MaxInt64
			}
			if ops[i].Return != math.MaxInt64 || r.IntN(2) == 0 {
				value = i + 1
			}
		}
		values[i+1] = value
	}
	return ops
}

func TestEqualAndHashChangeNeitherTheExplanationNorTheWork(t *testing.T) {
	effort.Slow(t)
	for _, test := range []struct {
		ops, timeouts int
		limit         int64
	}{{60, 0, 0}, {1000, 20, 100_000}} {
		ops := rolledBack(1, test.ops, test.timeouts)
		check := func(model porcupine.Model) (explanation string, work int64) {
			var steps atomic.Int64
			step := model.Step
			model.Step = func(state, in, out any) (bool, any) {
				steps.Add(1)
				return step(state, in, out)
			}
			got, info := porcupine.CheckOperationsVerbose(model, ops, 20*time.Second)
			if work = steps.Load(); got != porcupine.Illegal {
				t.Fatalf("%+v: got %s", test, got)
			}
			return info.String(), work
		}
		forms := registerForms(test.limit)
		want, plainWork := check(forms["plain"])
		for name, model := range forms {
			if got, work := check(model); got != want || work > 2*plainWork {
				t.Errorf("%s, after %d steps:\n%s\nplain, after %d:\n%s", name, work, got, plainWork, want)
			}
		}
	}
}

func TestReadOfACyclicStateIsNoChange(t *testing.T) {
	type ring struct {
		value any
		next  *ring
	}
	newRing := func(value any) *ring {
		r := &ring{value: value}
		r.next = r
		return r
	}
	model := porcupine.Model{
		Init: func() any { return newRing(0) },
		Step: func(state, in, out any) (bool, any) {
			if in != nil {
				return true, newRing(in)
			}
			return out == state.(*ring).value, state
		},
		Equal:         func(a, b any) bool { return a.(*ring).value == b.(*ring).value },
		DescribeState: func(state any) string { return fmt.Sprint(state.(*ring).value) },
	}
	_, info := porcupine.CheckOperationsVerbose(model, rolledBack(1, 60, 0), 0)
	if text := info.String(); strings.Contains(text, "does not show") || !strings.Contains(text, "no change") {
		t.Error(text)
	}
}

// foreignSettings matches flags, commands, pages of the manual, and the fields that only the engine's model has.
func foreignSettings() *regexp.Regexp {
	patterns := []string{`(^|[\s(])--[a-z]`, `pinyon [a-z]`, `docs/`, `in a program`, `built-in model`}
	for _, field := range reflect.VisibleFields(reflect.TypeFor[spec.Model[int, int, int]]()) {
		if _, has := reflect.TypeFor[porcupine.Model]().FieldByName(field.Name); !has {
			// At the start of a sentence, the name may be an ordinary word.
			patterns = append(patterns, `([a-z,] |Model\.)`+field.Name+`\b`)
		}
	}
	return regexp.MustCompile(strings.Join(patterns, "|"))
}

func TestExplanationsNameOnlySettingsOfThisPackage(t *testing.T) {
	effort.Slow(t)
	byTime := func(a, b porcupine.Operation) porcupine.Ordering {
		if a.Return == math.MaxInt64 || b.Return == math.MaxInt64 {
			return porcupine.Unordered
		}
		answers := []porcupine.Ordering{porcupine.HardBefore, porcupine.Unordered, porcupine.HardAfter}
		return answers[1+cmp.Compare(a.Metadata.(int64), b.Metadata.(int64))]
	}
	changes := map[string]func(*porcupine.Model){
		"nothing":     func(*porcupine.Model) {},
		"right order": func(m *porcupine.Model) { m.Order = byTime },
		"wrong order": func(m *porcupine.Model) {
			m.Order = func(a, b porcupine.Operation) porcupine.Ordering { return byTime(b, a) }
		},
		"many partitions": func(m *porcupine.Model) {
			m.Partition = func(ops []porcupine.Operation) [][]porcupine.Operation {
				return slices.Collect(slices.Chunk(ops, 20))
			}
		},
		"no state repeats": func(m *porcupine.Model) {
			step := m.Step
			m.Init = func() any { return [2]any{0, 0} }
			m.Step = func(state, in, out any) (bool, any) {
				s := state.([2]any)
				ok, next := step(s[0], in, out)
				return ok, [2]any{next, s[1].(int)*31 + next.(int)}
			}
		},
	}
	foreign := foreignSettings()
	var all strings.Builder
	for name, change := range changes {
		for _, limit := range []int64{0, 100_000} {
			for _, ops := range [][]porcupine.Operation{
				rolledBack(1, 60, 2), rolledBack(2, 600, 25), rolledBack(3, 600, 25)[:390],
			} {
				model := expiringRegister(limit)
				change(&model)
				_, info := porcupine.CheckOperationsVerbose(model, ops, 100*time.Millisecond)
				text := strings.Join(strings.Fields(info.String()), " ")
				if found := foreign.FindString(text); found != "" {
					t.Errorf("%s, limit %d: %q is in\n%v", name, limit, found, info)
				}
				all.WriteString(text)
			}
		}
	}
	for _, field := range regexp.MustCompile(`Model\.(\w+)`).FindAllStringSubmatch(all.String(), -1) {
		if _, has := reflect.TypeFor[porcupine.Model]().FieldByName(field[1]); !has {
			t.Errorf("there is no %s", field[0])
		}
	}
}
