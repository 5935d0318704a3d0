package checks

// This file tests the checks of recovery and convergence on stores in memory. Each test runs a short load, changes how
// the store behaves, as a fault would, and then lets the run finish.

import (
	"context"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/faultnet"
	"pinyon/harness/internal/workload"
	"pinyon/internal/remark"
	"pinyon/internal/testkit/effort"
)

// missed lists what was unavailable, as in "write, read n2".
func (e *ending) missed() string {
	var list []string
	for _, u := range e.found.Unavailable {
		list = append(list, strings.TrimSpace(u.Missed+" "+u.Node))
	}
	return strings.Join(list, ", ")
}

// refusing is a correct register that refuses the operations that refuses selects.
func refusing(refuses func(node, f string, faulty bool) bool) answerer {
	store := &register{values: map[string]history.Value{}}
	return func(_ context.Context, node string, op workload.Operation, faulty bool) workload.Result {
		if refuses(node, op.F, faulty) {
			return workload.Result{Outcome: history.Fail, Error: "no " + op.F}
		}
		return store.do(op)
	}
}

func TestWhatMustRecover(t *testing.T) {
	effort.Slow(t)
	n2IsDown := func(node, _ string, faulty bool) bool { return faulty && node == "n2" }
	allAreDown := func(_, _ string, faulty bool) bool { return faulty }
	for _, test := range []struct {
		name    string
		refuses func(node, f string, faulty bool) bool
		change  func(*setup)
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
			change: func(s *setup) { s.AllowUnavailable = true },
		},
		{name: "excused", refuses: n2IsDown, excused: []string{"n2"}},
		{name: "no majority is left", refuses: allAreDown, excused: []string{"n2", "n3"}},
		{name: "a standby", refuses: n2IsDown, change: func(s *setup) { s.PrimaryOnly = true }},
		{
			name: "no primary", refuses: allAreDown, missed: "write, read",
			change: func(s *setup) { s.PrimaryOnly = true },
		},
		{
			name: "a former primary of a store that does not claim to have one",
			refuses: func(node, _ string, faulty bool) bool {
				return faulty && node != "n3" || !faulty && node != "n1"
			},
		},
		{
			name: "no final reads", refuses: n2IsDown, missed: "read n2",
			change: func(s *setup) { s.Claim.Read = "" },
		},
		{
			name:    "a write that may be refused",
			refuses: func(_, f string, faulty bool) bool { return faulty && f == "cas" },
			change:  func(s *setup) { s.Mix = workload.Mix{{F: "get", Parts: 1}, {F: "cas", Parts: 1}} },
		},
		{
			name:    "writes that never worked",
			refuses: func(_, f string, _ bool) bool { return f != "get" }, verdict: "vacuous",
		},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			s := setup{Claim: registerClaim(), Promises: Promises{RecoverWithin: time.Millisecond}}
			if test.change != nil {
				test.change(&s)
			}
			e := afterLoad(t, s, refusing(test.refuses))
			for _, id := range test.excused {
				e.excuses[id] = "a test"
			}
			// The final reads would wait some seconds for a node that need not serve.
			e.patience = 300 * time.Millisecond
			e.finish(t.Context())
			want := test.verdict
			if want == "" && test.missed == "" {
				want = spec.Consistent.String()
			} else if want == "" {
				want = string(report.Unavailable)
			}
			if verdict, text := e.check(t); e.missed() != test.missed || verdict != want {
				t.Errorf("missed %q, want %q and the verdict %s:\n%s", e.missed(), test.missed, want, text)
			}
		})
	}
}

