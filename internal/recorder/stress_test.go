package recorder_test

import (
	"fmt"
	"io"
	"math/rand/v2"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/internal/gomodel"
	"pinyon/internal/recorder"
	"pinyon/internal/testkit/effort"
)

// The objects of these tests yield during a call, so that calls overlap on any machine.
// bench/planted has bugs that do not.

var (
	brief   = pinyon.StressOptions{Duration: 10 * time.Millisecond, Timeout: time.Minute}
	patient = pinyon.StressOptions{Duration: time.Minute, Timeout: time.Minute} // ends at the first failure
)

// onOneProcessor lets a test pass without a second processor.
func onOneProcessor(o pinyon.StressOptions, alsoUnchecked ...string) pinyon.StressOptions {
	o.AllowUnchecked = strings.Join(append(alsoUnchecked, "races-untested"), ", ")
	return o
}

func wantText(t *testing.T, text string, patterns ...string) {
	t.Helper()
	for _, p := range patterns {
		if !regexp.MustCompile(p).MatchString(text) {
			t.Errorf("no %s in:\n%s", p, text)
		}
	}
}

// yielding is a counter, with a lost update if it is racy.
func yielding(racy bool) func() pinyon.Counter {
	return func() pinyon.Counter {
		var sum atomic.Int64
		return pinyon.Counter{Load: sum.Load, Add: func(n int64) {
			old := sum.Load()
			if runtime.Gosched(); racy {
				sum.Store(old + n)
			} else {
				sum.Add(n)
			}
		}}
	}
}

func TestStressPassSaysWhatItTested(t *testing.T) {
	got := outcomeOf(t, func(t pinyon.TB) { pinyon.StressCounter(t, yielding(false), brief) })
	wantText(t, got.errors, `^$`)
	wantText(t, got.logs, `linearizable: [\d,]+ rounds? of Add and Load, with seed \d+\n[\d,]+ calls: 0 returned an error, [1-9][\d,]* overlapped`)
}

// giveScenario sets the token that a failure has printed, and returns it.
func giveScenario(t *testing.T, failure string) string {
	token := regexp.MustCompile(`PINYON_SCENARIO='?([^ ';]+)`).FindStringSubmatch(failure)[1]
	t.Setenv("PINYON_SCENARIO", token)
	return token
}

func TestStressShrinksAndRepeats(t *testing.T) {
	effort.Slow(t)
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // a yield then always lets the other goroutine in
	text := failureOf(t, func(t pinyon.TB) { pinyon.StressCounter(t, yielding(true), patient) })
	wantText(t, text, `^\S+ the history is not linearizable: lost update`,
		`a violation, in a scenario of 3 calls:\n  at once  p1  Add\(\d+\)\n  at once  p2  Add\(\d+\)\n  then     p0  Load\(\) = \d+\n`,
		`^.*; fails only when Add overlaps another Add\n  Run again, this scenario failed in [1-9]`)
	r, _ := pinyon.CheckFile(t.Context(), printed(t, text, "history"), pinyon.Options{})
	wantKind(t, r, pinyon.Violation)

	hash, _, _ := strings.Cut(giveScenario(t, text), "-")
	again := failureOf(t, func(t pinyon.TB) { pinyon.StressCounter(t, yielding(true), patient) })
	wantText(t, again, regexp.QuoteMeta(text[strings.Index(text, "in a scenario"):strings.LastIndex(text, "Load() =")]))
	got := outcomeOf(t, func(t pinyon.TB) { pinyon.StressCounter(t, yielding(false), onOneProcessor(brief)) })
	wantText(t, got.errors+got.logs, `^linearizable(?s:.*)only the one scenario`)
	t.Run("another", func(t *testing.T) {
		// On one processor, a test stops when its time is up. That may be after one scenario, in which no call yields.
		got := outcomeOf(t, func(t pinyon.TB) { pinyon.StressCounter(t, yielding(false), onOneProcessor(varied())) })
		wantText(t, got.errors+got.logs, `^linearizable(?s:.*)is for another test`)
	})
	for _, token := range []string{"x", hash + "-1-3-999//", hash + "-1-0-0/", hash + "-1-3-/"} {
		t.Setenv("PINYON_SCENARIO", token)
		wantText(t, failureOf(t, func(t pinyon.TB) { pinyon.StressCounter(t, yielding(false), brief) }), `does not match this test`)
	}
}

