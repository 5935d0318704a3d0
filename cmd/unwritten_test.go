package cmd

import (
	"bytes"
	"io/fs"
	"os"
	"strings"
	"syscall"
	"testing"

	"pinyon/cmd/internal/cli"
)

// fullDisk is an output that takes nothing.
type fullDisk struct{}

func (fullDisk) Write([]byte) (int, error) {
	return 0, &fs.PathError{Op: "write", Path: "/dev/stdout", Err: syscall.ENOSPC}
}

func TestOutputThatCannotBeWrittenIsAFailure(t *testing.T) {
	t.Chdir(t.TempDir())
	const text = `{"pinyon":"history","version":1,"model":"register"}
{"process":0,"f":"write","in":1,"invoke":0,"return":10,"outcome":"ok"}
{"process":1,"f":"read","out":1,"invoke":20,"return":30,"outcome":"ok"}
`
	if err := os.WriteFile("h.jsonl", []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	call("check", "h.jsonl", "--proof", "proof.json")
	for _, line := range []string{
		"check h.jsonl", "check h.jsonl --dry-run", "verify h.jsonl proof.json", "convert h.jsonl", "models", "levels", "version",
		"--help", "completion bash",
	} {
		var stderr bytes.Buffer
		code := execute(strings.Fields(line), strings.NewReader(""), fullDisk{}, &stderr)
		if code != cli.ExitFailure || strings.Count(stderr.String(), "pinyon: cannot write the report") != 1 {
			t.Errorf("%s: exit status %d: %s", line, code, &stderr)
		}
	}
	if _, err := os.Stat("/dev/full"); err == nil {
		if code, _, stderr := call("convert", "h.jsonl", "--out", "/dev/full"); code != cli.ExitFailure {
			t.Errorf("convert to a full device: exit status %d: %s", code, stderr)
		}
	}
}
