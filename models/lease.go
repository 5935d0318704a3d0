package models

// This file is the models lease and fenced-lease. A lease is a lock with a time to live (ttl). Clients acquire, renew
// and release it, and the holder writes to the resource that it protects. In fenced-lease, each grant has an increasing
// fencing token, and the resource must reject a write whose token is below one that it has accepted.
//
// A lease lasts at least its time to live from the call that obtained or renewed it, and may end at any later time. The
// model does not guess when. It ends a lease only when a result requires that, and then checks that the operation
// returned late enough. For example, if A acquires for 5s with a call at time 0, a grant to B that returns at 3s is a
// violation, and one that returns at 6s is not. In the second case the state remembers that the time is past 5s, so no
// operation that returned earlier can be placed after that grant.
//
// An operation that names no owner has that of its client's last success (assignLeaseOwners, in lease_owners.go). After
// an acquire that timed out, that depends on whether the acquire took effect. Such an acquire is a pendingGrant: it has
// an id, its owner, a link to the client's earlier one, and a flag, matters, that is set if a later operation depends
// on it. ownerGiven picks the owner of that later operation from the pending grants that were applied.

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"math"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models/internal/decode"
)

// expiry is the earliest time at which an owner can lose a lock.
type expiry struct {
	owner history.Value
	at    int64
}

// noExpiry has no owner, and is earlier than every time.
var noExpiry = expiry{at: math.MinInt64}

// later returns the later of two expiries.
func (e expiry) later(other expiry) expiry {
	if other.at > e.at {
		return other
	}
	return e
}

// refuseAsTooEarly returns the refusal, with the anomaly name, of an operation that needs e to be over, but returned at the
// earlier time ret.
func (e expiry) refuseAsTooEarly(name string, ret int64) refusal {
	return refuse("%s: the lease of %s had at least %v left", name, e.owner.Label(), time.Duration(e.at-ret))
}

// leaseState is the state of one lease.
type leaseState struct {
	expiry // of the holder; its owner is Absent if the lease is free
	// passed is the latest expiry that an earlier step relied on, so the time is past it.
	passed   expiry
	ttl      time.Duration // of the last grant or renewal
	grantTTL time.Duration // of the last grant, for a renewal that names none; 0 if it is not known
	// grantsTaken has the ids of the pending grants that this order of the operations has applied.
	grantsTaken Map
	issued      history.Value // the highest token that was granted
	issuedTo    history.Value // who got that token, as long as that lease lasts
	written     history.Value // the highest token that the resource has accepted
}

// anyOwner is the holder in an unknown initial state: any client may hold the lease, or none.
var anyOwner = history.Keyword("unknown")

// leaseIn is the input of an operation.
type leaseIn struct {
	f     string // "acquire", "renew", "release" or "write"
	owner history.Value
	token history.Value // of a write or a release in fenced-lease
	ttl   time.Duration // 0 for a renewal that keeps that of the grant
	// shownTTL is only for the text of such a renewal: the time to live of its owner's last completed grant.
	shownTTL time.Duration
	// call is when an acquire or a renewal was called. ret is the latest that the operation can have returned.
	call, ret int64
	// asPendingGrant is set if the operation is pending, and would change the owner of its client's later operations.
	// dependsOn is set for such a later operation.
	asPendingGrant, dependsOn *pendingGrant
}

// leaseStep is the step function. The output is true, false, a token, or Absent for a release that does not say whether
// its caller held the lease. A pending operation is applied as a success.
func leaseStep(s leaseState, in leaseIn, out *history.Value) (leaseState, refusal) {
	in.owner = in.ownerGiven(s.grantsTaken)
	if in.asPendingGrant != nil && in.asPendingGrant.matters {
		s.grantsTaken = s.grantsTaken.put(in.asPendingGrant.id, history.True)
	}
	result := *cmp.Or(out, &history.True)
	holds := s.owner == in.owner || s.owner == anyOwner
	switch {
	case in.ret < s.passed.at:
		return s, s.passed.refuseAsTooEarly("lease ended early", in.ret)
	case in.f == "acquire" && result != history.False:
		return s.grant(in, result)
	case leaseReadOnly(in, out):
		return s, nil
	case in.f == "write" && in.token != history.Absent: // the resource looks only at the token
		return s.write(in.token)
	case result == history.False && s.owner == in.owner: // the holder was told that it has lost the lease
		return s.expire("lease ended early", in.ret)
	case result == history.False, result == history.Absent && s.owner != in.owner:
		return s, nil
	case !holds:
		return s, refuse("lost lease: %s does not hold the lock, which is %s", in.owner.Label(), holderText(s.owner))
	case in.f == "release":
		s.expiry = noExpiry
		s.issuedTo = history.Absent
	case in.f == "renew":
		in.ttl = cmp.Or(in.ttl, s.grantTTL)
		s = s.extend(in)
	default: // a write without a token, which reveals the holder if that was anyOwner
		s.owner = in.owner
	}
	return s, nil
}

