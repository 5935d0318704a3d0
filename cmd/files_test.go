package cmd

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// call runs the program in this process.
func call(args ...string) (code int, stdout, stderr string) {
	var out, err bytes.Buffer
	code = run(args, strings.NewReader(""), &out, &err)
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
			if code != exitMalformed {
				t.Errorf("exit status %d, want %d", code, exitMalformed)
			}
			if stdout != "" {
				t.Errorf("stdout holds %q", stdout)
			}
			want := `^pinyon: (op \d+ \()?` + regexp.QuoteMeta(path) + `:\d+(:\d+)?\)?: .{10,}\n$`
			if !regexp.MustCompile(want).MatchString(stderr) {
				t.Errorf("stderr %q does not match %s", stderr, want)
			}
		})
	}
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
	for flag, file := range map[string]string{"--markdown": "../docs/LEVELS.md", "--svg": "../docs/levels.svg"} {
		text, err := os.ReadFile(file)
		if _, stdout, _ := call("levels", flag); err != nil || stdout != string(text) {
			t.Errorf("levels %s does not print %s (%v)", flag, file, err)
		}
	}
}

// TestExamples: the histories made by hand have the verdicts that their names
// promise.
func TestExamples(t *testing.T) {
	for name, want := range map[string]int{"two-keys": exitConsistent, "stale-read": exitViolation, "hidden-by-time": exitViolation} {
		if code, _, stderr := call("check", filepath.Join("../testdata/examples", name+".jsonl")); code != want {
			t.Errorf("%s: exit status %d, want %d: %s", name, code, want, stderr)
		}
	}
}

// TestNoPanicEscapes: a panic is exit status 70 and a message.
func TestNoPanicEscapes(t *testing.T) {
	var stderr bytes.Buffer
	if code := run([]string{"check", "-"}, panicking{}, nil, &stderr); code != exitFailure {
		t.Errorf("exit status %d, want %d", code, exitFailure)
	}
	if got := stderr.String(); got != "pinyon: -: panic: no input today\n" {
		t.Errorf("stderr %q", got)
	}
}

// panicking is an input that panics.
type panicking struct{}

func (panicking) Read([]byte) (int, error) { panic("no input today") }

func TestParseSize(t *testing.T) {
	for text, want := range map[string]int64{
		"1024B": 1024, "512MiB": 512 << 20, "2GiB": 2 << 30, "100MB": 100e6, "7 kB": 7000, "1B": 1,
		"": 0, "512": 0, "MiB": 0, "-1MiB": 0, "0": 0, "1.5GiB": 0, "9223372036854775807KiB": 0, "12mib": 0,
	} {
		if got, err := parseSize(text); got != want || (err == nil) != (want > 0) {
			t.Errorf("parseSize(%q) = %d, %v; want %d", text, got, err, want)
		}
	}
}

// TestWorse: statuses outrank one another as `pinyon help exit-codes` says.
func TestWorse(t *testing.T) {
	for i, a := range outranks {
		for _, b := range outranks[i:] {
			if worse(a, b) != a || worse(b, a) != a {
				t.Errorf("%d and %d: got %d and %d, want %d", a, b, worse(a, b), worse(b, a), a)
			}
		}
	}
}

func lastLine(text string) string {
	lines := strings.Split(strings.TrimRight(text, "\n"), "\n")
	return lines[len(lines)-1]
}
