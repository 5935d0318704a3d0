// Package turn keeps a solver within its turn and its budget where it goes through lists that can be as long as the
// history. One pass over such a list is cheap, but a pass for each operation takes minutes, and the solver's own count
// of states does not show that.
package turn
