package faultsupport

// This file finds the schedules that can be carried out, but none of whose faults can be seen to work.

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/faultnet"
)

// WhyVain says why no fault of a schedule can have an effect on the store, or returns "".
func (a Abilities) WhyVain(s *faultnet.Schedule) string {
	switch {
	case a.Leaderless && OnlyLeader(s) && !a.StandIns:
		return fmt.Sprintf(
			"every fault targets the leader, but %s has none; to isolate any node, use isolate-one", a.Store)
	case a.Leaderless && OnlyLeader(s) && strings.Contains(s.Profile, "leader"):
		// Other profiles aim at the leader only by chance, and any node will do for them.
		return "every fault targets the leader, but the cluster file has no leader command; to isolate any node, " +
			"use isolate-one"
	case a.Apart && onlyPeers(s):
		return fmt.Sprintf(
			"every fault targets links between nodes, but %s nodes do not communicate; use pause or kill", a.Store)
	}
	return ""
}

// AimWithoutLeader aims a new schedule at the first node, if the store has no leader and the seed has aimed every
// fault at the leader by chance. Otherwise a profile would work with some seeds, and be refused with others.
func (a Abilities) AimWithoutLeader(s *faultnet.Schedule) {
	if !a.Leaderless || a.StandIns || !OnlyLeader(s) || strings.Contains(s.Profile, "leader") {
		return
	}
	node := s.Topology.Nodes[0]
	for i, step := range s.Steps {
		s.Steps[i] = step.Resolve(s.Topology, node)
	}
}

// OnlyLeader reports whether there are faults, and each is aimed at the leader.
func OnlyLeader(s *faultnet.Schedule) bool {
	return len(s.Steps) > 0 && !slices.ContainsFunc(s.Steps, func(step faultnet.Step) bool { return !step.NeedsLeader() })
}

// onlyPeers: there are faults, and each is of links between nodes.
func onlyPeers(s *faultnet.Schedule) bool {
	other := func(l faultnet.Link) bool {
		return slices.ContainsFunc(s.Topology.Clients, func(c faultnet.Client) bool { return c.Name == l.From })
	}
	return len(s.Steps) > 0 && !slices.ContainsFunc(s.Steps, func(step faultnet.Step) bool {
		return len(step.Links) == 0 || slices.ContainsFunc(step.Links, other)
	})
}
