// Package positions tests the clause that a read at position p returns the state after exactly the writes up to p, from
// a file to its verdict and proof. It holds only tests.
//
// store_test.go simulates a store with lagging replicas. Its short histories are compared with reference_test.go, which
// is written from the definition. Its long ones must pass, and fail once a fault is planted. For a longer run, use:
//
//	go test ./internal/pipeline/positions -positions.n 50000
//
// The benchmark compares the levels on 100,000 operations:
//
//	go test ./internal/pipeline/positions -run NONE -bench Levels -benchtime 5x
package positions
