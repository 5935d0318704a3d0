package harness

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"pinyon/faultnet"
	"pinyon/harness/adapter"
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
	// The first two faults overlap, so a write can wait from 1 s to 6 s, as long again for a retry, and for a second of recovery.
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
		{Config{PendingExpires: 11 * time.Second}, 11 * time.Second, 1},
		{Config{PendingExpires: 12 * time.Second}, 12 * time.Second, 0},
		{Config{PendingExpires: -1}, 0, 0},
		{Config{Endless: &Endless{}, PendingExpires: time.Second}, time.Second, 1},
	} {
		c := test.config
		c.Timeout = time.Second
		c.Target = claimOnly{claim: file.overrideClaim(Claim{Claim: adapter.Claim{Model: "kv"}})}
		got := time.Duration(c.header(Topology(1, 1), 0).PendingExpires)
		if warnings := c.expiryWarnings(plan); got != test.want || len(warnings) != test.warnings {
			t.Errorf("want %v and %d warnings, got %v and %q", test.want, test.warnings, got, warnings)
		}
	}
}

// The reference sends a packet at some time, and sends it again with doubled waits until no fault is in place.
func TestLongestHoldCoversRetransmissions(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	outlastedSeveral := 0
	for trial := range 60 {
		longestCalm := []time.Duration{3 * time.Second, 30 * time.Second}[trial%2]
		var steps []faultnet.Step
		for at := time.Second; at < time.Minute; at += 2*time.Second + time.Duration(random.Int64N(int64(longestCalm))) {
			steps = append(steps, faultnet.Step{At: at, For: 2 * time.Second})
		}
		var latest time.Duration
		for sent := time.Duration(0); sent < time.Minute; sent += 50 * time.Millisecond {
			at := sent
			losesPacket := func(s faultnet.Step) bool { return s.At <= at && at < s.End() }
			for wait := 200 * time.Millisecond; slices.ContainsFunc(steps, losesPacket); wait *= 2 {
				at += wait
			}
			latest = max(latest, at-sent)
		}
		if hold := longestHold(steps, 0, func(faultnet.Step) bool { return true }); hold < latest {
			t.Errorf("a write took %v, but the longest hold is %v: %v", latest, hold, steps)
		}
		if latest > 10*time.Second {
			outlastedSeveral++
		}
	}
	if outlastedSeveral == 0 {
		t.Error("no write outlasted several faults")
	}
}

func TestOnlyLostPacketsJoinFaults(t *testing.T) {
	for _, test := range []struct {
		isPrivate bool
		second    time.Duration
		warnings  int
	}{{true, 4 * time.Second, 1}, {true, 5 * time.Second, 0}, {false, 4 * time.Second, 0}} {
		c := Config{Target: claimOnly{}, PrivateNetwork: test.isPrivate, PendingExpires: 10 * time.Second}
		plan := &faultnet.Schedule{Steps: []faultnet.Step{
			{Kind: faultnet.Drop, For: 2 * time.Second}, {Kind: faultnet.Drop, At: test.second, For: 2 * time.Second},
		}}
		if warnings := c.expiryWarnings(plan); len(warnings) != test.warnings {
			t.Errorf("%+v: %q", test, warnings)
		}
	}
}
