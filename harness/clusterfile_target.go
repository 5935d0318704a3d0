package harness

// This file makes a Target of a cluster file. The file supplies the commands that start the nodes. The clients come
// from an adapter, which attaches to the started nodes just as it would to a store that was already running.
//
// The work is spread over four more files. clusterfile_commands.go runs the file's commands on the nodes,
// clusterfile_startup.go waits for the nodes and explains why one did not come up, clusterfile_promises.go has the
// store's actions and settings, and clusterfile_running.go keeps a cluster running outside a run.

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/netip"
	"slices"
	"sync/atomic"
	"time"

	"pinyon/faultnet"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/adapterproc"
	"pinyon/harness/internal/cluster"
	"pinyon/harness/internal/privatenet"
	"pinyon/harness/internal/process"
)

// defaultClusterStartup is how long the nodes of a cluster file may take to start, unless the file says otherwise.
const defaultClusterStartup = time.Minute

// clusterFileTarget is the Target of a cluster file. ClusterTarget returns one that has no nodes yet. For each
// run, moveTo makes a copy that belongs to that run's nodes.
type clusterFileTarget struct {
	file           *ClusterFile
	adapterCommand []string
	config         adapter.Config
	claim          Claim

	// The other fields are set only in a copy.
	cluster *cluster.Cluster
	network *privatenet.Network
	site    Site                // the nodes' URLs, at addresses that no fault affects
	scrub   func(string) string // hides the secrets of the URLs and of the environment
	clients *Attached           // the adapter, once Bootstrap has attached it
	// lastWait is what the startup was last waiting for, to explain a failure.
	lastWait atomic.Pointer[startupWait]
	standIns atomic.Int64 // counts the calls of standInForLeader
}

// ClusterTarget returns the store that a cluster file describes. adapterCommand is a program and its arguments; it
// must be an adapter that can attach to the file's URL. config takes precedence over the file's workload and options,
// and its Server reaches the file's commands as PINYON_SERVER. The target always runs on a private network.
func ClusterTarget(
	ctx context.Context, file *ClusterFile, adapterCommand []string, config adapter.Config,
) (Target, error) {
	if err := file.checkSettings(config.Options); err != nil {
		return nil, err
	}
	d := &clusterFileTarget{file: file, adapterCommand: adapterCommand, config: config}
	// Each run has an adapter process of its own. This one is only asked for the claim, so it needs no private
	// network: the empty placement is this machine as it is. The Site serves only to hide the environment's
	// secrets.
	config = d.adapterConfig(config)
	site := Site{env: file.env}
	program, err := openProgram(ctx, adapterCommand, config, site.scrubber(), adapterproc.SupervisedAt(process.Placement{}, file.env))
	if err != nil {
		return nil, err
	}
	if err := errors.Join(program.claim.canAttach(config), program.Close()); err != nil {
		return nil, err
	}
	d.claim = file.overrideClaim(program.claim)
	return d, nil
}

// adapterConfig adds the file's workload and options to what the user has chosen. Disposable tells the adapter
// that the whole store is Pinyon's own, and is thrown away afterwards.
func (d *clusterFileTarget) adapterConfig(chosen adapter.Config) adapter.Config {
	options := maps.Clone(d.file.options)
	maps.Copy(options, chosen.Options)
	for _, setting := range d.file.settings {
		delete(options, setting.Name) // these are for the file's commands
	}
	return adapter.Config{
		Attach:     true,
		Disposable: true,
		Workload:   cmp.Or(chosen.Workload, d.file.workload),
		Options:    options,
	}
}

// overrideClaim returns an adapter's claim with the file's settings. The adapter knows the operations and what they
// promise, but how the nodes behave is for the file alone to say.
func (f *ClusterFile) overrideClaim(c Claim) Claim {
	c.Name = f.name
	c.Nodes = cmp.Or(f.claim.Nodes, 3)
	c.Startup = cmp.Or(f.claim.Startup, defaultClusterStartup)
	c.Unprivileged = f.claim.Unprivileged
	c.AllowCrashes = f.claim.AllowCrashes
	c.Leaderless = f.leader == ""
	c.Recovers = f.recover != ""
	// On a private network, faults reach the links whatever addresses the nodes use. The file's commands choose
	// the ports, so the harness assigns no further ones.
	c.Direct = false
	c.Ports = nil
	// Faults that aim at the leader are then allowed even if the store is Leaderless; see standInForLeader.
	c.fromClusterFile = true

	c.Failover = cmp.Or(f.claim.Failover, c.Failover)
	c.Timeout = cmp.Or(f.claim.Timeout, c.Timeout)
	c.Keys = cmp.Or(f.claim.Keys, c.Keys)
	c.Rate = cmp.Or(f.claim.Rate, c.Rate)
	c.Model = cmp.Or(f.claim.Model, c.Model)
	c.Level = cmp.Or(f.claim.Level, c.Level)
	if f.claim.Oracles != nil {
		c.Oracles = f.claim.Oracles
	}
	f.overridePromises(&c)
	c.origins = f.overrideOrigins(c.origins)
	return c
}

