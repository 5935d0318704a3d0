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

func TestAllowedRowCountsProveNoPass(t *testing.T) {
	for _, transactions := range [][]string{
		{`[["r","x",null],["update-existing","x",1]]`, `[["r","x",1]]`},
		{`[["w","x",1]]`, `[["delete","x",true]]`, `[["delete","x",true]]`, `[["r","x",null]]`},
	} {
		text := `{"pinyon":"history","version":1,"model":"rw-register"}` + "\n"
		for i, steps := range transactions {
			text += fmt.Sprintf(`{"process":0,"f":"txn","in":%s,"out":%[1]s,"invoke":%d0,"return":%[2]d5,"outcome":"ok"}`+"\n", steps, i+1)
		}
		files := filesAt(t, "strict-serializable", text)
		files.options.Allow = []string{"row-counts-contradict"}
		got := wantAnswer(t, files.dir, files.path, proofOf(t, files.check(t)), verify.NotCheckable)
		if !strings.Contains(got.Reason, "contradict") {
			t.Errorf("%v: the proof is %+v", transactions, got)
		}
	}
}

func TestAPassCannotChooseTheScopeOfItsOracle(t *testing.T) {
	// Only the pending put explains the refusal, but the position has not moved.
	const text = `{"pinyon":"history","version":1,"model":"kv"}
{"process":0,"f":"put","key":"k","in":1,"invoke":0,"return":10,"outcome":"ok","hints":{"lsn":3}}
{"process":1,"f":"get","key":"k","out":1,"invoke":20,"return":25,"outcome":"ok","hints":{"lsn":3}}
{"process":1,"f":"put","key":"k","in":2,"invoke":30,"outcome":"info"}
{"process":2,"f":"cas","key":"k","in":[1,5],"out":false,"invoke":40,"return":50,"outcome":"ok","hints":{"lsn":3}}
`
	files := filesAt(t, "linearizable", text)
	files.options.Oracles = []string{"postgres"}
	proof := proofOf(t, files.check(t))
	proof.Verdict = spec.Consistent.String()
	proof.Parts = []verify.FilePart{{Key: proof.Parts[0].Key, Verdict: proof.Verdict, Order: []int64{0, 1, 2, 3}}}
	for _, scope := range []verify.OracleScope{
		{ExceptKeys: []string{"k"}}, {WithinKeys: true}, {ExceptRules: []string{"postgres: write-read"}},
	} {
		proof.OracleScope = &scope
		wantAnswer(t, files.dir, files.path, proof, verify.Refused)
	}
}

func TestManyReadsAtOnePositionNeedAnotherCheck(t *testing.T) {
	text := `{"pinyon":"history","version":1,"model":"kv","oracle":"commit-order"}
{"process":0,"f":"put","key":"k","in":1,"invoke":0,"return":10,"outcome":"ok","hints":{"commit_ts":1}}
{"process":1,"f":"put","key":"k","in":2,"invoke":15,"outcome":"info"}
`
	const get = `{"process":%d,"f":"get","key":%q,"out":%s,"invoke":20,"return":100,"outcome":"ok","hints":{"commit_ts":2}}` + "\n"
	order := []int64{0, 2, 1} // the pending put stands between the reads
	for id := int64(2); id < 500; id++ {
		text += fmt.Sprintf(get, id, fmt.Sprint("a", id), "null")
		order = append(order, id+1)
	}
	files := filesAt(t, "linearizable", text+fmt.Sprintf(get, 0, "k", "2"))
	proof := proofOf(t, files.check(t))
	proof.Parts[0].Order = order
	got := wantAnswer(t, files.dir, files.path, proof, verify.Accepted)
	if !strings.Contains(strings.Join(got.Notes, " "), "does not account for exact positions") {
		t.Errorf("the proof is %+v", got)
	}
}
