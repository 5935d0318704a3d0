package privatenet

// This file applies a rule to the packets of one direction of a link. All of it runs with the switch's mutex held.

import (
	"slices"
	"time"

	"pinyon/faultnet"
)

// maxHeldBytes limits what one channel holds back. Further packets are lost, as when a router's buffer is full.
const maxHeldBytes = 16 << 20

// transit is a packet on its way from one host to another.
type transit struct {
	from   Host
	to     Host
	packet packet
}

// heldPacket is a packet that a rule keeps waiting.
type heldPacket struct {
	transit
	due time.Time // when it is delivered; zero if it waits until the rule changes
}

// channel is one direction of a link, with its rule. The forward direction carries what the dialing side sends, and
// the backward direction carries the replies.
type channel struct {
	owner   *Switch           // its method deliver writes a packet to the receiving host
	counter *faultnet.Counter // the statistics of the whole link
	passed  *int64            // the field of counter for the bytes that this direction delivered
	lost    *int64            // the field of counter for the bytes that this direction dropped

	connections *connections // of the whole link

	rule      faultnet.Rule
	held      []heldPacket // in the order of delivery
	heldBytes int
	timer     *time.Timer // fires when the first held packet is due
}

// healthy reports whether the channel has no fault.
func (c *channel) healthy() bool { return c.rule.Kind == "" || c.rule.Kind == faultnet.Pass }

// setRule replaces the rule, and applies the new one to the packets that were held back.
func (c *channel) setRule(rule faultnet.Rule) {
	if rule == c.rule {
		return
	}
	c.rule = rule
	waiting := c.held
	c.held = nil
	c.heldBytes = 0
	for _, held := range waiting {
		c.applyRule(held.transit)
	}
}

// carry applies the channel's rule to a packet that has just arrived at the switch.
func (c *channel) carry(t transit) {
	if header, isTCP := t.packet.tcp(); isTCP {
		c.connections.see(t, header)
		if header.opensConnection() {
			c.counter.Dials++
		}
	}
	c.applyRule(t)
}

// applyRule delivers, drops or holds a packet, and counts the packet if the rule affected it.
func (c *channel) applyRule(t transit) {
	header, isTCP := t.packet.tcp()
	if c.spares(t, header, isTCP) {
		c.deliver(t)
		return
	}
	c.counter.AffectedPackets++
	switch c.rule.Kind {
	case faultnet.Drop, faultnet.Loss:
		c.drop(t)
	case faultnet.Reset, faultnet.Refuse:
		c.drop(t)
		if isTCP {
			c.reject(t, header)
		}
	case faultnet.Duplicate:
		c.deliver(t)
		c.deliver(t)
	case faultnet.Stall:
		// The zero time makes it wait until the rule changes.
		c.hold(t, time.Time{})
	case faultnet.Reorder, faultnet.SlowConnection:
		// The packets that the rule spares overtake this one.
		c.hold(t, time.Now().Add(c.rule.Delay))
	case faultnet.Delay:
		jitter := time.Duration(c.owner.random.Int64N(int64(c.rule.Jitter) + 1))
		c.hold(t, c.afterHeldPackets(time.Now().Add(c.rule.Delay+jitter)))
	case faultnet.Throttle:
		sendingTime := time.Duration(t.packet.ipLength()) * time.Second / time.Duration(c.rule.BytesPerSecond)
		c.hold(t, c.afterHeldPackets(time.Now()).Add(sendingTime))
	}
}

// spares reports whether the rule lets a packet pass untouched. header is the packet's if isTCP is true.
func (c *channel) spares(t transit, header segment, isTCP bool) bool {
	switch c.rule.Kind {
	case faultnet.Loss, faultnet.Duplicate, faultnet.Reorder:
		return c.owner.random.Float64() >= c.rule.Probability
	case faultnet.SlowConnection:
		return !isTCP || !c.connections.isSlow(t, header, c.owner.random)
	case faultnet.Refuse:
		// Established connections go on. UDP has none, so every datagram is refused.
		return isTCP && !header.opensConnection()
	}
	return c.healthy()
}

// deliver passes a packet on, whatever the rule, and counts its bytes.
func (c *channel) deliver(t transit) {
	*c.passed += int64(t.packet.ipLength())
	c.counter.LastForwarded = time.Now()
	c.owner.deliver(t)
}

func (c *channel) drop(t transit) { *c.lost += int64(t.packet.ipLength()) }

// reject ends the TCP connection of a packet at both ends, as a firewall does that answers with resets. header is
// the packet's TCP header.
func (c *channel) reject(t transit, header segment) {
	if header.opensConnection() {
		c.counter.Refused++ // the receiver knows nothing of this connection
	} else {
		c.counter.Resets++
		c.owner.deliver(transit{from: t.from, to: t.to, packet: t.packet.resetForReceiver(header)})
	}
	if header.flags&flagRST == 0 { // a reset is never answered
		reset := t.packet.resetForSender(header)
		reset.exchangeClients() // to the addresses that the receiver would have used, which deliver translates back
		// The reset skips the opposite channel, so it arrives whatever rule that has.
		c.owner.deliver(transit{from: t.to, to: t.from, packet: reset})
	}
}

// afterHeldPackets returns the given time, or the time at which the last held packet is due if that is later.
func (c *channel) afterHeldPackets(earliest time.Time) time.Time {
	if len(c.held) > 0 && c.held[len(c.held)-1].due.After(earliest) {
		return c.held[len(c.held)-1].due
	}
	return earliest
}

// hold keeps a copy of a packet until it is due. No packet that is already held may be due later.
func (c *channel) hold(t transit, due time.Time) {
	if c.heldBytes+len(t.packet) > maxHeldBytes {
		c.drop(t)
		return
	}
	t.packet = slices.Clone(t.packet)
	c.held = append(c.held, heldPacket{transit: t, due: due})
	c.heldBytes += len(t.packet)
	if len(c.held) == 1 {
		c.startTimer()
	}
}

// startTimer arranges for the delivery of the first held packet.
func (c *channel) startTimer() {
	if len(c.held) == 0 || c.held[0].due.IsZero() {
		return
	}
	wait := time.Until(c.held[0].due)
	if c.timer == nil {
		c.timer = time.AfterFunc(wait, c.deliverDuePackets)
	} else {
		c.timer.Reset(wait)
	}
}

// deliverDuePackets runs in the timer's goroutine, so it takes the mutex itself. The rule may have changed since the
// timer was started, in which case there may be nothing to deliver.
func (c *channel) deliverDuePackets() {
	c.owner.mutex.Lock()
	defer c.owner.mutex.Unlock()
	now := time.Now()
	for len(c.held) > 0 && !c.held[0].due.IsZero() && !c.held[0].due.After(now) {
		first := c.held[0]
		c.held = c.held[1:]
		c.heldBytes -= len(first.packet)
		c.deliver(first.transit)
	}
	c.startTimer()
}
