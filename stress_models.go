package pinyon

// This file has the stress tests for common kinds of object: StressCounter, StressMap, StressQueue
// and so on. The user describes an object as a struct of functions, such as Map, and needs no model.
//
// Each Stress function translates that struct into a recorder.ObjectSpec: the name of a built-in
// model, a function that makes a fresh object for each round, and a recorder.StepKind for each of the
// struct's functions. A step kind generates steps with random arguments, and says which operation of
// the model each call is. For example, Map.Load(k) is the operation "get" of the model "kv". runStress
// then runs the rounds, checks them and shrinks a failure.
//
// Arguments are generated as small numbers, and the history records those numbers.
// recorder.FromNumber turns a number into the user's key or value type, and recorder.ToNumber turns a
// result back. recorder.Found is ToNumber for a result that may be missing, and history.Absent is
// the result of a call that returns nothing.
//
// A generator's Key is one of a few keys, and recorder.Key is its text in a history. NewValue(key) is a value that
// was never used, and KnownValue(key) one that the key may hold. Its Goroutine is the goroutine that the step is for.
//
// Package recorder has three ready-made step kinds. LenKind checks Len against a lookup of every key or, given nil in
// place of the lookup, against a count of what went in and came out. BackgroundKind runs an action that the model
// ignores, and WithLockKind records one call as an acquire and a release. Needing adds a precondition to a kind, with
// the message that fails the test if it is not met.
//
// The helpers that the tests share, such as methodKind and its flags, are at the end of the file.

import (
	"cmp"
	"errors"
	"strconv"
	"strings"
	"sync"
	"time"

	"pinyon/engine/history"
	"pinyon/internal/recorder"
)

// A Counter is a number that starts at 0, for [StressCounter]. Nil functions are not tested.
type Counter struct {
	Add       func(n int64)
	AddAndGet func(n int64) (sum int64) // as atomic.Int64.Add
	Load      func() int64
	Close     func() error // called at the end of each round
}

// StressCounter is [Stress] for a counter.
func StressCounter(t TB, fresh func() Counter, o ...StressOptions) {
	t.Helper()
	runStress(t, recorder.ObjectSpec{
		Model: "counter",
		New: func() (any, func() error) {
			c := fresh()
			return &c, c.Close
		},
		StepKinds: func(object any) []recorder.StepKind { return object.(*Counter).stepKinds() },
	}, o)
}

// stepKinds returns a step kind for each function of a counter.
func (c *Counter) stepKinds() []recorder.StepKind {
	type result = history.Value
	return []recorder.StepKind{
		methodKind("Add", c.Add != nil, "add", takesNewValue,
			func(c *Counter, _ int, _, n int64) result { c.Add(n); return history.Absent }),
		methodKind("AddAndGet", c.AddAndGet != nil, "add-and-get", takesNewValue|hasResult,
			func(c *Counter, _ int, _, n int64) result { return history.Int(c.AddAndGet(n)) }),
		methodKind("Load", c.Load != nil, "read", hasResult,
			func(c *Counter, _ int, _, _ int64) result { return history.Int(c.Load()) }),
	}
}

// A Map is a map that starts empty, for [StressMap]. Its functions are like the methods
// of sync.Map. Nil ones are not tested.
type Map[K, V any] struct {
	Load             func(key K) (value V, ok bool)
	Store            func(key K, value V)
	Delete           func(key K)
	LoadOrStore      func(key K, value V) (actual V, loaded bool)
	LoadAndDelete    func(key K) (value V, loaded bool)
	Swap             func(key K, value V) (previous V, loaded bool)
	CompareAndSwap   func(key K, old, new V) (swapped bool)
	CompareAndDelete func(key K, old V) (deleted bool)
	// Range must yield no key twice. It need not be a snapshot: it may read each key at a different moment.
	Range func(yield func(K, V) bool)
	Clear func()       // likewise, it may delete each key at a different moment
	Close func() error // called at the end of each round

	// SetIfAbsent stores the value unless the key has one.
	SetIfAbsent func(key K, value V) (stored bool)
	// Compute atomically replaces the key's value, or its absence, by what update returns. It may
	// call update again if it loses a race; the last call counts.
	Compute func(key K, update func(old V, loaded bool) V)
	// Len returns the number of keys, and needs Load. Since many correct objects only estimate their
	// length during other calls, it is checked only when it runs alone, and only at the default level.
	Len func() int
	// Background is work without a visible effect, such as a compaction or a resize. It is called
	// before, between and during the other calls, and may overlap another call of Background.
	Background func()

	source interface{ Load(K) (V, bool) } // the argument of MapOf; nil if the user filled in the struct by hand
}

// mapMethods are the methods that MapOf looks for, each with the Fields of Map that can call it. recorder.Methods
// lists those whose field has the method's own name.
var mapMethods = append(
	recorder.Methods("Store", "Delete", "LoadOrStore", "LoadAndDelete", "Swap", "CompareAndSwap",
		"CompareAndDelete", "SetIfAbsent", "Range", "Clear", "Len"),
	recorder.Method{Name: "LoadAndStore", Fields: []string{"Swap"}},
	// These two are optional: a signature that does not fit causes only a notice.
	// Most libraries have a Compute of their own design, and a map without Close is tested just as well.
	recorder.Method{Name: "Compute", Fields: []string{"Compute"}, Optional: true},
	recorder.Method{Name: "Close", Fields: []string{"Close"}, Optional: true},
)

