package main

// These rules say how the attempts of a request become one operation.
var _ = add([]mutation{
	by("internal/pipeline", "TestRetries", "A failed attempt does not start its request.",
		"internal/pipeline/internal/retries/retries.go", `{ return j.Outcome(i) != history.Fail }`, `{ return true }`),
	by("internal/pipeline", "TestRetriesAgainstAStoreThatDeduplicates", "The first answer ends a request.",
		"internal/pipeline/internal/retries/retries.go", `j.end(i) < j.end(r.answer)`, `j.end(i) > j.end(r.answer)`),
	by("internal/pipeline", "TestRetries", "A retried request does not expire with its first attempt.",
		"internal/pipeline/internal/retries/retries.go",
		"may be applied.\n\t\t\top.Error = history.StillInFlight", "may be applied."),
	by("internal/pipeline", "TestRetries", "A session goes on after a retry is answered.",
		"internal/pipeline/internal/retries/sessions.go", `continues[after] = before`, `_ = before`),
	by("internal/pipeline", "TestRetries", "A request with two results never passes.",
		"internal/pipeline/check.go", `return input.disputedResult`, `return nil`),
	by("internal/pipeline", "TestRetries", "An attempt is no duplicate of a later one.",
		"internal/pipeline/internal/retries/retries.go", ` && j.call(r.attempts[at])-j.skew <= j.end(i)`, ``),
	by("internal/pipeline/follow", "TestRequestKeepsAnAttemptWhoseResultIsHidden", "A hidden attempt keeps its id.",
		"internal/pipeline/read_truncated.go", `h.SetRequest(i, request)`, `_ = request`),
	by("internal/pipeline/follow", "TestRequestsAgreeWithTheFinishedHistory", "A stream keeps all requests.",
		"internal/pipeline/follow/requests.go", `if !w.HasRequests() {`, `if true {`),
})
