package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"pinyon/faultnet"
	"pinyon/harness/adapter"
	"pinyon/internal/faultkind"
	"pinyon/internal/phrase"
)

// ErrVain: none of the faults that were asked for can be seen to work on this
// store, or the workload cannot test the model, so that the run would be vacuous.
var ErrVain = errors.New("the run would test nothing")

// Vain says, before anything starts, whether no fault of the run can be seen to
// work on its store, or its workload cannot test its model. The error is ErrVain
// where that is so, errors.ErrUnsupported where the store or machine cannot take a
// fault, ErrEndless where it needs an end, another where the configuration is wrong, and otherwise nil.
func (c Config) Vain() error {
	if err := c.defaults(); err != nil {
		return err
	}
	plan, err := c.schedule(Topology(c.Nodes, c.Clients))
	if err != nil {
		return err
	}
	return cmp.Or(c.checkEndless(), c.testsNothing(), vain(c.Target.Claim(), plan))
}

// vain is Vain, of a schedule.
func vain(c Claim, s *faultnet.Schedule) error {
	why := ""
	switch {
	case c.Leaderless && onlyLeader(s) && !c.fromClusterFile:
		why = fmt.Sprintf(
			"every fault targets the leader, but %s has none; to isolate any node, use isolate-one", c.Name)
	case c.Leaderless && onlyLeader(s) && strings.Contains(s.Profile, "leader"):
		// Other profiles aim at the leader only by chance, and any node will do for them; see standInForLeader.
		why = "every fault targets the leader, but the cluster file has no leader command; to isolate any node, " +
			"use isolate-one"
	case c.Apart && onlyPeers(s):
		why = fmt.Sprintf("every fault targets links between nodes, but %s nodes do not communicate; use pause or kill", c.Name)
	default:
		return nil
	}
	return fmt.Errorf("%w: %s", ErrVain, why)
}

// gap is a class of faults that a target cannot take.
type gap struct {
	name, why string
	covers    func(faultnet.Step) bool
}

// useAnotherSchedule begins the advice at the end of a refusal.
const useAnotherSchedule = "; use a schedule without "

// refusal returns the error for a schedule that has a fault of this class.
func (g gap) refusal() error {
	return unsupported{fmt.Errorf("%s%s%s faults", g.why, useAnotherSchedule, g.name)}
}

func (c *Config) gaps() (gaps []gap) {
	t := c.Target
	if _, ok := t.(*Attached); ok {
		return []gap{{"built-in", t.Claim().Name + " was not started by Pinyon", func(s faultnet.Step) bool { return !runsCommand(s) }}}
	}
	if err := canShiftClocks(t); err != nil {
		gaps = append(gaps, gap{name: "clock", why: err.Error(), covers: shiftsClock})
	}
	if t.Claim().Direct && !c.onPrivateNetwork() {
		gaps = append(gaps, gap{"link", t.Claim().Name + ` claims "links": false`, hitsLinks})
	}
	return gaps
}

// needOf returns what the fault of a step needs from the store, the run or the machine.
func needOf(s faultnet.Step) faultkind.Need { return faultkind.Lookup(string(s.Kind)).Needs }

func shiftsClock(s faultnet.Step) bool { return needOf(s) == faultkind.ShiftableClock }
func driftsClock(s faultnet.Step) bool { return s.Drift != 0 }
func hitsLinks(s faultnet.Step) bool   { return len(s.Links) > 0 }

// supports rejects a schedule with a fault that the target or machine cannot take.
func (c *Config) supports(s *faultnet.Schedule) error {
	if err := c.checkNetwork(s); err != nil {
		return unsupported{err}
	}
	for _, g := range c.gaps() {
		if slices.ContainsFunc(s.Steps, g.covers) {
			return g.refusal()
		}
	}
	for _, step := range s.Steps {
		err := c.checkDeclared(step, len(s.Topology.Nodes))
		if f := c.command(step.Name); f != nil && runsCommand(step) {
			err = c.checkVariables(f, s.Topology.Nodes)
		}
		if err != nil {
			return unsupported{err}
		}
	}
	// Even a target that steps its own clocks cannot make them drift.
	if slices.ContainsFunc(s.Steps, driftsClock) && canPatchClocks() != nil {
		return gap{name: "drift", why: "clocks cannot be made to drift: " + canPatchClocks().Error()}.refusal()
	}
	if slices.ContainsFunc(s.Steps, faultnet.Step.NeedsDisk) && canCutPower() != nil {
		return unsupported{canCutPower()}
	}
	return nil
}

