package harness

import (
	"testing"
	"time"

	"pinyon/faultnet"
)

// claimOnly is a Target of which only the claim can be used.
type claimOnly struct {
	Target
	claim Claim
}

func (c claimOnly) Claim() Claim { return c.claim }

func TestLimitOfARun(t *testing.T) {
	const text = "cluster: s\nversion: 1\nstart: server\nurl: redis://$PINYON_IP:1\npending_expires: 5s\n"
	file, err := ParseClusterFile("cluster.yaml", []byte(text))
	must(t, err)
	// The first two faults overlap, so a write can wait from 1 s to 6 s, and for a second of recovery.
	plan := &faultnet.Schedule{Steps: []faultnet.Step{
		{At: time.Second, For: 4 * time.Second},
		{At: 4 * time.Second, For: 2 * time.Second},
		{At: time.Minute, For: time.Second},
	}}
	for _, test := range []struct {
		config   Config
		want     time.Duration
		warnings int
	}{
		{Config{}, 5 * time.Second, 1},
		{Config{PendingExpires: 6 * time.Second}, 6 * time.Second, 0},
		{Config{PendingExpires: -1}, 0, 0},
		{Config{Endless: &Endless{PendingExpires: time.Second}}, time.Second, 1},
	} {
		c := test.config
		c.Timeout = time.Second
		c.Target = claimOnly{claim: file.overrideClaim(Claim{Model: "kv"})}
		got := time.Duration(c.header(Topology(1, 1), 0).PendingExpires)
		if warnings := c.expiryWarnings(plan); got != test.want || len(warnings) != test.warnings {
			t.Errorf("want %v and %d warnings, got %v and %q", test.want, test.warnings, got, warnings)
		}
	}
}
