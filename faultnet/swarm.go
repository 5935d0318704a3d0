package faultnet

// This file plans the profile swarm, in which each seed draws a few of the other profiles and some of the store's
// actions. Faults hide each other's bugs, so many runs with few faults each find more than runs with all of them
// (Groce et al., "Swarm Testing", ISSTA 2012). swarm_deck.go chooses the faults of a seed.
//
// An action is maintenance that an operator asks of a running store, such as a compaction. The store declares its
// actions by name (Store.Actions), and a step of the kind Action starts one.

import (
	"fmt"
	"slices"

	"pinyon/internal/faultkind"
)

// Swarm is the name of the profile whose faults depend on the seed.
const Swarm = "swarm"

// FirstSwarm is the name of the profile that earlier releases called swarm. It draws each group of faults
// independently. It remains so that their saved seeds and sweeps keep their faults.
const FirstSwarm = "swarm-1"

// HasSwarm reports whether a list of faults, as in Request.Faults, has Swarm or FirstSwarm.
func HasSwarm(faults string) bool { return slices.ContainsFunc(SplitFaults(faults), isSwarm) }

func isSwarm(name string) bool { return name == Swarm || name == FirstSwarm }

// candidate is a profile that swarm may draw.
type candidate struct {
	name    string
	percent int    // the probability that it is drawn, unless another of its group is
	needs   []Kind // the store must allow all of these
	// original says that the candidate existed when the schedules of seeds were pinned. Such a candidate takes a random
	// number even if the store does not allow it. A later one must not, or it would shift the numbers of the others.
	original bool
}

// originalCandidates returns one candidate for each name.
func originalCandidates(percent int, needs []Kind, names ...string) []candidate {
	return mapped(names, func(name string) candidate {
		return candidate{name: name, percent: percent, needs: needs, original: true}
	})
}

// swarmGroups are the candidates. A seed draws at most one from each group, since the profiles of a group compete for
// the same nodes or links, and combine makes a fault wait while another has its node or link.
var swarmGroups = groupCandidates(faultkind.Table)

// groupCandidates returns the groups of candidates, indexed by faultkind.Group. Each group has the profiles that are
// listed here, and then the profiles of the kinds whose definitions name the group.
func groupCandidates(definitions []faultkind.Definition) [][]candidate {
	groups := [][]candidate{
		// These strike during an action, an event that a node logs, a system call on its disk, or while it catches up
		// after a long isolation ("lag"). Faults at random times rarely hit those moments, so this group is the most
		// likely. A store that allows Power has the simulated disk that kill-on-disk needs.
		faultkind.MomentGroup: slices.Concat(
			originalCandidates(28, []Kind{Kill}, "kill-on-action", "kill-on-log"),
			originalCandidates(28, []Kind{Kill, Power}, "kill-on-disk"),
			originalCandidates(28, []Kind{Kill, Drop}, "lag"),
		),
		faultkind.NetworkGroup: slices.Concat(
			originalCandidates(3, []Kind{Drop}, "halves", "isolate-one", "isolate-leader", "majority-ring", "bridge",
				"one-way", "hammer", "hammer-leader"),
			originalCandidates(3, []Kind{Delay}, "flaky", "slow-one"),
			[]candidate{{name: "cut-service", percent: 9, needs: []Kind{Drop}}},
		),
		faultkind.NodeGroup:     originalCandidates(9, []Kind{Kill}, "kill", "kill-all"),
		faultkind.DamageGroup:   nil,
		faultkind.ClockGroup:    originalCandidates(7, []Kind{Clock}, "clock", "leader-clock", "drift"),
		faultkind.OperatorGroup: nil,
	}
	for _, d := range definitions {
		if d.Swarm.Percent > 0 {
			needs := []Kind{Kind(d.Name)}
			c := candidate{name: d.Name, percent: d.Swarm.Percent, needs: needs, original: d.IsOriginal()}
			groups[d.Swarm.Group] = append(groups[d.Swarm.Group], c)
		}
	}
	return groups
}

// maxSwarmProfiles limits the profiles of one seed, so that the store still gets work done.
const maxSwarmProfiles = 3

// allows reports whether swarm may draw a candidate.
func (r Request) allows(c candidate) bool {
	lacksKind := slices.ContainsFunc(c.needs, func(k Kind) bool { return !slices.Contains(r.Store.Kinds, k) })
	isHidden := slices.Contains(r.Store.Actions, c.name)
	return !lacksKind && !isHidden && r.Store.profileNamed(c.name).suits(r.Store, r.Topology) == nil
}

