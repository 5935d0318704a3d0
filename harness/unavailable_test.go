package harness

// This file tests the checks of recovery and convergence on stores in memory. Each test runs a short load, changes how
// the store behaves, as a fault would, and then lets the run finish.

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"pinyon"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/faultnet"
	"pinyon/harness/internal/workload"
)

// ending is a run on a store in memory whose load has ended.
type ending struct {
	*load
	sum    *Summary
	faulty atomic.Bool // the load is over
}

// answerer answers an operation at a node. faulty says that the load is over.
type answerer func(ctx context.Context, node string, op Operation, faulty bool) Result

type answeringClient func(context.Context, Operation) Result

func (c answeringClient) Do(ctx context.Context, op Operation) Result { return c(ctx, op) }
func (answeringClient) Close()                                        {}

// afterLoad runs a load on three nodes, followed by a fault that has just healed.
func afterLoad(t *testing.T, claim Claim, c Config, answer answerer) *ending {
	t.Helper()
	e := &ending{}
	nodeAt := map[string]string{}
	target := &fakeTarget{claim: claim, connect: func(_, address string) (Client, error) {
		return answeringClient(func(ctx context.Context, op Operation) Result {
			return answer(ctx, nodeAt[address], op, e.faulty.Load())
		}), nil
	}}
	c.Seed = 1
	c.Clients = 3
	c.Keys = 2
	c.Duration = time.Hour
	e.load, _ = newLoad(t, target, &c)
	for link := range e.cluster.routes {
		nodeAt[e.cluster.address(link)] = link.To
	}
	e.sum = &Summary{History: filepath.Join(c.Dir, "history.jsonl")}
	file, err := os.Create(e.sum.History)
	must(t, err)
	t.Cleanup(func() { _ = file.Close() })
	e.recorder, err = history.NewRecorder(file, c.header(e.cluster.topo, 1))
	must(t, err)
	for i, client := range e.cluster.topo.Clients { // in turn, so that each has its share on any machine
		s := &session{load: e.load, name: client.Name, link: faultnet.Link{From: client.Name, To: client.Node}}
		gen := e.work.Generator(i, client.Name)
		for range 24 {
			op, err := gen.Next()
			must(t, err)
			gen.Observe(op, s.do(op))
		}
	}
	kill := faultnet.Step{Kind: faultnet.Kill, Nodes: []string{"n2"}}
	e.sum.Evidence = []Evidence{{Step: kill, Kind: kill.Kind, Applied: true, From: e.clock.Now(), To: e.clock.Now()}}
	e.faulty.Store(true)
	return e
}

// check returns the result of the whole run, as a report would give it.
func (e *ending) check(t *testing.T) (verdict, text string) {
	t.Helper()
	result, err := pinyon.CheckFile(t.Context(), e.sum.History, pinyon.Options{})
	must(t, err)
	must(t, e.sum.save(e.config.Dir, nil))
	result.Report.Run, err = ReadRun(e.config.Dir)
	must(t, err)
	ExplainDivergence(t.Context(), &result.Report)
	var out bytes.Buffer
	must(t, report.Text(&out, &result.Report, report.Options{}))
	verdict, _ = result.Report.Outcome()
	return verdict, out.String()
}

// missed lists what was unavailable, as in "write, read n2".
func (e *ending) missed() string {
	var list []string
	for _, u := range e.sum.Unavailable {
		list = append(list, strings.TrimSpace(u.Missed+" "+u.Node))
	}
	return strings.Join(list, ", ")
}

// refusing is a correct register that refuses the operations that refuses selects.
func refusing(refuses func(node, f string, faulty bool) bool) answerer {
	store := &register{values: map[string]history.Value{}}
	return func(_ context.Context, node string, op Operation, faulty bool) Result {
		if refuses(node, op.F, faulty) {
			return Result{Outcome: history.Fail, Error: "no " + op.F}
		}
		return store.do(op)
	}
}

func registerClaim() Claim { return Claim{Name: "fake", Model: "kv", Ops: kvOps, Read: "get"} }

