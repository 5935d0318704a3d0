package adapter

import (
	"context"
	"encoding/json"
)

// This file has the types that the author of an adapter fills in or receives: the Store with its functions, its
// Claim, the descriptions of nodes, and operations with their results.

// Store describes a store under test. Its functions are called concurrently and
// must return when their context ends.
type Store struct {
	Claim Claim
	// Configure, if set, is called first, with the user's choices. It may change
	// the claim.
	Configure func(Config, *Claim) error
	// Command says how to start a node. It is called again for each restart.
	Command func(Node) (Command, error)
	// Ping makes one round trip to a client port, on a new connection. It should
	// succeed whenever the server runs, with or without a quorum.
	Ping func(ctx context.Context, address string) error
	// Bootstrap, if set, is called once all nodes respond to Ping. It returns
	// when the store is ready.
	Bootstrap func(context.Context, Cluster) error
	// Recover, if set, does what an operator would do after faults, such as restoring a lost quorum. It is called
	// whenever the last fault under way has ended, and again until it succeeds. Killed nodes have been started by
	// then, but may not respond yet.
	Recover func(context.Context, Cluster) error
	// Act performs one of the claim's Actions. It returns what the action changed, such as "compacted at revision
	// 812", or "" if it changed nothing. An action without an effect does not count as tested.
	Act func(context.Context, Act) (effect string, err error)
	// Leader, if set, names the leading node, or "" if there is none right now.
	Leader func(context.Context, Cluster) (string, error)
	// State, if set, lets Pinyon compare the replicas. It returns how far the node at a client address has applied the
	// store's log, and optionally a digest of its data at that position, as in "1042 9f3c". See
	// docs/reference/replica-checks.md.
	State func(ctx context.Context, address string) (string, error)
	// Connect opens a client. The context ends when Connect returns.
	Connect func(context.Context, Session) (Client, error)
	// Generate, if set, makes the operations that the claim lists in Generates, from Pinyon's random choices.
	Generate func(context.Context, Draft) (Op, error)
	// Attach, if set, lets pinyon run --url use a store that is already running. It is
	// called after Configure, in place of Command, Ping and Bootstrap. It contacts every
	// node, writes nothing, and may change the claim. Connect then gets URLs.
	Attach func(context.Context, Site, *Claim) (Attachment, error)
}

