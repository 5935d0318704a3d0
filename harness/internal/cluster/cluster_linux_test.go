package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pinyon/faultnet"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/harnesstest"
	"pinyon/harness/internal/nodelog"
	"pinyon/harness/internal/privatenet"
	"pinyon/internal/testkit/effort"
)

// scriptStore is a store whose nodes run the commands that a function returns. They answer every ping.
func scriptStore(command func(NodeSpec) (Command, error)) Store {
	return Store{Name: "script", Ports: []string{adapter.ClientPort}, Command: command,
		Ping:      func(context.Context, string) error { return nil },
		Bootstrap: func(context.Context, map[string]string) error { return nil }}
}

// testTopology has the given nodes, and a client of each.
func testTopology(nodes ...string) faultnet.Topology {
	topology := faultnet.Topology{Nodes: nodes}
	for _, id := range nodes {
		topology.Clients = append(topology.Clients, faultnet.Client{Name: "c" + id[1:], Node: id})
	}
	return topology
}

// oneNode returns a cluster whose only node, n1, has not been started.
func oneNode(t *testing.T, store Store, dir string) (*Cluster, error) {
	return New(t.Context(), store, BehindProxies(1), testTopology("n1"), dir)
}

// scriptNode starts a cluster whose only node, n1, runs a shell script as a cluster file's start command would.
func scriptNode(t *testing.T, script string) *Cluster {
	t.Helper()
	c, err := oneNode(t, scriptStore(func(node NodeSpec) (Command, error) {
		return Command{Path: "/bin/sh", Args: []string{"-c", script}, Dir: node.Dir, MayFork: true}, nil
	}), t.TempDir())
	harnesstest.Must(t, err)
	t.Cleanup(func() { harnesstest.Must(t, c.Close()) })
	harnesstest.Must(t, c.Launch(t.Context(), "n1"))
	return c
}

// readIn returns the contents of a file in the cluster's directory, or "".
func readIn(c *Cluster, name string) string {
	text, _ := os.ReadFile(filepath.Join(c.dir, name))
	return string(text)
}

func TestClientsShareTheLinksOfTheirNode(t *testing.T) {
	at := BehindProxies(1)
	c, err := New(t.Context(), scriptStore(nil), at, testTopology("n1", "n2", "n3"), t.TempDir())
	t.Cleanup(func() { c.Close() }) // a cluster must be closed even if New failed
	harnesstest.Must(t, err)
	for client, dialers := range map[string][]string{"c2": {"n2", "c2", "n2"}, Admin: {Admin, Admin, Admin}} {
		node, routes := Routes(c.WithRoutes(t.Context(), faultnet.Link{From: client, To: "n2"}))
		for i, to := range c.Topology.Nodes {
			want := faultnet.Link{From: dialers[i], To: to}
			if node != "n2" || routes[to]["client"] != at.(*proxies).network.Addr(want) {
				t.Errorf("%s at %s does not use %v", client, node, want)
			}
		}
	}
}

// The same calls work wherever the nodes live, and start a process only where the harness owns the nodes.
func TestEveryLocation(t *testing.T) {
	store := scriptStore(func(NodeSpec) (Command, error) {
		return Command{Path: "sleep", Args: []string{"60"}}, nil
	})
	stay := func(context.Context, *Cluster, *privatenet.Network) (Store, error) { return store, nil }
	urls := map[string]map[string]string{"n1": {adapter.ClientPort: "own://n1"}}
	for _, test := range []struct {
		at        Location
		address   string // how a client's address begins
		processes int
	}{
		{BehindProxies(1), "127.", 1},
		{OnPrivateNetwork(1, stay), "10.", 1},
		{AlreadyRunning(urls, func() error { return nil }), "own://n1", 0},
	} {
		t.Run(fmt.Sprintf("%T", test.at), func(t *testing.T) {
			if err := test.at.Check(&faultnet.Schedule{}); err != nil {
				t.Skip("needs a private network:", err)
			}
			c, err := New(t.Context(), store, test.at, testTopology("n1"), t.TempDir())
			defer func() { harnesstest.Must(t, c.Close()) }()
			harnesstest.Must(t, err)
			harnesstest.Must(t, c.Start(t.Context()))
			if got := c.Address(faultnet.Link{From: "c1", To: "n1"}); !strings.HasPrefix(got, test.address) {
				t.Errorf("the client dials %q, want %s...", got, test.address)
			}
			if len(c.MainPIDs()) != test.processes || len(c.StartedNodes()) != test.processes {
				t.Errorf("processes %v of the nodes %v, want %d", c.MainPIDs(), c.StartedNodes(), test.processes)
			}
			harnesstest.Must(t, c.Links().HealAll())
			crashes, notices := c.Crashes(time.Now(), nil)
			if notices = append(notices, c.Notices(&faultnet.Schedule{})...); len(crashes)+len(notices) > 0 {
				t.Errorf("crashes %v and notices %q", crashes, notices)
			}
		})
	}
}

