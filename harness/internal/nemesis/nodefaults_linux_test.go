package nemesis

// This file tests actions, triggers, replacements, upgrades, excused nodes and mixed schedules, on nodes that are
// processes which echo what they get.

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"pinyon/engine/history"
	"pinyon/faultnet"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/cluster"
	"pinyon/harness/internal/harnesstest"
	"pinyon/internal/algo"
	"pinyon/internal/testkit/effort"
)

// operated is a running cluster of echoes whose actions are a function. It logs the actions and the starts of nodes.
type operated struct {
	*fakeTarget
	cluster *deployment
	nemesis *Nemesis
	act     func(action, node string) (string, error)

	mutex  sync.Mutex
	events []string
	notes  []history.Note
}

func (o *operated) Act(_ context.Context, _ map[string]string, action, node string, _ int64) (string, error) {
	o.log("%s %s", action, node)
	return o.act(action, node)
}

func (o *operated) log(format string, args ...any) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	o.events = append(o.events, fmt.Sprintf(format, args...))
}

func newOperated(t *testing.T) *operated {
	t.Helper()
	o := &operated{fakeTarget: &fakeTarget{}}
	o.act = func(action, _ string) (string, error) { return "did " + action, nil }
	o.command = func(n cluster.NodeSpec) (cluster.Command, error) {
		entries, err := os.ReadDir(n.Dir)
		o.log("start %s restart=%v rejoin=%v files=%d", n.ID, n.Restart, n.Rejoin, len(entries))
		return cluster.Command{Path: self(t), Args: []string{"echo", n.Listen}, Files: map[string]string{"conf": ""}}, err
	}
	o.nemesis = newNemesis(t, o.clusterStore(), cluster.BehindProxies(1), 3)
	o.cluster = o.nemesis.cluster
	o.cluster.store.Startup = time.Minute
	o.cluster.store.Actions = []string{"compact", "idle", adapter.RemoveMember, adapter.AddMember}
	o.cluster.store.Act = o.Act
	harnesstest.Must(t, o.cluster.Start(t.Context()))
	o.events = nil
	o.nemesis.Note = func(n history.Note) {
		o.mutex.Lock()
		defer o.mutex.Unlock()
		o.notes = append(o.notes, n)
	}
	return o
}

func (o *operated) run(ctx context.Context, steps ...faultnet.Step) []Evidence {
	return o.nemesis.run(ctx, &faultnet.Schedule{Steps: steps})
}

// exit makes a node exit as if by itself.
func (o *operated) exit(t *testing.T, id string) {
	p := o.cluster.Process(id)
	if err := syscall.Kill(p.PID(), syscall.SIGKILL); err != nil {
		t.Error(err)
	}
	for p.Alive() {
		time.Sleep(time.Millisecond)
	}
}

func (o *operated) crashCount() int {
	list, _ := o.cluster.Crashes(time.Now(), nil)
	return len(list)
}

func stepAt(kind faultnet.Kind, node string) faultnet.Step {
	return faultnet.Step{Kind: kind, For: time.Millisecond, Nodes: []string{node}}
}

func actionAtNode(name, node string) faultnet.Step {
	step := stepAt(faultnet.Action, node)
	step.Name = name
	return step
}

func TestActionIsVerifiedByItsEffect(t *testing.T) {
	t.Parallel()
	o := newOperated(t)
	o.act = func(action, node string) (string, error) {
		if node == "n2" {
			return "", errors.New("no quorum")
		}
		return map[string]string{"compact": "at\x1b 812"}[action], nil
	}
	harnesstest.Must(t, o.cluster.Kill("n3"))
	// Actions wait neither for their node's turn nor for the recovery step.
	defer o.nemesis.turn([]string{"n1"})()
	o.nemesis.recovery.mutex.Lock()
	defer o.nemesis.recovery.mutex.Unlock()
	list := o.run(t.Context(), actionAtNode("compact", "n1"), actionAtNode("idle", "n1"),
		actionAtNode("compact", "n2"), actionAtNode("compact", "n3"), actionAtNode("unknown", "n1"),
		actionAtNode(adapter.RemoveMember, "n1"))
	applied := algo.Map(list, func(e Evidence) bool { return e.Applied })
	verified := algo.Map(list, func(e Evidence) bool { return e.Verified })
	if !slices.Equal(applied, []bool{true, true, true, false, false, false}) ||
		!slices.Equal(verified, []bool{true, false, false, false, false, false}) ||
		list[0].Effect != "at 812" || list[1].Action != "idle" || len(o.notes) != 2 {
		t.Errorf("evidence %+v; notes %+v", list, o.notes)
	}
}

