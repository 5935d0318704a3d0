package follow

// This file discards old operations. After a window has been checked, it asks package discard, for each key that
// passed, which operations no later one can depend on. It marks the lines of those operations for removal, and records
// the states from which the key continues. stream.checkAndPrune calls prune, and then removes the marked lines
// (undo.go). Before the next check, withStarts makes the model begin in the recorded states.

import (
	"context"
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/follow/discard"
)

// largeKeyOps is how many operations a key may keep before the user is told that memory grows.
const largeKeyOps = 1 << 15

// pruner holds the state for discarding operations from one checked window. Its methods name an operation by its
// index x in view.
type pruner struct {
	*stream
	window      *window
	check       *windowCheck
	view        *history.View
	cutter      *discard.Window        // finds the cut of each key
	joining     *joining               // nil if there is nothing to join
	readHorizon int64                  // no key is cut by a later horizon
	before      map[*keyState]cutState // for each key that has been changed, what the undo log needs to restore it
	dropped     []bool                 // by operation: a cut sends it to the undo log; see markDropped
}

// prune marks the lines that the keys that passed the check c no longer need. For each key that it changes, it saves
// the previous cutState in before.
func (s *stream) prune(ctx context.Context, c *windowCheck, passed []passedKey, before map[*keyState]cutState) {
	if !s.isLong || s.whyKeepAll != "" || len(passed) == 0 {
		return
	}
	s.keepBeginning(c.window)
	// Save the warnings and notices of c for the final result.
	s.keepRemarks(ctx, c)
	// If an oracle may be guessed later, a key is cut only if it passes with that oracle too; see guess.go.
	if hinted := s.checkForCut(ctx, c); hinted != c {
		c = hinted
		passed = s.alsoPassed(hinted, passed)
	}
	s.abandonOldRequests(c.window)
	s.ordersAcrossKeys = s.ordersAcrossKeys || !c.Report.Verdict.Split && len(c.plainSubject.View.KeyName) > 1
	p := &pruner{stream: s, window: c.window, check: c, view: c.plainSubject.View, readHorizon: s.horizon(), before: before}
	p.dropped = make([]bool, p.view.N)
	// The model may panic in a state that the check never reached. Then the remaining operations are kept, since
	// discarding is only an optimization.
	_ = spec.Guarded(func() error {
		p.cutter = s.cutterOrKeepAll(ctx, c)
		if p.cutter == nil {
			return nil
		}
		// The state of a lock names its holder. So before the first cut, processes get names that do not depend on
		// which of them are in the window. That takes effect when the next round parses the lines.
		if len(s.files) > 1 && !s.namesByFile {
			s.namesByFile = true
			return nil
		}
		if s.ordersAcrossKeys {
			p.readHorizon = p.commonHorizon()
		}
		if p.cutter.Log != nil && !p.cutter.IsRegister() {
			p.readHorizon = min(p.readHorizon, p.firstRecentTimeout())
		}
		p.joining = s.newJoining(c, p.cutter, passed)
		for _, k := range passed {
			p.pruneKey(k)
		}
		p.dropFailed(passed)
		return nil
	})
	p.markDropped()
	if len(before) == 0 {
		return
	}
	// Record which guessed oracle, if any, was in force for these cuts.
	s.noteCut(c, before)
	for _, x := range p.cutter.WithoutAnchor(p.dropped, p.viewTime(p.readHorizon)) {
		s.noteUnanchored(c, x)
	}
	if p.joining != nil {
		p.joining.join()
	}
}

// joinLastWindow compares the check c, after which nothing is pruned, with the operations that were discarded.
func (s *stream) joinLastWindow(ctx context.Context, c *windowCheck, passed []passedKey) {
	if !s.totals.Partial || c.Kind != spec.Consistent || !s.ordersAcrossKeys && len(c.Definitions.Oracles) == 0 {
		return
	}
	cutter := s.newCutter(ctx, c)
	if cutter == nil || len(passed) < len(c.plainSubject.View.KeyName) {
		if s.ordersAcrossKeys {
			s.warnOfDiscarded("the last operations: " + mayContradict)
		}
	} else if j := s.newJoining(c, cutter, passed); j != nil {
		j.join()
	}
}

