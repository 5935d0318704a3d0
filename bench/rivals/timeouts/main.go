package main

import (
	"flag"
	"fmt"
	"runtime"
	"slices"
	"time"

	rival "github.com/anishathalye/porcupine"

	"pinyon/consistency/porcupine"
)

var (
	timeout = flag.Duration("timeout", 10*time.Second, "the time limit of each check")
	seed    = flag.Uint64("seed", 1, "the seed of the histories")
)

func main() {
	flag.Parse()
	fmt.Println("| model | timeouts | Porcupine | drop-in | drop-in with a limit |\n|---|---|---|---|---|")
	for _, m := range models {
		for _, outages := range []int{0, 8} {
			ops := simulate(m, outages, *seed)
			fmt.Printf("| %s | %d | %s | %s | %s |\n", m.name, outages*clients,
				timeRival(m, ops), timeDropIn(m, ops, 0), timeDropIn(m, ops, clientTimeout))
		}
	}
}

func timeRival(m model, ops []porcupine.Operation) string {
	var history []rival.Operation
	for _, op := range ops {
		history = append(history, rival.Operation{Input: op.Input, Output: op.Output, Call: op.Call, Return: op.Return})
	}
	model := rival.Model{Init: m.start, Step: m.step}
	return measure(func() string { return string(rival.CheckOperationsTimeout(model, history, *timeout)) })
}

func timeDropIn(m model, ops []porcupine.Operation, limit int64) string {
	model := porcupine.Model{Init: m.start, Step: m.step, PendingExpires: limit}
	return measure(func() string { return string(porcupine.CheckOperationsTimeout(model, ops, *timeout)) })
}

// measure returns the least wall-clock time of five checks in milliseconds, and the verdict unless it is a violation.
func measure(check func() (verdict string)) string {
	var times []time.Duration
	remark := ""
	for range 5 {
		runtime.GC()
		start := time.Now()
		switch porcupine.CheckResult(check()) {
		case porcupine.Unknown:
			return "undecided"
		case porcupine.Ok:
			remark = " (passes)"
		}
		times = append(times, time.Since(start))
	}
	return fmt.Sprint(slices.Min(times).Milliseconds(), remark)
}
