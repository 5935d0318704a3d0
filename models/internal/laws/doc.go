// Package laws has only tests: the rules that every model and analysis obeys. Each
// runs on seeded histories of every store of package simulated, and a test fails for
// an entry of the registry that has no store. The laws of the command are in
// cmd/laws_test.go.
//
//	go test ./models/internal/laws -timeout 0 -laws.n 100000
package laws
