package nemesis

import (
	"context"
	"errors"
	"net"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/faultnet"
	"pinyon/harness/internal/cluster"
	"pinyon/harness/internal/disk"
	"pinyon/harness/internal/harnesstest"
	"pinyon/internal/testkit/effort"
)

var cut = faultnet.Step{For: 60 * time.Millisecond, Kind: faultnet.Drop, Links: []faultnet.Link{{From: "n1", To: "n2"}, {From: "n2", To: "n1"}}}

// apply carries out one step and returns its evidence.
func (e *echoes) apply(t *testing.T, s faultnet.Step) Evidence {
	t.Helper()
	list := e.nemesis.run(t.Context(), &faultnet.Schedule{Steps: []faultnet.Step{s}})
	for _, l := range s.Links {
		if there, back := e.proxies().Rules(l); there.Kind != faultnet.Pass || back.Kind != faultnet.Pass {
			t.Errorf("after the step %s has %v and %v", l, there, back)
		}
	}
	return list[0]
}

// A fault is verified on links that the store uses: its probes passed before,
// were blocked, and passed again.
func TestFaultIsVerified(t *testing.T) {
	e := newEchoes(t, &fakeTarget{})
	e.talk(t, cut.Links[0])
	got := e.apply(t, cut)
	if !got.Applied || !got.Verified || got.Error != "" {
		t.Errorf("evidence %+v: want applied and verified", got)
	}
	if len(e.notes) != 1 || e.notes[0].Name != "drop" || e.notes[0].To-e.notes[0].From < int64(cut.For/2) {
		t.Errorf("notes %+v: want one of the drop, as long as it was", e.notes)
	}
}

// Links that nobody uses prove nothing, however well their probes behave; the
// probes of the step before are no use of the store's.
func TestFaultOnIdleLinkIsNotVerified(t *testing.T) {
	e := newEchoes(t, &fakeTarget{})
	harnesstest.Must(t, e.ProbeAll(t.Context()))
	for range 2 {
		got := e.apply(t, cut)
		if len(got.Probes) != 2 || !got.Probes[0].holds() || !got.Probes[1].holds() {
			t.Fatalf("probes %+v: want two that hold", got.Probes)
		}
		if got.Verified {
			t.Errorf("evidence %+v: verified on links that only probes used", got)
		}
	}
}

// An exchange that passes during the fault shows that there was none.
func TestFaultThatLetsThroughIsNotVerified(t *testing.T) {
	e := newEchoes(t, &fakeTarget{})
	e.nemesis.Disarm = true
	e.talk(t, cut.Links[0])
	if got := e.apply(t, cut); !got.Applied || got.Verified {
		t.Errorf("evidence %+v: want applied and not verified", got)
	}
}

// A link to a node that another fault has stopped tells nothing, so the other links decide.
func TestFaultBesideAStoppedNodeIsVerified(t *testing.T) {
	for _, disarm := range []bool{false, true} {
		e := newEchoes(t, &fakeTarget{})
		e.nemesis.Disarm = disarm
		e.talk(t, cut.Links[0])
		stopped := cut.Links[1].To
		e.proxies().Aim(stopped, "")
		e.nemesis.countStops([]string{stopped})
		if got := e.apply(t, cut); got.Verified == disarm || !got.Probes[1].Overlapped {
			t.Errorf("disarmed: %v; evidence %+v: want the first link to decide", disarm, got)
		}
	}
}

// A fault of links waits for an earlier one that is late, here because its probe takes longer than the whole fault.
func TestLateFaultsOfLinksTakeTurns(t *testing.T) {
	e := newEchoes(t, &fakeTarget{})
	first, second := cut, cut
	first.At, first.For = 0, time.Millisecond
	second.At, second.For = 2*time.Millisecond, time.Millisecond
	list := e.nemesis.run(t.Context(), &faultnet.Schedule{Topology: e.Topology, Steps: []faultnet.Step{first, second}})
	if list[1].From < min(list[0].To, int64(linksWithin)) {
		t.Errorf("the second fault began at %d ns, and the first ended at %d ns", list[1].From, list[0].To)
	}
}

// A link that does not come back may have been dead by itself.
func TestFaultThatStaysIsNotVerified(t *testing.T) {
	effort.Slow(t)
	t.Parallel() // waits for the link as long as any may take
	e := newEchoes(t, &fakeTarget{})
	e.talk(t, cut.Links[0])
	s := cut
	s.For = 400 * time.Millisecond
	e.nemesis.Say = func(string, ...any) { // once the step is in place
		e.proxies().Aim("n2", "")
	}
	if got := e.apply(t, s); got.Verified || got.Probes[0].After {
		t.Errorf("evidence %+v: want not verified, as nobody answers afterwards", got)
	}
}

