//go:build unix

package main

// This file times the three checkers on each workload, and prints a Markdown table.

import (
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"runtime"
	"time"

	"github.com/anishathalye/porcupine"
	"go.etcd.io/etcd/tests/v3/robustness/model"

	"pinyon/bench/usage"
	dropin "pinyon/consistency/porcupine"
)

var (
	timeout = flag.Duration("timeout", 20*time.Second, "time limit for each check")
	seed    = flag.Uint64("seed", 1, "seed of the histories")
)

var workloads = []workload{
	{operations: 10_000, clients: 16},
	{operations: 1_000, clients: 16, timeoutPercent: 10},
	{operations: 10_000, clients: 16, timeoutPercent: 10},
	{operations: 1_000, clients: 16, timeoutPercent: 10, hasStaleRead: true},
}

// byRevision orders two operations by the revisions in their responses. One that timed out has none.
func byRevision(a, b dropin.Operation) dropin.Ordering {
	x := a.Output.(model.MaybeEtcdResponse).Revision
	y := b.Output.(model.MaybeEtcdResponse).Revision
	switch {
	case x <= 0 || y <= 0 || x == y:
		return dropin.Unordered
	case x < y:
		return dropin.HardBefore
	}
	return dropin.HardAfter
}

func main() {
	log.SetFlags(0)
	flag.Parse()
	fmt.Println("| operations | writes pending | verdict | Porcupine | drop-in | drop-in with `Order` |")
	fmt.Println("|---|---|---|---|---|---|")
	for _, w := range workloads {
		ops := w.generate(rand.New(rand.NewPCG(*seed, 0)))
		verdict := "consistent"
		if w.hasStaleRead {
			verdict = "violation"
		}
		etcd := model.NonDeterministicModel(keys)
		byPorcupine := measure(w, func() string { return string(porcupine.CheckOperationsTimeout(etcd, ops, *timeout)) })
		withoutOrder := measure(w, func() string { return byDropIn(etcd, ops, nil) })
		withOrder := measure(w, func() string { return byDropIn(etcd, ops, byRevision) })
		fmt.Printf("| %d | %d%% | %s | %s | %s | %s |\n",
			w.operations, w.timeoutPercent, verdict, byPorcupine, withoutOrder, withOrder)
	}
}

// byDropIn checks ops with the functions of etcd's model, as etcd would after changing its import.
func byDropIn(etcd porcupine.Model, ops []porcupine.Operation,
	order func(a, b dropin.Operation) dropin.Ordering) string {
	var history []dropin.Operation
	for _, op := range ops {
		history = append(history, dropin.Operation{
			ClientId: op.ClientId, Input: op.Input, Output: op.Output, Call: op.Call, Return: op.Return,
		})
	}
	m := dropin.Model{Init: etcd.Init, Step: etcd.Step, Equal: etcd.Equal, Order: order, Transitive: true}
	return string(dropin.CheckOperationsTimeout(m, history, *timeout))
}

// measure returns the processor time of a check in seconds, or "undecided".
func measure(w workload, check func() string) string {
	// A single step of the model can outlast the timeout. etcd's global flag makes it give up.
	model.LinearizationDeadlineTripped.Store(0)
	defer time.AfterFunc(*timeout, func() { model.LinearizationDeadlineTripped.Store(1) }).Stop()
	runtime.GC()
	start := usage.CPU()
	result := check()
	elapsed := usage.CPU() - start
	if result == string(dropin.Unknown) || model.LinearizationDeadlineTripped.Load() != 0 {
		model.LinearizationDeadlineTripped.Store(1)
		time.Sleep(time.Second) // the abandoned search must end before the next check is timed
		return "undecided"
	}
	if (result == string(dropin.Illegal)) != w.hasStaleRead {
		log.Fatalf("%+v: the verdict %s is wrong", w, result)
	}
	return fmt.Sprintf("%.2f", elapsed.Seconds())
}
