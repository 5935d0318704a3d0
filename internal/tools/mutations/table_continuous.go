package main

// This file has the mutations for the rules of continuous test runs, which delete the oldest segments of their
// history. What remains must not be reported as a violation because of operations that were deleted, and must not
// count as a pass of the whole run. The cut is the point before which segments were deleted. doc.go explains the
// columns of a row.

func init() {
	const segments, dropped = "internal/pipeline/segments", "internal/pipeline/read_truncated.go"
	add([]mutation{
		by(segments, "TestEveryCut", "Endless: an operation in flight at the cut may have come before it.", dropped, `pendingUntil := until + skew`, `pendingUntil := -skew - 1`),
		by(segments, "TestEveryCut", "Endless: a pending write outlasts its segment.", segments+"/write.go", `h.Outcome(i) != history.Info || w.IsRead(h.F(i))`, `true`),
		by(segments, "TestExpiredWriteMayBeMissed", "Endless: a stale read may see a dropped version.", dropped, `bound == nil || isLaterWrite(i)`, `true`),
		by("cmd", "TestScripts/endless", "Endless: a violation outlasts its segment.", "consistency/report/failures.go", `r.Violation != ""`, `false`),
		by("cmd/internal/check", "TestMetricsStayOnLoopback", "Endless: metrics are served on loopback.", "cmd/internal/check/follow.go", `cmp.Or(host, "127.0.0.1")`, `cmp.Or(host)`),
	})
}
