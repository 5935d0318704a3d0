package harness

import (
	"bytes"
	"strings"
	"testing"

	"pinyon/consistency/report"
	"pinyon/engine/spec"
	"pinyon/harness/internal/disk"
)

// What a power failure undid travels from the evidence to the saved summary, and is shown only after a failure.
func TestDiskChangesAreReported(t *testing.T) {
	changes := []report.DiskChange{{Fault: "power", Node: "n2", At: 7e8, Path: "wal/\x1b1", What: "undid the creation",
		Rule: string(disk.UncommittedChange), Reason: disk.UncommittedChange.Explain()}}
	dir := t.TempDir()
	if err := (&Summary{Evidence: []Evidence{{Disk: changes}}}).save(dir, nil); err != nil {
		t.Fatal(err)
	}
	for _, crashes := range [][]report.Crash{nil, {{Node: "n2"}}} {
		run, err := ReadRun(dir)
		if err != nil {
			t.Fatal(err)
		}
		run.Crashes = crashes
		var text bytes.Buffer
		result := &report.Input{Run: run, Verdict: &spec.Verdict{Kind: spec.Consistent}}
		if err := report.Text(&text, result, report.Options{}); err != nil {
			t.Fatal(err)
		}
		for _, part := range []string{"power at n2 after 0.70 s", "1: undid the creation (uncommitted-change)",
			disk.UncommittedChange.Explain()} {
			if strings.Contains(text.String(), part) != (crashes != nil) || strings.Contains(text.String(), "\x1b") {
				t.Errorf("with the crashes %v, %q is wrongly present or missing in:\n%s", crashes, part, &text)
			}
		}
	}
}
