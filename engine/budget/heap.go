package budget

import (
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// tick is the time between two looks at the heap. Most checks end before the first.
	tick = 5 * time.Millisecond
	// leastRoom is the growth, in bytes, that any check is allowed. Less would be lost
	// in what the rest of the process does.
	leastRoom = 16 << 20
)

// heap watches the live heap of the process for one check. That is what the check really
// costs, with a user's states and all that no decider counts.
type heap struct {
	alarms  atomic.Int64 // how often it was found full
	crowded atomic.Bool
	full    atomic.Bool // there was an alarm, and no work has begun since

	mu     sync.Mutex
	budget int64       // bytes
	timer  *time.Timer // nil: not watched
	base   int64       // bytes in use at the first look
	soft   int64       // above this it is crowded; 0 before the first look
	hard   int64       // above this it is full
}

func watch(budget int64) *heap {
	h := &heap{budget: budget}
	if budget > 0 {
		h.mu.Lock()
		defer h.mu.Unlock()
		h.timer = time.AfterFunc(tick, h.look)
	}
	return h
}

func (h *heap) unwatch() {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.timer != nil {
		h.timer.Stop()
		h.timer = nil
	}
}

// setLimits sets the limits at the first look. The heap is crowded at three quarters of
// the budget, and full at seven eighths; the rest is for gaps between objects and for
// garbage. What was there before, such as a large history or the caller's own data, leaves
// the check at least half of the budget, or of what the runtime's memory limit has left.
func (h *heap) setLimits() {
	if h.soft > 0 {
		return
	}
	if h.base = allocated(); h.base > h.budget/4 && h.base > leastRoom {
		h.base = collect()
	}
	process := debug.SetMemoryLimit(-1)
	room := max(2*leastRoom, min(h.budget, process-h.base))
	h.soft = max(min(h.budget, process)/4*3, h.base+room/2)
	h.hard = h.soft + room/8
}

// look runs at every tick.
func (h *heap) look() {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.timer != nil {
		h.measure()
		h.timer.Reset(tick)
	}
}

// measure raises an alarm if the heap is full, but only after a tick in which it was
// crowded: a search may make room.
func (h *heap) measure() {
	h.setLimits()
	n, warned := live(), h.crowded.Load()
	// What is live is known only as of the last collection, and workers allocate during the next.
	if warned && n > h.hard || allocated() > min(h.hard+h.hard/8, max(h.soft, n+h.hard/8)) {
		n = collect()
	}
	if warned && n > h.hard {
		h.full.Store(true)
		h.alarms.Add(1)
	}
	h.crowded.Store(n > h.soft)
}

// settle frees what stopped work has left behind, and returns the number of alarms.
func (h *heap) settle() int64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.full.Swap(false) {
		h.crowded.Store(collect() > h.soft)
	}
	return h.alarms.Load()
}

func (h *heap) relieved() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	n := collect()
	h.crowded.Store(n > h.soft)
	return n < (h.base+h.soft)/2
}

// fits reports whether the heap can grow by so many bytes without being full.
func (h *heap) fits(bytes int64) bool {
	if bytes < leastRoom/4 || h.budget <= 0 {
		return true
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.setLimits()
	return allocated()+bytes <= h.hard || collect()+bytes <= h.hard
}

// allocated is the size of all objects in bytes, garbage included.
func allocated() int64 { return metric("/memory/classes/heap/objects:bytes") }

// live is what the last garbage collection found in use, in bytes.
func live() int64 { return metric("/gc/heap/live:bytes") }

// collect collects garbage and returns live.
func collect() int64 {
	runtime.GC()
	return live()
}

func metric(name string) int64 {
	sample := [1]metrics.Sample{{Name: name}}
	if metrics.Read(sample[:]); sample[0].Value.Kind() != metrics.KindUint64 {
		return 0
	}
	return int64(sample[0].Value.Uint64())
}
