package harness

// This file tests whole runs on a private network.

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"pinyon/engine/spec"
	"pinyon/faultnet"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/cluster"
	"pinyon/internal/testkit/effort"
)

// runUntil records ever longer runs until one is good enough, since a short run on a busy machine may see too little.
func runUntil(t *testing.T, c Config, what string, isEnough func(*Summary, spec.Kind) bool) *Summary {
	t.Helper()
	c.Rate = 200
	c.Timeout = 400 * time.Millisecond
	for c.Duration = time.Second; ; c.Duration *= 2 {
		sum := recorded(t, c)
		verdict, err := checkFile(t, sum.History)
		must(t, err)
		if len(sum.found.Crashes) > 0 {
			t.Fatalf("crashes: %+v", sum.found.Crashes)
		}
		if isEnough(sum, verdict.Kind) {
			return sum
		}
		if c.Duration >= 16*time.Second {
			t.Fatalf("no run had %s; the last was %v: %+v", what, verdict.Kind, sum)
		}
	}
}

// mustPass requires a consistent run with a verified fault, and no violation on the way there.
func mustPass(t *testing.T, c Config) *Summary {
	t.Helper()
	return runUntil(t, c, "a verified fault and a pass", func(sum *Summary, verdict spec.Kind) bool {
		if verdict == spec.Violation {
			t.Fatal("a correct store has a violation")
		}
		return verdict == spec.Consistent && sum.Vacuous() == "" && sum.OK >= 30
	})
}

func TestCorrectUDPStorePasses(t *testing.T) {
	effort.Slow(t)
	needPrivateNetwork(t)
	target, err := udpCluster(t.Context(), t.TempDir(), commandKey("start", serveCorrectly))
	must(t, err)
	for _, profile := range []string{"halves", "loss", "duplicate", "reorder"} {
		t.Run(profile, func(t *testing.T) {
			t.Parallel()
			sum := mustPass(t, Config{Target: target, Faults: profile})
			var printed strings.Builder
			sum.Print(&printed)
			if !strings.Contains(printed.String(), " network packet") {
				t.Errorf("the summary counts no packets:\n%s", &printed)
			}
		})
	}
}

func TestStaleUDPStoreFailsUnderAPartition(t *testing.T) {
	effort.Slow(t)
	needPrivateNetwork(t)
	target, err := udpCluster(t.Context(), t.TempDir(), commandKey("start", `"$PINYON_SERVER" udpstore stale`))
	must(t, err)
	c := Config{Target: target, Faults: "halves", Keys: 1, Mix: Mix{{F: "get", Parts: 80}, {F: "put", Parts: 20}}, Online: true}
	runUntil(t, c, "a violation", func(sum *Summary, verdict spec.Kind) bool {
		return verdict == spec.Violation && sum.affectedPackets(faultnet.Drop) > 0
	})
}

// In the UDP store, n2 and n3 never talk to each other.
func TestFaultWithoutPacketsIsNotVerified(t *testing.T) {
	effort.Slow(t)
	needPrivateNetwork(t)
	target, err := udpCluster(t.Context(), t.TempDir(), commandKey("start", serveCorrectly))
	must(t, err)
	plan, err := faultnet.Plan("none", 1, Topology(3, 6), time.Second)
	must(t, err)
	for _, link := range []faultnet.Link{{From: "n2", To: "n3"}, {From: "c1", To: "n1"}} {
		plan.Steps = append(plan.Steps,
			faultnet.Step{For: time.Second, Kind: faultnet.Drop, Links: []faultnet.Link{link}})
	}
	c := Config{Target: target, Schedule: &plan}
	runUntil(t, c, "a verified fault of a client's link", func(sum *Summary, _ spec.Kind) bool {
		if idle := sum.Evidence[0]; idle.Verified || idle.Packets != 0 {
			t.Fatalf("on the idle link: %+v", idle)
		}
		return sum.Evidence[1].Verified
	})
}

// The oracle is a file beside the cluster file, which the run copies into its own directory.
func TestContinuousRunOfAClusterFile(t *testing.T) {
	effort.Slow(t)
	needPrivateNetwork(t)
	dir := t.TempDir()
	oracle := "oracle: mine\nversion: 1\nfields: {index: int}\nscope: all\norder_by: [index]\n"
	must(t, os.WriteFile(filepath.Join(dir, "mine.yaml"), []byte(oracle), 0o644))
	target, err := udpCluster(t.Context(), dir, "nodes: 2\noracles: [mine.yaml]\n"+commandKey("start", serveCorrectly))
	must(t, err)
	sum := recorded(t, Config{Target: target, Endless: &Endless{}, Ops: 50, Timeout: 5 * time.Second})
	if got := sum.Checked.Verdict.Kind; got != spec.Vacuous || sum.OK == 0 {
		t.Errorf("%v with %d operations; want vacuous, since the store sends none of the oracle's hints", got, sum.OK)
	}
}

func TestExampleStoreOnAPrivateNetwork(t *testing.T) {
	effort.Slow(t)
	needPrivateNetwork(t)
	mustPass(t, Config{Target: fixtureOf(t, "kvraft", ""), Faults: "halves", PrivateNetwork: true})
}

func TestAdapterOnAPrivateNetworkGetsItsRecoveryStep(t *testing.T) {
	effort.Slow(t)
	needPrivateNetwork(t)
	recovered := filepath.Join(t.TempDir(), "recovered")
	target, err := ProgramWith(t.Context(), []string{self(t), "udpadapter", recovered}, adapter.Config{})
	must(t, err)
	defer target.(Closer).Close()
	mustPass(t, Config{Target: target, Nodes: 2, Faults: "isolate-one", PrivateNetwork: true})
	if _, err := os.Stat(recovered); err != nil {
		t.Errorf("the recovery step did not run: %v", err)
	}
}

