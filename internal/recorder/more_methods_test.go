package recorder_test

// These tests cover Len, Compute, SetIfAbsent, Background, locks with handles, and pools.
// Each object is correct, unless it is given the name of a bug.

import (
	"io"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"

	"pinyon"
	"pinyon/internal/testkit/effort"
)

func aFullMap(bug string) pinyon.Map[int, int] {
	m := newLockedMap()
	// update calls f with the key's value, and stores the result if f says so.
	update := func(key int, atomically bool, f func(old int, loaded bool) (int, bool)) {
		release := m.hold()
		old, loaded := m.values[key]
		if !atomically {
			release()
			release = m.hold()
		}
		defer release()
		if value, store := f(old, loaded); store {
			m.values[key] = value
		}
	}
	return pinyon.Map[int, int]{
		Load: m.Load, Store: m.Store, Delete: m.remove,
		SetIfAbsent: func(key, value int) (stored bool) {
			update(key, bug != "SetIfAbsent races", func(_ int, loaded bool) (int, bool) {
				stored = !loaded
				return value, stored
			})
			return stored
		},
		Compute: func(key int, f func(int, bool) int) {
			f(-1, true) // as if it had lost a race
			update(key, bug != "Compute races", func(old int, loaded bool) (int, bool) { return f(old, loaded), true })
		},
		Len: func() int {
			if !m.TryLock() {
				return -1 // an estimate during other calls is allowed
			}
			defer m.Unlock()
			if bug == "Len stops at 1" {
				return min(len(m.values), 1)
			}
			return len(m.values)
		},
		Background: func() {
			defer m.hold()()
			if bug == "Background loses a key" {
				delete(m.values, 1)
			}
		},
	}
}

func aSetWithDelete(bug string) pinyon.Set[int] {
	m := newLockedMap()
	var added atomic.Int64
	return pinyon.Set[int]{
		Add: func(v int) bool {
			defer m.hold()()
			added.Add(1)
			m.values[v]++
			return m.values[v] == 1
		},
		Delete: func(v int) {
			if bug != "Delete does nothing" {
				m.remove(v)
			}
		},
		Contains: func(v int) bool { _, ok := m.Load(v); return ok },
		Len: func() int {
			defer m.hold()()
			if bug == "Len counts calls" {
				return int(added.Load())
			}
			return len(m.values)
		},
	}
}

func aQueueWithLen(bug string) pinyon.Queue[int] {
	ch := make(chan int, 2)
	q := pinyon.ChanOf(ch)
	q.Len = func() int {
		runtime.Gosched()
		if bug != "" {
			return len(ch) % cap(ch)
		}
		return len(ch)
	}
	return q
}

func aStackWithLen(bug string) pinyon.Stack[int] {
	plain := aStack("")
	var length atomic.Int64
	return pinyon.Stack[int]{
		Len:  func() int { return int(length.Load()) },
		Push: func(v int) { plain.Push(v); length.Add(1) },
		Pop: func() (int, bool) {
			v, ok := plain.Pop()
			if ok || bug != "" {
				length.Add(-1)
			}
			return v, ok
		},
	}
}

func aCompactedStore(bug string) pinyon.Store[string, int] {
	s := aStore("")
	s.Background = func() error {
		if bug == "" {
			return nil
		}
		return s.Batch([]pinyon.Write[string, int]{{Key: "0001", Delete: true}})
	}
	return s
}

func aCleanedCache(bug string) pinyon.Cache[int, int] {
	m := newLockedMap()
	return pinyon.Cache[int, int]{Get: m.Load, Set: m.Store, Background: func() {
		value, ok := m.Load(1)
		m.remove(1)
		if ok && bug != "" {
			m.Store(1, value)
		}
	}}
}

// tokenLock gives its readers a handle, as xsync's RBMutex does.
type tokenLock struct {
	sync.RWMutex
	admitsReaders bool
}

type token struct{ locked bool }

func (l *tokenLock) RLock() *token {
	runtime.Gosched()
	if !l.admitsReaders {
		l.RWMutex.RLock()
	}
	return &token{locked: !l.admitsReaders}
}

func (l *tokenLock) TryRLock() (bool, *token) { return l.RWMutex.TryRLock(), &token{locked: true} }

func (l *tokenLock) RUnlock(t *token) {
	if t.locked {
		l.RWMutex.RUnlock()
	}
}

func aTokenLock(bug string) pinyon.Mutex { return pinyon.MutexOf(&tokenLock{admitsReaders: bug != ""}) }

