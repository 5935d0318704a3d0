package models

import (
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// RWHold is the state of an rw-mutex: its writer, or its readers with how often
// each holds it. Without either it is free.
type RWHold struct {
	Writer  history.Value
	Readers Map
}

// RWMutex is a lock that either one writer holds, or any number of readers. A
// reader may take it again for reading and releases it as often; nobody may
// take it for writing while a reader or writer holds it, also where that is
// the same owner. The output of an attempt is history.True or history.False, of
// the others history.Absent.
func RWMutex() spec.Model[RWHold, OwnedIn, history.Value] {
	return spec.Model[RWHold, OwnedIn, history.Value]{
		Name: "rw-mutex", Family: traits.Lock,
		Init:     func() RWHold { return RWHold{} },
		Apply:    rwApply,
		ReadOnly: attemptFailed,
		Effect:   ownedEffect,
		Text:     ownedText,
		Describe: func(s RWHold) string {
			if s.Readers.empty() {
				return holderText(s.Writer)
			}
			return "read by " + listed("", s.Readers.Len(), keyLabels(s.Readers), " ", "")
		},

		Refusable: ownedRefusable,
		Why:       rwWhy,
	}
}

func rwApply(s RWHold, in OwnedIn) (next RWHold, out history.Value, ok bool) {
	who := in.holder()
	switch in.F {
	case "acquire-read", "try-acquire-read":
		return acquired(in.F, s.Writer == history.Absent, s, s.read(who, 1))
	case "acquire-write", "try-acquire-write":
		return acquired(in.F, s == RWHold{}, s, RWHold{Writer: who})
	case "release":
		if s.Writer == who {
			return RWHold{}, history.Absent, true
		}
		return s.read(who, -1), history.Absent, s.Readers.has(who)
	}
	panic(noSuch("rw-mutex", in.F))
}

// read changes how often a reader holds the lock.
func (s RWHold) read(who history.Value, by int64) RWHold {
	n, _ := s.Readers.Get(who).Int64()
	if n+by <= 0 {
		s.Readers = s.Readers.remove(who)
	} else {
		s.Readers = s.Readers.put(who, history.Int(n+by))
	}
	return s
}

func rwMutexEntry() Entry {
	ops := []decode.Operation[OwnedIn, history.Value]{
		owned("acquire-read", []string{"read-lock", "rlock", "lock-shared"}, ""),
		owned("acquire-write", []string{"write-lock", "acquire", "lock", "wlock"}, ""),
		owned("try-acquire-read", []string{"try-read-lock", "try-rlock"}, attemptDoc),
		owned("try-acquire-write", []string{"try-write-lock", "try-acquire", "try-lock"}, attemptDoc),
		owned("release", []string{"unlock", "runlock", "wunlock", "read-unlock", "write-unlock", "release-read", "release-write", "unlock-shared"}, ""),
	}
	return withTimedHolds(entry(Entry{
		Name:    "rw-mutex",
		Doc:     "A lock that one client holds for writing, or any number for reading; only a holder may release it. With rw-mutex:ttl=5s, the locks of a dead node expire.",
		Initial: "The lock starts free.",
		Traits:  traits.Of{Family: traits.Lock, Inference: likeMutex},
		prepare: lockFeatures{owners: true}.prepare,
	}, ops, func(initial history.Value) (spec.Model[RWHold, OwnedIn, history.Value], error) {
		return RWMutex(), free(initial)
	}), ops)
}
