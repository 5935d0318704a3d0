package pipeline_test

import (
	"os"
	"path/filepath"
	"testing"

	"pinyon"
)

func TestCheckFileGivesTheVerdictOfTheWholeRun(t *testing.T) {
	const consistent = `{"pinyon":"history","version":1,"model":"register"}
{"process":0,"f":"write","in":1,"invoke":1,"return":2,"outcome":"ok"}
{"process":1,"f":"read","out":1,"invoke":3,"return":4,"outcome":"ok"}
`
	for summary, want := range map[string]pinyon.Kind{
		`{"history_lines": 3}`:          pinyon.Consistent,
		`{"history_lines": 4}`:          pinyon.Unknown,
		`{"crashes": [{"node": "n1"}]}`: pinyon.Violation,
	} {
		dir := t.TempDir()
		for name, text := range map[string]string{"history.jsonl": consistent, "summary.json": summary} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if r, err := pinyon.CheckFile(t.Context(), dir, pinyon.Options{}); err != nil || r.Kind != want {
			t.Errorf("with the summary %s, got %s, want %s", summary, r, want)
		}
	}
}
