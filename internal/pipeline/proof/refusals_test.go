package proof_test

import (
	"fmt"
	"testing"

	"pinyon"
	"pinyon/engine/verify"
)

// A proof says fail_cas: drop whether the check dropped the refusal, as it does on request, or kept it.
func TestProofsOfHistoriesWithRefusals(t *testing.T) {
	const text = `{"pinyon":"history","version":1,"model":"kv"}
{"process":0,"f":"put","key":"a","in":1,"invoke":0,"return":5,"outcome":"ok"}
{"process":1,"f":"cas","key":"a","in":[3,4],"out":false,"invoke":10,"return":15,"outcome":"ok"}
{"process":0,"f":"put","key":"a","in":2,"invoke":20,"return":25,"outcome":"ok"}
{"process":0,"f":"get","key":"a","out":%d,"invoke":30,"return":35,"outcome":"ok"}
`
	dir := t.TempDir()
	for read, want := range map[int]pinyon.Kind{1: pinyon.Violation, 2: pinyon.Consistent} {
		path := writeFile(t, dir, "h.jsonl", fmt.Sprintf(text, read))
		other := writeFile(t, dir, "other.jsonl", fmt.Sprintf(text, 3-read))
		for _, level := range []string{"session", "causal", "regular-weak"} {
			for _, failCas := range []string{"", "drop"} {
				options := pinyon.Options{Level: level, FailCas: failCas, Allow: []string{"refusals-unchecked"}}
				r, err := pinyon.CheckFile(t.Context(), path, options)
				if err != nil || r.Kind != want {
					t.Fatalf("level %s, FailCas %q: got %v, error %v; want %v", level, failCas, r, err, want)
				}
				answer := verify.Accepted
				// At the other levels, the proof is a legal order, which accounts for the refusal too.
				if want == pinyon.Consistent && failCas == "" && level == "regular-weak" {
					answer = verify.NotCheckable
				}
				wantAnswer(t, dir, path, proofOf(t, r), answer)
				wantAnswer(t, dir, other, proofOf(t, r), verify.Refused)
			}
		}
	}
}
