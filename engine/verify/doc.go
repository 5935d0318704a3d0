// Package verify checks the evidence behind a verdict again, without using the engine that found the verdict. It
// is what `pinyon verify` runs. The evidence is stored in a proof file ([File]), and [File.Check] accepts it,
// refuses it, or says that it is not checkable.
//
// # Why its answer can be trusted
//
// A level is a predicate on pairs of operations (leveldef.Definition), written down as the documents state it and
// evaluated pair by pair. Nothing here is shared with the engine's clocks, chains, tie rules or splitting by key.
// Only the columns of the history and the user's model are common to both.
//
// # What it verifies
//
//   - A proof file belongs to the history, has a part for every key, and its verdict follows from its parts.
//   - A witness (an order of operations) holds every completed operation exactly once, respects the level's
//     relation between the operations that it holds, and is legal step by step.
//   - Every edge of a cycle follows from the definition, and every operation on it completed.
//   - At a level without a single order, such as causal: the sources of the reads, the order of the writes and the
//     orders of the processes meet the definition, and every step of the proof of a violation follows.
//   - With exact [Positions]: the reads of one position agree, and no session goes back. Of the commit order of a pass
//     below serializability, only that each snapshot has the commits up to its position is verified.
//   - At an isolation level: the level allows the commit order, or allows no order of the transactions named.
//   - With [Starts]: each transaction read the snapshot at its start timestamp, and the level allows it that snapshot.
//
// A violation that only a search found is verified by a walk along the store's log, if hints give the operations their
// positions there ([Log]). If that does not confirm it, the history is decided again: up to 12 operations by trying
// every order, and otherwise by going through it once with all the configurations that are possible. If these become
// too many, or the level has no single order, a long history is not checkable. The text of a reason is not verified.
//
// [FilePart] has the evidence for one key, or for the whole history if File.Split is false.
package verify

// Start reading at check.go, and at file.go for the format. witness.go checks a witness and cycle.go a cycle. weak.go
// starts the levels without a single order, and isolation.go the isolation levels.
//
// Glossary of names in check.go, file.go, witness.go, weak*.go, sights.go and the files beside them, whose own
// comments are brief:
//
//   - An int32 such as x, a, b, r or w is the position of an operation in a history.View. unanswered: pending.
//   - hard order: all the order that a witness must respect. That is the order of the level, and "extra", the order
//     that oracles derive from hints.
//   - source: the write whose value a read returned. The read "saw" that write.
//   - part (FilePart): the verdict and evidence for one key, or for the whole history. Its members are the positions
//     of its operations, in ascending order.
//   - checker: one run of File.Check. It embeds the level's definition (leveldef.Definition), whose method Holds
//     says whether the level puts one operation before another. Its field at maps the ids in the proof to
//     positions.
//   - piece: the operations of one part as a View of their own.
//   - core: a counterexample, that is, a few operations that are a violation by themselves.
//   - refuse, cannot: make a Result that is Refused or NotCheckable. The zero Result is Accepted.
//   - weak: a level without a single order (weakLevel), or one run of its check.
//   - sights: the possible sources of each read. The constant initially stands for the initial value as a source.
//   - arbitration: one order of all writes. The type witness holds the evidence of a pass at a weak level, and its
//     place[x] is the rank of write x in the arbitration, from 1, or 0 if x has none.
//   - line: a topological order. past: the causal past, or the versions that a key has had.

// # Violations that only a search found
//
// The sweep with all possible configurations (sweep.go) knows only the model's steps, pairs of hard order, and how many
// writes each read may miss. For keys on demand, it also has the marks of package ondemand, which the checker uses too.
// So it may fail to confirm a violation, but cannot confirm a false one. sweep_window.go
// chooses the operations that can come next, and sweep_frontier.go drops redundant configurations, without which stale
// reads would make too many. For an analysis or the level eventual, the command only repeats the check.
//
// If hints give positions in a log and some writes are pending, the verifier first walks along that log with a set of
// states for each key (log.go). That needs a level with a single order, in which each read sees the latest state. The
// verifier takes the free positions from the oracle, but checks the order of the operations pair by pair. The walk
// stays simple by allowing more than the history does: it ignores reads without a position, and lets any other write
// without one take effect several times or never. So an empty set proves the violation, at any length. If no set
// becomes empty, or the walk reaches its limit on steps, it proves nothing.
//
// For a model with keys on demand, it next sweeps with a set of states for each of those keys (sweep_keys.go). That too
// allows more than the history does. Below linearizable, a read may see any value that no write which it must follow has
// replaced (sweep_stale.go).