// moveTo returns the copy of the target for the cluster c, whose private network exists but has no process yet.
func (d *clusterFileTarget) moveTo(_ context.Context, c *cluster.Cluster, network *privatenet.Network) (Target, error) {
	moved := &clusterFileTarget{file: d.file, adapterCommand: d.adapterCommand, config: d.config,
		claim: d.claim, cluster: c, network: network}
	var err error
	moved.site, err = d.file.site(c.Topology.Nodes, moved.ipOf)
	moved.scrub = moved.site.scrubber()
	for _, id := range c.Topology.Nodes {
		c.Log(id).Scrub = moved.scrub
	}
	return moved, err
}

// extendStore adds what the cluster knows only of a store from a cluster file.
func (d *clusterFileTarget) extendStore(store *cluster.Store) {
	store.Ready = d.checkReady
	store.Explain = d.startAndExplain
	store.StandIn = d.standInForLeader
	store.Secrets = d.site.secrets()
	store.Scripted = true
}

// ipOf returns a node's own IP address.
func (d *clusterFileTarget) ipOf(node string) string {
	return d.network.IP(faultnet.Link{From: cluster.Admin, To: node}).String()
}

// nodeAt returns the node that has the given IP address, or "".
func (d *clusterFileTarget) nodeAt(ip string) string {
	nodes := d.cluster.Topology.Nodes
	if i := slices.IndexFunc(nodes, func(node string) bool { return d.ipOf(node) == ip }); i >= 0 {
		return nodes[i]
	}
	return ""
}

// ipIn returns the IP address of an address of the form IP:PORT, as the cluster passes to a Target. The port means
// nothing for a cluster file, whose URL has its own.
func ipIn(address string) string {
	parsed, _ := netip.ParseAddrPort(address)
	return parsed.Addr().String()
}

func (d *clusterFileTarget) Claim() Claim { return d.claim }

// Connect translates the client's addresses to URLs, and passes them to the adapter. Each client has IP addresses of
// its own for the nodes, by which the network applies the faults of that client's links.
func (d *clusterFileTarget) Connect(ctx context.Context, name, _ string) (Client, error) {
	ownNode, addresses := Routes(ctx)
	nodes := d.cluster.Topology.Nodes
	site, err := d.file.site(nodes, func(node string) string { return ipIn(addresses[node][adapter.ClientPort]) })
	if err != nil {
		return nil, err
	}
	urls := map[string]map[string]string{}
	for i, node := range nodes {
		urls[node] = map[string]string{adapter.ClientPort: site.nodes()[i].String()}
	}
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
		c.Mix = DefaultMix(d.claim)
	}
	if err := c.Mix.checkSupportedBy(d.claim); err != nil {
		return err
	}
	// Refuse a continuous run that the revised claim does not allow. This comes first, because the steps below
	// name definitions by paths that only the run's directory resolves.
	if err := c.checkEndless(); err != nil {
		return err
	}
	if d.file.claim.Level == "" { // a level in the file applies to all reads, like --level
		if err := d.clients.allowStaleReplicaReads(c); err != nil {
			return err
		}
	}
	c.reportRevisions(planned)
	// The run's directory keeps a copy of each definition that is a YAML file. Only at this point are they final.
	return c.copyDefinitionFiles()
}

// standInForLeader returns the node that a fault hits in place of the leader, if the file cannot name one. Profiles
// such as kill aim about half of their faults at the leader, and those should not be lost. The nodes take turns.
func (d *clusterFileTarget) standInForLeader() string {
	nodes := d.cluster.Topology.Nodes
	turn := d.standIns.Add(1) - 1
	return nodes[turn%int64(len(nodes))]
}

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
