// Package proofs has the patterns that follow the engine's own evidence, such as a cycle of hard order or the finding
// of an analysis.
package proofs