// commonHorizon returns a horizon for all keys. Whatever has no result yet follows all operations that ended before it.
func (p *pruner) commonHorizon() int64 {
	horizon := p.readHorizon
	for x := range int32(p.view.N) {
		if p.isOpen(x) {
			horizon = min(horizon, p.window.call(p.check.windowOp(x)))
		}
	}
	return max(horizon, longAgo+p.allowedLag()) - p.allowedLag()
}

// recentOps is how many of the window's last operations are recent, as a multiple of GuessAbove.
const recentOps = 4

// firstRecentTimeout returns the earliest call of a recent pending update, or history.Never. A cut settles whether such
// an update has taken effect, and in which gap of the log. So all keys wait until later results can have shown that.
func (p *pruner) firstRecentTimeout() int64 {
	first := int64(history.Never)
	for x := int32(max(0, p.view.N-recentOps*min(p.view.N, p.GuessAbove))); int(x) < p.view.N; x++ {
		if p.view.Info[x] && !p.isPendingRead(x) {
			first = min(first, p.window.call(p.check.windowOp(x)))
		}
	}
	return first
}

// allowedLag is how long before its call a read may take effect.
func (s *stream) allowedLag() int64 {
	if s.level.Bound == nil {
		return 0
	}
	return min(max(0, int64(s.level.Bound.Time)), history.MaxTime)
}

// isOpen reports whether later lines may change the result or the hints of x.
func (p *pruner) isOpen(x int32) bool {
	return p.view.Info[x] && p.mayComplete(x) || p.isUnsettledRequest(x)
}

// alsoPassed returns the keys that passed the check c and are among those that passed another check.
func (s *stream) alsoPassed(c *windowCheck, passedOther []passedKey) []passedKey {
	inOther := algo.SetOf(passedOther, func(k passedKey) *keyState { return k.keyState })
	// classifyKeys calls its last argument for each key that passed, which is not needed here.
	passed, _ := s.classifyKeys(c, func(*keyState, spec.Kind) {})
	return slices.DeleteFunc(passed, func(k passedKey) bool { return !inOther[k.keyState] })
}

// cutterOrKeepAll is newCutter, unless the operations or the oracles of c rule out discarding. Then it returns nil,
// and the stream keeps all lines from now on.
func (s *stream) cutterOrKeepAll(ctx context.Context, c *windowCheck) *discard.Window {
	// Raw.Parts is set if the model has split operations that span keys; see spanning.go. The samples are earlier
	// operations, one of each kind, which may show that the model does not decode each operation alone
	// (reading.go).
	if !c.plainSubject.Separable || c.Report.Raw.Parts != nil {
		s.whyKeepAll = "model " + c.Definitions.Model.Name + " interprets these operations together"
	} else if s.samples.whyInseparable != "" {
		s.whyKeepAll = s.samples.whyInseparable
	} else if _, isPerKey := c.Definitions.Level.StalenessBound(); isPerKey && s.ordersAcrossKeys {
		// Such a bound lets a later read precede the discarded operations of other keys.
		s.whyKeepAll = "several rules order different keys"
	} else if cutter := s.newCutter(ctx, c); cutter == nil {
		s.whyKeepAll = "the hints do not form a total order"
	} else if s.level.Bound != nil && !cutter.IsRegister() {
		s.whyKeepAll = "under a bound on staleness, only the operations of registers can be discarded"
	} else {
		return cutter
	}
	s.notifyOfGrowth(s.whyKeepAll)
	return nil
}

