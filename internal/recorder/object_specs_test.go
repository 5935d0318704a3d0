package recorder_test

import (
	"errors"
	"maps"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"pinyon"
	"pinyon/internal/recorder"
	"pinyon/internal/testkit/effort"
)

// guard is a lock that yields first, so that calls overlap on any machine.
type guard struct{ sync.Mutex }

func (g *guard) hold() (release func()) {
	runtime.Gosched()
	g.Lock()
	return g.Unlock
}

// Each of the objects below is correct, unless it is given the name of a bug.

func aMap(bug string) pinyon.Map[any, any] {
	m := pinyon.MapOf(new(sync.Map))
	load, all := m.Load, m.Range
	m.Load = func(k any) (any, bool) { runtime.Gosched(); return load(k) }
	switch bug {
	case "swap only loads":
		m.Swap = func(k, _ any) (any, bool) { return load(k) }
	case "range repeats":
		m.Range = func(yield func(k, v any) bool) { all(yield); all(yield) }
	case "clear does nothing":
		m.Clear = func() {}
	}
	return m
}

func aCache(bug string) pinyon.Cache[string, int] {
	const ttl = 200 * time.Microsecond
	var g guard
	values, ends := map[string]int{}, map[string]time.Time{}
	set := func(k string, v int, ttl time.Duration) {
		defer g.hold()()
		if _, there := values[k]; !there || bug != "keeps the old value" {
			clear(values) // it has room for one
			values[k], ends[k] = v, time.Now().Add(ttl)
		}
	}
	return pinyon.Cache[string, int]{TTL: ttl, SetWithTTL: set, Set: func(k string, v int) { set(k, v, ttl) },
		Clear: func() { defer g.hold()(); clear(values) },
		Get: func(k string) (int, bool) {
			defer g.hold()()
			v, ok := values[k]
			return v, ok && (time.Now().Before(ends[k]) || bug == "never expires")
		}}
}

func aChannel(bug string) pinyon.Queue[int] {
	q := pinyon.ChanOf(make(chan int, 2))
	try := q.TryDequeue
	q.TryDequeue = func() (int, bool) { runtime.Gosched(); return try() }
	if bug != "" {
		q.Capacity, q.Enqueue, q.Dequeue = map[string]int{"too large": 1, "too small": 3}[bug], nil, nil
	}
	return q
}

func aHeap(bug string) pinyon.Queue[string] {
	var g guard
	var list []string
	return pinyon.Queue[string]{Order: pinyon.LeastFirst,
		Enqueue: func(v string) {
			defer g.hold()()
			if list = append(list, v); bug == "" {
				slices.Sort(list)
			}
		},
		TryDequeue: func() (v string, ok bool) {
			defer g.hold()()
			if ok = len(list) > 0; ok {
				v, list = list[0], list[1:]
			}
			return v, ok
		}}
}

// aLossyQueue finds nothing if it loses a race, and with a bug in any case.
func aLossyQueue(bug string) pinyon.Queue[int] {
	q := pinyon.ChanOf(make(chan int, 2))
	var busy sync.Mutex
	return pinyon.Queue[int]{Capacity: 2, Spurious: true, TryEnqueue: q.TryEnqueue, TryDequeue: func() (int, bool) {
		if bug != "" || !busy.TryLock() {
			return 0, false
		}
		defer busy.Unlock()
		runtime.Gosched()
		return q.TryDequeue()
	}}
}

func aStack(bug string) pinyon.Stack[int] {
	var g guard
	var list []int
	return pinyon.Stack[int]{Push: func(v int) { defer g.hold()(); list = append(list, v) }, Pop: func() (v int, ok bool) {
		defer g.hold()()
		if ok = len(list) > 0; ok {
			if v = list[len(list)-1]; bug == "" {
				list = list[:len(list)-1]
			}
		}
		return v, ok
	}}
}

