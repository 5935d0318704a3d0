package nemesis

// This file has the stores of the tests, whose nodes only send back what they get.

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"pinyon/engine/history"
	"pinyon/faultnet"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/async"
	"pinyon/harness/internal/cluster"
	"pinyon/harness/internal/harnesstest"
	"pinyon/harness/internal/runclock"
	"pinyon/internal/testkit/effort"
)

// TestMain lets the test binary be a node.
func TestMain(m *testing.M) {
	if len(os.Args) > 2 && os.Args[1] == "echo" {
		fmt.Fprintln(os.Stderr, harnesstest.RunEcho(os.Args[2]))
		os.Exit(1)
	}
	_ = os.Setenv("GORACE", os.Getenv("GORACE")+" atexit_sleep_ms=0") // or each child takes a second to exit
	effort.Overlap(4)
	m.Run()
}

// self is this binary.
func self(t *testing.T) string {
	path, err := os.Executable()
	harnesstest.Must(t, err)
	return path
}

// topology has the nodes n1, n2 and so on, and a client of each.
func topology(nodes int) (t faultnet.Topology) {
	for i := range nodes {
		t.Nodes = append(t.Nodes, fmt.Sprint("n", i+1))
		t.Clients = append(t.Clients, faultnet.Client{Name: fmt.Sprint("c", i+1), Node: t.Nodes[i]})
	}
	return t
}

// fakeTarget is a store without a leader, which shifts its own clocks.
type fakeTarget struct {
	command func(n cluster.NodeSpec) (cluster.Command, error) // nil if its nodes have no processes

	mutex  sync.Mutex
	shifts []time.Duration // of any clock, in turn
}

func (f *fakeTarget) Shift(_ context.Context, _ string, offset time.Duration) error {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	f.shifts = append(f.shifts, offset)
	return nil
}

func (f *fakeTarget) Offset(context.Context, string) (time.Duration, error) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	if len(f.shifts) == 0 {
		return 0, nil
	}
	return f.shifts[len(f.shifts)-1], nil
}

// clusterStore describes the fake to package cluster.
func (f *fakeTarget) clusterStore() cluster.Store {
	return cluster.Store{
		Name:  "fake",
		Ports: []string{adapter.ClientPort},
		Command: func(n cluster.NodeSpec) (cluster.Command, error) {
			if f.command == nil {
				return cluster.Command{}, errors.New("a fake has no processes")
			}
			return f.command(n)
		},
		Ping:      harnesstest.PingEcho,
		Bootstrap: func(context.Context, map[string]string) error { return nil },
		Leader:    func(context.Context, map[string]string) (string, error) { return "", nil },
	}
}

// newNemesis returns a nemesis that records and prints nothing, for a cluster that has not been started.
func newNemesis(t *testing.T, store cluster.Store, at cluster.Location, nodes int) *Nemesis {
	t.Helper()
	c, err := cluster.New(t.Context(), store, at, topology(nodes), t.TempDir())
	t.Cleanup(func() { harnesstest.Must(t, c.Close()) })
	harnesstest.Must(t, err)
	return New(c, Store{Name: store.Name},
		Settings{Clock: runclock.New(), Say: func(string, ...any) {}, Note: func(history.Note) {}})
}

// processEchoes is a target whose nodes are echoes in processes of their own; without are those
// whose program is not there.
func processEchoes(t *testing.T, without ...string) *fakeTarget {
	return &fakeTarget{command: func(n cluster.NodeSpec) (cluster.Command, error) {
		if slices.Contains(without, n.ID) {
			return cluster.Command{Path: filepath.Join(t.TempDir(), "no-such-program")}, nil
		}
		return cluster.Command{Path: self(t), Args: []string{"echo", n.Listen}}, nil
	}}
}

// echoes is a cluster of three nodes in this process, behind proxies.
type echoes struct {
	*deployment
	nemesis *Nemesis
	listens map[string]net.Listener
	mutex   sync.Mutex
	notes   []history.Note
}

func newEchoes(t *testing.T, target *fakeTarget) *echoes {
	t.Helper()
	return newEchoesOf(t, target, target.clusterStore())
}

func newEchoesOf(t *testing.T, target *fakeTarget, store cluster.Store) *echoes {
	t.Helper()
	n := newNemesis(t, store, cluster.BehindProxies(1), 3)
	e := &echoes{deployment: n.cluster, nemesis: n, listens: map[string]net.Listener{}}
	e.store.Clocks = target
	for _, id := range e.Topology.Nodes {
		e.listens[id] = harnesstest.Echo(t)
		e.proxies().Aim(id, e.listens[id].Addr().String())
	}
	n.Note = func(note history.Note) {
		e.mutex.Lock()
		defer e.mutex.Unlock()
		e.notes = append(e.notes, note)
	}
	return e
}

func (e *echoes) proxies() *faultnet.Network { return e.Links().(*faultnet.Network) }

// talk keeps a link in use until the test ends.
func (e *echoes) talk(t *testing.T, l faultnet.Link) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	t.Cleanup(func() { cancel(); wg.Wait() })
	address := e.proxies().Addr(l)
	wg.Go(func() {
		for ctx.Err() == nil {
			short, stop := context.WithTimeout(ctx, 50*time.Millisecond)
			_ = harnesstest.PingEcho(short, address) // past the cluster, which would count it as a probe
			stop()
			async.Sleep(ctx, 5*time.Millisecond)
		}
	})
	harnesstest.Eventually(t, "traffic on "+l.String(), func() bool { return e.Used()[l] })
}
