package kvstores

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// order makes the leader's tail final, now and then and when somebody asks.
func (n *logNode) order() {
	tick := time.Tick(lazyOrder)
	client := fmt.Sprintf("order/%s/%d", n.config.ID, time.Now().UnixNano())
	for seq := int64(1); ; seq++ {
		ticked := false
		select {
		case <-n.ctx.Done():
			return
		case <-tick:
			ticked = true
		case <-n.kick:
			if n.keyed { // reads of keys come in numbers, so wait for more that a round of Raft could serve
				sleep(n.ctx, orderPause)
			}
		}
		n.mutex.Lock()
		step := logStep{View: n.view.Number, Records: slices.Clone(n.seq.tail)}
		// lazy is read after the tail, so that no record which came after a test has set it is ordered.
		if !ticked || n.lazy.Load() {
			step.Records = slices.DeleteFunc(step.Records, func(r logRecord) bool { return r.Index >= n.upTo })
		}
		mine := n.leads() && n.seq.view.Number == n.view.Number
		n.mutex.Unlock()
		if mine && len(step.Records) > 0 {
			n.raft.Do(n.ctx, Request{Client: client, Seq: seq, F: "put", Key: "log", In: marshal(step)})
		}
	}
}

// leads: this node leads the view, and Raft; the mutex is held.
func (n *logNode) leads() bool {
	return n.view.Leader == n.config.ID && n.raft.Status().Leader == n.config.ID
}

// flushQuestion asks the leader of a view to make its records of a key final, or
// all that it has, which a log is asked for.
type flushQuestion struct {
	View int64  `json:"view"`
	Key  string `json:"key"`
}

// flushed asks the leader of the view, and reports whether it has done so.
func (n *logNode) flushed(ctx context.Context, view logView, key string) bool {
	q := flushQuestion{view.Number, key}
	if view.Leader == n.config.ID {
		return n.flushHere(ctx, q)
	}
	ctx, cancel := n.within(ctx, view, 2*memberLimit)
	defer cancel()
	var done bool
	return n.config.Peers.Call(ctx, view.Leader, "flush", q, &done) == nil && done
}

// flushHere waits until everything asked for that this node holds now is final.
func (n *logNode) flushHere(ctx context.Context, q flushQuestion) bool {
	n.mutex.Lock()
	end := int64(0)
	for _, r := range n.seq.tail {
		if !n.keyed || r.Key == q.Key {
			end = r.Index + 1
		}
	}
	n.upTo = max(n.upTo, end)
	n.mutex.Unlock()
	for {
		n.mutex.Lock()
		ok := n.leads() && n.view.Number == q.View && n.seq.view.Number == q.View
		done, changed := len(n.seq.tail) == 0 || n.seq.tail[0].Index >= end, n.changed
		n.mutex.Unlock()
		if done || !ok {
			return done && ok
		}
		nudge(n.kick)
		if !n.wait(ctx, changed) {
			return false
		}
	}
}

// manage begins a new view where this node leads Raft and the view is another's,
// or cannot go on.
func (n *logNode) manage() {
	tick := time.Tick(viewLook)
	client := fmt.Sprintf("view/%s/%d", n.config.ID, time.Now().UnixNano())
	missed := 0
	for seq := int64(1); ; seq++ {
		select {
		case <-n.ctx.Done():
			return
		case <-tick:
		}
		if n.raft.Status().Leader != n.config.ID {
			continue
		}
		view, _ := n.now()
		if view.Leader == n.config.ID && n.canGoOn(view) {
			missed = 0
			continue
		}
		if missed++; view.Leader == n.config.ID && missed < 2 {
			continue // perhaps only a moment
		}
		missed = 0
		n.begin(client, seq)
	}
}

func sorted(list []string) []string { return slices.Sorted(slices.Values(list)) }

// canGoOn reports whether a view that this node leads can still take records. Another node may have sealed it, and lost
// Raft's leadership before it began the next view. kvskyros needs only the leader's sequencer. kvlog needs all, and its
// members must be exactly the nodes that answer.
func (n *logNode) canGoOn(view logView) bool {
	if n.lastSealed() >= view.Number {
		return false
	}
	if n.keyed {
		return true
	}
	var isSealed atomic.Bool
	here := n.ask(n.ctx, sealLimit, func(ctx context.Context, id string) bool {
		var sealed int64
		answered := id == n.config.ID || n.config.Peers.Call(ctx, id, "here", nil, &sealed) == nil
		if sealed >= view.Number {
			isSealed.Store(true)
		}
		return answered
	})
	return !isSealed.Load() && slices.Equal(sorted(view.Members), here)
}

// lastSealed returns the number of the latest view that this node has sealed.
func (n *logNode) lastSealed() int64 {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	return n.seq.sealed
}

// ask asks all nodes at once and returns those for which it went well.
func (n *logNode) ask(ctx context.Context, limit time.Duration, question func(context.Context, string) bool) []string {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	good := together(n.config.Nodes, func(id string) bool { return question(ctx, id) })
	return slices.DeleteFunc(sorted(n.config.Nodes), func(id string) bool { return !good[slices.Index(n.config.Nodes, id)] })
}

// begin ends the view and begins the next one, if a majority answers.
func (n *logNode) begin(client string, seq int64) {
	ctx, cancel := context.WithTimeout(n.ctx, 2*time.Second)
	defer cancel()
	// Whatever an earlier leader agreed on is applied here first.
	if n.raft.Do(ctx, Request{F: "get", Key: "log"}).Outcome != OK {
		return
	}
	view, _ := n.now()
	var mutex sync.Mutex
	answers, sealed := map[string]sealAnswer{}, 0
	sealing, enough := context.WithCancel(ctx)
	defer enough()
	members := n.ask(sealing, sealLimit, func(ctx context.Context, id string) bool {
		var a sealAnswer
		if id == n.config.ID {
			a = n.seal(view.Number)
		} else if n.config.Peers.Call(ctx, id, "seal", view.Number, &a) != nil {
			return false
		}
		mutex.Lock()
		answers[id] = a
		if a.Sealed {
			sealed++
		}
		if n.keyed && sealed == n.config.Majority() { // any majority has what was acknowledged, and nobody is left out
			time.AfterFunc(sealGrace, enough)
		}
		mutex.Unlock()
		return a.Sealed
	})
	tail, found := n.recover(view, answers)
	if len(members) < n.config.Majority() || !slices.Contains(members, n.config.ID) || !found {
		return
	}
	if n.keyed {
		members = slices.Clone(n.config.Nodes) // there are no others, ever
	}
	members = append([]string{n.config.ID}, slices.DeleteFunc(members, func(id string) bool { return id == n.config.ID })...)
	step := logStep{View: view.Number, Records: tail, Next: &logView{Number: view.Number + 1, Leader: n.config.ID, Members: members}}
	n.raft.Do(ctx, Request{Client: client, Seq: seq, F: "put", Key: "log", In: marshal(step)})
}

// recover is what one sealed sequencer of the view has left: the leader of the
// view if it answered, and otherwise the first that did.
func (n *logNode) recover(view logView, answers map[string]sealAnswer) ([]logRecord, bool) {
	if n.keyed {
		return n.recoverKeyed(answers), true
	}
	for _, id := range view.Members {
		if a := answers[id]; a.Sealed && a.Held {
			if n.config.Bug == "reorder-at-failover" {
				slices.Reverse(a.Tail)
			}
			return a.Tail, true
		}
	}
	return nil, len(view.Members) == 0 // the first view has none before it
}
