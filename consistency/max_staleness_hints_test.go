package consistency_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon/engine/spec"
	"pinyon/internal/threshold"
)

// The shortcut that follows hints applies only to long keys, which the reference cannot decide. So it is compared
// with the general search, at bounds that the history just keeps and just breaks.
func TestFollowingHintsKeepsTheStalenessBound(t *testing.T) {
	r := rand.New(rand.NewPCG(*fuzzSeed, 27))
	followed, violations := 0, 0
	for range 30 {
		store := replicas{
			ops: threshold.FollowHints + 10, keys: 1, clients: 3, hints: true,
			values: r.IntN(2) * 3, timeouts: r.IntN(3) == 0, lies: r.IntN(4) == 0,
		}
		c, _ := store.next(t, r)
		lag := c.measure().Key.Total
		for less := range int64(2) {
			versions := fmt.Sprint(max(0, lag.Versions.Max-less))
			for _, bound := range []string{versions, fmt.Sprint(max(0, lag.Time.Max-less), "ns")} {
				got, _ := c.check(bound, "auto")
				if want, _ := c.check(bound, "search"); got.Kind != want.Kind {
					t.Fatalf("%s: %v, but the search says %v\n%s", bound, got.Kind, want.Kind, c.text())
				}
				followed += toInt(slices.ContainsFunc(got.Parts[0].Plan, func(a spec.Attempt) bool {
					return a.Depth > 0 && a.Kind == spec.Consistent && strings.HasSuffix(a.Decider, "hints")
				}))
				violations += toInt(got.Kind == spec.Violation)
			}
		}
	}
	if min(followed, violations) < 15 {
		t.Errorf("too few: %d passed by following hints, and %d were violations", followed, violations)
	}
}
