// Command latewrites measures how long after its call a write that timed out took effect. It reads runs of the workload
// register, with unique values, whose hints are positions in one log.
//
//	go run ./bench/latewrites -hint revision runs/etcd/*seed*
//
// A pending write has no hint, but the first operation that saw its value has one. So the write is in the log no later
// than that position, and after the last operation that found or left another value in its key. etcd's hint
// mod_revision gives the position exactly. The write took effect after the call of every operation that is before it in
// the log, and before the return of every operation that is after it. That gives a lower and an upper bound.
//
// A write whose value nobody saw cannot be timed in this way. So the command also checks each run under several values
// of --pending-expires, with its oracle, and counts the verdicts.
package main
