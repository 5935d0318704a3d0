package cmd

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/run"
	"pinyon/cmd/internal/target"
	"pinyon/consistency"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
	"pinyon/internal/testkit/effort"
)

// eachBaseline runs a test on the folder of every earlier release that has this
// file; see testdata/compat/README.md.
func eachBaseline(t *testing.T, file string, test func(t *testing.T, dir string)) {
	root := restoreBaselines(t)
	names, _ := fs.Glob(os.DirFS(root), "*/"+file)
	if names == nil {
		t.Fatalf("no baseline has %s", file)
	}
	for _, name := range names {
		commit, _, _ := strings.Cut(name, "/")
		t.Run(commit, func(t *testing.T) { test(t, filepath.Join(root, commit)) })
	}
}

// storedBaselines has one copy of each file of the baselines.
var storedBaselines = os.DirFS("../testdata/compat")

// restoreBaselines returns a temporary directory with all baselines, including the files that their copies.txt lists.
func restoreBaselines(t *testing.T) string {
	root := t.TempDir()
	if err := os.CopyFS(root, storedBaselines); err != nil {
		t.Fatal(err)
	}
	lists, _ := fs.Glob(storedBaselines, "*/copies.txt")
	for _, list := range lists {
		for _, line := range linesOf(t, filepath.Join(root, list)) {
			name, original, _ := strings.Cut(line, " ")
			data, err := fs.ReadFile(storedBaselines, original)
			if err != nil {
				t.Fatal(err)
			}
			path := filepath.Join(root, filepath.Dir(list), name)
			if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o777), os.WriteFile(path, data, 0o666)); err != nil {
				t.Fatal(err)
			}
		}
	}
	return root
}

func TestBaselinesStoreEachFileOnce(t *testing.T) {
	pathOf := map[string]string{} // by content
	err := fs.WalkDir(storedBaselines, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || entry.Name() == "copies.txt" {
			return err
		}
		data, err := fs.ReadFile(storedBaselines, path)
		if other, ok := pathOf[string(data)]; ok {
			t.Errorf("%s equals %s; run .ci/copies remove on the new baseline", path, other)
		}
		pathOf[string(data)] = path
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// keepsFacts requires that each line of a file is among the facts of today, or
// follows from one.
func keepsFacts(t *testing.T, path string, now []string, implied ...string) {
	t.Helper()
	for _, fact := range linesOf(t, path) {
		if !slices.Contains(now, fact) && !slices.Contains(implied, fact) {
			t.Errorf("no longer supported: %s", fact)
		}
	}
}

func TestCompatFlags(t *testing.T) {
	root := (&app{&cli.Console{}}).command()
	root.InitDefaultHelpCmd()
	now := flagFacts(root)
	for kind, names := range map[string][]string{
		"format": formatNames(), "model": append(modelNames(), analysisNames()...), "level": consistency.Names(),
		"oracle": oracleNames(), "store": target.AllNames(), "faults": run.ProfileNames(), "protocol": protocolNames(),
	} {
		for _, name := range names {
			name, _, _ = strings.Cut(name, ":") // without parameters
			now = append(now, kind+" "+name)
		}
	}
	for _, kind := range remark.Kinds() {
		now = append(now, "code "+kind.Code)
	}
	for _, code := range remark.RetiredCodes {
		now = append(now, "code "+code)
	}
	eachBaseline(t, "flags.txt", func(t *testing.T, dir string) { keepsFacts(t, dir+"/flags.txt", now) })
}

// flagFacts lists the commands below cmd and their flags, with each flag's
// type, shorthand and allowed words.
func flagFacts(cmd *cobra.Command) []string {
	facts := []string{cmd.CommandPath()}
	for _, alias := range cmd.Aliases {
		facts = append(facts, cmd.Parent().CommandPath()+" "+alias)
	}
	cmd.InitDefaultHelpFlag()
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		words := []string{f.Value.Type()}
		if c, ok := f.Value.(*cli.Choice); ok {
			words = c.Words
		}
		for _, w := range words {
			facts = append(facts, fmt.Sprintf("%s --%s %s", cmd.CommandPath(), f.Name, w))
		}
		if f.Shorthand != "" {
			facts = append(facts, fmt.Sprintf("%s --%s -%s", cmd.CommandPath(), f.Name, f.Shorthand))
		}
	})
	for _, sub := range cmd.Commands() {
		facts = append(facts, flagFacts(sub)...)
	}
	return facts
}

