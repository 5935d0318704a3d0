package recorder_test

import (
	"regexp"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"pinyon"
	"pinyon/internal/testkit/effort"
)

// contendedQueue has a TryEnqueue that gives up when another one runs. Its Dequeue is correct.
func contendedQueue() pinyon.Queue[int] {
	plain := pinyon.ChanOf(make(chan int, 2))
	var trying sync.Mutex
	return pinyon.Queue[int]{Capacity: 2, Enqueue: plain.Enqueue, Dequeue: plain.Dequeue, TryEnqueue: func(v int) bool {
		if !trying.TryLock() {
			return false
		}
		defer trying.Unlock()
		runtime.Gosched()
		return plain.TryEnqueue(v)
	}}
}

// Depending on the scenario, a Dequeue then waits for the refused element for ever.
func TestWronglyFullIsNotShownAsAHang(t *testing.T) {
	effort.Slow(t)
	o := pinyon.StressOptions{Duration: time.Minute, Timeout: time.Second}
	text := failureOf(t, func(t pinyon.TB) { pinyon.StressQueue(t, contendedQueue, o) })
	wantText(t, text, `^.* is not linearizable: wrongly full`, `TryEnqueue\(\d+\) = false`)
}

func TestHistoryIsCheckedBeforeAHang(t *testing.T) {
	effort.Slow(t)
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // the calls then begin before the driver looks at them
	release := make(chan bool)
	defer close(release)
	// No round ends, since the object cannot be closed.
	stuck := func(sum int64) func() pinyon.Counter {
		return func() pinyon.Counter {
			called := false
			var g guard
			return pinyon.Counter{
				Load: func() int64 { defer g.hold()(); called = true; return sum },
				Close: func() error {
					if called {
						<-release
					}
					return nil
				},
			}
		}
	}
	o := pinyon.StressOptions{Duration: time.Minute, Timeout: 200 * time.Millisecond}
	wantText(t, failureOf(t, func(t pinyon.TB) { pinyon.StressCounter(t, stuck(7), o) }),
		`^.* is not linearizable`, `Load\(\) = 7`, `The round then hung`)
	wantText(t, failureOf(t, func(t pinyon.TB) { pinyon.StressCounter(t, stuck(0), o) }), `^.* has not returned after`)
}

func TestFailureUsesTheNamesOfTheTest(t *testing.T) {
	always := func() pinyon.Mutex {
		return pinyon.Mutex{TryLock: func() bool { return true }, Unlock: runtime.Gosched}
	}
	text := failureOf(t, func(t pinyon.TB) { pinyon.StressMutex(t, always, patient) })
	explanation, scenario, _ := strings.Cut(text, "in a scenario of")
	wantText(t, explanation, `is not linearizable`, `TryLock\(\) = true`)
	wantText(t, scenario, `TryLock\(\) = true`, `Unlock\(\)`)
	if strings.Contains(text, "acquire-write") {
		t.Errorf("the model's name for TryLock is in:\n%s", text)
	}
}

func TestFailureNamesOptionsAndNotFlags(t *testing.T) {
	recorded := failureOf(t, func(t pinyon.TB) {
		pinyon.RecordKV[int, string](t).Client().Get(1, func() (string, bool, error) { return "a --level b", true, nil })
	})
	wantText(t, recorded, `Options.Init`, `"a --level b"`)
	stressed := failureOf(t, func(t pinyon.TB) {
		pinyon.StressMap(t, func() pinyon.Map[int, int] {
			return pinyon.Map[int, int]{Load: func(int) (int, bool) { return 1000, true }}
		}, patient)
	})
	wantText(t, stressed, `new, empty object`)
	if regexp.MustCompile(`--init`).MatchString(recorded + stressed) {
		t.Errorf("a flag is in:\n%s\n%s", recorded, stressed)
	}
}