func TestRecoveryDependsOnEveryGroup(t *testing.T) {
	effort.Slow(t)
	const everything = "write, read n1, read n2, read n3"
	allowedCrash := func(nodes ...string) outage { return outage{down: nodes, crashed: true, mayCrash: true} }
	excused := func(nodes ...string) outage {
		excuses := map[string]string{}
		for _, id := range nodes {
			excuses[id] = "a test"
		}
		return outage{fakeCluster: fakeCluster{excuses}}
	}
	for _, test := range []struct {
		name    string
		cluster outage
		missed  string
	}{
		{"all nodes are up", outage{}, everything},
		{"a service has exited", allowedCrash("directory-1"), ""},
		{"a service was not restarted", outage{down: []string{"directory-1"}}, ""},
		{"a node of the store was not restarted", outage{down: []string{"s1"}}, ""},
		{"a minority of the store is excused", excused("s1"), everything},
		{"a majority of the store is excused", excused("s1", "s2"), ""},
		{"a proxy has exited, as it may", allowedCrash("n1"), "write, read n2, read n3"},
		{"a proxy has crashed, which fails the run anyway", outage{down: []string{"n1"}, crashed: true}, ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			e := afterLoad(t, setup{Promises: Promises{RecoverWithin: time.Millisecond}},
				refusing(func(_, _ string, faulty bool) bool { return faulty }))
			e.Topology = behindProxies
			e.Cluster = test.cluster
			e.patience = 300 * time.Millisecond
			if e.finish(t.Context()); e.missed() != test.missed {
				t.Errorf("missed %q, want %q", e.missed(), test.missed)
			}
		})
	}
}

// The load shows nothing of n2, as if a fault had come before its first operation.
func TestReadBeforeTheLoadObligesANode(t *testing.T) {
	var answering atomic.Bool
	e := afterLoad(t, setup{Promises: Promises{RecoverWithin: time.Millisecond}},
		refusing(func(node, _ string, _ bool) bool { return node == "n2" && !answering.Load() }))
	if readers := NodesThatServeReads(t.Context(), e.load.Connect, e.Work, e.Nodes); !slices.Equal(readers, []string{"n1", "n3"}) {
		t.Errorf("%v served a read, want n1 and n3", readers)
	}
	answering.Store(true)
	readers := NodesThatServeReads(t.Context(), e.load.Connect, e.Work, e.Nodes)
	answering.Store(false)
	clear(e.services.firstRefusals)
	e.services.addFirstReads(readers)
	if e.finish(t.Context()); e.missed() != "read n2" {
		t.Errorf("missed %q, want the read at n2", e.missed())
	}
}

func TestFirstWriteMayComeAfterTheFaults(t *testing.T) {
	e := afterLoad(t, setup{}, refusing(func(_, f string, faulty bool) bool {
		return !faulty && f != "get"
	}))
	e.finish(t.Context())
	if verdict, text := e.check(t); verdict != spec.Consistent.String() {
		t.Error(text)
	}
}

func TestNearestFaultIsNotMerelyALongOne(t *testing.T) {
	kill := func(node string, from, to time.Duration) Fault {
		return Fault{Kind: faultnet.Kill, Text: "kill " + node, Applied: true, From: int64(from), To: int64(to)}
	}
	faults := []Fault{kill("n2", time.Second, time.Minute), kill("n1", 4100*time.Millisecond, time.Minute)}
	if got, _ := faultsAround(faults, int64(4*time.Second)); !strings.HasPrefix(got, "kill n1,") {
		t.Errorf("got %q, want the kill of n1", got)
	}
}

func TestFaultsAroundAFailureAreNotGuessedAt(t *testing.T) {
	kill := func(node string, from, to float64) Fault {
		return Fault{Kind: faultnet.Kill, Text: "kill " + node, Applied: true,
			From: int64(from * 1e9), To: int64(to * 1e9)}
	}
	for want, faults := range map[string][]Fault{
		"": {{Text: "not applied", From: 10e9, To: 11e9}},
		"no fault within 1 s of that; 1 fault came later": {kill("n1", 13, 14)},
		"no fault within 1 s of that; the last before it: kill n2, from 2.0 s to 5.0 s; 1 fault came later": {
			kill("n2", 2, 5), kill("n3", 3, 4), kill("n1", 13, 14)},
		"within 1 s of that: kill n1, from 10.1 s to 12.0 s; kill n2, from 10.2 s to 12.0 s": {
			kill("n3", 1, 2), kill("n2", 10.2, 12), kill("n1", 10.1, 12)},
	} {
		nearest, got := faultsAround(faults, 10e9)
		if got != want || !strings.Contains(got, nearest) {
			t.Errorf("got %q and %q, want %q", nearest, got, want)
		}
	}
}

