package models

import (
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// OwnedIn is an input of the locks that know who holds them. In a recorded history the owner is the client, unless
// the operation names one.
type OwnedIn struct {
	F     string
	Owner history.Value
}

// refusedRelease is the name of a release that answered false, because its owner did not hold the lock. It changes
// nothing. readAnswers gives such a release this name, so that nothing takes it for the end of a hold.
const refusedRelease = "refused-release"

// isRelease reports whether f is a release, refused or not.
func isRelease(f string) bool { return f == "release" || f == refusedRelease }

// holder is the owner of an input. Without one, what is held by nobody would
// look free.
func (in OwnedIn) holder() history.Value {
	if in.Owner == history.Absent {
		panic(in.F + " needs an owner")
	}
	return in.Owner
}

// OwnerMutex is a lock that only its holder may release, free at first. The
// holder cannot take it again. Its state is the holder, history.Absent while it
// is free. The output of try-acquire is history.True or history.False, of the
// others history.Absent.
func OwnerMutex() spec.Model[history.Value, OwnedIn, history.Value] {
	return spec.Model[history.Value, OwnedIn, history.Value]{
		Name: "owner-mutex", Family: traits.Lock,
		Init:     func() history.Value { return history.Absent },
		Apply:    ownerMutexApply,
		ReadOnly: attemptFailed,
		Effect:   ownedEffect,
		Text:     ownedText,
		Describe: holderText,
		Lock:     &spec.Lock[OwnedIn, history.Value]{Use: ownedUse},

		Refusable: ownedRefusable,
		Why:       func(s history.Value, _ OwnedIn, _ *history.Value) string { return lockWhy(s) },
	}
}

// ownedUse is what an operation on a lock with owners does.
func ownedUse(in OwnedIn, out *history.Value) spec.LockUse {
	return spec.LockUse{Owner: in.Owner, Kind: lockKinds[heldUse(in.F, out).Kind]}
}

// lockKinds translates what heldUse returns.
var lockKinds = [...]spec.LockKind{spec.MemberEnter: spec.LockTake, spec.MemberLeave: spec.LockGive, spec.MemberPut: spec.LockMaybe, spec.MemberIn: spec.LockFail}

// acquired is the step from s to next of an acquire f, or of an attempt, which answers
// whether it can.
func acquired[S any](f string, can bool, s, next S) (_ S, out history.Value, ok bool) {
	if !strings.HasPrefix(f, "try-") {
		return next, history.Absent, can
	} else if !can {
		next = s
	}
	return next, history.Bool(can), true
}

// attemptFailed holds for an attempt that did not get the lock and for a refused release, the only
// read-only operations of a lock.
func attemptFailed(in OwnedIn, out *history.Value) bool {
	return in.F == refusedRelease || in.F != "release" && out != nil && *out == history.False
}

func ownerMutexApply(s history.Value, in OwnedIn) (next, out history.Value, ok bool) {
	who, isFree := in.holder(), s == history.Absent
	switch in.F {
	case "acquire", "try-acquire":
		return acquired(in.F, isFree, s, who)
	case "release":
		return history.Absent, history.Absent, s == who
	case refusedRelease:
		return s, history.False, s != who
	}
	panic(noSuch("owner-mutex", in.F))
}

// byClient makes the client the owner, unless the input names one.
func byClient(in OwnedIn, client history.Value) OwnedIn {
	if decode.IsNil(in.Owner) {
		in.Owner = client
	}
	return in
}

// owned is the row of one operation of a lock with owners. One that attempts
// answers true or false, any other nothing.
func owned(f string, aliases []string, answer string) decode.Operation[OwnedIn, history.Value] {
	o := decode.Operation[OwnedIn, history.Value]{
		OpDoc: OpDoc{F: f, Aliases: aliases},
		// lockReader has left only the owner as the input, if the call names one.
		Takes:      decode.Anything.Or(history.Absent).Unlisted(),
		Input:      func(owner history.Value) (OwnedIn, string) { return OwnedIn{f, owner}, "" },
		WithClient: byClient, Returns: decode.Done,
	}
	if answer != "" {
		o.Returns = decode.Answer.Noting(answer)
	}
	if !isRelease(f) {
		o.Asks = decode.WhetherGranted
	}
	return o
}

const attemptDoc = "whether it took the lock"

func ownedOps() []decode.Operation[OwnedIn, history.Value] {
	refused := owned(refusedRelease, nil, "")
	refused.Returns = decode.Answer.Where("false", func(v history.Value) bool { return v == history.False }).
		Noting("Pinyon itself gives this name to a release that answered false")
	return []decode.Operation[OwnedIn, history.Value]{
		owned("acquire", []string{"lock"}, ""),
		owned("try-acquire", []string{"try-lock"}, attemptDoc),
		owned("release", []string{"unlock"}, ""),
		refused,
	}
}

func ownerMutexEntry() Entry {
	return entry(Entry{
		Name:        "owner-mutex",
		Doc:         "A non-reentrant lock that only its holder may release.",
		Initial:     "The lock starts free.",
		fromUnknown: learning(learnOwner(func(owner history.Value) history.Value { return owner })),
		Traits:      traits.Of{Family: traits.Lock, Inference: likeMutex},
		prepare:     lockFeatures{owners: true, refusesReleases: true}.prepare,
	}, ownedOps(), func(initial history.Value) (spec.Model[history.Value, OwnedIn, history.Value], error) {
		return OwnerMutex(), free(initial)
	})
}

func ownedText(in OwnedIn, out *history.Value) string { return lockText(in.F, out) }
