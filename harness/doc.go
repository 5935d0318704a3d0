// Package harness is Pinyon's test harness, behind "pinyon run" and "pinyon sweep". It starts a store, drives it
// with clients, injects faults, and records what the clients saw as a history, which is then checked against the
// level that the store claims.
//
// [Record] takes a [Config] and a [Target], the store under test, through the phases of a run. A Target comes from
// [Fixture] (an example store), [ProgramWith] (an adapter), [ClusterTarget] (a cluster file) or [Attach] (a store that is
// already running). A [Campaign] is a sweep of many runs.
//
// # Rules that hold everywhere
//
//  1. A client knows three outcomes, and never claims more than it can prove: history.OK,
//     history.Fail (certainly no effect) and history.Info (pending: nobody knows). After a
//     pending operation it goes on as a new process.
//  2. What is recorded is written before anything is checked, line by line, as it happens.
//     Times of type int64 are nanoseconds since the start of the run; the resolution of the
//     clock is in the header.
//  3. Where the harness starts the nodes, the addresses that it gives to nodes and clients lead
//     over links that faults can hit. With proxies, the kernel's table of connections confirms
//     that no other address is dialed, unless the claim is Direct. On a private network, every
//     packet between hosts passes the switch. But a client that dials a node's own address, in
//     place of the one that it was given, is on no link and escapes the faults of links. The
//     harness itself talks to the nodes as the client "admin", whose links no fault hits.
//  4. A fault counts only when it was seen to work. A run that asked for faults and shows
//     none has tested nothing: it is vacuous.
//  5. Processes, links and ports are released on every way out.
//  6. A node that exits by itself has crashed. One that the harness ended has not.
//
// Each node and adapter runs under a supervisor, which is the importing program executed again. An init function
// takes it over before main starts, but the init functions of other imported packages may run in it.
//
// Some names say "fixture" for an example store, "campaign" for a sweep, "vain" for a run that could test nothing, and
// "bundle" or "folder" for a run's directory.
package harness

// Start reading at Record, which lists the phases of a run.
//
// This package declares the types that users fill in and read, settles a run's settings, and connects the packages
// under harness/internal, which do the work. Each takes only its own settings, and none imports this package.
//
//	the store    cluster       the running nodes, and where they live: behind proxies, on a private
//	                           network, or wherever they were already running
//	             clusterfile   reads a cluster file and runs its commands
//	             adapterproc   runs an adapter; examplestore does an adapter's job for the example stores
//	the load     workload      makes the operations
//	             clients       performs and records them
//	the faults   faultsupport  decides which faults a run can have; package faultnet plans them
//	             nemesis       carries them out, and verifies them
//	the results  checks        crashes, recovery, convergence, lost writes and replicas
//	             online        checks the history while it grows
//	             observer      gathers the statistics that runstats computes
//	             rundir        the files of a run's directory
//	             timeline      the logs of all nodes and the faults, on one clock
//	             redact        hides secrets in all of them
//	many runs    sweep         the machinery of a sweep
//	             shrink        reduces a schedule that caused a violation
//	the machine  process       supervised processes
//	             nodelog       what a node writes
//	             privatenet    a network namespace for each node
//	             disk          a file system that can lose power and fail
//	             wallclock     wrong clocks for any process
//	             sockets       the kernel's view of connections
//
// The packages runclock and async are small helpers.
//
// Glossary of names in campaign.go, whose own comments are brief:
//
//	Case.Bug        an input, not a result: the defect that is switched on in an example store, or ""
//	CaseResult.Why  the reason for a verdict other than a pass

// # Further rules
//
//   - Each supervisor kills all its descendants when its pipe to the harness closes. For a store that was already
//     running, a closing pipe likewise removes the data, unless the user keeps it, and ends the faults (attach.go).
//   - A running store is written only where that is safe. For the databases, one function decides that from each
//     endpoint's replication state (kvstores/adapters/internal/endpoint/roles.go), unless --option writable overrides
//     it.
//   - A run that did not finish cannot pass. Its summary says "incomplete" from the start, until the final one replaces
//     it.
//   - Settings are settled in one place, settings.go. Tests set each field of a claim or a cluster file in turn, and
//     require an effect or a refusal.
//
// # Clients
//
// The clients for HTTP and for file systems are ordinary adapters, which the command starts as a second process of
// itself. So the harness imports neither them nor gojq. The nodes of a cluster file mount within the private network's
// mount namespace, so no mount outlives a run.
//
// A client must not resend an operation that may have taken effect. So the HTTP client avoids http.Transport, which
// does that when a reused connection breaks, and the SQL clients look for a new primary only before they send an
// operation.