// MapOf returns the methods of m that have the name of a function of [Map], except Background.
// LoadAndStore counts as Swap.
//
// Signatures may differ in the common ways. A method may be variadic, Len may return any integer
// type, and the function that Range takes need not return a bool. Store, Delete, Clear, Range and
// Compute may have any results. These are ignored, so the call must do its job whatever it returns.
//
// A method with any other signature fails the test, unless you set its function yourself or name it in
// [StressOptions.AllowUnchecked]. For Compute and Close there is only a notice. To leave out a
// method that fits, such as a Len that lags behind, set its function to nil.
func MapOf[K, V any](m interface{ Load(K) (V, bool) }) Map[K, V] {
	// Exact signatures are called directly, because reflection would often take longer than the call.
	all := Map[K, V]{Load: m.Load, Close: recorder.Closer(m), source: m}
	if m, ok := m.(interface{ Store(K, V) }); ok {
		all.Store = m.Store
	}
	if m, ok := m.(interface{ Delete(K) }); ok {
		all.Delete = m.Delete
	}
	if m, ok := m.(interface{ LoadOrStore(K, V) (V, bool) }); ok {
		all.LoadOrStore = m.LoadOrStore
	}
	if m, ok := m.(interface{ LoadAndDelete(K) (V, bool) }); ok {
		all.LoadAndDelete = m.LoadAndDelete
	}
	if m, ok := m.(interface{ LoadAndStore(K, V) (V, bool) }); ok {
		all.Swap = m.LoadAndStore
	}
	if m, ok := m.(interface{ Swap(K, V) (V, bool) }); ok {
		all.Swap = m.Swap
	}
	if m, ok := m.(interface{ CompareAndSwap(K, V, V) bool }); ok {
		all.CompareAndSwap = m.CompareAndSwap
	}
	if m, ok := m.(interface{ CompareAndDelete(K, V) bool }); ok {
		all.CompareAndDelete = m.CompareAndDelete
	}
	if m, ok := m.(interface{ Range(func(K, V) bool) }); ok {
		all.Range = m.Range
	}
	if m, ok := m.(interface{ Clear() }); ok {
		all.Clear = m.Clear
	}
	if m, ok := m.(interface{ Range(func(K, V)) }); ok {
		all.Range = func(yield func(K, V) bool) {
			wanted := true
			m.Range(func(key K, value V) { wanted = wanted && yield(key, value) })
		}
	}
	recorder.Adapt(&all, m, mapMethods) // sets the remaining functions by reflection, where signatures are close enough
	return all
}

// unusableMethods lists the methods that MapOf could not use because of their signatures, and whose
// functions the user has not set by hand either.
func (m *Map[K, V]) unusableMethods() []recorder.UnusableMethod {
	if m.source == nil {
		return nil
	}
	// The second argument has what MapOf found, to tell a function that the user set to nil on purpose.
	return recorder.UnusableMethods(m.source, new(MapOf(m.source)), m, mapMethods)
}

// StressMap is [Stress] for a map.
//
// The test's keys and values are numbers, so K and V must be able to hold a number. Integers,
// strings, []byte, time.Time and any can, and so can arrays, slices, structs and pointers that
// contain them. The test stores the number in every element or field that can hold it, and expects
// to find it there again. The object may modify only two things: the unexported fields of a struct
// that also has exported ones, and, behind a pointer, all elements and fields but the first.
func StressMap[K, V any](t TB, fresh func() Map[K, V], o ...StressOptions) {
	t.Helper()
	runStress(t, recorder.ObjectSpec{
		Model: "kv",
		New: func() (any, func() error) {
			m := fresh()
			return &m, m.Close
		},
		StepKinds:       func(object any) []recorder.StepKind { return object.(*Map[K, V]).stepKinds() },
		UnusableMethods: func(object any) []recorder.UnusableMethod { return object.(*Map[K, V]).unusableMethods() },
	}, o)
}

// stepKinds returns a step kind for each function of a map. The parameter m of the function
// literals is the map of the current round, not the receiver.
func (m *Map[K, V]) stepKinds() []recorder.StepKind {
	type result = history.Value
	return []recorder.StepKind{
		methodKind("Load", m.Load != nil, "get", onKey|hasResult,
			func(m *Map[K, V], k K, _, _ V) result { return recorder.Found(m.Load(k)) }),
		methodKind("Store", m.Store != nil, "put", onKey|takesNewValue,
			func(m *Map[K, V], k K, _, v V) result { m.Store(k, v); return history.Absent }),
		methodKind("Delete", m.Delete != nil, "delete", onKey,
			func(m *Map[K, V], k K, _, _ V) result { m.Delete(k); return history.Absent }),
		methodKind("LoadOrStore", m.LoadOrStore != nil, "get-or-put", onKey|takesNewValue|hasResult,
			func(m *Map[K, V], k K, _, v V) result {
				actual, loaded := m.LoadOrStore(k, v)
				if n := recorder.ToNumber(actual); !loaded && n != recorder.ToNumber(v) {
					// No call ever stores this text, so the check reports it as a violation.
					return history.String("stored, but returned " + n.Label())
				}
				return recorder.Found(actual, loaded)
			}),
		methodKind("LoadAndDelete", m.LoadAndDelete != nil, "get-and-delete", onKey|hasResult,
			func(m *Map[K, V], k K, _, _ V) result { return recorder.Found(m.LoadAndDelete(k)) }),
		methodKind("Swap", m.Swap != nil, "swap", onKey|takesNewValue|hasResult,
			func(m *Map[K, V], k K, _, v V) result { return recorder.Found(m.Swap(k, v)) }),
		methodKind("CompareAndSwap", m.CompareAndSwap != nil, "cas", onKey|takesOldValue|takesNewValue|hasResult,
			func(m *Map[K, V], k K, old, v V) result { return history.Bool(m.CompareAndSwap(k, old, v)) }),
		methodKind("CompareAndDelete", m.CompareAndDelete != nil, "compare-and-delete", onKey|takesOldValue|hasResult,
			func(m *Map[K, V], k K, old, _ V) result { return history.Bool(m.CompareAndDelete(k, old)) }),
		methodKind("Range", m.Range != nil, "list", hasResult,
			func(m *Map[K, V], _ K, _, _ V) result {
				var rows recorder.Rows
				m.Range(func(k K, v V) bool { return rows.Add(recorder.ToNumber(k), recorder.ToNumber(v)) })
				return rows.Value()
			}),
		methodKind("Clear", m.Clear != nil, "clear", 0,
			func(m *Map[K, V], _ K, _, _ V) result { m.Clear(); return history.Absent }),
		methodKind("SetIfAbsent", m.SetIfAbsent != nil, "put-if-absent", onKey|takesNewValue|hasResult,
			func(m *Map[K, V], k K, _, v V) result { return history.Bool(m.SetIfAbsent(k, v)) }),
		methodKind("Compute", m.Compute != nil, "swap", onKey|takesNewValue|hasResult, (*Map[K, V]).swapByCompute),
		recorder.LenKind(m.Len != nil, func(m any) int { return m.(*Map[K, V]).Len() }, m.lookupStep).
			Needing(m.Load != nil, "Map.Len is compared with the keys that Load finds, so Map.Load must be set"),
		recorder.BackgroundKind(m.Background != nil, func(m any) error { m.(*Map[K, V]).Background(); return nil }),
	}
}

