package harness

import (
	"bytes"
	"context"
	"errors"
	"net"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"pinyon/engine/history"
	"pinyon/faultnet"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/examplestore"
	"pinyon/harness/internal/harnesstest"
	"pinyon/harness/internal/runclock"
)

// fakeTarget is a target without processes: a ping is one byte there and back,
// and clients are what connect makes.
type fakeTarget struct {
	claim   Claim
	connect func(name, address string) (Client, error)
	command func(n NodeSpec) (Command, error)
	leads   string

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

func (f *fakeTarget) Claim() Claim {
	if f.claim.Model == "" {
		return Claim{Claim: adapter.Claim{Name: "fake", Model: "kv", Level: "linearizable", Ops: examplestore.KVOps, Read: "get"}}
	}
	return f.claim
}

func (f *fakeTarget) Command(n NodeSpec) (Command, error) {
	if f.command == nil {
		return Command{}, errors.New("a fake has no processes")
	}
	return f.command(n)
}

func (f *fakeTarget) Ping(ctx context.Context, address string) error {
	return harnesstest.PingEcho(ctx, address)
}

func (f *fakeTarget) Bootstrap(context.Context, map[string]string) error { return nil }
func (f *fakeTarget) Leader(context.Context, map[string]string) (string, error) {
	return f.leads, nil
}
func (f *fakeTarget) Connect(_ context.Context, name, address string) (Client, error) {
	return f.connect(name, address)
}

// echoes is a cluster of three nodes in this process.
type echoes struct {
	*deployment
	listens map[string]net.Listener
}

func newEchoes(t *testing.T, target *fakeTarget) *echoes {
	t.Helper()
	e := &echoes{listens: map[string]net.Listener{}}
	var err error
	if e.deployment, err = newCluster(target, Topology(3, 3), t.TempDir(), 1); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := e.deployment.Close(); err != nil {
			t.Error(err)
		}
	})
	for _, id := range e.Topology.Nodes {
		e.listens[id] = harnesstest.Echo(t)
		e.proxies().Aim(id, e.listens[id].Addr().String())
	}
	return e
}

// scripted is a client that answers what the test says, in turn.
type scripted struct {
	do     func(op Operation) Result
	closed chan struct{}
}

func (s *scripted) Do(_ context.Context, op Operation) Result { return s.do(op) }
func (s *scripted) Close()                                    { close(s.closed) }

// newLoad is the load of a fake, with a recorder in memory.
func newLoad(t *testing.T, target *fakeTarget, c *Config) (*load, *deployment, *bytes.Buffer) {
	t.Helper()
	e := newEchoes(t, target)
	c.Target = target
	c.Dir = t.TempDir()
	if err := c.defaults(); err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	rec, err := history.NewRecorder(&out, c.header(e.Topology, 7))
	if err != nil {
		t.Fatal(err)
	}
	l, err := c.newLoad(t.Context(), e.deployment, runclock.New(), rec, &Summary{}, nil)
	must(t, err)
	t.Cleanup(l.observer.Close)
	return l, e.deployment, &out
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// wrapped is another target with one thing changed.
type wrapped struct {
	Target
	command func(n NodeSpec) (Command, error)
}

func (w wrapped) Command(n NodeSpec) (Command, error) { return w.command(n) }

// newCluster prepares a target's nodes behind proxies. The caller must close the result, also after an error.
func newCluster(target Target, topo faultnet.Topology, dir string, seed uint64) (*deployment, error) {
	return (&Config{Target: target, Dir: dir, Seed: seed}).buildCluster(context.Background(), topo)
}

// proxies returns the network of a cluster from newCluster.
func (d *deployment) proxies() *faultnet.Network { return d.Links().(*faultnet.Network) }

// runDir returns the directory with the nodes' logs and data.
func (d *deployment) runDir() string { return filepath.Dir(d.Log("n1").Name()) }
