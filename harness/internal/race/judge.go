package race

// This file compares a concurrent round with the serial ones.

import (
	"slices"
)

// finding is what a concurrent round has that no serial one has. A greater one is less severe.
type finding int

const (
	hang          finding = iota // a call that got no reply
	wrongState                   // what the reads show
	wrongOutcomes                // that state, together with which of the calls succeeded
	newError                     // an error, although the state is right
	otherReplies                 // the contents of the two replies
	nothing
)

// isRace reports whether the finding can be a violation.
func (f finding) isRace() bool { return f <= wrongOutcomes }

// judgment is the finding of a concurrent round, and what it was compared with.
type judgment struct {
	*round
	finding finding
	// hasNewError says, by client, that the call failed as it did in no serial round.
	hasNewError [2]bool
	// orders are the serial orders that may explain the round. Some may not have been played yet.
	orders [][]Call
}

// bothOrders returns the serial orders of two calls.
func bothOrders(calls []Call) [][]Call { return [][]Call{calls, {calls[1], calls[0]}} }

func (t *tester) judge(r *round) judgment {
	j := judgment{round: r, finding: wrongState, orders: bothOrders(r.Calls)}
	if t.hangs(r) {
		j.finding = hang
		return j
	}
	if r.state == nil { // it seemed to hang, until the same call timed out in a serial round
		j.finding = nothing
		return j
	}
	// A call that has failed in a new way may or may not have taken effect.
	for client, reply := range r.replies {
		j.hasNewError[client] = !reply.succeeded() && !t.hasSerialReply(r, client, func(serial *observation) bool {
			return t.areSame(reply, serial) && reply.Status != 0
		})
		if j.hasNewError[client] {
			j.orders = append(j.orders, []Call{r.Calls[1-client]})
		}
	}
	if j.hasNewError[0] && j.hasNewError[1] {
		j.orders = append(j.orders, nil)
	}
	for _, order := range j.orders {
		for _, serial := range t.serialRounds(order...) {
			if j.finding != nothing {
				j.finding = max(j.finding, t.compare(j, order, serial))
			}
		}
	}
	return j
}

// compare returns what the round of j has, and one serial round lacks.
func (t *tester) compare(j judgment, order []Call, serial *round) finding {
	fits := func(state []*observation) bool { return slices.EqualFunc(state, serial.state, t.areSame) }
	if !fits(j.state) && !slices.ContainsFunc(j.laterStates, fits) {
		return wrongState
	}
	found := nothing
	if j.hasNewError[0] || j.hasNewError[1] {
		found = newError
	}
	for i, call := range order {
		switch reply := j.replies[call.Client]; {
		case j.hasNewError[call.Client]:
		case reply.succeeded() != serial.replies[i].succeeded():
			return wrongOutcomes
		case !t.areSame(reply, serial.replies[i]):
			found = min(found, otherReplies)
		}
	}
	return found
}

// hangs reports whether a call of a concurrent round has timed out, as it did in no serial round.
func (t *tester) hangs(r *round) bool {
	for client, reply := range r.replies {
		if reply.TimedOut && !t.hasSerialReply(r, client, func(serial *observation) bool { return serial.TimedOut }) {
			return true
		}
	}
	return false
}

// hasSerialReply reports whether the call of a client in a concurrent round got a matching reply in either serial order.
func (t *tester) hasSerialReply(r *round, client int, matches func(*observation) bool) bool {
	for _, order := range bothOrders(r.Calls) {
		at := slices.Index(order, r.Calls[client])
		if slices.ContainsFunc(t.serialRounds(order...), func(serial *round) bool { return matches(serial.replies[at]) }) {
			return true
		}
	}
	return false
}

// overlapped reports whether each call of a concurrent round was sent before the other had its reply.
func (r *round) overlapped() bool {
	return r.replies[0].Start < r.replies[1].End && r.replies[1].Start < r.replies[0].End
}
