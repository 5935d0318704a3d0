package httpadapter

// This file lists the keys under "http", for the parser and for the manual.

import "pinyon/internal/yamlkey"

// settingKeys are the keys under "http" that are no operations of the workload.
var settingKeys = yamlkey.List{
	{
		Name: "defaults",
		Doc: "`headers`, `query` and `responses` for all requests. A request's own `headers` and `query` " +
			"replace entries of the same name. `pinyon race` also takes [`cookies`](races.md#the-file).",
	},
	{Name: "workload", Doc: "How the clients choose [operations of your own](#operations-of-your-own), and their inputs."},
	{Name: "secrets", Doc: "The names of [environment variables with credentials](#credentials-and-tls)."},
	{Name: "options", Doc: "[Choices for `--option`](#options)."},
	{
		Name: "setup",
		Doc: "A request, or a list of them, that prepares `$prefix`, as by creating a table of that name. It " +
			"runs for the trial's prefixes too, so work that is needed only once belongs in the file's `bootstrap`.",
	},
	{
		Name: "cleanup",
		Doc: "A request, or a list of them, that removes the data from [a running " +
			"store](#a-store-that-is-already-running).",
	},
	{
		Name: "trial",
		Doc: "How long the [trial](#the-trial-before-the-load) waits for a write to become visible, by default " +
			"`10s`. `false` skips the trial.",
	},
	{
		Name: "state",
		Doc: "A request for a node's position and digest, by which Pinyon [compares the " +
			"replicas](replica-checks.md).",
	},
}

// requestKeys are the keys of one request.
var requestKeys = yamlkey.List{
	{Name: "request", Doc: "The method, and a template for the path, which may have a query."},
	{Name: "query", Doc: "Templates for query parameters, such as `{consistent: true}`."},
	{Name: "headers", Doc: "Templates for headers, such as `{If-Match: '{previous}'}`."},
	{Name: "json", Doc: "An expression whose value is sent as `application/json`."},
	{Name: "form", Doc: "An expression whose object is sent as a form. A list repeats its name, `null` is left out, and `{a: {b: 1}}` gives `a[b]=1`."},
	{Name: "body", Doc: "An expression whose value is sent as `text/plain`. A string is sent without quotes."},
	{Name: "responses", Doc: "The [rules](#responses) that say what each reply means."},
	{Name: "as", Doc: "For [`pinyon race`](races.md#the-file): the name under which `setup` keeps the reply."},
	{Name: "once", Doc: "For `pinyon race`: `true` makes a login or a logout once for the whole search."},
	{Name: "read", Doc: "For `pinyon race`: whether the request changes no data. By default, only `GET` and `HEAD` are reads."},
	{Name: "guard", Doc: "For `pinyon race`: `false` sends the request without [the checks](races.md#what-protects-other-data) that protect other data."},
}

// ruleKeys are the keys of a rule under "responses".
var ruleKeys = yamlkey.List{
	{Name: "out", Doc: "An expression for the operation's result."},
	{Name: "hints", Doc: "An expression for each hint. A hint that is `null` is left out."},
	{Name: "when", Doc: "An expression that says whether the rule matches. Without it, the rule always matches."},
	{Name: "outcome", Doc: "`ok` (the default), `fail`, `pending` or [`redirect`](#redirects)."},
	{Name: "next", Doc: "An expression whose value goes to [the next request](#several-requests-for-one-operation)."},
}

// recipeKeys are the keys of an operation under "workload".
var recipeKeys = yamlkey.List{
	{
		Name: "in",
		Doc: "An expression for the input. The default is `$value` if a request uses `$in` and the operation is " +
			"no read. Otherwise there is no input.",
	},
	{
		Name: "remember",
		Doc: "An expression for the client's new memory, after the operation has had the outcome `ok`. After " +
			"any other outcome, the memory stays as it was.",
	},
	{Name: "when", Doc: "An expression that says whether the client can make the operation now. It needs `else`."},
	{Name: "else", Doc: "The operation to make instead, on the same key, if `when` is `false` or `null`."},
	{Name: "weight", Doc: "The operation's share of the default `--mix`, by default 1."},
}