// forgetful is a map whose Delete does nothing.
func forgetful[K, V any]() pinyon.Map[K, V] {
	var m sync.Map
	return pinyon.Map[K, V]{Delete: func(K) {}, Store: func(k K, v V) { m.Store(fmt.Sprint(k), v) }, Load: func(k K) (v V, ok bool) {
		x, _ := m.Load(fmt.Sprint(k))
		v, ok = x.(V)
		return v, ok
	}}
}

func TestStressKeysAndValues(t *testing.T) {
	type entry struct {
		ID   uint16
		Note string
	}
	for _, test := range []func(pinyon.TB){
		func(t pinyon.TB) { pinyon.StressMap(t, forgetful[string, []byte], patient) },
		func(t pinyon.TB) { pinyon.StressMap(t, forgetful[float64, *entry], patient) },
	} {
		wantText(t, failureOf(t, test), `without any concurrency, in a scenario of 3 calls:\n  first    p0  Store\(\d, \d+\)\n +Delete\(\d\)\n +Load\(\d\) = \d+\n`)
	}
	wantText(t, failureOf(t, func(t pinyon.TB) { pinyon.StressMap(t, forgetful[int, bool], patient) }), `^no verdict: the type bool cannot hold the number`)
}

// altering is a map that stores what alter makes of a value. It drops it if that says no.
func altering(alter func(m map[int]pair, k int, v *pair) bool) func() pinyon.Map[int, pair] {
	return func() pinyon.Map[int, pair] {
		var g guard
		m := map[int]pair{}
		return pinyon.Map[int, pair]{Load: func(k int) (pair, bool) { defer g.hold()(); v, ok := m[k]; return v, ok }, Store: func(k int, v pair) {
			defer g.hold()()
			if alter(m, k, &v) {
				m[k] = v
			}
		}}
	}
}

type pair struct{ A, B int }

func TestStressChecksEveryField(t *testing.T) {
	text := failureOf(t, func(t pinyon.TB) {
		pinyon.StressMap(t, altering(func(_ map[int]pair, _ int, v *pair) bool { v.B = 0; return true }), patient)
	})
	wantText(t, text, `B:0`, `Does the object keep them all`)

	giveScenario(t, text) // which has no goroutines, and yet passes once the bug is fixed
	got := outcomeOf(t, func(t pinyon.TB) {
		pinyon.StressMap(t, altering(func(map[int]pair, int, *pair) bool { return true }), brief)
	})
	wantText(t, got.errors+got.logs, `^linearizable(?s:.*)only the one scenario`)
}

func TestStressReachesManyKeys(t *testing.T) {
	o := patient
	o.Keys, o.Seed = 16, 1
	wantText(t, failureOf(t, func(t pinyon.TB) {
		pinyon.StressMap(t, altering(func(m map[int]pair, k int, _ *pair) bool { _, there := m[k]; return there || len(m) < 6 }), o)
	}), `without any concurrency, in a scenario of 8 calls`)
}

func TestSequentialComparesErrors(t *testing.T) {
	upTo := func(most int) func(*atomic.Int64, int) (int, error) {
		return func(sum *atomic.Int64, n int) (int, error) {
			if runtime.Gosched(); n > most {
				return 0, io.EOF
			}
			return int(sum.Add(int64(n))), nil
		}
	}
	fresh := func() *atomic.Int64 { return new(atomic.Int64) }
	plain := pinyon.Sequential(fresh, upTo(7))
	wantText(t, failureOf(t, func(t pinyon.TB) { pinyon.Stress(t, plain, fresh, upTo(7), digit, brief) }), `^$`)
	wantText(t, failureOf(t, func(t pinyon.TB) { pinyon.Stress(t, plain, fresh, upTo(6), digit, patient) }),
		`^"7" returned an error, though it ran alone.*; fails with one client too\n.* 20 of 20 rounds .* disagree.\n  first    p0  7: error: EOF\n\nfound`)
}

