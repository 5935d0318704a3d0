// Package servicegen makes random histories of a service whose calls touch several keys, for tests of keys on demand.
//
// Each history draws a few kinds of call, so that a rare combination is not drowned by all the others. Between them,
// the calls write blindly, delete, list the keys, make choices, and touch keys that depend on the state or the result.
// The simulated store may have timeouts, a late replica, hints and faults, so the verdict is not known.
//
// The service is written twice: in shared.go with all keys in one state, and in on_demand.go with spec.Keys. The two
// share no code, so a mistake in one of them, or in how Pinyon runs it, shows up as a disagreement.
package servicegen
