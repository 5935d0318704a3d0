package run

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"pinyon"
	"pinyon/cmd/internal/cli"
	"pinyon/faultnet"
	"pinyon/harness"
)

// What run and sweep refuse before anything is created: a folder without a
// history would only be in the way.

// numbers refuses numeric flags that are out of range. Zero stands for a default only where the help of the flag
// says so.
func (f *Flags) numbers() error {
	switch {
	case f.Nodes < 1 || f.Nodes > 99:
		return cli.Usagef("--nodes %d: expected 1 to 99", f.Nodes)
	case f.Clients < 0:
		return cli.Usagef("--clients %d: must be at least one per node", f.Clients)
	case f.Clients > 0 && f.Clients < f.Nodes:
		return cli.Usagef("--clients %d: must be at least %d, so that each side of a partition has a client", f.Clients, f.Nodes)
	case f.Keys < 0 || f.Keys > 10000:
		return cli.Usagef("--keys %d: expected 1 to 10,000", f.Keys)
	case f.values < 0:
		return cli.Usagef("--values %d: must be positive, or 0 for unique values", f.values)
	case f.ops < 0:
		return cli.Usagef("--ops %d: must be positive, or 0 for no limit", f.ops)
	case !(f.Rate >= 0): // or no number
		return cli.Usagef("--rate %g: must be positive, or 0 for no limit", f.Rate)
	case f.Duration <= 0 && !f.continuous:
		return cli.Usagef("--duration %s: must be positive, e.g. 8s", f.Duration)
	case f.Timeout <= 0:
		return cli.Usagef("--timeout %s: must be positive, e.g. 1s", f.Timeout)
	case f.think < 0:
		return cli.Usagef("--think %s: must not be negative", f.think)
	case f.Budget < 0:
		return cli.Usagef("--budget %s: must be positive, or 0 for no limit", f.Budget)
	case f.RecoverWithin < 0:
		return cli.Usagef("--recover-within %s: must be positive, e.g. 30s", f.RecoverWithin)
	}
	return nil
}

// fits refuses flags that do not suit the opened store or the schedule.
func (f *Flags) fits(c *harness.Config) error {
	claim := c.Target.Claim()
	names, _ := f.faults.parse()
	if err := CheckFaults(names, claim); err != nil {
		return err
	}
	if err := checkMix(c.Mix, claim.Name, claim.Ops); err != nil {
		return err
	}
	var err error
	f.definitions, err = ResolveDefinitions(pinyon.Options{Definitions: f.definitions, Model: claim.Model, Level: claim.Level, Oracles: claim.Oracles})
	if err != nil {
		return fmt.Errorf("the claim of %s: %w", claim.Name, err)
	}
	if err := f.fitsAnalysis(c); err != nil {
		return err
	}
	f.fitDuration(c)
	err = c.Vain()
	switch {
	case err == nil:
		return nil
	case errors.Is(err, harness.ErrVain), errors.Is(err, harness.ErrEndless), errors.Is(err, harness.ErrCannotMove):
		return cli.Usagef("%v", err)
	case f.schedule != "":
		return cli.Usagef("--schedule %s: %v", f.schedule, err)
	}
	return cli.Usagef("--faults %s: %s", &f.faults, strings.TrimPrefix(err.Error(), "faultnet: plan "+cmp.Or(c.Faults, "commands")+": "))
}

// fitsAnalysis refuses what the check would refuse only after the load, if the model is an analysis.
func (f *Flags) fitsAnalysis(c *harness.Config) error {
	model, flag := f.definitions.Model, ""
	switch _, is := model.Analysis(); {
	case !is:
		return nil
	case f.staleness:
		flag = "--staleness"
	case f.MaxStaleness != nil:
		flag = "--max-staleness"
	case f.Level != "":
		flag = "--level"
	case f.Oracles != nil && len(f.definitions.Oracles) > 0:
		flag = "--oracle"
	case f.Model != "" && f.Model != c.Target.Claim().Model && hasReplica(c.Target):
		return cli.Usagef(
			"--model %s does not allow for stale reads from a replica; give only the primary's URL", f.Model)
	default:
		return nil
	}
	return cli.Usagef("%s cannot be used with this workload: its model, %s, is an analysis, "+
		"which has its own rules instead of levels, oracles or staleness", flag, model.Name)
}

func hasReplica(t harness.Target) bool {
	at, ok := t.(*harness.Attached)
	return ok && slices.ContainsFunc(at.Endpoints, func(e harness.Endpoint) bool { return e.Replica != "" })
}

// fitDuration settles the duration, now that the store is known. A run that is repeated
// keeps its schedule, even if its store declares another failover by now.
func (f *Flags) fitDuration(c *harness.Config) {
	if f.repeatedRun != "" && c.Schedule == nil {
		if f.sameStore {
			c.Schedule = f.savedSchedule(c)
		}
		if c.Schedule == nil {
			f.keepFirstSwarm(c)
		}
	}
	if d := c.FitDuration(f.Duration); !f.given("duration") && d != f.Duration {
		f.Duration, c.Duration, f.givenFlags = d, d, append(f.givenFlags, "duration="+d.String())
	}
}

func (f *Flags) scheduleOfRepeatedRun() (*faultnet.Schedule, error) {
	return loadSchedule(filepath.Join(cmp.Or(runDirOf(f.repeatedRun), filepath.Dir(f.repeatedRun)), "schedule.jsonl"))
}

// savedSchedule returns the schedule of the run to repeat, if the flags ask for that one
// and planning it again might give another.
func (f *Flags) savedSchedule(c *harness.Config) *faultnet.Schedule {
	claim := c.Target.Claim()
	s, err := f.scheduleOfRepeatedRun()
	// What swarm plans depends on the claim and on the machine.
	mayDiffer := claim.Failover != 0 || f.faults.hasSwarm()
	if err != nil || !mayDiffer || s.Profile != f.faults.String() || s.Seed != f.seed || s.Duration != f.Duration {
		return nil
	}
	// A run without faults can always be planned, and has the same nodes, clients and services.
	calm, err := harness.Config{Target: c.Target, Nodes: c.Nodes, Clients: c.Clients}.PlannedSchedule()
	if err != nil || !reflect.DeepEqual(calm.Topology, s.Topology) {
		return nil
	}
	return s
}

// ResolveDefinitions loads what a run will be checked against.
func ResolveDefinitions(o pinyon.Options) (pinyon.Definitions, error) {
	if o.Level == cli.AllLevels {
		return pinyon.Definitions{}, cli.Usagef(
			"--level all: a run is checked against one level; afterwards, use pinyon check DIR --level all")
	}
	return o.Resolve(nil)
}

// checkMix refuses an operation that the store does not answer.
func checkMix(m harness.Mix, store string, answered []string) error {
	for _, s := range m {
		if s.Parts > 0 && !slices.Contains(answered, s.F) {
			return cli.Usagef("--mix: %s does not support %q%s", store, s.F, cli.DidYouMean(s.F, answered, "it supports "+strings.Join(answered, ", ")))
		}
	}
	return nil
}