// swapByCompute stores v with Compute, and returns the value that it replaced. If Compute never calls
// its function, the result is a text, which no call stores, so the check reports a violation.
func (m *Map[K, V]) swapByCompute(key K, _, v V) history.Value {
	replaced := history.String("Compute did not call its function")
	m.Compute(key, func(old V, loaded bool) V {
		replaced = recorder.Found(old, loaded)
		return v
	})
	return replaced
}

// lookupStep returns the step that loads the key with this number. Len is checked against such steps.
func (*Map[K, V]) lookupStep(g *recorder.Generator, number int) recorder.Step {
	key := recorder.FromNumber[K](g, number)
	op := recorder.Op{F: "get", Key: recorder.Key(number), Method: "Load"}
	return infallibleStep(op, func(m *Map[K, V]) history.Value { return recorder.Found(m.Load(key)) })
}

// A Cache is a map whose entries may vanish at any time, but never come back or go stale,
// for [StressCache]. It starts empty. Nil functions are not tested.
type Cache[K, V any] struct {
	Get        func(key K) (value V, ok bool)
	Set        func(key K, value V)
	SetWithTTL func(key K, value V, ttl time.Duration)
	GetOrSet   func(key K, value V) (old V, found bool) // stores value unless the key has one
	Delete     func(key K)
	Clear      func()
	Wait       func()       // returns when all Late sets have been applied or dropped
	Close      func() error // called at the end of each round
	Background func()       // as for [Map]; it may also evict entries

	// TTL, unless 0, is how long after a Set its entry must be gone. The test waits for that, so
	// keep it to a few milliseconds. Leave it 0 if a Get extends an entry's life.
	TTL time.Duration
	// Tick is how much longer than its time to live an entry may stay, as with a coarse clock.
	Tick time.Duration
	// Dropped allows a Set to have no effect, so that the older value stays.
	Dropped bool
	// Late allows a dropped Set too, and also a Set that takes effect after it has returned, even after
	// a Delete, as in the library ristretto. Only Wait settles such sets, so without it less is checked.
	Late bool
}

// StressCache is [Stress] for a cache. K and V are as for [StressMap]. Since a miss is always
// allowed, it cannot tell that GetOrSet is not atomic; also run StressMap, on a cache that evicts nothing.
func StressCache[K, V any](t TB, fresh func() Cache[K, V], o ...StressOptions) {
	t.Helper()
	c, newObject := peekFirstObject(fresh, func(c *Cache[K, V]) func() error { return c.Close })
	expires := c.TTL > 0 || c.SetWithTTL != nil
	spec := recorder.ObjectSpec{
		Model:      "cache",
		Timed:      expires || c.Late, // the model then looks at the times of calls
		New:        newObject,
		StepKinds:  func(any) []recorder.StepKind { return c.stepKinds() },
		WhyVacuous: "every read missed; does the cache keep what is set?",
	}
	if c.Late {
		spec.Model += ":late"
	} else if c.Dropped {
		spec.Model += ":dropped"
	}
	if c.TTL > 0 {
		spec.Model += ":ttl=" + (c.TTL + c.Tick).String()
	}
	lifetime := max(c.TTL, 0) + c.Tick
	testDuration := cmp.Or(soleOptions(o).Duration, time.Second)
	if c.TTL < 0 || c.Tick < 0 || expires && 10*lifetime > testDuration {
		spec.Err = errors.New("the test must wait for entries to expire, " +
			"so Cache.TTL and Tick must be from 0 to a tenth of StressOptions.Duration")
	}
	runStress(t, spec, o)
}

// stepKinds returns a step kind for each function of a cache. The parameter c of the function
// literals is the cache of the current round, not the receiver.
func (c *Cache[K, V]) stepKinds() []recorder.StepKind {
	type result = history.Value
	get := func(c *Cache[K, V], k K, _, _ V) result { return recorder.Found(c.Get(k)) }
	set := func(c *Cache[K, V], k K, _, v V) result { c.Set(k, v); return history.Absent }

	// setKind returns the step kind of Set or, with passesTTL, of SetWithTTL. The entry lives for ttl,
	// or for ever if that is 0. Some of the steps go on to test that the entry expires.
	setKind := func(name string, implemented bool, ttl time.Duration, passesTTL bool) recorder.StepKind {
		generate := func(g *recorder.Generator) recorder.Step {
			lifetime := ttl + c.Tick
			args := chooseArguments(g, "put", onKey|takesNewValue)
			put := stepForCall(g, args, set)
			if passesTTL {
				args.op.F = "put-with-ttl"
				args.op.In = history.Array(args.op.In, history.String(lifetime.String()))
				put = stepForCall(g, args,
					func(c *Cache[K, V], k K, _, v V) result { c.SetWithTTL(k, v, ttl); return history.Absent })
			}
			if c.Get == nil || !shouldSleep(g, lifetime) {
				return put
			}
			// Turn args into a Get of the same key. put has its own copy of the operation.
			args.op.Method = "Get"
			args.op.F = "get"
			args.op.In = history.Absent
			return expiryStep(put, stepForCall(g, args, get), lifetime)
		}
		return recorder.StepKind{Name: name, Implemented: implemented, Generate: generate}
	}
	const shortTTL = 300 * time.Microsecond // so that waiting for an entry to expire costs little
	return []recorder.StepKind{
		methodKind("Get", c.Get != nil, "get", onKey|hasResult, get),
		setKind("Set", c.Set != nil, c.TTL, false),
		setKind("SetWithTTL", c.SetWithTTL != nil, shortTTL, true),
		methodKind("GetOrSet", c.GetOrSet != nil, "get-or-put", onKey|takesNewValue|hasResult,
			func(c *Cache[K, V], k K, _, v V) result { return recorder.Found(c.GetOrSet(k, v)) }),
		methodKind("Delete", c.Delete != nil, "delete", onKey,
			func(c *Cache[K, V], k K, _, _ V) result { c.Delete(k); return history.Absent }),
		methodKind("Clear", c.Clear != nil, "clear", 0,
			func(c *Cache[K, V], _ K, _, _ V) result { c.Clear(); return history.Absent }),
		methodKind("Wait", c.Wait != nil, "wait", 0,
			func(c *Cache[K, V], _ K, _, _ V) result { c.Wait(); return history.Absent }),
		recorder.BackgroundKind(c.Background != nil, func(c any) error { c.(*Cache[K, V]).Background(); return nil }),
	}
}

