package race

import (
	"slices"

	"pinyon/internal/algo"
)

// This file finds what has kept the rounds of a pair from showing a race.

// An obstacle makes a pair vacuous.
type obstacle int

const (
	noObstacle obstacle = iota
	throttled
	noOverlap
	callFailed
	needsOtherWrite
	bothFailed
	readsFailed
	noEffect
)

func (o obstacle) String() string {
	return map[obstacle]string{
		throttled:       "a rate limit kept refusing calls",
		noOverlap:       "the calls never overlapped",
		callFailed:      "a call always failed",
		needsOtherWrite: "a call works only after another write",
		bothFailed:      "both calls kept failing",
		readsFailed:     "all reads failed",
		noEffect:        "no read shows an effect of either call",
	}[o]
}

// advice returns a sentence for the end of the warning, or "".
func (o obstacle) advice() string {
	if o != needsOtherWrite {
		return ""
	}
	return ". Test those pairs with a file whose setup makes that write, and name the others with --only"
}

// obstacleOf takes the writes whose effect no read shows.
func (e *evidence) obstacleOf(s standing, unseen []string) obstacle {
	concurrent := algo.Map(slices.Concat(s.judgments, s.pausedJudgments()), func(j judgment) *round { return j.round })
	if s.isThrottled() {
		return throttled
	}
	if !slices.ContainsFunc(concurrent, (*round).overlapped) {
		return noOverlap
	}
	serial := slices.Concat(algo.Map(bothOrders(s.calls), func(order []Call) []*round { return e.serialRounds(order...) })...)
	for _, call := range s.calls {
		hasSuccess := func(r *round) bool {
			return r.Calls[0].Write == call.Write && r.replies[0].succeeded() || r.endsWithSuccessOf(call.Write)
		}
		switch {
		case slices.ContainsFunc(slices.Concat(serial, concurrent), hasSuccess):
		case slices.ContainsFunc(e.serialRounds(Call{Write: call.Write}), hasSuccess):
			return callFailed
		default:
			return needsOtherWrite
		}
	}
	hasNoRead := func(r *round) bool {
		return algo.All(algo.Identity(len(r.state)), func(read int32) bool { return e.hasLostRead(r, int(read)) })
	}
	successes := func(r *round) int { return algo.Count(r.replies, (*observation).succeeded) }
	// The service may have begun to refuse all writes on the way, as when a session has expired.
	refusals := algo.Count(concurrent, func(r *round) bool { return r.replies[0].IsRefusal && r.replies[1].IsRefusal })
	switch {
	case 2*refusals > len(concurrent), algo.All(concurrent, func(r *round) bool { return successes(r) == 0 }):
		return bothFailed
	case algo.All(serial, hasNoRead):
		return readsFailed
	case slices.Contains(unseen, s.calls[0].Write) && slices.Contains(unseen, s.calls[1].Write) &&
		algo.All(serial, func(r *round) bool { return successes(r) == 2 }):
		return noEffect
	}
	return noObstacle
}
