package follow

// This file decides what becomes of a key that did not pass a round, although it has got back all the lines that the
// stream still had. stream.round calls handleProblems, which chooses among these:
//
//   - Wait, because late lines may still explain the violation. The user is told of a "possible" violation.
//   - Report the violation, once confirm.go has confirmed it. That ends the check, unless --keep-going is set. Then
//     the operations that show the violation are left out, and the key goes on.
//   - Give up the key as undecided, and restart it with the next calls.

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline"
	"pinyon/internal/pipeline/internal/retries"
)

// handleProblems deals with the parts of a verdict that did not pass. It returns the final result of the stream, or
// else whether the window needs another check in this round.
func (s *stream) handleProblems(ctx context.Context, problems []problem) (r *pipeline.Result, checkAgain bool) {
	s.markSuspects(problems, false /* inputIsComplete */)
	// A violation that rests on a guessed oracle (needsGuess) does not end the check, so a faulty store soon has
	// one on every key. One explanation is enough, unless the user has asked for all.
	reportedGuess := slices.ContainsFunc(problems, func(p problem) bool {
		return p.needsGuess && p.keys[0].suspicion.reported
	})
	for _, p := range problems {
		switch why := s.whyProvisional(p); {
		case p.disputedOracle != "": // later hints may settle the dispute
		case p.part.Kind == spec.Unknown && (!s.isLong || s.whyKeepAll != ""): // the final check will try again
		case p.part.Kind == spec.Unknown:
			s.giveUp(p.keys, p.part.Reason) // a later check would run out of its budget as well
		case s.inGracePeriod(p):
		case why != "" && p.needsGuess && p.Guess.Used().Doubt() != "", // the guess is doubtful, so no explanation
			why != "" && p.needsGuess && reportedGuess && !s.KeepGoing:
			s.notifyOfPossibleViolation(why)
		case why != "":
			reportedGuess = reportedGuess || p.needsGuess
			s.reportPossible(ctx, p)
			s.notifyOfPossibleViolation(why)
		case !s.totals.Partial && !p.needsGuess && !s.KeepGoing && !s.hidesRecentResults() && !s.hasOneLineOps():
			// The window is the whole history, no recent result was taken as pending to await calls that might explain
			// it, and nothing was assumed. So the ordinary check gives the best report.
			return s.checkAsWhole(ctx), false
		default:
			r = s.reportViolation(ctx, p)
			if r != nil && s.stopsAtViolation() {
				return r, false
			}
			checkAgain = checkAgain || p.keys[0].suspicion == nil // unless it waits for more lines
		}
	}
	// At the limit on memory, this gives up the key with the most operations.
	s.freeMemoryIfNeeded()
	return nil, checkAgain
}

// stopsAtViolation reports whether the first violation ends the check. To go on, a stream must be able to discard.
func (s *stream) stopsAtViolation() bool { return !s.KeepGoing || s.whyKeepAll != "" }

// markSuspects gives a suspicion to each key that has not passed, so that the report on one such key does not show
// the others as passed. A suspicion records when the failure was found, by the real clock (since) and by the
// history's (at). inputIsComplete says that the input has ended and no line is missing.
func (s *stream) markSuspects(problems []problem, inputIsComplete bool) {
	for _, p := range problems {
		k := p.keys[0]
		if k.suspicion == nil || p.part.Kind == spec.Unknown {
			k.suspicion = &suspicion{since: time.Now(), at: s.present()}
		}
		k.suspicion.certain = inputIsComplete && p.part.Kind == spec.Violation && len(p.keys) == 1 && !k.guessed
	}
}

// inGracePeriod reports whether a violation is still waiting for late lines. If so, it schedules another round.
// Punctual says that no line comes late.
func (s *stream) inGracePeriod(p problem) bool {
	end := p.keys[0].suspicion.since.Add(gracePeriod)
	if s.Punctual || !time.Now().Before(end) {
		return false
	}
	s.recheckBy(end)
	return true
}

// recheckBy makes sure of another round by the time t, even if no more lines come.
func (s *stream) recheckBy(t time.Time) {
	if s.recheckAt.IsZero() || t.Before(s.recheckAt) {
		s.recheckAt = t
	}
}

// hasBacklog reports whether lines are waiting to be read, and the window has room for them.
func (s *stream) hasBacklog() bool {
	writerIsAhead := s.hurried || slices.ContainsFunc(s.files, func(f *inputFile) bool { return f.hasMore() })
	return writerIsAhead && !s.inputEnded && !s.outOfMemory()
}

