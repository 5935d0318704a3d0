package pipeline

// This file recommends keys on demand to the user of a model program with shared keys.

import (
	"pinyon/consistency/report"
	"pinyon/engine/spec"
	"pinyon/internal/remark"
)

// slowWork is the counted work of a check that takes about two seconds.
const slowWork = 20_000_000

// recommendKeysOnDemand adds a notice to a verdict with shared keys that is unknown, or took much work.
func recommendKeysOnDemand(rep *report.Input) {
	if rep.Subject == nil || rep.Subject.Traits.SharedStateWork == nil {
		return
	}
	if rep.Verdict.Kind == spec.Unknown || rep.Verdict.Work+rep.Subject.Traits.SharedStateWork() > slowWork {
		remark.SharedKeysSlow.Note(rep.Verdict, `with "keys": "shared", each step copies the whole state, and `+
			`unrelated calls are tried in every order. If most calls touch only a few keys, "keys": "on-demand" is `+
			"much faster (docs/guides/modeling-a-service.md)")
	}
}