// account is an object with a model of its own, adder.
type account struct {
	sum    atomic.Int64
	limit  int64 // to which the sum is cut
	closed *atomic.Int64
}

func (a *account) add(n int) (int, error) {
	runtime.Gosched()
	return int(min(a.sum.Add(int64(n)), a.limit)), nil
}

func (a *account) Close() {
	if a.closed != nil {
		a.closed.Add(1)
	}
}

func digit(r *rand.Rand) int { return r.IntN(10) }

func TestStressOwnModel(t *testing.T) {
	var made, closed atomic.Int64
	right := func() *account {
		if made.Add(1) != closed.Load()+1 {
			t.Error("an object was made before the last was closed")
		}
		return &account{limit: 1e9, closed: &closed}
	}
	wrong := func() *account { return &account{limit: 9} }
	plain := pinyon.Sequential(func() *int { return new(0) }, func(sum *int, n int) (int, error) { *sum += n; return *sum, nil })
	wantText(t, failureOf(t, func(t pinyon.TB) {
		pinyon.Stress(t, adder, right, (*account).add, digit, brief)
		pinyon.Stress(t, plain, right, (*account).add, digit, brief)
	}), `^$`)
	wantText(t, failureOf(t, func(t pinyon.TB) { pinyon.Stress(t, adder, wrong, (*account).add, digit, patient) }), `it should have returned 1\d`)
	wantText(t, failureOf(t, func(t pinyon.TB) { pinyon.Stress(t, plain, wrong, (*account).add, digit, patient) }), `it should have returned 1\d`)
}

func TestStressSeed(t *testing.T) {
	inputs := func(seed uint64) (list []int) {
		o := brief
		o.Seed = seed
		outcomeOf(t, func(t pinyon.TB) {
			pinyon.Stress(t, adder, func() *account { return &account{limit: 1e15} }, (*account).add, func(r *rand.Rand) int { list = append(list, r.IntN(1e9)); return list[len(list)-1] }, o)
		})
		return list[:2]
	}
	if a, b, c, d := inputs(7), inputs(7), inputs(0), inputs(0); a[1] != b[1] || c[0] == d[0] && c[1] == d[1] {
		t.Errorf("seed 7: %v, %v; no seed: %v, %v", a, b, c, d)
	}
	want := inputs(7)
	if t.Setenv("PINYON_SEED", "7"); inputs(8)[0] != want[0] {
		t.Error("PINYON_SEED does not override the option")
	}
}

func FuzzStress(f *testing.F) {
	f.Add(uint64(0))
	f.Fuzz(func(t *testing.T, seed uint64) {
		pinyon.StressCounter(t, yielding(false), pinyon.StressOptions{Seed: seed, Duration: brief.Duration})
	})
}

func TestStressPanic(t *testing.T) {
	text := failureOf(t, func(t pinyon.TB) {
		pinyon.StressCounter(t, func() pinyon.Counter {
			var sum atomic.Int64
			return pinyon.Counter{Add: func(n int64) { sum.Add(n) }, Load: func() int64 {
				if sum.Load() > 0 {
					panic("not zero")
				}
				return 0
			}}
		}, patient)
	})
	wantText(t, text, `^a call panicked: not zero; fails with one client too\n.* 20 of 20 rounds on one goroutine.\n  first    p0  Add\(\d+\)\n +Load\(\)   <- did not return\n\ngoroutine \d+ \[running\]:\n.*TestStressPanic.*\n.*stress_test.go:\d+`, `PINYON_SCENARIO=`)
}

// deadlined is a test with a deadline.
type deadlined struct {
	pinyon.TB
	at time.Time
}

func (t deadlined) Deadline() (time.Time, bool) { return t.at, true }

func TestStressHang(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // the calls then begin before the driver looks at them
	release := make(chan bool)
	defer close(release)
	stuck := func() pinyon.Counter { return pinyon.Counter{AddAndGet: func(int64) int64 { <-release; return 0 }} }
	wantText(t, failureOf(t, func(t pinyon.TB) {
		pinyon.StressCounter(t, stuck, pinyon.StressOptions{Timeout: 100 * time.Millisecond, Duration: time.Minute})
	}), `^a call has not returned after 100ms`, `AddAndGet\(\d+\)   <- did not return`, `\[chan receive\]:\n.*TestStressHang.*\n.*stress_test.go:\d+`, `PINYON_SCENARIO=`)
	wantText(t, failureOf(t, func(t pinyon.TB) {
		pinyon.StressCounter(deadlined{t, time.Now().Add(300 * time.Millisecond)}, stuck, patient)
	}), `when the test's deadline came`)
}

