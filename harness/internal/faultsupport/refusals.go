package faultsupport

// This file refuses the schedules that a run cannot carry out.

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"pinyon/faultnet"
	"pinyon/harness/adapter"
	"pinyon/internal/faultkind"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/phrase"
)

// Gap is a class of faults that a target cannot take.
type Gap struct {
	Name, Why string
	Covers    func(faultnet.Step) bool
}

// UseAnotherSchedule begins the advice at the end of a refusal.
const UseAnotherSchedule = "; use a schedule without "

// Refusal returns the error for a schedule that has a fault of this class.
func (g Gap) Refusal() error {
	return Unsupported(fmt.Errorf("%s%s%s faults", g.Why, UseAnotherSchedule, g.Name))
}

// Gaps lists the classes of faults that the store cannot take.
func (a Abilities) Gaps() (gaps []Gap) {
	if a.Foreign {
		return []Gap{{Name: "built-in", Why: a.Store + " was not started by Pinyon", Covers: isBuiltIn}}
	}
	if !a.OwnClocks && a.CheckClocks() != nil {
		why := fmt.Sprintf("the clocks of %s cannot be shifted: %v", a.Store, a.CheckClocks())
		gaps = append(gaps, Gap{Name: "clock", Why: why, Covers: shiftsClock})
	}
	if a.DirectLinks {
		gaps = append(gaps, Gap{Name: "link", Why: a.Store + ` claims "links": false`, Covers: hitsLinks})
	}
	return gaps
}

// needOf returns what the fault of a step needs from the store, the run or the machine.
func needOf(s faultnet.Step) faultkind.Need { return faultkind.Lookup(string(s.Kind)).Needs }

func shiftsClock(s faultnet.Step) bool { return needOf(s) == faultkind.ShiftableClock }
func driftsClock(s faultnet.Step) bool { return s.Drift != 0 }
func isBuiltIn(s faultnet.Step) bool   { return s.Kind != faultnet.Command }

func hitsLinks(s faultnet.Step) bool {
	return needOf(s) == faultkind.ControlledLinks || needOf(s) == faultkind.VisiblePackets
}

// Check rejects a schedule with a fault that the store or the machine cannot take. The error matches
// errors.ErrUnsupported.
func (a Abilities) Check(s *faultnet.Schedule) error {
	for _, step := range s.Steps {
		if _, known := a.Commands[step.Name]; step.Kind == faultnet.Command && !known {
			return Unsupported(fmt.Errorf("the fault %q needs its commands; name their file with --faults", step.Name))
		}
	}
	if err := a.CheckNetwork(s); err != nil {
		return Unsupported(err)
	}
	for _, g := range a.Gaps() {
		if slices.ContainsFunc(s.Steps, g.Covers) {
			return g.Refusal()
		}
	}
	for _, step := range s.Steps {
		err := a.checkDeclared(step, len(s.Topology.Nodes))
		if step.Kind == faultnet.Command {
			err = a.checkVariables(step.Name, s.Topology.Nodes)
		}
		if err != nil {
			return Unsupported(err)
		}
	}
	// Even a target that steps its own clocks cannot make them drift.
	if slices.ContainsFunc(s.Steps, driftsClock) && a.CheckClocks() != nil {
		return Gap{Name: "drift", Why: "clocks cannot be made to drift: " + a.CheckClocks().Error()}.Refusal()
	}
	if slices.ContainsFunc(s.Steps, faultnet.Step.NeedsDisk) && a.CheckDisks() != nil {
		return Unsupported(a.CheckDisks())
	}
	return nil
}

// checkDeclared returns an error if a step needs an action that the store does not declare, or a server that the user
// has not named.
func (a Abilities) checkDeclared(step faultnet.Step, nodes int) error {
	need := needOf(step)
	var named []string
	if need == faultkind.DeclaredAction {
		named = append(named, step.Name)
	}
	if step.Trigger.On == faultnet.OnAction && step.Trigger.Match != "" {
		named = append(named, step.Trigger.Match)
	}
	for _, name := range named {
		if !slices.Contains(a.Actions, name) {
			return fmt.Errorf("%s has no action %q; it has %s", a.Store, name,
				cmp.Or(strings.Join(a.Actions, ", "), "none"))
		}
	}
	canReplace := slices.Contains(a.Actions, adapter.RemoveMember) && slices.Contains(a.Actions, adapter.AddMember)
	switch {
	case need == faultkind.DeclaredAction && ChangesMembers(step.Name):
		return fmt.Errorf("the action %s cannot run alone; use the fault replace", step.Name)
	case need == faultkind.MemberActions && !canReplace:
		return fmt.Errorf("%s does not declare the actions %s and %s", a.Store, adapter.RemoveMember,
			adapter.AddMember)
	case need == faultkind.MemberActions && nodes < 3:
		return fmt.Errorf("replacing a node needs at least 3 nodes, but the run has %d", nodes)
	case need == faultkind.SecondServer && !a.CanUpgrade:
		return errors.New("an upgrade needs the program to upgrade to; name it with a second --server")
	}
	return nil
}

// nodeVariable matches the name of a variable that tells a command about a node, with
// the number of the node and the suffix.
var nodeVariable = lazyregexp.New(`\bPINYON_N([0-9]+)_(ADDRESS|PID|DIR)\b`)

// checkVariables rejects a fault whose commands use a variable that would be empty throughout the run. A shell
// would turn "rm -r $PINYON_N4_DIR/*" into a command on the root directory.
func (a Abilities) checkVariables(fault string, nodes []string) error {
	for _, match := range nodeVariable().FindAllStringSubmatch(a.Commands[fault], -1) {
		variable, node, suffix := match[0], "n"+match[1], match[2]
		switch {
		case !slices.Contains(nodes, node):
			return fmt.Errorf("the fault %q uses %s, but the run has only %s", fault, variable,
				phrase.Count(len(nodes), "node"))
		case a.Foreign && suffix != "ADDRESS":
			return fmt.Errorf("the fault %q uses %s, which is empty for a store that Pinyon did not start; "+
				"write the value into the command", fault, variable)
		}
	}
	return nil
}

// Unsupported returns an error with the text of err that matches errors.ErrUnsupported.
func Unsupported(err error) error { return unsupported{err} }

type unsupported struct{ error }

// Is matches errors.ErrUnsupported.
func (unsupported) Is(target error) bool { return target == errors.ErrUnsupported }
