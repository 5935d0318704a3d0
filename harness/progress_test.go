package harness

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/faultnet"
	"pinyon/internal/testkit/effort"
	"pinyon/kvstores"
)

// Whichever minority of the nodes of a store with hints is killed in mid-run, the
// others acknowledge reads and writes before it is back, and the store keeps what
// it claims: of three nodes each one.
//
// A thorough run adds five nodes, and kills each pair of them.
func TestMinoritiesMayDie(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	clusters := [][][]string{{{"n1"}, {"n2"}, {"n3"}}}
	if effort.Thorough() {
		var pairs [][]string
		for i := range 5 {
			for j := range i {
				pairs = append(pairs, []string{fmt.Sprint("n", j+1), fmt.Sprint("n", i+1)})
			}
		}
		clusters = append(clusters, pairs)
	}
	for _, s := range kvstores.Stores() {
		if s.Oracle == "" && s.ClaimFor == nil || s.Wrong != "" || s.Name == "kvtxn" { // it needs its first node
			continue
		}
		t.Run(s.Name, func(t *testing.T) {
			t.Parallel()
			survives(t, s.Name, clusters...)
		})
	}
}

// survives runs a cluster for each list of minorities, all at once, since they
// mostly wait. On a busy machine, those that stall run again, slowly and one by
// one. A store that cannot make progress stalls at any pace, and a violation is
// never retried.
func survives(t *testing.T, store string, lists ...[][]string) {
	stalls := make([][]string, len(lists))
	attempt := func(i int, slow time.Duration) {
		nodes := 2*len(lists[i][0]) + 1
		t.Run(fmt.Sprint(nodes), func(t *testing.T) { stalls[i] = killed(t, store, nodes, lists[i], slow) })
	}
	var all sync.WaitGroup
	for i := range lists {
		all.Go(func() { attempt(i, 1) })
	}
	all.Wait()
	for i := range lists {
		if stalls[i] != nil {
			attempt(i, 4)
		}
		if stalls[i] != nil {
			t.Error(strings.Join(stalls[i], "\n"))
		}
	}
}

// killed kills one minority after the other, with all times multiplied by slow,
// and returns the faults during which no progress was seen.
func killed(t *testing.T, store string, nodes int, minorities [][]string, slow time.Duration) (stalls []string) {
	down, up := slow*1500*time.Millisecond, slow*700*time.Millisecond
	schedule := &faultnet.Schedule{Version: 1, Profile: "minorities", Seed: 1, Topology: Topology(nodes, 2*nodes)}
	for _, list := range minorities {
		schedule.Duration += up
		schedule.Steps = append(schedule.Steps, faultnet.Step{At: schedule.Duration, For: down, Kind: faultnet.Kill, Nodes: list})
		schedule.Duration += down
	}
	schedule.Duration += up
	sum, err := try(t, Config{Target: fixtureOf(t, store, ""), Nodes: nodes, Clients: 2 * nodes, Duration: schedule.Duration, Rate: 100 / float64(slow), Seed: 1, Schedule: schedule})
	if sum == nil { // it did not start in time
		return []string{err.Error()}
	}
	must(t, err)
	h := loaded(t, sum.History)
	if len(sum.Evidence) != len(minorities) {
		t.Fatalf("%d faults, want %d", len(sum.Evidence), len(minorities))
	}
	for _, e := range sum.Evidence {
		if !e.Applied || e.To-e.From < int64(down)/2 {
			stalls = append(stalls, fmt.Sprintf("killing %s: %+v", e.Hits, e))
			continue
		}
		count := map[string]int{}
		for _, op := range h.Records().Ops {
			if op.Outcome == history.OK && !slices.Contains(e.Step.Nodes, op.Node) && op.Invoke >= e.From && op.Return <= e.To {
				count[op.F]++
			}
		}
		read, write := count["get"], count["put"]+count["append"]
		if t.Logf("%s dead: %v acknowledged by the others", e.Hits, count); min(read, write) == 0 {
			stalls = append(stalls, fmt.Sprintf("while %s were dead: %d reads and %d writes acknowledged by the others", e.Hits, read, write))
		}
	}
	verdict, err := checkFile(t, sum.History)
	if err != nil || verdict.Kind != spec.Consistent && (verdict.Kind != spec.Vacuous || stalls == nil) {
		t.Errorf("%v %v", verdict, err)
	}
	return stalls
}
