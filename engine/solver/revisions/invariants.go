package revisions

// This file asserts what a violation rests on. See package invariant.

import (
	"slices"

	"pinyon/internal/algo"
	"pinyon/internal/invariant"
)

// assertObservationsAreDisjoint checks the observations of a key once they are merged. The rules and the search look
// them up by binary search, and take each for the only state of the key at its revisions.
func (k *key) assertObservationsAreDisjoint() {
	if !invariant.Enabled {
		return
	}
	invariant.Assert(!k.changesWithinRevision || len(k.observations) == 0,
		"a key that can change within a revision has no observations")
	for i := 1; i < len(k.observations); i++ {
		earlier, later := &k.observations[i-1], &k.observations[i]
		invariant.Assert(earlier.from < later.from && earlier.to < later.from, "observations are ascending and disjoint")
	}
}

// assertInDeadEnd checks a dead end that is about to be stored. The search has failed only from the current state, so
// a set that lacks this state was carried back wrongly, or the key states were not restored.
func (s *search) assertInDeadEnd(end *deadEnd) {
	if !invariant.Enabled {
		return
	}
	for _, cond := range end.conditions {
		invariant.Assert(cond.holds(&s.keyStates[cond.key]), "a dead end includes the state in which it was found")
	}
}

// assertClassesAreCounted checks the counters of the classes, by which moves are taken to be used up.
func (s *search) assertClassesAreCounted() {
	if !invariant.Enabled || len(s.used) > invariant.FewOps {
		return
	}
	for _, class := range s.classes {
		used := algo.Count(class.ops, func(x int32) bool { return s.used[x] })
		invariant.Assert(s.keyStates[class.counterKey][version] == int64(used),
			"the counter of a class is the number of its placed operations")
	}
}

// assertExhausted checks that the dead end of the root proves a violation.
func (s *search) assertExhausted(end *deadEnd) {
	if !invariant.Enabled {
		return
	}
	invariant.Assert(s.gaveUp == "" && !(end.modelDependent && s.truncated), "the search has left no move out")
	isRestored := len(s.linearization) == 0 && !slices.Contains(s.used, true) && s.frontier.Left == len(s.completed)
	for k := range s.store.keys {
		isRestored = isRestored && s.keyStates[k] == s.store.keys[k].initial
	}
	invariant.Assert(isRestored, "undoing all moves leads back to the initial state")
}
