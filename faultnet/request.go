package faultnet

// This file plans a schedule from a list of faults. Each profile or action on the list is planned as if it were
// alone, as are the user's commands. combine.go then merges these parts.

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// ErrUnknownFault is matched by the error for a name that is neither a profile nor an action of the store.
var ErrUnknownFault = errors.New("unknown profile")

// ErrNeedsStore is matched by the error for a profile that needs more than Request.Store declares.
var ErrNeedsStore = errors.New("the store declares no")

// Request says what to plan. Equal requests give equal schedules.
type Request struct {
	Faults   string // names of profiles and of the store's actions; see SplitFaults
	Commands []Step // the user's own faults, as for PlanCommands
	Seed     uint64
	Topology Topology
	Duration time.Duration
	Store    Store
	// OmitFromChaos, if set, reports whether a step of the profile chaos is to be left out. That may leave no steps.
	OmitFromChaos func(Step) bool
}

// SplitFaults returns the names in a list such as "kill,halves" or "kill+halves", each once. It leaves out "none".
func SplitFaults(list string) (names []string) {
	for name := range strings.FieldsFuncSeq(list, func(r rune) bool { return r == ',' || r == '+' }) {
		if name = strings.TrimSpace(name); name != "none" && name != "" {
			names = appendNew(names, name)
		}
	}
	return names
}

// Plan makes the schedule. It is healthy for its first tenth and its last. A fault that would meet another on a node
// or a link waits for that one to end. All faults that may disable a node hit the same minority, whatever the seed:
// the last of the nodes.
func (r Request) Plan() (Schedule, error) {
	s, _, err := r.plan()
	return s, err
}

// Unplanned returns the names of the faults for which a run of this duration has no room.
func (r Request) Unplanned() (names []string) {
	s, parts, err := r.plan()
	if err != nil && !errors.Is(err, errTooShort) {
		return nil // a longer run would not help
	}
	for _, part := range parts {
		if part.name != "" && !part.hadTurn() {
			names = append(names, part.name)
		}
	}
	for _, f := range r.Commands {
		if !slices.ContainsFunc(s.Steps, func(step Step) bool { return step.Kind == Command && step.Name == f.Name }) {
			names = append(names, f.Name)
		}
	}
	return names
}

// plan returns the schedule, and the parts of which it was combined.
func (r Request) plan() (Schedule, []*part, error) {
	names := SplitFaults(r.Faults)
	s := r.header(r.Faults)
	if len(names) == 0 && len(r.Commands) > 0 {
		s, err := r.planCommands()
		return s, nil, err
	}
	if err := r.check(names); err != nil {
		return s, nil, err
	}
	var parts []*part
	for _, name := range names {
		steps, err := r.planFault(name)
		if err != nil && len(names) > 1 {
			err = fmt.Errorf("%s: %w", name, err)
		}
		if err != nil {
			return s, nil, fmt.Errorf("faultnet: plan %s: %w", s.Profile, err)
		}
		parts = append(parts, newPart(name, steps))
	}
	if len(r.Commands) > 0 {
		commands, err := r.planCommands()
		if err != nil {
			return s, nil, err
		}
		s.Profile += "," + commands.Profile
		parts = append(parts, &part{steps: commands.Steps})
	}
	r.protectMajority(parts)
	s.Steps = r.planner(s.Profile).combine(parts)
	return s, parts, nil
}

// header returns a schedule without steps.
func (r Request) header(profile string) Schedule {
	return Schedule{Version: version, Profile: profile, Seed: r.Seed, Topology: r.Topology, Duration: r.Duration}
}

// planner returns a new planner, whose dice depend on the seed and the name.
func (r Request) planner(name string) *planner {
	p := newPlanner(r.header(name), max(0, r.Store.Failover))
	p.store = r.Store
	return p
}

func (r Request) planCommands() (Schedule, error) {
	return PlanCommands(r.Commands, r.Seed, r.Topology, r.Duration, r.Store.Failover)
}

// check rejects unknown names, and a duration or a topology for which nothing can be planned.
func (r Request) check(names []string) error {
	known := slices.Concat(Profiles(), StoreProfiles())
	expected := append(mapped(known, func(p Profile) string { return p.Name }), r.Store.Actions...)
	if len(names) == 0 && !strings.Contains(r.Faults, "none") {
		names = []string{r.Faults}
	}
	for _, name := range names {
		if !slices.Contains(expected, name) {
			return fmt.Errorf("faultnet: plan: %w %q; expected one of %s", ErrUnknownFault, name,
				strings.Join(expected, ", "))
		}
	}
	if r.Duration < shortest {
		return fmt.Errorf("faultnet: plan %s: a run of %v; expected at least %v", r.Faults, r.Duration, shortest)
	}
	if err := r.Topology.check(); err != nil {
		return fmt.Errorf("faultnet: plan %s: %w", r.Faults, err)
	}
	return nil
}

// planFault plans one profile or action by itself.
func (r Request) planFault(name string) ([]Step, error) {
	if isSwarm(name) {
		return r.planSwarm(name)
	}
	chosen := r.Store.profileNamed(name)
	if err := chosen.suits(r.Store, r.Topology); err != nil {
		return nil, err
	}
	p := r.planner(name)
	chosen.plan(p)
	if len(p.steps) == 0 {
		return nil, errors.New("nothing to break; expected more nodes, or a client")
	}
	if name == "chaos" && r.OmitFromChaos != nil {
		p.steps = slices.DeleteFunc(p.steps, r.OmitFromChaos)
	}
	return p.steps, nil
}

// protectMajority aims the replacements at the minority, if a node of it may be disabled. Removing a sound member
// while another member is gone for good would leave no quorum. Swarm may disable a node in any round of a continuous
// run, so for swarm it suffices that the store allows such faults.
func (r Request) protectMajority(parts []*part) {
	atRisk := HasSwarm(r.Faults) && slices.ContainsFunc(r.Store.Kinds, Kind.MayDisable)
	for _, part := range parts {
		atRisk = atRisk || slices.ContainsFunc(part.steps, func(s Step) bool { return s.Kind.MayDisable() })
	}
	if !atRisk {
		return
	}
	p := r.planner("replacements")
	for _, part := range parts {
		for i, step := range part.steps {
			if step.Kind == Replace {
				part.steps[i].Nodes = []string{p.minorityNode()}
			}
		}
	}
}
