package httpadapter

// This file removes the data of the rounds of a search for races.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"time"

	"pinyon/harness/internal/async"
	"pinyon/harness/internal/race"
	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
)

// Remove implements race.Service.
func (r *racer) Remove(ctx context.Context, round int) error {
	space := r.rounds[round]
	delete(r.rounds, round)
	if space == nil || r.disposable || r.leavesData {
		return nil
	}
	err := r.remove(ctx, space)
	if space == r.first {
		err = cmp.Or(err, r.remove(ctx, r.twin))
	}
	if err != nil {
		return fmt.Errorf("to remove it by hand, delete everything whose name begins with %s. %w", r.name, err)
	}
	return nil
}

// learnReplyWhenGone repeats a part of the twin's cleanup that has just succeeded. A write may remove the data of its
// round, and GraphQL and RPC have no common way to say that it is gone.
func (r *racer) learnReplyWhenGone(ctx context.Context, op *operation) {
	if r.race.mayRemoveItsOwnUser(op) { // the reply might then be about the token, whatever its status
		return
	}
	reply := r.clients[0].raceReply(r.perform(ctx, 0, 0, r.twin, op), time.Now())
	if reply.Status != 0 && !isTemporary(reply.Status) && !refusesCredentials(reply.Status) {
		r.whenGone[op] = gistOf(reply)
	}
}

// logouts returns the parts of the cleanup that follow its last removal.
func (f *raceFile) logouts() []*operation {
	for i, op := range slices.Backward(f.cleanups) {
		if !op.onlyReads() {
			return f.cleanups[i+1:]
		}
	}
	return f.cleanups
}

// mayRemoveItsOwnUser reports whether op is the last removal of the cleanup, and has in its headers what may be the token
// of a user whom the setup has made. That comes from a write, or from a login that names the test data.
func (f *raceFile) mayRemoveItsOwnUser(op *operation) bool {
	var tokens []string
	for _, setup := range f.setups {
		kept := setup.steps[len(setup.steps)-1].keptAs
		if kept != "" && (!setup.onlyReads() || setup.uses(append(tokens, "$prefix", "$key")...)) {
			tokens = append(tokens, kept)
		}
	}
	isLastRemoval := slices.Index(f.cleanups, op) == len(f.cleanups)-len(f.logouts())-1
	headers := slices.Collect(maps.Values(op.steps[0].headers))
	return isLastRemoval && slices.ContainsFunc(headers, func(header template) bool { return header.uses(tokens...) })
}

// refusesCredentials reports whether a status is about the caller. It then says nothing about the data, which is
// still there if a write has only revoked a token.
func refusesCredentials(status int) bool {
	return status == http.StatusUnauthorized || status == http.StatusForbidden
}

// wordWithDigit matches most ids.
var wordWithDigit = lazyregexp.New(`[\w-]*\d[\w-]*`)

// gistOf returns the status and the body of a reply, without the ids.
func gistOf(reply race.Reply) string {
	return fmt.Sprint(reply.Status, wordWithDigit().ReplaceAllString(asText(reply.Value), ""))
}

// remove performs the cleanup of one round. It gives up after two tries that have removed nothing more, or after several
// seconds if the service says that it is busy.
func (r *racer) remove(ctx context.Context, space *namespace) error {
	if r.isSilent { // each further round would only cost more timeouts
		return errors.New("the service does not reply, or stays busy")
	}
	try := cleanupTry{number: 1, unfinished: map[*operation]unfinishedChain{}}
	for {
		err := r.cleanUp(ctx, space, &try)
		if err == nil || try.isLast() {
			r.isSilent = err != nil && (try.isBusy || errors.Is(r.clients[0].cause, context.DeadlineExceeded))
			return err
		}
		if try.isBusy {
			async.Sleep(ctx, time.Duration(try.number)*time.Second)
		}
		try = cleanupTry{number: try.number + 1, node: try.node + 1, unfinished: try.unfinished}
	}
}

// cleanupTry is one pass over the requests of a cleanup.
type cleanupTry struct {
	number int  // counts from 1, and starts again after each removal, so that the next one gets as many tries
	node   int  // each try goes to the next node, in case one is down
	isBusy bool // the request that failed first got 429 or 503
	// unfinished has the chains of requests that have failed after a write of theirs had succeeded, in any try so far.
	unfinished map[*operation]unfinishedChain
}

// unfinishedChain says how far a chain of requests came. If it has moved the data to the trash, say, the next try will
// find nothing at its first request, although the data is not gone.
type unfinishedChain struct {
	requests int // how many were made, including the one that failed
	failure  error
}

