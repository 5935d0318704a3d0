// This program uses Pinyon as a dependency. With arguments it is the pinyon
// command, with a model, a level, an oracle and a protocol of its own.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/exec"
	"strings"

	"pinyon"
	"pinyon/cmd"
	"pinyon/consistency"
	"pinyon/consistency/porcupine"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/faultnet"
	"pinyon/harness"
	"pinyon/harness/simulate"
)

var ctx = context.Background()

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}

type call struct {
	op  string
	job int
}

var jobs = pinyon.Model[[]int, call, int]{
	Name: "jobs",
	Init: func() []int { return nil },
	Apply: func(s []int, c call) ([]int, int, bool) {
		switch {
		case c.op == "push":
			return append(s, c.job), 0, true
		case len(s) == 0:
			return s, 0, true
		}
		return s[1:], s[0], true
	},
}

type replicas struct{ primary, backup int }

var backup = simulate.Protocol[replicas]{
	Name: "backup", Model: "register", Initial: 0,
	Init: func() replicas { return replicas{} },
	Next: func(s replicas, steps *simulate.Steps[replicas]) {
		if s.primary == 0 {
			steps.Add("primary", "write", replicas{1, s.backup}, simulate.Call("ann", "write", 1), simulate.OK("ann"))
		}
		if s.backup != s.primary {
			steps.Add("backup", "apply", replicas{s.primary, s.primary})
		}
		steps.Add("backup", "read", s, simulate.Call("bob", "read", nil), simulate.Return("bob", s.backup))
	},
}

func sessions(v *history.View, r *order.Rules) error {
	r.Hard = append(r.Hard, order.Session(v, nil, false))
	return nil
}

func realTime(v *history.View, r *order.Rules) error {
	r.Hard = append(r.Hard, order.RealTime(v, order.Span{})...)
	return nil
}

func main() {
	if len(os.Args) > 1 {
		cmd.Main(cmd.WithModel(jobs), cmd.WithProtocol(backup),
			cmd.WithLevel(consistency.Level{Name: "loose", Order: sessions}),
			cmd.WithOracle(order.Oracle{Name: "clock", Order: realTime}))
	}
	library()
	stress()
	for _, line := range []string{
		"check program/recorded.jsonl --model jobs",
		"check program/stressed.jsonl",
		"check histories/stale-read.jsonl --level loose",
		"check histories/stale-read.jsonl --level loose --oracle clock",
		"simulate backup",
		"simulate backup --level sequential --depth 5",
	} {
		c := exec.Command(os.Args[0], strings.Fields(line)...)
		c.Run()
		fmt.Printf("%s: exit status %d\n", line, c.ProcessState.ExitCode())
	}
}

func library() {
	h := &history.Of[call, int]{Ops: []history.Op[call, int]{
		{Process: 0, F: "push", In: call{"push", 7}, Invoke: 0, Return: 10},
		{Process: 1, F: "lease", In: call{op: "lease"}, Invoke: 20, Return: 30},
	}}
	for _, level := range []string{"linearizable", "sequential"} {
		fmt.Println("jobs,", level+":", must(pinyon.Check(ctx, h, jobs, pinyon.Options{Level: level})).Kind)
		fmt.Println("backup,", level+":", must(backup.Run(ctx, simulate.Options{Level: level, Depth: 5})).Kind)
	}
	for _, level := range []string{"serializable", "snapshot-isolation"} {
		r := must(pinyon.CheckFile(ctx, "histories/write-skew.edn", pinyon.Options{Model: "list-append", Level: level}))
		fmt.Println("write skew,", level+":", r.Kind, must(r.Proof()) != nil)
	}
	for _, level := range []string{"serializable", "repeatable-read"} {
		options := pinyon.Options{Model: "rw-register", Level: level}
		fmt.Println("phantom,", level+":", must(pinyon.CheckFile(ctx, "histories/phantom.edn", options)).Kind)
	}
	for _, bound := range []string{"299ms", "300ms", "1", "2"} { // a read is 300 ms and two writes behind
		options := pinyon.Options{MaxStaleness: bound, Oracles: []string{"applied-index"}}
		r := must(pinyon.CheckFile(ctx, "histories/lagging-replica.jsonl", options))
		fmt.Println("staleness within", bound+":", r.Kind)
	}
	fmt.Println("continuous run:", must(pinyon.CheckFile(ctx, "continuous", pinyon.Options{})).Kind)
	checked, _, err := pinyon.VerifyFile(ctx, "histories/write-skew.edn", "proofs/write-skew.json", pinyon.Options{})
	fmt.Println("proof:", must(checked, err).Answer)

	v, _, err := harness.Checker{}.Check(ctx, "run/history.jsonl")
	fmt.Println("run:", must(v, err).Kind)
	fmt.Println("faults:", len(must(faultnet.Decode(must(os.Open("schedule.jsonl")), "schedule.jsonl")).Steps))

	sum := porcupine.Model{
		Init: func() any { return 0 },
		Step: func(s, in, out any) (bool, any) { return out == s.(int)+in.(int), out },
	}
	for _, out := range []int{3, 2} {
		fmt.Println("porcupine:", porcupine.CheckOperations(sum, []porcupine.Operation{
			{Input: 1, Output: 1, Call: 0, Return: 10}, {Input: 2, Output: out, Call: 20, Return: 30},
		}))
	}
}