// newCutter gives the operations of c to package discard. It returns nil if the hints are no total order.
func (s *stream) newCutter(ctx context.Context, c *windowCheck) *discard.Window {
	// The rules for registers want the model with its usual initial state, which KnownStart binds. They learn of
	// an unknown start from discard.Key.UnknownStart.
	if c.unknownStart {
		if known, err := c.KnownStart(); err == nil {
			cutter := discard.NewWindow(ctx, known, s.level, c.Definitions.Oracles, s.Limits)
			if cutter == nil || cutter.IsRegister() {
				return cutter
			}
		}
	}
	return discard.NewWindow(ctx, c.plainSubject, s.level, c.Definitions.Oracles, s.Limits)
}

// mayComplete reports whether x, which was checked as pending, may count as completed in a later check. That is so if
// x is in flight and not overdue, if it awaits a retry, or if its result was hidden from this check only (see
// stream.hideResults).
func (p *pruner) mayComplete(x int32) bool {
	i := p.check.windowOp(x)
	if p.isUnsettledRequest(x) || p.window.inFlight(i) && !p.isOverdue(p.window, i) {
		return true
	}
	// recordedEnds has the return times as they were before any result was hidden.
	restart := p.window.key(i).restart
	hiddenForGood := restart != nil && restart.pendingUntil != history.Never && p.window.call(i) <= restart.pendingUntil
	return p.check.recordedEnds[i] != history.Never && !hiddenForGood
}

func (p *pruner) isUnsettledRequest(x int32) bool {
	if p.window.requests == nil {
		return false
	}
	r := p.window.requestOf(p.check.windowOp(x))
	return r != nil && p.isUnsettled(p.window, r)
}

// expires is the time by which x, which was checked as pending, has taken effect if it ever does.
func (p *pruner) expires(x int32) int64 {
	i := p.check.windowOp(x)
	if end := p.check.recordedEnds[i]; end != history.Never {
		return end + p.skew
	}
	// A request with several pending attempts does not expire.
	isPending := func(attempt int) bool { return p.window.Outcome(attempt) == history.Info }
	if p.expiry > 0 && !p.mayComplete(x) && algo.Count(p.window.attemptsOf(i), isPending) <= 1 {
		return p.window.call(i) + min(int64(p.expiry), history.MaxTime) + p.skew
	}
	return history.Never
}

// viewTime converts a time of the stream to a time of the View, which counts from its own origin.
func (p *pruner) viewTime(t int64) int64 {
	if t == history.Never || t == longAgo {
		return t
	}
	return t - p.view.TimeOrigin
}

// isPendingRead reports whether x is pending and cannot change the state, so that it constrains nothing.
func (p *pruner) isPendingRead(x int32) bool { return p.view.Idle != nil && p.view.Idle[x] }

// pruneKey discards what it can of one key.
func (p *pruner) pruneKey(k passedKey) {
	// After an attempt that found too many states, wait until the key has grown.
	if len(k.ops) < k.retryAtOps {
		return
	}
	request := &discard.Key{
		Ops:            make([]int32, 0, len(k.ops)),
		Linearization:  k.linearization,
		MayComplete:    p.mayComplete,
		Expires:        func(x int32) int64 { return p.viewTime(p.expires(x)) },
		Starts:         startsIn(p.window, p.check, k.keyState),
		UnknownStart:   k.unknownStart,
		Guessed:        k.guessed,
		WithheldValues: k.withheldValues,
		IsJoined:       p.joining != nil,
	}
	horizon := p.readHorizon
	oldestOpen := -1 // the operation of the window that holds the horizon of this key back
	var pendingReads []int32
	hasPendingUpdate := false
	for _, x := range k.ops {
		open := p.isOpen(x)
		if open && p.window.call(p.check.windowOp(x)) <= horizon {
			oldestOpen = p.check.windowOp(x)
			horizon = p.window.call(oldestOpen)
		}
		if !p.isPendingRead(x) {
			request.Ops = append(request.Ops, x)
			hasPendingUpdate = hasPendingUpdate || p.view.Info[x] && !open
		} else if !open {
			pendingReads = append(pendingReads, x)
		}
	}
	request.Horizon = p.viewTime(horizon)
	cut := p.cutter.FindCut(request)
	for _, x := range pendingReads {
		if p.releasePendingRead(p.window, p.check.windowOp(x), horizon) {
			cut.Drop = append(cut.Drop, x)
		}
	}
	if len(cut.Drop) > 0 || cut.NewStart {
		p.applyCut(k.keyState, &cut, horizon)
		k.cutWithPending = k.cutWithPending || hasPendingUpdate
	}
	k.retryAtOps = 0
	if cut.TooManyStates { // doubling keeps the cost of the failed attempts linear
		k.retryAtOps = 2 * len(k.ops)
	}
	if left := len(k.ops) - len(cut.Drop); left > largeKeyOps {
		p.noteLargeKey(k.keyState, left, cut.TooManyStates, oldestOpen)
	}
}

