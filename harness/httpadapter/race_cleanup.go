package httpadapter

// This file sends the cleanup of a round. Package race judges it, by what the reads show afterwards.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"pinyon/harness/adapter"
	"pinyon/harness/internal/async"
	"pinyon/harness/internal/race"
	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/phrase"
)

// Remove implements race.Service.
func (r *racer) Remove(ctx context.Context, round int) (removal race.Removal, _ error) {
	for _, space := range r.spacesToClean(round) {
		space.isRemoved = true
		if !space.mayHaveData() {
			continue
		}
		removal.Failure = cmp.Or(removal.Failure, r.lostByFailedSetup(space))
		for _, op := range r.dueCleanups(space, r.race.removals()) {
			r.cleanUp(ctx, space, op, &removal)
		}
		// If nothing can have removed what the setup made, a cleanup that finds none of it has the wrong address.
		if space.isSetUp && !space.mayBeGone && !algo.All(r.race.setups, (*operation).onlyReads) {
			removal.Failure = cmp.Or(removal.Failure, space.notFound)
		}
	}
	removal.ReusesIDs = r.reusesIDs
	return removal, nil
}

// Release implements race.Service.
func (r *racer) Release(ctx context.Context, round int) error {
	var logout race.Removal
	for _, space := range r.spacesToClean(round) {
		for _, op := range r.dueCleanups(space, r.race.cleanups[len(r.race.removals()):]) {
			r.cleanUp(ctx, space, op, &logout)
		}
	}
	delete(r.rounds, round)
	if text := cmp.Or(logout.Failure, logout.Refusal); text != "" {
		return errors.New(text)
	}
	return nil
}

// mayHaveData is false if the setup has failed before its first write, as at a login.
func (n *namespace) mayHaveData() bool { return n.isSetUp || n.hasBegunWriting }

// spacesToClean returns the namespaces of a round, unless the test data is to stay.
func (r *racer) spacesToClean(round int) []*namespace {
	switch space := r.rounds[round]; {
	case space == nil || r.disposable || r.leavesData:
		return nil
	case space == r.first:
		return []*namespace{r.first, r.twin}
	default:
		return []*namespace{space}
	}
}

// removals returns the parts of the cleanup up to its last write. The reads after that are a logout.
func (f *raceFile) removals() []*operation {
	for i, op := range slices.Backward(f.cleanups) {
		if !op.onlyReads() {
			return f.cleanups[:i+1]
		}
	}
	return nil
}

// dueCleanups leaves out the parts that need something which a failed setup has not made.
func (r *racer) dueCleanups(space *namespace, parts []*operation) []*operation {
	var unset []string
	for i, name := range r.keptNames {
		if space.kept[i] == nil && !space.isSetUp {
			unset = append(unset, name)
		}
	}
	return slices.DeleteFunc(slices.Clone(parts), func(op *operation) bool { return op.uses(unset...) })
}

// lostByFailedSetup returns a failure if the setup may have made something whose id the cleanup needs, and never got.
func (r *racer) lostByFailedSetup(space *namespace) string {
	isNeeded := func(op *operation) bool { return op.uses(space.lostVariable) }
	if space.lostVariable == "" || !slices.ContainsFunc(r.race.cleanups, isNeeded) {
		return ""
	}
	return fmt.Sprintf("The reply to a request of the setup was lost, so the cleanup had no %s. %s",
		space.lostVariable, space.setupFailure)
}

// cleanUp performs one part of the cleanup, and adds what became of it to removal.
func (r *racer) cleanUp(ctx context.Context, space *namespace, op *operation, removal *race.Removal) {
	if r.isSilent { // each further request would only cost more timeouts
		removal.Failure = cmp.Or(removal.Failure, "The service does not reply, or stays busy")
		return
	}
	c := r.clients[0]
	for next := 0; next < len(op.steps); {
		result := r.performUntilAnswered(ctx, space, op, next)
		x := c.lastExchange()
		status := x.status()
		next = slices.Index(op.steps, x.step) + 1
		removal.Outcome += fmt.Sprint(status, " ")
		for _, sent := range c.exchanges {
			if space != r.twin {
				removal.Transcript += c.show(sent)
			}
		}
		isNotFound := status == http.StatusNotFound || status == http.StatusGone
		switch {
		case result.Outcome == "ok" && r.isNewRedirect(space, x):
			removal.Refusal = cmp.Or(removal.Refusal, c.troubleAt(unexpected, op.name.Line,
				"the cleanup was redirected to another place than in the first round, perhaps to a login").Error())
			return
		case result.Outcome == "ok" && !isNotFound:
			space.mayBeGone = space.mayBeGone || !op.onlyReads()
			return
		case isHeldBack(c.cause) && r.reusesIDs && space.mayBeGone: // its id now belongs to other data
			return
		case !isNotFound:
			removal.IsHeldBack = removal.IsHeldBack || isHeldBack(c.cause)
			r.noteFailure(op, result, removal)
			return
		case result.Outcome != "ok":
			space.notFound = cmp.Or(space.notFound, c.troubleWith(op, result).Error())
		}
		// A write may have done what this request does, such as moving the data to the trash. The rest of the chain is
		// then still due. If a search has found nothing, there is nothing to remove.
		if next == len(op.steps) || x.step.onlyReads {
			return
		}
		if op.steps[next].uses("$previous") {
			removal.Failure = cmp.Or(removal.Failure, c.troubleAt(unexpected, op.name.Line, "a request of the cleanup "+
				"found nothing, so the next one had no $previous, and was not sent. Let it use $prefix or an id").Error())
			return
		}
	}
}

