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
package laws
