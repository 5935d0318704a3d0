package follow

// A stream discards the lines of a key, but still has to give a verdict on the whole key, and has to know how the key
// continues. This file has what the stream remembers of each key for that, and it restarts a key whose past cannot be
// used any more: after a violation under --keep-going, or after the key was given up as undecided.
//
// To restart a key is to skip its operations so far, and to check the later ones from an unknown state. To give up a
// key is to make its verdict unknown, and to restart it. To abandon it is to stop checking it.
//
// A withheld write is a pending write that no read has seen. It is kept outside the window until its key fails.

import (
	"maps"
	"slices"
	"strings"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/models"
)

// keyState is what a stream knows of one key beyond its lines in the window.
type keyState struct {
	name        string
	opCount     int       // all its operations so far
	pastVerdict spec.Kind // the verdict on the operations that were discarded or skipped
	whyUnknown  string    // the reason, if pastVerdict is Unknown
	lastPass    spec.Kind // Consistent or Vacuous: the verdict of the last check that it passed
	cutState

	withheld       []line        // the lines of its withheld writes
	withheldValues map[any]int64 // the values of those writes, each with the time at which its last write expires
	consumed       []line        // the lines of pending updates that a guessed cut assumed to have taken effect

	restart    *restart   // the latest restart, or nil
	abandoned  bool       // it is not checked any more, because it cannot be restarted
	suspicion  *suspicion // nil unless it has failed since its last pass
	retryAtOps int        // after a cut failed with too many states, none is tried until it has this many operations

	cutWithPending bool // it had a pending update when it was cut

	lastLateRetry string // where the latest retry of an update is that was left out (requests.go), or ""

	// For a guessed oracle; see guess.go.
	cutWithGuessedOracle bool  // the oracle was in force when some of its operations were discarded
	agreedUntil          int64 // the operations that returned before this time have passed without a dispute
	disputedAt           int64 // when it began to seem to contradict the oracle, or longAgo
}

// cutState is what the cuts so far have left of a key. The undo log saves it, to take a cut back.
type cutState struct {
	starts        []savedStart // the states from which the key continues; nil: the model's initial state
	unknownStart  bool         // the key is checked from an unknown state
	guessed       bool         // the starts may be wrong or incomplete, so a violation must be confirmed without them
	lastCutReturn int64        // the latest return before the last cut; longAgo if there was no cut
	horizon       int64        // the cuts assumed that no operation still to come was called before this time

	past keyPast // see order.go

	// discardedNames has the name of each completed operation that was discarded, once. Another reading of their results
	// could have left the key in other states; see other_readings.go.
	discardedNames []string
}

// savedStart is a state of the model from which a key continues. Unlike a discard.Start, it stays valid in later
// windows, where the operations have other indexes.
type savedStart struct {
	state  any
	placed []linePos // the call lines of the operations in the window whose effect is already part of state
}

// restart says where a key was taken up again from an unknown state.
type restart struct {
	skipUntil int64 // operations that had returned by this time are left out
	// pendingUntil: operations called by this time may depend on those left out, and so count as pending.
	// history.Never means that the time is not known yet.
	pendingUntil int64
}

// suspicion is a failure of a key that late lines may still explain. The key first waits for them, for a grace period
// of real time.
type suspicion struct {
	since    time.Time // the start of its grace period
	at       int64     // stream.present when it was found
	reported bool      // the user has been told of it as a possible violation
	certain  bool      // the input has ended, and the violation stands
}

// keyNamed returns the state of a key, and creates it on first use.
func (s *stream) keyNamed(name string) *keyState {
	k := s.keys[name]
	if k == nil {
		k = &keyState{
			name:        strings.Clone(name), // so that it keeps no text of a window alive
			pastVerdict: spec.Vacuous,
			lastPass:    spec.Vacuous,
			cutState:    cutState{unknownStart: s.unknownStart, lastCutReturn: longAgo, horizon: longAgo},
			agreedUntil: longAgo,
			disputedAt:  longAgo,
		}
		s.keys[k.name] = k
	}
	return k
}

// allKeys lists the keys in the order of their names.
func (s *stream) allKeys() []*keyState {
	return algo.Map(algo.SortedKeys(s.keys), s.keyNamed)
}

// isCut reports whether some operations before the lines of k are missing.
func (k *keyState) isCut() bool {
	return k.lastCutReturn != longAgo || k.restart != nil || k.starts != nil
}

// dropExpired deletes the withheld and consumed operations that cannot take effect at the time now or later.
func (k *keyState) dropExpired(now int64) {
	expired := func(l line) bool { return l.expires < now }
	k.withheld = slices.DeleteFunc(k.withheld, expired)
	k.consumed = slices.DeleteFunc(k.consumed, expired)
	maps.DeleteFunc(k.withheldValues, func(_ any, expires int64) bool { return expires < now })
}

// restartKeys records a verdict on the past of some keys, with its reason, and takes them up again from an unknown
// state. Their operations that had returned by skipUntil are left out. An earlier violation is never overwritten.
func (s *stream) restartKeys(keys []*keyState, verdict spec.Kind, why string, skipUntil int64) {
	// Pending updates may still take effect after the restart, so all of them must be in the window.
	s.restoreKeys(keys)
	for _, k := range keys {
		if k.pastVerdict != spec.Violation && k.pastVerdict != verdict {
			k.pastVerdict = verdict
			k.whyUnknown = why
		}
		s.lines = append(s.lines, k.consumed...) // the next parse sorts them into place
		k.consumed = nil
		k.cutState = cutState{unknownStart: true, lastCutReturn: longAgo, horizon: longAgo}
		k.restart = &restart{skipUntil: skipUntil, pendingUntil: history.Never}
		k.suspicion = nil
		k.retryAtOps = 0
	}
	s.isLong = true
	s.lostLines = true
}

// lastDependentCall returns the latest time at which an operation of k can be called and still precede, or read from,
// an operation that had returned by the given time. It returns history.Never if the window does not show that yet.
func (s *stream) lastDependentCall(w *window, k *keyState, returned int64) int64 {
	returned += s.skew
	bound := s.level.Bound
	if bound == nil {
		return returned
	}
	if bound.Time >= 0 {
		return returned + min(int64(bound.Time), history.Never-max(returned, 0)) // without overflow
	}
	// A read may miss bound.Versions writes. So the old state is out of reach once one more than that has ended.
	// Binding the window tells which operations are writes.
	subject, err := s.windowOptions.Definitions.Model.Bind(w.Raw, models.Options{})
	var laterWriteEnds []int64
	for x := 0; err == nil && subject.Separable && x < subject.View.N; x++ {
		i := int(subject.View.Ops[x])
		if subject.View.PartOf != nil { // operations that span keys were split, and x is a piece of one
			i = int(subject.View.PartOf[x])
		}
		if r := w.requestOf(i); r != nil && (i != r.answer || w.callLine(i).isLateRetry) { // a request counts once
			continue
		}
		if w.key(i) == k && w.Outcome(i) == history.OK && subject.View.MakesVersion(int32(x)) && w.joinedCall(i) > returned {
			laterWriteEnds = append(laterWriteEnds, w.end(i))
		}
	}
	algo.Sort64(laterWriteEnds)
	if int64(len(laterWriteEnds)) > bound.Versions {
		return laterWriteEnds[bound.Versions] + s.skew
	}
	return history.Never
}
