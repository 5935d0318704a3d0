package checks

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"pinyon/engine/history"
	"pinyon/harness/internal/workload"
	"pinyon/internal/lostwrites"
)

// A deposed primary still shows a write in its first final read, and rolls it back while the nodes converge.
func TestWriteThatIsRolledBackAtTheEndIsLost(t *testing.T) {
	withWrite, _ := history.ParseValue("[7]")
	without, _ := history.ParseValue("[]")
	l := &Checks{Run: Run{Work: &workload.Workload{}}}
	l.readings.byKey = map[int]map[string]history.Value{0: {"n1": withWrite, "n2": without}}
	c := &lossCheck{
		Checks:       l,
		book:         newTestLedger("set", true),
		acknowledged: map[int][]lostwrites.Write{0: {{Value: history.Int(7), Acknowledged: true}}},
	}
	c.findMissing()
	if len(c.missing) > 0 {
		t.Fatalf("a write that n1 has is missing: %v", c.missing)
	}
	l.readings.byKey[0]["n1"] = without
	c.awaitAgain(context.Background(), &Findings{})
	if len(c.missing[0]) != 1 {
		t.Errorf("no node has the write, but the missing writes are %v", c.missing)
	}
}

// All proxies answer, but none has the writes.
func TestNodeThatIsDownBehindAProxyMayHaveALostWrite(t *testing.T) {
	for _, down := range [][]string{nil, {"s2"}} {
		s := setup{Claim: workload.Claim{Model: "set", Ops: []string{"add", "read"}, Read: "read"}}
		s.Durable = true
		e := afterLoad(t, s, func(_ context.Context, _ string, op workload.Operation, _ bool) workload.Result {
			if op.F == "add" {
				return workload.Result{}
			}
			return workload.Result{Out: history.Array()}
		})
		e.Topology = behindProxies
		e.Cluster = outage{down: down, crashed: true, mayCrash: true}
		e.finish(t.Context())
		if lost := e.found.Lost; lost == nil || lost.Fails != (down == nil) || !slices.Equal(lost.Unread, down) {
			t.Errorf("with %v down, the lost writes are %#v", down, lost)
		}
	}
}

func TestWhoMayLoseWrites(t *testing.T) {
	for _, c := range []struct {
		want     string
		promises Promises
	}{
		{"violation", Promises{}},
		{"violation", Promises{Durable: true, DurableIsDemanded: true}},
		{"consistent", Promises{MayLoseWrites: true}},
	} {
		want, promises := c.want, c.promises
		promises.RecoverWithin = time.Millisecond
		e := afterLoad(t, setup{Level: "monotonic-reads", Mix: workload.Mix{{F: "put", Parts: 1}}, Promises: promises},
			forgetting("k0"))
		e.finish(t.Context())
		if verdict, text := e.check(t); verdict != want || !strings.Contains(text, "the store lost") {
			t.Errorf("with %+v, the verdict is %s:\n%s", promises, verdict, text)
		}
	}
}

func TestADemandThatTheWorkloadCannotTestIsNoPass(t *testing.T) {
	for want, promises := range map[string]Promises{
		"--allow losses-uncounted":      {Durable: true, DurableIsDemanded: true},
		"--allow convergence-unchecked": {Converge: true, ConvergeIsDemanded: true},
		"consistent: ":                  {Durable: true, Converge: true},
	} {
		store := &register{values: map[string]history.Value{}}
		e := afterLoad(t, setup{Level: "sequential", Promises: promises},
			func(_ context.Context, _ string, op workload.Operation, _ bool) workload.Result { return store.do(op) })
		e.Work.Claim.Read = "" // there is no final read
		e.finish(t.Context())
		if _, text := e.check(t); !strings.Contains(text, want) {
			t.Errorf("the report lacks %q:\n%s", want, text)
		}
	}
}

// The store is correct, but neither a register that has a value nor a continuous run can show that.
func TestDemandedDurabilityThatWasNotCountedIsNoPass(t *testing.T) {
	for _, isContinuous := range []bool{false, true} {
		for _, isDemanded := range []bool{false, true} {
			e := weakRegisters(t, true, forgetting(""))
			e.Promises.DurableIsDemanded = isDemanded
			e.Continuous = isContinuous
			ctx, interrupt := context.WithCancel(t.Context())
			if isContinuous {
				interrupt()
			}
			e.finish(ctx)
			interrupt()
			if _, text := e.check(t); strings.Contains(text, "--allow losses-uncounted") != isDemanded {
				t.Errorf("continuous: %v, demanded: %v\n%s", isContinuous, isDemanded, text)
			}
		}
	}
}
