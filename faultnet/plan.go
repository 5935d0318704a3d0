package faultnet

import (
	"slices"
	"time"
)

// ms is the grain of all times in a plan.
const ms = time.Millisecond

// planner collects the steps of a schedule.
type planner struct {
	t        Topology
	dice     *dice
	begin    time.Duration // faults may begin
	end      time.Duration // faults have ended
	unit     time.Duration
	failover time.Duration // of the store
	steps    []Step

	store      Store
	powerKinds []Kind // the power failures that may take the place of a triggered kill
}

// rhythm is how long faults and the pauses between them last, in hundredths of
// a unit, from and to.
type rhythm struct {
	fault, pause [2]int
	failovers    [2]int // added to each fault and each pause, in hundredths of a failover
}

var (
	steady = rhythm{[2]int{80, 200}, [2]int{50, 100}, [2]int{100, 50}}
	brief  = rhythm{[2]int{20, 50}, [2]int{20, 50}, [2]int{}}
	rapid  = rhythm{[2]int{45, 60}, [2]int{30, 50}, [2]int{100, 0}}
	dense  = rhythm{[2]int{50, 160}, [2]int{20, 80}, [2]int{100, 50}}
	sparse = rhythm{[2]int{50, 160}, [2]int{60, 200}, [2]int{100, 100}}
	outage = rhythm{[2]int{20, 50}, [2]int{80, 200}, [2]int{0, 150}} // what is lost must have been written between two
)

// newPlanner lays out the time of a run: the unit is an eighth of it up to 8
// seconds, and grows slowly from there, up to 4 seconds. Time that was added for
// failovers does not make it grow.
func newPlanner(s Schedule, failover time.Duration) *planner {
	unit := min(s.Duration/8, time.Second)
	if spare := s.Duration - Failovers*failover - 8*time.Second; spare > 0 {
		unit = min(4*time.Second, time.Second+spare/32)
	}
	return &planner{
		t:        s.Topology,
		dice:     newDice(s.Seed, "plan "+s.Profile),
		begin:    (s.Duration/10 + ms - 1).Truncate(ms),
		end:      (s.Duration - s.Duration/10).Truncate(ms),
		unit:     unit,
		failover: failover.Truncate(ms),
	}
}

// share returns so many hundredths of a unit, at least a millisecond.
func (p *planner) share(hundredths int) time.Duration {
	return max(ms, (p.unit * time.Duration(hundredths) / 100).Truncate(ms))
}

// draw returns a duration between two shares.
func (p *planner) draw(r [2]int) time.Duration {
	return p.dice.between(p.share(r[0]), p.share(r[1]), ms)
}

// fill lays faults one after the other over the time there is. A last one that
// would end too late is shortened, or left out when it would get too short. If the
// run has no room for a failover, its only fault lasts as long as it can.
func (p *planner) fill(r rhythm, fault func(at, length time.Duration)) {
	at := p.begin + p.dice.between(0, p.share(r.pause[0]), ms)
	longer := func(i int) time.Duration { return (p.failover * time.Duration(r.failovers[i]) / 100).Truncate(ms) }
	for least := p.share(r.fault[0]); ; least = p.share(r.fault[0]) + longer(0) {
		length := min(p.draw(r.fault)+longer(0), p.end-at)
		if length < least {
			return
		}
		fault(at, length)
		at += length + p.draw(r.pause) + longer(1)
	}
}

// repeated returns the plan that fills a run with one fault.
func repeated(r rhythm, fault func(p *planner, at, length time.Duration)) func(*planner) {
	return func(p *planner) { p.fill(r, func(at, length time.Duration) { fault(p, at, length) }) }
}

func (p *planner) add(s Step) { p.steps = append(p.steps, s) }

// links adds a fault of links, in their order.
func (p *planner) links(at, length time.Duration, kind Kind, way Way, links []Link) {
	slices.SortFunc(links, Link.Compare)
	p.add(Step{At: at, For: length, Kind: kind, Way: way, Links: links})
}

// nodes adds a fault of nodes.
func (p *planner) nodes(at, length time.Duration, kind Kind, nodes ...string) {
	slices.Sort(nodes)
	p.add(Step{At: at, For: length, Kind: kind, Nodes: nodes})
}

// cut parts a from b, both ways.
func (p *planner) cut(at, length time.Duration, kind Kind, a, b []string) {
	p.links(at, length, kind, Both, append(p.t.linksFrom(a, b), p.t.linksFrom(b, a)...))
}

