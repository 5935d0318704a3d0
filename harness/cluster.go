package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"pinyon/faultnet"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/async"
	"pinyon/harness/internal/nodelog"
	"pinyon/harness/internal/privatenet"
	"pinyon/harness/internal/process"
)

// admin is the name under which the harness itself speaks to nodes: through
// links that no fault touches.
const admin = "admin"

// startWithin is how long a store may take to start, and a node to restart, unless the claim says otherwise.
const startWithin = time.Minute

// cluster is the running store: a process for each node and a proxy for each
// link, unless it is attached.
type cluster struct {
	attached *Attached // nil if the harness starts the nodes

	target  Target
	network *faultnet.Network
	private *privatenet.Network // replaces the proxies of network, unless it is nil
	topo    faultnet.Topology
	dir     string
	toClose []io.Closer                         // the nodes' ports and temporary folders
	routes  map[faultnet.Link]map[string]string // each link's addresses, by port

	upgrades   []string // see Config.Upgrades
	disks      disks
	counters   faultCounters
	lastLeader atomic.Value // a string

	mutex  sync.Mutex
	nodes  map[string]*node
	frozen bool                        // for inspection: nothing moves any node again
	probed map[faultnet.Link]time.Time // when the last probe of a link ended
}

// node is one node and its process.
type node struct {
	spec         NodeSpec
	process      *process.Process
	incarnations []incarnation // all its processes so far; the last is process
	log          *nodelog.Log
	paused       bool
	// foundTaken says that another program listened on one of its ports at its first start.
	foundTaken bool
	excuse     string // why it may stop or refuse to start, or ""; see excuse.go

	backgroundExits []backgroundExit // see crash_background.go

	// The fields below, and Rejoin and Server of spec, belong to the fault whose turn it is at the node. It changes
	// spec only with the cluster's mutex held, so that others may copy it.
	program  string // the path of its latest command
	upgrades int    // how many upgrades it has had
	emptied  bool   // a replacement has emptied its data directory, and it has not been started since
}

// newCluster opens every proxy, so that addresses are known before anything
// starts.
func newCluster(target Target, topo faultnet.Topology, dir string, seed uint64) (*cluster, error) {
	c, err := prepareCluster(target, topo, dir, seed)
	if err != nil {
		return c, err
	}
	for _, name := range target.Claim().portNames() {
		if err := c.openPort(name); err != nil {
			return c, err
		}
	}
	for id, n := range c.nodes {
		port := n.spec.Ports[adapter.ClientPort]
		n.spec.Listen, n.spec.Peers = port.Listen, port.Peers
		c.network.Aim(id, port.Listen)
	}
	return c, nil
}

// prepareCluster creates the nodes' directories and logs, but no addresses yet.
// The caller must close the cluster, also after an error.
func prepareCluster(target Target, topo faultnet.Topology, dir string, seed uint64) (*cluster, error) {
	c := &cluster{target: target, network: faultnet.New(seed), topo: topo, dir: dir, nodes: map[string]*node{},
		probed: map[faultnet.Link]time.Time{}, routes: map[faultnet.Link]map[string]string{}}
	links := append(topo.Peers(), topo.ClientLinks()...)
	for _, n := range topo.Nodes {
		links = append(links, faultnet.Link{From: admin, To: n})
	}
	for _, l := range links {
		c.routes[l] = map[string]string{}
	}
	for _, id := range topo.Nodes {
		data, err := c.dataDir(id)
		if err != nil {
			return c, err
		}
		log, err := nodelog.Open(filepath.Join(dir, "node-"+id+".log"))
		if err != nil {
			return c, err
		}
		c.nodes[id] = &node{spec: NodeSpec{ID: id, Dir: data, Nodes: topo.Nodes, Ports: map[string]adapter.Port{}}, log: log}
	}
	return c, nil
}

// address is where a link's first end dials the other.
func (c *cluster) address(l faultnet.Link) string {
	if c.attached != nil {
		return c.attached.addresses[l.To][adapter.ClientPort]
	}
	if c.private != nil {
		return c.privateAddresses(l)[adapter.ClientPort]
	}
	return c.network.Addr(l)
}

// startedNodes are the nodes whose processes are the harness's.
func (c *cluster) startedNodes() []string {
	if c.attached != nil {
		return nil
	}
	return c.topo.Nodes
}

