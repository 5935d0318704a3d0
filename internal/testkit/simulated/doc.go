// Package simulated has a small simulated store for every model and analysis of package models. Tests
// use the stores to make histories whose verdict is known: a correct store must never be reported for a
// violation. Each store is written from the model's documentation, and shares no code with the model.
// Concurrent clients call the store. Some calls fail, and some time out and take effect at once, later
// or never.
//
// The laws, tests that every model must pass (package models/internal/laws), run on the histories of these stores,
// and fail for a model that has no store.
//
// # How a store is written
//
// A store is a state of some type S, which starts empty, and a chooser: a function that draws the next call of a client
// at random. newStore turns a chooser into a [Store], and newKeyedStore does so with a separate state for each key.
// A Store also has a violation: a few operations that no correct store allows after any history.
//
// Read store.go first, then call.go and run.go, which is the simulation. history.go holds and formats the
// result. Each of the other files lists the stores of one family of models.
package simulated
