//go:build unix

package cmd

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"regexp"
	"strings"
	"testing"

	"pinyon/cmd/internal/cli"
	"pinyon/consistency/report"
	"pinyon/harness"
)

const foreignText = "x\x1b[2J\n::error::forged\r##[error]forged"

var obeyedText = regexp.MustCompile(`(?m)\x1b|\r|^\s*::|##\[`)

func TestForeignTextIsEscaped(t *testing.T) {
	t.Chdir(t.TempDir())
	write := func(name string, text []byte) {
		if err := os.WriteFile(name, text, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	writeJSON := func(name string, value any) {
		text, _ := json.Marshal(value)
		write(name, append(text, '\n'))
	}
	if err := errors.Join(os.Mkdir("run", 0o755), os.Mkdir("sweep", 0o755)); err != nil {
		t.Fatal(err)
	}
	violation := []byte(`{"pinyon":"history","version":1,"model":"register"}
{"process":0,"f":"write","in":1,"invoke":0,"return":10,"outcome":"ok"}
{"process":1,"f":"read","out":2,"invoke":20,"return":30,"outcome":"ok"}
`)
	write(foreignText, violation)
	write("::error::forged", violation)
	write("run/history.jsonl", violation)
	writeJSON("run/faults.jsonl", harness.Evidence{Kind: "kill", Error: foreignText})
	writeJSON("run/summary.json", report.Run{Error: foreignText, Crashes: []report.Crash{{Message: foreignText}}})
	writeJSON("sweep/results.jsonl", harness.CaseResult{Case: harness.Case{Store: "s"}, Verdict: "error", Why: foreignText})

	for _, args := range [][]string{
		{"check", foreignText},
		{"check", "::error::forged"},
		{"check", foreignText, "::error::forged", "missing" + foreignText},
		{"report", "run"},
		{"report", "sweep"},
		{"merge", "sweep"},
	} {
		_, stdout, stderr := call(args...)
		if output := stdout + stderr; obeyedText.MatchString(output) || !strings.Contains(output, "forged") {
			t.Errorf("%q: the text must be shown, and escaped:\n%q", args, output)
		}
	}

	var output bytes.Buffer
	(&harness.Summary{Notices: []string{foreignText}}).Print(&output)
	(&app{&cli.Console{Stderr: &output}}).Exit(errors.New(foreignText))
	if obeyedText.Match(output.Bytes()) || strings.Count(output.String(), "forged") != 4 {
		t.Errorf("a server's error must be shown, and escaped:\n%q", &output)
	}
}

func TestReportsHaveNoControlCharacters(t *testing.T) {
	t.Chdir(t.TempDir())
	const odd = `"a\u001b[2J\u009b\u202e"`
	text := `{"pinyon":"history","version":1,"model":"kv"}
{"process":0,"f":"put","key":` + odd + `,"in":1,"invoke":0,"return":10,"outcome":"ok"}
{"process":` + odd + `,"f":"get","key":` + odd + `,"out":2,"invoke":20,"return":30,"outcome":"ok"}
`
	execute([]string{"check", "-", "--html", "report.html", "--junit", "junit.xml"}, strings.NewReader(text), t.Output(), t.Output())
	for _, name := range []string{"report.html", "junit.xml"} {
		if written, err := os.ReadFile(name); err != nil || bytes.ContainsAny(written, "\x1b\u009b\u202e") {
			t.Errorf("%s has a control character, or is missing: %v", name, err)
		}
	}
}
