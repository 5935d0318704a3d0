package follow

// This file runs one round of a stream: parse the window, check it, discard what the keys that passed no longer need,
// and deal with the keys that did not pass. The main loop in stream.go starts a round whenever enough lines or time
// have gone by. The steps themselves are in admit.go, check.go, prune.go and verdict.go.

import (
	"context"
	"errors"
	"slices"
	"time"

	"pinyon/internal/pipeline"
)

// round checks the window and discards what it can. It returns the final result of the stream, or nil to go on.
func (s *stream) round(ctx context.Context) *pipeline.Result {
	s.recheckAt = time.Time{}
	defer s.publishTotals()
	defer s.notifyIfStalled()
	defer clear(s.recheckedOps)
	for {
		_, problems, err := s.checkAndPrune(ctx, false /* final */)
		if err != nil {
			return s.resultForError(ctx, err)
		}
		s.linesAtError = 0 // any error that later lines might mend is gone now
		// For each key that did not pass: wait for more lines, report the violation, or give the key up.
		result, checkAgain := s.handleProblems(ctx, s.giveUpAmbiguitiesIfFull(problems))
		if !checkAgain {
			return result
		}
	}
}

// giveUpAmbiguitiesIfFull gives up the keys whose violations are ambiguous, if memory has run out, since nothing is
// discarded while they last. It returns the other problems.
func (s *stream) giveUpAmbiguitiesIfFull(problems []problem) (left []problem) {
	isFull := s.outOfMemory()
	for _, p := range problems {
		if isFull && p.Ambiguity != nil {
			s.giveUp(p.keys, "when memory ran out, "+p.ambiguityInOneLine())
		} else {
			left = append(left, p)
		}
	}
	return left
}

// maxPruningTurns is how many turns of checkAndPrune may discard lines. Without a limit, two keys could fail in turn
// forever, each discarding the lines that the other's failure has just brought back.
const maxPruningTurns = 3

// checkAndPrune checks the window and prunes the keys that passed. A key that did not pass gets back its withheld and
// recently discarded lines, and the window is checked again, until no failing key has any more to get back. A stream
// that is behind its input leaves that repetition to the next round.
//
// final says that no more lines will come; then nothing is pruned. The results are the checks of the last turn, and
// the problems that remain.
func (s *stream) checkAndPrune(ctx context.Context, final bool) (checks []*windowCheck, problems []problem, err error) {
	for turn := 0; ; turn++ {
		w, err := s.admitLines()
		if err != nil {
			return nil, nil, err
		}
		checks, err = s.checkWindow(ctx, w, final)
		// New operations change how discarded ones are interpreted. Try again with all lines that can be brought back.
		if errors.Is(err, errReadingChanged) && s.restoreAll() {
			continue
		}
		if err != nil {
			return nil, nil, err
		}
		s.totals.Held = w.Len() // the operations in memory
		problems = nil
		// prune saves here how each key stood before its cut, for the undo log.
		before := map[*keyState]cutState{}
		for _, c := range checks {
			passed, failed := s.recordPasses(c)
			passed, disputes := s.takeEvidence(c, passed) // for or against a guessed oracle; see guess.go
			problems = slices.Concat(problems, failed, disputes)
			s.checkHints(c)
			s.measureLags(ctx, w, c) // how stale the reads were, for the totals
			// A cut holds only under the chosen reading of the results. It could make another reading fail, and so
			// turn an ambiguity into a violation.
			if final {
				s.joinLastWindow(ctx, c, passed)
			} else if turn < maxPruningTurns && c.Ambiguity == nil {
				s.prune(ctx, c, passed, before)
			}
		}
		s.removeMarkedLines(w, before)
		found := len(problems)
		problems = slices.DeleteFunc(problems, func(p problem) bool { return s.restoreKeys(p.keys) })
		restored := found - len(problems)
		if restored == 0 || s.hurried && !final {
			s.uncheckedLines += restored // so that there is a next round even if no more lines come
			// judgeGuess settles the disputes that it can, and marks the violations that rest on a guessed oracle.
			return checks, s.judgeGuess(ctx, problems, final), nil
		}
	}
}
