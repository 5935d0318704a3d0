package proof_test

import (
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/verify"
)

// Every order of these operations is a witness, but without times the analysis cannot see that the element was lost.
func TestPassOfAnAnalysisWithoutTimesIsRefused(t *testing.T) {
	dir := t.TempDir()
	path := writeFile(t, dir, "h.jsonl", `{"pinyon":"history","version":1,"model":{"s":"set-final"}}
{"process":0,"f":"add","key":"s","in":1,"invoke":0,"return":0,"outcome":"ok"}
{"process":0,"f":"add","key":"s","in":2,"invoke":0,"return":0,"outcome":"ok"}
{"process":1,"f":"read","key":"s","out":[1],"invoke":0,"return":0,"outcome":"ok"}
`)
	r, err := pinyon.CheckFile(t.Context(), path, pinyon.Options{})
	if err != nil {
		t.Fatal(err)
	}
	p := proofOf(t, r)
	p.Verdict = "consistent"
	p.Parts = []verify.FilePart{{Key: "s", Verdict: p.Verdict, Order: []int64{0, 1, 2}}}
	if got := wantAnswer(t, dir, path, p, verify.Refused); !strings.Contains(got.Reason, "no times") {
		t.Errorf("refused for another reason: %s", got.Reason)
	}
}