func aSet(bug string) pinyon.Set[string] {
	var m sync.Map
	return pinyon.Set[string]{
		Add:    func(v string) bool { runtime.Gosched(); _, was := m.Swap(v, 1); return !was || bug != "" },
		Remove: func(v string) bool { _, was := m.LoadAndDelete(v); return was },
	}
}

func aMutex(bug string) pinyon.Mutex {
	m := pinyon.MutexOf(new(sync.RWMutex))
	lock := m.Lock
	if m.Lock = func() { runtime.Gosched(); lock() }; bug != "" {
		m.RLock, m.RUnlock, m.TryRLock = func() {}, func() {}, nil
	}
	return m
}

func aSemaphore(bug string) pinyon.Semaphore {
	permits := make(chan bool, 1+len(bug))
	return pinyon.Semaphore{Permits: 1, Acquire: func(int64) { runtime.Gosched(); permits <- true }, Release: func(int64) { <-permits }}
}

func aLease(bug string) pinyon.Lease {
	const ttl = 20 * time.Millisecond
	var g guard
	var holder, tokens int
	var end time.Time
	return pinyon.Lease{TTL: ttl,
		AcquireToken: func(owner int) (int64, bool) {
			defer g.hold()()
			if time.Now().Before(end) {
				return 0, false
			}
			holder, tokens, end = owner, tokens+1, time.Now().Add(ttl)
			return int64(tokens), true
		},
		Release: func(owner int) {
			defer g.hold()()
			if owner == holder || bug != "" {
				end = time.Time{}
			}
		}}
}

func someIDs(bug string) pinyon.IDs[uint64] {
	var last atomic.Uint64
	return pinyon.IDs[uint64]{Next: func() uint64 { runtime.Gosched(); return 1<<63 + last.Add(1)/uint64(1+len(bug)) }}
}

func rowsOf(rows map[string]int, bug string) pinyon.Txn[string, int] {
	return pinyon.Txn[string, int]{
		Get:    func(k string) (int, bool, error) { v, ok := rows[k]; return v, ok, nil },
		Put:    func(k string, v int) error { rows[k] = v; return nil },
		Delete: func(k string) error { delete(rows, k); return nil },
		Scan: func(from, to string, yield func(string, int) bool) error {
			for _, k := range slices.Sorted(maps.Keys(rows)) {
				if from <= k && (k < to || k == to && bug == "scans too far") && !yield(k, rows[k]) {
					break
				}
			}
			return nil
		},
	}
}

func aStore(bug string) pinyon.Store[string, int] {
	var g guard
	rows := map[string]int{}
	update := func(body func(pinyon.Txn[string, int]) error) error {
		defer g.hold()()
		own := maps.Clone(rows)
		err := body(rowsOf(own, bug))
		if err == nil || bug == "never aborts" {
			rows = own
		}
		return err
	}
	return pinyon.Store[string, int]{Update: update, View: update,
		Get: func(k string) (int, bool, error) { defer g.hold()(); return rowsOf(rows, bug).Get(k) },
		Batch: func(writes []pinyon.Write[string, int]) error {
			defer g.hold()()
			if bug == "batches backward" {
				slices.Reverse(writes)
			}
			for _, w := range writes {
				if rows[w.Key] = w.Value; w.Delete {
					delete(rows, w.Key)
				}
			}
			return nil
		}}
}

func someLists(bug string) pinyon.Store[int, int] {
	var g guard
	lists := map[int][]int{}
	return pinyon.Store[int, int]{Update: func(body func(pinyon.Txn[int, int]) error) error {
		defer g.hold()()
		own := maps.Clone(lists)
		err := body(pinyon.Txn[int, int]{
			Append: func(k, v int) error { own[k] = append(slices.Clip(own[k]), v); return nil },
			List:   func(k int) ([]int, error) { return own[k], nil },
		})
		if err == nil && bug == "" {
			lists = own
		}
		return err
	}}
}

