// Package hints holds what a history says about the oracles that fit the names of its hints ([OracleGuess]). Package
// reconsider collects that evidence, and package follow adds it up over the windows of a growing history.
package hints
