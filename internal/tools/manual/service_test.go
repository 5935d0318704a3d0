//go:build unix

package manual_test

// This file tests the part of each kit that models a service, and the guide that teaches it.

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/testkit/effort"
)

// A serviceProgram is a model program that asks for keys with the help of a kit.
type serviceProgram struct {
	file       string
	build, run string // commands
}

// serviceProgram returns the program with a name in lower case, in the kit's language.
func (k kit) serviceProgram(name string) serviceProgram {
	switch k {
	case python:
		return serviceProgram{file: name + ".py", run: "python3 " + name + ".py"}
	case javascript:
		return serviceProgram{file: name + ".mjs", run: "node " + name + ".mjs"}
	case java:
		class := strings.ToUpper(name[:1]) + name[1:]
		return serviceProgram{file: class + ".java", build: "javac " + class + ".java", run: "java " + class}
	}
	return serviceProgram{file: name + ".rs", build: "rustc --edition 2021 " + name + ".rs", run: "./" + name}
}

// keysDialog has requests for the programs in testdata/programs/keys, each with its reply.
var keysDialog = [][2]string{
	{`{"call":"describe"}`, `{"name":"probe","initial":{"a":1},"keys":"on-demand","batches":true}`},
	{applyOf("get", `{}`), `{"need":["a"]}`},
	{applyOf("get", `{"a":null}`), `{"state":{},"out":null}`},
	{applyOf("get", `{},"all":true`), `{"state":{},"out":null}`},
	{applyOf("get", `{"a":`+oddValue+`}`), `{"state":{},"out":` + oddValue + `}`},
	{applyOf("has", `{}`), `{"need":["a"]}`},
	{applyOf("has", `{"a":null}`), `{"state":{},"out":false}`},
	{applyOf("has", `{"a":false}`), `{"state":{},"out":true}`},
	{applyOf("set", `{}`), `{"state":{"a":1},"out":null}`},
	{applyOf("set", `{"a":1,"b":2}`), `{"state":{"a":1},"out":null}`},
	{applyOf("delete", `{}`), `{"state":{"a":null},"out":null}`},
	{applyOf("append", `{"a":{"items":[]},"b":[]}`), `{"state":{"a":{"items":[1]}},"out":null}`},
	{applyOf("list", `{"a":1}`), `{"need":"all"}`},
	{applyOf("list", `{"a":1,"old":1,"z":1},"all":true`), `{"state":{"new":1,"old":null},"out":["a","new","z"]}`},
	{applyOf("prefetch", `{"a":null}`), `{"need":["b","c"]}`},
	{applyOf("swallow", `{}`), `{"need":["a"]}`},
	{applyOf("swallow", `{"a":1}`), `{"state":{},"out":"swallowed"}`},
	{applyOf("choose", `{"a":{"items":[]}}`), `{"error":"a model that chooses must leave out \"applies\""}`},
	{stepOf("get", `{},"out":1`), `{"need":["a"]}`},
	{stepOf("get", `{"a":1},"out":1.0`), `{"next":[{}]}`},
	{stepOf("get", `{"a":{"x":1,"y":2}},"out":{"y":2,"x":1}`), `{"next":[{}]}`},
	{stepOf("get", `{"a":1},"out":true`), `{"next":[],"why":"the model returns 1"}`},
	{stepOf("get", `{"a":1},"out":null`), `{"next":[],"why":"the model returns 1"}`},
	{stepOf("get", `{"a":1}`), `{"next":[{}]}`},
	{stepOf("choose", `{"a":{"items":[]}},"out":1`), `{"next":[{"a":{"items":[0]}},{"a":{"items":[1]}}]}`},
	{stepOf("choose", `{"a":{"items":[]}},"out":2`), `{"next":[]}`},
	{
		`{"call":"batch","steps":[` + applyOf("get", `{}`) + "," + applyOf("set", `{}`) + `]}`,
		`{"replies":[{"need":["a"]},{"state":{"a":1},"out":null}]}`,
	},
}

// oddValue tests the kits that have a JSON parser of their own.
const oddValue = `{"":[[],{},-0.5,100,null],"__proto__":"\"\\\n$1,:]} é\u00e9\ud83d\ude00"}`

// applyOf returns a request with the input "a". Further fields may follow the state.
func applyOf(f, state string) string {
	return fmt.Sprintf(`{"call":"apply","f":%q,"in":"a","key":null,"state":%s}`, f, state)
}

func stepOf(f, state string) string { return strings.Replace(applyOf(f, state), "apply", "step", 1) }

func TestKeysOfTheKits(t *testing.T) {
	forEachKit(t, kits, func(t *testing.T, k kit, dir string) {
		probe := k.serviceProgram("probe")
		requests := applyOf("steal", `{}`) + "\n"
		for _, exchange := range keysDialog {
			requests += exchange[0] + "\n"
		}
		writeIn(t, dir, "requests", requests)
		writeIn(t, dir, probe.file, readFile(t, "testdata/programs/keys/"+probe.file))
		runIn(t, dir, probe.build, 0)
		runIn(t, dir, probe.run+" < requests > replies", 0)

		replies := strings.Split(strings.TrimSpace(readFile(t, filepath.Join(dir, "replies"))), "\n")
		if len(replies) != 1+len(keysDialog) {
			t.Fatalf("got %d replies to %d requests: %q", len(replies), 1+len(keysDialog), replies)
		}
		wantText(t, replies[0], `{"error":`, "unknown operation")
		for i, exchange := range keysDialog {
			if got := replies[1+i]; canonicalReply(t, got) != canonicalReply(t, exchange[1]) {
				t.Errorf("%s\ngot  %s\nwant %s", exchange[0], got, exchange[1])
			}
		}
	})
}

