package txn_test

// The reference knows no hints. Here the verifier stands in for it, as it tries every
// order of a small history.

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/isolation"
)

// tally verifies verdicts and counts them.
type tally map[spec.Kind]int

func (n tally) verify(t *testing.T, text string, s *spec.Subject, level string, hints *order.Clock) {
	t.Helper()
	var o consistency.Options
	var hinted order.Relation
	if hints != nil {
		hinted, o.Oracles = hints, []order.Oracle{{Name: "hints", AllKeys: true, Order: func(_ *history.View, r *order.Rules) error {
			r.AddHard("hints", hints)
			return nil
		}}}
	}
	v := decide(t, s, level, o)
	if n[v.Kind]++; v.Kind == spec.Unknown {
		return
	}
	if r := verified(t, s, level, v, hinted); r.Answer != verify.Accepted {
		t.Fatalf("%s, hints %+v: %v, %+v: %s\n%s", level, hints, v.Kind, v.Parts[0].Proof, r.Reason, text)
	}
}

func (n tally) want(t *testing.T, unknownPercent int) {
	all := n[spec.Consistent] + n[spec.Violation] + n[spec.Unknown]
	if t.Log(n); 20*min(n[spec.Consistent], n[spec.Violation]) < all || 100*n[spec.Unknown] > unknownPercent*all {
		t.Error("a verdict is too rare, or too many are unknown")
	}
}

func TestHints(t *testing.T) {
	effort.Slow(t)
	n, rng := tally{}, rand.New(rand.NewPCG(1, 2))
	for seed := range *explained / 2 {
		txns, kind := isolation.Random(uint64(seed), 5)
		text := isolation.EDN(txns)
		s, hints := bind(t, text, modelOf[kind]), &order.Clock{}
		for _, call := range s.View.Call {
			in := call + rng.Int64N(6)
			out := in + rng.Int64N(2)
			if rng.IntN(4) == 0 {
				in, out = order.InNever, order.OutNever
			}
			hints.In, hints.Out = append(hints.In, in), append(hints.Out, out)
		}
		for _, l := range txn.Levels {
			n.verify(t, text, s, l.Name, hints)
		}
	}
	n.want(t, 0)
}

func TestCountersAndRepeatedElements(t *testing.T) {
	effort.Slow(t)
	for _, model := range []string{"txn-counter", "list-append", "txn-set"} {
		n := tally{}
		for seed := range *explained / 5 {
			text := store{model: model, strength: []txn.Strength{txn.ReadCommitted, txn.Prefix, txn.Snapshot}[seed%3],
				txns: 6, keys: 2, values: 4, readFirst: seed%2 == 0, lag: 1, seed: uint64(seed)}.run()
			s := bind(t, text, "")
			for _, l := range txn.Levels {
				n.verify(t, text, s, l.Name, nil)
			}
		}
		n.want(t, 0)
	}
}

// TestSingleOperations checks reads and writes as operations on registers and as
// transactions of one step, under both names of a level.
func TestSingleOperations(t *testing.T) {
	effort.Slow(t)
	n := tally{}
	for seed := range *explained {
		txns, kind := isolation.Random(uint64(seed), 6)
		if kind != isolation.Register {
			continue
		}
		text := `{"pinyon":"history","version":1,"initial":0}` + "\n"
		for i, x := range txns {
			txns[i].Steps, txns[i].Status = x.Steps[:1], isolation.OK
			op := `"f":"write","in"`
			if x.Steps[0].Read {
				op = `"f":"read","out"`
			}
			text += fmt.Sprintf(`{"process":%d,"key":"k%d",%s:%d,"invoke":%d,"return":%d,"outcome":"ok"}`+"\n", x.Process, x.Steps[0].Key, op, x.Steps[0].Value, x.Call, x.Return)
		}
		subjects := []*spec.Subject{bind(t, text, "register"), bind(t, isolation.EDN(txns), "rw-register")}
		for _, l := range txn.Levels {
			for i, name := range []string{l.Name, l.Name, l.Single, l.Single} {
				if name == "" {
					continue
				}
				got := decide(t, subjects[i%2], name, consistency.Options{Mute: true}).Kind
				if n[got]++; got == spec.Unknown || (got != spec.Violation) != isolation.Allows(txns, l.Name) {
					t.Fatalf("%s, %s: %v\n%s", subjects[i%2].Model, name, got, text)
				}
			}
		}
	}
	n.want(t, 0)
}
