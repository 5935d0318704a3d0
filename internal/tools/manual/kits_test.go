//go:build unix

package manual_test

// This file tests the kits in docs/examples. Each has a recorder, an example test and a model program.

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/internal/testkit/effort"
)

// A kit is a directory of docs/examples, and a row of the table in the guide kitsGuide.
type kit struct {
	name                 string
	tool                 string // the program that must be installed
	recorder, main       string // file names
	build, record, model string // the commands that the guide shows
	buildMain            string // builds the main file without the model
}

const kitsGuide = "docs/guides/replacing-a-porcupine-wrapper.md"

var (
	python = kit{
		name: "python", tool: "python3", recorder: "recorder.py", main: "main.py",
		record: "python3 main.py", model: "python3 model.py",
	}
	javascript = kit{
		name: "javascript", tool: "node", recorder: "recorder.mjs", main: "main.mjs",
		record: "node main.mjs", model: "node model.mjs",
	}
	java = kit{
		name: "java", tool: "javac", recorder: "Recorder.java", main: "Main.java",
		build: "javac Main.java Model.java", record: "java Main", model: "java Model",
		buildMain: "javac Main.java",
	}
	rust = kit{
		name: "rust", tool: "rustc", recorder: "recorder.rs", main: "main.rs",
		build: "rustc --edition 2021 main.rs && rustc --edition 2021 model.rs", record: "./main", model: "./model",
		buildMain: "rustc --edition 2021 main.rs",
	}
	kits = []kit{python, javascript, java, rust}
)

func TestPagesDescribeTheKits(t *testing.T) {
	guide := readFile(t, kitsGuide)
	recording := readFile(t, "docs/guides/recording-a-history.md")
	for _, k := range kits {
		for _, command := range []string{k.build, k.record, k.model} {
			if command != "" && !strings.Contains(guide, "`"+command+"`") {
				t.Errorf("%s does not show %q", kitsGuide, command)
			}
		}
		for _, file := range []string{k.recorder, k.main} {
			if !strings.Contains(recording, "(../examples/"+k.name+"/"+file+")") {
				t.Errorf("the guide to recording does not link to %s", file)
			}
		}
		if lines := strings.Count(readFile(t, filepath.Join("docs/examples", k.name, k.recorder)), "\n"); lines > 130 {
			t.Errorf("%s has %d lines, but the guide to recording promises at most 130", k.recorder, lines)
		}
	}
	if check := python.check() + "\n"; !strings.Contains(guide, check) {
		t.Errorf("%s does not show %q", kitsGuide, check)
	}
}

// Each kit records its correct and its faulty store, and the command checks both with the kit's model and the oracle.
func TestKitsOfTheDocs(t *testing.T) {
	forEachKit(t, kits, func(t *testing.T, k kit, dir string) {
		if err := buildCommand(); err != nil {
			t.Fatal(err)
		}
		runIn(t, dir, k.build, 0)

		runIn(t, dir, k.record, 0)
		h := recorded(t, dir)
		for i := range h.Len() {
			if hints := h.Op(i).Hints; len(hints) != 1 || hints[0].Name != "version" {
				t.Errorf("operation %d has the hints %v, want a version", i, hints)
			}
		}
		wantText(t, runIn(t, dir, k.check(), 0), "linearizable, with oracle stock (60 operations, 2 pending)")

		runIn(t, dir, k.record+" --faulty", 0)
		wantText(t, runIn(t, dir, k.check(), 1), "not linearizable", "take 5 = true", "it should have returned false")

		testModelOfKit(t, k, dir)
	})
}

// testModelOfKit checks the steps that the examples do not reach. Each history adds 6 items, and then makes one call.
func testModelOfKit(t *testing.T, k kit, dir string) {
	const start = `{"pinyon":"history","version":1}
{"process":0,"f":"add","in":6,"out":null,"invoke":1,"return":2,"outcome":"ok","hints":{"version":1}}
{"process":0,"invoke":3,"return":4,"outcome":"ok","hints":{"version":2},`
	const violation, modelFailed = 1, 65
	for call, status := range map[string]int{
		`"f":"count","out":5`:           violation,
		`"f":"take","in":6,"out":false`: violation,
		`"f":"take","in":6,"out":1`:     violation,
		`"f":"steal","in":1,"out":true`: modelFailed,
		`"f":"add","in":"x","out":null`: modelFailed,
		`"f":"add","in":0.1,"out":null`: modelFailed,
	} {
		if err := os.WriteFile(filepath.Join(dir, "history.jsonl"), []byte(start+call+"}\n"), 0o644); err != nil {
			t.Fatal(err)
		}
		runIn(t, dir, k.check(), status)
	}
}

