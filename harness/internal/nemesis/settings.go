package nemesis

// This file defines what a nemesis is given.

import (
	"context"
	"slices"
	"sync"
	"time"

	"pinyon/engine/history"
	"pinyon/harness/internal/cluster"
	"pinyon/harness/internal/runclock"
)

// Store says what the nemesis can ask of the store itself, beyond what the cluster can do to its nodes.
type Store struct {
	Name    string
	Startup time.Duration // how long it claims that a node needs to start, or 0
	Files   []string      // patterns for the files that are most worth damaging

	// Actions are the names of the maintenance actions that Act can perform, as in harness.Actor.
	Actions []string
	Act     func(ctx context.Context, nodes map[string]string, action, node string, random int64) (string, error)
	// Recover is the store's recovery step, as in harness.Recoverer, or nil.
	Recover func(ctx context.Context, nodes map[string]string) error
	// Clocks is nil unless the store shifts its own clocks when it is asked to.
	Clocks Clocks

	// OwnPorts says that only the user knows the ports of the nodes, so that commands are given bare IP addresses.
	OwnPorts bool
}

func (s Store) hasAction(name string) bool { return slices.Contains(s.Actions, name) }

// Clocks sets the offset of a node's clock, and reads it back.
type Clocks interface {
	Shift(ctx context.Context, address string, offset time.Duration) error
	Offset(ctx context.Context, address string) (time.Duration, error)
}

// Settings are what the nemesis needs to know of a run.
type Settings struct {
	Commands   []Command // the user's own faults; a schedule may name only these
	Upgrades   []string  // the server programs to which each node is upgraded, in turn
	Clock      runclock.Clock
	PlannedEnd time.Duration // of the load, or 0

	Note func(history.Note)               // adds a note to the history
	Say  func(format string, args ...any) // reports progress to the user

	Disarm bool // for tests: faults are recorded as applied, and do nothing
}

// deployment is what a fault acts on: the nodes, and the store that runs on them.
type deployment struct {
	*cluster.Cluster
	store    Store
	upgrades []string
}

// New returns a nemesis for a store that runs on the given cluster.
func New(nodes *cluster.Cluster, store Store, s Settings) *Nemesis {
	return &Nemesis{
		Settings: s,
		cluster:  &deployment{Cluster: nodes, store: store, upgrades: s.Upgrades},
		turns:    map[string]*sync.Mutex{},
		stops:    map[string]int{},
		counters: faultCounters{activeSince: map[*Inside]int64{}, nodes: map[string]tally{}},
	}
}