// shouldSleep decides at random whether a step sleeps for d, to see something expire. The chance
// is 0.5 ms / (d + 4 ms). So at most one step in eight sleeps, and the average step sleeps for under
// 0.5 ms however long d is, which leaves most of the test's time for races.
func shouldSleep(g *recorder.Generator, d time.Duration) bool {
	return d > 0 && g.Int64N(int64(d+4*time.Millisecond)) < int64(500*time.Microsecond)
}

// expiryStep returns a step that tests the expiry of a cache entry. It runs put, and then get
// twice: halfway through the entry's lifetime, and just after its end. The first get exposes a cache
// in which reading an entry prolongs its life.
func expiryStep(put, get recorder.Step, lifetime time.Duration) recorder.Step {
	getTwice := func(object any, c *recorder.Caller) {
		put.Run(object, c)
		for range 2 {
			time.Sleep(lifetime/2 + time.Microsecond)
			get.Run(object, c)
		}
	}
	getOnce := func(object any, c *recorder.Caller) {
		put.Run(object, c)
		time.Sleep(lifetime + time.Microsecond)
		get.Run(object, c)
	}
	// When a failure is shrunk, the steps that Smaller returns are tried in place of this one.
	return recorder.Step{Run: getTwice, Smaller: func() []recorder.Step { return []recorder.Step{put, {Run: getOnce}} }}
}

// A Queue starts empty, for [StressQueue]. Nil functions are not tested.
type Queue[V any] struct {
	Enqueue    func(V)      // waits while it is full
	TryEnqueue func(V) bool // false if it is full
	Dequeue    func() V     // waits while it is empty
	TryDequeue func() (V, bool)
	Peek       func() (V, bool)
	Len        func() int   // checked when it runs alone, as for [Map]
	Close      func() error // called at the end of each round

	// Capacity is the most elements that it holds; 0: no limit. Keep it small, so that it fills up.
	Capacity int
	Order    QueueOrder
	// Spurious allows the answers "full" and "empty" without reason while another call runs.
	// Many lock-free queues give them when they lose a race.
	Spurious bool

	unbuffered bool // ChanOf was given an unbuffered channel, which StressQueue refuses
}

// A QueueOrder says which element of a [Queue] comes out next.
type QueueOrder uint8

// The orders of a queue. With LeastFirst and GreatestFirst, an element is its own priority. The test
// fills all fields of an element from one number, so the queue may sort by any of them.
const (
	FIFO QueueOrder = iota
	AnyOrder
	LeastFirst
	GreatestFirst
)

// ChanOf returns the sends and receives of a buffered channel.
func ChanOf[V any](ch chan V) Queue[V] {
	return Queue[V]{
		Capacity: cap(ch), unbuffered: cap(ch) == 0,
		Enqueue: func(v V) { ch <- v },
		Dequeue: func() V { return <-ch },
		TryEnqueue: func(v V) bool {
			select {
			case ch <- v:
				return true
			default:
				return false
			}
		},
		TryDequeue: func() (v V, ok bool) {
			select {
			case v, ok = <-ch:
			default:
			}
			return v, ok
		},
	}
}

// StressQueue is [Stress] for a queue. V is as for [StressMap]. It runs only scenarios in
// which a correct queue cannot wait for ever, so a lost wake-up is reported as a hang.
func StressQueue[V any](t TB, fresh func() Queue[V], o ...StressOptions) {
	t.Helper()
	q, newObject := peekFirstObject(fresh, func(q *Queue[V]) func() error { return q.Close })
	spec := queueSpec(q.Order, q.Capacity, q.Spurious)
	if q.unbuffered {
		spec.Err = errors.New("an unbuffered channel holds no elements, so it is not a queue; give it a capacity")
	} else if q.TryEnqueue != nil && q.Capacity == 0 {
		spec.Err = errors.New("TryEnqueue needs Queue.Capacity, to tell when it may fail; " +
			"use Enqueue for a queue without a limit")
	}
	enqueues := takesNewValue | addsElement
	if q.Order >= LeastFirst {
		enqueues |= randomPriority
	}
	var tries callFlags // for the calls that can answer "full" or "empty"
	if q.Spurious {
		tries = maySpuriouslyFail
	}
	type result = history.Value
	spec.New = newObject
	spec.StepKinds = func(any) []recorder.StepKind {
		return []recorder.StepKind{
			methodKind("Enqueue", q.Enqueue != nil, "enqueue", enqueues|blocks,
				func(q *Queue[V], _ int, _, v V) result { q.Enqueue(v); return history.Absent }),
			methodKind("TryEnqueue", q.TryEnqueue != nil, "enqueue", enqueues|tries,
				func(q *Queue[V], _ int, _, v V) result { return history.Bool(q.TryEnqueue(v)) }),
			methodKind("Dequeue", q.Dequeue != nil, "dequeue", removesElement|blocks|hasResult,
				func(q *Queue[V], _ int, _, _ V) result { return recorder.ToNumber(q.Dequeue()) }),
			methodKind("TryDequeue", q.TryDequeue != nil, "dequeue", removesElement|hasResult|tries,
				func(q *Queue[V], _ int, _, _ V) result { return recorder.Found(q.TryDequeue()) }),
			methodKind("Peek", q.Peek != nil, "peek", hasResult|tries,
				func(q *Queue[V], _ int, _, _ V) result { return recorder.Found(q.Peek()) }),
			recorder.LenKind(q.Len != nil, func(q any) int { return q.(*Queue[V]).Len() }, nil),
		}
	}
	runStress(t, spec, o)
}

