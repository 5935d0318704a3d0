package dbproxy

// This file has the messages between a search and the proxy, and the proxy's side of that conversation.
// Each message is one JSON value. The proxy answers each order, and also says unasked when a pause begins.

import (
	"context"
	"encoding/json"
	"net"
	"sync"
	"time"
)

// ordersVersion changes with the meaning of the messages, since a proxy may keep running while Pinyon is upgraded.
const ordersVersion = 2

const (
	verbConnect = "connect" // the first order
	verbBegin   = "begin"
	verbLog     = "log"
	verbRelease = "release"
)

type order struct {
	Verb    string        `json:"verb"`
	Version int           `json:"version,omitempty"`
	Quiet   time.Duration `json:"quiet,omitempty"`
	Limit   time.Duration `json:"limit,omitempty"`
	Ignored []string      `json:"ignored,omitempty"`
	Hold    *Point        `json:"hold,omitempty"`
	Round   int           `json:"round,omitempty"` // numbers the orders to begin, from 1
}

type answer struct {
	Refusal    string      `json:"refusal,omitempty"` // completes "the proxy on port 6543 ..."
	Statements []Statement `json:"statements,omitempty"`
	// HeldRound is set only in the message that says that a pause has begun, which answers no order.
	HeldRound int `json:"held_round,omitempty"`
}

// handover is how long a search waits for the proxy to notice that the previous search has ended.
const handover = 500 * time.Millisecond

// obey carries out the orders of one search, until that closes the connection.
func (p *Proxy) obey(ctx context.Context, conn net.Conn) {
	var sending sync.Mutex
	send := func(a answer) {
		sending.Lock()
		defer sending.Unlock()
		json.NewEncoder(conn).Encode(a) // if this fails, so does the next read
	}
	ctx, orders := readOrders(ctx, conn)
	first, ok := <-orders
	if !ok {
		return
	}
	if first.Verb != verbConnect || first.Version != ordersVersion {
		send(answer{Refusal: "is from another version of Pinyon; restart it"})
		return
	}
	select {
	case p.inUse <- struct{}{}:
		defer func() { <-p.inUse }()
	case <-time.After(handover):
		send(answer{Refusal: "is in use by another search; wait until that has ended"})
		return
	}
	p.gate.open()
	defer p.gate.close()
	send(answer{})
	for o := range orders {
		var a answer
		switch o.Verb {
		case verbBegin:
			p.gate.release()
			p.gate.awaitQuiet(ctx, o.Quiet, o.Limit, o.Ignored)
			p.gate.begin(o.Hold, func() { send(answer{HeldRound: o.Round}) })
		case verbLog:
			p.gate.awaitQuiet(ctx, o.Quiet, o.Limit, o.Ignored)
			a.Statements = p.gate.statements()
		case verbRelease:
			p.gate.release()
		}
		send(a)
	}
}

// readOrders reads in the background, so that the end of a search is noticed even while an order is waiting.
// The context that it returns then ends, and the channel is closed.
func readOrders(ctx context.Context, conn net.Conn) (context.Context, <-chan order) {
	ctx, cancel := context.WithCancel(ctx)
	orders := make(chan order)
	go func() {
		defer close(orders)
		defer cancel()
		for decoder := json.NewDecoder(conn); ; {
			var o order
			if decoder.Decode(&o) != nil {
				return
			}
			select {
			case orders <- o:
			case <-ctx.Done():
				return
			}
		}
	}()
	return ctx, orders
}
