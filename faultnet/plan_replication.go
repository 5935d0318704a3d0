package faultnet

// This file plans the sequences of faults that break replication in general. Each needs several things to happen to
// one node in the right order, which independent faults seldom bring about.
//
// A sequence must know in advance which node leads. So it begins by steering the leadership to a node of its choice,
// with nothing but faults of the network (see promote). If that fails, the rest is still a legal set of faults.
//
// Sequences count time in beats. Two beats are enough for a failover, unless the run is too short for that.

import (
	"slices"
	"time"
)

// The lengths of the parts of a sequence, in beats. Each includes a rest at its end.
const (
	promoteBeats = 6
	strandBeats  = 8
	deposeBeats  = 5
)

// leadRepeatedly fills the run with rounds, before and after each of which the leadership is steered to the node. A
// round lasts roundBeats.
func (p *planner) leadRepeatedly(node string, roundBeats time.Duration, round func(at, beat time.Duration)) {
	available := p.end - p.begin
	shortestBeat := min(p.share(50), 500*ms) + p.failover/2
	rounds := max(1, (available/shortestBeat-promoteBeats)/(roundBeats+promoteBeats))
	beat := (available / (promoteBeats + rounds*(roundBeats+promoteBeats))).Truncate(ms)
	at := p.begin
	for range rounds {
		p.promote(at, beat, node)
		at += promoteBeats * beat
		round(at, beat)
		at += roundBeats * beat
	}
	p.promote(at, beat, node)
}

// peersOf returns the other nodes of the store.
func (p *planner) peersOf(node string) []string {
	return slices.DeleteFunc(slices.Clone(p.t.Nodes), func(peer string) bool { return peer == node })
}

// promote steers the leadership to a node. First the other nodes lose each other, so that the leader's writes reach
// only the chosen node. With more than three nodes, that is then the only one with a majority. With three, the chosen
// node must also lose each of its peers in turn. When that peer is the leader, the chosen node has the newer log of the
// remaining two. None of this asks the store who leads, which may take longer than a beat, or be impossible.
//
// The links stall instead of dropping, so that they work again at once, without waiting for TCP to retransmit.
func (p *planner) promote(at, beat time.Duration, node string) {
	peers := p.peersOf(node)
	p.links(at, 5*beat, Stall, Both, p.t.linksFrom(peers, peers))
	if len(peers) == 2 {
		p.cut(at+beat, 2*beat, Stall, []string{node}, peers[:1])
		p.cut(at+3*beat, 2*beat, Stall, []string{node}, peers[1:])
	}
}

// oneOrAllActions draws the actions of a sequence. The planner cannot know which action matters, and one action may
// undo what another has prepared.
func (p *planner) oneOrAllActions() []string {
	if len(p.store.Actions) == 0 || p.dice.below(2) == 0 {
		return p.store.Actions
	}
	return []string{oneOf(p.dice, p.store.Actions...)}
}

// strandLeader isolates the leader with its clients, so that its log ends in writes that it cannot commit. The other
// nodes elect a leader and perform actions, which may replace their logs by a snapshot. The stranded node must then
// discard its writes, and shows whether it did when it leads again.
func (p *planner) strandLeader() {
	node := p.anyNode()
	peers := p.peersOf(node)
	otherClients := slices.DeleteFunc(p.t.ClientLinks(), func(l Link) bool { return !slices.Contains(peers, l.To) })
	p.leadRepeatedly(node, strandBeats, func(at, beat time.Duration) {
		p.links(at, 6*beat, Drop, Both, around(node))
		// A stale log may end before the snapshot or after it. For the latter, the majority must commit only a few
		// writes, so it is left with one slow client.
		if p.dice.below(3) > 0 && len(otherClients) > 1 {
			p.links(at, 6*beat, Drop, Both, slices.Clone(otherClients[1:]))
			delay := p.dice.between(200*ms, 400*ms, ms)
			p.add(Step{At: at, For: 6 * beat, Kind: Delay, Way: Backward, Links: []Link{otherClients[0]}, Delay: delay})
		}
		// A slow action must begin early to end in time, and a quick one late, to come after the election.
		actions := p.oneOrAllActions()
		for _, hundredths := range []int{100, 225, 350} {
			for _, peer := range peers {
				p.actInTurn(at+percent(beat, hundredths), beat/2, peer, actions)
			}
		}
	})
}

// returnLeader deposes a leader in the middle of its work, and then lets the same process lead again, with whatever
// state its earlier term has left behind. The leader first loses one follower, so that actions which need that
// follower hang or time out. They are retried, as by an operator, until the leader has lost the other nodes too.
func (p *planner) returnLeader() {
	node := p.anyNode()
	p.leadRepeatedly(node, deposeBeats, func(at, beat time.Duration) {
		follower := oneOf(p.dice, p.peersOf(node)...)
		p.cut(at, 4*beat, Stall, []string{node}, []string{follower})
		p.cut(at+2*beat, 2*beat, Drop, []string{node}, p.t.nodesExcept([]string{node, follower}))
		for _, name := range p.oneOrAllActions() {
			// A retry makes the same random choices.
			attempt := Step{At: at, For: ms, Kind: Action, Name: name, Nodes: []string{node}, Random: p.random()}
			for range 5 {
				attempt.At += percent(beat, 40)
				p.add(attempt)
			}
		}
	})
}

// interruptAction isolates or pauses a node just after it has begun an action. Unlike a kill, that leaves the
// half-finished work in the node's memory.
func (p *planner) interruptAction(at, length time.Duration) {
	name := oneOf(p.dice, p.store.Actions...)
	node := p.anyNode()
	if p.dice.below(2) == 0 && !p.store.Leaderless {
		node = Leader
	}
	step := Step{At: at, For: percent(length, 55), Kind: Pause, Nodes: []string{node}}
	if p.dice.below(3) > 0 && p.t.hasPeers() {
		step = Step{At: at, For: step.For, Kind: Drop, Links: around(node)}
	}
	after := min(p.shortDelay(), percent(length, 10))
	step.Trigger = Trigger{On: OnAction, Match: name, After: after, Within: length - step.For - after}
	p.add(step)
	p.act(at+percent(length, 5), name, node, Trigger{})
}

// slowConnection delays one connection of each link of a node. Many stores keep separate connections for heartbeats,
// entries and snapshots, whose messages then overtake each other.
func (p *planner) slowConnection(at, length time.Duration) {
	node := p.victim()
	if node == Leader && p.store.Leaderless {
		node = p.anyNode()
	}
	delay := percent(length, oneOf(p.dice, 10, 30, 100))
	way := oneOf(p.dice, Both, Forward, Backward)
	p.add(Step{At: at, For: length, Kind: SlowConnection, Way: way, Links: around(node), Delay: delay})
}