func TestActionsDoNotPileUp(t *testing.T) {
	t.Parallel()
	o := newOperated(t)
	var second Evidence
	o.act = func(string, string) (string, error) {
		second = o.run(t.Context(), actionAtNode("compact", "n1"))[0]
		return "done", nil
	}
	if first := o.run(t.Context(), actionAtNode("compact", "n1"))[0]; !first.Verified || second.Applied {
		t.Errorf("first %+v, second %+v: want only the first", first, second)
	}
}

func TestTriggerOnAction(t *testing.T) {
	t.Parallel()
	o := newOperated(t)
	kill := stepAt(faultnet.Kill, "n1")
	kill.Trigger = faultnet.Trigger{On: faultnet.OnAction, Match: "compact", Count: 2, Within: time.Minute}
	armed := make(chan struct{})
	done := make(chan error)
	e := plannedEvidence(kill)
	go func() { done <- o.nemesis.step(t.Context(), &e, func() { close(armed) }) }()
	<-armed
	o.run(t.Context(), actionAtNode("compact", "n1"), actionAtNode("idle", "n1"), actionAtNode("compact", "n2"))
	before := o.nemesis.Clock.Now()
	o.run(t.Context(), actionAtNode("compact", "n1"))
	harnesstest.Must(t, <-done)
	if !e.Applied || e.Fired == nil || e.Fired.Event != "start of compact" || e.Fired.At < before {
		t.Errorf("evidence %+v, fired %+v: want a kill on the second compaction of n1, after %d", e, e.Fired, before)
	}
}

func TestTriggerOnLog(t *testing.T) {
	t.Parallel()
	o := newOperated(t)
	fmt.Fprintln(o.cluster.Log("n2"), "snapshot 1 saved")
	drop := cut
	drop.Trigger = faultnet.Trigger{On: faultnet.OnLog, Match: `snapshot \d`, Within: 20 * time.Millisecond}
	if got := o.run(t.Context(), drop)[0]; got.Applied || got.Verified || !strings.Contains(got.Error, "did not fire") {
		t.Errorf("evidence %+v: want that an old line fires nothing", got)
	}
	drop.Trigger.Within = time.Minute
	e := plannedEvidence(drop)
	harnesstest.Must(t, o.nemesis.step(t.Context(), &e, func() { fmt.Fprintln(o.cluster.Log("n3"), "x\nsnapshot 2 saved") }))
	if !e.Applied || e.Fired == nil || e.Fired.Node != "n3" || e.Fired.Event != "snapshot 2 saved" {
		t.Errorf("evidence %+v, fired %+v", e, e.Fired)
	}
}

func TestTriggerMatchesALineWithASecret(t *testing.T) {
	t.Parallel()
	target := &fakeTarget{command: func(cluster.NodeSpec) (cluster.Command, error) {
		return cluster.Command{Path: "sleep", Args: []string{"60"}, Env: []string{"DB_PASSWORD=postgres"}}, nil
	}}
	c := newNemesis(t, target.clusterStore(), cluster.BehindProxies(1), 1).cluster
	harnesstest.Must(t, c.Launch(t.Context(), "n1"))
	step := faultnet.Step{Nodes: []string{"n1"},
		Trigger: faultnet.Trigger{On: faultnet.OnLog, Match: "postgres is ready", Within: time.Minute}}
	fired, err := c.awaitLogLine(t.Context(), step, func() { fmt.Fprintln(c.Log("n1").Input, "postgres is ready") })
	harnesstest.Must(t, err)
	c.Log("n1").Save()
	log, _ := os.ReadFile(c.Log("n1").Name())
	if fired == nil || fired.Event != "*** is ready" || !strings.HasSuffix(string(log), "\n*** is ready\n") {
		t.Errorf("the trigger fired as %+v, and the log is %q", fired, log)
	}
}

