package harness

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"pinyon/engine/spec"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/adapterproc"
	"pinyon/harness/internal/clients"
	"pinyon/harness/internal/cluster"
	"pinyon/harness/internal/workload"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/redact"
	"pinyon/internal/remark"
)

// This file lets the harness use a store that is already running, for "pinyon run --url" and "pinyon probe". Attach
// starts the store's adapter and has it contact the endpoints. Create then makes a new prefix or table, the run
// writes only there, and Close removes it.

// The defaults for an attached store are gentle, since it may have other work to do, and may be far away.
const (
	attachedRate    = 200 // operations a second
	attachedClients = 6
	attachedTimeout = 2 * time.Second
)

// attachWithin is the time limit of the adapter's first contact with the store, and usually of Create.
const attachWithin = 10 * time.Second

// caveatWithin is how long the adapter of a disposable store may take to detach, and to say what it could not check.
const caveatWithin = 2 * time.Second

// Attached is a Target that was already running: a new prefix or table in the store, reached through an adapter.
// None of its errors or results quotes a secret. It serves only one call of Record, because a run needs unused keys.
type Attached struct {
	Target
	Endpoints []Endpoint
	// Touches says in words what is written, as in "the table NAME".
	Touches string
	// Stays says that Close will not remove it, because the user has chosen so.
	Stays bool

	program           *program                     // the adapter's process; it is also the embedded Target
	addresses         map[string]map[string]string // whole URLs, by node and port
	removal           string                       // how to remove the run's data by hand
	createWithin      time.Duration                // the time limit of Create
	levelBeforeAttach string                       // the level that was claimed before the adapter saw the endpoints
	created           bool                         // Create has been called, so there may be data to remove
	disposable        bool                         // the whole store is thrown away, so nothing need be removed
	clients           atomic.Int64                 // counts the calls of Open, to name the clients
	recorded          atomic.Bool                  // a run has used this store

	tested clients.Endpoints

	closing        sync.Mutex // guards the fields below
	closed         bool
	caveat, notice string // from the adapter, once it is closed
}

// Endpoint is a node of a store that was already running.
type Endpoint struct {
	Node    string `json:"node"`              // n1, n2, ...
	URL     string `json:"url"`               // without its user part and query
	Replica string `json:"replica,omitempty"` // if it only copies another node, the level that the store promises of its reads
}

// Attach starts an adapter and has it contact every node of the site. Nothing is written
// before Create. The caller must Close the result.
func Attach(ctx context.Context, command []string, config adapter.Config, site Site) (*Attached, error) {
	// adapterproc.Detached lets the adapter outlive Pinyon, so that it can still remove the data after a kill.
	return attachWith(ctx, command, config, site, adapterproc.Detached)
}

// attachWith is Attach with a function that starts the adapter.
func attachWith(ctx context.Context, command []string, config adapter.Config, site Site, start adapterproc.Starter) (*Attached, error) {
	config.Attach = true
	redact.Learn(site.secrets()...)
	p, err := openProgram(ctx, command, config, start)
	if err != nil {
		return nil, err
	}
	a := &Attached{Target: p, program: p, levelBeforeAttach: p.claim.Level, disposable: config.Disposable}
	if err = p.claim.canAttach(config); err == nil {
		err = a.attach(ctx, site)
	}
	if err != nil {
		return nil, errors.Join(err, p.Close())
	}
	return a, nil
}

// Create makes the prefix or table that Touches describes.
func (a *Attached) Create(ctx context.Context) error {
	a.created = true
	if !a.disposable {
		// An interrupt does not cut the creation off, or the removal might overtake it.
		ctx = context.WithoutCancel(ctx)
	}
	creating, cancel := context.WithTimeout(ctx, a.createWithin)
	defer cancel()
	// The reply has no contents to decode.
	err := a.program.call(creating, adapter.Request{Call: "create"}, nil)
	if err != nil && !errors.Is(err, adapter.ErrPermanent) { // a permanent error need not be about writing
		return fmt.Errorf("cannot write %s: %w", a.Touches, err)
	}
	return err
}

func (e Endpoint) String() string {
	if e.Replica != "" {
		return e.Node + " is the replica " + e.URL
	}
	return e.Node + " is " + e.URL
}

// canAttach returns an error if the adapter cannot attach, or if an option was given that applies only to servers
// which Pinyon starts.
func (c Claim) canAttach(config adapter.Config) error {
	if !c.Attaches {
		return fmt.Errorf(`the adapter of %s cannot attach to a running store: its claim lacks "attaches"`, c.Name)
	}
	// These are the options that the adapter accepts. Server marks those that configure the server itself.
	for _, o := range c.Options {
		if value, given := config.Options[o.Name]; given && o.Server && value != o.Default {
			return fmt.Errorf("%w: %s configures the servers that Pinyon starts, not one that is already running",
				ErrOption, o.Name)
		}
	}
	return nil
}

