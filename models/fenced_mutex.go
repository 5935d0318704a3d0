package models

import (
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// Fence is the state of a fenced mutex: its holder (history.Absent: free) and
// the last token. Where an acquisition was not answered, its token is not
// known, and Last is the smallest that it may have been: whatever token may
// follow any other may follow that one, so nothing else need be remembered.
// Last is history.Absent before any token is known.
type Fence struct{ Owner, Last history.Value }

// FencedMutex is a lock that only its holder may release, and that gives out a
// token with each acquisition: an integer above all earlier ones and above
// initial, where that is one. The output of acquire is the token, of
// try-acquire the token, or history.Null when the lock was held, of release
// history.Absent.
func FencedMutex(initial history.Value) spec.Model[Fence, OwnedIn, history.Value] {
	first := Fence{}
	if decode.IsInt(initial) {
		first.Last = initial
	}
	return spec.Model[Fence, OwnedIn, history.Value]{
		Name: "fenced-mutex", Family: traits.Lock,
		Init:   func() Fence { return first },
		Step:   fencedStep,
		Effect: ownedEffect,
		ReadOnly: func(in OwnedIn, out *history.Value) bool {
			return in.F == refusedRelease || in.F == "try-acquire" && out != nil && *out == history.Null
		},
		Text: func(in OwnedIn, out *history.Value) string {
			if isRelease(in.F) {
				return lockText(in.F, out)
			}
			return answered(in.F, out, "held")
		},
		Describe: func(s Fence) string {
			if s.Last == history.Absent {
				return holderText(s.Owner)
			}
			return holderText(s.Owner) + ", token " + s.Last.Label()
		},
		Lock: &spec.Lock[OwnedIn, history.Value]{Fenced: true, Use: func(in OwnedIn, out *history.Value) spec.LockUse {
			return fencedUse(in, out, first)
		}},

		Refusable: ownedRefusable,
		Why:       fencedWhy,
	}
}

// fencedUse is what an operation does to a fenced mutex; a token that is not
// above the initial one is left to the step.
func fencedUse(in OwnedIn, out *history.Value, first Fence) spec.LockUse {
	use := spec.LockUse{Owner: in.Owner}
	switch {
	case in.F == "release":
		use.Kind = spec.LockGive
	case in.F == refusedRelease: // no kind describes it
	case out == nil:
		use.Kind = spec.LockMaybe
	case *out == history.Null && in.F == "try-acquire":
		use.Kind = spec.LockFail
	default:
		if token, small := out.Int64(); small {
			if _, ok := first.take(in.Owner, out); ok {
				use.Kind, use.Token = spec.LockTake, token
			}
		}
	}
	return use
}

func fencedStep(s Fence, in OwnedIn, out *history.Value) (next Fence, ok bool) {
	who := in.holder()
	switch in.F {
	case "acquire", "try-acquire":
		if s.Owner != history.Absent {
			return s, in.F == "try-acquire" && (out == nil || *out == history.Null)
		}
		return s.take(who, out)
	case "release":
		return Fence{Last: s.Last}, s.Owner == who
	case refusedRelease:
		return s, s.Owner != who
	}
	panic(noSuch("fenced-mutex", in.F))
}

// take gives the lock to who, with the token *out, or some token.
func (s Fence) take(who history.Value, token *history.Value) (next Fence, ok bool) {
	if token == nil {
		least, _ := decode.Sum(s.Last, history.Int(1)) // Absent where no token is known
		return Fence{who, least}, true
	}
	if !decode.IsInt(*token) {
		return s, false
	}
	return Fence{who, *token}, s.Last == history.Absent || decode.CompareNumbers(*token, s.Last) > 0
}

// grantedToken is the output of an attempt to get a lock with a fencing token. Its normal form is the token, or null if
// the attempt was refused.
var grantedToken = decode.OneOf(decode.Number, decode.Custom("", func(r decode.Recorded) (history.Value, bool) {
	return history.Null, r.Out == history.Null || r.Result() == history.ResultRefused
})).Called("an integer token, null or false")

func fencedMutexEntry() Entry {
	ops := ownedOps()
	for i := range ops {
		ops[i].Asks = decode.NoQuestion // a grant has a token, so null is always a refusal
	}
	ops[0].Returns = decode.Number.Called("an integer token").Noting("it must be greater than all earlier ones")
	ops[1].Returns = grantedToken.Noting("the last two if the lock was held")
	return entry(Entry{
		Name: "fenced-mutex",
		Doc:  "A lock that only its holder may release. Each acquire returns a greater fencing token.",
		Initial: "The first token may be any integer. " +
			"To set a number that every token must exceed, give it to --init.",
		fromUnknown: learning(learnOwner(func(owner history.Value) Fence { return Fence{Owner: owner} })),
		Traits:      traits.Of{Family: traits.Lock},
		prepare:     lockFeatures{owners: true, tokens: true, refusesReleases: true}.prepare,
	}, ops, func(initial history.Value) (m spec.Model[Fence, OwnedIn, history.Value], err error) {
		return FencedMutex(initial), integerOrNil(initial)
	})
}
