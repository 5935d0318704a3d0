// Package faultnet is a network that breaks on demand. Every directed link
// between two processes runs through a TCP proxy of its own on the loopback
// interface; a rule says what the proxy does to the bytes, for each direction
// apart, and may change while requests are in flight. A schedule says when which
// rule holds, and comes from a seed.
//
// Why proxies, and not a packet filter: they need no privileges, work in any
// container, see every byte (so that a fault can be shown to have happened, and
// a healthy link to have carried something), and cut the links of one process
// without touching its neighbours on the same machine. What they cannot show:
// packets lost or reordered inside one connection. TCP would repair those, so
// that the processes would see a delay, which is a rule here. Schedules can
// still name faults of single packets (Loss, Duplicate and Reorder); only the
// private network of package harness applies those.
//
// Rules that hold everywhere:
//
//  1. A process sees a stream, a part of it from its start, or a part of it and
//     then a reset. It never sees a stream with a hole, a repetition or a
//     different order, whatever rules came and went.
//  2. A rule is in force when Set returns: no byte is forwarded against it
//     afterwards, not even one that a proxy had read before.
//  3. Each byte that a proxy has read is forwarded, or counted as dropped, or
//     held, or was lost with its connection.
//  4. Nothing here waits without a bound but for a peer or for Heal; Close ends
//     every goroutine and every connection.
//  5. Choices come from the seed: a schedule's bytes depend on nothing else.
//
// The faults are those that studies of real outages report: complete, partial
// and one-way partitions, and links that flap (Alquraan et al., "An Analysis of
// Network-Partitioning Failures in Cloud Systems", OSDI 2018; Alfatafta et al.,
// "Toward a Generic Fault Tolerance Technique for Partial Network Partitioning",
// OSDI 2020), processes that stop for a while or die, and clocks that are wrong.
package faultnet

// Read kinds.go first for the kinds of faults, which internal/faultkind defines. Then read profiles.go,
// plan_store.go and plan_replication.go for how they are planned, request.go for how plans combine,
// and network.go for the proxies.
//
// Terms:
//
//	Link      the connections that a node or client (From) opens to a node (To). In a schedule,
//	          Every ("*") at either end stands for all other nodes.
//	Rule      what a link does to one direction; its Kind is Pass if there is no fault
//	Topology  the names of the nodes, the clients and the services
//	Service   a further group of nodes beside those of the store, such as a coordinator
//	Step      one fault of some Kind, which begins At a time and lasts For one
//	Schedule  the steps of a run, after a header: the version of its format, its profile, seed,
//	          topology and duration
//	profile   a named way to plan a schedule; each is a method of planner
//	Request   a list of profiles, actions and commands to plan together. Each is planned alone, as a part,
//	          and combine merges the parts. The profile swarm draws such a list from the seed.
//	Store     what the planners know of the store: its actions, the moments in its log, and what it survives
//	Trigger   an event for which a step waits, such as a write to a file
//	planner   collects the steps. Its dice are the random source: below(n) draws from 0 to n-1,
//	          and between(lo, hi, unit) draws a duration in multiples of unit from lo.
//	rhythm    the ranges for the lengths of faults and of pauses; steady is the usual one
//	Network   the proxies, one for each link. A proxy listens on ports that reserve has taken
//	          on the loopback interface.
//
// All planned times are whole milliseconds (ms). mapped(list, f) returns f of each element.

// # Plans and seeds
//
// A faultnet.Request plans each profile alone and then merges the plans, postponing a fault whose node or link is
// taken, or dropping it if it would then end too late. "swarm" is a profile that draws such a list from the seed, and
// harness/swarm.go draws the workload and the settings. Both follow what the store's claim declares, so neither knows a
// particular store or bug.
//
// A saved seed must go on giving the same schedule, which TestSeedsKeepTheirSchedules checks. A new kind therefore
// joins no existing profile, and takes no random numbers from the swarm of a store that has not opted into it.
// faultnet.Profiles must not grow either, since it is what sweep --faults all means. If a draw has to change, the old
// one stays available under another name, such as "swarm-1".
