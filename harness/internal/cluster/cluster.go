package cluster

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
	"pinyon/harness/internal/process"
)

// Admin is the name under which the harness itself speaks to nodes: through
// links that no fault touches.
const Admin = "admin"

// startWithin is how long a store may take to start, and a node to restart, unless the store says otherwise.
const startWithin = time.Minute

// restartWithin is how long a node may always take to restart, even if its store starts faster.
const restartWithin = 5 * time.Second

// maxPingTime is the most to which the time limit of a ping grows while a node starts.
const maxPingTime = 5 * time.Second

// Cluster is the nodes of a store and the links between them. It is safe for concurrent use.
type Cluster struct {
	Topology faultnet.Topology

	store    Store
	location Location
	links    Links
	dir      string
	toClose  []io.Closer // the network, the nodes' ports and temporary folders

	disks      disks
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

// New prepares the nodes of a store at a location, and starts none. Their logs and data go into dir. The caller
// must close the cluster, also after an error.
func New(ctx context.Context, store Store, at Location, topo faultnet.Topology, dir string) (*Cluster, error) {
	c := &Cluster{Topology: topo, store: store, location: at, dir: dir, nodes: map[string]*node{},
		probed: map[faultnet.Link]time.Time{}, disks: disks{spared: map[string][]string{}}}
	return c, at.open(ctx, c)
}

// addNodes creates the nodes' directories and logs, but no addresses yet.
func (c *Cluster) addNodes() error {
	for _, id := range c.Topology.AllNodes() {
		data, err := c.dataDir(id)
		if err != nil {
			return err
		}
		log, err := nodelog.Open(filepath.Join(c.dir, "node-"+id+".log"))
		if err != nil {
			return err
		}
		spec := NodeSpec{ID: id, Dir: data, Nodes: c.Topology.GroupOf(id), Ports: map[string]adapter.Port{}}
		c.nodes[id] = &node{spec: spec, log: log}
	}
	return nil
}

// Traits says what a run can do where the nodes live.
func (c *Cluster) Traits() Traits { return c.location.Traits() }

// StartLimit returns how long the store may take to start.
func (c *Cluster) StartLimit() time.Duration { return cmp.Or(c.store.Startup, startWithin) }

// StartedNodes are the nodes whose processes are the harness's, including those of services. Only these have a Spec, a
// Log and a Process.
func (c *Cluster) StartedNodes() []string {
	if !c.Traits().OwnsNodes {
		return nil
	}
	return c.Topology.AllNodes()
}

// Spec describes a node as it is at present. It is empty unless the node is among StartedNodes.
func (c *Cluster) Spec(id string) NodeSpec {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if n := c.nodes[id]; n != nil {
		return n.spec
	}
	return NodeSpec{}
}

// Log returns the log of a node, or nil unless the node is among StartedNodes.
func (c *Cluster) Log(id string) *nodelog.Log {
	if n := c.nodes[id]; n != nil {
		return n.log
	}
	return nil
}

// Banner is the line with which the harness marks each start in a node's log.
func Banner(id string) string { return "-- " + id + " starts" }

// Notices returns what a user should know about how the nodes behaved, apart from their exits.
func (c *Cluster) Notices(plan *faultnet.Schedule) []string {
	notices := c.location.notices(plan)
	for _, id := range c.StartedNodes() {
		notices = append(notices, c.nodes[id].log.Notices(id)...)
	}
	return notices
}

// Start returns when the store can be used, or has not come up within its time limit.
func (c *Cluster) Start(ctx context.Context) (err error) {
	ctx, cancel := context.WithTimeout(ctx, c.StartLimit())
	defer cancel()
	if c.store.Explain != nil {
		err = c.store.Explain(ctx, c.location.start)
	} else {
		err = c.location.start(ctx)
	}
	if err != nil {
		return fmt.Errorf("starting %s: %w", c.store.Name, err)
	}
	return nil
}

// startNodes starts one group of nodes after the other, and bootstraps the store. It then calls checkLinks.
func (c *Cluster) startNodes(ctx context.Context, checkLinks func(context.Context) error) error {
	for _, group := range c.Groups() {
		if err := c.startGroup(ctx, group); err != nil {
			return err
		}
	}
	if err := c.store.Bootstrap(c.WithRoutes(ctx, faultnet.Link{From: Admin}), c.Addresses()); err != nil {
		return fmt.Errorf("bootstrap: %w", err)
	}
	if err := checkLinks(ctx); err != nil {
		return err
	}
	c.disks.sync() // a real store is set up long before the power fails
	return c.allStarted(ctx)
}

// startGroup starts the nodes of the store or of one service, and waits until all answer and have formed a group.
func (c *Cluster) startGroup(ctx context.Context, nodes []string) error {
	for _, id := range nodes {
		if err := c.Launch(ctx, id); err != nil {
			return err
		}
	}
	for _, id := range nodes {
		if err := c.awaitResponse(ctx, id); err != nil {
			return err
		}
	}
	if c.store.FormGroup == nil {
		return nil
	}
	return c.store.FormGroup(ctx, nodes[0])
}

// bindTime is how long a node may take to find that its port is taken.
const bindTime = 10 * time.Second

// allStarted returns an error for a node that has ended. Whoever had taken the port of a
// node may have answered for it, so such a node gets the time to fail.
func (c *Cluster) allStarted(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, bindTime)
	defer cancel()
	for _, id := range c.Topology.AllNodes() {
		p := c.Process(id)
		if c.nodes[id].foundTaken {
			_ = p.Wait(ctx) // ended tells how
		}
		if !p.Alive() {
			return c.exitError(id)
		}
	}
	return nil
}