func TestFaultThatHitsNothingIsAnError(t *testing.T) {
	e := newEchoes(t, &fakeTarget{})
	if got := e.apply(t, faultnet.Step{For: time.Millisecond, Kind: faultnet.Drop}); got.Applied || got.Verified || !strings.Contains(got.Error, "affects nothing") {
		t.Errorf("evidence %+v: want an error that says that it hits nothing", got)
	}
	lead := faultnet.Step{For: time.Millisecond, Kind: faultnet.Drop, Links: []faultnet.Link{{From: faultnet.Leader, To: faultnet.Every}}}
	if got := e.apply(t, lead); got.Applied || got.Verified || !strings.Contains(got.Error, "no leader") {
		t.Errorf("evidence %+v: want an error that says that nobody leads", got)
	}
}

func TestEvidence(t *testing.T) {
	good := Probe{At: "n1>n2", Busy: true, Before: true, During: true, After: true}
	idle, open, early, late := good, good, good, good
	idle.Busy, open.During, early.Before, late.After = false, false, false, false
	for _, test := range []struct {
		name string
		e    Evidence
		want bool
	}{
		{"good", Evidence{Applied: true, Probes: []Probe{good}}, true},
		{"one of two links in use", Evidence{Applied: true, Probes: []Probe{good, idle}}, true},
		{"idle", Evidence{Applied: true, Probes: []Probe{idle}}, false},
		{"passed during", Evidence{Applied: true, Probes: []Probe{good, open}}, false},
		{"blocked before", Evidence{Applied: true, Probes: []Probe{good, early}}, false},
		{"blocked after", Evidence{Applied: true, Probes: []Probe{late, good}}, false},
		{"no probe", Evidence{Applied: true}, false},
		{"not applied", Evidence{Probes: []Probe{good}}, false},
		{"not taken back", Evidence{Applied: true, Error: "no", Probes: []Probe{good}}, false},
	} {
		if test.e.judge(); test.e.Verified != test.want {
			t.Errorf("%s: verified %v, want %v", test.name, test.e.Verified, test.want)
		}
	}
}

// Steps that overlap keep out of each other's way: each way of a link has the
// rule of the step that still holds it.
func TestOverlappingSteps(t *testing.T) {
	e := newEchoes(t, &fakeTarget{})
	l := faultnet.Link{From: "n1", To: "n2"}
	there := &faultnet.Step{Kind: faultnet.Drop, Way: faultnet.Forward, Links: []faultnet.Link{l}}
	back := &faultnet.Step{Kind: faultnet.Stall, Way: faultnet.Backward, Links: []faultnet.Link{l}}
	want := func(when string, f, b faultnet.Kind) {
		t.Helper()
		if forth, back := e.proxies().Rules(l); forth.Kind != f || back.Kind != b {
			t.Errorf("%s: %s and %s, want %s and %s", when, forth.Kind, back.Kind, f, b)
		}
	}
	harnesstest.Must(t, e.nemesis.apply(t.Context(), e.newInjection(there)))
	want("one step", faultnet.Drop, faultnet.Pass)
	harnesstest.Must(t, e.nemesis.apply(t.Context(), e.newInjection(back)))
	want("two steps", faultnet.Drop, faultnet.Stall)
	harnesstest.Must(t, e.nemesis.undo(t.Context(), e.newInjection(there)))
	want("the second is left", faultnet.Pass, faultnet.Stall)
	harnesstest.Must(t, e.nemesis.undo(t.Context(), e.newInjection(back)))
	want("none is left", faultnet.Pass, faultnet.Pass)
}

