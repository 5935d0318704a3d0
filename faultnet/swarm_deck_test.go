package faultnet

import (
	"slices"
	"testing"
	"time"

	"pinyon/internal/testkit/effort"
)

func isPartition(s Step) bool { return s.Kind == Drop && surelyTakesEffect(s) }

func TestSwarmIsBalancedWhateverTheStoreDeclares(t *testing.T) {
	effort.Slow(t)
	for declared := range 32 {
		store := Store{Kinds: []Kind{Drop, Delay, Stall, Reset, Refuse, Kill, Pause}, Leaderless: declared&1 == 0}
		if declared&2 != 0 {
			store.Actions = richStore.Actions[:2]
		}
		if declared&4 != 0 {
			store.Moments = richStore.Moments
		}
		if declared&8 != 0 {
			store.Kinds = Kinds()
		}
		if declared&16 != 0 {
			store.Failover = 5 * time.Second
		}
		var partitions, pauses, kills int
		for i := range 200 {
			r := request(Swarm, uint64(1+1013*declared+i), []int{3, 5, 2}[declared%3])
			r.Store = store
			r.Duration += Failovers * store.Failover
			s := soundPlan(t, r)
			if has(s, isPartition) {
				partitions++
			}
			if has(s, func(step Step) bool { return step.Kind == Pause }) {
				pauses++
			}
			if has(s, func(step Step) bool { return step.Kind.StopsNode() }) {
				kills++
			}
		}
		if partitions < 60 || pauses < 30 || kills > 140 || kills < 80 {
			t.Errorf("of 200 seeds, %d partition, %d pause and %d kill: %+v", partitions, pauses, kills, store)
		}
	}
}

func TestSwarmDrawsEachOfItsCandidates(t *testing.T) {
	r := request("cut-service", 0, 3)
	missing := r.SwarmCandidates()
	for r.Seed = range 2000 {
		drawn := r.SwarmFaults()
		missing = slices.DeleteFunc(missing, func(name string) bool { return slices.Contains(drawn, name) })
	}
	if len(missing) > 0 {
		t.Errorf("never drawn: %v", missing)
	}
}
