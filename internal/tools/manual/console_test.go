package manual_test

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"pinyon/internal/testkit/effort"
)

var update = flag.Bool("update", false, "rewrite the generated parts of the manual, and the output that it shows")

// elsewhere are commands that a console block may show and no test runs here.
var elsewhere = []string{"go install ./cmd/pinyon"}

// commandDir is a temporary directory, which TestMain makes and removes.
var commandDir string

// buildCommand builds pinyon in commandDir, once for all tests.
var buildCommand = sync.OnceValue(func() error {
	out, err := exec.Command("go", "build", "-ldflags=-s", "-o", commandDir, "./cmd/pinyon").CombinedOutput()
	if err != nil {
		return fmt.Errorf("go build: %w\n%s", err, out)
	}
	return nil
})

// startsPython matches a command of a console block whose model is a program in Python.
var startsPython = regexp.MustCompile(`(?m)^\$ .*python3 `)

// Every command of a console block runs, and what it prints on stdout and stderr is what
// the page shows. With -update the page is rewritten.
func TestCommandsOfTheDocs(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	if _, err := exec.LookPath("sh"); err != nil {
		t.Skip("no sh:", err)
	}
	if err := buildCommand(); err != nil {
		t.Fatal(err)
	}
	eachPage(t, func(t *testing.T, page, text string) {
		t.Parallel()
		if _, err := exec.LookPath("python3"); err != nil && startsPython.MatchString(text) {
			t.Skip("no python3:", err)
		}
		s := newShell(t, commandDir)
		got := blocks("console").ReplaceAllStringFunc(text, func(block string) string {
			block, err := s.console(block)
			if err != nil {
				t.Error(err)
			}
			return block
		})
		switch {
		case got == text:
		case *update:
			if err := os.WriteFile(page, []byte(got), 0o644); err != nil {
				t.Fatal(err)
			}
		default:
			t.Errorf("%s shows something else than its commands print (go test ./internal/tools/manual -run Docs -update rewrites it):\n%s", page, firstDifference(text, got))
		}
	})
}

// The output of an excerpt is not compared, so its errors must show otherwise.
func TestExcerptFailsIfItsCommandErrs(t *testing.T) {
	if _, err := exec.LookPath("sh"); err != nil {
		t.Skip("no sh:", err)
	}
	bin := t.TempDir()
	const script = "#!/bin/sh\necho \"$2\"; printf %s \"$3\" >&2; exit $1\n"
	if err := os.WriteFile(filepath.Join(bin, "pinyon"), []byte(script), 0o755); err != nil {
		t.Fatal(err)
	}
	for command, errs := range map[string]bool{
		"pinyon 1 violation":         false,
		"pinyon 2 unknown | cat":     false,
		"pinyon 64 usage":            true,
		"pinyon 70 error | cat":      true,
		"pinyon 2 half 'panic: nil'": true,
		"pinyon 0 > /dev/null":       true,
	} {
		block := "```console\n$ " + command + "\n...\n```"
		if got, err := newShell(t, bin).console(block); got != block || (err != nil) != errs {
			t.Errorf("%s: error %v, and the block became\n%s", command, err, got)
		}
	}
}

func TestWarningsMustBeShown(t *testing.T) {
	if _, err := exec.LookPath("sh"); err != nil {
		t.Skip("no sh:", err)
	}
	bin := t.TempDir()
	const script = "#!/bin/sh\necho warning >&2; echo first; echo last\n"
	if err := os.WriteFile(filepath.Join(bin, "pinyon"), []byte(script), 0o755); err != nil {
		t.Fatal(err)
	}
	for shown, isRight := range map[string]bool{
		"warning\nfirst\nlast": true, "first\nlast": false, "...\nlast": true, "first\n...": false,
	} {
		block := "```console\n$ pinyon check\n" + shown + "\n```"
		if got, err := newShell(t, bin).console(block); (got == block && err == nil) != isRight {
			t.Errorf("%q: error %v, and the block became\n%s", shown, err, got)
		}
	}
}

