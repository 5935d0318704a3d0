package cmd

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinyon/consistency/report"
)

func TestMetricsStayOnLoopback(t *testing.T) {
	for given, want := range map[string]string{"9464": "127.0.0.1:9464", ":9464": "127.0.0.1:9464", "0.0.0.0:1": "0.0.0.0:1", "[::1]:0": "[::1]:0", "db": "", "db:": "", "70000": ""} {
		if got, err := metricsAddress(given); got != want || (err != nil) != (want == "") {
			t.Errorf("%s: got %q, %v; want %q", given, got, err, want)
		}
	}
	var stderr bytes.Buffer
	update, stop, err := (&app{stderr: &stderr}).serveMetrics("0")
	if err != nil {
		t.Fatal(err)
	}
	defer stop()
	update(&report.Stream{OK: 7})
	reply, err := http.Get(strings.TrimSpace(strings.TrimPrefix(stderr.String(), "pinyon: metrics at ")))
	if err != nil {
		t.Fatal(err)
	}
	defer reply.Body.Close()
	if text, _ := io.ReadAll(reply.Body); !strings.Contains(string(text), "\npinyon_operations_total{outcome=\"ok\"} 7\n") {
		t.Errorf("got %s", text)
	}
}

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
	t.Parallel()
	var stdout, stderr bytes.Buffer
	page, example := filepath.Join(t.TempDir(), "page.html"), filepath.Join(t.TempDir(), "core.jsonl")
	in := stream(100_000, func(i int) bool { return i == 99_001 })
	code := run([]string{"check", "-", "--follow", "--pending-expires", "1h", "--html", page, "--counterexample", example}, in, &stdout, &stderr)
	if text := stdout.String(); code != exitViolation || !strings.Contains(text, "line 198004 ") || !strings.Contains(text, "repeat  ... | pinyon check -\n") {
		t.Fatalf("exit status %d: %s%s", code, text, &stderr)
	}
	if text, _ := os.ReadFile(page); !bytes.Contains(text, []byte("stale read")) {
		t.Error("the page lacks the violation")
	}
	if code := run([]string{"check", example}, nil, &stdout, &stderr); code != exitViolation {
		t.Errorf("the counterexample has the exit status %d: %s", code, &stderr)
	}
}

func TestKeepGoingDoesNotFlood(t *testing.T) {
	t.Parallel()
	for _, json := range []bool{false, true} {
		var stdout, stderr bytes.Buffer
		in := stream(400, func(i int) bool { return i%10 == 9 })
		code := run([]string{"check", "-", "--follow", "--keep-going", fmt.Sprint("--json=", json)}, in, &stdout, &stderr)
		told, end := stdout.String(), "In 400 operations, at least 40 violations"
		if json {
			told, end = stderr.String(), `"stale read": 40`
		}
		if code != exitViolation || strings.Count(told, "was called") != explainedPerName || strings.Count(told, "not linearizable") > 30 ||
			!strings.Contains(stdout.String(), end) || json != strings.HasPrefix(stdout.String(), "{") {
			t.Errorf("exit status %d:\n%s\n%s", code, &stdout, &stderr)
		}
	}
}
