package main

// This file makes the histories. Package simulated has a store for every built-in model, but only four clients. Package
// gen has fewer models, and as many clients as make a search hard.

import (
	"context"
	"fmt"
	"slices"

	"pinyon/bench/gen"
	"pinyon/engine/history"
	"pinyon/internal/testkit/simulated"
	"pinyon/models"
)

// placeHint is the hint in which a sample keeps the order of execution, until addHints replaces it. Places count
// from 0. A pending operation that took effect has a place but no hint, so it leaves a gap.
const placeHint = "place"

// sample is a history to measure.
type sample struct {
	name    string
	correct bool // the store is correct, so every check must pass
	// make returns the history. Its completed operations have the hint placeHint.
	make func() (*history.Raw, error)
}

// samples lists all histories, each of about so many operations.
func samples(ops int, seed uint64) []sample {
	return append(generatedSamples(ops, seed), simulatedSamples(ops, seed)...)
}

// withoutOutages lists the models that get no history with outages. A stack shows the order of an outage's writes only
// much later, so they cannot be fitted into the gaps; see docs/reference/limits.md. The others would add much to the
// running time, and the walk along the log decides none of them.
var withoutOutages = []string{"stack", "register", "own-appends", "own-cache"}

func generatedSamples(ops int, seed uint64) (list []sample) {
	objects := []gen.Shape{
		{Model: "register"}, {Model: "register", Values: 5}, {Model: "cas-register", Values: 5, Cas: 0.3, FailedCas: 0.5},
		{Model: "kv", Keys: 3, Appends: 0.5},
		{Model: "counter"}, {Model: "counter", Values: 5}, {Model: "counter", Values: 5, Keys: 3},
		{Model: "queue"}, {Model: "queue", Keys: 20}, {Model: "stack"}, {Model: "priority-queue"},
		{Model: "set"}, {Model: "set", Full: 0.1}, {Model: "log"},
		{Model: "rw-register", Keys: 9}, {Model: "list-append", Keys: 50}, {Model: "bank", Keys: 4},
		{Model: "own-appends"}, {Model: "own-versioned"}, {Model: "own-cas"}, {Model: "own-bank"},
		{Model: "own-jobs"}, {Model: "own-scans"}, {Model: "own-cache"},
	}
	for _, shape := range objects {
		name := shape.Model
		if shape.Values > 0 {
			name += fmt.Sprintf(", %d values", shape.Values)
		}
		if shape.Keys > 0 {
			name += fmt.Sprintf(", %d keys", shape.Keys)
		}
		if shape.Full > 0 {
			name += ", read whole"
		}
		add := func(variant string, correct bool) {
			list = append(list, sample{name: name + ": " + variant, correct: correct, make: shape.History})
		}
		shape.Clients, shape.Ops, shape.Reads, shape.Hint, shape.Seed = 16, ops, 0.4, placeHint, seed
		add("correct", true)
		if !slices.Contains(withoutOutages, shape.Model) {
			shape.Outages = 3
			add("outages", true)
			shape.Outages = 0
		}
		shape.Crash = 0.05
		add("timeouts", true)
		shape.Slip = "lost"
		add("timeouts, lost update", false)
		shape.Slip = ""
		shape.Stale = true
		if _, err := shape.History(); err == nil { // not every history has a read that can be made impossible
			add("timeouts, stale read", false)
		}
	}
	return list
}

func simulatedSamples(ops int, seed uint64) (list []sample) {
	for _, store := range simulated.All() {
		// The other stores are for analyses, which take no hints.
		if _, err := models.Lookup(store.Model); err != nil {
			continue
		}
		// Many calls of these stores time out, which makes a shorter history hard enough.
		shape := simulated.Shape{Seed: seed, Calls: ops / 4, Clients: 4}
		list = append(list, sample{
			name: "simulated " + store.Name() + ": timeouts", correct: true,
			make: func() (*history.Raw, error) { return withPlaces(store.Run(shape)) },
		}, sample{
			name: "simulated " + store.Name() + ": timeouts, violation",
			make: func() (*history.Raw, error) { return withPlaces(store.Run(shape).WithViolation()) },
		})
	}
	return list
}

// withPlaces converts the history of a simulated store, and adds the hint placeHint.
func withPlaces(recorded *simulated.History) (*history.Raw, error) {
	h, err := history.ParseNative(context.Background(), recorded.Store.Name(), recorded.String())
	if err != nil {
		return nil, err
	}
	// Both list the operations in the order of their calls. Those of a script run alone, and have no Arrival.
	executedAt := func(op simulated.Op) int { return max(op.Arrival, op.Call) }
	var times []int // of the operations that took effect
	for _, op := range recorded.Ops {
		if op.Outcome == history.OK || op.Outcome == history.Info && op.Arrival > 0 {
			times = append(times, executedAt(op))
		}
	}
	slices.Sort(times)
	for i, op := range recorded.Ops {
		if op.Outcome == history.OK {
			node, errText, _ := h.Details(i)
			place, _ := slices.BinarySearch(times, executedAt(op))
			h.SetDetails(i, node, errText, []history.Hint{{Name: placeHint, Value: history.Int(int64(place))}})
		}
	}
	return h, nil
}
