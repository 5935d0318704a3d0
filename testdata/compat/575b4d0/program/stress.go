package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"runtime"
	"sync"
	"time"

	"pinyon"
)

// brief keeps a stress test short. The long timeout lets a busy machine wait for calls to overlap.
var brief = pinyon.StressOptions{
	Duration: 10 * time.Millisecond, Goroutines: 3, Calls: 4, Keys: 2, Seed: 1, Timeout: time.Minute,
}

// guard is a mutex that yields first, so that calls overlap even on one processor.
type guard struct{ mutex sync.Mutex }

func (g *guard) lock() (unlock func()) {
	runtime.Gosched()
	g.mutex.Lock()
	return g.mutex.Unlock
}

// newStack returns a stack. A buggy one pops its oldest element, which shows without any race.
func newStack(buggy bool) pinyon.Stack[int] {
	var g guard
	var items []int
	return pinyon.Stack[int]{
		Push: func(item int) {
			defer g.lock()()
			items = append(items, item)
		},
		Pop: func() (item int, ok bool) {
			defer g.lock()()
			switch {
			case len(items) == 0:
				return 0, false
			case buggy:
				item = items[0]
				items = items[1:]
			default:
				item = items[len(items)-1]
				items = items[:len(items)-1]
			}
			return item, true
		},
	}
}

// jobQueue implements the model jobs.
type jobQueue struct {
	guard
	waiting []int
}

func newJobQueue() *jobQueue { return new(jobQueue) }

func (q *jobQueue) do(c call) (job int, err error) {
	defer q.lock()()
	if c.op == "push" {
		q.waiting = append(q.waiting, c.job)
	} else if len(q.waiting) > 0 {
		job = q.waiting[0]
		q.waiting = q.waiting[1:]
	}
	return job, nil
}

func randomCall(r *rand.Rand) call {
	if r.IntN(2) == 0 {
		return call{op: "lease"}
	}
	return call{"push", 1 + r.IntN(100)}
}

// outsideTest is a pinyon.TB for a program that is not a test.
type outsideTest struct {
	failed   bool
	cleanups []func()
}

func (t *outsideTest) Cleanup(f func())      { t.cleanups = append(t.cleanups, f) }
func (t *outsideTest) Errorf(string, ...any) { t.failed = true }
func (t *outsideTest) Failed() bool          { return t.failed }
func (t *outsideTest) Helper()               {}
func (t *outsideTest) Logf(string, ...any)   {}
func (t *outsideTest) Name() string          { return "outside" }

func fails(test func(pinyon.TB)) bool {
	t := new(outsideTest)
	test(t)
	for _, cleanup := range t.cleanups {
		cleanup()
	}
	return t.failed
}

func stress() {
	saved := must(os.MkdirTemp("", "stress")) // a failure saves its history and its page
	defer os.RemoveAll(saved)
	defer os.Setenv("TMPDIR", os.TempDir())
	os.Setenv("TMPDIR", saved)

	fmt.Println("stress, job queue fails:", fails(func(t pinyon.TB) {
		pinyon.Stress(t, jobs, newJobQueue, (*jobQueue).do, randomCall, brief)
	}))
	fmt.Println("stress, buggy stack fails:", fails(func(t pinyon.TB) {
		pinyon.StressStack(t, func() pinyon.Stack[int] { return newStack(true) }, untilFailure())
	}))
}

// untilFailure gives a test that is expected to fail all the time that it may need.
func untilFailure() pinyon.StressOptions {
	options := brief
	options.Duration = 5 * time.Second
	return options
}
