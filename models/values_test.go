package models

import (
	"math/rand/v2"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// TestValuesSayTheSame: Values of a model is Demands and Writes.
func TestValuesSayTheSame(t *testing.T) {
	some := []history.Value{history.Null, history.Int(0), history.Int(1), history.String("a"), history.True, history.False}
	r := rand.New(rand.NewPCG(5, 5))
	pick := func() history.Value { return some[r.IntN(len(some))] }
	for range 5000 {
		out := pick()
		known := &out
		if r.IntN(3) == 0 {
			known = nil
		}
		a, b, initial := pick(), pick(), pick()
		for _, f := range []string{"read", "write", "cas"} {
			sameValues(t, CasRegister(initial), RegisterIn{F: f, Value: a, To: b}, known)
		}
		for _, f := range []string{"get", "put", "cas", "delete", "append", "add", "replace", "exists"} {
			sameValues(t, KV(initial), KVIn{F: f, Value: a, To: b}, known)
		}
	}
}

func sameValues[S, In any](t *testing.T, m spec.Model[S, In, history.Value], in In, out *history.Value) {
	t.Helper()
	use := m.Values(in, out)
	demands, demanding := m.Demands(in, out)
	writes, writing := m.Writes(in, out)
	if demanding != use.Demanding || writing != use.Writing || demanding && demands != use.Demands || writing && writes != use.Writes {
		t.Fatalf("%s: %v: Demands %v %v and Writes %v %v, but Values %+v", m.Name, in, demands, demanding, writes, writing, use)
	}
}
