package planted

import (
	"sync"
	"sync/atomic"
	"time"

	"pinyon"
)

// racyCounter adds with a load and a store.
func racyCounter(t pinyon.TB, buggy bool, o pinyon.StressOptions) {
	pinyon.StressCounter(t, func() pinyon.Counter {
		var sum atomic.Int64
		return pinyon.Counter{Load: sum.Load, Add: func(n int64) {
			old := sum.Load()
			if gap(); buggy {
				sum.Store(old + n)
			} else {
				sum.Add(n)
			}
		}}
	}, o)
}

// checkThenAct has a LoadOrStore that does not look again before it stores.
func checkThenAct(t pinyon.TB, buggy bool, o pinyon.StressOptions) {
	pinyon.StressMap(t, func() pinyon.Map[any, any] {
		m := new(sync.Map)
		all := pinyon.MapOf(m)
		all.LoadOrStore = func(key, value any) (any, bool) {
			if old, ok := m.Load(key); ok {
				return old, true
			}
			if gap(); !buggy {
				return m.LoadOrStore(key, value)
			}
			m.Store(key, value)
			return value, false
		}
		return all
	}, o)
}

// twoStepSwap has a Swap that loads, and then stores.
func twoStepSwap(t pinyon.TB, buggy bool, o pinyon.StressOptions) {
	pinyon.StressMap(t, func() pinyon.Map[any, any] {
		m := new(sync.Map)
		all := pinyon.MapOf(m)
		all.Swap = func(key, value any) (any, bool) {
			old, ok := m.Load(key)
			if gap(); !buggy {
				return m.Swap(key, value)
			}
			m.Store(key, value)
			return old, ok
		}
		return all
	}, o)
}

// abaStack is Treiber's stack with a free list. A pop cannot tell that its node was popped and
// used again while it read it. The twin counts the changes of each list's head.
func abaStack(t pinyon.TB, buggy bool, o pinyon.StressOptions) {
	const nodes = 128 // more than a round has calls; 0 is none
	tick := uint64(1 << 32)
	if buggy {
		tick = 0
	}
	pinyon.StressStack(t, func() pinyon.Stack[int] {
		var top, free atomic.Uint64 // a count and a node
		var used atomic.Uint32
		var values [nodes]atomic.Int64
		var next [nodes]atomic.Uint32
		put := func(list *atomic.Uint64, n uint32) {
			for {
				head := list.Load()
				if next[n].Store(uint32(head)); list.CompareAndSwap(head, head>>32<<32+tick+uint64(n)) {
					return
				}
			}
		}
		take := func(list *atomic.Uint64) (n uint32, value int) {
			for {
				head := list.Load()
				if n = uint32(head); n == 0 {
					return 0, 0
				}
				value, second := values[n].Load(), next[n].Load()
				if gap(); list.CompareAndSwap(head, head>>32<<32+tick+uint64(second)) {
					return n, int(value)
				}
			}
		}
		return pinyon.Stack[int]{
			Push: func(v int) {
				n, _ := take(&free)
				if n == 0 {
					n = used.Add(1)
				}
				values[n].Store(int64(v))
				put(&top, n)
			},
			Pop: func() (int, bool) {
				n, v := take(&top)
				if n != 0 {
					put(&free, n)
				}
				return v, n != 0
			},
		}
	}, o)
}

// overwritingRing looks for room before it takes the lock, and not after.
func overwritingRing(t pinyon.TB, buggy bool, o pinyon.StressOptions) {
	const capacity = 2
	pinyon.StressQueue(t, func() pinyon.Queue[int] {
		var mu sync.Mutex
		var slots [capacity]int
		var head int
		var length atomic.Int64
		return pinyon.Queue[int]{
			Capacity: capacity,
			TryEnqueue: func(v int) bool {
				if length.Load() >= capacity {
					return false
				}
				gap()
				mu.Lock()
				defer mu.Unlock()
				if !buggy && length.Load() >= capacity {
					return false
				}
				slots[(head+int(length.Add(1))-1)%capacity] = v
				return true
			},
			TryDequeue: func() (int, bool) {
				mu.Lock()
				defer mu.Unlock()
				if length.Load() == 0 {
					return 0, false
				}
				v := slots[head%capacity]
				head++
				length.Add(-1)
				return v, true
			},
		}
	}, o)
}

// staleFill is a read-through cache that fills in what it read, even after an invalidation.
func staleFill(t pinyon.TB, buggy bool, o pinyon.StressOptions) {
	pinyon.StressCache(t, func() pinyon.Cache[int, int] {
		var mu sync.Mutex
		stored, cached, invalidations := map[int]int{}, map[int]int{}, 0
		return pinyon.Cache[int, int]{
			Set: func(key, value int) {
				mu.Lock()
				defer mu.Unlock()
				stored[key] = value
				delete(cached, key)
				invalidations++
			},
			Get: func(key int) (int, bool) {
				mu.Lock()
				value, hit := cached[key]
				found, before := hit, invalidations
				if !hit {
					value, found = stored[key]
				}
				if mu.Unlock(); found && !hit {
					gap()
					mu.Lock()
					defer mu.Unlock()
					if buggy || invalidations == before {
						cached[key] = value
					}
				}
				return value, found
			},
		}
	}, o)
}

// outlivedEntry starts an entry's time to live anew when it is read.
func outlivedEntry(t pinyon.TB, buggy bool, o pinyon.StressOptions) {
	const ttl = 2 * time.Millisecond
	type entry struct {
		value   int
		expires time.Time
	}
	pinyon.StressCache(t, func() pinyon.Cache[int, int] {
		var mu sync.Mutex
		entries := map[int]entry{}
		return pinyon.Cache[int, int]{
			TTL: ttl,
			Set: func(key, value int) {
				gap()
				mu.Lock()
				defer mu.Unlock()
				entries[key] = entry{value, time.Now().Add(ttl)}
			},
			Get: func(key int) (int, bool) {
				mu.Lock()
				defer mu.Unlock()
				e := entries[key]
				alive := time.Now().Before(e.expires)
				if alive && buggy {
					entries[key] = entry{e.value, time.Now().Add(ttl)}
				}
				return e.value, alive
			},
		}
	}, o)
}
