package shrink

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"pinyon/faultnet"
	"pinyon/harness/internal/harnesstest"
)

// topology has n nodes, each with one client.
func topology(n int) (t faultnet.Topology) {
	for i := range n {
		t.Nodes = append(t.Nodes, fmt.Sprint("n", i+1))
		t.Clients = append(t.Clients, faultnet.Client{Name: fmt.Sprint("c", i+1), Node: t.Nodes[i]})
	}
	return t
}

func inWords(r Result) string {
	return fmt.Sprintf("%s, %d of %d runs", Describe(r.Schedule), r.Violations, r.Runs)
}

// For every subset of six faults, a bug that needs exactly that subset.
func TestShrinkKeepsWhatIsNeeded(t *testing.T) {
	s := faultnet.Schedule{Version: 1, Topology: topology(6), Duration: 19 * time.Second}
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
		got, err := Schedule(s, func(s faultnet.Schedule) (bool, error) {
			return paused(s, 400*time.Millisecond)&needed == needed, s.Check()
		})
		harnesstest.Must(t, err)
		if paused(got.Schedule, 0) != needed || paused(got.Schedule, 501*time.Millisecond) != 0 || got.Violations != 10 {
			t.Fatalf("needed %06b, got %v: %v", needed, got, got.Schedule.Steps)
		}
		if text := fmt.Sprint(inWords(got), " ", got.Schedule.Duration); needed == 8 && text != "1 pause of 500ms, 10 of 10 runs 4s" {
			t.Error(text)
		}
	}
}

func TestShrinkWithUnreliableRuns(t *testing.T) {
	s, err := faultnet.Plan("one-way", 7, topology(3), 8*time.Second)
	harnesstest.Must(t, err)
	runs := 0
	got, err := Schedule(s, func(faultnet.Schedule) (bool, error) { runs++; return runs%5 == 0, nil })
	if err != nil || inWords(got) != "4 partitions, 2 of 10 runs" {
		t.Errorf("a rare violation: %v, %v", got, err)
	}
	runs = 0
	got, err = Schedule(s, func(s faultnet.Schedule) (bool, error) {
		if runs++; runs > 4 {
			return true, context.Canceled
		}
		return len(s.Steps) > 0, nil
	})
	if !errors.Is(err, context.Canceled) || runs != 5 || inWords(got) != "2 partitions, 0 of 0 runs" {
		t.Errorf("interrupted: %v after %d runs, %v", got, runs, err)
	}
}
