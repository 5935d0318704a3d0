// Package httpadapter is the adapter for stores that speak HTTP. It knows no store by itself: the key "http" of a
// cluster file says which request performs each operation, and what each reply means. docs/reference/http-clients.md
// describes that key.
//
// [Store] returns the adapter. The pinyon command carries it, and starts it as a second process of itself. From then on
// it is an adapter like any other (see package adapter), which attaches to the nodes of a cluster file or to a running
// store. It gets the file's text in adapter.Config.File.
//
// # How it works
//
// An operation has one or more steps. A step makes a request from templates and jq expressions, sends it once, and
// looks for a rule that matches the reply. The rule ends the operation, or passes a value on to the next step.
// Whatever no rule covers is pending.
//
// The harness makes the operations of a built-in workload. Those of a custom workload come from the file's recipes
// (recipes.go), by way of the protocol's call "generate" (generate.go).
//
// A namespace is a prefix that all keys get. The load has one, and each attempt of the trial has another, so that the
// load starts with unwritten keys. The trial performs each operation in sequence before the load, so that a mistake
// in the file is reported as such, and not as a violation.
//
// [RaceStore] is the same client for pinyon race. It reads the file without a workload (race_file.go), and gives each
// round a namespace (race.go).
package httpadapter

// Start with adapter.go, and then read client.go.
