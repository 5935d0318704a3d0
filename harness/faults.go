package harness

// This file gives a run its nemesis (package nemesis), and defines the user's own faults.

import (
	"pinyon/engine/history"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/clients"
	"pinyon/harness/internal/nemesis"
	"pinyon/internal/algo"
)

// FaultCommand is a fault that the user's own commands start and stop.
type FaultCommand = nemesis.Command

// ParseFaults reads a YAML file of faults. Errors are *history.Error, with line and column.
//
//	faults:
//	  - name: pause-n2
//	    start: docker pause etcd2
//	    stop: docker unpause etcd2
//	    for: 5s        # optional
//	    verify: ...    # optional
func ParseFaults(path string, data []byte) ([]FaultCommand, error) {
	return nemesis.ParseCommands(path, data)
}

// newNemesis returns the nemesis of a run, and connects it with the load, which must not have started. note adds a
// note to the history.
func (c *Config) newNemesis(cl *deployment, l *load, note func(history.Note)) *nemesis.Nemesis {
	n := nemesis.New(cl.Cluster, storeForNemesis(cl.target), nemesis.Settings{
		Commands:   c.Commands,
		Upgrades:   c.upgrades(),
		Clock:      l.Clock,
		PlannedEnd: c.Duration,
		Note:       note,
		Say:        c.Say,
		Disarm:     c.disarm,
	})
	if l.Moves != nil {
		n.OnAbsence = l.Moves.Absences.Begin
	}
	l.Overtime = n.NeedsOvertime
	l.Listeners = append(l.Listeners, func(a clients.Attempt) {
		if a.Result.Outcome == history.OK {
			n.Succeeded(a.Node, a.Called, a.Returned, l.Work.Wrote(a.Op, a.Result))
		}
	})
	return n
}

// storeForNemesis describes a target to package nemesis.
func storeForNemesis(t Target) nemesis.Store {
	claim := t.Claim()
	store := nemesis.Store{
		Name:     claim.Name,
		Startup:  claim.Startup,
		Files:    claim.Files,
		OwnPorts: claim.fromClusterFile,
	}
	store.Clocks, _ = t.(Clocked)
	if actor, ok := t.(Actor); ok {
		store.Actions = algo.Map(claim.Actions, func(a adapter.Action) string { return a.Name })
		store.Act = actor.Act
	}
	if recoverer, ok := t.(Recoverer); ok && claim.Recovers {
		store.Recover = recoverer.Recover
	}
	return store
}