// beginChange must be called before lines of k are dropped. It saves the cutState for the undo log, and adds the
// latest pass to the verdict on the discarded operations.
func (p *pruner) beginChange(k *keyState) {
	if _, saved := p.before[k]; !saved {
		p.before[k] = k.cutState
		k.pastVerdict = spec.Worse(k.pastVerdict, k.lastPass)
	}
}

// applyCut marks the lines that a cut removes from k, and updates the cutState of k. The cut lists the operations
// to Drop and the writes to Withhold. NewStart says that it removes a prefix of the key, which then continues from
// one of its Starts. LastReturn is the latest return before the cut, and FirstCall the earliest call after it.
func (p *pruner) applyCut(k *keyState, cut *discard.Cut, horizon int64) {
	p.beginChange(k)
	k.horizon = max(k.horizon, horizon)
	k.guessed = k.guessed || cut.Guessed
	for _, x := range cut.Drop {
		if p.joining != nil {
			p.joining.leaving[x] = true
		}
		if !p.view.Info[x] {
			// The undo log may share the list, so it must not grow in place.
			k.discardedNames = algo.AppendNew(slices.Clip(k.discardedNames), p.view.FName[p.view.F[x]])
		}
		if p.view.Info[x] && k.guessed && !p.isPendingRead(x) {
			p.window.markPending(p.check.windowOp(x), toConsumed, p.expires(x))
		} else {
			p.dropped[x] = true
		}
	}
	for n, x := range cut.Withhold {
		expires := p.expires(x)
		p.window.markPending(p.check.windowOp(x), toWithheld, expires)
		if k.withheldValues == nil {
			k.withheldValues = map[any]int64{}
		}
		value := cut.WithheldValues[n]
		if old, known := k.withheldValues[value]; !known || old < expires {
			k.withheldValues[value] = expires
		}
	}
	if !cut.NewStart {
		return
	}
	// The cut of a register fixes its value. Any other object continues in states of its model for an unknown start.
	k.unknownStart = k.unknownStart && !p.cutter.IsRegister()
	callPos := func(i int32) linePos { return p.window.callLine(int(p.check.joinedOps[i])).linePos }
	k.starts = algo.Map(cut.Starts, func(s discard.Start) savedStart {
		return savedStart{state: s.State, placed: algo.Map(s.Placed, callPos)}
	})
	if cut.LastReturn != longAgo {
		k.lastCutReturn = max(k.lastCutReturn, cut.LastReturn+p.view.TimeOrigin)
	}
	// Only under these conditions can a pending operation have a finite time of expiry.
	if cut.FirstCall != longAgo && (p.expiry > 0 || k.restart != nil) {
		p.lostLines = p.lostLines || len(k.withheld) > 0
		// Delete the withheld and consumed operations that expire before the first call after the cut.
		k.dropExpired(cut.FirstCall + p.view.TimeOrigin)
	}
}

// markDropped marks the lines of the operations in p.dropped. These are nearly all lines of a window, and finding them
// in one pass is several times faster than finding them key by key.
func (p *pruner) markDropped() {
	for x, dropped := range p.dropped {
		if dropped {
			p.window.markJoined(p.check.windowOp(int32(x)), toUndoLog)
		}
	}
}

