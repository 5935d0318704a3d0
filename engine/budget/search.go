package budget

// This file lets searches take turns. A search is an ordinary function, which runs as a coroutine (package iter). So it
// keeps its state in its own variables, however deeply it recurses, and only one search of a Meter runs at any time.

import "iter"

// Search is a piece of work that can be paused and resumed. It must be resumed until it ends, or else be cancelled.
type Search struct {
	shared *shared
	next   func() (struct{}, bool) // runs it until it pauses (true) or ends (false)
	yield  func(struct{}) bool     // returns from next
	work   int64
	// turnEnd is the reading of the Meter at which the search must pause.
	turnEnd int64
	// hasPassed says that the search has called EndTurn in this turn.
	hasPassed bool
	// alarmsAtResume is how often the heap had been found full before this turn. Those alarms stopped other work.
	alarmsAtResume int64
}

// NewSearch returns a Search that will call run, which must use b or a copy of it. b must come from Start or Fork.
// A panic of run comes out of Resume.
func (b Budget) NewSearch(run func()) *Search {
	s := &Search{shared: b.shared}
	s.next, _ = iter.Pull(func(yield func(struct{}) bool) {
		s.yield = yield
		run()
	})
	return s
}

// Work returns the work of all turns so far.
func (s *Search) Work() int64 { return s.work }

// Resume gives s a turn, which lasts until the work of all its turns exceeds total. It reports whether s has ended.
// b is the budget of the caller. If the caller is a Search too, it pauses whenever its own turn ends.
func (s *Search) Resume(b Budget, total int64) (hasEnded bool) {
	s.hasPassed = false
	for !s.hasPassed && s.work <= total {
		b.Pause()
		if s.step(b, total-s.work) {
			return true
		}
	}
	return false
}

// step runs s for about so much work, or until the turn of the calling Search ends. It reports whether s has ended.
func (s *Search) step(b Budget, work int64) (hasEnded bool) {
	m := s.shared
	caller := m.running
	start := m.meter.Used()
	s.turnEnd = start + work
	s.alarmsAtResume = b.alarmsAtStart
	if caller != nil {
		s.turnEnd = min(s.turnEnd, caller.turnEnd)
		s.alarmsAtResume = max(s.alarmsAtResume, caller.alarmsAtResume)
	}
	m.running = s
	defer func() {
		m.running = caller
		s.work += m.meter.Used() - start
	}()
	_, isPaused := s.next()
	return !isPaused
}

// Cancel lets s run to its end with a budget that is Stopped. It then returns as it would after an interrupt, and can
// still say how far it has come.
func (s *Search) Cancel() {
	meter := &s.shared.meter
	wasCancelled := meter.isCancelled
	meter.isCancelled = true
	defer func() { meter.isCancelled = wasCancelled }()
	for !s.step(Budget{}, unlimited) {
	}
}

// TakesTurns reports whether the caller runs as a Search.
func (b Budget) TakesTurns() bool { return b.shared != nil && b.shared.running != nil }

// Pause waits for the next turn if the caller runs as a Search whose turn is over, and reports whether it did. Other
// searches may use the same machine in the meantime, so do not call it in the middle of a step or a replay. The budget
// may be Stopped afterwards.
func (b Budget) Pause() bool {
	if !b.TakesTurns() {
		return false
	}
	m := b.shared
	if m.meter.Used() <= m.running.turnEnd || m.meter.isCancelled {
		return false
	}
	m.running.yield(struct{}{})
	return true
}

// EndTurn is Pause for a search that expects little of the rest of its turn. It can do that work in its next turn.
func (b Budget) EndTurn() {
	if b.TakesTurns() && !b.shared.meter.isCancelled {
		b.shared.running.hasPassed = true
		b.shared.running.yield(struct{}{})
	}
}

// WithoutPause calls f, and lets it finish even if the turn of the caller ends. It is for work after a verdict, which
// no other search can make needless.
func (b Budget) WithoutPause(f func()) {
	if b.TakesTurns() {
		running := b.shared.running
		turnEnd := running.turnEnd
		running.turnEnd = unlimited
		defer func() { running.turnEnd = turnEnd }()
	}
	f()
}
