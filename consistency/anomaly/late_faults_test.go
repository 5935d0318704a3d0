package anomaly_test

import (
	"strings"
	"testing"

	"pinyon/bench/gen"
	"pinyon/consistency"
	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/models"
)

// A wrong result after many pending additions is decided in few states. A stale read of a
// bank has an order if there are enough of them.
func TestLateFaults(t *testing.T) {
	effort.Slow(t)
	level, _ := consistency.LookupLevel("linearizable")
	counter, bank := gen.Shape{Model: "counter", Values: 5}, gen.Shape{Model: "bank", Keys: 8}
	for _, c := range []struct {
		gen.Shape
		crash float64
		name  anomaly.Name // "": consistent
	}{{counter, 0.1, anomaly.LostUpdate}, {bank, 0.08, anomaly.StaleRead}, {bank, 0.25, ""}} {
		c.Clients, c.Ops, c.Reads, c.Crash = 6, 1500, 0.5, c.crash
		made, err := c.History()
		if err != nil {
			t.Fatal(err)
		}
		h := made.Records()
		late := func(f string, at int) *history.Op[history.Value, history.Value] {
			for h.Ops[at].F != f || h.Ops[at].Outcome != history.OK {
				at++
			}
			return &h.Ops[at]
		}
		if c.Model == "bank" {
			late("read", 1400).Out = late("read", 1370).Out
		} else {
			late("add", 1400).In = history.Int(30) // which the reads lack
		}
		entry, _ := models.Lookup(c.Model)
		s, err := entry.Bind(history.Pack(h), models.Options{})
		if err != nil {
			t.Fatal(err)
		}
		v, err := consistency.CheckSubject(t.Context(), s, level, consistency.Options{MaxStates: 10_000})
		if err != nil {
			t.Fatal(err)
		}
		p := &v.Parts[0]
		if p.Engine != "sums" || (p.Kind == spec.Consistent) != (c.name == "") || p.Kind == spec.Unknown {
			t.Fatalf("%+v: %v by %s", c, p.Kind, p.Engine)
		}
		if c.name == "" {
			continue
		}
		a := (&anomaly.Case{Subject: s, Level: level}).Explain(t.Context(), p)
		if !strings.Contains(p.Proof.Words, "and then at") || a.Name != c.name || len(a.Ops) > 3 {
			t.Errorf("%+v: %q, told as %s with %d operations", c, p.Proof.Words, a.Name, len(a.Ops))
		}
	}
}