// queueSpec returns the parts of a queue's ObjectSpec that do not depend on the type of its elements:
// the model, and the filter that rejects scenarios in which even a correct queue could block for ever.
func queueSpec(order QueueOrder, capacity int, spurious bool) recorder.ObjectSpec {
	modelNames := []string{
		FIFO:          "queue",
		AnyOrder:      "unordered-queue",
		LeastFirst:    "priority-queue:min",
		GreatestFirst: "priority-queue",
	}
	if int(order) >= len(modelNames) || capacity < 0 {
		err := errors.New("Queue.Order must be one of its constants, and Queue.Capacity must not be negative")
		return recorder.ObjectSpec{Err: err}
	}
	spec := recorder.ObjectSpec{Model: modelNames[order], Legal: recorder.DeadlockFree(capacity, spurious)}
	if capacity > 0 {
		spec.Model += ":capacity=" + strconv.Itoa(capacity)
	}
	return spec
}

// A Stack starts empty, for [StressStack]. Nil functions are not tested.
type Stack[V any] struct {
	Push  func(V)
	Pop   func() (V, bool)
	Peek  func() (V, bool)
	Len   func() int   // checked when it runs alone, as for [Map]
	Close func() error // called at the end of each round
}

// StressStack is [Stress] for a stack. V is as for [StressMap].
func StressStack[V any](t TB, fresh func() Stack[V], o ...StressOptions) {
	t.Helper()
	s, newObject := peekFirstObject(fresh, func(s *Stack[V]) func() error { return s.Close })
	type result = history.Value
	stepKinds := func(any) []recorder.StepKind {
		return []recorder.StepKind{
			methodKind("Push", s.Push != nil, "push", takesNewValue,
				func(s *Stack[V], _ int, _, v V) result { s.Push(v); return history.Absent }),
			methodKind("Pop", s.Pop != nil, "pop", hasResult,
				func(s *Stack[V], _ int, _, _ V) result { return recorder.Found(s.Pop()) }),
			methodKind("Peek", s.Peek != nil, "peek", hasResult,
				func(s *Stack[V], _ int, _, _ V) result { return recorder.Found(s.Peek()) }),
			recorder.LenKind(s.Len != nil, func(s any) int { return s.(*Stack[V]).Len() }, nil),
		}
	}
	runStress(t, recorder.ObjectSpec{Model: "stack", New: newObject, StepKinds: stepKinds}, o)
}

// A Set starts empty, for [StressSet]. Nil functions are not tested.
type Set[V any] struct {
	Add      func(V) (added bool)
	Remove   func(V) (removed bool)
	Delete   func(V) // a Remove without a result
	Contains func(V) bool
	Len      func() int   // needs Contains; checked when it runs alone, as for [Map]
	Close    func() error // called at the end of each round
}

// StressSet is [Stress] for a set. V is as for [StressMap].
func StressSet[V any](t TB, fresh func() Set[V], o ...StressOptions) {
	t.Helper()
	s, newObject := peekFirstObject(fresh, func(s *Set[V]) func() error { return s.Close })
	type result = history.Value
	// Elements are generated like keys, from a few numbers, so that concurrent calls often collide.
	stepKinds := func(any) []recorder.StepKind {
		return []recorder.StepKind{
			methodKind("Add", s.Add != nil, "add", keyAsInput|hasResult,
				func(s *Set[V], v V, _, _ int) result { return history.Bool(s.Add(v)) }),
			methodKind("Remove", s.Remove != nil, "remove", keyAsInput|hasResult,
				func(s *Set[V], v V, _, _ int) result { return history.Bool(s.Remove(v)) }),
			methodKind("Contains", s.Contains != nil, "contains", keyAsInput|hasResult,
				func(s *Set[V], v V, _, _ int) result { return history.Bool(s.Contains(v)) }),
			methodKind("Delete", s.Delete != nil, "remove", keyAsInput,
				func(s *Set[V], v V, _, _ int) result { s.Delete(v); return history.Absent }),
			recorder.LenKind(s.Len != nil, func(s any) int { return s.(*Set[V]).Len() }, s.lookupStep).
				Needing(s.Contains != nil, "Set.Len is compared with what Contains finds, so Set.Contains must be set"),
		}
	}
	runStress(t, recorder.ObjectSpec{Model: "set", New: newObject, StepKinds: stepKinds}, o)
}

// lookupStep returns the step that asks for the element with this number. Len is checked against such steps.
func (*Set[V]) lookupStep(g *recorder.Generator, number int) recorder.Step {
	element := recorder.FromNumber[V](g, number)
	op := recorder.Op{F: "contains", In: history.Int(int64(number)), Method: "Contains"}
	return infallibleStep(op, func(s *Set[V]) history.Value { return history.Bool(s.Contains(element)) })
}

// A Mutex is a lock that starts free, for [StressMutex]. Nil functions are not tested.
// As in package sync, TryLock and TryRLock may fail spuriously while another call runs.
type Mutex struct {
	Lock, Unlock, RLock, RUnlock func()
	TryLock, TryRLock            func() bool
	Close                        func() error // called at the end of each round

	// WithLock takes the lock, calls held, and releases the lock. It suits a lock that takes a function,
	// and one that returns a handle:
	//
	//	WithLock: func(held func()) { token := l.Lock(); held(); l.Unlock(token) }
	//
	// If it returns without calling held, that counts as a failed TryLock. WithRLock is the same
	// for reading.
	WithLock, WithRLock func(held func())

	source sync.Locker // the argument of MutexOf; nil if the user filled in the struct by hand
}

// mutexMethods are the methods that MutexOf looks for, beyond those of sync.Locker, each with the
// Fields of Mutex that can call it.
var mutexMethods = []recorder.Method{
	{Name: "TryLock", Fields: []string{"TryLock", "WithLock"}},
	{Name: "RLock", Fields: []string{"RLock", "WithRLock"}},
	{Name: "TryRLock", Fields: []string{"TryRLock", "WithRLock"}},
	{Name: "Close", Fields: []string{"Close"}, Optional: true},
}

// MutexOf returns those methods of sync.RWMutex that l has. TryLock and TryRLock may return an
// error in place of false. RLock and TryRLock may return a handle that RUnlock takes; they then
// become WithRLock.
//
// A method with any other signature fails the test, as for [MapOf].
func MutexOf(l sync.Locker) Mutex {
	m := Mutex{Lock: l.Lock, Unlock: l.Unlock, Close: recorder.Closer(l), source: l}
	switch l := l.(type) {
	case interface{ TryLock() bool }:
		m.TryLock = l.TryLock
	case interface{ TryLock() error }:
		m.TryLock = func() bool { return l.TryLock() == nil }
	}
	reader, ok := l.(interface{ RUnlock() })
	if !ok {
		// This is nil unless l has an RLock that returns a handle, and an RUnlock that takes it.
		m.WithRLock = recorder.ReadLockWithHandle(l)
		return m
	}
	m.RUnlock = reader.RUnlock
	if l, ok := l.(interface{ RLock() }); ok {
		m.RLock = l.RLock
	}
	switch l := l.(type) {
	case interface{ TryRLock() bool }:
		m.TryRLock = l.TryRLock
	case interface{ TryRLock() error }:
		m.TryRLock = func() bool { return l.TryRLock() == nil }
	}
	return m
}

