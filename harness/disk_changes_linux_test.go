package harness

import (
	"bytes"
	"strings"
	"testing"

	"pinyon/consistency/report"
	"pinyon/engine/spec"
	"pinyon/faultnet"
	"pinyon/harness/internal/disk"
)

// What a power failure undid travels from the node's hit to the saved summary, and is shown only after a failure.
func TestDiskChangesAreReported(t *testing.T) {
	in := (&deployment{}).newInjection(&faultnet.Step{Kind: faultnet.Power, Nodes: []string{"n1", "n2"}})
	in.hits["n2"].losses = []disk.Loss{{Path: "wal/\x1b1", What: "undid the creation", Rule: disk.UncommittedChange}}
	dir := t.TempDir()
	if err := (&Summary{Evidence: []Evidence{{Disk: in.diskChanges(7e8)}}}).save(dir, nil); err != nil {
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
