// Package sums decides histories of numbers that are added to and read: counters, and bank accounts with
// transfers. The general search of package engine would try every order of the concurrent additions. But additions
// commute and are always legal, so all that matters is which of them come before each read.
//
// For example, let a counter start at 0, and let add(1), add(2), add(4) and a read of 5 be concurrent. The read
// needs exactly add(1) and add(4) before it, in either order. Finding such a set is the subset-sum problem, so the
// worst case is exponential.
//
// # How it works
//
// A cell is one number, such as one account. An addition is an operation that adds amounts, which may be negative, to
// cells; a transfer adds to two. An anchor is an operation that reads a number, or resets it by overwriting it.
//
// A linearization is a sequence of anchors, each preceded by a set of additions that leads to what the anchor
// read. search.go orders the anchors, and subsets.go finds the sets. If that search stalls, cell_bounds.go and
// window.go may refute the history, that is, prove that it has no linearization, and detour.go may find a way on.
// Read decide.go first, which calls them, and then problem.go.
//
// All files rely on three facts:
//
//   - A pending operation reads nothing and precedes nothing, so if it never happened, it may as well have come
//     last. It is placed only if a read needs its amount.
//   - If the initial numbers are unknown and every anchor reads all cells, the first anchor says what the numbers
//     are, whichever additions precede it.
//   - Ignoring what an operation read only allows more orders. So if a few reads are impossible while all others
//     are ignored, the history is a violation.
package sums
