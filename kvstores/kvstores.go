package kvstores

import (
	"context"
	"fmt"
	"hash/crc32"
	"io"
	"slices"
	"strings"
)

// Store describes one fixture store.
type Store struct {
	Name   string
	Doc    string // one line, then what it does and where the idea is from
	Model  string // the name of the sequential model, such as kv
	Claim  string // the level that it promises
	Oracle string // the oracle that reads its hints; "" for none
	// ClaimFor, where not nil, gives the level and oracle under options.
	ClaimFor func(Options) (level, oracle string)
	Options  []Option
	Valid    func(Options) error // what is wrong with their values; nil: nothing ever
	Bugs     []Bug
	Nodes    int // how many nodes it needs at least; 0: 1
	// Majority: it keeps answering at nodes that reach a majority of the nodes.
	Majority bool
	// Leaderless: no node is special, so that none can be isolated for it.
	Leaderless bool
	// Converges: its replicas may lag, but come to agree once the writes stop.
	Converges bool
	// HasState: all nodes apply one log, and their Status has the position in it and a digest.
	HasState bool
	// Apart: its nodes do not speak to each other, so that no cut parts them.
	Apart  bool
	Ops    []string // the operations that it answers; nil: those of kv
	Keys   int      // how many keys its load has where nobody says; 0: as the others
	Wrong  string   // why it breaks its claim without any bug, or ""
	Faults []string // of one that is Wrong: the profiles under which it shows, as in Bug
	New    func(Config) (Node, error)
	// Survives names the faults of disks and clocks under which it keeps its claim. If it is nil, and the store is
	// not Wrong, Stores fills in those that the journal and the write-ahead log of this package survive.
	Survives []string
	// Workloads, if not nil, are the laboratory's workloads that it answers, each under its
	// own model. The first is the default, which Model, Claim and Ops describe.
	Workloads []string
	// Mix is the default share of each operation, as for --mix; "" leaves it to the harness.
	Mix string
	// Actions are what an operator can ask of it. If it has any, its nodes are Actors.
	Actions []Action
	// Moments are regular expressions for those lines of a node's log after which a fault is worth trying.
	Moments []string
	// Upgraded, if not nil, are the options that make a node the next version. The fault upgrade adds them.
	Upgraded Options
}

// Action is a piece of maintenance, such as a compaction. The names "remove-member" and "add-member" are for the
// replacement of a node.
type Action struct{ Name, Doc string }

// Actor is a Node that performs the Actions of its store.
type Actor interface {
	// Act performs an action, and says what it changed, or "" if nothing. node is the member to remove or add, and
	// each of the other nodes is asked to do so. For any other action, it is the node itself.
	Act(ctx context.Context, action, node string) (effect string, err error)
}

// Bug is a mistake that a store can be started with.
type Bug struct {
	Name, Doc string
	// Faults are the fault profiles under which it shows, the quickest first;
	// "none" where it shows without a fault.
	Faults []string
	// Hidden: some or all runs show it only in their hints.
	Hidden bool
	// Unavailable: it makes the store stop serving, and need not cause a violation.
	Unavailable bool
	// Workload is the one that shows it; "": the store's default.
	Workload string
	// NeedsMovingClients says that it shows only if clients move between the nodes.
	NeedsMovingClients bool
}

// Option is a setting of a store, given as name=value.
type Option struct{ Name, Default, Doc string }

// Options are the settings of a store, by name.
type Options map[string]string

// Config is what a node starts with.
type Config struct {
	ID      string
	Nodes   []string // all nodes, itself included, sorted
	Peers   *Peers   // how it reaches the others
	Dir     string   // where it keeps what must survive a kill; "": nowhere
	Bug     string   // the mistake to make, or ""
	Options Options
	Clock   *Clock
	Log     io.Writer // lines for people
}

// Option returns the setting called name, or otherwise.
func (c Config) Option(name, otherwise string) string {
	if v, ok := c.Options[name]; ok {
		return v
	}
	return otherwise
}

// withHints adds hints to a reply, unless the node was started without hints.
func (c Config) withHints(r Reply, hints map[string]any) Reply {
	if c.Option("hints", "on") != "off" {
		r.Hints = hints
	}
	return r
}