// aCallbackLock runs the function on another goroutine.
func aCallbackLock(bug string) pinyon.Mutex {
	var g guard
	return pinyon.Mutex{WithLock: func(held func()) {
		var wg sync.WaitGroup
		defer wg.Wait()
		wg.Go(func() {
			if bug == "" {
				defer g.hold()()
			}
			if bug != "always refuses" {
				held()
			}
		})
	}}
}

func aPool(bug string) pinyon.Pool[string] {
	free := pinyon.ChanOf(make(chan string, 3))
	for _, resource := range map[string][]string{"": {"a", "b"}, "shares": {"a", "a"}, "too large": {"a", "b", "c"}}[bug] {
		free.Enqueue(resource)
	}
	get := func() string { runtime.Gosched(); return free.Dequeue() }
	return pinyon.Pool[string]{Size: 2, Get: get, TryGet: free.TryDequeue, Put: free.Enqueue}
}

func TestMoreMethodsPassAndFindBugs(t *testing.T) {
	effort.Slow(t)
	type bugs = map[string]string // and what the failure says
	for name, test := range map[string]struct {
		run  face
		bugs bugs
	}{
		"map": {faceOf(pinyon.StressMap, aFullMap), bugs{
			"SetIfAbsent races": `SetIfAbsent\(\d, \d+\) = true`, "Compute races": `Compute\(\d, \d+\) = `,
			"Len stops at 1": `^wrong length: Len\(\) returned 1 `, "Background loses a key": `Background\(\)`}},
		"set": {faceOf(pinyon.StressSet, aSetWithDelete), bugs{
			"Delete does nothing": `Delete\(\d\)\n`, "Len counts calls": `^wrong length`}},
		"queue": {faceOf(pinyon.StressQueue, aQueueWithLen), bugs{"wraps": `returned 0 .* had left 2 elements`}},
		"stack": {faceOf(pinyon.StressStack, aStackWithLen), bugs{"counts empty pops": `^wrong length`}},
		"store": {faceOf(pinyon.StressStore, aCompactedStore), bugs{"loses a key": `Background\(\)`}},
		"cache": {faceOf(pinyon.StressCache, aCleanedCache), bugs{"brings back": `Background\(\)`}},
		"token": {faceOf(pinyon.StressMutex, aTokenLock), bugs{"admits readers": `WithRLock\(\) = true`}},
		"callback": {faceOf(pinyon.StressMutex, aCallbackLock), bugs{
			"no lock": `end of WithLock`, "always refuses": `WithLock\(\) = false`}},
		"pool": {faceOf(pinyon.StressPool, aPool), bugs{
			"shares": `resource lent twice`, "too large": `too many resources`}},
	} {
		t.Run(name, func(t *testing.T) {
			wantText(t, failureOf(t, func(t pinyon.TB) { test.run(t, "", brief) }), `^$`)
			defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // a yield then always lets another goroutine in
			for bug, says := range test.bugs {
				text := failureOf(t, func(t pinyon.TB) { test.run(t, bug, patient) })
				wantText(t, text, `in a scenario of`, says)
			}
		})
	}
}

// The command knows no operation for Background or Len, so the saved history must not have them.
func TestSavedHistoryLeavesOutBackground(t *testing.T) {
	text := failureOf(t, func(t pinyon.TB) { faceOf(pinyon.StressMap, aFullMap)(t, "Background loses a key", patient) })
	r, _ := pinyon.CheckFile(t.Context(), printed(t, text, "history"), pinyon.Options{})
	wantKind(t, r, pinyon.Violation)
}

func TestMoreMethodsRefuseWhatTheyCannotTest(t *testing.T) {
	effort.Slow(t)
	for says, test := range map[string]func(pinyon.TB){
		"Map.Load must be set": func(t pinyon.TB) {
			pinyon.StressMap(t, func() pinyon.Map[int, int] { return pinyon.Map[int, int]{Len: aFullMap("").Len} })
		},
		"Pool.Put must be set": func(t pinyon.TB) {
			pinyon.StressPool(t, func() pinyon.Pool[string] { return pinyon.Pool[string]{Get: aPool("").Get} })
		},
		"every Background ended in an error": func(t pinyon.TB) {
			pinyon.StressStore(t, func() pinyon.Store[string, int] {
				s := aStore("")
				s.Background = func() error { return io.EOF }
				return s
			}, varied())
		},
	} {
		wantText(t, failureOf(t, test), says)
	}
}
