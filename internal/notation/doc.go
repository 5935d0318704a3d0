// Package notation reads positions as stores write them: 0/16B3748, 1526919030474-0, an integer of 56 digits or an
// RFC 3339 time. Oracles use it for their hints, and the analysis stream for its offsets.
//
// Every such position is a sequence of numbers, of which the first is the most significant. A [Notation] says how
// they are written, in a pattern such as hex/hex. It turns a position into a key: a string of bytes that compares as
// the position does, and that is equal for two spellings of one position. [Ranks] replaces keys by integers, for the
// code that sorts integers. A rank says nothing about the distance between two positions.
//
// Read notation.go first, which has the patterns.
package notation
