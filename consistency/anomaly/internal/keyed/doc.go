// Package keyed cuts out the part of a history that bears on a violation, for a model with keys on demand.
//
// A [Timeline] notes which keys each call of the longest legal order read and changed. From the keys of the call
// that cannot come next, it chooses a [Part]: a few keys, each for a span of the timeline, with the calls that
// touch them there. A Part is a model of its own, whose states have only those keys. Any other key that one of its
// calls reads has the value that it had at that call's place in the timeline.
//
// So a Part is no counterexample, and proves nothing. It serves to test causes, at a cost that does not depend on the
// size of the service.
//
// Start with timeline.go. suspects.go finds the keys that went wrong, part.go adds what can tell their possible causes
// apart, and machine.go steps a Part. excerpt.go lists the calls to show, and failed.go the failed ones.
package keyed
