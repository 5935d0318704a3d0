package checks

// This file has the state that all checks share, and carries them out at the end of a run.

import (
	"context"
	"sync/atomic"
	"time"

	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/faultnet"
	"pinyon/harness/internal/clients"
	"pinyon/harness/internal/runclock"
	"pinyon/harness/internal/workload"
)

// Cluster is what the checks ask about the nodes.
type Cluster interface {
	StartedNodes() []string     // the nodes that the harness has started, each of which has a log
	IsDown(node string) bool    // its latest process has ended
	Crashed(node string) bool   // that process exited by itself
	MayCrash(node string) bool  // it belongs to a service that allows crashes
	WasKilled(node string) bool // a fault has ended one of its processes
	Excused(node string) string // why it need not serve, or ""
	// Crashes lists the crashes of a run that is over, and notices about nodes that went down for other reasons. The
	// load began at start, and was interrupted at interrupt unless that is nil.
	Crashes(start time.Time, interrupt *time.Time) ([]report.Crash, []string)
}

// Clients lets the checks perform operations, which are recorded like those of the load.
type Clients interface {
	AdminSession(node string) (*clients.Session, *workload.Generator)
}

// Promises say what is required of the store, besides a consistent history.
type Promises struct {
	RecoverWithin                  time.Duration
	AllowCrashes, AllowUnavailable bool
	Converge, Durable              bool
	// MayLoseWrites says that the claim or the user denies durability. If nobody has said either, a loss fails the
	// run, but Pinyon need not prove that there was none.
	MayLoseWrites bool
	// These say that the user demands the promise, whatever the store claims.
	ConvergeIsDemanded, DurableIsDemanded bool

	PrimaryOnly bool            // only a primary serves reads, so the other nodes need not
	Survives    []faultnet.Kind // the kinds of damage to files that the promise of durability covers
}

// Run describes the run that is checked.
type Run struct {
	Nodes    []string          // those to which the clients connect
	Topology faultnet.Topology // also has the nodes that the clients do not see
	Cluster  Cluster
	Clients  Clients
	StoreErr func() error // says why no client can work any more, as when the adapter has died; may be nil
	Work     *workload.Workload
	Promises Promises
	// State asks one of the store's own nodes for its state, such as "1042 9f3c". It is nil if they tell none.
	State func(ctx context.Context, node string) (string, error)

	Clock       runclock.Clock
	Granularity int64 // of that clock, in ns
	Recorder    *history.Recorder
	History     string // the file to which Recorder writes
	Continuous  bool   // the run has no planned end, and keeps only the latest part of its history

	Model, Level string // as in the header of the history; "" is the default of each

	Timeout      time.Duration // of one operation
	Startup      time.Duration // how long the store may take to start, if it says so
	FirstReaders []string      // the result of NodesThatServeReads
	Say          func(format string, args ...any)
}

// Fault is what the checks know of one fault.
type Fault struct {
	Kind     faultnet.Kind
	Text     string // such as "kill n2"
	Applied  bool
	From, To int64 // on the run's clock
}

// Ending says how the load ended.
type Ending struct {
	Faults []Fault
	// Healed says that the faults have been taken back, so that the final reads can be made.
	Healed bool
	// AsPlanned says that nothing cut the load short. Otherwise the store is given no time to recover, and is not
	// blamed for what it does not serve.
	AsPlanned bool
}

// Checks are the checks of one run, and the evidence that they share.
type Checks struct {
	Run

	ops      workload.ServiceOps
	services serviceLog
	readings readings
	replicas *replicaCheck // nil if the nodes tell no state
	faults   []Fault
	// recovering has the time limit that all checks share. It is nil if nothing is asked of the store.
	recovering *recoveryWait
	patience   time.Duration // for tests: replaces quietWithin, unless it is 0

	interruptedAt atomic.Pointer[time.Time]
	stopWatching  func() bool
}

// New prepares the checks of a run whose load is about to begin. The end of ctx is the user's interrupt.
func New(ctx context.Context, run Run) *Checks {
	c := &Checks{Run: run, ops: run.Work.ServiceOps()}
	c.services = serviceLog{attempts: map[nodeService]attempts{}, firstRefusals: map[string]int{}}
	c.readings = readings{byKey: map[int]map[string]history.Value{}}
	if run.State != nil {
		c.replicas = c.startReplicaCheck(ctx)
	}
	c.services.addFirstReads(run.FirstReaders)
	c.stopWatching = context.AfterFunc(ctx, func() { c.interruptedAt.Store(new(time.Now())) })
	return c
}

// Close ends what the checks do in the background. It is needed only if Finish is never reached.
func (c *Checks) Close() {
	if c.replicas != nil {
		c.replicas.stopSampling()
	}
}

// Finish carries out the checks of a run whose load has stopped. If ctx has ended already, the final reads are still
// made, but nothing is asked of the store.
func (c *Checks) Finish(ctx context.Context, end Ending) *Findings {
	defer c.stopWatching()
	found := &Findings{}
	c.faults = end.Faults
	switch {
	case !end.Healed:
	case ctx.Err() != nil:
		ctx = context.WithoutCancel(ctx)
		if !c.Continuous { // an interrupt is the normal end of a continuous run
			found.Unknown = "interrupted before the store's recovery was checked"
		}
	case end.AsPlanned:
		c.recovering = c.newRecoveryWait()
		defer c.recovering.announceIfLong()()
		if !c.Continuous { // the faults of a continuous run are not known yet
			c.recovering.creditRecentWrites(end.Faults)
		}
	}
	// First each check may perform operations, and wait for the store to come right.
	losses := &lossCheck{Checks: c}
	if end.Healed {
		c.awaitRecovery(ctx, found)
		losses.await(ctx, found)
		c.awaitConvergence(ctx, found)
	}
	if end.Healed && c.replicas != nil {
		c.replicas.await(ctx, found)
	}
	// Then they add what only the very end can show.
	losses.conclude(ctx, found)
	c.listCrashes(found)
	if c.replicas != nil {
		c.replicas.conclude(found)
	}
	return found
}
