// Package counters has the patterns for results that are computed from many updates, such as sums. Counters within
// transactions are in package transactions.
package counters
