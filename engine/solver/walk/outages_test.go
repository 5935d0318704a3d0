package walk_test

// This file tests the cost of outages, in which the calls of all clients time out, and then take effect in a row.

import (
	"testing"

	"pinyon/bench/gen"
	"pinyon/bench/own"
	"pinyon/consistency"
	"pinyon/engine"
	"pinyon/engine/order"
	"pinyon/engine/solver/walk"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/oracles"
)

// The three things that an oracle can say about the hint seq, each stronger than the one before.
const (
	sortsBySeq   = "oracle: seq\nversion: 1\nfields: {seq: int}\norder_by: seq\nties: write_before_read\nreads: exact\n"
	uniqueSeq    = sortsBySeq + "unique: seq\n"
	ownPositions = uniqueSeq + "positions: own\n"
)

// withOutages returns a task for a correct history of the shape, with three outages.
func withOutages(t *testing.T, shape gen.Shape, oracle string) engine.Task {
	shape.Ops, shape.Reads, shape.Outages, shape.Hint = 800, 0.4, 3, "seq"
	c := &boundCase{
		subject: must(own.Bind(must(shape.History()))),
		level:   must(consistency.LookupLevel("linearizable")),
		oracles: []order.Oracle{must(oracles.Load("seq.yaml", []byte(oracle)))},
	}
	rules := c.rules()
	machine := spec.Deterministic(c.subject.Machine(t.Context(), rules.View, false))
	return engine.Task{Rules: rules, Machine: machine, Eager: true, ShowsChanges: true, Focus: -1}
}

func asItIs(*walk.Problem) {}

// Each outage leaves about 20 pending writes. The limit on states is far too low for trying their subsets.
func TestOutagesCostLittle(t *testing.T) {
	effort.Slow(t)
	const maxStates = 5000
	for _, shape := range []gen.Shape{
		{Model: "counter", Values: 5}, {Model: "bank", Keys: 4}, {Model: "own-bank"}, {Model: "own-scans"},
	} {
		for i, oracle := range []string{sortsBySeq, uniqueSeq, ownPositions} {
			for seed := range uint64(3) {
				shape.Clients, shape.Seed = 16, seed
				task := withOutages(t, shape, oracle)
				task.Budget.States = maxStates
				result := engine.Walk(task, asItIs)
				if result.Kind != spec.Consistent {
					t.Errorf("%s, oracle %d, seed %d: %v after %d states", shape.Model, i, seed, result.Kind, result.States)
				}
			}
		}
	}
}
