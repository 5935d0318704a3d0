package plan

// This file has the turns of the searches. The package comment explains the policy.

import (
	"pinyon/engine/budget"
	"pinyon/engine/spec"
	"pinyon/internal/threshold"
)

// For each operation, the first turn has workPerOp and stepsPerOp steps of the model. That is enough for a search that
// backtracks all the time, but never far.
const (
	workPerOp  = 500
	stepsPerOp = 32
)

// TurnLength returns the work of a turn of any search of so many operations. Turns are numbered from 0, and each is
// twice as long as the one before.
func TurnLength(b budget.Budget, ops, turn int) int64 {
	if watcher, isWatched := ActiveAblation.(TurnWatcher); isWatched {
		return watcher.TurnLength()
	}
	const endless = 1 << 50
	work := int64(threshold.HeadStart+ops) * (workPerOp + stepsPerOp*b.StepWork())
	for ; turn > 0 && work < endless; turn-- {
		work *= 2
	}
	return work
}

// search is the attempt of a strategy that takes turns. Its outcome is set when it ends.
type search[P Problem] struct {
	attempt[P]
	coroutine *budget.Search
	budget    budget.Budget // what the problem had when the search paused; a renewed one would count other alarms of the heap
	turns     int           // how many it has had
}

func (l *loop[P]) newSearch(strategy *Strategy[P]) *search[P] {
	s := &search[P]{attempt: attempt[P]{strategy: strategy}, budget: l.budget}
	// The closure gets copies, since it would otherwise move the loop to the heap even where no search is needed.
	problem := l.problem
	b := l.budget
	s.coroutine = b.NewSearch(func() { s.run(problem, b) })
	return s
}

// giveTurn resumes s. It records the outcome if s ends, and otherwise puts s at the end of the queue.
func (l *loop[P]) giveTurn(s *search[P]) {
	l.problem.SetBudget(s.budget)
	hasEnded := s.coroutine.Resume(TurnLength(l.budget, l.problem.Operations(), s.turns))
	s.budget = l.problem.SetBudget(l.budget)
	s.turns++
	if watcher, isWatched := ActiveAblation.(TurnWatcher); isWatched {
		watcher.TurnEnded(s.strategy.Name, s.coroutine.Work()-s.work)
	}
	s.work = s.coroutine.Work()
	if hasEnded {
		l.record(s.attempt)
		return
	}
	l.paused = append(l.paused, s)
	l.budget = l.budget.Renew() // if s has filled the heap just before its pause, that must not stop the next
}

// laterRounds lets the paused searches take turns.
func (l *loop[P]) laterRounds() {
	for len(l.paused) > 0 {
		s := l.paused[0]
		l.paused = l.paused[1:]
		l.giveTurn(s)
	}
}

// cancelSearches ends the paused searches. Their attempts say how far they came, and have no verdict.
func (l *loop[P]) cancelSearches() {
	for len(l.paused) > 0 {
		s := l.paused[0]
		l.paused = l.paused[1:]
		l.problem.SetBudget(s.budget)
		s.coroutine.Cancel()
		s.outcome.Kind = spec.Unknown
		s.outcome.Reason = ""
		s.outcome.Budget = budget.Cancelled
		if l.budget.Context().Err() != nil {
			s.outcome.Budget = l.budget.Why(0)
		}
		l.list(&s.attempt)
	}
}