// The run ends, and the node exits, in the middle of the removal. The node's first addition fails.
func TestReplaceIsCompleted(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	o := newOperated(t)
	outside := filepath.Join(t.TempDir(), "outside")
	harnesstest.Must(t, os.WriteFile(outside, nil, 0o644))
	harnesstest.Must(t, os.Symlink(filepath.Dir(outside), filepath.Join(o.cluster.Spec("n2").Dir, "link")))
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	o.act = func(action, node string) (string, error) {
		if action == adapter.RemoveMember {
			cancel()
			o.exit(t, node)
		} else if len(o.events) == 2 {
			return "", errors.New("not yet")
		}
		return "", nil
	}
	got := o.run(ctx, stepAt(faultnet.Replace, "n2"))[0]
	o.run(t.Context(), stepAt(faultnet.Kill, "n2"))
	want := []string{"remove-member n2", "add-member n2", "add-member n2",
		"start n2 restart=false rejoin=true files=0", "start n2 restart=true rejoin=true files=1"}
	if !got.Verified || !slices.Equal(o.events, want) || o.crashCount() > 0 {
		t.Errorf("evidence %+v, %d crashes, events %q; want %q", got, o.crashCount(), o.events, want)
	}
	for _, kept := range []string{outside, filepath.Join(o.cluster.Spec("n1").Dir, "conf")} {
		if _, err := os.Stat(kept); err != nil {
			t.Error(err)
		}
	}
}

func TestReplaceKeepsDataThatIsNeeded(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	o := newOperated(t)
	pids := o.cluster.MainPIDs()
	untouched := func(when string, got Evidence) {
		t.Helper()
		_, err := os.Stat(filepath.Join(o.cluster.Spec("n1").Dir, "conf"))
		if err != nil || got.Applied || got.Verified || o.cluster.MainPIDs()["n1"] != pids["n1"] {
			t.Errorf("%s: evidence %+v, %v; want n1 as it was", when, got, err)
		}
	}
	o.cluster.Excuse("n3", "damage to its files")
	untouched("beside a damaged node", o.run(t.Context(), stepAt(faultnet.Replace, "n1"))[0])
	if o.events != nil {
		t.Errorf("events %q: want none", o.events)
	}

	o = newOperated(t)
	pids = o.cluster.MainPIDs()
	o.act = func(string, string) (string, error) {
		return "", errors.Join(errors.New("refused"), o.cluster.Freeze()) // freezing spares the test the further attempts
	}
	got := o.run(t.Context(), stepAt(faultnet.Replace, "n1"))[0]
	untouched("after a failed removal", got)
	if !strings.Contains(got.Error, "refused") || o.cluster.Excused("n1") == "" {
		t.Errorf("error %q: want the store's, and that n1 is excused", got.Error)
	}
}

func TestReplaceIsAlone(t *testing.T) {
	t.Parallel()
	o := newOperated(t)
	steps := []faultnet.Step{stepAt(faultnet.Pause, "n1"), stepAt(faultnet.Replace, "n2"), cut}
	steps[0].For = 100 * time.Millisecond
	steps[1].For = 100 * time.Millisecond
	list := o.run(t.Context(), steps...)
	for _, other := range []Evidence{list[0], list[2]} {
		if !other.Applied || !list[1].Verified || other.From < list[1].To && list[1].From < other.To {
			t.Errorf("%+v and %+v: want both, one after the other", list[1], other)
		}
	}
}

func TestUpgradeIsVerifiedByTheProgram(t *testing.T) {
	t.Parallel()
	o := newOperated(t)
	newer := filepath.Join(t.TempDir(), "newer")
	harnesstest.Must(t, os.WriteFile(newer, nil, 0o755))
	// The target ignores NodeSpec.Server, so the first upgrade does not happen. The second names what it does start.
	o.cluster.upgrades = []string{newer, self(t)}
	upgrade := stepAt(faultnet.Upgrade, "n1")
	if got := o.run(t.Context(), upgrade)[0]; !got.Applied || got.Verified || got.Effect != "" {
		t.Errorf("evidence %+v: want applied, and not verified", got)
	}
	if got := o.run(t.Context(), upgrade)[0]; got.Effect != "now runs "+self(t) {
		t.Errorf("evidence %+v: want an effect", got)
	}
	if got := o.run(t.Context(), upgrade)[0]; got.Applied || len(o.events) != 2 {
		t.Errorf("evidence %+v, events %q: want no third restart", got, o.events)
	}
}

