package statements

// This file has one register in each form of model, and sets them up for the tests.

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"pinyon"
	"pinyon/engine/history"
)

// A form is one way to define a model.
type form struct {
	name  string
	model string // for Options.Model
	call  func(operation) string
}

var (
	builtInForm     = form{"kv", "kv", singleCall}
	transactionForm = form{"rw-register", "rw-register", transactionCall}
	forms           []form // TestMain lists them all
)

const yamlModel = `model: yaml-register
version: 1
initial: null
operations:
  - {f: read, output: state}
  - {f: write, input: value, next: value}
  - {f: swap, input: value, next: value, output: state}
  - {f: cas, input: [from, to], when: state == from, next: to, output: true, else: {output: false}}
  - {f: delete, next: null}
`

// step is the register of the Go model and of the model program. Values are JSON texts, and an unknown result is "".
func step(state, f, in, out string) (next string, isLegal bool) {
	switch f {
	case "read":
		return state, out == "" || out == state
	case "write":
		return in, true
	case "swap":
		return in, out == "" || out == state
	case "delete":
		return "null", true
	}
	var pair [2]json.RawMessage
	if err := json.Unmarshal([]byte(in), &pair); err != nil {
		panic(err)
	}
	if string(pair[0]) == state {
		return string(pair[1]), out != "false"
	}
	return state, out != "true"
}

type call struct {
	Op  string
	Arg history.Value
}

func textOf(v *history.Value) string {
	if v == nil {
		return ""
	}
	return v.Text()
}

var goModel = pinyon.Model[string, call, history.Value]{
	Name: "go-register",
	Init: func() string { return "null" },
	Step: func(state string, in call, out *history.Value) (string, bool) {
		return step(state, in.Op, in.Arg.Text(), textOf(out))
	},
	ReadOnly: func(in call, out *history.Value) bool {
		return in.Op == "read" || textOf(out) == "false" || in.Op == "swap" && textOf(out) == in.Arg.Text()
	},
	// Without this, a swap that keeps the value would look like a refusal, which may repeat a number.
	Effect: func(in call, _ *history.Value) history.Effect {
		if in.Op == "swap" {
			return history.Effect{Stores: in.Arg}
		}
		return history.Effect{}
	},
}

// programArgument makes the test binary act as a model program.
const programArgument = "model-program"

func serveModelProgram() {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var request struct {
			Call, F        string
			State, In, Out json.RawMessage
		}
		if err := json.Unmarshal(lines.Bytes(), &request); err != nil {
			panic(err)
		}
		if request.Call == "describe" {
			fmt.Println(`{"name":"register","initial":null,"keys":"separate",` +
				`"reads":["read",{"f":"cas","out":false}],"refusable":[],"reads_whole":["read"],"deletes":["delete"]}`)
			continue
		}
		next, isLegal := step(string(request.State), request.F, string(request.In), string(request.Out))
		if !isLegal {
			next = ""
		}
		fmt.Printf(`{"next":[%s]}`+"\n", next)
	}
}

func TestMain(m *testing.M) {
	if len(os.Args) == 2 && os.Args[1] == programArgument {
		serveModelProgram()
		return
	}
	dir := must(os.MkdirTemp("", "statements"))
	defer os.RemoveAll(dir)
	yamlPath := filepath.Join(dir, "register.yaml")
	if err := os.WriteFile(yamlPath, []byte(yamlModel), 0o600); err != nil {
		panic(err)
	}
	if err := pinyon.RegisterModel(goModel); err != nil {
		panic(err)
	}
	program := must(pinyon.StartModelProgram(must(os.Executable()), programArgument))
	defer program.Close()
	forms = []form{builtInForm, transactionForm, {"YAML", yamlPath, singleCall}, {"Go", goModel.Name, singleCall},
		{"program", program.Name(), singleCall}}
	m.Run()
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
