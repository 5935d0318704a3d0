package harness

import (
	"context"
	"time"

	"pinyon/engine/history"
	"pinyon/faultnet"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/clients"
	"pinyon/harness/internal/cluster"
	"pinyon/harness/internal/nemesis"
	"pinyon/harness/internal/workload"
)

// Target is a store under test: how its nodes start, how a client speaks to
// one, and what it promises. The fixture stores are one implementation, a
// program that speaks JSON Lines (Program) is another; a store from outside
// needs nothing else.
//
// Every address that a method is given leads through a proxy, or lies on the
// run's private network. Methods are
// called from many goroutines.
type Target interface {
	// Claim says what the store promises.
	Claim() Claim
	// Command says how the process of one node is started, first and again
	// after a kill.
	Command(n NodeSpec) (Command, error)
	// Ping has one exchange with the node behind address, without an effect.
	Ping(ctx context.Context, address string) error
	// Bootstrap is called once, when every node answers pings; nodes are
	// addresses by name.
	Bootstrap(ctx context.Context, nodes map[string]string) error
	// Leader names the node that leads, as most nodes see it; "" where nobody
	// does, or no node is special.
	Leader(ctx context.Context, nodes map[string]string) (string, error)
	// Connect makes a client called name of the node behind address.
	Connect(ctx context.Context, name, address string) (Client, error)
}

// Clocked is a Target whose nodes have a clock that can be shifted.
type Clocked = nemesis.Clocks

// Recoverer is a Target that needs help to recover from faults, if its claim says so. For example, an operator has to
// restore the quorum of some stores after a majority was lost.
type Recoverer interface {
	// Recover is called whenever the last fault under way has ended, and again until it succeeds. Killed nodes have
	// been started by then, but may not respond yet. No fault begins while it runs. nodes is as for Bootstrap.
	Recover(ctx context.Context, nodes map[string]string) error
}

// Actor is a Target that performs the Actions of its claim.
type Actor interface {
	// Act performs an action on the named node. nodes is as for Bootstrap, and random is the step's Random. It returns
	// what the action changed, or "" if it changed nothing.
	Act(ctx context.Context, nodes map[string]string, action, node string, random int64) (effect string, err error)
}

// Closer is a Target that holds something until the end of the run.
type Closer interface{ Close() error }

// Claim is what a store promises, and what of its model it answers.
type Claim struct {
	// Claim is as the adapter has sent it, but with the model, the level, the oracles, the operations and the keys of
	// the workload in use. A Target is an Actor if it has Actions, a Recoverer if it Recovers, and Replicated if it
	// HasState.
	adapter.Claim

	// These replace the fields of adapter.Claim that are JSON, text or milliseconds. Use only these.
	Initial       history.Value // Absent: the model's own
	Mix           Mix
	Survives      []faultnet.Kind
	Workloads     []string      // those that --workload may name
	Direct        bool          // the nodes bypass the proxies, so only node faults apply
	Startup       time.Duration // the time limit for startup and for a restart; 0: a minute
	Failover      time.Duration // how long the store needs to replace a lost leader; faults last that much longer
	Timeout       time.Duration
	RecoverWithin time.Duration

	Workload string // the one in use; "": the operations are made by their names
	Apart    bool   // the nodes do not speak to each other

	pendingExpires time.Duration                                   // that of a cluster file; see Config.PendingExpires
	generate       func(adapter.Draft) (workload.Operation, error) // makes the operations in Generates
	// adapterKnowsMoves says that the adapter itself has set MovingClients, and not only a cluster file.
	adapterKnowsMoves bool

	fromClusterFile bool
	bugNeedsMoves   bool // it is an example store whose bug only moving clients expose

	origins map[string]string // by the name of a setting: the source of its value, if that is not the adapter's claim
	// notInherited has a notice for each definition of the adapter's claim that cannot apply to the chosen workload.
	notInherited []string
}

// The types in the methods of a Target and of its clients.
type (
	NodeSpec  = cluster.NodeSpec
	Command   = cluster.Command
	Client    = clients.Client
	Operation = workload.Operation
	Result    = workload.Result
)
