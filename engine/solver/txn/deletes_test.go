package txn_test

import (
	"flag"
	"slices"
	"testing"

	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/remark"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/isolation"
)

var unansweredN = flag.Int("deletes.n", 30_000, "random histories among which some with pending deletes are checked")

// TestUnansweredDeletes lets the transactions time out in which a delete found no row. It
// checks the levels at which that answer is needed to explain the history.
func TestUnansweredDeletes(t *testing.T) {
	effort.Slow(t)
	foundNoRow := func(s isolation.Step) bool { return s.Verb == isolation.Delete && s.Read }
	needed, refuted := 0, 0
	for seed := range *unansweredN {
		txns, initial := isolation.WithScans(uint64(seed), 4+seed%2)
		if !slices.ContainsFunc(txns, func(x isolation.Txn) bool { return slices.ContainsFunc(x.Steps, foundNoRow) }) {
			continue
		}
		writing := slices.Clone(txns) // the same with the deletes as writes
		for i, x := range txns {
			if x.Status == isolation.Fail || !slices.ContainsFunc(x.Steps, foundNoRow) {
				continue
			}
			txns[i].Status, txns[i].Process = isolation.Pending, 100+i
			writing[i] = txns[i]
			writing[i].Steps = slices.Clone(x.Steps)
			for k, s := range x.Steps {
				if s.Verb == isolation.Delete {
					writing[i].Steps[k] = isolation.Step{Key: s.Key}
				}
			}
		}
		l := txn.Levels[seed/2%len(txn.Levels)]
		want := initial.Allows(txns, l.Name)
		if initial.Allows(writing, l.Name) || !want && seed%16 > 1 {
			continue
		}
		s := bindTable(t, txns, initial)
		v := decide(t, s, l.Name, consistency.Options{})
		if v.Kind == spec.Unknown || (v.Kind != spec.Violation) != want {
			t.Fatalf("seed %d, %s: %v, but the reference allows it from %v: %v\n%s", seed, l.Name, v.Kind, initial, want, isolation.EDN(txns))
		}
		if r := verified(t, s, l.Name, v, nil); r.Answer != verify.Accepted {
			t.Fatalf("seed %d, %s: %v, %+v: %s\n%s", seed, l.Name, v.Kind, v.Parts[0].Proof, r.Reason, isolation.EDN(txns))
		}
		if want {
			needed++
		} else {
			refuted++
		}
	}
	if t.Logf("%d passes need the answer, and %d violations remain", needed, refuted); min(needed, refuted) < 5 {
		t.Error("those are too few")
	}
}

// As in PostgreSQL: the delete did not see the insert, and its transaction committed later.
func TestDeleteBesideAnInsert(t *testing.T) {
	text := edn("[[:delete 1 nil] [:w 2 1]] > :info; [[:insert 1 1]]; [[:r 1 1] [:r 2 nil]]; [[:r 1 1] [:r 2 1]]")
	for level, want := range map[string]spec.Kind{"strong-snapshot-isolation": spec.Consistent, "serializable": spec.Violation} {
		r := check(t, text, pinyon.Options{Model: "rw-register", Level: level, Anomalies: true})
		if r.Kind != want || (r.Report.Census.Classes != nil) != (want == spec.Violation) {
			t.Errorf("%s: %v", level, r)
		}
	}
}

// TestCompletedDeletesAgainstReference requires a question exactly if a violation is none once some of the deletes
// without an answer have missed their rows.
func TestCompletedDeletesAgainstReference(t *testing.T) {
	effort.Slow(t)
	asked, blamed := 0, 0
	for seed := range effort.Cases(10_000, 30_000) {
		txns, initial := isolation.WithScans(uint64(seed), 3+seed%2)
		l := txn.Levels[seed/2%len(txn.Levels)]
		// The deletes that found no row keep quiet about it.
		var deletes []*isolation.Step
		for _, x := range txns {
			for i := range x.Steps {
				if step := &x.Steps[i]; x.Status == isolation.OK && step.Verb == isolation.Delete {
					step.Read = false
					deletes = append(deletes, step)
				}
			}
		}
		if deletes == nil || initial.Allows(txns, l.Name) {
			continue
		}
		text := isolation.EDN(txns)
		v := decide(t, bindTable(t, txns, initial), l.Name, consistency.Options{})
		mayPass := false
		for missed := 1; missed < 1<<len(deletes) && !mayPass; missed++ {
			for i, step := range deletes {
				step.Read = missed>>i&1 == 1
			}
			mayPass = initial.Allows(txns, l.Name)
		}
		if v.Kind != spec.Violation || remark.RowCountsMissing.In(v.Remarks) != mayPass {
			t.Fatalf("seed %d, %s: %v with %v, but may it pass from %v: %v\n%s", seed, l.Name, v.Kind, v.Remarks, initial, mayPass, text)
		}
		if mayPass {
			asked++
		} else {
			blamed++
		}
	}
	if t.Logf("%d questions, and %d violations", asked, blamed); min(asked, blamed) < 5 {
		t.Error("those are too few")
	}
}
