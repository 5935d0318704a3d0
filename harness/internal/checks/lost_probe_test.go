package checks

import (
	"context"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"pinyon/engine/history"
	"pinyon/harness/internal/workload"
	"pinyon/internal/testkit/effort"
)

// weakRegisters returns the end of a run that has only written, at a level that lets every read be empty.
func weakRegisters(t *testing.T, durable bool, answer answerer) *ending {
	t.Helper()
	s := setup{Level: "monotonic-reads", Mix: workload.Mix{{F: "put", Parts: 1}}}
	s.Promises = Promises{RecoverWithin: 100 * time.Millisecond, Durable: durable}
	s.MayLoseWrites = !durable
	return afterLoad(t, s, answer)
}

// forgetting is a store of registers that has lost the keys whose labels occur in lost once the load is over.
func forgetting(lost string) answerer {
	store := &register{values: map[string]history.Value{}}
	return func(_ context.Context, _ string, op workload.Operation, faulty bool) workload.Result {
		if !faulty && strings.Contains(lost, op.Key.Label()) {
			return workload.Result{Outcome: history.OK}
		}
		return store.do(op)
	}
}

// The write that tests recovery would go to k0 first.
func TestRecoveryWriteSparesALostRegister(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	e := weakRegisters(t, true, forgetting("k0"))
	e.finish(t.Context())
	if verdict, text := e.check(t); verdict != "violation" || e.found.Lost.Keys != 1 || e.missed() != "" {
		t.Errorf("the verdict is %s:\n%s", verdict, text)
	}
}

func TestRecoveryWriteOverTheOnlyRegister(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		lost    string
		durable bool
		verdict string
	}{{"k0", true, "vacuous"}, {"k0", false, "consistent"}, {"", true, "consistent"}} {
		e := weakRegisters(t, test.durable, forgetting(test.lost))
		e.Work.Keys = 1
		e.finish(t.Context())
		verdict, text := e.check(t)
		if verdict != test.verdict || strings.Contains(text, "may be lost") != (test.lost != "") || e.missed() != "" {
			t.Errorf("%+v: the verdict is %s:\n%s", test, verdict, text)
		}
	}
}

// A transaction that tests recovery must leave alone every register that has been written.
func TestRecoveryTransactionWritesFreshKeys(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	var mutex sync.Mutex
	written := map[history.Value]bool{}
	fresh := map[history.Value]bool{}
	claim := workload.Claim{Model: "rw-register", Ops: []string{"txn"}, Read: "txn"}
	e := afterLoad(t, setup{Claim: claim, Level: "serializable"}, func(_ context.Context, _ string, op workload.Operation, faulty bool) workload.Result {
		mutex.Lock()
		defer mutex.Unlock()
		steps, _ := op.In.Elems()
		for _, step := range steps {
			switch parts, _ := step.Elems(); {
			case parts[0] != history.String("w"):
			case !faulty:
				written[parts[1]] = true
			case written[parts[1]]:
				t.Errorf("the test of recovery overwrote %s", parts[1].Label())
			default:
				fresh[parts[1]] = true
			}
		}
		return workload.Result{Outcome: history.OK, Out: op.In} // every read finds nothing
	})
	e.finish(t.Context())
	if len(fresh) == 0 || e.found.Lost == nil || e.found.Lost.Keys != len(written)+len(fresh) {
		t.Errorf("%d old and %d fresh keys were lost, but the count is %v", len(written), len(fresh), e.found.Lost)
	}
}

// A node that stops answering may have caught up since its last answer, so the store can neither be blamed nor pass.
func TestSilentNodeMayHaveTheMissingWrites(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	var finalReadsOfK1 atomic.Int64
	store := forgetting("k1")
	e := weakRegisters(t, true,
		func(ctx context.Context, node string, op workload.Operation, faulty bool) workload.Result {
			if faulty && node == "n2" && op.Key.Label() == "k1" && finalReadsOfK1.Add(1) > 1 {
				return workload.Result{Outcome: history.Fail, Error: "no answer"}
			}
			return store(ctx, node, op, faulty)
		})
	e.finish(t.Context())
	verdict, text := e.check(t)
	if verdict != "vacuous" || !strings.Contains(text, "in 1 key may be lost (n2 could not be read)") ||
		e.found.Warnings()[0].Code != "writes-missing" {
		t.Errorf("the verdict is %s:\n%s", verdict, text)
	}
}
