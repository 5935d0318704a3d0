package cluster

// This file has what a cluster needs to know of the store that it runs.

import (
	"context"
	"time"

	"pinyon/harness/adapter"
	"pinyon/harness/internal/process"
)

// Store says how the nodes of a store are started and asked.
type Store struct {
	Name         string
	Ports        []string      // the names of each node's ports, adapter.ClientPort first
	Startup      time.Duration // the time limit for starting the nodes; 0 for a minute
	Unprivileged bool          // the server refuses to run as root
	Leaderless   bool          // the store has no leader, or cannot name it
	Direct       bool          // the nodes are known to connect to each other without the proxies

	// These are the methods of harness.Target with the same names.
	Command   func(NodeSpec) (Command, error)
	Ping      func(ctx context.Context, address string) error
	Bootstrap func(ctx context.Context, nodes map[string]string) error
	Leader    func(ctx context.Context, nodes map[string]string) (string, error)

	// The rest is optional. A store from a cluster file has it.

	// Ready is a further test that a starting node must pass, after it has answered a ping.
	Ready func(ctx context.Context, id string) error
	// FormGroup is called when all nodes of the store, or of a service, are ready, and before the next group starts.
	FormGroup func(ctx context.Context, firstNode string) error
	// Services has an entry for each service of the topology, by its name.
	Services map[string]Service
	// Explain calls start, and words the error if the nodes do not come up.
	Explain func(ctx context.Context, start func(context.Context) error) error
	// StandIn chooses the node that a fault hits in place of the leader, if the store is Leaderless.
	StandIn func() string
	// LeaderViews returns whom each node takes for the leader, or "", in the order of the nodes.
	LeaderViews func(ctx context.Context, nodes map[string]string) []string
	// Scripted says that the user wrote the nodes' commands. Those get a shared directory, and the user is warned if
	// their Unix sockets can collide.
	Scripted bool
	// Mounts reports whether a node mounts a file system that the clients must see.
	Mounts func(id string) bool
	// Close releases what the store holds. It is called after the nodes have ended, while their network still exists.
	Close func() error
}

// NodeSpec is where one node stands.
type NodeSpec struct {
	ID     string
	Listen string            // the address on which it must listen
	Dir    string            // where it keeps what survives a kill; it exists
	Nodes  []string          // all nodes, sorted
	Peers  map[string]string // where it reaches each of the others

	Ports   map[string]adapter.Port // by name; Listen and Peers repeat the client port
	Restart bool                    // the node has run before

	// These are documented at [adapter.Node].
	Rejoin bool
	Server string
}

// Command is a process to start.
type Command struct {
	Path string
	Args []string
	Env  []string // beside the harness' own
	Dir  string   // the working directory; "": the harness's
	User uint32   // the user and group ID; 0: the harness's

	// MayFork lets the command exit with status 0 and leave the server running in the background, as a shell or a
	// daemon does. The node then counts as running until the last of those processes has exited.
	MayFork bool

	// These are documented at [adapter.Command].
	Sidecars, Setup []adapter.Process
	After           []string
	Files           map[string]string
}

// supervised returns the part of a node's command that its supervisor carries out.
func (c Command) supervised() process.Command {
	return process.Command{Path: c.Path, Args: c.Args, Env: c.Env, Dir: c.Dir, User: c.User, MayFork: c.MayFork,
		Sidecars: c.Sidecars}
}
