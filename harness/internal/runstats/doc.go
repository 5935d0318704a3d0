// Package runstats computes the statistics of a run (report.Statistics) from the operations of its clients, its faults
// and the errors in its logs. docs/guides/reading-a-run-report.md defines the measures for users. None of them affects
// a verdict.
//
// A Collector (collector.go) takes each operation when it returns, and keeps no list of them. It has a histogram of
// latencies for each name of an operation (histogram.go), a count for each group of similar messages (messages.go),
// and a timeline with one byte for each node and each 10 ms, which says what the node served in that time and what it
// did not (timeline.go). Outages are derived from the timeline on demand, and are then charged to faults (impact.go).
// The collector also keeps the periods in which each node led (leaders.go).
//
// Memory is bounded, apart from the timeline, which Options.Keep bounds. Times of type int64 are nanoseconds since
// the start of the run.
package runstats