// expire ends the current lease for an operation that returned at ret. If that is too early, it refuses with the given
// anomaly.
func (s leaseState) expire(anomaly string, ret int64) (leaseState, refusal) {
	if ret < s.at {
		return s, s.refuseAsTooEarly(anomaly, ret)
	}
	s.passed = s.passed.later(s.expiry)
	s.expiry = noExpiry
	s.issuedTo = history.Absent
	return s, nil
}

// grant is the step of an acquire that succeeded. token is its output, which is an integer only in fenced-lease. The
// holder may acquire the lease again, even with the same token.
func (s leaseState) grant(in leaseIn, token history.Value) (next leaseState, why refusal) {
	next = s
	if s.owner != in.owner {
		next, why = s.expire("two lock holders", in.ret)
	}
	if why == nil && decode.IsInt(token) {
		isSameGrant := token == s.issued && in.owner == s.issuedTo
		if s.issued != history.Absent && decode.CompareNumbers(token, s.issued) <= 0 && !isSameGrant {
			return s, refuse("token not increasing: token %s was already issued", s.issued.Label())
		}
		next.issued = token
		next.issuedTo = in.owner
	}
	next.grantTTL = in.ttl
	return next.extend(in), why
}

// extend starts the time to live anew, from the call of in. That can shorten the lease only if the new time to live is
// smaller than the last.
func (s leaseState) extend(in leaseIn) leaseState {
	until := in.call + int64(in.ttl)
	if in.ttl == 0 { // it is not known, so the lease may end at any time
		until = noExpiry.at
	} else if in.ttl >= s.ttl {
		until = max(until, s.at)
	}
	s.expiry = expiry{owner: in.owner, at: until}
	s.ttl = in.ttl
	return s
}

// leaseReadOnly holds for an acquire or a write that was refused, which is legal in every state, and for a pending
// write.
func leaseReadOnly(in leaseIn, out *history.Value) bool {
	return in.f == "write" && out == nil ||
		(in.f == "acquire" || in.f == "write") && out != nil && *out == history.False
}

// leaseFootprint tells the search when to try a pending operation. That is of use only to end the holder's lease early,
// or to give the lease to an owner who needs it. So each owner is one place, numbered by a hash of its name; a
// collision only costs time.
func leaseFootprint() *spec.Footprint[leaseState, leaseIn, history.Value] {
	placeOf := func(owner history.Value) spec.Places {
		return singlePlace(int64(crc32.ChecksumIEEE([]byte(owner.Text()))))
	}
	touches := func(in leaseIn) []spec.Places {
		all := []spec.Places{placeOf(in.owner)}
		for grant := in.dependsOn; grant != nil; grant = grant.earlier {
			all = append(all, placeOf(grant.owner))
		}
		return all
	}
	return &spec.Footprint[leaseState, leaseIn, history.Value]{
		Touches: touches,
		Needs: func(s leaseState, in leaseIn, out *history.Value) []spec.Places {
			if next, why := leaseStep(s, in, out); why == nil && next.passed == s.passed && in.dependsOn == nil {
				return nil // it is legal as it is, and relies on no further expiry
			}
			return append(touches(in), placeOf(s.owner))
		},
	}
}

// write is the step of a write with a token that the resource accepted.
func (s leaseState) write(token history.Value) (leaseState, refusal) {
	if s.written != history.Absent && decode.CompareNumbers(token, s.written) < 0 {
		return s, refuse("stale token accepted: the resource had already accepted token %s", s.written.Label())
	}
	s.written = token
	return s, nil
}

func leaseText(in leaseIn, out *history.Value) string {
	text := in.f
	if ttl := cmp.Or(in.ttl, in.shownTTL); ttl > 0 {
		text += " for " + ttl.String()
	}
	if in.token != history.Absent {
		text += " with token " + in.token.Label()
	}
	if out != nil && *out != history.Absent && (*out != history.True || in.f == "release") {
		text += " = " + out.Label()
	}
	return text
}

