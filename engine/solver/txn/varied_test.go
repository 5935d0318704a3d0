package txn_test

// Counters, repeated elements, retries and several models, on random histories.

import (
	"flag"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/isolation"
)

var varied = flag.Int("isolation.varied", 1000, "random histories with counters, repeated elements and retries")

func TestVariedAgainstReference(t *testing.T) {
	effort.Slow(t)
	n := tally{}
	for seed := range *varied {
		txns, kind := isolation.Varied(uint64(seed), 4+seed%5/3)
		text := isolation.EDN(txns)
		s := bind(t, text, modelOf[kind])
		for i, l := range txn.Levels {
			proved := (seed+i)%4 == 0
			v := decide(t, s, l.Name, consistency.Options{Mute: !proved})
			n[v.Kind]++
			if want := isolation.Allows(txns, l.Name); v.Kind == spec.Unknown || (v.Kind != spec.Violation) != want {
				t.Fatalf("seed %d, %s, %s: %v %s, but the reference allows it: %v\n%s", seed, s.Model, l.Name, v.Kind, v.Parts[0].Reason, want, text)
			}
			if !proved {
				continue
			}
			if r := verified(t, s, l.Name, v, nil); r.Answer != verify.Accepted {
				t.Fatalf("seed %d, %s, %s: %v, %+v: %s\n%s", seed, s.Model, l.Name, v.Kind, v.Parts[0].Proof, r.Reason, text)
			}
		}
	}
	n.want(t, 0)
}

// A transaction that failed or timed out, and whose values nobody read, does not spoil a
// pass. One that failed does not excuse a violation either.
func TestBystanders(t *testing.T) {
	effort.Slow(t)
	rng := rand.New(rand.NewPCG(1, 3))
	for seed := range *varied / 3 {
		txns, kind := isolation.Varied(uint64(seed), 5)
		call := rng.IntN(2*len(txns) + 2)
		extra := isolation.Txn{Process: 99, Call: call, Return: call + 1 + rng.IntN(4), Status: isolation.Fail + isolation.Status(seed%2)}
		for _, s := range txns[rng.IntN(len(txns))].Steps { // as if it were another attempt
			observed := func(x isolation.Txn) bool {
				return slices.ContainsFunc(x.Steps, func(r isolation.Step) bool {
					return r.Read && r.Key == s.Key && (r.Value == s.Value || slices.Contains(r.Elems, s.Value))
				})
			}
			if kind == isolation.Counter || slices.ContainsFunc(txns, observed) {
				s.Value = (100 + 100*len(extra.Steps)) * (1 - seed%3/2*2)
			}
			extra.Steps = append(extra.Steps, s)
		}
		text := isolation.EDN(append(txns, extra))
		alone, with := bind(t, isolation.EDN(txns), modelOf[kind]), bind(t, text, modelOf[kind])
		for _, l := range txn.Levels {
			was, is := decide(t, alone, l.Name, consistency.Options{Mute: true}).Kind, decide(t, with, l.Name, consistency.Options{Mute: true}).Kind
			anyValue := kind == isolation.Counter && l.Strength == txn.ReadUncommitted
			if was != is && (was == spec.Consistent || extra.Status == isolation.Fail && !anyValue) {
				t.Fatalf("seed %d, %s, %s: process 99 turns %v into %v\n%s", seed, modelOf[kind], l.Name, was, is, text)
			}
		}
	}
}

var (
	onKeyOne   = regexp.MustCompile(`:f :txn(, :value \[\[:\w+ 1 )`)
	singleStep = regexp.MustCompile(`:f :txn, :value \[\[:(r|w) 1 (\w+)\]\]`)
)

// TestSeveralModels gives key 1 a model of its own, with or without transactions.
func TestSeveralModels(t *testing.T) {
	effort.Slow(t)
	n := tally{}
	for seed := range *varied / 2 {
		txns, kind := isolation.Random(uint64(seed), 6)
		if kind != isolation.Register {
			continue
		}
		single := seed%2 == 0
		for i, x := range txns {
			apart := x.Steps[len(x.Steps)-1].Key == 1
			if txns[i].Steps = slices.DeleteFunc(x.Steps, func(s isolation.Step) bool { return (s.Key == 1) != apart }); apart && single {
				txns[i].Steps = txns[i].Steps[:1]
			}
		}
		text, model := onKeyOne.ReplaceAllString(isolation.EDN(txns), ":f :read$1"), "op:txn=rw-register,op:read=multi-register"
		if single {
			text = strings.NewReplacer(":f :r,", ":f :read,", ":f :w,", ":f :write,").Replace(singleStep.ReplaceAllString(isolation.EDN(txns), ":f :$1, :value $2"))
			model = "op:txn=rw-register,op:read|write=register"
		}
		s := check(t, text, pinyon.Options{Model: model, Level: "serializable", NilRead: "absent"}).Report.Subject
		for _, l := range txn.Levels {
			v := decide(t, s, l.Name, consistency.Options{})
			n[v.Kind]++
			if want := isolation.Allows(txns, l.Name); v.Kind == spec.Unknown || (v.Kind != spec.Violation) != want {
				t.Fatalf("seed %d, %s: %v %s, but the reference allows it: %v\n%s", seed, l.Name, v.Kind, v.Parts[0].Reason, want, text)
			}
			if r := verified(t, s, l.Name, v, nil); r.Answer == verify.Refused || r.Answer != verify.Accepted && !single {
				t.Fatalf("seed %d, %s: %v, %+v: %s\n%s", seed, l.Name, v.Kind, v.Parts[0].Proof, r.Reason, text)
			}
			forged := &spec.Verdict{Kind: spec.Consistent, Parts: []spec.Part{{Kind: spec.Consistent, Witness: s.View.Positions()}}}
			if v.Kind == spec.Violation && verified(t, s, l.Name, forged, nil).Answer == verify.Accepted {
				t.Fatalf("seed %d, %s: a forged pass is accepted\n%s", seed, l.Name, text)
			}
		}
	}
	n.want(t, 0)
}