// face is a test of an object with a bug, or none.
type face = func(t pinyon.TB, bug string, o pinyon.StressOptions)

func faceOf[T any](stress func(pinyon.TB, func() T, ...pinyon.StressOptions), object func(bug string) T) face {
	return func(t pinyon.TB, bug string, o pinyon.StressOptions) { stress(t, func() T { return object(bug) }, o) }
}

func TestFacesPassAndFindBugs(t *testing.T) {
	effort.Slow(t)
	for name, test := range map[string]struct {
		run  face
		bugs map[string]string // and what the failure says
	}{
		"map":   {faceOf(pinyon.StressMap, aMap), map[string]string{"swap only loads": `Swap`, "range repeats": `twice`, "clear does nothing": `Clear`}},
		"cache": {faceOf(pinyon.StressCache, aCache), map[string]string{"keeps the old value": `Get\(\d\) = \d`, "never expires": `expired entry`}},
		"chan":  {faceOf(pinyon.StressQueue, aChannel), map[string]string{"too large": `over capacity(?s:.*)already full`, "too small": `wrongly full`}},
		"heap":  {faceOf(pinyon.StressQueue, aHeap), map[string]string{"unsorted": `out of order|lost element`}},
		"lossy": {faceOf(pinyon.StressQueue, aLossyQueue), map[string]string{"always empty": `wrongly empty|lost element`}},
		"stack": {faceOf(pinyon.StressStack, aStack), map[string]string{"only peeks": `duplicate element`}},
		"set":   {faceOf(pinyon.StressSet, aSet), map[string]string{"always new": `Add\(\d\) = true`}},
		"mutex": {faceOf(pinyon.StressMutex, aMutex), map[string]string{"admits readers": `RLock\(\)`}},
		"sema":  {faceOf(pinyon.StressSemaphore, aSemaphore), map[string]string{"too many": `holders`}},
		"lease": {faceOf(pinyon.StressLease, aLease), map[string]string{"anyone releases": `two lock holders(?s:.*)op \d+ +p\d +Release`}},
		"ids":   {faceOf(pinyon.StressIDs, someIDs), map[string]string{"repeats": `duplicate`}},
		"lists": {faceOf(pinyon.StressStore, someLists), map[string]string{"never commits": `append`}},
		"store": {faceOf(pinyon.StressStore, aStore), map[string]string{"scans too far": `outside its range`, "never aborts": `aborted by the test`, "batches backward": `Batch`}},
	} {
		t.Run(name, func(t *testing.T) {
			wantText(t, failureOf(t, func(t pinyon.TB) { test.run(t, "", brief) }), `^$`)
			for bug, says := range test.bugs {
				text := failureOf(t, func(t pinyon.TB) { test.run(t, bug, patient) })
				wantText(t, text, `in a scenario of`, says)
			}
		})
	}
}

func TestFacesRefuseWhatTheyCannotTest(t *testing.T) {
	for says, test := range map[string]func(pinyon.TB){
		"unbuffered": func(t pinyon.TB) {
			pinyon.StressQueue(t, func() pinyon.Queue[int] { return pinyon.ChanOf(make(chan int)) })
		},
		"needs Queue.Capacity": func(t pinyon.TB) {
			pinyon.StressQueue(t, func() pinyon.Queue[int] { q := aChannel(""); q.Capacity = 0; return q })
		},
		"a tenth of": func(t pinyon.TB) {
			pinyon.StressCache(t, func() pinyon.Cache[string, int] { c := aCache(""); c.TTL = time.Hour; return c })
		},
		"need Mutex.Unlock": func(t pinyon.TB) {
			pinyon.StressMutex(t, func() pinyon.Mutex { return pinyon.Mutex{Lock: func() {}} })
		},
		"can use up all permits": func(t pinyon.TB) {
			pinyon.StressSemaphore(t, func() pinyon.Semaphore { s := aSemaphore(""); s.Permits = 9; return s })
		},
	} {
		wantText(t, failureOf(t, test), `^no verdict: .*`+says)
	}
}

