// Package faultkind defines each kind of fault once: its name, the fields that its steps take, what it needs, how it is
// worded, its profile and its place in the swarm. The definitions are in table.go, and definition.go says what each
// part of one means. How a fault is applied and verified is the job of harness/internal/nemesis.
//
// The package imports nothing from Pinyon, because both the checker, which explains a violation with the faults around
// it, and the test harness read the table.
package faultkind