// What cannot be taken back somewhere is taken back everywhere else.
func TestUndoGoesOnAfterAnError(t *testing.T) {
	e := newEchoes(t, processEchoes(t, "n1"))
	ghost := faultnet.Step{Kind: faultnet.Drop, Links: []faultnet.Link{{From: "n1", To: "n2"}, {From: "ghost", To: "n1"}, {From: "n1", To: "n3"}}}
	if err := e.nemesis.apply(t.Context(), e.newInjection(&ghost)); err == nil {
		t.Error("a link that is not there: no error")
	}
	for _, to := range []string{"n2", "n3"} {
		harnesstest.Must(t, e.proxies().Set(faultnet.Link{From: "n1", To: to}, faultnet.Both, faultnet.Rule{Kind: faultnet.Drop}))
	}
	if err := e.nemesis.undo(t.Context(), e.newInjection(&ghost)); err == nil || !strings.Contains(err.Error(), "ghost") {
		t.Errorf("undo: %v, want an error about the link that is not there", err)
	}
	for _, to := range []string{"n2", "n3"} {
		if there, _ := e.proxies().Rules(faultnet.Link{From: "n1", To: to}); there.Kind != faultnet.Pass {
			t.Errorf("n1>%s is not healed: %v", to, there)
		}
	}
	kill := faultnet.Step{Kind: faultnet.Kill, Nodes: []string{"n1", "n2"}}
	if err := e.nemesis.undo(t.Context(), e.newInjection(&kill)); err == nil || !strings.Contains(err.Error(), "node n1: ") {
		t.Errorf("undo: %v, want that n1 does not start", err)
	}
	if p := e.Process("n2"); p == nil || !p.Alive() {
		t.Error("n2 was not started again, because n1 could not be")
	}
}

// A dead node refuses dials over every link, and is back on the same address.
func TestKilledNodeRefusesDials(t *testing.T) {
	e := newEchoes(t, processEchoes(t))
	kill := faultnet.Step{For: 100 * time.Millisecond, Kind: faultnet.Kill, Nodes: []string{"n1", "n3"}}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	harnesstest.Must(t, e.nemesis.undo(ctx, e.newInjection(&kill))) // the first start
	before := e.MainPIDs()
	dial := func(from, to string) error {
		c, err := net.Dial("tcp", e.proxies().Addr(faultnet.Link{From: from, To: to}))
		if err == nil {
			_ = c.Close()
		}
		return err
	}
	harnesstest.Must(t, e.nemesis.apply(ctx, e.newInjection(&kill)))
	for _, l := range []faultnet.Link{{From: "n2", To: "n1"}, {From: "c1", To: "n1"}, {From: cluster.Admin, To: "n3"}} {
		if err := dial(l.From, l.To); !errors.Is(err, syscall.ECONNREFUSED) {
			t.Errorf("%s while it is dead: %v, want that it is refused", l, err)
		}
	}
	harnesstest.Must(t, dial("n1", "n2"))
	harnesstest.Must(t, e.nemesis.undo(ctx, e.newInjection(&kill)))
	if got := e.apply(t, kill); !got.Verified {
		t.Errorf("evidence %+v: want verified", got)
	}
	if after := e.MainPIDs(); after["n1"] == before["n1"] || after["n3"] == before["n3"] {
		t.Errorf("processes %v, then %v: want others", before, after)
	}
}

// A step hits all its nodes at one instant; each waits for the other here, as
// nobody would who comes one after the other.
func TestNodesAreHitTogether(t *testing.T) {
	arrived := make(chan string, 2)
	in := new(deployment).newInjection(&faultnet.Step{Nodes: []string{"n1", "n2", "n3"}})
	err := in.onEachNode(t.Context(), func(_ context.Context, h *hit) error {
		id := h.node
		if id == "n3" {
			return errors.New("n3 fails")
		}
		arrived <- id
		for until := time.Now().Add(time.Minute); len(arrived) < 2; time.Sleep(time.Millisecond) {
			if time.Now().After(until) {
				return errors.New(id + " is alone")
			}
		}
		return nil
	})
	if err == nil || err.Error() != "n3 fails" {
		t.Errorf("error %v, want that n3 fails and no other", err)
	}
}

// When the run ends in the middle of a fault, the fault is taken back at once,
// and what has not begun does not begin.
func TestStepsEndWithTheRun(t *testing.T) {
	e := newEchoes(t, &fakeTarget{})
	ctx, cancel := context.WithCancel(t.Context())
	e.nemesis.Say = func(string, ...any) { cancel() }
	long, later := cut, cut
	long.For, later.At = time.Hour, time.Hour
	began := time.Now()
	list := e.nemesis.run(ctx, &faultnet.Schedule{Steps: []faultnet.Step{long, later}})
	if took := time.Since(began); took > time.Minute {
		t.Errorf("it took %s", took)
	}
	if !list[0].Applied || list[1].Applied {
		t.Errorf("applied %v and %v, want the first only", list[0].Applied, list[1].Applied)
	}
	if there, _ := e.proxies().Rules(cut.Links[0]); there.Kind != faultnet.Pass {
		t.Errorf("the link is not healed: %v", there)
	}
	want := history.Note{Name: "drop", From: list[0].From, To: list[0].To, Detail: history.String("n1>n2 n2>n1")}
	if len(e.notes) != 1 || e.notes[0] != want || want.From <= 0 || want.To <= want.From || want.To > e.nemesis.Clock.Now() {
		t.Errorf("notes %+v, want %+v, ending with the run", e.notes, want)
	}
}

