package models

import (
	"slices"
	"strconv"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// Hold is the state of a reentrant mutex: its holder (history.Absent: free) and
// how often that one has taken it.
type Hold struct {
	Owner history.Value
	Depth int
}

// ReentrantMutex is a lock that its holder may take again, and that is free
// once the holder has released it as often. The output of try-acquire is
// history.True or history.False, of the others history.Absent.
func ReentrantMutex() spec.Model[Hold, OwnedIn, history.Value] {
	return spec.Model[Hold, OwnedIn, history.Value]{
		Name: "reentrant-mutex", Family: traits.Lock,
		Init:     func() Hold { return Hold{} },
		Apply:    reentrantApply,
		ReadOnly: attemptFailed,
		Effect:   incidentalEffect[OwnedIn],
		Text:     ownedText,
		Describe: func(s Hold) string {
			if s.Depth < 2 {
				return holderText(s.Owner)
			}
			return holderText(s.Owner) + ", " + strconv.Itoa(s.Depth) + " times"
		},
		Lock: &spec.Lock[OwnedIn, history.Value]{Reentrant: true, Use: ownedUse},

		Refusable: ownedRefusable,
		Why:       func(s Hold, _ OwnedIn, _ *history.Value) string { return lockWhy(s.Owner) },
	}
}

func reentrantApply(s Hold, in OwnedIn) (next Hold, out history.Value, ok bool) {
	who := in.holder()
	switch in.F {
	case "acquire", "try-acquire":
		return acquired(in.F, s.Owner == history.Absent || s.Owner == who, s, Hold{who, s.Depth + 1})
	case "release":
		if s.Depth > 1 {
			next = Hold{s.Owner, s.Depth - 1}
		}
		return next, history.Absent, s.Owner == who
	}
	panic(noSuch("reentrant-mutex", in.F))
}

func reentrantMutexEntry() Entry {
	// A release may not answer false, since that may as well mean that it succeeded and holds remain.
	ops := slices.DeleteFunc(ownedOps(), func(op decode.Operation[OwnedIn, history.Value]) bool {
		return op.F == refusedRelease
	})
	return entry(Entry{
		Name:    "reentrant-mutex",
		Doc:     "A lock that its holder may acquire again. It is free after as many releases as acquires.",
		Initial: "The lock starts free.",
		Traits:  traits.Of{Family: traits.Lock, Inference: likeMutex},
		prepare: lockFeatures{owners: true}.prepare,
	}, ops, func(initial history.Value) (spec.Model[Hold, OwnedIn, history.Value], error) {
		return ReentrantMutex(), free(initial)
	})
}
