package recorder_test

// These tests run on one processor, where a yield lets the other goroutine in however busy the machine is.

import (
	"math/rand/v2"
	"os"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/internal/recorder"
	"pinyon/internal/remark"
	"pinyon/internal/testkit/effort"
)

func oneOf(names ...string) func(*rand.Rand) string {
	return func(r *rand.Rand) string { return names[r.IntN(len(names))] }
}

func newNumber() *atomic.Int64 { return new(atomic.Int64) }

// againstItself returns the failure of a number that is its own model.
func againstItself(t *testing.T, call func(*atomic.Int64, string) (int64, error), names ...string) string {
	return failureOf(t, func(t pinyon.TB) {
		pinyon.Stress(t, pinyon.Sequential(newNumber, call), newNumber, call, oneOf(names...), patient)
	})
}

func TestExperimentNamesThePairAndDropsOtherCauses(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	text := againstItself(t, func(deleted *atomic.Int64, name string) (int64, error) {
		switch {
		case name == "Get":
			return deleted.Load(), nil
		case name == "Delete":
			deleted.Store(1)
		case deleted.Load() == 0:
			runtime.Gosched()
			deleted.Store(0)
		}
		return 0, nil
	}, "Get", "Delete", "Replace")
	page, err := os.ReadFile(printed(t, text, "report"))
	if err != nil {
		t.Fatal(err)
	}
	wantText(t, text, `^.*: race; fails only when Delete overlaps Replace\n`+
		`  Run again, .* every possible order, it failed in 0 of`,
		`In the state after 2 calls,`)
	evidence := strings.TrimSpace(strings.Split(text, "\n")[1])
	wantText(t, string(page), `Race; fails only when Delete overlaps Replace</h1>\s*<p class="lead">`+evidence)
	refuted := regexp.MustCompile(
		`never applied|was stale|a wrong result|Any one of|single client|more often|after 1 call`)
	if found := refuted.FindString(text + string(page)); found != "" {
		t.Errorf("the text or the page still has %q:\n%s", found, text)
	}
}

// Code that looked for a phrase in an explanation would not find it in capitals.
func TestReplacedAdviceDoesNotDependOnWording(t *testing.T) {
	defer func(plain func(string) string) { remark.Reword = plain }(remark.Reword)
	remark.Reword = strings.ToUpper
	wantText(t, failureOf(t, func(t pinyon.TB) {
		pinyon.StressMap(t, func() pinyon.Map[int, int] {
			return pinyon.Map[int, int]{Load: func(int) (int, bool) { return 1000, true }}
		}, patient)
	}), `new, empty object`)
}

// A given scenario is not shrunk, so all its rounds belong to the search, to the experiment or to the control.
func TestExperimentCountsItsRounds(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	var made, panics atomic.Int64
	test := func(t pinyon.TB) {
		pinyon.StressCounter(t, func() pinyon.Counter {
			var running atomic.Int64
			isFragile := made.Add(1)%3 == 0
			return pinyon.Counter{Add: func(int64) {
				if running.Add(1) > 1 && isFragile {
					panics.Add(1)
					panic("busy")
				}
				runtime.Gosched()
				running.Add(-1)
			}}
		}, patient)
	}
	giveScenario(t, failureOf(t, test))
	made.Store(0)
	panics.Store(0)
	text := failureOf(t, test)
	match := regexp.MustCompile(`^a call panicked: busy; fails only when Add overlaps another Add\n` +
		`.* failed in (\d+) of (\d+) rounds.* failed in 0 of (\d+) rounds` +
		`(?s:.*)in round (\d+)`).FindStringSubmatch(text)
	if match == nil {
		t.Fatal(text)
	}
	count := func(i int) int64 { n, _ := strconv.ParseInt(match[i], 10, 64); return n }
	// The first panic ended the search, and the first object only showed its methods.
	if panics.Load() != 1+count(1) || made.Load() != 1+count(2)+count(3)+count(4) || count(3) < 2*count(2) {
		t.Errorf("%d objects had %d panics, but:\n%s", made.Load(), panics.Load(), text)
	}
}

func TestRaceThatNeverRecursProvesNothing(t *testing.T) {
	effort.Slow(t)
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	var hasFailed atomic.Bool
	test := func(o pinyon.StressOptions, isOnce bool) string {
		return failureOf(t, func(t pinyon.TB) {
			pinyon.StressCounter(t, func() pinyon.Counter {
				var running atomic.Int64
				return pinyon.Counter{Load: func() int64 {
					defer running.Add(-1)
					if running.Add(1) > 1 && !(isOnce && hasFailed.Swap(true)) {
						return 7
					}
					runtime.Gosched()
					return 0
				}}
			}, o)
		})
	}
	giveScenario(t, test(patient, false))
	wantText(t, test(patient, true),
		`^[^;\n]*\n  Run again, this scenario failed in 0 of .* too rare to repeat, so that proves nothing`)
}