// whyProvisional says why later lines could undo the violation p. It returns "" if they cannot, if they are assumed
// not to, or if p is no violation.
func (s *stream) whyProvisional(p problem) string {
	if p.part.Kind != spec.Violation {
		return ""
	}
	level := &p.Definitions.Level
	subject := p.Report.Subject
	// mayChange says why later lines could change how these operations are interpreted, or is "".
	mayChange := whyReadingMayChange(p.Result)
	usesHints := len(s.windowOptions.Definitions.Oracles) > 0 || p.needsGuess
	// Subject.Provisional says that the model might decode these operations differently if others followed. A long
	// history is assumed to go on as it began, but not while lines are waiting that can tell. A retry, however,
	// must be expected at any time.
	awaitsRetry := mayChange == retries.MayBeRetried || mayChange == retries.MayBeDisputed
	assumedStable := s.isLong && subject.Separable && mayChange == subject.Provisional && !awaitsRetry
	switch {
	case mayChange != "" && !assumedStable:
		return mayChange
	case mayChange != "" && s.hasBacklog():
		s.recheckBy(time.Now().Add(gracePeriod))
		return mayChange
	// s.level is zero unless the level is linearizability or a bound on staleness. Without real time, a read may
	// see a write that is called later.
	case s.level.Order == nil && !isLinearizability(level), subject.View.NoRealTime():
		return laterOpMayExplain(level.Name)
	// An operation in flight counts as pending, and later writes may show that the store writes in batches.
	case p.part.MayRestOnGaps:
		return laterLinesMayShowRoom
	// The hints of an operation that is still in flight could undo the violation, unless hints are a total order.
	case usesHints && (s.whyKeepAll != "" || !s.hintsAreOrdered(p.windowCheck)):
		return pendingOpsLackHints
	case p.needsGuess && !s.inputEnded && !s.outOfMemory():
		return guessMayBeRefuted
	// The input was interrupted or truncated.
	case s.inputEnded && s.endedEarly:
		return "a call that has not been recorded yet may explain it"
	case s.awaitsOneLineOps(p.keys[0].suspicion.at):
		return inFlightOpsMissing
	}
	return ""
}

// awaitsOneLineOps reports whether an operation that was in flight at the given time may still be missing, because
// its only line is written when it ends.
func (s *stream) awaitsOneLineOps(at int64) bool {
	return s.hasOneLineOps() && s.present() <= at+int64(s.longestCall())
}

// reportPossible passes a violation that is not certain to Options.Violation, once. confirm returns a second check
// that shows and explains the violation, or nil and the reason why there is none.
func (s *stream) reportPossible(ctx context.Context, p problem) {
	if suspicion := p.keys[0].suspicion; !suspicion.reported && s.Violation != nil {
		if c, _ := s.confirm(ctx, p.keys, false /* final */); c != nil {
			s.Violation(s.resultForWhole(c), false /* certain */)
		}
		suspicion.reported = true
	}
}

// reportViolation confirms and explains the violation p, counts it, and returns it as a result. If it cannot be
// confirmed, the keys are given up and the result is nil. Either way, the next check will not find it again.
// But if the explanation shows that later lines may undo it, the result is nil and the suspicion stays.
func (s *stream) reportViolation(ctx context.Context, p problem) *pipeline.Result {
	c, whyUnconfirmed := s.confirm(ctx, p.keys, s.inputEnded)
	if c == nil {
		s.giveUp(p.keys, whyUnconfirmed)
		return nil
	}
	if why := s.whyAmbiguous(ctx, p); why != "" {
		s.giveUp(p.keys, why)
		return nil
	}
	// Only a check that explains may tell that another design of the store fails just for lack of room in the log.
	switch {
	case !mayRestOnGaps(c.Result):
	case !s.inputEnded:
		s.notifyOfPossibleViolation(laterLinesMayShowRoom)
		return nil
	case !s.isComplete:
		s.giveUp(p.keys, laterLinesMayShowRoom)
		return nil
	case s.remarks.gapsAreUnusable():
		s.giveUp(p.keys, "discarded operations show that the log may have had room for a pending write; "+
			"check the finished history without --follow")
		return nil
	}
	if !s.inputEnded {
		if why := p.Report.Subject.Provisional; why != "" {
			s.assume("later lines are like those so far, although " + why)
		}
		if p.needsGuess {
			s.assume("no later hint refutes the inferred oracle " + p.Guess.Used().Oracle)
		}
		if s.hasOneLineOps() {
			s.assume(fmt.Sprintf("no line is more than %v late", s.longestCall()))
		}
	}
	explanation := c.Report.Anomaly(c.Report.FirstViolation())
	s.skipViolation(p.keys, c, explanation)
	if s.totals.Anomalies == nil {
		s.totals.Anomalies = map[string]int64{}
	}
	s.totals.Anomalies[string(explanation.Name)]++
	// Give the result the totals, and a verdict for every key.
	r := s.resultForWhole(c)
	if s.KeepGoing && s.Violation != nil {
		s.Violation(r, true /* certain */)
	}
	s.firstViolation = cmp.Or(s.firstViolation, r)
	return r
}

