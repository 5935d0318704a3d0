package harness

// This file says which faults a store supports, for "pinyon faults" and before a run starts. It describes the store
// and the machine to package faultsupport, which has the rules.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"pinyon/faultnet"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/cluster"
	"pinyon/harness/internal/faultsupport"
	"pinyon/harness/internal/nemesis"
	"pinyon/internal/algo"
)

// ErrVain: none of the faults that were asked for can be seen to work on this
// store, or the workload cannot test the model, so that the run would be vacuous.
var ErrVain = errors.New("the run would test nothing")

// Vain says, before anything starts, whether no fault of the run can be seen to
// work on its store, or its workload cannot test its model. The error is ErrVain
// where that is so, errors.ErrUnsupported where the store or machine cannot take a
// fault, ErrEndless where it needs an end, another where the configuration is wrong, and otherwise nil.
func (c Config) Vain() error {
	plan, err := c.settleAndPlan()
	if err != nil {
		return err
	}
	return cmp.Or(c.checkEndless(), c.testsNothing(), c.vain(plan))
}

// vain is Vain, of a schedule.
func (c *Config) vain(s *faultnet.Schedule) error {
	if why := c.abilities().WhyVain(s); why != "" {
		return fmt.Errorf("%w: %s", ErrVain, why)
	}
	return nil
}

// abilities describes what a run with this configuration can do to its store.
func (c *Config) abilities() faultsupport.Abilities {
	claim := c.Target.Claim()
	attached := !c.location().Traits().OwnsNodes
	_, ownClocks := c.Target.(Clocked)
	commands := map[string]string{}
	for _, f := range c.Commands {
		commands[f.Name] += f.Start + "\n" + f.Stop + "\n" + f.Verify + "\n"
	}
	return faultsupport.Abilities{
		Store:        claim.Name,
		Actions:      algo.Map(claim.Actions, func(a adapter.Action) string { return a.Name }),
		Survives:     claim.Survives,
		Foreign:      attached,
		DirectLinks:  claim.Direct && !c.location().Traits().SeesPackets,
		Apart:        claim.Apart,
		Leaderless:   claim.Leaderless,
		StandIns:     claim.fromClusterFile,
		OwnClocks:    ownClocks,
		CanUpgrade:   len(c.upgrades()) > 0,
		Commands:     commands,
		CheckNetwork: c.checkNetwork,
		CheckClocks:  nemesis.CanPatchClocks,
		CheckDisks:   cluster.CanCutPower,
	}
}

// led refuses a run whose every fault hits the leader where nobody leads: of a
// store from outside this is known once it runs. Asking now also gives later faults
// a last known leader.
func (c *deployment) led(ctx context.Context, s *faultnet.Schedule) error {
	claim := c.target.Claim()
	hasStandIns := claim.fromClusterFile && claim.Leaderless
	if hasStandIns || !slices.ContainsFunc(s.Steps, faultnet.Step.NeedsLeader) {
		return nil
	}
	leader, err := c.Leader(ctx)
	for retries := 3; retries > 0 && err != nil && faultsupport.OnlyLeader(s); retries-- { // the machine may just be slow
		leader, err = c.Leader(ctx)
	}
	if leader == "" && faultsupport.OnlyLeader(s) {
		return errors.Join(fmt.Errorf("%w: every fault targets the leader, but %s reports no leader", ErrVain, claim.Name), err)
	}
	return nil
}

// FaultSupport says whether a store supports a profile or an action.
type FaultSupport struct {
	Name        string `json:"name"`
	Doc         string `json:"doc,omitempty"`
	Action      bool   `json:"action,omitempty"`      // it is one of the store's actions
	Unsupported string `json:"unsupported,omitempty"` // why a run cannot use it; "" if it can
	Swarm       bool   `json:"swarm,omitempty"`       // the profile swarm draws it
}

// FaultSupport lists every profile, and then the actions of c.Target, each with whether a run with this
// configuration can use it on this machine. It starts no node.
func (c Config) FaultSupport() []FaultSupport {
	var list []FaultSupport
	for _, profile := range slices.Concat(faultnet.Profiles(), faultnet.StoreProfiles()) {
		list = append(list, FaultSupport{Name: profile.Name, Doc: profile.Doc})
	}
	for _, action := range c.Target.Claim().Actions {
		if !faultsupport.ChangesMembers(action.Name) {
			list = slices.DeleteFunc(list, func(hidden FaultSupport) bool { return hidden.Name == action.Name })
			list = append(list, FaultSupport{Name: action.Name, Doc: action.Doc, Action: true})
		}
	}
	c.Schedule = nil
	c.Commands = nil
	for i := range list {
		fault := &list[i]
		drawn, err := c.tryFault(fault.Name)
		fault.Swarm = drawn && err == nil
		if err != nil {
			why := strings.TrimPrefix(err.Error(), "faultnet: plan "+fault.Name+": ")
			why = strings.TrimPrefix(why, ErrVain.Error()+": ")
			fault.Unsupported, _, _ = strings.Cut(why, faultsupport.UseAnotherSchedule)
		}
	}
	return list
}

// tryFault plans a run with only this fault. It returns why such a run would be refused, or else whether swarm may
// draw the fault.
func (c Config) tryFault(name string) (drawn bool, err error) {
	c.Faults = name
	plan, err := c.settleAndPlan()
	if err != nil {
		return false, err
	}
	c.Faults = faultnet.Swarm
	return slices.Contains(c.request(c.topology(c.Nodes, c.Clients)).SwarmCandidates(), name), c.vain(plan)
}