// Each recorder runs a program of testdata/recorders/concurrent, which records no hints:
// four clients use a correct store at once, one write of each takes effect but
// times out, and the program exits during a last call without flushing anything.
func TestRecordersOfTheDocs(t *testing.T) {
	forEachKit(t, kits, func(t *testing.T, k kit, dir string) {
		h := k.recordWith(t, dir, readFile(t, "testdata/recorders/concurrent/"+k.main))
		wantVerdict(t, h, pinyon.Consistent, 201, 5)
	})
}

func TestFirstExampleOfTheRecorders(t *testing.T) {
	forEachKit(t, []kit{python}, func(t *testing.T, k kit, dir string) {
		block := blocks("python").FindString(readFile(t, "docs/guides/recording-a-history.md"))
		program := strings.TrimSuffix(strings.TrimPrefix(block, "```python\n"), "```")
		wantVerdict(t, k.recordWith(t, dir, program), pinyon.Violation, 2, 0)
	})
}

// A call that is canceled or times out is pending, with the hints that it had by then. A hint that arrives later is
// not given to the next call. A large integer keeps its digits, and a string its characters.
// After a call that had no effect, the client continues as the same process.
func TestHintsOfTheRecorders(t *testing.T) {
	const timedOut, next = "timed-out info index=2", "next ok index=9007199254740993"
	const refused = "refused fail"
	const text = "text ok id=\"e\u0301\U0001f600\""
	want := map[string][]string{
		"python": {
			"canceled info index=1", timedOut, refused, next, "abandoned info index=1", "collects ok",
		},
		"javascript": {timedOut, refused, next},
		"java":       {timedOut, refused, next, text},
		"rust":       {timedOut, "panicked info", refused, next, text},
	}
	forEachKit(t, kits, func(t *testing.T, k kit, dir string) {
		h := k.recordWith(t, dir, readFile(t, "testdata/recorders/hints/"+k.main))
		var got []string
		for i := range h.Len() {
			op := h.Op(i)
			text := fmt.Sprint(op.F, " ", op.Outcome)
			for _, hint := range op.Hints {
				text += " " + hint.Name + "=" + hint.Value.Text()
			}
			got = append(got, text)
			if text == refused && h.Process(i+1) != h.Process(i) {
				t.Error("a call that failed has ended its process")
			}
		}
		if !slices.Equal(got, want[k.name]) {
			t.Errorf("got %q, want %q", got, want[k.name])
		}
	})
}

// A recorder writes decimals, instants, bytes and request ids, and its times can be compared with another program's. If
// it cannot write a value, the history gets no verdict, even though the program has caught the error.
func TestValuesAndTimesOfTheRecorders(t *testing.T) {
	forEachKit(t, kits, func(t *testing.T, k kit, dir string) {
		before := time.Now()
		h := k.recordWith(t, dir, readFile(t, "testdata/recorders/values/"+k.main))
		if called := time.Unix(0, h.Header.TimeOrigin+h.Invoke(0)); called.Before(before) || called.After(time.Now()) {
			t.Errorf("the call is recorded at %v, when the program was not running", called)
		}
		want := `[0.10000000000000000001,1700000000123000000,{"k":"aÿ"}]`
		if k == javascript { // it has no decimals, but several types for bytes and instants
			want = `[0.1,1700000000123000000,{"k":"aÿ"},"aÿ","aÿ",{},1700000000123456789,1700000000123456789]`
		}
		if got := h.Out(0).Text(); got != want || h.Request(0) != history.String("r") {
			t.Errorf("got %s for request %s, want %s for r", got, h.Request(0).Text(), want)
		}
		const otherKeys = `{"00000000-0000-0000-0000-000000000000":2,"MONDAY":1,"c":3}`
		if k == java && h.Out(1).Text() != otherKeys {
			t.Errorf("got %s, want %s", h.Out(1).Text(), otherKeys)
		}
		bad, _ := filepath.Glob(filepath.Join(dir, "bad*.jsonl"))
		if len(bad) == 0 {
			t.Error("the program tried no value that cannot be recorded")
		}
		for _, path := range bad {
			if _, err := pinyon.CheckFile(t.Context(), path, pinyon.Options{}); !errors.Is(err, pinyon.ErrMalformed) {
				t.Errorf("got %v for\n%s", err, readFile(t, path))
			}
		}
	})
}