// around lists the links from and to a node, or the leader.
func around(node string) []Link { return []Link{{node, Every}, {Every, node}} }

// anyNode returns a node of the store by chance. See anyTarget for faults that suit a service too.
func (p *planner) anyNode() string { return oneOf(p.dice, p.t.Nodes...) }

// victim returns the leader every other time, otherwise any node.
func (p *planner) victim() string {
	if p.dice.below(2) == 0 {
		return Leader
	}
	return p.anyTarget()
}

func (p *planner) halve(at, length time.Duration) {
	half := p.smallerHalf()
	p.cut(at, length, Drop, half, p.t.nodesExcept(half))
}

func (p *planner) isolate(at, length time.Duration) {
	p.links(at, length, Drop, Both, around(p.anyTarget()))
}

func (p *planner) dethrone(at, length time.Duration) {
	p.links(at, length, Drop, Both, around(Leader))
}

// ring seats the nodes in a circle; each hears its nearest neighbours on both
// sides, as few as make a majority with itself. Three nodes would all hear each
// other; there one of the three pairs is cut, and {a,b}, {a,b,c}, {b,c} are
// three majorities.
func (p *planner) ring(at, length time.Duration) {
	s := p.dice.shuffled(p.group(3))
	n := len(s)
	reach := (n/2 + 1) / 2 // 2*reach+1 >= n/2+1
	var links []Link
	for i := range s {
		for j := range s {
			gap := (j - i + n) % n
			apart := gap > reach && n-gap > reach
			if n == 3 {
				apart = i+j == 1 // the first and the second
			}
			if apart {
				links = append(links, Link{s[i], s[j]})
			}
		}
	}
	p.links(at, length, Drop, Both, links)
}

func (p *planner) span(at, length time.Duration) {
	s := p.dice.shuffled(p.group(3))
	rest := s[1:] // s[0] is the bridge
	p.cut(at, length, Drop, rest[:len(rest)/2], rest[len(rest)/2:])
}

// deafen loses what some nodes send to the others: on the connections that they
// open, and on those that the others open to them.
func (p *planner) deafen(at, length time.Duration) {
	s := p.dice.shuffled(p.group(1))
	unheard := s[:1+p.dice.below(max(1, len(s)-1))]
	others := p.t.nodesExcept(unheard)
	p.links(at, length, Drop, Forward, p.t.linksFrom(unheard, others))
	p.links(at, length, Drop, Backward, p.t.linksFrom(others, unheard))
}

// flake troubles one to three links between nodes, or one of a client.
func (p *planner) flake(at, length time.Duration) {
	links, few := p.t.Peers(), 1+p.dice.below(3)
	if clients := p.t.ClientLinks(); len(clients) > 0 && (len(links) == 0 || p.dice.below(4) == 0) {
		links, few = clients, 1
	}
	if len(links) == 0 {
		return
	}
	var some []Link
	for len(some) < min(few, len(links)) {
		some = appendNew(some, oneOf(p.dice, links...))
	}
	kind := oneOf(p.dice, Delay, Delay, Drop, Stall, Reset)
	way := Both
	if kind != Reset {
		way = oneOf(p.dice, Both, Forward, Backward)
	}
	p.links(at, length, kind, way, some)
	if kind == Delay {
		s := &p.steps[len(p.steps)-1]
		s.Delay = p.dice.between(10*ms, 100*ms, ms)
		s.Jitter = p.dice.between(0, 50*ms, ms)
	}
}

// turnAway refuses dials to a node, or from it, or for a moment of a client.
func (p *planner) turnAway(at, length time.Duration) {
	clients := p.t.ClientLinks()
	node := p.anyTarget()
	switch way := p.dice.below(3); {
	case len(clients) > 0 && (way == 2 || !p.t.hasPeers()):
		l := oneOf(p.dice, clients...)
		p.links(at, min(length, p.share(50)), Refuse, Both, []Link{l})
	case !p.t.hasPeers():
	case way == 0:
		p.links(at, length, Refuse, Both, []Link{{node, Every}})
	default:
		p.links(at, length, Refuse, Both, []Link{{Every, node}})
	}
}

func (p *planner) stop(at, length time.Duration) {
	p.nodes(at, length, Pause, p.victim())
}

// slay kills any node, the leader, or (one time in four) a majority at once.
func (p *planner) slay(at, length time.Duration) {
	group := p.group(1)
	n := len(group)
	switch k := p.dice.below(4); {
	case k == 0 && n > 2:
		p.nodes(at, length, Kill, p.dice.shuffled(group)[:n/2+1]...)
	case k == 1:
		p.nodes(at, length, Kill, Leader)
	default:
		p.nodes(at, length, Kill, oneOf(p.dice, group...))
	}
}

