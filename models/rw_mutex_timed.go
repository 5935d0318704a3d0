package models

// This file is the read-write lock, rw-mutex, for holders that can go away without a recorded release. There are two
// kinds.
//
// With rw-mutex:ttl=5s, a node's holds end by themselves once the node has died and its session has timed out. Each
// hold gets the earliest and the latest time at which that can happen (setLifetime). A conflicting acquire that
// returned after the earliest time ends the hold. As in lease.go, the state then remembers that the time has passed.
//
// With an unknown initial state, holders from before the recording may still have the lock. The state keeps only
// whether there can still be such a writer, or such readers.
//
// The plain model, without either, is in rw_mutex.go.
//
// An expiry is an owner and the earliest time (at) at which its hold can end; noExpiry is earlier than every time.
// readCrashes finds the crashes of nodes in the history's notes, and when each node last showed a sign of life
// (lastAlive): the call or return of a completed operation.

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/models/internal/decode"
)

// timedHold is one hold of the lock.
type timedHold struct {
	expiry           // its owner, and the earliest time (at) at which it can end by itself; history.Never if it cannot
	latest    int64  // after this time it has certainly ended; history.Never if there is no such time
	exclusive bool   // it is for writing
	node      string // of its owner, for messages; "" without a time to live
	crashed   bool   // a note in the history says that the node crashed
}

// earlyHolders says who may still hold the lock from before the recording.
type earlyHolders uint8

const (
	noEarlyHolders earlyHolders = iota
	earlyReaders
	earlyWriter // a writer or readers; the order of these constants matters
)

// timedLock is the state of the lock.
type timedLock struct {
	holds  List[timedHold] // sorted, so that equal sets are equal states
	passed expiry          // the latest expiry that an earlier step relied on, so the time is past it
	early  earlyHolders
}

// timedLockIn is the input of an operation.
type timedLockIn struct {
	f         string // the operation's name, such as "try-acquire-read" or "release"
	timedHold        // that it asks for; a release has only the owner
	call, ret int64  // widened by the clock error; both 0 without a time to live
}

// timedLockStep is the step function. The output is false for an attempt that was refused.
func timedLockStep(s timedLock, in timedLockIn, out *history.Value) (timedLock, refusal) {
	if in.ret < s.passed.at {
		return s, s.passed.refuseAsTooEarly("lease ended early", in.ret)
	}
	now := max(in.call, s.passed.at)
	holds := slices.DeleteFunc(s.holds.Slice(), func(h timedHold) bool { return h.latest < now })
	conflicts := func(h timedHold) bool { return h.exclusive || in.exclusive }
	switch {
	case in.f == "release":
		own := slices.IndexFunc(holds, func(h timedHold) bool { return h.owner == in.owner })
		if own >= 0 {
			holds = slices.Delete(holds, own, own+1)
		} else if s.early == noEarlyHolders {
			return s, refuse("release without the lock: %s does not hold it", in.owner.Label())
		}
		s.early = min(s.early, earlyReaders) // an early writer would have been the only holder
	case out != nil && *out == history.False:
		earlyConflict := s.early == earlyWriter || s.early == earlyReaders && in.exclusive
		if !slices.ContainsFunc(holds, conflicts) && !earlyConflict {
			return s, refuse("lock wrongly refused: no conflicting hold can have lasted until then")
		}
	default: // it was granted, so every conflicting hold must have ended
		for _, h := range holds {
			if !conflicts(h) {
				continue
			}
			if h.at > in.ret || h.at == history.Never {
				return s, h.conflictReason
			}
			s.passed = s.passed.later(h.expiry)
		}
		holds = append(slices.DeleteFunc(holds, conflicts), in.timedHold)
		// An owner's newest hold comes first, since that is the one that a release takes.
		algo.SortFunc(holds, func(a, b timedHold) int {
			return cmp.Or(history.Compare(a.owner, b.owner), cmp.Compare(b.at, a.at), cmp.Compare(a.latest, b.latest))
		})
		s.early = min(s.early, earlyReaders)
		if in.exclusive {
			s.early = noEarlyHolders
		}
	}
	s.holds = ListOf(holds...)
	return s, nil
}

func (h timedHold) String() string {
	if h.exclusive {
		return h.owner.Label() + " holds it for writing"
	}
	return h.owner.Label() + " holds it for reading"
}

// conflictReason says why a conflicting acquire cannot have been granted while h lasted.
func (h timedHold) conflictReason() string {
	why := "two lock holders: " + h.String()
	switch {
	case h.crashed:
		return why + ", and " + h.node + " was still active later"
	case h.node != "":
		return why + ", and no note says that " + h.node + " crashed"
	}
	return why
}