func TestStressRefuses(t *testing.T) {
	effort.Slow(t)
	counter := func(c pinyon.Counter, o ...pinyon.StressOptions) func(pinyon.TB) {
		return func(t pinyon.TB) { pinyon.StressCounter(t, func() pinyon.Counter { return c }, o...) }
	}
	idle := pinyon.Counter{Add: func(int64) { runtime.Gosched() }}
	for want, test := range map[string]func(pinyon.TB){
		`^no verdict: the object offers no operation`:      counter(pinyon.Counter{}),
		`^no verdict: closing the object: EOF`:             counter(pinyon.Counter{Close: func() error { return io.EOF }}),
		`^no verdict: .*Goroutines must be at least 2`:     counter(idle, pinyon.StressOptions{Goroutines: 1}),
		`^no verdict: .*must not be negative`:              counter(idle, pinyon.StressOptions{Keys: -1}),
		`^no verdict: .*one StressOptions, not 2`:          counter(idle, brief, brief),
		`^no verdict: .*sequentail`:                        counter(idle, pinyon.StressOptions{Level: "sequentail"}),
		`^vacuous: no call had a result that could have b`: counter(idle, brief),
		`^vacuous: every call returned an error, such as: EOF`: func(t pinyon.TB) {
			pinyon.Stress(t, adder, func() any { return nil }, func(any, int) (int, error) { runtime.Gosched(); return 0, io.EOF }, digit, brief)
		},
		`^no verdict: .*bad model(?s:.*)PINYON_SCENARIO`: func(t pinyon.TB) {
			m := pinyon.Model[int, int, int]{Apply: func(int, int) (int, int, bool) { panic("bad model") }}
			pinyon.Stress(t, m, func() *account { return &account{} }, (*account).add, digit, brief)
		},
	} {
		wantText(t, failureOf(t, test), want)
	}
	synctest.Test(t, func(t *testing.T) { wantText(t, failureOf(t, counter(idle)), `cannot run in a synctest bubble`) })
}

func TestStressWithoutOverlap(t *testing.T) {
	effort.Slow(t)
	// The goroutines take turns, as they do on a machine that never runs two at once.
	var turn sync.Mutex
	face := recorder.ObjectSpec{Model: "counter", New: func() (any, func() error) { return nil, nil }, StepKinds: func(any) []recorder.StepKind {
		return []recorder.StepKind{{Name: "Load", Implemented: true, HasResult: true, Generate: func(*recorder.Generator) recorder.Step {
			read := recorder.SingleCall(recorder.Op{F: "read"}, func(any) (history.Value, error) { return history.Int(0), nil })
			return recorder.Step{Run: func(object any, c *recorder.Caller) {
				turn.Lock()
				defer turn.Unlock()
				read.Run(object, c)
			}}
		}}}
	}}
	test := func(t pinyon.TB) {
		recorder.Stress(t, face, []recorder.StressOptions{{Duration: time.Millisecond, Timeout: time.Second, AllowUnchecked: "nothing-changed"}})
	}
	if min(runtime.NumCPU(), runtime.GOMAXPROCS(0)) > 1 {
		wantText(t, failureOf(t, test), `^vacuous: .*races were not tested`, `calls hardly overlapped.*\[races-untested\]`)
	}
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	wantText(t, failureOf(t, test), `^vacuous: .*add "races-untested" to StressOptions.AllowUnchecked`, `only one processor`)
}

// These calls overlap where they yield, but a race anywhere else could not show.
func TestOneProcessorIsNoPass(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	wantText(t, failureOf(t, func(t pinyon.TB) { pinyon.StressCounter(t, yielding(false), brief) }), `only one processor`)
	got := outcomeOf(t, func(t pinyon.TB) { pinyon.StressCounter(t, yielding(false), onOneProcessor(brief)) })
	wantText(t, got.errors+got.logs, `^linearizable(?s:.*)\nwarning: .*\[races-untested\]`)
}

