package laws

import (
	"strings"
	"testing"
	"time"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/simulated"
)

// checkWithLimit checks h with a limit on its pending operations. It returns nil if there is no verdict.
func (x *trial) checkWithLimit(h *simulated.History, limit time.Duration, engine string) *pinyon.Result {
	raw, err := history.ParseNative(x.Context(), "h.jsonl", h.String())
	if err != nil {
		x.Fatal(err)
	}
	raw.Header.PendingExpires = int64(limit)
	o := pinyon.Options{Engine: engine, Workers: 1, Budget: -1, MaxStates: 200_000, NoAdvice: true}
	r, err := pinyon.CheckRaw(x.Context(), raw, o)
	if err != nil && !x.excused(err) {
		x.fail(h, "limit %v, engine %s: %v", limit, engine, err)
	}
	if err != nil || r.Kind == pinyon.Unknown && engine != "auto" {
		return nil
	}
	return r
}

// Under a limit, the fast paths and solvers see pending operations as completed or as lost. The baseline search knows
// only hard order, in which the limit is a few more edges.
func TestLimitGivesTheVerdictOfThePlainSearch(t *testing.T) {
	effort.Slow(t)
	eachStore(t, func(x *trial) {
		if x.analysis {
			return
		}
		h := x.store.Run(simulated.Shape{Seed: x.seed, Faulty: x.seed%4 == 0, Calls: 8 + int(x.seed%17)})
		limit := time.Duration(1+x.seed%7*x.seed%5) * time.Millisecond
		got := x.checkWithLimit(h, limit, "auto")
		want := x.checkWithLimit(h, limit, "wing-gong")
		if got == nil || want == nil {
			return
		}
		if got.Kind != want.Kind {
			x.fail(h, "limit %v: got %v, want %v", limit, got, want.Kind)
		}
		x.count[got.Kind.String()]++
		if got.Kind != pinyon.Violation || !passes(x.checkWithLimit(h, 0, "auto")) {
			return
		}
		x.count["decided by the limit"]++
		if !strings.Contains(strings.Join(got.Report.WarningLines(), ""), "may rest on --pending-expires") {
			x.fail(h, "limit %v: the violation does not say that it rests on the limit", limit)
		}
	}, nil)
}
