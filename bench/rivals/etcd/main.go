//go:build unix

// Command etcd checks reports of etcd's robustness tests with Pinyon and with
// etcd's own model, and prints the processor time of each, reading included.
//
//	go run . [-timeout 20s] [-runs 5] REPORT...
//
// etcd's check runs as it does without the servers' logs: Porcupine on its
// nondeterministic model. This is a separate module because that imports much of etcd.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"math"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"
	"go.etcd.io/etcd/tests/v3/robustness/model"
	"go.etcd.io/etcd/tests/v3/robustness/report"

	"pinyon"
	"pinyon/bench/usage"
)

var (
	timeout = flag.Duration("timeout", 20*time.Second, "time limit for each check")
	runs    = flag.Int("runs", 5, "report the median of this many runs")
)

const unknown = "unknown"

func main() {
	log.SetFlags(0)
	if flag.Parse(); flag.NArg() == 0 || *runs < 1 {
		log.Fatal("usage: etcd [-timeout 20s] [-runs 5] REPORT...")
	}
	fmt.Println("| report | Pinyon | etcd |\n|---|---|---|")
	for _, dir := range flag.Args() {
		ours, a := measure(dir, byPinyon)
		theirs, b := measure(dir, byEtcd)
		fmt.Printf("| %s | %s, %.3f s | %s, %.3f s |\n", filepath.Base(dir), ours, a.Seconds(), theirs, b.Seconds())
		if ours != theirs && ours != unknown && theirs != unknown {
			log.Fatalf("%s: the verdicts differ", dir)
		}
	}
}

// measure returns the verdict and the median time. A timeout is not repeated.
func measure(dir string, check func(dir string) (string, error)) (verdict string, median time.Duration) {
	var times []time.Duration
	for len(times) < *runs && verdict != unknown {
		runtime.GC()
		start := usage.CPU()
		v, err := check(dir)
		if err != nil {
			log.Fatalf("%s: %v", dir, err)
		}
		verdict, times = v, append(times, usage.CPU()-start)
	}
	slices.Sort(times)
	return verdict, times[len(times)/2]
}

func byPinyon(dir string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), *timeout)
	defer cancel()
	r, err := pinyon.CheckFile(ctx, dir, pinyon.Options{})
	if err != nil {
		return "", err
	}
	return r.Kind.String(), nil
}

// byEtcd selects operations as etcd's package validate does, which does not export
// its linearizability check by itself.
func byEtcd(dir string) (string, error) {
	reports, err := report.LoadClientReports(dir)
	if err != nil {
		return "", err
	}
	var ops []porcupine.Operation
	for _, r := range reports {
		for _, op := range r.KeyValue {
			in, pending := op.Input.(model.EtcdRequest), op.Output.(model.MaybeEtcdResponse).Error != ""
			if pending {
				op.Return = math.MaxInt64
			}
			if in.Type != model.Defragment && !(pending && in.IsRead()) {
				ops = append(ops, op)
			}
		}
	}
	// One step can outlast Porcupine's own timeout; etcd's switch ends it.
	model.LinearizationDeadlineTripped.Store(0)
	defer time.AfterFunc(*timeout, func() { model.LinearizationDeadlineTripped.Store(1) }).Stop()
	switch ok := porcupine.CheckOperations(model.NonDeterministicModel(model.ModelKeys(ops)), ops); {
	case model.LinearizationDeadlineTripped.Load() != 0:
		return unknown, nil
	case ok:
		return "consistent", nil
	}
	return "violation", nil
}
