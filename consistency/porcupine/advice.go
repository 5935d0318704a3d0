package porcupine

// This file adapts Pinyon's advice to this package, whose users have neither the command's flags nor spec.Model.

import (
	"regexp"

	"pinyon/internal/lazyregexp"
)

// ownTerms lists the phrases that such a user cannot act on, each with what takes its place.
var ownTerms = []struct {
	pattern     func() *regexp.Regexp
	replacement string
}{
	{lazyregexp.New(`set the model's ReadOnly .*?\.md\)(; and )?`), ""},
	{lazyregexp.New(`record it as hints to shorten the search \(.*?\)`),
		"give it to Model.Order to shorten the search"},
	{lazyregexp.New(`use the built-in model, or in Go set Like and Items, (to get a fast path) \(.*?\)`),
		"set Model.Like and Model.Items $1"},
	{lazyregexp.New(`check with --pending-expires (\S+)`),
		"set Model.PendingExpires to $1, taking the unit of the history's times for a nanosecond"},
	{lazyregexp.New(`--pending-expires\b`), "Model.PendingExpires"},
	{lazyregexp.New(`--allow\b`), "Model.Allow"},
	{lazyregexp.New(`use --oracle none`), "check without Model.Order"},
	{lazyregexp.New(`With --oracle none`), "Without Model.Order"},
	{lazyregexp.New(` \(--explain says why\)`), ""},
	{lazyregexp.New(`Such a call has no result: .* any result\.`),
		"Check that Step accepts the output that stands for a timeout."},
}

// inOwnTerms rewrites a notice or a piece of advice by ownTerms.
func inOwnTerms(text string) string {
	for _, term := range ownTerms {
		text = term.pattern().ReplaceAllString(text, term.replacement)
	}
	return text
}
