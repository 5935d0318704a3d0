package proof_test

import (
	"testing"

	"pinyon"
	"pinyon/engine/verify"
)

func TestProofRecordsTheDesignOfTheStore(t *testing.T) {
	// The read has the position of a later write, so the history breaks an assumption of the rule write-read.
	const ahead = `{"pinyon":"history","version":1,"model":"kv"}
{"process":0,"f":"get","key":"a","out":null,"invoke":1,"return":2,"outcome":"ok","hints":{"view":0,"CIdx":2}}
{"process":1,"f":"put","key":"a","in":1,"invoke":3,"return":4,"outcome":"ok","hints":{"view":0,"leader":0,"DIdx":[1]}}
`
	dir := t.TempDir()
	path := writeFile(t, dir, "h.jsonl", ahead)
	options := pinyon.Options{Oracles: []string{"skyros"}, Allow: []string{"other-design"}}
	result, err := pinyon.CheckFile(t.Context(), path, options)
	if err != nil || result.Kind != pinyon.Consistent {
		t.Fatal(result, err)
	}
	proof := proofOf(t, result)
	wantAnswer(t, dir, path, proof, verify.Accepted)
	proof.Oracles[0].Settings = ""
	wantAnswer(t, dir, path, proof, verify.Refused)
	// Earlier releases recorded the rule that they had not used.
	proof.OracleScope = &verify.OracleScope{ExceptRules: []string{"skyros: write-read"}}
	wantAnswer(t, dir, path, proof, verify.Accepted)
}

func TestOrderMustShowThatAWriteWasIdle(t *testing.T) {
	// The pending put has no version of its own, so positions must be shared. It follows a read at that version, which
	// therefore cannot be exact.
	const repeated = `{"pinyon":"history","version":1,"model":"kv",` +
		`"oracle":"key-version:idle-writes=same,positions=shared,reads=ordered"}
{"process":0,"f":"get","key":"a","out":null,"invoke":1,"return":2,"outcome":"ok","hints":{"version":2}}
{"process":1,"f":"put","key":"a","in":1,"invoke":3,"outcome":"info"}
{"process":0,"f":"put","key":"a","in":1,"invoke":5,"return":6,"outcome":"ok","hints":{"version":2}}
`
	dir := t.TempDir()
	path := writeFile(t, dir, "h.jsonl", repeated)
	result, err := pinyon.CheckFile(t.Context(), path, pinyon.Options{})
	if err != nil || result.Kind != pinyon.Consistent {
		t.Fatal(result, err)
	}
	proof := proofOf(t, result)
	wantAnswer(t, dir, path, proof, verify.Accepted)
	proof.Parts[0].Order = []int64{0, 2} // without the pending put, the other one changes the key
	wantAnswer(t, dir, path, proof, verify.Refused)
}