// attach chooses a unique name for the run's data, sends the adapter the request "attach", and takes over its reply:
// what will be written, which endpoints are replicas, and perhaps a revised claim.
func (a *Attached) attach(ctx context.Context, site Site) error {
	var random [6]byte
	_, _ = rand.Read(random[:]) // it never fails
	request := adapter.Request{
		Call: "attach",
		Name: fmt.Sprintf("pinyon_%s_%x", time.Now().UTC().Format("20060102"), random),
		// The store's own URL, such as s3://BUCKET. Those of its nodes, site.nodes(), may be others.
		URL:       site.urls[0].String(),
		Nodes:     Topology(len(site.nodes()), 0).Nodes,
		Addresses: map[string]string{},
	}
	a.addresses = map[string]map[string]string{}
	for i, u := range site.nodes() {
		id := request.Nodes[i]
		request.Addresses[id] = u.String()
		a.addresses[id] = map[string]string{adapter.ClientPort: u.String()}
		a.Endpoints = append(a.Endpoints, Endpoint{Node: id, URL: redact.Own(redact.DisplayURL(u))})
	}
	request.Routes = a.addresses
	// The reply has the fields of a claim, and of an Attachment: what the run will write, how to remove that by
	// hand, and which nodes are replicas.
	var reply struct {
		claimReply
		adapter.Attachment
	}
	ctx, cancel := context.WithTimeout(ctx, attachWithin)
	defer cancel()
	if err := a.program.call(ctx, request, &reply); err != nil {
		return fmt.Errorf("cannot attach to %s: %w",
			phrase.Join(a.Endpoints, ", ", func(e Endpoint) string { return e.URL }), err)
	}
	a.Touches = cmp.Or(reply.Touches, "under the name "+request.Name)
	a.Stays = reply.Stays
	a.createWithin = max(attachWithin, time.Duration(reply.CreateMS)*time.Millisecond)
	a.removal = reply.Removal
	for i, e := range a.Endpoints {
		a.Endpoints[i].Replica = reply.Replicas[e.Node]
	}
	if reply.Name != "" { // the claim, revised for the store that the adapter found
		if err := a.program.setClaim(reply.claim()); err != nil {
			return err
		}
	}
	c := &a.program.claim
	// There are no proxies between the nodes, and the harness does not ask for a leader.
	c.Direct = true
	c.Leaderless = true
	// Pinyon does not administer a store that it did not start.
	c.Recovers = false
	c.Actions = nil
	c.Nodes = len(request.Nodes)
	// Nothing is started, but the final reads wait a third of Startup for a node, and should outlast a failover.
	c.Startup = 3 * c.Failover
	c.Rate = min(cmp.Or(c.Rate, attachedRate), attachedRate)
	c.Timeout = cmp.Or(c.Timeout, attachedTimeout)
	return nil
}

// Err returns why the adapter has stopped answering, or nil.
func (a *Attached) Err() error { return a.program.Err() }

// Open connects a client to a node. Nothing that it does is recorded.
func (a *Attached) Open(ctx context.Context, node string) (Client, error) {
	if a.addresses[node] == nil {
		return nil, fmt.Errorf("unknown node %q", node)
	}
	ctx = cluster.ContextWithRoutes(ctx, node, a.addresses)
	return a.Connect(ctx, fmt.Sprint("open.", a.clients.Add(1)), a.addresses[node][adapter.ClientPort])
}

// Connect opens a client that notes which endpoints serve its operations.
func (a *Attached) Connect(ctx context.Context, name, address string) (Client, error) {
	client, err := a.Target.Connect(ctx, name, address)
	if err != nil {
		return nil, err
	}
	node, _ := Routes(ctx)
	return a.tested.Track(client, node, a.isReplica(node)), nil
}

// Untested says which endpoints have served no operation, and which replicas have shown no write. It returns "" if
// there are none.
func (a *Attached) Untested() string {
	return a.tested.Untested(phrase.Each(a.Endpoints, func(e Endpoint) string { return e.Node }), a.isReplica)
}

func (a *Attached) isReplica(node string) bool {
	return slices.ContainsFunc(a.replicas(), func(e Endpoint) bool { return e.Node == node })
}

