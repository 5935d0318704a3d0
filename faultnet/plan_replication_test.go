package faultnet

import (
	"slices"
	"testing"
	"time"
)

// leadersUnder plays a schedule against an idealized store, and returns its leaders in order. A leader that reaches a
// majority writes to the nodes that it reaches. Otherwise the first node wins for which a majority would vote, because
// they reach it and their logs are no newer.
func leadersUnder(s Schedule, leader string) []string {
	nodes := s.Topology.Nodes
	leaders := []string{leader}
	lastWrite := map[string]time.Duration{}
	cutUntil := map[Link]time.Duration{}
	for now := time.Duration(0); now < s.Duration; now += 50 * ms {
		for len(s.Steps) > 0 && s.Steps[0].At <= now {
			for _, l := range s.Steps[0].Resolve(s.Topology, leader).Links {
				cutUntil[l] = s.Steps[0].End()
			}
			s.Steps = s.Steps[1:]
		}
		for _, candidate := range append([]string{leader}, nodes...) {
			voters := slices.DeleteFunc(slices.Clone(nodes), func(voter string) bool {
				return cutUntil[Link{candidate, voter}] > now || lastWrite[voter] > lastWrite[candidate]
			})
			if 2*len(voters) > len(nodes) {
				leader = candidate
				for _, voter := range voters {
					lastWrite[voter] = now
				}
				break
			}
		}
		leaders = append(leaders, leader)
	}
	return slices.Compact(leaders)
}

func TestLeadershipReturnsToTheNodeThatWasCutOff(t *testing.T) {
	for _, profile := range []string{"strand-leader", "return-leader"} {
		for seed := range uint64(12) {
			s := soundPlan(t, request(profile, seed, 3+int(seed%3)))
			for _, first := range s.Topology.Nodes {
				leaders := leadersUnder(s, first)
				if n := len(leaders); n < 3 || leaders[n-1] != leaders[n-3] {
					t.Errorf("%s, seed %d: the leaders are %v", profile, seed, leaders)
				}
			}
		}
	}
}

func TestOnlyTheMajorityActsWhileTheLeaderIsStranded(t *testing.T) {
	for seed := range uint64(12) {
		s := soundPlan(t, request("strand-leader", seed, 3))
		cut := s.Steps[slices.IndexFunc(s.Steps, isPartition)]
		var actors []string
		for _, step := range s.Steps {
			if step.Kind == Action && cut.At < step.At && step.At < cut.End() {
				actors = appendNew(actors, step.Nodes[0])
			}
		}
		if len(actors) != 2 || slices.Contains(actors, cut.Links[0].To) {
			t.Errorf("seed %d: %v act during %+v", seed, actors, cut)
		}
	}
}