// Others returns all nodes but this one.
func (c Config) Others() []string {
	return slices.DeleteFunc(slices.Clone(c.Nodes), func(n string) bool { return n == c.ID })
}

// Majority is how many nodes make one.
func (c Config) Majority() int { return len(c.Nodes)/2 + 1 }

// ownerOf returns the node that has a key, in a store that spreads its keys over the nodes.
func (c Config) ownerOf(key string) string {
	return c.Nodes[crc32.ChecksumIEEE([]byte(key))%uint32(len(c.Nodes))]
}

// Node is one running replica. Its methods are called from many goroutines.
type Node interface {
	// Do answers one operation of a client, before ctx ends or soon after.
	Do(ctx context.Context, r Request) Reply
	// Peer answers a message of another node; kind is the store's own word for
	// it, body and answer are the store's own bytes.
	Peer(ctx context.Context, from, kind string, body []byte) ([]byte, error)
	// Status says who leads, for people and for the fault profile that asks.
	Status() Status
	// Close stops everything that the node started.
	Close() error
}

// Status is what a node says of itself (GET /status).
type Status struct {
	ID      string `json:"id"`
	Leader  string `json:"leader,omitempty"` // whom it believes to lead; "": nobody, or there are no leaders
	Term    int64  `json:"term,omitempty"`
	Applied int64  `json:"applied,omitempty"`
	Digest  uint32 `json:"digest,omitempty"` // of the data at Applied, if the store HasState
	Ready   bool   `json:"ready"`            // it can answer clients now, as far as it knows
	Sent    int64  `json:"messages"`         // messages to peers so far
	Clock   string `json:"clock"`            // the offset of its clock, such as "-1.5s"
}

// Stores returns all fixture stores, sorted by name.
func Stores() []Store {
	list := append(raftStores(),
		kvsingle(), kvforward(), kvsplit(), kvsync(), kvquorum(), kvabd(), kvtxn(), kvobjects(), kvgossip(), kvfiles(),
		kvlsm(), kvgryff(), kvzab(), kvepaxos(), kvepaxosRevisited())
	slices.SortFunc(list, func(a, b Store) int { return strings.Compare(a.Name, b.Name) })
	for i, s := range list {
		if s.Survives == nil && s.Wrong == "" {
			list[i].Survives = []string{"power", "torn-power", "slow-write", "slow-fsync"}
		}
	}
	return list
}

// Lookup returns the store called name.
func Lookup(name string) (Store, error) {
	var names []string
	for _, s := range Stores() {
		if s.Name == name {
			return s, nil
		}
		names = append(names, s.Name)
	}
	return Store{}, fmt.Errorf("unknown store %q; the stores are %s", name, strings.Join(names, ", "))
}

// Claims returns the level and the oracle that the store promises under o.
func (s Store) Claims(o Options) (level, oracle string) {
	if s.ClaimFor != nil {
		return s.ClaimFor(o)
	}
	return s.Claim, s.Oracle
}

// check says what is wrong with a configuration, before a node is made of it.
func (s Store) check(c Config) error {
	if need := max(s.Nodes, 1); len(c.Nodes) < need {
		return fmt.Errorf("%s needs at least %d nodes, got %d", s.Name, need, len(c.Nodes))
	}
	if !slices.Contains(c.Nodes, c.ID) {
		return fmt.Errorf("node %q is not among the nodes %s", c.ID, strings.Join(c.Nodes, ", "))
	}
	if names := mapped(s.Bugs, func(b Bug) string { return b.Name }); c.Bug != "" && !slices.Contains(names, c.Bug) {
		return fmt.Errorf("%s has no bug %q; it has: %s", s.Name, c.Bug, strings.Join(names, ", "))
	}
	for name := range c.Options {
		if !slices.ContainsFunc(s.Options, func(o Option) bool { return o.Name == name }) {
			return fmt.Errorf("%s has no option %q", s.Name, name)
		}
	}
	return nil
}

// mapped returns f of each element.
func mapped[T, U any](list []T, f func(T) U) (all []U) {
	for _, x := range list {
		all = append(all, f(x))
	}
	return all
}