// isLast reports whether the cleanup is given up after it has failed in this try.
func (t *cleanupTry) isLast() bool {
	const mostTries = 4
	return t.number == mostTries || t.number > 1 && !t.isBusy
}

// cleanUp sends the requests of the cleanup that are still due, and returns the first failure. A request may depend on
// an earlier one, as emptying the trash does, so only the last try goes on after a failure.
func (r *racer) cleanUp(ctx context.Context, space *namespace, try *cleanupTry) error {
	c := r.clients[0]
	var failure, notFound error
	failureSoFar := func() error {
		// If nothing can have removed what the setup made, a cleanup that finds none of it has the wrong address.
		if failure == nil && space.isSetUp && !space.mayBeGone && !algo.All(r.race.setups, (*operation).onlyReads) {
			return notFound
		}
		return failure
	}
	for _, op := range r.dueCleanups(space) {
		// A logout would keep the next try from succeeding, or the trial from reading what the cleanup has left.
		if slices.Contains(r.race.logouts(), op) && (failureSoFar() != nil || space == r.first) {
			continue
		}
		result := r.perform(ctx, 0, try.node, space, op)
		chain := try.unfinished[op]
		mayShowAbsence := len(c.exchanges) >= chain.requests
		switch reply := c.lastExchange().reply; {
		case result.Outcome == "ok":
			space.mayBeGone = space.mayBeGone || !op.onlyReads()
			if space == r.twin && !op.onlyReads() {
				r.learnReplyWhenGone(ctx, op)
			}
		case mayShowAbsence && reply != nil && (reply.status == http.StatusNotFound || reply.status == http.StatusGone):
			notFound = c.troubleWith(op, result)
		case mayShowAbsence && space.mayBeGone && r.whenGone[op] == gistOf(c.raceReply(result, time.Now())):
		case failure == nil:
			failure = c.troubleWith(op, result)
			if reply != nil && refusesCredentials(reply.status) && space.mayBeGone {
				failure = fmt.Errorf("%w\nIf an earlier request ends the session, give the cleanup other credentials. "+
					"If this reply means that the data is gone, give the cleanup responses: {%d: ok}", failure, reply.status)
			}
			if !mayShowAbsence {
				failure = chain.failure
			} else if slices.ContainsFunc(op.steps[:len(c.exchanges)-1], func(s *step) bool { return !s.onlyReads }) {
				try.unfinished[op] = unfinishedChain{requests: len(c.exchanges), failure: failure}
			}
			try.isBusy = reply != nil && (reply.status == http.StatusTooManyRequests || reply.status == http.StatusServiceUnavailable)
			if !try.isLast() {
				return failure
			}
			continue
		default:
			continue
		}
		// The id of what is gone may be given to somebody else's data, so a second try must not send it again.
		if space.mayBeGone && !op.onlyReads() {
			space.cleanedUp = append(space.cleanedUp, op)
			// After a failure, this try stays the last. A further one might put data into a trash that has been emptied.
			if failure == nil {
				try.number = 1
			}
		}
	}
	return failureSoFar()
}

// dueCleanups returns the parts of the cleanup that a round still needs.
func (r *racer) dueCleanups(space *namespace) []*operation {
	var unset []string // a setup that failed has not made these
	for i, name := range r.keptNames {
		if space.kept[i] == nil && !space.isSetUp {
			unset = append(unset, name)
		}
	}
	return slices.DeleteFunc(slices.Clone(r.race.cleanups), func(op *operation) bool {
		return op.uses(unset...) || slices.Contains(space.cleanedUp, op)
	})
}

// finishFirstRound sends the logout of round 0, which the trial has needed to read that round after its cleanup. If the
// logout does not work, that of the twin has said so.
func (r *racer) finishFirstRound(ctx context.Context) {
	if r.first == nil || r.isFirstFinished || r.disposable || r.leavesData || r.isSilent {
		return
	}
	r.isFirstFinished = true
	for _, op := range r.dueCleanups(r.first) {
		if slices.Contains(r.race.logouts(), op) {
			r.perform(ctx, 0, 0, r.first, op)
		}
	}
}

// removeRest removes the rounds that are left, as they are if Pinyon is killed. A repeated call returns the same error,
// since the data of a failed cleanup stays.
func (r *racer) removeRest(ctx context.Context) error {
	for _, round := range slices.Backward(slices.Sorted(maps.Keys(r.rounds))) {
		r.failureOfRest = cmp.Or(r.failureOfRest, r.Remove(ctx, round))
	}
	r.finishFirstRound(ctx)
	return r.failureOfRest
}
