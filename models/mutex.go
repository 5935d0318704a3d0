package models

import (
	"fmt"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/opname"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// MutexIn is an input of mutex.
type MutexIn struct{ F string }

// Mutex is a lock without an owner, free at first. Its state says whether it is
// held. The output of try-acquire is history.True or history.False, of the
// others history.Absent.
func Mutex() spec.Model[bool, MutexIn, history.Value] {
	return spec.Model[bool, MutexIn, history.Value]{
		Name: "mutex", Family: traits.Lock,
		Init:   func() bool { return false },
		Apply:  mutexApply,
		Effect: func(in MutexIn, out *history.Value) history.Effect { return lockEffect(in.F, out) },
		ReadOnly: func(in MutexIn, out *history.Value) bool {
			return in.F == "try-acquire" && out != nil && *out == history.False
		},
		Text: func(in MutexIn, out *history.Value) string { return lockText(in.F, out) },
		Describe: func(held bool) string {
			if held {
				return "held"
			}
			return "free"
		},
		Members: &spec.Members[MutexIn, history.Value]{Use: func(in MutexIn, out *history.Value) spec.MemberUse {
			return heldUse(in.F, out)
		}},

		Refusable: func(in MutexIn, out *history.Value) bool { return lockRefusable(in.F, out) },
		Why:       mutexWhy,
	}
}

// heldUse is what an operation on a lock that anyone may release does: the lock
// is one member, which is there while it is held.
func heldUse(f string, out *history.Value) (use spec.MemberUse) {
	attempt := f == "try-acquire"
	switch {
	case !attempt && out != nil && *out != history.Absent:
		// The step refuses it.
	case f == "acquire", attempt && out != nil && *out == history.True:
		use.Kind = spec.MemberEnter
	case f == "release":
		use.Kind = spec.MemberLeave
	case attempt && out == nil:
		use.Kind = spec.MemberPut
	case attempt && *out == history.False:
		use.Kind = spec.MemberIn
	}
	return use
}

// lockText writes an operation of a lock; only an attempt and a refused release have an answer.
func lockText(f string, out *history.Value) string {
	if f == refusedRelease {
		return "release = false"
	}
	if strings.HasPrefix(f, "try-") {
		return answered(f, out, "null")
	}
	return f
}

func mutexApply(held bool, in MutexIn) (next bool, out history.Value, ok bool) {
	switch in.F {
	case "acquire":
		return true, history.Absent, !held
	case "try-acquire":
		return true, history.Bool(!held), true
	case "release":
		return false, history.Absent, held
	}
	panic(noSuch("mutex", in.F))
}

func mutexEntry() Entry {
	ops := []decode.Operation[MutexIn, history.Value]{{
		OpDoc: OpDoc{F: "acquire", Aliases: []string{"lock"}},
		Takes: decode.Nothing, Input: decode.Always(MutexIn{F: "acquire"}), Returns: decode.Done, Asks: decode.WhetherGranted,
	}, {
		OpDoc: OpDoc{F: "try-acquire", Aliases: []string{"try-lock"}},
		Takes: decode.Nothing, Input: decode.Always(MutexIn{F: "try-acquire"}),
		Returns: decode.Answer.Noting(attemptDoc), Asks: decode.WhetherGranted,
	}, {
		OpDoc: OpDoc{F: "release", Aliases: []string{"unlock"}},
		Takes: decode.Nothing, Input: decode.Always(MutexIn{F: "release"}), Returns: decode.Done,
	}}
	return entry(Entry{
		Name:        "mutex",
		Doc:         "A lock that anyone may release. Releasing a free lock is a violation.",
		Initial:     "The lock starts free.",
		fromUnknown: learning(learnMutex),
		Traits:      traits.Of{Family: traits.Lock, Inference: traits.Inference{Checker: ":locked?"}},
		prepare:     lockFeatures{}.prepare,
	}, ops, func(initial history.Value) (m spec.Model[bool, MutexIn, history.Value], err error) {
		return Mutex(), free(initial)
	})
}

// free refuses any initial value of a lock but free.
func free(initial history.Value) error {
	if !decode.IsNil(initial) && initial != history.String("free") {
		return fmt.Errorf("want \"free\", got %s", decode.Brief(initial))
	}
	return nil
}

// holderText writes the state of a lock with an owner, Absent when it is free.
func holderText(owner history.Value) string {
	if owner == history.Absent {
		return "free"
	}
	return "held by " + owner.Label()
}

// likeMutex lets mutex stand for another lock, where a history cannot tell them apart.
var likeMutex = traits.Inference{Ties: []traits.Tie{{YieldsTo: "mutex", If: holdersRelease}}}

// holdersRelease reports whether each client acquires and releases each lock in turn,
// and stops at a timeout. No lock is then taken twice or released by another.
func holdersRelease(h *history.Raw) bool {
	type state struct {
		held, stopped bool
		since         int64
	}
	// Null is a refusal beside results that state a success; see settleAnswers.
	releases := func(f string) bool { return f == "release" || f == "unlock" }
	statesSuccess := map[string]bool{} // by the name of the operation
	for i := range h.Len() {
		if out := h.Out(i); !decode.IsNil(out) && !statesSuccess[h.F(i)] {
			statesSuccess[h.F(i)] = !decode.MayBeRefusal(out, false)
		}
	}
	states := map[lockParty]state{}
	for i := range h.Len() {
		f := opname.Squeeze(h.F(i))
		refused := history.ResultOf(h.Out(i)) == history.ResultRefused || h.Out(i) == history.Null && statesSuccess[h.F(i)]
		if h.Outcome(i) == history.Fail || refused && !releases(f) {
			continue
		}
		who := lockParty{key: h.Key(i), who: h.ClientOf(h.Process(i))}
		s, known := states[who]
		if !decode.IsNil(h.In(i)) { // an owner, or permits
			return false
		}
		if s.stopped || s.held != releases(f) || known && h.Order == history.ByTime && h.Invoke(i) < s.since {
			return false
		}
		states[who] = state{!s.held, h.Outcome(i) == history.Info, h.Return(i)}
	}
	return true
}
