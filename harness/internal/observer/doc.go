// Package observer gathers the statistics of a run while it goes on, and prints those on which a user acts. None of
// them affects a verdict.
//
// Start returns an Observer, which listens to the clients' attempts and searches the nodes' logs for errors. It passes
// both to package runstats, which does the computing. WatchLeaders also has it ask who leads, from which
// FailoverCaveat decides whether a pass needs the remark that no failover was tested. WriteWarnings gives a like remark
// about each kind of write that never succeeded.
package observer
