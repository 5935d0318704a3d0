package faultnet

import "time"

// Profile is a family of schedules.
type Profile struct {
	Name string
	Doc  string // one sentence
}

// profile also says how to make a schedule.
type profile struct {
	Profile
	nodes int // at least so many
	plan  func(*planner)
}

// profiles is the registry. Except where it says otherwise, a cut is silence
// (Drop) on the links between nodes, both ways, and leaves the links of clients
// alone, so that each side has clients that go on asking.
var profiles = []profile{
	{Profile{"none", "no faults"}, 1, func(*planner) {}},
	{Profile{"halves", "partition the nodes into two halves"}, 2, repeated(steady, (*planner).halve)},
	{Profile{"isolate-one", "isolate one node from all others"}, 2, repeated(steady, (*planner).isolate)},
	{Profile{"isolate-leader", "isolate the leader from all others"}, 2, repeated(steady, (*planner).dethrone)},
	{Profile{"majority-ring",
		"partition the nodes so that each one reaches a different majority"}, 3, repeated(steady, (*planner).ring)},
	{Profile{"bridge", "partition the nodes into two halves, with one node that reaches both"},
		3, repeated(steady, (*planner).span)},
	{Profile{"one-way", "let some nodes receive from the others but not send to them"},
		2, repeated(steady, (*planner).deafen)},
	{Profile{"flaky", "briefly delay, drop, stall or reset single links, including client links"},
		1, repeated(brief, (*planner).flake)},
	{Profile{"slow-one", "delay the requests that one node sends to the others"}, 2, repeated(steady, (*planner).slowOne)},
	{Profile{"refuse", "refuse connections to or from one node, or briefly from one client"},
		1, repeated(steady, (*planner).turnAway)},
	{Profile{"loss", "lose some of the packets between nodes (needs a private network)"}, 2, disturbPackets(Loss)},
	{Profile{"duplicate", "deliver some packets between nodes twice (needs a private network)"}, 2, disturbPackets(Duplicate)},
	{Profile{"reorder", "reorder packets between nodes (needs a private network)"}, 2, disturbPackets(Reorder)},
	{Profile{"pause", "pause a node, often the leader, then resume it"}, 1, repeated(steady, (*planner).stop)},
	{Profile{"kill", "kill a node, the leader or a majority, then restart them from disk"},
		1, repeated(steady, (*planner).slay)},
	{Profile{"kill-all", "kill all nodes at once, then restart them from disk"},
		1, repeated(outage, (*planner).slayAll)},
	{Profile{"power", "cut the power of one node or of all, discarding their unsynced writes"},
		1, repeated(outage, (*planner).power)},
	{Profile{"hammer", "isolate the same node briefly and repeatedly"}, 2, (*planner).hammer},
	{Profile{"hammer-leader", "isolate each new leader briefly, forcing many failovers"},
		2, repeated(rapid, (*planner).dethrone)},
	{Profile{"clock",
		"skew the clock of a node, often the leader; half of the time, also isolate the node"}, 1, (*planner).clock},
	{Profile{"leader-clock", "set the leader's clock back, then isolate it"}, 2, repeated(steady, (*planner).leaderClock)},
	{Profile{"chaos", "mix node faults and link faults, overlapping in time"}, 1, (*planner).chaos},
}

// Profiles lists the profiles that need no knowledge of a store, the simple ones first. StoreProfiles lists the others.
func Profiles() []Profile {
	return mapped(profiles, func(p profile) Profile { return p.Profile })
}

// shortest is the shortest run for which faults are planned.
const shortest = 100 * time.Millisecond

// Plan makes the schedule of a profile for a topology and a run of length d (at
// least 100 ms). The same arguments give the same schedule, in every version.
//
//  1. The run is healthy for its first tenth and again from nine tenths on.
//  2. Faults stand in units of d/8 up to 8 s (two to four faults of 0.8 to 2
//     units for most profiles); longer runs get slightly longer faults, at most
//     8 s each, and more of them.
//  3. One fault ends before the next begins; only chaos overlaps two different
//     ones, clock and leader-clock may isolate the node whose clock is wrong, and
//     one-way is two steps at the same time: what the deaf side sends, on the
//     connections that it opened and on those that it answers.
//  4. Only flaky, refuse and chaos touch links of clients.
//
// It is an error when there is no such profile, the topology is malformed or too
// small for the profile, or d is too short.
func Plan(name string, seed uint64, t Topology, d time.Duration) (Schedule, error) {
	return PlanFailover(name, seed, t, d, 0)
}

// Failovers is how many times its failover a run must be lengthened, to keep about as
// many faults as it would have had.
const Failovers = 6

// PlanFailover is Plan for a store that needs so long to replace a lost leader. Faults
// last that much longer, and so leave time to test what follows. The exceptions are
// those that are meant to be brief (flaky, hammer), and those of kill-all and power,
// after which the store is given time to recover instead.
func PlanFailover(name string, seed uint64, t Topology, d, failover time.Duration) (Schedule, error) {
	return Request{Faults: name, Seed: seed, Topology: t, Duration: d, Store: Store{Failover: failover}}.Plan()
}
