package harness

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"pinyon/faultnet"
)

// For every subset of six faults, a bug that needs exactly that subset.
func TestShrinkKeepsWhatIsNeeded(t *testing.T) {
	s := faultnet.Schedule{Version: 1, Topology: Topology(6, 6), Duration: 19 * time.Second}
	for i, id := range s.Topology.Nodes {
		s.Steps = append(s.Steps, faultnet.Step{At: time.Duration(1+3*i) * time.Second, For: 2 * time.Second, Kind: faultnet.Pause, Nodes: []string{id}})
	}
	paused := func(s faultnet.Schedule, least time.Duration) (set int) {
		for _, step := range s.Steps {
			if step.For >= least {
				set |= 1 << slices.Index(s.Topology.Nodes, step.Nodes[0])
			}
		}
		return set
	}
	for needed := range 1 << 6 {
		got, err := Shrink(s, func(s faultnet.Schedule) (bool, error) {
			return paused(s, 400*time.Millisecond)&needed == needed, s.Check()
		})
		must(t, err)
		if paused(got.Schedule, 0) != needed || paused(got.Schedule, 501*time.Millisecond) != 0 || got.Violations != 10 {
			t.Fatalf("needed %06b, got %v: %v", needed, got, got.Schedule.Steps)
		}
		if text := fmt.Sprint(got, got.Schedule.Duration); needed == 8 && text != "1 pause of 500ms, 10 of 10 runs 4s" {
			t.Error(text)
		}
	}
}

func TestShrinkWithUnreliableRuns(t *testing.T) {
	s, err := faultnet.Plan("one-way", 7, Topology(3, 3), 8*time.Second)
	must(t, err)
	runs := 0
	got, err := Shrink(s, func(faultnet.Schedule) (bool, error) { runs++; return runs%5 == 0, nil })
	if err != nil || got.String() != "4 partitions, 2 of 10 runs" {
		t.Errorf("a rare violation: %v, %v", got, err)
	}
	runs = 0
	got, err = Shrink(s, func(s faultnet.Schedule) (bool, error) {
		if runs++; runs > 4 {
			return true, context.Canceled
		}
		return len(s.Steps) > 0, nil
	})
	if !errors.Is(err, context.Canceled) || runs != 5 || got.String() != "2 partitions, not measured" {
		t.Errorf("interrupted: %v after %d runs, %v", got, runs, err)
	}
}
