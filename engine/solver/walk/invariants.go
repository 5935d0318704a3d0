package walk

// This file asserts what a violation rests on. See package invariant.

import (
	"slices"

	"pinyon/internal/invariant"
)

// assertReleasesAreNotLate checks that hard order keeps each operation out of the stages before its release, since no
// search tries it there.
func (l *layout) assertReleasesAreNotLate(completed []int32) {
	if !invariant.Enabled || l.view.N > invariant.FewOps {
		return
	}
	for op, stage := range l.release {
		holdsBack := func(other int32) bool {
			return l.precedes(other, int32(op)) && (other == l.backbone[stage-1] || l.release[other] >= stage)
		}
		invariant.Assert(stage == 0 || slices.ContainsFunc(completed, holdsBack),
			"an operation is released as soon as hard order allows")
	}
}

// assertCanDoAllOf checks that a node which is kept makes up for one that is dropped.
func (s *search) assertCanDoAllOf(kept, dropped *node) {
	if !invariant.Enabled || s.view.N > invariant.FewOps {
		return
	}
	isAlike := kept.stage == dropped.stage && kept.state == dropped.state && slices.Equal(kept.waiting, dropped.waiting)
	invariant.Assert(isAlike, "a node is dropped only for one with the same stage, state and waiting operations")
	invariant.Assert(!s.gapsBind || kept.spent() <= dropped.spent(),
		"a node is dropped only for one that has as much of the log left")
	spare := map[int32]int{} // by class: how many more pending writes the dropped node has used
	for _, op := range s.usedLists.ops(dropped.used) {
		spare[s.classOf[op]]++
	}
	for _, op := range s.usedLists.ops(kept.used) {
		spare[s.classOf[op]]--
		invariant.Assert(spare[s.classOf[op]] >= 0, "a node is dropped only for one that has all its pending writes left")
	}
}

// assertChainIsOrdered checks that the sweep takes no order for granted that a linearization could avoid.
func (s *sweep) assertChainIsOrdered() {
	if !invariant.Enabled || s.view.N > invariant.FewOps {
		return
	}
	lastWrite := -1
	for i, v := range s.chain {
		invariant.Assert(lastWrite < 0 || s.isBefore(s.chain[lastWrite], v),
			"the chain has each visit after a write that precedes it")
		if !v.writes() {
			continue
		}
		for _, read := range s.chain[lastWrite+1 : i] {
			invariant.Assert(s.isBefore(read, v), "the chain has each read before a write that follows it")
		}
		lastWrite = i
	}
}
