package cmd

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"pinyon/cmd/internal/cli"
)

// call runs the program in this process.
func call(args ...string) (code int, stdout, stderr string) {
	var out, err bytes.Buffer
	code = execute(args, strings.NewReader(""), &out, &err)
	return code, out.String(), err.String()
}

// TestMalformedFilesGetNoVerdict: every malformed file is refused with 65, a
// message that names the file, a line and a reason, and nothing on stdout.
func TestMalformedFilesGetNoVerdict(t *testing.T) {
	files, err := filepath.Glob("../testdata/malformed/*.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	foreign, err := filepath.Glob("../testdata/foreign/malformed/*")
	if err != nil {
		t.Fatal(err)
	}
	files = append(files, foreign...)
	if len(files) < 20 {
		t.Fatalf("%d malformed files, want at least 20", len(files))
	}
	for _, path := range files {
		t.Run(filepath.Base(path), func(t *testing.T) {
			args := []string{"check", path, "--model", modelFor(path)}
			if strings.HasPrefix(filepath.Base(path), "etcd-") {
				args = append(args, "--format", "etcd-log") // its mistake makes it a common log
			}
			code, stdout, stderr := call(args...)
			if code != cli.ExitMalformed {
				t.Errorf("exit status %d, want %d", code, cli.ExitMalformed)
			}
			if stdout != "" {
				t.Errorf("stdout holds %q", stdout)
			}
			stderr, _, hasDraft := strings.Cut(stderr, "The file can also be read as a table. Here is a draft:")
			if hasDraft != alsoTables[filepath.Base(path)] {
				t.Errorf("a mapping is drafted: %v", hasDraft)
			}
			want := `^pinyon: (op \d+ \()?` + regexp.QuoteMeta(path) + `:\d+(:\d+)?\)?: .{10,}\n$`
			if !regexp.MustCompile(want).MatchString(stderr) {
				t.Errorf("stderr %q does not match %s", stderr, want)
			}
		})
	}
}

// alsoTables are the malformed files whose first row is rejected, and which have a column with the name of an
// operation, as a plain table does.
var alsoTables = map[string]bool{
	"header_missing.jsonl": true, "chaos-time-that-is-none.jsonl": true, "turnpike-return-that-is-no-time.csv": true,
}

// modelFor names the model under which a malformed file is read.
func modelFor(path string) string {
	switch name := filepath.Base(path); {
	case strings.Contains(name, "kv"):
		return "kv"
	case strings.Contains(name, "queue"):
		return "queue"
	case strings.Contains(name, "stack"):
		return "stack"
	}
	return "cas-register"
}

func TestLevelsDocument(t *testing.T) {
	files := map[string]string{"--markdown": "../docs/reference/levels.md", "--svg": "../docs/reference/levels.svg"}
	for flag, file := range files {
		text, err := os.ReadFile(file)
		if _, stdout, _ := call("levels", flag); err != nil || stdout != string(text) {
			t.Errorf("levels %s does not print %s (%v)", flag, file, err)
		}
	}
}

// TestExamples: the histories made by hand have the verdicts that their names
// promise.
func TestExamples(t *testing.T) {
	for name, want := range map[string]int{"two-keys": cli.ExitConsistent, "stale-read": cli.ExitViolation, "hidden-by-time": cli.ExitViolation} {
		if code, _, stderr := call("check", filepath.Join("../testdata/examples", name+".jsonl")); code != want {
			t.Errorf("%s: exit status %d, want %d: %s", name, code, want, stderr)
		}
	}
}

// TestNoPanicEscapes: a panic is exit status 70 and a message.
func TestNoPanicEscapes(t *testing.T) {
	var stderr bytes.Buffer
	if code := execute([]string{"check", "-"}, panicking{}, nil, &stderr); code != cli.ExitFailure {
		t.Errorf("exit status %d, want %d", code, cli.ExitFailure)
	}
	if got := stderr.String(); got != "pinyon: -: panic: no input today\n" {
		t.Errorf("stderr %q", got)
	}
}

// panicking is an input that panics.
type panicking struct{}

func (panicking) Read([]byte) (int, error) { panic("no input today") }

func lastLine(text string) string {
	lines := strings.Split(strings.TrimRight(text, "\n"), "\n")
	return lines[len(lines)-1]
}