// parseTTL parses a time to live, such as "5s". It requires a unit, since some stores count in seconds and others in
// milliseconds.
func parseTTL(text string) (time.Duration, bool) {
	ttl, err := time.ParseDuration(text)
	return ttl, err == nil && ttl > 0 && ttl <= history.MaxTime
}

// ttlShape is a time to live. Its normal form is the number of nanoseconds.
var ttlShape = decode.Custom(`a positive duration such as "5s"`, func(r decode.Recorded) (history.Value, bool) {
	ttl, valid := parseTTL(decode.BareName(r.Out))
	return history.Int(int64(ttl)), valid
})

// leaseOps returns the operations of the model lease or, if fenced, of fenced-lease.
func leaseOps(fenced bool) []decode.Operation[leaseIn, history.Value] {
	owner := decode.Optional("owner", decode.NotNull)
	timed := decode.Arguments(decode.Optional("ttl", ttlShape), owner, decode.Ignored("token")).
		Called(`nothing, a time to live (a duration such as "5s"), or {ttl, owner}`)
	timedOp := func(f string, returns decode.Shape, aliases ...string) decode.Operation[leaseIn, history.Value] {
		return decode.Operation[leaseIn, history.Value]{
			OpDoc: OpDoc{F: f, Aliases: aliases}, Takes: timed, Returns: returns, Asks: decode.WhetherGranted,
			Input: decode.From(func(normal history.Value) leaseIn {
				args := timed.Fields(normal)
				return leaseIn{f: f, ttl: time.Duration(decode.Int64(args[0])), owner: args[1]}
			}),
		}
	}
	tokenOp := func(f string, token decode.Field, returns decode.Shape, alias string) decode.Operation[leaseIn, history.Value] {
		takes := decode.Arguments(token, owner, decode.Ignored("value")).Called("an integer token, or {token, owner}")
		if !fenced {
			takes = takes.Called("nothing, or {owner} (for a token, use the model fenced-lease)")
		}
		if !fenced || f == "release" {
			takes = takes.Unlisted()
		}
		return decode.Operation[leaseIn, history.Value]{
			OpDoc: OpDoc{F: f, Aliases: []string{alias}}, Takes: takes, Returns: returns,
			Input: decode.From(func(normal history.Value) leaseIn {
				args := takes.Fields(normal)
				return leaseIn{f: f, token: args[0], owner: args[1]}
			}),
		}
	}
	writeToken := decode.Optional("token", decode.Nothing.Called("left out"))
	releaseToken := writeToken
	answer := decode.OptionalAnswer("fenced")
	// A lease that is not found is gone.
	held := decode.OneOf(decode.NotFound.Means(history.False), answer).Called(answer.Form())
	acquire := timedOp("acquire", answer.NotNull().Called("true or false (for a token, use the model fenced-lease)").
		Noting("nothing means true"), "lock", "try-acquire", "try-lock")
	if fenced {
		writeToken = decode.Required("token", decode.Number)
		releaseToken = decode.Optional("token", decode.Number)
		acquire.Returns = grantedToken.Then(func(token history.Value) history.Value { return replaceNull(token, history.False) })
		acquire.Asks = decode.NoQuestion // a grant has a token, so null is always a refusal
	}
	// Only a bare yes, such as true, says that the caller still held the lease. A release that is merely acknowledged
	// has the output Absent.
	acknowledged := decode.Custom("", func(r decode.Recorded) (history.Value, bool) {
		saysYes := r.Out == history.True || r.Out != r.In && history.WordOf(r.Out) == history.WordYes
		return history.Null, r.Acknowledges() && !saysYes
	})
	release := tokenOp("release", releaseToken, decode.OneOf(acknowledged, held).Called(answer.Form()).
		Noting("whether the caller still held it; optional"), "unlock")
	release.Output = decode.To(func(held history.Value) history.Value { return replaceNull(held, history.Absent) })
	write := tokenOp("write", writeToken, answer.Noting("false if the resource rejected it; nothing means true"), "use")
	write.Asks = decode.WhetherGranted
	renew := timedOp("renew", held.Noting("false if the lease was lost; nothing means true"),
		"keep-alive", "extend", "refresh")
	return []decode.Operation[leaseIn, history.Value]{acquire, renew, release, write}
}

func leaseEntry() Entry       { return leaseWith("lease", false, 0) }
func fencedLeaseEntry() Entry { return leaseWith("fenced-lease", true, 0) }

