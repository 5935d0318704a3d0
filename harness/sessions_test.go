package harness

import (
	"errors"
	"testing"

	"pinyon/faultnet"
	"pinyon/harness/adapter"
)

func TestTheHeaderHasTheSessionsOfTheClaim(t *testing.T) {
	for _, c := range []struct {
		claim Claim
		given Config
		want  string
	}{
		{Claim{Claim: adapter.Claim{Level: "sequential", MovingClients: adapter.OneSession}}, Config{}, "client"},
		{Claim{Claim: adapter.Claim{Level: "sequential", MovingClients: adapter.OneSession, Sessions: "process"}}, Config{}, "process"},
		{Claim{Claim: adapter.Claim{Level: "sequential", MovingClients: adapter.SessionPerNode}}, Config{}, "process"},
		{Claim{Claim: adapter.Claim{Level: "sequential", Sessions: "client"}}, Config{}, "client"},
		{Claim{Claim: adapter.Claim{Level: "sequential"}}, Config{}, ""},
		{Claim{Claim: adapter.Claim{MovingClients: adapter.OneSession}}, Config{}, ""},
		{Claim{Claim: adapter.Claim{MovingClients: adapter.OneSession}}, Config{Level: "sequential"}, ""},
		{Claim{Claim: adapter.Claim{MovingClients: adapter.OneSession}}, Config{Level: "sequential", MovingClients: new(true)}, "client"},
	} {
		c.given.Target = claiming{claim: c.claim}
		if got := c.given.header(faultnet.Topology{}, 1).Sessions; got != c.want {
			t.Errorf("%+v at level %q: got %q, want %q", c.claim, c.given.Level, got, c.want)
		}
	}
}

func TestSessionsPerNodeAreNotJoined(t *testing.T) {
	target := storeClaiming(nil)
	target.claim.MovingClients = adapter.SessionPerNode
	c := Config{Target: target, MovingClients: new(true)}
	must(t, c.Vain())
	target.claim.Sessions = "client"
	c.Target = target
	if err := c.Vain(); !errors.Is(err, ErrCannotMove) {
		t.Errorf("got %v", err)
	}
}
