package pinyon

// This file has the general stress test, Stress, which calls a concurrent object from several goroutines
// and checks the results against the user's own model. It also has the options of all stress tests, and
// Sequential, which makes a model from a single-threaded implementation. Package recorder does the work.

import (
	"math/rand/v2"
	"time"

	"pinyon/internal/algo"
	"pinyon/internal/govalue"
	"pinyon/internal/recorder"
)

// StressOptions adjust [Stress], [StressMap] and the like. The zero value suits an object in memory.
type StressOptions struct {
	// Level is as in [Options]. The default is linearizable.
	Level string
	// Duration is how long to look for a failure: by default a second, or 10 ms for each
	// input in a fuzz target. With go test -short it is divided by five. When the command that a
	// failure printed is run, the failing scenario gets five times as long. The test fails if its
	// deadline comes first.
	//
	// A busy machine seldom runs two goroutines at once. On such a machine the test goes on
	// until calls have overlapped in thousands of rounds, for up to 30 times Duration. That
	// adds at most a minute, and at most a tenth of the time until the deadline.
	Duration time.Duration

	// These are the sizes of the largest scenarios. Most are much smaller.

	Goroutines int // default 4
	Calls      int // by each goroutine; default 12, and more if an object is slow to make, except with Sequential
	Keys       int // for the tests with a built-in model, such as StressMap; default 4

	// Seed chooses the scenarios, but cannot fix their timing. 0 means a new seed for each run,
	// except in a fuzz target. The environment variable PINYON_SEED overrides it.
	Seed uint64
	// Timeout detects a hang: the test fails if no call returns for this long. It is also how long
	// beyond Duration the test waits for calls to overlap. The default is 10 seconds.
	Timeout time.Duration

	// MinRounds is the fewest rounds with overlapping calls that a pass needs. The test goes on until it
	// has them. It fails if it still lacks them after both Timeout and the extra time that a busy
	// machine gets. With go test -short the minimum is divided by five. Without a minimum, calls must
	// overlap in a tenth of the rounds, or in 2000.
	MinRounds int
	// AllowUnchecked names methods, separated by commas, that the test may leave unchecked in whole or
	// in part. Otherwise it fails if [MapOf] or [MutexOf] cannot use a method, or if errors keep a whole
	// kind of result, such as "not found", from ever being checked. The failure gives the names.
	//
	// The list may also have the codes of warnings, as [Options.Allow] does, such as "races-untested".
	AllowUnchecked string
}

// Stress tests a concurrent object against a model, which [Sequential] can make from the object itself.
// [StressMap] and the like have built-in models.
//
// It runs many short rounds. Each round makes an object with fresh, and lets a few goroutines
// call it at the same moment, with inputs from input. The results must fit m, whose
// initial state defaults to an empty S. If the object has a method Close, that is called at the end of
// the round. Only one object is in use at a time.
//
//	pinyon.Stress(t, model, NewAccount,
//		func(a *Account, amount int) (bool, error) { return a.Transfer(amount), nil },
//		func(r *rand.Rand) int { return r.IntN(200) - 100 })
//
// The first round whose results do not fit, or in which a call panics, fails the test. Its scenario
// is shrunk to as few calls as possible, and printed with an explanation and a command that repeats
// it. The first lines say which calls must overlap for it to fail, as tested by making them one at a time.
// A call that hangs also fails the test, without shrinking, so call must not wait for another call
// that may never come.
//
// If call returns an error, it may or may not have taken effect, unless the error is marked with [Failed].
//
// The test also fails if no result could have been wrong, or if errors hid a whole kind of
// result, such as "not found".
// So it does if the level leaves some results unchecked, if there is only one processor, or if the machine is too
// busy for calls to overlap; see [StressOptions.AllowUnchecked]. With go test -v, a pass says how much it tested.
//
// input must draw all its randomness from r. With a generator of pgregory.net/rapid, use
// gen.Example(r.Int()). At most one StressOptions may be given.
func Stress[Object, S, In, Out any](t TB, m Model[S, In, Out], fresh func() Object,
	call func(Object, In) (Out, error), input func(r *rand.Rand) In, o ...StressOptions) {
	t.Helper()
	// The object is passed on as any, so that package recorder is not compiled again for its type.
	untypedFresh := func() any { return fresh() }
	untypedCall := func(object any, in In) (Out, error) {
		typed, _ := object.(Object) // the assertion fails only for a nil object of an interface type
		return call(typed, in)
	}
	runStress(t, recorder.CustomSpec(m, untypedFresh, untypedCall, input), o)
}

// Sequential makes a model from an implementation that is called one call at a time. That may be the
// tested object itself:
//
//	pinyon.Stress(t, pinyon.Sequential(NewAccount, call), NewAccount, call, input)
//
// Such a test finds races, but no wrong result that one goroutine gets too. To find those, give
// Sequential a second implementation, such as a map without a lock.
//
// Results must depend only on the earlier calls. Before [Stress] reports a violation, it repeats the
// calls on this implementation. If two runs answer differently, it fails with that error instead. So it
// does if the two objects disagree without any overlap, but too rarely to tell which of them varies.
//
// If the implementation returns an error, the call must have had no effect, and cannot succeed at
// that point. If the tested object returns an error where this implementation succeeds, [Stress]
// fails, but only if no calls have overlapped yet in that round. To have errors compared during races
// too, make them part of Out.
//
// A state of the model is the list of the calls so far, and every step replays that list on a fresh
// object. That suits the short rounds of [Stress]. A long history needs a [Model] with real states.
func Sequential[Object, In, Out any](fresh func() Object, call func(Object, In) (Out, error)) Model[[]In, In, Out] {
	// replay makes the calls on a fresh object, and then passes the object to use. Inputs and results
	// are cloned, because the object may modify them or keep references to them.
	replay := func(calls []In, use func(Object)) {
		object := fresh()
		if closeObject := recorder.Closer(object); closeObject != nil {
			defer closeObject()
		}
		for _, in := range calls {
			_, _ = call(object, govalue.Clone(in))
		}
		use(object)
	}
	return Model[[]In, In, Out]{
		// By this name the stress test knows to compare errors too.
		Name: recorder.SequentialName,
		Apply: func(calls []In, in In) (next []In, out Out, possible bool) {
			replay(calls, func(object Object) {
				result, err := call(object, govalue.Clone(in))
				out = govalue.CloneClipped(result)
				possible = err == nil
			})
			// Limiting the capacity makes append copy the list, which other states share.
			return append(calls[:len(calls):len(calls)], in), out, possible
		},
		Describe: func(calls []In) (text string) {
			replay(calls, func(object Object) { text = recorder.SequentialState(object, len(calls)) })
			return text
		},
	}
}

// runStress runs the stress test of the object that spec describes. Every Stress function ends here.
func runStress(t TB, spec recorder.ObjectSpec, options []StressOptions) {
	t.Helper()
	converted := algo.Map(options, func(o StressOptions) recorder.StressOptions { return recorder.StressOptions(o) })
	recorder.Stress(t, spec, converted)
}
