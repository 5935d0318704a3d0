package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"regexp"
	"runtime"
	"time"

	"github.com/anishathalye/porcupine"

	"pinyon/bench/replicas"
	"pinyon/bench/usage"
	"pinyon/consistency"
	"pinyon/engine/spec"
)

const bound = 100 * time.Millisecond

var (
	calls     = flag.Int("calls", 20_000, "the length of each history")
	clients   = flag.Int("clients", 5, "the number of clients")
	only      = flag.String("only", "", "a regular expression that selects rows, such as feed/stall")
	level     = flag.String("level", "max-staleness:"+bound.String(), "the level that Pinyon checks")
	timeout   = flag.Duration("timeout", time.Minute, "the time limit of each check")
	seed      = flag.Uint64("seed", 1, "the seed of the histories")
	withRival = flag.Bool("porcupine", true, "time Porcupine too")
)

func main() {
	flag.Parse()
	selected, err := regexp.Compile(*only)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("| history | Pinyon | Porcupine |\n|---|---|---|")
	for i := range replicas.Models {
		m := &replicas.Models[i]
		for _, store := range []string{"correct", "stall"} {
			if name := m.Name + "/" + store; selected.MatchString(name) {
				o := replicas.Options{Calls: *calls, Clients: *clients, Stall: store == "stall", Seed: *seed}
				printRow(name, m, m.Simulate(o))
			}
		}
	}
}

func printRow(name string, m *replicas.Model, h *replicas.History) {
	_, ours := measure(func() spec.Kind { return byPinyon(m, h, *level) })
	if !*withRival {
		fmt.Printf("| %s | %s | |\n", name, ours)
		return
	}
	verdict, theirs := measure(func() spec.Kind { return byPorcupine(m, h) })
	fmt.Printf("| %s | %s | %s |\n", name, ours, theirs)
	if verdict == spec.Unknown {
		return
	}
	if same := byPinyon(m, h, "bounded-staleness:t="+bound.String()); same != verdict && same != spec.Unknown {
		log.Fatalf("%s: Pinyon says %v, but Porcupine says %v", name, same, verdict)
	}
}

// measure returns the verdict of a check, and a cell with that verdict and the processor time.
func measure(check func() spec.Kind) (spec.Kind, string) {
	runtime.GC()
	start := usage.CPU()
	verdict := check()
	return verdict, fmt.Sprintf("%v, %.2f s", verdict, (usage.CPU() - start).Seconds())
}

func byPinyon(m *replicas.Model, h *replicas.History, levelName string) spec.Kind {
	l, err := consistency.LookupLevel(levelName)
	if err != nil {
		log.Fatal(err)
	}
	v, err := consistency.Check(context.Background(), h, m.Spec(), l, consistency.Options{Timeout: *timeout, Mute: true})
	if err != nil {
		log.Fatal(err)
	}
	return v.Kind
}

func byPorcupine(m *replicas.Model, h *replicas.History) spec.Kind {
	ops := make([]porcupine.Operation, len(h.Ops))
	for i, op := range h.Ops {
		ops[i] = porcupine.Operation{Input: op.In, Output: op.Out, Call: op.Invoke, Return: op.Return}
		if op.In.IsRead {
			ops[i].Call -= int64(bound)
		}
	}
	model := porcupine.Model{
		Init: func() any { return replicas.State{} },
		Step: func(state, in, out any) (bool, any) {
			next, result, _ := m.Apply(state.(replicas.State), in.(replicas.In))
			return result == out.(replicas.State), next
		},
	}
	switch porcupine.CheckOperationsTimeout(model, ops, *timeout) {
	case porcupine.Ok:
		return spec.Consistent
	case porcupine.Illegal:
		return spec.Violation
	}
	return spec.Unknown
}
