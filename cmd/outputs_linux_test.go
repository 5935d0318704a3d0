package cmd

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"pinyon/cmd/internal/cli"
	"pinyon/internal/testkit/effort"
)

// outputFlag is a command line whose last flag names an output. Its value is always "out".
type outputFlag struct {
	line  string
	files []string // what the command writes; nil for the file out
	does  string   // one of the constants below, or "" if it replaces its own files and refuses others
}

const (
	addsOnly    = "adds files beside any that are there"
	onlyRefuses = "is tried only on foreign files, since a whole run takes long or needs a server"
)

const quickSweep = "sweep --store kvsingle --seeds 1-1 --duration 200ms --keep-data"

var outputFlags = []outputFlag{
	{line: "check bad.jsonl --junit"},
	{line: "check bad.jsonl --proof"},
	{line: "check bad.jsonl --counterexample"},
	{line: "check bad.jsonl --html"},
	{line: "check bad.jsonl run --html", files: []string{"out/index.html", "out/bad.html", "out/run.html"}},
	{line: "report run --counterexample"},
	{line: "convert bad.jsonl --out"},
	{line: "convert bad.jsonl --to edn --out"},
	{line: "simulate redis-wait --counterexample"},
	{line: "race api.yaml --html", does: onlyRefuses},
	{line: "race api.yaml --junit", does: onlyRefuses},
	{line: "bench hints bad.jsonl --oracle key-version --rival true --html", does: onlyRefuses},
	{line: "bench --quick --update --baseline", does: onlyRefuses},
	{line: "bench bad.jsonl --seeds 1 --csv --out", files: []string{"out/files.csv"}},
	{line: "bench matrix --svg --out", files: []string{"out/matrix-clients.svg", "out/matrix-operations.svg"}, does: onlyRefuses},
	{line: "bench hints --only kvholipaxos --record-for 200ms --budget 100ms --rival ./rival --record",
		files: []string{"out/history.jsonl"}, does: addsOnly},
	{line: quickSweep + " --out", files: []string{"out/settings.json", "out/planned.json", "out/results.jsonl",
		"out/report.html", "out/kvsingle-none-seed1/history.jsonl"}},
	{line: quickSweep + " --out", files: []string{"out/kvsingle-none-seed1"}, does: onlyRefuses},
	{line: "demo --quick --store kvraft --out", files: []string{"out/results.jsonl"}, does: onlyRefuses},
	{line: "run --store kvsingle --duration 200ms --out", files: []string{"out/latest", "out/report.html"}, does: addsOnly},
	{line: "probe ./run --duration 0 --rate 100000 --out", files: []string{"out/latest", "out/probe.json"}, does: addsOnly},
}

// otherFlags are the flags that take any text, and name no output. An entry with a command applies only to that one.
// The directory of "store --dir" is a node's database, and report refuses its three flags here.
var otherFlags = strings.Fields(`allow answer bind bug clock-error cluster cluster-sha256 endpoint faults format id ignore
	ignore-table image init key level listen map max-history max-memory max-staleness metrics mix model model-command nil-read one
	only option oracle peer require rival sbatch schedule seeds server shard store suggest target try url volume workload
	store:dir report:html report:junit report:proof`)

func TestEveryFlagIsAnOutputOrNot(t *testing.T) {
	for _, cmd := range (&app{&cli.Console{}}).command().Commands() {
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			_, isChoice := f.Value.(*cli.Choice)
			notText := []string{"bool", "duration", "int", "int64", "uint64", "float64"}
			isTried := slices.ContainsFunc(outputFlags, func(o outputFlag) bool {
				return strings.HasPrefix(o.line, cmd.Name()+" ") && strings.HasSuffix(o.line, " --"+f.Name)
			})
			isOther := slices.Contains(otherFlags, f.Name) || slices.Contains(otherFlags, cmd.Name()+":"+f.Name)
			if !isChoice && !slices.Contains(notText, f.Value.Type()) && isTried == isOther {
				t.Errorf("%s --%s must be in exactly one of outputFlags and otherFlags", cmd.Name(), f.Name)
			}
		})
	}
}

// A switch such as --csv names no path, and could write a file all the same.
func TestCommandsWriteThroughPackageOutput(t *testing.T) {
	exceptions := map[string]string{
		"internal/bench/cliffs.go":         "a temporary directory",
		"internal/bench/run.go":            "a temporary directory",
		"internal/hintbench/recordings.go": "a temporary directory",
		"internal/check/github.go":         "it appends",
		"internal/probe/trial.go":          "the probe's new directory",
		"internal/run/consent.go":          "Pinyon's cache",
		"internal/sweep/lock_flock.go":     "it writes nothing",
	}
	writes := regexp.MustCompile(`\bos\.(WriteFile|Create|OpenFile|Truncate)\(`)
	err := filepath.WalkDir(".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go") || strings.HasPrefix(path, "testdata") {
			return err
		}
		text, err := os.ReadFile(path)
		if writes.Match(text) && exceptions[path] == "" {
			t.Errorf("%s must write its files with output.Write", path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

const staleRead = `{"pinyon":"history","version":1,"model":"kv"}
{"process":0,"f":"put","key":"a","in":1,"invoke":10,"return":20,"outcome":"ok"}
{"process":0,"f":"put","key":"a","in":2,"invoke":30,"return":40,"outcome":"ok"}
{"process":1,"f":"get","key":"a","out":1,"invoke":50,"return":60,"outcome":"ok"}
`

// outputPlace makes a directory with the inputs of outputFlags, and with the given files.
func outputPlace(t *testing.T, files map[string]string) string {
	dir := t.TempDir()
	files["bad.jsonl"] = staleRead
	files["run/history.jsonl"] = staleRead
	files["rival"] = "#!/bin/sh\necho '{\"verdict\":\"consistent\"}'\n"
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o777); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// try runs the command in dir, and returns its exit status and all that it printed.
func (o outputFlag) try(dir string) (int, string) {
	command := exec.Command("pinyon", append(strings.Fields(o.line), "out")...)
	command.Dir = dir
	text, _ := command.CombinedOutput()
	return command.ProcessState.ExitCode(), string(text)
}

func TestNoOutputReplacesAForeignFile(t *testing.T) {
	effort.Slow(t)
	for _, o := range outputFlags {
		t.Run(o.line, func(t *testing.T) {
			t.Parallel()
			if o.files == nil {
				o.files = []string{"out"}
			}
			foreign := strings.TrimSpace(staleRead) // a last line without its end must not be taken for a torn one
			for _, name := range o.files {
				dir := outputPlace(t, map[string]string{name: foreign})
				status, text := o.try(dir)
				if after, _ := os.ReadFile(filepath.Join(dir, name)); string(after) != foreign {
					t.Errorf("%s was replaced:\n%s", name, text)
				}
				isRefused := status == cli.ExitUsage && strings.Contains(text, "it exists, and is not") && strings.Count(text, "\n") == 1
				if o.does == addsOnly && status >= cli.ExitUsage || o.does != addsOnly && !isRefused {
					t.Errorf("with a foreign %s, the exit status is %d:\n%s", name, status, text)
				}
			}
			if o.does != "" {
				return
			}
			dir := outputPlace(t, map[string]string{})
			for range 2 {
				if status, text := o.try(dir); status >= cli.ExitUsage {
					t.Fatalf("exit status %d:\n%s", status, text)
				}
				for _, name := range o.files {
					if info, err := os.Stat(filepath.Join(dir, name)); err != nil || info.Size() == 0 {
						t.Errorf("%s was not written", name)
					}
				}
			}
		})
	}
}
