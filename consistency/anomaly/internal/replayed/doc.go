// Package replayed runs a core through the model without its culprit, and asks in which state the culprit's result
// would have been right.
//
// It has the [Replay], the patterns that need nothing more, and those for locks. Packages registers, containers and
// counters have further patterns on a Replay.
package replayed