func TestWhatMustRecover(t *testing.T) {
	n2IsDown := func(node, _ string, faulty bool) bool { return faulty && node == "n2" }
	allAreDown := func(_, _ string, faulty bool) bool { return faulty }
	for _, test := range []struct {
		name    string
		refuses func(node, f string, faulty bool) bool
		change  func(*Claim, *Config)
		excused []string
		missed  string
		verdict string // "": unavailable if anything was missed, and otherwise consistent
	}{
		{name: "a node", refuses: n2IsDown, missed: "read n2"},
		{name: "all nodes", refuses: allAreDown, missed: "write, read n1, read n2, read n3"},
		{name: "writes", refuses: func(_, f string, faulty bool) bool { return faulty && f != "get" }, missed: "write"},
		{
			name:    "writes at all nodes but one",
			refuses: func(node, f string, faulty bool) bool { return faulty && f != "get" && node != "n1" },
		},
		{
			name: "allowed", refuses: n2IsDown, missed: "read n2", verdict: "consistent",
			change: func(_ *Claim, c *Config) { c.AllowUnavailable = true },
		},
		{name: "excused", refuses: n2IsDown, excused: []string{"n2"}},
		{name: "no majority is left", refuses: allAreDown, excused: []string{"n2", "n3"}},
		{name: "a standby", refuses: n2IsDown, change: func(claim *Claim, _ *Config) { claim.PrimaryOnly = true }},
		{
			name: "no primary", refuses: allAreDown, missed: "write, read",
			change: func(claim *Claim, _ *Config) { claim.PrimaryOnly = true },
		},
		{
			name: "a former primary of a store that does not claim to have one",
			refuses: func(node, _ string, faulty bool) bool {
				return faulty && node != "n3" || !faulty && node != "n1"
			},
		},
		{
			name: "no final reads", refuses: n2IsDown, missed: "read n2",
			change: func(claim *Claim, _ *Config) { claim.Read = "" },
		},
		{
			name:    "a write that may be refused",
			refuses: func(_, f string, faulty bool) bool { return faulty && f == "cas" },
			change:  func(_ *Claim, c *Config) { c.Mix = Mix{{"get", 1}, {"cas", 1}} },
		},
		{
			name:    "writes that never worked",
			refuses: func(_, f string, _ bool) bool { return f != "get" }, verdict: "vacuous",
		},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			claim := registerClaim()
			config := Config{RecoverWithin: time.Millisecond}
			if test.change != nil {
				test.change(&claim, &config)
			}
			e := afterLoad(t, claim, config, refusing(test.refuses))
			for _, id := range test.excused {
				e.cluster.excuse(id, "a test")
			}
			// The final reads would wait some seconds for a node that need not serve.
			e.patience = 300 * time.Millisecond
			e.finish(t.Context(), e.sum, true)
			want := test.verdict
			if want == "" && test.missed == "" {
				want = spec.Consistent.String()
			} else if want == "" {
				want = report.Unavailable
			}
			if verdict, text := e.check(t); e.missed() != test.missed || verdict != want {
				t.Errorf("missed %q, want %q and the verdict %s:\n%s", e.missed(), test.missed, want, text)
			}
		})
	}
}

// The load shows nothing of n2, as if a fault had come before its first operation.
func TestReadBeforeTheLoadObligesANode(t *testing.T) {
	var answering atomic.Bool
	e := afterLoad(t, registerClaim(), Config{RecoverWithin: time.Millisecond},
		refusing(func(node, _ string, _ bool) bool { return node == "n2" && !answering.Load() }))
	if readers := e.cluster.nodesThatServeReads(t.Context(), e.work); !slices.Equal(readers, []string{"n1", "n3"}) {
		t.Errorf("%v served a read, want n1 and n3", readers)
	}
	answering.Store(true)
	readers := e.cluster.nodesThatServeReads(t.Context(), e.work)
	answering.Store(false)
	e.services.firstRefusals = nil
	e.services.addFirstReads(readers)
	if e.finish(t.Context(), e.sum, true); e.missed() != "read n2" {
		t.Errorf("missed %q, want the read at n2", e.missed())
	}
}

