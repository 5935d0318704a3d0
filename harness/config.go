package harness

// This file has the settings of a run, and fills in those that the caller has left open.

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"pinyon/engine/history"
	"pinyon/faultnet"
	"pinyon/harness/internal/rundir"
	"pinyon/internal/phrase"
)

// Config says what to run. The zero value of every field but Target and Dir is
// useful.
type Config struct {
	Target Target
	Dir    string // the bundle's folder; it must exist

	Nodes    int           // 0: as the target claims, or 3
	Clients  int           // 0: twice the nodes, and 6 or more if attached; at least one for each node
	Keys     int           // 0: as the target claims, or 4; at most 10,000
	Values   int           // how many values are written; 0: every one is new
	Duration time.Duration // 0: FitDuration of 8 s
	Ops      int           // at most so many operations; 0: no limit
	Rate     float64       // operations a second of all clients together; 0: as claimed, or no limit; +Inf: no limit
	Think    time.Duration // between two operations of a client
	Timeout  time.Duration // of one operation; 0: as claimed, or 1 s
	Mix      Mix           // nil: the default mix
	Seed     uint64
	Endless  *Endless // nil: the run ends after Duration

	// MovingClients lets all but one client of each node move between the nodes. With nil, they move only if SwarmLoad
	// draws that, or if the bug of an example store needs it.
	MovingClients *bool

	Faults   string             // profiles of faultnet or the store's actions, separated by commas; "": none
	Schedule *faultnet.Schedule // what to replay instead
	Commands []FaultCommand     // the user's own faults, beside those of Faults

	// Upgrades are the server programs, as absolute paths, with which an upgrade restarts a node: the first at the
	// node's first upgrade, the second at its next, and so on.
	Upgrades []string

	// PrivateNetwork gives each node its own network stack, in place of the proxies. The target must come from
	// Program or Fixture. One from ClusterTarget always runs that way.
	PrivateNetwork bool

	StrictFsync  bool // in a power failure, only the fsync of a directory has made its names durable
	AllowCrashes bool // a node that exits by itself does not fail the run

	RecoverWithin    time.Duration // the time limit for serving again after the last fault; 0: as claimed, or a minute
	AllowUnavailable bool          // a store that does not recover in time does not fail the run
	Converge         bool          // nodes that still disagree after RecoverWithin fail the run, whatever the store claims

	// Durable says whether an acknowledged write that no node has after recovery fails the run. With nil it does,
	// unless the store's claim allows the loss.
	Durable *bool

	Model   string   // a name or a YAML file, which is copied into Dir; "": the claimed one
	Level   string   // the level to hold it to; "": the claimed one
	Oracles []string // likewise; nil: the claimed ones

	// PendingExpires assumes that a pending operation takes effect within this time of its call, or never. It is saved
	// in the history's header. 0: as the cluster file says, or no limit; negative: no limit.
	PendingExpires time.Duration

	Online bool                             // stop at the first impossible return
	Hold   func(*Stop)                      // then called, while every node is frozen for inspection; nil: they end at once
	Say    func(format string, args ...any) // progress for people; nil: nobody listens

	// Revised, if set, is called before the load with each setting that has changed since Settings listed it.
	Revised func(Setting)

	disarm bool // for tests: faults are recorded as applied, and do nothing
}

const defaultDuration = 8 * time.Second

// defaults fills in what was left out, and refuses what makes no sense.
func (c *Config) defaults() error {
	claim := c.Target.Claim()
	c.Faults = cmp.Or(c.Faults, "none")
	settled, _ := c.settle()
	// The adapter may still revise what it promises, so only the load is final at this point.
	c.Nodes = settled.Nodes
	c.Clients = settled.Clients
	c.Keys = settled.Keys
	c.Duration = settled.Duration
	c.Timeout = settled.Timeout
	c.Rate = settled.Rate
	c.Mix = settled.Mix
	if !c.location().Traits().OwnsNodes && c.Nodes != claim.Nodes { // nodes that are already running cannot be chosen
		return fmt.Errorf("%d nodes, but %s", c.Nodes, phrase.Count(claim.Nodes, "endpoint"))
	}
	if c.Say == nil {
		c.Say = func(string, ...any) {}
	}
	switch {
	case c.Nodes < 1 || c.Nodes > 99:
		return fmt.Errorf("%d nodes: expected 1 to 99", c.Nodes)
	case c.Clients < c.nodesNeedingClients():
		return fmt.Errorf("%d clients for %d nodes: every node needs at least one, so that both sides of a partition have clients",
			c.Clients, c.nodesNeedingClients())
	case c.Keys < 1 || c.Keys > 10000:
		return fmt.Errorf("%d keys: expected 1 to 10,000", c.Keys)
	case c.Values < 0 || c.Ops < 0 || c.Rate < 0 || c.Think < 0:
		return errors.New("values, operations, rate and think time cannot be negative")
	case c.RecoverWithin < 0:
		return errors.New("the time to recover cannot be negative")
	case c.Duration <= 0 || c.Timeout <= 0:
		return errors.New("duration and timeout must be positive")
	}
	if err := c.whyNoClientCanMove(); err != nil && c.clientsMove() {
		return fmt.Errorf("%w: %w", ErrCannotMove, err)
	}
	return c.Mix.CheckSupportedBy(claim.forWorkload())
}

// header is the history's.
func (c *Config) header(t faultnet.Topology, granularity int64) *history.Header {
	claim := c.Target.Claim()
	return &history.Header{Model: cmp.Or(c.Model, claim.Model), Level: cmp.Or(c.Level, claim.Level),
		Oracles: c.oracles(claim.Oracles), Initial: claim.Initial,
		ClockError: history.ClockError{All: granularity}, Nodes: t.Dialed(), Seed: history.Int(int64(c.Seed)),
		PendingExpires: int64(c.expiry()),
		Sessions:       c.sessionsInHeader(),
		Source:         "pinyon run: " + claim.Name, Started: time.Now().UTC().Format(time.RFC3339)}
}

// copyDefinitionFiles settles the model, the level and the oracles, and copies those that are files into the run's
// directory.
func (c *Config) copyDefinitionFiles() error {
	settled, _ := c.settle()
	definitions := rundir.Definitions{Dir: c.Dir, Model: settled.Model, Level: settled.Level, Oracles: settled.Oracles}
	err := definitions.CopyFiles()
	c.Model = definitions.Model
	c.Level = definitions.Level
	c.Oracles = definitions.Oracles
	return err
}
