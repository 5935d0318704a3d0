package harness

import (
	"slices"
	"testing"
	"time"

	"pinyon/engine/spec"
	"pinyon/faultnet"
	"pinyon/internal/testkit/effort"
)

func TestOnlyAFullDiskExposesItsBug(t *testing.T) {
	effort.Slow(t)
	for _, c := range []struct {
		bug  string
		kind faultnet.Kind
		want spec.Kind
	}{
		{bug: "ignore-full-disk", kind: "disk-full", want: spec.Violation},
		{bug: "ignore-full-disk", kind: faultnet.WriteError, want: spec.Consistent},
		{bug: "", kind: "disk-full", want: spec.Consistent},
	} {
		t.Run(c.bug+" under "+string(c.kind), func(t *testing.T) {
			needPower(t)
			// The fault begins at once, while the log is still empty. If a write comes first, no call fails until the
			// log has filled its first block, which may take a longer run.
			for length := 400 * time.Millisecond; length < 30*time.Second; length *= 2 {
				plan, err := faultnet.Plan("none", 1, Topology(1, 4), length)
				must(t, err)
				plan.Steps = []faultnet.Step{{For: length * 3 / 4, Kind: c.kind, Nodes: []string{"n1"}}}
				sum := recorded(t, Config{
					Target:   fixtureOf(t, "kvlsm", c.bug),
					Nodes:    1,
					Clients:  4,
					Rate:     400,
					Duration: length,
					Schedule: &plan,
				})
				if !slices.ContainsFunc(sum.Faults, func(f FaultCount) bool { return f.Verified > 0 }) {
					continue
				}
				verdict, err := checkFile(t, sum.History)
				must(t, err)
				if verdict.Kind == c.want {
					return
				}
				if c.want != spec.Violation { // a short run can miss the bug, if later writes hide the lost ones
					t.Fatalf("got %v, want %v", verdict.Kind, c.want)
				}
			}
			t.Errorf("no run had both a failed call and the verdict %v", c.want)
		})
	}
}
