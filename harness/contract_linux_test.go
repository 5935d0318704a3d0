package harness

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"pinyon/faultnet"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/harnesstest"
	"pinyon/internal/testkit/effort"
)

func init() { helpers["ring"], helpers["chatter"] = runRing, runChatter }

func sh(script string, args ...string) adapter.Process {
	return adapter.Process{Path: "sh", Args: append([]string{"-c", script}, args...)}
}

// runRing adapts echo nodes with a second port. A sidecar serves it, and talks
// to the shared address of the next node.
func runRing([]string) error {
	return adapter.Serve(adapter.Store{
		Claim: adapter.Claim{Name: "ring", Model: "kv", Ops: []string{"get"}, Mix: "get=1", Ports: []string{"peer"},
			Options: []adapter.Option{{Name: "links", Default: "on", Values: []string{"on", "off"}}}},
		Configure: func(c adapter.Config, claim *adapter.Claim) error {
			claim.Links = new(c.Options["links"] == "on")
			return nil
		},
		Command: func(n adapter.Node) (adapter.Command, error) {
			i, peer := slices.Index(n.Nodes, n.Name), n.Ports["peer"]
			return adapter.Command{Path: os.Args[0], Args: []string{"echo", n.Ports["client"].Listen},
				Sidecars: []adapter.Process{{Path: os.Args[0], Args: []string{"chatter", peer.Listen, peer.Shared[n.Nodes[(i+1)%len(n.Nodes)]], n.Dir + "/"}}},
				After:    n.Nodes[:i], Files: map[string]string{"etc/name": n.Name},
				Setup: []adapter.Process{sh(`cat "$0"/etc/name >> "$0"/setups`, n.Dir)}}, nil
		},
		Ping: new(fakeTarget).Ping,
		Bootstrap: func(ctx context.Context, c adapter.Cluster) error {
			return adapter.Retry(ctx, func(ctx context.Context) error { return new(fakeTarget).Ping(ctx, c.Routes["n3"]["peer"]) })
		},
		Connect: func(_ context.Context, s adapter.Session) (adapter.Client, error) {
			c, err := net.Dial("tcp", s.Addr(s.Node))
			return ringClient{c}, err
		},
	}, os.Stdin, os.Stdout)
}

func runChatter(args []string) error {
	go func() { exit(harnesstest.RunEcho(args[0])) }()
	for ; ; time.Sleep(50 * time.Millisecond) {
		if c, err := net.Dial("tcp", args[1]); err == nil {
			for (ringClient{c}).Do(context.Background(), adapter.Op{}).Error == "" {
				time.Sleep(50 * time.Millisecond)
			}
			c.Close()
		}
	}
}

type ringClient struct{ conn net.Conn }

func (c ringClient) Close() { c.conn.Close() }

func (c ringClient) Do(context.Context, adapter.Op) adapter.Result {
	b := []byte{0}
	_, _ = c.conn.Write(b)
	if _, err := io.ReadFull(c.conn, b); err != nil {
		return adapter.Info(err)
	}
	return adapter.OK(adapter.Value(""), adapter.Hints{"index": 1})
}

func ringTarget(t testing.TB, options map[string]string) (Target, error) {
	target, err := ProgramWith(t.Context(), []string{self(t), "ring", "-"}, adapter.Config{Options: options})
	if err == nil {
		t.Cleanup(func() { _ = target.(Closer).Close() })
	}
	return target, err
}

