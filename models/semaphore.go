package models

import (
	"fmt"
	"math"
	"strconv"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// SemaphoreIn is an input of semaphore.
type SemaphoreIn struct {
	F string
	N int64 // permits, at least 1
}

// Semaphore has a number of permits, which are taken and given back. Its state
// is how many are there. The output of try-acquire is history.True or
// history.False, of the others history.Absent.
func Semaphore(permits int64) spec.Model[int64, SemaphoreIn, history.Value] {
	m := spec.Model[int64, SemaphoreIn, history.Value]{
		Name: "semaphore", Family: traits.Semaphore,
		Init: func() int64 { return permits },
		Apply: func(s int64, in SemaphoreIn) (int64, history.Value, bool) {
			return semaphoreApply(s, permits, in)
		},
		ReadOnly: func(in SemaphoreIn, out *history.Value) bool {
			return in.F == "try-acquire" && (in.N > permits || out != nil && *out == history.False)
		},
		Effect: func(in SemaphoreIn, out *history.Value) history.Effect { return lockEffect(in.F, out) },
		Text: func(in SemaphoreIn, out *history.Value) string {
			if in.N == 1 {
				return lockText(in.F, out)
			}
			return lockText(in.F+" "+strconv.FormatInt(in.N, 10), out)
		},
		Describe: func(s int64) string { return fmt.Sprintf("%d of %d permits", s, permits) },

		Refusable: func(in SemaphoreIn, out *history.Value) bool { return lockRefusable(in.F, out) },
		Why: func(s int64, _ SemaphoreIn, _ *history.Value) string {
			return fmt.Sprintf("%d of %d permits are free", s, permits)
		},
	}
	if permits == 1 { // a lock that anyone may release
		m.Members = &spec.Members[SemaphoreIn, history.Value]{Use: func(in SemaphoreIn, out *history.Value) (use spec.MemberUse) {
			if in.N == 1 {
				use = heldUse(in.F, out)
			}
			return use
		}}
	}
	return m
}

func semaphoreApply(s, permits int64, in SemaphoreIn) (next int64, out history.Value, ok bool) {
	if in.N < 1 {
		panic("the number of permits must be positive")
	}
	switch in.F {
	case "acquire", "try-acquire":
		return acquired(in.F, s >= in.N, s, s-in.N)
	case "release":
		// Written so that nothing overflows.
		return s + min(in.N, permits-s), history.Absent, in.N <= permits-s
	}
	panic(noSuch("semaphore", in.F))
}

func semaphoreEntry() Entry {
	permits := decode.Position.Where("a positive number of permits", func(n history.Value) bool {
		return n != history.Int(0)
	}).Or(history.Int(1)).Noting("1 if omitted")
	input := func(f string) func(history.Value) (SemaphoreIn, string) {
		return decode.From(func(n history.Value) SemaphoreIn { return SemaphoreIn{F: f, N: decode.Int64(n)} })
	}
	ops := []decode.Operation[SemaphoreIn, history.Value]{{
		OpDoc: OpDoc{F: "acquire", Aliases: []string{"lock", "down", "wait"}},
		Takes: permits, Input: input("acquire"), Returns: decode.Done, Asks: decode.WhetherGranted,
	}, {
		OpDoc: OpDoc{F: "try-acquire", Aliases: []string{"try-lock", "try-wait"}},
		Takes: permits, Input: input("try-acquire"),
		Returns: decode.Answer.Noting("whether it took the permits"), Asks: decode.WhetherGranted,
	}, {
		OpDoc: OpDoc{F: "release", Aliases: []string{"unlock", "up", "signal", "post"}},
		Takes: permits, Input: input("release"), Returns: decode.Done,
	}}
	e := entry(Entry{
		Name:    "semaphore",
		Doc:     "Permits that anyone may acquire and release. Releasing more than were acquired is a violation.",
		Initial: "The semaphore has 1 permit. To change that, give --init the number of permits.",
		Traits:  traits.Of{Family: traits.Semaphore, Inference: likeMutex},
		prepare: lockFeatures{permits: true}.prepare,
	}, ops, func(initial history.Value) (m spec.Model[int64, SemaphoreIn, history.Value], err error) {
		n, err := initialPermits(initial, 1)
		return Semaphore(n), err
	})
	bounded := e.Bind
	e.Bind = func(h *history.Raw, o Options) (*spec.Subject, error) {
		if h.Len() > 0 && decode.Namer(unboundedOps())(h.F(0)) != "" {
			return entry(Entry{Name: e.Name, Traits: e.Traits}, unboundedOps(), unboundedSemaphore).Bind(h, o)
		}
		return bounded(h, o)
	}
	return e
}

func initialPermits(initial history.Value, usual int64) (int64, error) {
	if decode.IsNil(initial) {
		return usual, nil
	}
	n, ok := initial.Int64()
	if !ok || n < 0 || n == math.MaxInt64 {
		return 0, fmt.Errorf("want a non-negative number of permits, got %s", decode.Brief(initial))
	}
	return n, nil
}
