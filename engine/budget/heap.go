package budget

// This file enforces the memory limit. Strategies can count their own tables, but not the states of a user's model
// or all the other things that a check allocates. So a timer measures the live heap of the whole process.
//
// There are two thresholds. Above the first the heap is crowded, and a search should free memory. Above the second
// it is full: the watcher raises an alarm, which stops all work that is running. With a budget of 800 MB and
// little else in the process, they are 600 MB and 700 MB.

import (
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// watchInterval is the time between two measurements of the heap. Most checks end before the first.
	watchInterval = 5 * time.Millisecond
	// minHeadroom is the growth of the heap, in bytes, that any check is allowed. Less could not be told from what
	// the rest of the process allocates.
	minHeadroom = 16 << 20
)

// heapWatcher watches the live heap of the process for one check. Work reads the atomic fields without the lock.
type heapWatcher struct {
	alarms  atomic.Int64 // how often the heap was found full
	crowded atomic.Bool  // the heap was above crowdedAbove at the last measurement
	full    atomic.Bool  // there was an alarm, and clearAlarm has not been called since

	mu           sync.Mutex
	budget       int64       // bytes
	timer        *time.Timer // nil: not watched
	baseline     int64       // bytes in use at the first measurement
	crowdedAbove int64       // bytes; 0 before the first measurement
	fullAbove    int64       // bytes
}

// watchHeap returns a watcher for a budget in bytes. It measures nothing unless the budget is positive.
func watchHeap(budget int64) *heapWatcher {
	h := &heapWatcher{budget: budget}
	if budget > 0 {
		h.mu.Lock()
		defer h.mu.Unlock()
		h.timer = time.AfterFunc(watchInterval, h.onTick)
	}
	return h
}

func (h *heapWatcher) stop() {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.timer != nil {
		h.timer.Stop()
		h.timer = nil
	}
}

// setLimits computes the thresholds, when it is first called. The heap is crowded at three quarters of the budget,
// and full at seven eighths. The rest is for garbage and for gaps between objects.
//
// Much of the heap may be in use before the check starts, for a large history or the caller's own data. The
// thresholds then rise, so that the check gets at least half of the budget, or half of what the runtime's memory
// limit has left.
func (h *heapWatcher) setLimits() {
	if h.crowdedAbove > 0 {
		return
	}
	// A collection is slow, so garbage is subtracted only if it could make a difference.
	h.baseline = allocatedBytes()
	budget := InBytes(h.budget)
	if h.baseline > budget/4 && h.baseline > minHeadroom {
		h.baseline = collectGarbage()
	}
	// A negative argument only reads the limit (GOMEMLIMIT).
	processLimit := debug.SetMemoryLimit(-1)
	headroom := max(2*minHeadroom, min(budget, processLimit-h.baseline))
	h.crowdedAbove = max(min(budget, processLimit)/4*3, h.baseline+headroom/2)
	h.fullAbove = h.crowdedAbove + headroom/8
}

// onTick is the function of the timer.
func (h *heapWatcher) onTick() {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.timer == nil {
		return
	}
	if isStillSmall := h.budget == DefaultLimit && h.crowdedAbove == 0 && allocatedBytes() < minHeadroom; !isStillSmall {
		h.measure()
	}
	h.timer.Reset(watchInterval)
}

// measure updates crowded, and raises an alarm if the heap is full. The alarm comes only if the heap was already
// crowded at the previous measurement, so that a search has had time to free memory.
func (h *heapWatcher) measure() {
	h.setLimits()
	inUse := liveBytes()
	wasCrowded := h.crowded.Load()
	// liveBytes is as of the last garbage collection. Force a new one before raising an alarm, or if so much has been
	// allocated since the last one that the heap may be crowded or full by now.
	margin := h.fullAbove / 8
	suspicious := min(h.fullAbove+margin, max(h.crowdedAbove, inUse+margin))
	if wasCrowded && inUse > h.fullAbove || allocatedBytes() > suspicious {
		inUse = collectGarbage()
	}
	if wasCrowded && inUse > h.fullAbove {
		h.full.Store(true)
		h.alarms.Add(1)
	}
	h.crowded.Store(inUse > h.crowdedAbove)
}

// clearAlarm is called before new work begins. After an alarm, it collects the garbage that the stopped work has
// left behind. It returns the number of alarms so far.
func (h *heapWatcher) clearAlarm() int64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.full.Swap(false) {
		h.crowded.Store(collectGarbage() > h.crowdedAbove)
	}
	return h.alarms.Load()
}

// relieved collects garbage, and reports whether the heap is now closer to the baseline than to being crowded.
func (h *heapWatcher) relieved() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	inUse := collectGarbage()
	h.crowded.Store(inUse > h.crowdedAbove)
	return inUse < (h.baseline+h.crowdedAbove)/2
}

// fits reports whether the heap can grow by so many bytes without being full.
func (h *heapWatcher) fits(bytes int64) bool {
	// A small allocation is not worth a measurement.
	if bytes < minHeadroom/4 || h.budget <= 0 {
		return true
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.setLimits()
	return allocatedBytes()+bytes <= h.fullAbove || collectGarbage()+bytes <= h.fullAbove
}

// allocatedBytes is the size of all objects in bytes, garbage included.
func allocatedBytes() int64 { return metric("/memory/classes/heap/objects:bytes") }

// liveBytes is what the last garbage collection found in use, in bytes.
func liveBytes() int64 { return metric("/gc/heap/live:bytes") }

// collectGarbage collects garbage, and returns the bytes that are still in use.
func collectGarbage() int64 {
	runtime.GC()
	return liveBytes()
}

// metric reads a number of package runtime/metrics, or returns 0 if this version of Go lacks it.
func metric(name string) int64 {
	sample := [1]metrics.Sample{{Name: name}}
	metrics.Read(sample[:])
	if sample[0].Value.Kind() != metrics.KindUint64 {
		return 0
	}
	return int64(sample[0].Value.Uint64())
}