// Each client has a count of its own, so one client never fails, and two fail even in turn.
func TestSecondClientIsNoRace(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	add := &recorder.Op{F: "add-and-get", In: history.Int(1)}
	step := recorder.Step{Run: func(object any, c *recorder.Caller) {
		_, _ = c.Do(add, func() (history.Value, error) {
			runtime.Gosched()
			return history.Int(object.([]atomic.Int64)[c.ID()].Add(1)), nil
		})
	}}
	kind := recorder.StepKind{Name: "Add", Implemented: true,
		Generate: func(*recorder.Generator) recorder.Step { return step }}
	object := recorder.ObjectSpec{
		Model:     "counter",
		New:       func() (any, func() error) { return make([]atomic.Int64, 1+recorder.DefaultGoroutines), nil },
		StepKinds: func(any) []recorder.StepKind { return []recorder.StepKind{kind} },
	}
	options := []recorder.StressOptions{recorder.StressOptions(patient)}
	wantText(t, failureOf(t, func(t pinyon.TB) { recorder.Stress(t, object, options) }),
		`^.*; fails even when no calls overlap\n.*taking turns.* it failed in [1-9]`)
}

func TestSequentialRefusesVaryingAnswers(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	for _, oneIn := range []int{1, 8} {
		text := againstItself(t, func(*atomic.Int64, string) (int64, error) {
			if rand.IntN(oneIn) == 0 {
				return rand.Int64(), nil
			}
			return 0, nil
		}, "Token")
		wantText(t, text, `^no verdict: the object given to Sequential answered differently in two sequential runs.*\n`+
			`(  both runs .*\n)*  one run    Token = \d+\n  the other  Token = \d+\nSequential needs .*\n?$`)
	}
}

// If the sequential implementation is steady, varying answers are a bug of the tested object.
func TestSequentialBlamesOnlyAFailureThatRecurs(t *testing.T) {
	effort.Slow(t)
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	zero := func(*atomic.Int64, string) (int64, error) { return 0, nil }
	test := func(isWrong func(call int64) bool) string {
		var calls atomic.Int64
		return failureOf(t, func(t pinyon.TB) {
			pinyon.Stress(t, pinyon.Sequential(newNumber, zero), newNumber, func(*atomic.Int64, string) (int64, error) {
				if isWrong(calls.Add(1)) {
					return 1, nil
				}
				return 0, nil
			}, oneOf("Get"), patient)
		})
	}
	giveScenario(t, test(func(int64) bool { return true }))
	wantText(t, test(func(call int64) bool { return call%3 == 0 }),
		`^.*not linearizable.*; fails with one client too\n`+
			`.* 20 of 60 rounds on one goroutine, so the outcome also depends on`)
	wantText(t, test(func(call int64) bool { return call == 1 }),
		`^no verdict: the tested object or the one given to Sequential answered differently .* only 0 of`)
}

// The object stands for one whose results depend on time: now and then, it notices the switch to another goroutine.
func TestSequentialRefusesAnswersThatVaryInTurn(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	type object struct {
		caller  atomic.Value
		notices bool
	}
	var made atomic.Int64
	tested := func() *object { return &object{notices: made.Add(1)%3 == 0} }
	call := func(o *object, _ string) (bool, error) {
		stack := make([]byte, 32)
		goroutine := strings.Fields(string(stack[:runtime.Stack(stack, false)]))[1]
		last := o.caller.Swap(goroutine)
		return o.notices && last != nil && last != goroutine, nil
	}
	wantText(t, failureOf(t, func(t pinyon.TB) {
		pinyon.Stress(t, pinyon.Sequential(func() *object { return &object{} }, call), tested, call, oneOf("Age"), patient)
	}), `^no verdict: .* answered differently in two sequential runs`)
}

func TestSequentialThatHangs(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	release := make(chan bool)
	defer close(release)
	stuck := pinyon.Sequential(newNumber, func(*atomic.Int64, string) (bool, error) { return <-release, nil })
	wantText(t, failureOf(t, func(t pinyon.TB) {
		pinyon.Stress(t, stuck, newNumber, func(*atomic.Int64, string) (bool, error) { return false, nil },
			oneOf("Get"), pinyon.StressOptions{Timeout: 200 * time.Millisecond, Duration: time.Minute})
	}), `^no verdict: .*the calls \[Get\], made one at a time, have not returned after 200ms`)
}