// SwarmCandidates returns the names of the profiles and actions from which swarm draws, for r.Store and r.Topology.
func (r Request) SwarmCandidates() (names []string) {
	for _, c := range append(slices.Concat(swarmGroups...), themeCandidates()...) {
		if r.allows(c) {
			names = appendNew(names, c.name)
		}
	}
	return append(names, r.Store.Actions...)
}

// SwarmFaults returns the names of the profiles and actions that swarm draws for r.Seed. They do not depend on the
// duration. There is at least one, unless there are no candidates. If r.Faults has FirstSwarm, they are that profile's.
func (r Request) SwarmFaults() []string {
	if slices.Contains(SplitFaults(r.Faults), FirstSwarm) {
		return r.drawIndependently()
	}
	if names := r.dealFaults(); len(names) > 0 {
		return names
	}
	return r.drawIndependently()
}

// drawIndependently draws from each group by itself, until it has some profile or action.
func (r Request) drawIndependently() (names []string) {
	if len(r.Store.Actions) == 0 && !slices.ContainsFunc(slices.Concat(swarmGroups...), r.allows) {
		return nil
	}
	p := r.planner("the faults of a swarm")
	for len(names) == 0 {
		for _, group := range swarmGroups {
			var drawn []string
			for _, c := range group {
				if !c.original && !r.allows(c) {
					continue
				}
				if p.dice.below(100) < c.percent && r.allows(c) {
					drawn = append(drawn, c.name)
				}
			}
			if len(drawn) > 0 && len(names) < maxSwarmProfiles {
				names = append(names, oneOf(p.dice, drawn...))
			}
		}
		if p.dice.below(2) == 0 {
			names = append(names, p.someOf(r.Store.Actions)...)
		}
	}
	return names
}

// planSwarm returns the combined steps of the faults that the seed draws. profile is Swarm or FirstSwarm.
func (r Request) planSwarm(profile string) ([]Step, error) {
	r.Faults = profile
	names := r.SwarmFaults()
	if len(names) == 0 {
		return nil, fmt.Errorf("%w fault that swarm can draw", ErrNeedsStore)
	}
	forbidden := func(k Kind) bool { return k != Action && !slices.Contains(r.Store.Kinds, k) }
	whole := r.planner(Swarm)
	// The drawn faults end early, to leave room for the fault that may be added below. share(n) is n percent of the
	// planner's unit of time, which is an eighth of a short run and at most 4 seconds.
	downtime := whole.share(30)
	lastFault := Step{At: whole.end - downtime, For: downtime, Kind: Kill, Nodes: []string{whole.anyNode()}}
	if profile == Swarm && !themeOf(r.Seed).kills && !forbidden(Pause) {
		lastFault.Kind = Pause
	}
	whole.end = lastFault.At - whole.share(10)

	var parts []*part
	for _, name := range names {
		p := r.planner(Swarm + " " + name)
		p.end = whole.end
		// A profile may put one of these kinds of power failure in the place of a triggered kill.
		p.powerKinds = slices.DeleteFunc(kindsWhere(Kind.CutsPower), forbidden)
		r.Store.profileNamed(name).plan(p)
		// Some profiles add faults of a second kind: one that makes a clock wrong may also partition the network.
		// Drop those that the store does not allow.
		steps := slices.DeleteFunc(p.steps, func(s Step) bool { return forbidden(s.Kind) })
		if r.Store.Leaderless {
			p.replaceLeader(steps)
		}
		parts = append(parts, newPart(name, steps))
	}
	steps := whole.combine(parts)
	// A trigger may never fire and an action may change nothing, and then the run would be vacuous. A fault at the end
	// prevents that without disturbing them. If it is a kill, it shows whether they have harmed the node's files.
	if !slices.ContainsFunc(steps, surelyTakesEffect) && !forbidden(lastFault.Kind) {
		steps = append(steps, lastFault)
	}
	return steps, nil
}

// surelyTakesEffect reports whether a step is a fault that takes effect whatever the store does.
func surelyTakesEffect(s Step) bool {
	isPartition := s.Kind == Drop && s.Way == Both && len(s.Links) > 1
	return !s.Triggered() && (isPartition || s.Kind == Kill || s.Kind == Pause || s.Kind == Power)
}

// replaceLeader aims the steps that name the leader at one of the nodes instead.
func (p *planner) replaceLeader(steps []Step) {
	node := p.anyNode()
	for i, step := range steps {
		if step.NeedsLeader() {
			steps[i] = step.Resolve(p.t, node)
		}
	}
}
