package engine

// This file tells the author of a custom model how to speed up a check that ran out of budget. Run puts the advice
// into the unknown verdict.

import (
	"fmt"
	"slices"
	"strconv"

	"pinyon/engine/solver/jit"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
)

// advice returns the most promising remedies that the user has not applied yet. It returns "" if there is none, or if
// the model is not opaque, that is, not a custom model that offers little besides its step function.
func (j *job) advice() string {
	like, _ := spec.Claim(j.Machine) // the plain object that the model says it is like, or ""
	const recordHints = "if the store reports an order, such as revisions, record it as hints to shorten the search " +
		"(docs/guides/writing-an-oracle.md)"
	const markReads = "set the model's ReadOnly (in a program, reads), so that the search need not try every order " +
		"of the reads (docs/reference/models.md)"
	lacksHints := !slices.ContainsFunc(j.Rules.Hard, isHint) && len(j.Rules.Soft) == 0
	switch {
	case j.hasKeysOnDemand() && j.Rules.View.Read == nil:
		return markReads + "; besides, " + j.adviceOnKeys()
	case j.hasKeysOnDemand():
		return j.adviceOnKeys()
	case !spec.Opaque(j.Machine):
		return ""
	case j.learned.resembles != "" && like == "": // the guided search has noticed that the model acts like a queue, say
		return fmt.Sprintf("the model acts like a %s; if it is one, use the built-in model, or in Go set Like and "+
			"Items, to get a fast path (docs/reference/models.md)", j.learned.resembles)
	case j.Rules.View.Read == nil && lacksHints:
		return markReads + "; and " + recordHints
	case j.Rules.View.Read == nil:
		return markReads
	case lacksHints:
		return recordHints
	}
	return ""
}

// learnBusyKeys notes the keys that have made s slow, unless other keys have made another search slower.
func (j *job) learnBusyKeys(s *jit.Product) {
	const maxNamed, maxLength = 3, 60
	keys, weight := s.BusiestKeys()
	if weight <= j.learned.busyWeight {
		return
	}
	j.learned.busyWeight = weight
	names := phrase.And(phrase.Each(keys[:min(len(keys), maxNamed)], func(key string) string {
		return strconv.Quote(phrase.Clip(key, maxLength))
	}))
	switch {
	case len(keys) == 1:
		j.learned.busyKeys = "the key " + names
	case len(keys) <= maxNamed:
		j.learned.busyKeys = "the keys " + names
	default:
		j.learned.busyKeys = fmt.Sprintf("the same %s keys, chiefly %s", phrase.Number(len(keys)), names)
	}
}

// adviceOnKeys is advice for a model with keys on demand.
func (j *job) adviceOnKeys() string {
	advice := "too many calls may depend on the same keys"
	if j.learned.busyKeys != "" {
		advice = "too many calls depend on " + j.learned.busyKeys
	}
	advice += "; use fewer clients, more or smaller keys, or fewer listings (docs/guides/modeling-a-service.md)"
	if j.mayAssumeLimits() && !j.hasExpiry() {
		advice += ". Each write that timed out also keeps its keys in doubt; if you know how late one can take effect, " +
			"state that with --pending-expires (docs/guides/handling-timeouts.md)"
	}
	return advice
}
