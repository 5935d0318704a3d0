// Package faults reads the faults from the notes of a history, and relates an anomaly to them.
//
// [Read] lists the faults. The other functions take the operations of an anomaly as a list of [Call], and say which
// faults, maintenance actions and moves of clients came with them. None claims that a fault was the cause.
package faults
