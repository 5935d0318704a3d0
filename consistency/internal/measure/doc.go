// Package measure says more about a history than one verdict: which levels hold (ladder.go), how stale the reads were
// (lags.go, staleness.go), how many anomalies its transactions have (census.go), and what became of its pending writes
// (placements.go). Package consistency offers these functions to users, and describes them.
package measure
