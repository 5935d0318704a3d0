package nemesis

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"pinyon/faultnet"
	"pinyon/harness/internal/cluster"
	"pinyon/harness/internal/harnesstest"
	"pinyon/internal/testkit/effort"
)

func needPower(t *testing.T) {
	if err := cluster.CanCutPower(); err != nil {
		t.Skip("needs a simulated disk:", err)
	}
	t.Parallel()
}

// scriptedDisk is a node n1 on a simulated disk. Beside a store that answers pings, it runs a shell script in its data
// directory, once the test lets it. The tests step through faults themselves, so that nothing depends on timing.
type scriptedDisk struct {
	*Nemesis
	t    *testing.T
	gate string // the script starts when this file appears; it is outside the disk
}

func newScriptedDisk(t *testing.T, script string) *scriptedDisk {
	return newScriptedDiskWith(t, script, false)
}

func newScriptedDiskWith(t *testing.T, script string, strict bool) *scriptedDisk {
	needPower(t)
	s := &scriptedDisk{t: t, gate: filepath.Join(t.TempDir(), "gate")}
	target := &fakeTarget{command: func(n cluster.NodeSpec) (cluster.Command, error) {
		wrapper := `(cd "$1"; until rm "$3" 2>/dev/null; do sleep 0.02; done; ` + script + `; touch "$3.done") &
			exec "$0" echo "$2"`
		return cluster.Command{Path: "sh", Args: []string{"-c", wrapper, self(t), n.Dir, n.Listen, s.gate}}, nil
	}}
	n := newNemesis(t, target.clusterStore(), cluster.BehindProxies(1), 1)
	c := n.cluster
	harnesstest.Must(t, c.AttachDisks(strict))
	harnesstest.Must(t, c.Start(t.Context()))
	s.Nemesis = n
	return s
}

func (s *scriptedDisk) startScript() { harnesstest.Must(s.t, os.WriteFile(s.gate, nil, 0o644)) }

func (s *scriptedDisk) awaitScript() {
	harnesstest.Eventually(s.t, "the end of the script", func() bool { return os.Remove(s.gate+".done") == nil })
}

func (s *scriptedDisk) read(name string) string {
	text, _ := os.ReadFile(filepath.Join(s.cluster.Spec("n1").Dir, name))
	return string(text)
}

// begin puts a fault in place at n1. end takes it back, and returns its effect.
func (s *scriptedDisk) begin(step faultnet.Step) (end func() string) {
	step.Nodes = []string{"n1"}
	in := s.cluster.newInjection(&step)
	harnesstest.Must(s.t, s.apply(s.t.Context(), in))
	return func() string {
		harnesstest.Must(s.t, s.undo(s.t.Context(), in))
		return in.effect(step.Nodes)
	}
}

func TestFaultsOnAHeldWrite(t *testing.T) {
	effort.Slow(t)
	// The second write to the file wal has two sectors.
	const script = `printf x >other; printf a >wal; sync wal; printf %01000d 0 >>wal`
	for kind, size := range map[faultnet.Kind]int{
		faultnet.Kill: 1, faultnet.Power: 1, faultnet.TornPower: 512, faultnet.Pause: 1001,
	} {
		t.Run(string(kind), func(t *testing.T) {
			// Only a strict disk tears an append within one block.
			s := newScriptedDiskWith(t, script, kind == faultnet.TornPower)
			step := faultnet.Step{
				Kind:    kind,
				Nodes:   []string{"n1"},
				Trigger: faultnet.Trigger{On: faultnet.OnWrite, Match: "wal", Count: 2},
			}
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			var release func()
			events := make(chan *Firing)
			go func() {
				var event *Firing
				event, release = s.cluster.awaitDiskEvent(ctx, step)
				events <- event
			}()
			harnesstest.Eventually(t, "the hook", s.cluster.Disk("n1").MayHoldCalls)
			s.startScript()
			event := <-events
			if event.Event != "write of 1000 bytes to wal" || s.read("wal") != "a" {
				t.Fatalf("held %q, with %d bytes written", event.Event, len(s.read("wal")))
			}
			defer release() // the fault must not need this
			end := s.begin(step)
			harnesstest.Eventually(t, "the size that the fault leaves", func() bool { return len(s.read("wal")) == size })
			effect := end()
			if kind == faultnet.TornPower && !strings.Contains(effect, "1 of 2 unsynced sectors of wal") {
				t.Errorf("effect %q", effect)
			}
			if why := s.cluster.Excused("n1"); why != "" {
				t.Errorf("the node is excused by %s", why)
			}
		})
	}
}

