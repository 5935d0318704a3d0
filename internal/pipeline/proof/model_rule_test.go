package proof_test

import (
	"testing"

	"pinyon"
	"pinyon/engine/verify"
)

// The history compacts one revision twice, which only a linearizable etcd must refuse.
func TestModelRuleGoesByTheDefinition(t *testing.T) {
	dir := t.TempDir()
	path := writeFile(t, dir, "h.jsonl", `{"pinyon":"history","version":1,"model":"etcd"}
{"process":0,"f":"compact","in":1,"out":{"revision":1},"invoke":0,"return":1,"outcome":"ok"}
{"process":1,"f":"compact","in":1,"out":{"revision":1},"invoke":2,"return":3,"outcome":"ok"}
`)
	r, err := pinyon.CheckFile(t.Context(), path, pinyon.Options{})
	if err != nil {
		t.Fatal(err)
	}
	const forReads = "\nversion: 1\noperations:\n  - when: a.kind == \"read\"\n    level: "
	for _, c := range []struct {
		level, text string
		want        verify.Answer // for the claim of a violation
	}{
		{"linearizable", "", verify.Accepted},
		{"strict-serializable", "", verify.Accepted},
		{"bounded-staleness:k=1", "", verify.Accepted},
		{"mine", "level: mine" + forReads + "linearizable", verify.Accepted},
		{"mine", "level: mine" + forReads + "serializable", verify.Refused},
		{"bounded-staleness:k=2", "", verify.Refused},
		{"sequential", "", verify.Refused},
	} {
		p := bareClaim(t, r)
		p.Level = c.level
		p.LevelText = c.text
		wantAnswer(t, dir, path, p, c.want)
	}
}
