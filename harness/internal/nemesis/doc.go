// Package nemesis carries out a schedule of faults against a running cluster, and gathers the evidence that each fault
// had an effect. The name is Jepsen's.
//
// Every step goes the same way: wait for its time, probe what it will hit, wait for its trigger if it has one, apply
// the fault, probe again, take the fault back, probe a third time, and judge the result. Start reading at
// Nemesis.CarryOut. A fault of links only changes their rules. Each kind of fault of nodes is a nodeFault, which says
// how it begins, how it ends and how it is verified. Everything else about a kind is defined in package faultkind.
//
// The nemesis does not know where the nodes live. It asks the cluster what it can do there (cluster.Traits).
//
// Maintenance actions, damage to files and wrong clocks are steps of a schedule like a kill, so they are recorded,
// replayed and shrunk by the same code. After damage, an I/O error or a full disk, a node is excused: it may stop or
// refuse to start. Planners aim such faults at one fixed minority, so that a correct store can carry on.
//
// A step with a trigger waits for an event instead of a time (trigger.go). The simulated disk holds the system call
// that fired until the fault is in place, within a time limit. That gives an unmodified server the equivalent of a
// failpoint. A replay waits for the same event again, since its time would not repeat.
package nemesis
