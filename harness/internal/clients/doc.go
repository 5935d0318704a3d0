// Package clients drives a store with the operations of a workload, and records them as a history.
//
// Start with Load, whose method Run lets all clients work at once. Each client performs its operations through a
// Session. The checks at the end of a run get sessions of their own, so that their operations are recorded in the
// same way. The package reaches the store only through a ConnectFunc, and tells its Listeners of every Attempt.
//
// A client knows three outcomes, and never claims more than it can prove: history.OK, history.Fail (certainly no
// effect) and history.Info (pending: nobody knows). After a pending operation it goes on as a new process, with a new
// connection, so that a late effect cannot break its session order. The history names the client of each process, so a
// check can still keep its completed operations in order. An operation for which it could not connect was never sent,
// and is in no history.
//
// With Moves, the first client of each node stays there, so that every node is under load whatever the others do. The
// others change nodes at random and after failures (moves.go), and visit a paused or isolated node just before it comes
// back (absences.go). To an adapter, a moving client is one ordinary client at each node. Those connections stay open,
// as in a driver's pool. A node that resumes would accept a new one only after it has heard of the new leader.
package clients
