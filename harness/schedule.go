package harness

// This file chooses the schedule of a run's faults, and a duration that is long enough for it.

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"pinyon/faultnet"
	"pinyon/harness/internal/faultsupport"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// FitDuration lengthens a default duration, so that it holds the whole of c.Schedule, or
// several faults that outlast the failover of c.Target, and a turn for each of c.Faults and c.Commands.
func (c Config) FitDuration(d time.Duration) time.Duration {
	switch {
	case c.Schedule != nil:
		return max(d, c.Schedule.Duration)
	case len(c.Commands) == 0 && len(faultnet.SplitFaults(c.Faults)) == 0:
		return d
	}
	claim := c.Target.Claim()
	d += faultnet.Failovers * claim.Failover
	if len(c.Commands) == 0 && len(faultnet.SplitFaults(c.Faults)) == 1 {
		return d // a fault that is alone always gets a turn
	}
	nodes := max(1, cmp.Or(c.Nodes, claim.Nodes, 3))
	request := c.request(c.topology(nodes, max(nodes, cmp.Or(c.Clients, 2*nodes))))
	request.Duration = d
	for request.Duration < 24*time.Hour && len(request.Unplanned()) > 0 {
		request.Duration = (request.Duration + request.Duration/8 + time.Second).Truncate(time.Second)
	}
	return request.Duration
}

// PlannedSchedule returns the schedule that Record would use and save as schedule.jsonl. It starts no node.
func (c Config) PlannedSchedule() (*faultnet.Schedule, error) { return c.settleAndPlan() }

// settleAndPlan fills in the settings that were left open, and returns the schedule for them.
func (c *Config) settleAndPlan() (*faultnet.Schedule, error) {
	if err := c.defaults(); err != nil {
		return nil, err
	}
	return c.schedule(c.topology(c.Nodes, c.Clients))
}

// request returns what the planner needs to plan the run's faults.
func (c *Config) request(t faultnet.Topology) faultnet.Request {
	claim := c.Target.Claim()
	request := faultnet.Request{
		Faults: c.Faults,
		Commands: algo.Map(c.Commands, func(f FaultCommand) faultnet.Step {
			return faultnet.Step{Name: f.Name, For: f.For}
		}),
		Seed:     c.Seed,
		Topology: t,
		Duration: c.Duration,
		Store: faultnet.Store{
			Failover:   claim.Failover,
			Moments:    claim.Moments,
			Files:      claim.Files,
			Leaderless: claim.Leaderless,
		},
	}
	for _, action := range claim.Actions {
		if !faultsupport.ChangesMembers(action.Name) {
			request.Store.Actions = append(request.Store.Actions, action.Name)
		}
	}
	if IsSwarm(c.Faults) { // only swarm needs them, and finding them may take a trial mount
		request.Store.Kinds = c.abilities().SwarmKinds()
	}
	omitted := c.omitted()
	request.OmitFromChaos = func(s faultnet.Step) bool {
		return slices.ContainsFunc(omitted, func(g faultsupport.Gap) bool { return g.Covers(s) })
	}
	return request
}

// omitted lists the classes of faults that are left out of the plan, if the profile chaos is part of it.
func (c *Config) omitted() []faultsupport.Gap {
	asked := slices.Contains(faultnet.SplitFaults(c.Faults), "chaos")
	if !asked || c.Schedule != nil && c.Schedule.Profile != "chaos" {
		return nil
	}
	return c.abilities().OmittedFromChaos()
}

// schedule is the one to replay, which must be of this topology, or a new one.
func (c *Config) schedule(t faultnet.Topology) (*faultnet.Schedule, error) {
	if c.Schedule == nil {
		return c.planSchedule(t)
	}
	if planned, actual := describeServices(c.Schedule.Topology), describeServices(t); planned != actual {
		return nil, fmt.Errorf("the schedule is for %s, but the run has %s", planned, actual)
	}
	if fmt.Sprint(c.Schedule.Topology) != fmt.Sprint(t) {
		return nil, fmt.Errorf("the schedule is for %d nodes and %d clients, the run has %d and %d",
			len(c.Schedule.Topology.Nodes), len(c.Schedule.Topology.Clients), len(t.Nodes), len(t.Clients))
	}
	return c.Schedule, c.abilities().Check(c.Schedule)
}

