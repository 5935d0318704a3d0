package proof_test

// This file tests that the history decides what a proof must show.

import (
	"fmt"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
)

// A delete and an update overlap, and both find the row. So the update came first, and the last read is too late.
const updateBesideDelete = `{"pinyon":"history","version":1,"model":"rw-register"}
{"process":0,"f":"txn","in":[["w","x",1]],"invoke":0,"return":10,"outcome":"ok"}
{"process":0,"f":"txn","in":[["delete-existing","x",null]],"invoke":20,"return":120,"outcome":"ok"}
{"process":1,"f":"txn","in":[["update-existing","x",2]],"invoke":40,"return":140,"outcome":"ok"}
{"process":2,"f":"txn","in":[["r","x",null]],"out":[["r","x",2]],"invoke":200,"return":210,"outcome":"ok"}
`

func filesAt(t *testing.T, level, text string) *logFiles {
	dir := t.TempDir()
	return &logFiles{dir: dir, path: writeFile(t, dir, "history.jsonl", text), options: pinyon.Options{Level: level}}
}

func TestAProofMustExplainWhichRowsWereFound(t *testing.T) {
	for level, want := range map[string]spec.Kind{
		"strict-serializable": spec.Violation, "strong-snapshot-isolation": spec.Violation,
		"serializable": spec.Consistent, "snapshot-isolation": spec.Consistent,
	} {
		files := filesAt(t, level, updateBesideDelete)
		result := files.check(t)
		proof := proofOf(t, result)
		if got := files.verify(t, proof); result.Kind != want || got.Answer != verify.Accepted || got.Notes != nil {
			t.Errorf("%s: got %v, whose proof is %+v", level, result.Kind, got)
		}
		// This order fits the values, but not the row counts.
		proof.Verdict = spec.Consistent.String()
		proof.Parts = []verify.FilePart{{Verdict: proof.Verdict, Order: []int64{0, 1, 2, 3}}}
		got := files.verify(t, proof)
		if (got.Answer == verify.Accepted) != (want == spec.Consistent) || got.Notes != nil {
			t.Errorf("%s: an order that ignores the row counts is %+v", level, got)
		}
	}
}

// The verifier does not try every order of a long history.
func TestEvidenceThatIgnoresRowCountsNeedsAnotherCheck(t *testing.T) {
	text := updateBesideDelete
	order := []int64{0, 1, 2, 3}
	for id := int64(4); id < 20; id++ {
		text += fmt.Sprintf(`{"process":3,"f":"txn","in":[["w","y",%d]],"invoke":%[1]d00,"return":%[1]d10,"outcome":"ok"}`+"\n", id)
		order = append(order, id)
	}
	for level, want := range map[string]verify.Answer{"strict-serializable": verify.Refused, "serializable": verify.Accepted} {
		files := filesAt(t, level, text)
		proof := proofOf(t, files.check(t))
		if got := files.verify(t, proof); got.Answer != verify.Accepted || got.Notes != nil {
			t.Errorf("%s: the honest proof is %+v", level, got)
		}
		proof.Verdict = spec.Consistent.String()
		proof.Parts = []verify.FilePart{{Verdict: proof.Verdict, Order: order}}
		got := files.verify(t, proof)
		if got.Answer != want || !strings.Contains(strings.Join(got.Notes, " "), "not an independent check") {
			t.Errorf("%s: an order that ignores the row counts is %+v", level, got)
		}
	}
}

// refusalAfter returns a history in which a compare-and-set that expects 1 is refused after a write of the value.
func refusalAfter(value string) string {
	return `{"pinyon":"history","version":1,"model":"cas-register","initial":1}
{"process":0,"f":"write","in":` + value + `,"invoke":0,"return":10,"outcome":"ok"}
{"process":0,"f":"write","in":1,"invoke":11,"return":12,"outcome":"ok"}
{"process":0,"f":"cas","in":[1,5],"out":false,"invoke":20,"return":30,"outcome":"ok"}
{"process":0,"f":"read","out":1,"invoke":40,"return":50,"outcome":"ok"}
`
}

func TestARefusalThatNoWriteExplainsIsAViolation(t *testing.T) {
	for _, level := range []string{"causal", "causal-convergence", "session", "regular-weak"} {
		files := filesAt(t, level, refusalAfter("1"))
		result := files.check(t)
		if result.Kind != spec.Violation || !strings.Contains(result.String(), "fits neither the initial value") {
			t.Errorf("%s: got %v", level, result)
		}
		proof := proofOf(t, result)
		if got := files.verify(t, proof); got.Answer != verify.Accepted {
			t.Errorf("%s: the proof is %+v", level, got)
		}
	}
}

func TestAVacuousCheckProvesNoPass(t *testing.T) {
	files := filesAt(t, "causal", refusalAfter("2"))
	result := files.check(t)
	got := files.verify(t, proofOf(t, result))
	if result.Kind != spec.Vacuous || got.Answer != verify.NotCheckable || !strings.Contains(got.Reason, "no proof of a pass") {
		t.Errorf("got %v, whose proof is %+v", result.Kind, got)
	}
}
