package consistency_test

import (
	"testing"

	"pinyon/bench/gen"
	"pinyon/consistency"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/testkit/effort"
)

// TestLinearizableKeysAreInterleaved: at a level that is not local, a linearizable
// history of any model needs no search over all keys.
func TestLinearizableKeysAreInterleaved(t *testing.T) {
	effort.Slow(t)
	for _, shape := range []gen.Shape{
		{Model: "kv"},
		{Model: "kv", Values: 5, Crash: .01},
		{Model: "cas-register", Cas: .3, FailedCas: .5},
	} {
		shape.Clients, shape.Ops, shape.Keys, shape.Reads, shape.Seed = 8, 1100, 5, .5, 1
		raw, err := shape.History()
		if err != nil {
			t.Fatal(err)
		}
		s, err := bind(raw.Records())
		if err != nil {
			t.Fatal(err)
		}
		for _, level := range []string{"sequential", "regular-sequential"} {
			v, err := consistency.CheckSubject(t.Context(), s, must(level), consistency.Options{MaxStates: 10_000})
			if err != nil {
				t.Fatal(err)
			}
			if p := v.Parts[0]; p.Kind != spec.Consistent || p.Engine != "merge" {
				t.Errorf("%+v, %s: %v by %s", shape, level, p.Kind, p.Engine)
			} else if err := verify.Witness(s, level, nil, s.View.Positions(), p.Witness); err != nil {
				t.Errorf("%+v, %s: %v", shape, level, err)
			}
		}
	}
}
