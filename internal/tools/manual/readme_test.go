package manual_test

// This file checks the README: its first commands, the version of Go that Pinyon needs, and the test that it shows.
// It also checks the model of the guide to which the README leads.

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"pinyon/internal/testkit/effort"
)

func TestGoVersionOfTheDocs(t *testing.T) {
	version := regexp.MustCompile(`(?m)^go (\d+\.\d+)`).FindStringSubmatch(readFile(t, "go.mod"))[1]
	want := "Pinyon needs Go " + version + "."
	for _, page := range []string{"README.md", "docs/tutorial/installing.md"} {
		if !strings.Contains(readFile(t, page), want) {
			t.Errorf("%s does not say %q", page, want)
		}
	}
}

// The README's first screen has the drawing of a violation, and then two commands. CI runs both as they are written,
// and this test runs the first.
func TestFirstCommandsOfTheReadme(t *testing.T) {
	const linesOfAScreen = 30
	_, found := parse(readFile(t, "README.md"))
	drawing := found[0]
	commands := found[1]
	if drawing.language != "console" || commands.line+2 > linesOfAScreen {
		t.Errorf("the README must begin with a console block, and have its two commands within %d lines", linesOfAScreen)
	}
	run, test, _ := strings.Cut(commands.body, "\n")
	script := readFile(t, ".ci/run")
	if !strings.Contains(script, "\t"+run) {
		t.Errorf(".ci/run does not run %q", run)
	}
	if !strings.HasPrefix(test, "go test ") || !strings.Contains(script, "\t"+test) {
		t.Errorf(".ci/run does not run %q", test)
	}
	effort.Slow(t)
	if runtime.GOOS != "linux" {
		t.Skip("starting a store needs Linux")
	}
	t.Parallel()
	if err := buildCommand(); err != nil {
		t.Fatal(err)
	}
	s := newShell(t, commandDir)
	out, err := s.run(run)
	const vacuous = 3 // on a busy machine, a run may verify none of its faults
	if s.status == vacuous {
		out, err = s.run(run)
	}
	if err != nil || s.status != 0 {
		t.Errorf("%s: status %d, error %v\n%s", run, s.status, err, out)
	}
}

// The guide shows the whole model that TestPythonModelProgram runs.
func TestPythonModelOfTheDocs(t *testing.T) {
	const model = "testdata/programs/permits.py"
	const page = "docs/guides/writing-a-model-program.md"
	if !strings.Contains(readFile(t, page), "```python\n"+readFile(t, model)+"```") {
		t.Errorf("%s does not show %s as it is", page, model)
	}
}

// The README's Go test is a complete file. It compiles as it stands, and finds the bug in its counter.
func TestGoTestOfTheReadme(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	_, found := parse(readFile(t, "README.md"))
	i := slices.IndexFunc(found, func(b block) bool { return b.language == "go" && strings.Contains(b.marker, t.Name()) })
	if i < 0 {
		t.Fatal("README.md has no Go code that is marked as run by this test")
	}
	dir := t.TempDir()
	file := filepath.Join(dir, "counter_test.go")
	if err := os.WriteFile(file, []byte(found[i].body), 0o644); err != nil {
		t.Fatal(err)
	}

	// Finding a race takes luck, so the test gets several tries. It stops at the first that finds the bug.
	cmd := exec.Command("go", "test", "-ldflags=-s", "-v", "-count=5", "-failfast", file)
	cmd.Env = append(os.Environ(), "TMPDIR="+dir) // a failure saves its history and its report there
	output, err := cmd.CombinedOutput()
	text := string(output)
	t.Log(text)
	switch {
	case err == nil && strings.Contains(text, "--- SKIP"):
		t.Skip("calls do not overlap on this machine")
	case err == nil || !strings.Contains(text, "not linearizable"):
		t.Errorf("go test ended with error %v, want it to report a violation", err)
	}
}
