package harness

// This file settles whether the session of a run's client goes on after a timeout.

import (
	"cmp"
	"path/filepath"

	"pinyon/engine/history"
	"pinyon/harness/adapter"
)

// sessions returns what the claim says about timeouts, as a value of history.Header.Sessions. It is "" if the claim
// leaves that open.
func (c *Config) sessions() string {
	claim := c.Target.Claim()
	switch {
	case claim.Sessions != "":
		return claim.Sessions
	case claim.MovingClients == adapter.SessionPerNode: // a session belongs to a connection, which a timeout closes
		return history.SessionsByProcess
	// The promise of one session is about the claim's own level, but moving clients are checked against it at any.
	case claim.MovingClients == adapter.OneSession && (c.checksClaimedLevel() || c.clientsMove()):
		return history.SessionsByClient
	}
	return ""
}

// sessionsInHeader is sessions, but "" at a level where that makes no difference.
func (c *Config) sessionsInHeader() string {
	if c.ordersSessionsByTime() {
		return ""
	}
	return c.sessions()
}

// claimedLevel returns the name of the level that the store claims. For a level in a file, it leaves out the directory,
// because the run has its own copy.
func (c *Config) claimedLevel() string {
	return filepath.Base(cmp.Or(c.Target.Claim().Level, "linearizable"))
}

func (c *Config) checksClaimedLevel() bool {
	return c.Level == "" || filepath.Base(c.Level) == c.claimedLevel()
}

// ordersSessionsByTime reports whether real time orders the calls of a client even if they are in different sessions.
func (c *Config) ordersSessionsByTime() bool {
	level := cmp.Or(c.Level, c.claimedLevel())
	return level == "linearizable" || level == "strict-serializable"
}
