package harness

// This file makes a Target of a cluster file. The file supplies the commands that start the nodes. The clients come
// from an adapter, which attaches to the started nodes just as it would to a store that was already running.

import (
	"context"
	"errors"
	"slices"

	"pinyon/harness/adapter"
	"pinyon/harness/internal/adapterproc"
	"pinyon/harness/internal/cluster"
	"pinyon/harness/internal/clusterfile"
	"pinyon/harness/internal/privatenet"
	"pinyon/harness/internal/process"
)

// clusterFileTarget is the Target of a cluster file. ClusterTarget returns one that has no nodes yet. For each
// run, moveTo makes a copy that belongs to that run's nodes.
type clusterFileTarget struct {
	file           *ClusterFile
	adapterCommand []string
	config         adapter.Config
	claim          Claim

	// The other fields are set only in a copy.
	*clusterfile.Nodes // supplies Ping, Bootstrap, Leader, Recover and Act
	cluster            *cluster.Cluster
	network            *privatenet.Network
	site               Site      // the nodes' URLs, at addresses that no fault affects
	clients            *Attached // the adapter, once Bootstrap has attached it
}

// ClusterTarget returns the store that a cluster file describes. adapterCommand is a program and its arguments; it
// must be an adapter that can attach to the file's URL. config takes precedence over the file's workload and options,
// and its Server reaches the file's commands as PINYON_SERVER. The target always runs on a private network.
func ClusterTarget(
	ctx context.Context, file *ClusterFile, adapterCommand []string, config adapter.Config,
) (Target, error) {
	if err := file.parsed.CheckSettings(config.Options); err != nil {
		return nil, err
	}
	d := &clusterFileTarget{file: file, adapterCommand: adapterCommand, config: config}
	// Each run has an adapter process of its own. This one is only asked for the claim, so it needs no private
	// network: the empty placement is this machine as it is.
	config = d.file.parsed.AdapterConfig(config)
	start := adapterproc.SupervisedAt(process.Placement{}, file.parsed.Dialed().Env)
	program, err := openProgram(ctx, adapterCommand, config, start)
	if err != nil {
		return nil, err
	}
	if err := errors.Join(program.claim.canAttach(config), program.Close()); err != nil {
		return nil, err
	}
	d.claim = file.overrideClaim(program.claim)
	return d, nil
}

// moveTo returns the copy of the target for the cluster c, whose private network exists but has no process yet.
func (d *clusterFileTarget) moveTo(_ context.Context, c *cluster.Cluster, network *privatenet.Network) (Target, error) {
	moved := &clusterFileTarget{file: d.file, adapterCommand: d.adapterCommand, config: d.config,
		claim: d.claim, cluster: c, network: network}
	moved.Nodes = d.file.parsed.On(c, network)
	var err error
	moved.site, err = d.file.site(moved.Dialed(), moved.PlaceOf)
	moved.Options = d.config.Options
	moved.Server = d.config.Server
	moved.Attach = func(ctx context.Context) (retry bool, err error) {
		err = moved.attachAndCreate(ctx)
		return !errors.Is(err, ErrWorkload) && !errors.Is(err, ErrOption) && !errors.Is(err, adapter.ErrPermanent), err
	}
	return moved, err
}

// extendStore adds what the cluster knows only of a store from a cluster file.
func (d *clusterFileTarget) extendStore(store *cluster.Store) {
	store.Ready = d.CheckReady
	store.FormGroup = d.FormGroup
	store.Services = d.file.parsed.ServiceSettings()
	store.Explain = d.StartAndExplain
	store.StandIn = d.StandInForLeader
	store.Scripted = true
	store.Mounts = d.Mounts
}

func (d *clusterFileTarget) Claim() Claim { return d.claim }

// Command returns the file's start command for a node.
func (d *clusterFileTarget) Command(node NodeSpec) (Command, error) {
	return d.Nodes.Command(node), nil
}

