//go:build unix

package cmd

// These tests run every command that the cases of a CASES.tsv print, and look for the user's flags in it.

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"pinyon/cmd/internal/cli"
	"pinyon/internal/logtext"
	"pinyon/internal/testkit/effort"
)

func TestPrintedCommandsKeepTheQuestion(t *testing.T) { testPrintedCommands(t, "../testdata/inputs") }

func TestPrintedCommandsOfOtherCases(t *testing.T) {
	dir := os.Getenv("PINYON_INPUTS")
	if dir == "" {
		t.Skip("this test needs more cases; set PINYON_INPUTS to the absolute path of a directory with a CASES.tsv")
	}
	testPrintedCommands(t, dir)
}

func testPrintedCommands(t *testing.T, dir string) {
	effort.Slow(t)
	t.Chdir(dir)
	count := 0
	for _, line := range linesOf(t, "CASES.tsv")[1:] {
		fields := strings.Split(line, "\t")
		t.Run(fields[0], func(t *testing.T) {
			words, err := cli.SplitCommand("--budget 1m " + ownBudget.ReplaceAllString(fields[2], ""))
			if err != nil {
				t.Fatal(err)
			}
			_, out := checkWords(t, words)
			count += runPrintedCommands(t, words, out)
		})
	}
	if count == 0 {
		t.Error("no case printed a command")
	}
	t.Logf("ran %d commands", count)
}

// ownBudget matches the budget by which a case demands speed. On a busy machine, a check could keep it and its repetition not.
var ownBudget = regexp.MustCompile(`--budget \S+`)

// printedCommand matches a draft, the lines after a violation, and a command at the end of a notice.
var printedCommand = regexp.MustCompile(`(?m)(^  |^recheck +|^report +|: )pinyon check (.*)`)

// runPrintedCommands tests and counts the commands in out, which a check with the words given has printed.
func runPrintedCommands(t *testing.T, given []string, out string) (count int) {
	for _, match := range printedCommand.FindAllStringSubmatch(out, -1) {
		split, err := exec.Command("sh", "-c", `printf '%s\0' `+match[2]).Output()
		if err != nil {
			t.Fatalf("a shell cannot read %s: %v", match[0], err)
		}
		words := strings.Split(strings.TrimSuffix(string(split), "\x00"), "\x00")
		isDraft := match[1] == "  "
		kept := questionOf(t, words, isDraft)
		for _, part := range questionOf(t, given, isDraft) {
			if !slices.Contains(kept, part) {
				t.Errorf("%s is missing from\n%s", part, match[0])
			}
		}
		code, next := checkWords(t, words)
		count++
		switch {
		case !isDraft && code != cli.ExitViolation:
			t.Errorf("%s\nshows no violation:\n%s", match[0], next)
		case !isDraft:
		case strings.Contains(out, "Replace each ?"), strings.Contains(out, "the command will stop with"):
			if code < cli.ExitUsage {
				t.Errorf("%s\nruns, although the draft says that it will not:\n%s", match[0], next)
			}
		case code >= cli.ExitUsage && !strings.Contains(next, "Say which reading is right"):
			t.Errorf("%s\nfails:\n%s", match[0], next)
		case code == cli.ExitViolation:
			count += runPrintedCommands(t, words, next)
		}
	}
	return count
}

// checkWords runs pinyon check. The files that it writes go to a temporary directory.
func checkWords(t *testing.T, words []string) (code int, out string) {
	words = append([]string{"check"}, words...)
	for i, word := range words {
		if slices.Contains([]string{"--html", "--proof", "--junit", "--counterexample"}, word) {
			words[i+1] = filepath.Join(t.TempDir(), "output")
		}
	}
	var text bytes.Buffer
	code = execute(words, strings.NewReader(""), &text, &text)
	return code, text.String()
}

// questionOf lists the flags of a check with their values, and the files if they are one history. A draft must also
// keep the flags about the output.
func questionOf(t *testing.T, words []string, isDraft bool) (parts []string) {
	flags := (&app{Console: &cli.Console{}}).checkCommand().Flags()
	if err := flags.Parse(words); err != nil {
		t.Fatalf("%q: %v", words, err)
	}
	if flags.NArg() == 1 || flags.Changed("together") {
		parts = flags.Args()
	}
	aboutOutput := strings.Fields("explain verbose follow expect html proof junit counterexample")
	flags.Visit(func(f *pflag.Flag) {
		switch {
		case isDraft && f.Name == "map":
			parts = append(parts, logtext.SplitEscaped(f.Value.String(), ',')...)
		case isDraft || !slices.Contains(aboutOutput, f.Name):
			parts = append(parts, "--"+f.Name+" "+f.Value.String())
		}
	})
	return parts
}