func TestFirstWriteMayComeAfterTheFaults(t *testing.T) {
	e := afterLoad(t, registerClaim(), Config{}, refusing(func(_, f string, faulty bool) bool {
		return !faulty && f != "get"
	}))
	e.finish(t.Context(), e.sum, true)
	if verdict, text := e.check(t); verdict != spec.Consistent.String() {
		t.Error(text)
	}
}

func TestNearestFaultIsNotMerelyALongOne(t *testing.T) {
	kill := func(node string, from, to time.Duration) Evidence {
		step := faultnet.Step{Kind: faultnet.Kill, Nodes: []string{node}}
		return Evidence{Step: step, Kind: step.Kind, Applied: true, From: int64(from), To: int64(to)}
	}
	faults := []Evidence{kill("n2", time.Second, time.Minute), kill("n1", 4100*time.Millisecond, time.Minute)}
	if got := nearestFault(faults, int64(4*time.Second)); !strings.HasPrefix(got, "kill n1,") {
		t.Errorf("got %q, want the kill of n1", got)
	}
}

func TestLoadWaitsForAFirstFaultThatIsLate(t *testing.T) {
	e := newEchoes(t, &fakeTarget{})
	n := e.nemesis
	n.plannedBy = time.Hour
	l := &load{config: &Config{}, overtime: n.needsOvertime}
	var goesOn []bool // while each fault is in place
	n.say = func(string, ...any) {
		goesOn = append(goesOn, l.hasTime(time.Now()))
		if l.hasTime(time.Now().Add(-maxOvertime)) {
			t.Error("the overtime has no end")
		}
	}
	e.apply(t, cut) // it is not verified, since the store has not used the links
	e.talk(t, cut.Links[0])
	e.apply(t, cut)
	e.apply(t, cut)
	if want := []bool{true, true, false}; !slices.Equal(goesOn, want) {
		t.Errorf("the load goes on: %v, want %v", goesOn, want)
	}
}

// The level eventual cannot judge lists, so the results are compared. That of n3 is old, since n3 then stops answering.
func TestFailedReadIsNoDivergence(t *testing.T) {
	claim := Claim{Name: "fake", Model: "kv", Level: "sequential", Ops: kvOps, Read: "get"}
	var reads atomic.Int64
	e := afterLoad(t, claim, Config{Converge: true, RecoverWithin: time.Millisecond, Mix: Mix{{"append", 1}}},
		func(_ context.Context, node string, op Operation, faulty bool) Result {
			switch {
			case op.F != "get":
				return Result{}
			case !faulty || node != "n3":
				return Result{Out: history.String("new")}
			case reads.Add(1) <= 3: // the one before the probing write, and the first of each key
				return Result{Out: history.String("old")}
			}
			return Result{Outcome: history.Fail, Error: "too slow"}
		})
	e.finish(t.Context(), e.sum, true)
	if e.sum.Diverged != "" || !strings.Contains(strings.Join(e.sum.Notices, " "), "does not prove that they diverged") {
		t.Errorf("diverged: %q; notices: %q", e.sum.Diverged, e.sum.Notices)
	}
}

func TestUnavailabilityIsDescribed(t *testing.T) {
	var failures atomic.Int64
	store := &register{values: map[string]history.Value{}}
	e := afterLoad(t, registerClaim(), Config{RecoverWithin: time.Millisecond},
		func(_ context.Context, node string, op Operation, faulty bool) Result {
			if !faulty || node != "n2" {
				return store.do(op)
			}
			if failures.Add(1) == 1 {
				return Result{Outcome: history.Fail, Error: "a rare error"}
			}
			return Result{Outcome: history.Fail, Error: "stuck"}
		})
	e.finish(t.Context(), e.sum, true)
	var text strings.Builder
	e.sum.Print(&text)
	for _, want := range []string{"unavailable node n2 served no read", "fault: kill n2", "stuck", "node-n2.log"} {
		if !strings.Contains(text.String(), want) {
			t.Errorf("the summary lacks %q:\n%s", want, &text)
		}
	}
}