// The built-in oracles read positions in the types that drivers return. In each history that a program records, two
// writes have positions in the wrong order, so that only an oracle which has read them finds a violation.
func TestPositionsOfTheRecorders(t *testing.T) {
	forEachKit(t, []kit{python, javascript, java}, func(t *testing.T, k kit, dir string) {
		if err := buildCommand(); err != nil {
			t.Fatal(err)
		}
		k.recordWith(t, dir, readFile(t, "testdata/recorders/positions/"+k.main))
		paths, _ := filepath.Glob(filepath.Join(dir, "*.jsonl"))
		for _, path := range paths {
			oracle := "commit-order"
			if strings.Contains(readFile(t, path), "cluster_time") {
				oracle = "mongodb"
			}
			out := runIn(t, dir, "pinyon check "+filepath.Base(path)+" --oracle "+oracle, 1)
			if strings.Contains(out, "cannot use") || !strings.Contains(out, "hints contradict") {
				t.Error(out)
			}
		}
	})
}

// forEachKit runs a subtest for each kit whose toolchain is installed. The directory dir has a copy of the kit.
func forEachKit(t *testing.T, kits []kit, test func(t *testing.T, k kit, dir string)) {
	effort.Slow(t)
	t.Parallel()
	for _, k := range kits {
		t.Run(k.name, func(t *testing.T) {
			t.Parallel()
			if err := exec.Command(k.tool, "--version").Run(); err != nil {
				t.Skipf("%s is not installed: %v", k.tool, err)
			}
			examples := t.TempDir()
			if err := os.CopyFS(examples, os.DirFS("docs/examples")); err != nil {
				t.Fatal(err)
			}
			test(t, k, filepath.Join(examples, k.name))
		})
	}
}

// check returns the command that checks the history of the kit's example.
func (k kit) check() string {
	return "pinyon check history.jsonl --model-command '" + k.model + "' --oracle ../stock.yaml"
}

// recordWith runs a program in place of the kit's example, and returns the history that it writes.
func (k kit) recordWith(t *testing.T, dir, program string) *history.Raw {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, k.main), []byte(program), 0o644); err != nil {
		t.Fatal(err)
	}
	runIn(t, dir, k.buildMain, 0)
	runIn(t, dir, k.record, 0)
	return recorded(t, dir)
}

// runIn runs a shell command, which must exit with the given status, and returns what it prints.
func runIn(t *testing.T, dir, command string, status int) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "sh", "-c", command)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "GITHUB_ACTIONS=", "PINYON_MODEL_TIMEOUT=1m", // A busy machine starts Java slowly.
		"PATH="+commandDir+string(os.PathListSeparator)+os.Getenv("PATH"))
	out, err := cmd.CombinedOutput()
	if got := cmd.ProcessState.ExitCode(); got != status {
		t.Fatalf("%s: exit status %d (%v), want %d:\n%s", command, got, err, status, out)
	}
	return string(out)
}

func recorded(t *testing.T, dir string) *history.Raw {
	t.Helper()
	path := filepath.Join(dir, "history.jsonl")
	h, err := history.ReadNative(path, strings.NewReader(readFile(t, path)))
	if err != nil {
		t.Fatal(err)
	}
	return h
}

func wantText(t *testing.T, out string, wants ...string) {
	t.Helper()
	for _, want := range wants {
		if !strings.Contains(out, want) {
			t.Errorf("the output lacks %q:\n%s", want, out)
		}
	}
}

func wantVerdict(t *testing.T, h *history.Raw, verdict pinyon.Kind, operations, pending int) {
	t.Helper()
	result, err := pinyon.CheckRaw(t.Context(), h, pinyon.Options{})
	if err != nil {
		t.Fatal(err)
	}
	gotPending := 0
	for i := range h.Len() {
		if h.Outcome(i) == history.Info {
			gotPending++
		}
	}
	if result.Kind != verdict || h.Len() != operations || gotPending != pending {
		t.Errorf("got %v with %d operations, %d pending; want %v with %d, %d pending",
			result.Kind, h.Len(), gotPending, verdict, operations, pending)
	}
}
