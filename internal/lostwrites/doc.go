// Package lostwrites counts the acknowledged writes that the final reads of a history lack. Most levels let a read be old,
// so a store can lose commits and still keep its level.
//
// A [Key] lists the writes to one register, collection or sum, and tests them against the state that a read returned.
// The test harness fills Keys from its workload, and reads the store until the writes show. [Count] fills them from
// what a model tells the engine, and finds the final reads in a finished history.
//
// Every doubt is settled in favor of the store, so a count is a lower bound. For example, a write that a later one
// overwrote is never missing, and a pending addition may stand in for an acknowledged one.
package lostwrites