// addresses are those of all nodes, through the admin's links.
func (c *cluster) addresses() map[string]string {
	m := map[string]string{}
	for _, id := range c.topo.Nodes {
		m[id] = c.address(faultnet.Link{From: admin, To: id})
	}
	return m
}

// start starts every node and waits until all answer.
func (c *cluster) start(ctx context.Context) error {
	for _, id := range c.topo.Nodes {
		if err := c.launch(ctx, id); err != nil {
			return err
		}
	}
	for _, id := range c.topo.Nodes {
		if err := c.awaitResponse(ctx, id); err != nil {
			return err
		}
	}
	if err := c.target.Bootstrap(c.withRoutes(ctx, faultnet.Link{From: admin}), c.addresses()); err != nil {
		return fmt.Errorf("bootstrap: %w", err)
	}
	if err := c.probeAll(ctx); err != nil {
		return err
	}
	c.disks.sync() // a real store is set up long before the power fails
	return c.allStarted(ctx)
}

// bindTime is how long a node may take to find that its port is taken.
const bindTime = 10 * time.Second

// allStarted returns an error for a node that has ended. Whoever had taken the port of a
// node may have answered for it, so such a node gets the time to fail.
func (c *cluster) allStarted(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, bindTime)
	defer cancel()
	for _, id := range c.topo.Nodes {
		p := c.process(id)
		if c.nodes[id].foundTaken {
			_ = p.Wait(ctx) // ended tells how
		}
		if !p.Alive() {
			return c.exitError(id)
		}
	}
	return nil
}

// banner marks each start in the node's log.
func (n *node) banner() string { return "-- " + n.spec.ID + " starts" }

// nodeNotices returns what a user should know about how the nodes behaved, apart from their exits.
func (c *cluster) nodeNotices(plan *faultnet.Schedule) []string {
	notices := slices.Concat(c.udpNotices(plan), c.sharedSocketNotices())
	for _, id := range c.startedNodes() {
		notices = append(notices, c.nodes[id].log.Notices(id)...)
	}
	return notices
}

// probeAll has one exchange over every link: a probe that cannot succeed would
// take every silence for a fault.
func (c *cluster) probeAll(ctx context.Context) error {
	if c.private != nil {
		return nil // there, a link fault is verified by its packets, not by pings
	}
	links := append(c.topo.Peers(), c.topo.ClientLinks()...)
	errs := make([]error, len(links))
	turns := make(chan struct{}, 16)
	async.Each(links, func(i int, l faultnet.Link) {
		turns <- struct{}{}
		defer func() { <-turns }()
		for attempt := range 3 { // a slow machine is no dead link
			if errs[i] = c.ping(ctx, l, 2*time.Second<<attempt); errs[i] == nil || ctx.Err() != nil {
				return
			}
		}
		errs[i] = fmt.Errorf("ping failed on healthy link %s: %w", l, errs[i])
	})
	return errors.Join(errs...)
}

// awaitResponse waits until a node answers, or has ended.
func (c *cluster) awaitResponse(ctx context.Context, id string) error {
	var last error
	began := time.Now()
	for pause := 10 * time.Millisecond; ctx.Err() == nil; pause = min(pause+pause/8, 100*time.Millisecond) {
		limit := min(max(time.Second, time.Since(began)/4), 5*time.Second) // it grows, for a slow machine
		err := c.ping(ctx, faultnet.Link{From: admin, To: id}, limit)
		if described, ok := c.target.(*clusterFileTarget); ok && err == nil {
			err = described.checkReady(ctx, id)
		}
		switch {
		case !c.process(id).Alive():
			return c.exitError(id)
		case err == nil:
			return nil
		case c.isFrozen():
			return fmt.Errorf("node %s was frozen while it restarted", id)
		case last == nil || ctx.Err() == nil:
			last = err
		}
		time.Sleep(pause)
	}
	return fmt.Errorf("node %s is not responding (%v); see %s", id, last, filepath.Join(c.dir, "node-"+id+".log"))
}

