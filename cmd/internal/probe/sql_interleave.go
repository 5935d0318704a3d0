package probe

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"pinyon/engine/history"
	"pinyon/harness"
	"pinyon/internal/lazyregexp"
)

// This file plays one scenario: two or three transactions whose statements ("moves") are sent in a fixed order, to
// provoke an anomaly. An example is "A r x; B r x; A w x 11; B w x 12; A commit; B commit".
//
// Each transaction runs in a goroutine, an actor, on its own connection. The function direct lets the actors make
// their moves one at a time. A move may block on another transaction's lock, and the server does not say so. So
// direct takes a move that stays unanswered for a while as blocked, and goes on with the other actors. The adapter's
// operations "begin", "step", "commit" and "rollback" drive a transaction, and the history records each transaction
// as a single operation.

// A statement counts as blocked once it has taken longer than all of these: minWait, twice the time of the
// transaction that made the rows, and roundTrips pings on another connection. The last two grow on a slow machine.
const (
	minWait    = 100 * time.Millisecond
	roundTrips = 5
)

// conflictError matches the errors with which a server keeps transactions apart: a rollback (class 40), a lock that
// is not available (55P03), and HY000. That is MySQL's state for most errors, among them MariaDB's conflict with a
// snapshot.
var conflictError = lazyregexp.New(`\(SQLSTATE (40...|55P03|HY000)\)$`)

// scenarioResult is what happened in one run of a scenario.
type scenarioResult struct {
	path       string   // of the history file
	blocked    []string // the moves that had to wait
	aborted    bool     // the server ended a transaction because of a conflict
	otherError string   // any other error
	// cannotWrite says that even the initial rows could not be written, and the server gave no SQL error.
	cannotWrite bool
}

// actor runs one transaction of a scenario.
type actor struct {
	*client
	moves   []string      // its statements, such as "r x"; the last is "commit" or "rollback"
	allowed chan struct{} // gets an element for each move that the actor may send
	// done gets an element for each finished move, which is true if that move ended the transaction.
	done          chan bool
	allowedMoves  int    // how many moves have been allowed
	finishedMoves int    // how many elements have been received from done
	blocked       bool   // its next move is blocked
	err           string // the error that ended the transaction, or ""
}

// stepsOf turns each move such as "w x 11" into a step of a transaction, such as ["w", "PREFIXx", 11]. The move "scan"
// reads all keys under the prefix, and "scan 3" those whose values are multiples of 3.
func stepsOf(prefix string, moves ...string) (steps []history.Value) {
	for _, move := range moves {
		// Pad the words, since a move may have no key or no value.
		words := append(strings.Fields(move), "", "")
		target := history.String(prefix + words[1])
		value := history.Null
		if n, err := strconv.ParseInt(words[2], 10, 64); err == nil {
			value = history.Int(n)
		}
		if words[0] == "scan" && words[1] == "" {
			target = jsonObject("prefix", history.String(prefix))
		} else if words[0] == "scan" {
			target = jsonObject("prefix", history.String(prefix), "where", history.String("value % "+words[1]+" == 0"))
		}
		steps = append(steps, history.Array(history.String(words[0]), target, value))
	}
	return steps
}

// jsonObject builds a JSON object. Its arguments alternate between a name (a string) and a value (a history.Value).
func jsonObject(fields ...any) history.Value {
	var members []history.Member
	for pair := range slices.Chunk(fields, 2) {
		members = append(members, history.Member{Key: history.String(pair[0].(string)), Value: pair[1].(history.Value)})
	}
	v, _ := history.Object(members...)
	return v
}

// play plays a scenario once, on fresh keys, and records it in a history called name. The time after which a move
// counts as blocked doubles with each attempt, which counts from 0.
func (s *isolationTest) play(name string, sc scenario, attempt int) (result scenarioResult) {
	// The keys hold rows that are overwritten, unless a move appends to a list. w.write is "w" or "append".
	w := onRows
	if strings.Contains(sc.moves, onLists.write) {
		w = onLists
	}
	t := s.trial(name, w.model)
	defer t.close()
	// order has the actor of each move. Client 0 is no actor: it writes the initial rows, and sends pings.
	var order, actors []*actor
	for move := range strings.SplitSeq(sc.moves, "; ") {
		i := int(move[0] - 'A')
		if i == len(actors) {
			actors = append(actors, &actor{
				client:  t.client(i + 1),
				allowed: make(chan struct{}, len(sc.moves)),
				done:    make(chan bool, len(sc.moves)),
			})
		}
		order = append(order, actors[i])
		actors[i].moves = append(actors[i].moves, move[2:])
	}
	// Connect all clients first, so that a slow login is not taken for a blocked statement.
	t.together(len(actors)+1, func(_ int, c *client) { c.doUnrecorded(ping) })
	prefix := fmt.Sprintf("t%s/", t.newValue().Text())
	// transact runs and records a whole transaction in one request.
	setup := s.transact(t.client(0), w, stepsOf(prefix, w.write+" x 10", w.write+" y 20"))
	result.path = t.path
	if !setup.ok() {
		result.otherError = cmp.Or(setup.Error, "no connection")
		result.cannotWrite = !strings.Contains(setup.Error, "SQLSTATE")
		return result
	}
	for _, a := range actors {
		go a.act(prefix, s.beginInput(w))
	}
	// The wait stays far below the timeout of an operation, which a blocked move must not reach.
	result.blocked = direct(order, actors, t.client(0),
		min(max(minWait, 2*(setup.end-setup.call))<<attempt, t.Timeout/8))
	for _, a := range actors {
		if conflictError().MatchString(a.err) {
			result.aborted = true
		} else if a.err != "" {
			result.otherError = a.err
		}
	}
	return result
}

