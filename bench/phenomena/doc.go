// Command phenomena counts, in recorded histories, the situations that make the hints of each replication protocol
// hard to use: operations that different replicas answered, EPaxos instances that depend on each other, sequencers and
// durability logs that disagree, changes of view (of leader), sessions that lag behind, and equal carstamps (the
// timestamps of the protocol Gryff).
//
// It parses the files itself and shares no code with the oracles. So it shows whether a history contains what an
// oracle is for, independently of whether the oracle noticed.
//
// Its arguments are history files.
package main