// attachAndCreate makes one attempt to attach the adapter and create the run's table or prefix. On success the
// adapter becomes d.clients, the source of the run's clients. Each attempt has a new adapter process, since an
// adapter expects only one attach call.
func (d *clusterFileTarget) attachAndCreate(ctx context.Context) error {
	attached, err := d.attach(ctx, d.config)
	if err != nil {
		return err
	}
	if err := attached.Create(ctx); err != nil {
		return errors.Join(err, attached.program.Close())
	}
	d.clients = attached
	return nil
}

// attach starts the adapter inside the network, and has it contact the nodes.
func (d *clusterFileTarget) attach(ctx context.Context, config adapter.Config) (*Attached, error) {
	// The context of Bootstrap carries bare addresses, which would replace the URLs in the adapter's request.
	ctx = cluster.ContextWithRoutes(ctx, "", nil)
	// The adapter runs on the clients' host, with the file's environment variables.
	start := adapterproc.SupervisedAt(cluster.PlaceClients(d.network), d.file.parsed.Dialed().Env)
	return attachWith(ctx, d.adapterCommand, d.file.parsed.AdapterConfig(config), d.site, start)
}

// Connect translates the client's addresses to URLs, and passes them to the adapter. Each client has IP addresses of
// its own for the nodes, by which the network applies the faults of that client's links.
func (d *clusterFileTarget) Connect(ctx context.Context, name, _ string) (Client, error) {
	ownNode, addresses := Routes(ctx)
	nodes := d.Dialed()
	placeOf := func(node string) string { return clusterfile.IPIn(addresses[node][adapter.ClientPort]) }
	if d.Mounts(ownNode) {
		placeOf = d.PlaceOf // a client reaches a directory without the network
	}
	site, err := d.file.site(nodes, placeOf)
	if err != nil {
		return nil, err
	}
	urls := map[string]map[string]string{}
	names := d.AdapterNames()
	for i, node := range names {
		urls[node] = map[string]string{adapter.ClientPort: site.nodes()[i].String()}
	}
	ownNode = names[slices.Index(nodes, ownNode)]
	ctx = cluster.ContextWithRoutes(ctx, ownNode, urls)
	return d.clients.Connect(ctx, name, urls[ownNode][adapter.ClientPort])
}

// applyRevisedClaim updates a run's configuration once the adapter has attached. The adapter may have revised its
// claim for the store that it found, or have found replicas. givenMix is the user's mix of operations, or nil.
func (d *clusterFileTarget) applyRevisedClaim(c *Config, givenMix Mix) error {
	planned := c.Settings()
	plannedFailover := d.claim.Failover // the faults have been planned already
	d.claim = d.file.overrideClaim(d.clients.Claim())
	d.claim.Failover = plannedFailover
	if givenMix == nil {
		c.Mix = defaultMix(d.claim)
	}
	if err := c.Mix.CheckSupportedBy(d.claim.forWorkload()); err != nil {
		return err
	}
	// Refuse a continuous run that the revised claim does not allow. This comes first, because the steps below
	// name definitions by paths that only the run's directory resolves.
	if err := c.checkEndless(); err != nil {
		return err
	}
	if d.file.Level() == "" { // a level in the file applies to all reads, like --level
		if err := d.clients.allowStaleReplicaReads(c); err != nil {
			return err
		}
	}
	c.reportRevisions(planned)
	// The run's directory keeps a copy of each definition that is a YAML file. Only at this point are they final.
	return c.copyDefinitionFiles()
}

// hasReplica is that of the attached adapter, except that a level in the file applies to replicas too.
func (d *clusterFileTarget) hasReplica() bool {
	return d.clients != nil && d.file.Level() == "" && d.clients.hasReplica()
}

// finish adds to a run's summary what the adapter did not test.
func (d *clusterFileTarget) finish(c *Config, sum *Summary) { d.clients.finish(c, sum) }

// Err says why the adapter answers no more, or returns nil.
func (d *clusterFileTarget) Err() error {
	if d.clients == nil {
		return nil
	}
	return d.clients.Err()
}

// Close ends the adapter. It is not asked to remove its data, since the user may want to inspect the nodes' files.
func (d *clusterFileTarget) Close() error {
	if d.clients == nil {
		return nil
	}
	return d.clients.program.Close()
}