// The level eventual cannot judge lists, so the results are compared. That of n3 is old, since n3 then stops answering.
func TestFailedReadIsNoDivergence(t *testing.T) {
	s := setup{Level: "sequential", Mix: workload.Mix{{F: "append", Parts: 1}}}
	s.Promises = Promises{Converge: true, ConvergeIsDemanded: true, RecoverWithin: time.Millisecond}
	var reads atomic.Int64
	e := afterLoad(t, s,
		func(_ context.Context, node string, op workload.Operation, faulty bool) workload.Result {
			switch {
			case op.F != "get":
				return workload.Result{}
			case !faulty || node != "n3":
				return workload.Result{Out: history.String("new")}
			case reads.Add(1) <= 3: // the one before the probing write, and the first of each key
				return workload.Result{Out: history.String("old")}
			}
			return workload.Result{Outcome: history.Fail, Error: "too slow"}
		})
	e.finish(t.Context())
	if e.found.Diverged != "" || !remark.ConvergenceUnchecked.In(e.found.Remarks) ||
		!strings.Contains(strings.Join(e.found.Warnings().Texts(), " "), "does not prove that they diverged") {
		t.Errorf("diverged: %q; remarks: %q", e.found.Diverged, e.found.Texts())
	}
}

// n3 is behind and fails one read, but agrees in the end.
func TestFailedReadDoesNotEndTheWaitForConvergence(t *testing.T) {
	s := setup{Level: "sequential", Mix: workload.Mix{{F: "append", Parts: 1}}, Promises: Promises{Converge: true}}
	var reads atomic.Int64
	e := afterLoad(t, s,
		func(_ context.Context, node string, op workload.Operation, faulty bool) workload.Result {
			switch {
			case op.F != "get":
				return workload.Result{}
			case !faulty || node != "n3" || reads.Add(1) > 5:
				return workload.Result{Out: history.String("new")}
			case reads.Load() <= 3:
				return workload.Result{Out: history.String("old")}
			}
			return workload.Result{Outcome: history.Fail, Error: "too slow"}
		})
	e.finish(t.Context())
	if e.found.Diverged != "" || strings.Contains(strings.Join(e.found.Texts(), " "), "disagreed") {
		t.Errorf("diverged: %q; remarks: %q", e.found.Diverged, e.found.Texts())
	}
}

func TestClaimOfConvergenceIsUncheckedWhileANodeIsUnavailable(t *testing.T) {
	store := &register{values: map[string]history.Value{}}
	promises := Promises{Converge: true, AllowUnavailable: true, RecoverWithin: time.Millisecond}
	e := afterLoad(t, setup{Level: "sequential", Promises: promises},
		func(_ context.Context, node string, op workload.Operation, faulty bool) workload.Result {
			if faulty && node == "n2" {
				return workload.Result{Outcome: history.Fail, Error: "stuck"}
			}
			return store.do(op)
		})
	e.finish(t.Context())
	if verdict, text := e.check(t); verdict != "vacuous" || !strings.Contains(text, "--allow convergence-unchecked") {
		t.Errorf("the verdict is %s:\n%s", verdict, text)
	}
}

func TestUnavailabilityIsDescribed(t *testing.T) {
	var failures atomic.Int64
	store := &register{values: map[string]history.Value{}}
	e := afterLoad(t, setup{Promises: Promises{RecoverWithin: time.Millisecond}},
		func(_ context.Context, node string, op workload.Operation, faulty bool) workload.Result {
			if !faulty || node != "n2" {
				return store.do(op)
			}
			if failures.Add(1) == 1 {
				return workload.Result{Outcome: history.Fail, Error: "a rare error"}
			}
			return workload.Result{Outcome: history.Fail, Error: "stuck"}
		})
	e.finish(t.Context())
	text := e.printed()
	for _, want := range []string{"unavailable node n2 served no read", ": kill n2, from", "stuck", "node-n2.log"} {
		if !strings.Contains(text, want) {
			t.Errorf("the summary lacks %q:\n%s", want, text)
		}
	}
}