func TestTwoPortsWithSharedAddresses(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	target, err := ringTarget(t, nil)
	must(t, err)
	c, err := newCluster(target, Topology(3, 3), t.TempDir(), 1)
	must(t, err)
	defer c.Close()
	must(t, c.Start(t.Context()))
	must(t, c.Kill("n2"))
	dir := c.Spec("n2").Dir
	if left := processes(t, dir); len(left) > 0 {
		t.Errorf("the sidecar survived: %v", left)
	}
	must(t, c.Restart(t.Context(), "n2", func() {}))
	if text, _ := os.ReadFile(filepath.Join(dir, "setups")); string(text) != "n2" {
		t.Errorf("the setup wrote %q, want n2 once", text)
	}
	for _, l := range c.Topology.Peers() {
		must(t, c.proxies().Set(l, faultnet.Both, faultnet.Rule{Kind: faultnet.Drop}))
	}
	eventually(t, "dropped bytes on exactly the links of the ring", func() bool {
		var hit []faultnet.Link
		for _, n := range c.proxies().Counters() {
			if n.DroppedForward+n.DroppedBackward > 0 {
				hit = append(hit, n.Link)
			}
		}
		return fmt.Sprint(hit) == "[n1>n2 n2>n3 n3>n1]"
	})
	// An outsider is not partitioned, but is a bypass if it dials the port itself.
	peer := c.Spec("n3").Ports["peer"]
	must(t, target.Ping(t.Context(), peer.Shared["n3"]))
	direct, err := net.Dial("tcp", peer.Listen)
	must(t, err)
	defer direct.Close()
	eventually(t, "exactly one bypass", func() bool {
		list, _ := c.Bypasses()
		return len(list) == 1 && list[0].Local.String() == direct.LocalAddr().String()
	})
}

func TestStoreWithoutLinks(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	if _, err := ringTarget(t, map[string]string{"links": "no"}); !errors.Is(err, ErrOption) {
		t.Errorf("an invalid option: %v", err)
	}
	target, err := ringTarget(t, map[string]string{"links": "off"})
	must(t, err)
	if err := (Config{Target: target, Faults: "halves"}).Vain(); !strings.Contains(fmt.Sprint(err), `"links": false`) {
		t.Errorf("link faults: %v", err)
	}
	c := Config{Target: target, Faults: "chaos", Duration: time.Minute}
	if s, err := c.schedule(Topology(3, 3)); err != nil || slices.ContainsFunc(s.Steps, func(step faultnet.Step) bool { return len(step.Links) > 0 }) {
		t.Errorf("chaos: %v, %v", s, err)
	}
	direct := dialers(t, "", "n2", "127.0.0.1:PORT", "1h")
	direct.claim = target.Claim()
	if sum := recorded(t, Config{Target: direct, Nodes: 2, Ops: 4}); len(sum.Notices) > 0 {
		t.Errorf("notices %q", sum.Notices)
	}
}

func TestLaunchErrors(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	for want, c := range map[string]Command{
		"setup step sh: exit status 3: no space": {Setup: []adapter.Process{sh("echo no space; exit 3")}},
		"n1 exited: exit status 4":               {Sidecars: []adapter.Process{sh("exit 4")}},
		`"no-sidecar": executable file not`:      {Sidecars: []adapter.Process{{Path: "no-sidecar"}}},
		`after "n2"`:                             {After: []string{"n2"}},
		"inside the data directory":              {Files: map[string]string{"../x": ""}},
	} {
		c.Path, c.Args = "sleep", []string{"60"}
		_, err := try(t, Config{Nodes: 1, Target: &fakeTarget{command: func(NodeSpec) (Command, error) { return c, nil }}})
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestFaultHitsTheLastKnownLeader(t *testing.T) {
	t.Parallel()
	target := &fakeTarget{leads: "n2"}
	e := newEchoes(t, target)
	step := cut
	step.Links = []faultnet.Link{{From: faultnet.Leader, To: "n3"}}
	plan := &faultnet.Schedule{Steps: []faultnet.Step{step}}
	must(t, e.led(t.Context(), plan))
	target.leads = ""
	if got := holdFault(t, e.deployment, step)(); !got.Applied || !got.LeaderAssumed || got.Hits != "n2>n3" {
		t.Errorf("%+v", got)
	}
}

// BenchmarkAdapter measures the harness with a store that does almost nothing.
func BenchmarkAdapter(b *testing.B) {
	target, err := ringTarget(b, nil)
	must(b, err)
	sum, err := Record(b.Context(), Config{Target: target, Dir: b.TempDir(), Ops: b.N, Duration: time.Hour})
	must(b, err)
	b.ReportMetric(float64(sum.OK)/sum.Elapsed.Seconds(), "ops/s")
}
