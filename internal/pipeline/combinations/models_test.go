package combinations

// This file writes the objects as models in each form: in YAML, in Go, and as a program.

import (
	"encoding/json"
	"fmt"
	"io"
	"strconv"
	"time"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/internal/modelprogram"
	"pinyon/internal/pipeline/definitions"
)

var builtInNames = map[string]string{
	"kv": "kv", "scans": "kv", "transactions": "rw-register", "counter": "counter", "mutex": "mutex",
}

var modelYAML = map[string]string{
	"kv": `model: my-kv
version: 1
initial: null
operations:
  - {f: put, input: value, next: value}
  - {f: get, output: state}
  - {f: delete, next: "null"}
  - {f: cas, input: [from, to], when: state == from, next: to, output: true, else: {output: false}}
`,
	"counter": `model: my-counter
version: 1
initial: 0
operations:
  - {f: add, input: amount, next: state + amount}
  - {f: read, output: state}
`,
	"mutex": `model: my-mutex
version: 1
initial: 0
operations:
  - {f: acquire, when: state == 0, next: 1}
  - {f: release, when: state == 1, next: 0}
`,
}

// plainCall and timedCall are the inputs of the models in Go. Only the lease asks for times.
type (
	plainCall struct {
		Op  string
		Arg history.Value
	}
	timedCall struct {
		pinyon.Times
		Op  string
		Arg history.Value
	}
)

type call interface{ timed() timedCall }

func (c plainCall) timed() timedCall { return timedCall{Op: c.Op, Arg: c.Arg} }
func (c timedCall) timed() timedCall { return c }

func (c timedCall) action() action {
	a := action{f: c.Op}
	switch a.f {
	case "cas":
		fmt.Sscanf(c.Arg.Text(), "[%d,%d]", &a.expected, &a.argument)
	case "put", "add":
		a.argument, _ = strconv.Atoi(c.Arg.Text())
	}
	return a
}

// step is the step function of all models in Go and all programs. out is nil if the result is not known.
func step(state int, c timedCall, out *history.Value) (next int, isLegal bool) {
	a := c.action()
	next, a.result, isLegal = a.apply(state, c.Call, c.Return)
	return next, isLegal && (out == nil || a.output() == "" || a.output() == out.Text())
}

// customName returns the name of the model in Go, or of the program.
func (d *draw) customName() string {
	name := map[string]string{"Go": "go", "Go without ReadOnly": "go-bare", "program": "program:my"}[d[modelForm]]
	if d[object] == "lease" {
		return name + "-lease"
	}
	return name + "-object"
}

func modelInGo[In call](d *draw) pinyon.Model[int, In, history.Value] {
	m := pinyon.Model[int, In, history.Value]{
		Name: d.customName(),
		Init: func() int { return 0 },
		Step: func(state int, in In, out *history.Value) (int, bool) { return step(state, in.timed(), out) },
	}
	if d[initial] == "given" {
		m.Init = func() int { return givenInitial }
	}
	if d[modelForm] == "Go" {
		m.ReadOnly = func(in In, out *history.Value) bool {
			return in.timed().action().isRead(out == nil || *out == history.True)
		}
		m.Effect = func(in In, out *history.Value) (effect history.Effect) {
			if a := in.timed().action(); a.f == "cas" && a.expected == a.argument && out != nil && *out == history.True {
				effect.Change = history.Writes
			}
			return effect
		}
	}
	return m
}

// serveModel is a model program. needs is the JSON of that field in its description.
func serveModel(name, needs string, requests io.Reader, replies io.WriteCloser) {
	defer replies.Close()
	decoder := json.NewDecoder(requests)
	for {
		request := struct {
			Call, F        string
			State          int
			In, Out        json.RawMessage
			Invoke, Return time.Duration
		}{Return: time.Hour}
		if decoder.Decode(&request) != nil {
			return
		}
		if request.Call == "describe" {
			const reads = `["get","read","ping",{"f":"cas","out":false}]`
			const description = `{"name":%q,"initial":0,"keys":"separate","reads":%s,"needs":%s}`
			fmt.Fprintf(replies, description+"\n", name, reads, needs)
			continue
		}
		c := timedCall{Op: request.F, Arg: parseValue(string(request.In))}
		c.Call = request.Invoke
		c.Return = request.Return
		var out *history.Value
		if request.Out != nil {
			out = new(parseValue(string(request.Out)))
		}
		if next, isLegal := step(request.State, c, out); isLegal {
			fmt.Fprintf(replies, `{"next":[%d]}`+"\n", next)
		} else {
			fmt.Fprintln(replies, `{"next":[]}`)
		}
	}
}

// registerProgram registers a model program as --model-command does. The program runs in a goroutine, because starting
// a process would cost far more than a check.
func registerProgram(name, needs string) {
	requests, stdin := io.Pipe()
	stdout, replies := io.Pipe()
	go serveModel(name, needs, requests, replies)
	stop := func() string {
		stdin.Close()
		return "exit status 0"
	}
	process := modelprogram.Process{Stdin: stdin, Stdout: stdout, Stop: stop, Stderr: new(modelprogram.Tail)}
	program := must(modelprogram.Connect(process, name, false))
	must(definitions.AddProgram(program.Entry()))
}

// registerDefinitions makes the models and oracles in Go, and the programs, available by their names.
func registerDefinitions() {
	for _, form := range goModel.values {
		mustSucceed(pinyon.RegisterModel(modelInGo[plainCall](&draw{modelForm: form})))
		mustSucceed(pinyon.RegisterModel(modelInGo[timedCall](&draw{modelForm: form, object: "lease"})))
	}
	registerProgram("my-object", `[]`)
	registerProgram("my-lease", `["times"]`)
	for _, s := range schemes {
		if s.before != nil {
			mustSucceed(pinyon.RegisterOracle(s.inGo()))
		}
	}
}

// parseValue parses JSON, and takes "" for no value.
func parseValue(text string) history.Value {
	if text == "" {
		return history.Absent
	}
	return must(history.ParseValue(text))
}

// mustSucceed and must are for errors of the test's own preparations.
func mustSucceed(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	mustSucceed(err)
	return value
}