// leaseWith returns the entry called name. ttl is the default time to live, or 0 if every acquire must give its own.
func leaseWith(name string, fenced bool, ttl time.Duration) Entry {
	e := Entry{
		Name:    name,
		Initial: "At the start, nobody holds the lease.",
		Doc:     "A lock with a time to live (lease:ttl=5s sets a default). Only its holder may write to the resource.",
	}
	if fenced {
		e.Doc = "A lease with increasing fencing tokens. The resource must reject a token below one it has accepted."
	}
	if ttl == 0 {
		e.options = []option{ttlOption(func(name string, ttl time.Duration) Entry {
			return leaseWith(name, fenced, ttl)
		})}
	}
	type model = spec.Model[leaseState, leaseIn, history.Value]
	return entryWithContext(e, leaseOps(fenced), func(s decodedHistory[leaseIn, history.Value]) (model, error) {
		m := bindLease(s, ttl) // it assigns the owners, which timeLeases needs
		return m, timeLeases(s, name, ttl)
	})
}

// bindLease gives each operation of a history its owner, and returns the model for that history.
func bindLease(
	s decodedHistory[leaseIn, history.Value], ttl time.Duration,
) spec.Model[leaseState, leaseIn, history.Value] {
	first := leaseState{expiry: noExpiry, passed: noExpiry, grantTTL: ttl}
	if s.Options.StartsUnknown(s.History) {
		first.owner = anyOwner
	}
	m := withReasons(spec.Model[leaseState, leaseIn, history.Value]{
		Init:     func() leaseState { return first },
		ReadOnly: leaseReadOnly,
		Effect:   leaseEffect,
		Refusable: func(in leaseIn, out *history.Value) bool {
			return out != nil && *out != history.Absent && !leaseReadOnly(in, out)
		},
		Text:     leaseText,
		Describe: func(s leaseState) string { return holderText(s.owner) },
	}, leaseStep)
	// ownerInDoubt says that some owner depends on a pending grant, and ownerShared that two clients use one
	// owner.
	ownerInDoubt, ownerShared := assignLeaseOwners(s)
	// If owners depend on grantsTaken, no single state allows all that the others do.
	if !ownerInDoubt {
		m.Unknown = &leaseState{expiry: expiry{owner: anyOwner, at: noExpiry.at}, passed: noExpiry}
	}
	// If clients also share an owner, a pending grant may matter earlier than the footprint would try it.
	if !ownerInDoubt || !ownerShared {
		m.Footprint = leaseFootprint()
	}
	return m
}

// timeLeases gives each operation its times and its time to live, whose default is ttl. It fails if the history lacks
// something that the model, whose name is given, needs.
func timeLeases(s decodedHistory[leaseIn, history.Value], model string, ttl time.Duration) error {
	clock := s.History.Clock()
	// by key and owner, that of the last completed grant
	grantedTTL := map[lockParty]time.Duration{}
	// leasesByCall leaves out the failed operations.
	for _, i := range leasesByCall(s) {
		op := &s.Ops[i]
		in := &op.In
		owner := lockParty{key: op.Key, who: in.owner}
		earliestCall, latestReturn := clock.Interval(i)
		switch in.f {
		case "acquire":
			in.call = earliestCall
			in.ttl = cmp.Or(in.ttl, ttl)
			if leaseSucceeded(op) {
				grantedTTL[owner] = in.ttl
			}
		case "renew":
			in.call = earliestCall
			in.shownTTL = cmp.Or(grantedTTL[owner], ttl)
		}
		switch {
		case op.Outcome == history.OK && op.NoOut:
			return s.History.Errorf(i, "the result of %s is not recorded, but model %s needs it", op.F, model)
		case in.ttl == 0 && in.f == "acquire" && op.Out != history.False:
			return s.History.Errorf(i,
				`%s has no time to live; record one as its input, such as "5s", or use --model %s:ttl=5s`, op.F, model)
		}
		in.ret = latestReturn
	}
	return needsTimes(s.Reading, model)
}

// needsTimes records that the named model reads times, and returns an error if the history has none.
func needsTimes(r *decode.Reading, model string) error {
	r.ReadsTimes = true
	h := r.History
	if h.Untimed && h.Len() > 0 {
		return &history.Error{Path: h.Path, Msg: fmt.Sprintf("model %s needs times, but some events have none", model)}
	}
	return nil
}