func TestADeadlineThatCutsTheTestShortIsNoPass(t *testing.T) {
	if min(runtime.NumCPU(), runtime.GOMAXPROCS(0)) == 1 {
		t.Skip("one processor is reason enough")
	}
	effort.Slow(t)
	wantText(t, failureOf(t, func(t pinyon.TB) {
		pinyon.StressCounter(deadlined{t, time.Now().Add(3 * time.Second)}, yielding(false), patient)
	}), `^vacuous: (?s:.*)the test's deadline came first`)
}

func TestRecordPassSaysWhatItTested(t *testing.T) {
	got := outcomeOf(t, func(t pinyon.TB) {
		c := pinyon.Record(t, adder).Client()
		c.Do(1, returns(1))
		c.Do(1, failsWith(pinyon.Failed(io.EOF)))
		c.Do(1, failsWith(io.ErrClosedPipe))
	})
	wantText(t, got.errors+got.logs, `3 calls: 2 returned an error, 0 overlapped another\nnotice: no two calls overlapped.*\nnotice: most calls .*: EOF\n$`)
	got = outcomeOf(t, func(t pinyon.TB) {
		h := pinyon.Record(t, adder)
		h.Client().Do(1, func() (int, error) {
			h.Client().Do(1, returns(1))
			h.Client().Do(1, returns(2))
			return 3, nil
		})
		h.Client().Do(1, returns(4))
	})
	wantText(t, got.errors+got.logs, `4 calls: 0 returned an error, 3 overlapped another\n$`)
}

// timedCall sets a flag, or asks whether it is still set. It lasts a second.
type timedCall struct {
	pinyon.Times
	op string
}

func expiring[In any](typed func(In) timedCall) pinyon.Model[time.Duration, In, bool] {
	return pinyon.Model[time.Duration, In, bool]{Name: "flag", Step: func(until time.Duration, in In, set *bool) (time.Duration, bool) {
		if c := typed(in); c.op == "set" {
			return c.Return + time.Second, true
		}
		return until, set == nil || !*set || typed(in).Call <= until
	}}
}

func TestModelSeesTimes(t *testing.T) {
	direct := expiring(func(c timedCall) timedCall { return c })
	for wait, want := range map[time.Duration]pinyon.Kind{time.Second: pinyon.Consistent, time.Second + 1: pinyon.Violation} {
		synctest.Test(t, func(t *testing.T) {
			h, boxed := pinyon.Record(t, direct), pinyon.Record(t, expiring(func(c any) timedCall { return *c.(*timedCall) }))
			late, set := pinyon.Record(t, direct), &timedCall{op: "set"}
			h.Client().Do(*set, func() (bool, error) { time.Sleep(time.Minute); return true, nil })
			boxed.Client().Do(set, returns(true))
			late.Client().Do(*set, func() (bool, error) { return false, io.EOF })
			time.Sleep(wait)
			h.Client().Do(timedCall{op: "get"}, returns(true))
			boxed.Client().Do(&timedCall{op: "get"}, returns(true))
			late.Client().Do(timedCall{op: "get"}, returns(true))
			wantVerdict(t, h, want)
			wantVerdict(t, boxed, want)
			wantVerdict(t, late, pinyon.Consistent)
			if text := h.Result().String(); set.Return != 0 || strings.Contains(text, "Return:") {
				t.Errorf("the input became %v, in:\n%s", set, text)
			}
		})
	}
	file := `{"pinyon":"history","version":1}
{"process":0,"f":"set","out":true,"invoke":1,"return":2,"outcome":"ok"}
{"process":0,"f":"get","out":true,"invoke":2000000000,"return":2000000001,"outcome":"ok"}`
	r, _ := pinyon.CheckFile(t.Context(), "-", pinyon.Options{Stdin: strings.NewReader(file), Definitions: pinyon.Definitions{Model: gomodel.Entry(direct)}})
	wantKind(t, r, pinyon.Violation)
}
