package follow

// This file is the first step of a round. It parses the window and takes note of each call and completion that is new:
// the key that it belongs to, the totals, and how far its file has come. It also deals with a call that arrives so
// late that its key has been cut on the assumption that no such call would come.

import (
	"cmp"
	"slices"
	"time"

	"pinyon/engine/history"
)

// admitLines parses the window, and takes note of its new lines.
func (s *stream) admitLines() (*window, error) {
	w, err := s.parse(s.lines)
	for s.mendMissingCall(err) {
		w, err = s.parse(s.lines)
	}
	if err != nil {
		return nil, err
	}
	if len(s.keys) == 0 {
		// All explanations will count time from this origin.
		s.firstTimeOrigin = w.Header.TimeOrigin
	}
	s.isLong = s.isLong || len(s.lines) >= s.shortHistory
	s.uncheckedLines = 0
	for _, f := range s.files {
		f.lateness -= f.lateness / 8 // it decays, so that one late line does not hold back the horizon forever
	}
	commonHorizon := s.horizonOfAllCuts()
	var late []lateOp
	for i := range w.opLines {
		// An operation has no key until noteCall has seen it.
		if w.key(i) == nil {
			k := s.noteCall(w, i)
			if w.call(i) < max(k.horizon, commonHorizon) {
				late = append(late, lateOp{key: k, call: w.call(i), end: w.end(i)})
			}
			late = append(late, s.reviveRequest(w, i)...)
		}
		// A completion is new until noteCompletion has marked its line as counted.
		if !w.inFlight(i) && !w.doneLine(i).counted {
			s.noteCompletion(w, i)
			if w.callLine(i).overdue && w.Outcome(i) != history.Info {
				// Every cut since the call took it for a timeout, so all of them are contradicted.
				late = append(late, lateOp{key: w.key(i), call: w.joinedCall(i), end: w.joinedCall(i)})
			}
		}
	}
	lateRetries, err := s.admitRequests(w)
	if changed := s.accommodateLateOps(append(late, lateRetries...)); !changed || err != nil {
		return w, err
	}
	if w, err = s.parse(s.lines); err != nil {
		return nil, err
	}
	_, err = s.admitRequests(w) // the earlier attempts of some retries may be back
	return w, err
}

// noteCall takes note of the new operation i of w, and returns its key.
func (s *stream) noteCall(w *window, i int) *keyState {
	l := w.callLine(i)
	f := s.files[l.file]
	k := s.keyNamed(w.Key(i))
	s.noteID(f, l)
	s.checkProcess(f, l, w.call(i))
	// The one line of an operation that timed out is written long after its call, which says nothing of other lines.
	isOneLineTimeout := w.Outcome(i) == history.Info && w.opLines[i].done == w.opLines[i].call
	if w.call(i) < f.latestCall && !isOneLineTimeout {
		f.lateness = max(f.lateness, min(f.latestCall-w.call(i), history.MaxTime))
	}
	// Lines from the time of a suspected violation are still coming, so its grace period starts again.
	if k.suspicion != nil && w.call(i) <= k.suspicion.at {
		k.suspicion.since = time.Now()
	}
	// For a queue, count the lists that are enqueued as single elements; see queue.go.
	s.noteListEnqueued(w, i)
	f.latestCall = max(f.latestCall, w.call(i))
	f.progress = max(f.progress, w.call(i))
	l.key = k
	k.opCount++
	// The operation counts as pending until noteCompletion finds otherwise.
	s.totals.Pending++
	return k
}

// noteCompletion takes note of the new completion of operation i of w.
func (s *stream) noteCompletion(w *window, i int) {
	l := w.doneLine(i)
	l.key = w.key(i)
	l.counted = true
	if w.callLine(i).overdue {
		id, _ := l.identify()
		delete(s.overdueCalls, id)
		if call := w.callLine(i); call.end != history.Never { // the process may go on after all
			s.files[l.file].processes.active[call.process] = pastProcess{busyUntil: call.end, client: call.client}
		}
	}
	// Remember what later windows need in order to be decoded like the whole history: the list that the operation
	// took out of a queue, if any, and the operation itself if it is the first of its kind (reading.go).
	l.removedList = s.listRemovedBy(w, i)
	s.noteShape(w, i)
	// A return shows that all earlier calls have been written only if calls have lines of their own.
	if f := s.files[l.file]; w.Outcome(i) != history.Info && !f.hasOneLineOps {
		f.progress = max(f.progress, w.end(i))
	}
	switch w.Outcome(i) {
	case history.OK:
		s.totals.OK++
		s.totals.Pending--
	case history.Fail:
		s.totals.Failed++
		s.totals.Pending--
	}
}

// lateOp is a new operation that was called before the horizon by which its key was cut.
type lateOp struct {
	key       *keyState
	call, end int64
	isLost    bool   // its lines are gone for good
	why       string // replaces the usual reason for giving the key up
}

// horizonOfAllCuts returns the latest horizon by which any key was cut, or longAgo if the keys are independent.
func (s *stream) horizonOfAllCuts() int64 {
	horizon := int64(longAgo)
	if s.ordersAcrossKeys {
		for _, k := range s.keys {
			horizon = max(horizon, k.horizon+s.allowedLag())
		}
	}
	return horizon
}

// accommodateLateOps takes back the cuts that late operations contradict, as far as the undo log allows. It reports
// whether the window has to be parsed again.
func (s *stream) accommodateLateOps(late []lateOp) (changed bool) {
	// The result and the hints of a completed operation may contradict the discarded operations of any key.
	contradictsAll := func(op lateOp) bool { return op.end != history.Never && op.call < s.horizonOfAllCuts() }
	if slices.ContainsFunc(late, contradictsAll) {
		changed = s.restoreKeys(s.allKeys())
		if slices.ContainsFunc(late, contradictsAll) {
			s.warnOfDiscarded("a line arrived after operations of other keys from its time had been discarded")
		}
	}
	for _, op := range late {
		k := op.key
		if op.end != history.Never {
			changed = s.restoreKeys([]*keyState{k}) || changed // which may lower k.horizon
		}
		switch {
		case op.isLost || op.end < k.horizon:
			why := cmp.Or(op.why, "a line arrived after the operations from its time had been discarded")
			s.giveUp([]*keyState{k}, why)
			changed = true
		case op.call < k.horizon:
			// The operation may be placed after the cut, so a pass is still true. But it may also belong before the
			// cut, so the start of the key is no longer the only possibility, nor is any such start in the undo log.
			k.guessed = true
			// entry.before has the cutState of each key from before the cut of that entry.
			for _, entry := range s.undoLog {
				if earlier, ok := entry.before[k]; ok && op.call < earlier.horizon {
					earlier.guessed = true
					entry.before[k] = earlier
				}
			}
		}
	}
	return changed
}
