package proof_test

import (
	"fmt"
	"strings"
	"testing"

	"pinyon/engine/verify"
)

// The digests and the evidence are those that the last release wrote for these histories.
func TestEarlierProofsOfSets(t *testing.T) {
	for _, c := range []struct {
		ops, digest, verdict, evidence string
		want                           verify.Answer
	}{
		{"add yes 0 1; add yes 2 9; remove yes 3 9; add no 10 11",
			"20323dab919626237b3f7a7d602676de180ff49ba5c151e6da252bf1f005f673", "consistent", `"order":[0,2,1,3]`, verify.Accepted},
		{"add OK 0 1; add exists 2 3",
			"a2531f5e747c6c5862ebe112262ec4c97a43ec943fa73b5d1247ad8923f153fc", "consistent", `"order":[0,1]`, verify.Accepted},
		{"add yes 0 1; contains no 2 3",
			"56dd69b95847333877b560e3a5e9657b9e350a246869ed411b566284eac6c489", "violation", `"core":[0,1]`, verify.Accepted},
		// This order contradicts the answers, but another does not.
		{"add yes 0 1; add yes 2 9; remove yes 3 9; contains yes 0 11",
			"e010e62bc0b8bddcf56158ecfacc0659bab5c0e1ed428ec6d2dcb62e57b92b35", "consistent", `"order":[0,3,1,2]`, verify.Accepted},
		// This pass was wrong.
		{"add yes 0 1; add yes 2 3; add no 4 5",
			"80821cf80d6ad933296c9189a41d84b295f96f1eb2a48139b1d1f4fc94814da9", "consistent", `"order":[0,1,2]`, verify.Refused},
		// This order was tampered with.
		{"add OK 0 1; add exists 2 3",
			"a2531f5e747c6c5862ebe112262ec4c97a43ec943fa73b5d1247ad8923f153fc", "consistent", `"order":[1,0]`, verify.Refused},
	} {
		text := `{"pinyon":"history","version":1,"model":"set"}` + "\n"
		for process, op := range strings.Split(c.ops, "; ") {
			words := strings.Fields(op)
			text += fmt.Sprintf(`{"process":%d,"f":%q,"in":7,"out":%q,"invoke":%s,"return":%s,"outcome":"ok"}`+"\n",
				process, words[0], words[1], words[2], words[3])
		}
		p, err := verify.ReadFile(strings.NewReader(fmt.Sprintf(`{"version":1,"digest":%q,"model":"set",`+
			`"nil_read":"absent","level":"linearizable",`+
			`"rules":{"ties":"concurrent","order":"time","fail_cas":"drop","numeric":"exact"},`+
			`"verdict":%q,"split":true,"parts":[{"key":"","verdict":%[2]q,%s}]}`, c.digest, c.verdict, c.evidence)))
		if err != nil {
			t.Fatal(err)
		}
		dir := t.TempDir()
		wantAnswer(t, dir, writeFile(t, dir, "h.jsonl", text), p, c.want)
	}
}

// An earlier release did not read a hint such as 3.0, and so put the second write before the third.
func TestEarlierProofsWithDecimalHints(t *testing.T) {
	const text = `{"pinyon":"history","version":1,"model":"register"}
{"process":0,"f":"write","in":1,"invoke":1,"return":2,"outcome":"ok","hints":{"version":1}}
{"process":0,"f":"write","in":2,"invoke":3,"return":9,"outcome":"ok","hints":{"version":%s}}
{"process":1,"f":"write","in":3,"invoke":3,"return":9,"outcome":"ok","hints":{"version":2}}
`
	const stored = `{"version":1,"digest":"1554a56a1f79f4d935f4e05a4e8037b7b8edb1baea948d34a5100156cfaef613",
"model":"register","nil_read":"absent","level":"linearizable","exact_hints":true,"oracles":[{"name":"key-version"}],
"rules":{"ties":"concurrent","order":"time","fail_cas":"drop","numeric":"equal"},
"verdict":"consistent","split":true,"parts":[{"key":"","verdict":"consistent","order":[0,1,2]}]}`
	for hint, want := range map[string]verify.Answer{"3.0": verify.Accepted, "3": verify.Refused, "1.0": verify.Refused} {
		p, err := verify.ReadFile(strings.NewReader(stored))
		if err != nil {
			t.Fatal(err)
		}
		dir := t.TempDir()
		wantAnswer(t, dir, writeFile(t, dir, "h.jsonl", fmt.Sprintf(text, hint)), p, want)
	}
}
