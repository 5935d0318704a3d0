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

func (n tally) verify(t *testing.T, text string, s *spec.Subject, level string, hints order.Relation) {
	t.Helper()
	var o consistency.Options
	if hints != nil {
		o.Oracles = []order.Oracle{{Name: "hints", AllKeys: true, Order: func(_ *history.View, r *order.Rules) error {
			r.AddHard("hints", hints)
			return nil
		}}}
	}
	v := decide(t, s, level, o)
	if n[v.Kind]++; v.Kind == spec.Unknown {
		return
	}
	if r := verified(t, s, level, v, hints); r.Answer != verify.Accepted {
		t.Fatalf("%s, hints %+v: %v, %+v: %s\n%s", level, hints, v.Kind, v.Parts[0].Proof, r.Reason, text)
	}
}

func (n tally) want(t *testing.T, unknownPercent int) {
	all := n[spec.Consistent] + n[spec.Violation] + n[spec.Unknown]
	if t.Log(n); 20*min(n[spec.Consistent], n[spec.Violation]) < all || 100*n[spec.Unknown] > unknownPercent*all {
		t.Error("a verdict is too rare, or too many are unknown")
	}
}

// randomHints returns a clock that mostly follows the calls, or some of its edges, which are not transitive. Half of
// the pending transactions get the place of any other, as from a deposed leader.
func randomHints(rng *rand.Rand, v *history.View) order.Relation {
	clock := &order.Clock{}
	for x, call := range v.Call {
		if v.Info[x] && rng.IntN(2) == 0 {
			call = v.Call[rng.IntN(v.N)]
		}
		in := call + rng.Int64N(6)
		out := in + rng.Int64N(2)
		if rng.IntN(4) == 0 {
			in, out = order.InNever, order.OutNever
		}
		clock.In = append(clock.In, in)
		clock.Out = append(clock.Out, out)
	}
	if rng.IntN(3) > 0 {
		return clock
	}
	var pairs [][2]int32
	for a := range int32(v.N) {
		for b := range int32(v.N) {
			backwards := a != b && (v.Info[a] || v.Info[b]) && rng.IntN(4) == 0
			if backwards || clock.Precedes(a, b) && rng.IntN(2) == 0 {
				pairs = append(pairs, [2]int32{a, b})
			}
		}
	}
	edges, _ := order.NewEdges(v.N, pairs, nil) // no pair is a loop
	return edges
}

func TestHints(t *testing.T) {
	effort.Slow(t)
	n, rng := tally{}, rand.New(rand.NewPCG(1, 2))
	for seed := range *explained / 2 {
		txns, kind := isolation.Random(uint64(seed), 5)
		text := isolation.EDN(txns)
		s := bind(t, text, modelOf[kind])
		hints := randomHints(rng, s.View)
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

// A cycle through a pending transaction is no proof, so the verifier tries the commit orders of the level instead. The
// two completed transactions are a write skew, which only some levels forbid.
func TestCycleThroughPendingIsNoProof(t *testing.T) {
	s := bind(t, `{:type :invoke, :process 0, :f :txn, :value [[:r 1 nil] [:append 2 1]]}
{:type :invoke, :process 1, :f :txn, :value [[:r 2 nil] [:append 1 1]]}
{:type :invoke, :process 2, :f :txn, :value [[:append 3 1]]}
{:type :ok, :process 0, :f :txn, :value [[:r 1 []] [:append 2 1]]}
{:type :ok, :process 1, :f :txn, :value [[:r 2 []] [:append 1 1]]}
{:type :info, :process 2, :f :txn, :value [[:append 3 1]]}
`, "list-append")
	hints, _ := order.NewEdges(s.View.N, [][2]int32{{0, 2}, {2, 0}}, nil)
	proof := &spec.Proof{Kind: spec.ProofCycle, Cycle: []spec.Edge{{From: 0, To: 2}, {From: 2, To: 0}}}
	for level, want := range map[string]verify.Answer{"snapshot-isolation": verify.Refused, "serializable": verify.Accepted} {
		v := &spec.Verdict{Kind: spec.Violation, Parts: []spec.Part{{Kind: spec.Violation, Proof: proof}}}
		if r := verified(t, s, level, v, hints); r.Answer != want {
			t.Errorf("%s: got %v (%s), want %v", level, r.Answer, r.Reason, want)
		}
	}
}