// A node that does not restart stays down in the notes, and is not noted as paused.
func TestNotesNameWhatWasHit(t *testing.T) {
	t.Parallel()
	target := processEchoes(t)
	e := newEchoes(t, target)
	nodes := []string{"n1", "n2"}
	harnesstest.Must(t, e.nemesis.undo(t.Context(), e.newInjection(&faultnet.Step{Kind: faultnet.Kill, Nodes: nodes})))
	target.command = processEchoes(t, "n1").command
	note := e.nemesis.Note
	e.nemesis.Note = func(n history.Note) {
		note(n)
		e.proxies().Aim("n1", e.listens["n1"].Addr().String()) // spares the probes their wait for n1
	}
	kill := e.apply(t, faultnet.Step{Kind: faultnet.Kill, Nodes: nodes})
	pause := e.apply(t, faultnet.Step{Kind: faultnet.Pause, Nodes: nodes})
	want := []history.Note{
		{Name: "kill", From: kill.From, To: kill.To, Detail: history.String("[n2]")},
		{Name: "kill", From: kill.From, To: history.Never, Detail: history.String("[n1]")},
		{Name: "pause", From: pause.From, To: pause.To, Detail: history.String("[n2]")},
	}
	if !slices.Equal(e.notes, want) {
		t.Errorf("notes %+v, want %+v", e.notes, want)
	}
}

// A delay counts when an exchange takes that long, and not longer afterwards.
func TestDelayIsVerified(t *testing.T) {
	effort.Slow(t)
	e := newEchoes(t, &fakeTarget{})
	s := faultnet.Step{For: 300 * time.Millisecond, Kind: faultnet.Delay, Delay: 100 * time.Millisecond, Links: cut.Links[:1]}
	e.talk(t, s.Links[0])
	// On a busy machine any one probe may be slow by itself.
	harnesstest.Eventually(t, "a verified delay", func() bool { return e.apply(t, s).Verified })
	e.nemesis.Disarm = true
	harnesstest.Eventually(t, "no verified delay when nothing is slow", func() bool { return !e.apply(t, s).Verified })
}

// A probe that cannot succeed would take every silence for a fault: before the
// load begins every link must pass one.
func TestEveryLinkIsProbedBefore(t *testing.T) {
	e := newEchoes(t, &fakeTarget{})
	harnesstest.Must(t, e.ProbeAll(t.Context()))
	harnesstest.Must(t, e.proxies().Set(faultnet.Link{From: "n1", To: "n3"}, faultnet.Both, faultnet.Rule{Kind: faultnet.Reset}))
	if err := e.ProbeAll(t.Context()); err == nil || !strings.Contains(err.Error(), "n1>n3") {
		t.Errorf("with a dead link: %v, want an error that names n1>n3", err)
	}
	if err := e.Ping(t.Context(), faultnet.Link{From: "n1", To: "n9"}, time.Second); err == nil || !strings.Contains(err.Error(), "no address") {
		t.Errorf("a link without an address: %v", err)
	}
}

// Two steps of one node take turns, however late the first one is: the end of
// one is not in the middle of the other.
func TestStepsOfANodeTakeTurns(t *testing.T) {
	target := &fakeTarget{}
	e := newEchoes(t, target)
	step := faultnet.Step{For: 50 * time.Millisecond, Kind: faultnet.Clock, Nodes: []string{"n2", "n1"}, Offset: time.Second}
	other := faultnet.Step{For: 50 * time.Millisecond, Kind: faultnet.Clock, Nodes: []string{"n1", "n2"}, Offset: time.Second}
	for _, got := range e.nemesis.run(t.Context(), &faultnet.Schedule{Steps: []faultnet.Step{step, other}}) {
		if !got.Verified {
			t.Errorf("evidence %+v: want verified", got)
		}
	}
	want := []time.Duration{time.Second, time.Second, 0, 0, time.Second, time.Second, 0, 0}
	if !slices.Equal(target.shifts, want) {
		t.Errorf("clocks were shifted by %v, want %v", target.shifts, want)
	}
	// What has its turn after the end of the run is not applied.
	ctx, cancel := context.WithCancel(t.Context())
	e.nemesis.Say = func(string, ...any) { cancel() }
	list := e.nemesis.run(ctx, &faultnet.Schedule{Steps: []faultnet.Step{step, other}})
	if list[0].Applied == list[1].Applied {
		t.Errorf("applied: %v and %v, want one of them", list[0].Applied, list[1].Applied)
	}
}

