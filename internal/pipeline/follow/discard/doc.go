// Package discard finds the operations that a growing history no longer needs, so that package follow can check an
// endless history in bounded memory.
//
// The input is a window (the operations still in memory) in which a key has passed, with the linearization that the
// check found for that key. The output is a [Cut]: the operations to remove, and the states from which the key
// continues. The rest of the window then has the same verdict as the whole history, however the history goes on.
// Package follow sees to the order between keys, and to what an oracle says beyond a total order.
//
// # The rules
//
//   - A register is cut before a blind write that hides all earlier writes (register.go, guards.go). This is a
//     "clean cut". Of the reads of one write, only the outermost are kept (inner_reads.go).
//   - Any other object is cut at a point in time, and continues from every state that it can be in by then
//     (enumerate.go).
//   - A register that has had no clean cut for long is cut anyway, and continues from its state in the one known
//     linearization (guess.go). A later pass is still a true pass, but a later violation must be confirmed.
//
// resume.go makes the next check start from the states of a cut. Read discard.go first.
// Package follow has the rest of the design.
//
// # What the rules rest on
//
//   - The horizon is a time such that every operation in flight, or yet to come, was called at that time or later. An
//     operation is settled if it returned before the horizon. It is final if it is settled, or if it was called before
//     the horizon and will stay pending.
//   - A read cannot change the state, and an update can. A blind write succeeds in any state and replaces the value.
//   - A guard of an operation is a completed update that certainly precedes the operation, and so hides older
//     updates from it.
//   - A withheld write is a pending write that no read has seen. The caller keeps it outside the window, and puts it
//     back if the key fails. Leaving out a pending write can make a key fail, but never pass.
//   - An anchor is an operation with hints that stays in the window, so that the hints of later operations are still
//     compared with something. Whatever the hints put before a discarded operation, they also put before the anchor.
package discard