// noteFailure adds the failure of the latest operation to removal.
func (r *racer) noteFailure(op *operation, result adapter.Result, removal *race.Removal) {
	c := r.clients[0]
	text := c.troubleWith(op, result).Error()
	switch status := c.lastExchange().status(); {
	case race.RefusesCredentials(status):
		removal.Failure = cmp.Or(removal.Failure, fmt.Sprintf("%s\nIf an earlier request ends the session, give the cleanup "+
			"other credentials. If this reply means that the data is gone, give the cleanup responses: {%d: ok}", text, status))
	case race.IsTransient(status):
		removal.Failure = cmp.Or(removal.Failure, text)
	default:
		removal.Refusal = cmp.Or(removal.Refusal, text)
	}
}

// performUntilAnswered performs a part of the cleanup, from the request with the index first. It repeats a request that
// fails for the moment, but none that has succeeded: the id of what is gone may be somebody else's by then.
func (r *racer) performUntilAnswered(ctx context.Context, space *namespace, op *operation, first int) adapter.Result {
	const triesAfterError, triesWhileBusy = 2, 4
	c := r.clients[0]
	c.resume = resumption{step: first}
	for try, node := 1, 0; ; node++ { // each try goes to the next node, in case one is down
		result := r.performWithinLimit(ctx, node, space, op)
		x := c.lastExchange()
		status := x.status()
		if result.Outcome == "ok" || !race.IsTransient(status) || x.request == nil || isHeldBack(c.cause) {
			return result
		}
		if x.step != op.steps[first] {
			first = slices.Index(op.steps, x.step)
			try = 1
		}
		isBusy := status == http.StatusTooManyRequests || status == http.StatusServiceUnavailable
		if x.isThrottled() || try == triesWhileBusy || try >= triesAfterError && !isBusy {
			r.isSilent = isBusy || errors.Is(c.cause, context.DeadlineExceeded)
			return result
		}
		if isBusy {
			async.Sleep(ctx, time.Duration(try)*time.Second)
		}
		space.mayBeGone = space.mayBeGone || !x.step.onlyReads // only the reply may have been lost
		c.resume = resumption{step: first, previous: x.previous(), earlier: x.earlier}
		try++
	}
}

// wordWithDigit matches most ids.
var wordWithDigit = lazyregexp.New(`[\w-]*\d[\w-]*`)

// isNewRedirect reports whether a request of the cleanup was answered by a redirect that it did not get in round 0. A
// form answers with a redirect if it succeeds, but also if the session has ended.
func (r *racer) isNewRedirect(space *namespace, x *exchange) bool {
	place := ""
	if x.status() >= http.StatusMultipleChoices && x.status() < http.StatusBadRequest {
		place, _, _ = strings.Cut(x.reply.header.Get("Location"), "?")
		place = phrase.JoinNonEmpty(" ", "to", wordWithDigit().ReplaceAllString(place, ""))
	}
	if space == r.first {
		r.usualRedirects[x.step] = place
	}
	return place != "" && place != r.usualRedirects[x.step]
}

// removeRest removes the rounds that are left, as they are if Pinyon is killed, and ends the session. A repeated call
// returns the same error, since the data of a failed cleanup stays.
func (r *racer) removeRest(ctx context.Context) error {
	for _, round := range slices.Backward(slices.Sorted(maps.Keys(r.rounds))) {
		var removal race.Removal
		if !r.rounds[round].isRemoved {
			removal, _ = r.Remove(ctx, round)
		}
		if text := cmp.Or(removal.Failure, removal.Refusal); text != "" {
			r.failureOfRest = cmp.Or(r.failureOfRest, errors.New(text))
		}
		r.failureOfRest = cmp.Or(r.failureOfRest, r.Release(ctx, round))
	}
	var logout race.Removal
	if r.first != nil && (r.first.mayHaveData() || r.session.hasLoggedIn) && !r.session.hasEnded {
		r.session.hasEnded = true
		for _, op := range r.dueCleanups(r.first, r.race.lastLogouts) {
			r.cleanUp(ctx, r.first, op, &logout)
		}
	}
	if text := cmp.Or(logout.Failure, logout.Refusal); text != "" {
		r.failureOfRest = cmp.Or(r.failureOfRest, errors.New(text))
	}
	return r.failureOfRest
}