// checkDeclared returns an error if a step needs an action that the store does not declare, or a server that the user
// has not named.
func (c *Config) checkDeclared(step faultnet.Step, nodes int) error {
	claim := c.Target.Claim()
	declared := phrase.Each(claim.Actions, func(a adapter.Action) string { return a.Name })
	need := needOf(step)
	var named []string
	if need == faultkind.DeclaredAction {
		named = append(named, step.Name)
	}
	if step.Trigger.On == faultnet.OnAction && step.Trigger.Match != "" {
		named = append(named, step.Trigger.Match)
	}
	for _, name := range named {
		if !slices.Contains(declared, name) {
			return fmt.Errorf("%s has no action %q; it has %s", claim.Name, name,
				cmp.Or(strings.Join(declared, ", "), "none"))
		}
	}
	canReplace := slices.Contains(declared, adapter.RemoveMember) && slices.Contains(declared, adapter.AddMember)
	switch {
	case need == faultkind.DeclaredAction && changesMembers(step.Name):
		return fmt.Errorf("the action %s cannot run alone; use the fault replace", step.Name)
	case need == faultkind.MemberActions && !canReplace:
		return fmt.Errorf("%s does not declare the actions %s and %s", claim.Name, adapter.RemoveMember,
			adapter.AddMember)
	case need == faultkind.MemberActions && nodes < 3:
		return fmt.Errorf("replacing a node needs at least 3 nodes, but the run has %d", nodes)
	case need == faultkind.SecondServer && len(c.upgrades()) == 0:
		return errors.New("an upgrade needs the program to upgrade to; name it with a second --server")
	}
	return nil
}

type unsupported struct{ error }

// Is matches errors.ErrUnsupported.
func (unsupported) Is(target error) bool { return target == errors.ErrUnsupported }

// omitted lists what is left out of the plan: chaos means every fault that the target can take. Wrong clocks can
// break a store that relies on its clocks, so they are included only for fixtures, and if the store claims to
// survive them.
func (c *Config) omitted() []gap {
	if !c.asksFor("chaos") || c.Schedule != nil && c.Schedule.Profile != "chaos" {
		return nil
	}
	gaps := c.gaps()
	claim := c.Target.Claim()
	_, shiftsItself := c.Target.(Clocked)
	alreadyOmitted := slices.ContainsFunc(gaps, func(g gap) bool { return g.covers(faultnet.Step{Kind: faultnet.Clock}) })
	if shiftsItself || alreadyOmitted || slices.Contains(claim.Survives, faultnet.Clock) {
		return gaps
	}
	why := claim.Name + " does not claim to survive them; to test that, use --faults clock"
	return append([]gap{{name: "clock", why: why, covers: shiftsClock}}, gaps...)
}

// led refuses a run whose every fault hits the leader where nobody leads: of a
// store from outside this is known once it runs. Asking now also gives later faults
// a last known leader.
func (c *cluster) led(ctx context.Context, s *faultnet.Schedule) error {
	claim := c.target.Claim()
	hasStandIns := claim.fromClusterFile && claim.Leaderless
	if hasStandIns || !slices.ContainsFunc(s.Steps, faultnet.Step.NeedsLeader) {
		return nil
	}
	leader, err := c.leader(ctx)
	for retries := 3; retries > 0 && err != nil && onlyLeader(s); retries-- { // the machine may just be slow
		leader, err = c.leader(ctx)
	}
	if leader == "" && onlyLeader(s) {
		return errors.Join(fmt.Errorf("%w: every fault targets the leader, but %s reports no leader", ErrVain, c.target.Claim().Name), err)
	}
	return nil
}

// onlyLeader: there are faults, and each is of the leader.
func onlyLeader(s *faultnet.Schedule) bool {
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
