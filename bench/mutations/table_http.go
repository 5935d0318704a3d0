package main

// This file has the mutations for the rules of the HTTP client. doc.go explains the columns of a row.

var _ = add([]mutation{
	by("harness/httpadapter", "TestReplies", "A status that the file does not cover is pending.",
		"harness/httpadapter/client.go", `x.rule != nil && x.rule.outcome == "fail"`, `x.reply != nil`),
	by("harness/httpadapter", "TestNothingIsSentTwice", "A request that has been sent has not failed.",
		"harness/httpadapter/client.go", `i == 0 && !sent`, `i == 0 && (!sent || x.reply == nil)`),
	by("harness/httpadapter", "TestSeveralRequests", "An operation is pending once its first request has been sent.",
		"harness/httpadapter/client.go", `c.unsuccessful(x, i == 0, err)`, `c.unsuccessful(x, true, err)`),
	by("harness/httpadapter", "TestADefaultFailureDoesNotUndoAnEarlierRequest", "A default fails only a first request.",
		"harness/httpadapter/client.go", `refused && (i == 0 || !x.rule.inherited)`, `refused`),
	by("harness/httpadapter", "TestRedirects", "A write follows only redirects that promise it had no effect.",
		"harness/httpadapter/client.go", `return isRead`, `return true`),
	by("harness/httpadapter", "TestRedirects", "A redirect never leads to where the request has been.",
		"harness/httpadapter/client.go", `slices.Contains(visited, at) ||`, ``),
	by("harness/httpadapter", "TestRedirects", "A client reaches every node by its own route.",
		"harness/httpadapter/client.go", `dial(ctx, c.routes[n], n.tls)`, `dial(ctx, addressOf(n.url), n.tls)`),
	by("harness/httpadapter", "TestReplies", "An empty body is no absent value.",
		"harness/httpadapter/client.go", `if !isJSON {`, `if !isJSON && body != "" {`),
	by("harness/httpadapter", "TestDefaultRules", "The defaults' conditions come before a request's own rules.",
		"harness/httpadapter/description.go", `rules = append(rules, p.defaults.rules[status[:1]+"xx"]...)`, `_ = rules`),
	by("harness/httpadapter", "TestTrialFindsMistakes", "The trial refuses a result that the model does not allow.",
		"harness/httpadapter/trial.go", `if checked.Kind != pinyon.Violation {`, `if checked != nil {`),
	by("harness/httpadapter", "TestTrialLetsStoresThrough", "The trial waits for a store that lags.",
		"harness/httpadapter/trial.go", `return !writes, found`, `return false, found`),
	by("harness/httpadapter", "TestExample", "The trial leaves the keys of the load unwritten.",
		"harness/httpadapter/adapter.go", `s.written = append(s.written, s.load)`, `s.load = s.written[0]`),
})