func TestCompatProofs(t *testing.T) {
	effort.Slow(t)
	eachBaseline(t, "proofs.txt", func(t *testing.T, dir string) {
		t.Chdir(dir)
		for _, line := range linesOf(t, "proofs.txt") {
			f := strings.Fields(line)
			args := []string{"verify", f[1], "proofs/" + f[0] + ".json"}
			if i := slices.Index(f, "--map"); i >= 0 { // a proof does not record the columns of a table
				args = append(args, "--map", f[i+1])
			}
			var out bytes.Buffer
			if code := execute(args, nil, &out, &out); code != 0 {
				t.Errorf("%s: exit status %d\n%s", line, code, &out)
			}
		}
	})
}

// The JSON of the commands in json.txt keeps its fields.
func TestCompatJSON(t *testing.T) { commandsKeepJSON(t, "json") }

// So does the JSON that reports on the runs and sweeps of each release.
func TestCompatReports(t *testing.T) { commandsKeepJSON(t, "reports") }

// commandsKeepJSON runs the commands in NAME.txt, and compares their output with the files in the directory NAME.
func commandsKeepJSON(t *testing.T, name string) {
	effort.Slow(t)
	eachBaseline(t, name+".txt", func(t *testing.T, dir string) {
		t.Chdir(dir)
		for _, line := range linesOf(t, name+".txt") {
			f := strings.Fields(line)
			var out bytes.Buffer
			execute(f[1:], nil, &out, io.Discard)
			keepsJSON(t, line, name+"/"+f[0]+".json", out.Bytes())
		}
	})
}

// hintlessNotice matches a notice of some recorded runs, and captures the number of operations without hints.
var hintlessNotice = regexp.MustCompile(`"oracle raft: (\d+) of \d+ operations lack term or index[^"]*"`)

// withoutCorrectedNotice removes that notice if it counts only the pending operations. It was wrong then, because a
// pending operation cannot have hints. The list that held the notice is still required.
func withoutCorrectedNotice(recorded []byte) []byte {
	match := hintlessNotice.FindSubmatch(recorded)
	if match == nil || !bytes.Contains(recorded, fmt.Appendf(nil, " fail, %s info;", match[1])) {
		return recorded
	}
	return bytes.Replace(recorded, match[0], nil, 1)
}

// keepsJSON requires that today's output of a command has every fact of the recorded file; see jsonFacts.
func keepsJSON(t *testing.T, command, recorded string, output []byte) {
	t.Helper()
	var was, is any
	text, err := os.ReadFile(recorded)
	text = withoutCorrectedNotice(text)
	if err := errors.Join(err, json.Unmarshal(text, &was), json.Unmarshal(output, &is)); err != nil {
		t.Fatalf("%s: %v", command, err)
	}
	now := jsonFacts("", is)
	for _, fact := range slices.Compact(slices.Sorted(slices.Values(jsonFacts("", was)))) {
		if !slices.Contains(now, fact) {
			t.Errorf("%s: missing %s", command, fact)
		}
	}
}

// enumerated are the JSON fields whose values programs compare.
var enumerated = regexp.MustCompile(`\.(version|verdict|format|model|outcome|code|nil_read|fail_cas|ties|numeric)$`)

// jsonFacts lists the path and type of each leaf, or its value if enumerated.
func jsonFacts(path string, v any) (facts []string) {
	switch v := v.(type) {
	case map[string]any:
		for name, field := range v {
			facts = append(facts, jsonFacts(path+"."+name, field)...)
		}
	case []any:
		for _, item := range v {
			facts = append(facts, jsonFacts(path+"[]", item)...)
		}
	default:
		if enumerated.MatchString(path) {
			return []string{fmt.Sprintf("%s = %#v", path, v)}
		}
	}
	return append(facts, fmt.Sprintf("%s %T", path, v))
}

// pinyonIn runs the command in a folder. It must end with one of these statuses.
func pinyonIn(t *testing.T, dir string, want []int, args ...string) (code int, out string) {
	t.Helper()
	c := exec.Command("pinyon", args...) // TestMain has put it on PATH
	c.Dir = dir
	text, err := c.CombinedOutput()
	if code = c.ProcessState.ExitCode(); !slices.Contains(want, code) {
		t.Fatalf("pinyon %s: %v, want a status in %v\n%s", strings.Join(args, " "), err, want, text)
	}
	return code, string(text)
}

