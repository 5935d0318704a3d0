package pipeline_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinyon/engine/spec"
	"pinyon/internal/pipeline"
)

func TestGapsAreSuggestedOnlyIfTheyExplainEverything(t *testing.T) {
	const header = `{"pinyon":"history","version":1,"model":"versioned-kv"}` + "\n"
	put := func(key string, time, over, version int) string {
		const line = `{"process":0,"f":"put","key":%q,"in":["v",%d],"out":%d,"invoke":%d,"return":%d,"outcome":"ok"}`
		return fmt.Sprintf(line+"\n", key, over, version, time, time+1)
	}
	gaps := put("a", 0, 0, 17) + put("a", 10, 17, 30)
	for _, c := range []struct {
		name, ops string
		suggested bool
	}{
		{"gaps alone", gaps, true},
		{"a lost update too", gaps + put("a", 20, 17, 31), false},
		{"a lost update on another key", gaps + put("b", 20, 0, 1) + put("b", 30, 0, 1), false},
	} {
		path := filepath.Join(t.TempDir(), "h.jsonl")
		if err := os.WriteFile(path, []byte(header+c.ops), 0o600); err != nil {
			t.Fatal(err)
		}
		r, err := pipeline.File(t.Context(), path, pipeline.Options{})
		if err != nil || r.Kind != spec.Violation {
			t.Fatalf("%s: want a violation, got %v, %v", c.name, r, err)
		}
		if got := strings.Contains(fmt.Sprint(r.Report.Notices().Texts()), "--model versioned-kv:gaps"); got != c.suggested {
			t.Errorf("%s: suggested is %v, want %v:\n%v", c.name, got, c.suggested, r.Report.Notices().Texts())
		}
	}
}