func TestEffectOfAFault(t *testing.T) {
	const ms = time.Millisecond
	healthy := serviceStats{time.Second, map[string]tally{"same": {50, 100 * ms}, "silent": {50, 100 * ms}, "slow": {50, 100 * ms}, "jittery": {50, 50 * ms}, "rare": {1, ms}}}
	during := serviceStats{2 * time.Second, map[string]tally{"same": {80, 200 * ms}, "silent": {3, 6 * ms}, "slow": {90, 4500 * ms}, "jittery": {100, 900 * ms}}}
	got := during.worseThan(healthy, []string{"same", "silent", "slow", "jittery", "rare", "never"})
	if want := []string{
		"silent served 3 operations instead of about 100", "the mean latency at slow was 50ms instead of 2ms",
	}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAFrozenNodeIsNotDamaged(t *testing.T) {
	c := newEchoes(t, &fakeTarget{}).deployment
	harnesstest.Must(t, c.Freeze())
	h := &hit{cluster: c, step: &faultnet.Step{Kind: faultnet.RollBack, Random: 1}, node: "n1"}
	err := killAndDamage(t.Context(), h, func(disk.Selection) (string, error) { return "damaged", nil })
	if err == nil || !strings.Contains(err.Error(), "frozen") || h.effect != "" {
		t.Errorf("error %v, effect %q", err, h.effect)
	}
}

func TestLoadWaitsForAFirstFaultThatIsLate(t *testing.T) {
	effort.Slow(t)
	e := newEchoes(t, &fakeTarget{})
	n := e.nemesis
	n.PlannedEnd = time.Hour
	var goesOn []bool // while each fault is in place
	n.Say = func(string, ...any) { goesOn = append(goesOn, n.NeedsOvertime()) }
	e.apply(t, cut) // it is not verified, since the store has not used the links
	e.talk(t, cut.Links[0])
	e.apply(t, cut)
	e.apply(t, cut)
	if want := []bool{true, true, false}; !slices.Equal(goesOn, want) {
		t.Errorf("the load goes on: %v, want %v", goesOn, want)
	}
}

func TestInsideCountsWhatAFaultEncloses(t *testing.T) {
	n := New(nil, Store{}, Settings{})
	w := &n.counters
	n.Succeeded("n1", 5, 30, true)
	first := w.open(10)
	n.Succeeded("n1", 9, 30, true)
	n.Succeeded("n1", 10, 30, false)
	second := w.open(20)
	n.Succeeded("n1", 15, 30, true)
	w.close(first)
	n.Succeeded("n1", 25, 30, true)
	if *first != (Inside{2, 1}) || *second != (Inside{1, 1}) {
		t.Errorf("counted %v and %v", first, second)
	}
}

// A kind needs both a definition in package faultkind and an implementation here.
func TestEachKindOfNodeFaultIsImplemented(t *testing.T) {
	for _, kind := range faultnet.Kinds() {
		fault := nodeFaultOf(kind)
		switch {
		case !kind.OnNodes() || kind == faultnet.Action:
		case fault.probe == nil && !fault.needsEffect:
			t.Errorf("%s has no nodeFault, or one that is verified neither by a probe nor by its effect", kind)
		case fault.restarts != (kind.StopsNode() || kind.MayDisable()):
			t.Errorf("%s: restarts is %v, which does not suit its class", kind, fault.restarts)
		}
	}
	for kind := range diskFaults {
		if !kind.OnNodes() {
			t.Errorf("%s has no definition in package faultkind", kind)
		}
	}
}

func TestLossesBecomeDiskChanges(t *testing.T) {
	in := (&deployment{}).newInjection(&faultnet.Step{Kind: faultnet.Power, Nodes: []string{"n1", "n2"}})
	in.hits["n2"].losses = []disk.Loss{{Path: "wal", What: "undid the creation", Rule: disk.UncommittedChange}}
	want := []report.DiskChange{{Fault: "power", Node: "n2", At: 7, Path: "wal", What: "undid the creation",
		Rule: "uncommitted-change", Reason: disk.UncommittedChange.Explain()}}
	if got := in.diskChanges(7); !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
