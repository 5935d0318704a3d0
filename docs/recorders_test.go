//go:build unix

package docs_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"pinyon"
	"pinyon/bench/effort"
	"pinyon/engine/history"
)

// A language is a section of docs/RECORDING.md.
type language struct{ fence, recorder, main, command string }

// Each recorder runs the example of the page, and a program of testdata/recorders:
// four clients use a correct store at once, one write of each takes effect but
// times out, and the program exits during a last call without flushing anything.
func TestRecordersOfTheDocs(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	if testing.Short() {
		t.Skip("runs compilers")
	}
	page := readFile(t, "docs/RECORDING.md")
	for _, l := range []language{
		{"python", "recorder.py", "main.py", "python3 main.py"},
		{"js", "recorder.mjs", "main.mjs", "node main.mjs"},
		{"java", "Recorder.java", "Main.java", "javac Main.java && java Main"},
		{"rust", "recorder.rs", "main.rs", "rustc --edition 2021 main.rs && ./main"},
	} {
		t.Run(l.fence, func(t *testing.T) {
			t.Parallel()
			var code []string
			for _, block := range blocks(l.fence).FindAllString(page, -1) {
				code = append(code, strings.TrimPrefix(strings.Trim(block, "`"), l.fence+"\n"))
			}
			if len(code) != 2 || strings.Count(code[0], "\n") > 50 || !strings.Contains(page, l.command) {
				t.Fatalf("want a recorder of at most 50 lines, an example, and the command %q", l.command)
			}
			if err := exec.Command(strings.Fields(l.command)[0], "--version").Run(); err != nil {
				t.Skip("not installed:", err)
			}
			if got, want := l.record(t, code[0], code[1]), (recording{pinyon.Violation, 2, 0}); got != want {
				t.Errorf("example: got %v, want %v", got, want)
			}
			if got, want := l.record(t, code[0], readFile(t, "testdata/recorders/"+l.main)), (recording{pinyon.Consistent, 201, 5}); got != want {
				t.Errorf("correct store: got %v, want %v", got, want)
			}
		})
	}
}

type recording struct {
	verdict             pinyon.Kind
	operations, pending int
}

// record runs a program and checks the history that it writes.
func (l language) record(t *testing.T, recorder, main string) recording {
	cmd := exec.CommandContext(t.Context(), "sh", "-c", l.command)
	cmd.Dir = t.TempDir()
	for name, text := range map[string]string{l.recorder: recorder, l.main: main} {
		if err := os.WriteFile(filepath.Join(cmd.Dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", l.command, err, out)
	}
	h, _, err := pinyon.ReadFile(t.Context(), filepath.Join(cmd.Dir, "history.jsonl"), pinyon.Options{})
	if err != nil {
		t.Fatal(err)
	}
	result, err := pinyon.CheckRaw(t.Context(), h, pinyon.Options{})
	if err != nil {
		t.Fatal(err)
	}
	r := recording{verdict: result.Kind, operations: h.Len()}
	for i := range h.Len() {
		if h.Outcome(i) == history.Info {
			r.pending++
		}
	}
	return r
}