// Claim is what a store promises and needs. Name is required. So are either Model and Ops, or Workloads, whose first
// element is then the default workload.
type Claim struct {
	Name      string          `json:"name,omitempty"`
	Model     string          `json:"model,omitempty"`      // the specification of the object, such as "kv"
	Level     string          `json:"level,omitempty"`      // the consistency level, such as "linearizable"
	Oracles   []string        `json:"oracles,omitempty"`    // rules that turn hints into an order of operations
	Ops       []string        `json:"ops,omitempty"`        // the supported operations
	Read      string          `json:"read,omitempty"`       // the operation that reads each key at the end
	Initial   json.RawMessage `json:"initial,omitempty"`    // the value of an unwritten key
	Keys      int             `json:"keys,omitempty"`       // the default for --keys
	Mix       string          `json:"mix,omitempty"`        // the default for --mix, as in "get=50,put=50"
	Nodes     int             `json:"nodes,omitempty"`      // the default for --nodes
	Rate      float64         `json:"rate,omitempty"`       // the default for --rate
	TimeoutMS int64           `json:"timeout_ms,omitempty"` // the default for --timeout
	Options   []Option        `json:"options,omitempty"`
	Generates []string        `json:"generates,omitempty"` // the operations that Store.Generate makes
	Workloads []Workload      `json:"workloads,omitempty"` // more choices for --workload

	Ports []string `json:"ports,omitempty"` // each node's ports besides ClientPort
	// Links is false if nodes connect directly, without proxies, so that only faults of whole nodes apply.
	Links        *bool `json:"links,omitempty"`
	Leaderless   bool  `json:"leaderless,omitempty"`   // implied by a nil Store.Leader
	Unprivileged bool  `json:"unprivileged,omitempty"` // under root, run the nodes as the user nobody
	StartMS      int64 `json:"start_ms,omitempty"`     // time limit for startup, and for a restart
	// How long it needs to replace a lost leader; faults last that much longer.
	FailoverMS   int64 `json:"failover_ms,omitempty"`
	AllowCrashes bool  `json:"allow_crashes,omitempty"` // a node that exits by itself does not fail the run
	Attaches     bool  `json:"attaches,omitempty"`      // implied by Store.Attach
	Recovers     bool  `json:"recovers,omitempty"`      // implied by Store.Recover
	HasState     bool  `json:"has_state,omitempty"`     // implied by Store.State

	// RecoverMS is how long the store may take to serve again after the last fault; 0 stands for a minute.
	RecoverMS        int64 `json:"recover_ms,omitempty"`
	AllowUnavailable bool  `json:"allow_unavailable,omitempty"` // a store that does not recover does not fail the run
	PrimaryOnly      bool  `json:"primary_only,omitempty"`      // only a primary serves reads, so other nodes need not
	Converges        bool  `json:"converges,omitempty"`         // once writes stop, all nodes come to return the same
	Durable          bool  `json:"durable,omitempty"`           // no acknowledged write is ever lost
	// LosesWrites says that the store may lose acknowledged writes, which otherwise fails a run. It overrides Durable,
	// and is sent as "durable": false.
	LosesWrites bool `json:"-"`
	// LogErrors are regular expressions for lines of a node's log that report a serious error, in addition to the
	// usual words for panics, fatal errors and failed assertions.
	LogErrors []string `json:"log_errors,omitempty"`

	Actions []Action `json:"actions,omitempty"`
	// Survives lists the kinds of fault that the store promises to survive beyond crashes, pauses and faults of the
	// network, such as "power" or "flip-bit". The profile swarm draws no others.
	Survives []string `json:"survives,omitempty"`
	// Moments are regular expressions for the lines of a node's log at which a fault is most likely to find a bug.
	Moments []string `json:"moments,omitempty"`
	// Files are patterns, such as "*.wal", for the files that are most worth a fault of the disk.
	Files []string `json:"files,omitempty"`

	// MovingClients says how far the claim holds for a client that goes on at another node: OneSession,
	// SessionPerNode or NoMoves. With "", clients move only if the user asks for that, and have a session per node.
	MovingClients string `json:"moving_clients,omitempty"`
	// Sessions is "client" if a client's session goes on after a timeout, on its next connection, and "process" if it
	// ends there. The default is "client" with OneSession, and otherwise "process".
	Sessions string `json:"sessions,omitempty"`
}

// The values of Claim.MovingClients.
const (
	OneSession     = "one-session"      // the whole claim holds, including the guarantees of the client's session
	SessionPerNode = "session-per-node" // a session belongs to a connection, so a client has one at each node
	NoMoves        = "never"            // the claim does not hold, for example because locks belong to connections
)

// Config holds the user's choices.
type Config struct {
	Server  string            `json:"server,omitempty"`  // the absolute path of the server, if known
	Options map[string]string `json:"options,omitempty"` // validated, with defaults filled in
	Attach  bool              `json:"attach,omitempty"`  // the store is already running

	// Disposable accompanies Attach if Pinyon has started the store from a cluster file, on a private network. The
	// endpoints are then known to be one cluster that nobody else uses, and the network needs no TLS.
	Disposable bool `json:"disposable,omitempty"`

	// Workload is the value of --workload, or "". Pinyon refuses it if the claim does not offer it after Configure.
	Workload string `json:"workload,omitempty"`

	// File is sent only to Pinyon's own HTTP client, which learns the store's requests from it.
	File *File `json:"file,omitempty"`
	// Model and ModelCommand accompany File. They are the run's model, and the command line of the program that it
	// names, if any. The client needs them if the file describes the operations of a model program.
	Model        string   `json:"model,omitempty"`
	ModelCommand []string `json:"model_command,omitempty"`
}

// File is a cluster file.
type File struct {
	Path string `json:"path"`
	Text string `json:"text"`
}

// ClientPort is the name of the port that every node has.
const ClientPort = "client"

// Node is a node to start.
type Node struct {
	Name    string
	Dir     string          // its data folder, an absolute path
	Nodes   []string        // all nodes: n1, n2, ...
	Ports   map[string]Port // ClientPort and Claim.Ports
	Restart bool            // it has run before
	// Rejoin says that the node was replaced: it has been added to the running cluster with an empty Dir, at this
	// start or an earlier one. At the first such start Restart is false, and the node is set up again. See AddMember.
	Rejoin bool
	// Server is the server program to start if an upgrade has replaced that of Config.Server, and otherwise "".
	Server string
}