func TestLongLogKeepsItsBeginningAndEnd(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	line := strings.Repeat("x", 999)
	const flood = 50_000_000
	c := scriptNode(t, fmt.Sprintf("echo first; yes %s | head -c %d; printf 'panic: last'; exit 2", line, flood))
	harnesstest.Eventually(t, "the crash", func() bool { return c.Crashed("n1") })
	if crashes, _ := c.Crashes(time.Now(), nil); len(crashes) != 1 || crashes[0].Message != "panic: last" {
		t.Errorf("crashes: %+v", crashes)
	}
	c.Log("n1").Save()
	log := readIn(c, "node-n1.log")
	if len(log) < nodelog.KeptStart+nodelog.KeptEnd-2000 || len(log) > nodelog.KeptStart+2*nodelog.KeptEnd+100 {
		t.Errorf("the log has %d bytes", len(log))
	}
	omitted := flood - strings.Count(log, line+"\n")*1000
	want := fmt.Sprintf("-- n1 starts\nfirst\n-- %d bytes are omitted here because the log is too long\npanic: last\n",
		omitted)
	if got := strings.ReplaceAll(strings.ReplaceAll(log, line+"\n", ""), ",", ""); got != want {
		t.Errorf("apart from the flood, the log is %.300q, want %q", got, want)
	}
	notices := []string{"node n1 logged 50 MB, so node-n1.log has only the beginning and the end"}
	if got := c.Notices(&faultnet.Schedule{}); !slices.Equal(got, notices) {
		t.Errorf("notices: %q", got)
	}

	// A follower that is far behind goes on with a whole line, and the run says that it missed some.
	var others []string
	c.nodes["n1"].log.Follow(io.SeekStart).Poll(func(got []byte) {
		if string(got) != line {
			others = append(others, string(got))
		}
	})
	if !slices.Equal(others, []string{"-- n1 starts", "first", "panic: last"}) {
		t.Errorf("a late follower read %.50q", others)
	}
	if got := c.Notices(&faultnet.Schedule{}); len(got) != 2 || !strings.Contains(got[1], "not searched") {
		t.Errorf("notices: %q", got)
	}
}

// An interrupt that is sent to every process may reach a node before the harness.
func TestInterruptIsNoCrash(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	for _, test := range []struct {
		script    string
		interrupt time.Duration // after the exit
		crashes   int
	}{
		{"kill -TERM $$", 0, 0}, {"exit 130", 0, 0}, {"exit 0", -time.Minute, 0},
		{"exit 2", -time.Minute, 1}, {"kill -TERM $$", time.Minute, 1}, {"kill -KILL $$", 0, 1},
		{"kill -TERM $PPID; exec sleep 60", time.Minute, 0},
	} {
		store := scriptStore(func(NodeSpec) (Command, error) {
			return Command{Path: "sh", Args: []string{"-c", test.script}}, nil
		})
		c, err := oneNode(t, store, t.TempDir())
		harnesstest.Must(t, err)
		harnesstest.Must(t, c.Launch(t.Context(), "n1"))
		harnesstest.Eventually(t, "the exit", func() bool { return !c.Process("n1").Alive() })
		if list, _ := c.Crashes(time.Now(), new(c.Process("n1").At.Add(test.interrupt))); len(list) != test.crashes {
			t.Errorf("%s, interrupted %v later: crashes %v, want %d", test.script, test.interrupt, list, test.crashes)
		}
		harnesstest.Must(t, c.Close())
	}
}

