package pipeline_test

// This test checks recordings of real systems. docs/internals/pine-paper.md says how they were made.

import (
	"context"
	"testing"

	"pinyon"
	"pinyon/internal/testkit/effort"
)

func TestRecordingsOfRealSystems(t *testing.T) {
	effort.Slow(t)
	const (
		bench = "../../cmd/internal/hintbench/recordings/"
		real  = "../../oracles/testdata/real/"
		pass  = pinyon.Consistent
		fail  = pinyon.Violation
	)
	for _, c := range []struct {
		file, oracle  string
		with, without pinyon.Kind
	}{
		{bench + "epaxos", "epaxos", pass, pass},
		{bench + "revisited", "epaxos-revisited", pass, pass},
		{bench + "holipaxos", "holipaxos", pass, pass},
		{bench + "gryff", "gryff", pass, pass},
		{real + "epaxos-five-keys", "epaxos", pass, pass},
		{real + "revisited-batches", "epaxos-revisited", pass, pass},
		{real + "epaxos-equal-seq", "epaxos", fail, pass},
		{real + "epaxos-batch-dependencies", "epaxos", fail, pass},
		{real + "revisited-equal-seq", "epaxos-revisited", fail, pass},
		{real + "revisited-stack", "epaxos-revisited", fail, pass},
		{real + "revisited-blind-writes", "epaxos-revisited", fail, fail},
		{real + "holipaxos-resent", "holipaxos", fail, pass},
		{real + "gryff-cas", "gryff", fail, fail},
	} {
		for oracle, want := range map[string]pinyon.Kind{c.oracle: c.with, "none": c.without} {
			options := pinyon.Options{Oracles: []string{oracle}}
			result, err := pinyon.CheckFile(context.Background(), c.file+".jsonl.gz", options)
			if err != nil {
				t.Fatal(err)
			}
			if result.Kind != want {
				t.Errorf("%s with oracle %s: %v, want %v", c.file, oracle, result.Kind, want)
			}
		}
	}
}