// unusableMethods lists the methods that MutexOf could not use because of their signatures, and whose
// functions the user has not set by hand either.
func (m *Mutex) unusableMethods() []recorder.UnusableMethod {
	if m.source == nil {
		return nil
	}
	return recorder.UnusableMethods(m.source, new(MutexOf(m.source)), m, mutexMethods)
}

// StressMutex is [Stress] for a lock or a read-write lock. Each goroutine releases what it took.
func StressMutex(t TB, fresh func() Mutex, o ...StressOptions) {
	t.Helper()
	m, newObject := peekFirstObject(fresh, func(m *Mutex) func() error { return m.Close })
	spec := recorder.ObjectSpec{
		Model:           "rw-mutex",
		New:             newObject,
		StepKinds:       func(any) []recorder.StepKind { return m.stepKinds() },
		UnusableMethods: func(any) []recorder.UnusableMethod { return m.unusableMethods() },
	}
	lacksUnlock := m.Unlock == nil && (m.Lock != nil || m.TryLock != nil)
	lacksRUnlock := m.RUnlock == nil && (m.RLock != nil || m.TryRLock != nil)
	if lacksUnlock || lacksRUnlock {
		spec.Err = errors.New("each goroutine releases what it took, " +
			"so Lock and TryLock need Mutex.Unlock, and RLock and TryRLock need Mutex.RUnlock")
	}
	runStress(t, spec, o)
}

// stepKinds returns a step kind for each way to take the lock. Each step also releases the lock. The
// parameter m of the function literals is the lock of the current round, not the receiver.
func (m *Mutex) stepKinds() []recorder.StepKind {
	type result = history.Value
	lockKind := func(name string, implemented bool, operation string, lock func(*Mutex) result) recorder.StepKind {
		unlockName := "Unlock"
		unlock := func(m any) { m.(*Mutex).Unlock() }
		if strings.HasSuffix(name, "RLock") {
			unlockName = "RUnlock"
			unlock = func(m any) { m.(*Mutex).RUnlock() }
		}
		generate := func(*recorder.Generator) recorder.Step {
			acquire := func(m any) result { return lock(m.(*Mutex)) }
			return acquireAndRelease(operation, unlockName, history.Absent, acquire, unlock)
		}
		return recorder.StepKind{Name: name, Implemented: implemented, HasResult: true, Generate: generate}
	}
	return []recorder.StepKind{
		lockKind("Lock", m.Lock != nil, "acquire-write",
			func(m *Mutex) result { m.Lock(); return history.Absent }),
		lockKind("TryLock", m.TryLock != nil, "try-acquire-write",
			func(m *Mutex) result { return history.Bool(m.TryLock()) }),
		lockKind("RLock", m.RLock != nil, "acquire-read",
			func(m *Mutex) result { m.RLock(); return history.Absent }),
		lockKind("TryRLock", m.TryRLock != nil, "try-acquire-read",
			func(m *Mutex) result { return history.Bool(m.TryRLock()) }),
		recorder.WithLockKind("WithLock", "try-acquire-write", m.WithLock != nil,
			func(m any, held func()) { m.(*Mutex).WithLock(held) }),
		recorder.WithLockKind("WithRLock", "try-acquire-read", m.WithRLock != nil,
			func(m any, held func()) { m.(*Mutex).WithRLock(held) }),
	}
}

// acquireAndRelease returns a step that calls acquire and, unless that returns false, then release.
// The history records the calls as the model's operations named operation and "release", both with
// the given input. releaseName is the user's name for release, which a failure shows.
func acquireAndRelease(operation, releaseName string, input history.Value,
	acquire func(object any) history.Value, release func(object any)) recorder.Step {
	acquireOp := &recorder.Op{F: operation, In: input, Spurious: true} // a try may fail while another call runs
	releaseOp := recorder.Op{F: "release", In: input, Method: releaseName}
	releaseStep := recorder.SingleCall(releaseOp, func(object any) (history.Value, error) {
		release(object)
		return history.Absent, nil
	})
	return recorder.Step{Run: func(object any, c *recorder.Caller) {
		acquired, _ := c.Do(acquireOp, func() (history.Value, error) { return acquire(object), nil })
		if acquired != history.False {
			c.Pause() // lets other goroutines run while this one holds the lock or the permits
			releaseStep.Run(object, c)
		}
	}}
}

// A Semaphore starts with all its permits free, for [StressSemaphore]. Acquire or TryAcquire
// may be nil. TryAcquire may fail spuriously while another call runs.
type Semaphore struct {
	Acquire    func(n int64)
	TryAcquire func(n int64) bool
	Release    func(n int64)
	Close      func() error // called at the end of each round

	Permits  int64 // two or three are best
	Weighted bool  // n is up to Permits; otherwise it is 1
}

