//go:build unix

package main

// This file times both checkers on each report that the arguments name, and prints a Markdown table.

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
	"pinyon/internal/remark"
)

var (
	timeout = flag.Duration("timeout", 20*time.Second, "time limit for each check")
	runs    = flag.Int("runs", 5, "report the median of this many runs")
)

// unknown is the verdict of a check that ran out of time. The others are "consistent" and "violation".
const unknown = "unknown"

func main() {
	log.SetFlags(0)
	flag.Parse()
	if flag.NArg() == 0 || *runs < 1 {
		log.Fatal("usage: etcd [-timeout 20s] [-runs 5] REPORT...")
	}
	fmt.Println("| report | Pinyon | etcd |\n|---|---|---|")
	for _, dir := range flag.Args() {
		ours, ourTime := measure(dir, byPinyon)
		theirs, theirTime := measure(dir, byEtcd)
		fmt.Printf("| %s | %s, %.3f s | %s, %.3f s |\n",
			filepath.Base(dir), ours, ourTime.Seconds(), theirs, theirTime.Seconds())
		if ours != theirs && ours != unknown && theirs != unknown {
			log.Fatalf("%s: the verdicts differ", dir)
		}
	}
}

// measure checks the report in dir several times, and returns the verdict and the median processor time. A check
// that times out is not repeated.
func measure(dir string, check func(dir string) (string, error)) (verdict string, median time.Duration) {
	var times []time.Duration
	for len(times) < *runs && verdict != unknown {
		runtime.GC() // so that this run does not pay for the garbage of the previous one
		start := usage.CPU()
		v, err := check(dir)
		if err != nil {
			log.Fatalf("%s: %v", dir, err)
		}
		verdict = v
		times = append(times, usage.CPU()-start)
	}
	slices.Sort(times)
	return verdict, times[len(times)/2]
}

// byPinyon returns Pinyon's verdict on the report in dir.
func byPinyon(dir string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), *timeout)
	defer cancel()
	r, err := pinyon.CheckFile(ctx, dir, pinyon.Options{Allow: remark.AllWarnings()})
	if err != nil {
		return "", err
	}
	return r.Kind.String(), nil
}

// byEtcd returns the verdict of etcd's own model on the report in dir. It prepares the operations as etcd's package
// validate does, because that package does not export its linearizability check by itself.
func byEtcd(dir string) (string, error) {
	reports, err := report.LoadClientReports(dir)
	if err != nil {
		return "", err
	}
	var ops []porcupine.Operation
	for _, r := range reports {
		for _, op := range r.KeyValue {
			in := op.Input.(model.EtcdRequest)
			pending := op.Output.(model.MaybeEtcdResponse).Error != ""
			if pending { // a request that ended with an error may take effect at any later time
				op.Return = math.MaxInt64
			}
			// A defragmentation, or a read without a result, says nothing about the keys.
			if in.Type != model.Defragment && !(pending && in.IsRead()) {
				ops = append(ops, op)
			}
		}
	}
	// A single step of the model can outlast Porcupine's own timeout. So set etcd's global flag, which makes
	// the model give up, when the time is over.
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