// The time limit is over at once here, as it would be after the machine has stood still.
func TestTimeAloneMakesNothingUnavailable(t *testing.T) {
	var mutex sync.Mutex
	failures := map[string]int{}
	e := afterLoad(t, registerClaim(), Config{RecoverWithin: 1}, refusing(func(node, f string, faulty bool) bool {
		mutex.Lock()
		defer mutex.Unlock()
		if faulty {
			failures[node+f]++
		}
		return faulty && failures[node+f] == 1
	}))
	if e.finish(t.Context(), e.sum, true); e.sum.Unavailable != nil {
		t.Error(e.sum.Unavailable)
	}
}

func TestRecoveryMayTakeItsTime(t *testing.T) {
	var reads atomic.Int64
	e := afterLoad(t, registerClaim(), Config{}, refusing(func(node, f string, faulty bool) bool {
		return faulty && node == "n2" && f == "get" && reads.Add(1) <= 2*minFailures
	}))
	e.patience = 1
	if e.finish(t.Context(), e.sum, true); e.sum.Unavailable != nil || len(e.sum.Unread) > 0 {
		t.Errorf("unavailable: %v; unread: %v", e.sum.Unavailable, e.sum.Unread)
	}
}

func TestSlowStoreGetsLongerTimeouts(t *testing.T) {
	store := &register{values: map[string]history.Value{}}
	e := afterLoad(t, registerClaim(), Config{Timeout: time.Millisecond, RecoverWithin: 20 * time.Second},
		func(ctx context.Context, _ string, op Operation, faulty bool) Result {
			if deadline, _ := ctx.Deadline(); faulty && time.Until(deadline) < 10*time.Millisecond {
				return Result{Outcome: history.Fail, Error: "timeout"}
			}
			return store.do(op)
		})
	if e.finish(t.Context(), e.sum, true); e.sum.Unavailable != nil || len(e.sum.Unread) > 0 {
		t.Errorf("unavailable: %v; unread: %v", e.sum.Unavailable, e.sum.Unread)
	}
}

func TestHealthyRunGainsNoOperation(t *testing.T) {
	e := afterLoad(t, registerClaim(), Config{}, refusing(func(string, string, bool) bool { return false }))
	e.sum.Evidence = nil
	// The last write of the load stays recent, however slow the machine is.
	e.services.add(nodeService{node: "n1", service: writeService}, int64(time.Hour), int64(time.Hour), workload.Result{}, true)
	before := e.ids.Load()
	e.finish(t.Context(), e.sum, true)
	if added := e.ids.Load() - before; added != 2*3 {
		t.Errorf("%d operations followed the load, want a read of 2 keys at 3 nodes", added)
	}
}

func TestProbingWriteHidesNoLoss(t *testing.T) {
	store := &register{values: map[string]history.Value{}}
	var lose sync.Once
	e := afterLoad(t, registerClaim(), Config{}, func(_ context.Context, _ string, op Operation, faulty bool) Result {
		if faulty {
			lose.Do(func() { delete(store.values, "k0") })
		}
		return store.do(op)
	})
	e.finish(t.Context(), e.sum, true)
	if verdict, text := e.check(t); verdict != spec.Violation.String() {
		t.Error(text)
	}
}

func TestProbingWriteTriesOtherKeys(t *testing.T) {
	store := &register{values: map[string]history.Value{}}
	e := afterLoad(t, registerClaim(), Config{RecoverWithin: 20 * time.Second},
		func(_ context.Context, _ string, op Operation, faulty bool) Result {
			if faulty && op.Key == workload.KeyName(0) {
				return Result{Outcome: history.Fail, Error: "its node is down"}
			}
			return store.do(op)
		})
	e.patience = 1
	if e.finish(t.Context(), e.sum, true); e.sum.Unavailable != nil {
		t.Error(e.sum.Unavailable)
	}
}

func TestInterruptEndsTheWaitForRecovery(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	e := afterLoad(t, registerClaim(), Config{RecoverWithin: time.Hour}, refusing(func(_, _ string, faulty bool) bool {
		if faulty {
			interrupt()
		}
		return faulty
	}))
	e.finish(ctx, e.sum, true)
	if verdict, text := e.check(t); verdict != spec.Unknown.String() {
		t.Error(text)
	}
}

