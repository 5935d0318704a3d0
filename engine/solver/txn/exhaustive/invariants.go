package exhaustive

// This file asserts what a violation rests on. See package invariant.

import "pinyon/internal/invariant"

// assertRestored checks a search that has found no order. If a commit that was taken back had left a trace, the later
// orders would have been tried on the wrong versions.
func (s *search) assertRestored() {
	if !invariant.Enabled {
		return
	}
	isRestored := len(s.order) == 0 && s.committed == 0
	for c := range s.versions {
		isRestored = isRestored && s.versions[c].writers == 0 && s.starts[c] == anyStart
	}
	invariant.Assert(isRestored, "taking back all commits leads back to the initial state")
}