// StressSemaphore is [Stress] for a semaphore. Each goroutine releases what it took.
func StressSemaphore(t TB, fresh func() Semaphore, o ...StressOptions) {
	t.Helper()
	s, newObject := peekFirstObject(fresh, func(s *Semaphore) func() error { return s.Close })
	type result = history.Value
	// acquireKind returns the kind of step that takes some permits by acquire, and gives them back.
	acquireKind := func(name string, implemented bool, operation string,
		acquire func(*Semaphore, int64) result) recorder.StepKind {
		generate := func(g *recorder.Generator) recorder.Step {
			permits := int64(1)
			if s.Weighted {
				permits += g.Int64N(s.Permits)
			}
			return acquireAndRelease(operation, "Release", history.Int(permits),
				func(s any) result { return acquire(s.(*Semaphore), permits) },
				func(s any) { s.(*Semaphore).Release(permits) })
		}
		return recorder.StepKind{Name: name, Implemented: implemented, HasResult: true, Generate: generate}
	}
	spec := recorder.ObjectSpec{Model: "semaphore", Initial: history.Int(s.Permits), New: newObject}
	spec.StepKinds = func(any) []recorder.StepKind {
		return []recorder.StepKind{
			acquireKind("Acquire", s.Acquire != nil, "acquire",
				func(s *Semaphore, n int64) result { s.Acquire(n); return history.Absent }),
			acquireKind("TryAcquire", s.TryAcquire != nil, "try-acquire",
				func(s *Semaphore, n int64) result { return history.Bool(s.TryAcquire(n)) }),
		}
	}
	goroutines := int64(cmp.Or(soleOptions(o).Goroutines, recorder.DefaultGoroutines))
	if s.Release == nil {
		spec.Err = errors.New("each goroutine releases what it took, so Semaphore.Release must be set")
	} else if s.Permits < 1 || !s.Weighted && s.Permits >= goroutines {
		spec.Err = errors.New(
			"Semaphore.Permits must be at least 1, and small enough that the goroutines can use up all permits; try 2")
	}
	runStress(t, spec, o)
}

// A Pool hands out resources, such as connections or buffers, for [StressPool]. None is in use at first.
// Get or TryGet may be nil. Two values of R are the same resource if they are equal, so R is usually
// a pointer or an id.
type Pool[R comparable] struct {
	Get    func() R         // waits while Size resources are in use
	TryGet func() (R, bool) // it may always refuse
	Put    func(R)
	Close  func() error // called at the end of each round

	// Size is the most resources in use at once; 0: no limit. Each goroutine holds one at a time,
	// so the limit is tested only if it is below [StressOptions.Goroutines].
	Size int
}

// StressPool is [Stress] for a pool. No resource may be handed out again before it is put back, and no more
// than Size may be in use. Each goroutine puts back what it got.
func StressPool[R comparable](t TB, fresh func() Pool[R], o ...StressOptions) {
	t.Helper()
	first, newObject := peekFirstObject(
		func() recorder.Pool { return fresh().untyped() },
		func(p *recorder.Pool) func() error { return p.Close })
	runStress(t, recorder.PoolSpec(first, newObject), o)
}

// untyped returns p with resources of type any, so that the test of a pool is not compiled for each R.
func (p Pool[R]) untyped() recorder.Pool {
	pool := recorder.Pool{Close: p.Close, Size: p.Size, Seen: new(recorder.Resources)} // Seen numbers the resources
	if p.Get != nil {
		pool.Get = func() (any, bool) { return p.Get(), true }
	}
	if p.TryGet != nil {
		pool.TryGet = func() (any, bool) { return p.TryGet() }
	}
	if p.Put != nil {
		pool.Put = func(resource any) {
			typed, _ := resource.(R) // the assertion fails only for a nil resource of an interface type
			p.Put(typed)
		}
	}
	return pool
}

// A Lease is a lock that starts free and may expire, for [StressLease]. Nil functions are not
// tested. Acquire may always refuse.
type Lease struct {
	Acquire func(owner int) bool
	// AcquireToken replaces Acquire for a lease with fencing tokens. Each new lease must have a greater token.
	AcquireToken func(owner int) (token int64, ok bool)
	Renew        func(owner int) (held bool)
	Release      func(owner int) // must do nothing unless owner holds the lease
	Close        func() error    // called at the end of each round

	// TTL is how long a lease lasts at least, from the call that got or renewed it. With a few
	// milliseconds, the test also sees leases expire.
	TTL time.Duration
}

// StressLease is [Stress] for a lease. Each goroutine is an owner, numbered from 1.
func StressLease(t TB, fresh func() Lease, o ...StressOptions) {
	t.Helper()
	l, newObject := peekFirstObject(fresh, func(l *Lease) func() error { return l.Close })
	spec := recorder.ObjectSpec{
		Model:      "lease:ttl=" + l.TTL.String(),
		Timed:      true, // the model looks at the times of calls
		New:        newObject,
		StepKinds:  func(any) []recorder.StepKind { return l.stepKinds() },
		WhyVacuous: "every Acquire was refused; does the lease start free?",
	}
	if l.AcquireToken != nil {
		spec.Model = "fenced-" + spec.Model
	}
	if l.TTL <= 0 {
		spec.Err = errors.New("Lease.TTL must be positive")
	}
	runStress(t, spec, o)
}

// stepKinds returns a step kind for each function of a lease. Some steps sleep before their call, so
// that the lease may have expired. The parameter l of the function literals is the lease of the
// current round, not the receiver.
func (l *Lease) stepKinds() []recorder.StepKind {
	type result = history.Value
	const longestAwaitedTTL = 100 * time.Millisecond // no step waits for a longer lease to expire
	leaseKind := func(name string, implemented bool, operation string, call func(*Lease, int) result) recorder.StepKind {
		generate := func(g *recorder.Generator) recorder.Step {
			// The steps before and after the concurrent ones have goroutine 0, and act for a random owner.
			owner := cmp.Or(g.Goroutine, 1+g.IntN(g.Goroutines))
			input, _ := history.Object(history.Member{Key: history.String("owner"), Value: history.Int(int64(owner))})
			atOnce := infallibleStep(recorder.Op{F: operation, In: input}, func(l *Lease) result { return call(l, owner) })
			if l.TTL > longestAwaitedTTL || !shouldSleep(g, l.TTL) {
				return atOnce
			}
			delay := l.TTL/2 + time.Duration(g.Int64N(int64(l.TTL))) // as likely before the expiry as after it
			return recorder.Step{
				Run: func(object any, c *recorder.Caller) {
					time.Sleep(delay)
					atOnce.Run(object, c)
				},
				Smaller: func() []recorder.Step { return []recorder.Step{atOnce} },
			}
		}
		answers := operation != "release"
		return recorder.StepKind{Name: name, Implemented: implemented, HasResult: answers, Generate: generate}
	}
	return []recorder.StepKind{
		leaseKind("Acquire", l.Acquire != nil && l.AcquireToken == nil, "acquire",
			func(l *Lease, owner int) result { return history.Bool(l.Acquire(owner)) }),
		leaseKind("AcquireToken", l.AcquireToken != nil, "acquire",
			func(l *Lease, owner int) result { return recorder.Found(l.AcquireToken(owner)) }),
		leaseKind("Renew", l.Renew != nil, "renew",
			func(l *Lease, owner int) result { return history.Bool(l.Renew(owner)) }),
		leaseKind("Release", l.Release != nil, "release",
			func(l *Lease, owner int) result { l.Release(owner); return history.Absent }),
	}
}

