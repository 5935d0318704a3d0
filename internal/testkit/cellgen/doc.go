// Package cellgen makes small random histories of transactions, banks and counters, on which tests compare
// the solvers with a search that tries every order. A cell is one key of such a store. Up to half of the
// operations are pending, and values may repeat.
//
// A history comes from executing its operations one by one. In half of the histories some reads are then
// disturbed, and in half the order of execution need not obey real time. So both verdicts are frequent, and
// the generator does not know which one is right.
package cellgen
