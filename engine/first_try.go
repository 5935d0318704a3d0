package engine

// This file runs the search in call order (callorder.go) before there is a Task. Most histories are so easy that this
// search, which takes only times and steps (Calls), decides them in less time than it takes to prepare a Task.
//
// Package consistency tries each key this way, and takes only an order, which it tests. The drop-in, package porcupine,
// also takes a violation. If the search does not finish quickly, the drop-in starts a full check. The unfinished search
// travels to that check in a context, so that its work is not repeated.

import (
	"context"

	"pinyon/engine/budget"
	"pinyon/engine/spec"
)

// AppendEasyOrder appends a legal order to ops, if the search finds one with at most statesPerOp configurations for each
// operation, and is never stuck for long. Call it within b.Run.
func (s *CallOrder) AppendEasyOrder(ops []int32, b budget.Budget, statesPerOp int64) (_ []int32, isFound bool) {
	kind, _ := s.run(b, func() bool {
		isStuck := s.remaining >= s.fewestRemaining && s.visited-s.visitedAtDeepest > spec.GuessesKept
		return isStuck || s.isSlowerThan(statesPerOp) || s.retreat() > longRetreat
	})
	if kind != spec.Consistent {
		return ops, false
	}
	longer := s.appendOrder(ops, 0)
	return longer[:len(ops)+len(withoutNeedless(longer[len(ops):]))], true
}

// FirstTry searches for as long as that is cheaper than making a Task. The Result is unknown if it gives up.
func (s *CallOrder) FirstTry(b budget.Budget) Result {
	// Nothing watches the memory here, so a long retreat is left to the Task too.
	mostStates := 16*int64(len(s.Ops)) + 1<<18
	return s.runOutsidePlan(b, func() bool { return !s.isSteady() || s.visited > mostStates })
}

// HandOver returns a context under which the first Task continues this search, and so must have the same operations.
func (s *CallOrder) HandOver(ctx context.Context) context.Context {
	return context.WithValue(ctx, firstTryKey{}, &sharedFirstTry{search: s})
}

// ResumeFirstTry continues the search whose HandOver returned ctx, from wherever a Task has left it, for about so many
// more steps of the model; 0 means no limit. If that search has ended, it returns the same result again. It must not be
// called after the Trail has panicked.
func ResumeFirstTry(ctx context.Context, b budget.Budget, steps int64) Result {
	s := ctx.Value(firstTryKey{}).(*sharedFirstTry).search
	if s.finalResult != nil {
		return *s.finalResult
	}
	limit := s.steps + steps
	return s.runOutsidePlan(b, func() bool { return steps > 0 && s.steps > limit })
}

// runOutsidePlan is run, and returns a Result even if the budget interrupts a step.
func (s *CallOrder) runOutsidePlan(b budget.Budget, pause func() bool) (res Result) {
	if ranOut := b.Run(func() { res = s.result(s.run(b, pause)) }); ranOut != "" {
		return s.result(spec.Unknown, ranOut)
	}
	return res
}

// firstTryKey is the context key of a *sharedFirstTry.
type firstTryKey struct{}

// sharedFirstTry is a search that has been handed over.
type sharedFirstTry struct {
	search *CallOrder
	taken  bool // a Task has continued it; later Tasks, such as those of an explanation, may have other operations
}

// takeFirstTry returns the search that was handed over in ctx. It returns nil if there is none, and on every later call.
func takeFirstTry(ctx context.Context) *CallOrder {
	first, ok := ctx.Value(firstTryKey{}).(*sharedFirstTry)
	if !ok || first.taken {
		return nil
	}
	first.taken = true
	return first.search
}
