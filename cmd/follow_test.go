package cmd

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinyon/cmd/internal/cli"
	"pinyon/internal/testkit/effort"
)

// stream is the history of a register whose reads are stale at the given operations.
func stream(ops int, stale func(i int) bool) io.Reader {
	text := bytes.NewBufferString(`{"pinyon":"history","version":1,"model":"register"}` + "\n")
	for i := range ops {
		call, out := fmt.Sprintf(`"f":"write","in":%d`, i), ""
		if i%2 == 1 {
			if call, out = `"f":"read"`, fmt.Sprintf(`,"out":%d`, i-1); stale(i) {
				out = fmt.Sprintf(`,"out":%d`, i-3)
			}
		}
		fmt.Fprintf(text, `{"event":"invoke","id":%d,"process":0,%s,"time":%d}`+"\n", i, call, 10*i)
		fmt.Fprintf(text, `{"event":"complete","id":%d,"outcome":"ok"%s,"time":%d}`+"\n", i, out, 10*i+5)
	}
	return text
}

func TestFollowExplainsALateViolation(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	var stdout, stderr bytes.Buffer
	page, example := filepath.Join(t.TempDir(), "page.html"), filepath.Join(t.TempDir(), "core.jsonl")
	in := stream(100_000, func(i int) bool { return i == 99_001 })
	code := execute([]string{"check", "-", "--follow", "--pending-expires", "1h", "--html", page, "--counterexample", example}, in, &stdout, &stderr)
	if text := stdout.String(); code != cli.ExitViolation || !strings.Contains(text, "line 198004 ") || !strings.Contains(text, "recheck  ... | pinyon check - --pending-expires 1h0m0s\n") {
		t.Fatalf("exit status %d: %s%s", code, text, &stderr)
	}
	if text, _ := os.ReadFile(page); !bytes.Contains(text, []byte("stale read")) {
		t.Error("the page lacks the violation")
	}
	if code := execute([]string{"check", example}, nil, &stdout, &stderr); code != cli.ExitViolation {
		t.Errorf("the counterexample has the exit status %d: %s", code, &stderr)
	}
}

func TestKeepGoingDoesNotFlood(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	const explainedInFull = 3
	for _, json := range []bool{false, true} {
		var stdout, stderr bytes.Buffer
		in := stream(400, func(i int) bool { return i%10 == 9 })
		code := execute([]string{"check", "-", "--follow", "--keep-going", fmt.Sprint("--json=", json)}, in, &stdout, &stderr)
		told, end := stdout.String(), "In 400 operations, at least 40 violations"
		if json {
			told, end = stderr.String(), `"stale read": 40`
		}
		if code != cli.ExitViolation || strings.Count(told, "was called") != explainedInFull || strings.Count(told, "not linearizable") > 30 ||
			!strings.Contains(stdout.String(), end) || json != strings.HasPrefix(stdout.String(), "{") {
			t.Errorf("exit status %d:\n%s\n%s", code, &stdout, &stderr)
		}
	}
}