func TestAllowedCrashOfAServiceEndsNoContinuousRun(t *testing.T) {
	t.Parallel()
	c := scriptNode(t, "exit 2")
	harnesstest.Eventually(t, "the crash", func() bool { return c.Crashed("n1") })
	c.Topology.Nodes = nil
	c.Topology.Services = []faultnet.Service{{Name: "proxy", Nodes: []string{"n1"}}}
	for _, allowed := range []bool{false, true} {
		c.store.Services = map[string]Service{"proxy": {AllowCrashes: allowed}}
		if crashed, err := c.TrimRecords(); crashed == allowed || err != nil {
			t.Errorf("with AllowCrashes %v, TrimRecords returned %v and %v", allowed, crashed, err)
		}
	}
}

// A crash keeps its last words when its log and the processes around it are gone.
func TestTidyKeepsOnlyCrashes(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	script := fmt.Sprintf("yes | head -c %d; echo 'panic: boom'; exit 2", 3*maxLog)
	store := scriptStore(func(NodeSpec) (Command, error) {
		return Command{Path: "sh", Args: []string{"-c", script}}, nil
	})
	dir := t.TempDir()
	c, err := oneNode(t, store, dir)
	harnesstest.Must(t, err)
	defer c.Close()
	harnesstest.Must(t, c.Launch(t.Context(), "n1"))
	harnesstest.Eventually(t, "the exit", func() bool { return !c.Process("n1").Alive() })
	script = "exec sleep 60"
	for range 3 {
		harnesstest.Must(t, errors.Join(c.Kill("n1"), c.Launch(t.Context(), "n1")))
		if crashed, err := c.TrimRecords(); !crashed || err != nil || len(c.nodes["n1"].incarnations) != 2 {
			t.Fatalf("crashed: %v, %d lives, %v", crashed, len(c.nodes["n1"].incarnations), err)
		}
	}
	log, _ := os.ReadFile(filepath.Join(dir, "node-n1.log"))
	old, _ := os.ReadFile(filepath.Join(dir, "node-n1.log.1"))
	if len(log) > 100 || len(old) != maxLog || !strings.Contains(string(old), "panic: boom") {
		t.Errorf("the logs have %d and %d bytes", len(log), len(old))
	}
	if list, _ := c.Crashes(time.Now(), nil); len(list) != 1 || list[0].Message != "panic: boom" {
		t.Errorf("crashes: %v", list)
	}
}

// The node's user cannot reach the run's folder, yet its data ends up there.
func TestUnprivilegedNode(t *testing.T) {
	if os.Geteuid() != 0 || !reachableByAll(os.TempDir()) {
		t.Skip("needs root and a public temporary folder")
	}
	dir := t.TempDir()
	harnesstest.Must(t, os.Chmod(dir, 0o700))
	store := scriptStore(func(n NodeSpec) (Command, error) {
		setup := adapter.Process{Path: "sh", Args: []string{"-c", `id -u >> "$0"/user`, n.Dir}}
		return Command{Path: "true", Files: map[string]string{"user": "uid "}, Setup: []adapter.Process{setup}}, nil
	})
	store.Unprivileged = true
	c, err := oneNode(t, store, dir)
	harnesstest.Must(t, err)
	harnesstest.Must(t, errors.Join(c.Launch(t.Context(), "n1"), c.Close()))
	if text, err := os.ReadFile(filepath.Join(dir, "data-n1", "user")); string(text) != "uid 65534\n" {
		t.Errorf("got %q, %v", text, err)
	}
	if _, err := os.Stat(c.nodes["n1"].spec.Dir); err == nil {
		t.Error("the temporary folder remains")
	}
}

// The watch ends even if every reading shows a new suspect.
func TestBypassWatchEnds(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	readings := 0
	harnesstest.Must(t, watchBypass(ctx, func() ([]Bypass, error) {
		if readings++; readings > bypassSightings {
			return nil, errors.New("still watching")
		}
		return []Bypass{{to: fmt.Sprint("n", readings)}}, nil
	}))
}

// Nor does a reading that never finishes keep the run from ending.
func TestBypassWatchTimesOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &Cluster{location: stuckLocation{until: t.Context().Done()}}
		if notices, err := c.GuardLinks(&faultnet.Schedule{}, nil)(); err != nil || len(notices) != 1 {
			t.Errorf("error %v, notices %q; want one notice", err, notices)
		}
	})
}

// stuckLocation never finishes looking for bypasses.
type stuckLocation struct {
	Location
	until <-chan struct{}
}

func (s stuckLocation) bypasses() ([]Bypass, error) {
	<-s.until
	return nil, nil
}