// dropFailed drops the failed operations of the keys that passed. They had no effect, so only explanations use them.
func (p *pruner) dropFailed(passed []passedKey) {
	if p.view.Failed == 0 {
		return
	}
	hasPassed := algo.SetOf(passed, func(k passedKey) *keyState { return k.keyState })
	for inCheck, inWindow := range p.check.joinedOps {
		k := p.window.key(int(inWindow))
		if p.check.Report.Raw.Outcome(inCheck) == history.Fail && hasPassed[k] {
			p.beginChange(k)
			p.window.markJoined(int(inWindow), toUndoLog)
		}
	}
}

// noteLargeKey tells the user why k keeps so many operations, and remembers k if it is the largest such key.
// oldestOpen is the oldest operation of the window that may still complete, or -1.
func (p *pruner) noteLargeKey(k *keyState, ops int, tooManyStates bool, oldestOpen int) {
	why := "later operations may still depend on the old ones"
	switch slowest := p.slowestFile(); {
	case tooManyStates:
		why = "the object has too many possible states"
	case oldestOpen >= 0 && p.window.inFlight(oldestOpen):
		why = "a call is still in flight (complete it with the outcome info, or try --pending-expires)"
	case oldestOpen >= 0 && p.window.requestOf(oldestOpen) != nil:
		why = "a request may still be retried"
	case len(p.files) > 1 && slowest.idle:
		why = slowest.path + " is behind (try --pending-expires)"
	case p.level.Bound != nil:
		why = "reads may still see the writes within the bound"
	}
	if p.largestKey == nil || ops > p.largestKey.ops {
		reason := fmt.Sprintf("%s could not be discarded: %s", phrase.Count(ops, "operation"), why)
		p.largestKey = &largeKey{key: k, ops: ops, reason: reason}
	}
	p.notify("memory grows with some keys: " + why)
}

// largeKey is a key that keeps more than largeKeyOps operations in the window.
type largeKey struct {
	key    *keyState
	ops    int
	reason string // why its verdict is unknown, if it has to be given up
}

// freeMemoryIfNeeded gives up the key that keeps the most operations, if the window has reached the limit on memory.
func (s *stream) freeMemoryIfNeeded() {
	if largest := s.largestKey; largest != nil && s.outOfMemory() {
		s.giveUp([]*keyState{largest.key}, largest.reason)
	}
	s.largestKey = nil
}

// startsIn returns the starts of k for the check c. The placed operations of a start are those that are still in
// the window, although their effect is already part of its state. startsIn finds them again by their lines.
func startsIn(w *window, c *windowCheck, k *keyState) []discard.Start {
	return algo.Map(k.starts, func(s savedStart) discard.Start {
		start := discard.Start{State: s.state}
		for _, call := range s.placed {
			i, found := slices.BinarySearchFunc(w.opLines, call, func(op opLines, call linePos) int {
				return w.lines[op.call].compare(call)
			})
			if !found { // only a read that has turned out to be a late retry can be gone
				continue
			}
			if index, ok := c.boundIndex(i); ok {
				start.Placed = append(start.Placed, index)
			}
		}
		return start
	})
}

// withStarts returns the subject that c is to check: c.plainSubject, with each key beginning where its last cut left
// it. h has the operations of c.
func (s *stream) withStarts(w *window, h *history.Raw, c *windowCheck) *spec.Subject {
	starts := map[string][]discard.Start{}
	for _, name := range c.plainSubject.View.KeyName {
		if k := s.keys[name]; k != nil && k.starts != nil && k.unknownStart == c.unknownStart && !c.ignoresStarts {
			starts[name] = startsIn(w, c, k)
		}
	}
	// A model that decodes the history as a whole has other states than the one that made the cuts. Only those of a
	// queue with batches can be converted; see queue.go.
	if len(starts) == 0 || !c.plainSubject.Separable && !s.onlyHasBatches(h) {
		return c.plainSubject
	}
	convert := stateConverter(c.plainSubject)
	for _, list := range starts {
		for i := range list {
			list[i].State = convert(list[i].State)
		}
	}
	return discard.Resume(c.plainSubject, starts)
}
