// Package follow checks a history while it is being written. It serves pinyon check --follow, and the test harness
// when that checks a run online. It is not public: use package pinyon.
//
// The package has no checker of its own. It gives lines of the history to package pipeline, which checks them like any
// finished history, and it decides what such a verdict means for a history that goes on.
//
// # How it works
//
// [File] (follow.go, the file to read first) chooses one of two methods. Linearizability and bounds on staleness, in
// Pinyon's native format, are checked by a stream in bounded memory. Anything else is kept whole and checked again
// from its first line (whole.go).
//
// A stream (stream.go) reads lines (tail.go) into its window (window.go), and repeats this round (round.go):
//
//  1. Parse the window, and take note of the new lines (admit.go, progress.go).
//  2. Check the window (check.go).
//  3. For each key that passed, ask package discard which operations no later one can depend on, and remove their
//     lines (prune.go, undo.go). The stream remembers how each key continues (keys.go).
//  4. For each key that did not pass, bring back the lines that were removed last, and check again. If the key still
//     fails, decide whether later lines could explain that (verdict.go), and if not, report it (confirm.go).
//     If the key might pass under another reading of the results, give it up instead (other_readings.go).
//
// finish.go ends the check. totals.go and warnings.go make the result of the last window speak for the whole history.
// reading.go, queue.go, spanning.go, attempts.go, requests.go and guess.go see to it that a window is interpreted as
// the whole history would be.
//
// # Windows and cuts
//
// The window is the lines that are still in memory and get checked. To cut a key is to discard a prefix of its
// operations. A cut relies on the horizon: a time such that every operation not read yet was called at that time or
// later. A cut is "guessed" if the state from which the key continues is only one of several possibilities.
//
// An operation is in flight if its call has been read but no completion. It is pending if its outcome is unknown,
// because it is in flight or timed out. A pending operation may take effect at any later time, or never. With
// --pending-expires it is assumed to do so within a given time, after which it has expired.
//
// A violation is provisional, or "possible", while later lines could still explain it.
//
// Times are nanoseconds on the history's own clock, including Header.TimeOrigin, unless their type is time.Time.
//
// # Why a window has the verdict of the whole
//
// A register's pending writes that nobody has seen are withheld from the window, since leaving them out can only make a
// key fail. A key that does not pass gets them back, with the lines that were dropped last, and is checked again.
// Operations are discarded only if the model reads each operation without regard to the others
// (spec.Subject.Separable). Rules that compare operations however far apart they are, such as that ids differ, are kept
// by recurring.go. order.go checks that the order across keys fits the discarded operations, and gaps.go that the log
// has room for the pending writes. An assumption that a line will not come late only permits a cut: if the line comes,
// the cut is taken back, or there is no pass (admit.go).
//
// A window must be decoded as the whole history would be, so the model is also shown one sample of each shape of
// operation (reading.go). TestWindowEqualsWhole compares the verdict of the window with that of the whole.
package follow
