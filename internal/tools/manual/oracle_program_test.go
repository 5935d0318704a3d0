package manual_test

// This file tests the Go program that docs/guides/writing-an-oracle.md shows.

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"pinyon/internal/testkit/effort"
)

// The page shows the whole program. The program finds the stale read that only the hints show, and accepts the run
// of a correct store.
func TestOracleProgramOfTheDocs(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	program := readFile(t, "testdata/oracles-guide/main.go")
	if !strings.Contains(readFile(t, "docs/guides/writing-an-oracle.md"), "```go\n"+program+"```") {
		t.Error("docs/guides/writing-an-oracle.md does not show testdata/oracles-guide/main.go as it is")
	}
	// The program is built inside this module, because in another one the go command would compile Pinyon again.
	binary := filepath.Join(t.TempDir(), "tally.exe") // Windows needs the suffix, and other systems ignore it.
	build := exec.CommandContext(t.Context(), "go", "build", "-ldflags=-s", "-o", binary, "./testdata/oracles-guide")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("go build: %v\n%s", err, out)
	}
	for _, c := range []struct {
		history string
		status  int
		want    []string
	}{
		{history: "colors.jsonl", status: 1, want: []string{"tally-go", "stale read", "slot=7 comes before"}},
		{history: "tally-run.jsonl", status: 0, want: []string{"tally-go", "consistent"}},
	} {
		cmd := exec.CommandContext(t.Context(), binary, filepath.Join("testdata", "oracles-docs", c.history))
		out, err := cmd.CombinedOutput()
		if status := cmd.ProcessState.ExitCode(); status != c.status {
			t.Errorf("%s: exit status %d (%v), want %d:\n%s", c.history, status, err, c.status, out)
		}
		for _, want := range c.want {
			if !strings.Contains(string(out), want) {
				t.Errorf("%s: the output lacks %q:\n%s", c.history, want, out)
			}
		}
	}
}
