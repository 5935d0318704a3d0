package cmd

import (
	"bytes"
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"pinyon/cmd/internal/cli"
	"pinyon/consistency/anomaly"
	"pinyon/internal/testkit/dataset"
	"pinyon/internal/testkit/effort"
)

// explainedAndProved checks a violation, then its counterexample without flags, and
// verifies the proof of that.
func explainedAndProved(t *testing.T, args ...string) *anomaly.Anomaly {
	t.Helper()
	dir := t.TempDir()
	core, proof := filepath.Join(dir, "core.jsonl"), filepath.Join(dir, "proof")
	command := func(want int, words ...string) []byte {
		var out, errs bytes.Buffer
		if got := execute(words, nil, &out, &errs); got != want {
			t.Errorf("%v: %s exits %d, want %d: %.500s%s", args, words[0], got, want, &out, &errs)
		}
		return out.Bytes()
	}
	var doc struct {
		Files []struct {
			Keys []struct{ Anomaly *anomaly.Anomaly }
		}
	}
	if err := json.Unmarshal(command(cli.ExitViolation, append([]string{"check", "--json", "--fail-fast", "--counterexample", core}, args...)...), &doc); err != nil {
		t.Fatal(err)
	}
	command(cli.ExitViolation, "check", core, "--quiet", "--proof", proof)
	command(cli.ExitConsistent, "verify", core, proof)
	for _, k := range doc.Files[0].Keys {
		if a := k.Anomaly; a != nil {
			if len(a.Ops) == 0 || len(a.Ops) > anomaly.MaxOps || a.Size > len(a.Ops) && a.Omitted == "" {
				t.Errorf("%v: %d of %d operations are shown", args, len(a.Ops), a.Size)
			}
			return a
		}
	}
	t.Fatalf("%v: no anomaly", args)
	return nil
}

func TestCounterexamplesOfRecordedHistories(t *testing.T) {
	effort.Slow(t)
	dir := dataset.Dir(t, dataset.Histories)
	sizes, names := map[int]int{}, map[anomaly.Name]int{}
	for _, f := range manifestLines(t, dir) {
		if f[2] == "1" {
			a := explainedAndProved(t, append(strings.Fields(strings.ReplaceAll(f[1], "'", "")), filepath.Join(dir, f[0]))...)
			sizes[a.Size]++
			names[a.Name]++
		}
	}
	t.Logf("cores by size: %v\nby name: %v", sizes, names)
}
