package containers

// This file has the pattern for a set or a log that lacks an update.

import (
	"pinyon/consistency/anomaly/internal/replayed"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/internal/taxonomy"
)

// Skipped fits a collection whose result is right if one completed update never happened.
func Skipped(r *replayed.Replay) *story.Story {
	e := r.Explorer
	u := r.MissedUpdate()
	if u < 0 {
		return nil
	}
	name := taxonomy.LostElement
	if e.HasValues() && !replayed.NeverSeenAgain(e, u, r.Culprit) {
		name = taxonomy.StaleRead
	}
	return r.Missing(name, []int32{u}, u, "missed that update")
}
