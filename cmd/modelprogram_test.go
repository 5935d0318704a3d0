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