func TestExcusedNodeMayStayDown(t *testing.T) {
	t.Parallel()
	o := newOperated(t)
	o.command = func(cluster.NodeSpec) (cluster.Command, error) { return cluster.Command{Path: "false"}, nil }
	o.cluster.Excuse("n3", "damage to its files")
	if got := o.run(t.Context(), stepAt(faultnet.Kill, "n3"))[0]; !got.Applied || got.Error != "" {
		t.Errorf("evidence %+v: want no error, although n3 refuses to start", got)
	}
	if got := o.run(t.Context(), stepAt(faultnet.Pause, "n3"))[0]; got.Applied || !strings.Contains(got.Error, "damage") {
		t.Errorf("evidence %+v: want that it was skipped", got)
	}
	// A node without an excuse must start, and a later excuse does not undo its crash.
	o.run(t.Context(), stepAt(faultnet.Kill, "n1"))
	o.cluster.Excuse("n1", "an I/O error")
	crashes, notices := o.cluster.Crashes(time.Now(), nil)
	if len(crashes) != 1 || crashes[0].Node != "n1" || len(notices) != 1 || !strings.Contains(notices[0], "n3 stopped") {
		t.Errorf("crashes %+v, notices %q: want a crash of n1, and a notice about n3", crashes, notices)
	}
}

func TestCommandsMixWithBuiltInFaults(t *testing.T) {
	t.Parallel()
	o := newOperated(t)
	dir := o.cluster.Spec("n2").Dir
	o.nemesis.Commands = []Command{
		{Name: "look", Start: `echo "$PINYON_NODES $PINYON_N2_PID $PINYON_N2_ADDRESS" > "$PINYON_N2_DIR/seen"`,
			Stop: "true", Verify: "true"},
		{Name: "fail", Start: "false", Stop: `touch "$PINYON_N2_DIR/stopped"`},
	}
	late := cut
	late.At = time.Hour
	schedule := &faultnet.Schedule{Steps: []faultnet.Step{
		{Kind: faultnet.Command, Name: "look", For: time.Millisecond},
		actionAtNode("compact", "n1"),
		{Kind: faultnet.Command, Name: "fail", At: 50 * time.Millisecond, For: time.Millisecond},
		late,
	}}
	list, err := o.nemesis.CarryOut(t.Context(), schedule)
	if err == nil || !list[0].Verified || list[1].Action != "compact" || list[2].Applied || list[3].Error != TooLate {
		t.Errorf("error %v, evidence %+v", err, list)
	}
	seen, _ := os.ReadFile(filepath.Join(dir, "seen"))
	want := "n1 n2 n3 " + strconv.Itoa(o.cluster.MainPIDs()["n2"]) + " " + o.cluster.Addresses()["n2"] + "\n"
	if _, err := os.Stat(filepath.Join(dir, "stopped")); err != nil || string(seen) != want {
		t.Errorf("the command saw %q, want %q; the stop command: %v", seen, want, err)
	}
}

func TestAttachedStoreGetsNoBuiltInFault(t *testing.T) {
	addresses := map[string]map[string]string{"n1": {adapter.ClientPort: "redis://user:secret@127.0.0.1:6379/0?x=secret"}}
	n := newNemesis(t, (&fakeTarget{}).clusterStore(), cluster.AlreadyRunning(addresses, func() error { return nil }), 1)
	for _, kind := range faultnet.Kinds() {
		got := n.run(t.Context(), &faultnet.Schedule{Steps: []faultnet.Step{stepAt(kind, "n1")}})[0]
		if got.Applied || !strings.Contains(got.Error, "not started by Pinyon") {
			t.Errorf("evidence %+v", got)
		}
	}
	want := []string{"PINYON_NODES=n1", "PINYON_N1_ADDRESS=127.0.0.1:6379", "PINYON_N1_PID=", "PINYON_N1_DIR="}
	if got := n.cluster.nodeEnvironment(); !slices.Equal(got, want) {
		t.Errorf("environment %q, want %q", got, want)
	}
}

func TestATriggerFiresAlthoughAnEarlierFaultIsLate(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	o := newOperated(t)
	n := o.nemesis
	n.PlannedEnd = time.Hour
	n.anyVerified.Store(true)
	loadGoesOn := false
	n.Say = func(string, ...any) { loadGoesOn = n.NeedsOvertime() }
	pause := stepAt(faultnet.Pause, "n1")
	pause.Trigger = faultnet.Trigger{On: faultnet.OnAction, Within: time.Minute}
	time.AfterFunc(1200*time.Millisecond, n.turn([]string{"n1"})) // as if n1 were slow to restart
	list := o.run(t.Context(), pause, actionAtNode("compact", "n1"))
	if list[0].Fired == nil || !loadGoesOn || n.NeedsOvertime() {
		t.Errorf("evidence %+v; the load goes on for it: %v", list, loadGoesOn)
	}
}