// setLifetime sets when the hold that operation i obtains may end by itself. A node that crashed loses it at some time
// between its last sign of life and ttl after its crash. A node that only fell silent for the rest of the history may
// lose it from ttl after its last sign of life.
func (h *timedHold) setLifetime(c *crashes, raw *history.Raw, i int, ttl int64) {
	// This is the first crash that may have hit the operation's node after its call.
	crash := c.nextCrash(raw, i)
	if crash == nil {
		h.node = decode.NodeOf(raw, i)
		h.at = c.lastAlive[h.node] + ttl
		return
	}
	h.node = crash.name
	h.crashed = true
	h.at = crash.lastAlive
	// If the acquire returned later, it may have been granted after the crash, and need never end.
	if _, ret := withClockError(raw, i, c.slack); ret <= crash.at {
		h.latest = max(crash.lastAlive, crash.at) + ttl
	}
}

// withTimedHolds adds the option ttl, and support for an unknown initial state, to e, the entry of rw-mutex, whose
// operations are ops. Without either, the entry still binds the plain model.
func withTimedHolds(e Entry, ops []decode.Operation[OwnedIn, history.Value]) Entry {
	var timed []decode.Operation[timedLockIn, history.Value]
	for _, o := range ops {
		input := func(owner history.Value) (timedLockIn, string) {
			hold := timedHold{
				expiry:    expiry{owner: owner, at: history.Never},
				latest:    history.Never,
				exclusive: strings.HasSuffix(o.F, "write"),
			}
			return timedLockIn{f: o.F, timedHold: hold}, ""
		}
		timed = append(timed, decode.Operation[timedLockIn, history.Value]{
			OpDoc:   o.OpDoc,
			Input:   input,
			Takes:   o.Takes,
			Returns: o.Returns,
			Asks:    o.Asks,
		})
	}
	plain := e
	withTTL := func(name string, ttl time.Duration) Entry {
		leased := plain
		leased.Name = name
		type model = spec.Model[timedLock, timedLockIn, history.Value]
		return entryWithContext(leased, timed, func(s decodedHistory[timedLockIn, history.Value]) (model, error) {
			return timedLockModel(s.Options.StartsUnknown(s.History)), timeHolds(s, name, int64(ttl))
		})
	}
	e.options = []option{ttlOption(withTTL)}
	e.Bind = func(h *history.Raw, o Options) (*spec.Subject, error) {
		if o.startsUnknown(h) {
			// 0 for no time to live
			return withTTL(e.Name, 0).Bind(h, o)
		}
		return plain.Bind(h, o)
	}
	return e
}

// timeHolds completes the inputs of a history with their owners and, unless ttl is 0, with their times. model is the
// name for error messages.
func timeHolds(s decodedHistory[timedLockIn, history.Value], model string, ttl int64) error {
	for i := range s.Ops {
		op := &s.Ops[i]
		if op.Outcome == history.OK && op.NoOut && strings.HasPrefix(op.In.f, "try-") {
			return s.History.Errorf(i, "the result of %s is not recorded, but model %s needs it", op.F, model)
		}
		if decode.IsNil(op.In.owner) {
			op.In.owner = s.History.ClientOf(op.Process)
		}
	}
	if ttl == 0 {
		return nil
	}
	crashes := readCrashes(s.Reading, s.Options)
	for i := range s.Ops {
		in := &s.Ops[i].In
		in.call, in.ret = withClockError(s.History, i, crashes.slack)
		if in.ret == history.Never {
			// Pending operations then have equal inputs, and the search need try only one of them.
			in.call = noExpiry.at
		}
		in.setLifetime(crashes, s.History, i, ttl)
	}
	return needsTimes(s.Reading, model)
}

// timedLockModel returns the model. unknown says that the lock may be held at the start.
func timedLockModel(unknown bool) spec.Model[timedLock, timedLockIn, history.Value] {
	first := timedLock{passed: noExpiry}
	if unknown {
		first.early = earlyWriter
	}
	return withReasons(spec.Model[timedLock, timedLockIn, history.Value]{
		Init:     func() timedLock { return first },
		Learns:   true,
		Effect:   incidentalEffect[timedLockIn],
		ReadOnly: func(_ timedLockIn, out *history.Value) bool { return out != nil && *out == history.False },
		Text:     func(in timedLockIn, out *history.Value) string { return lockText(in.f, out) },
		Describe: func(s timedLock) string {
			words := algo.Map(s.holds.Slice(), timedHold.String)
			return cmp.Or(strings.Join(words, ", "), decode.Unless(s.early == noEarlyHolders, "unknown"), "free")
		},
	}, timedLockStep)
}
