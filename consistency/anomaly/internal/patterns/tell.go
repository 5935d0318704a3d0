package patterns

// This file runs the table, stage by stage.

import (
	"cmp"
	"sync"

	"pinyon/consistency/anomaly/internal/causes"
	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/replayed"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/transactions"
	"pinyon/engine/spec"
)

// Tell returns the story of a violation. The story's own Explorer has the core that goes with it.
func Tell(e *cores.Explorer) *story.Story {
	if s := sorted.try(e, nil); s != nil {
		return s
	}
	unreduced := e.Fork()
	return whole.try(unreduced, firstStory(e))
}

// firstStory tries the stages between the first and the last.
func firstStory(e *cores.Explorer) *story.Story {
	if s := promised.try(e, nil); s != nil {
		return s
	}
	// The other patterns would take all keys of a service for one object, and their cores would have all of its updates.
	if isStuckInService(e) {
		return causes.StoryOfKeys(e)
	}
	if s := costly.try(e, nil); s != nil {
		return s
	}
	if e.CanAffordACore() {
		s := search(e)
		story.AddSupport(s)
		if !e.Case.OverLimit() || s.Facts != nil {
			return s
		}
	}
	e.Case.Worked = e.Case.MaxWork // the search for weaker levels would be as costly
	return causes.WithoutPatterns(e)
}

// search tries the stages that check cores, and does the work between them.
func search(e *cores.Explorer) (s *story.Story) {
	defer func() {
		// A model may fail in a state that only a part of the history leads to.
		if r := recover(); r != nil {
			if _, ok := r.(*spec.StepError); !ok {
				panic(r)
			}
			s = story.Unnamed(e)
		}
	}()
	if s := proved.try(e, nil); s != nil {
		return s
	}
	if e.IsUnexamined {
		return story.Unnamed(e)
	}
	if s := transactional.try(e, nil); s != nil {
		return s
	}
	if transactions.LeavesToOtherPatterns(e) {
		e.Scope = e.WithoutTransactions()
	}
	if s := shortcut.try(e, nil); s != nil {
		s.Explorer.SupportOracles()
		return s
	}
	e.Reduce()
	s = reduced.try(e, nil)
	if s == nil && hasNoTimeFor(e) {
		return story.Unnamed(e)
	}
	s = stepped.try(e, s)
	switch {
	case s == nil:
		s = story.Unnamed(e)
	case s.Facts != nil: // they are about the whole history, and not about the core
		return s
	}
	s = final.try(s.Explorer, s)
	completeCore(s)
	return s
}

// try returns the story that the patterns of this stage arrive at, or nil. s is the story so far, or nil. Each pattern
// gets a fork of e, so one that does not fit leaves the core as it was.
func (st stage) try(e *cores.Explorer, s *story.Story) *story.Story {
	replay := sync.OnceValue(func() *replayed.Replay { return replayed.OfCulprit(e) })
	for _, p := range table {
		switch {
		case p.stage != st, s != nil && p.revise == nil:
		case s == nil && st == reduced && hasNoTimeFor(e):
			return nil
		case p.when != nil && !p.when(e):
		case s != nil:
			s = cmp.Or(p.revise(s), s)
		case p.tell != nil:
			s = p.tell(e.Fork())
		case p.tellReplay != nil && replay() != nil:
			own := *replay()
			own.Explorer = e.Fork()
			s = p.tellReplay(&own)
		}
	}
	return s
}

// hasNoTimeFor reports whether the budget has run out, and the core of e is too large to examine in spite of that.
func hasNoTimeFor(e *cores.Explorer) bool {
	return e.Pace.Stopped() && len(e.Core.Ops) > cores.LargeCore
}

// completeCore adds to the core of s the operations that s names, and those that the oracles need.
func completeCore(s *story.Story) {
	e := s.Explorer
	e.Include(s.Ops)
	if len(e.Core.Ops) <= cores.MaxOps/2 { // quicker to draw than to explain away
		s.Ops = append(opset.Without(e.Shown(nil), opset.Union(s.Ops)), s.Ops...)
	}
	e.SupportOracles()
}
