// Package effects finds out whether a history that passed shows any effect of a write, and which keys each call read and
// changed. It tells writes from reads by the best means at hand: the model's own word, else a step from the initial
// state, or, for an analysis, the name of the operation.
package effects