func TestContinuousRunEndsWhenTheStoreIsUnavailable(t *testing.T) {
	n2IsDown := refusing(func(node, _ string, faulty bool) bool { return faulty && node == "n2" })
	e := afterLoad(t, registerClaim(), Config{RecoverWithin: 20 * time.Millisecond}, n2IsDown)
	var metrics string
	e.config.Endless = &Endless{Totals: func(s *report.Stream) { metrics = s.Metrics() }}
	s := newContinuousRun(e.config, e.cluster, e.sum)
	ctx, stop := context.WithCancelCause(t.Context())
	var clients sync.WaitGroup
	clients.Go(func() { e.run(ctx) })
	n := &nemesis{cluster: e.cluster, clock: e.clock}
	noFaults := &faultnet.Schedule{Topology: e.cluster.topo, Duration: time.Millisecond}
	must(t, s.runFaultRounds(ctx, n, e.load, noFaults, stop))
	clients.Wait()
	saved, err := ReadRun(e.config.Dir)
	must(t, err)
	if context.Cause(ctx) != errUnavailable || len(saved.Unavailable) != 1 || saved.Unavailable[0].Node != "n2" {
		t.Errorf("it ended with %v, and saved %v", context.Cause(ctx), saved.Unavailable)
	}
	if !strings.Contains(metrics, "\npinyon_unavailable 1\n") {
		t.Errorf("the metrics are:\n%s", metrics)
	}
}

// laggingSet is a set whose node n3 has no elements under k0 for its first staleReads reads after the load. n2
// lists the elements in reverse.
func laggingSet(staleReads int64) answerer {
	var mutex sync.Mutex
	sets := map[history.Value][]history.Value{}
	return func(_ context.Context, node string, op Operation, faulty bool) Result {
		mutex.Lock()
		defer mutex.Unlock()
		if op.F == "add" {
			sets[op.Key] = append(sets[op.Key], op.In)
			return Result{}
		}
		elements := slices.Clone(sets[op.Key])
		if node == "n2" {
			slices.Reverse(elements)
		}
		if faulty && node == "n3" && op.Key == workload.KeyName(0) && staleReads > 0 {
			staleReads--
			elements = nil
		}
		return Result{Out: history.Array(elements...)}
	}
}

func TestConvergence(t *testing.T) {
	const forEver = 1 << 60
	for _, test := range []struct {
		name       string
		level      string
		claimed    bool
		asked      bool
		staleReads int64
		verdict    spec.Kind
		notice     bool
	}{
		{name: "claimed", level: "serializable", claimed: true, staleReads: forEver, verdict: spec.Violation},
		{name: "asked for", level: "serializable", asked: true, staleReads: forEver, verdict: spec.Violation},
		{name: "the run's level", level: eventualLevel, staleReads: forEver, verdict: spec.Violation},
		{name: "not promised", level: "serializable", staleReads: forEver, notice: true},
		{name: "at once", level: "serializable", claimed: true},
		{name: "late", level: "serializable", claimed: true, staleReads: 4 * minRounds},
		{name: "at once at the run's level", level: eventualLevel},
		{name: "late at the run's level", level: eventualLevel, staleReads: 4 * minRounds},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			claim := Claim{Name: "fake", Model: "set", Level: test.level, Ops: []string{"add", "read"}, Read: "read"}
			claim.Converges = test.claimed
			config := Config{Converge: test.asked, RecoverWithin: time.Hour}
			if test.verdict == spec.Violation {
				config.RecoverWithin = time.Millisecond
			}
			e := afterLoad(t, claim, config, laggingSet(test.staleReads))
			e.finish(t.Context(), e.sum, true)
			verdict, text := e.check(t)
			if verdict != test.verdict.String() || (len(e.sum.Notices) > 0) != test.notice {
				t.Errorf("want %s; notices: %q\n%s", test.verdict, e.sum.Notices, text)
			}
			if strings.Contains(text, "the history alone") {
				t.Errorf("the divergence is not explained:\n%s", text)
			}
		})
	}
}