// IDs is a generator of ids or timestamps, for [StressIDs]. Strings must consist of digits, or all
// have the same length.
type IDs[V cmp.Ordered] struct {
	Next  func() V     // returns a greater id than every call that has already returned
	Close func() error // called at the end of each round

	AnyOrder bool // the ids need only differ
}

// StressIDs is [Stress] for a generator of ids.
func StressIDs[V cmp.Ordered](t TB, fresh func() IDs[V], o ...StressOptions) {
	t.Helper()
	ids, newObject := peekFirstObject(fresh, func(ids *IDs[V]) func() error { return ids.Close })
	spec := recorder.ObjectSpec{Model: "monotonic-ids", New: newObject}
	if ids.AnyOrder {
		spec.Model = "unique-ids"
	}
	// An id does not stand for a generated number, so recorder.Exact records it as it is.
	next := func(ids *IDs[V], _, _, _ int) history.Value { return recorder.Exact(new(ids.Next())) }
	spec.StepKinds = func(any) []recorder.StepKind {
		return []recorder.StepKind{methodKind("Next", ids.Next != nil, "next", hasResult, next)}
	}
	runStress(t, spec, o)
}

// peekFirstObject makes the first object early, so that the caller can read settings such as Queue.Capacity from
// it. newObject is for ObjectSpec.New: it returns first when it is first called, and after that a fresh object
// each time, always with the Close function that closeOf finds.
func peekFirstObject[T any](fresh func() T,
	closeOf func(*T) func() error) (first *T, newObject func() (any, func() error)) {
	first = new(fresh())
	unused := first
	return first, func() (any, func() error) {
		object := unused
		unused = nil
		if object == nil {
			object = new(fresh())
		}
		return object, closeOf(object)
	}
}

// soleOptions returns the StressOptions that the user passed, or the zero value if there are none.
// runStress reports an error if there are several.
func soleOptions(o []StressOptions) StressOptions {
	if len(o) == 0 {
		return StressOptions{}
	}
	return o[0]
}

// callFlags say which arguments a call takes, and how it behaves.
type callFlags uint16

const (
	onKey             callFlags = 1 << iota // it takes a key, which the history records as the operation's key
	keyAsInput                              // it takes a key, which the history records as the operation's input
	takesOldValue                           // it takes a value that the key may hold, as compare-and-swap does
	takesNewValue                           // it takes a value that was never used before, greater than all others
	randomPriority                          // that new value may also be less than others, to test a priority queue
	hasResult                               // it returns something that can be wrong
	maySpuriouslyFail                       // a result of false or "none" is not checked if another call overlaps it
	addsElement                             // it adds an element to a queue
	removesElement                          // it removes an element from a queue
	blocks                                  // it waits until it can add or remove the element
)

// A randomCall is a call with generated arguments.
type randomCall struct {
	op              recorder.Op   // the call as the history records it
	key, old, value int           // the numbers that stand for the arguments; 0 if the call takes no such argument
	flow            recorder.Flow // how the call changes the length of a queue, for recorder.DeadlockFree
}

// chooseArguments generates a call of the model's operation with this name.
func chooseArguments(g *recorder.Generator, operation string, flags callFlags) randomCall {
	call := randomCall{
		op:   recorder.Op{F: operation, Spurious: flags&maySpuriouslyFail != 0},
		flow: recorder.Flow{Waits: flags&blocks != 0},
	}
	var inputs []history.Value
	addInput := func(number int) { inputs = append(inputs, history.Int(int64(number))) }
	if flags&onKey != 0 {
		call.key = g.Key()
		call.op.Key = recorder.Key(call.key)
	} else if flags&keyAsInput != 0 {
		call.key = g.Key()
		addInput(call.key)
	}
	if flags&takesOldValue != 0 {
		call.old = g.KnownValue(call.key)
		addInput(call.old)
	}
	if flags&randomPriority != 0 {
		call.value = g.NewRandomValue()
		addInput(call.value)
	} else if flags&takesNewValue != 0 {
		call.value = g.NewValue(call.key)
		addInput(call.value)
	}
	if len(inputs) == 1 {
		call.op.In = inputs[0]
	} else if len(inputs) > 1 {
		call.op.In = history.Array(inputs...)
	}
	if flags&addsElement != 0 {
		call.flow.Adds = 1
	} else if flags&removesElement != 0 {
		call.flow.Adds = -1
	}
	return call
}

// methodKind returns the kind of step that calls one function of an object of type T. name is the
// user's name for the function, and implemented says whether the user has set it. The history records
// each call as the model's operation with the given name. call makes the call and returns its result;
// it ignores those of key, old and value that flags do not ask for.
func methodKind[T, K, V any](name string, implemented bool, operation string, flags callFlags,
	call func(object *T, key K, old, value V) history.Value) recorder.StepKind {
	return recorder.StepKind{
		Name:        name,
		Implemented: implemented,
		HasResult:   flags&hasResult != 0,
		Generate: func(g *recorder.Generator) recorder.Step {
			return stepForCall(g, chooseArguments(g, operation, flags), call)
		},
	}
}

// stepForCall returns the step that runs call with args, converted to the user's types. They are
// converted here, once, because a step is run in many rounds.
func stepForCall[T, K, V any](g *recorder.Generator, args randomCall,
	call func(object *T, key K, old, value V) history.Value) recorder.Step {
	key := recorder.FromNumber[K](g, args.key)
	old := recorder.FromNumber[V](g, args.old)
	value := recorder.FromNumber[V](g, args.value)
	step := recorder.SingleCall(args.op, func(object any) (history.Value, error) {
		return call(object.(*T), key, old, value), nil
	})
	step.Flow = args.flow // for recorder.DeadlockFree
	return step
}

// infallibleStep returns the step that makes one call, which returns no error, to an object of type
// *T. The history records the call as op.
func infallibleStep[T any](op recorder.Op, call func(*T) history.Value) recorder.Step {
	return recorder.SingleCall(op, func(object any) (history.Value, error) { return call(object.(*T)), nil })
}
