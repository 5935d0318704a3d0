package consistency_test

import (
	"testing"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/histgen"
)

// With an oracle, a level that lets reads see old versions is checked in another form. If the oracle orders nothing,
// the two forms must allow the same histories.
func TestBothFormsOfAWindowAgree(t *testing.T) {
	effort.Slow(t)
	silent := order.Oracle{Name: "silent", Order: func(*history.View, *order.Rules) error { return nil }}
	for _, name := range []string{"bounded-staleness:k=2", "bounded-staleness:k=3", "bounded-staleness:k=2,t=1ns", "cosmos-tla2022:k=2"} {
		level, err := consistency.LookupLevel(name)
		if err != nil {
			t.Fatal(err)
		}
		violations, histories := 0, effort.Cases(1500, 50_000)
		generator := histgen.New(68, histgen.Options{Lines: true, Squeezed: true})
		for range histories {
			c := generator.Next()
			s, err := c.Subject()
			if err != nil {
				t.Fatal(err)
			}
			// Clock errors by node make real time intransitive, and the second form does not close it over reads.
			if s.View.ClockError.ByNode != nil {
				continue
			}
			plain, err := consistency.CheckSubject(t.Context(), s, level, consistency.Options{Mute: true, Workers: 1})
			if err != nil {
				continue // the history is malformed
			}
			for _, engine := range []string{"auto", "brute"} {
				options := consistency.Options{Oracles: []order.Oracle{silent}, Engine: engine, Mute: true, Workers: 1}
				hinted, err := consistency.CheckSubject(t.Context(), s, level, options)
				if err != nil || hinted.Kind == spec.Unknown || (hinted.Kind == spec.Violation) != (plain.Kind == spec.Violation) {
					t.Fatalf("%s is %v, but with the oracle and engine %s: %+v, %v\n%s", name, plain.Kind, engine, hinted, err, c.Text())
				}
			}
			if plain.Kind == spec.Violation {
				violations++
			}
		}
		if violations*10 < histories || violations*10 > 9*histories {
			t.Errorf("%s: %d violations among %d histories", name, violations, histories)
		}
	}
}
