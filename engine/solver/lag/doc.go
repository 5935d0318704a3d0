// Package lag measures how far the reads of one key were behind its writes, and decides whether
// they can all have been within a bound. Package consistency uses it for the level max-staleness
// and for the table of --staleness.
//
// # The problem
//
// A read misses a write that returned before the read was called, and that comes after the version
// which the read saw. The lag of the read ([history.Lag]) has two figures: the number of these
// writes, and the time since the first of them returned. For example, puts of 1, 2 and 3 run one
// after another and return at 10, 20 and 30 ms, and a get that is called at 45 ms returns 1. It
// lags by 2 versions and by 25 ms.
//
// Which writes come after a version depends on the order of the writes, which values, times and
// hints fix only in part. So there are two sides:
//
//   - [Key.Reads] has the lag of each read in the order that suits that read best. These are lower
//     bounds, so no read is called staler than it was.
//   - [Key.Least] finds one order for all reads. Its greatest lag is an upper bound.
//
// Both take O(n log n) for n operations, if few writes are in flight at once.
//
// Start with lag.go, which has the type Key and the lower bounds. decide.go has the entry points
// for the upper bound, which takes three steps: sources.go finds the source of each read,
// arrange.go orders the writes, and guess.go improves that order where values repeat.
package lag