// Port is one of a node's ports. The node may reach the same port of another node through either Peers or Shared.
// Both map the name of a node to an address that leads there: that of a proxy, unless the run has a private network.
// Shared suits a store whose nodes advertise one address to all others.
type Port struct {
	Listen string            `json:"listen"` // the address to bind; never advertise it
	Peers  map[string]string `json:"peers"`  // the other nodes, at addresses for this node alone
	Shared map[string]string `json:"shared"` // all nodes, at addresses that any node may dial
}

// Process is a program that stays in the foreground.
type Process struct {
	Path string   `json:"path,omitempty"`
	Args []string `json:"args,omitempty"`
	Env  []string `json:"env,omitempty"` // NAME=VALUE, added to Pinyon's environment
}

// Command says how to start a node. After, Files and Setup apply in that order,
// before the first start only.
type Command struct {
	Path string   `json:"path,omitempty"`
	Args []string `json:"args,omitempty"`
	Env  []string `json:"env,omitempty"`

	Sidecars []Process         `json:"sidecars,omitempty"` // started, paused and killed with the server
	After    []string          `json:"after,omitempty"`    // earlier nodes that must respond to Ping first
	Files    map[string]string `json:"files,omitempty"`    // contents, by path relative to Node.Dir
	Setup    []Process         `json:"setup,omitempty"`    // run to completion, one by one
}

// Cluster says how to reach the running nodes.
type Cluster struct {
	Nodes  []string
	Routes map[string]map[string]string // addresses, by node and port
	owners map[string]string            // the node to which each known address leads; see NodeAt
}

// Addr returns the address of a node's client port.
func (c Cluster) Addr(node string) string { return c.Routes[node][ClientPort] }

// NodeAt returns the node that an address from any Port leads to, or "".
func (c Cluster) NodeAt(address string) string { return c.owners[address] }

// Session is a client to open. It reaches other nodes over the links of its own
// node, so it is on that node's side of every partition.
type Session struct {
	Cluster
	// Name is the client's name and a number for the connection, such as c1.0. The final reads use admin.N.
	Name    string
	Node    string // its own node
	Address string // that node's client port
}

// Client performs one operation at a time, and never retries one.
type Client interface {
	Do(context.Context, Op) Result
	Close()
}

// Op is an operation.
type Op struct {
	F   string // the operation's name, such as "get"
	Key string
	In  json.RawMessage // put: the value; cas: [old, new], where null means absent
}

// Pair returns the old and new value of a cas, as JSON.
func (o Op) Pair() (from, to string) {
	var pair [2]json.RawMessage
	_ = json.Unmarshal(o.In, &pair)
	return string(pair[0]), string(pair[1])
}

// Hints say where the store ordered an operation.
type Hints map[string]any

// Result is the result of an operation. Make one with OK, Fail or Info.
type Result struct {
	Outcome string `json:"outcome,omitempty"`
	Out     any    `json:"out,omitempty"`
	Hints   Hints  `json:"hints,omitempty"`
	Error   string `json:"error,omitempty"`
	Never   bool   `json:"never,omitempty"` // a failure that this node will always repeat
	// Served says that the store answered, and that the operation failed only because the answer cannot be checked,
	// as when a cache may have evicted the key. Such a failure is no sign of an outage.
	Served bool `json:"served,omitempty"`
}

// OK is a completed operation. Out is nil for a put, a Value for a get, and a
// bool for a cas.
func OK(out any, hints Hints) Result { return Result{Outcome: "ok", Out: out, Hints: hints} }

// Fail is an operation that certainly had no effect.
func Fail(err error) Result { return Result{Outcome: "fail", Error: err.Error()} }

// Info is an operation that may have taken effect, or still may.
func Info(err error) Result { return Result{Outcome: "info", Error: err.Error()} }

// Value converts a stored Op.In to an output. Empty means absent. Anything that
// is not JSON becomes a string, so that the check sees a corrupted value.
func Value[T ~string | ~[]byte](stored T) any {
	switch {
	case len(stored) == 0:
		return json.RawMessage("null")
	case !json.Valid([]byte(stored)):
		return string(stored)
	}
	return json.RawMessage(stored)
}