func TestSlowAndFailingCalls(t *testing.T) {
	effort.Slow(t)
	const script = `printf a >>wal; printf b >>wal; printf c >other; sync wal other`
	for _, c := range []struct {
		kind              faultnet.Kind
		file, effect, wal string
		excused           bool
	}{
		{kind: faultnet.WriteError, file: "wal", effect: "2 writes failed with EIO", excused: true},
		{kind: faultnet.FsyncError, file: "wal", effect: "1 fsync failed with EIO", wal: "ab", excused: true},
		{kind: faultnet.WriteError, file: "none", wal: "ab"},
		{kind: "disk-full", effect: "3 allocations failed with ENOSPC", excused: true},
		{kind: faultnet.SlowFsync, effect: "delayed 2 fsyncs by 100ms", wal: "ab"},
	} {
		t.Run(string(c.kind), func(t *testing.T) {
			s := newScriptedDisk(t, script)
			end := s.begin(faultnet.Step{Kind: c.kind, File: c.file, Delay: 100 * time.Millisecond})
			began := time.Now()
			s.startScript()
			s.awaitScript()
			if took := time.Since(began); c.kind == faultnet.SlowFsync && took < 200*time.Millisecond {
				t.Errorf("two slow fsyncs took %s", took)
			}
			effect := end()
			excused := s.cluster.Excused("n1") != ""
			if effect != c.effect || s.read("wal") != c.wal || excused != c.excused {
				t.Errorf("effect %q, contents %q, excused %v; want %+v", effect, s.read("wal"), excused, c)
			}
		})
	}
}

// A store may stop when it sees that no space is left, but the fault has tested nothing until a call has failed.
func TestAskingForFreeSpaceExcusesButDoesNotVerify(t *testing.T) {
	s := newScriptedDisk(t, `stat -f . >/dev/null`)
	end := s.begin(faultnet.Step{Kind: "disk-full"})
	s.startScript()
	s.awaitScript()
	if effect, excuse := end(), s.cluster.Excused("n1"); effect != "" || excuse != "a full disk" {
		t.Errorf("effect %q, excuse %q", effect, excuse)
	}
}

// Damage comes after the unsynced writes have reached the disk, so a later power failure undoes neither.
func TestDamageIsDurable(t *testing.T) {
	s := newScriptedDisk(t, `printf aaaa >wal; printf aaaa >config`)
	s.cluster.Spare("n1", "./config")
	s.startScript()
	s.awaitScript()
	effect := s.begin(faultnet.Step{Kind: faultnet.FlipBit, File: "config"})()
	if effect+s.cluster.Excused("n1") != "" {
		t.Errorf("the adapter's file was damaged, or the node is excused: %q", effect)
	}
	effect = s.begin(faultnet.Step{Kind: faultnet.FlipBit, Random: 1})()
	if !strings.HasSuffix(effect, "of wal, after SIGTERM") || s.cluster.Crashed("n1") {
		t.Errorf("effect %q", effect)
	}
	damaged := s.read("wal")
	s.begin(faultnet.Step{Kind: faultnet.Power})()
	if strings.Count(damaged, "a") != 3 || s.read("wal") != damaged || s.cluster.Excused("n1") == "" {
		t.Errorf("%q left %q, and the power failure %q", effect, damaged, s.read("wal"))
	}
}

// The test steps through a run itself, so that nothing depends on timing.
func TestPowerLosesWhatKillKeeps(t *testing.T) {
	needPower(t)
	target := &fakeTarget{command: func(n cluster.NodeSpec) (cluster.Command, error) {
		script := `printf x >> "$1/synced"; printf x >> "$1/unsynced"; sync "$1/synced"; exec "$0" echo "$2"`
		return cluster.Command{Path: "sh", Args: []string{"-c", script, self(t), n.Dir, n.Listen}}, nil
	}}
	n := newNemesis(t, target.clusterStore(), cluster.BehindProxies(1), 1)
	c := n.cluster
	harnesstest.Must(t, c.AttachDisks(false))
	harnesstest.Must(t, c.Start(t.Context()))
	got := ""
	for _, kind := range []faultnet.Kind{faultnet.Kill, faultnet.Kill, faultnet.Power} {
		step := &faultnet.Step{Kind: kind, Nodes: []string{"n1"}}
		harnesstest.Must(t, n.apply(t.Context(), n.cluster.newInjection(step)))
		for _, name := range []string{"synced", "unsynced"} {
			text, _ := os.ReadFile(filepath.Join(c.Spec("n1").Dir, name))
			got += string(text) + " "
		}
		harnesstest.Must(t, n.undo(t.Context(), n.cluster.newInjection(step)))
	}
	// The first write belongs to the startup, which counts as synced.
	lost, _ := c.PowerLosses()
	if want := "x x xx xx xxx x "; got != want || lost != 2 || !c.Process("n1").Alive() {
		t.Errorf("files %q, want %q; %d bytes lost, want 2", got, want, lost)
	}
}
