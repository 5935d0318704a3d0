//go:build unix

package cmd

import (
	"bytes"
	"context"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"pinyon/cmd/internal/cli"
	"pinyon/internal/output"
)

// blocking is an input that interrupts the program and then never ends.
type blocking struct{ started bool }

func (b *blocking) Read(p []byte) (int, error) {
	if !b.started {
		b.started = true
		return copy(p, `{"pinyon":"history","version":1}`+"\n"), nil
	}
	syscall.Kill(os.Getpid(), syscall.SIGINT)
	select {}
}

// TestInterruptedConvertLeavesNothing: an interrupt while the input is read, or
// while the output is written, ends convert at once, with the status of an
// interrupted check, and what -o names is as it was before.
func TestInterruptedConvertLeavesNothing(t *testing.T) {
	dir := t.TempDir()
	const before = `{"pinyon":"history","version":1,"source":"saved by pinyon as a converted history"}`
	old, fresh := filepath.Join(dir, "old.jsonl"), filepath.Join(dir, "fresh.jsonl")
	if err := os.WriteFile(old, []byte(before), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, out := range []string{old, fresh} {
		var stdout, stderr bytes.Buffer
		start := time.Now()
		code := execute([]string{"convert", "-", "-o", out}, &blocking{}, &stdout, &stderr)
		if code != cli.ExitUnknown || stderr.String() != "pinyon: -: interrupted while reading\n" || time.Since(start) > 5*time.Second {
			t.Errorf("exit %d after %v: %s", code, time.Since(start), stderr.String())
		}
		ctx, cancel := context.WithCancel(context.Background())
		err := (&app{&cli.Console{}}).WriteTo(ctx, out, output.Converted, func(w io.Writer) error {
			io.WriteString(w, strings.Repeat("half\n", 100_000))
			cancel()
			select {}
		})
		if cli.CodeOf(err) != cli.ExitUnknown || err.Error() != "interrupted: "+out+" was not written" {
			t.Errorf("%v", err)
		}
	}
	wantFiles(t, dir, map[string]string{"old.jsonl": before})
}

// wantFiles checks that a folder holds these files and nothing else.
func wantFiles(t *testing.T, dir string, want map[string]string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil || len(entries) != len(want) {
		t.Errorf("%v in the folder, %v", entries, err)
	}
	for name, text := range want {
		if got, err := os.ReadFile(filepath.Join(dir, name)); err != nil || string(got) != text {
			t.Errorf("%s holds %q, %v; want %q", name, got, err, text)
		}
	}
}