func TestFacesSayWhatIsAmiss(t *testing.T) {
	effort.Slow(t)
	shared := new(sync.Map)
	for says, test := range map[string]func(pinyon.TB){
		`new, empty object`: func(t pinyon.TB) {
			pinyon.StressMap(t, func() pinyon.Map[any, any] {
				shared.Store(1, 1000)
				return pinyon.Map[any, any]{Load: shared.Load}
			}, patient)
		},
		`^vacuous: .*every read missed`: func(t pinyon.TB) {
			pinyon.StressCache(t, func() pinyon.Cache[int, int] {
				return pinyon.Cache[int, int]{Get: func(int) (int, bool) { return 0, false }}
			}, brief)
		},
		`calls: 0 returned an error`: func(t pinyon.TB) {
			pinyon.StressStore(t, func() pinyon.Store[string, int] { return aStore("") }, brief)
		},
	} {
		got := outcomeOf(t, test)
		wantText(t, got.errors+got.logs, says)
	}
}

func TestNeverStuck(t *testing.T) {
	// Lanes are before, the goroutines, and after. + adds and - takes; a and t only try.
	for lanes, want := range map[string]bool{"/+/-/": true, "/-/-/": false, "/+/-/-": false, "/+/t/-": false, "+/+/a/": false,
		"+/+/-/": true, "/a/-/": true, "/-+/-+/": false, "+/-+/-+/-": true, "/++/--/": true} {
		var all [][]recorder.Flow
		for lane := range strings.SplitSeq(lanes, "/") {
			var steps []recorder.Flow
			for _, r := range lane {
				steps = append(steps, recorder.Flow{Adds: map[rune]int{'+': 1, 'a': 1, '-': -1, 't': -1}[r], Waits: r < 'a'})
			}
			all = append(all, steps)
		}
		if got := recorder.DeadlockFree(1, false)(all); got != want {
			t.Errorf("%s: %v", lanes, got)
		}
	}
}

func yields(rows ...int) func(func(int, int) bool) error {
	return func(yield func(int, int) bool) error {
		for i := 0; i < len(rows) && yield(rows[i], rows[i+1]); i += 2 {
		}
		return nil
	}
}