// awaitResponse waits until a node answers, or has ended.
func (c *Cluster) awaitResponse(ctx context.Context, id string) error {
	var last error
	began := time.Now()
	for pause := 10 * time.Millisecond; ctx.Err() == nil; pause = min(pause+pause/8, 100*time.Millisecond) {
		limit := min(max(time.Second, time.Since(began)/4), maxPingTime) // it grows, for a slow machine
		err := c.Ping(ctx, faultnet.Link{From: Admin, To: id}, limit)
		if err == nil && c.store.Ready != nil {
			err = c.store.Ready(ctx, id)
		}
		switch {
		case !c.Process(id).Alive():
			return c.exitError(id)
		case err == nil:
			return nil
		case c.IsFrozen():
			return fmt.Errorf("node %s was frozen while it restarted", id)
		case last == nil || ctx.Err() == nil:
			last = err
		}
		time.Sleep(pause)
	}
	return fmt.Errorf("node %s is not responding (%v); see %s", id, last, filepath.Join(c.dir, "node-"+id+".log"))
}

// Kill ends the process of a node. Nobody waits for its end with the mutex held,
// so that all nodes can be killed at one instant.
func (c *Cluster) Kill(id string) error {
	c.location.setRunning(id, false)
	p := c.Process(id)
	p.Doom() // first, because aborting a call that the disk holds sends the signal
	c.abortDiskCalls(id)
	return p.Kill()
}

// IsUp reports whether a node's process exists. It may be paused.
func (c *Cluster) IsUp(id string) bool {
	p := c.Process(id)
	return p != nil && p.Alive()
}

// Process returns the current process of a node, or nil before its first start. A restart gives the node another.
func (c *Cluster) Process(id string) *process.Process {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.nodes[id].process
}

// Restart starts a node that was killed and waits until it answers.
// It calls launched in between, even if the node could not be started.
func (c *Cluster) Restart(ctx context.Context, id string, launched func()) error {
	limit := max(restartWithin, c.StartLimit())
	if c.nodes[id].emptied {
		limit = max(limit, startWithin) // it is set up like a new node
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	defer c.disks.trackRestart(id)()
	var err error
	if p := c.Process(id); p != nil && !p.Doomed() {
		err = c.Kill(id) // the node has exited by itself, and may have left other processes and its mount behind
	}
	if err == nil {
		err = c.Launch(ctx, id)
	}
	if err == nil {
		c.location.setRunning(id, true)
	}
	launched()
	if err != nil {
		return err
	}
	err = c.awaitResponse(ctx, id)
	if !c.Process(id).Alive() {
		c.location.setRunning(id, false) // its port may be another's now
	}
	return err
}

// Pause stops all processes of a node where they are.
func (c *Cluster) Pause(id string) error {
	c.mutex.Lock()
	c.nodes[id].paused = true
	c.mutex.Unlock()
	c.finishDiskCalls(id)
	return c.Process(id).Pause() // unlocked, so that several nodes stop at once
}

// IsPaused reports whether the harness has paused a node.
func (c *Cluster) IsPaused(id string) bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.nodes[id].paused
}

// Resume lets a paused node go on, unless the store is frozen.
func (c *Cluster) Resume(id string) error {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	n := c.nodes[id]
	if !n.paused || c.frozen {
		return nil
	}
	n.paused = false
	return n.process.Resume()
}

// MainPIDs are the main processes of the nodes that are up.
func (c *Cluster) MainPIDs() map[string]int {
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

// IsFrozen reports whether the store is frozen.
func (c *Cluster) IsFrozen() bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.frozen
}

// Freeze stops every node where it is.
func (c *Cluster) Freeze() (err error) {
	c.mutex.Lock()
	c.frozen = true
	c.mutex.Unlock()
	for _, id := range c.StartedNodes() {
		if c.Process(id) == nil {
			continue
		}
		if failed := c.Pause(id); c.Process(id).Alive() {
			err = errors.Join(err, failed)
		}
	}
	return err
}

// Close ends every process and every link, whatever fails on the way.
func (c *Cluster) Close() (err error) {
	all := c.Topology.AllNodes()
	errs := make([]error, len(all))
	async.Each(all, func(i int, id string) {
		if n := c.nodes[id]; n != nil {
			if p := c.Process(id); p != nil {
				errs[i] = p.Stop()
			}
			errs[i] = errors.Join(errs[i], n.log.Close())
		}
	})
	err = errors.Join(errors.Join(errs...), c.disks.close())
	if c.store.Close != nil { // an adapter ends before the network that it runs on
		err = errors.Join(err, c.store.Close())
	}
	for _, h := range slices.Backward(c.toClose) {
		err = errors.Join(err, h.Close())
	}
	return err
}
