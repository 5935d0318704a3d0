package laws

import (
	"math/rand/v2"
	"testing"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/internal/testkit/effort"
)

// The clock of each node is wrong by as much as the header admits, in either direction.
func TestWrongClocksAccuseNoCorrectStore(t *testing.T) {
	effort.Slow(t)
	eachStore(t, func(x *trial) {
		correct := x.correct()
		h, err := history.ParseNative(x.Context(), "h.jsonl", correct.String())
		if err != nil {
			x.fail(correct, "%v", err)
		}
		random := rand.New(rand.NewPCG(x.seed, 0))
		var span int64
		for i := range h.Len() {
			span = max(span, h.Invoke(i)-h.Invoke(0))
		}
		errorOf := map[string]int64{}
		offsetOf := map[string]int64{}
		for i := range h.Len() {
			op := h.Op(i)
			// Each client has a node of its own. Let clients share one, unless the node is what is being checked.
			if x.analysis && x.seed%2 == 0 && x.store.Model != "page-cache" {
				op.Node = []string{"even", "odd"}[op.Node[len(op.Node)-1]%2]
			}
			if _, known := errorOf[op.Node]; !known {
				errorOf[op.Node] = random.Int64N(1 + span>>random.IntN(5))
				offsetOf[op.Node] = errorOf[op.Node] * (2*random.Int64N(2) - 1)
			}
			op.Invoke += offsetOf[op.Node]
			op.Return += offsetOf[op.Node] // ignored if it is pending
			h.Set(i, &op)
		}
		h.Header.ClockError = history.ClockError{ByNode: errorOf}
		r, _ := pinyon.CheckRaw(x.Context(), h, pinyon.Options{Workers: 1, Budget: -1, MaxStates: 20_000, Allow: endsAnywhere})
		if r.Kind == pinyon.Violation {
			x.fail(correct, "offsets %v: %v", offsetOf, r)
		}
		x.count[r.Kind.String()]++
	}, func(x *trial) { x.often("consistent", 10) })
}