// shell runs the commands of one page in a folder of its own, in which the
// histories of testdata and the examples of docs are found.
type shell struct {
	dir, bin string
	status   int // of the last command
}

func newShell(t *testing.T, bin string) *shell {
	dir := t.TempDir()
	for _, name := range []string{"testdata", "docs"} {
		here, err := filepath.Abs(name)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.Symlink(here, filepath.Join(dir, name)); err != nil {
			t.Skip("no symbolic links:", err)
		}
	}
	return &shell{dir: dir, bin: bin}
}

// console returns the block with the output of its commands in place of the
// lines shown. Output with a line "..." is an excerpt, and stays. Its command must print the lines shown, or
// at least something without an error if its output varies from run to run.
func (s *shell) console(block string) (string, error) {
	pieces := strings.Split(strings.TrimSuffix(block, "\n```"), "\n$ ")
	text := pieces[0] + "\n"
	var errs []error
	for _, piece := range pieces[1:] {
		command, shown, _ := strings.Cut(piece+"\n", "\n")
		switch out, err := s.run(command); {
		case err != nil:
			errs = append(errs, fmt.Errorf("%s: %w", command, err))
		case !strings.Contains("\n"+shown, "\n...\n"):
			shown = out
		case out == "":
			errs = append(errs, fmt.Errorf("%s prints nothing", command))
		case !outputVaries.MatchString(command) && !isExcerpt(shown, out):
			errs = append(errs, fmt.Errorf("%s does not print the lines shown, but:\n%s", command, out))
		}
		text += "$ " + command + "\n" + shown
	}
	return text + "```", errors.Join(errs...)
}

// outputVaries matches the commands that start stores or measure time.
var outputVaries = regexp.MustCompile(`^pinyon (run|sweep|bench) `)

// isExcerpt reports whether shown is the whole text, except that each line "..." stands for any number of lines.
func isExcerpt(shown, whole string) bool {
	pattern := "^"
	for line := range strings.Lines(shown) {
		if line == "...\n" {
			pattern += `(.*\n)*`
		} else {
			pattern += regexp.QuoteMeta(line)
		}
	}
	return regexp.MustCompile(pattern + "$").MatchString(whole)
}

// watched makes pinyon report a status that is no verdict even from within a
// pipeline. 141 is SIGPIPE, from a reader such as head.
const watched = `pinyon() {
	command pinyon "$@"; s=$?
	if [ $s -gt 3 ] && [ $s -ne 141 ]; then echo "pinyon ended with status $s" >&2; fi
	return $s
}
`

// erred matches that report, and a panic, whose status is that of an unknown verdict.
var erred = regexp.MustCompile(`(?m)^(pinyon ended with status|panic:|fatal error:) `)

// run returns what a command prints on stdout and stderr, as a terminal would show it.
func (s *shell) run(command string) (string, error) {
	if command == "echo $?" {
		return fmt.Sprintln(s.status), nil
	}
	if slices.Contains(elsewhere, command) {
		return "", nil
	}
	if rest, ok := strings.CutPrefix(command, "go run ./cmd/pinyon "); ok {
		command = "pinyon " + rest
	}
	if !strings.HasPrefix(command, "pinyon ") {
		return "", errors.New("the command is not pinyon's; name it in elsewhere if it is right")
	}
	cmd := exec.Command("sh", "-c", watched+command)
	cmd.Dir = s.dir
	cmd.Env = append(os.Environ(), "GITHUB_ACTIONS=", "PYTHONDONTWRITEBYTECODE=1",
		"PATH="+s.bin+string(os.PathListSeparator)+os.Getenv("PATH"))
	out, err := cmd.CombinedOutput()
	if s.status = cmd.ProcessState.ExitCode(); s.status < 0 || s.status > 3 || erred.Match(out) {
		return "", errors.Join(err, errors.New(string(out)))
	}
	return string(out), nil
}

func firstDifference(want, got string) string {
	a, b := strings.Split(want, "\n"), strings.Split(got, "\n")
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] {
			return fmt.Sprintf("line %d\n  page     %s\n  command  %s", i+1, a[i], b[i])
		}
	}
	return "one of them is longer"
}
