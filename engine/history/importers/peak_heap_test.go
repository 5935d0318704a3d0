package importers

// This file measures how much memory a function holds, in a way that other load on the machine cannot inflate.
// Go normally collects garbage while the program runs, and counts all that is allocated meanwhile as live. On a busy
// machine a collection takes longer, and so reports more. These tests therefore stop the program for each collection.

import (
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// stopTheWorld is the value of GODEBUG under which the program stands still while Go marks and sweeps.
const stopTheWorld = "gcstoptheworld=2"

// rerunWithExactHeap runs the calling test in a child process with stopTheWorld, which Go reads only at the start
// of a process. It returns true in the parent, which has nothing left to do, and false in the child.
func rerunWithExactHeap(t *testing.T) bool {
	if os.Getenv("GODEBUG") == stopTheWorld {
		return false
	}
	child := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), "GODEBUG="+stopTheWorld)
	output, err := child.CombinedOutput()
	t.Logf("%s", output)
	if err != nil || !strings.Contains(string(output), "--- PASS: "+t.Name()+" ") {
		t.Errorf("the test did not pass in its child process: %v", err)
	}
	return true
}

// peakHeap returns by how many bytes the live heap grew while f ran, at most. It looks whenever f has allocated
// another tenth of the heap, and once more at the end, when only the result of f is left.
func peakHeap(f func() any) uint64 {
	defer debug.SetGCPercent(debug.SetGCPercent(10))
	before := settledHeap()

	var peak atomic.Uint64
	var isDone atomic.Bool
	afterEachCollection(func() bool {
		peak.Store(max(peak.Load(), liveHeap()))
		return !isDone.Load()
	})
	result := f()
	isDone.Store(true)
	runtime.GC()
	runtime.KeepAlive(result)
	return max(before, peak.Load(), liveHeap()) - before
}

// settledHeap returns the size of the live heap once that has stopped shrinking. The values that earlier histories have
// interned are released in the background, over several collections.
func settledHeap() uint64 {
	const noise = 4 << 10
	runtime.GC()
	size := liveHeap()
	for unchanged := 0; unchanged < 6; unchanged++ {
		time.Sleep(time.Millisecond)
		runtime.GC()
		if liveHeap()+noise < size {
			unchanged = 0
		}
		size = min(size, liveHeap())
	}
	return size
}

// liveHeap returns how many bytes the latest collection found in use.
func liveHeap() uint64 {
	sample := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}

// afterEachCollection calls observe after each collection, until it returns false.
func afterEachCollection(observe func() bool) {
	garbage := new(*int) // it holds a pointer, so that Go does not pack it together with other small objects
	runtime.SetFinalizer(garbage, func(**int) {
		if observe() {
			afterEachCollection(observe)
		}
	})
}

func TestPeakHeapCountsWhatIsHeldAndNoGarbage(t *testing.T) {
	if rerunWithExactHeap(t) {
		return
	}
	// The function below is so short that on a busy machine, the observer's thread may not run before it has ended. With
	// one processor, the observer gets its turn after each collection.
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	const piece, held, total = 1 << 16, 8 << 20, 32 << 20
	peak := peakHeap(func() any {
		pieces := make([][]byte, held/piece)
		for i := range total / piece {
			pieces[i%len(pieces)] = make([]byte, piece)
		}
		runtime.KeepAlive(pieces)
		return nil
	})
	if peak < held*9/10 || peak > held*11/10 {
		t.Errorf("measured %d bytes, but %d were held", peak, held)
	}
}