func init() {
	helpers["store-with-udp"] = func(args []string) error {
		socket, err := net.ListenPacket("udp4", "127.0.0.1:0")
		if err != nil {
			return err
		}
		defer socket.Close()
		return runNode(args[0], args[1:])
	}
}

func TestProxiesPointToThePrivateNetwork(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	single := fixtureOf(t, "kvsingle", "")
	withUDP := wrapped{Target: single, command: func(n NodeSpec) (Command, error) {
		command, err := single.Command(n)
		command.Path = self(t)
		command.Args[0] = "store-with-udp"
		return command, err
	}}
	for i, target := range []Target{single, withUDP} {
		sum := recorded(t, Config{Target: target, Nodes: 1, Faults: "flaky",
			Duration: 500 * time.Millisecond, Rate: 50})
		notices := strings.Join(sum.Notices, "\n")
		warned := strings.Contains(notices, "node n1 uses UDP port") && strings.Contains(notices, "--network private")
		if warned != (i == 1) {
			t.Errorf("with %d UDP sockets: notices %q", i, notices)
		}
	}
	err := Config{Target: fixtureOf(t, "kvraft", ""), Faults: "loss"}.Vain()
	if !errors.Is(err, errors.ErrUnsupported) || !strings.Contains(err.Error(), "--network private") {
		t.Errorf("loss on the proxies: %v", err)
	}
}

var killedRuns = flag.Int("killed-runs", 3, "how many runs TestKilledRunsLeaveNothing kills")

// The helper "record-cluster" records a long run with many faults in the directory that is its argument.
// Its servers and its service daemonize, and its nodes keep creating their temporary directories.
func init() {
	helpers["record-cluster"] = func(args []string) error {
		ctx := context.Background()
		target, err := udpCluster(ctx, args[0], "nodes: 2\nready: true\nrecover: sleep 0.1\n"+
			"services: {helper: {start: (setsid sleep 1000 &), ready: true}}\n"+
			commandKey("start", "(setsid "+serveCorrectly+" &)", `while sleep 0.02; do mkdir -p "$TMPDIR/x"; done`))
		if err != nil {
			return err
		}
		kinds := []faultnet.Kind{faultnet.Pause, faultnet.Kill, faultnet.Kill}
		if cluster.CanCutPower() == nil {
			kinds[2] = faultnet.Power
		}
		plan, err := faultnet.Plan("none", 1, (&Config{Target: target}).topology(2, 4), 10*time.Minute)
		if err != nil {
			return err
		}
		for i := range 100 {
			plan.Steps = append(plan.Steps, faultnet.Step{At: time.Duration(i) * 200 * time.Millisecond,
				For: 150 * time.Millisecond, Kind: kinds[i%len(kinds)], Nodes: []string{"helper-1", "n2"}})
		}
		_, err = Record(ctx, Config{Target: target, Dir: args[0], Schedule: &plan, Rate: 50})
		return err
	}
}

// A namespace lasts only while a process or a mount refers to it, so the test looks for those.
func TestKilledRunsLeaveNothing(t *testing.T) {
	effort.Slow(t)
	needPrivateNetwork(t)
	var startup time.Duration // how long the first run took to begin its history
	for i := range *killedRuns {
		dir, temp := t.TempDir(), t.TempDir()
		run := exec.Command(self(t), "record-cluster", dir)
		marker := "KILLED_RUN=" + dir + "\x00" // all processes of the run inherit it
		run.Env = append(os.Environ(), "TMPDIR="+temp, strings.TrimSuffix(marker, "\x00"))
		run.Stderr = os.Stderr
		began := time.Now()
		must(t, run.Start())
		if i == 0 {
			waitUpToAMinute(func() bool { return exists(filepath.Join(dir, "history.jsonl")) })
			startup = time.Since(began)
		}
		if i%2 == 1 {
			time.Sleep(rand.N(startup))
		} else {
			time.Sleep(startup - time.Since(began) + rand.N(time.Second))
		}
		running := len(processesWith(marker))
		_ = run.Process.Kill()
		if err := run.Wait(); run.ProcessState.Exited() {
			t.Fatalf("the run ended by itself: %v", err)
		}
		t.Logf("killed after %v, with %d processes", time.Since(began).Round(time.Millisecond), running)
		if !waitUpToAMinute(func() bool { return len(processesWith(marker)) == 0 }) {
			t.Errorf("processes are left: %v", processesWith(marker))
		}
		mounts, _ := os.ReadFile("/proc/self/mountinfo")
		if bytes.Contains(mounts, []byte(filepath.Dir(dir))) {
			t.Errorf("a mount is left:\n%s", mounts)
		}
		if !waitUpToAMinute(func() bool { left, _ := os.ReadDir(temp); return len(left) == 0 }) {
			left, _ := os.ReadDir(temp)
			t.Errorf("temporary files are left: %v", left)
		}
	}
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// waitUpToAMinute reports whether a condition came to hold.
func waitUpToAMinute(holds func() bool) bool {
	for deadline := time.Now().Add(time.Minute); !holds(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			return false
		}
	}
	return true
}

// processesWith lists the environment files of the processes that have a variable.
func processesWith(variable string) []string {
	files, _ := filepath.Glob("/proc/[0-9]*/environ")
	return slices.DeleteFunc(files, func(path string) bool {
		text, _ := os.ReadFile(path)
		return !bytes.Contains(text, []byte(variable))
	})
}
