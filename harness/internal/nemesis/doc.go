// Package nemesis carries out a schedule of faults against a running cluster, and gathers the evidence that each fault
// had an effect. The name is Jepsen's.
//
// Every step goes the same way: wait for its time, probe what it will hit, wait for its trigger if it has one, apply
// the fault, probe again, take the fault back, probe a third time, and judge the result. Start reading at
// Nemesis.CarryOut. A fault of links only changes their rules. Each kind of fault of nodes is a nodeFault, which says
// how it begins, how it ends and how it is verified. Everything else about a kind is defined in package faultkind.
//
// The nemesis does not know where the nodes live. It asks the cluster what it can do there (cluster.Traits).
package nemesis
