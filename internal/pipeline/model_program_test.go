package pipeline_test

import (
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"pinyon"
)

func TestCheckFileWithAProgram(t *testing.T) {
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skip("needs Python 3:", err)
	}
	program, err := pinyon.StartModelProgram("python3", "../../testdata/programs/permits.py")
	if err != nil {
		t.Fatal(err)
	}
	defer program.Close()
	const path = "../../testdata/programs/permits.jsonl"
	options := pinyon.Options{Model: program.Name()}
	r, err := pinyon.CheckFile(t.Context(), path, options)
	if err != nil || r.Kind != pinyon.Violation || !strings.Contains(r.String(), "acquire cat = true") {
		t.Errorf("got %v and %v, want a violation", r, err)
	}
	unprinted, _ := pinyon.CheckFile(t.Context(), path, options)
	if err := program.Close(); err != nil {
		t.Error(err)
	}
	if text := unprinted.String(); !strings.Contains(text, "not linearizable") {
		t.Errorf("the verdict did not outlast the program: %s", text)
	}
	if _, err := pinyon.CheckFile(t.Context(), path, options); !errors.Is(err, pinyon.ErrOptions) {
		t.Errorf("the name of a closed program: got %v", err)
	}

	_, err = pinyon.StartModelProgram("python3", "-c", "raise SystemExit('no model here')", "hunter2")
	if text := fmt.Sprint(err); !strings.Contains(text, "no model here") || strings.Contains(text, "hunter2") {
		t.Errorf("want the program's last words without its arguments, got %s", text)
	}
	if _, err := pinyon.StartModelProgram("./no-such-program"); !errors.Is(err, pinyon.ErrOptions) {
		t.Errorf("a missing program: got %v", err)
	}
}
