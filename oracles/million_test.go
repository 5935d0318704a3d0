package oracles

import (
	"flag"
	"runtime"
	"testing"
	"time"

	"pinyon/bench/usage"
	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/models"
)

var totalOps = flag.Int("oracles.total", 1_000_000, "operations of the history in BenchmarkTotalOrder")

// totalOrder is a correct history of a store whose revision orders it.
func totalOrder(n int) *history.Of[models.KVIn, history.Value] {
	r := twinRand(31)
	h := &history.Of[models.KVIn, history.Value]{}
	free := make([]int64, 16)
	writes, at := int64(0), int64(0)
	for range n {
		process := r.IntN(16)
		invoke := max(free[process]+1, at-int64(r.IntN(100)))
		at = max(at+10, invoke)
		free[process] = at + 1 + int64(r.IntN(100))
		o := history.Op[models.KVIn, history.Value]{Process: process, F: "put", Key: "k", Invoke: invoke, Return: free[process]}
		if r.IntN(2) == 0 {
			writes++
			o.In = models.Put(history.Int(writes))
		} else {
			o.F, o.In, o.Out = "get", models.Get(), history.Int(writes)
		}
		o.Hints = []history.Hint{{Name: "revision", Value: history.Int(writes)}}
		h.Ops = append(h.Ops, o)
	}
	return h
}

// checkTotalOrder requires that a history of n operations passes, and returns
// the processor time of the check.
func checkTotalOrder(t testing.TB, n int) time.Duration {
	s, err := spec.Erase(totalOrder(n), models.KV(history.Int(0)))
	if err != nil {
		t.Fatal(err)
	}
	o, _ := Lookup("etcd")
	level, _ := consistency.LookupLevel("linearizable")
	runtime.GC()
	before := usage.CPU()
	v, err := consistency.CheckSubject(t.Context(), s, level, consistency.Options{Oracles: []order.Oracle{o}, Timeout: -1})
	if err != nil || v.Kind != spec.Consistent {
		t.Fatalf("%v %+v", err, v)
	}
	return usage.CPU() - before
}

func TestTotalOrder(t *testing.T) { checkTotalOrder(t, 50_000) }

// BenchmarkTotalOrder fails if up to a million operations take more than 3 s of
// processor time.
func BenchmarkTotalOrder(b *testing.B) {
	var total time.Duration
	for b.Loop() {
		total += checkTotalOrder(b, *totalOps)
	}
	took := total / time.Duration(b.N)
	b.ReportMetric(0, "ns/op") // it would include making the history
	b.ReportMetric(took.Seconds(), "cpu-s/op")
	if *totalOps <= 1_000_000 && took > 3*time.Second {
		b.Errorf("%d operations took %v, more than 3 s", *totalOps, took)
	}
}
