package harness

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"

	"pinyon"
	"pinyon/consistency"
	"pinyon/internal/testkit/effort"
)

// Each bug of kvtxn causes the anomaly that it is named after, and keeps the level below.
func TestTransactionBugs(t *testing.T) {
	effort.Slow(t)
	for _, c := range []struct{ bug, keeps, breaks string }{
		{"", "strict-serializable", ""},
		{"write-skew", "strong-snapshot-isolation", "serializable"},
		{"phantom", "strong-snapshot-isolation", "serializable"},
		{"lost-update", "strong-session-transactional-prefix", "snapshot-isolation"},
		{"long-fork", "read-atomic", "transactional-prefix"},
		{"read-skew", "strong-session-read-committed", "snapshot-isolation"},
		{"aborted-read", "read-uncommitted", "read-committed"},
	} {
		t.Run(cmp.Or(c.bug, "none"), func(t *testing.T) {
			t.Parallel()
			named := func(k consistency.AnomalyClass) bool {
				return strings.HasSuffix(k.Name, strings.ReplaceAll(c.bug, "-", " "))
			}
			for seed := range uint64(20) { // a short run may not show it
				path := recorded(t, Config{Target: fixtureOf(t, "kvtxn", c.bug), Ops: 500, Duration: 8 * time.Second, Seed: seed + 1}).History
				keeps := pinyon.Options{Level: c.keeps, Allow: []string{"read-hints-unchecked"}} // below snapshot isolation
				if r, _ := pinyon.CheckFile(t.Context(), path, keeps); r.Kind != pinyon.Consistent {
					t.Fatal(r)
				}
				r, err := pinyon.CheckFile(t.Context(), path, pinyon.Options{Level: c.breaks, Oracles: []string{"none"}, Anomalies: true})
				if must(t, err); c.bug == "" || slices.ContainsFunc(r.Report.Census.Classes, named) {
					t.Logf("%d runs", seed+1)
					return
				}
			}
			t.Errorf("%s was never found", c.bug)
		})
	}
}
