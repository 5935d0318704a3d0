package engine

// This file serves the drop-in, package porcupine, which is Pinyon behind the API of the checker Porcupine. It lets
// the drop-in search a history before it has made a Task. Most of its histories are so easy that the search in call
// order (callorder.go), which takes only times and a step function (Calls), decides them in less time than it takes to
// build a history.View and a spec.Machine. If the search does not finish quickly, the drop-in starts a full check. The
// unfinished search travels to that check in a context, so that its work is not repeated.

import (
	"context"

	"pinyon/engine/budget"
	"pinyon/engine/spec"
)

// firstTryStatesPerOp is the effort, in states for each placed operation, beyond which FirstTry gives up.
const firstTryStatesPerOp = 16

// FirstTry searches c in call order, for as long as that is cheaper than making a Task. The Result is unknown if it
// gives up. The first Task that is run under the returned context continues this search, and so must have the same
// operations.
func FirstTry(c Calls, b budget.Budget) (Result, context.Context) {
	c.stepWork = b.StepWork()
	s := newCallOrderSearch(c)
	res := s.runOutsidePlan(b, pauseIfSlowerThan(firstTryStatesPerOp))
	return res, context.WithValue(b.Context(), firstTryKey{}, &sharedFirstTry{search: s})
}

// ResumeFirstTry continues the search of the FirstTry that returned ctx, from wherever a Task has left it, for about
// so many more steps of the model; 0 means no limit. If that search has ended, it returns the same result again. It
// must not be called after Calls.Step has panicked.
func ResumeFirstTry(ctx context.Context, b budget.Budget, steps int64) Result {
	s := ctx.Value(firstTryKey{}).(*sharedFirstTry).search
	if s.finalResult != nil {
		return *s.finalResult
	}
	limit := s.steps + steps
	return s.runOutsidePlan(b, func(s *callOrderSearch) bool { return steps > 0 && s.steps > limit })
}

// runOutsidePlan is run, and returns a Result even if the budget interrupts a step.
func (s *callOrderSearch) runOutsidePlan(b budget.Budget, pause func(*callOrderSearch) bool) (res Result) {
	if ranOut := b.Run(func() { res = s.run(b, pause) }); ranOut != "" {
		return s.result(spec.Unknown, ranOut)
	}
	return res
}

// firstTryKey is the context key of a *sharedFirstTry.
type firstTryKey struct{}

// sharedFirstTry is the search that FirstTry began.
type sharedFirstTry struct {
	search *callOrderSearch
	taken  bool // a Task has continued it; later Tasks, such as those of an explanation, may have other operations
}

// takeFirstTry returns the search that FirstTry put into ctx. It returns nil if there is none, and on every later call.
func takeFirstTry(ctx context.Context) *callOrderSearch {
	first, ok := ctx.Value(firstTryKey{}).(*sharedFirstTry)
	if !ok || first.taken {
		return nil
	}
	first.taken = true
	return first.search
}
