package proof_test

import (
	"fmt"
	"strings"
	"testing"

	"pinyon/engine/spec"
	"pinyon/internal/pipeline"
	"pinyon/internal/testkit/effort"
)

// logWriter writes a history of calls that follow each other, with the hints of the oracle applied-index.
type logWriter struct {
	strings.Builder
	now, index int
}

func (w *logWriter) call(fields, hint string) {
	w.now += 10
	outcome := `"info"`
	if hint != "" {
		outcome = fmt.Sprintf(`"ok", "return": %d, "hints": {%q: %d}`, w.now+1, hint, w.index)
	}
	fmt.Fprintf(w, `{"process": %d, "invoke": %[1]d, %s, "outcome": %s}`+"\n", w.now, fields, outcome)
}

func (w *logWriter) write(fields string) {
	w.index++
	w.call(fields, "index")
}

// Each history has a gap that timed-out writes can fill in too many ways to try. Then comes a write whose effect is
// missing. A timed-out write could have undone it, but has no free position.
func TestALossBehindALongGapIsFound(t *testing.T) {
	effort.Slow(t)
	for _, c := range []struct{ model, timedOut, undo, lost, read, want string }{{
		"queue", `"f": "enqueue", "in": %d`, `"f": "dequeue"`, `"f": "enqueue", "in": 99`, `"f": "peek", "out": null`,
		"the next element must then be the one added at index 21",
	}, {
		"stack", `"f": "push", "in": %d`, `"f": "pop"`, `"f": "push", "in": 99`, `"f": "peek", "out": null`,
		"the next element must then be the one added at index 21",
	}, {
		"set", `"f": "add", "in": %d`, `"f": "remove", "in": 99`, `"f": "add", "in": 99`,
		`"f": "contains", "in": 99, "out": false`, "the element of the write at index 21 must then be present",
	}, {
		"bank", `"f": "transfer", "in": {"from": "a", "to": "c%d", "amount": 1}`,
		`"f": "transfer", "in": {"from": "b", "to": "a", "amount": 5}`,
		`"f": "transfer", "in": {"from": "a", "to": "b", "amount": 5}`,
		`"f": "read", "out": {"a": 0, "b": 0}`, "key a must be -5",
	}} {
		t.Run(c.model, func(t *testing.T) {
			var w logWriter
			fmt.Fprintf(&w, `{"pinyon": "history", "version": 1, "model": %q}`+"\n", c.model)
			w.call(c.read, "applied")
			for i := range 40 {
				w.call(fmt.Sprintf(c.timedOut, i+1), "")
			}
			w.call(c.undo, "")
			w.index += 20
			w.call(c.read, "applied")
			w.write(c.lost)
			w.call(c.read, "applied")
			dir := t.TempDir()
			files := &logFiles{dir: dir, path: writeFile(t, dir, "history.jsonl", w.String())}
			files.options.Oracles = []string{"applied-index:idle-writes=new,positions=own"}
			result := files.check(t)
			text := pipeline.Explain(&result.Report)
			verdict := result.Report.Verdict
			if verdict.Kind != spec.Violation || !strings.Contains(text, "no free position") {
				t.Fatalf("got\n%s", text)
			}
			if !strings.Contains(text, c.want) {
				t.Errorf("got\n%s\nwant %q", text, c.want)
			}
		})
	}
}
