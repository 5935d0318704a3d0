package run

// This file keeps the runs repeatable that were saved when the name swarm stood for the profile swarm-1.

import (
	"reflect"
	"slices"
	"strings"

	"pinyon/faultnet"
	"pinyon/harness"
)

// WithFirstSwarm returns a list of faults with swarm-1 in the place of swarm.
func WithFirstSwarm(faults string) string {
	names := faultnet.SplitFaults(faults)
	if i := slices.Index(names, Swarm); i >= 0 {
		names[i] = faultnet.FirstSwarm
	}
	return strings.Join(names, ",")
}

// keepFirstSwarm is for a repeated run whose faults must be planned again, as those of a continuous run are. If the
// saved schedule is what swarm-1 plans, the repetition uses that profile too.
func (f *Flags) keepFirstSwarm(c *harness.Config) {
	saved, err := f.scheduleOfRepeatedRun()
	if err != nil || !f.faults.has(Swarm) {
		return
	}
	trial := *c
	trial.Faults = WithFirstSwarm(c.Faults)
	trial.Seed = saved.Seed
	trial.Duration = saved.Duration
	if planned, err := trial.PlannedSchedule(); err == nil && reflect.DeepEqual(planned.Steps, saved.Steps) {
		c.Faults = trial.Faults
	}
}
