package replayed_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline"
	"pinyon/internal/testkit/histgen"
)

// neverExpiring returns the history of a cache whose only fault is that its entries do not expire.
// The operations come in bursts, within which they overlap. Entries should expire in the pauses between them.
func neverExpiring(random *rand.Rand) string {
	lines := `{"pinyon":"history","version":1}` + "\n"
	held := "null"
	at := 100 // when the operation takes effect
	for n := range 3 + random.IntN(8) {
		var op string
		switch choice := random.IntN(10); {
		case choice < 4:
			held = fmt.Sprint(1 + random.IntN(4))
			op = "put@k " + held
		case choice == 4:
			held = "null"
			op = "delete@k"
		case choice == 5:
			held = "null" // evicted
			fallthrough
		default:
			op = "get@k =" + held
		}
		at += []int{2, 2, 2, 50}[random.IntN(4)]
		lines += histgen.Shorthand(n, fmt.Sprintf("%d %s %d-%d", n, op, at-1-random.IntN(15), at+1+random.IntN(15)))
	}
	return lines
}

// In some order of the concurrent puts, an expired value was also overwritten. That order must not name the anomaly.
func TestAnExpiredEntryIsNotCalledStale(t *testing.T) {
	violations := 0
	for seed := range uint64(1000) {
		lines := neverExpiring(rand.New(rand.NewPCG(seed, 0)))
		h, err := history.ReadNative("-", strings.NewReader(lines))
		if err != nil {
			t.Fatal(err)
		}
		r, err := pipeline.Raw(t.Context(), h, pipeline.Options{Model: "cache:ttl=5ns"})
		if err != nil {
			t.Fatal(err)
		}
		if r.Kind != spec.Violation {
			continue
		}
		violations++
		if a := r.Report.Anomaly(r.Report.FirstViolation()); a.Name != "expired entry" {
			t.Errorf("seed %d: the anomaly is %q in\n%s", seed, a.Name, lines)
		}
	}
	if violations < 50 {
		t.Errorf("only %d histories are violations", violations)
	}
}
