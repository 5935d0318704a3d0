package cmd

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinyon/cmd/internal/cli"
	"pinyon/internal/testkit/effort"
)

// A continuous run (run --duration 0) keeps its history in compressed segments. The directory of
// a run that passed, and has dropped its oldest segments, can be checked, summarized and repeated.
func TestCompatContinuousRun(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	eachBaseline(t, "continuous", func(t *testing.T, dir string) {
		run := filepath.Join(dir, "continuous")
		if cli.IsFile(run + "/history-00000001.jsonl.gz") {
			t.Error("the run has dropped no segment; raise its --ops in runs.txt")
		}
		checksAllSegments(t, run, cli.ExitConsistent)
		if _, out := pinyonIn(t, dir, passes, "report", run); !strings.Contains(out, "\nfault ") {
			t.Errorf("the report lacks the faults:\n%s", out)
		}

		skipWithoutLaboratory(t)
		scratch := t.TempDir()
		pinyonIn(t, scratch, passesOrMisses, "run", run, "--ops", "30")
		sameFiles(t, run+"/schedule.jsonl", scratch+"/runs/latest/schedule.jsonl")
	})
}

// A continuous run that stopped at a violation keeps its verdict, even when its segments no longer show it.
func TestCompatContinuousViolation(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	eachBaseline(t, "continuous-violation", func(t *testing.T, dir string) {
		run := filepath.Join(dir, "continuous-violation")
		checksAllSegments(t, run, cli.ExitViolation)
		pinyonIn(t, run, violates, "check", "counterexample.jsonl")

		// Beside the segments of the run that passed, only the summary tells of the violation.
		scratch := t.TempDir()
		if err := os.CopyFS(scratch, os.DirFS(dir+"/continuous")); err != nil {
			t.Fatal(err)
		}
		summary, err := os.ReadFile(run + "/summary.json")
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(scratch+"/summary.json", summary, 0o666); err != nil {
			t.Fatal(err)
		}
		pinyonIn(t, scratch, violates, "report", ".")
	})
}

// checksAllSegments requires that pinyon check ends with this status, and has read every operation.
// The status alone would not show that a segment was skipped.
func checksAllSegments(t *testing.T, dir string, status int) {
	t.Helper()
	var out, messages bytes.Buffer
	if code := execute([]string{"check", "--json", dir}, nil, &out, &messages); code != status {
		t.Fatalf("exit status %d, want %d\n%s%s", code, status, &out, &messages)
	}
	var document struct {
		Files []struct{ Counts struct{ Operations int } }
	}
	if err := json.Unmarshal(out.Bytes(), &document); err != nil || len(document.Files) != 1 {
		t.Fatalf("want the JSON of one file: %v\n%s", err, &out)
	}
	if got, want := document.Files[0].Counts.Operations, countInvocations(t, dir); got != want {
		t.Errorf("checked %d operations, but the directory holds %d", got, want)
	}
}

// countInvocations counts the operations in the segments of a run and in their head.
func countInvocations(t *testing.T, run string) (count int) {
	t.Helper()
	names, _ := fs.Glob(os.DirFS(run), "history-*.gz")
	for _, name := range names {
		packed, err := os.ReadFile(filepath.Join(run, name))
		if err != nil {
			t.Fatal(err)
		}
		unpacker, err := gzip.NewReader(bytes.NewReader(packed))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		text, err := io.ReadAll(unpacker)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		count += bytes.Count(text, []byte(`"event":"invoke"`))
	}
	return count
}