// describeServices words the services of a topology, as in "the service etcd (1 node, no faults)".
func describeServices(t faultnet.Topology) string {
	if len(t.Services) == 0 {
		return "no services"
	}
	return phrase.And(phrase.Each(t.Services, func(s faultnet.Service) string {
		details := phrase.Count(len(s.Nodes), "node")
		if s.Spared {
			details += ", no faults"
		}
		if slices.Equal(s.Nodes, t.Dialed()) {
			details += ", with the clients connecting through it"
		}
		return fmt.Sprintf("the service %s (%s)", s.Name, details)
	}))
}

// planSchedule returns a new schedule of c.Faults and c.Commands.
func (c *Config) planSchedule(t faultnet.Topology) (*faultnet.Schedule, error) {
	s, err := c.request(t).Plan()
	able := c.abilities()
	switch omitted := c.omitted(); {
	case err != nil && able.Foreign && len(faultnet.SplitFaults(c.Faults)) > 0 && !errors.Is(err, faultnet.ErrUnknownFault):
		return nil, able.Gaps()[0].Refusal() // more nodes or actions would not help
	case err != nil:
		return nil, err
	case len(s.Steps) == 0 && len(omitted) > 0:
		return nil, fmt.Errorf("%w: %s, and this seed plans no other faults", ErrVain, omitted[len(omitted)-1].Why)
	}
	able.AimWithoutLeader(&s)
	return &s, able.Check(&s)
}

// mayNeedDisks reports whether a later round of a continuous run may need simulated disks, which can be mounted only
// before the nodes start. The first round may lack such a fault, because swarm did not draw it or it got no turn.
func (c *Config) mayNeedDisks(t faultnet.Topology) bool {
	if c.Endless == nil || c.Schedule != nil {
		return false
	}
	request := c.request(t)
	request.Commands = nil
	for _, name := range faultnet.SplitFaults(c.Faults) {
		request.Faults = name
		alone, _ := request.Plan() // the whole list has been planned without an error
		if slices.ContainsFunc(alone.Steps, faultnet.Step.NeedsDisk) {
			return true
		}
	}
	return slices.ContainsFunc(request.Store.Kinds, faultnet.Kind.NeedsDisk)
}

// shortfalls say what a plan lacks.
func (c *Config) shortfalls(plan *faultnet.Schedule) []string {
	list := phrase.Each(c.omitted(), func(g faultsupport.Gap) string {
		return fmt.Sprintf("chaos ran without %s faults: %s", g.Name, g.Why)
	})
	claim := c.Target.Claim()
	if c.Schedule == nil && len(plan.Steps) > 0 && c.Duration < 2*claim.Failover {
		list = append(list, fmt.Sprintf(
			"%s needs %v to fail over, so a run of %v is too short to test faults well; the default duration is %v",
			claim.Name, claim.Failover, c.Duration, c.FitDuration(defaultDuration)))
	}
	list = slices.Concat(list, claim.notInherited, c.moveNotices(), c.expiryWarnings(plan))
	cutsPower := func(step faultnet.Step) bool { return step.Kind.CutsPower() }
	if c.StrictFsync && !slices.ContainsFunc(plan.Steps, cutsPower) && !c.mayNeedDisks(plan.Topology) {
		list = append(list, "--strict-fsync had no effect, because the run has no power failure; add --faults power")
	}
	return list
}

// warnAboutOmittedFaults says which of the faults that were asked for are not in the plan.
func (c *Config) warnAboutOmittedFaults(plan *faultnet.Schedule, sum *Summary) {
	if c.Endless != nil {
		return
	}
	// A schedule, such as a shrunk one, is itself what was asked for.
	omitted := remark.FaultOmitted.ExcusedIf(c.Schedule != nil || c.isSwarm())
	for _, name := range c.faultsWithoutTurn(plan) {
		omitted.Warn(&sum.warnings, "the run is too short to include the fault "+name, "use a longer --duration")
	}
}

// faultsWithoutTurn returns the names of the faults that were asked for, but are not in the plan.
func (c *Config) faultsWithoutTurn(plan *faultnet.Schedule) (names []string) {
	if c.Schedule == nil {
		return c.request(plan.Topology).Unplanned()
	}
	for _, f := range c.Commands {
		isTurn := func(s faultnet.Step) bool { return s.Kind == faultnet.Command && s.Name == f.Name }
		if !slices.ContainsFunc(plan.Steps, isTurn) {
			names = append(names, f.Name)
		}
	}
	return names
}