// maxRecheckedOps is how many operations of a key one round checks again in search of further violations. After
// that, the round skips everything up to the newest line.
const maxRecheckedOps = 100_000

// skipViolation leaves out the operations that make the check c of some keys a violation, so that the stream can go
// on. If a read of a register is to blame, it is enough to delete the reads up to then, and later explanations still
// have the writes. Otherwise the keys are restarted.
func (s *stream) skipViolation(keys []*keyState, c *windowCheck, explanation *anomaly.Anomaly) {
	k := keys[0]
	v := c.Report.Subject.View
	skipUntil := s.counterexampleEnd(c, explanation)
	s.recheckedOps[k] += v.N
	if s.recheckedOps[k] >= maxRecheckedOps {
		skipUntil = s.greatestProgress()
	}
	readLines := map[linePos]bool{} // the call and the completion of each read
	blamesRead := false
	for x := 0; x < v.N && v.Read != nil; x++ {
		if i := c.windowOp(int32(x)); v.Read[x] && c.window.joinedEnd(i) <= skipUntil {
			for _, attempt := range c.window.attemptsOf(i) {
				if !c.window.inFlight(attempt) {
					readLines[c.window.callLine(attempt).linePos] = true
					readLines[c.window.doneLine(attempt).linePos] = true
				}
			}
			// The Culprit is the operation with the impossible result. At is its index in the history.
			isBlamed := func(op anomaly.Op) bool { return op.Culprit && op.At == v.Ops[x] }
			blamesRead = blamesRead || slices.ContainsFunc(explanation.Ops, isBlamed)
		}
	}
	// Only the machine of a register has the capability Tokens, which names the values that operations read and
	// write.
	isRegister := spec.CapabilitiesOf(c.plainSubject.Machine(context.Background(), v, false)).Tokens != nil
	// A key with more operations than the undo log holds lines (undoLines) is too long to check again.
	opsLeft := v.N - len(readLines)/2
	if !blamesRead || !isRegister || len(keys) > 1 || k.starts != nil || k.guessed || opsLeft > s.undoLines {
		s.restartKeys(keys, spec.Violation, "", skipUntil)
		return
	}
	s.lines = slices.DeleteFunc(s.lines, func(l line) bool { return readLines[l.linePos] })
	s.lostLines = true
	s.isLong = true
	s.totals.Partial = true
	k.pastVerdict = spec.Violation
	k.suspicion = nil
}

// counterexampleEnd is the time by which the completed operations of a counterexample have returned. It leaves out
// those that the counterexample treats as pending (InFlight).
func (s *stream) counterexampleEnd(c *windowCheck, explanation *anomaly.Anomaly) int64 {
	h := c.Report.Raw
	end := int64(longAgo)
	for _, i := range explanation.Needs {
		if _, inFlight := slices.BinarySearch(explanation.InFlight, i); !inFlight && h.Outcome(int(i)) != history.Info {
			end = max(end, h.Return(int(i))+h.Header.TimeOrigin)
		}
	}
	if end == longAgo {
		return s.greatestProgress()
	}
	return end
}

// giveUp makes the verdict on some keys unknown, and restarts them with the next calls.
func (s *stream) giveUp(keys []*keyState, why string) {
	if slices.ContainsFunc(keys, func(k *keyState) bool { return k.pastVerdict != spec.Unknown }) {
		s.notify(describeKeys(keys) + " is undecided: " + why)
	}
	s.restartKeys(keys, spec.Unknown, why, s.greatestProgress())
}

// describeKeys names some keys in a notice.
func describeKeys(keys []*keyState) string {
	if len(keys) != 1 || keys[0].name == "" {
		return "the history"
	}
	const maxLength = 80
	return "key " + anomaly.Clip(history.Readable(keys[0].name), maxLength)
}
