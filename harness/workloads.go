package harness

// This file has the public names for choosing a workload and a mix. Package internal/workload makes the operations.

import (
	"cmp"
	"fmt"

	"pinyon/consistency"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/workload"
)

// Mix says how often each operation is asked for, in parts of their sum.
type Mix = workload.Mix

// ParseMix reads "get=50,put=30,cas=20".
func ParseMix(text string) (Mix, error) { return workload.ParseMix(text) }

// defaultMix suits the claim's model and operations.
func defaultMix(c Claim) Mix {
	if c.Mix != nil {
		return c.Mix
	}
	return workload.DefaultMix(c.forWorkload())
}

// ErrWorkload means that a store does not offer the workload that was asked for.
var ErrWorkload = workload.ErrUnsupported

// Workloads lists the names of the built-in workloads.
func Workloads() []string { return workload.Names() }

// Offers lists the workloads of a claim, the default first.
func Offers(a adapter.Claim) []string { return workload.Offers(a) }

// testsNothing returns an error if the workload cannot test the run's model, or the level its oracles, and otherwise nil. The error wraps
// ErrVain, which says that the run would be vacuous.
func (c *Config) testsNothing() error {
	name := cmp.Or(c.Level, c.Target.Claim().Level)
	if level, err := consistency.LookupLevel(name); err == nil && consistency.SettlingOf(level) != nil && len(c.Oracles) > 0 {
		return fmt.Errorf("%w: level %s does not depend on the order of operations, so --oracle would not be checked; "+
			"leave it out, or choose another level", ErrVain, name)
	}
	if why := workload.WhyVacuous(c.Target.Claim().forWorkload(), c.workloadSettings()); why != "" {
		return fmt.Errorf("%w: %s", ErrVain, why)
	}
	return nil
}

// newWorkload returns the workload of a run.
func (c *Config) newWorkload() *workload.Workload {
	return workload.New(c.Target.Claim().forWorkload(), c.workloadSettings())
}

func (c *Config) workloadSettings() workload.Settings {
	return workload.Settings{
		Model: c.Model, Mix: c.Mix, Keys: c.Keys, Nodes: c.Nodes, Values: c.Values, Seed: c.Seed,
	}
}

// forWorkload returns the part of the claim that decides which operations are made.
func (c Claim) forWorkload() workload.Claim {
	return workload.Claim{
		Name:       c.Name,
		MayDiscard: c.adapterKnowsMoves,
		Workload:   c.Workload,
		Model:      c.Model,
		Ops:        c.Ops,
		Read:       c.Read,
		Initial:    c.Initial,
		Generates:  c.Generates,
		Generate:   c.generate,
	}
}