// Close removes what was written, and ends the adapter. Its error says how to remove it by
// hand. Later calls do nothing.
func (a *Attached) Close() error {
	a.closing.Lock()
	defer a.closing.Unlock()
	if a.closed {
		return nil
	}
	a.closed = true
	if !a.created {
		return a.program.Close()
	}
	limit := adapter.RemoveWithin
	if a.disposable {
		limit = caveatWithin
	}
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	var reply struct{ Caveat, Notice string }
	err := a.program.call(ctx, adapter.Request{Call: "detach"}, &reply)
	a.caveat = phrase.OneLine(reply.Caveat)
	a.notice = phrase.OneLine(reply.Notice)
	if a.disposable {
		return a.program.Close() // only the caveat was wanted
	}
	if err != nil {
		err = fmt.Errorf("could not remove %s: %w; to remove it by hand: %s", a.Touches, err,
			cmp.Or(a.removal, "delete exactly that data"))
	}
	return errors.Join(err, a.program.Close())
}

// Caveat says what the adapter could not check and why, or "". It is known after Close.
func (a *Attached) Caveat() string {
	a.closing.Lock()
	defer a.closing.Unlock()
	return a.caveat
}

// Warnings returns [Attached.Untested] and [Attached.Caveat] as warnings. They are known after Close.
func (a *Attached) Warnings() (warnings spec.Remarks) {
	// The user has chosen the endpoints of a running store, whereas a cluster may have nodes that only stand by.
	remark.NodeUntested.ExcusedIf(a.disposable).Warn(&warnings, a.Untested(), "")
	remark.Caveat.Warn(&warnings, a.Caveat(), "")
	return warnings
}

// reviseSettings adapts a run's level to the replicas among the endpoints.
func (a *Attached) reviseSettings(c *Config) error {
	planned := c.Settings()
	if err := a.allowStaleReplicaReads(c); err != nil {
		return err
	}
	c.reportRevisions(planned)
	return nil
}

// hasReplica reports whether the harness would weaken the level for the reads of some endpoint.
func (a *Attached) hasReplica() bool { return len(a.replicas()) > 0 }

// reserve takes the store for one run.
func (a *Attached) reserve() error {
	if a.recorded.Swap(true) || !a.created {
		return errors.New("each run needs new keys, from its own Attach and Create")
	}
	return nil
}

// replicas returns the endpoints that are replicas.
func (a *Attached) replicas() []Endpoint {
	return algo.Filter(a.Endpoints, func(e Endpoint) bool { return e.Replica != "" })
}

// finish removes what a run wrote. It adds to the run's summary what was not tested, and what could not be removed.
func (a *Attached) finish(c *Config, sum *Summary) {
	// Tell the user if the adapter has weakened the level because of a replica, and the run uses that level.
	if level := a.Claim().Level; cmp.Or(c.Level, level) == level && a.levelBeforeAttach != "" &&
		level != a.levelBeforeAttach && a.hasReplica() {
		remedy := "give only the primary"
		if a.disposable { // the nodes of a cluster file cannot be chosen
			remedy = "name it with --level, if the replicas promise it too"
		}
		sum.Notices = append(sum.Notices,
			fmt.Sprintf("because an endpoint is a replica, the level is %s instead of %s; "+
				"to check the stronger level, %s", level, a.levelBeforeAttach, remedy))
	}
	// Left is the error about data that was left behind. Untested names the endpoints that showed nothing.
	sum.Left = a.Close()
	sum.warnings.AddRemarks(a.Warnings()...)
	if a.notice != "" {
		sum.Notices = append(sum.Notices, a.notice)
	}
}

// allowStaleReplicaReads weakens a claim of linearizability for the reads that replicas serve, and for nothing
// else. It writes a custom level into the run's directory, and makes c name that file. It does nothing if the user
// has chosen a level, or the model needs none.
//
// The level's condition, in which a is an operation, selects the reads of a replica's clients, except those whose
// hint "server" names a primary: such a client may also ask the primary, as with a compare-and-set that does not
// match. The selected reads are freed from real time ("level: serializable") and from the order of their client's
// operations ("session: drop").
func (a *Attached) allowStaleReplicaReads(c *Config) error {
	replicas := a.replicas()
	// An analysis is a model that has its own checks, in place of a level.
	_, needsNoLevel := workload.ModelEntry(a.Claim().Model).Analysis()
	if c.Level != "" || cmp.Or(a.Claim().Level, "linearizable") != "linearizable" || needsNoLevel ||
		len(replicas) == 0 {
		return nil
	}
	atReplica := "(" + phrase.Join(replicas, " || ", func(e Endpoint) string {
		return fmt.Sprintf("a.node == %q", e.Node)
	}) + ")"
	for _, e := range a.Endpoints {
		if e.Replica == "" {
			atReplica += fmt.Sprintf(" && a.server != %q", e.Node)
		}
	}
	c.Level = filepath.Join(c.Dir, "replicas.yaml")
	return os.WriteFile(c.Level, fmt.Appendf(nil, `level: linearizable-except-replicas
version: 1
fields: {server: string}
operations:
  - when: a.kind == "read" && %s
    level: serializable
    session: drop
`, atReplica), 0o644)
}