func TestDeclinedWritesAreNeitherAnOutageNorAPass(t *testing.T) {
	for _, test := range []struct {
		name     string
		declines int64 // how many writes, before the store takes them again
		within   time.Duration
		excused  string
		want     string
	}{
		{name: "by standbys", declines: 1 << 40, within: time.Hour, excused: "n1", want: "consistent"},
		{name: "for good", declines: 1 << 40, within: time.Millisecond, want: "unknown"},
		{name: "for a while", declines: 7, within: time.Hour, want: "consistent"},
	} {
		var writes atomic.Int64
		store := &register{values: map[string]history.Value{}}
		e := afterLoad(t, setup{Promises: Promises{RecoverWithin: test.within}},
			func(_ context.Context, _ string, op workload.Operation, faulty bool) workload.Result {
				if faulty && op.F != "get" && writes.Add(1) <= test.declines {
					return workload.Result{Outcome: history.Fail, Error: "n2 may be a replica", Never: true}
				}
				return store.do(op)
			})
		if test.excused != "" {
			e.excuses[test.excused] = "a test"
		}
		e.finish(t.Context())
		verdict, text := e.check(t)
		saysWhy := strings.Contains(text, "declined to write: n2 may be a replica")
		if verdict != test.want || e.missed() != "" || saysWhy != (verdict == "unknown") {
			t.Errorf("%s: missed %q, want nothing and the verdict %s:\n%s", test.name, e.missed(), test.want, text)
		}
	}
}

func TestAnAnswerThatCannotBeCheckedIsNoOutage(t *testing.T) {
	// With the long limit, the test would hang if the checks waited for a better answer.
	for _, within := range []time.Duration{time.Millisecond, time.Hour} {
		store := &register{values: map[string]history.Value{}}
		e := afterLoad(t, setup{Promises: Promises{RecoverWithin: within}},
			func(_ context.Context, _ string, op workload.Operation, faulty bool) workload.Result {
				if faulty {
					return workload.Result{Outcome: history.Fail, Error: "evicted", Served: true}
				}
				return store.do(op)
			})
		e.finish(t.Context())
		if verdict, text := e.check(t); verdict != "consistent" || e.missed() != "" {
			t.Fatalf("missed %q, want nothing and a pass:\n%s", e.missed(), text)
		}
	}
}

// The time limit is over at once here, as it would be after the machine has stood still.
func TestTimeAloneMakesNothingUnavailable(t *testing.T) {
	var mutex sync.Mutex
	failures := map[string]int{}
	e := afterLoad(t, setup{Promises: Promises{RecoverWithin: 1}}, refusing(func(node, f string, faulty bool) bool {
		mutex.Lock()
		defer mutex.Unlock()
		if faulty {
			failures[node+f]++
		}
		return faulty && failures[node+f] == 1
	}))
	if e.finish(t.Context()); e.found.Unavailable != nil {
		t.Error(e.found.Unavailable)
	}
}

func TestRecoveryMayTakeItsTime(t *testing.T) {
	var reads atomic.Int64
	e := afterLoad(t, setup{}, refusing(func(node, f string, faulty bool) bool {
		return faulty && node == "n2" && f == "get" && reads.Add(1) <= 2*minFailures
	}))
	e.patience = 1
	if e.finish(t.Context()); e.found.Unavailable != nil || len(e.found.Unread) > 0 {
		t.Errorf("unavailable: %v; unread: %v", e.found.Unavailable, e.found.Unread)
	}
}

func TestSlowStoreGetsLongerTimeouts(t *testing.T) {
	store := &register{values: map[string]history.Value{}}
	e := afterLoad(t, setup{Timeout: time.Millisecond, Promises: Promises{RecoverWithin: 20 * time.Second}},
		func(ctx context.Context, _ string, op workload.Operation, faulty bool) workload.Result {
			if deadline, _ := ctx.Deadline(); faulty && time.Until(deadline) < 10*time.Millisecond {
				return workload.Result{Outcome: history.Fail, Error: "timeout"}
			}
			return store.do(op)
		})
	if e.finish(t.Context()); e.found.Unavailable != nil || len(e.found.Unread) > 0 {
		t.Errorf("unavailable: %v; unread: %v", e.found.Unavailable, e.found.Unread)
	}
}

