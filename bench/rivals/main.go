package main

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/anishathalye/porcupine"

	"pinyon/bench/own"
	"pinyon/bench/usage"
	"pinyon/engine/history"
)

// result is what is printed. Seconds and megabytes are those of the check
// alone: from operations in memory to the verdict.
type result struct {
	Checker string `json:"checker"`
	usage.Cost
}

// The exit statuses are those of pinyon check.
var statuses = map[string]int{"consistent": 0, "violation": 1, "unknown": 2}

func main() {
	code, err := run(os.Args[1:], os.Stdout)
	if err != nil {
		fmt.Fprintf(os.Stderr, "rivals: %v\n", err)
	}
	os.Exit(code)
}

// run returns the exit status: 64 for wrong usage, 65 for a history that this
// program cannot give to Porcupine.
func run(args []string, out io.Writer) (int, error) {
	flags := flag.NewFlagSet("rivals", flag.ContinueOnError)
	model := flags.String("model", "", "register, cas-register, kv, queue, stack, counter or log (default: the header's)")
	timeout := flags.Duration("timeout", 20*time.Second, "how long it may take; 0: no limit")
	var files []string
	for len(args) > 0 { // flags may stand behind the file
		if err := flags.Parse(args); err != nil {
			return 64, err
		}
		if args = flags.Args(); len(args) > 0 {
			files, args = append(files, args[0]), args[1:]
		}
	}
	if len(files) != 1 {
		return 64, fmt.Errorf("expected one file, got %d", len(files))
	}
	m, ops, err := load(files[0], *model)
	if err != nil {
		return 65, err
	}
	r := measure(m, ops, *timeout)
	return statuses[r.Verdict], json.NewEncoder(out).Encode(r)
}

// load reads the history and makes Porcupine's operations and model of it.
func load(path, model string) (porcupine.Model, []porcupine.Operation, error) {
	file, err := os.Open(path)
	if err != nil {
		return porcupine.Model{}, nil, err
	}
	defer file.Close()
	h, err := history.ReadNative(path, file)
	if err != nil {
		return porcupine.Model{}, nil, err
	}
	model = cmp.Or(model, h.Header.Model)
	if m, ok := own.Named[model]; ok {
		return ownModel(h, m)
	}
	return translate(h, model)
}

// ownModel is translate for a model of package own, whose functions Pinyon gets too.
func ownModel(raw *history.Raw, m own.Untyped) (porcupine.Model, []porcupine.Operation, error) {
	model := porcupine.Model{Init: m.Init, Step: m.Step, Equal: m.Equal}
	if m.Steps != nil {
		model = (&porcupine.NondeterministicModel{Init: func() []any { return []any{m.Init()} }, Step: m.Steps, Equal: m.Equal}).ToModel()
	}
	model.Partition = own.ByKey(func(o porcupine.Operation) any { return o.Input })
	h, err := own.Decode(raw)
	if err != nil {
		return model, nil, err
	}
	return model, own.Operations(h, func(o own.Operation) porcupine.Operation {
		return porcupine.Operation{ClientId: o.Client, Input: o.Input, Output: o.Output, Call: o.Call, Return: o.Return}
	}), nil
}

// measure checks with everything else out of the way.
func measure(m porcupine.Model, ops []porcupine.Operation, timeout time.Duration) result {
	return result{Checker: "porcupine v1.3.1", Cost: usage.Measure(func() string {
		return usage.PorcupineVerdicts[string(porcupine.CheckOperationsTimeout(m, ops, timeout))]
	})}
}