// Each recording is right if it ends with the number 1, and wrong with 2.
var recordings = map[string]func(t pinyon.TB, n int){
	"map": func(t pinyon.TB, n int) {
		c := pinyon.RecordKV[int, int](t).Client()
		c.LoadOrStore(1, 2, finds(-1))
		c.Swap(1, 3, finds(2))
		c.CompareAndDelete(1, 3, returns(true))
		c.LoadAndDelete(1, finds(-1))
		c.Put(2, 2, succeeds)
		c.Clear(succeeds)
		c.Put(1, 1, succeeds)
		c.Range(yields(n, n))
	},
	"cache": func(t pinyon.TB, n int) {
		c := pinyon.RecordCache[string, int](t, pinyon.Options{Model: "cache:late"}).Client()
		c.Set("a", 2, succeeds)
		c.Clear(succeeds)
		c.Get("a", finds(2))
		c.SetWithTTL("a", 1, time.Hour, succeeds)
		c.Wait(succeeds)
		c.GetOrSet("a", 3, finds(n))
	},
	"bounded": func(t pinyon.TB, n int) {
		c := pinyon.RecordQueue[int](t, pinyon.Options{Model: "priority-queue:min:capacity=1"}).Client()
		c.Enqueue(1, succeeds)
		c.TryEnqueue(2, returns(n == 2))
	},
	"rw-mutex": func(t pinyon.TB, n int) {
		h := pinyon.RecordRWMutex(t)
		a, b := h.Client(), h.Client()
		a.RLock(func() error { _, err := b.TryRLock(returns(false)); return err })
		b.TryLock(returns(n == 2))
	},
	"semaphore": func(t pinyon.TB, n int) {
		c := pinyon.RecordSemaphore(t, 3).Client()
		c.Acquire(2, succeeds)
		c.TryAcquire(int64(n), returns(true))
	},
	"lease": func(t pinyon.TB, n int) {
		h := pinyon.RecordLease(t, time.Hour)
		a, b := h.Client(), h.Client()
		a.AcquireToken(func() (int64, bool, error) { return 2, true, nil })
		a.Renew(returns(true))
		a.Release(succeeds)
		b.AcquireToken(func() (int64, bool, error) { return int64(4 - n), true, nil })
	},
	"ids": func(t pinyon.TB, n int) {
		c := pinyon.RecordIDs[int](t).Client()
		c.Next(returns(2))
		c.Next(returns(4 - n))
	},
	"store": func(t pinyon.TB, n int) {
		c := pinyon.RecordStore[int, int](t).Client()
		c.Batch([]pinyon.Write[int, int]{{Key: 1, Value: 1}, {Key: 2, Value: 2}, {Key: 3, Value: 3}}, succeeds)
		c.Delete(2, succeeds)
		c.Get(3, finds(3))
		c.Scan(pinyon.Range[int]{To: new(3), Reverse: true, Limit: 1}, yields(n, n))
	},
	"phantom": func(t pinyon.TB, n int) {
		h := pinyon.RecordStore[int, int](t, pinyon.Options{Level: "serializable"})
		a, _ := h.Client().Begin(succeeds)
		b, _ := h.Client().Begin(succeeds)
		for key, tx := range []pinyon.TxnClient[int, int]{a, b} {
			defer tx.Abort()
			tx.Scan(pinyon.Range[int]{}, yields())
			tx.Put(key, 1, succeeds)
			if key < n {
				tx.Commit(succeeds)
			}
		}
	},
	"aborted": func(t pinyon.TB, n int) {
		c := pinyon.RecordStore[string, int](t, pinyon.Options{Level: "read-committed"}).Client()
		tx, _ := c.Begin(succeeds)
		tx.Append("a", 2, succeeds)
		tx.Abort()
		tx, _ = c.Begin(succeeds)
		tx.Append("a", 1, succeeds)
		tx.List("a", returns([]int{2, 1}[2-n:]))
		tx.Commit(succeeds)
	},
}

func TestRecordersOfEveryKind(t *testing.T) {
	for name, record := range recordings {
		t.Run(name, func(t *testing.T) {
			wantText(t, failureOf(t, func(t pinyon.TB) { record(t, 1) }), `^$`)
			text := failureOf(t, func(t pinyon.TB) { record(t, 2) })
			r, _ := pinyon.CheckFile(t.Context(), printed(t, text, "history"), pinyon.Options{})
			wantKind(t, r, pinyon.Violation)
		})
	}
}

func TestMisuseOfTransactions(t *testing.T) {
	type txn = pinyon.TxnClient[string, int]
	for says, use := range map[string]func(txn){
		"has not returned":           func(txn) {},
		"that has ended":             func(tx txn) { tx.Abort(); tx.Put("a", 1, succeeds) },
		"a write had returned":       func(tx txn) { tx.Put("a", 1, func() error { return errors.New("slow") }); tx.Commit(succeeds) },
		"would not keep its order":   func(tx txn) { tx.Put("\xff", 1, succeeds); tx.Commit(succeeds) },
		"of model list-append: want": func(tx txn) { tx.Put("a", 1, succeeds); tx.Append("b", 1, succeeds); tx.Commit(succeeds) },
	} {
		wantText(t, failureOf(t, func(t pinyon.TB) { tx, _ := pinyon.RecordStore[string, int](t).Client().Begin(succeeds); use(tx) }), says)
	}
}
