package cmd

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"pinyon/cmd/internal/cli"
)

// registerProgram is a model program for scripts: a register with get, put and cas. Its argument, if any, names a way
// to misbehave. It exits if it is asked for a step twice.
func registerProgram() {
	mode := strings.Join(os.Args[1:], "")
	out := bufio.NewWriter(os.Stdout)
	defer out.Flush()
	asked := map[string]bool{}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var q struct {
			Call, F        string
			State, In, Out json.RawMessage
		}
		json.Unmarshal(lines.Bytes(), &q)
		switch {
		case q.Call == "describe":
			fmt.Fprintln(out, `{"name":"register","initial":null,"keys":"separate","reads":["get"]}`)
		case mode == "hang" || q.F == "hang":
			fmt.Fprintln(os.Stderr, "waiting for a lock")
			time.Sleep(time.Hour)
		case mode == "crash" || mode == "needs-out" && q.Out == nil || asked[lines.Text()]:
			fmt.Fprintln(os.Stderr, "cannot go on")
			os.Exit(3)
		default:
			asked[lines.Text()] = true
			fmt.Fprintln(out, registerReply(q.F, q.State, q.In, q.Out))
		}
		if mode != "noflush" {
			out.Flush()
		}
	}
}

// registerReply returns the reply of registerProgram to a step.
func registerReply(f string, state, in, out json.RawMessage) string {
	next := state
	result := state
	switch f {
	case "put":
		next = in
		result = out
	case "cas":
		var pair [2]json.RawMessage
		json.Unmarshal(in, &pair)
		result = fmt.Append(nil, bytes.Equal(state, pair[0]))
		if bytes.Equal(state, pair[0]) {
			next = pair[1]
		}
	}
	if out != nil && !bytes.Equal(out, result) {
		return fmt.Sprintf(`{"next":[],"why":%q}`, "the register holds "+string(state))
	}
	return fmt.Sprintf(`{"next":[%s]}`, next)
}

func TestPythonModelProgram(t *testing.T) {
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skip("needs Python 3:", err)
	}
	var out bytes.Buffer
	code := execute([]string{"check", "../testdata/programs/permits.jsonl",
		"--model-command", "python3 ../testdata/programs/permits.py"}, strings.NewReader(""), &out, io.Discard)
	if code != cli.ExitViolation || !strings.Contains(out.String(), "acquire cat = true") {
		t.Errorf("exit status %d:\n%s", code, &out)
	}
}

// With timeouts, a quick search in call order comes first. It passes only what the general search passes.
func TestModelProgramWithTimeoutsGetsAFirstTry(t *testing.T) {
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skip("needs Python 3:", err)
	}
	const counter = `python3 -c 'import json, sys
for line in sys.stdin:
    q = json.loads(line)
    if q["call"] == "describe":
        reply = {"name": "counter", "initial": 0, "reads": ["read"], "applies": True}
    else:
        reply = {"state": q["state"] + (q.get("in") or 0), "out": q["state"] if q["f"] == "read" else None}
    print(json.dumps(reply), flush=True)'`
	const calls = `{"pinyon":"history","version":1}
{"process":0,"f":"add","in":1,"invoke":0,"return":10,"outcome":"ok"}
{"process":1,"f":"add","in":2,"invoke":20,"outcome":"info"}
{"process":0,"f":"read","out":3,"invoke":40,"return":50,"outcome":"ok"}
{"process":0,"f":"read","out":%d,"invoke":60,"return":70,"outcome":"ok"}
`
	for lastRead, want := range map[int]int{3: 0, 1: cli.ExitViolation} {
		for _, engine := range []string{"auto", "search"} {
			var out bytes.Buffer
			code := execute([]string{"check", "-", "-v", "--engine", engine, "--model-command", counter},
				strings.NewReader(fmt.Sprintf(calls, lastRead)), &out, &out)
			passesAtOnce := want == 0 && engine == "auto"
			if code != want || strings.Contains(out.String(), "easy-keys: consistent") != passesAtOnce {
				t.Errorf("last read %d, engine %s: exit status %d:\n%s", lastRead, engine, code, &out)
			}
		}
	}
}
