package main

import (
	"context"
	"encoding/json"
	"flag"
	"log"
	"os"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"pinyon"
	"pinyon/bench/replicas"
	"pinyon/bench/usage"
	"pinyon/engine/spec"
)

const bound = 100 * time.Millisecond

var (
	calls    = flag.Int("calls", 20_000, "the length of the history")
	clients  = flag.Int("clients", 5, "the number of clients")
	name     = flag.String("model", "stock", "register, counter, set, bank, stock, feed or profile")
	stall    = flag.Bool("stall", false, "let one replica stall, which breaks the bound")
	level    = flag.String("level", "max-staleness:"+bound.String(), "the level that Pinyon checks")
	timeout  = flag.Duration("timeout", time.Minute, "the time limit of the check")
	seed     = flag.Uint64("seed", 1, "the seed of the history")
	useRival = flag.Bool("porcupine", false, "time Porcupine instead of Pinyon")
)

func main() {
	flag.Parse()
	i := slices.IndexFunc(replicas.Models, func(m replicas.Model) bool { return m.Name == *name })
	if i < 0 {
		log.Fatalf("unknown model %q", *name)
	}
	m := &replicas.Models[i]
	h := m.Simulate(replicas.Options{Calls: *calls, Clients: *clients, Stall: *stall, Seed: *seed})
	converted := forPorcupine(h)
	cost := usage.Measure(func() string {
		if *useRival {
			return byPorcupine(m, converted)
		}
		return byPinyon(m, h, *level).String()
	})
	if *useRival && cost.Verdict != spec.Unknown.String() {
		ours := byPinyon(m, h, "bounded-staleness:t="+bound.String())
		if ours != spec.Unknown && ours.String() != cost.Verdict {
			log.Fatalf("Pinyon says %v, but Porcupine says %v", ours, cost.Verdict)
		}
	}
	if err := json.NewEncoder(os.Stdout).Encode(cost); err != nil {
		log.Fatal(err)
	}
}

func byPinyon(m *replicas.Model, h *replicas.History, levelName string) spec.Kind {
	r, err := pinyon.Check(context.Background(), h, m.Spec(), pinyon.Options{Level: levelName, Budget: *timeout})
	if err != nil {
		log.Fatal(err)
	}
	return r.Kind
}

func forPorcupine(h *replicas.History) []porcupine.Operation {
	ops := make([]porcupine.Operation, len(h.Ops))
	for i, op := range h.Ops {
		ops[i] = porcupine.Operation{Input: op.In, Output: op.Out, Call: op.Invoke, Return: op.Return}
		if op.In.IsRead {
			ops[i].Call -= int64(bound)
		}
	}
	return ops
}

func byPorcupine(m *replicas.Model, ops []porcupine.Operation) string {
	model := porcupine.Model{
		Init: func() any { return replicas.State{} },
		Step: func(state, in, out any) (bool, any) {
			next, result, _ := m.Apply(state.(replicas.State), in.(replicas.In))
			return result == out.(replicas.State), next
		},
	}
	return usage.PorcupineVerdicts[string(porcupine.CheckOperationsTimeout(model, ops, *timeout))]
}
