package check

// This file tunes Go's garbage collector for a check. The defaults suit a server with a steady heap. A check
// instead loads a history that stays in use to the end, so early collections free little, and a large history
// can take most of the machine's memory.
//
// The settings are global, so only the command changes them, never the library. Each function returns another
// that restores the previous setting.

import (
	"cmp"
	"os"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"

	"pinyon/consistency"
)

// LimitMemory makes the collector work harder as the process nears a budget in bytes (0: the default budget).
// The checker also takes the limit as a sign that it has the process to itself, and then counts the whole heap
// against its budget.
func LimitMemory(budget int64) (restore func()) {
	budget = cmp.Or(budget, consistency.DefaultMemory())
	roomForCode := min(budget/8, 16<<20) // Go's limit does not count the program's own code
	const minLimit = 32 << 20            // with less, the process would do nothing but collect
	old := debug.SetMemoryLimit(max(budget-roomForCode, minLimit))
	return func() { debug.SetMemoryLimit(old) }
}

// hugeFile is the size, in bytes, from which a history takes gigabytes to check.
const hugeFile = 384 << 20

// TuneCollector adapts the collector to the size of the history files and to the memory budget, as for LimitMemory.
func TuneCollector(files []string, budget int64) (restore func()) {
	budget = cmp.Or(budget, consistency.DefaultMemory())
	size := largestFileSize(files)
	switch {
	case os.Getenv("GOGC") != "": // the user's setting wins
	case size >= hugeFile:
		// Let the heap grow by 20% between collections, instead of doubling. Most of a history has no pointers,
		// so the further collections cost little.
		old := debug.SetGCPercent(20)
		return func() { debug.SetGCPercent(old) }
	case budget >= 2<<30:
		// With a budget of 2 GiB there is room to delay the first collection. The heap reaches about 4 times the
		// size of the file, but 24 times for the compact format of another checker, Plume. The format is not known
		// yet, so the estimate is the larger factor up to 192 MiB, and beyond that the smaller one.
		expectedHeap := min(24*size, max(192<<20, 4*size), budget/4)
		return delayFirstCollection(expectedHeap)
	}
	return func() {}
}

// collectRarely suits a check with --follow, which holds little memory but allocates much, and so would collect
// all the time. Go lets the heap grow in proportion to the memory in use. A ballast of 16 MiB counts as in use,
// and so adds 16 MiB of growth between collections. It takes no physical memory, because it is never touched.
func collectRarely() (restore func()) {
	ballast := make([]byte, 16<<20)
	return func() { runtime.KeepAlive(ballast) }
}

// largestFileSize estimates the size in bytes of the largest file when it is unpacked. It assumes that gzip
// packs a history to a fifth.
func largestFileSize(files []string) (size int64) {
	for _, path := range files {
		if info, err := os.Stat(path); err == nil && strings.HasSuffix(path, ".gz") {
			size = max(size, 5*info.Size())
		} else if err == nil {
			size = max(size, info.Size())
		}
	}
	return size
}

// delayFirstCollection puts off the first collection until the heap has 256 MB, because nearly all that a short
// check allocates stays in use. expectedHeap is about how many bytes that will be.
func delayFirstCollection(expectedHeap int64) (restore func()) {
	// useHugePages asks the system for large memory pages, which make loading faster. It allocates a block of the given
	// size, so the collector is off (-1) meanwhile.
	old := debug.SetGCPercent(-1)
	if expectedHeap >= 16<<20 {
		useHugePages(expectedHeap)
	}
	debug.SetGCPercent(6400) // Go first collects at this percentage of 4 MB
	restore = sync.OnceFunc(func() { debug.SetGCPercent(old) })
	// This object is garbage at once, so the first collection runs its cleanup, which restores the usual pace.
	runtime.AddCleanup(new([64]byte), func(f func()) { f() }, restore)
	return restore
}
