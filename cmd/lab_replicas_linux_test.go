package cmd

import (
	"testing"

	"pinyon/cmd/internal/cli"
	"pinyon/internal/testkit/effort"
)

// toyState returns the state that a node of the toy store tells under its traits.
func toyState(config toyConfig, node string) string {
	switch {
	case node == "n2" && config.is("diverged"):
		return "9 bad"
	case node == "n2" && config.is("stuck"):
		return "4 old"
	}
	return "9 good"
}

func TestBrokenReplicaFailsEveryKindOfRun(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	for trait, want := range map[string]struct{ verdict, text, title string }{
		"diverged": {"violation", "replicas diverged: .* bad on n2", "Replicas diverged"},
		"stuck":    {"unavailable", "node n2 is stuck at position 4", "A replica is stuck"},
	} {
		t.Run(trait, func(t *testing.T) {
			t.Parallel()
			flags := " --nodes 2 --faults none --recover-within 100ms --option is=replicated," + trait
			line := want.verdict + ".*" + want.text
			r := toy(t, "run --ops 20"+flags).want(cli.ExitViolation, line)
			r.pinyon("report", "runs/latest").want(cli.ExitViolation, line)
			r.file("verdict.json").want(0, `"`+trait+`":`, "!samples")
			r.file("timeline.log").want(0, `^ +-\d+\.\d{3} n2 +-- n2 starts$`, `^ +0\.000 load +begins$`)
			r.file("report.html").want(0, "<title>"+want.title, `id="positions"`, "-- n2 starts")
			toy(t, "sweep --seeds 1 --duration 300ms"+flags).want(cli.ExitViolation, line)
			toy(t, "run --duration 0"+flags).want(cli.ExitViolation, line)
		})
	}
}

func TestStuckReplicaIsShrunk(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	toy(t, "run --ops 4 --shrink --nodes 2 --faults none --recover-within 1ms --option is=replicated,stuck").
		want(cli.ExitViolation, "shrink run 1: .* unavailable a replica is stuck", "^shrunk to")
}
