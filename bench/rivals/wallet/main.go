package main

import (
	"context"
	"encoding/json"
	"flag"
	"log"
	"os"
	"time"

	"github.com/anishathalye/porcupine"

	"pinyon"
	"pinyon/bench/usage"
	"pinyon/engine/history"
)

var (
	calls    = flag.Int("calls", 2000, "the length of the history")
	clients  = flag.Int("clients", 32, "the number of clients")
	lost     = flag.Bool("lost", false, "let the store lose one transfer")
	useRival = flag.Bool("porcupine", false, "time Porcupine instead of Pinyon")
	timeout  = flag.Duration("timeout", time.Minute, "the time limit of the check")
	seed     = flag.Uint64("seed", 1, "the seed of the history")
)

func main() {
	flag.Parse()
	measure := timePinyon
	if *useRival {
		measure = timePorcupine
	}
	if err := json.NewEncoder(os.Stdout).Encode(measure(simulate(*calls, *clients, *lost, *seed))); err != nil {
		log.Fatal(err)
	}
}

func timePinyon(h *history.Of[request, int]) usage.Cost {
	return usage.Measure(func() string {
		r, err := pinyon.Check(context.Background(), h, onDemandModel(), pinyon.Options{Budget: *timeout})
		if err != nil {
			log.Fatal(err)
		}
		return r.Kind.String()
	})
}

func timePorcupine(h *history.Of[request, int]) usage.Cost {
	var ops []porcupine.Operation
	for _, op := range h.Ops {
		ops = append(ops, porcupine.Operation{Input: op.In, Output: op.Out, Call: op.Invoke, Return: op.Return})
	}
	return usage.Measure(func() string {
		return usage.PorcupineVerdicts[string(porcupine.CheckOperationsTimeout(porcupineModel(), ops, *timeout))]
	})
}
