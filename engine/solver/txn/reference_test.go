package txn_test

import (
	"flag"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency"
	"pinyon/consistency/anomaly"
	"pinyon/engine/brute"
	"pinyon/engine/order"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/isolation"
)

var (
	small     = flag.Int("isolation.n", effort.Cases(1500, 30_000), "random histories of up to 4 transactions")
	large     = flag.Int("isolation.large", effort.Cases(400, 2000), "random histories of up to 5 and 6")
	long      = flag.Int("isolation.long", 600, "transactions of a long history")
	explained = flag.Int("isolation.explained", effort.Cases(300, 1000), "random histories whose evidence is checked")
)

var modelOf = [...]string{isolation.Register: "rw-register", isolation.List: "list-append", isolation.Set: "txn-set", isolation.Counter: "txn-counter"}

func check(t testing.TB, text string, o pinyon.Options) *pinyon.Result {
	t.Helper()
	o.Stdin = strings.NewReader(text)
	r, err := pinyon.CheckFile(t.Context(), "-", o)
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return r
}

// bind reads a history for checks at many levels.
func bind(t testing.TB, text, model string) *spec.Subject {
	return check(t, text, pinyon.Options{Model: model, Level: "read-uncommitted"}).Report.Subject
}

func decide(t testing.TB, s *spec.Subject, name string, o consistency.Options) *spec.Verdict {
	level, err := consistency.LookupLevel(name)
	if err != nil {
		t.Fatal(err)
	}
	o.Timeout, o.MaxMemory = -1, 1<<32
	v, err := consistency.CheckSubject(t.Context(), s, level, o)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// verified checks the proof of a verdict; hinted may be nil.
func verified(t testing.TB, s *spec.Subject, level string, v *spec.Verdict, hinted order.Relation) verify.Result {
	f := verify.NewFile(s, level, v)
	f.TryOrders, f.TryCore, f.TryViews = brute.Allows, brute.Core, brute.DecideViews
	var extra func(a, b int32) bool
	if hinted != nil {
		f.Oracles, extra = []verify.OracleText{{Name: "hints"}}, hinted.Precedes
	}
	r, err := f.Check(s, extra)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// random is isolation.Random, with more long forks.
func random(seed, size int) ([]isolation.Txn, isolation.Kind) {
	if seed%7 == 6 {
		return isolation.Forked(uint64(seed), size)
	}
	return isolation.Random(uint64(seed), size)
}

func TestAgainstReference(t *testing.T) {
	effort.Slow(t)
	of := func(size func(seed int) int) func(seed int) (*spec.Subject, []isolation.Txn, isolation.State) {
		return func(seed int) (*spec.Subject, []isolation.Txn, isolation.State) {
			txns, kind := random(seed, size(seed))
			return bind(t, isolation.EDN(txns), modelOf[kind]), txns, isolation.State{}
		}
	}
	t.Run("large", func(t *testing.T) { compare(t, *large, of(func(seed int) int { return 5 + seed%2 })) })
	t.Run("small", func(t *testing.T) { compare(t, *small, of(func(int) int { return 4 })) })
}

// compare checks n histories at every level, and that the levels imply each other.
func compare(t *testing.T, n int, history func(seed int) (*spec.Subject, []isolation.Txn, isolation.State)) {
	allowed := make([]int, len(txn.Levels))
	for seed := range n {
		s, txns, initial := history(seed)
		var holding []txn.Level
		for i, l := range txn.Levels {
			got, want := decide(t, s, l.Name, consistency.Options{Mute: true}).Kind, initial.Allows(txns, l.Name)
			switch {
			case got == spec.Unknown || (got != spec.Violation) != want:
				t.Fatalf("seed %d, %s: %v, but the reference allows it from %v: %v\n%s", seed, l.Name, got, initial, want, isolation.EDN(txns))
			case want:
				holding = append(holding, l)
				allowed[i]++
			case slices.ContainsFunc(holding, func(k txn.Level) bool { return k.Implies(l) }):
				t.Fatalf("seed %d: %s fails although %v hold\n%s", seed, l.Name, holding, isolation.EDN(txns))
			}
		}
	}
	least, most := slices.Min(allowed), slices.Max(allowed)
	if t.Logf("%d histories; the levels allow %d to %d", n, least, most); 100*least < 15*n || 100*most > 85*n {
		t.Error("a verdict is rarer than 15 %")
	}
}

// TestEvidence verifies each proof, and checks that the opposite claim is refused.
func TestEvidence(t *testing.T) {
	effort.Slow(t)
	evidence(t, *explained, func(seed int) (*spec.Subject, string) {
		txns, kind := random(seed, 3+seed%4)
		return bind(t, isolation.EDN(txns), modelOf[kind]), isolation.EDN(txns)
	})
}

func TestEvidenceWithScans(t *testing.T) {
	effort.Slow(t)
	evidence(t, *explained/2, func(seed int) (*spec.Subject, string) {
		txns, initial := isolation.WithScans(uint64(seed), 3+seed%4)
		return bindTable(t, txns, initial), initial.JSON() + "\n" + isolation.EDN(txns)
	})
}

func evidence(t *testing.T, n int, history func(seed int) (s *spec.Subject, text string)) {
	for seed := range n {
		s, text := history(seed)
		witness := s.View.Positions()
		for _, l := range slices.Backward(txn.Levels) {
			v := decide(t, s, l.Name, consistency.Options{})
			if r := verified(t, s, l.Name, v, nil); r.Answer != verify.Accepted {
				t.Fatalf("seed %d, %s: %v, %+v: %s\n%s", seed, l.Name, v.Kind, v.Parts[0].Proof, r.Reason, text)
			}
			forged := spec.Part{Kind: spec.Consistent, Witness: witness} // that of a weaker level
			if v.Kind == spec.Consistent {
				witness = v.Parts[0].Witness
				forged = spec.Part{Kind: spec.Violation, Proof: &spec.Proof{Transactions: true, Ops: s.View.Positions()[min(seed%3, s.View.N-1):]}}
			}
			if r := verified(t, s, l.Name, &spec.Verdict{Kind: forged.Kind, Parts: []spec.Part{forged}}, nil); r.Answer != verify.Refused && v.Kind != spec.Vacuous {
				t.Fatalf("seed %d, %s: a forged proof of %v is %v\n%s", seed, l.Name, forged.Kind, r.Answer, text)
			}
		}
	}
}

// listed reports whether the census has the kind of a.
func listed(r *pinyon.Result, a *anomaly.Anomaly) bool {
	return slices.ContainsFunc(r.Report.Census.Classes, func(k consistency.AnomalyClass) bool { return k.Name == string(a.Name) })
}

// TestExplanations checks that violations have the name of something that the level forbids,
// and that there are anomalies to count exactly if there is one.
func TestExplanations(t *testing.T) {
	effort.Slow(t)
	violations, unnamed := 0, 0
	for seed := range 3 * *explained {
		txns, kind := isolation.Random(uint64(seed), 6)
		text, level := isolation.EDN(txns), txn.Levels[seed%len(txn.Levels)].Name
		r := check(t, text, pinyon.Options{Model: modelOf[kind], Level: level, Anomalies: true})
		if c := r.Report.Census; !c.Complete || (c.Classes != nil) != (r.Kind == pinyon.Violation) {
			t.Fatalf("seed %d, %s: %v, %+v\n%s", seed, level, r.Kind, c, text)
		}
		if a := r.Report.Anomaly(r.Report.FirstViolation()); a != nil {
			if strings.HasPrefix(a.Code, "G-single") && isolation.Allows(txns, "strong-snapshot-isolation") {
				t.Fatalf("seed %d: snapshot isolation forbids G-single, but holds:\n%v\n%s", seed, r, text)
			}
			if !forbids(*txn.LevelNamed(level), a) {
				t.Errorf("seed %d: %s allows what is named:\n%v\n%s", seed, level, r, text)
			}
			if !listed(r, a) {
				t.Errorf("seed %d, %s: %s is not among %+v\n%s", seed, level, a.Name, r.Report.Census.Classes, text)
			}
			if violations++; a.Name == "impossible result" {
				unnamed++
			}
		}
	}
	if t.Logf("%d of %d violations have no name", unnamed, violations); 20*unnamed > violations {
		t.Error("that is more than 5 %")
	}
}
