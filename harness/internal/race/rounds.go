package race

// This file has the record of one round.

import (
	"slices"
	"time"
)

// round is a Plan with its results.
type round struct {
	Plan
	pair    *pair // for which it was played, or nil in the trial
	gap     gap   // in which it has its Pause
	ended   time.Time
	hasHung bool           // a concurrent call has timed out, as that write never had in a serial round
	replies []*observation // one for each call
	state   []*observation // one for each read; nil until the data has been read
	// additions counts the committed changes that add up, by shape. log is kept only if the round has a Pause.
	additions map[string]int
	log       *Log
	// hasFailed says that its setup has failed, or that a call was held back.
	hasFailed bool
	// isCopy says that it only tests for crowding. Its second call then waits for no job, since that would ease a queue.
	isCopy bool
	// laterStates are what further reads of a suspicious round have shown. It is right if any state is.
	laterStates [][]*observation
	// afterCleanup is what the reads have shown after the cleanup, if they were made.
	afterCleanup []*observation

	repetitions        map[*noise]repetition // see evidence.repetitionsAcrossCalls
	repetitionsVersion int
}

func (r *round) hasTransientError() bool {
	return slices.ContainsFunc(r.replies, (*observation).mayBeTransient)
}

// addToPair keeps a concurrent round.
func (r *round) addToPair() {
	if r.Pause != nil {
		r.pair.paused = append(r.pair.paused, r)
	} else {
		r.pair.concurrent = append(r.pair.concurrent, r)
	}
}

func (r *round) isThrottled() bool { return slices.ContainsFunc(r.replies, (*observation).isThrottled) }

// again returns a round with the plan of r that has yet to be played.
func (r *round) again() *round { return &round{Plan: r.Plan, pair: r.pair, gap: r.gap} }