func TestHealthyRunGainsNoOperation(t *testing.T) {
	e := afterLoad(t, setup{}, refusing(func(string, string, bool) bool { return false }))
	e.end.Faults = nil
	// The last write of the load stays recent, however slow the machine is.
	e.services.add(nodeService{node: "n1", service: writeService}, int64(time.Hour), int64(time.Hour), workload.Result{}, true)
	before := e.load.Count(history.OK)
	e.finish(t.Context())
	if added := e.load.Count(history.OK) - before; added != 2*3 {
		t.Errorf("%d operations followed the load, want a read of 2 keys at 3 nodes", added)
	}
}

func TestProbingWriteHidesNoLoss(t *testing.T) {
	store := &register{values: map[string]history.Value{}}
	var lose sync.Once
	e := afterLoad(t, setup{}, func(_ context.Context, _ string, op workload.Operation, faulty bool) workload.Result {
		if faulty {
			lose.Do(func() { delete(store.values, "k0") })
		}
		return store.do(op)
	})
	e.finish(t.Context())
	if verdict, text := e.check(t); verdict != spec.Violation.String() {
		t.Error(text)
	}
}

func TestProbingWriteTriesOtherKeys(t *testing.T) {
	store := &register{values: map[string]history.Value{}}
	e := afterLoad(t, setup{Promises: Promises{RecoverWithin: 20 * time.Second}},
		func(_ context.Context, _ string, op workload.Operation, faulty bool) workload.Result {
			if faulty && op.Key == workload.KeyName(0) {
				return workload.Result{Outcome: history.Fail, Error: "its node is down"}
			}
			return store.do(op)
		})
	e.patience = 1
	if e.finish(t.Context()); e.found.Unavailable != nil {
		t.Error(e.found.Unavailable)
	}
}

func TestInterruptEndsTheWaitForRecovery(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	e := afterLoad(t, setup{Promises: Promises{RecoverWithin: time.Hour}}, refusing(func(_, _ string, faulty bool) bool {
		if faulty {
			interrupt()
		}
		return faulty
	}))
	e.finish(ctx)
	if verdict, text := e.check(t); verdict != spec.Unknown.String() {
		t.Error(text)
	}
}

// laggingSet is a set whose node n3 has no elements under k0 for its first staleReads reads after the load. n2
// lists the elements in reverse.
func laggingSet(staleReads int64) answerer {
	var mutex sync.Mutex
	sets := map[history.Value][]history.Value{}
	return func(_ context.Context, node string, op workload.Operation, faulty bool) workload.Result {
		mutex.Lock()
		defer mutex.Unlock()
		if op.F == "add" {
			sets[op.Key] = append(sets[op.Key], op.In)
			return workload.Result{}
		}
		elements := slices.Clone(sets[op.Key])
		if node == "n2" {
			slices.Reverse(elements)
		}
		if faulty && node == "n3" && op.Key == workload.KeyName(0) && staleReads > 0 {
			staleReads--
			elements = nil
		}
		return workload.Result{Out: history.Array(elements...)}
	}
}

func TestConvergence(t *testing.T) {
	effort.Slow(t)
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
			s := setup{Claim: workload.Claim{Model: "set", Ops: []string{"add", "read"}, Read: "read"}, Level: test.level}
			s.Converge = test.claimed || test.asked
			s.ConvergeIsDemanded = test.asked
			s.RecoverWithin = time.Hour
			if test.verdict == spec.Violation {
				s.RecoverWithin = time.Millisecond
			}
			e := afterLoad(t, s, laggingSet(test.staleReads))
			e.finish(t.Context())
			verdict, text := e.check(t)
			if verdict != test.verdict.String() || (len(e.found.Notices().Texts()) > 0) != test.notice {
				t.Errorf("want %s; notices: %q\n%s", test.verdict, e.found.Notices().Texts(), text)
			}
			if strings.Contains(text, "the history alone") {
				t.Errorf("the divergence is not explained:\n%s", text)
			}
		})
	}
}
