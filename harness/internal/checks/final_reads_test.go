package checks

import (
	"context"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/faultnet"
	"pinyon/harness/internal/workload"
	"pinyon/internal/testkit/effort"
)

// At the end every key is read at every node; a read that fails is tried again,
// more often than a few times, and what cannot be read is named.
func TestLastReadsReachEveryNode(t *testing.T) {
	effort.Slow(t)
	t.Parallel() // waits for what never comes
	var mutex sync.Mutex
	tries := map[string]int{}
	e := beforeLoad(t, setup{Keys: 4}, func(_ context.Context, node string, op workload.Operation, _ bool) workload.Result {
		mutex.Lock()
		defer mutex.Unlock()
		at := node + op.Key.Label()
		if tries[at]++; tries[at] < 6 || node == "n3" && op.Key != workload.KeyName(2) {
			return workload.Result{Outcome: history.Fail, Error: "not yet"}
		}
		return workload.Result{Out: history.Null}
	})
	e.finish(t.Context())
	if want := []Unread{{"n3", []string{"k0", "k1", "k3"}, "not yet"}}; !reflect.DeepEqual(e.found.Unread, want) {
		t.Errorf("unread %v, want %v", e.found.Unread, want)
	}
	if want := "final reads failed for k0, k1, k3 at n3: not yet\n"; !strings.Contains(e.printed(), want) {
		t.Errorf("the summary does not say %q:\n%s", want, e.printed())
	}
	if got := e.load.Count(history.OK); got != 9 {
		t.Errorf("%d reads succeeded, want each of 4 keys at 2 nodes, and one at n3", got)
	}
	for at, n := range tries {
		if n > 25 {
			t.Errorf("%s was asked %d times", at, n)
		}
	}
}

func TestFinalReadsEmptyAQueue(t *testing.T) {
	var left atomic.Int64
	left.Store(10)
	claim := workload.Claim{Model: "queue", Ops: []string{"enqueue", "dequeue"}, Read: "dequeue"}
	e := beforeLoad(t, setup{Claim: claim, Keys: 1}, func(context.Context, string, workload.Operation, bool) workload.Result {
		if n := left.Add(-1); n >= 0 {
			return workload.Result{Out: history.Int(n)}
		}
		return workload.Result{Out: history.Null}
	})
	// The final reads take at most ten times as many elements as were generated.
	_, err := e.Work.Generator(0, "c1").ProbingWrite("enqueue", workload.KeyName(0))
	must(t, err)
	e.finish(t.Context())
	if unread := e.found.Unread; len(unread) > 0 || left.Load() != -3 {
		t.Errorf("%d elements are left, want -3 after an empty read at each node; unread: %v", left.Load(), unread)
	}
}

// crashedCluster is a fakeCluster in which one node has crashed.
type crashedCluster struct{ fakeCluster }

func (crashedCluster) Crashes(time.Time, *time.Time) ([]report.Crash, []string) {
	return []report.Crash{{Node: "n2"}}, nil
}

// A run that was stopped with its faults in place makes no final reads, but still reports its crashes.
func TestCrashesAreFoundHoweverTheRunEnds(t *testing.T) {
	for _, allowed := range []bool{false, true} {
		e := beforeLoad(t, setup{Promises: Promises{AllowCrashes: allowed}}, nil)
		e.Cluster = crashedCluster{}
		e.end = Ending{}
		e.finish(t.Context())
		if crashes := e.found.Crashes; len(crashes) != 1 || crashes[0].Allowed != allowed {
			t.Errorf("with AllowCrashes %v, the crashes are %+v", allowed, crashes)
		}
	}
}

// A node that serves other keys has recovered, but the data of an unreadable key may be gone.
func TestUnreadableKeyIsNoPass(t *testing.T) {
	const forever = 1 << 30
	for _, test := range []struct {
		name     string
		failures int64
		change   func(*ending)
		verdict  string
	}{
		{"unreadable", forever, func(*ending) {}, "unknown"},
		{"only late", 4, func(e *ending) { e.Promises.RecoverWithin = time.Hour }, "consistent"},
		{"not durable", forever, func(e *ending) { e.Promises.Durable = false }, "consistent"},
		{"allowed", forever, func(e *ending) { e.Promises.AllowUnavailable = true }, "consistent"},
		{"another node is out", forever, func(e *ending) { e.excuses["n3"] = "a test" }, "consistent"},
		{"damaged", forever, func(e *ending) { e.end.Faults[0].Kind = faultnet.FlipBit }, "consistent"},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			store := &register{values: map[string]history.Value{}}
			var attempts atomic.Int64
			s := setup{Promises: Promises{Durable: true, RecoverWithin: time.Millisecond}}
			e := afterLoad(t, s, func(_ context.Context, node string, op workload.Operation, faulty bool) workload.Result {
				if faulty && node == "n2" && op.Key == workload.KeyName(1) && attempts.Add(1) <= test.failures {
					return workload.Result{Outcome: history.Fail, Error: "EIO"}
				}
				return store.do(op)
			})
			e.patience = time.Millisecond
			test.change(e)
			e.finish(t.Context())
			verdict, text := e.check(t)
			explains := strings.Contains(text, "n2 still could not read k1 after 1ms: EIO")
			if verdict != test.verdict || explains != (verdict == "unknown") {
				t.Errorf("the verdict is %s, want %s:\n%s", verdict, test.verdict, text)
			}
		})
	}
}
