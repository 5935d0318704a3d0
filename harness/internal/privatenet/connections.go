package privatenet

// This file chooses the connection of a link that the fault slow-connection delays. All of it runs with the switch's
// mutex held.

import (
	"math/rand/v2"
	"slices"
	"time"
)

const (
	inUseWithin    = time.Second // a connection that has carried data this recently is in use
	maxConnections = 16          // how many connections of a link are remembered
)

// connection identifies a TCP connection within its link, whichever way a packet travels. The zero value is none.
type connection struct{ lowPort, highPort uint16 }

func connectionOf(s segment) connection {
	return connection{lowPort: min(s.sourcePort, s.destinationPort), highPort: max(s.sourcePort, s.destinationPort)}
}

// connectionUse says when a connection last carried data.
type connectionUse struct {
	connection
	at time.Time
}

// connections are those of one link. Both of its directions share them.
type connections struct {
	// betweenNodes says that it is not a client's link. Redirected clients use it too, but their connections are spared.
	betweenNodes bool
	recent       []connectionUse // the latest is last
	slow         connection      // the one that the fault has chosen
}

// isOwn reports whether a packet travels between the two ends of the link.
func (c *connections) isOwn(t transit) bool {
	return !c.betweenNodes || t.from != ClientHost && t.to != ClientHost
}

// see takes note of a TCP packet with the given header.
func (c *connections) see(t transit, header segment) {
	closes := header.flags&(flagFIN|flagRST) != 0
	if !c.isOwn(t) || header.dataLength == 0 && !closes {
		return
	}
	seen := connectionOf(header)
	c.recent = slices.DeleteFunc(c.recent, func(use connectionUse) bool { return use.connection == seen })
	if closes {
		return
	}
	if len(c.recent) == maxConnections {
		c.recent = slices.Delete(c.recent, 0, 1)
	}
	c.recent = append(c.recent, connectionUse{connection: seen, at: time.Now()})
}

// isSlow reports whether a TCP packet belongs to the slow connection. If none has been chosen yet, it chooses among
// those in use. Each is equally likely, however little it carries, since the heartbeats matter as much as the data.
func (c *connections) isSlow(t transit, header segment, random *rand.Rand) bool {
	if c.slow == (connection{}) {
		c.recent = slices.DeleteFunc(c.recent, func(use connectionUse) bool { return time.Since(use.at) > inUseWithin })
		if len(c.recent) > 0 {
			c.slow = c.recent[random.IntN(len(c.recent))].connection
		}
	}
	return c.isOwn(t) && connectionOf(header) == c.slow
}
