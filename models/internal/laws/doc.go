// Package laws has only tests. They check the laws: rules that every model and analysis must obey, such as "a history
// of a correct store passes", "a history with a planted bug fails" and "the command and the library give the same
// verdict".
//
// The histories come from package internal/testkit/simulated, which has a small correct store for each model. Its calls
// fail and time out at random, and it can be made to misbehave. Each law runs on seeded histories of every such store.
// A test fails if the registry of package models has an entry without a store, so a new model gets all laws.
//
// Read laws_test.go first. The laws about the command's flags are in package cmd. For a longer run, raise the number of
// histories:
//
//	go test ./models/internal/laws -timeout 0 -laws.n 100000
//
// # The laws
//
//   - A correct store gets no violation at any level, and a planted fault is found.
//   - A failed or pending operation that nobody saw causes no violation. A failed one hides none. Failures that the
//     model takes for observations are exempt.
//   - The command, CheckFile, Check and Record give one verdict, except that Record calls a pass vacuous if no write
//     took effect.
//   - --follow stops only for what the whole file confirms.
//   - Renaming a model changes only its name.
//   - Flags that only choose how to work, such as --workers, change no verdict.
//   - The sentences of an explanation are true of the recording.
//   - A counterexample is a violation by itself, and has every operation that is drawn. It omits none that would
//     explain it, unless it would be too large or comes from an analysis.
//   - At every level, a read that an explanation blames is one that the level forbids.
//
// Every built-in oracle has a simulated store too, with timeouts, idle writes, deletes and deposed leaders
// (internal/pipeline/oracle_laws_test.go). The correct store is never blamed, the spelling of operations changes no
// verdict, and a prefix of a pass is no violation. Once the design is stated, a stale read that the hints show is a
// violation.
package laws
