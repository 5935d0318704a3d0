package harness

import (
	"testing"

	"pinyon/harness/adapter"
)

// A session that spans nodes would give a false positive for a store that does not promise it.
func TestSessionsAreKeptOnlyIfClaimed(t *testing.T) {
	for claimed, want := range map[string]bool{"": false, adapter.SessionPerNode: false, adapter.OneSession: true} {
		target := storeClaiming(nil)
		target.claim.MovingClients = claimed
		c := Config{Target: target, MovingClients: new(true)}
		if got := c.moves().KeepSessions; got != want {
			t.Errorf("moving_clients %q: KeepSessions is %v, want %v", claimed, got, want)
		}
	}
}