// slayAll kills all nodes: whatever none of them had on its disk is gone.
func (p *planner) slayAll(at, length time.Duration) {
	p.nodes(at, length, Kill, p.t.targets()...)
}

// power alternates between all nodes and one. It starts with all, so that even
// the shortest run has a failure that replication cannot hide.
func (p *planner) power(at, length time.Duration) {
	nodes := p.t.targets()
	if len(p.steps)%2 == 1 {
		nodes = []string{p.anyTarget()}
	}
	p.nodes(at, length, Power, nodes...)
}

// slowOne delays a node's requests long enough for it to retry them, but loses none.
func (p *planner) slowOne(at, length time.Duration) {
	node := oneOf(p.dice, p.group(2)...) // a service of one node may never send a request
	delay := p.dice.between(150*ms, 300*ms, ms)
	p.add(Step{At: at, For: length, Kind: Delay, Way: Forward, Links: []Link{{node, Every}}, Delay: delay})
}

// leaderClock sets the leader's clock back by more than the partition lasts, so a
// lease that depends on that clock outlives the next election.
func (p *planner) leaderClock(at, length time.Duration) {
	p.add(Step{At: at, For: length, Kind: Clock, Nodes: []string{Leader}, Offset: -2 * length})
	p.dethrone(at+p.share(5), length-p.share(5))
}

// hammer cuts off the same node again and again.
func (p *planner) hammer() {
	node := p.anyTarget()
	p.fill(brief, func(at, length time.Duration) {
		p.links(at, length, Drop, Both, around(node))
	})
}

// clock sets clocks wrong. A wrong clock by itself changes no leader, so every
// other time the node is also cut off, within the time that its clock is wrong.
func (p *planner) clock() {
	turn := p.dice.below(2)
	p.fill(steady, func(at, length time.Duration) {
		node := p.skew(at, length)
		if turn++; turn%2 == 0 && p.t.hasPeers() {
			spare := max(length-p.failover, min(length, p.share(50)))
			p.links(at+(spare/5).Truncate(ms), length-spare+(spare*3/5).Truncate(ms), Drop, Both, around(node))
		}
	})
}

// skew sets the clock of a node wrong by 0.1 to 2 s and returns the node.
func (p *planner) skew(at, length time.Duration) string {
	node := p.victim()
	offset := p.dice.between(100*ms, 2*time.Second, ms)
	if p.dice.below(2) == 0 {
		offset = -offset
	}
	p.add(Step{At: at, For: length, Kind: Clock, Nodes: []string{node}, Offset: offset})
	return node
}

// chaos lays two rows of faults over each other: of links and of nodes. Within a
// row one ends before the next begins, so that no two meet on a link or a node.
func (p *planner) chaos() {
	p.fill(dense, func(at, length time.Duration) {
		fault := oneOf(p.dice, p.linkFaults()...)
		fault(at, length)
	})
	p.fill(sparse, func(at, length time.Duration) {
		switch p.dice.below(3) {
		case 0:
			p.stop(at, length)
		case 1:
			p.slay(at, length)
		default:
			p.skew(at, length)
		}
	})
}

// linkFaults lists what chaos does to links, as far as there are nodes enough.
func (p *planner) linkFaults() []func(at, length time.Duration) {
	short := func(fault func(at, length time.Duration)) func(at, length time.Duration) {
		return func(at, length time.Duration) { fault(at, min(length, p.share(50))) }
	}
	faults := []func(at, length time.Duration){short(p.flake), short(p.flake), p.turnAway}
	if p.t.hasPeers() {
		faults = append(faults, p.halve, p.isolate, p.dethrone, p.deafen, p.choke, p.sever)
	}
	if len(p.t.Nodes) > 2 {
		faults = append(faults, p.ring, p.span)
	}
	if len(p.t.Services) > 0 {
		faults = append(faults, p.cutLeaderFromService)
	}
	return faults
}

// choke makes all links of a node slow.
func (p *planner) choke(at, length time.Duration) {
	p.links(at, length, Throttle, Both, around(p.anyTarget()))
	p.steps[len(p.steps)-1].BytesPerSecond = int64(1+p.dice.below(64)) << 10
}

// sever cuts off a node loudly: its connections are reset, or stall.
func (p *planner) sever(at, length time.Duration) {
	p.links(at, length, oneOf(p.dice, Reset, Stall), Both, around(p.anyTarget()))
}
