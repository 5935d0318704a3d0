package anomaly

import (
	"context"
	"runtime"
	"sync/atomic"
	"testing"
	"time"

	"pinyon/bench/gen"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/engine/budget"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/histgen"
)

// tripwire is a context that calls trip when it is asked for the nth time.
type tripwire struct {
	context.Context
	polls atomic.Int64
	n     int64
	trip  func()
}

// Err implements context.Context.
func (w *tripwire) Err() error {
	if w.polls.Add(1) == w.n {
		w.trip()
	}
	return w.Context.Err()
}

func allocatedSoFar() uint64 {
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.TotalAlloc
}

// Once time or memory has run out, an explanation does little more, measured in the bytes
// that it allocates. It may then miss the gravest anomaly, or have no name.
func TestExplanationsStop(t *testing.T) {
	effort.Slow(t)
	const memory = 48 << 20
	shape := gen.Shape{Model: "list-append", Clients: 4, Ops: scope.BriefPass + 100, Keys: 200, Reads: 0.5, Stale: true}
	h, err := shape.History()
	if err != nil {
		t.Fatal(err)
	}
	checked, v := checkCase(t, &histgen.Case{Model: shape.Model, Raw: h.Records()}, "linearizable")
	explain := func(ranOut string, n int64) (name Name, polls int64, bytes uint64) {
		outer, end := budget.Start(t.Context(), 0, 0, map[string]int64{budget.Memory: memory}[ranOut])
		defer end()
		outer.Fits(memory / 8) // measures the heap before the ballast is there
		var ballast []byte
		c, since := *checked, allocatedSoFar()
		ctx, cancel := context.WithCancel(outer.Context())
		defer cancel()
		w := &tripwire{Context: ctx, n: n, trip: func() {
			if ranOut == budget.Cancelled {
				cancel()
			} else {
				for ballast = make([]byte, 2*memory); !outer.Stopped(); { // until the watcher has seen it
					time.Sleep(time.Millisecond)
				}
			}
			since = allocatedSoFar()
		}}
		name = c.Explain(w, &v.Parts[0]).Name
		runtime.KeepAlive(ballast)
		return name, w.polls.Load(), allocatedSoFar() - since
	}
	want, polls, whole := explain("", 0)
	for _, ranOut := range []string{budget.Cancelled, budget.Memory} {
		for _, n := range []int64{1, polls / 16, polls / 2} {
			if name, _, rest := explain(ranOut, n); rest > whole/20 || name != want && name != StaleRead && name != Impossible {
				t.Errorf("%s at poll %d of %d: %q after %d more bytes; in full, %q after %d", ranOut, n, polls, name, rest, want, whole)
			}
		}
	}
}
