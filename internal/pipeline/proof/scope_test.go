//go:build full

package proof_test

import (
	"testing"

	"pinyon"
	"pinyon/engine/verify"
)

func TestProofRecordsTheRuleThatWasNotUsed(t *testing.T) {
	// The read has the position of a later write, so the history breaks an assumption of the rule write-read.
	const ahead = `{"pinyon":"history","version":1,"model":"kv"}
{"process":0,"f":"get","key":"a","out":null,"invoke":1,"return":2,"outcome":"ok","hints":{"view":0,"CIdx":2}}
{"process":1,"f":"put","key":"a","in":1,"invoke":3,"return":4,"outcome":"ok","hints":{"view":0,"leader":0,"DIdx":[1]}}
`
	dir := t.TempDir()
	path := writeFile(t, dir, "h.jsonl", ahead)
	result, err := pinyon.CheckFile(t.Context(), path, pinyon.Options{Oracles: []string{"skyros"}})
	if err != nil || result.Kind != pinyon.Consistent {
		t.Fatal(result, err)
	}
	proof := proofOf(t, result)
	wantAnswer(t, dir, path, proof, verify.Accepted)
	proof.OracleScope = nil
	wantAnswer(t, dir, path, proof, verify.Refused)
}
