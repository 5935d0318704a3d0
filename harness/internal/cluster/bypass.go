package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"sync"
	"time"

	"pinyon/faultnet"
	"pinyon/harness/internal/async"
	"pinyon/harness/internal/process"
	"pinyon/harness/internal/sockets"
)

// ErrBypass means that a connection to a node does not lead through a proxy.
var ErrBypass = errors.New("a connection bypasses the proxies")

// bypassEvery is how often the connection table is read during a run.
const bypassEvery = 300 * time.Millisecond

// bypassSightings is the number of consecutive readings in which a connection
// that belongs to no node must appear: it may be a proxy's that has just opened
// or closed. A connection between two nodes counts the first time.
const bypassSightings = 4

// bypassWithin is how long the end of a run waits for the last reading, which can
// take minutes on an overloaded machine with tens of thousands of sockets.
const bypassWithin = 10 * time.Second

// Bypass is a connection to a node that no proxy is known to hold.
type Bypass struct {
	sockets.Connection
	from, to string // nodes; from is "" for any other process
}

func (b Bypass) String() string {
	return fmt.Sprintf("from %s (%s) to %s (%s)", cmp.Or(b.from, "a client"), b.Local, b.to, b.Remote)
}

// Bypasses lists the connections that faults of links cannot reach at present.
func (c *Cluster) Bypasses() ([]Bypass, error) { return c.location.bypasses() }

// GuardLinks watches for a bypass until end is called. A bypass would make link
// faults ineffective, so it stops a run that has any; in other runs it is a notice.
func (c *Cluster) GuardLinks(plan *faultnet.Schedule, stop context.CancelCauseFunc) (end func() ([]string, error)) {
	fatal := hasLinkFaults(plan)
	ctx, cancel := context.WithCancel(context.Background())
	found := make(chan error, 1)
	go func() {
		err := watchBypass(ctx, c.Bypasses)
		if err != nil && fatal {
			stop(err)
		}
		found <- err
	}()
	return func() (notices []string, err error) {
		cancel()
		select {
		case err = <-found:
		case <-time.After(bypassWithin):
			return []string{"the last check for connections that bypass the proxies timed out; " +
				"the machine is overloaded"}, nil
		}
		switch {
		case !errors.Is(err, ErrBypass):
			return nil, err
		case fatal:
			return nil, fmt.Errorf("%w; link faults cannot affect it, so nodes and clients must dial only the addresses they are given. "+
				"If the store cannot be configured that way, %s", err, usePrivateNetwork)
		}
		return []string{err.Error() + "; this does not affect the verdict, because the run has no link faults"}, nil
	}
}

// watchBypass calls scan until it confirms a bypass, which it returns as an
// ErrBypass, or until ctx ends. It then follows up only on the connections already
// under suspicion, so it returns within bypassSightings readings.
func watchBypass(ctx context.Context, scan func() ([]Bypass, error)) error {
	var seen map[Bypass]int
	for final := false; ; {
		ended, began := ctx.Err() != nil, time.Now()
		list, err := scan()
		if err != nil {
			return err
		}
		next := map[Bypass]int{}
		for _, b := range list {
			if b.from != "" || seen[b]+1 >= bypassSightings {
				return fmt.Errorf("%w: %s", ErrBypass, b)
			}
			if !final || seen[b] > 0 {
				next[b] = seen[b] + 1
			}
		}
		switch seen, final = next, ended; {
		case len(seen) > 0:
			time.Sleep(bypassEvery)
		case final:
			return nil
		default:
			// A reading is slow on a machine with many sockets. It must not starve the proxies and the nodes.
			async.Sleep(ctx, max(bypassEvery, 9*time.Since(began)))
		}
	}
}

// bypasses lists the connections that reach a node's port without a proxy, or
// that join two nodes on any port. A node may connect to itself.
func (p *proxies) bypasses() (list []Bypass, err error) {
	c := p.cluster
	if c.store.Direct {
		return nil, nil
	}
	stopWatching := watchSocketOwners(c.nodesByPID())
	table, err := sockets.Connections("/proc/net")
	owners := stopWatching()
	if err != nil {
		return nil, err
	}
	listens, ports := map[netip.AddrPort]string{}, map[uint16]string{}
	for id, n := range c.nodes {
		for _, port := range n.spec.Ports {
			address := netip.MustParseAddrPort(port.Listen)
			listens[address], ports[address.Port()] = id, id
		}
	}
	outgoing := p.network.Outgoing()
	for e, inode := range table {
		from := owners[inode]
		to := cmp.Or(listens[e.Remote], owners[table[sockets.Connection{Local: e.Remote, Remote: e.Local}]])
		switch {
		case to == "" || from == to:
		case from != "" && ports[e.Local.Port()] != from, // not the accepting end
			from == "" && ports[e.Remote.Port()] == to && !slices.Contains(outgoing, e.Local.String()):
			list = append(list, Bypass{e, from, to})
		}
	}
	slices.SortFunc(list, func(a, b Bypass) int { return cmp.Compare(a.String(), b.String()) })
	return list, nil
}

// watchSocketOwners keeps listing the sockets of the processes in nodeOf until stop is called, which returns the node of
// each socket's inode. On a machine with many sockets, reading the connection table takes so long that a connection
// can open and close meanwhile. One look before and one after would then not tell whose it was.
func watchSocketOwners(nodeOf map[int]string) (stop func() map[string]string) {
	const minPause = 10 * time.Millisecond
	owners := map[string]string{}
	// The pause grows with the cost of a look, because a node may have thousands of open files.
	look := func() (pause time.Duration) {
		began := time.Now()
		for pid, id := range nodeOf {
			for _, inode := range sockets.Of(pid) {
				owners[inode] = id
			}
		}
		return max(minPause, 4*time.Since(began))
	}
	pause := look()
	ctx, cancel := context.WithCancel(context.Background())
	var watcher sync.WaitGroup
	watcher.Go(func() {
		for async.Sleep(ctx, pause) {
			pause = look()
		}
	})
	return func() map[string]string {
		cancel()
		watcher.Wait()
		look()
		return owners
	}
}

// nodesByPID maps every process of the store to its node.
func (c *Cluster) nodesByPID() map[int]string {
	tree, members := process.ReadTree(), map[int]string{}
	for _, id := range c.Topology.Nodes {
		for _, pid := range c.Process(id).Members(tree) {
			members[pid] = id
		}
	}
	return members
}
