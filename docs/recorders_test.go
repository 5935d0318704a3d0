//go:build unix

package docs_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/internal/testkit/effort"
)

// A language is a row of the table in docs/guides/recording-a-history.md, and a folder of testdata/recorders.
type language struct{ name, recorder, main, command string }

// Each recorder runs its example, and a program of testdata/recorders/concurrent:
// four clients use a correct store at once, one write of each takes effect but
// times out, and the program exits during a last call without flushing anything.
func TestRecordersOfTheDocs(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	if testing.Short() {
		t.Skip("runs compilers")
	}
	page := readFile(t, "docs/guides/recording-a-history.md")
	for _, l := range []language{
		{"python", "recorder.py", "main.py", "python3 main.py"},
		{"javascript", "recorder.mjs", "main.mjs", "node main.mjs"},
		{"java", "Recorder.java", "Main.java", "javac Main.java && java Main"},
		{"rust", "recorder.rs", "main.rs", "rustc --edition 2021 main.rs && ./main"},
	} {
		t.Run(l.name, func(t *testing.T) {
			t.Parallel()
			recorder, example := l.source(t, page, l.recorder), l.source(t, page, l.main)
			if strings.Count(recorder, "\n") > 50 || !strings.Contains(page, l.command) {
				t.Fatalf("want a recorder of at most 50 lines, and the command %q on the page", l.command)
			}
			if err := exec.Command(strings.Fields(l.command)[0], "--version").Run(); err != nil {
				t.Skip("not installed:", err)
			}
			if got, want := l.record(t, recorder, example), (recording{pinyon.Violation, 2, 0}); got != want {
				t.Errorf("example: got %v, want %v", got, want)
			}
			if got, want := l.record(t, recorder, readFile(t, "testdata/recorders/concurrent/"+l.main)), (recording{pinyon.Consistent, 201, 5}); got != want {
				t.Errorf("correct store: got %v, want %v", got, want)
			}
		})
	}
}

// source returns a file of the language. The page must link to it, and show it if it is Python.
func (l language) source(t *testing.T, page, name string) string {
	path := "testdata/recorders/" + l.name + "/" + name
	text := readFile(t, path)
	if !strings.Contains(page, "(../../"+path+")") {
		t.Errorf("the page does not link to %s", path)
	}
	if l.name == "python" && !strings.Contains(page, "```python\n"+text+"```") {
		t.Errorf("the page does not show %s as it is", path)
	}
	return text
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
