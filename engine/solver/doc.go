// Package solver has no code. Its subpackages are the algorithms that decide one kind of object, or
// one family of levels, faster than the general search of package engine can.
//
// The general search tries orders of the operations one by one, and needs nothing from a model but
// its step function. It takes exponential time when many operations overlap or are pending (their
// outcome is unknown, as after a timeout). Each package here uses more knowledge to avoid that:
//
//   - paths has the fast paths. Each decides one kind of object, such as a register or a queue, in
//     polynomial time, or says that it cannot tell.
//   - walk decides a history whose hints sort the completed operations, by fitting the pending writes
//     into that order. It works with any model.
//   - revisions decides stores that number their writes, such as etcd. The numbers in later results
//     show which pending writes took effect.
//   - sums decides counters and bank accounts, where a read is the sum of some of the additions.
//   - fifo decides queues whose elements repeat, by building the sequences of the enqueues and of the
//     dequeues in step.
//   - txn decides the isolation levels of transactions, and txn/exhaustive does so for very small
//     histories by trying every commit order.
//   - lag measures how stale the reads of one key were, and decides the level max-staleness.
//   - views decides the levels that have no single order of all operations: PRAM, the causal levels
//     and the session guarantees.
//   - converge decides the level eventual, by comparing the last reads of a key.
//   - jit decides a history of any model by just-in-time linearization, if its writes follow real time.
//     It serves where reads may be late, as behind read replicas, and where pending writes expire.
//   - guided needs no description of the model. It guesses a linearization from the values in
//     inputs and outputs, so it can prove only a pass.
//
// The tables of strategies in packages engine and consistency say when each solver runs. The loop
// that runs them (package plan) checks the order that comes with a pass, so a solver may guess that
// order. A violation, in contrast, must be proved. Each solver's package comment names the file to
// read first.
package solver
