package faultsupport

import (
	"slices"

	"pinyon/faultnet"
	"pinyon/harness/adapter"
	"pinyon/internal/faultkind"
)

// Abilities describes what can be done to one store in one run.
type Abilities struct {
	Store    string          // its name, for messages
	Actions  []string        // the names of the actions that it declares
	Survives []faultnet.Kind // the kinds of fault that it has opted into

	Foreign     bool // Pinyon did not start the nodes, so only the user's own commands may touch them
	DirectLinks bool // the nodes reach each other without passing through links that Pinyon controls
	Apart       bool // the nodes do not communicate
	Leaderless  bool // the store names no leader
	StandIns    bool // if it names none, its nodes take turns as the target of faults that are aimed at the leader
	OwnClocks   bool // the store shifts its own clocks when it is asked to
	CanUpgrade  bool // the user has named a server program to upgrade to

	// Commands has the user's own faults: for each name, the text of all its commands.
	Commands map[string]string

	// These return why the run's network cannot carry out a schedule, why this machine cannot change the clock of a
	// process, and why it cannot simulate disks. They are called only when needed, since the answer may take a trial.
	CheckNetwork func(*faultnet.Schedule) error
	CheckClocks  func() error
	CheckDisks   func() error
}

// ChangesMembers reports whether an action is one of the two that only a replacement performs.
func ChangesMembers(action string) bool {
	return action == adapter.RemoveMember || action == adapter.AddMember
}

// SwarmKinds returns the kinds of fault that swarm may draw: those that every store is expected to survive or that
// this store promises to, if they can be applied to it on this machine.
func (a Abilities) SwarmKinds() (kinds []faultnet.Kind) {
	threeNodes := faultnet.Topology{Nodes: []string{"n1", "n2", "n3"}}
	for _, kind := range faultnet.Kinds() {
		probe := faultnet.Step{Kind: kind}
		promised := faultkind.Lookup(string(kind)).Expected || slices.Contains(a.Survives, kind)
		if kind.OnLinks() {
			probe.Links = []faultnet.Link{{From: faultnet.Every, To: faultnet.Every}}
			promised = promised && !a.Apart
		}
		trial := faultnet.Schedule{Topology: threeNodes, Steps: []faultnet.Step{probe}}
		if promised && a.Check(&trial) == nil {
			kinds = append(kinds, kind)
		}
	}
	return kinds
}

// OmittedFromChaos lists what the profile chaos leaves out, since it means every fault that the store can take. Wrong
// clocks can break a store that relies on its clocks, so they are included only for a store that shifts its own, or
// claims to survive them.
func (a Abilities) OmittedFromChaos() []Gap {
	gaps := a.Gaps()
	shift := faultnet.Step{Kind: faultnet.Clock}
	alreadyOmitted := slices.ContainsFunc(gaps, func(g Gap) bool { return g.Covers(shift) })
	if a.OwnClocks || alreadyOmitted || slices.Contains(a.Survives, faultnet.Clock) {
		return gaps
	}
	why := a.Store + " does not claim to survive them; to test that, use --faults clock"
	return append([]Gap{{Name: "clock", Why: why, Covers: shiftsClock}}, gaps...)
}
