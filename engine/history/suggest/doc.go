// Package suggest finds the word that was probably meant, for messages that end in "did you mean". [Closest] compares
// a misspelled word with the known ones.
package suggest