// ping is the adapter's operation that makes one round trip to the server.
var ping = harness.Operation{F: "ping"}

// direct lets the actors move in the given order, and returns the moves that were blocked, such as "B w x 12". An
// actor that is blocked makes its further moves as soon as it can, and the others go on. spare is an idle client,
// and wait is how long a move may take before it may count as blocked.
func direct(order, actors []*actor, spare *client, wait time.Duration) (blocked []string) {
	for _, mover := range order {
		mover.allowedMoves++
		mover.allowed <- struct{}{}
		// Wait for every actor that can move. A transaction that ends releases its locks, so the blocked actors are
		// then waited for again.
		for released := true; released; {
			released = false
			for i, a := range actors {
				over := false
				if !a.blocked {
					over = a.awaitMoves(spare, wait)
					if a.blocked {
						blocked = append(blocked, fmt.Sprintf("%c %s", 'A'+i, a.moves[a.finishedMoves]))
					}
				}
				over = a.collectFinished() || over
				if over {
					released = true
					for _, other := range actors {
						other.blocked = false
					}
				}
			}
		}
	}
	for _, a := range actors {
		for range a.done { // until the actor has finished
		}
	}
	slices.Sort(blocked)
	return slices.Compact(blocked)
}

// awaitMoves waits until the actor has made all its allowed moves, or is blocked. It reports whether its transaction
// ended meanwhile.
func (a *actor) awaitMoves(spare *client, wait time.Duration) (over bool) {
	for a.finishedMoves < a.allowedMoves {
		select {
		case ended := <-a.done:
			a.finishedMoves++
			over = over || ended
			continue
		case <-time.After(wait):
		}
		for range roundTrips {
			spare.doUnrecorded(ping)
		}
		a.blocked = len(a.done) == 0
		if a.blocked {
			break
		}
	}
	return over
}

// collectFinished counts the moves that the actor has finished, without waiting. It reports whether one of them
// ended the transaction.
func (a *actor) collectFinished() (over bool) {
	for len(a.done) > 0 {
		a.finishedMoves++
		over = <-a.done || over
	}
	return over
}

// act makes the actor's moves, each when it is allowed, and records them as one transaction. beginning is the input
// of the adapter's "begin".
func (a *actor) act(prefix string, beginning history.Value) {
	defer close(a.done)
	steps := stepsOf(prefix, a.moves[:len(a.moves)-1]...)
	var results []history.Value
	<-a.allowed
	// recordCall only writes the call to the history, and returns the function that writes its result.
	recordEnd := a.recordCall(harness.Operation{F: "txn", In: history.Array(steps...)})
	r := a.doUnrecorded(harness.Operation{F: "begin", In: beginning})
	for r.Outcome == history.OK && len(results) < len(steps) {
		r = a.doUnrecorded(harness.Operation{F: "step", In: steps[len(results)]})
		if r.Outcome != history.OK {
			break
		}
		a.done <- false
		<-a.allowed
		results = append(results, r.Out)
	}
	last := a.moves[len(a.moves)-1]
	if r.Outcome == history.OK {
		r = a.doUnrecorded(harness.Operation{F: last})
	}
	switch {
	case r.Outcome != history.OK:
		a.err = cmp.Or(r.Error, "no connection")
	case last == "rollback":
		r = harness.Result{Outcome: history.Fail, Error: "rolled back"}
	default:
		r.Out = history.Array(results...)
	}
	recordEnd(r)
	a.done <- true
	// After an error, report the remaining moves as finished without sending them.
	for range a.moves[len(results)+1:] {
		<-a.allowed
		a.done <- false
	}
}