var (
	passes   = []int{cli.ExitConsistent}
	violates = []int{cli.ExitViolation}
	// On a busy machine the faults may miss a short run, which is then vacuous.
	passesOrMisses = []int{cli.ExitConsistent, cli.ExitVacuous}
)

func skipWithoutLaboratory(t *testing.T) {
	effort.Slow(t)
	if runtime.GOOS != "linux" {
		t.Skip("the rest starts nodes, which needs Linux")
	}
}

func sameFiles(t *testing.T, a, b string) {
	t.Helper()
	if was, is := linesOf(t, a), linesOf(t, b); !slices.Equal(was, is) {
		t.Errorf("%s differs from %s:\n%s", b, a, strings.Join(is, "\n"))
	}
}

// machineForbids matches the refusals that an ordinary user may get for faults of the disk or a private network.
var machineForbids = regexp.MustCompile(`need /dev/fuse|does not allow a private network`)

// A recorded run can be checked, summarized and repeated.
func TestCompatRun(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	var repeated sync.Map // by inputsOfRepetition
	eachBaseline(t, "run", func(t *testing.T, dir string) {
		t.Parallel()
		runs, _ := fs.Glob(os.DirFS(dir), "run*/run.yaml")
		for i := range runs {
			runs[i] = filepath.Join(dir, filepath.Dir(runs[i]))
			// The runs under a bound on staleness are shorter than that bound, to keep their files small. For the same
			// reason, many have a caveat.
			pinyonIn(t, dir, passes, "check", runs[i], "--require", "complete", "--allow", "bound-too-long,caveat")
		}
		if _, out := pinyonIn(t, dir, passes, "report", "run"); !regexp.MustCompile(`(?s)pinyon run .*--store kvraft.*\nfault `).MatchString(out) {
			t.Errorf("the report lacks the command or the faults:\n%s", out)
		}
		skipWithoutLaboratory(t)
		for _, old := range runs {
			// A repetition takes seconds, and most baselines have the same flags and schedules as the one before.
			if _, seen := repeated.LoadOrStore(inputsOfRepetition(t, old), true); seen {
				continue
			}
			scratch := t.TempDir()
			t.Run(filepath.Base(old), func(t *testing.T) {
				t.Parallel()
				code, out := pinyonIn(t, scratch, append([]int{cli.ExitUsage}, passesOrMisses...), "run", old)
				if code == cli.ExitUsage && machineForbids.MatchString(out) {
					t.Skip(out)
				} else if code == cli.ExitUsage {
					t.Fatalf("the run was refused:\n%s", out)
				}
				sameFiles(t, old+"/schedule.jsonl", scratch+"/runs/latest/schedule.jsonl")
			})
		}
	})
}

// inputsOfRepetition returns the text of the files from which a recorded run is repeated: its schedule, its run.yaml,
// and the copies of its definitions.
func inputsOfRepetition(t *testing.T, run string) string {
	names, _ := fs.Glob(os.DirFS(run), "*.yaml")
	var lines []string
	for _, name := range append(names, "schedule.jsonl") {
		lines = append(lines, name)
		lines = append(lines, linesOf(t, filepath.Join(run, name))...)
	}
	return strings.Join(lines, "\n")
}