// canonicalReply sorts the fields of a reply and its next states.
func canonicalReply(t *testing.T, line string) string {
	var reply map[string]any
	if err := json.Unmarshal([]byte(line), &reply); err != nil {
		t.Fatalf("%s: %v", line, err)
	}
	if next, ok := reply["next"].([]any); ok {
		count := map[string]int{}
		for _, state := range next {
			count[fmt.Sprint(state)]++
		}
		reply["next"] = count
	}
	text, _ := json.Marshal(reply) // it has just been decoded
	return string(text)
}

const serviceGuide = "docs/guides/modeling-a-service.md"

// libraryStories are calls that follow one another in a library, each with the exit status of its check.
// A call without a result has timed out.
var libraryStories = map[string]int{
	`borrow ann a 7; loans ann {"a":7}; return a 7 true; return a 7 false; count 0`:      0,
	`borrow ann a; loans ann {"a":7}; return a 7 true; borrow ann b 8; count 1`:          0,
	`borrow ann a 7; return a 7 true; borrow ann a; return a 7 false; loans ann {"a":8}`: 0,
	`borrow ann a 7; borrow ann a "taken"; borrow ann b 8; borrow ann c "over limit"`:    0,
	`borrow ann a 7; borrow ann b 7`:                                                     1,
	`borrow ann a "taken"`:                                                               1,
	`borrow ann a 7; loans ann {"a":8}`:                                                  1,
	`borrow ann a; borrow ann a "taken"; borrow ann b 8; borrow ann c 9`:                 1,
	`borrow ann a 7; count 0`:                                                            1,
}

// libraryHistory writes one of libraryStories as a history.
func libraryHistory(story string) string {
	text := `{"pinyon":"history","version":1,"initial":{"member/ann":{"limit":2,"books":[]}}}` + "\n"
	inputs := map[string]string{
		"borrow": `{"member":"%s","book":"%s"}`, "return": `{"book":"%s","id":%s}`,
		"loans": `{"member":"%s"}`, "count": "null",
	}
	for i, call := range strings.Split(story, "; ") {
		f, rest, _ := strings.Cut(call, " ")
		arity := strings.Count(inputs[f], "%s")
		words := strings.SplitN(rest, " ", arity+1)
		in := fmt.Sprintf(inputs[f], algo.Map(words[:arity], func(word string) any { return word })...)
		end := `"outcome":"info"`
		if len(words) > arity {
			end = fmt.Sprintf(`"outcome":"ok","out":%s,"return":%d`, words[arity], 10*i+5)
		}
		text += fmt.Sprintf(`{"process":%d,"f":%q,"in":%s,"invoke":%d,%s}`+"\n", i, f, in, 10*i, end)
	}
	return text
}

func TestLibrariesOfTheKits(t *testing.T) {
	forEachKit(t, kits, func(t *testing.T, k kit, dir string) {
		if err := buildCommand(); err != nil {
			t.Fatal(err)
		}
		library := k.serviceProgram("library")
		wantText(t, readFile(t, serviceGuide), library.build, "`"+library.run+"`")
		runIn(t, dir, library.build, 0)
		testLibrary(t, dir, "pinyon check history.jsonl --model-command '"+library.run+"'")
	})
}

func TestLibraryInGo(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	dir := t.TempDir()
	runIn(t, ".", "go build -ldflags=-s -o "+phrase.ShellWord(dir)+" ./testdata/library", 0)
	testLibrary(t, dir, "./library check history.jsonl --model library")
}

// testLibrary runs a command that checks history.jsonl, on the guide's recordings and on libraryStories.
func testLibrary(t *testing.T, dir, check string) {
	for name, status := range map[string]int{"library": 0, "library-no-lock": 1, "library-cached": 1} {
		writeIn(t, dir, "history.jsonl", readFile(t, "testdata/programs/"+name+".jsonl"))
		runIn(t, dir, check, status)
	}
	writeIn(t, dir, "history.jsonl", readFile(t, "testdata/programs/library-cached.jsonl"))
	runIn(t, dir, check+" --max-staleness 100ms", 0)
	for story, status := range libraryStories {
		writeIn(t, dir, "history.jsonl", libraryHistory(story))
		runIn(t, dir, check+" # "+story, status) // the comment is for the message of a failure
	}
}

func TestInitialStateOfTheRecorders(t *testing.T) {
	const anchor = `"history.jsonl", "program:stock"`
	forEachKit(t, kits, func(t *testing.T, k kit, dir string) {
		program := readFile(t, filepath.Join(dir, k.main))
		if got := k.recordWith(t, dir, program).Header.Initial; got != history.Absent {
			t.Errorf("the header has the initial state %s, want none", got.Text())
		}
		program = strings.NewReplacer(anchor, anchor+", 0", "Recorder::new", "Recorder::with_initial").Replace(program)
		if got := k.recordWith(t, dir, program).Header.Initial.Text(); got != "0" {
			t.Errorf("the header has the initial state %q, want 0", got)
		}
	})
}

func TestGuideShowsTheLibrary(t *testing.T) {
	source := readFile(t, "docs/examples/python/library.py") + readFile(t, "docs/examples/python/library_postgres.py")
	for _, block := range blocks("python").FindAllString(readFile(t, serviceGuide), -1) {
		code := strings.TrimSuffix(strings.TrimPrefix(block, "```python\n"), "```")
		for piece := range strings.SplitSeq(code, "\n\n\n") {
			if !strings.Contains(unindented(source), unindented(piece)) {
				t.Errorf("the guide shows code that is not in the example:\n%s", piece)
			}
		}
	}
}

func writeIn(t *testing.T, dir, name, text string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}
