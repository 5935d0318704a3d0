package examplestore

// This file says what an example store promises.

import (
	"slices"

	"pinyon/harness/adapter"
)

// KVOps are the operations of the model kv.
var KVOps = []string{"get", "put", "cas", "append", "add", "delete"}

// Claim returns what the store promises. checkClocks says why this machine cannot change the clock of a process.
func (f *Store) Claim(checkClocks func() error) adapter.Claim {
	s := f.store
	c := adapter.Claim{Name: s.Name, Keys: s.Keys, Leaderless: s.Leaderless, Converges: s.Converges,
		Survives: s.Survives, Moments: s.Moments, Mix: s.Mix, HasState: s.HasState}
	c.MovingClients = adapter.OneSession
	for _, action := range s.Actions {
		c.Actions = append(c.Actions, adapter.Action(action))
	}
	// Swarm lets the clocks of a store drift if it survives wrong clocks, and not every machine can do that.
	if i := slices.Index(c.Survives, "clock"); i >= 0 && checkClocks() != nil {
		c.Survives = slices.Concat(c.Survives[:i], c.Survives[i+1:])
	}
	for _, name := range s.Workloads {
		workload := adapter.Workload{Name: name}
		if s.Claim != "linearizable" { // that is the default, and the models of some workloads take no level
			workload.Level = s.Claim
		}
		c.Workloads = append(c.Workloads, workload)
	}
	if c.Workloads != nil {
		return c
	}
	level, oracle := s.Claims(f.options)
	if c.Model, c.Level, c.Ops, c.Read = s.Model, level, s.Ops, "get"; oracle != "" {
		c.Oracles = []string{oracle}
	}
	if c.Ops == nil {
		c.Ops = KVOps
	}
	if slices.Contains(c.Ops, "read") {
		c.Read = "read"
	}
	if slices.Contains(c.Ops, "txn") {
		c.Workloads = []adapter.Workload{{Name: "scans", Level: c.Level, Oracles: c.Oracles}}
	}
	if slices.Contains(c.Ops, "add") {
		c.Workloads = []adapter.Workload{{Name: "counter", Model: c.Model, Level: c.Level, Oracles: c.Oracles, Ops: []string{"add", "get"}, Read: "get"}}
	}
	return c
}
