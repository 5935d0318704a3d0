package exhaustive_test

// The search is compared with the reference implementation, which shares no code with it, and with
// the whole plan, which asks package txn first.

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/brute"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/txn"
	"pinyon/engine/solver/txn/exhaustive"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/isolation"
)

var histories = flag.Int("small.n", effort.Cases(60, 1000), "random histories of each kind")

var modelOf = [...]string{
	isolation.Register: "rw-register", isolation.List: "list-append",
	isolation.Set: "txn-set", isolation.Counter: "txn-counter",
}

// sample is a history with the options to read it.
type sample struct {
	text    string
	options pinyon.Options
	// allows is the answer of the reference implementation, or nil if it has none.
	allows func(level string) bool
}

func (h sample) String() string {
	return fmt.Sprintf("model %s, initial value %v\n%s", h.options.Model, h.options.Init, h.text)
}

func (h sample) check(t *testing.T, level string) *pinyon.Result {
	t.Helper()
	o := h.options
	o.Level = level
	o.Allow = []string{"sessions-untested"} // each process of a short history may have one call
	if o.Model == "cas-register" {
		// A short history may leave open what the result false means, and then have no verdict.
		o.Answers = "cas:false=value"
	}
	o.Stdin = strings.NewReader(h.text)
	r, err := pinyon.CheckFile(t.Context(), "-", o)
	if err != nil {
		t.Fatalf("%s: %v\n%v", level, err, h)
	}
	return r
}

func (h sample) subject(t *testing.T) *spec.Subject {
	return h.check(t, "read-committed").Report.Subject
}

func lookUpLevel(t *testing.T, name string) consistency.Level {
	level, err := consistency.LookupLevel(name)
	if err != nil {
		t.Fatal(err)
	}
	return level
}

// search runs the exhaustive search alone.
func search(t *testing.T, s *spec.Subject, l txn.Level) spec.Part {
	rules := order.NewRules(s.View)
	if err := lookUpLevel(t, l.Name).Order(s.View, rules); err != nil {
		t.Fatal(err)
	}
	return exhaustive.Problem{Subject: s, Ops: s.View.Positions(), Hard: rules.Hard, Strength: l.Strength}.Decide()
}

// decide runs the whole plan.
func decide(t *testing.T, s *spec.Subject, l txn.Level) *spec.Verdict {
	v, err := consistency.CheckSubject(t.Context(), s, lookUpLevel(t, l.Name),
		consistency.Options{Timeout: -1, MaxMemory: 1 << 32})
	if err != nil {
		t.Fatalf("%s: %v", l.Name, err)
	}
	return v
}

func verifyProof(t *testing.T, s *spec.Subject, l txn.Level, v *spec.Verdict) verify.Result {
	f := verify.NewFile(s, l.Name, v)
	f.TryOrders = brute.Allows
	f.TryCore = brute.Core
	f.TryViews = brute.DecideViews
	r, err := f.Check(s, nil)
	if err != nil {
		t.Fatalf("%s: %v", l.Name, err)
	}
	return r
}

// compare checks n histories at every level. The plan must decide each, and agree with the search and
// the reference. No level may hold without those that it implies, and both verdicts must be common.
// The verifier must accept every proof if checkable is set, and may never refuse one.
func compare(t *testing.T, n int, checkable bool, generate func(seed uint64) sample) {
	passes := 0
	for seed := range uint64(n) {
		h := generate(seed)
		s := h.subject(t)
		var holding []txn.Level
		for i, l := range txn.Levels {
			fail := func(format string, args ...any) {
				t.Helper()
				t.Fatalf("seed %d, %s: %s\n%v", seed, l.Name, fmt.Sprintf(format, args...), h)
			}
			v := decide(t, s, l)
			holds := v.Kind != spec.Violation
			alone := search(t, s, l)
			switch {
			case v.Kind == spec.Unknown || alone.Kind == spec.Unknown:
				fail("unknown: %s%s", v.Parts[0].Reason, alone.Reason)
			case holds != (alone.Kind == spec.Consistent):
				fail("the plan says %v, and the search %v", v.Kind, alone.Kind)
			case h.allows != nil && holds != h.allows(l.Name):
				fail("%v, but the reference disagrees", v.Kind)
			case holds:
				holding = append(holding, l)
				passes++
			case slices.ContainsFunc(holding, func(stronger txn.Level) bool { return stronger.Implies(l) }):
				fail("it fails although %v hold", holding)
			}
			if (int(seed)+i)%4 != 0 { // the verifier is the slowest part
				continue
			}
			if r := verifyProof(t, s, l, v); r.Answer == verify.Refused || checkable && r.Answer != verify.Accepted {
				fail("the proof of %v is %v: %s", v.Kind, r.Answer, r.Reason)
			}
		}
	}
	percent := 100 * passes / (n * len(txn.Levels))
	t.Logf("%d histories, %d %% passes", n, percent)
	if percent < 15 || percent > 85 {
		t.Error("a verdict is rarer than 15 %")
	}
}

// ofTransactions turns a generator of the reference implementation into one of samples.
func ofTransactions(size int, generate func(seed uint64, size int) ([]isolation.Txn,
	isolation.Kind)) func(uint64) sample {
	return func(seed uint64) sample {
		txns, kind := generate(seed, size)
		allows := func(level string) bool { return isolation.Allows(txns, level) }
		return sample{text: isolation.EDN(txns), options: pinyon.Options{Model: modelOf[kind]}, allows: allows}
	}
}

func ofScans(size int) func(uint64) sample {
	return func(seed uint64) sample {
		txns, initial := isolation.WithScans(seed, size)
		allows := func(level string) bool { return initial.Allows(txns, level) }
		return sample{text: isolation.EDN(txns),
			options: pinyon.Options{Model: "rw-register", Init: parseJSON(initial.JSON())}, allows: allows}
	}
}

func ofBanks(size int) func(uint64) sample {
	return func(seed uint64) sample {
		txns := isolation.Bank(seed, size)
		allows := func(level string) bool { return isolation.Allows(txns, level) }
		return sample{text: isolation.BankEDN(txns, 10),
			options: pinyon.Options{Model: "bank", Init: parseJSON("[10,10,10]")}, allows: allows}
	}
}

func TestAgainstReference(t *testing.T) {
	effort.Slow(t)
	for _, size := range []int{5, exhaustive.MaxTransactions} {
		n := *histories
		if size == exhaustive.MaxTransactions {
			n /= 8
		}
		run := func(name string, generate func(uint64) sample) {
			t.Run(fmt.Sprint(name, size), func(t *testing.T) { compare(t, n, true, generate) })
		}
		run("unique", ofTransactions(size, isolation.Random))
		run("forks", ofTransactions(size, isolation.Forked))
		run("repeated", ofTransactions(size, isolation.Varied))
		run("scans", ofScans(size))
		run("banks", ofBanks(size))
	}
}

func parseJSON(text string) history.Value {
	v, err := history.ParseValue(text)
	if err != nil {
		panic(err)
	}
	return v
}
