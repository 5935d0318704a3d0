package budget

// This file lets searches take turns. A search is an ordinary function, which runs as a coroutine. So it keeps its
// state in its own variables, however deeply it recurses, and only one search of a Meter runs at any time.

import "pinyon/internal/coroutine"

// Search is a piece of work that can be paused and resumed. It must be resumed until it ends, or else be cancelled.
type Search struct {
	shared *shared
	body   *coroutine.Coroutine
	work   int64 // up to its last pause
	// While it runs: the Search that has resumed it or nil, and the reading of the Meter at that time.
	caller *Search
	start  int64
	// turn is the length of the current turn, and turnEnd the work of all turns at which it ends at the latest.
	turn, turnEnd int64
	// stuckAt is the work of all turns at which the search ends this turn unless it advances; see Budget.Advance.
	stuckAt int64
	// progress is the part of the operations that it has placed, in units of 1/wholeWay, or -1 if it does not say.
	progress int64
	patience int64 // see Budget.SetPatience
	// hasPassed says that the search has called EndTurn in this turn.
	hasPassed bool
	// mustFinish says that WithoutPause is running.
	mustFinish bool
	// missedAlarms is how often the heap was found full during its pauses. Those alarms have stopped other work.
	missedAlarms int64
	// alarmsAtPause is the number of all alarms when it last paused.
	alarmsAtPause int64
}

const (
	wholeWay = 1 << 20
	// A search that gets no farther ends its turn after 1/stuckDivisor of it.
	stuckDivisor = 32
)

// NewSearch returns a Search that will call run, which must use b or a copy of it. b must be Metered.
// A panic of run comes out of Resume.
func (b Budget) NewSearch(run func()) *Search {
	s := &Search{shared: b.shared, body: coroutine.New(run), progress: -1, patience: 1}
	s.missedAlarms = b.shared.missedAlarms()
	s.alarmsAtPause = b.shared.heap.alarms.Load()
	return s
}

// Work returns the work of all turns so far.
func (s *Search) Work() int64 { return s.work }

// Resume gives s a turn of so much work, less what its last turn has overrun. It reports whether s has ended. If the
// caller is a Search too, it pauses whenever its own turn ends.
func (s *Search) Resume(turn int64) (hasEnded bool) {
	start := min(s.work, s.limit())
	s.turn = turn
	s.turnEnd = start + turn
	s.stuckAt = start + turn/stuckDivisor*s.patience
	s.hasPassed = false
	for !s.hasPassed && s.work <= s.limit() {
		Budget{shared: s.shared}.Pause()
		if s.step() {
			return true
		}
	}
	return false
}

// limit returns the work of all turns after which the current one is over.
func (s *Search) limit() int64 {
	if s.progress < 0 {
		return s.turnEnd
	}
	return min(s.turnEnd, s.stuckAt)
}

// isDue reports whether the turn of s, which is running, or of a Search that has resumed it is over.
func (s *Search) isDue() bool {
	for now := s.shared.meter.Used(); s != nil && !s.mustFinish; s = s.caller {
		if s.work+now-s.start > s.limit() {
			return true
		}
	}
	return false
}

// step runs s until it pauses, and reports whether it has ended instead.
func (s *Search) step() (hasEnded bool) {
	m := s.shared
	s.caller = m.running
	s.start = m.meter.Used()
	s.missedAlarms += m.heap.alarms.Load() - s.alarmsAtPause
	m.running = s
	defer func() {
		m.running = s.caller
		s.alarmsAtPause = m.heap.alarms.Load()
		s.work += m.meter.Used() - s.start
	}()
	return s.body.Resume()
}

// missedAlarms returns how many alarms of the heap do not concern the work that is running.
func (m *shared) missedAlarms() int64 {
	if m.running == nil {
		return 0
	}
	return m.running.missedAlarms
}

// Cancel lets s run to its end with a budget that is Stopped. It then returns as it would after an interrupt, and can
// still say how far it has come.
func (s *Search) Cancel() {
	meter := &s.shared.meter
	wasCancelled := meter.isCancelled
	meter.isCancelled = true
	defer func() { meter.isCancelled = wasCancelled }()
	for !s.step() {
	}
}

// Placed returns the most operations that s has said to have placed, given the number of all.
func (s *Search) Placed(all int) int { return int(max(s.progress, 0) * int64(all) / wholeWay) }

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
	if !m.running.isDue() || m.meter.isCancelled {
		return false
	}
	m.running.body.Pause()
	return true
}

// Advance says that the caller has placed so many of all operations. A Search that says this ends its turn early when it
// is stuck: it begins the turn with a small credit of work, and each operation beyond its earlier best refills that
// credit by the operation's part of the turn. The same then holds for the searches that have resumed it.
func (b Budget) Advance(placed, all int) {
	if !b.TakesTurns() {
		return
	}
	progress := int64(placed) * wholeWay / int64(max(all, 1))
	for s := b.shared.running; s != nil && s.progress < progress; s = s.caller {
		earned := int64(float64(s.turn) * float64(progress-s.progress) / wholeWay)
		work := s.work + s.shared.meter.Used() - s.start
		s.stuckAt = min(s.stuckAt+earned, work+s.turn/stuckDivisor*s.patience)
		s.progress = progress
	}
}

// SetPatience multiplies the credit of the caller, if it runs as a Search; see Advance.
func (b Budget) SetPatience(factor int64) {
	if b.TakesTurns() {
		s := b.shared.running
		s.stuckAt += s.turn / stuckDivisor * (factor - s.patience)
		s.patience = factor
	}
}

// EndTurn is Pause for a search that expects little of the rest of its turn. It waits until other work has been done, and
// reports false if there is none left, or if the search has been cancelled.
func (b Budget) EndTurn() bool {
	// Another search may sit out some turns after it has overrun one. But turns double, so it cannot sit out this many.
	const mostIdleTurns = 64
	if !b.TakesTurns() {
		return false
	}
	m := b.shared
	workBefore := m.meter.Used()
	for range mostIdleTurns {
		if m.meter.isCancelled {
			break
		}
		m.running.hasPassed = true
		m.running.body.Pause()
		if m.meter.Used() > workBefore {
			return !m.meter.isCancelled
		}
	}
	return false
}

// WithoutPause calls f, and lets it finish even if the turn of the caller ends. It is for work after a verdict, which
// no other search can make needless.
func (b Budget) WithoutPause(f func()) {
	if b.TakesTurns() {
		running := b.shared.running
		mustFinish := running.mustFinish
		running.mustFinish = true
		defer func() { running.mustFinish = mustFinish }()
	}
	f()
}