// ping has one exchange over a link.
func (c *cluster) ping(ctx context.Context, l faultnet.Link, limit time.Duration) error {
	address := c.address(l)
	if address == "" {
		return fmt.Errorf("link %s has no address", l)
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	defer func() {
		c.mutex.Lock()
		c.probed[l] = time.Now()
		c.mutex.Unlock()
	}()
	return c.target.Ping(ctx, address)
}

// used are the links that carried bytes shortly before, beside those of probes.
func (c *cluster) used() map[faultnet.Link]bool {
	counters := c.network.Counters()
	c.mutex.Lock()
	defer c.mutex.Unlock()
	m := map[faultnet.Link]bool{}
	for _, n := range counters {
		// The last bytes of a probe are counted just after it has ended.
		own := n.LastForwarded.Before(c.probed[n.Link].Add(probeTail))
		m[n.Link] = !n.LastForwarded.IsZero() && !own && time.Since(n.LastForwarded) < busyWithin
	}
	return m
}

// kill ends the process of a node. Nobody waits for its end with the mutex held,
// so that all nodes can be killed at one instant. Until it is started again its
// links refuse dials, as a dead node does: a link that took them would leave
// everybody who dials without an answer, where there is no doubt.
func (c *cluster) kill(id string) error {
	c.network.Aim(id, "")
	p := c.process(id)
	p.Doom() // first, because aborting a call that the disk holds sends the signal
	c.abortDiskCalls(id)
	return p.Kill()
}

// isUp reports whether a node's process exists. It may be paused.
func (c *cluster) isUp(id string) bool {
	p := c.process(id)
	return p != nil && p.Alive()
}

// process is that of a node: of now, a restart gives it another.
func (c *cluster) process(id string) *process.Process {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.nodes[id].process
}

// restart starts a node that was killed and waits until it answers.
// It calls launched in between, even if the node could not be started.
func (c *cluster) restart(ctx context.Context, id string, launched func()) error {
	limit := max(healWithin, cmp.Or(c.target.Claim().Startup, startWithin))
	if c.nodes[id].emptied {
		limit = max(limit, startWithin) // it is set up like a new node
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	defer c.disks.trackRestart(id)()
	var err error
	if p := c.process(id); p != nil && !p.Doomed() {
		err = c.kill(id) // the node has exited by itself, and may have left other processes and its mount behind
	}
	if err == nil {
		err = c.launch(ctx, id)
	}
	if err == nil {
		c.network.Aim(id, c.nodes[id].spec.Listen)
	}
	launched()
	if err != nil {
		return err
	}
	err = c.awaitResponse(ctx, id)
	if !c.process(id).Alive() {
		c.network.Aim(id, "") // its port may be another's now
	}
	return err
}

func (c *cluster) pause(id string) error {
	c.mutex.Lock()
	c.nodes[id].paused = true
	c.mutex.Unlock()
	c.finishDiskCalls(id)
	return c.process(id).Pause() // unlocked, so that several nodes stop at once
}

func (c *cluster) resume(id string) error {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	n := c.nodes[id]
	if !n.paused || c.frozen {
		return nil
	}
	n.paused = false
	return n.process.Resume()
}

// mainPIDs are the main processes of the nodes that are up.
func (c *cluster) mainPIDs() map[string]int {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	m := map[string]int{}
	for id, n := range c.nodes {
		if n.process != nil && n.process.Alive() {
			m[id] = n.process.PID()
		}
	}
	return m
}

// isFrozen reports whether the store is frozen.
func (c *cluster) isFrozen() bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.frozen
}

// freeze stops every node where it is.
func (c *cluster) freeze() (err error) {
	c.mutex.Lock()
	c.frozen = true
	c.mutex.Unlock()
	for _, id := range c.startedNodes() {
		if failed := c.pause(id); c.process(id).Alive() {
			err = errors.Join(err, failed)
		}
	}
	return err
}

// close ends every process and every link, whatever fails on the way.
func (c *cluster) close() (err error) {
	errs := make([]error, len(c.topo.Nodes))
	async.Each(c.topo.Nodes, func(i int, id string) {
		if n := c.nodes[id]; n != nil {
			if p := c.process(id); p != nil {
				errs[i] = p.Stop()
			}
			errs[i] = errors.Join(errs[i], n.log.Close())
		}
	})
	err = errors.Join(errors.Join(errs...), c.disks.close(), c.network.Close())
	for _, h := range slices.Backward(c.toClose) { // an adapter ends before the network that it runs on
		err = errors.Join(err, h.Close())
	}
	return err
}