// A sweep can be merged and resumed, and the runs that it kept can be summarized.
func TestCompatSweep(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	eachBaseline(t, "sweep", func(t *testing.T, dir string) {
		scratch := t.TempDir()
		if err := os.CopyFS(scratch+"/sweep", os.DirFS(dir+"/sweep")); err != nil {
			t.Fatal(err)
		}
		results := linesOf(t, dir+"/sweep/results.jsonl")
		if _, out := pinyonIn(t, scratch, passes, "merge", "sweep"); !strings.Contains(out, phrase.Count(len(results), "run")) {
			t.Errorf("merge does not count %d runs:\n%s", len(results), out)
		}
		for _, as := range []string{"text", "json", "junit", "html"} {
			if _, out := pinyonIn(t, scratch, passes, "report", "sweep", "--as", as); !regexp.MustCompile(fmt.Sprintf(`\b%d runs, |tests="%[1]d"`, len(results))).MatchString(out) {
				t.Errorf("report --as %s does not count %d runs:\n%s", as, len(results), out)
			}
		}
		kept, _ := fs.Glob(os.DirFS(scratch), "sweep/*-seed*")
		pinyonIn(t, scratch, passes, append([]string{"report"}, kept...)...)
		skipWithoutLaboratory(t)
		lines := linesOf(t, dir+"/runs.txt")
		line := lines[slices.IndexFunc(lines, func(l string) bool { return strings.HasPrefix(l, "sweep ") })]
		pinyonIn(t, scratch, passes, strings.Fields(line)[1:]...)
		sameFiles(t, dir+"/sweep/results.jsonl", scratch+"/sweep/earlier-1/results.jsonl") // a finished sweep runs again

		// An unfinished one is resumed.
		old := scratch + "/sweep/earlier-1"
		if err := os.WriteFile(old+"/results.jsonl", []byte(results[0]+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := os.Stat(old + "/planned.json"); err == nil { // without a plan, nothing shows that runs are missing
			pinyonIn(t, scratch, passes, append(strings.Fields(line)[1:], "--out", old)...)
			if resumed := linesOf(t, old+"/results.jsonl"); len(resumed) != len(results) || resumed[0] != results[0] {
				t.Errorf("the resumed sweep has the results %q", resumed)
			}
		}
	})
}

// An adapter works as it was built then, and when it is built again.
func TestCompatAdapter(t *testing.T) {
	effort.Slow(t)
	skipWithoutLaboratory(t)
	t.Parallel()
	eachBaseline(t, "adapter", func(t *testing.T, dir string) {
		t.Parallel()
		// It is not stored, because Go leaves a directory with a go.mod out of a release.
		if err := os.WriteFile(dir+"/adapter/go.mod", []byte("module pinyon\ngo 1.27\n"), 0o666); err != nil {
			t.Fatal(err)
		}
		// The folder of the build decides which module "pinyon" is.
		for name, module := range map[string]string{"released": dir + "/adapter", "rebuilt": ".."} {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				scratch := t.TempDir()
				build := exec.Command("go", "build", "-C", module, "-o", scratch+"/adapter", dir+"/adapter/main.go")
				build.Env = append(os.Environ(), "GOWORK=off")
				if out, err := build.CombinedOutput(); err != nil {
					t.Fatalf("go build: %v\n%s", err, out)
				}
				driveAdapter(t, scratch, dir+"/schedule.jsonl")
				if name == "released" {
					keepsFacts(t, dir+"/requests.txt", requestFacts(t, scratch+"/requests"))
				}
				probeAdapter(t, scratch, dir)
				if name == "released" {
					keepsFacts(t, dir+"/probe-requests.txt", requestFacts(t, scratch+"/probe-requests"))
				}
			})
		}
	})
}

// driveAdapter runs ./adapter under a schedule, and keeps a copy of its requests.
// A run is repeated for longer if a busy machine made it miss its faults.
func driveAdapter(t *testing.T, scratch, schedule string) {
	var code int
	var out string
	for _, duration := range []string{"1s", "3s", "10s"} {
		code, out = pinyonIn(t, scratch, passesOrMisses, "run", "--target", "sh -c 'tee -a requests | ./adapter'",
			"--option", "name=renamed", "--schedule", schedule, "--duration", duration)
		if code == cli.ExitConsistent && slices.Contains(requestFacts(t, scratch+"/requests"), "leader.call string") {
			break
		}
	}
	if code != cli.ExitConsistent || !strings.Contains(out, "renamed") {
		t.Errorf("exit status %d, want a pass of the store that the option names:\n%s", code, out)
	}
}

// requestFacts lists the fields that each call of the adapter protocol has.
// Adapters in other languages read some that package adapter does not.
func requestFacts(t *testing.T, path string) (facts []string) {
	for _, line := range linesOf(t, path) {
		var q map[string]any
		if err := json.Unmarshal([]byte(line), &q); err != nil {
			t.Fatalf("%v: %s", err, line)
		}
		for field, v := range q {
			if field != "in" { // its type depends on the load
				facts = append(facts, fmt.Sprintf("%s.%s %T", q["call"], field, v))
			}
		}
	}
	return facts
}
