package consistency_test

// These tests are about what the levels mean for a model with keys on demand.

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
)

// registerCall is a call of the model kv, with its key in the input.
type registerCall struct {
	F, Key string
	In     history.Value
}

// registersOnDemand is the model kv, for get, put and cas.
func registersOnDemand() spec.Model[map[string]history.Value, registerCall, history.Value] {
	m := spec.StepOnDemand(func(keys spec.Keys[history.Value], call registerCall, out *history.Value) bool {
		if call.F == "put" {
			keys.Set(call.Key, call.In)
			return true
		}
		value, exists := keys.Lookup(call.Key)
		if !exists {
			value = history.Null
		}
		if call.F == "get" {
			return out == nil || *out == value
		}
		pair, _ := call.In.Elems()
		expected, replacement := pair[0], pair[1]
		if value == expected {
			keys.Set(call.Key, replacement)
		}
		return out == nil || *out == history.Bool(value == expected)
	})
	m.Name = "registers"
	m.ReadOnly = func(call registerCall, out *history.Value) bool {
		pair, _ := call.In.Elems()
		isRefused := out != nil && *out == history.Bool(false)
		return call.F == "get" || call.F == "cas" && (isRefused || pair[0] == pair[1])
	}
	return m
}

// withKeysOnDemand returns a history of the model kv as one of registersOnDemand.
func withKeysOnDemand(t *testing.T, h *history.Records) *spec.Subject {
	service := &history.Of[registerCall, history.Value]{About: h.About}
	for _, op := range h.Ops {
		service.Ops = append(service.Ops, history.Op[registerCall, history.Value]{
			Process: op.Process, F: op.F, In: registerCall{op.F, op.Key, op.In}, Out: op.Out, Invoke: op.Invoke,
			Return: op.Return, Outcome: op.Outcome, Node: op.Node, Hints: op.Hints,
		})
	}
	s, err := spec.Erase(service, registersOnDemand())
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestStalenessOnDemandIsThatOfSeparateKeys(t *testing.T) {
	r := rand.New(rand.NewPCG(*fuzzSeed, 28))
	counts := map[spec.Kind]int{}
	for range effort.Cases(200, 1000) {
		store := replicas{
			ops: 12, keys: 3, clients: 3, values: r.IntN(2) * 3, cas: r.IntN(2) == 0, timeouts: r.IntN(2) == 0,
			hints: r.IntN(2) == 0,
		}
		separate, h := store.next(t, r)
		level, _ := consistency.MaxStaleness(fmt.Sprint(r.IntN(20), "ns"))
		options := consistency.Options{Oracles: separate.oracles, Workers: 1, Mute: true}
		want, err := consistency.CheckSubject(t.Context(), separate.s, level, options)
		if err != nil {
			t.Fatal(err)
		}
		got, err := consistency.CheckSubject(t.Context(), withKeysOnDemand(t, h.Records), level, options)
		if err != nil || (got.Kind == spec.Violation) != (want.Kind == spec.Violation) || got.Kind == spec.Unknown {
			t.Fatalf("%s: %v, %+v, but separate keys give %v\n%s", level.Name, err, got, want.Kind, separate.text())
		}
		counts[got.Kind]++
	}
	if min(counts[spec.Consistent], counts[spec.Violation]) < 20 {
		t.Errorf("too few of some verdict: %v", counts)
	}
}
