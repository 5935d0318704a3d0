package main

import (
	"encoding/json"
	"flag"
	"log"
	"os"
	"time"

	rival "github.com/anishathalye/porcupine"

	"pinyon/bench/usage"
	"pinyon/consistency/porcupine"
)

var (
	outages  = flag.Int("outages", 8, "how often a call of every client times out")
	useRival = flag.Bool("porcupine", false, "time Porcupine instead of the drop-in")
	expires  = flag.Bool("expires", false, "tell the drop-in that no write takes effect after its timeout")
	timeout  = flag.Duration("timeout", 10*time.Second, "the time limit of the check")
	seed     = flag.Uint64("seed", 1, "the seed of the history")
)

func main() {
	flag.Parse()
	measure := timeDropIn
	if *useRival {
		measure = timeRival
	}
	cost := measure(simulate(*outages, *seed))
	if err := json.NewEncoder(os.Stdout).Encode(cost); err != nil {
		log.Fatal(err)
	}
}

func timeRival(ops []porcupine.Operation) usage.Cost {
	var history []rival.Operation
	for _, op := range ops {
		history = append(history, rival.Operation{Input: op.Input, Output: op.Output, Call: op.Call, Return: op.Return})
	}
	model := rival.Model{Init: start, Step: step}
	return usage.Measure(func() string {
		return usage.PorcupineVerdicts[string(rival.CheckOperationsTimeout(model, history, *timeout))]
	})
}

func timeDropIn(ops []porcupine.Operation) usage.Cost {
	model := porcupine.Model{Init: start, Step: step}
	if *expires {
		model.PendingExpires = clientTimeout
	}
	return usage.Measure(func() string {
		return usage.PorcupineVerdicts[string(porcupine.CheckOperationsTimeout(model, ops, *timeout))]
	})
}
