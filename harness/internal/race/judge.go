package race

// This file compares a concurrent round with the serial ones.

import (
	"maps"
	"net/http"
	"slices"

	"pinyon/internal/algo"
)

// finding is what a concurrent round has that no serial one has. A greater one is less severe.
type finding int

const (
	hang           finding = iota // a call that got no reply
	wrongState                    // what the reads show
	wrongOutcomes                 // that state, together with which of the calls succeeded
	repeatedChange                // a change that the proxy has seen committed so often
	serverError                   // a 5xx or a broken connection, although the state is right
	lateJob                       // a state, unless the second call came before the job of the first
	newError                      // any other error, although the state is right
	otherReplies                  // the contents of the two replies
	nothing
)

// isRace reports whether the finding can be a violation.
func (f finding) isRace() bool { return f <= serverError }

// judgment is the finding of a concurrent round, and what it was compared with.
type judgment struct {
	*round
	finding finding
	// isUnusual says, by client, that the call failed in another way than a serial order usually refuses it. The orders
	// without that call then count too.
	isUnusual [2]bool
	// orders are the serial orders that may explain the round. Some may not have been played yet.
	orders [][]Call
}

// bothOrders returns the serial orders of two calls.
func bothOrders(calls []Call) [][]Call { return [][]Call{calls, {calls[1], calls[0]}} }

func (e *evidence) judge(r *round) judgment {
	orders := bothOrders(r.Calls)
	j := e.judgeBy(r, orders)
	// A pause delays the call's job too, which without one may always come before the other call.
	if more := e.withLateJobs(orders); isDamage(j) && len(more) > len(orders) {
		if j = e.judgeBy(r, more); !isRace(j) {
			j.finding = lateJob
		}
	}
	return j
}

// judgeBy compares r with some serial orders of both calls.
func (e *evidence) judgeBy(r *round, orders [][]Call) judgment {
	j := judgment{round: r, finding: wrongState, orders: orders}
	if r.hasHung {
		j.finding = hang
		return j
	}
	for client, reply := range r.replies {
		j.isUnusual[client] = reply.mayBeTransient() || !reply.succeeded() && e.serialShare(r, client) <= 0.5
		if j.isUnusual[client] {
			j.orders = append(j.orders, []Call{r.Calls[1-client]})
		}
	}
	if j.isUnusual[0] && j.isUnusual[1] {
		j.orders = append(j.orders, nil)
	}
	for _, order := range j.orders {
		for _, serial := range e.serialRounds(order...) {
			if j.finding != nothing {
				j.finding = max(j.finding, e.compare(j, order, serial))
			}
		}
	}
	if !isRace(j) && e.repeatedIn(j) != nil {
		j.finding = repeatedChange
	} else if j.finding == newError && e.newErrorIn(j, isServerError) >= 0 {
		j.finding = serverError
	}
	return j
}

// newErrorIn returns the client whose call in j failed as it did in neither order, or -1.
func (e *evidence) newErrorIn(j judgment, matches func(*observation) bool) int {
	for client, reply := range j.replies {
		if !j.isUnusual[client] || !matches(reply) {
			continue
		}
		if e.serialShare(j.round, client) == 0 || isServerError(reply) && e.areSerialErrorsStray(j.pair) {
			return client
		}
	}
	return -1
}

// areSerialErrorsStray reports whether the serial rounds have too few errors to excuse those of a pair's concurrent rounds.
// A gateway's occasional error must not hide a deadlock.
func (e *evidence) areSerialErrorsStray(p *pair) bool {
	count := func(rounds []*round) int { return algo.Count(rounds, (*round).hasTransientError) }
	own := slices.Concat(algo.Map(e.distinct(bothOrders(p.calls)), func(order []Call) []*round { return e.serialRounds(order...) })...)
	isOnlyOne := count(slices.Concat(slices.Collect(maps.Values(e.serial))...)) == 1
	return isOnlyOne || 4*count(p.concurrent) > 3*len(p.concurrent) && count(own) <= max(1, len(own)/8)
}

func isServerError(reply *observation) bool {
	return !reply.IsExpected && (reply.Status == 0 || reply.Status >= http.StatusInternalServerError)
}

// compare returns what the round of j has, and one serial round lacks.
func (e *evidence) compare(j judgment, order []Call, serial *round) finding {
	fits := func(state []*observation) bool { return slices.EqualFunc(state, serial.state, e.areSame) }
	if !fits(j.state) && !slices.ContainsFunc(j.laterStates, fits) {
		return wrongState
	}
	found := nothing
	if j.isUnusual[0] || j.isUnusual[1] {
		found = newError
	} else if !maps.Equal(e.repetitionsAcrossCalls(j.round), e.repetitionsAcrossCalls(serial)) {
		found = otherReplies
	}
	for i, call := range order {
		switch reply := j.replies[call.Client]; {
		case j.isUnusual[call.Client] && !reply.IsRefusal: // it may or may not have taken effect
		case reply.succeeded() != serial.replies[i].succeeded():
			return wrongOutcomes
		case !e.areSame(reply, serial.replies[i]):
			found = min(found, otherReplies)
		}
	}
	return found
}

// serialShare returns how often a client got the reply that it has in the concurrent round r, as a share of the rounds
// of the serial order in which that was most common.
func (e *evidence) serialShare(r *round, client int) (share float64) {
	for _, order := range bothOrders(r.Calls) {
		at := slices.Index(order, r.Calls[client])
		rounds := e.serialRounds(order...)
		same := algo.Count(rounds, func(serial *round) bool {
			// The noise of an error that may be chance is never learned, so only its status can be compared.
			own := r.replies[client]
			return e.areSame(own, serial.replies[at]) || own.mayBeTransient() && haveSameSource(own, serial.replies[at])
		})
		share = max(share, float64(same)/float64(max(len(rounds), 1)))
	}
	return share
}

// overlapped reports whether each call of a concurrent round was sent before the other had its reply.
func (r *round) overlapped() bool {
	return r.replies[0].Start < r.replies[1].End && r.replies[1].Start < r.replies[0].End
}
